"""Which corosync clusters in this folder can be split, and which faults they survive."""

from dataclasses import replace
from pathlib import Path

from quorate.checker.claim import Claim, Expectation, named
from quorate.families.corosync.family import Corosync
from quorate.families.corosync.proof import NeedsEveryVote
from quorate.families.kit.mutants import proved

HERE = Path(__file__).parent
FAMILY = Corosync()
CLUSTERS = [
    FAMILY.read(file.path, file.supplement).config
    for file in FAMILY.find(HERE, sorted(HERE.iterdir()))
]

REFUTED = {
    "pair-plain": {"survives-crash(1)", "survives-isolation(1)"},
    "pair-two-node": {"no-split-brain"},
    "four-lowest-tie-breaker": {"no-split-brain"},
    "five-last-man-standing": {"no-split-brain"},
    "three-qdevice-lms": {"no-split-brain"},
}
[PLAIN_PAIR] = (cluster for cluster in CLUSTERS if cluster.name == "pair-plain")
[QDEVICE_PAIR] = (cluster for cluster in CLUSTERS if cluster.name == "pair-qdevice")
NETWORK_FAULTS = named(FAMILY.claims(QDEVICE_PAIR), "survives-isolation", "survives-partition")


def expected(claim: Claim) -> Claim:
    if claim.name in REFUTED.get(claim.subject.name, ()):
        return replace(claim, expectation=Expectation.REFUTED, mutants=())
    if claim in NETWORK_FAULTS:
        return proved([claim], claim.name, NeedsEveryVote)
    return claim


CLAIMS = tuple(
    expected(claim)
    for cluster in CLUSTERS
    for claim in (*FAMILY.claims(cluster), *FAMILY.claims_on_request(cluster))
    # links_and_watchdogs.py has the claims about partial faults.
    if claim.name not in cluster.partial_properties
    # An operator splits every cluster in the same way.
    if not claim.is_generic or cluster is PLAIN_PAIR
)
