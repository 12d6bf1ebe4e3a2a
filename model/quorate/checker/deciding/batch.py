"""Asks all queries about one system, one after the other, in this process."""

import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cache, partial
from pathlib import Path
from typing import TypeVar, assert_never

from quorate.checker.claim import Expectation
from quorate.checker.deciding.accept import for_any_size
from quorate.checker.deciding.any_size import AnySizeModel, AnySizeProver
from quorate.checker.deciding.certify import manifest_path, statement
from quorate.checker.deciding.configured_start import from_configured_start
from quorate.checker.deciding.decide import Checker
from quorate.checker.deciding.earlier import EarlierEvidence
from quorate.checker.deciding.hints import Hint
from quorate.checker.deciding.portfolio import ChoosesEngines, Engines
from quorate.checker.deciding.trimming import trimmed
from quorate.checker.failures import attempted, what_and_where
from quorate.checker.model import Model
from quorate.checker.query import NeverHappens, Query, QueryKind
from quorate.checker.results import MODEL, MORE_TIME, TIMED_OUT, Result
from quorate.checker.specs.bounds import Bounds
from quorate.checker.specs.explicit_batch import ExplicitBatch
from quorate.checker.specs.files import SpecScenario
from quorate.checker.specs.model import SpecModel
from quorate.checker.specs.other_sizes import AnySizeSpecModel
from quorate.checker.specs.python_model import PythonModel
from quorate.checker.specs.size_search import SizeSearch
from quorate.checker.specs.translations import TranslationCheck, Withdrawn
from quorate.checker.specs.ungrounded_batch import UngroundedBatch
from quorate.engines import random_walks
from quorate.errors import EvidenceError, FatalInputError
from quorate.evidence.certificates.making import any_size_certificate, certificate
from quorate.evidence.obligation import Discharged
from quorate.evidence.replay import replay_refutation
from quorate.evidence.translation.agreement import Disagreement
from quorate.spec.compiler import NotCompiled
from quorate.system import Always, EachStep, Property, Proved, Refuted, Sometimes, Unknown, Verdict
from quorate.system.first_order.terms import Invariant, StepInvariant

_T = TypeVar("_T")
_NOT_CHECKED = "the property could not be checked"


@dataclass
class Clock:
    """Counts the CPU seconds that a query may still take, and the wall time that it has taken."""

    seconds: float
    started: float = field(default_factory=time.monotonic)
    started_on_cpu: float = field(default_factory=time.process_time)
    begins: Callable[[], object] = lambda: None

    def restart(self) -> None:
        self.started, self.started_on_cpu = time.monotonic(), time.process_time()

    def elapsed(self) -> float:
        return time.monotonic() - self.started

    def remaining(self) -> float:
        return self.seconds - (time.process_time() - self.started_on_cpu)

    def tried(self, shortcut: Callable[[], _T]) -> _T | None:
        """Give a shortcut half the time. If it fails, return None and grant the full time again."""
        self.seconds /= 2
        try:
            with suppress(Exception):
                if not isinstance(outcome := shortcut(), Unknown):
                    return outcome
        finally:
            self.seconds *= 2
        self.started_on_cpu = time.process_time()
        self.begins()
        return None


def decide_batch(
    queries: Sequence[Query],
    seconds: float,
    *,
    certify: bool,
    engines: Engines | None = None,
    discharged: Discharged | None = None,
    built: Callable[[], object] = lambda: None,
    hints: Path | None = None,
    earlier: EarlierEvidence | None = None,
    borrowing: Sequence[QueryKind] = (),
) -> Iterator[Result]:
    """The results, in order.

    All queries must have the same scenario and the same broken rule, if any. Each may take
    `seconds`. With `certify`, proofs come with their certificates. `built` is called when the
    system is complete, and again whenever the time begins anew. Obligations in `discharged` are not
    checked again, and new ones are added to it. The folder `hints` keeps evidence between runs.
    New evidence is added to `earlier`, from which the kinds of queries in `borrowing` borrow.

    Exceptions do not end the work. If building the model or making a claim fails, the answer is
    unknown, with the reason. Only `FatalInputError` is passed on.
    """
    clock, discharged = Clock(seconds, begins=built), discharged or Discharged()
    earlier = earlier or EarlierEvidence()
    try:
        model = queries[0].model()
        engines = engines or Engines()
        if isinstance(model, ChoosesEngines):
            engines = model.engines(engines)
        checker = None
        if not isinstance(model, AnySizeModel | PythonModel):
            checker = Checker(model.system, clock.remaining, engines, discharged)
    except (Exception, SystemExit) as error:
        refused = _unknown("the model could not be built", error)
        yield from (Result(query, refused, clock.elapsed(), {}) for query in queries)
        return
    built()
    translations = TranslationCheck(built, queries[0].disagreement)
    explicit = ExplicitBatch.of(model, queries, seconds, built, translations, certify=certify)

    def decide_other(query: Query) -> Result:
        return translations.noted(next(decide_batch([query], seconds, certify=False, built=built)))

    prover_of = cache(
        partial(AnySizeProver, remaining_seconds=clock.remaining, suggested=discharged.cores)
    )

    def prove_in(query: Query, first_order: AnySizeModel, limit: float) -> Result:
        clock.seconds = limit
        hint = Hint(hints, query) if hints else None
        result = _for_any_size(prover_of(first_order), query, clock, hint, certify=certify)
        return translations.applied_to(result, first_order)

    bounds = sizes = ungrounded = None
    if isinstance(model, AnySizeSpecModel):
        sizes = SizeSearch(model, queries, seconds, built)
    if isinstance(scenario := queries[0].claim.scenario, SpecScenario):
        bounds = Bounds(scenario, queries, explicit, decide_other, seconds, built)
        hinted = [query for query in queries if hints and Hint(hints, query).exists]
        if explicit:
            ungrounded = UngroundedBatch(scenario, explicit, prove_in, hinted=hinted)
    for query in queries:
        hint = Hint(hints, query) if hints else None
        if isinstance(model, AnySizeModel):
            prove = partial(prove_in, query, model, seconds)
            result = sizes.decide(query, prove) if sizes else prove()
        elif checker is None:
            assert ungrounded is not None
            result = ungrounded.decide(query)
        else:
            symbolic = partial(
                _symbolic,
                checker,
                model,
                query,
                clock,
                hint=hint,
                earlier=earlier,
                may_borrow=query.kind in borrowing,
                certify=certify,
            )
            if explicit:
                result = explicit.decide(query, symbolic)
            else:
                result = translations.applied_to(symbolic(seconds), model)
        result = bounds.applied_to(result) if bounds else result
        yield replace(result, disagreement=translations.disagreement)


def _symbolic(
    checker: Checker,
    model: Model,
    query: Query,
    clock: Clock,
    seconds: float,
    *,
    hint: Hint | None,
    earlier: EarlierEvidence,
    may_borrow: bool,
    certify: bool,
) -> Result:
    clock.seconds = seconds
    clock.restart()
    files: Mapping[str, str] = {}
    try:
        asked = _asked(model, query)
        claim = asked.never if isinstance(asked, Sometimes) else asked
        recall = partial(_recalled, checker, model, query, claim)
        recalled = clock.tried(partial(recall, hint.recall)) if hint else None
        if may_borrow and not recalled:
            recalled = clock.tried(partial(recall, partial(earlier.recall, query)))
        if recalled:
            verdict = recalled
        elif not isinstance(model, SpecModel):
            verdict = trimmed(checker, query, claim, _verdict(checker, query, asked))
        elif isinstance(asked, Sometimes):
            verdict = checker.reach(asked, query.claim.path, query.claim.depth_bound, walk=True)
        else:
            verdict = _spec_verdict(checker, model, query, asked, is_shown=not may_borrow)
        if not recalled:
            earlier.keep(query, checker.system, verdict)
            if hint:
                attempted(hint.keep, checker, claim, verdict)
        accept = checker.acceptor.by_invariant
        answer = accept(asked, verdict) if isinstance(verdict, Proved) else verdict
    except Disagreement as error:
        answer = Withdrawn(str(error), MODEL)
        return Result(query, answer, clock.elapsed(), {}, disagreement=answer.reason)
    except (Exception, SystemExit) as error:
        return Result(query, _unknown(_NOT_CHECKED, error), clock.elapsed(), {})
    if isinstance(answer, Unknown) and answer.engine != MODEL and clock.remaining() <= 0:
        answer = Unknown(TIMED_OUT, answer.engine)
    is_certified = certify and query.kind is not QueryKind.MUTANT
    if is_certified and isinstance(verdict, Proved) and not isinstance(answer, Unknown):
        try:
            about, path = statement(query), manifest_path(query)
            files = certificate(checker.stored, about, claim, verdict, path)
        except (Exception, SystemExit) as error:
            answer = _unknown("proved, but its certificate cannot be written", error)
    is_settled_cover = isinstance(asked, Sometimes) and isinstance(answer, NeverHappens | Refuted)
    situation = asked.name if is_settled_cover else ""
    return Result(query, answer, clock.elapsed(), files, situation=situation)


def _recalled(
    checker: Checker,
    model: Model,
    query: Query,
    claim: Property,
    recall: Callable[[Checker, Property], Verdict],
) -> Verdict:
    verdict = recall(checker, claim)
    is_cover = query.kind is QueryKind.COVER
    if isinstance(verdict, Refuted) and isinstance(model, SpecModel) and not is_cover:
        model.confirm(verdict.trace, claim)
    return verdict


def _for_any_size(
    prover: AnySizeProver, query: Query, clock: Clock, hint: Hint | None, *, certify: bool
) -> Result:
    clock.restart()
    try:
        claim: object = query.claim.make_property(prover.model)
        if query.kind is QueryKind.COVER or not isinstance(claim, Invariant | StepInvariant):
            raise TypeError(
                "for any size, a claim is an Invariant or StepInvariant without a cover"
            )
        recalled = clock.tried(partial(hint.recall_for_any_size, prover, claim)) if hint else None
        verdict = recalled or prover.prove(claim)
        if isinstance(verdict, Unknown):
            if clock.remaining() <= 0:
                verdict = Unknown(f"{verdict.reason}; {MORE_TIME}", verdict.engine)
            return Result(query, verdict, clock.elapsed(), {})
        proof, engine = verdict
        if hint:
            # Even a recalled proof may have needed new cores.
            attempted(hint.keep_for_any_size, prover, proof, engine)
        files: Mapping[str, str] = {}
        if certify and query.kind is QueryKind.CLAIM:
            about, path = statement(query), manifest_path(query)
            files = any_size_certificate(prover.model.stored, about, claim, proof, path)
    except (Exception, SystemExit) as error:
        return Result(query, _unknown(_NOT_CHECKED, error), clock.elapsed(), {})
    return Result(query, for_any_size(proof, engine), clock.elapsed(), files)


def _unknown(what: str, error: BaseException) -> Unknown:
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


def _verdict(checker: Checker, query: Query, asked: Property | Sometimes) -> Verdict:
    claim = query.claim
    if isinstance(asked, Sometimes):
        return checker.reach(asked, claim.path, claim.depth_bound)
    match query.expectation:
        case Expectation.REFUTED:
            return checker.refute(asked, claim.depth_bound, claim.shown_along)
        case Expectation.OPEN:
            return checker.find_out(asked, claim.depth_bound, claim.shown_along)
        case Expectation.HOLDS | Expectation.NEVER_HAPPENS:
            return checker.decide(asked, claim.depth_bound, claim.shown_along)
        case _:
            assert_never(query.expectation)


def _spec_verdict(
    checker: Checker, model: SpecModel, query: Query, asked: Property, *, is_shown: bool
) -> Verdict:
    """Decides a query about a spec. Whatever is expected, the engines without a bound are asked
    early: no author has chosen a depth. A run counts only if CPython agrees."""
    claim, system, walk = query.claim, checker.system, None
    if claim.is_sometimes and isinstance(asked, Always | EachStep):
        walk = random_walks.search(system, asked, model.start, checker.remaining_seconds)
    expects_run = claim.is_sometimes or query.expectation is Expectation.REFUTED
    verdict = walk or checker.decide(
        asked, claim.depth_bound, claim.shown_along, search_first=expects_run
    )
    if isinstance(verdict, Refuted):
        if is_shown and query.kind is QueryKind.CLAIM:
            verdict = from_configured_start(checker, model, asked, verdict, claim.depth_bound)
        try:
            if walk is not None:
                replay_refutation(system, walk.trace, asked)
            model.confirm(verdict.trace, asked)
        except Disagreement:
            raise
        except EvidenceError as error:
            return Unknown(str(error), MODEL)
    return verdict
