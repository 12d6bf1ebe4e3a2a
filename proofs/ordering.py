"""Resources start and stop in the order of their dependencies, in every group in clusters/.

acyclic
    No resource depends on itself, directly or indirectly.
online-needs-dependencies
    A resource is online only while its dependencies are online.
offline-in-reverse
    A resource finishes stopping before its dependencies begin to stop. The formula is
    `subset(group.stopping, group.supported(group.online))`.
no-lost-write
    No disk is taken offline while a resource still has data to write to it. The group Ledger
    violates this on purpose: its service has data on a disk that it does not depend on.
no-stuck-pending
    Once failures stop, no resource stays pending forever.

These files are in model/quorate/families/windows/groups/:

    rules     rules/failover.py (`start` and `stop`)
    formulas  claims/properties.py and claims/progress_properties.py
    lemmas    proof.py, and ranking.py for liveness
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
