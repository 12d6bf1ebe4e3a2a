"""Draws a run of a spec: as a message sequence chart if steps pass messages, else as a chain of
states in a table."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import accumulate, cycle, groupby
from typing import Any

from quorate.checker.explanation import Outline
from quorate.checker.specs.events import NETWORK, Event, Transfer, is_mail
from quorate.drawing.dot import dot_source
from quorate.drawing.metrics import LEADING, text_width, wrapped
from quorate.drawing.shapes import (
    ACTS,
    DOWN_TEXT,
    FAINT,
    FAINT_FRAME,
    FRAME,
    SHEET,
    TEXT,
    WRONG,
    Block,
    Box,
    Line,
    Shape,
    Words,
    column,
)
from quorate.spec.debugger import states_of
from quorate.spec.interpreter import SpecRun, SpecStep
from quorate.spec.language import Sort
from quorate.spec.values import call, is_record, natural, ordered, place, shown

SIZE, PAD, GAP = 10.0, 6.0, 10.0
LEAST_WIDTH, WIDEST_CARD, WIDEST_CELL = 460.0, 320.0, 190.0
TRACK = 7.0
"""The distance between arrows that run side by side."""
MOST_COLUMNS = 14
"""With more, a dict gets one column and not one for each key."""

CHANGED_FILL, WRONG_FILL, HEAD_FILL = "#FFF1DC", "#FBE6EE", "#E8EDF2"
MESSAGE_COLORS = ("#0067A3", "#007A59", "#7B4FA3", "#7A5C00", "#00727F")
"""One for each class of messages. The words beside an arrow tell it too."""

Path = tuple[Any, ...]


def picture(
    outline: Outline, run: SpecRun, events: Sequence[Event], read: Collection[Path], *, fails: bool
) -> str:
    """`read` are the parts of the last state that the violated property reads."""
    if any(map(_uses_network, events)):
        body, fixed = _chart(run, events), dict(run.initial)
        start, key = "Start", "An arrow is a message. One without an arrow is still on its way."
    elif len(outline.actors) > 1 and any(event.received for event in events):
        body, fixed = _chart(run, events), dict(run.initial)
        start, key = (
            "Start",
            "An arrow leads from the step that adds a message to a step that uses it.",
        )
    else:
        states = states_of(run)
        fixed = {n: v for n, v in run.initial.items() if all(s[n] == v for s in states)}
        body = _table(run, [name for name in run.initial if name not in fixed], read)
        start, key = "Never changes", "Each row is the state after its step. Bold: changed by it."
        key += " Red: read by the method that fails." if read else ""
    width, heading = max(body.width, LEAST_WIDTH), outline.heading
    color, fill = (WRONG, WRONG_FILL) if fails else (TEXT, FAINT)
    wrong, *reasons = outline.conclusion
    values = "; ".join(f"{name} = {shown(value)}" for name, value in fixed.items())
    about = [f"{label.capitalize()}: {text.rstrip('.')}." for label, text in heading.lines()]
    above = [
        _text("title", [heading.title], width, size=15, bold=True, color=color),
        _text("about", about, width, size=11),
        _text("start", [f"{start}: {values}."] if fixed else [], width, color=DOWN_TEXT),
    ]
    room = width - 2 * PAD
    verdict = _text("wrong", [wrong], room, size=11, bold=True, color=color)
    ending = column([verdict, _text("reasons", [*reasons, *outline.notes], room)], 2)
    frame = Box("end", 0, 0, width, ending.height + 2 * PAD, fill, color, 1.4, "rounded")
    blocks = [
        column(above, 3),
        body,
        Block(width, frame.height, (frame, *ending.at(PAD, PAD))),
        _text("legend", [key], width, size=9, color=DOWN_TEXT),
    ]
    return dot_source(heading.title, column(blocks, GAP), " ".join(outline.lines()))


def _uses_network(event: Event) -> bool:
    return any(isinstance(change, Transfer) for change in event.changes)


def _text(
    key: str,
    texts: Sequence[str],
    width: float,
    *,
    size: float = SIZE,
    bold: bool = False,
    color: str = TEXT,
    left: bool = True,
) -> Block:
    lines = tuple(line for text in texts for line in wrapped(text, width + 0.01, size, bold))
    words = Words(key, 0, 0, width, lines, size, bold, color, left)
    return Block(width, words.height, (words,) if lines else ())


def _line(*points: tuple[float, float], **look: Any) -> Line:
    return Line(SHEET, SHEET, points, **look)


def _loop(run: SpecRun, tops: Sequence[float], bottom: float, right: float) -> Iterator[Shape]:
    """An arrow from the end back to the first step that repeats. `tops` are those of the steps."""
    if run.loop_start is not None:
        top = tops[run.loop_start] + PAD if run.loop_start < len(tops) else bottom - 16
        points = (
            (right + 3, bottom - 3),
            (right + 18, bottom - 3),
            (right + 18, top),
            (right + 3, top),
        )
        yield _line(*points, stroke=WRONG, pen=1.5, arrow=True)
        middle = (top + bottom - SIZE * LEADING) / 2
        yield Words("loop", right + 23, middle, 48, ("for ever",), SIZE, True, WRONG, left=True)


def _loop_width(run: SpecRun) -> float:
    return 0.0 if run.loop_start is None else 72.0


def _table(run: SpecRun, names: Sequence[str], read: Collection[Path]) -> Block:
    states = states_of(run)
    paths: list[Path] = []
    for name in names:
        values = [state[name] for state in states]
        is_dict = all(isinstance(value, dict) for value in values)
        paths += [(name, k) for k in ordered(set().union(*values))] if is_dict else [(name,)]
    if len(paths) > MOST_COLUMNS:
        paths = [(name,) for name in names]
    cells = [[_cell(state, path) for path in paths] for state in states]
    labels = ["Start", *(f"{n}. {call(s.action, s.arguments)}" for n, s in enumerate(run.steps, 1))]
    widths = [min(max(text_width(label, SIZE) for label in labels), WIDEST_CARD) + 2 * PAD]
    for index, path in enumerate(paths):
        texts = [place(path) if len(path) == 1 else shown(path[1]), *(row[index] for row in cells)]
        share = text_width(path[0], SIZE, True) / sum(other[0] == path[0] for other in paths)
        widest = max(share, *(text_width(text, SIZE, True) for text in texts))
        widths.append(min(widest, WIDEST_CELL) + 2 * PAD)
    xs, line = list(accumulate(widths, initial=0.0)), SIZE * LEADING + PAD
    shapes: list[Shape] = []

    def put(x: float, y: float, height: float, words: Block, fill: str) -> None:
        box = Box(
            f"cell {len(shapes)}", x, y, words.width + 2 * PAD, height, fill, FAINT_FRAME, 0.6
        )
        shapes.extend((box, *words.at(x + PAD, y + (height - words.height) / 2)))

    y = line * max(map(len, paths), default=0)
    for name, group in groupby(enumerate(paths, 1), lambda pair: pair[1][0]):
        columns = dict(group)
        x, right = xs[min(columns)], xs[max(columns) + 1]
        keys = {index: path[1] for index, path in columns.items() if path[1:]}
        words = _text(f"head {name}", [name], right - x - 2 * PAD, bold=True, left=False)
        put(x, 0, line if keys else y, words, HEAD_FILL)
        for index, key in keys.items():
            words = _text(f"key {index}", [shown(key)], widths[index] - 2 * PAD, left=False)
            put(xs[index], line, line, words, HEAD_FILL)
    tops = []
    for number, row in enumerate(cells):
        tops.append(y)
        looks = [(_text(f"step {number}", [labels[number]], widths[0] - 2 * PAD), FAINT)]
        for index, (path, text) in enumerate(zip(paths, row, strict=True)):
            is_new = number > 0 and text != cells[number - 1][index]
            is_wrong = number == len(run.steps) and any(
                part[: len(path)] == path[: len(part)] for part in read
            )
            color = WRONG if is_wrong else ACTS if is_new else DOWN_TEXT
            room = widths[index + 1] - 2 * PAD
            words = _text(
                f"value {number} {index}", [text], room, bold=is_new, color=color, left=False
            )
            looks.append((words, WRONG_FILL if is_wrong else CHANGED_FILL if is_new else "white"))
        height = max(words.height for words, _ in looks) + 2 * PAD
        for x, (words, fill) in zip(xs, looks, strict=False):
            put(x, y, height, words, fill)
        y += height
    shapes += _loop(run, tops[1:], y, xs[-1])
    return Block(xs[-1] + _loop_width(run), y, tuple(shapes))


def _cell(state: Mapping[str, Any], path: Path) -> str:
    value = state[path[0]]
    if len(path) == 1:
        return shown(value)
    return shown(value[path[1]]) if path[1] in value else "no key"


@dataclass(frozen=True)
class _Row:
    """A line of a card. An arrow starts at the message that it `sends`, or ends at the one that it
    `receives`."""

    text: str
    sends: Any = None
    receives: Any = None


def _rows(step: SpecStep, event: Event) -> Iterator[_Row]:
    """The title, the messages that come in, the changes, and the messages that go out."""
    messages = {value: name for name, value in step.arguments.items() if is_record(value)}
    plain = {name: value for name, value in step.arguments.items() if not is_record(value)}
    yield _Row(call(step.action, plain) if plain else f"{step.action}({'...' if messages else ''})")
    if _uses_network(event):
        for change in event.changes:
            if not isinstance(change, Transfer):
                yield _Row(change.text)
            elif change.added:
                yield _Row(change.text, sends=change.added[0])
            else:
                yield _Row(change.text, receives=change.removed[0])
        return
    removed = {item: c for c in event.changes if is_mail(c) for item in c.removed}
    for message in dict.fromkeys((*messages, *event.received, *removed)):
        verb = f"{messages[message]} =" if message in messages else "needs"
        verb = f"{place(removed[message].path)} -=" if message in removed else verb
        yield _Row(f"{verb} {shown(message)}", receives=message)
    yield from (_Row(change.text) for change in event.changes if not is_mail(change))
    for change in filter(is_mail, event.changes):
        yield from (_Row(f"{place(change.path)} += {shown(m)}", sends=m) for m in change.added)


def _routes(
    events: Sequence[Event], lane_of: Mapping[int, int]
) -> tuple[list[tuple[int, int, Any, int, int]], list[float]]:
    """The arrows, and the width of the gutter left of each lane. A track in a gutter is free again
    below the step that it leads to."""
    tracks: list[list[int]] = [[] for _ in set(lane_of.values())]
    arrows = []
    passed = [(s, n, m) for n, e in enumerate(events, 1) for m, s in e.received.items()]
    for source, target, message in sorted(passed, key=lambda arrow: arrow[:2]):
        gutter = lane_of[target] + (lane_of[source] > lane_of[target])
        ends = tracks[gutter]
        track = next((n for n, end in enumerate(ends) if end < source), len(ends))
        ends[track : track + 1] = [target]
        arrows.append((source, target, message, gutter, track))
    return arrows, [TRACK * len(ends) + 22 if ends or n else 0 for n, ends in enumerate(tracks)]


def _lanes(run: SpecRun, events: Sequence[Event]) -> list[str]:
    """From left to right. That of the network is between others."""
    members = {shown(v) for s in run.steps for v in s.arguments.values() if isinstance(v, Sort)}
    lanes = list(dict.fromkeys(event.lane for event in events))
    lanes.sort(key=lambda lane: natural(lane) if lane in members or lane[-1].isdigit() else [])
    if NETWORK in lanes:
        lanes.remove(NETWORK)
        lanes.insert(1, NETWORK)
    return lanes


def _chart(run: SpecRun, events: Sequence[Event]) -> Block:
    """Each step has a row of its own, and arrows run down between lanes, so none crosses a card."""
    lanes = _lanes(run, events)
    lane_of = {number: lanes.index(event.lane) for number, event in enumerate(events, 1)}
    cards = {n: list(_rows(run.steps[n - 1], events[n - 1])) for n in lane_of}
    widths = [text_width(lane, 11, True) for lane in lanes]
    for number, (title, *rows) in cards.items():
        needed = [text_width(f"{number}. {title.text}", SIZE, True)]
        needed += [text_width(row.text, SIZE) for row in rows]
        widths[lane_of[number]] = max(widths[lane_of[number]], *needed)
    widest = min(WIDEST_CARD, max(WIDEST_CELL, 3 * WIDEST_CARD / len(lanes)))
    widths = [min(width, widest) + 2 * PAD for width in widths]

    arrows, gutters = _routes(events, lane_of)
    xs = [sum(gutters[: n + 1]) + sum(widths[:n]) for n in range(len(lanes))]

    sent = (row.sends for rows in cards.values() for row in rows if row.sends is not None)
    classes = dict.fromkeys(map(type, sent))
    colors = dict(zip(classes, cycle(MESSAGE_COLORS), strict=False))
    shapes: list[Shape] = []
    heads = [
        _text(f"name {n}", [lane], widths[n] - 2 * PAD, size=11, bold=True, left=False)
        for n, lane in enumerate(lanes)
    ]
    y = max(head.height for head in heads) + 2 * PAD
    for n, head in enumerate(heads):
        shapes.append(Box(f"lane {n}", xs[n], 0, widths[n], y, HEAD_FILL, FRAME, style="rounded"))
        shapes += head.at(xs[n] + PAD, PAD)
    ports: dict[tuple[int, Any, Any], float] = {}
    tops, reached = [], [y] * len(lanes)

    def lifeline(lane: int, down_to: float) -> Line:
        x = xs[lane] + widths[lane] / 2
        return _line((x, reached[lane]), (x, down_to), stroke=FAINT_FRAME, style="dashed")

    for number, rows in cards.items():
        lane, top = lane_of[number], y + GAP
        y, words = top + PAD - 2, list[Shape]()
        for index, row in enumerate(rows):
            text = row.text if index else f"{number}. {row.text}"
            color = colors.get(type(row.receives if row.sends is None else row.sends), TEXT)
            room = widths[lane] - 2 * PAD
            block = _text(f"row {number} {index}", [text], room, bold=not index, color=color)
            ports[number, row.sends, row.receives] = y + SIZE * LEADING / 2
            words += block.at(xs[lane] + PAD, y)
            y += block.height + 2
        y += PAD - 3
        fill, frame = (WRONG_FILL, WRONG) if events[number - 1].is_network_fault else (FAINT, FRAME)
        card = Box(
            f"step {number}", xs[lane], top, widths[lane], y - top, fill, frame, 0.8, "rounded"
        )
        shapes += [lifeline(lane, top), card, *words]
        tops.append(top)
        reached[lane] = y
    shapes += [lifeline(lane, y + GAP) for lane in range(len(lanes))]
    for source, target, message, gutter, track in arrows:
        x = xs[gutter] - gutters[gutter] + 11 + TRACK * (track + 0.5)
        start, end = (
            xs[lane] + widths[lane] if gutter > lane else xs[lane]
            for lane in (lane_of[source], lane_of[target])
        )
        out, into = ports[source, message, None], ports[target, None, message]
        points = (start, out), (x, out), (x, into), (end, into)
        shapes.append(_line(*points, stroke=colors[type(message)], pen=1.3, arrow=True))
    right = xs[-1] + widths[-1]
    shapes += _loop(run, tops, y + GAP, right)
    return Block(right + _loop_width(run), y + GAP, tuple(shapes))
