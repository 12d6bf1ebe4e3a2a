"""What follows one incident or two agrees with what is published, with what the solver says about
promises, and with a search that treats no two nodes as alike."""

import importlib.util
from dataclasses import replace
from pathlib import Path
from unittest.mock import patch

import pytest
from hypothesis import given, strategies as st

from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.evidence.replay import replay_refutation
from quorate.families.windows.config import (
    Cluster,
    Exposure,
    Fault,
    Node,
    NodeAndFileShareMajority,
    NodeMajority,
    Requirements,
    Risk,
    Site,
    SiteLink,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.membership.claims.impact_analysis import analyse_impact, runs_on
from quorate.families.windows.membership.claims.survival import survivability
from quorate.families.windows.membership.simulation.fault_simulator import FaultSimulator, Impact
from quorate.families.windows.membership.simulation.incidents import (
    NodeFault,
    OneConnection,
    OneNode,
    SiteLost,
    SitesApart,
    WitnessLost,
    incidents,
)
from quorate.system import Refuted
from tests.sweeping import examples

TABLE = Path(__file__).parents[4] / "proofs" / "windows/published_table.py"


def published():
    """The claim file with Microsoft's table."""
    spec = importlib.util.spec_from_file_location("published_table", TABLE)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


@pytest.mark.slow
@pytest.mark.parametrize("pool", [False, True], ids=["cluster", "pool"])
def test_survival_matches_the_published_table(pool):
    """One crash, another one after it, and two at once."""
    file, said = published(), {"Yes": Impact.RUNS_ON, "No": Impact.STOPS, "50-50": Impact.MAY_STOP}
    table = file.POOLS if pool else file.CLUSTERS
    for row in table.strip().splitlines()[1:]:
        nodes, witness, *cells = row.split()
        after = FaultSimulator(file.cluster(int(nodes), witness=witness == "yes", pool=pool))
        crash = OneNode(NodeFault.CRASH, after.cluster.node_names)
        alone = after.alone(crash)
        then = alone if alone is Impact.STOPS else after.in_turn(crash, crash)
        found = alone, then, after.at_once(crash, crash)
        assert found == tuple(said[cell] for cell in cells), row


def two_rooms(version: WindowsVersion) -> Cluster:
    """Two nodes in one room, together with a share, and one node in another."""
    nodes = (Node("A", site="1"), Node("B", site="1"), Node("C", site="2"))
    share = Witness("share", WitnessKind.FILE_SHARE, ("A", "B", "C"), "1")
    return Cluster(
        "rooms", nodes, NodeAndFileShareMajority(), share, (Site("1"), Site("2")), version=version
    )


KINDS = {
    Fault.CRASH: lambda one: isinstance(one, OneNode) and one.fault is NodeFault.CRASH,
    Fault.PLANNED_STOP: lambda one: (
        isinstance(one, OneNode) and one.fault is NodeFault.PLANNED_STOP
    ),
    Fault.PATH: lambda one: isinstance(one, OneNode) and one.fault is NodeFault.PATH,
    Fault.LINK: lambda one: isinstance(one, OneConnection),
    Fault.WITNESS: lambda one: isinstance(one, WitnessLost),
    Fault.SITE: lambda one: isinstance(one, SiteLost),
}
STOP = {Impact.STOPS, Impact.MAY_STOP}
NOTHING = Exposure()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("version", "first", "second"),
    [
        (WindowsVersion.WINDOWS_2008, Fault.CRASH, Fault.WITNESS),
        (WindowsVersion.WINDOWS_2008, Fault.PATH, Fault.SITE),
        (WindowsVersion.WINDOWS_2008, Fault.LINK, Fault.CRASH),
        (WindowsVersion.WINDOWS_2019, Fault.CRASH, Fault.CRASH),
        (WindowsVersion.WINDOWS_2019, Fault.WITNESS, Fault.CRASH),
        (WindowsVersion.WINDOWS_2019, Fault.PLANNED_STOP, Fault.SITE),
    ],
)
def test_the_analysis_agrees_with_the_solver(version, first, second):
    """A promise is about any node, site or connection, so about all incidents of its kind."""
    cluster = two_rooms(version)
    after = FaultSimulator(cluster)
    ones, others = (
        [i for i in incidents(cluster, NOTHING) if KINDS[kind](i)] for kind in (first, second)
    )
    stops = any(after.alone(one) in STOP for one in ones) or any(
        after.in_turn(one, other) in STOP for one in ones for other in others
    )
    promise = Requirements(0, 0, 0, 0, 0, in_order=((first, second),), any_two=False)
    [claim] = survivability(cluster, promise)
    [result] = decide_batch([Query(claim, QueryKind.CLAIM)], 600, certify=False)
    assert isinstance(result.answer, Refuted if stops else ProofFound)


@st.composite
def clusters(draw: st.DrawFn) -> Cluster:
    sites = draw(st.sampled_from([(), ("1", "2"), ("1", "2", "3")]))
    places = st.sampled_from([None, *sites])
    number = draw(st.integers(max(2, len(sites)), 4))
    nodes = [Node(name, draw(st.integers(0, 1)), draw(places)) for name in "ABCD"[:number]]
    nodes = [replace(node, site=site) for node, site in zip(nodes, sites, strict=False)] + nodes[
        len(sites) :
    ]
    nodes[0] = replace(nodes[0], votes=1)
    version = draw(st.sampled_from([WindowsVersion.WINDOWS_2008, WindowsVersion.WINDOWS_2022]))
    plain = Cluster(
        "drawn", tuple(nodes), NodeMajority(), sites=tuple(map(Site, sites)), version=version
    )
    if version.has_storage_spaces_direct:
        plain = replace(plain, pool=draw(st.sampled_from([None, "S2D"])))
    if draw(st.booleans()):
        return plain
    names = tuple(draw(st.lists(st.sampled_from(plain.node_names), min_size=1, unique=True)))
    on_a_node = st.sampled_from(plain.node_names)
    site, on = draw(st.one_of(st.tuples(places, st.none()), st.tuples(st.none(), on_a_node)))
    share = Witness("share", WitnessKind.FILE_SHARE, names, site, on)
    return replace(plain, rule=NodeAndFileShareMajority(), witness=share)


@pytest.mark.slow
@examples(5)
@given(clusters())
def test_nodes_in_one_class_have_the_same_outcomes(cluster):
    """Trying every node gives the same result."""
    exposure = Exposure(risks=(Risk("feed", nodes=cluster.node_names[:2]),))
    plain, every = FaultSimulator(cluster, exposure), FaultSimulator(cluster, exposure)
    patch.object(every._nodes, "_reach_alike", lambda _, node, other: node == other).start()
    possible = list(incidents(cluster, exposure))
    for one in possible:
        assert plain.alone(one) is every.alone(one), one
        assert plain.lost(one) == every.lost(one), one
        for other in possible[::2]:
            assert plain.in_turn(one, other) is every.in_turn(one, other), (one, other)
            assert plain.lost(one, other) == every.lost(one, other), (one, other)
            assert plain.at_once(one, other) is every.at_once(one, other), (one, other)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("risk", "impact"),
    [
        (Risk("rack", nodes=("A",)), Impact.RUNS_ON),
        (Risk("rack", nodes=("A", "C")), Impact.STOPS),
        (Risk("rack", nodes=("A",), witness=True), Impact.STOPS),
        (Risk("line", links=("first",)), Impact.RUNS_ON),
        (Risk("cellar", links=("first", "second")), Impact.RUNS_ON),
        (Risk("cellar", links=("first", "second"), witness=True), Impact.STOPS),
        (Risk("cellar", links=("first", "second"), paths=("A", "B")), Impact.STOPS),
        (Risk("city", sites=("1", "2")), Impact.STOPS),
    ],
)
def test_what_is_shared_fails_at_once(risk, impact):
    """Three of four votes are needed, and the share is in the room of A and B."""
    links = tuple(SiteLink(name, ("1", "2")) for name in ("first", "second"))
    exposure = Exposure(links, (risk,))
    after = FaultSimulator(two_rooms(WindowsVersion.WINDOWS_2008), exposure)
    *_, shared = incidents(after.cluster, exposure)
    assert after.alone(shared) is impact


def spread(places: str, share: str | None, version: WindowsVersion) -> Cluster:
    """One node for each letter, in the site with that letter, and a share in one of them."""
    nodes = tuple(Node(f"N{n}", site=site) for n, site in enumerate(places, 1))
    sites = tuple(Site(name) for name in sorted({*places, *(share or "")}))
    if share is None:
        return Cluster("spread", nodes, NodeMajority(), sites=sites, version=version)
    names = tuple(node.name for node in nodes)
    witness = Witness("share", WitnessKind.FILE_SHARE, names, share)
    return Cluster(
        "spread", nodes, NodeAndFileShareMajority(), witness, sites=sites, version=version
    )


@pytest.mark.parametrize(
    ("places", "share", "first", "second", "impact"),
    [
        # A has 1 + 1 votes then, and C two, of which three are needed.
        ("ABCC", "A", SiteLost("B"), SitesApart("A", "C"), Impact.STOPS),
        ("ABCC", "A", SitesApart("A", "C"), SiteLost("B"), Impact.STOPS),
        # Nobody is left on the other side but the share.
        ("AB", "B", OneNode(NodeFault.CRASH, ("N2",)), SitesApart("A", "B"), Impact.STOPS),
        ("AABB", "C", SitesApart("A", "B"), SitesApart("A", "C"), Impact.MAY_STOP),
    ],
)
def test_who_reaches_a_share_over_a_link_loses_it_with_that(places, share, first, second, impact):
    assert (
        FaultSimulator(spread(places, share, WindowsVersion.WINDOWS_2008)).in_turn(first, second)
        is impact
    )


@pytest.mark.parametrize(
    ("version", "impact"),
    [
        (WindowsVersion.WINDOWS_2012, Impact.STOPS),
        (WindowsVersion.WINDOWS_2012_R2, Impact.MAY_STOP),
    ],
)
def test_the_vote_of_a_witness_follows_from_2012_r2_on(version, impact):
    """N1 is the only node with a vote, and N2 the only one with a path to the witness. With dynamic
    witness votes, it is not documented whether the witness votes too; in 2012 it always does."""
    nodes = (Node("N1"), Node("N2", votes=0))
    share = Witness("share", WitnessKind.FILE_SHARE, ("N2",))
    cluster = Cluster("one voter", nodes, NodeAndFileShareMajority(), share, version=version)
    assert FaultSimulator(cluster).alone(OneNode(NodeFault.CRASH, ("N2",))) is impact


def test_of_two_at_once_either_may_be_seen_first():
    """A node that is stopped by plan hands over its vote if that happens before its site is
    lost."""
    after = FaultSimulator(spread("AABB", "A", WindowsVersion.WINDOWS_2022))
    stop, site = OneNode(NodeFault.PLANNED_STOP, ("N1", "N2")), SiteLost("A")
    assert after.at_once(stop, site) is after.at_once(site, stop) is Impact.MAY_STOP


def test_a_site_that_loses_all_its_links_at_once_is_cut_off_as_a_whole():
    cluster = spread("ABC", None, WindowsVersion.WINDOWS_2008)
    links = tuple(SiteLink(one + other, (one, other)) for one, other in ("AB", "AC", "BC"))
    exposure = Exposure(links, (Risk("router of C", links=("AC", "BC")),))
    *_, router = incidents(cluster, exposure)
    assert FaultSimulator(cluster, exposure).alone(router) is Impact.RUNS_ON


def test_the_only_way_to_a_share_may_be_shared():
    cluster = spread("AB", "C", WindowsVersion.WINDOWS_2008)
    links = tuple(SiteLink(one + other, (one, other)) for one, other in ("AB", "AC", "BC"))
    provider = Risk("provider", nodes=("N1",), links=("BC",))
    exposure = Exposure(links, (provider,))
    *_, shared = incidents(cluster, exposure)
    assert FaultSimulator(cluster, exposure).alone(shared) is Impact.STOPS


@pytest.mark.slow
def test_a_reported_stopping_run_is_valid():
    """It is replayed like any counterexample."""
    cluster = two_rooms(WindowsVersion.WINDOWS_2022)
    found = analyse_impact(cluster, NOTHING, lambda *_: (), lambda: True)
    claim = runs_on(cluster)
    runs = [found.stopping(one, other) for one in found.rows for other in found.rows]
    runs = [run for run in (*map(found.stopping, found.rows), *runs) if run is not None]
    model = claim.scenario.model()
    assert len(runs) > 3
    for run in runs:
        replay_refutation(model.system, run, claim.make_property(model))


def test_a_timeout_leaves_outcomes_undecided():
    found = analyse_impact(
        two_rooms(WindowsVersion.WINDOWS_2022), NOTHING, lambda *_: (), lambda: False
    )
    pairs = {found.impact(one, other) for one in found.rows for other in found.rows}
    assert pairs == {Impact.UNKNOWN}
