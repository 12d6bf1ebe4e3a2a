"""Which nodes belong to a partition, which may leave it, and what the witness is for, in every
cluster."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from quorate.checker.claim import Claim, Expectation
from quorate.families.windows.config import Cluster
from quorate.families.windows.membership.claims.catalogue import (
    joining,
    planned_stops,
    taking_the_witness,
)
from quorate.families.windows.membership.claims.events import events
from quorate.families.windows.membership.claims.forced import forced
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

# Where each node is needed, every stop that leaves another one is refused.
NEVER_STOPPED = {"Branch office"}


def stops(cluster: Cluster) -> Iterator[Claim]:
    """The claim about planned stops, or that the cluster allows none."""
    for claim in planned_stops(cluster):
        never = cluster.name in NEVER_STOPPED
        yield replace(claim, expectation=Expectation.NEVER_HAPPENS) if never else claim


CLAIMS = tuple(
    claim
    for cluster in CLUSTERS
    for claim in (
        *joining(cluster),
        *forced(cluster),
        *stops(cluster),
        *taking_the_witness(cluster),
        *events(cluster),
    )
)
