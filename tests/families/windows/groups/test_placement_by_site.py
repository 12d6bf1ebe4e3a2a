"""Groups in clusters with several sites. From 2016 on, sites influence where a group goes, but it
is not documented how."""

from dataclasses import replace

import pytest

from quorate.checker.claim import Claim
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.checker.results import Result
from quorate.families.windows.claims import claims_about
from quorate.families.windows.config import (
    Cluster,
    Group,
    Node,
    NodeMajority,
    Requirements,
    Resource,
    Site,
    WindowsVersion,
)
from quorate.system import Refuted

pytestmark = pytest.mark.slow

OLD, NEW = WindowsVersion.WINDOWS_2012_R2, WindowsVersion.WINDOWS_2016
FIRST, SECOND = (
    Group(name, (Resource(name.lower()),), ("A", "B"), anti_affinity=("names",))
    for name in ("First", "Second")
)
SITES = Cluster(
    "two sites",
    (Node("A", site="east"), Node("B", site="east"), Node("C", site="west")),
    NodeMajority(),
    sites=(Site("east"), Site("west")),
    groups=(FIRST, SECOND),
    version=NEW,
    dynamic_quorum=False,
)
ONE_SITE = replace(
    SITES,
    nodes=tuple(replace(node, site="east") for node in SITES.nodes),
    sites=(Site("east"),),
)


def claim_of(of: Cluster, name: str) -> Claim:
    claims = claims_about(of, Requirements())
    return next(claim for claim in claims if (claim.name, claim.about) == (name, "First"))


def asked(claim: Claim) -> Result:
    (found,) = decide_batch([Query(claim, QueryKind.CLAIM)], 300.0, certify=False)
    return found


@pytest.mark.parametrize(
    ("of", "by_list"),
    [
        (SITES, False),
        (replace(SITES, version=OLD), True),
        (ONE_SITE, True),
        # Where C stands nobody says, so it may be elsewhere.
        (replace(ONE_SITE, nodes=(*ONE_SITE.nodes[:2], Node("C"))), False),
    ],
)
def test_the_node_list_decides_only_without_site_aware_placement(of, by_list):
    claim = claim_of(of, "next-owner")
    assert ("the next node in its node list" in claim.sentence) is by_list
    open_order = "are in several sites (the placement order is not documented)"
    assert any(open_order in one for one in claim.scenario.sentences()) is not by_list
    assert isinstance(asked(claim).answer, ProofFound)


def test_a_group_may_stay_in_its_site_beside_one_that_it_avoids():
    """A crashes, and C is free. By its list, First goes to C. But it might also stay in the east,
    on B together with Second, unless another node of that site is free."""
    by_list = claim_of(replace(SITES, version=OLD), "never-together")
    assert isinstance(asked(by_list).answer, ProofFound)
    found = asked(claim_of(SITES, "never-together"))
    assert isinstance(found.answer, Refuted)
    said = found.explanation().text()
    assert "First and Second can end up together on B." in said
    assert "it is not documented which node role First goes to" in said
    assert isinstance(asked(claim_of(SITES, "anti-affinity")).answer, ProofFound)
