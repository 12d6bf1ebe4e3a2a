"""What two nodes can have at the same time while one that was cut off has not noticed, and what
prevents it.

Without fencing, an address or a name that depends on no disk is active twice, and a node answers
for a group that another one owns. Fencing prevents this, and so do nodes that need each other. A
disk prevents it for everything that depends on the disk. If a lost node stops at once, it cannot
happen.
"""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from quorate.checker.claim import Claim, Expectation, named
from quorate.families.windows.config import Cluster, ResourceKind
from quorate.families.windows.groups import Mutant
from quorate.families.windows.groups.claims.catalogue import claims_about_groups, noticed_at_once
from quorate.families.windows.readers import read_cluster, read_clusters

FOLDER = Path(__file__).parents[1] / "clusters"
CLUSTERS = [imported.cluster for imported in read_clusters(FOLDER) if imported.cluster.groups]
FENCED, ON_DISK, BOTH_NEEDED = (
    read_cluster(FOLDER / "small" / f"{stem}.toml").cluster
    for stem in ("fenced-web", "address-on-disk", "both-needed")
)

NAMES = ("one-owner", "one-answers", "answers-from-owner")


def asked(*clusters: Cluster) -> tuple[Claim, ...]:
    return named((claim for cluster in clusters for claim in claims_about_groups(cluster)), *NAMES)


def expecting(expectation: Expectation, *claims: Claim) -> Iterator[Claim]:
    return (replace(claim, expectation=expectation) for claim in claims)


def open_or_closed(claim: Claim) -> Claim:
    """Refuted for the groups with an address, because none of them depends on a disk in these
    files."""
    [group] = claim.subject.groups_named([claim.about])
    is_open = group.of_kind(ResourceKind.ADDRESS)
    return replace(claim, expectation=Expectation.REFUTED if is_open else Expectation.HOLDS)


BITTEN = {
    "one-owner-if-noticed-at-once": Mutant.TRANSFERS_EARLY,
    "no-dual-activity-if-noticed-at-once": Mutant.TRANSFERS_EARLY,
    "one-answers-if-noticed-at-once": Mutant.TRANSFERS_EARLY,
    "answers-from-owner-if-noticed-at-once": Mutant.LEAVES_RESOURCES_RUNNING,
    "vm-runs-once-if-noticed-at-once": Mutant.TRANSFERS_EARLY,
}
"""For each claim, a rule that refutes it when broken, even without the window. Tried on two
groups."""


AT_ONCE = [
    claim
    for cluster in CLUSTERS
    for group in cluster.groups
    for claim in noticed_at_once(cluster, group)
]
PROTECTED = (FENCED, BOTH_NEEDED, *(replace(cluster, fencing=True) for cluster in CLUSTERS))
FIRST_GROUPS = {(cluster.name, cluster.groups[0].name) for cluster in PROTECTED}

CLAIMS = (
    *map(open_or_closed, asked(*CLUSTERS)),
    *AT_ONCE,
    *(claim.with_mutants(BITTEN[claim.name]) for claim in named(AT_ONCE, "Intranet", "ARCHIVE")),
    *(
        claim
        for claim in expecting(Expectation.HOLDS, *asked(*PROTECTED))
        if (claim.subject.name, claim.about) in FIRST_GROUPS
    ),
    *expecting(Expectation.HOLDS, *named(asked(ON_DISK), "one-owner", "one-answers")),
    *expecting(Expectation.REFUTED, *named(asked(ON_DISK), "answers-from-owner")),
)
