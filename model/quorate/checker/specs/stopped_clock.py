"""Looks for a fault that stops the clock until the fault is repaired. Only the state right after
the fault counts, because a spec may limit the length of a pause on purpose."""

import re
from collections.abc import Iterable, Iterator
from contextlib import redirect_stdout, suppress
from dataclasses import replace
from functools import lru_cache
from itertools import islice
from random import Random

from quorate.checker.specs.clock_end import ticks_of
from quorate.checker.specs.short_timers import shortened
from quorate.errors import InputError
from quorate.spec.instance import Method, SpecInstance
from quorate.spec.interpreter import SpecError, SpecState, SpecStep, key
from quorate.spec.language import Role
from quorate.spec.sampling import Sampler
from quorate.spec.values import changes
from quorate.system.cpu_time import countdown

_FAULT = re.compile(r"(crash|partition|isolate|disconnect|cut|pause|stall|freeze|hang)(_|$)")
_REPAIR = re.compile(r"(heal|restart|recover|resume|repair|reconnect)(_|$)")
_LOSS = re.compile(r"(^|_)(lose|lost|loss|drop)")
_WALKS_PER_MEMBER, _SECONDS, _FEW_STATES, _MANY_STATES = 6, 3.0, 40, 400
LONGEST_TIMER = 100
"""A walk takes each tick, so timers that count milliseconds are scaled down."""


@lru_cache(maxsize=8)
def stopping_fault(instance: SpecInstance) -> SpecStep | None:
    """Return a step after which time was not seen to pass without a repair."""
    with suppress(InputError, SpecError, TimeoutError), redirect_stdout(None):
        return next(_Walks(shortened(instance, LONGEST_TIMER)).stopping_faults(), None)
    return None


class _Walks:
    """Random walks that often wait for a deadline, and try each fault in each of their states."""

    def __init__(self, instance: SpecInstance) -> None:
        self._python = Sampler(replace(instance, lists_parameters=True), Random(0))
        self._instance, self._remaining = self._python.instance, countdown(_SECONDS)
        actions = self._instance.actions
        self._ticks = [a for a in actions if a.name in ticks_of(instance)]
        self._faults = [a for a in actions if a.role is Role.FAULT or _FAULT.match(a.name)]
        self._others = [a for a in actions if a not in (*self._ticks, *self._faults)]
        self._repairs = {a.name for a in actions if _REPAIR.match(a.name)}

    def stopping_faults(self) -> Iterator[SpecStep]:
        members = 1 + sum(map(len, self._instance.members.values()))
        for walk in range(_WALKS_PER_MEMBER * members if self._ticks and self._faults else 0):
            for before in self._walk(length=8 + walk):
                for fault in self._steps(self._faults, before):
                    is_stuck = not self._lets_time_pass(fault.state, before, _MANY_STATES)
                    if is_stuck and self._lets_time_pass(before, before, _FEW_STATES):
                        yield fault

    def _walk(self, length: int) -> Iterator[SpecState]:
        state, random = self._python.initial_state(), self._python.random
        numbers = [1, *self._instance.numbers, *(n for n in state.values() if type(n) is int)]
        for step in range(length):
            # The first steps often set the deadline, and later ones may remove it for good.
            if step == length % 4:
                yield self._after_waiting(state, max(numbers) + 1)
            ticks = random.choice((0, 0, 0, 0, random.choice(numbers), max(numbers) + 1))
            state = self._after_waiting(state, ticks)
            yield state
            actions = self._faults if random.random() < 1 / 8 else self._others
            steps = self._steps(random.sample(actions, len(actions)), state)
            state = next((x.state for x in steps if x.state != state), state)

    def _after_waiting(self, state: SpecState, ticks: int) -> SpecState:
        for _ in range(ticks):
            if (later := self._after_tick(state)) is None:
                break
            state = later
        return state

    def _steps(self, actions: Iterable[Method], state: SpecState) -> Iterator[SpecStep]:
        if self._remaining() <= 0:
            raise TimeoutError
        return (step for action in actions for step in self._python.steps_of(action, state))

    def _after_tick(self, state: SpecState) -> SpecState | None:
        clock, states = self._instance.clock, (s.state for s in self._steps(self._ticks, state))
        return next((after for after in states if not clock or after[clock] > state[clock]), None)

    def _lets_time_pass(self, damaged: SpecState, healthy: SpecState, most_states: int) -> bool:
        """Whether a tick is found that needs no repair, and no fault but the loss of a message."""
        actions = [*self._others, *(fault for fault in self._faults if _LOSS.search(fault.name))]
        states, seen = [damaged], {key(damaged)}
        for state in islice(states, most_states):
            if self._after_tick(state) is not None:
                return True
            for step in self._steps(actions, state):
                if self._is_repair(step, state, damaged, healthy):
                    self._repairs.add(step.action)
                if step.action not in self._repairs and key(step.state) not in seen:
                    seen.add(key(step.state))
                    states.append(step.state)
        return False

    def _is_repair(
        self, step: SpecStep, before: SpecState, damaged: SpecState, healthy: SpecState
    ) -> bool:
        """Whether the step only undoes the fault, and its action is of no use without one. A
        watchdog may end a stall too, but it also changes something else."""
        changed = _differences(before, step.state)
        restored = changed - _differences(healthy, step.state)
        if not (restored and changed <= _differences(healthy, damaged)):
            return False
        usual = (own.action for own in self._steps(self._others, healthy) if own.state != healthy)
        return step.action not in usual


def _differences(first: SpecState, second: SpecState) -> set[object]:
    return {change.path for change in changes(first, second)}
