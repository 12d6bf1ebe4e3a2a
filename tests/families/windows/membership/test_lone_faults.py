"""The faults that are counted as stopping a cluster alone are those that do so in the model, and no
second fault is reported for them."""

from dataclasses import replace

import pytest
from hypothesis import given, strategies as st

from quorate.families.windows.config import (
    QUORUM_RULES,
    Cluster,
    Fault,
    Node,
    Requirements,
    Site,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.counting.lone_faults import may_stop_alone
from quorate.families.windows.membership.claims.survival import (
    ANY_TWO,
    TWO_HARMLESS,
    is_broken_by_one,
    promised_under,
    survivability,
)
from quorate.families.windows.membership.simulation.fault_simulator import FaultSimulator, Impact
from quorate.families.windows.membership.simulation.incidents import (
    NodeFault,
    OneNode,
    SiteLost,
    WitnessLost,
    incidents,
)
from tests.sweeping import examples

SITES = ("X", "Y")


@st.composite
def clusters(draw: st.DrawFn) -> Cluster:
    rule = draw(st.sampled_from(QUORUM_RULES))
    version = draw(st.sampled_from([WindowsVersion.WINDOWS_2008, WindowsVersion.WINDOWS_2019]))
    if rule.witness_kind is WitnessKind.CLOUD:
        version = WindowsVersion.WINDOWS_2019
    votes = draw(st.lists(st.sampled_from([1, 1, 0]), min_size=1, max_size=4).filter(any))
    places = draw(st.lists(st.sampled_from(SITES), min_size=len(votes), max_size=len(votes)))
    nodes = tuple(Node(f"N{n}", v, p) for n, (v, p) in enumerate(zip(votes, places, strict=True)))
    witness = None
    if rule.witness_kind is not None:
        cabled = draw(st.sets(st.sampled_from([node.name for node in nodes]), min_size=1))
        cables = tuple(node.name for node in nodes if node.name in cabled)
        site = draw(st.sampled_from([None, *SITES]))
        witness = Witness("W", rule.witness_kind, cables, site)
        if site is None and rule.witness_kind is WitnessKind.FILE_SHARE:
            witness = replace(witness, on_node=draw(st.sampled_from([None, *cables])))
    used = {*places, witness.site if witness is not None else None}
    sites = tuple(Site(name) for name in SITES if name in used)
    return Cluster("c", nodes, rule, witness, sites, version=version)


def stops(after: FaultSimulator, fault: Fault) -> bool:
    """Whether some incident of this kind stops the cluster in some run of the model."""

    def is_one(one: object) -> bool:
        match fault:
            case Fault.CRASH:
                return isinstance(one, OneNode) and one.fault is NodeFault.CRASH
            case Fault.WITNESS:
                return isinstance(one, WitnessLost)
            case _:
                return isinstance(one, SiteLost)

    every = filter(is_one, incidents(after.cluster, after.exposure))
    return any(after.alone(one) in {Impact.STOPS, Impact.MAY_STOP} for one in every)


@pytest.mark.slow
@examples(25)
@given(clusters())
def test_faults_that_stop_a_cluster_alone_agree_with_the_model(cluster):
    after = FaultSimulator(cluster)
    for fault in (Fault.CRASH, Fault.WITNESS, Fault.SITE):
        assert may_stop_alone(cluster, fault) is stops(after, fault), fault


HALVES = (Node("A", site="X"), Node("B", site="X"), Node("C", site="Y"), Node("D", site="Y"))


@pytest.mark.parametrize(
    ("witness", "promised", "left_out", "lasting"),
    [
        ("X", None, "a failure of the site X", ("X",)),
        (None, None, "", ()),
        ("X", True, "", ()),
    ],
)
def test_a_site_that_stops_the_cluster_alone_is_no_second_fault_unless_that_is_promised(
    witness, promised, left_out, lasting
):
    share = Witness("W", QUORUM_RULES[2].witness_kind, ("A", "B", "C", "D"), witness)
    cluster = Cluster("rooms", HALVES, QUORUM_RULES[2], share, (Site("X"), Site("Y")))
    claims = survivability(cluster, Requirements(any_two=promised))
    name = ANY_TWO if promised else TWO_HARMLESS
    [claim] = [claim for claim in claims if claim.name == name]
    assumed = claim.scenario.assumptions
    assert claim.sentence.partition("NOT included, because it may stop the cluster alone: ")[2] == (
        left_out
    )
    assert (assumed.faults.site, assumed.lasting_sites) == (1, lasting)


def test_if_every_site_stops_the_cluster_alone_no_site_is_a_second_fault(golden):
    cluster = Cluster("rooms", HALVES, QUORUM_RULES[0], sites=(Site("X"), Site("Y")))
    claims = survivability(cluster, Requirements())
    [claim] = [claim for claim in claims if claim.name == TWO_HARMLESS]
    golden(claim.sentence.partition("NOT included")[2])
    assert promised_under(claim.scenario.assumptions).site == 0


@pytest.mark.parametrize(
    ("sites", "asked"), [("XXXXYYYY", True), ("XXXXXXYY", False), ("XXYYZZ", False), ("XXYY", True)]
)
def test_many_nodes_are_asked_about_a_site_and_another_fault_if_these_may_stop_them(sites, asked):
    """To find out that nothing happens would take too long."""
    nodes = tuple(Node(f"N{n}", site=site) for n, site in enumerate(sites))
    named = tuple(map(Site, sorted({*sites, "Z"})))
    share = Witness("W", QUORUM_RULES[2].witness_kind, tuple(n.name for n in nodes), "Z")
    newest = WindowsVersion.WINDOWS_2025
    cluster = Cluster("rooms", nodes, QUORUM_RULES[2], share, named, version=newest)
    names = [claim.name for claim in survivability(cluster, Requirements())]
    assert (TWO_HARMLESS in names) is asked
    assert (f"{TWO_HARMLESS}-but-of-sites" in names) is not asked


@pytest.mark.parametrize(
    ("place", "broken"), [("X", ["survives-site(1)", "survives-any-two-faults"]), (None, [])]
)
def test_a_promise_that_one_fault_breaks_need_not_be_asked(place, broken):
    """For faults in a given order it is asked, and any two faults start with one."""
    share = Witness("W", QUORUM_RULES[2].witness_kind, ("A", "B", "C", "D"), place)
    cluster = Cluster("rooms", HALVES, QUORUM_RULES[2], share, (Site("X"), Site("Y")))
    promised = Requirements(site=1, in_order=((Fault.CRASH, Fault.SITE),), any_two=True)
    claims = survivability(cluster, promised)
    assert [claim.name for claim in claims if is_broken_by_one(claim)] == broken
