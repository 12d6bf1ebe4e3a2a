"""Finds a run to a step in which a mutant and its system differ. It is replayed without a solver,
so nobody has to take the difference on trust."""

from collections.abc import Callable, Iterator

import z3

from benchmarks.mutation.limits import MAX_DEPTH, QUERY_SECONDS
from benchmarks.mutation.runs import shows
from quorate.checker.deciding.clock import Clock
from quorate.checker.deciding.portfolio import searched
from quorate.engines import bmc
from quorate.system import Action, EachStep, Formula, Lemma, Refuted, System, Term, Trace, Variable
from quorate.system.interpreter import Interpreter

Same = Callable[[System, System], Iterator[tuple[str, Formula]]]
"""For actions of the first system: the condition under which the second system has the same
step."""


def difference(system: System, mutant: System, known: tuple[Lemma, ...] = ()) -> str:
    """The actions of the shortest run of either system whose last step the other one lacks, or
    which leads elsewhere there, and which of these it is. Empty if none is found.

    `known` are lemmas of the system. All steps before the last are steps of both systems.
    """
    counts = zip(system.definitions, mutant.definitions, strict=True)
    if not all(original.body.eq(mutated.body) for original, mutated in counts):
        return "they count otherwise"
    elsewhere = _shortest(system, mutant, _leads_there, known)
    runs = [
        (_shortest(system, mutant, _has_it, known), "the mutant has no such step"),
        (_shortest(mutant, system, _has_it, ()), "only the mutant has such a step"),
        (elsewhere, f"other {_apart(mutant, elsewhere)}" if elsewhere is not None else ""),
    ]
    differences = [(len(trace), _actions(trace), what) for trace, what in runs if trace is not None]
    return ": ".join(min(differences)[1:]) if differences else ""


def _shortest(of: System, other: System, same: Same, known: tuple[Lemma, ...]) -> Trace | None:
    """A shortest run of the system `of` that ends with a step that `other` does not have."""
    claim = EachStep("both are the same", dict(same(of, other)))
    if not claim.formulas:
        return None
    verdict = searched(
        bmc.find_shortest, of, claim, MAX_DEPTH, Clock(QUERY_SECONDS).remaining, known
    )
    ends = isinstance(verdict, Refuted) and shows(of, verdict.trace, claim)
    return verdict.trace if isinstance(verdict, Refuted) and ends else None


def _has_it(of: System, other: System) -> Iterator[tuple[str, Formula]]:
    for action in of.actions:
        theirs = other.action.get(action.name)
        possible = _possible(theirs) if theirs is not None else z3.BoolVal(False)
        if not possible.eq(_possible(action)):
            yield action.name, possible


def _leads_there(of: System, other: System) -> Iterator[tuple[str, Formula]]:
    for action in of.actions:
        theirs = other.action.get(action.name)
        if theirs is None:
            continue
        ends = [v for v in of.variables if not _after(action, v).eq(_after(theirs, v))]
        if ends:
            there = z3.And(*(v.next == _after(theirs, v) for v in ends))
            yield action.name, z3.Implies(_possible(theirs), there)


def _possible(action: Action) -> Formula:
    return z3.And(*action.full_guard)


def _after(action: Action, variable: Variable) -> Term:
    return action.updates.get(variable.name, variable.term)


def _apart(mutant: System, trace: Trace) -> str:
    """The variables that have other values in the mutant after the last step."""
    last, before = trace.steps[-1], list(trace.states)[-2]
    there = Interpreter(mutant).after(mutant.action[last.action], before, last.inputs)
    return ", ".join(name for name, value in last.state.items() if there[name] != value)


def _actions(trace: Trace) -> str:
    return ", ".join(step.action for step in trace.steps)
