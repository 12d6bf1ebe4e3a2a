"""Draws a run of a spec: as a message sequence chart if steps pass messages, else as a chain of
states in a table."""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import accumulate, cycle, groupby
from typing import Any

from quorate.drawing.dot import dot_source
from quorate.drawing.figure import Body, Headline, figure
from quorate.drawing.looks import COLOURS, Look
from quorate.drawing.metrics import LEADING, text_width, wrapped
from quorate.drawing.outline import Outline
from quorate.drawing.shapes import (
    ACTS,
    DOWN_TEXT,
    FADED_TEXT,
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
from quorate.spec.diagrams.cells import Cell, Path, cell, changing, paths, visible
from quorate.spec.diagrams.events import (
    NETWORK,
    Event,
    Outage,
    Slot,
    Transfer,
    is_mail,
    may_be_message,
)
from quorate.spec.diagrams.highlights import overlap
from quorate.spec.interpreter import SpecRun, SpecState, SpecStep
from quorate.spec.language import Sort
from quorate.spec.processes import PC
from quorate.spec.values import call, natural, place, shown
from quorate.text import abridged, capital, escaped

SIZE, PAD, GAP = 10.0, 6.0, 10.0
LEAST_WIDTH, WIDEST_CARD, WIDEST_CELL = 720.0, 320.0, 190.0
LONGEST_TITLE, LONGEST_TEXT = 120, 260
"""In characters. A docstring or a value can be of any length."""
INSET = 3.0
"""Between an item of a value and its frame."""
TRACK = 7.0
"""The distance between arrows that run side by side."""
MOST_COLUMNS = 14
"""With more, a dict gets one column and not one for each key."""
MOST_REPEATED = 6
"""With more columns, a plain value is shown only where it changes, and in the last row."""

HEAD_FILL = "#E8EDF2"
CHANGED_FILL, FAULT_FILL, WRONG_FILL = (
    COLOURS[k][0] for k in (Look.WAITING, Look.DOWN, Look.WRONG)
)
MESSAGE_COLORS = ("#0067A3", "#7B4FA3", "#7A5C00", "#24348F")
"""One for each class of messages. The words beside an arrow tell it too."""


@dataclass(frozen=True)
class Tag:
    """What is special about a step."""

    text: str
    is_wrong: bool = False


@dataclass(frozen=True)
class Story:
    """A run with the numbers of the steps in each of its `rows`, and the `tags` of steps. `read`
    are the parts of the last state that the violated property reads. `before` labels the first
    state if that is not an initial state; such a run is always drawn as a table."""

    run: SpecRun
    events: Sequence[Event]
    rows: Sequence[range]
    tags: Mapping[int, Sequence[Tag]]
    read: Collection[Path]
    before: str = field(default="", kw_only=True)
    intervals: Block | None = field(default=None, kw_only=True)
    """The drawing of a history that is not linearizable."""
    timeline: Block | None = field(default=None, kw_only=True)
    """The drawing of a run with a clock, which replaces the table or the sequence chart."""
    captions: Mapping[int, str] = field(default_factory=dict, kw_only=True)
    mutant: str = field(default="", kw_only=True)
    """What the spec breaks on purpose."""

    def label(self, row: range) -> str:
        steps = self.run.steps[row[0] - 1 : row[-1]]
        if len(row) == 1:
            called = call(steps[0].action, steps[0].arguments)
            return called if row[0] in self.captions else f"{row[0]}. {called}"
        counts = Counter(step.action for step in steps).items()
        actions = ", ".join(abridged([f"{count} of {action}" for action, count in counts], 4))
        return f"{row[0]} to {row[-1]}, folded: {actions}"

    def caption(self, row: range) -> str:
        text = self.captions.get(row[0])
        return f"{row[0]}. {_cut(text)}" if text and len(row) == 1 else ""

    def look(self, number: int) -> tuple[str, str, float]:
        """The fill, the stroke and the pen of a step."""
        tags = self.tags.get(number, ())
        if any(tag.is_wrong for tag in tags):
            return WRONG_FILL, WRONG, 1.8
        return (FAULT_FILL, TEXT, 1.8) if tags else (FAINT, FAINT_FRAME, 0.6)

    def tag(self, number: int) -> str:
        return capital("; ".join(tag.text for tag in self.tags.get(number, ())))

    def tag_words(self, number: int, width: float) -> Block:
        color = self.look(number)[1]
        return _text(f"tag {number}", [self.tag(number)], width, bold=True, color=color)


def _body(outline: Outline, story: Story) -> tuple[Block, str, str, SpecState]:
    """Return the drawing, its legend, and the label and the values of the state listed below."""
    states, events = [*map(visible, states_of(story.run))], story.events
    fixed: SpecState = states[0]
    start = "Start"
    if story.before:
        names = changing(states) or [*states[0]]
        body, start = _table(story, states, names), "In both states"
        fixed = {name: value for name, value in states[0].items() if name not in names}
        key = "Amber: changed by the step. Square boxes: a list. Round boxes: a set."
    elif story.timeline:
        body, key = story.timeline, ""
    elif any(map(_uses_network, events)):
        body = _chart(story)
        key = "Arrows show messages, coloured by type. A message without an arrow is in flight"
        key += ", or belongs to a folded step." if len(story.rows) < len(events) else "."
    elif len(outline.actors) > 1 and any(event.received for event in events):
        body = _chart(story)
        key = "An arrow leads from the step that adds a message to a step that uses it. "
        key += "Each type of message has a colour."
    elif events and not story.before and any(name.endswith(PC) for name in story.run.initial):
        body = _chart(story)
        key = "Each process has a lane, and time runs downwards."
    elif (events and story.intervals) or any(map(_is_outage, events)):
        body = _chart(story)
        key = "Time runs downwards in each lane."
    else:
        names = changing(states)
        body, start = _table(story, states, names), "Never changes"
        fixed = {name: value for name, value in states[0].items() if name not in names}
        key = "Each row is the state after its step. Amber: new. Faded or blank: unchanged. "
        key += "Square boxes: a list. Round boxes: a set."
        key += " Red cells: read by the method that fails." if story.read else ""
    if story.intervals:
        body = column([story.intervals, body], GAP)
        key = f"Each bar at the top spans an operation from its call to its return. {key}"
    if not story.before:
        fixed = {name: value for name, value in fixed.items() if name in story.run.initial}
    return body, key, start, fixed


def picture(title: str, why: str, outline: Outline, story: Story, *, fails: bool) -> str:
    body, key, start, fixed = _body(outline, story)
    width, heading = max(body.width, LEAST_WIDTH), outline.heading
    title, mutant = _cut(title, LONGEST_TITLE), _cut(story.mutant.removesuffix("."))
    color, fill = (WRONG, WRONG_FILL) if fails else (TEXT, FAINT)
    wrong, *reasons = outline.conclusion
    values = "; ".join(f"{name} = {shown(value)}" for name, value in fixed.items())
    subject, *about = [
        f"{label.capitalize()}: {text.rstrip('.')}."
        for label, text in heading.lines()
        if label != "property" or text not in title
    ]
    if mutant and not fails:
        about.append(f"Model broken on purpose: {escaped(mutant)}.")
    below = [key, f"{subject} {start}: {values}." if fixed else subject]
    room = width - 2 * PAD
    verdict = _text("wrong", [wrong], room, size=11, bold=True, color=color)
    ending = column([verdict, _text("reasons", [*reasons, *outline.notes], room)], 2)
    frame = Box("end", 0, 0, width, ending.height + 2 * PAD, fill, color, 1.4, "rounded")
    blocks = [
        _text("about", about, width),
        body,
        Block(width, frame.height, (frame, *ending.at(PAD, PAD))),
        _text("legend", below, width, size=9, color=DOWN_TEXT),
    ]
    labelled = replace(heading, mutant=mutant, assuming="") if fails else None
    whole = column([block for block in blocks if block.height], GAP)
    drawing = figure(Headline(title, _cut(why), labelled), Body(whole))
    return dot_source(heading.title, drawing.block, " ".join([*outline.lines(), why]).rstrip())


def _cut(text: str, longest: int = LONGEST_TEXT) -> str:
    return text if len(text) <= longest else f"{text[:longest].rstrip()} …"


def _is_outage(event: Event) -> bool:
    return any(isinstance(change, Outage) for change in event.changes)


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
    lines = tuple(line for t in texts if t for line in wrapped(t, width + 0.01, size, bold))
    words = Words(key, 0, 0, width, lines, size, bold, color, left)
    return Block(width, words.height, (words,) if lines else ())


def _line(*points: tuple[float, float], **look: Any) -> Line:
    return Line(SHEET, SHEET, points, **look)


def _loop(run: SpecRun, tops: Mapping[int, float], bottom: float, right: float) -> Iterator[Shape]:
    """An arrow from the end back to the first step that repeats. `tops` are those of the steps."""
    if run.loop_start is not None:
        top = tops[run.loop_start + 1] + PAD if run.loop_start + 1 in tops else bottom - 16
        points = (
            (right + 3, bottom - 3),
            (right + 18, bottom - 3),
            (right + 18, top),
            (right + 3, top),
        )
        yield _line(*points, stroke=WRONG, pen=1.5, arrow=True)
        middle = (top + bottom - SIZE * LEADING) / 2
        yield Words("loop", right + 23, middle, 48, ("forever",), SIZE, True, WRONG, left=True)


def _loop_width(run: SpecRun) -> float:
    return 0.0 if run.loop_start is None else 72.0


def _value(key: str, now: Cell, before: Cell, color: str, line_width: float) -> Block:
    """The items of a list or a set side by side in boxes, and fields below each other."""
    new, is_boxed = now.added(before), now.kind in ("list", "set")
    items = [(text, index in new, False) for index, text in enumerate(now.items)]
    items += [(f"removed: {text}", False, True) for text in now.removed(before)]
    if not now.items:
        items.insert(0, ("[]" if now.kind == "list" else "{}", False, False))
    shapes: list[Shape] = []
    x = y = width = height = 0.0
    for index, (text, is_new, is_gone) in enumerate(items):
        room = min(text_width(text, SIZE, is_new), WIDEST_CELL)
        ink = ACTS if is_gone else TEXT if is_new else color
        words = _text(f"{key} {index}", [text], room, bold=is_new, color=ink, left=not is_boxed)
        if x and (not is_boxed or x + room > line_width):
            x, y = 0.0, height + (INSET if is_boxed else 1)
        box = Box(f"{key} box {index}", x, y, room + 2 * INSET, words.height + INSET, pen=0.7)
        style = "rounded" if now.kind == "set" else "solid"
        if is_gone:
            shapes.append(replace(box, stroke=ACTS, style=f"{style},dashed"))
        elif is_new:
            stroke = ACTS if is_boxed else CHANGED_FILL
            shapes.append(replace(box, fill=CHANGED_FILL, stroke=stroke, style=style))
        elif is_boxed and now.items:
            shapes.append(replace(box, stroke=FAINT_FRAME, style=style))
        shapes += words.at(x + INSET, y + INSET / 2)
        x = box.right + INSET + 1
        width, height = max(width, box.right), max(height, box.bottom)
    return Block(width, height, tuple(shapes))


def _column_heads(columns: Sequence[Path]) -> dict[Path, tuple[str, ...]]:
    """The one or two headings of each column, from left to right. Several attributes of the same
    node stand together below its name."""
    owners = Counter(path[1] for path in columns if path[1:] and isinstance(path[1], Sort))
    heads: dict[Path, tuple[str, ...]] = {
        path: (shown(node), path[0])
        for node, count in owners.items()
        for path in columns
        if count > 1 and path[1:] == (node,)
    }
    return heads | {p: (p[0], *map(shown, p[1:])) for p in columns if p not in heads}


def _row_head(story: Story, row: range, label: str, width: float) -> Block:
    caption = _text(f"caption {row[0]}", [story.caption(row)], width, bold=True)
    called = _text(f"step {row[0]}", [label], width)
    return column([caption, called, story.tag_words(row[0], width)], 0)


def _table(story: Story, states: Sequence[SpecState], names: Sequence[str]) -> Block:
    columns = paths(states, names)
    if len(columns) > MOST_COLUMNS:
        columns = [(name,) for name in names]
    heads = _column_heads(columns)
    columns, rows = [*heads], [range(1), *story.rows]
    is_read = [any(overlap(path, part) for part in story.read) for path in columns]
    line_width = WIDEST_CELL / 2 if len(columns) > MOST_REPEATED else WIDEST_CELL

    def value(row: range, index: int) -> Block:
        now, before = (cell(states[at], columns[index]) for at in (row[-1], max(row[0] - 1, 0)))
        color = WRONG if row is rows[-1] and is_read[index] else TEXT
        if row in rows[1:-1]:
            if now == before and now.kind == "value" and len(columns) > MOST_REPEATED:
                return Block(0, 0)
            color = FADED_TEXT
        return _value(f"value {row[-1]} {index}", now, before, color, line_width)

    values = [[value(row, index) for index in range(len(columns))] for row in rows]
    labels = [story.before or "Start", *map(story.label, story.rows)]
    needed = [text_width(label, SIZE) for label in labels]
    needed += [text_width(t, SIZE, True) for r in rows for t in (story.caption(r), story.tag(r[0]))]
    widths = [min(max(needed), WIDEST_CARD) + 2 * PAD]
    for index, (name, *lower) in enumerate(heads.values()):
        share = text_width(name, SIZE, True) / sum(other[0] == name for other in heads.values())
        head = max([share, *(text_width(key, SIZE) for key in lower)])
        widths.append(max(head, *(row[index].width for row in values)) + 2 * PAD)
    xs, line = list(accumulate(widths, initial=0.0)), SIZE * LEADING + PAD
    shapes: list[Shape] = []

    def put(x: float, y: float, size: tuple[float, float], words: Block, fill: str) -> None:
        box = Box(f"cell {len(shapes)}", x, y, *size, fill, FAINT_FRAME, 0.6)
        shapes.extend((box, *words.at(x + PAD, y + (box.height - words.height) / 2)))

    y, borders = line * max(map(len, columns), default=0), set[float]()
    for name, group in groupby(enumerate(heads.values(), 1), lambda pair: pair[1][0]):
        own = dict(group)
        x, right = xs[min(own)], xs[max(own) + 1]
        keys = {index: path[1] for index, path in own.items() if path[1:]}
        words = _text(f"head {min(own)}", [name], right - x - 2 * PAD, bold=True)
        put(x, 0, (right - x, line if keys else y), words, HEAD_FILL)
        borders |= {x, right} if keys else set()
        for index, key in keys.items():
            words = _text(f"key {index}", [key], widths[index] - 2 * PAD)
            put(xs[index], line, (widths[index], line), words, HEAD_FILL)
    tops, frames = {}, []
    for row, label, blocks in zip(rows, labels, values, strict=True):
        number, room = row[0], widths[0] - 2 * PAD
        tops[number] = y
        words = _row_head(story, row, label, room)
        height = max(block.height for block in (words, *blocks)) + PAD + 2
        fill, stroke, pen = story.look(number)
        put(0, y, (widths[0], height), words, fill)
        for index, block in enumerate(blocks, 1):
            is_wrong = row is rows[-1] and is_read[index - 1]
            fill = WRONG_FILL if is_wrong else FAINT if row[1:] else "white"
            put(xs[index], y, (widths[index], height), block, fill)
        if number in story.tags:
            frames.append(Box(f"frame {number}", 0, y, xs[-1], height, "none", stroke, pen))
        y += height
    shapes += (_line((x, 0), (x, y), stroke=FRAME, pen=1.2) for x in sorted(borders))
    shapes += (*frames, *_loop(story.run, tops, y, xs[-1]))
    return Block(xs[-1] + _loop_width(story.run), y, tuple(shapes))


@dataclass(frozen=True)
class _Row:
    """A line of a card. An arrow starts at the message that it `sends`, or ends at the one that it
    `receives`."""

    text: str
    sends: Any = None
    receives: Any = None


def _rows(step: SpecStep, event: Event) -> Iterator[_Row]:
    """The title, the messages that come in, the changes, and the messages that go out."""
    messages = {value: name for name, value in step.arguments.items() if may_be_message(value)}
    plain = {name: value for name, value in step.arguments.items() if not may_be_message(value)}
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
        if taken := removed.get(message):
            verb = "takes" if isinstance(taken, Slot) else f"{place(taken.path)} -="
        yield _Row(f"{verb} {shown(message)}", receives=message)
    yield from (_Row(change.text) for change in event.changes if not is_mail(change))
    for change in filter(is_mail, event.changes):
        sign = "=" if isinstance(change, Slot) else "+="
        yield from (_Row(f"{place(change.path)} {sign} {shown(m)}", sends=m) for m in change.added)


def _routes(
    events: Sequence[Event], lane_of: Mapping[int, int]
) -> tuple[list[tuple[int, int, Any, int, int]], list[float]]:
    """The arrows, and the width of the gutter left of each lane. A track in a gutter is free again
    below the step that it leads to."""
    tracks: list[list[int]] = [[] for _ in set(lane_of.values())]
    arrows = []
    passed = [(s, n, m) for n in lane_of for m, s in events[n - 1].received.items() if s in lane_of]
    for source, target, message in sorted(passed, key=lambda arrow: arrow[:2]):
        gutter = lane_of[target] + (lane_of[source] > lane_of[target])
        ends = tracks[gutter]
        track = next((n for n, end in enumerate(ends) if end < source), len(ends))
        ends[track : track + 1] = [target]
        arrows.append((source, target, message, gutter, track))
    return arrows, [TRACK * len(ends) + 22 if ends or n else 0 for n, ends in enumerate(tracks)]


def _lanes(run: SpecRun, events: Sequence[Event]) -> list[str]:
    """The diagram's lanes from left to right, with the network's lane between others."""
    members = {shown(v) for s in run.steps for v in s.arguments.values() if isinstance(v, Sort)}
    lanes = list(dict.fromkeys(event.lane for event in events))
    lanes.sort(
        key=lambda lane: natural(lane) if lane in members or lane[-1] in "0123456789)" else []
    )
    if NETWORK in lanes:
        lanes.remove(NETWORK)
        lanes.insert(1, NETWORK)
    return lanes


def _card(
    story: Story, number: int, rows: Sequence[_Row], width: float, colors: Mapping[type, str]
) -> tuple[Block, list[float]]:
    """A step, and the height at which an arrow meets each of its rows."""
    y, room, shapes, middles = PAD - 2, width - 2 * PAD, list[Shape](), []
    is_tagged = number in story.tags
    for index, row in enumerate(rows):
        text = row.text if index else f"{number}. {row.text}"
        message = row.receives if row.sends is None else row.sends
        # The colours of messages cannot be read on the fill of a tagged step.
        color = TEXT if is_tagged else colors.get(type(message), TEXT)
        block = _text(f"row {number} {index}", [text], room, bold=not index, color=color)
        middles.append(y + SIZE * LEADING / 2)
        shapes += block.at(PAD, y)
        y += block.height + 2
    tag = story.tag_words(number, room)
    look = story.look(number) if is_tagged else (FAINT, FRAME, 0.8)
    frame = Box(f"step {number}", 0, 0, width, y + tag.height + PAD - 3, *look, "rounded")
    return Block(width, frame.height, (frame, *shapes, *tag.at(PAD, y))), middles


def _heads(lanes: Sequence[str], xs: Sequence[float], widths: Sequence[float]) -> Block:
    names = [
        _text(f"name {n}", [lane], widths[n] - 2 * PAD, size=11, bold=True, left=False)
        for n, lane in enumerate(lanes)
    ]
    height, shapes = max(name.height for name in names) + 2 * PAD, list[Shape]()
    for n, name in enumerate(names):
        box = Box(f"lane {n}", xs[n], 0, widths[n], height, HEAD_FILL, FRAME, style="rounded")
        shapes += (box, *name.at(xs[n] + PAD, PAD))
    return Block(xs[-1] + widths[-1], height, tuple(shapes))


def _chart(story: Story) -> Block:
    """Draws the sequence chart. Each step has a row of its own, and arrows run down between lanes,
    so none crosses a card."""
    run, events = story.run, story.events
    drawn = {row[0]: events[row[0] - 1] for row in story.rows if len(row) == 1}
    lanes = _lanes(run, [*drawn.values()])
    lane_of = {number: lanes.index(event.lane) for number, event in drawn.items()}
    cards = {n: list(_rows(run.steps[n - 1], events[n - 1])) for n in lane_of}
    for number in cards.keys() & story.captions.keys():
        cards[number].insert(0, _Row(_cut(story.captions[number])))
    widths = [text_width(lane, 11, True) for lane in lanes]
    for number, (title, *rows) in cards.items():
        needed = [text_width(f"{number}. {title.text}", SIZE, True)]
        needed.append(text_width(story.tag(number), SIZE, True))
        needed += [text_width(row.text, SIZE) for row in rows]
        widths[lane_of[number]] = max(widths[lane_of[number]], *needed)
    widest = min(WIDEST_CARD, max(WIDEST_CELL, 3 * WIDEST_CARD / len(lanes)))
    widths = [min(width, widest) + 2 * PAD for width in widths]

    arrows, gutters = _routes(events, lane_of)
    xs = [sum(gutters[: n + 1]) + sum(widths[:n]) for n in range(len(lanes))]

    sent = (row.sends for rows in cards.values() for row in rows if row.sends is not None)
    classes = dict.fromkeys(map(type, sent))
    colors = dict(zip(classes, cycle(MESSAGE_COLORS), strict=False))
    heads = _heads(lanes, xs, widths)
    shapes, y, right = [*heads.shapes], heads.height, heads.width
    ports: dict[tuple[int, Any, Any], float] = {}
    tops, reached = {}, [y] * len(lanes)

    def lifeline(lane: int, down_to: float) -> Line:
        x = xs[lane] + widths[lane] / 2
        return _line((x, reached[lane]), (x, down_to), stroke=FAINT_FRAME, style="dashed")

    for numbers in story.rows:
        number, top = numbers[0], y + GAP
        tops[number] = top
        if number not in cards:
            # Arrows pass between the lanes, so the words stay within the first.
            label = _text(f"fold {number}", [story.label(numbers)], widths[0] - 2 * PAD)
            y = top + label.height + PAD
            bar = Box(f"step {number}", 0, top, right, y - top, "white", FRAME, 0.8, "dashed")
            shapes += [lifeline(lane, top) for lane in range(len(lanes))]
            shapes += (bar, *label.at(xs[0] + PAD, top + PAD / 2))
            reached[:] = [y] * len(lanes)
            continue
        lane, rows = lane_of[number], cards[number]
        shapes.append(lifeline(lane, top))
        card, middles = _card(story, number, rows, widths[lane], colors)
        shapes += card.at(xs[lane], top)
        for row, middle in zip(rows, middles, strict=True):
            ports[number, row.sends, row.receives] = top + middle
        y = top + card.height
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
    shapes += _loop(run, tops, y + GAP, right)
    return Block(right + _loop_width(run), y + GAP, tuple(shapes))
