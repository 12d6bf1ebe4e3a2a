"""Assigns the steps and the states of a timed trace to the lanes of a timeline."""

import enum
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from quorate.spec.debugger import states_of
from quorate.spec.diagrams.causes import Cause
from quorate.spec.diagrams.cells import Path, changing
from quorate.spec.diagrams.events import NETWORK, Event, declared_lanes
from quorate.spec.diagrams.processes import lane_of, without_processes
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecRun
from quorate.spec.language import Sort
from quorate.spec.types import within
from quorate.spec.values import fields, is_record, ordered, place, shown
from quorate.text import escaped

SHARED = "system"
"""The lane for the steps and the state that belong to no node."""


@dataclass(frozen=True)
class Track:
    """A row of bars, with a text for each state. An empty text leaves a gap."""

    lane: str
    texts: Sequence[str]
    is_cause: bool = False


def step_lanes(instance: SpecInstance, run: SpecRun, events: Sequence[Event]) -> dict[int, str]:
    """Return the lane of each step, by its number."""
    declared, lanes = declared_lanes(instance), {}
    for number, (step, event) in enumerate(zip(run.steps, events, strict=True), 1):
        values = within(
            [*step.arguments.values(), *(c.path[1:] + c.added + c.removed for c in event.changes)]
        )
        actors = {NETWORK, lane_of(instance, step), *declared.values(), *map(_name, values)}
        members = (shown(own) for own in step.arguments.values() if isinstance(own, Sort))
        lanes[number] = event.lane if event.lane in actors else next(members, SHARED)
    return lanes


def tracks(
    run: SpecRun, events: Sequence[Event], lanes: Mapping[int, str], causes: Sequence[Cause]
) -> list[Track]:
    """Return a track for each changing part of the state that is not a number, and each cause."""
    states = [*map(without_processes, states_of(run))]
    members = {shown(own) for own in within([*map(dict, states)]) if isinstance(own, Sort)}
    known = {*members, *lanes.values()}

    def lane(subjects: Sequence[Any], names: set[str]) -> str:
        """Choose the subject's lane, or else the lane that changes or names these attributes."""
        owners = {_name(own) for own in subjects if isinstance(own, Sort) or _name(own) in known}
        writers = {
            lanes[n] for n in lanes if any(c.path[0] in names for c in events[n - 1].changes)
        }
        candidates = owners or writers - members or known & names
        return candidates.pop() if len(candidates) == 1 else SHARED

    texts: dict[Path, list[str]] = {}
    for name in changing(states):
        for number, state in enumerate(states):
            for path, text in _facts((name,), state[name], known):
                texts.setdefault(path, [""] * len(states))[number] = text
    stored = {path: Track(lane(path[1:2], {path[0]}), own) for path, own in texts.items()}
    derived = []
    for cause in causes:
        names = {path[0] for path in cause.read}
        keys = [key for path in cause.read for key in path[1:]]
        own = [cause.text if holds else "" for holds in cause.holds]
        derived.append(Track(lane(cause.subjects or keys, names), own, is_cause=True))
        for path, track in [*stored.items()]:
            is_same_bar = [*map(bool, track.texts)] == cause.holds
            if is_same_bar and names == {path[0]} and track.lane == derived[-1].lane:
                del stored[path]
    return [*(track for track in stored.values() if len({*track.texts}) > 1), *derived]


def _name(value: Any) -> str:
    return escaped(value) if type(value) is str else shown(value)


def _facts(path: Path, value: Any, lanes: set[str]) -> Iterator[tuple[Path, str]]:
    """Yield the text of each bar for a value. The text omits a node that the lane names."""
    label = place((path[0], *path[2:]) if path[1:] and _name(path[1]) in lanes else path)
    if isinstance(value, dict):
        for key in ordered(value):
            yield from _facts((*path, key), value[key], lanes)
    elif is_record(value):
        for name, field in fields(value).items():
            yield from _facts((f"{path[0]}.{name}", *path[1:]), field, lanes)
    elif isinstance(value, set | frozenset):
        for member in ordered(own for own in value if isinstance(own, Sort | str | enum.Enum)):
            if path[1:]:  # With `votes[node2]`, a reader would take the member for the key.
                yield (*path, member), f"{_name(member)} in {label}"
            else:
                yield from _facts((*path, member), True, lanes)
    elif isinstance(value, Sort) and not path[1:]:
        yield (*path, value), label
    elif isinstance(value, Sort | str | enum.Enum):
        yield path, f"{label}: {_name(value)}"
    elif value is True:
        yield path, label
