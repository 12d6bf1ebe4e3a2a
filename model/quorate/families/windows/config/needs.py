"""What a group needs besides quorum, and what it lacks after a site has failed."""

from collections.abc import Collection
from dataclasses import dataclass
from functools import lru_cache

from quorate.families.windows.config.cluster import Cluster
from quorate.families.windows.config.copies import Damage
from quorate.families.windows.config.groups import Group
from quorate.families.windows.config.quorum import Hold, Vote
from quorate.families.windows.config.reach import needs_after, storage_needs
from quorate.families.windows.config.versions import DynamicVotes


@dataclass(frozen=True)
class Needs:
    """A member from each set in `nodes`. `copies` has the sites of each disk and volume."""

    nodes: tuple[tuple[str, ...], ...]
    copies: tuple[tuple[str, ...], ...]


def needs_of(cluster: Cluster, group: Group) -> Needs:
    """What the group needs while all sites, links and storage work."""
    nodes = tuple(need.nodes for need in needs_after(cluster, group, Damage()))
    return Needs(nodes, tuple(row.sites for row in cluster.storage_of(group) if row.sites))


def left_without(cluster: Cluster, site: str) -> tuple[str, ...]:
    """The nodes that can be members after the site has failed."""
    lost = cluster.nodes_in(site)
    return tuple(name for name in cluster.may_belong if name not in lost)


def data_lost_with(cluster: Cluster, site: str, group: Group) -> tuple[str, ...]:
    """The disks and volumes of the group that none of its possible owners can use after the site
    has failed. A shared volume is lost if no member at all can use it, and the disk of another
    group if no node is left that may own both. Other storage that `Cluster.storage` does not
    mention is lost with no site."""
    left = left_without(cluster, site)
    owners = group.possible_owners(left)
    damage, lost = Damage.of_sites(cluster, [site]), list[str]()
    for row in cluster.storage_of(group):
        needs = storage_needs(cluster, [row], owners, damage)
        if not owners or any(damage.nodes.issuperset(need.nodes) for need in needs):
            lost.append(row.name)
    if owners and not cluster.beside_its_disks(group, owners):
        limited = (k for k in cluster.keepers(group) if k.possible_owners(owners) != owners)
        lost += (disk for keeper in limited for disk in sorted(keeper.disks & group.data))
    return tuple(dict.fromkeys(lost))


def awaited_in_vain(cluster: Cluster, site: str, group: Group) -> tuple[str, ...]:
    """The groups that keep this one from starting after the site has failed, because they lack a
    node, their data, or the groups that they start after (wsfc.md 5.3)."""
    left, others = {*left_without(cluster, site)}, cluster.with_providers((group,))
    able = [
        other.name
        for other in others
        if left & {*cluster.runs_whole(other)} and not data_lost_with(cluster, site, other)
    ]
    while waiting := [name for name in able if _missed(cluster, name, able)]:
        able = [name for name in able if name not in waiting]
    return _missed(cluster, group.name, able)


def _missed(cluster: Cluster, group: str, able: Collection[str]) -> tuple[str, ...]:
    conditions = cluster.start_conditions(group)
    unmet = (
        condition
        for condition in conditions
        if sum(name in able for name in condition.groups) < condition.count
    )
    return tuple(
        dict.fromkeys(name for condition in unmet for name in condition.groups if name not in able)
    )


def single_paths(cluster: Cluster, group: Group) -> dict[str, str]:
    """The shared volumes of the group that only one node has a path to, each with that node."""
    used = group.data.intersection(cluster.volumes)
    rows = (row for row in cluster.storage if row.name in used)
    paths = {row.name: {*row.reached_by} & {*cluster.may_belong} for row in rows}
    return {volume: nodes.pop() for volume, nodes in paths.items() if len(nodes) == 1}


@lru_cache(maxsize=64)
def needed_for_quorum(cluster: Cluster) -> tuple[str, ...]:
    """The nodes without whose vote the others stop, even after an orderly shutdown (rules Q1, Q10).

    With dynamic quorum, a node hands its vote over if another node can have one. If there are two
    such nodes and a witness, the remaining node needs that witness.
    """
    if isinstance(rule := cluster.vote_changes, DynamicVotes):
        voters = tuple(node.name for node in cluster.nodes if node.votes)
        if len(voters) == 2 and cluster.witness is not None:
            return tuple(node for node in voters if not _has_witness_without(cluster, node))
        if len(voters) == 1 and cluster.witness is not None:
            # A dynamic witness that the only voter never reaches has no vote to lose.
            may_vote = not rule.witness_follows or voters[0] in cluster.witness.reached_by
            hosts = {n for n in cluster.node_names if not _has_witness_without(cluster, n)}
            return tuple(n for n in cluster.node_names if n in voters or (may_vote and n in hosts))
        return voters if len(voters) == 1 else ()

    def is_needed(node: str) -> bool:
        rest = [other for other in cluster.may_belong if other != node]
        hold = Hold.HELD if _has_witness_without(cluster, node) else Hold.NOT_HELD
        return cluster.votes.has_quorum(rest, hold) is not Vote.WON

    return tuple(filter(is_needed, cluster.may_belong))


def needed_for_pool(cluster: Cluster, group: Group) -> tuple[str, ...]:
    """The nodes without which the storage pool, or a volume of the group in it, goes offline."""
    pool, stores = cluster.storage_pool, group.data | group.disks
    if pool is None or stores.isdisjoint(disk.name for disk in pool.disks):
        return ()
    used = pool.copies_of(stores)
    return tuple(
        node
        for node in cluster.node_names
        if len(cluster.nodes) <= pool.quorum(witness=_has_witness_without(cluster, node))
        or not all(copies.spare_nodes for copies in used)
    )


def _has_witness_without(cluster: Cluster, node: str) -> bool:
    witness = cluster.witness
    return witness is not None and witness.on_node != node and bool({*witness.reached_by} - {node})


def unusable_owners(cluster: Cluster, group: Group, owners: Collection[str]) -> tuple[str, ...]:
    """The nodes among `owners` that can never run the whole group."""
    usable = cluster.runs_whole(group) if owners else ()
    return tuple(name for name in owners if name not in usable)


def barred_owners(cluster: Cluster, group: Group, owners: Collection[str]) -> tuple[str, ...]:
    """The nodes among `owners` that cannot run the group, or that a rival can never leave."""
    unusable = unusable_owners(cluster, group, owners)
    return tuple(name for name in owners if name in unusable or pinned_rivals(cluster, group, name))


def pinned_rivals(cluster: Cluster, group: Group, node: str) -> tuple[str, ...]:
    """The groups that can run only on the node, and keep this group off it (rule G6)."""
    rivals = cluster.rivals(group) if cluster.enforced_anti_affinity else ()
    return tuple(rival.name for rival in rivals if cluster.can_run(rival) == (node,))


def blocking_rivals(cluster: Cluster, group: Group) -> tuple[str, ...]:
    """The groups that leave this one no spare node, because anti-affinity is enforced (rule G6)."""
    for name in group.anti_affinity if cluster.enforced_anti_affinity else ():
        rivals = [rival for rival in cluster.rivals(group) if name in rival.anti_affinity]
        nodes = {n for each in (group, *rivals) for n in each.possible_owners(cluster.may_belong)}
        if rivals and len(nodes) <= len(rivals) + 1:
            return tuple(rival.name for rival in rivals)
    return ()
