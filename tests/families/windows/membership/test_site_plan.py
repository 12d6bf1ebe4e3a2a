"""The drawing of a cluster as it is configured."""

from dataclasses import replace
from pathlib import Path

import pytest
from hypothesis import given, settings

from quorate.drawing.layout import svg
from quorate.families.windows.config import (
    Cluster,
    Node,
    NodeAndFileShareMajority,
    NodeMajority,
    Site,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.membership.explanation.vote_text import votes_of_witness
from quorate.families.windows.membership.picture.site_plan import site_plan
from quorate.families.windows.readers import read_cluster
from tests.laws import broken_by, not_accessible, too_small
from tests.pictured import ANY_NAMES, lines_of

CLUSTERS = sorted((Path(__file__).parents[4] / "proofs" / "clusters").glob("*.toml"))

FIVE = Cluster(
    "five",
    (*(Node(name, site="X") for name in "ABC"), Node("D", site="Y"), Node("E", 0, site="Y")),
    NodeAndFileShareMajority(),
    Witness("w", WitnessKind.FILE_SHARE, ("A", "B", "C"), "Y"),
    sites=(Site("X"), Site("Y")),
)


@pytest.mark.slow
def test_the_site_plan_shows_sites_votes_and_paths_to_the_witness(golden):
    drawn = site_plan(FIVE)
    golden(drawn.description)
    shown = lines_of(svg(drawn.source(), embedded=True))
    assert shown.count("1 vote") == 5
    assert {"X", "Y", "no vote"} <= set(shown)
    assert "D and E cannot reach the witness" in drawn.description


@pytest.mark.parametrize(
    ("nodes", "version", "said"),
    [
        ("ABCDE", WindowsVersion.WINDOWS_2019, "1 vote, not counted while all nodes run"),
        ("ABCD", WindowsVersion.WINDOWS_2019, "1 vote"),
        ("ABCDE", WindowsVersion.WINDOWS_2012, "1 vote"),
        ("ABCDE", WindowsVersion.WINDOWS_2008, "1 vote"),
    ],
)
def test_the_site_plan_says_when_the_witness_has_no_vote(nodes, version, said):
    """Rule Q12: from 2012 R2 on, it counts only while an even number of nodes votes."""
    share = Witness("w", WitnessKind.FILE_SHARE, tuple(nodes))
    cluster = Cluster(
        "c", tuple(map(Node, nodes)), NodeAndFileShareMajority(), share, version=version
    )
    assert votes_of_witness(cluster) == said
    assert said in " ".join(lines_of(svg(site_plan(cluster).source(), embedded=True)))


def test_many_nodes_that_are_alike_share_a_box(golden):
    nodes = tuple(Node(f"N{number:02}") for number in range(1, 65))
    many = Cluster("many", (*nodes[:63], replace(nodes[63], votes=0)), NodeMajority())
    golden(site_plan(many).description)


@pytest.mark.slow
@pytest.mark.parametrize("path", CLUSTERS, ids=lambda path: path.stem)
def test_pictures_follow_the_rules_for_text(path):
    block = site_plan(read_cluster(path).cluster).block
    assert broken_by(block) == []
    assert too_small(block) == []


@settings(max_examples=10)
@given(ANY_NAMES)
def test_any_names_are_drawn(names):
    nodes = tuple(Node(name, site=names[0]) for name in names)
    named = Cluster(names[1], nodes, NodeMajority(), sites=(Site(names[0]),))
    assert not_accessible(svg(site_plan(named).source(), embedded=True)) == []
