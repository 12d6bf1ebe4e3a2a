"""A witness on a machine that the cluster itself runs. One crash certainly takes both; what happens
next is not certain."""

import pytest

from quorate.checker.parallel.run import Limits, run
from quorate.checker.query import ProofFound, QueryKind
from quorate.checker.results import Result
from quorate.checker.selection import Selection
from quorate.families.windows.advice import answers as cluster_answers
from quorate.families.windows.family import Windows
from quorate.families.windows.membership.claims.survival import WITNESS_HOST
from quorate.families.windows.readers import Imported, parse_native
from quorate.system import Refuted, Trace
from tests.families.windows.advice.advising import advice_for, decisions_of, of_quorum


def pair(version: str, nodes: str = '"A", "B"') -> Imported:
    text = rf"""
        name = "Hosts"
        version = "{version}"
        nodes = [{nodes}]
        quorum.mode = "node-and-file-share-majority"
        witness.name = '\\DC01\witness'
        [survives]
        isolation = 0
        witness = 0
        any_two = false
        [[groups]]
        name = "DC01"
        [[groups.resources]]
        name = "Virtual Machine DC01"
        kind = "virtual-machine"
    """
    return parse_native(text, "hosts.toml")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("nodes", "word"), [('"A", "B"', "refuted"), ('"A", "B", "C", "D"', "proved")]
)
@pytest.mark.parametrize("version", ["2008", "2022"])
def test_the_node_that_has_the_server_of_the_witness_takes_two_votes(version, nodes, word):
    read = pair(version, nodes)
    choice = Selection(Windows(), read, ())
    asked = [q for q in choice.queries() if q.claim.name == WITNESS_HOST]
    found = {f.query.kind: f.verdict for f in run(asked, Limits(60.0, 1), certify=False)}
    assert found[QueryKind.CLAIM] == word
    open_ = {result.query.claim.name for result in choice.not_asked()}
    assert {"survives-crash(1)", "planned-stop-keeps-quorum"} <= open_


def test_a_cluster_that_has_no_share_any_more_is_asked_nothing_of_it():
    """Somebody may edit the quorum mode in the output of `convert` and leave the rest."""
    text = r"""
        nodes = ["A", "B", "C"]
        quorum.mode = "node-majority"
        [[unmodelled]]
        setting = 'SharePath = \\DC01\witness'
        touches = "survival"
        why = "the cluster runs its server"
    """.replace("\\\\", "\\")
    read = parse_native(text, "hosts.toml")
    choice = Selection(Windows(), read, ())
    assert WITNESS_HOST not in {claim.name for claim in choice.claims()}


OUTSIDE = "move the witness to a server outside the cluster"
CLOUD = "replace the witness with a cloud witness"


@pytest.mark.slow
def test_advice_is_to_put_it_outside():
    [first, *_] = advice_for(pair("2008")).repairs
    assert first.decisions == (OUTSIDE,)
    assert first.verdicts["survives-crash(1)"] == ("UNKNOWN", "PROVED")


@pytest.mark.slow
def test_advice_for_a_page_does_not_take_what_was_not_asked_for_unknown(monkeypatch):
    """A setting that makes a claim unknown for this cluster need not affect it with another
    witness."""
    read = pair("2008")
    choice = Selection(Windows(), read, ())

    def run(queries, *_, **__):
        for one in queries:
            fails = one.claim.name == WITNESS_HOST and one.kind is QueryKind.CLAIM
            answer = Refuted(Trace({}), "told", shortest=True) if fails else ProofFound((), "told")
            yield Result(one, answer, 0.0, {})

    monkeypatch.setattr(cluster_answers, "run", run)
    found = [*choice.not_asked(), *run(choice.queries())]
    advice = advice_for(read, found)
    assert (OUTSIDE,) in decisions_of(advice)
    # Under the name that it has in every other report about this cluster.
    assert advice.failing == (WITNESS_HOST,)
    assert advice.not_helped == []


@pytest.mark.parametrize(
    ("version", "offered"), [("2012 R2", {OUTSIDE}), ("2016", {OUTSIDE, CLOUD})]
)
def test_a_cloud_is_offered_where_there_is_one(version, offered):
    assert {*of_quorum(pair(version))} & {OUTSIDE, CLOUD} == offered
