"""What a group still has to do, as sets that only shrink while nothing fails. This ranking shows
that the group comes to rest. The most distant consequence comes first."""

from collections.abc import Iterator

import z3

from quorate.families.windows.config import HOURS, Window
from quorate.families.windows.groups.bits import gathered
from quorate.families.windows.groups.rules.clients import answering_addresses, answers
from quorate.families.windows.groups.rules.group_state import GroupState
from quorate.families.windows.groups.rules.placed_group import PlacedGroup
from quorate.families.windows.groups.situation import Phase
from quorate.system import Formula, Term
from quorate.system.connectives import And, If


def to_do(placed: PlacedGroup) -> Iterator[Term]:
    """The sets that shrink while the group does what it can do on its own."""
    yield from moves_left(placed)
    yield from _on_owner(placed.group)


def moves_left(placed: PlacedGroup) -> Iterator[Term]:
    """What remains to be done about the place of the group. It shrinks with every move."""
    group = placed.group
    yield _set(placed.owner_is_lost)
    yield ~group.failovers_variable.term
    if group.returned is not None:
        yield group.returned.term
    yield _set(group.is_in(Phase.MOVING), group.is_in(Phase.MIGRATING))


def _on_owner(group: GroupState) -> Iterator[Term]:
    """What is still to do on the owner."""
    yield from (variable.term for variable in reversed(group.failures_variables))
    wanted = If(group.is_in(Phase.MOVING), group.sets.nothing, group.desired)
    up = group.starting | group.online
    yield (wanted & ~up) | (~wanted & group.starting)
    yield (wanted & ~group.online) | (~wanted & up)
    yield (~wanted & group.active) | (wanted & group.stopping)
    if group.asked is not None:
        wrong = group.asked.term != answering_addresses(group)
        yield _set(And(answers(group), wrong))


def until_open(window: Window, hour: Term) -> Term:
    """The hours until a failback window opens, in marks."""
    marks = z3.BitVecVal(0, HOURS)
    for now in range(HOURS):
        left = next(d for d in range(HOURS) if window.open_at((now + d) % HOURS))
        marks = If(hour == now, z3.BitVecVal((1 << left) - 1, HOURS), marks)
    return marks


def _set(*conditions: Formula) -> Term:
    return gathered(list(reversed(conditions)))
