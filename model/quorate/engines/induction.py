"""Proofs by induction, based on the lemmas that the author of a model offers.

Lemmas that fail initially, or that some action breaks, are dropped until the rest is inductive. A
property is proved if the remaining lemmas imply it, or if it is inductive together with them.

Each action is checked by itself. A lemma needs no check if the action updates none of its
variables. Parts of a guard are left out if they read only variables that neither a lemma nor a new
value mentions; this allows more steps, so it is sound. Defined functions stay uninterpreted: a step
is given the instances of theorems about them, unless a lemma is `written_out`. Lemmas that the
model has no instances for get the laws of counting.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import compress, dropwhile
from typing import Any

import z3

from quorate.engines.contract import Remaining
from quorate.errors import UnsupportedTermError
from quorate.system import Action, Always, Formula, Lemma, Proved, System, Unknown, expanded
from quorate.system.connectives import And, Not
from quorate.system.counting.bit_laws import Counts, needs_laws
from quorate.system.cpu_time import solved
from quorate.system.steps import after
from quorate.system.terms import TermNode, functions
from quorate.system.transforms.splitting import in_parts

ENGINE = "induction"

_AT_ONCE = 25
"""A property about more things than this is checked in parts."""


def sufficient(
    offered: Sequence[Lemma], claim: Always, remaining_seconds: Remaining
) -> tuple[Lemma, ...]:
    """The first stages of the lemmas that imply the claim, if any do. See `Sufficiency`."""
    stages = sorted({lemma.stage for lemma in offered})
    by_stage = ([lemma for lemma in offered if lemma.stage == stage] for stage in stages)
    enough = compress(stages, _implied(claim, by_stage, remaining_seconds))
    last = next(enough, None)
    return () if last is None else tuple(lemma for lemma in offered if lemma.stage <= last)


def inductive(
    system: System, offered: Sequence[Lemma], remaining_seconds: Remaining
) -> tuple[Lemma, ...]:
    """The largest part of `offered` that holds initially and is preserved by every action, as far
    as the solver can show in time; empty if time runs out."""
    kept = _initially(system, offered, remaining_seconds)
    known: list[Lemma] = []
    for stage in sorted({lemma.stage for lemma in kept}):
        own = [lemma for lemma in kept if lemma.stage == stage]
        more = _stable(system, known, own, remaining_seconds, by_laws=needs_laws(system, offered))
        if more is None:
            return ()
        known += more
    return tuple(known)


def _stable(
    system: System,
    known: Sequence[Lemma],
    kept: list[Lemma],
    remaining_seconds: Remaining,
    *,
    by_laws: bool,
) -> list[Lemma] | None:
    """The lemmas in `kept` that every action preserves, given the invariants `known`; None if time
    runs out."""
    settled: set[str] = set()
    queries = {action.name: _Step(system, action, by_laws) for action in system.actions}
    while len(settled) < len(system.actions):
        if remaining_seconds() <= 0:
            return None
        name = next(action.name for action in system.actions if action.name not in settled)
        lost = queries[name].lost(known, kept, remaining_seconds)
        if lost:
            kept = [lemma for lemma in kept if lemma.name not in {x.name for x in lost}]
            settled.clear()
        else:
            settled.add(name)
    return kept


def prove(
    system: System,
    claim: Always,
    known: Sequence[Lemma],
    remaining_seconds: Remaining,
) -> Proved | Unknown:
    """Proved with an inductive invariant that implies the property, or Unknown with the reason.
    `known` is what `inductive` made of the system's lemmas."""
    if any(_implied(claim, [known], remaining_seconds)):
        return Proved(tuple(known), ENGINE)
    by_laws = needs_laws(system, known)
    if by_laws and _implied_by_laws(system, claim, known, remaining_seconds):
        return Proved(tuple(known), ENGINE)
    goal = Lemma(claim.name, claim.formula, max((x.stage for x in system.lemmas), default=0))
    # Of the lemmas that were dropped, only those of the last stage may rely on the property.
    proved = {lemma.name for lemma in known}
    dropped = [x for x in system.offered if x.stage == goal.stage and x.name not in proved]
    tried = _initially(system, [goal, *dropped], remaining_seconds)
    more = _stable(system, known, tried, remaining_seconds, by_laws=by_laws) or ()
    if any(lemma is goal for lemma in more):
        return Proved((*known, *more), ENGINE)
    if remaining_seconds() <= 0:
        return Unknown("induction timed out", ENGINE)
    return Unknown("the property is not inductive with the lemmas that the model offers", ENGINE)


def _implied(
    claim: Always, stages: Iterable[Sequence[Lemma]], remaining_seconds: Remaining
) -> Iterator[bool]:
    """For each stage, whether the lemmas so far imply the property, with defined functions left
    uninterpreted."""
    solver, left = z3.SimpleSolver(), in_parts(claim.formula, _AT_ONCE)
    solver.add(And(*(instance.formula for instance in claim.instances)))

    def follows(part: Formula) -> bool:
        return _contradicts(solver, remaining_seconds, Not(part))

    for lemmas in stages:
        solver.add(And(*(lemma.formula for lemma in lemmas)))
        left = list(dropwhile(follows, left))
        yield not left


def _implied_by_laws(
    system: System, claim: Always, known: Sequence[Lemma], remaining_seconds: Remaining
) -> bool:
    if not any(lemma.counts for lemma in known):
        return False
    solver = z3.SimpleSolver()
    solver.add(*(lemma.formula for lemma in known), Not(claim.formula))
    return bool(_check_by_laws(system, solver, remaining_seconds) == z3.unsat)


def _check_by_laws(system: System, solver: Any, remaining_seconds: Remaining) -> Any:
    return Counts(system.definitions, [*solver.assertions()]).check(solver, remaining_seconds)[0]


def _initially(
    system: System, offered: Sequence[Lemma], remaining_seconds: Remaining
) -> list[Lemma]:
    solver = z3.SimpleSolver()
    solver.add(And(*(expanded(system.definitions, part) for part in system.full_initial)))
    formulas = [expanded(system.definitions, lemma.formula) for lemma in offered]
    if _contradicts(solver, remaining_seconds, Not(And(*formulas))):
        return list(offered)
    return [
        lemma
        for lemma, formula in zip(offered, formulas, strict=True)
        if _contradicts(solver, remaining_seconds, Not(formula))
    ]


@dataclass(frozen=True)
class _Step:
    """Finds out which lemmas `action` breaks. The solver is kept between rounds."""

    system: System
    action: Action
    by_laws: bool

    def lost(
        self,
        invariants: Sequence[Lemma],
        kept: Sequence[Lemma],
        remaining_seconds: Remaining,
    ) -> list[Lemma]:
        """The lemmas in `kept` that the action may break, if all of them hold before."""
        candidates = [lemma for lemma in kept if lemma.reads & self.action.updates.keys()]
        if not candidates:
            return []
        stage = [x for x in (*invariants, *kept) if x.stage == candidates[0].stage]
        before = [self._expanded(stage, lemma.formula) for lemma in (*invariants, *kept)]
        left = {
            lemma: self._expanded(stage, after(self.system, self.action, lemma.formula))
            for lemma in candidates
        }
        known = frozenset[str]().union(
            *(lemma.reads for lemma in (*invariants, *kept)),
            *(self.action.reads_after(lemma.reads) for lemma in candidates),
        )
        instances = (instance.formula for instance in self.action.instances_about(known))
        before += (self._expanded(stage, f) for f in (*self.action.guard_about(known), *instances))
        is_finite = not self.by_laws and _is_about_bits([*before, *left.values()])
        solver = z3.SolverFor("QF_FD") if is_finite else z3.SimpleSolver()
        solver.add(And(*before))
        lost: list[Lemma] = []
        while left:
            solver.push()
            solver.add(Not(And(*left.values())))
            answer = solved(solver, remaining_seconds())
            if answer == z3.sat and self.by_laws:
                answer = _check_by_laws(self.system, solver, remaining_seconds)
            broken = _broken(solver, left) if answer == z3.sat else []
            solver.pop()
            if answer == z3.unsat:
                return lost
            if not broken:
                broken = [
                    lemma
                    for lemma, then in left.items()
                    if not _contradicts(solver, remaining_seconds, Not(then))
                ]
                return [*lost, *broken]
            lost += broken
            left = {lemma: then for lemma, then in left.items() if lemma not in broken}
        return lost

    def _expanded(self, stage: Sequence[Lemma], formula: Formula) -> Formula:
        """The formulas, with defined functions replaced by their definitions if one of the lemmas
        is `written_out`."""
        if any(lemma.written_out for lemma in stage):
            return expanded(self.system.definitions, formula)
        return formula


def _is_about_bits(formulas: Sequence[Formula]) -> bool:
    """Whether the SAT solver, which is faster than the general one, can decide these formulas."""
    try:
        return not (any(TermNode.of(f).has_numbers for f in formulas) or functions(*formulas))
    except UnsupportedTermError:
        return False


def _broken(solver: Any, left: dict[Lemma, Any]) -> list[Lemma]:
    """The lemmas that are false in the model of the solver."""
    model = solver.model()
    return [
        lemma
        for lemma, then in left.items()
        if z3.is_false(model.eval(then, model_completion=True))
    ]


def _contradicts(solver: Any, remaining_seconds: Remaining, *formulas: Any) -> bool:
    """Whether the formulas contradict what `solver` knows."""
    solver.push()
    solver.add(*formulas)
    answer = solved(solver, remaining_seconds())
    solver.pop()
    return bool(answer == z3.unsat)
