"""Inference for a `System` of one size whose variables are sets of nodes.

Its atoms say that a set is empty, part of another or disjoint from it, and repeat the system's own
comparisons of counts for other sets. The search sees each of them as a Boolean symbol.
"""

import math
from collections import Counter
from collections.abc import Callable, Container, Iterator, Mapping, Sequence, Set
from itertools import combinations, permutations, product
from typing import override

import z3

from quorate.engines.circuit import Circuit
from quorate.engines.contract import Remaining
from quorate.engines.inference.atoms import Atom
from quorate.engines.inference.instance import Frame, Instance, Step, truth
from quorate.engines.inference.search import Inference
from quorate.system import (
    Always,
    Bits,
    Boolean,
    Enumeration,
    Formula,
    Lemma,
    Single,
    System,
    Term,
    Variable,
)
from quorate.system.connectives import And, Not, Or
from quorate.system.first_order import terms as fo
from quorate.system.terms import TermNode, constants

_NOTHING = fo.FirstOrderSystem("", (), (), fo.TRUE, ())
_PATTERNS, _MOST_VARIANTS = 4, 150
_TURNS = 3


def lemmas(
    system: System,
    claim: Always,
    known: Sequence[Lemma],
    readable: Container[str],
    remaining_seconds: Remaining,
) -> list[Formula] | None:
    """Formulas about the `readable` variables that are inductive together with the claim and the
    invariants `known`. None if none are found."""
    atoms = _atoms(system, [v for v in system.variables if v.name in readable], claim.formula)
    if atoms:
        search = _Search(system, atoms, claim.formula, And(*(lemma.formula for lemma in known)))
        for proposal in search.proposals(search.goal, {}, remaining_seconds, turns=_TURNS):
            return [search.formula(lemma) for lemma in proposal if lemma is not search.known]
    return None


def reading_everything(system: System, known: Sequence[Lemma]) -> Lemma:
    """A tautology in the stage after `known`. A proof leaves out the guards about variables that
    no lemma reads, but inference has relied on all of them."""
    stage = 1 + max((lemma.stage for lemma in known), default=-1)
    tautology = And(*(variable.term == variable.term for variable in system.variables))
    return Lemma("all guards are used", tautology, stage)


def _atoms(system: System, variables: Sequence[Variable], claim: Formula) -> list[Formula]:
    kinds = [v.sort.names for v in variables if isinstance(v.sort, Bits | Single)]
    if not kinds:
        return []
    [(nodes, _)] = Counter(kinds).most_common(1)
    sets: list[Formula] = []
    atoms: list[Formula] = []
    for variable in variables:
        term, sort = variable.term, variable.sort
        if isinstance(sort, Bits | Single) and sort.names == nodes:
            # The rows of a relation would outnumber all other sets.
            sets += [] if variable.name.endswith(tuple(f".{n}" for n in nodes)) else [term]
        elif isinstance(sort, Enumeration):
            atoms += (term == value for value in range(len(sort.names)))
        elif z3.is_bool(term):
            atoms.append(term)
        else:
            atoms += (z3.Extract(bit, bit, term) == 1 for bit in range(term.size()))
    atoms += (part == 0 for term in sets for part in (term, ~term))
    atoms += (part & ~whole == 0 for part, whole in permutations(sets, 2))
    atoms += (left & right == 0 for left, right in combinations(sets, 2))
    state = {variable.name for variable in variables}
    comparisons = sorted(_comparisons(system, claim), key=lambda formula: len(formula.sexpr()))
    atoms += (formula for formula in comparisons if constants(formula) <= state)
    conditions = [v.term for v in variables if isinstance(v.sort, Boolean)]
    conditions += (v.term != 0 for v in variables if isinstance(v.sort, Single))
    patterns = [formula for formula in comparisons if not constants(formula) <= state]
    for pattern in patterns[:_PATTERNS]:
        atoms += _variants(pattern, state, sets, conditions)
    return atoms


def _comparisons(system: System, claim: Formula) -> Iterator[Formula]:
    """The numeric comparisons in the claim and in the system's guards and updates."""
    seen = set[TermNode]()
    for term in (claim, *(t for a in system.actions for t in (*a.guard, *a.updates.values()))):
        for node in TermNode.of(term).parts(seen):
            seen.add(node)
            if z3.is_bool(node.term) and node.children and node.children[0].head.is_integer:
                yield node.term


def _variants(
    comparison: Formula, state: Set[str], sets: Sequence[Term], conditions: Sequence[Formula]
) -> list[Formula]:
    """Variants of a comparison, with each of the `sets` in place of an input set and each of the
    `conditions` in place of a condition on inputs. Empty if there would be too many."""
    holes: dict[TermNode, Sequence[Term]] = {}
    nodes = list(TermNode.of(comparison).children)
    for node in nodes:
        if constants(node.term) <= state:
            continue
        if z3.is_bool(node.term) and node.kind != z3.Z3_OP_AND:
            holes[node] = conditions
        elif node.head.is_constant:
            holes[node] = [term for term in sets if term.sort() == node.term.sort()]
        else:
            nodes += node.children
    if math.prod(map(len, holes.values())) > _MOST_VARIANTS:
        return []
    terms = [node.term for node in holes]
    fillings = product(*holes.values())
    return [z3.substitute(comparison, *zip(terms, filling, strict=True)) for filling in fillings]


class _Search(Inference):
    _attempts = ((0, 8),)

    def __init__(
        self, system: System, atoms: Sequence[Formula], goal: Formula, known: Formula
    ) -> None:
        self._circuit = Circuit(system)
        distinct = {self._circuit.signal(atom) & ~1: atom for atom in reversed(atoms)}
        distinct.pop(0, None)
        formulas = [goal, known, *reversed(distinct.values())]
        self._formulas = {fo.Symbol(str(n), (), fo.Truth()): f for n, f in enumerate(formulas)}
        claim, self.known, *others = (symbol() for symbol in self._formulas)
        self.goal = fo.Invariant("", claim)
        self._atoms = tuple(Atom(term, ()) for term in others)
        super().__init__(fo.FirstOrderSystem("", (), (), self.known, ()), ())

    def formula(self, term: fo.Term) -> Formula:
        if term.op is fo.Op.APPLY:
            return self._formulas[term.data]
        parts = map(self.formula, term.arguments)
        return Not(*parts) if term.op is fo.Op.NOT else Or(*parts)

    @override
    def atoms(self, level: int) -> tuple[Atom, ...]:
        return self._atoms

    @override
    def _instance(self, system: fo.FirstOrderSystem, sizes: fo.Sizes, reach: int) -> Instance:
        return _CircuitInstance(self._circuit, self._formulas, self._spend)


class _CircuitInstance(Instance):
    def __init__(
        self, circuit: Circuit, formulas: Mapping[fo.Symbol, Formula], spend: Callable[[], None]
    ) -> None:
        super().__init__(_NOTHING, {}, 0, spend)
        self.graph, self.initial = circuit.aig, circuit.initial
        self.now = Frame(self, {s: {(): truth(circuit.signal(f))} for s, f in formulas.items()})
        self.latches = list(circuit.latch.values())
        self.state = tuple((latch ^ 1, latch) for latch in self.latches)
        for action, guard in zip(circuit.system.actions, circuit.guards, strict=True):
            scalars: list[tuple[int, ...]] = []
            entries: list[tuple[int, ...]] = []
            for variable in action.inputs:
                word = circuit.word(variable.term)
                if isinstance(variable.sort, Single):
                    scalars.append((*word, self.graph.free()))
                else:
                    entries += ((bit ^ 1, bit) for bit in word)
            writes: dict[int, int] = {}
            for name, term in action.updates.items():
                latches = circuit.word(circuit.system.variable[name].term)
                writes.update(zip(latches, circuit.word(term), strict=True))
            self.steps.append(
                Step(action.name, self.now, tuple(scalars), tuple(entries), guard, writes)
            )
