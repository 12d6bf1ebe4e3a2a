"""Whoever asks whether a node can be patched hears "no" if the cluster refuses the stop, and that
it is the cluster that refuses."""

from dataclasses import replace

import pytest

from quorate.checker.claim import Claim
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.deciding.completion import complete_results
from quorate.checker.query import NeverHappens, ProofFound, Query, QueryKind
from quorate.checker.results import Result
from quorate.families.windows.claims import claims_about
from quorate.families.windows.membership.claims.refused_stops import why_refused
from quorate.families.windows.readers.native import parse_native

CLUSTER = """
version = "{}"
nodes = {}
quorum = {{ mode = "{}" }}
survives = {{ in_order = [{{ faults = {} }}] }}
"""
TWO, THREE = '["A", "B"]', '["A", "B", "C"]'
SHARE = 'node-and-file-share-majority" }\nwitness = { name = "share'


def claim(name, version, nodes, mode, faults):
    read = parse_native(CLUSTER.format(version, nodes, mode, faults), "cluster.toml")
    [found] = [c for c in claims_about(read.cluster, read.requirements) if c.name == name]
    return found


STOPS = "survives-planned-stop-then-planned-stop"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("case", "said"),
    [
        (
            (STOPS, "2019", TWO, SHARE, ["planned-stop", "planned-stop"]),
            "the cluster refuses the second stop, and a reboot, which cannot be refused, "
            "would take the cluster down",
        ),
        (
            (STOPS, "2008", THREE, "node-majority", ["planned-stop", "planned-stop"]),
            "the cluster refuses the second stop, and a reboot, which cannot be refused, "
            "would take the cluster down",
        ),
        (
            ("planned-stop-keeps-quorum", "2008", TWO, "node-majority", ["crash"]),
            "the cluster refuses every planned stop, and a reboot, which cannot be refused, "
            "would take the cluster down",
        ),
        (
            (
                "survives-crash-then-planned-stop",
                "2008",
                THREE,
                "node-majority",
                ["crash", "planned-stop"],
            ),
            "the cluster refuses every planned stop then, and a reboot, which cannot be "
            "refused, would take the cluster down",
        ),
    ],
)
def test_a_refused_stop_is_named(case, said):
    asked = claim(*case)
    [result] = complete_results(
        [*decide_batch([Query(asked, QueryKind.COVER)], 600, certify=False)]
    )
    assert isinstance(result.answer, NeverHappens)
    assert result.reason == said


def test_where_no_stop_is_refused_nothing_is_said():
    asked = claim(STOPS, "2008", '["A", "B", "C", "D", "E"]', "node-majority", ["planned-stop"] * 2)
    assert why_refused(asked) is None


DISK_IN_MADRID = """
version = "2008"
sites = ["Madrid", "Bilbao"]
nodes = [
    { name = "M1", site = "Madrid" },
    { name = "M2", site = "Madrid" },
    { name = "B1", site = "Bilbao" },
    { name = "B2", site = "Bilbao" },
]
quorum.mode = "node-and-disk-majority"
witness = { name = "Q", reached_by = ["M1", "M2"] }
survives.in_order = [{ faults = ["planned-stop", "planned-stop"] }]
"""


def test_a_proof_about_stops_names_those_that_are_refused(golden):
    """Only the nodes in Madrid reach the disk. Without the disk's vote, the others lack one, so
    Windows refuses to stop the second node there. It allows every other pair."""
    read = parse_native(DISK_IN_MADRID, "cluster.toml")
    claims = {claim.name: claim for claim in claims_about(read.cluster, read.requirements)}
    proof = ProofFound((), "induction")
    [two] = complete_results([Result(Query(claims[STOPS], QueryKind.CLAIM), proof, 0.0, {})])
    refused = "once M1 or M2 is stopped cleanly, the cluster refuses to stop the other one"
    assert two.refused == refused
    golden(two.verdict_text)
    [one] = complete_results(
        [Result(Query(claims["planned-stop-keeps-quorum"], QueryKind.CLAIM), proof, 0.0, {})]
    )
    assert one.verdict_text == "PROVED"


def test_an_error_while_finding_refused_stops_keeps_the_verdict(golden):
    def broken(_: Claim) -> str:
        raise ArithmeticError("no votes")

    asked = claim(STOPS, "2008", '["A", "B", "C", "D", "E"]', "node-majority", ["planned-stop"] * 2)
    query = Query(replace(asked, refused=broken), QueryKind.CLAIM)
    [found] = complete_results([Result(query, ProofFound((), "induction"), 0.0, {})])
    golden(found.verdict_text)
    golden(found.refused)
