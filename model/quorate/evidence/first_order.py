"""Checks an inductive invariant of a first-order system, for every finite size of its sorts."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import product

from quorate.errors import EvidenceError
from quorate.evidence.cores import Core, SuggestedCores
from quorate.evidence.obligation import SAT, UNSAT, Role
from quorate.system.first_order import terms as fo
from quorate.system.first_order.instantiation import instances
from quorate.system.first_order.solver import Adviser, Model, Solver, Undecided, Unsatisfiable
from quorate.system.first_order.terms import FirstOrderSystem, Invariant, Sizes, StepInvariant, Term
from quorate.system.first_order.translation import (
    RESERVED,
    Translation,
    UntranslatableError,
    skolemized,
    within_bounds,
)

FIRST_ORDER = "first order"
"""The first comment in the file of an obligation, by which `recheck` chooses solver options."""

LARGEST_START = 5
"""An initial state is looked for with at most this many members of each sort."""


class UndecidedObligation(EvidenceError):
    """The solver could neither prove nor refute an obligation."""


@dataclass(frozen=True)
class Goal:
    """An obligation: the formulas have no model. The first denies the `statement`."""

    role: Role
    name: str
    statement: str
    formulas: tuple[Term, ...]


@dataclass(frozen=True)
class Question:
    """An obligation as a certificate has it, with only the formulas that it needs."""

    role: Role
    name: str
    formulas: tuple[Term, ...]
    fixed: Sizes
    expected: str = UNSAT
    translation: Translation | None = field(default=None, compare=False, repr=False)
    """A translation for the sizes `fixed`, which the questions of one proof share."""

    def to_smt2(self) -> str:
        remarks = (FIRST_ORDER, self.name, f"expected {self.expected}")
        translation = self.translation or Translation(self.fixed)
        return translation.restarted().script(self.formulas, remarks)


@dataclass(frozen=True)
class AnySizeProof:
    """The `invariant` is inductive and implies the claim. The system has an initial state in the
    sizes `start`. `hints` has, for each goal, the formulas and the laws that settle it."""

    invariant: tuple[Invariant, ...]
    start: Sizes
    hints: tuple[Unsatisfiable, ...]


def invariant_goals(
    system: FirstOrderSystem, invariant: Sequence[Invariant]
) -> Iterator[tuple[Invariant, Goal]]:
    """Initiation and consecution of each lemma. A solver assumes that variables are within their
    bounds, so it is shown too that every action keeps them there."""
    lemmas = tuple(lemma.formula for lemma in invariant)
    bounds = [Invariant(f"the bounds of {v.name}", within_bounds(v)) for v in system.variables]
    for lemma in invariant:
        formulas: tuple[Term, ...] = (fo.not_(lemma.formula), system.initial)
        name, statement = f"initiation of {lemma.name}", f"{lemma.name} holds initially"
        yield lemma, Goal(Role.INITIATION, name, statement, formulas)
    for action, lemma in product(system.actions, (*invariant, *bounds)):
        if not lemma.formula.symbols.isdisjoint(action.updates):
            formulas = (fo.not_(action.after(lemma.formula)), action.guard, *lemmas)
            name = f"consecution of {lemma.name} by {action.name}"
            statement = f"{action.name} preserves {lemma.name}"
            yield lemma, Goal(Role.CONSECUTION, name, statement, formulas)


def goals(
    system: FirstOrderSystem, claim: Invariant | StepInvariant, invariant: Sequence[Invariant]
) -> Iterator[Goal]:
    """The invariant is inductive, and implies the claim."""
    yield from (goal for _, goal in invariant_goals(system, invariant))
    lemmas = tuple(lemma.formula for lemma in invariant)
    if isinstance(claim, Invariant):
        statement = f"the lemmas imply {claim.name}"
        yield Goal(Role.IMPLICATION, "implication", statement, (fo.not_(claim.formula), *lemmas))
        return
    actions = {action.name: action for action in system.actions}
    for name, formula in claim.formulas.items():
        formulas = (fo.not_(formula), actions[name].guard, *lemmas)
        yield Goal(Role.EACH_STEP, f"each step of {name}", f"{name} obeys {claim.name}", formulas)


def questions(
    system: FirstOrderSystem, fixed: Sizes, claim: Invariant | StepInvariant, proof: AnySizeProof
) -> Iterator[Question]:
    """The obligations of a certificate. Its hints need no trust: they can only leave out or
    instantiate hypotheses, and add laws, which are true of any sum."""
    yield Question(
        Role.START, "a first state exists", (system.initial,), {**proof.start, **fixed}, SAT
    )
    translation = Translation(fixed)
    for goal, hint in zip(goals(system, claim, proof.invariant), proof.hints, strict=True):
        formulas = skolemized(goal.formulas)
        needed = (
            *(formulas[index] for index in hint.core),
            *instances(formulas, hint.instantiations),
            *(law.formula for law in hint.laws),
        )
        yield Question(goal.role, goal.name, needed, fixed, translation=translation)


@dataclass
class AnySizeChecker:
    """Checks proofs about `system`. The sorts in `fixed` have that size, and the others any.
    An obligation that one proof has discharged is not solved again for the next."""

    system: FirstOrderSystem
    fixed: Sizes = field(default_factory=dict)
    _start: Sizes | None = None
    _cores: dict[Term, list[Core]] = field(default_factory=dict)
    """The cores of this system, by the first formula of a goal."""
    suggested: SuggestedCores = field(default_factory=SuggestedCores, kw_only=True)
    adviser: Adviser | None = field(default=None, kw_only=True)

    def check(
        self,
        claim: Invariant | StepInvariant,
        invariant: Sequence[Invariant],
        remaining_seconds: Callable[[], float],
        earlier: Sequence[Unsatisfiable] = (),
    ) -> AnySizeProof:
        """Checks a proof for any size. Raises `EvidenceError` unless `invariant` is inductive and
        implies the claim. If the claim is needed for the induction, it must be one of the lemmas.
        The cores of an `earlier` proof, one for each goal, are tried first."""
        check_well_formed(self.system, self.fixed, claim, invariant)
        solver = Solver(self.system.sorts, self.fixed, self.adviser)
        cores = iter(earlier)
        try:
            start = self._sizes_with_start(remaining_seconds)
            hints = tuple(
                self._hint(solver, goal, remaining_seconds, next(cores, None))
                for goal in goals(self.system, claim, invariant)
            )
        except UntranslatableError as error:
            raise EvidenceError(
                f"this property cannot be expressed for an arbitrary size: {error}"
            ) from error
        return AnySizeProof(tuple(invariant), start, hints)

    def _hint(
        self,
        solver: Solver,
        goal: Goal,
        remaining: Callable[[], float],
        earlier: Unsatisfiable | None,
    ) -> Unsatisfiable:
        """An earlier answer serves only if this goal has all the formulas that it needed. An answer
        about another system is not trusted, so the solver has to confirm it."""
        formulas = skolemized(goal.formulas)
        cores = self._cores.setdefault(goal.formulas[0], [])
        has_all = set(formulas).issuperset
        for core in cores:
            if has_all(core.hypotheses):
                return core.hint(formulas)
        key = (goal.formulas[0], *self.system.sorts, *self.fixed.items())
        suggested = [*self.suggested.of(key)]
        if earlier is not None:
            suggested.insert(0, Core.of(earlier, formulas))
        for core in suggested:
            if has_all(core.hypotheses):
                needed = [*core.formulas, *instances(formulas, core.instantiations)]
                if solver.confirms(needed, core.laws, remaining()):
                    cores.append(core)
                    return core.hint(formulas)
        hint = _settled(solver, goal, remaining())
        cores.append(Core.of(hint, formulas))
        self.suggested.add(key, cores[-1])
        return hint

    def _sizes_with_start(self, remaining_seconds: Callable[[], float]) -> Sizes:
        """Finds sizes that have an initial state, without which every claim would hold."""
        if self._start is not None:
            return self._start
        free = [sort.name for sort in self.system.sorts if sort.name not in self.fixed]
        for sizes in self._starts(free, remaining_seconds):
            solver = Solver(self.system.sorts, {**sizes, **self.fixed})
            if isinstance(solver.check([self.system.initial], remaining_seconds()), Model):
                self._start = sizes
                return sizes
        raise EvidenceError("no initial state was found, in any size")

    def _starts(self, free: list[str], remaining_seconds: Callable[[], float]) -> Iterator[Sizes]:
        yield dict.fromkeys(free, 1)
        solver = Solver(self.system.sorts, self.fixed)
        answer = solver.check([self.system.initial], remaining_seconds(), attempts=3)
        if isinstance(answer, Model):
            yield {name: answer.sizes[name] for name in free}
        if not isinstance(answer, Unsatisfiable):
            yield from (dict.fromkeys(free, size) for size in range(2, LARGEST_START + 1))


def _settled(solver: Solver, goal: Goal, seconds: float) -> Unsatisfiable:
    answer = solver.check(goal.formulas, seconds)
    obligation = f"the obligation {goal.statement!r}"
    if isinstance(answer, Model) or (isinstance(answer, Undecided) and answer.sizes):
        sizes = ", ".join(f"{size} {name}" for name, size in answer.sizes.items())
        raise EvidenceError(f"{obligation} fails{sizes and ' for '}{sizes}")
    if isinstance(answer, Undecided):
        raise UndecidedObligation(f"{obligation} was not decided: {answer.reason}")
    return answer


def check_well_formed(
    system: FirstOrderSystem,
    fixed: Sizes,
    claim: Invariant | StepInvariant,
    invariant: Sequence[Invariant],
) -> None:
    """Raises `EvidenceError` for what would make an obligation mean something else, such as a lemma
    that reads a parameter of an action."""
    state = frozenset(system.variables)
    readable = {action.name: state.union(action.parameters) for action in system.actions}
    symbols = state.union(*readable.values())
    _require(len(readable) == len(system.actions), "two actions have the same name")
    _require(len({s.name for s in system.sorts}) == len(system.sorts), "two sorts have one name")
    _require(all(size > 0 for size in fixed.values()), "a sort has no members")
    _require(
        not any(s.name.startswith(RESERVED) for s in symbols), f"a name begins with {RESERVED}"
    )
    formulas = [("the initial condition", system.initial, state)]
    formulas += ((lemma.name, lemma.formula, state) for lemma in invariant)
    if isinstance(claim, Invariant):
        formulas.append((claim.name, claim.formula, state))
    else:
        _require(claim.formulas.keys() <= readable.keys(), f"{claim.name} names an unknown action")
        formulas += ((claim.name, term, readable[name]) for name, term in claim.formulas.items())
    for action in system.actions:
        formulas.append((f"the guard of {action.name}", action.guard, readable[action.name]))
        _require(state.isdisjoint(action.parameters), f"a parameter of {action.name} is a variable")
        for symbol, value in action.updates.items():
            _require(
                symbol in state
                and value.free <= {*symbol.parameters}
                and value.symbols <= readable[action.name],
                f"the update of {symbol.name} by {action.name} reads or changes what it may not",
            )
    for name, formula, allowed in formulas:
        is_closed = formula.domain == fo.Truth() and not formula.free
        _require(
            is_closed and formula.symbols <= allowed, f"{name} is not a formula about the state"
        )


def _require(condition: bool, message: str) -> None:
    if not condition:
        raise EvidenceError(message)
