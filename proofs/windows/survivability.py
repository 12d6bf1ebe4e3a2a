"""Each cluster in clusters/ survives what its file promises. For those that promise nothing about
two different faults, the result is reported."""

from pathlib import Path

from quorate.families.windows.membership.claims.survival import survivability
from quorate.families.windows.readers import read_clusters

CLAIMS = tuple(
    claim
    for imported in read_clusters(Path(__file__).parents[1] / "clusters")
    for claim in survivability(imported.cluster, imported.requirements)
)
