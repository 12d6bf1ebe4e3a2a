"""Adds to a review what is known of Windows: its questions, drawings, and tables of faults."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cached_property, partial
from typing import Any

from quorate.checker.failures import Failed, attempted
from quorate.checker.layout import ClusterState
from quorate.checker.results import Result, Run
from quorate.families.windows.availability.figures import Figures, Reliability, open_takeovers
from quorate.families.windows.config import Group
from quorate.families.windows.groups.explanation.explanation import Explanation as GroupsExplanation
from quorate.families.windows.groups.picture.dependency_graph import dependency_graph
from quorate.families.windows.groups.picture.diagram import picture
from quorate.families.windows.membership.explanation.entries import Entry
from quorate.families.windows.membership.explanation.explanation import (
    Explanation as MembershipExplanation,
)
from quorate.families.windows.membership.explanation.steps import explain
from quorate.families.windows.membership.explanation.vote_text import arithmetic
from quorate.families.windows.membership.picture.diagram import diagram
from quorate.families.windows.membership.picture.site_plan import site_plan
from quorate.families.windows.membership.simulation.fault_simulator import Impact
from quorate.families.windows.readers import Imported
from quorate.families.windows.readers.unnamed_sites import SitesNotChecked
from quorate.families.windows.recovery.explanation import Run as RecoveryRun
from quorate.families.windows.recovery.losses import Losses
from quorate.families.windows.review.answers import of_faults, of_two_owners, of_uncovered_roles
from quorate.families.windows.review.availability import chart, of_risks, why_not_counted
from quorate.families.windows.review.configuration import (
    GROUPS,
    MEMBERSHIP,
    configuration,
    simplifications,
)
from quorate.families.windows.review.layout import states_of
from quorate.families.windows.review.matrix import Matrix
from quorate.families.windows.review.placements import Placement, placements
from quorate.families.windows.review.recovery import DataSection
from quorate.families.windows.review.survival import Survival, survival
from quorate.families.windows.review.timing import timing_of
from quorate.report.faults import Faults
from quorate.report.html.answers import Answer
from quorate.report.html.pages import Picture, render
from quorate.report.html.review import ReviewBuilder, Section, Simplification, StepDetail
from quorate.report.text.table import Table
from quorate.text import number_of, written

_FORCED = "no-split-brain-if-forced"

MOST_DEPENDENCIES = 50
"""If there are more groups than this, only the dependencies of the first ones are drawn."""


class WindowsReview(ReviewBuilder):
    @property
    def imported(self) -> Imported:
        imported: Imported = self.checked.loaded.config
        return imported

    def answers(self) -> Mapping[str, Callable[[], Iterable[Answer]]]:
        results = self.results
        return {
            "what stops the cluster": partial(of_faults, self._matrix, self._sites_not_checked),
            "whether a role can have two owners": partial(of_two_owners, results, self.anchor),
            "the roles that no property covers": partial(of_uncovered_roles, self.imported.cluster),
            "whether a failure domain stops the cluster": lambda: (
                [of_risks(self._figures, self._reliability.risks, results)]
                if self._reliability and self.imported.exposure.risks
                else []
            ),
        }

    def states(self, run: Run) -> Sequence[ClusterState]:
        return states_of(run.explanation, self.imported.cluster.groups)

    def timing(self, config: Imported, pairs: Sequence[Faults]) -> Mapping[Faults, str]:
        if not (pairs and (survived := self._survival)):
            return {}
        if config is not self.imported:
            survived = survival(config.cluster, config.exposure, self.seconds)
        return {pair: timing_of(survived, pair) for pair in pairs}

    def plan(self) -> Picture | None:
        if not self.imported.is_witness_known:
            return None
        plan = site_plan(self.imported.cluster)
        return self.draw(plan.source, plan.description)

    def configuration(self) -> Iterable[Table]:
        return configuration(self.imported.cluster, is_witness_known=self.imported.is_witness_known)

    def drawings(self) -> Iterator[tuple[str, Picture]]:
        for group in self.imported.cluster.groups[:MOST_DEPENDENCIES]:
            if picture := self.draw(partial(dependency_graph, group), _dependencies(group)):
                yield f"What the resources of {group.name} depend on", picture

    def sections(self) -> Iterable[Section]:
        cluster = self.imported.cluster
        moves = self.parts.listed(
            "the failover targets", partial(placements, cluster, self.results)
        )
        data = self.parts.listed("what happens to the data", self._data.sections)
        return (*data, *sections(self._matrix, moves, self._reliability, self._not_counted))

    def simplifications(self) -> Iterator[Simplification]:
        pages = (MEMBERSHIP, GROUPS) if self.imported.cluster.groups else (MEMBERSHIP,)
        for page in pages:
            items = attempted(simplifications, page)
            if not isinstance(items, Failed):
                yield from items

    def not_examined(self) -> Iterator[str]:
        if self._figures.why_unknown is not None:
            yield f"what the cluster survives: {self._figures.why_unknown}"

    def is_prominent(self, result: Result) -> bool:
        return super().is_prominent(result) or result.claim.name == _FORCED

    def more_runs(self) -> Sequence[Result]:
        """The runs that stop the cluster."""
        return [*self._survival.runs.values()] if self._survival else []

    def step_details(self, run: Run) -> Sequence[StepDetail]:
        return step_details(run.explanation)

    def json_keys(self) -> Mapping[str, Any]:
        figures = {} if self._not_counted else {"reliability": self._figures.data()}
        advice = [repair.to_json() for repair in self.advice.repairs]
        losses = {"data_loss": self._data.to_json()} if self._data.losses.stores else {}
        return {**figures, **losses, "advice": advice}

    @cached_property
    def _data(self) -> DataSection:
        return DataSection(Losses(self.checked.loaded), self.results)

    @cached_property
    def _survival(self) -> Survival | None:
        """The survival analysis, or None if an unmodelled setting affects it."""
        imported = self.imported
        if self._figures.why_unknown is not None:
            return None
        takeovers = open_takeovers(imported)
        make = partial(survival, imported.cluster, imported.exposure, self.seconds, takeovers)
        return self.parts.made("what the cluster survives", make, None)

    @cached_property
    def _matrix(self) -> Matrix | None:
        def make() -> Matrix | None:
            survived = self._survival
            return survived.matrix(lambda run: self.anchor(run) or "") if survived else None

        return self.parts.made("the table of faults", make, None)

    @cached_property
    def _figures(self) -> Figures:
        return Figures(self.imported, self.checked.loaded)

    @cached_property
    def _not_counted(self) -> str:
        return why_not_counted(self._figures) or ""

    @cached_property
    def _reliability(self) -> Reliability | None:
        def make() -> Reliability | None:
            if self._not_counted:
                return None
            return self._figures.text(chart(self._figures, self.render))

        return self.parts.made("the cluster's availability", make, None)

    @property
    def _sites_not_checked(self) -> str:
        """Why the loss of a site was not checked; empty if it was, or if there is one site."""
        return next((n.reason for n in self.imported.notes if isinstance(n, SitesNotChecked)), "")


def sections(
    matrix: Matrix | None,
    placements: Sequence[Placement],
    reliability: Reliability | None,
    not_counted: str,
) -> Iterator[Section]:
    """The sections of the review. Without `reliability`, `not_counted` says why there is none."""
    fill = partial(render, __package__, reliability=reliability, not_counted=not_counted)
    if matrix is not None:
        html = fill("matrix.html.j2", matrix=matrix, placements=placements, Impact=Impact)
        yield Section("matrix", "Fault tolerance", html)
    if reliability is not None:
        yield Section("fault-sets", "Minimal cut sets", fill("fault_sets.html.j2"))
    if reliability is not None or not_counted:
        yield Section("availability", "Availability", fill("availability.html.j2"))


def step_details(explanation: object) -> Sequence[StepDetail]:
    """The part of the picture that belongs to each step, and the votes that were counted in it."""
    match explanation:
        case MembershipExplanation():
            tables = [_votes(explanation, entry) for entry in explain(explanation)]
            cutouts = diagram(explanation).cutouts
            return [StepDetail(*pair) for pair in zip(tables, cutouts, strict=True)]
        case RecoveryRun():
            return [StepDetail(None, cutout) for cutout in explanation.drawing().cutouts]
        case GroupsExplanation() if explanation.steps:
            return [StepDetail(None, cutout) for cutout in picture(explanation).cutouts]
        case _:
            return ()


def _votes(explanation: MembershipExplanation, entry: Entry) -> Table | None:
    """The votes of each set of nodes that ran or stopped together."""
    rows = tuple(
        (
            explanation.names.listed(part.members),
            arithmetic(part.tally),
            number_of(part.tally.needed, "vote"),
            part.status.value,
        )
        for part in entry.parts
    )
    return Table("", ("nodes", "have", "need", "so it"), rows) if rows else None


def _dependencies(group: Group) -> str:
    """The dependencies of a group in words."""
    needs = [
        f"{written(resource.name)} depends on {written(str(resource.depends_on))}"
        for resource in group.resources
        if resource.depends_on.clauses
    ]
    return "; ".join(needs) or f"no resource of {written(group.name)} depends on another"
