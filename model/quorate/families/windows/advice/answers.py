"""Collects results about a cluster and its changed versions."""

from collections.abc import Callable, Iterable, Sequence
from contextlib import closing
from dataclasses import dataclass, field, replace
from functools import cached_property
from time import monotonic

from quorate.checker.budget import Budget
from quorate.checker.claim import Claim, Expectation
from quorate.checker.cross_check import Contradicted
from quorate.checker.deciding.shared_answers import in_any_names
from quorate.checker.family import Family
from quorate.checker.parallel.run import Limits, run
from quorate.checker.progress import Progress
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.checker.results import Result
from quorate.checker.selection import Selection
from quorate.families.windows.advice.separation import with_moves_made
from quorate.families.windows.config import Cluster, exposure_after, is_moved
from quorate.families.windows.readers import Imported
from quorate.families.windows.readers.hosted_witness import is_on_what_runs
from quorate.families.windows.symmetry import refined, refining
from quorate.families.windows.topics import with_topics
from quorate.families.windows.unmodelled import applicable_claims
from quorate.system import Refuted


@dataclass(frozen=True)
class KnownAnswers:
    """A cache of results across clusters. A query is not asked again under other names, nor if the
    answer to another query settles it."""

    _known: dict[object, Result] = field(default_factory=dict, compare=False, repr=False)

    def learn(self, results: Iterable[Result]) -> None:
        """Remembers the results."""
        for result in results:
            self._known.setdefault(in_any_names(result.query), result)

    def of(self, query: Query) -> Result | None:
        """What is known about the query. None if neither the query itself was asked, nor the
        same one in other names, nor one that settles it."""
        result = self._known.get(in_any_names(query)) or self._implied(query)
        return None if result is None else result.answering(query)

    def to_ask(self, queries: Iterable[Query]) -> Sequence[Query]:
        """The queries without an answer, each once. If another one of them may settle a query,
        that query is left for later."""
        open_ = {in_any_names(query): query for query in queries if self.of(query) is None}
        return [query for query in open_.values() if _implying(query) not in open_]

    def _implied(self, query: Query) -> Result | None:
        result = self._known.get(_implying(query))
        return result if result is not None and _is_of_all_runs(result) else None


def _implying(query: Query) -> object:
    """A query that settles this one if it has the answer that one hopes for; None if there is
    none.

    If no run of a cluster breaks a claim, then no run of a refinement of that cluster does. If a
    run of the refinement reaches a cover, then a run of the original does too.
    """
    match query.kind:
        case QueryKind.CLAIM:
            other = refined(query.claim)
        case QueryKind.COVER:
            other = refining(query.claim)
        case QueryKind.MUTANT:
            other = None
    return None if other is None else in_any_names(Query(other, query.kind))


def _is_of_all_runs(result: Result) -> bool:
    """Whether the claim is proved, or the cover is reached."""
    expected = {QueryKind.CLAIM: ProofFound, QueryKind.COVER: Refuted}
    return isinstance(result.answer, expected.get(result.query.kind, ()))


LEAST_SECONDS = 0.1
"""The minimal time for a query."""


class BudgetSpentError(Exception):
    """Raised when the search has reached its limit, so that nothing more is asked."""


@dataclass(frozen=True)
class _Part(Selection):
    """The claims of `applicable_claims` with these arguments, and those required by name."""

    about: str | None = None
    original: Cluster | None = None

    def claims(self) -> Sequence[Claim]:
        claims = applicable_claims(self.config, self.about, self.original)
        usual = {claim.title: claim for claim in with_topics(self.config.cluster, claims)}
        required = {c.title: c for c in self.required_claims() if self.about in {None, c.about}}
        return [*(usual | required).values()]


@dataclass
class ClusterAnswers:
    """The results for a cluster and its changed versions, computed on demand. `imported` is the
    original cluster. `known` are the results about it so far. Once the `budget` is spent, every
    method that would have to ask a query raises `BudgetSpentError`."""

    family: Family[Imported]
    imported: Imported
    limits: Limits
    known: Sequence[Result] | None = None
    budget: Budget = field(default_factory=Budget)
    progress: Progress = field(default_factory=Progress)
    _answers: KnownAnswers = field(default_factory=KnownAnswers)
    _selections: dict[tuple[Cluster, str | None], Selection] = field(default_factory=dict)

    def __post_init__(self) -> None:
        # An unmodelled setting or an outage of this cluster may be missing in a changed one.
        modelled = (result for result in self.known or () if result.is_modelled)
        self._answers.learn(r for r in modelled if not isinstance(r.answer, Contradicted))

    def promised(self, cluster: Cluster, about: str | None = None) -> Sequence[Result]:
        """The results for what the file promises, of the original cluster or of this one. With
        `about`, only for this group, or for no group if the name is empty."""
        return self.results(cluster, about, self._is_promised)

    def results(
        self, cluster: Cluster, about: str | None, is_wanted: Callable[[Query], bool]
    ) -> Sequence[Result]:
        selection = self.selection(cluster, about)
        queries = list(filter(is_wanted, selection.queries()))
        self.ask(queries)
        answered = [known for query in queries if (known := self._answers.of(query)) is not None]
        return [result for result in selection.completed(answered) if is_wanted(result.query)]

    def selection(self, cluster: Cluster, about: str | None = None) -> Selection:
        if (cluster, about) not in self._selections:
            changed, original = changed_to(self.imported, cluster), self.imported.cluster
            part = _Part(self.family, changed, about=about, original=original)
            self._selections[cluster, about] = part
        return self._selections[cluster, about]

    def _is_promised(self, query: Query) -> bool:
        """Whether the query is a requirement, or a side condition of one."""
        claim = query.claim
        if claim.title in self._optional:
            return False
        if claim.expectation is Expectation.OPEN:
            return claim.title in self._needed
        return claim.expectation is not Expectation.REFUTED

    @cached_property
    def _optional(self) -> set[str]:
        """The claims that a plain `check` leaves out. Those that a change adds are asked."""
        every = self.selection(self.imported.cluster)
        plain = {query.claim.title for query in replace(every, plain=True).queries()}
        return {query.claim.title for query in every.queries()} - plain

    @cached_property
    def _needed(self) -> set[str]:
        claims = [query.claim for query in self.selection(self.imported.cluster).queries()]
        promised = [claim for claim in claims if claim.expectation is Expectation.HOLDS]
        conditions = {claim.provided.decided_by for claim in promised if claim.provided}
        return conditions | {claim.title for claim in promised}

    def ask(self, queries: Sequence[Query]) -> None:
        """Finds the missing answers."""
        while wanted := self._answers.to_ask(queries):
            if self.budget.is_spent:
                raise BudgetSpentError
            left = max(self.budget.until - monotonic(), LEAST_SECONDS)
            limits = replace(self.limits, seconds=min(self.limits.seconds, left))
            self.progress.total += len(wanted)
            self.progress.waiting(wanted)
            with closing(
                run(wanted, limits, certify=False, watch=self.progress.waiting)
            ) as results:
                for result in results:
                    if monotonic() > self.budget.until:
                        raise BudgetSpentError
                    self.progress.done += 1
                    self.budget.charge([result])
                    self._answers.learn([result])


def changed_to(imported: Imported, cluster: Cluster) -> Imported:
    """The same import with a changed cluster. A new witness is outside the risks of the old one,
    and not on what the cluster runs."""
    if cluster == imported.cluster:
        return imported
    cluster, exposure = with_moves_made(cluster, imported.exposure)
    exposure = exposure_after(exposure, imported.cluster, cluster)
    is_new = is_moved(imported.cluster.witness, cluster.witness)
    return replace(
        imported,
        cluster=cluster,
        exposure=exposure,
        requirements=replace(imported.requirements, exposure=exposure),
        unmodelled=tuple(
            row for row in imported.unmodelled if not (is_new and is_on_what_runs(row))
        ),
    )
