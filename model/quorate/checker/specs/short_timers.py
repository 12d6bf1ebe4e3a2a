"""Finds a race with shorter timers, and stretches its trace to the real ones.

The stretched trace is replayed, so a wrong guess about the durations can only miss a race.
"""

import math
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import pairwise

from quorate.checker.specs.python_model import PythonModel, step_at
from quorate.engines.contract import Remaining
from quorate.engines.spec_search.search import Found
from quorate.errors import EvidenceError
from quorate.spec.debugger import NO_DEADLOCK, NO_ERRORS, Debugger, states_of
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecState, SpecStep
from quorate.spec.network import CAPACITY
from quorate.system import Step

_SHORT = 2
"""The ticks of the longest timer after scaling."""


def _durations(instance: SpecInstance, above: int = _SHORT) -> Mapping[str, int]:
    """Take every integer constant for a duration, unless it is short already."""
    constants = (a for a in instance.declared if a.is_constant and a.name != CAPACITY)
    return {a.name: a.start for a in constants if type(a.start) is int and a.start > above}


def shortened(
    instance: SpecInstance, longest: int, rounded: Callable[[float], int] = math.ceil
) -> SpecInstance:
    """Divide the long durations by one factor, so that none exceeds `longest`."""
    durations = _durations(instance, longest)
    short = {
        name: max(1, rounded(ticks * longest / max(durations.values())))
        for name, ticks in durations.items()
    }
    return replace(instance, constants={**instance.constants, **short}) if short else instance


def with_short_timers(model: PythonModel) -> list[PythonModel]:
    """Return the model with its durations shortened, rounded up and then down."""
    source = model.source
    if not (source.clock and _durations(source)) or source.free:
        return []
    up, down = (shortened(source, _SHORT, rounded) for rounded in (math.ceil, math.floor))
    shorter = [up] if up.constants == down.constants else [up, down]
    return [replace(model, source=instance) for instance in shorter]


def stretched(
    model: PythonModel, short: PythonModel, found: Found, name: str, remaining: Remaining
) -> Found | None:
    """Lengthen the waits in a trace of the `short` model, until it refutes `name` in the real one.

    A step keeps the position of its arguments among the choices, since the values may be times.
    """
    trace, clock = short.trace(found), model.instance.clock or ""
    is_tick = [old[clock] != new[clock] for old, new in pairwise(states_of(short.run(trace)))]
    # One tick stands for a whole wait.
    rows = zip(trace.steps, is_tick, [False, *is_tick], strict=False)
    plan = [(step, ticks) for step, ticks, follows_tick in rows if not (ticks and follows_tick)]
    python, start = Debugger(model.instance), model.run(replace(trace, steps=())).initial
    stretcher = _Stretcher(python, clock, [*_durations(model.instance).values()], remaining)
    actions = {action.name: action for action in model.instance.actions}
    for steps in stretcher.runs(plan, start, [start[clock]]):
        last_states = [start, *(step.state for step in steps[-2:])][-2:]
        if name in (NO_ERRORS, NO_DEADLOCK) or python.unsafe(last_states):
            real = Found(found.start, tuple((actions[s.action], s.arguments) for s in steps))
            with suppress(EvidenceError):
                model.confirm(model.trace(real), name)
                return real
    return None


@dataclass(frozen=True)
class _Stretcher:
    """Tries the lengths of each wait at which a timer may expire, from the shortest upwards."""

    python: Debugger
    clock: str
    durations: Sequence[int]
    remaining: Remaining

    def runs(
        self, plan: Sequence[tuple[Step, bool]], state: SpecState, times: Sequence[int]
    ) -> Iterator[list[SpecStep]]:
        """Yield the ways to follow the plan. Timers may have been started at the `times`."""
        if not plan:
            yield []
            return
        step, is_wait = plan[0]
        for taken in self._waits(step, state, times) if is_wait else self._once(step, state):
            after = taken[-1].state
            for rest in self.runs(plan[1:], after, [*times, after[self.clock]]):
                yield taken + rest

    def _once(self, step: Step, state: SpecState) -> Iterator[list[SpecStep]]:
        if taken := step_at(self.python, state, step):
            yield [taken]

    def _waits(
        self, tick: Step, state: SpecState, times: Sequence[int]
    ) -> Iterator[list[SpecStep]]:
        now = state[self.clock]
        deadlines = {time + duration for time in times for duration in self.durations}
        ends = {now + 1, *(deadline + offset for deadline in deadlines for offset in (-1, 0, 1))}
        ticks: list[SpecStep] = []
        for end in sorted(end for end in ends if end > now):
            while state[self.clock] < end:
                taken = step_at(self.python, state, tick)
                if taken is None or self.remaining() <= 0:
                    return
                ticks.append(taken)
                state = taken.state
            yield ticks
