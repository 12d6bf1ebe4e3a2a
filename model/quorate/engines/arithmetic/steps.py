"""The states and steps of a small instance as z3 formulas, with true integers."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import cache
from typing import Any

import z3

from quorate.engines.contract import Remaining
from quorate.system import Formula, Variable, expanded
from quorate.system.connectives import And, Or, replaced
from quorate.system.cpu_time import solved
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import Evaluation, Scope
from quorate.system.first_order.grounding import ground
from quorate.system.variables import concrete


class GaveUp(Exception):
    """z3 has no answer, usually because the time is over."""


def model_of(solver: Any, remaining: Remaining, *assumed: Formula) -> Any:
    """Return a model, or None if there is none. Raises `GaveUp`."""
    answer = solved(solver, remaining(), *assumed) if remaining() > 0 else z3.unknown
    if answer == z3.unknown:
        raise GaveUp
    return solver.model() if answer == z3.sat else None


def scope_of(state: fo.Interpretation, sizes: fo.Sizes) -> Scope:
    return Scope(Evaluation(state, sizes), {})


class Steps:
    """A system at these sizes, with a copy of its variables for each depth. Raises `TooLarge`."""

    def __init__(self, source: fo.FirstOrderSystem, sizes: fo.Sizes) -> None:
        self.source, self.sizes = source, sizes
        members = {sort: [*map(str, range(size))] for sort, size in sizes.items()}
        self._grounding = ground(replace(source, lemmas=()), members)
        self._system = system = self._grounding.system
        changing = {name for action in system.actions for name in action.updates}
        self._changing = [variable for variable in system.variables if variable.name in changing]
        self._inputs = [*{v.name: v for action in system.actions for v in action.inputs}.values()]
        self._copies = cache(self._new_copies)

    def _new_copies(self, depth: int) -> dict[Variable, Any]:
        copied = (*self._changing, *self._inputs)
        return {v: z3.Const(f"{v.name}@{depth}", v.term.sort()) for v in copied}

    def _at(self, term: Any, depth: int) -> Any:
        pairs = [(variable.term, copy) for variable, copy in self._copies(depth).items()]
        return replaced(expanded(self._system.definitions, term), pairs)

    def holds(self, formula: fo.Term, depth: int = 0) -> Formula:
        return self._at(self._grounding.formula(formula), depth)

    def initial(self) -> Formula:
        return self._at(And(*self._system.full_initial), 0)

    def well_typed(self) -> Formula:
        return self._at(And(*(lemma.formula for lemma in self._system.offered)), 0)

    def takes(self, action: fo.Transition, depth: int) -> Formula:
        return z3.Bool(f"takes {action.name}@{depth}")

    def step(self, actions: Sequence[fo.Transition], depth: int) -> Formula:
        """Return the formula that one of the actions leads from this depth to the next."""
        after, effects = self._copies(depth + 1), []
        for action in actions:
            grounded = self._system.action[action.name]
            updates = (after[v] == grounded.updates.get(v.name, v.term) for v in self._changing)
            effect = And(*grounded.full_guard, *updates)
            effects.append(z3.Implies(self.takes(action, depth), effect))
        return self._at(And(*effects, Or(*(self.takes(a, depth) for a in actions))), depth)

    def terms_of(self, symbols: Iterable[fo.Symbol]) -> list[Any]:
        return [variable.term for s in symbols for variable in self._grounding.variables(s)]

    def values(self, model: Any, symbols: Iterable[fo.Symbol], depth: int) -> fo.Interpretation:
        symbols, copies = [*symbols], self._copies(depth)
        values = {
            variable.name: concrete(model.eval(copies.get(variable, variable.term), True))
            for symbol in symbols
            for variable in self._grounding.variables(symbol)
        }
        return self._grounding.decode(values, symbols)

    def state(self, model: Any, depth: int) -> fo.Interpretation:
        return self.values(model, self.source.variables, depth)
