"""A storage pool over the nodes has its own quorum, and the answer says which of the two stops
first. The published table about pools is proved in proofs/windows/published_table.py."""

from dataclasses import replace

import pytest

from quorate.checker.claim import Claim
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.checker.results import Result
from quorate.families.windows.config import (
    Cluster,
    Fault,
    Node,
    NodeAndFileShareMajority,
    Requirements,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.membership.claims.survival import survivability
from quorate.system import Refuted

pytestmark = pytest.mark.slow

NOTHING = Requirements(crash=0, isolation=0, witness=0, site=0, any_two=False)


def claim_of(
    nodes: int, *faults: Fault, pool: str | None = "Pool", reached_by: str = "ABCDE"
) -> Claim:
    """The claim that this number of nodes and a share survive the faults, one after another."""
    names = tuple("ABCDE"[:nodes])
    of = Cluster(
        "c",
        tuple(map(Node, names)),
        NodeAndFileShareMajority(),
        Witness("W", WitnessKind.FILE_SHARE, tuple(name for name in names if name in reached_by)),
        version=WindowsVersion.WINDOWS_2019,
        pool=pool,
    )
    [claim] = survivability(of, replace(NOTHING, in_order=(faults,)))
    return claim


def asked(claim: Claim) -> Result:
    (found,) = decide_batch([Query(claim, QueryKind.CLAIM)], 300.0, certify=False)
    return found


TWO_CRASHES = (Fault.CRASH, Fault.CRASH)


@pytest.mark.parametrize(
    ("nodes", "faults", "told"),
    [
        (
            3,
            TWO_CRASHES,
            ["drives of only 1 of 3 nodes", "A pool needs more than half of its drives."],
        ),
        (4, TWO_CRASHES, None),
        (
            4,
            (Fault.WITNESS, *TWO_CRASHES),
            [
                "drives of only 2 of 4 nodes",
                "only if a witness breaks the tie",
                "the worse of the two",
            ],
        ),
    ],
)
def test_a_pool_goes_with_more_than_half_of_the_drives_or_half_and_a_witness(nodes, faults, told):
    found = asked(claim_of(nodes, *faults))
    if told is None:
        assert isinstance(found.answer, ProofFound)
        return
    assert isinstance(found.answer, Refuted)
    text = found.explanation().text()
    assert "the storage pool Pool can go offline although" in text
    assert [words for words in told if words not in text] == []


def test_without_a_pool_the_cluster_survives_what_the_pool_does_not(golden):
    claim = claim_of(3, *TWO_CRASHES, pool=None)
    assert isinstance(asked(claim).answer, ProofFound)
    golden(claim.sentence)
    assert not claim.assuming


def test_a_witness_breaks_no_tie_for_nodes_without_a_path_to_it():
    """After crashes of A and B, C and D have half of the drives. Only the cluster itself
    continues."""
    found = asked(claim_of(4, *TWO_CRASHES, reached_by="AB"))
    assert isinstance(found.answer, Refuted)
    assert "the storage pool Pool can go offline although" in found.explanation().text()
    alone = asked(claim_of(4, *TWO_CRASHES, reached_by="AB", pool=None))
    assert isinstance(alone.answer, ProofFound)
