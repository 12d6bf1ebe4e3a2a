"""Groups move only where they may and as often as they may, arrive there, and come back."""

from pathlib import Path

from quorate.checker.claim import named
from quorate.families.windows.groups.claims.catalogue import claims_about_groups
from quorate.families.windows.readers import read_clusters

NAMES = (
    "right-owner",
    "threshold-respected",
    "no-ping-pong",
    "completes",
    "failback-happens",
    "anti-affinity",
    "failover-needs-cause",
    "restarts-limited",
    "paused-takes-nothing",
    "drain-empties",
    "failback-by-policy",
    "returns-remembered",
    "next-owner",
    "moves-arrive",
)

OF_GROUPS = (
    claim
    for imported in read_clusters(Path(__file__).parent / "clusters")
    for claim in claims_about_groups(imported.cluster)
)
CLAIMS = named(OF_GROUPS, *NAMES)
