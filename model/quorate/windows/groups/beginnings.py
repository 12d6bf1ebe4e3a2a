"""Where each group is at the start, and what of it is online there."""

from collections.abc import Iterator, Sequence

from quorate.cluster import Cluster, Group
from quorate.values import dataclass


@dataclass(frozen=True)
class Beginning:
    """The first owner of a group, and what of it is online there."""

    owner: str
    online: frozenset[str]


def beginnings(cluster: Cluster, groups: Sequence[Group]) -> tuple[Beginning, ...]:
    """The owner of each group, and what is online there. The owner is the first node in its
    NodeList on which all of it can be online, without a group that it avoids, if there is such a
    node. If anti-affinity is enforced and there is none, nothing of the group is online."""
    owners = _owners(cluster, groups)
    owned = list(zip(groups, owners, strict=True))
    works = [
        owner in cluster.may_belong
        and not (
            cluster.enforced_anti_affinity
            and any(there == owner and other.avoids(group) for other, there in owned[:index])
        )
        for index, (group, owner) in enumerate(owned)
    ]
    return tuple(map(Beginning, owners, _online(cluster, owned, works)))


def is_hindered(cluster: Cluster, group: Group, usual: Beginning) -> bool:
    """The group begins with less online than its node could run, for example for lack of a disk of
    another group, or because it avoids one."""
    (node,) = (node for node in cluster.nodes if node.name == usual.owner)
    return usual.online != group.online_at(node, frozenset())


def elsewhere(cluster: Cluster, group: Group, usual: Beginning) -> Iterator[Beginning]:
    """The other nodes that the group may have been moved to."""
    nodes = {node.name: node for node in cluster.nodes}
    others = (node for node in _listed(cluster, group) if node != usual.owner)
    return (Beginning(node, group.online_at(nodes[node], frozenset())) for node in others)


def share_a_disk(one: Group, other: Group) -> bool:
    """One of them keeps data on a disk of the other."""
    return bool((one.disks & other.data) | (other.disks & one.data))


def _owners(cluster: Cluster, groups: Sequence[Group]) -> list[str]:
    listed = [_listed(cluster, group) for group in groups]
    owned = dict[int, str]()
    # Groups with the fewest possible nodes are placed first.
    for place in sorted(range(len(groups)), key=lambda place: len(listed[place])):
        group = groups[place]
        others = [(groups[at], owner) for at, owner in owned.items()]
        taken = {owner for other, owner in others if other.avoids(group)}
        together = {owner for other, owner in others if share_a_disk(group, other)}
        best = [node for node in listed[place] if node in together] or listed[place]
        owned[place] = next((node for node in best if node not in taken), best[0])
    return [owned[place] for place in range(len(groups))]


def _listed(cluster: Cluster, group: Group) -> Sequence[str]:
    """The possible owners in the order of the NodeList. If all of the group can be online on some
    of them, only those."""
    possible = group.possible_owners(cluster.may_belong)
    possible = possible or group.possible_owners(cluster.node_names)
    nodes = {node.name: node for node in cluster.nodes}
    listed = [node for node in group.node_list(cluster.node_names) if node in possible]
    return [node for node in listed if group.is_whole_on(nodes[node])] or listed


def _online(
    cluster: Cluster, owned: Sequence[tuple[Group, str]], works: Sequence[bool]
) -> Sequence[frozenset[str]]:
    """What can be online of each group that `works`. One round more for every machine that waits
    for a disk of another group."""
    disks = frozenset[str]().union(*(group.disks for group, _ in owned))
    nodes = {node.name: node for node in cluster.nodes}
    online = [frozenset[str]()] * len(owned)
    while True:
        before = online
        online = [
            group.online_at(nodes[owner], disks - _online_on(owner, owned, before))
            if able
            else frozenset()
            for (group, owner), able in zip(owned, works, strict=True)
        ]
        if online == before:
            return online


def _online_on(
    node: str, owned: Sequence[tuple[Group, str]], online: Sequence[frozenset[str]]
) -> frozenset[str]:
    """What is online on a node, of all groups."""
    found = (up for (_, owner), up in zip(owned, online, strict=True) if owner == node)
    return frozenset[str]().union(*found)
