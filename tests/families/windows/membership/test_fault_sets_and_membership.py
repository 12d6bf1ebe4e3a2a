"""What is said about faults by counting votes agrees with the reference of the model of membership,
and with the published table about dynamic quorum."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import chain, combinations

import pytest
from hypothesis import example, given, strategies as st

from quorate.families.windows.availability.fault_sets import fault_sets
from quorate.families.windows.config import (
    Cluster,
    Exposure,
    Failing,
    Node,
    NodeAndDiskMajority,
    NodeAndFileShareMajority,
    NodeMajority,
    Site,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.counting.situations import Situations
from quorate.families.windows.counting.thresholds import Losses
from quorate.families.windows.counting.wiring import Component, Wiring
from quorate.families.windows.membership.assumptions import Assumptions
from tests.corpus.random_clusters import clusters
from tests.families.windows.membership.plain_membership import NOBODY, Plain, PlainMembership
from tests.families.windows.membership.plain_votes import survives
from tests.sweeping import examples


class Happening:
    """Components fail one after another, and the cluster makes any choice that it can."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.reference = PlainMembership(cluster, Assumptions())

    def ends(self, failed: Iterable[Component]) -> Iterator[Plain]:
        witness = self.cluster.witness
        nows = [self.reference.first(h) for h in (witness.reached_by if witness else (None,))]
        for one in failed:
            nows = list(dict.fromkeys(then for now in nows for then in self._after(now, one)))
        yield from nows

    def _after(self, now: Plain, one: Component) -> Iterator[Plain]:
        found = [
            then for w in (None, *self.cluster.node_names) if (then := self._step(now, one, w))
        ]
        for then in found or [now]:  # what is down already does not fail again
            taken = [self.reference.take_witness(then, node) for node in self.cluster.node_names]
            yield from [held for held in taken if held is not None] or [then]

    def _step(self, now: Plain, one: Component, winner: str | None) -> Plain | None:
        match one.of:
            case Failing.NODE:
                return self.reference.crash(now, one.name, winner)
            case Failing.SITE:
                return self.reference.site_failure(now, one.name, winner)
            case Failing.WITNESS:
                return self.reference.witness_failure(now, winner)
            case Failing.PATH:
                return self.reference.path_failure(now, one.name, winner)
            case Failing.LINK:
                side = frozenset(self.cluster.nodes_in("Berlin"))
                at = self.cluster.witness.site if self.cluster.witness is not None else None
                if at is not None:  # A disk is also reached over the link to its site.
                    now = replace(now, paths=now.paths.intersection(self.cluster.nodes_in(at)))
                share = {None: "both sides", "Berlin": "the side cut off", "Bonn": "the other side"}
                return self.reference.partition(now, side, share[at], winner)
        raise AssertionError(one)


def can_lose(cluster: Cluster) -> list[Component]:
    """The components that can fail, in an order in which it does not matter that votes are lost
    before the network is."""
    wiring = Wiring(cluster, Exposure())
    paths = cluster.witness.reached_by if cluster.witness is not None else ()
    found = [Component(Failing.NODE, name) for name in cluster.node_names]
    found += [Component(Failing.PATH, name) for name in paths]
    found += [one for one in wiring.shared if one.of not in {Failing.LINK, Failing.NODE}]
    in_two = [{node.site for node in cluster.nodes} == {"Berlin", "Bonn"}]
    return found + [one for one in wiring.shared if one.of is Failing.LINK and all(in_two)]


@st.composite
def in_two_sites(draw: st.DrawFn) -> Cluster:
    """All nodes are in one of two sites, and perhaps the witness too."""
    cluster = draw(clusters(sizes=(2, 3, 4)))
    bonn = draw(st.integers(1, len(cluster.nodes) - 1))
    places = ["Bonn" if place < bonn else "Berlin" for place in range(len(cluster.nodes))]
    nodes = tuple(replace(n, site=s) for n, s in zip(cluster.nodes, places, strict=True))
    witness = cluster.witness
    if witness is not None and witness.on_node is None:
        witness = replace(witness, site=draw(st.sampled_from([None, "Berlin", "Bonn"])))
    sites = (Site("Berlin"), Site("Bonn"))
    return replace(cluster, nodes=nodes, witness=witness, sites=sites)


DISK_BEHIND_A_LINK = Cluster(
    "c",
    (Node("A", votes=0, site="Berlin"), Node("B", votes=0, site="Bonn")),
    NodeAndDiskMajority(),
    Witness("W", WitnessKind.DISK, ("A", "B"), site="Berlin"),
    sites=(Site("Berlin"), Site("Bonn")),
    version=WindowsVersion.WINDOWS_2016,
    dynamic_quorum=False,
)


@pytest.mark.slow
@examples(20)
@example(DISK_BEHIND_A_LINK)
@given(clusters(sizes=(1, 2, 3)) | in_two_sites())
def test_counted_survival_agrees_with_the_reference_model(cluster):
    """With static votes, for every two and three components that can fail."""
    situations = Situations(Wiring(cluster, Exposure()), Losses.AT_ONCE)
    happening, every = Happening(cluster), can_lose(cluster)
    for failed in chain.from_iterable(combinations(every, size) for size in (1, 2, 3)):
        ends = [bool(NOBODY.union(*end.partitions)) for end in happening.ends(failed)]
        assert ends
        assert situations.has_quorum(failed) == all(ends), failed


def newest(nodes: int, *, witness: bool) -> Cluster:
    members = tuple(Node(name) for name in "ABCDEFG"[:nodes])
    if not witness:
        return Cluster("c", members, NodeMajority(), version=WindowsVersion.WINDOWS_2025)
    share = Witness("W", WitnessKind.FILE_SHARE, tuple("ABCDEFG"[:nodes]))
    rule = NodeAndFileShareMajority()
    return Cluster("c", members, rule, share, version=WindowsVersion.WINDOWS_2025)


@pytest.mark.parametrize("witness", [False, True])
@pytest.mark.parametrize("nodes", [2, 3, 4, 5])
@pytest.mark.parametrize("losses", Losses)
def test_the_crashes_that_stop_a_cluster_match_a_direct_count(nodes, witness, losses):
    """With dynamic quorum. If it depends on luck, the crashes count as stopping it."""
    situations = Situations(Wiring(newest(nodes, witness=witness), Exposure()), losses)
    sets = fault_sets(situations).sets
    [crashes] = [one for one in sets if {part.of for part in one.parts} == {Failing.NODE}]
    stops = crashes.size
    in_turn = losses is Losses.IN_TURN
    by_hand = [
        survives(nodes, (1,) * number if in_turn else (number,), witness=witness) == {True}
        for number in range(1, nodes + 1)
    ]
    assert by_hand == [number < stops for number in range(1, nodes + 1)]
    lost = (1,) * stops if in_turn else (stops,)
    assert crashes.certain is (survives(nodes, lost, witness=witness) == {False})


@pytest.mark.parametrize(("nodes", "fewest"), [(3, 1), (4, 2), (5, 3)])
def test_a_witness_that_failed_may_keep_its_vote_in_2012(nodes, fewest):
    """Three nodes and that vote make four votes, so the loss of one more node stops them. From 2012
    R2 on, the witness loses its vote, and two of three nodes continue."""
    old = replace(newest(nodes, witness=True), version=WindowsVersion.WINDOWS_2012)
    for cluster, stops in ((old, fewest), (newest(nodes, witness=True), nodes - 1)):
        situations = Situations(Wiring(cluster, Exposure()), Losses.IN_TURN)
        [lost] = [
            one
            for one in fault_sets(situations).sets
            if {part.of for part in one.parts} == {Failing.WITNESS, Failing.NODE}
        ]
        assert lost.size == 1 + stops
        assert not (cluster is old and lost.certain)
