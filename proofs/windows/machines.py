"""Virtual machines run only once, even while a node that was cut off has not noticed. They run with
their files, and keep their memory in planned moves."""

from pathlib import Path

from quorate.checker.claim import named
from quorate.families.windows.groups.claims.catalogue import claims_about_groups
from quorate.families.windows.readers import read_clusters

NAMES = (
    "vm-runs-once",
    "vm-has-disk",
    "planned-keeps-memory",
)

OF_GROUPS = (
    claim
    for imported in read_clusters(Path(__file__).parents[1] / "clusters")
    for claim in claims_about_groups(imported.cluster)
)
CLAIMS = named(OF_GROUPS, *NAMES)
