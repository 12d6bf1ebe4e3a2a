"""Sets of faults, compared with a twin in which they happen one after another or several at once,
in every order, before anything is repaired."""

from collections.abc import Callable
from functools import cache
from itertools import combinations

import pytest
from hypothesis import given, strategies as st

from quorate.families.windows.config import (
    Cluster,
    Exposure,
    Node,
    NodeMajority,
    Site,
    WindowsVersion,
)
from quorate.families.windows.counting.situations import Situations
from quorate.families.windows.counting.thresholds import Losses
from quorate.families.windows.counting.wiring import Component, Wiring
from tests.families.windows.availability.test_shares_of_time import everything
from tests.sweeping import examples

Faults = frozenset[Component]


def falls_apart(wiring: Wiring, running: int, down: int) -> frozenset[int]:
    """The sets of nodes that may continue, by rules M2 and Q1. 0 means that the cluster may
    stop."""
    alive = running & ~down
    places = [place for place, nodes in enumerate(wiring.places) if nodes & alive]

    def nodes_of(some: tuple[int, ...]) -> int:
        return sum(wiring.places[place] for place in some) & alive

    together = [
        some
        for size in range(1, len(places) + 1)
        for some in combinations(places, size)
        if all(wiring.joined(one, other, down) for one, other in combinations(some, 2))
    ]
    most = max((nodes_of(some).bit_count() for some in together), default=0)
    votes = wiring.cluster.votes.nodes
    found = set[int]()
    for some in together:
        side = nodes_of(some)
        if side.bit_count() == most:
            rest = falls_apart(wiring, alive & ~side, down) if alive & ~side else frozenset({0})
            own = sum(votes[name] for name, bit in wiring.nodes.items() if bit & side)
            found |= {side} if 2 * own > sum(votes.values()) else rest
    return frozenset(found or {0})


def goes_on(wiring: Wiring) -> Callable[[Faults], bool]:
    """Whether the cluster keeps running, in whatever order the faults happen."""

    @cache
    def left(failed: Faults) -> frozenset[int]:
        if not failed:
            return frozenset({wiring.members})
        sizes = range(1, len(failed) + 1)
        last = (frozenset(some) for size in sizes for some in combinations(failed, size))
        before = frozenset[int]().union(*(left(failed - some) for some in last))
        down = wiring.taken(failed)
        return frozenset[int]().union(*(falls_apart(wiring, one, down) for one in before))

    return lambda failed: 0 not in left(failed)


def smallest(stops: Callable[[Faults], bool], wiring: Wiring, most: int = 3) -> set[Faults]:
    found = set[Faults]()
    for size in range(1, most + 1):
        for failed in map(frozenset, combinations(everything(wiring), size)):
            if not any(one <= failed for one in found) and stops(failed):
                found.add(failed)
    return found


@st.composite
def in_sites(draw: st.DrawFn) -> Wiring:
    """Up to six nodes, in up to three sites or in none."""
    sites = draw(st.lists(st.sampled_from(["x", "y", "z", None]), min_size=1, max_size=5))
    nodes = tuple(Node(f"N{n}", draw(st.sampled_from([1, 1, 0])), s) for n, s in enumerate(sites))
    heard = (Node("N", 1, sites[0]), *nodes)
    named = tuple(map(Site, sorted({site for site in sites if site is not None})))
    static = WindowsVersion.WINDOWS_2008
    return Wiring(Cluster("c", heard, NodeMajority(), sites=named, version=static), Exposure())


@pytest.mark.slow
@examples(40)
@given(in_sites())
def test_they_stop_it_in_some_order_and_are_all_where_that_is_stated(wiring):
    situations, runs = Situations(wiring, Losses.AT_ONCE), goes_on(wiring)
    found = smallest(lambda failed: not situations.goes_on(failed), wiring)
    assert not any(map(runs, found))
    if wiring.parts_clearly_in_any_order:
        assert found == smallest(lambda failed: not runs(failed), wiring)


def test_links_that_fail_one_after_another_can_stop_what_survives_both_at_once():
    """The two nodes of z stay with y, then lose it, and x with it. Together, x and y had the
    votes."""
    votes = {"N1": ("x", 1), "N2": ("y", 1), "N3": ("z", 1), "N4": ("z", 0)}
    nodes = tuple(Node(name, number, site) for name, (site, number) in votes.items())
    sites, static = (Site("x"), Site("y"), Site("z")), WindowsVersion.WINDOWS_2008
    cluster = Cluster("three sites", nodes, NodeMajority(), sites=sites, version=static)
    wiring = Wiring(cluster, Exposure())
    links = frozenset(one for one in wiring.shared if one.name in {"x - z", "y - z"})
    assert len(links) == 2
    assert Situations(wiring, Losses.AT_ONCE).goes_on(links)
    assert not goes_on(wiring)(links)
    assert not wiring.parts_clearly_in_any_order
