"""No partition runs without more than half of all configured votes, in every cluster in
clusters/."""

from pathlib import Path

from quorate.families.windows.membership.claims.catalogue import minority_rule
from quorate.families.windows.readers import read_clusters

HERE = Path(__file__).parents[1] / "clusters"
CLUSTERS = [imported.cluster for imported in read_clusters(HERE)]

CLAIMS = tuple(map(minority_rule, CLUSTERS))
