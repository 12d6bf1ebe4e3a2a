"""Claims about every finite size of a first-order system.

A scenario whose model is an `AnySizeModel` makes such claims. They are proved or UNKNOWN; a
counterexample has a size, so it belongs to the same claim about that size.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import NoReturn

from quorate.checker.deciding.clock import ALLOWANCE
from quorate.checker.deciding.inferred import LemmaFinder, Safety, required_of_constants
from quorate.engines.inference.search import ENGINE as INFERENCE
from quorate.errors import EvidenceError
from quorate.evidence.cores import SuggestedCores
from quorate.spec.compiler import CompiledSpec
from quorate.system import Unknown
from quorate.system.cpu_time import countdown
from quorate.system.first_order.solver import Adviser, Solver, Undecided, Unsatisfiable
from quorate.system.first_order.terms import FirstOrderSystem, Invariant, Sizes, Term, not_
from quorate.system.first_order.translation import UntranslatableError
from quorate.system.first_order.windows import is_unbounded
lazy from quorate.engines.inference.cores import CoreFinder
lazy from quorate.evidence.first_order import (
    AnySizeChecker,
    AnySizeProof,
    UndecidedObligation,
    invariant_goals,
)
lazy from quorate.evidence.first_order_data import StoredFirstOrderSystem

INDUCTION = "induction"

_HOUDINI_ATTEMPTS = 5
_IMPLICATION_ATTEMPTS = 4


@dataclass(frozen=True, eq=False)
class AnySizeModel:
    """The `properties` of a system, by name. The sorts in `fixed` have that size. Inferred lemmas
    are printed in the words of the `spec` that the system was compiled from. If the system
    `has_all_lemmas`, they get all the time, and no others are looked for."""

    first_order: FirstOrderSystem
    properties: Mapping[str, Safety]
    fixed: Sizes = field(default_factory=dict)
    spec: CompiledSpec | None = None
    has_all_lemmas: bool = False

    @property
    def system(self) -> NoReturn:
        raise TypeError("a model of any size has no system of one size")

    def property_of(self, name: str) -> Safety:
        return self.properties[name]

    @cached_property
    def stored(self) -> StoredFirstOrderSystem:
        return StoredFirstOrderSystem(self.first_order, self.fixed)


@dataclass
class AnySizeProver:
    """Proves a model's claims for any size. Lemmas that prove one claim are kept for the next."""

    model: AnySizeModel
    remaining_seconds: Callable[[], float]
    _known: tuple[Invariant, ...] | None = None
    suggested: SuggestedCores = field(default_factory=SuggestedCores, kw_only=True)
    checking_seconds: Callable[[], float] | None = field(default=None, kw_only=True)
    """A longer limit for checking lemmas that were inferred at the last moment."""
    _confirmed: tuple[Invariant, ...] = ()
    _undecided: tuple[Invariant, ...] = ()

    def prove(self, claim: Safety) -> tuple[AnySizeProof, str] | Unknown:
        """A checked proof, and the name of the engine that found its lemmas."""
        own = [claim] if isinstance(claim, Invariant) else []
        errors: dict[tuple[Term, ...], EvidenceError] = {}
        try:
            for lemmas, engine, seconds in self._proposals(claim):
                # z3 shows far sooner that a claim follows than that each step keeps it.
                may_follow = engine == INFERENCE or is_unbounded(x.formula for x in lemmas)
                follows = may_follow and all(self._imply(lemmas, x) for x in own)
                invariant = _distinct(lemmas if follows else (*lemmas, *own))
                key = tuple(lemma.formula for lemma in invariant)
                if key in errors:
                    continue
                try:
                    proof = self._checker.check(claim, invariant, seconds)
                except EvidenceError as error:
                    errors[key] = error
                else:
                    if engine == INFERENCE:
                        self._known = proof.invariant
                    return proof, engine
        except UntranslatableError as error:
            return Unknown(
                f"this property cannot be expressed for an arbitrary size: {error}", INDUCTION
            )
        first, *others = errors.values()
        is_general = len(self.model.fixed) < len(self.model.first_order.sorts)
        reason = (
            f"no inductive invariant was found{' for any size' * is_general}; as written, {first}"
        )
        undecided = [error for error in others if isinstance(error, UndecidedObligation)]
        if undecided and not isinstance(first, UndecidedObligation):
            reason += f"; with further lemmas, {undecided[0]}"
        return Unknown(reason, INDUCTION)

    def confirm(
        self, claim: Safety, invariant: Sequence[Invariant], cores: Sequence[Unsatisfiable]
    ) -> AnySizeProof:
        """Check an untrusted proof, and raise `EvidenceError` if it is invalid."""
        proof = self._checker.check(claim, invariant, self.remaining_seconds, cores)
        self._confirmed += proof.invariant
        return proof

    def _proposals(
        self, claim: Safety
    ) -> Iterator[tuple[Sequence[Invariant], str, Callable[[], float]]]:
        if self.model.has_all_lemmas:
            yield self.model.first_order.lemmas, INDUCTION, self.remaining_seconds
            return
        spec, system = self.model.spec, self.model.first_order
        written = (*system.lemmas, *(required_of_constants(spec, system) if spec else ()))
        yield written, INDUCTION, self._half_the_time()
        if self._known is None:
            others = (p for p in self.model.properties.values() if isinstance(p, Invariant))
            self._known = self._inductive(_distinct((*written, *others)))
        known = _distinct((*self._known, *self._confirmed))
        may_never_end = any(symbol.is_sparse for symbol in self.model.first_order.variables)
        yield known, INDUCTION, self._half_the_time() if may_never_end else self.remaining_seconds
        # A proposal that relied on a lemma which z3 cannot decide would fail too.
        usable = tuple(x for x in self.model.first_order.lemmas if x not in self._undecided)
        finder = LemmaFinder(
            replace(self.model.first_order, lemmas=usable), self.model.properties, self.model.spec
        )
        for lemmas in finder.proposals(claim, self.model.fixed, self.remaining_seconds):
            # z3 may never decide a proposal that fails only in large sizes.
            seconds = self.remaining_seconds() / 2
            if self.checking_seconds:
                seconds = max(seconds, min(ALLOWANCE, self.checking_seconds()))
            yield (*lemmas, *known), INFERENCE, countdown(seconds)

    def _half_the_time(self) -> Callable[[], float]:
        kept = self.remaining_seconds() / 2
        return lambda: self.remaining_seconds() - kept

    def _imply(self, lemmas: Sequence[Invariant], claim: Invariant) -> bool:
        if any(lemma.formula is claim.formula for lemma in lemmas):
            return True
        formulas = (not_(claim.formula), *(lemma.formula for lemma in lemmas))
        answer = self._solver.check(formulas, self.remaining_seconds() / 4, _IMPLICATION_ATTEMPTS)
        return isinstance(answer, Unsatisfiable)

    def _inductive(self, lemmas: Sequence[Invariant]) -> tuple[Invariant, ...]:
        """Houdini: drops lemmas until the rest is inductive."""
        system, solver = self.model.first_order, self._solver
        while True:
            failed = set[Invariant]()
            for lemma, goal in invariant_goals(system, lemmas):
                if lemma not in failed:
                    seconds = self.remaining_seconds() / 4
                    answer = solver.check(goal.formulas, seconds, _HOUDINI_ATTEMPTS)
                    failed |= set() if isinstance(answer, Unsatisfiable) else {lemma}
                    if isinstance(answer, Undecided) and not answer.sizes:
                        self._undecided += (lemma,)
            if failed.isdisjoint(lemmas):
                return tuple(lemmas)
            lemmas = [lemma for lemma in lemmas if lemma not in failed]

    @cached_property
    def _checker(self) -> AnySizeChecker:
        system, fixed = self.model.first_order, self.model.fixed
        return AnySizeChecker(system, fixed, suggested=self.suggested, adviser=self._adviser)

    @property
    def _solver(self) -> Solver:
        return Solver(self.model.first_order.sorts, self.model.fixed, self._adviser)

    @cached_property
    def _adviser(self) -> Adviser:
        return CoreFinder(self.model.first_order, self.model.fixed).core


def _distinct(lemmas: Iterable[Invariant]) -> list[Invariant]:
    return [*{lemma.formula: lemma for lemma in lemmas}.values()]
