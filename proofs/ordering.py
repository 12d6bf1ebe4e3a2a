"""Resources start and stop in the order of their dependencies, in every group in clusters/.

The ledger is wrong on purpose: its service has data on a disk that it does not depend on.
"""

from dataclasses import replace
from pathlib import Path

from quorate.checker.claim import Claim, Expectation, named
from quorate.families.windows.groups.claims.catalogue import claims_about_groups
from quorate.families.windows.readers import read_clusters

NAMES = (
    "acyclic",
    "online-needs-dependencies",
    "offline-in-reverse",
    "no-lost-write",
    "no-stuck-pending",
)
BADLY_ORDERED = {("no-lost-write", "Ledger")}


def expected(claim: Claim) -> Claim:
    if (claim.name, claim.about) in BADLY_ORDERED:
        return replace(claim, expectation=Expectation.REFUTED)
    return claim


OF_GROUPS = (
    expected(claim)
    for imported in read_clusters(Path(__file__).parent / "clusters")
    for claim in claims_about_groups(imported.cluster)
)
CLAIMS = named(OF_GROUPS, *NAMES)
