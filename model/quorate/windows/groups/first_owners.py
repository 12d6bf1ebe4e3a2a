"""Places groups at the start: apart from their rivals, and beside the disks that they share."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from itertools import combinations
from typing import TypeAlias

from quorate.cluster import Group
from quorate.values import dataclass

_MOST_RETRIES = 200
"""This is graph colouring, which may take exponential time. Groups that all avoid each other, as
those with one anti-affinity name do, need no retry."""

_Owned: TypeAlias = Mapping[int, str]
"""Nodes by the places of their groups."""


def first_owners(groups: Sequence[Group], listed: Sequence[Sequence[str]]) -> list[str]:
    """One of its `listed` nodes for each group, the earlier the better. If no placement is found
    that suits all, the disks are given up first. If none keeps the rivals apart either, each group
    takes the best node that those before it have left."""
    placing = _Placing(groups, listed)
    owned = placing.in_turn()
    if not placing.suits(owned):
        owned = placing.searched() or replace(placing, with_disks=False).searched() or owned
    return [owned[place] for place in range(len(groups))]


def share_a_disk(one: Group, other: Group) -> bool:
    """One of them keeps data on a disk of the other."""
    return bool((one.disks & other.data) | (other.disks & one.data))


@dataclass(frozen=True)
class _Placing:
    """Without `with_disks`, groups are beside the disks that they share only if that is easy."""

    groups: Sequence[Group]
    listed: Sequence[Sequence[str]]
    with_disks: bool = True

    def in_turn(self) -> _Owned:
        owned = dict[int, str]()
        for place in self._order:
            best, taken = self._best(place, owned), self._taken(place, owned)
            owned[place] = next((node for node in best if node not in taken), best[0])
        return owned

    def suits(self, owned: _Owned) -> bool:
        return all(
            node not in self._taken(place, owned) and self._of_disks(place, owned) <= {node}
            for place, node in owned.items()
        )

    def searched(self) -> _Owned | None:
        owned, untried = dict[int, str](), list[Iterator[str]]()
        for _ in range(len(self.groups) + _MOST_RETRIES):
            if len(owned) == len(self.groups):
                return owned
            place = self._order[len(owned)]
            if len(untried) == len(owned):
                untried.append(iter(self._free(place, owned)))
            fitting = (n for n in untried[-1] if self._leaves_room(place, {**owned, place: n}))
            if (node := next(fitting, None)) is not None:
                owned[place] = node
            elif owned:
                untried.pop()
                owned.popitem()
            else:
                break
        return None

    @cached_property
    def _order(self) -> Sequence[int]:
        """Groups with the fewest possible nodes are placed first."""
        return sorted(range(len(self.groups)), key=lambda place: len(self.listed[place]))

    @cached_property
    def _rivals(self) -> Sequence[Sequence[int]]:
        rivals: list[list[int]] = [[] for _ in self.groups]
        for (here, one), (there, other) in combinations(enumerate(self.groups), 2):
            if one.avoids(other):
                rivals[here].append(there)
                rivals[there].append(here)
        return rivals

    @cached_property
    def _cliques(self) -> Sequence[Sequence[int]]:
        """The largest sets of groups that all avoid each other."""
        import networkx  # noqa: PLC0415 - slow to import, and the first attempt usually suits

        return list(networkx.find_cliques(networkx.Graph(dict(enumerate(self._rivals)))))

    def _leaves_room(self, placed: int, owned: _Owned) -> bool:
        """In each clique of the group that was just placed, the rest can get a node each."""
        import networkx  # noqa: PLC0415 - as above

        for clique in (one for one in self._cliques if placed in one):
            rest = [place for place in clique if place not in owned]
            may_own = networkx.Graph({place: self._free(place, owned) for place in rest})
            matched = networkx.bipartite.maximum_matching(may_own, top_nodes=rest)
            if any(place not in matched for place in rest):
                return False
        return True

    def _free(self, place: int, owned: _Owned) -> list[str]:
        nodes = self._beside_all_disks if self.with_disks else self._best
        taken = self._taken(place, owned)
        return [node for node in nodes(place, owned) if node not in taken]

    def _beside_all_disks(self, place: int, owned: _Owned) -> Sequence[str]:
        disks = self._of_disks(place, owned)
        return [node for node in self.listed[place] if disks <= {node}]

    def _best(self, place: int, owned: _Owned) -> Sequence[str]:
        """Its nodes with one of the disks, or else all its nodes."""
        disks, listed = self._of_disks(place, owned), self.listed[place]
        return [node for node in listed if node in disks] or listed

    def _of_disks(self, place: int, owned: _Owned) -> set[str]:
        """The nodes of the groups that it shares a disk with."""
        group = self.groups[place]
        return {node for at, node in owned.items() if share_a_disk(group, self.groups[at])}

    def _taken(self, place: int, owned: _Owned) -> set[str]:
        return {owned[rival] for rival in self._rivals[place] if rival in owned}
