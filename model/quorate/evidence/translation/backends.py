"""Repeats some of the comparisons on the forms in which solvers get a first-order system."""

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import cache
from typing import Any

import z3

from quorate.evidence.translation.agreement import Agreement, Observation, Translation
from quorate.evidence.translation.expectations import Expectation
from quorate.system import State, System, expanded
from quorate.system.evaluate import evaluator
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import SparseTable
from quorate.system.first_order.grounding import Grounding, TooLarge
from quorate.system.first_order.solver import Solver
from quorate.system.interpreter import Interpreter

_SMT_SAMPLES, _GROUND_SAMPLES = 2, 8


def check_backend(translation: Translation, agreements: Sequence[Agreement]) -> None:
    """Check the grounding at its own size, or else the translation to SMT at a small size."""
    if translation.grounding:
        for at in (at for at in agreements if at.python.sizes == translation.fixed):
            _check_grounding(at, translation.grounding)
    elif agreements and not translation.is_for_search:
        _check_smt(min(agreements[:2], key=lambda at: sum(at.python.sizes.values())))


def _check_smt(at: Agreement) -> None:
    """Raise `Disagreement` if the translation to SMT rules out a step or a property's value."""
    solver = Solver(at.translation.system.sorts, at.translation.fixed)
    steps = [pair for pair in at.met if _is_step(at, pair[0])]
    values = [pair for pair in at.met if isinstance(pair[0].result, bool)]
    for kind in (steps, values):
        by_method = [*{seen.method: (seen, expectation) for seen, expectation in kind}.values()]
        at.python.random.shuffle(by_method)
        for seen, expectation in by_method[:_SMT_SAMPLES]:
            if expectation.is_met_in_smt(solver) is False:
                raise seen.disagreement(at.python, "cannot have that result in SMT")


def _check_grounding(at: Agreement, grounding: Grounding) -> None:
    """Raise `Disagreement` if the grounded system differs on a few samples of each method."""
    system, source, checked = grounding.system, grounding.source, Counter[tuple[str, type]]()
    interpreter = Interpreter(system)
    symbols = (*source.variables, *(p for action in source.actions for p in action.parameters))
    defaults = grounding.encode({symbol: SparseTable(symbol) for symbol in symbols})

    def encoded(tables: fo.Interpretation) -> dict[str, Any]:
        return grounding.encode({s: table for s, table in tables.items() if s in symbols})

    @cache
    def function_of(formula: fo.Term) -> Callable[[Mapping[str, Any]], tuple[Any, ...]]:
        return evaluator([grounding.formula(formula)], system.definitions)

    def agrees(seen: Observation, expectation: Expectation) -> bool:
        values = defaults | encoded({**expectation.picks, **expectation.tables})
        if isinstance(seen.result, dict) and not _is_step(at, seen):
            is_initial = interpreter.not_initial(values) is None
            return is_initial or _may_start(system, encoded(expectation.tables))
        if not _is_step(at, seen):
            # Only a system with errors has grounded the formulas about them.
            facts = (f for f in expectation.facts if not f.symbol and f.term.symbols <= {*symbols})
            with suppress(TooLarge):
                return all(function_of(fact.term)(values) == (fact.value,) for fact in facts)
            return True
        action = system.action[seen.method]
        if interpreter.refusal(action, values, {}) is not None:
            return False
        after = interpreter.after(action, values, {})
        updates = [fact for fact in expectation.facts if fact.symbol]
        tables = grounding.decode(after, {fact.symbol for fact in updates if fact.symbol})
        return all(tables[f.symbol][f.row] == f.value for f in updates if f.symbol)

    for seen, expectation in reversed(at.met):
        if seen.result is None or not expectation.is_evaluated:
            continue
        kind = seen.method, type(seen.result)
        checked[kind] += 1
        if checked[kind] <= _GROUND_SAMPLES and not agrees(seen, expectation):
            raise seen.disagreement(at.python, "has another result in the grounded system")


def _may_start(system: System, state: State) -> bool:
    """A solver finds the values of the variables that monitor liveness, which the state lacks."""
    solver = z3.SimpleSolver()
    solver.add(*(expanded(system.definitions, formula) for formula in system.full_initial))
    solver.add(*(own.term == state[own.name] for own in system.variables if own.name in state))
    return bool(solver.check() != z3.unsat)


def _is_step(at: Agreement, seen: Observation) -> bool:
    return seen.method in at.translation.actions and isinstance(seen.result, dict)
