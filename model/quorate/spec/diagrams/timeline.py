"""Draws the trace of a spec with a `q.Clock` as a timeline, above a list of its steps."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import groupby, pairwise

from quorate.drawing.looks import COLOURS, Look
from quorate.drawing.metrics import text_width, together
from quorate.drawing.paragraphs import text_block, words
from quorate.drawing.shapes import (
    DOWN_TEXT,
    FADED_TEXT,
    FAINT,
    FAINT_FRAME,
    SHEET,
    TEXT,
    WRONG,
    Block,
    Box,
    Line,
    Shape,
    column,
    row,
)
from quorate.spec.debugger import Debugger, Violation, states_of
from quorate.spec.diagrams.causes import causes
from quorate.spec.diagrams.highlights import faults
from quorate.spec.diagrams.lanes import SHARED, Track, step_lanes, tracks
from quorate.spec.diagrams.processes import step_name
from quorate.spec.diagrams.trace import (
    GAP,
    HEAD_FILL,
    LEAST_WIDTH,
    MESSAGE_COLORS,
    PAD,
    SIZE,
    Story,
)
from quorate.spec.diagrams.waiting import repeated_call, row_number, waits
from quorate.spec.instance import SpecInstance
from quorate.spec.values import changes, natural, shown

_MOST_STEPS = 30
"""With more steps besides the waits, a timeline is too wide to read."""
_AXIS, _DOT = 34.0, 8.0
_MARGIN, _SHORTEST_WAIT, _ALL_WAITS, _WIDEST_NAME, _WIDEST_TEXT = 16.0, 28.0, 400.0, 170.0, 220.0


def timeline(instance: SpecInstance, story: Story, violation: Violation | None) -> Block | None:
    """Return the drawing, or None if the spec has no clock or a time axis would mislead."""
    run, clock, states = story.run, instance.clock, states_of(story.run)
    if clock is None or run.loop_start is not None or not run.steps:
        return None
    times = [state[clock] for state in states]
    lanes = step_lanes(instance, run, story.events)
    for number in waits(run, clock) - faults(instance, run):
        del lanes[number]
    if times != sorted(times) or len(lanes) > _MOST_STEPS:
        return None
    found = causes(Debugger(instance), violation, states) if violation else []
    bars = tracks(run, story.events, lanes, found)
    if not lanes and not bars:
        return None
    verdict = ""
    if violation and not violation.error:
        verdict = f"{'Overlap violates' if found[1:] else 'Violates'} {violation.method.name}"
    names = {*lanes.values(), *(track.lane for track in bars)}
    for members in instance.members.values():
        if names.intersection(map(shown, members)):
            names.update(map(shown, members))
    order = sorted(names, key=lambda lane: (lane == SHARED, natural(lane)))
    steps = {number: step_name(instance, run.steps[number - 1]) for number in lanes}
    chart = _Chart(story, clock, times, lanes, steps, bars, verdict).block(order)
    width = max(chart.width, LEAST_WIDTH)
    constants = {a.name: run.initial[a.name] for a in instance.attributes if a.is_constant}
    values = ", ".join(f"{name} = {own}" for name, own in constants.items() if type(own) is int)
    heading = text_block("constants", values, width, 12, bold=True)
    key = "Each grey band is one instant; the axis is not to scale. Bars show states."
    key += " Blue bars cause the violation." if found else ""
    if any(isinstance(shape, Box) and shape.style == "dashed" for shape in chart.shapes):
        key += " A dashed bar ends at some point during a jump of the clock."
    legend = text_block("key", key, width, 9, DOWN_TEXT)
    return column([heading, chart, legend, _step_list(story, clock, lanes, width)], GAP)


@dataclass(frozen=True)
class _Chart:
    """The axis and the lanes. `lanes` has the lane of each step that is not a wait."""

    story: Story
    clock: str
    times: Sequence[int]
    lanes: Mapping[int, str]
    step_names: Mapping[int, str]
    tracks: Sequence[Track]
    verdict: str

    @cached_property
    def _labels(self) -> dict[int, Block]:
        names = self.step_names.items()
        return {n: _label(f"step {n}", f"{n}. {name}", _WIDEST_TEXT) for n, name in names}

    @cached_property
    def _xs(self) -> dict[int, float]:
        """Where each state that matters begins. The number after the last state gives the end."""
        times, end = self.times, len(self.times)
        bars = [bar for track in self.tracks for bar in _bars(track)]
        numbers = {0, end - 1, end, *self.lanes}
        numbers.update(number for start, stop, _ in bars for number in (start, stop))
        numbers.update(n - 1 for n in [*numbers] if self._is_jump(n))
        scale = _ALL_WAITS / max(times[-1] - times[0], 1)
        xs, free = {0: 0.0}, dict[str, float]()
        for before, number in pairwise(sorted(numbers)):
            x = xs[before] + 2 * _MARGIN
            if number < end and (elapsed := times[number] - times[before]):
                x += max(elapsed * scale, _SHORTEST_WAIT)
            for start, stop, text in bars:
                # The frame around the overlap must not cut through a label.
                if stop == number or start < number == end - 1 < stop:
                    x = max(x, xs[start] + _label("", text, _WIDEST_TEXT).width + PAD)
            if lane := self.lanes.get(number):
                half = self._labels[number].width / 2
                x = max(x, free.get(lane, 0) + half)
                free[lane] = x + half + PAD
            xs[number] = x
        xs[end] = max([xs[end], *free.values()])
        return xs

    def _is_jump(self, number: int) -> bool:
        return 0 < number < len(self.times) and self.times[number] - self.times[number - 1] > 1

    def block(self, order: Sequence[str]) -> Block:
        names = {lane: _label(f"lane {lane}", lane) for lane in order}
        clock = _label("clock", self.clock)
        left = max(name.width for name in (clock, *names.values())) + 2 * PAD + GAP
        right, y = self._xs[len(self.times)], _AXIS + GAP
        shapes, levels = (
            [*clock.at(-(left + GAP + clock.width) / 2, _AXIS - clock.height - PAD)],
            {},
        )
        for lane, name in names.items():
            block, level = self._lane(lane)
            height, levels[lane] = max(block.height, name.height + PAD), y + level
            shapes.append(Box(f"head {lane}", -left, y, left - GAP, height, HEAD_FILL, HEAD_FILL))
            shapes += (
                *name.at(-(left + GAP + name.width) / 2, y + (height - name.height) / 2),
                *block.at(0, y),
            )
            y += height + GAP
        shapes += self._messages(levels)
        behind = [*self._axis(y)]
        if self.verdict:
            x = self._xs[len(self.times) - 1]
            label = _label("verdict", self.verdict, right, WRONG)
            fill = COLOURS[Look.WRONG][0]
            behind.append(Box("violation", x, _AXIS, right - x, y - _AXIS, fill, "none"))
            shapes.append(
                Line(SHEET, SHEET, ((x, y - 5), (x, y), (right, y), (right, y - 5)), WRONG, 2)
            )
            shapes += label.at(right - label.width, y + 3)
            y += label.height + 3
        return Block(left + right + _MARGIN, y, Block(0, 0, (*behind, *shapes)).at(left, 0))

    def _axis(self, bottom: float) -> Iterator[Shape]:
        """Draw each instant as a band, since its steps take room but no time."""
        xs, times = self._xs, [*self.times, self.times[-1]]
        end, edge, earlier = xs[len(self.times)], 0.0, times[0]
        for time, group in groupby(xs, times.__getitem__):
            numbers = [*group]
            left, right = max(xs[numbers[0]] - _MARGIN, 0), min(xs[numbers[-1]] + _MARGIN, end)
            yield Box(f"instant {time}", left, GAP, right - left, bottom - GAP, FAINT, "none")
            label = _label(f"time {time}", str(time))
            top = _AXIS - label.height - PAD
            yield from label.at((left + right - label.width) / 2, top)
            if time != earlier:
                wait = _label(f"wait {time}", f"+{time - earlier}", color=DOWN_TEXT, bold=False)
                yield from wait.at((edge + left - wait.width) / 2, top)
            edge, earlier = right, time
        yield Line(SHEET, SHEET, ((0, _AXIS), (end + _MARGIN, _AXIS)), TEXT, 1.2, arrow=True)

    def _lane(self, lane: str) -> tuple[Block, float]:
        """Draw a lane's steps above its bars, and return the height of the steps as well."""
        labels = {n: label for n, label in self._labels.items() if self.lanes[n] == lane}
        level = max((label.height + PAD for label in labels.values()), default=GAP)
        width = self._xs[len(self.times)]
        # Graphviz would draw a line over the dots.
        shapes: list[Shape] = [Box(f"line {lane}", 0, level - 0.5, width, 1, FAINT_FRAME, "none")]
        for number, label in labels.items():
            x = self._xs[number]
            ink = self.story.look(number)[1] if number in self.story.tags else TEXT
            corner = x - _DOT / 2, level - _DOT / 2
            shapes.append(Box(f"dot {number}", *corner, _DOT, _DOT, ink, ink, shape="ellipse"))
            shapes += label.at(x - label.width / 2, level - PAD - label.height)
        bars = [self._track(n, track) for n, track in enumerate(self.tracks) if track.lane == lane]
        return column([Block(width, level + PAD, tuple(shapes)), *bars], 3), level

    def _track(self, index: int, track: Track) -> Block:
        xs, shapes = self._xs, list[Shape]()
        fill, stroke = COLOURS[Look.ACTIVE if track.is_cause else Look.IDLE]
        height = max(_label("", text, _WIDEST_TEXT).height for text in {*track.texts}) + PAD
        for start, stop, text in _bars(track):
            key, left, right = f"{index} {start}", xs[start], xs[stop]
            box = Box(f"box {key}", left, 0, right - left, height, fill, stroke)
            if track.is_cause and self._is_jump(stop):
                # The trace does not show at which point of a jump the condition stopped holding.
                known = xs[stop - 1] + _MARGIN - left
                shapes.append(Box(f"known {key}", left, 0, known, height, fill, "none"))
                box = replace(box, fill="none", style="dashed")
            shapes.append(box)
            if track.is_cause and stop == len(self.times):
                x = xs[stop - 1]
                shapes.append(Box(f"overlap {key}", x, 0, right - x, height, fill, WRONG, 2))
            name = "cause" if track.is_cause else "state"
            label = _label(f"{name} {key}", text, _WIDEST_TEXT, bold=track.is_cause)
            shapes += label.at(left + PAD / 2, PAD / 2)
        return Block(0, height, tuple(shapes))

    def _messages(self, levels: Mapping[str, float]) -> Iterator[Line]:
        for target, lane in self.lanes.items():
            for source in self.story.events[target - 1].received.values():
                if self.lanes.get(source, lane) != lane:
                    ends = tuple((self._xs[n], levels[self.lanes[n]]) for n in (source, target))
                    yield Line(SHEET, SHEET, ends, MESSAGE_COLORS[1], arrow=True)


def _bars(track: Track) -> Iterator[tuple[int, int, str]]:
    """Yield the first state of each bar, the state after its last, and its text."""
    for text, group in groupby(range(len(track.texts)), track.texts.__getitem__):
        numbers = [*group]
        if text:
            yield numbers[0], numbers[-1] + 1, text


def _label(
    key: str, text: str, widest: float = _WIDEST_NAME, color: str = TEXT, *, bold: bool = True
) -> Block:
    width = min(text_width(text, SIZE, bold) + PAD, widest)
    return words(key, [text], width, SIZE, bold=bold, color=color)


def _step_list(story: Story, clock: str, lanes: Mapping[int, str], width: float) -> Block:
    states, room = states_of(story.run), (width - 130 - 3 * GAP) / 2

    def line(texts: Sequence[str], ink: str, *, bold: bool = False) -> Block:
        cells = [
            text_block(f"list {texts[0]} {index}", text, own, SIZE, ink, bold=bold)
            for index, (text, own) in enumerate(zip(texts, (55, 75, room, room), strict=True))
        ]
        rule = Line(SHEET, SHEET, ((0, 0), (width, 0)), FAINT_FRAME, 0.5)
        return column([row(cells, GAP), Block(width, 0, (rule,))], 3)

    lines = [line(("Step", clock, "Action", "Changes"), TEXT, bold=True)]
    for numbers in story.rows:
        first, last = numbers[0], numbers[-1]
        before, after = states[first - 1], states[last]
        time = " to ".join(dict.fromkeys(str(state[clock]) for state in (before, after)))
        action = repeated_call(story.run.steps[first - 1 : last])
        if first in lanes and first in story.captions:
            action += f": {together(story.captions[first])}"
        changed = story.events[first - 1].changes if first == last else changes(before, after)
        effects = "; ".join(together(change.text) for change in changed if change.path != (clock,))
        ink = TEXT if first in lanes else FADED_TEXT
        if first in story.tags:
            action, ink = f"{action.removesuffix('.')}. {story.tag(first)}.", story.look(first)[1]
        lines.append(line((row_number(numbers), time, action, effects), ink))
    return column(lines, 3)
