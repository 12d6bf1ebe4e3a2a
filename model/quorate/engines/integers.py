"""Engines for systems with unbounded integers: k-induction, and z3's Spacer.

Both see a bit-vector as one Boolean for each bit, because z3 eliminates quantifiers and finds
invariants well only over Booleans and linear arithmetic.
"""

import math
from collections.abc import Iterable, Sequence
from functools import reduce
from typing import Any

import z3

from quorate.engines import bmc
from quorate.engines.contract import Remaining, strengthened
from quorate.errors import UnsupportedTermError
from quorate.system import (
    Action,
    Always,
    Formula,
    Lemma,
    Proved,
    Refuted,
    System,
    Term,
    Unknown,
    Variable,
    Verdict,
    expanded,
)
from quorate.system.connectives import And, Not, concatenated, replaced
from quorate.system.cpu_time import limited, solved
from quorate.system.terms import TermNode

K_INDUCTION, SPACER = "k-induction", "spacer"

_MOST_K = 16

_LONGEST_RUN = 10_000


def k_induction(
    system: System,
    claim: Always,
    depth_bound: int,  # noqa: ARG001 - it only proves
    remaining_seconds: Remaining,
    known: Sequence[Lemma] = (),
    *,
    most_terms: float = math.inf,
) -> Proved | Unknown:
    """Proves a claim that holds after any k consecutive states in which it holds. The proof checker
    knows only plain induction, so the invariant is that no run of fewer than k steps from the state
    breaks the claim. It gives up on an invariant of more than `most_terms` subterms."""
    model = _InBooleans(system, known)
    invariant = newest = model.formula(claim.formula)
    for _ in range(_MOST_K):
        if _check(remaining_seconds, model.initial, Not(newest)) != z3.unsat:
            break
        if _size(newest) * len(model.steps) > most_terms:
            break
        after = [
            (inputs, z3.Implies(guard, replaced(newest, zip(model.state, values, strict=True))))
            for inputs, guard, values in model.steps
        ]
        broken = Not(And(*(formula for _, formula in after)))
        if _check(remaining_seconds, model.assumed, invariant, broken) == z3.unsat:
            return Proved(model.lemmas(And(invariant), K_INDUCTION), K_INDUCTION)
        try:
            newest = z3.simplify(And(*(_for_all(*step, remaining_seconds) for step in after)))
        except z3.Z3Exception:
            break
        invariant = And(invariant, newest)
    return Unknown("the property is not k-inductive for any k that was tried", K_INDUCTION)


def spacer(
    system: System,
    claim: Always,
    depth_bound: int,  # noqa: ARG001 - runs of all lengths are searched
    remaining_seconds: Remaining,
    known: Sequence[Lemma] = (),
) -> Verdict:
    """Searches for a proof with z3's Spacer (see `Searcher`). Spacer can crash the process. If it
    says that the claim is false, a bounded search finds the run."""
    model = _InBooleans(system, known)
    holds = z3.Function("!invariant", *(term.sort() for term in model.state), z3.BoolSort())
    before, claimed = And(holds(*model.state), model.assumed), model.formula(claim.formula)
    solver = z3.SolverFor("HORN")
    # Without global guidance it does not generalize from x + y >= 0, x + 2y >= 0 and so on.
    solver.set("fp.spacer.global", True)
    # These transformations would put quantifiers into the invariant.
    for option in ("slice", "inline_linear", "inline_eager"):
        solver.set(f"fp.xform.{option}", False)
    solver.add(z3.ForAll(model.state, z3.Implies(model.initial, holds(*model.state))))
    solver.add(z3.ForAll(model.state, z3.Implies(And(before, Not(claimed)), False)))
    for inputs, guard, values in model.steps:
        step = z3.Implies(And(before, guard), holds(*values))
        solver.add(z3.ForAll([*model.state, *inputs], step))
    answer = solved(solver, remaining_seconds())
    if answer == z3.sat:
        invariant = And(claimed, solver.model().eval(holds(*model.state)))
        return Proved(model.lemmas(invariant, SPACER), SPACER)
    if answer == z3.unsat:
        run = bmc.find_shortest(system, claim, _LONGEST_RUN, remaining_seconds, known)
        if isinstance(run, Refuted):
            return run
    return Unknown("Spacer found no answer", SPACER)


class _InBooleans:
    """The state, the start and the steps of a system, without bit-vectors."""

    def __init__(self, system: System, known: Sequence[Lemma]) -> None:
        self._system, self._known = system, known
        self._words: list[tuple[Term, Term]] = []
        self._meanings: list[tuple[Term, Term]] = []
        self.state = self._declared(system.variables)
        self.initial = self.formula(And(*system.full_initial))
        self.assumed = self.formula(And(*(lemma.formula for lemma in known)))
        self.steps = [self._step(action) for action in system.actions]
        """The inputs, the guard and the next state of each action."""

    def formula(self, formula: Formula) -> Formula:
        root = TermNode.of(expanded(self._system.definitions, formula))
        plain: dict[TermNode, Formula] = {}
        for node in root.parts(plain):
            plain[node] = _without_conversion(node, [plain[child] for child in node.children])
        blasted = _blasted()(replaced(plain[root], self._words))
        return blasted.as_expr()

    def lemmas(self, invariant: Formula, engine: str) -> tuple[Lemma, ...]:
        return strengthened(self._system, self._known, engine, replaced(invariant, self._meanings))

    def _declared(self, variables: Iterable[Variable]) -> list[Term]:
        constants = []
        for variable in variables:
            parts = _parts(variable.term)
            if z3.is_bv(variable.term):
                names = [z3.Bool(f"!{variable.name}!{len(parts)}!{n}") for n in range(len(parts))]
                bits = [z3.If(name, z3.BitVecVal(1, 1), z3.BitVecVal(0, 1)) for name in names]
                self._words.append((variable.term, reduce(concatenated, reversed(bits))))
                self._meanings += zip(names, parts, strict=True)
                parts = names
            constants += parts
        return constants

    def _step(self, action: Action) -> tuple[list[Term], Formula, list[Term]]:
        inputs = self._declared(action.inputs)
        terms = (action.updates.get(v.name, v.term) for v in self._system.variables)
        values = [self._value(part) for term in terms for part in _parts(term)]
        return inputs, self.formula(And(*action.full_guard)), values

    def _value(self, term: Term) -> Term:
        """Tactics take only formulas, so a number is passed as the argument of a predicate."""
        if z3.is_bool(term):
            return self.formula(term)
        return self.formula(z3.Function("!number", z3.IntSort(), z3.BoolSort())(term)).arg(0)


def _parts(term: Term) -> list[Term]:
    """A formula for each bit of a bit-vector; any other term itself."""
    if not z3.is_bv(term):
        return [term]
    return [z3.Extract(index, index, term) == 1 for index in range(term.size())]


def _without_conversion(node: TermNode, operands: Sequence[Term]) -> Term:
    """The node with these operands. A conversion between numbers and bit-vectors is spelled out."""
    if node.kind == z3.Z3_OP_BV2INT:
        return z3.Sum([z3.If(bit, 1 << n, 0) for n, bit in enumerate(_parts(operands[0]))])
    return node.term.update(*operands) if operands else node.term


def _blasted() -> Any:
    return z3.Then("simplify", "bit-blast")


def _for_all(inputs: Sequence[Term], formula: Formula, remaining_seconds: Remaining) -> Formula:
    """A quantifier-free formula saying that `formula` holds for all inputs. Raises `z3.Z3Exception`
    if z3 does not find one in time."""
    if not inputs:
        return formula
    broken = z3.Exists(inputs, Not(formula))
    goals = limited(broken.ctx, remaining_seconds(), lambda: z3.Tactic("qe2")(broken))
    if goals is None:
        raise z3.Z3Exception("quantifier elimination timed out")
    return Not(goals.as_expr())


def _size(formula: Formula) -> float:
    seen = set[TermNode]()
    try:
        for node in TermNode.of(formula).parts(seen):
            seen.add(node)
    except UnsupportedTermError:
        return math.inf
    return len(seen)


def _check(remaining_seconds: Remaining, *formulas: Formula) -> Any:
    solver = z3.SimpleSolver()
    solver.add(*formulas)
    return solved(solver, remaining_seconds())
