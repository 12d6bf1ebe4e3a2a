"""The start of a run: every node is a member, and each group is online where it belongs. If
only one incident happens and no operator can move groups everywhere before it, they may begin on
other nodes too.
"""

from collections.abc import Iterator, Sequence
from itertools import combinations

import z3

from quorate.system import Formula
from quorate.system.connectives import If
from quorate.windows.groups.beginnings import Beginning, elsewhere, is_hindered
from quorate.windows.groups.first_owners import share_a_disk
from quorate.windows.groups.rules.clients import addresses
from quorate.windows.groups.rules.group_state import GroupState
from quorate.windows.groups.situation import Phase
from quorate.windows.groups.state import GroupsState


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
    is_free = state.assumptions.begins_anywhere(state.cluster)
    for group, beginning in placed:
        moves = is_free and not is_hindered(state.cluster, group.group, beginning)
        others = elsewhere(state.cluster, group.group, beginning) if moves else ()
        yield from _of_group(group, (beginning, *others))
    if is_free:
        yield from _as_related(placed)


def _as_related(placed: Sequence[tuple[GroupState, Beginning]]) -> Iterator[Formula]:
    """Groups are apart, or beside the disks that they share, if they are so where they belong."""
    for (one, here), (other, there) in combinations(placed, 2):
        if here.owner != there.owner and one.group.avoids(other.group):
            yield one.owner != other.owner
        if here.owner == there.owner and share_a_disk(one.group, other.group):
            yield one.owner == other.owner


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
