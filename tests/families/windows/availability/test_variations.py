"""Variations of a cluster by one thing more or less: each is a valid cluster, and changes nothing
else."""

import pytest
from hypothesis import given

from quorate.families.windows.availability.estimates import Varied, estimate, variations, varied
from quorate.families.windows.config import (
    Cluster,
    Exposure,
    Node,
    NodeAndFileShareMajority,
    NodeMajority,
    Risk,
    Site,
    SiteLink,
    WindowsVersion,
    Witness,
    WitnessKind,
    check_exposure,
)
from quorate.families.windows.counting.thresholds import Losses
from quorate.families.windows.readers import parse_native
from tests.corpus.random_exposures import exposed
from tests.sweeping import examples

NODES = (Node("A", site="x"), Node("B", site="y"), Node("C", 0, "y"))
SHARE = Witness("W", WitnessKind.FILE_SHARE, ("A", "B", "C"), "z")
THREE = Cluster(
    "share in a third room",
    NODES,
    NodeAndFileShareMajority(),
    SHARE,
    (Site("x"), Site("y"), Site("z")),
    version=WindowsVersion.WINDOWS_2008,
)
LINE = SiteLink("line", ("x", "z"))
EXPOSED = Exposure((LINE,), (Risk("provider", links=("line",)), Risk("rack", ("A",), ("z",))))


@pytest.mark.slow
@examples(30)
@given(exposed())
def test_each_can_be_meant(case):
    for one in variations(*case):
        check_exposure(one.exposure, one.cluster)


def test_what_there_is_more_or_less():
    found = [(one.of, one.at, len(one.cluster.nodes)) for one in variations(THREE, EXPOSED)]
    assert found == [
        (Varied.ONE_NODE_MORE, "x", 4),
        (Varied.TWO_NODES_MORE, "x", 5),
        (Varied.ONE_NODE_MORE, "y", 4),
        (Varied.TWO_NODES_MORE, "y", 5),
        (Varied.ONE_NODE_MORE_IN_EACH, None, 5),
        (Varied.VOTE_MORE, "C", 3),
        (Varied.VOTE_LESS, "A", 3),
        (Varied.VOTE_LESS, "B", 3),
        (Varied.WITNESS_LESS, None, 3),
    ]


def test_a_room_that_held_the_witness_alone_goes_with_it():
    *_, without = variations(THREE, EXPOSED)
    assert [site.name for site in without.cluster.sites] == ["x", "y"]
    assert without.exposure == Exposure(risks=(Risk("rack", ("A",)),))


def test_a_further_node_depends_on_the_feed_of_its_room():
    feed = Exposure(risks=(Risk("feed", ("B", "C")),))
    with_one = [one for one in variations(THREE, feed) if one.of is Varied.ONE_NODE_MORE]
    at_risk = {one.at: one.exposure.risks[0].nodes for one in with_one}
    assert at_risk == {"x": ("B", "C"), "y": ("B", "C", "node 1")}


def test_a_further_node_can_make_it_worse():
    """Four nodes need three, as five do, and one more thing can fail."""
    three = Cluster(
        "three", tuple(map(Node, "ABC")), NodeMajority(), version=WindowsVersion.WINDOWS_2008
    )
    [before] = estimate(three, Exposure()).cluster.available.values()
    after = {one.of: shares[Losses.AT_ONCE] for one, shares in varied(three, Exposure())}
    assert after[Varied.ONE_NODE_MORE] < before < after[Varied.TWO_NODES_MORE]


def test_where_votes_follow_two_more_nodes_are_no_worse_than_one():
    """One of four nodes has no vote; of two nodes, either may already have the only one."""
    two = Cluster("two", tuple(map(Node, "AB")), NodeMajority())
    [before] = estimate(two, Exposure()).cluster.available.values()
    after = {one.of: shares for one, shares in varied(two, Exposure())}
    one_more, two_more = after[Varied.ONE_NODE_MORE], after[Varied.TWO_NODES_MORE]
    assert before == after[Varied.VOTE_LESS][Losses.AT_ONCE] < one_more[Losses.AT_ONCE]
    assert one_more[Losses.AT_ONCE] == two_more[Losses.AT_ONCE]
    assert one_more[Losses.IN_TURN] < two_more[Losses.IN_TURN]


def test_a_replica_with_automatic_failover_keeps_its_vote():
    text = """
        nodes = ["A", "B", "C"]
        quorum.mode = "node-majority"
        [[groups]]
        name = "AG"
        automatic_failover_set = ["A", "B"]
        resources = [{ name = "R", kind = "SQL Server Availability Group" }]
    """
    changes = variations(parse_native(text, "c.toml").cluster, Exposure())
    assert [change.at for change in changes if change.of is Varied.VOTE_LESS] == ["C"]
