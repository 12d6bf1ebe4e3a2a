"""The models take the steps that their rules name: all of them, no others, and with their effects.

Each cluster has something that the others lack. `make mutants` asks the same of more clusters.
"""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from model_claims.catalogue import (
    claims_about_limits,
    claims_about_steps_of_groups,
    claims_about_steps_of_partitions,
)

from quorate.checker.claim import Claim, named
from quorate.families.windows import groups, membership
from quorate.families.windows.config import Cluster, Fault, Requirements
from quorate.families.windows.membership.claims.survival import survivability
from quorate.families.windows.readers import read_cluster

M, G = membership.Mutant, groups.Mutant

OF_PARTITIONS = ("three-nodes", "two-nodes-disk", "two-nodes-share", "two-nodes-cloud")
OF_LIMITS = ("small/three-nodes-share-2019",)
OF_GROUPS = (
    "small/fenced-web",
    "small/home-at-night",
    "small/isolated-machines",
    "small/kept-apart",
    "small/quick-migration",
    "small/two-subnets",
)

PROMISED = Requirements(crash=2, isolation=0, witness=0, in_order=((Fault.WITNESS, Fault.CRASH),))

MUTANTS = {
    ("two-nodes-cloud", "steps-have-causes-without-force"): (M.COMMITS_WITHOUT_MAJORITY,),
    ("two-nodes-cloud", "steps-are-possible-without-force"): (M.FIRST_NEVER_CRASHES,),
    ("two-nodes-cloud", "steps-take-effect-without-force"): (M.CRASHES_IN_PASSING,),
    ("two-nodes-cloud", "versions-are-ordered"): (M.FORCED_OUTRANKS_NOBODY,),
    ("three-nodes", "steps-have-causes"): (M.JOINS_STRANGERS,),
    ("three-nodes", "steps-take-effect"): (M.RUNS_WITHOUT_QUORUM,),
    ("three-nodes", "steps-have-causes-if-counted"): (M.STOPS_WITHOUT_ASKING,),
    ("three-nodes", "steps-take-effect-if-counted"): (M.CRASHES_IN_PASSING,),
    ("small/fenced-web", "steps-have-causes-without-operator"): (G.STARTS_UNSUPPORTED,),
    ("small/kept-apart", "incident-comes-last(one-failure)"): (G.MOVES_AFTERWARDS,),
    ("small/fenced-web", "incident-can-happen(one-failure)"): (G.NEVER_FAILS,),
    ("small/fenced-web", "steps-have-causes"): (G.IGNORES_PAUSE,),
    ("small/fenced-web", "steps-are-possible"): (G.NEVER_RESTARTS,),
    ("small/fenced-web", "steps-take-effect"): (G.KEEPS_DRAINED,),
    ("small/fenced-web", "steps-have-causes-if-noticed-at-once"): (G.IGNORES_PAUSE,),
    ("small/fenced-web", "steps-are-possible-if-noticed-at-once"): (G.NEVER_RESTARTS,),
    ("small/fenced-web", "steps-take-effect-if-noticed-at-once"): (G.KEEPS_DRAINED,),
}


def cluster_of(file: str) -> Cluster:
    return read_cluster(Path(__file__).parents[1] / "clusters" / f"{file}.toml").cluster


def of_limits(cluster: Cluster) -> Iterator[Claim]:
    for promise in survivability(cluster, PROMISED):
        kept, allowed = claims_about_limits(promise)
        yield kept.with_mutants(M.CRASHES_NOT_COUNTED)
        yield allowed.with_mutants(M.FIRST_NEVER_CRASHES)


def with_own_share(cluster: Cluster) -> Cluster:
    """The last node hosts the witness."""
    witness = replace(cluster.witness, on_node=cluster.node_names[-1])
    return replace(cluster, name="Share on a node", witness=witness)


OF_STEPS = {
    **{file: [*claims_about_steps_of_partitions(cluster_of(file))] for file in OF_PARTITIONS},
    **{file: [*claims_about_steps_of_groups(cluster_of(file))] for file in OF_GROUPS},
}

CLAIMS = (
    *(claim for claims in OF_STEPS.values() for claim in claims),
    *(
        claim.with_mutants(*mutants)
        for (file, name), mutants in MUTANTS.items()
        for claim in named(OF_STEPS[file], name)
    ),
    *claims_about_steps_of_partitions(with_own_share(cluster_of("two-nodes-share"))),
    *(claim for file in OF_LIMITS for claim in of_limits(cluster_of(file))),
)
