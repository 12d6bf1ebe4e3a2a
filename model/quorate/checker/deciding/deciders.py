"""The interface through which a batch decides its queries, for a system of one size or of any.

`spec_deciders` extends both kinds for specs.
"""

import math
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property, partial
from pathlib import Path
from typing import Protocol, assert_never

from quorate.checker.claim import Expectation
from quorate.checker.deciding import strategies
from quorate.checker.deciding.accept import for_any_size
from quorate.checker.deciding.any_size import AnySizeModel, AnySizeProver
from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.clock import Clock
from quorate.checker.deciding.earlier import EarlierEvidence
from quorate.checker.deciding.portfolio import ChoosesEngines, Engines
from quorate.checker.deciding.trimming import trimmed
from quorate.checker.failures import what_and_where
from quorate.checker.model import Model
from quorate.checker.query import NeverHappens, Query, QueryKind
from quorate.checker.results import MODEL, MORE_TIME, TIMED_OUT, Result
from quorate.checker.specs.translations import TranslationCheck, Withdrawn
from quorate.errors import EvidenceError, FatalInputError, UnsupportedTermError
from quorate.evidence.obligation import Discharged
from quorate.spec.compiler import NotCompiled
from quorate.system import Property, Proved, Refuted, Sometimes, Unknown, Verdict
from quorate.system.first_order.terms import Invariant, StepInvariant
lazy from quorate.checker.deciding.certify import manifest_path, statement
lazy from quorate.checker.deciding.hints import Hint
lazy from quorate.checker.specs.explicit_batch import ExplicitBatch
lazy from quorate.evidence.certificates.making import any_size_certificate, certificate
lazy from quorate.evidence.translation.agreement import Disagreement

type Recall = Callable[[Checker, Property], Verdict]


@dataclass(frozen=True)
class BatchContext:
    """The arguments of `decide_batch`, and the state that its queries share."""

    model: Model
    queries: Sequence[Query]
    certify: bool
    engines: Engines
    discharged: Discharged
    hints: Path | None
    earlier: EarlierEvidence
    borrowing: Sequence[QueryKind]
    clock: Clock
    translations: TranslationCheck

    def hint(self, query: Query) -> Hint | None:
        return Hint(self.hints, query) if self.hints else None

    @cached_property
    def explicit_search(self) -> ExplicitBatch | None:
        """The search in CPython, if the queries are about a user's spec of one size."""
        return ExplicitBatch.of(
            self.model, self.queries, self.clock, self.translations, certify=self.certify
        )


class Decider(Protocol):
    """Decides the queries of a batch. There is one implementation for each kind of model."""

    def decide(self, query: Query) -> Result: ...


class SymbolicDecider(ABC):
    """Asks symbolic engines, and reports an exception in the result of its query."""

    def __init__(self, batch: BatchContext) -> None:
        self.batch = batch

    def decide(self, query: Query) -> Result:
        return self.within(query, math.inf)

    def within(self, query: Query, seconds: float) -> Result:
        clock = self.batch.clock
        try:
            with clock.turn(seconds):
                return self._result(query)
        except Disagreement as error:
            answer = Withdrawn(str(error), MODEL)
            return Result(query, answer, clock.elapsed(), {}, disagreement=answer.reason)
        except (Exception, SystemExit) as error:  # A claim file can raise anything.
            unknown = failure("the property could not be checked", error)
            return Result(query, unknown, clock.elapsed(), {})

    @abstractmethod
    def _result(self, query: Query) -> Result: ...


class SystemDecider(SymbolicDecider):
    """For a transition system of one size, such as a Windows model."""

    def __init__(self, model: Model, batch: BatchContext) -> None:
        super().__init__(batch)
        self.model, engines = model, batch.engines
        if isinstance(model, ChoosesEngines):
            engines = model.engines(engines)
        clock = batch.clock
        self.checker = Checker(
            model.system,
            clock.remaining,
            engines,
            batch.discharged,
            checking_seconds=clock.for_checking,
        )

    def _result(self, query: Query) -> Result:
        batch, checker = self.batch, self.checker
        asked = _asked(self.model, query)
        claim = asked.never if isinstance(asked, Sometimes) else asked
        verdict = self._recalled(query, claim)
        if verdict is None:
            verdict = self._from_engines(query, claim)
            batch.earlier.keep(query, checker.system, verdict)
            if hint := batch.hint(query):
                with suppress(UnsupportedTermError, ValueError):  # The model cannot be serialised.
                    hint.keep(checker, claim, verdict)

        # The strategy is not trusted to have had the proof checked.
        accept = checker.acceptor.by_invariant
        with checker.with_allowance():
            answer = accept(asked, verdict) if isinstance(verdict, Proved) else verdict
        if isinstance(answer, Unknown) and answer.engine != MODEL and batch.clock.remaining() <= 0:
            answer = Unknown(TIMED_OUT, answer.engine)
        files: Mapping[str, str] = {}
        is_certified = batch.certify and query.kind is not QueryKind.MUTANT
        if is_certified and isinstance(verdict, Proved) and not isinstance(answer, Unknown):
            try:
                about, path = statement(query), manifest_path(query)
                files = certificate(checker.stored, about, claim, verdict, path)
            except (Exception, SystemExit) as error:
                answer = failure("proved, but its certificate cannot be written", error)
        is_settled = isinstance(answer, NeverHappens | Refuted)
        situation = asked.name if isinstance(asked, Sometimes) and is_settled else ""
        return Result(query, answer, batch.clock.elapsed(), files, situation=situation)

    def _from_engines(self, query: Query, claim: Property) -> Verdict:
        path = query.claim.path if query.kind is QueryKind.COVER else query.claim.shown_along
        strategy = self._strategy(query)
        verdict = strategies.decide(self.checker, claim, query.claim.depth_bound, path, strategy)
        return self._as_shown(query, claim, verdict) if isinstance(verdict, Refuted) else verdict

    def _strategy(self, query: Query) -> strategies.Strategy:
        if query.kind is QueryKind.COVER:
            return strategies.REACH
        match query.expectation:
            case Expectation.HOLDS | Expectation.NEVER_HAPPENS:
                return strategies.PROVE
            case Expectation.OPEN:
                return strategies.FIND_OUT
            case Expectation.REFUTED:
                return strategies.REFUTE
            case _:
                assert_never(query.expectation)

    def _as_shown(self, query: Query, claim: Property, refuted: Refuted) -> Verdict:
        """Prepare an accepted counterexample for the report."""
        return trimmed(self.checker, query, claim, refuted)

    def _recalled(self, query: Query, claim: Property) -> Verdict | None:
        """Return the verdict of an earlier run or a similar system, if its evidence is valid."""
        batch = self.batch
        sources: list[Recall] = [hint.recall] if (hint := batch.hint(query)) else []
        if query.kind in batch.borrowing:
            sources.append(partial(batch.earlier.recall, query))
        for recall in sources:
            if verdict := _tried(batch.clock, partial(self._recalled_from, recall, query, claim)):
                return verdict
        return None

    def _recalled_from(self, recall: Recall, query: Query, claim: Property) -> Verdict:
        return recall(self.checker, claim)


class AnySizeDecider(SymbolicDecider):
    """For a first-order system, whose properties are proved for any size or stay UNKNOWN."""

    def __init__(self, model: AnySizeModel, batch: BatchContext) -> None:
        super().__init__(batch)
        clock, cores = batch.clock, batch.discharged.cores
        self.prover = AnySizeProver(
            model, clock.remaining, suggested=cores, checking_seconds=clock.for_checking
        )

    def _result(self, query: Query) -> Result:
        prover, clock, hint = self.prover, self.batch.clock, self.batch.hint(query)
        claim: object = query.claim.make_property(prover.model)
        if query.kind is QueryKind.COVER or not isinstance(claim, Invariant | StepInvariant):
            raise TypeError(
                "for any size, a claim is an Invariant or StepInvariant without a cover"
            )
        recalled = _tried(clock, partial(hint.recall_for_any_size, prover, claim)) if hint else None
        verdict = recalled or prover.prove(claim)
        if isinstance(verdict, Unknown):
            if clock.remaining() <= 0:
                verdict = Unknown(f"{verdict.reason}; {MORE_TIME}", verdict.engine)
            return Result(query, verdict, clock.elapsed(), {})
        proof, engine = verdict
        if hint:
            # Even a recalled proof may have needed new cores.
            hint.keep_for_any_size(prover, proof, engine)
        files: Mapping[str, str] = {}
        if self.batch.certify and query.kind is QueryKind.CLAIM:
            about, path = statement(query), manifest_path(query)
            files = any_size_certificate(prover.model.stored, about, claim, proof, path)
        return Result(query, for_any_size(proof, engine), clock.elapsed(), files)


def _tried[T](clock: Clock, recall: Callable[[], T]) -> T | None:
    """Give earlier evidence half the time, and return its verdict if the evidence is valid."""
    with clock.turn(clock.share(1 / 2)), suppress(EvidenceError):
        if not isinstance(outcome := recall(), Unknown):
            return outcome
    return None


def failure(what: str, error: BaseException) -> Unknown:
    """Return an answer that names the exception and the line that raised it."""
    if isinstance(error, FatalInputError):
        raise error
    if isinstance(error, NotCompiled):
        return Unknown(f"{error.place.relative()}: {error.reason}", MODEL)
    return Unknown(f"{what}: {what_and_where(error)}", MODEL)


def _asked(model: Model, query: Query) -> Property | Sometimes:
    """What is claimed, or the situation that a cover asks for. It is made only once, because that
    takes longer than some answers. Raises `TypeError` for the one in place of the other, which
    would mean the opposite."""
    if query.kind is QueryKind.COVER:
        cover = query.claim.cover(model)
        if not isinstance(cover, Sometimes):
            raise TypeError(f"make_cover must return a Sometimes, not {type(cover).__name__}")
        return cover
    claimed = query.claim.make_property(model)
    if not isinstance(claimed, Property):
        kinds = "an Always, EachStep, LeadsTo or Ceases"
        raise TypeError(f"make_property must return {kinds}, not {type(claimed).__name__}")
    return claimed
