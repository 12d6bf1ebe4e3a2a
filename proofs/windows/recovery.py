"""After everything is repaired, the cluster runs again without an operator, in every cluster in
clusters/."""

from pathlib import Path

from quorate.families.windows.membership.claims.catalogue import joining_again, recovery
from quorate.families.windows.readers import read_clusters

HERE = Path(__file__).parents[1] / "clusters"

# The clusters of many nodes differ in their quorum mode, of which smaller ones show as much, and
# steps are judged by a few nodes however many there are. So one of them is asked: that with sites.
MANY = 16

CLUSTERS = [
    imported.cluster
    for imported in read_clusters(HERE)
    if len(imported.cluster.nodes) <= MANY or imported.cluster.sites
]

CLAIMS = tuple(
    claim for cluster in CLUSTERS for claim in (recovery(cluster), *joining_again(cluster))
)
