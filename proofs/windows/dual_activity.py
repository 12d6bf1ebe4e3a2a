"""Nothing that has data is active twice while one side has already started it and the other has not
stopped it yet.

Reservations of disks prevent this, and so does fencing. Resources that depend on no disk are not
protected. The intranet has only a name and an address below its pages, and the ledger service does
not depend on its disk, so both are refuted. Addresses and names are in unnoticed.py.
"""

from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path

from quorate.checker.claim import Claim, Expectation, named
from quorate.families.windows.config import Cluster
from quorate.families.windows.groups import Mutant
from quorate.families.windows.groups.claims.catalogue import (
    claims_about_groups,
    dual_activity_unreserved,
)
from quorate.families.windows.readers import read_clusters

CLUSTERS = [
    imported.cluster
    for imported in read_clusters(Path(__file__).parents[1] / "clusters")
    if imported.cluster.groups
]
UNPROTECTED = {"Ledger", "Intranet"}


def expected(claim: Claim) -> Claim:
    if claim.about in UNPROTECTED:
        return replace(claim, expectation=Expectation.REFUTED)
    return claim


def dual_activity(clusters: Iterable[Cluster]) -> tuple[Claim, ...]:
    claims = (claim for cluster in clusters for claim in claims_about_groups(cluster))
    return named(claims, "no-dual-activity")


FENCED = dual_activity(replace(cluster, fencing=True) for cluster in CLUSTERS)

CLAIMS = (
    *map(expected, dual_activity(CLUSTERS)),
    *(dual_activity_unreserved(cluster, cluster.groups[0]) for cluster in CLUSTERS),
    *named(FENCED, "Ledger"),
    *(claim.with_mutants(Mutant.DOES_NOT_FENCE) for claim in named(FENCED, "Intranet")),
)
