"""Virtual machines on a node that was cut off and keeps them, from 2016 on.

If the files of a machine are on a disk or shared volume of the cluster, the machine is paused
there, so it never runs twice. If the cluster knows of no such files, the machine keeps running, and
is also started elsewhere after a period. So that claim is refuted, unless a lost node is switched
off first or the others need it. All other claims about machines hold with isolated nodes too.
"""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from quorate.checker.claim import Claim, Expectation, named
from quorate.families.windows.config import Cluster
from quorate.families.windows.groups import Mutant
from quorate.families.windows.groups.claims.catalogue import claims_about_groups
from quorate.families.windows.readers import read_cluster

CLUSTER = read_cluster(
    Path(__file__).parents[1] / "clusters" / "small" / "isolated-machines.toml"
).cluster
MAIL, ARCHIVE, BUILD = CLUSTER.group_names
ONCE = "isolated-machine-runs-once"
NOWHERE = {ONCE, "vm-runs-once", "no-dual-activity", "one-owner"}
"""Claims that depend on where the files of a machine are."""


def asked(cluster: Cluster, about: str) -> Iterator[Claim]:
    """Every claim about a machine, expected to hold. In general, nobody knows that about
    `one-owner`; here it is known."""
    for claim in claims_about_groups(cluster):
        if claim.about == about:
            yield replace(claim, expectation=Expectation.HOLDS)


def bitten(claim: Claim) -> Claim:
    return claim.with_mutants(Mutant.KEEPS_FILES) if claim.name == ONCE else claim


PAIR = replace(CLUSTER, nodes=CLUSTER.nodes[:2], dynamic_quorum=False)
"""Neither of the two nodes can continue without the other."""

CLAIMS = (
    *map(bitten, asked(CLUSTER, MAIL)),
    *named(asked(CLUSTER, ARCHIVE), *NOWHERE),
    *(
        replace(claim, expectation=Expectation.REFUTED)
        for claim in named(asked(CLUSTER, BUILD), *NOWHERE)
    ),
    *(
        claim.with_mutants(Mutant.DOES_NOT_FENCE)
        for claim in named(asked(replace(CLUSTER, fencing=True), BUILD), ONCE)
    ),
    *named(asked(PAIR, BUILD), ONCE),
)
