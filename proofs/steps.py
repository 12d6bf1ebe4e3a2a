"""The models take the steps that their rules name: all of them, no others, and with their effects.

Each cluster has something that the others lack. `make mutants` asks the same of more clusters.
"""

from pathlib import Path

from quorate.cluster import Cluster
from quorate.importers import read_cluster
from quorate.inquiry.claim import Claim
from quorate.windows import groups, membership
from quorate.windows.step_claims import claims_about_steps_of_groups, claims_about_steps_of_islands

M, G = membership.Deviation, groups.Deviation

OF_ISLANDS = ("three-nodes", "two-nodes-disk", "two-nodes-share")
OF_GROUPS = (
    "small/fenced-web",
    "small/home-at-night",
    "small/isolated-machines",
    "small/kept-apart",
    "small/quick-migration",
    "small/two-subnets",
)

TEETH = {
    ("three-nodes", "steps-have-causes"): (M.JOINS_STRANGERS,),
    ("three-nodes", "steps-take-effect"): (M.RUNS_WITHOUT_QUORUM,),
    ("three-nodes", "steps-have-causes-if-counted"): (M.STOPS_WITHOUT_ASKING,),
    ("three-nodes", "steps-take-effect-if-counted"): (M.CRASHES_IN_PASSING,),
    ("small/fenced-web", "steps-have-causes-without-operator"): (G.STARTS_UNSUPPORTED,),
    ("small/kept-apart", "incident-comes-last(failure)"): (G.MOVES_AFTERWARDS,),
    ("small/fenced-web", "steps-have-causes"): (G.IGNORES_PAUSE,),
    ("small/fenced-web", "steps-are-possible"): (G.NEVER_RESTARTS,),
    ("small/fenced-web", "steps-take-effect"): (G.KEEPS_DRAINED,),
}


def cluster_of(file: str) -> Cluster:
    return read_cluster(Path(__file__).parent / "clusters" / f"{file}.toml").cluster


def bitten(file: str, claim: Claim) -> Claim:
    return claim.with_teeth(*TEETH.get((file, claim.name.removesuffix("-if-noticed-at-once")), ()))


CLAIMS = tuple(
    bitten(file, claim)
    for files, claims_about in (
        (OF_ISLANDS, claims_about_steps_of_islands),
        (OF_GROUPS, claims_about_steps_of_groups),
    )
    for file in files
    for claim in claims_about(cluster_of(file))
)
