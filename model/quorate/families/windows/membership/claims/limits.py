"""Recognises the weaknesses that every cluster of the same kind and size has.

A cluster may have further weaknesses of its own, which `membership/avoidable.py` finds.
"""

from quorate.checker.claim import Claim, Expectation
from quorate.families.windows.config import Cluster, WayOfIsolated
from quorate.families.windows.membership.assumptions import Assumptions
from quorate.families.windows.membership.claims.properties import survives_together
from quorate.families.windows.membership.claims.survival import PAIR
from quorate.families.windows.membership.scenario import MembershipScenario


def limit_of(claim: Claim, cluster: Cluster) -> str:
    """Return the limit that a counterexample would show, or "" if the weakness can be removed."""
    scenario = claim.scenario
    if claim.expectation is not Expectation.OPEN:
        return ""
    if claim.name == "never-together" and len(cluster.nodes) == PAIR:
        return "Roles that should stay apart can share a node in any two-node cluster."
    if not isinstance(scenario, MembershipScenario):
        return ""
    if claim.make_property is survives_together:
        return _of_two_faults(cluster, scenario.assumptions)
    if claim.name == "survives-isolation(1)" and cluster.witness and _size(cluster) == PAIR:
        voters = [node.name for node in cluster.nodes if node.votes]
        if len(voters) == PAIR and {*voters} <= {*cluster.witness.reached_by}:
            return (
                f"With two voting nodes and a {cluster.witness.kind.title}, an isolated node can "
                "keep quorum while clients cannot reach it."
            )
    return ""


def _size(cluster: Cluster) -> int:
    """Count the nodes, except those that rightly have no vote because failover is manual."""
    return sum(1 for node in cluster.nodes if node.votes or node.site not in cluster.manual_sites)


def _of_two_faults(cluster: Cluster, assumed: Assumptions) -> str:
    sites = {node.site for node in cluster.nodes}
    if len(cluster.nodes) == PAIR:
        return "Two faults can stop any two-node cluster."
    if _size(cluster) == PAIR:
        return "Two faults can stop any cluster with two voting nodes."
    if (
        len(sites) == PAIR
        and assumed.faults.site
        and sites.isdisjoint({None, *assumed.lasting_sites})
    ):
        return "Two faults can stop any two-site cluster."
    return _of_three_nodes(cluster, assumed) if _size(cluster) == 3 else ""


def _of_three_nodes(cluster: Cluster, assumed: Assumptions) -> str:
    witness = cluster.witness
    if cluster.pool is not None and len(cluster.nodes) == 3:
        return "Two faults can stop any three-node storage pool."
    if witness is None or witness.kind.way_of_isolated is WayOfIsolated.LOST:
        return ""
    voters = [name for name in witness.reached_by if cluster.votes.nodes[name]]
    if cluster.votes_change and len(voters) == 3 and assumed.faults.isolation:
        return f"Two faults can interrupt any three voting nodes with a {witness.kind.title}."
    return ""
