"""Finds the steps of a run that deserve attention, and those that a picture may fold."""

from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import groupby

from quorate.errors import InputError
from quorate.spec.diagrams.cells import Path
from quorate.spec.diagrams.events import Event
from quorate.spec.diagrams.waiting import likely_waits
from quorate.spec.instance import MISSING, SpecInstance
from quorate.spec.interpreter import Interpreter, SpecError, SpecRun, SpecState
from quorate.spec.language import Role, Spec
from quorate.spec.processes import LOCALS, PC
from quorate.spec.types import UnsupportedType

LONG = 24
"""A run with more steps is folded."""
_FEWEST_FOLDED, _KEPT_AT_END = 3, 3


def faults(instance: SpecInstance, run: SpecRun) -> set[int]:
    names = {method.name for method in instance.with_role(Role.FAULT)}
    return {number for number, step in enumerate(run.steps, 1) if step.action in names}


def departures(variant: SpecInstance, run: SpecRun) -> dict[int, str]:
    """Gives the steps of a broken variant to the spec that it derives from. Returns the first step
    that has another result there, and the first that is refused, each with words for that."""
    if not variant.spec.__violates__:
        return {}
    spec = next(b for b in variant.spec.__mro__ if issubclass(b, Spec) and not b.__violates__)
    found: dict[int, str] = {}
    # The original need not be a spec that can run.
    with suppress(InputError, SpecError, UnsupportedType, KeyError):
        base = replace(variant, spec=spec)
        python, actions = Interpreter(base), {action.name: action for action in base.actions}
        # A process that is written anew has other labels, so its attributes always differ.
        names = [a.name for a in base.attributes if not a.name.endswith((PC, LOCALS))]
        state: SpecState = {
            a.name: python.start(a)
            if a.is_constant and a.start is not MISSING
            else run.initial[a.name]
            for a in base.attributes
        }
        names = [name for name in names if state[name] == run.initial[name]]
        if not actions:
            return found
        for number, step in enumerate(run.steps, 1):
            action = actions.get(step.action)
            after = python.step(action, state, step.arguments) if action else None
            if after is None:
                found[number] = "only the broken spec allows this step"
                break
            if not found and any(after[name] != step.state[name] for name in names):
                found[number] = "only the broken spec gives this result"
            state = after
    return found


def rows(
    run: SpecRun, events: Sequence[Event], marked: Collection[int], read: Collection[Path]
) -> list[range]:
    """The numbers of the steps in each row of a picture. In a long run, routine steps share a row.
    Not routine are the `marked` ones, the last ones, those at which a loop begins, the last change
    of each value that is `read`, and the senders of what all these receive. If time passes in
    much of the run, only those steps are routine."""
    last = len(run.steps)
    kept = {1, *marked, *range(1 if last <= LONG else last - _KEPT_AT_END + 1, last + 1)}
    waits = likely_waits(run)
    if last - len(waits) <= 2 * min(len(waits), LONG):
        kept.update(set(range(1, last + 1)) - waits)
    if run.loop_start is not None:
        kept.add(run.loop_start + 1)
    for path in read:
        changers = [
            number
            for number, event in enumerate(events, 1)
            if any(overlap(change.path, path) for change in event.changes)
        ]
        kept.update(changers[-1:])
    kept |= {s for n, event in enumerate(events, 1) if n in kept for s in event.received.values()}
    found = []
    for is_kept, group in groupby(range(1, last + 1), kept.__contains__):
        numbers = [*group]
        if is_kept or len(numbers) < _FEWEST_FOLDED:
            found += [range(number, number + 1) for number in numbers]
        else:
            found.append(range(numbers[0], numbers[-1] + 1))
    return found


def overlap(one: Path, other: Path) -> bool:
    return one[: len(other)] == other[: len(one)]
