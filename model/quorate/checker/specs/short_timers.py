"""Finds a race with shorter timers, and stretches its trace to the real ones.

The stretched trace is replayed, so a wrong guess about the durations can only miss a race.
"""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace
from itertools import pairwise
from math import ceil

from quorate.checker.specs.python_model import PythonModel
from quorate.engines.spec_search.search import Found
from quorate.errors import EvidenceError, InputError
from quorate.spec.debugger import states_of
from quorate.spec.interpreter import SpecError
from quorate.spec.network import CAPACITY

_SHORT = 2
"""The ticks of the longest timer after scaling."""
_MOST_STEPS = 100_000


def _durations(model: PythonModel) -> Mapping[str, int]:
    """Take every integer constant for a duration, unless it is short already."""
    constants = (a for a in model.instance.attributes if a.is_constant and a.name != CAPACITY)
    return {a.name: a.start for a in constants if type(a.start) is int and a.start > _SHORT}


def with_short_timers(model: PythonModel) -> PythonModel | None:
    """Return the model with all its durations divided by one factor, if it has a clock."""
    durations, source = _durations(model), model.source
    if not (source.clock and durations) or source.free:
        return None
    longest = max(durations.values())
    short = {name: max(1, ticks * _SHORT // longest) for name, ticks in durations.items()}
    return replace(model, source=replace(source, constants={**source.constants, **short}))


def stretched(model: PythonModel, short: PythonModel, found: Found, name: str) -> Found | None:
    """Repeat each tick in a trace of the `short` model, so that it refutes `name` in the real one.

    A step keeps the position of its arguments among the choices, since the values may be times.
    """
    trace, clock = short.trace(found), model.instance.clock or ""
    is_tick = [old[clock] != new[clock] for old, new in pairwise(states_of(short.run(trace)))]
    actions = {action.name: action for action in model.instance.actions}
    durations = _durations(model).items()
    factors = {ceil(ticks / short.source.constants[duration]) for duration, ticks in durations}
    for factor in sorted(own for own in factors if own * sum(is_tick) < _MOST_STEPS):
        repeats = (factor if own else 1 for own in is_tick)
        steps = [step for step, n in zip(trace.steps, repeats, strict=True) for _ in range(n)]
        long_trace = replace(trace, steps=tuple(steps))
        with suppress(EvidenceError, InputError, SpecError):
            model.confirm(long_trace, name)
            taken = model.run(long_trace).steps
            return Found(found.start, tuple((actions[s.action], s.arguments) for s in taken))
    return None
