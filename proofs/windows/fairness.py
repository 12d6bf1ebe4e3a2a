"""Why claims about what happens in the end need to assume fairness: without it, each is refuted by
a loop in which something is postponed for ever.

That is a property of the claim, not of a cluster, so each is asked about one group that shows it.
"""

from pathlib import Path

from quorate.checker.claim import Claim, named
from quorate.families.windows.groups.claims.catalogue import unfair
from quorate.families.windows.readers import read_cluster

SHOWN = (
    # claim, cluster whose first group shows it
    ("no-stuck-pending-if-pending-for-ever", "web-pair"),
    ("completes-if-pending-for-ever", "web-pair"),
    ("failback-happens-if-time-stands-still", "small/home-at-night"),
    ("served-again-if-nobody-asks", "small/two-subnets"),
)


def claim_of(name: str, file: str) -> Claim:
    """The claim with this name about the first group of the cluster."""
    cluster = read_cluster(Path(__file__).parents[1] / "clusters" / f"{file}.toml").cluster
    return named(unfair(cluster, cluster.groups[0]), name)[0]


CLAIMS = tuple(claim_of(name, file) for name, file in SHOWN)
