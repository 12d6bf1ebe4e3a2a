"""Recognises claims about different clusters whose answers follow from each other.

A cluster refines another if all its runs are runs of that one. Whatever holds for every run of the
other then holds for its own.
"""

from dataclasses import replace

from quorate.checker.claim import Claim
from quorate.checker.model import SymmetryClass
from quorate.families.windows.config import (
    Cluster,
    NodeAndCloudMajority,
    NodeAndFileShareMajority,
    QuorumRule,
    RefusedError,
    WitnessKind,
)
from quorate.families.windows.membership.scenario import MembershipScenario
from quorate.families.windows.membership.symmetry import membership_class
lazy from quorate.families.windows.groups.scenario import GroupsScenario


def symmetry_class(claim: Claim) -> SymmetryClass | None:
    """A key that is equal for two claims if the answer to one is the answer to the other, even if
    they are about different clusters. None if the claim has no such key."""
    scenario = claim.scenario
    if isinstance(scenario, MembershipScenario):
        return None if scenario.fault_scope else membership_class(claim, scenario)
    return scenario.symmetry_class(claim) if isinstance(scenario, GroupsScenario) else None


def refined(claim: Claim) -> Claim | None:
    """The same claim about a cluster that this one refines; None if none is known. A file share
    witness behaves like a cloud witness, with one difference: a node that is cut off from all
    others always loses the share, but may lose or keep the cloud."""
    share, cloud = WitnessKind.FILE_SHARE, WitnessKind.CLOUD
    return _with_witness(claim, share, NodeAndCloudMajority(), cloud)


def refining(claim: Claim) -> Claim | None:
    """The inverse: the same claim about a cluster that refines this one."""
    share, cloud = WitnessKind.FILE_SHARE, WitnessKind.CLOUD
    return _with_witness(claim, cloud, NodeAndFileShareMajority(), share)


def _with_witness(
    claim: Claim, before: WitnessKind, rule: QuorumRule, kind: WitnessKind
) -> Claim | None:
    match claim.scenario:
        case MembershipScenario(cluster=Cluster(witness=witness) as cluster) as under:
            if witness is None or witness.kind is not before or witness.on_node is not None:
                return None
            try:
                other = replace(cluster, rule=rule, witness=replace(witness, kind=kind))
            except RefusedError:
                return None
            return replace(claim, scenario=replace(under, cluster=other))
        case _:
            return None
