"""A run as a table with a row for each step, and as text and data."""

import enum
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Any

from quorate.checker.explanation import Outline, OutlineStep, heading
from quorate.checker.model import Context
from quorate.drawing.captions import box_meaning, captioned, fitted
from quorate.drawing.metrics import LEADING
from quorate.drawing.rows import Rows
from quorate.drawing.shapes import WRONG, Block, Box, Shape, Words
from quorate.text import LISTED, written

_SIZE, _LANE, _GAP, _MOST_LINES = 9.5, 118.0, 3.0, 4
_WRONG = box_meaning("refutes the claim", 90, "transparent", WRONG, 2.4)


class Look(enum.Enum):
    ACTIVE = box_meaning("in service", 1, "#CFE8CF", "#2E7D32")
    WAITING = box_meaning("in between", 2, "#FBE9C6", "#9A6700")
    IDLE = box_meaning("not in service", 3, "white", "#8A8A8A")
    DOWN = None


@dataclass(frozen=True)
class Cell:
    lines: tuple[str, ...]
    look: Look


@dataclass(frozen=True)
class Row:
    """The picture has the `event`; the text has the `detail` too."""

    event: str
    cells: Sequence[Cell]
    detail: str = ""
    action: str | None = None


@dataclass(frozen=True)
class RunTable:
    """The first row is the start, and the first sentence of the `conclusion` what went wrong."""

    cluster: str
    columns: Sequence[str]
    rows: Sequence[Row]
    conclusion: tuple[str, ...]
    context: Context

    def outline(self) -> Outline:
        steps = []
        for before, row in zip([self.rows[0], *self.rows], self.rows, strict=False):
            cells = zip(self.columns, before.cells, row.cells, strict=True)
            actors = tuple(name for name, old, new in cells if old != new)
            steps.append(OutlineStep(f"{row.event} {row.detail}".strip(), actors))
        title = heading(self.context, self.cluster, len(steps) - 1, None)
        return Outline(title, tuple(steps), self.conclusion, actors=tuple(self.columns))

    def text(self) -> str:
        return self.outline().text().removesuffix("\n")

    def data(self) -> dict[str, Any]:
        steps = enumerate(zip(self.rows, self.outline().steps, strict=True))
        return {
            "title": self.context.title,
            "loop_start": None,
            "steps": [
                {"number": number, "action": row.action, "sentences": [step.text]}
                for number, (row, step) in steps
            ],
            "conclusion": {"sentences": list(self.conclusion)},
        }

    def picture(self) -> str:
        outline = self.outline()
        return captioned(
            drawn(self.columns, self.rows, is_refutation=True),
            outline.heading,
            self.conclusion[0],
            steps=[step.text for step in outline.steps],
            reasons=self.conclusion[1:],
        ).source()


def _lines(cell: Cell) -> tuple[str, ...]:
    lines = [*cell.lines]
    if len(lines) > _MOST_LINES:
        lines[_MOST_LINES - 1 :] = [f"and {len(lines) - _MOST_LINES + 1} more"]
    return tuple(fitted(lines, _LANE - 4 * _GAP, _SIZE, False))


def drawn(columns: Sequence[str], course: Sequence[Row], *, is_refutation: bool) -> Block:
    """Of many columns, those that fare alike share one."""
    lanes: dict[object, list[int]] = {}
    for index in range(len(columns)):
        history = tuple(row.cells[index] for row in course)
        lanes.setdefault(history if len(columns) > LISTED else index, []).append(index)
    labels = [
        fitted(
            [written(columns[first]) + f" and {len(more)} more" * bool(more)],
            _LANE - 4,
            _SIZE,
            True,
        )
        for first, *more in lanes.values()
    ]
    top = max(map(len, labels)) * _SIZE * LEADING + 6
    heights = (max(2, *(len(_lines(cell)) for cell in row.cells)) for row in course)
    rows = Rows.of((row.event for row in course), top, wide=190)
    rows = replace(rows, needed=tuple(lines * _SIZE * LEADING + 12 for lines in heights))
    left = rows.right + 8
    width = left + _LANE * len(lanes)
    shapes: list[Shape] = [*rows.shapes(width)]
    for lane, (label, (index, *_)) in enumerate(zip(labels, lanes.values(), strict=True)):
        x, room = left + lane * _LANE + _GAP, _LANE - 2 * _GAP
        shapes.append(Words(f"column {lane}", x, 0, room, label, _SIZE, True))
        for number, row in enumerate(course):
            key, cell = f"cell {number} {lane}", row.cells[index]
            y, height = (
                rows.tops[number] + _GAP,
                rows.tops[number + 1] - rows.tops[number] - 2 * _GAP,
            )
            if meaning := cell.look.value:
                sample: Any = meaning.sample[0]
                box = replace(sample, key=key, x=x, y=y, width=room, height=height)
                shapes.append(replace(box, meaning=meaning))
            middle = y + (height - len(lines := _lines(cell)) * _SIZE * LEADING) / 2
            shapes.append(Words(f"{key} words", x, middle, room, lines, _SIZE))
    if is_refutation:
        y = rows.tops[-2]
        frame = Box("violated", 0, y, width, rows.bottom - y, "transparent", WRONG, 2.4)
        shapes.append(replace(frame, meaning=_WRONG))
    return Block(width, rows.bottom, tuple(shapes))


Told = tuple[Sequence[str], Sequence[Row], Iterable[str]]
"""The columns, the rows and the conclusion."""
