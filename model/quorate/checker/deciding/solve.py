"""Sends the queries of a selection to the workers, except those that other answers settle."""

import enum
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, fields, replace
from typing import Any, Self

from quorate.checker.acceptances import with_accepted_faults
from quorate.checker.deciding.accept import by_generalisation
from quorate.checker.deciding.completion import explained
from quorate.checker.deciding.shared_answers import SharedAnswers
from quorate.checker.parallel.executor import ChosenQueries, JoinedQueries
from quorate.checker.parallel.run import Limits, run
from quorate.checker.progress import Progress
from quorate.checker.query import Query
from quorate.checker.results import Result
from quorate.checker.selection import Selection
from quorate.checker.specs.time_shares import fails_spec, with_shares
from quorate.checker.specs.translations import left_for_search


class _Wave(enum.IntEnum):
    """When a query is asked. The answers of an earlier wave may make it unnecessary."""

    AT_ONCE = enum.auto()
    UNLESS_SMALLER_IS_REFUTED = enum.auto()
    UNLESS_GENERAL_IS_PROVED = enum.auto()


def _wave_of(query: Query, *, certify: bool) -> _Wave:
    """Return the query's wave. A certificate needs a proof of the claim itself."""
    smaller, general = query.claim.unless_refuted, query.claim.follows_from
    if general is not None and not certify and general.unless_refuted != query.claim:
        return _Wave.UNLESS_GENERAL_IS_PROVED
    return _Wave.AT_ONCE if smaller is None else _Wave.UNLESS_SMALLER_IS_REFUTED


def solve(
    selection: Selection,
    limits: Limits,
    progress: Progress | None = None,
    *,
    certify: bool = False,
    explain: bool = False,
    shared: SharedAnswers | None = None,
) -> list[Result]:
    """The results of the selection, in order. With `certify`, proofs have their certificates. With
    `explain`, the causes of counterexamples are searched while the workers go on. What is
    `shared` already is not asked again, and new answers are added there."""
    return solve_together(
        [selection], limits, progress, certify=certify, explain=explain, shared=shared
    )[0]


def solve_together(
    selections: Sequence[Selection],
    limits: Limits,
    progress: Progress | None = None,
    *,
    certify: bool = False,
    explain: bool = False,
    shared: SharedAnswers | None = None,
) -> list[list[Result]]:
    """Solves all selections as `solve` does, with shared workers that reuse their proofs."""
    source = JoinedQueries(tuple(selections))
    progress, queries = progress or Progress(), source.queries()
    progress.total += len(queries)
    answered: list[Result] = []

    def ask_workers(places: Sequence[int], later: Iterable[Query]) -> None:
        asked = [queries[place] for place in places]
        chosen = with_shares(asked, answered, later, limits.seconds)
        arriving = run(
            chosen,
            limits,
            certify=certify,
            source=_Revised.of(source, places, chosen),
            watch=progress.waiting,
            engines=progress.running,
            shared=shared,
        )
        for result in explained(arriving) if explain else arriving:
            answered.append(result)
            progress.done += 1
            if fails_spec(result):
                progress.refuted(result.query)

    waves = defaultdict[_Wave, dict[int, Query]](dict)
    for place, query in enumerate(queries):
        waves[_wave_of(query, certify=certify)][place] = query
    with progress.doing():
        for wave in sorted(waves):
            refuted = {result.claim for result in answered if result.counterexample is not None}
            answers = {result.claim: result.answer for result in answered if result.is_claim}
            may_follow = wave is _Wave.UNLESS_GENERAL_IS_PROVED
            places = []
            for place, query in waves[wave].items():
                if query.claim.unless_refuted in refuted:
                    progress.total -= 1
                elif may_follow and (proof := by_generalisation(query, answers)):
                    answered.append(Result(query, proof, 0.0, {}))
                    progress.done += 1
                else:
                    places.append(place)
            if places:
                later = (query for own in waves if own > wave for query in waves[own].values())
                ask_workers(places, later)
        answered = _searched_again(source, answered, limits, progress)
    completed = ((selection, selection.completed(answered)) for selection in selections)
    return [
        with_accepted_faults(selection, results, limits) if selection.by_user else results
        for selection, results in completed
    ]


@dataclass(frozen=True)
class _Revised:
    """Some queries of a source, each with what the earlier answers have added to it."""

    chosen: ChosenQueries
    additions: tuple[Mapping[str, Any], ...]

    @classmethod
    def of(cls, source: JoinedQueries, places: Sequence[int], queries: Sequence[Query]) -> Self:
        chosen = ChosenQueries(source, tuple(places), tuple(query.title for query in queries))
        names = [field.name for field in fields(Query) if not field.compare]
        return cls(chosen, tuple({name: getattr(q, name) for name in names} for q in queries))

    def queries(self) -> Sequence[Query]:
        pairs = zip(self.chosen.queries(), self.additions, strict=True)
        return [replace(query, **additions) for query, additions in pairs]


def _searched_again(
    source: JoinedQueries, results: list[Result], limits: Limits, progress: Progress
) -> list[Result]:
    """Let the explicit search replace the proofs that a disagreement withdraws."""
    if not (left := left_for_search(results)):
        return results
    asked = {place: query for place, query in enumerate(source.queries()) if query in left}
    queries = [replace(query, disagreement=left[query]) for query in asked.values()]
    again = _Revised.of(source, [*asked], queries)
    searched = run(queries, limits, certify=False, source=again, watch=progress.waiting)
    return [*(result for result in results if result.query not in left), *searched]
