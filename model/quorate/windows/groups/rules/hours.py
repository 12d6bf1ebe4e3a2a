"""The hours of the day, which failback windows ask for."""

from collections.abc import Iterator, Sequence

import z3

from quorate.cluster import HOURS
from quorate.counting.sets import some
from quorate.system import Action, ActionKind
from quorate.system.connectives import And, If, Not, Or
from quorate.windows.groups.rules.failback import failback_is_due
from quorate.windows.groups.rules.placed_group import PlacedGroup
from quorate.windows.groups.situation import Phase
from quorate.windows.groups.surroundings import Hour
from quorate.windows.groups.verbs import Verb


def hour_actions(hour: Hour, groups: Sequence[PlacedGroup]) -> Iterator[Action]:
    """The step in which an hour passes. An hour is longer than anything that the cluster does. So
    it does not pass while a group is moving, or is due to be taken over or to go back."""
    busy = [Not(placed.group.is_in(Phase.SERVING)) for placed in groups]
    busy += [And(placed.owner_is_lost, some(placed.successors)) for placed in groups]
    due = [
        And(*failback_is_due(placed, placed.group.returned))
        for placed in groups
        if placed.group.returned is not None
    ]
    now = hour.variable
    last = z3.BitVecVal(HOURS - 1, now.term.size())
    yield Action.of(
        Verb.HOUR_PASSES,
        ActionKind.CLUSTER,
        guard=(Not(Or(*busy)), Not(Or(*due))),
        updates={now.name: If(now.term == last, 0, now.term + 1)},
    )
