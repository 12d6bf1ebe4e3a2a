"""Formulas about a single step: what is true after it, expressed with the state before it."""

from collections.abc import Mapping

import z3

from quorate.system.actions import Action
from quorate.system.replacing import replaced
from quorate.system.systems import System
from quorate.system.terms import constants
from quorate.system.variables import Formula, Term


def after(system: System, action: Action, formula: Formula) -> Formula:
    """`formula`, which is about a state, for the state after `action`. The result uses the state
    before it and the inputs, and needs no next-state variables and no frame axioms."""
    changed = constants(formula) & action.updates.keys()
    return replaced(formula, [(system.variable[x].term, action.updates[x]) for x in changed])


def of_step(system: System, action: Action, formula: Formula) -> Formula:
    """`formula`, which is about the states before and after a step, for a step of `action`. The
    result uses the state before it and the inputs."""
    pairs = [(v.next, action.updates.get(v.name, v.term)) for v in system.variables]
    return replaced(formula, pairs)


def may_take(action: Action, choices: Mapping[str, Term]) -> Formula:
    """`action` is possible with these choices, one for each of its inputs."""
    pairs = [(variable.term, choices[variable.name]) for variable in action.inputs]
    return replaced(z3.And(*action.full_guard), pairs)


def possible(action: Action) -> Formula:
    """`action` is possible with the choices that it suggests. False if it suggests none for some
    input."""
    if any(variable.name not in action.choices for variable in action.inputs):
        return z3.BoolVal(False)
    return may_take(action, action.choices)
