"""Decides obligations, in solvers that no engine has used.

An obligation is first translated to bit-vectors, which a SAT solver decides faster. If the
translation is unsatisfiable, so is the obligation (`quorate.system.transforms.bits`). The same is
true if it is unsatisfiable for sets with only a few members
(`quorate.system.transforms.small_sets`). Any other answer means nothing, unless there was nothing
to translate, and the obligation is then decided as it is written.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import combinations
from typing import Any

import z3

from quorate.errors import EvidenceError
from quorate.evidence.invariants import with_laws
from quorate.evidence.obligation import Discharged, Obligation, Role
from quorate.system import Bits, Definition, Formula, Single, Term
from quorate.system.connectives import And, Not, Or, equal, replaced
from quorate.system.counting.bit_laws import Counts
from quorate.system.cpu_time import solved
from quorate.system.terms import TermNode, constants, functions, identity, symbols
from quorate.system.transforms.bits import Application, InBits, Translation, together
from quorate.system.transforms.small_sets import AmongFew
from quorate.system.transforms.splitting import in_parts

_SHARE = 0.1
"""The share of the time that each of the two translations may take. The rest is kept for the
obligation as it is written."""

_CONFLICTS = 10_000
"""When the SAT solver begins to simplify its clauses. Most is settled before that pays."""

_EASY = 5_000
"""Nearly all obligations are settled within this many conflicts, without any preparation. The rest
needs fewer, and each is found faster, with simplified terms."""

_FEW = 4
"""A rule about many things, such as the resources of a large group, is asked about so many at a
time."""

_MOST_PARTS = 15
"""A rule of no more parts than this is settled faster as a whole."""

_SEVERAL = 3
"""From this many small obligations on, it pays to ask about all of them at once."""

_NARROW = 12
"""The most members of a set in a small obligation."""

_WIDE = 64
"""Obligations about larger sets than this are never settled easily."""

_SIMPLIFIED = ("simplify", "propagate-values", "solve-eqs")
"""The tactics that simplify terms before they are taken apart into bits."""

_MANY = 24
"""Only in sets with at least this many members is it worth looking at a few of them."""


@dataclass(frozen=True)
class ProofChecker:
    """Decides obligations about one system with these `definitions`."""

    definitions: Sequence[Definition]
    discharged: Discharged = field(default_factory=Discharged, compare=False, repr=False)
    """Obligations that were already discharged; several proof checkers may share them."""
    _same: dict[tuple[Application, Application], Formula] = field(
        default_factory=dict, compare=False, repr=False
    )
    """Facts about two applications. Most steps have the same ones."""

    def check(
        self,
        obligations: Iterable[Obligation],
        remaining_seconds: Callable[[], float],
        *,
        by_laws: bool = False,
    ) -> None:
        """Raises `EvidenceError` unless every obligation is discharged. With `by_laws`, the laws of
        counting are added to one whose own instances are not enough."""
        due = [
            obligation
            for obligation in obligations
            if not self.discharged.has(obligation, self.definitions)
        ]
        self._try_together(due, remaining_seconds)
        for obligation in due:
            if self.discharged.has(obligation, self.definitions):
                continue
            if by_laws and self.discharged.laws(obligation, self.definitions) is not None:
                continue
            try:
                if not self._has_unsatisfiable_core(obligation, remaining_seconds):
                    self._check_one(obligation, remaining_seconds)
            except EvidenceError:
                if not by_laws or obligation.satisfiable or not functions(*obligation.formulas):
                    raise
                self._check_by_laws(obligation, remaining_seconds)
            else:
                self.discharged.add(obligation, self.definitions)

    def _check_by_laws(
        self, obligation: Obligation, remaining_seconds: Callable[[], float]
    ) -> None:
        solver = z3.SimpleSolver()
        solver.add(And(*obligation.formulas))
        answer, uses = Counts(self.definitions, obligation.formulas).check(
            solver, remaining_seconds
        )
        if answer != z3.unsat:
            raise EvidenceError(f"the obligation {obligation.name!r} was {answer}, not unsat")
        *theorems, _ = with_laws(self.definitions, obligation, uses)
        self.check(theorems, remaining_seconds)
        self.discharged.add_laws(obligation, self.definitions, uses)

    def _try_together(
        self, due: Sequence[Obligation], remaining_seconds: Callable[[], float]
    ) -> None:
        """Small obligations take longer to read than to decide, and most of their formulas are the
        same. If their disjunction is unsatisfiable, all are discharged; otherwise nothing
        follows."""
        cores = (
            _core(obligation) or obligation for obligation in due if not obligation.satisfiable
        )
        small = [
            core
            for core in cores
            if _is_about_bits(core, _NARROW) and not self.discharged.has(core, self.definitions)
        ]
        if len(small) < _SEVERAL:
            return
        solver = _finite()
        solver.set("max_conflicts", _EASY)
        either = Or(*(And(*obligation.formulas) for obligation in small))
        if _ask(solver, [either], _SHARE * remaining_seconds()) == z3.unsat:
            for obligation in small:
                self.discharged.add(obligation, self.definitions)

    def _has_unsatisfiable_core(
        self, obligation: Obligation, remaining_seconds: Callable[[], float]
    ) -> bool:
        """Whether the obligation has a core, and that core is unsatisfiable."""
        core = _core(obligation)
        if core is None:
            return False
        if not self.discharged.has(core, self.definitions):
            if self._answer_in_bits(core, remaining_seconds) != z3.unsat:
                return False
            self.discharged.add(core, self.definitions)
        return True

    def _check_one(self, obligation: Obligation, remaining_seconds: Callable[[], float]) -> None:
        answer = self._answer_in_bits(obligation, remaining_seconds)
        if answer == z3.unknown:
            answer = self._answer_as_written(obligation, remaining_seconds())
        if str(answer) != obligation.expected:
            name, expected = obligation.name, obligation.expected
            raise EvidenceError(f"the obligation {name!r} was {answer}, not {expected}")

    def _answer_as_written(self, obligation: Obligation, seconds: float) -> Any:
        """Asks z3 about the obligation's formulas as they are written. With few members, a new
        solver costs more than theorems and the start do."""
        if obligation.role is Role.THEOREM and _is_about_bits(obligation, _WIDE):
            return _ask(_blasted(), obligation.formulas, seconds)
        if self._members >= _MANY or not obligation.written_out:
            return _ask(z3.SimpleSolver(), obligation.formulas, seconds)
        self._arithmetic.push()
        try:
            return _ask(self._arithmetic, obligation.formulas, seconds)
        finally:
            self._arithmetic.pop()

    @cached_property
    def _arithmetic(self) -> Any:
        """A solver that is empty between two obligations."""
        return z3.SimpleSolver()

    def _answer_in_bits(
        self, obligation: Obligation, remaining_seconds: Callable[[], float]
    ) -> Any:
        """Unknown if nothing follows for the obligation as it is written. If the definitions are
        written out, sums run over all nodes, and only arithmetic can decide them."""
        if obligation.written_out or obligation.satisfiable:
            return z3.unknown
        try:
            encodings = [self._translation.formula(formula) for formula in obligation.formulas]
        except (TypeError, z3.Z3Exception):
            return z3.unknown
        answer = self._asked_in_bits(encodings, obligation, remaining_seconds)
        pairs = zip(encodings, obligation.formulas, strict=True)
        is_as_written = all(encoded.formula is formula for encoded, formula in pairs)
        return answer if answer == z3.unsat or is_as_written else z3.unknown

    def _asked_in_bits(
        self,
        encodings: Sequence[InBits],
        obligation: Obligation,
        remaining_seconds: Callable[[], float],
    ) -> Any:
        formulas = [encoded.formula for encoded in encodings]
        applications = together(encodings)
        seconds = _SHARE * remaining_seconds()
        if obligation.role is Role.PROGRESS and _contradict_for_any_counts(formulas, seconds):
            return z3.unsat
        if self._contradict_among_few(formulas, applications, seconds):
            return z3.unsat
        same = tuple(self._functions(applications))
        *given, last = formulas
        parts = in_parts(last.arg(0), _FEW) if z3.is_not(last) else ()
        if len(parts) > _MOST_PARTS:
            if _ask(z3.Then(*_SIMPLIFIED).solver(), formulas, seconds) == z3.unsat:
                return z3.unsat
            return _broken_in_part([*given, *same], parts, remaining_seconds)
        formulas += same
        answer = z3.unknown
        if same or all(head.width <= _WIDE for head in symbols(*formulas)):
            solver = _finite()
            if not same:
                solver.set("max_conflicts", _EASY)
            answer = _ask(solver, formulas, seconds)
        if answer != z3.unknown:
            return answer
        if cases := _cases(obligation):
            answers = (
                _ask(_blasted(), [*formulas, case], min(seconds, remaining_seconds()))
                for case in cases
            )
            return next((answer for answer in answers if answer != z3.unsat), z3.unsat)
        return _ask(_blasted(by_conflicts=obligation.role is Role.PROGRESS), formulas, seconds)

    def _contradict_among_few(
        self, formulas: Sequence[Formula], applications: Sequence[Application], seconds: float
    ) -> bool:
        """The formulas contradict each other for a few members of large sets. Equal arguments give
        equal values of a function. This is stated only for pairs that a model gets wrong, because
        most pairs never matter. Each attempt may take `seconds`, and there are at most as many as
        spare members."""
        if self._members < _MANY:
            return False
        arguments = [application.argument for application in applications]
        try:
            few = AmongFew(self._members, formulas, arguments, spare=2 * len(arguments))
        except TypeError:
            return False
        solver, places = z3.SolverFor("QF_FD"), iter(few.spare)
        constraints = few.formulas
        while constraints:
            answer = _ask(solver, constraints, seconds)
            if answer != z3.sat:
                return bool(answer == z3.unsat)
            constraints = list(_overlooked(solver.model(), applications, few, places))
        return False

    @cached_property
    def _members(self) -> int:
        """The size of the largest sets that are counted."""
        counted = [definition.parameter.sort for definition in self.definitions]
        return max((len(sort.names) for sort in counted if isinstance(sort, Bits)), default=0)

    def _functions(self, applications: Iterable[Application]) -> Iterator[Formula]:
        """The same function of the same argument is the same."""
        for first, other in combinations(applications, 2):
            if first.definition is other.definition:
                pair = first, other
                if pair not in self._same:
                    differ = Not(equal(first.argument, other.argument))
                    self._same[pair] = Or(differ, equal(first.number, other.number))
                yield self._same[pair]

    @cached_property
    def _translation(self) -> Translation:
        return Translation(self.definitions)


def _contradict_for_any_counts(formulas: Sequence[Formula], seconds: float) -> bool:
    """Whether the formulas contradict each other whatever their large unary counters hold.

    Such a counter is a long chain of choices, whose thousands of gates distract a SAT solver.
    Replacing any term with a new constant can only add solutions.
    """
    if all(head.width < _MANY for head in symbols(*formulas)):
        return False
    whole, lengths = And(*formulas), dict[TermNode, int]()
    for node in TermNode.of(whole).parts(lengths):
        lengths[node] = 1 + lengths[node.children[2]] if node.kind == z3.Z3_OP_ITE else 0
    chains = (node.term for node, length in lengths.items() if length == node.head.width >= _MANY)
    pairs = [(chain, z3.FreshConst(chain.sort())) for chain in chains if constants(chain)]
    return bool(pairs) and _ask(_blasted(), [replaced(whole, pairs)], seconds) == z3.unsat


def _cases(obligation: Obligation) -> Sequence[Formula]:
    """Return a case for each node that may take the step, and one for everything else.

    The last case negates the others, so no state is left out whatever the inputs are said to be.
    """
    for variable in obligation.inputs:
        if isinstance(sort := variable.sort, Single) and len(sort.names) <= _NARROW:
            cases = [equal(variable.term, sort.literal(value)) for value in sort.values()]
            return [*cases, Not(Or(*cases))]
    return ()


def _core(obligation: Obligation) -> Obligation | None:
    """What is offered as its core, if that is a part of it."""
    if not obligation.core or obligation.satisfiable:
        return None
    is_part = obligation.identities.issuperset(map(identity, obligation.core))
    return replace(obligation, formulas=obligation.core, core=()) if is_part else None


def _is_about_bits(obligation: Obligation, widest: int) -> bool:
    """Whether the obligation is only about Booleans, and sets of at most `widest` members."""
    try:
        nodes = [*map(TermNode.of, obligation.formulas)]
    except TypeError:
        return False
    return not any(node.has_numbers for node in nodes) and all(
        head.is_constant and head.width <= widest for head in symbols(*obligation.formulas)
    )


def _overlooked(
    model: Any, applications: Sequence[Application], few: AmongFew, places: Iterator[int]
) -> Iterator[Formula]:
    """What a model gets wrong: a function has two values for the same set."""
    first = dict[tuple[int, int], tuple[Term, Term]]()
    for application, members in zip(applications, few.sets, strict=True):
        value = model.eval(members, model_completion=True).as_long()
        argument = id(application.definition), value
        number, theirs = first.setdefault(argument, (application.number, members))
        same = number == application.number
        if z3.is_false(model.eval(same, model_completion=True)):
            place = next(places, None)
            if place is None:
                return
            yield Or(few.differ(theirs, members, place), same)


def _broken_in_part(
    given: Sequence[Formula], parts: Sequence[Formula], remaining_seconds: Callable[[], float]
) -> Any:
    """Whether one of the parts of a rule can be false. The solver reads only once what is given."""
    solver = _finite()
    solver.add(And(*given))
    for part in parts:
        solver.push()
        answer = _ask(solver, [Not(part)], _SHARE * remaining_seconds())
        if answer != z3.unsat:
            return answer
        solver.pop()
    return z3.unsat


def _finite() -> Any:
    """A solver that hands formulas about bits to a SAT solver as they are."""
    solver = z3.SolverFor("QF_FD")
    solver.set("simplify.delay", _CONFLICTS)
    return solver


def _blasted(*, by_conflicts: bool = False) -> Any:
    """A solver for formulas that are simplified and bit-blasted first. Some steps take a hundred
    conflicts or a hundred thousand, depending on luck, if the search continues with recently active
    variables. `by_conflicts` prefers those that recently led to conflicts, which takes few."""
    sat = z3.With("sat", "simplify.delay", _CONFLICTS)
    if by_conflicts:
        sat = z3.With(sat, "branching.heuristic", "chb")
    return z3.Then(*_SIMPLIFIED, "bit-blast", "aig", sat).solver()


def _ask(solver: Any, formulas: Iterable[Formula], seconds: float) -> Any:
    solver.add(And(*formulas))
    return solved(solver, seconds)
