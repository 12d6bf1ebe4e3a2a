"""The smallest sets of faults, compared with every subset of what can fail, and with results by
hand."""

from collections.abc import Iterator
from itertools import chain, combinations, product

import pytest
from hypothesis import given

from quorate.families.windows.availability.fault_sets import FaultSet, fault_sets
from quorate.families.windows.config import (
    Cluster,
    Dependency,
    Exposure,
    Failing,
    Group,
    Node,
    NodeAndDiskMajority,
    NodeMajority,
    Resource,
    ResourceKind,
    Risk,
    Site,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.counting.situations import Situations
from quorate.families.windows.counting.thresholds import Losses, ways_of_losing
from quorate.families.windows.counting.wiring import (
    NOTHING,
    Component,
    Demand,
    Wiring,
    demand_of,
)
from tests.corpus.random_exposures import exposed
from tests.families.windows.availability.test_shares_of_time import everything, whoever_gives_up
from tests.sweeping import examples

Faults = frozenset[Component]


def by_trying_all(situations: Situations, demand: Demand) -> set[Faults]:
    """Every set of faults that makes it fail, if no smaller part of the set does."""
    components = everything(situations.wiring)
    found = set[Faults]()
    for size in range(len(components) + 1):
        for failed in map(frozenset, combinations(components, size)):
            if any(one <= failed for one in found):
                continue
            if not situations.goes_on(failed, demand):
                found.add(failed)
    return {one for one in found if demand == NOTHING or situations.goes_on(one)}


def written_out(one: FaultSet, wiring: Wiring) -> Iterator[Faults]:
    """Every set that it represents."""
    paths = [part for part in one.parts if part.of is Failing.PATH]
    others = [part for part in one.parts if part.of is not Failing.PATH]
    choices = (
        [
            [Component(part.of, name) for name in some]
            for some in combinations(part.names, part.count)
        ]
        for part in others
    )
    for choice in product(*choices):
        failed = list(chain.from_iterable(choice))
        shared = [c for c in failed if c.of is not Failing.NODE]
        down = wiring.taken(shared)
        nodes = [c for c in failed if c.of is Failing.NODE]
        if any(wiring.nodes[node.name] & down for node in nodes):
            continue  # it is not among those that are left
        lost = wiring.taken(failed)
        rest = [n for part in paths for n in part.names if not wiring.nodes[n] & lost]
        yield frozenset([*failed, *(Component(Failing.PATH, name) for name in rest)])


@pytest.mark.slow
@examples(30)
@given(exposed(sizes=(2, 3, 4)))
def test_faults_stop_it_where_they_do_for_some_choice_of_who_gives_up_a_vote(case):
    wiring = Wiring(*case)
    for losses in ways_of_losing(wiring.cluster):
        anyone = Situations(wiring, losses)
        each = [one for choices in whoever_gives_up(wiring, losses) for one in choices]
        for size in (1, 2):
            for failed in combinations(everything(wiring), size):
                assert anyone.goes_on(failed) == all(one.goes_on(failed) for one in each)
                assert anyone.may_go_on(failed) or not any(one.goes_on(failed) for one in each)


@pytest.mark.slow
@examples(60)
@given(exposed(sizes=(1, 2, 3)))
def test_they_are_all_there_are_and_none_has_too_much(case):
    wiring = Wiring(*case)
    [group] = wiring.cluster.groups
    for losses in ways_of_losing(wiring.cluster):
        situations = Situations(wiring, losses)
        for demand in (NOTHING, demand_of(group, wiring)):
            found = fault_sets(situations, demand)
            assert (found.shared, found.every) == (None, True)
            sets = [one for each in found.sets for one in written_out(each, wiring)]
            assert set(sets) == by_trying_all(situations, demand)


def test_it_may_go_on_with_the_vote_of_the_witness_if_no_node_has_one():
    cluster = Cluster(
        "only the witness votes",
        (Node("A", 0, "x"), Node("B", 0, "y")),
        NodeAndDiskMajority(),
        Witness("W", WitnessKind.DISK, ("A", "B")),
        sites=(Site("x"), Site("y")),
        version=WindowsVersion.WINDOWS_2012_R2,
    )
    situations = Situations(Wiring(cluster, Exposure()), Losses.IN_TURN)
    assert situations.may_go_on([Component(Failing.SITE, "x")])


def test_partitions_depend_on_earlier_losses():
    """Without N1, the sites x and y are equally large, and z may stay with the one that has no
    vote."""
    votes = {"N1": ("x", 1), "N2": ("x", 1), "N3": ("y", 0), "N4": ("z", 1), "N5": ("z", 1)}
    nodes = tuple(Node(name, number, site) for name, (site, number) in votes.items())
    sites = (Site("x"), Site("y"), Site("z"))
    cluster = Cluster(
        "three sites", nodes, NodeMajority(), sites=sites, version=WindowsVersion.WINDOWS_2008
    )
    wiring = Wiring(cluster, Exposure(risks=(Risk("rack", ("N1",)),)))
    link, rack = Component(Failing.LINK, "x - y"), Component(Failing.RISK, "rack")
    situations = Situations(wiring, Losses.AT_ONCE)
    assert [situations.goes_on([one]) for one in (link, rack)] == [True, True]
    assert not situations.goes_on([link, rack])
    assert situations.may_go_on([link, rack])
    sets = [
        one for each in fault_sets(situations, NOTHING).sets for one in written_out(each, wiring)
    ]
    assert frozenset([link, rack]) in sets


def test_a_node_without_the_address_of_a_group_does_not_keep_it_online():
    """N2 may own the group, and its address is in the subnet of N1."""
    address = Resource("IP", ResourceKind.ADDRESS, subnet="10.1")
    service = Resource("service", depends_on=Dependency((("IP",),)))
    nodes = tuple(Node(f"N{n}", subnets=(f"10.{n}",)) for n in (1, 2, 3))
    group = Group("SQL", (address, service))
    wiring = Wiring(Cluster("c", nodes, NodeMajority(), groups=(group,)), Exposure())
    assert demand_of(group, wiring) == Demand((wiring.bits(Failing.NODE, ["N1"]),))
