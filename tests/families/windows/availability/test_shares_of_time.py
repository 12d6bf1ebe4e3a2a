"""Exact availabilities, compared with a sum over every situation, and with closed formulas."""

from collections import Counter, defaultdict
from dataclasses import replace
from decimal import Decimal
from fractions import Fraction
from itertools import product
from math import comb

import pytest
from hypothesis import given

from quorate.families.windows.availability.shares import Availabilities
from quorate.families.windows.config import (
    Availability,
    Cluster,
    Exposure,
    Failing,
    Node,
    NodeAndFileShareMajority,
    NodeMajority,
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
from tests.sweeping import examples

OLD = WindowsVersion.WINDOWS_2008


def everything(wiring: Wiring) -> list[Component]:
    witness = wiring.cluster.witness
    paths = witness.reached_by if witness is not None else ()
    nodes = (Component(Failing.NODE, name) for name in wiring.cluster.node_names)
    # The node that the witness is on is among what others depend on.
    return [
        *wiring.shared,
        *(node for node in nodes if node not in wiring.shared),
        *(Component(Failing.PATH, name) for name in paths),
    ]


def whoever_gives_up(wiring: Wiring, losses: Losses) -> list[list[Situations]]:
    """All orders in which nodes may give up their votes, if Windows chooses them. For each first
    node, there are the possible choices of the last two."""
    cluster = wiring.cluster
    if cluster.witness is not None or not cluster.votes_change:
        return [[Situations(wiring, losses)]]
    found = defaultdict(list)
    for first in cluster.node_names:
        others = [name for name in cluster.node_names if name != first]
        for order in ((first, *others), (first, *reversed(others))):
            situations = Situations(wiring, losses, order)
            found[tuple(situations.first.votes.items())].append(situations)
    return list(found.values())


def counted_one_by_one(wiring: Wiring, losses: Losses, demand: Demand) -> Fraction:
    """The probability of all sets of failed components with which it runs. The choice between the
    last two nodes is made when shared components have failed, and nothing else yet."""
    found = []
    for choices in whoever_gives_up(wiring, losses):
        each = [by_what_is_shared(situations, demand) for situations in choices]
        found.append(sum((min(one[s] for one in each) for s in each[0]), start=Fraction(0)))
    return min(found)


def by_what_is_shared(situations: Situations, demand: Demand) -> Counter[frozenset[Component]]:
    wiring, found = situations.wiring, Counter()
    odds = [(one, Fraction(*wiring.available(one))) for one in everything(wiring)]
    open_ones = [(one, up) for one, up in odds if 0 < up < 1]
    lost = [one for one, up in odds if not up]
    for choice in product((True, False), repeat=len(open_ones)):
        share = Fraction(1)
        for (_, up), is_up in zip(open_ones, choice, strict=True):
            share *= up if is_up else 1 - up
        failed = [one for (one, _), is_up in zip(open_ones, choice, strict=True) if not is_up]
        shared = frozenset(failed).intersection(wiring.shared)
        found[shared] += share * situations.has_quorum([*lost, *failed], demand)
    return found


@pytest.mark.slow
@examples(60)
@given(exposed(sizes=(1, 2, 3)))
def test_it_is_the_sum_over_every_situation(case):
    wiring = Wiring(*case)
    [group] = wiring.cluster.groups
    for losses in ways_of_losing(wiring.cluster):
        counted = Availabilities(wiring, losses)
        for demand in (NOTHING, demand_of(group, wiring)):
            found, expected = counted.of(demand), counted_one_by_one(wiring, losses, demand)
            assert found == expected if counted.is_exact else found <= expected


@pytest.mark.slow
@pytest.mark.parametrize("losses", Losses)
@pytest.mark.parametrize("in_one", [0, 2])
@pytest.mark.parametrize("rack", [("N1", "N3"), ("N2", "N4")])
def test_of_four_nodes_it_is_the_least_whoever_has_no_vote(in_one, rack, losses):
    """All nodes have different availabilities, and the best one may be in the rack."""
    plain = alike(4, version=WindowsVersion.WINDOWS_2025)
    nodes = tuple(
        replace(node, site="xy"[place >= in_one] if in_one else None)
        for place, node in enumerate(plain.nodes)
    )
    cluster = replace(plain, nodes=nodes, sites=(Site("x"), Site("y")) if in_one else ())
    available = [
        Availability(Failing.NODE, Decimal(90 - 10 * place), name)
        for place, name in enumerate(plain.node_names)
    ]
    available += [Availability(of, Decimal(80)) for of in (Failing.RISK, Failing.LINK)]
    wiring = Wiring(cluster, Exposure((), (Risk("rack", rack),), tuple(available)))
    for demand in (NOTHING, Demand((wiring.bits(Failing.NODE, ["N2", "N3"]),))):
        expected = counted_one_by_one(wiring, losses, demand)
        assert Availabilities(wiring, losses).of(demand) == expected


def alike(nodes: int, *, witness: bool = False, version: WindowsVersion = OLD) -> Cluster:
    members = tuple(Node(f"N{number}") for number in range(1, nodes + 1))
    plain = Cluster(f"{nodes} nodes", members, NodeMajority(), version=version)
    if not witness:
        return plain
    share = Witness("share", WitnessKind.FILE_SHARE, plain.node_names)
    return replace(plain, rule=NodeAndFileShareMajority(), witness=share)


def available(cluster: Cluster, losses: Losses = Losses.AT_ONCE, **percent: str) -> Fraction:
    said = (Availability(Failing(name), Decimal(value)) for name, value in percent.items())
    return Availabilities(Wiring(cluster, Exposure(availabilities=tuple(said))), losses).of()


def of_alike(nodes: int, at_least: int, up: Fraction) -> Fraction:
    """The closed formula: at least this many of equal nodes are up."""
    return sum(
        (comb(nodes, n) * up**n * (1 - up) ** (nodes - n) for n in range(at_least, nodes + 1)),
        start=Fraction(0),
    )


UP = Fraction(995, 1000)


@pytest.mark.parametrize("nodes", [1, 2, 3, 4, 5, 16, 64])
def test_equal_nodes_are_what_the_binomial_formula_says(nodes):
    found = available(alike(nodes), node="99.5")
    assert found == of_alike(nodes, nodes // 2 + 1, UP)


@pytest.mark.parametrize("nodes", [2, 3, 4, 5, 64])
def test_a_witness_is_one_vote_more(nodes):
    found = available(alike(nodes, witness=True), node="99.5", witness="98", path="100")
    needed, there = (nodes + 1) // 2 + 1, Fraction(98, 100)
    assert found == there * of_alike(nodes, needed - 1, UP) + (1 - there) * of_alike(
        nodes, needed, UP
    )


@pytest.mark.parametrize("nodes", [2, 4, 16, 64])
def test_of_an_even_number_one_has_no_vote_and_is_not_missed(nodes):
    """With two nodes, the loss of one stops the cluster, and the loss of the other does not."""
    newest = alike(nodes, version=WindowsVersion.WINDOWS_2025)
    assert available(newest, node="99.5") == of_alike(nodes - 1, nodes // 2, UP)


def test_the_node_of_lower_priority_is_not_missed():
    two = replace(alike(2, version=WindowsVersion.WINDOWS_2012_R2), lower_priority="N1")
    said = (Availability(Failing.NODE, Decimal(n), f"N{p}") for p, n in ((1, 90), (2, 70)))
    exposure = Exposure(availabilities=tuple(said))
    assert Availabilities(Wiring(two, exposure), Losses.AT_ONCE).of() == Fraction(7, 10)
    unknown = Wiring(replace(two, lower_priority=None), exposure)
    assert Availabilities(unknown, Losses.AT_ONCE).of() == Fraction(7, 10)


@pytest.mark.parametrize("nodes", [3, 4, 5, 64])
def test_where_votes_follow_two_of_them_are_enough_in_the_end(nodes):
    newest = alike(nodes, version=WindowsVersion.WINDOWS_2025)
    assert available(newest, Losses.IN_TURN, node="99.5") == of_alike(nodes, 2, UP)
    with_witness = alike(nodes, witness=True, version=WindowsVersion.WINDOWS_2025)
    found = available(with_witness, Losses.IN_TURN, node="99.5", witness="100", path="100")
    assert found == of_alike(nodes, 1, UP)


def test_a_shared_risk_is_one_fault():
    """Three nodes, two of them in one rack."""
    rack = Exposure(
        risks=(Risk("rack", ("N1", "N2")),),
        availabilities=(
            Availability(Failing.NODE, Decimal("99.5")),
            Availability(Failing.RISK, Decimal(90)),
        ),
    )
    found = Availabilities(Wiring(alike(3), rack), Losses.AT_ONCE).of()
    assert found == Fraction(9, 10) * of_alike(3, 2, UP)


def test_a_site_without_nodes_left_keeps_nobody():
    """If x and y lose each other, the larger one stays with z, unless its rack has failed."""
    places = {"N1": "x", "N2": "x", "N3": "y", "N4": "z", "N5": "z"}
    sites = (Site("x"), Site("y"), Site("z"))
    nodes = tuple(Node(name, site=site) for name, site in places.items())
    cluster = replace(alike(5), nodes=nodes, sites=sites)
    half = [Availability(Failing.LINK, Decimal(50), "x - y")]
    half += [Availability(Failing.RISK, Decimal(50), "rack")]
    rest = [Availability(of, Decimal(100)) for of in (Failing.NODE, Failing.SITE, Failing.LINK)]
    exposure = Exposure((), (Risk("rack", ("N1", "N2")),), (*half, *rest))
    assert Availabilities(Wiring(cluster, exposure), Losses.AT_ONCE).of() == 1


@pytest.mark.parametrize(("apart", "is_exact"), [("y", True), (None, False)])
def test_it_is_stated_where_another_part_may_have_its_quorum(apart, is_exact):
    """Two nodes outside of sites reach x and y. They are counted with x, which has more nodes, but
    would also have quorum with y."""
    places = {"N1": "x", "N2": "x", "N3": "y", "N4": apart, "N5": apart}
    nodes = tuple(Node(name, site=site) for name, site in places.items())
    cluster = replace(alike(5), nodes=nodes, sites=(Site("x"), Site("y")))
    assert Availabilities(Wiring(cluster, Exposure()), Losses.AT_ONCE).is_exact == is_exact


def test_what_is_always_there_never_fails():
    assert available(alike(3), node="100") == 1
    assert available(alike(3), node="0") == 0
