"""A witness shares the fate of the storage beside it, in every small placement of both."""

from itertools import product

import pytest

from quorate.checker.deciding.batch import decide_batch
from quorate.checker.faults import Detail, steps_in
from quorate.checker.installed import default_family
from quorate.checker.query import queries_about
from quorate.families.windows.config import Failing
from quorate.families.windows.counting.situations import Situations
from quorate.families.windows.counting.thresholds import Losses
from quorate.families.windows.counting.wiring import Component, Wiring, demand_of
from quorate.families.windows.membership.claims.roles import role_claims
from quorate.families.windows.readers import parse_native
from tests.families.windows.storage_placements import LINKS, SITES, WitnessLayout

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

WINDOWS = default_family()
LAYOUTS = pytest.mark.parametrize(
    "layout",
    [
        WitnessLayout(nodes, kind, site)
        for nodes, kind, site in product(("AB", "AABB", "ABBB"), ("disk", "file-share"), SITES)
    ],
    ids=lambda layout: f"{layout.sites}-{layout.witness}-in-{layout.witness_site}",
)


@LAYOUTS
def test_after_a_link_has_failed(layout):
    loaded = load(layout.text())
    config = loaded.config
    takeovers = {one.step: one for one in WINDOWS.takeovers(loaded, required_only=False)}
    wiring = Wiring(config.cluster, config.exposure)
    goes_on = Situations(wiring, Losses.AT_ONCE).goes_on
    demands = {role.name: demand_of(role, wiring) for role in config.cluster.groups}
    claims = [*role_claims(config.cluster, config.requirements)]
    for link in (link for link in LINKS if {*link} <= {*layout.all_sites}):
        step, expected = f"lose-link {link}", layout.outages(link)
        outcomes = WINDOWS.what_if(loaded, steps_in([step]), detail=Detail.OUTCOMES).outcomes
        failed = [Component(Failing.LINK, link)]
        name = f"can-run-after-cut({' - '.join(link)})"
        assert {frozenset(*outcome.running) for outcome in outcomes} == layout.winners(link)
        assert {role for outcome in outcomes for role in outcome.outages} == expected
        assert {*takeovers[step].outages} == expected
        assert {role for role in demands if not goes_on(failed, demands[role])} == expected
        assert refuted(claim for claim in claims if claim.name == name) == expected


@LAYOUTS
def test_a_side_that_needs_the_witness_reaches_the_storage_beside_it(layout):
    loaded, has_tie = load(layout.text()), layout.sites.count("A") == layout.sites.count("B")
    beside = layout.witness_site
    steps = [f"split {site}" for site in "AB"]
    takeovers = [one for one in WINDOWS.takeovers(loaded, required_only=False) if one.step in steps]
    outcomes = [
        outcome
        for step in steps
        for outcome in WINDOWS.what_if(loaded, steps_in([step]), detail=Detail.OUTCOMES).outcomes
    ]
    claims = role_claims(loaded.config.cluster, loaded.config.requirements)
    partitions = [c for c in claims if (c.name, c.about) == ("can-run-after-partition(1)", beside)]
    # Site B has a majority of its own unless there is a tie.
    may_stop = not has_tie and beside != "B"
    assert any(beside in answer.outages for answer in takeovers) == may_stop
    assert any(beside in answer.outages for answer in outcomes) == may_stop
    assert bool(refuted(partitions)) == may_stop


def load(text):
    return WINDOWS.loaded(parse_native(text, "cluster.toml"))


def refuted(claims):
    queries = [next(iter(queries_about(claim, thorough=False))) for claim in claims]
    results = [result for query in queries for result in decide_batch([query], 60, certify=False)]
    assert {result.verdict for result in results} <= {"proved", "refuted"}
    return {result.claim.about for result in results if result.verdict == "refuted"}


@pytest.mark.parametrize(("first", "is_online"), [("crash N3", True), ("lose-witness", False)])
def test_a_lost_node_does_not_count_towards_a_majority_without_the_witness(first, is_online):
    loaded = load(
        'version = "2019"\nsites = ["A", "B"]\nquorum.mode = "node-and-disk-majority"\n'
        'nodes = [{ name = "N1", site = "A" }, { name = "N2", site = "B" }, '
        '{ name = "N3", site = "B" }]\nwitness = { name = "Q", site = "A" }\n'
        'storage = [{ name = "D", sites = ["A"] }]\n'
        '[[groups]]\nname = "ERP"\nresources = [{ name = "D", kind = "disk" }]\n'
    )
    steps = [first, "split N1 N2" if is_online else "split N1 N2,N3"]
    outcomes = WINDOWS.what_if(loaded, steps_in(steps)).outcomes
    assert all(not outcome.outages for outcome in outcomes) == is_online
