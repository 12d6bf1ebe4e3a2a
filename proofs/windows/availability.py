"""Groups come back, are not left failed while a node is free, can be moved away, and stay apart."""

from pathlib import Path

from quorate.checker.claim import named
from quorate.families.windows.groups.claims.catalogue import claims_about_groups
from quorate.families.windows.readers import read_clusters

NAMES = (
    "comes-back-after-crash",
    "comes-back-after-failure",
    "not-left-failed",
    "can-be-drained",
    "never-together",
)

OF_GROUPS = (
    claim
    for imported in read_clusters(Path(__file__).parents[1] / "clusters")
    for claim in claims_about_groups(imported.cluster)
)
CLAIMS = named(OF_GROUPS, *NAMES)
