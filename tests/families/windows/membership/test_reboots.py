"""A reboot hands over the vote as a planned stop does, and is never refused. Where Microsoft says
otherwise than a run, or nothing, the first sentence about the run names the exception."""

import pytest
import z3

from quorate.checker.deciding.batch import decide_batch
from quorate.checker.deciding.completion import complete_results
from quorate.families.windows.claims import claims_under
from quorate.families.windows.membership.assumptions import Assumptions, Faults
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.rules.dynamic_quorum import Leaving
from quorate.families.windows.membership.rules.spec import rest_keeps_quorum
from quorate.families.windows.membership.scenario import MembershipScenario
from quorate.families.windows.readers.native import read_document
from quorate.system import expanded
from tests.handmade import selection

pytestmark = pytest.mark.slow

MAJORITY = {"quorum": {"mode": "node-majority"}}
STATIC = {"quorum": {"mode": "node-majority", "dynamic": False}}
SHARE = {"quorum": {"mode": "node-and-file-share-majority"}, "witness": {"name": "share"}}


def answer(nodes, more, faults):
    """The verdict about these faults in order, and the first sentence about the end of its run."""
    promised = {"in_order": [{"faults": faults.split()}]}
    read = read_document({"version": "2025", "nodes": [*nodes], "survives": promised, **more}, "f")
    name = "survives-" + "-then-".join(faults.split())
    queries = selection(read.cluster, read.requirements, (name,)).queries()
    result, *_ = complete_results([*decide_batch(queries, 120.0, certify=False)])
    explanation = result.explanation()
    return result.verdict, explanation.data()["conclusion"]["sentences"][0] if explanation else ""


@pytest.mark.parametrize(
    ("nodes", "more", "faults", "verdict", "told"),
    [
        ("AB", MAJORITY, "reboot", "proved", ""),
        ("AB", MAJORITY | {"version": "2012"}, "reboot", "proved", ""),
        ("ABC", MAJORITY, "reboot reboot", "proved", ""),
        ("ABC", MAJORITY, "crash reboot", "proved", ""),
        ("ABC", MAJORITY, "planned-stop reboot", "proved", ""),
        ("ABC", MAJORITY, "reboot crash", "refuted", "reboots and"),
        ("AB", MAJORITY, "reboot reboot", "refuted", "reboots"),
        ("AB", MAJORITY, "reboot planned-stop", "never happens", ""),
        ("AB", STATIC, "reboot", "refuted", "reboots"),
        ("AB", SHARE, "reboot", "proved", ""),
        ("AB", SHARE | {"witness": {"on_node": "A"}}, "reboot", "refuted", "A reboots"),
        (["A", {"name": "B", "votes": 0}], MAJORITY, "reboot", "refuted", "A reboots"),
    ],
)
def test_a_reboot_is_survived_if_the_others_have_quorum_with_its_vote(
    nodes, more, faults, verdict, told
):
    word, sentence = answer(nodes, more, faults)
    assert word == verdict
    assert told in sentence


@pytest.mark.parametrize("version", ["2012", "2012 R2"])
@pytest.mark.parametrize("more", [MAJORITY, SHARE])
@pytest.mark.parametrize("votes", ["11", "1111", "1101"])
def test_votes_that_are_handed_over_give_the_rest_quorum(version, more, votes):
    """The guard of a reboot says so, and would otherwise hide runs."""
    nodes = [{"name": f"N{place}", "votes": int(own)} for place, own in enumerate(votes)]
    cluster = read_document({"version": version, "nodes": nodes, **more}, "f").cluster
    model = MembershipScenario(cluster, Assumptions()).model()
    leaving = Leaving(model.state, model.quorum)
    hidden = z3.And(*leaving.hands_over, leaving.all_store, z3.Not(rest_keeps_quorum(leaving)))
    assert z3.Solver().check(expanded(model.system.definitions, hidden)) == z3.unsat


def test_a_stored_run_in_which_a_reboot_is_a_crash_keeps_its_claim_and_names_that_assumption(
    golden,
):
    cluster = read_document({"version": "2019", "nodes": ["A", "B"], **MAJORITY}, "f").cluster
    stored = Assumptions(
        faults=Faults.only([ActionLabel.CRASH]),
        repairs=False,
        settled=True,
        restarts=False,
        commits=False,
        planned_stop=0,
        in_order=(ActionLabel.CRASH,),
        reboots=(True,),
    )
    (claim,) = claims_under(MembershipScenario(cluster, stored))
    assert claim.name == "survives-reboot"
    golden(claim.assuming)


@pytest.mark.parametrize(
    ("fault", "is_open"), [("witness", True), ("planned-stop path", True), ("crash", False)]
)
def test_the_vote_of_a_witness_beside_the_only_voter_is_called_open(fault, is_open):
    word, sentence = answer(["A", {"name": "B", "votes": 0}], SHARE, fault)
    assert word == "refuted"
    assert ("unless the witness has no vote" in sentence) == is_open


@pytest.mark.parametrize(
    ("racks", "version", "faults", "is_named"),
    [
        ("LLRR", "2025", "site crash", True),
        ("LLRR", "2025", "crash crash crash", True),
        ("LLRR", "2022", "site crash", False),
        ("LLLR", "2025", "crash crash crash", False),
    ],
)
def test_a_pool_that_loses_a_rack_and_a_node_names_the_campus_cluster(
    racks, version, faults, is_named
):
    nodes = [{"name": f"N{place}", "site": rack} for place, rack in enumerate(racks)]
    more = SHARE | {"version": version, "sites": ["L", "R"], "pool": "Pool"}
    word, sentence = answer(nodes, more, faults)
    assert word == "refuted"
    assert ("unless this is a campus cluster" in sentence) == is_named
