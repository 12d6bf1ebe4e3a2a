"""Where each group is at the start, and what of it is online there."""

from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property

from quorate.cluster import Cluster, Group
from quorate.values import dataclass

_MOST_RETRIES = 2_000
"""Showing that no placement keeps many rivals apart takes exponential time."""


@dataclass(frozen=True)
class Beginning:
    """The first owner of a group, and what of it is online there."""

    owner: str
    online: frozenset[str]


def beginnings(cluster: Cluster, groups: Sequence[Group]) -> tuple[Beginning, ...]:
    """The owner of each group, and what is online there. The owner is the first node in its
    NodeList on which all of it can be online, without a group that it avoids, and that leaves
    such a node to the others. If anti-affinity is enforced and a group is left without one, nothing
    of it is online."""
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
    """The first placement that keeps all rivals apart. If none is found, each group takes the best
    node that those before it have left."""
    placing = _Placing(groups, [_listed(cluster, group) for group in groups])
    owned = placing.apart() or placing.in_turn()
    return [owned[place] for place in range(len(groups))]


@dataclass(frozen=True)
class _Placing:
    """Groups, and the nodes that each may begin on. A placement has nodes by places of groups."""

    groups: Sequence[Group]
    listed: Sequence[Sequence[str]]

    @cached_property
    def _order(self) -> Sequence[int]:
        """Groups with the fewest possible nodes are placed first."""
        return sorted(range(len(self.groups)), key=lambda place: len(self.listed[place]))

    def apart(self) -> Mapping[int, str] | None:
        owned, untried = dict[int, str](), list[Iterator[str]]()
        for _ in range(len(self.groups) + _MOST_RETRIES):
            if len(owned) == len(self.groups):
                return owned
            place = self._order[len(owned)]
            if len(untried) == len(owned):
                untried.append(iter(self._free(place, owned)))
            if (node := next(untried[-1], None)) is not None:
                owned[place] = node
            elif owned:
                untried.pop()
                owned.popitem()
            else:
                break
        return None

    def in_turn(self) -> Mapping[int, str]:
        owned = dict[int, str]()
        for place in self._order:
            owned[place] = (self._free(place, owned) or self._best(place, owned))[0]
        return owned

    def _best(self, place: int, owned: Mapping[int, str]) -> Sequence[str]:
        """Its nodes; only those with a group that it shares a disk with, if there are any."""
        group, listed = self.groups[place], self.listed[place]
        together = {node for at, node in owned.items() if share_a_disk(group, self.groups[at])}
        return [node for node in listed if node in together] or listed

    def _free(self, place: int, owned: Mapping[int, str]) -> Sequence[str]:
        taken = {node for at, node in owned.items() if self.groups[at].avoids(self.groups[place])}
        return [node for node in self._best(place, owned) if node not in taken]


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
