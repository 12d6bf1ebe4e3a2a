"""Asks all queries about one system, one after the other, in this process."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from quorate.checker.deciding.any_size import AnySizeModel
from quorate.checker.deciding.clock import Clock
from quorate.checker.deciding.deciders import (
    AnySizeDecider,
    BatchContext,
    Decider,
    SystemDecider,
    failure,
)
from quorate.checker.deciding.earlier import EarlierEvidence
from quorate.checker.deciding.portfolio import Engines
from quorate.checker.deciding.spec_deciders import (
    AnySizeSpecDecider,
    CompiledSpecDecider,
    PythonSpecDecider,
)
from quorate.checker.query import LeftUndecided, Query, QueryKind
from quorate.checker.results import MODEL, Result
from quorate.checker.specs.files import SpecScenario
from quorate.checker.specs.model import SpecModel
from quorate.checker.specs.other_sizes import AnySizeSpecModel
from quorate.checker.specs.python_model import PythonModel
from quorate.checker.specs.time_shares import fails_spec
from quorate.checker.specs.translations import TranslationCheck
from quorate.evidence.obligation import Discharged
lazy from quorate.checker.specs.bounds import Bounds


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

    All queries must have the same scenario and the same broken rule, if any. Each may take its
    share of `seconds`. With `certify`, proofs come with their certificates. `built` is called when
    the system is complete, and during the comparison with CPython, which has its own limits.
    Obligations in `discharged` are not checked again, and new ones are added to it. The folder
    `hints` keeps evidence between runs. New evidence is added to `earlier`, from which the kinds
    of queries in `borrowing` borrow.

    Exceptions do not end the work. If building the model or making a claim fails, the answer is
    unknown, with the reason. Only `FatalInputError` is passed on.
    """
    first, clock = queries[0], Clock(seconds)
    translations = TranslationCheck(built, first.disagreement)
    try:
        batch = BatchContext(
            first.model(),
            queries,
            certify,
            engines or Engines(),
            discharged or Discharged(),
            hints,
            earlier or EarlierEvidence(),
            borrowing,
            clock,
            translations,
        )
        decider = _decider_for(batch)
    except (Exception, SystemExit) as error:  # A claim file can raise anything.
        refused = failure("the model could not be built", error)
        yield from (Result(query, refused, clock.elapsed(), {}) for query in queries)
        return
    built()
    bounds = _bounds_of(batch)
    has_failed = False
    for query in queries:
        clock.begin(query.share)
        if has_failed or query.follows_failure:
            clock.hurry()
        result = decider.decide(query)
        result = bounds.applied_to(result) if bounds else result
        has_failed |= fails_spec(result)
        if clock.is_hurried and result.is_undecided and result.answer.engine != MODEL:
            result = replace(result, answer=LeftUndecided(), induction=None)
        yield replace(
            result,
            seconds=clock.elapsed(),
            cpu_seconds=clock.used(),
            disagreement=translations.disagreement,
        )


def _decider_for(batch: BatchContext) -> Decider:
    match model := batch.model:
        case AnySizeSpecModel():
            return AnySizeSpecDecider(model, batch)
        case AnySizeModel():
            return AnySizeDecider(model, batch)
        case PythonModel():
            return PythonSpecDecider(batch)
        case SpecModel():
            return CompiledSpecDecider(model, batch)
        case _:
            return SystemDecider(model, batch)


def _bounds_of(batch: BatchContext) -> Bounds | None:
    """Return the bounds that limit the proofs of a user's spec, such as its network's capacity."""
    scenario = batch.queries[0].claim.scenario
    if not isinstance(scenario, SpecScenario):
        return None

    def decide(query: Query) -> Result:
        seconds = batch.clock.share(1 / 2)
        results = decide_batch([query], seconds, certify=False, built=batch.translations.on_work)
        return batch.translations.noted(next(results))

    return Bounds(scenario, batch.queries, batch.explicit_search, decide, batch.clock)
