"""What the cluster survives, for the page of a review: each incident alone and each pair, with a
run for everything that may stop it."""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import product
from time import process_time

from quorate.checker.query import Query, QueryKind
from quorate.checker.results import Result
from quorate.families.windows.availability.text import may_lose_storage
from quorate.families.windows.config import Cluster, Exposure
from quorate.families.windows.membership.claims.claimed_cluster import what_is_lost
from quorate.families.windows.membership.claims.impact_analysis import (
    ImpactAnalysis,
    Incidents,
    analyse_impact,
    runs_on,
)
from quorate.families.windows.membership.simulation.fault_simulator import FaultSimulator, Impact
from quorate.families.windows.membership.simulation.incidents import (
    Incident,
    NetworkInTwo,
    NodeFault,
    OneConnection,
    OneNode,
    SharedRisk,
    SiteCutOff,
    SiteLost,
    SitesApart,
    WitnessLost,
    affected_nodes,
    among,
    in_words,
    one_of,
)
from quorate.families.windows.membership.simulation.node_symmetry import Lost
from quorate.families.windows.review.consequences import (
    CUT_OFF,
    Consequences,
    Offline,
    Remaining,
    named_groups,
    nowhere,
    offline_groups,
    run_on,
    runs_cut_off,
    take_over,
    waiting,
)
from quorate.families.windows.review.matrix import Matrix, MatrixCell, MatrixRow, PairCell
from quorate.system import Refuted, Trace
from quorate.text import enumerated, written


def after_two(
    consequences: Consequences,
    simulator: FaultSimulator,
    rows: tuple[Incidents, Incidents],
    stop: Trace | None,
) -> tuple[str, ...]:
    """Which nodes keep running after one incident from each of the two `rows`. If the cluster may
    stop, `stop` is a run in which it does, and the text also says who waits then. Nodes that quorum
    does not distinguish are counted: "any two of these five are lost" is one case."""
    pairs = list(product(*rows))
    cases = sorted({lost for pair in pairs for lost in simulator.lost(*pair)})
    offline = offline_groups(simulator, pairs)
    runs = tuple(_running_on(consequences, simulator, cases, offline)) if cases else ()
    if stop is None:
        return runs
    waits = " and ".join(waiting(simulator, stop)) or "no node is up"
    return (*runs, f"or it stops, and {waits}") if runs else (waits,)


def _running_on(
    consequences: Consequences, simulator: FaultSimulator, cases: Sequence[Lost], offline: Offline
) -> Iterator[str]:
    """Which nodes keep running in these cases, which say how many nodes of each kind are lost, and
    which groups are `offline` then."""
    nodes = len(simulator.cluster.nodes)
    counts = sorted({nodes - sum(lost) for lost in cases})
    least, most = counts[0], counts[-1]
    run = run_on(most)
    others = take_over("the roles of the others" if consequences.some_are_taken_over else "", most)
    sides = [Remaining.without(simulator, lost) for lost in cases]
    match sides:
        case _ if counts == [nodes]:
            yield "all nodes keep running"
        case [Remaining(names, ())]:
            yield f"{among(names)} {run}{consequences.taken_over(names, offline.names)}"
        case [left]:
            yield f"{left} {run}{others}"
        case [Remaining(_, ()) as first, Remaining(_, ()) as second]:
            yield f"either {first}, or {second} {run}{others}"
        case _:
            many = f"{least}{' or ' if most - least == 1 else ' to '}{most}"
            yield f"{most if least == most else many} of {nodes} nodes {run}{others}"
    yield from nowhere(offline)
    yield from consequences.exceptions(least, set.intersection(*({*side.names} for side in sides)))


type Happening = tuple[tuple[Incidents, ...], bool]
"""One incident from each of these rows, and whether they happen at the same time."""

ENGINE = "every run"


@dataclass(frozen=True)
class Survival:
    """The impact analysis of a cluster, the `consequences` of incidents in words, and a run for
    each incident or pair that may stop it."""

    analysis: ImpactAnalysis
    consequences: Consequences
    runs: Mapping[Happening, Result]

    def matrix(self, anchor: Callable[[Result], str]) -> Matrix:
        """The table on the page. `anchor` says where on the page a run is shown."""
        rows = self.analysis.rows
        lost = what_is_lost(self.analysis.simulator.cluster)
        return Matrix(
            lost,
            tuple(self._row(row, anchor) for row in rows),
            any_two_stop=self._any_two_crashes_stop,
            storage_may_fail=may_lose_storage(self.consequences.cluster)
            and any(isinstance(incident, SharedRisk) for row in rows for incident in row),
        )

    def too_soon(self, row: Incidents, other: Incidents) -> Impact | None:
        """The impact if `other` follows `row` before the cluster reacts; None if it is no worse."""
        analysis = self.analysis
        at_once = analysis.impact(row, other, at_once=True)
        if not at_once.worse_than(analysis.impact(row, other)):
            return at_once if at_once is Impact.UNKNOWN else None
        # `at_once` covers both orders, so it may stop only because the opposite order does.
        is_new = at_once.worse_than(analysis.impact(other, row))
        return at_once if is_new or analysis.stopping(row, other, at_once=True) else None

    @property
    def _any_two_crashes_stop(self) -> bool:
        """Whether the cluster stops whichever two nodes crash at once, although others are left."""
        if len(self.analysis.simulator.cluster.nodes) < 3:
            return False
        impacts = self.analysis.at_once.items()
        crashes = {
            impact
            for (first, second), impact in impacts
            if isinstance(first, OneNode)
            and isinstance(second, OneNode)
            and first.fault is second.fault is NodeFault.CRASH
            and (first != second or len(first.nodes) > 1)
        }
        return crashes == {Impact.STOPS}

    def _row(self, row: Incidents, anchor: Callable[[Result], str]) -> MatrixRow:
        simulator = self.analysis.simulator
        is_cut_off = any(runs_cut_off(simulator, incident) for incident in row)

        def cell(*incidents: Incidents, at_once: bool = False) -> MatrixCell:
            impact = self.analysis.impact(*incidents, at_once=at_once)
            shown = self._run_of(*incidents) if impact.is_stop else None
            return MatrixCell(impact, anchor(shown) if shown is not None else None)

        def pair(other: Incidents) -> PairCell:
            in_turn = cell(row, other)
            known = in_turn.impact not in {Impact.UNKNOWN, Impact.NOTHING_LEFT}
            offline = offline_groups(simulator, product(row, other) if known else ()).names
            no_node = self._without_node(row, other, offline) if offline else ()
            then = self._then(row, other) if known else ()
            second = in_words(other[:1], after=affected_nodes(row[:1]))[0]
            cut_off = known and any(runs_cut_off(simulator, *two) for two in product(row, other))
            then += (CUT_OFF,) if cut_off else ()
            # Nothing is repaired, so a node that the first incident has cut off stays so.
            cut_off |= known and is_cut_off
            return PairCell(
                in_turn,
                cell(row, other, at_once=True) if self.too_soon(row, other) else None,
                named_groups(no_node),
                then,
                second,
                cut_off,
                stops_role=bool(offline),
            )

        then = self.analysis.consequences[row[0]]
        pairs = tuple(map(pair, self.analysis.rows))
        offline = offline_groups(simulator, [(incident,) for incident in row])
        partly, example = is_cut_off or bool(offline.names), in_words(row[:1])[0]
        return MatrixRow(_name(row), in_words(row), example, cell(row), then, pairs, partly)

    def _then(self, row: Incidents, other: Incidents) -> tuple[str, ...]:
        stop = self.analysis.stopping(row, other)
        return after_two(self.consequences, self.analysis.simulator, (row, other), stop)

    def _without_node(
        self, row: Incidents, other: Incidents, offline: Collection[str]
    ) -> Sequence[str]:
        """The `offline` groups that may lose their last node only if both incidents happen."""
        simulator = self.analysis.simulator
        alone = offline_groups(simulator, [(incident,) for incident in (*row, *other)]).names
        return [
            name for name in simulator.cluster.group_names if name in offline and name not in alone
        ]

    def _run_of(self, *incidents: Incidents) -> Result | None:
        """The run for these incidents. If one of them stops the cluster alone, its run is used;
        else that of both, in either order."""
        singles = [((incident,), False) for incident in incidents]
        pairs = [(order, once) for order in (incidents, incidents[::-1]) for once in (False, True)]
        results = (self.runs.get(happening) for happening in (*singles, *pairs))
        return next((result for result in results if result is not None), None)


def survival(
    cluster: Cluster, exposure: Exposure, seconds: float, undecided: Collection[str] = ()
) -> Survival:
    """What the cluster survives, within `seconds` of CPU time. For the `undecided` groups, nobody
    knows whether another node takes over."""
    until = process_time() + seconds
    consequences = Consequences.of(cluster, undecided)
    analysis = analyse_impact(cluster, exposure, consequences, lambda: process_time() < until)
    return Survival(analysis, consequences, dict(_runs(cluster, analysis)))


def _runs(cluster: Cluster, analysis: ImpactAnalysis) -> Iterator[tuple[Happening, Result]]:
    """A run for each incident that may stop the cluster, and for each pair that may if neither does
    alone. Prefers runs in which the cluster has time to settle between the two."""
    shown = partial(_run, cluster, analysis)
    harmless = [row for row in analysis.rows if analysis.stopping(row) is None]
    yield from (item for row in analysis.rows if row not in harmless for item in shown(row))
    for place, first in enumerate(harmless):
        for second in harmless[place:]:
            either = dict.fromkeys(((first, second), (second, first)))
            orders = [(*order, once) for once in (False, True) for order in either]
            runs = (shown(earlier, later, at_once=once) for earlier, later, once in orders)
            yield from next((run for run in runs if run), ())


def _run(
    cluster: Cluster, analysis: ImpactAnalysis, *incidents: Incidents, at_once: bool = False
) -> list[tuple[Happening, Result]]:
    """The run in which the cluster stops, if there is one."""
    trace = analysis.stopping(*incidents, at_once=at_once)
    if trace is None:
        return []
    joined = ", and at the same time " if at_once else ", and then "
    first, *then = incidents
    clauses = [in_words(first), *(in_words(row, after=affected_nodes(first)) for row in then)]
    when = joined.join(map(", or ".join, clauses))
    query = Query(runs_on(cluster, when, _risk_of(incidents)), QueryKind.CLAIM)
    answer = Refuted(trace, ENGINE, shortest=True)
    return [((incidents, at_once), Result(query, answer, 0.0, {}))]


def _risk_of(happened: Sequence[Incidents]) -> str:
    """The shared risk, if nothing but that fails."""
    match happened:
        case ((SharedRisk(name=name),),):
            return name
        case _:
            return ""


_SHORT = {
    NodeFault.CRASH: "crashes",
    NodeFault.PLANNED_STOP: "is stopped",
    NodeFault.ISOLATION: "is isolated",
    NodeFault.PATH: "loses the witness",
}


def _name(row: Incidents) -> str:
    """The incidents in few enough words for the heading of a column."""
    nodes: dict[NodeFault, tuple[str, ...]] = {}
    for incident in row:
        if isinstance(incident, OneNode):
            nodes[incident.fault] = (*nodes.get(incident.fault, ()), *incident.nodes)
    faults: dict[tuple[str, ...], list[str]] = {}
    for fault, names in nodes.items():
        faults.setdefault(names, []).append(_SHORT[fault])
    texts = [f"{one_of(names)} {enumerated(verbs, 'or')}" for names, verbs in faults.items()]
    texts += [_short(incident) for incident in row if not isinstance(incident, OneNode)]
    return ", or ".join(texts)


def _short(incident: Incident) -> str:
    match incident:
        case OneConnection():
            return "a link fails"
        case WitnessLost():
            return "witness fails"
        case SiteLost(site):
            return f"site {written(site)} fails"
        case SitesApart(site, other):
            return f"link {written(site)} to {written(other)} fails"
        case SiteCutOff(site):
            return f"site {written(site)} is isolated"
        case NetworkInTwo():
            return "network partitions"
        case _:
            return in_words([incident])[0]
