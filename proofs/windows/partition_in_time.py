"""No partition runs on an outdated configuration, and no change is lost, in every cluster."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from quorate.checker.claim import Claim, Expectation
from quorate.families.windows.config import Cluster
from quorate.families.windows.membership.claims.versions import (
    changes,
    partition_in_time,
    partition_in_time_if_unread,
)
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

# Two nodes that need each other change nothing while one is away.
NEVER_OUTDATED = {"Branch office"}


def claims(cluster: Cluster) -> Iterator[Claim]:
    known = partition_in_time(cluster)
    never = cluster.name in NEVER_OUTDATED
    yield replace(known, expectation=Expectation.NEVER_HAPPENS) if never else known
    yield from changes(cluster)
    if not cluster.groups:
        yield from partition_in_time_if_unread(cluster)


CLAIMS = tuple(claim for cluster in CLUSTERS for claim in claims(cluster))
