"""Properties of a group and its data after a whole site is lost.

Every function takes the model and the name of a group. In a run, the loss of a site is the loss of
all its nodes, so one without nodes may be lost in any state. The file says which data was there.
"""

from typing import assert_never

import z3

from quorate.cluster import Cluster, DynamicVotes, Group, StaticVotes
from quorate.counting.sets import disjoint, empty, has, meets, some, subset
from quorate.system import Always, Formula, Sometimes
from quorate.windows.groups.bits import gathered
from quorate.windows.groups.claims.claimed_place import claimed
from quorate.windows.groups.model import Groups


def data_in_reach(model: Groups, name: str) -> Always:
    """The disks of the group are active only on nodes with a path to them. If all nodes of a site
    are lost and others continue, all data of the group has a copy in another site that a possible
    owner can reach."""
    group, cluster = claimed(model, name).group, model.cluster
    kept = [
        z3.Or(z3.Not(_is_lost(model, site)), z3.BoolVal(not cluster.lost_with(site, group.group)))
        for site in dispensable_sites(cluster)
    ]
    reached = [
        z3.Or(
            z3.Not(has(group.active, group.names.index(row.name))),
            subset(group.owner, group.nodes.of(row.reached_by)),
        )
        for row in cluster.storage
        if row.name in group.names
    ]
    return Always("data-in-reach", z3.And(*kept, *reached))


def can_run_without_site(model: Groups, name: str) -> Always:
    """The group is active only on nodes that may own it, and those of them that are in the
    subnets of the addresses that it needs are not all in one site that the others have lost."""
    group, sets = claimed(model, name).group, model.state.sets
    able = group.possible & gathered([group.is_whole_on(sets.of([node])) for node in sets.names])
    left = [
        z3.Or(z3.Not(_is_lost(model, site)), meets(able, sets.of(_outside(model, site))))
        for site in sites_survived(model.cluster)
    ]
    owned = z3.Or(empty(group.active), subset(group.owner, group.possible))
    return Always("can-run-without-site", z3.And(*left, owned))


def a_site_is_lost(model: Groups, name: str) -> Sometimes:
    """The premise."""
    del name
    sites = sites_survived(model.cluster) or dispensable_sites(model.cluster)
    lost = [_is_lost(model, site) for site in sites]
    return Sometimes("all nodes of a site are lost, and others go on", z3.Or(*lost))


def sites_survived(cluster: Cluster) -> tuple[str, ...]:
    """The sites with nodes whose loss the cluster can survive: in some run, the other nodes have a
    majority."""
    inhabited = {node.site for node in cluster.nodes}
    return tuple(site for site in dispensable_sites(cluster) if site in inhabited)


def dispensable_sites(cluster: Cluster) -> tuple[str, ...]:
    """All sites whose loss the cluster can survive. That of the witness may have no nodes, and
    still have data."""
    return tuple(site.name for site in cluster.sites if _is_survived(cluster, site.name))


def _is_survived(cluster: Cluster, site: str) -> bool:
    left = [node.name for node in cluster.nodes if node.site != site]
    if not left:
        return False
    match cluster.vote_changes:
        case StaticVotes():
            return _are_most(cluster, site, left)
        case DynamicVotes() as rule:
            return _may_be_most(cluster, site, left, rule)
        case other:
            assert_never(other)


def _are_most(cluster: Cluster, site: str, left: list[str]) -> bool:
    """More than half of all votes are left (rule Q1). The witness counts if it is not in this site
    and the other nodes reach it."""
    witness, votes = cluster.witness, cluster.votes
    reached = (
        witness is not None
        and cluster.site_of_witness != site
        and not set(left).isdisjoint(witness.reached_by)
    )
    mine = sum(votes.nodes[name] for name in left) + (votes.witness if reached else 0)
    everybodys = sum(votes.nodes.values()) + votes.witness
    return mine + mine > everybodys


def _may_be_most(cluster: Cluster, site: str, left: list[str], rule: DynamicVotes) -> bool:
    """If nodes are lost one after another, and the witness too if it is in this site, each takes
    its vote with it (rules Q10 to Q14). So any remaining node with a vote may have the last one.
    The exception is the node that is the first to lose its vote, if no witness is left."""
    voters = [node.name for node in cluster.nodes if node.name in left and node.votes]
    witness = cluster.witness
    if (
        witness is not None
        and cluster.site_of_witness != site
        and not set(left).isdisjoint(witness.reached_by)
    ):
        return bool(voters)
    return bool(voters) and voters != [rule.lower_priority]


def what_is_lost(cluster: Cluster, group: Group) -> str:
    """Half a sentence for each site whose loss also loses data; empty if there is none."""
    found = {site: cluster.lost_with(site, group) for site in dispensable_sites(cluster)}
    said = [
        f"if {site} fails, it loses {' and '.join(lost)}" for site, lost in found.items() if lost
    ]
    return "; ".join(said)


def _outside(model: Groups, site: str) -> list[str]:
    return [node.name for node in model.cluster.nodes if node.site != site]


def _is_lost(model: Groups, site: str) -> Formula:
    here = model.state.sets.of(node.name for node in model.cluster.nodes if node.site == site)
    return z3.And(disjoint(model.state.members, here), some(model.state.members))
