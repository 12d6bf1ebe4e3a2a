"""A storage pool over the nodes needs its own quorum, whichever nodes vote."""

from dataclasses import replace
from itertools import product

import pytest

from quorate.families.windows.availability.estimates import estimate
from quorate.families.windows.availability.fault_sets import fault_sets
from quorate.families.windows.availability.shares import Availabilities
from quorate.families.windows.config import Exposure, Site, WindowsVersion
from quorate.families.windows.counting.situations import LostQuorum, Situations
from quorate.families.windows.counting.thresholds import Losses
from quorate.families.windows.counting.wiring import Wiring
from tests.families.windows.availability.test_shares_of_time import UP, alike, available, of_alike
from tests.sweeping import one_in

NEWEST = WindowsVersion.WINDOWS_2025


@pytest.mark.parametrize("losses", Losses)
@pytest.mark.parametrize("nodes", [2, 3, 4, 5, 16])
def test_more_than_half_of_the_drives_are_needed_however_votes_follow(nodes, losses):
    """The cluster itself would finally run on two nodes."""
    pooled = replace(alike(nodes, version=NEWEST), pool="S2D")
    assert available(pooled, losses, node="99.5") == of_alike(
        nodes, max(nodes // 2 + 1, nodes - 2), UP
    )


@pytest.mark.parametrize("losses", Losses)
@pytest.mark.parametrize("nodes", [2, 3, 4, 5, 16])
def test_half_of_them_are_enough_with_the_witness_if_at_most_two_nodes_are_lost(nodes, losses):
    pooled = replace(alike(nodes, witness=True, version=NEWEST), pool="S2D")
    found = available(pooled, losses, node="99.5", witness="100", path="100")
    assert found == of_alike(nodes, max((nodes + 1) // 2, nodes - 2), UP)


def test_a_node_without_a_vote_has_drives():
    """Three of five nodes vote. Two of these have enough votes, and three nodes have enough
    drives."""
    five = alike(5, version=NEWEST)
    silent = [replace(node, votes=0) for node in five.nodes[3:]]
    pooled = replace(five, nodes=(*five.nodes[:3], *silent), pool="S2D")
    situations = Situations(Wiring(pooled, Exposure()), Losses.AT_ONCE)
    found = {
        tuple((part.count, part.names) for part in one.parts) for one in fault_sets(situations).sets
    }
    voters, others = ("N1", "N2", "N3"), ("N4", "N5")
    assert found == {((2, voters),), ((1, voters), (2, others))}
    lost = {len(one.parts): one.lost for one in fault_sets(situations).sets}
    assert lost == {1: LostQuorum.VOTES, 2: LostQuorum.POOL}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("nodes", "silent", "witness", "lower", "in_one"),
    one_in(
        3,
        [
            (nodes, silent, *others)
            for nodes in (3, 4, 5, 6)
            for silent in range(nodes - 2)
            for others in product([False, True], [None, "N1"], [0, 1, 2, 3])
        ],
    ),
)
def test_there_is_one_answer_only_where_both_are_the_same(nodes, silent, witness, lower, in_one):
    """The pool is lost first, unless nodes without a vote keep it, or two sites can take the
    witness."""
    plain = alike(nodes, witness=witness, version=WindowsVersion.WINDOWS_2016)
    members = tuple(
        replace(node, votes=int(n < nodes - silent), site="xy"[n >= in_one] if in_one else None)
        for n, node in enumerate(plain.nodes)
    )
    sites = tuple(map(Site, sorted({node.site for node in members} - {None})))
    pooled = replace(plain, nodes=members, sites=sites, pool="S2D", lower_priority=lower)
    wiring = Wiring(pooled, Exposure())
    shares = {Availabilities(wiring, losses).of() for losses in Losses}
    sets = {frozenset(fault_sets(Situations(wiring, losses)).sets) for losses in Losses}
    answers = max(len(shares), len(sets))
    assert len(estimate(pooled, Exposure()).cluster.available) == answers
