"""Properties of a group and its data after a whole site is lost.

Every function takes the model and the name of a group. In a run, the loss of a site is the loss of
all its nodes, so one without nodes may be lost in any state. The file says which data was there.
"""

from itertools import combinations
from typing import assert_never

import z3

from quorate.cluster import Cluster, DynamicVotes, Group, StaticVotes
from quorate.cluster.needs import data_lost_with
from quorate.counting.sets import Members, disjoint, empty, has, meets, some, subset, union
from quorate.system import Always, Formula, Sometimes
from quorate.system.connectives import And, Not, Or
from quorate.windows.groups.bits import gathered
from quorate.windows.groups.claims.claimed_members import may_belong
from quorate.windows.groups.claims.claimed_place import ClaimedPlace, claimed
from quorate.windows.groups.model import Groups


def data_in_reach(model: Groups, name: str) -> Always:
    """The disks of the group are active only on nodes with a path to them. If all nodes of a site
    are lost and others continue, all data of the group has a copy in another site that a possible
    owner can reach."""
    place = claimed(model, name)
    group, cluster = place.group, model.cluster
    kept = [
        Or(Not(_is_lost(model, site)), _keeps_data(place, site))
        for site in dispensable_sites(cluster)
    ]
    reached = [
        Or(
            Not(has(group.active, group.names.index(row.name))),
            subset(group.owner, group.nodes.of(row.reached_by)),
        )
        for row in cluster.storage
        if row.name in group.names
    ]
    return Always("data-in-reach", And(*kept, *reached))


def can_run_without_site(model: Groups, name: str) -> Always:
    """The group is active only on nodes that may own it. If all nodes of a site are lost and others
    continue, a node is left on which all of it can be online. If it was in that site, the groups
    that it starts after can run as well, and enforced anti-affinity leaves it such a node."""
    place = claimed(model, name)
    group = place.group
    left = [
        Or(Not(_is_lost(model, site)), _can_run(place, site))
        for site in sites_survived(model.cluster)
    ]
    owned = Or(empty(group.active), subset(group.owner, group.possible))
    return Always("can-run-without-site", And(*left, owned))


def _can_run(place: ClaimedPlace, site: str) -> Formula:
    starts = And(some(_free(place, site)), _has_providers(place, site, {}))
    return And(some(_able(place, site)), Or(_stays(place, site), starts))


def _stays(place: ClaimedPlace, site: str) -> Formula:
    return subset(place.group.owner, _outside(place, site))


def _free(place: ClaimedPlace, site: str) -> Members:
    """The `_able` nodes that enforced anti-affinity leaves to the group."""
    sets, rivals = place.state.sets, place.rivals if place.is_kept_apart else ()
    taken = union([sets.nothing, *(sets.where(some(one.active), one.owner) for one in rivals)])
    return _able(place, site) & ~taken


def _has_providers(place: ClaimedPlace, site: str, known: dict[str, Formula]) -> Formula:
    """Enough of the groups that it starts after can run. `known` says of groups whether they can,
    because many ways may lead to the same one."""
    found = []
    for groups, wanted in place.started_before:
        for one in groups:
            if one.key not in known:
                its = place.of(one)
                has_room = Or(_stays(its, site), some(_free(its, site)))
                alone = some(_able(its, site)), has_room, _keeps_data(its, site)
                known[one.key] = And(*alone, _has_providers(its, site, known))
        enough = combinations([known[one.key] for one in groups], wanted)
        found.append(Or(*(And(*those) for those in enough)))
    return And(*found)


def _keeps_data(place: ClaimedPlace, site: str) -> Formula:
    state, resources = place.state, place.group.resources
    used = {name for resource in resources for name in (resource.name, *resource.writes_to)}
    owners = _owners(place, site)
    found = [some(owners)]
    for row in state.cluster.storage:
        if row.name in used:
            users = _outside(place, site) if row.name in state.cluster.volumes else owners
            found += [z3.BoolVal(row.sites != (site,)), meets(users, state.sets.of(row.reached_by))]
    return And(*found)


def _able(place: ClaimedPlace, site: str) -> Members:
    """The `_owners` that are in the subnets of the addresses that the group needs."""
    sets = place.state.sets
    whole = gathered([place.group.is_whole_on(sets.of([node])) for node in sets.names])
    return _owners(place, site) & whole


def _owners(place: ClaimedPlace, site: str) -> Members:
    """The nodes outside the site that may own the group and every disk with its data."""
    used = {name for resource in place.group.resources for name in resource.writes_to}
    owners = _outside(place, site) & place.group.possible
    for other in place.groups:
        if other is not place.group and not used.isdisjoint(other.names):
            owners &= other.possible
    return owners


def a_site_is_lost(model: Groups, name: str) -> Sometimes:
    """The premise."""
    del name
    sites = sites_survived(model.cluster) or dispensable_sites(model.cluster)
    lost = [_is_lost(model, site) for site in sites]
    return Sometimes("all nodes of a site are lost, and others go on", Or(*lost))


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
    The exception is the node that is the first to lose its vote, if no witness is left and it
    ever shared the votes."""
    voters = [node.name for node in cluster.nodes if node.name in left and node.votes]
    witness = cluster.witness
    if (
        witness is not None
        and cluster.site_of_witness != site
        and not set(left).isdisjoint(witness.reached_by)
    ):
        return bool(voters)
    is_alone = sum(cluster.votes.nodes.values()) + cluster.votes.witness == 1
    return bool(voters) and (is_alone or voters != [rule.lower_priority])


def what_is_lost(cluster: Cluster, group: Group) -> str:
    """Half a sentence for each site whose loss also loses data; empty if there is none."""
    found = {site: data_lost_with(cluster, site, group) for site in dispensable_sites(cluster)}
    said = [
        f"if {site} fails, it loses {' and '.join(lost)}" for site, lost in found.items() if lost
    ]
    return "; ".join(said)


def _outside(place: ClaimedPlace, site: str) -> Members:
    """The nodes of other sites that can be members."""
    state = place.state
    return may_belong(state) & state.sets.of(n.name for n in state.cluster.nodes if n.site != site)


def _is_lost(model: Groups, site: str) -> Formula:
    here = model.state.sets.of(node.name for node in model.cluster.nodes if node.site == site)
    return And(disjoint(model.state.members, here), some(model.state.members))
