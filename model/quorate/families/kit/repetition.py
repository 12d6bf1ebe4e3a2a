"""Repeats a counterexample on an edited cluster in CPython, without compiling its spec.

This only rules out edits. An edit that survives is checked in full.
"""

from collections.abc import Iterator
from itertools import islice

from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import Interpreter, SpecRun, SpecState
from quorate.spec.language import Role
from quorate.spec.types import has_type

_MOST_STARTS = 12
_MOST_STEPS = 50
"""A cluster that has not settled after this many steps is left to the engines."""


def breaks_once_settled(instance: SpecInstance, name: str, run: SpecRun) -> bool:
    """Whether the possible steps of `run` lead to a settled state that breaks the method `name`."""
    python = Interpreter(instance)
    method = next(method for method in instance.methods if method.name == name)
    return any(
        not python.evaluate(method, arguments, end)
        for start in islice(python.initial_states(), _MOST_STARTS)
        if (end := _repeated(python, start, run))
        for arguments in python.choices(method)
    )


def _repeated(python: Interpreter, state: SpecState, run: SpecRun) -> SpecState | None:
    methods = {method.name: method for method in python.instance.actions}
    for step in (step for step in run.steps if step.action in methods):
        method = methods[step.action]
        if method.role is Role.FAULT:
            # The model makes counted faults wait, which the spec itself does not.
            if (settled := _settled(python, state)) is None:
                return None
            state = settled
        arguments = ((step.arguments[name], type_) for name, type_ in method.parameters)
        if all(has_type(value, type_, python.members) for value, type_ in arguments):
            state = python.step(method, state, step.arguments) or state
    return _settled(python, state)


def _settled(python: Interpreter, state: SpecState) -> SpecState | None:
    for _ in range(_MOST_STEPS):
        if (successor := next(_successors(python, state), None)) is None:
            return state
        state = successor
    return None


def _successors(python: Interpreter, state: SpecState) -> Iterator[SpecState]:
    for method in python.instance.with_role(Role.ACTION):
        yield from (step.state for step in python.steps_of(method, state))
