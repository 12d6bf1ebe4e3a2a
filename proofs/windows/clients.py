"""Clients that follow a network name are served again."""

from pathlib import Path

from quorate.checker.claim import named
from quorate.families.windows.groups.claims.catalogue import claims_about_groups
from quorate.families.windows.readers import read_clusters

NAMES = ("served-again",)

OF_GROUPS = (
    claim
    for imported in read_clusters(Path(__file__).parents[1] / "clusters")
    for claim in claims_about_groups(imported.cluster)
)
CLAIMS = named(OF_GROUPS, *NAMES)
