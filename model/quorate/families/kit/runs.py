"""A run of a cluster as a table, from which its text, its JSON and its picture are made.

A family says what each node looks like in a state (`Cell`), and what led there (`Row`).
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import groupby
from typing import Any

from quorate.checker.explanation import Outline, OutlineStep, heading
from quorate.checker.model import Context
from quorate.drawing.captions import box_meaning, captioned, fitted, titled
from quorate.drawing.looks import COLOURS
from quorate.drawing.looks import Look as Look  # noqa: PLC0414
from quorate.drawing.metrics import LEADING, text_width
from quorate.drawing.rows import Rows
from quorate.drawing.shapes import Block, Box, Shape, Words
from quorate.text import LISTED, abridged, enumerated, quoted, written


@dataclass(frozen=True)
class Cell:
    """A node in one state. `lines` say how it fares, and `roles` what runs on it. `partition` has
    the nodes that it works with, itself included; it is empty if that is of no account."""

    lines: tuple[str, ...]
    look: Look
    roles: tuple[str, ...] = ()
    partition: frozenset[str] = frozenset()


@dataclass(frozen=True)
class Row:
    """A state, and the step into it. The picture has the `event`, and the text the `detail` too.
    JSON also has the name of the `action`, and the keys of `data`. `witness` is the state of the
    witness or QDevice, if there is one; its `partition` has the nodes that reach it."""

    event: str
    cells: Sequence[Cell]
    detail: str = ""
    action: str | None = None
    data: Mapping[str, Any] = field(default_factory=dict)
    witness: Cell | None = None


_LEGEND = {Look.ACTIVE: "in service", Look.WAITING: "in between", Look.IDLE: "not in service"}


@dataclass(frozen=True)
class Style:
    """The `legend` has a family's words for each look that it uses; a node that is down has no box.
    `width` is that of a column, in points. With a `partition_word`, such as "ring", neighbours that
    fare alike share a box, and a partition that needs several boxes is named in each."""

    legend: Mapping[Look, str] = field(default_factory=_LEGEND.copy)
    width: float = 118.0
    partition_word: str = ""


@dataclass(frozen=True)
class RunTable:
    """The `columns` are names, usually of nodes. The first row is the start."""

    columns: Sequence[str]
    rows: Sequence[Row]
    style: Style = field(default_factory=Style)

    def steps(self) -> tuple[OutlineStep, ...]:
        """Each row in sentences, with the columns that it changes."""
        steps, before = [], self.rows[0]
        for row in self.rows:
            cells = zip(self.columns, before.cells, row.cells, strict=True)
            changed = tuple(name for name, old, new in cells if old != new)
            steps.append(OutlineStep(f"{row.event} {row.detail}".strip(), changed))
            before = row
        return tuple(steps)

    def picture(self, title: str) -> str:
        """DOT source, for a run that refutes nothing."""
        events = [row.event for row in self.rows]
        return titled(_drawn(self, is_refutation=False), [title], events).source()


@dataclass(frozen=True)
class Counterexample:
    """The `Explanation` of a run that refutes a claim about the `cluster`. The first sentence of
    the `conclusion` says what went wrong, and the others why."""

    table: RunTable
    cluster: str
    conclusion: tuple[str, ...]
    context: Context

    def outline(self) -> Outline:
        steps = self.table.steps()
        title = heading(self.context, self.cluster, len(steps) - 1, None)
        return Outline(title, steps, self.conclusion, actors=tuple(self.table.columns))

    def text(self) -> str:
        return self.outline().text().removesuffix("\n")

    def data(self) -> dict[str, Any]:
        rows = zip(self.table.rows, self.table.steps(), strict=True)
        return {
            "title": self.context.title,
            "loop_start": None,
            "steps": [
                {"number": number, "action": row.action, "sentences": [step.text], **row.data}
                for number, (row, step) in enumerate(rows)
            ],
            "conclusion": {"sentences": list(self.conclusion)},
        }

    def picture(self) -> str:
        outline = self.outline()
        return captioned(
            _drawn(self.table, is_refutation=True),
            outline.heading,
            self.conclusion[0],
            steps=[step.text for step in outline.steps],
            reasons=self.conclusion[1:],
        ).source()


_SIZE, _GAP, _EVENT_WIDTH, _MOST_ROLES = 9.5, 3.0, 190.0, 4
_LINE = _SIZE * LEADING


@dataclass(frozen=True)
class _Span:
    """One or more neighbouring cells as they are drawn. `x` is counted from the first lane."""

    x: float
    width: float
    lines: tuple[str, ...]
    look: Look


def _drawn(table: RunTable, *, is_refutation: bool) -> Block:
    lanes, style = _lanes(table), table.style
    labels = [
        fitted([named([table.columns[index] for index in lane])], style.width - 4, _SIZE, True)
        for lane in lanes
    ]
    spans = [[*_spans(table, [row.cells[lane[0]] for lane in lanes])] for row in table.rows]
    heights = (max(2, *(len(span.lines) for span in row)) * _LINE + 12 for row in spans)
    top = max(map(len, labels)) * _LINE + 6
    rows = Rows.of((row.event for row in table.rows), top, wide=_EVENT_WIDTH)
    rows = replace(rows, needed=tuple(heights))
    left = rows.right + 8
    width = left + style.width * len(lanes)
    shapes: list[Shape] = [*rows.shapes(width)]
    for number, label in enumerate(labels):
        x = left + number * style.width
        shapes.append(Words(f"column {number}", x, 0, style.width, label, _SIZE, True))
    for number, row in enumerate(spans):
        y = rows.tops[number] + _GAP
        height = rows.tops[number + 1] - y - _GAP
        for column, span in enumerate(row):
            box = Box(f"cell {number} {column}", left + span.x, y, span.width, height)
            shapes += _filled(box, span, style)
    shapes += rows.ending(width, None, framed=is_refutation)
    return Block(width, rows.bottom, tuple(shapes))


def _lanes(table: RunTable) -> list[list[int]]:
    """The indices of the columns, in an order that keeps the latest partitions together. Of many
    columns, those that fare alike share a lane."""
    index_of = {name: index for index, name in enumerate(table.columns)}

    def position(index: int) -> list[int]:
        partitions = (row.cells[index].partition for row in reversed(table.rows))
        return [min(map(index_of.__getitem__, nodes), default=index) for nodes in partitions]

    indices = sorted(range(len(table.columns)), key=position)
    if len(indices) <= LISTED:
        return [[index] for index in indices]
    lanes: dict[tuple[Cell, ...], list[int]] = {}
    for index in indices:
        lanes.setdefault(tuple(row.cells[index] for row in table.rows), []).append(index)
    return [*lanes.values()]


def _spans(table: RunTable, cells: Sequence[Cell]) -> Iterator[_Span]:
    """`cells` has one for each lane."""
    word = table.style.partition_word
    if word:
        groups = [(cell, len([*same])) for cell, same in groupby(cells)]
    else:
        groups = [(cell, 1) for cell in cells]
    boxes_of = Counter(cell.partition for cell, _ in groups)
    x = _GAP
    for cell, count in groups:
        width = count * table.style.width - 2 * _GAP
        texts = [*cell.lines, *_shortened(cell.roles)]
        is_torn = bool(cell.partition) and boxes_of[cell.partition] > 1
        if word and is_torn and cell.look is not Look.IDLE:
            members = [name for name in table.columns if name in cell.partition]
            whole = f"{word} of {named(members)}"
            fits = text_width(whole, _SIZE) < width
            texts.append(whole if fits else f"in a {word} of {len(members)}")
        yield _Span(x, width, tuple(_wrapped(texts, width)), cell.look)
        x += count * table.style.width


def _wrapped(texts: Sequence[str], width: float) -> Iterator[str]:
    """`fitted` allows for the widest font, for which a short line is not worth breaking."""
    for text in texts:
        if text_width(text, _SIZE) < width:
            yield text
        else:
            yield from fitted([text], width, _SIZE)


def _filled(box: Box, span: _Span, style: Style) -> Iterator[Shape]:
    if span.look is not Look.DOWN:
        fill, stroke = COLOURS[span.look]
        meaning = box_meaning(style.legend[span.look], span.look.value, fill, stroke)
        yield replace(box, fill=fill, stroke=stroke, pen=0.8, meaning=meaning)
    y = box.y + (box.height - len(span.lines) * _LINE) / 2
    yield Words(f"{box.key} words", box.x, y, box.width, span.lines, _SIZE)


def _shortened(roles: Sequence[str]) -> Sequence[str]:
    if len(roles) <= _MOST_ROLES:
        return roles
    shown = roles[: _MOST_ROLES - 1]
    return [*shown, f"and {len(roles) - len(shown)} more"]


def named(names: Sequence[str], last: str = "and") -> str:
    """Such as "a, b and c", or "a, b, c, d and 5 others"."""
    forms = [quoted(written(name)) for name in names]
    if len(forms) > LISTED:
        forms = abridged(forms, LISTED - 2, "others")
    return enumerated(forms, last)
