"""Dynamic quorum: the last node, two halves, and forced configurations, for the clusters of 2012 R2
and later in clusters/small."""

from pathlib import Path

from quorate.families.windows.membership.claims.forced import forced
from quorate.families.windows.membership.claims.last_man import last_man
from quorate.families.windows.membership.claims.ties import ties
from quorate.families.windows.readers import read_cluster

HERE = Path(__file__).parents[1] / "clusters" / "small"
CLUSTERS = [
    read_cluster(HERE / f"{name}.toml").cluster
    for name in ("three-nodes-2012-r2", "two-sites-2012-r2", "two-sites-2019")
]

CLAIMS = tuple(
    claim
    for cluster in CLUSTERS
    for claim in (*last_man(cluster), *ties(cluster), *forced(cluster))
)
