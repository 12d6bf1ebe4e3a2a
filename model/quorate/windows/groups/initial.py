"""The start of a run: every node is a member, and each group is online where it belongs. If
only one incident happens and no operator moves groups before it, they may begin on other nodes too.
"""

from collections.abc import Iterator, Sequence
from itertools import combinations

import z3

from quorate.cluster import Cluster, Group
from quorate.system import Formula
from quorate.system.connectives import If
from quorate.values import dataclass
from quorate.windows.groups.rules.clients import addresses
from quorate.windows.groups.rules.group_state import GroupState
from quorate.windows.groups.situation import Phase
from quorate.windows.groups.state import GroupsState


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


def _owners(cluster: Cluster, groups: Sequence[Group]) -> list[str]:
    listed = [_listed(cluster, group) for group in groups]
    owned = dict[int, str]()
    # Groups with the fewest possible nodes are placed first.
    for place in sorted(range(len(groups)), key=lambda place: len(listed[place])):
        group = groups[place]
        others = [(groups[at], owner) for at, owner in owned.items()]
        taken = {owner for other, owner in others if other.avoids(group)}
        together = {owner for other, owner in others if _share_a_disk(group, other)}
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


def initial_formulas(state: GroupsState, begun: Sequence[Beginning]) -> Iterator[Formula]:
    yield state.members == state.may_belong
    if state.paused_variable is not None:
        yield state.paused == 0
    if state.stale_variable is not None:
        yield state.stale == 0
    if state.isolated_variable is not None:
        yield state.isolated_variable.term == 0
    if state.volumes is not None:
        there = state.volumes.variable.term
        yield there == ~z3.BitVecVal(0, there.size())
    placed = list(zip(state.groups, begun, strict=True))
    is_free = state.assumptions.begins_anywhere
    for group, beginning in placed:
        others = _elsewhere(state.cluster, group.group, beginning) if is_free else ()
        yield from _of_group(group, (beginning, *others))
    if is_free:
        yield from _as_related(placed)


def _elsewhere(cluster: Cluster, group: Group, usual: Beginning) -> Iterator[Beginning]:
    """The other nodes that the group may have been moved to. One that does not work where it
    belongs stays there."""
    online = {node.name: group.online_at(node, frozenset()) for node in cluster.nodes}
    if usual.online == online[usual.owner]:
        others = (node for node in _listed(cluster, group) if node != usual.owner)
        yield from (Beginning(node, online[node]) for node in others)


def _as_related(placed: Sequence[tuple[GroupState, Beginning]]) -> Iterator[Formula]:
    """Groups are apart, or beside the disks that they share, if they are so where they belong."""
    for (one, here), (other, there) in combinations(placed, 2):
        if here.owner != there.owner and one.group.avoids(other.group):
            yield one.owner != other.owner
        if here.owner == there.owner and _share_a_disk(one.group, other.group):
            yield one.owner == other.owner


def _share_a_disk(one: Group, other: Group) -> bool:
    return bool((one.disks & other.data) | (other.disks & one.data))


def _of_group(group: GroupState, beginnings: Sequence[Beginning]) -> Iterator[Formula]:
    """One of the beginnings. All other variables are zero. Only the nodes that a threshold counts
    are left open."""
    first, *others = beginnings
    owner, up = group.nodes.of([first.owner]), group.sets.of(first.online)
    for other in others:
        there = group.nodes.of([other.owner])
        owner = If(group.owner == there, there, owner)
        up = If(group.owner == there, group.sets.of(other.online), up)
    begun = {
        group.owner_variable: owner,
        group.phase_variable: group.phase_value(Phase.SERVING),
        group.wanted_variable: group.sets.everything,
        group.online_variable: up,
    }
    if group.driven_variable is not None:
        begun[group.driven_variable] = group.sets.everything
    if group.asked is not None:
        begun[group.asked] = up & addresses(group)
    for variable in group.variables:
        if variable != group.counted:
            yield variable.term == begun.get(variable, variable.sort.literal(0))
