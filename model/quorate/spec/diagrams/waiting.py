"""Finds the steps of a trace in which only time passes."""

from collections.abc import Collection, Sequence
from math import inf
from typing import Any

from quorate.spec.debugger import states_of
from quorate.spec.interpreter import SpecRun, SpecStep
from quorate.spec.language import Sort
from quorate.spec.values import call, fields, is_record

_FASTEST_TIMER = 2
"""An int that moves faster than this multiple of the clock has been set, like a deadline."""


def waits(run: SpecRun, clock: str) -> set[int]:
    """Return the numbers of the steps that advance the clock and change nothing but timers."""
    states, numbers = [*map(dict, states_of(run))], set()
    elapsed = {n: states[n][clock] - states[n - 1][clock] for n in range(1, len(states))}
    advances = {n: step for n, step in enumerate(run.steps, 1) if elapsed[n] > 0}
    actions = {step.action for step in advances.values()}
    for number, step in advances.items():
        has_actor = any(isinstance(value, Sort) for value in step.arguments.values())
        # The spec's only tick may count its timers in a finer unit than the clock.
        limit = _FASTEST_TIMER * elapsed[number] if has_actor or len(actions) > 1 else inf
        if _only_timers_differ(states[number - 1], states[number], limit):
            numbers.add(number)
    return numbers


def _only_timers_differ(old: Any, new: Any, limit: float) -> bool:
    if type(old) is int and type(new) is int:
        return abs(new - old) <= limit
    if is_record(old) and type(old) is type(new):
        old, new = fields(old), fields(new)
    if isinstance(old, dict) and isinstance(new, dict) and old.keys() == new.keys():
        return all(_only_timers_differ(old[key], new[key], limit) for key in old)
    return bool(old == new)


def likely_waits(run: SpecRun) -> set[int]:
    """Return the waits for the int that acts most like a clock, in a spec that declares none."""
    states = states_of(run)
    counters = [name for name in run.initial if all(type(s[name]) is int for s in states)]
    return max((waits(run, name) for name in counters), key=len, default=set())


def timed_rows(run: SpecRun, clock: str, marked: Collection[int]) -> list[range]:
    """Group the step numbers so that only repeated waits share a row, unless they are `marked`."""
    foldable = waits(run, clock).difference(marked)
    rows: list[range] = []
    for number, step in enumerate(run.steps, 1):
        previous = number - 1
        is_repeat = {previous, number} <= foldable and run.steps[previous - 1].action == step.action
        first = rows.pop().start if is_repeat and previous != run.loop_start else number
        rows.append(range(first, number + 1))
    return rows


def row_number(row: range) -> str:
    return f"{row[0]}-{row[-1]}" if row[1:] else str(row[0])


def repeated_call(steps: Sequence[SpecStep]) -> str:
    """Describe one or more steps of the same action."""
    calls = {call(step.action, step.arguments) for step in steps}
    text = calls.pop() if len(calls) == 1 else f"{steps[0].action}(...)"
    return f"{text}, {len(steps)} times" if steps[1:] else text
