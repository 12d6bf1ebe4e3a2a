"""Properties about the consequences of failures: a group that can move does."""

import z3

from quorate.cluster import RestartAction
from quorate.counting.sets import Members, empty, has, some
from quorate.system import ActionKind, Formula, LeadsTo, Sometimes
from quorate.system.connectives import And, Not, Or
from quorate.windows.groups.bits import in_marks
from quorate.windows.groups.claims.claimed_place import ClaimedPlace, claimed
from quorate.windows.groups.measure import to_do
from quorate.windows.groups.model import Groups
from quorate.windows.groups.situation import Phase
from quorate.windows.groups.verbs import Verb

_LATER = (Verb.FAILOVER_PERIOD_PASSES, Verb.RESTART_PERIOD_PASSES)
"""Steps that reset the counters of failures or failovers."""
_IDLE = (
    Verb.HOUR_PASSES,
    Verb.KEEP_REPORTING,
    Verb.START_CUT_OFF,
    Verb.COME_ONLINE_CUT_OFF,
    Verb.WRITE,
)


def failover_happens(model: Groups, name: str) -> LeadsTo:
    """If a resource has failed more often than it is restarted, its group starts to move to another
    node, provided that a failover is left in this period and a node is free (rules R6, G3)."""
    place = claimed(model, name)
    due = failover_is_due(place)
    away = Or(Not(place.group.is_in(Phase.SERVING)), empty(_free(place)))
    calm = [
        action
        for action in model.system.actions
        if action.kind is ActionKind.CLUSTER and action.verb not in _LATER
    ]
    return LeadsTo(
        "failover-happens",
        trigger=due,
        goal=away,
        calm=tuple(action.name for action in calm),
        fair=tuple(action.name for action in calm if action.verb not in _IDLE),
        waiting=due,
        measure=tuple(term for placed in model.placed_groups for term in to_do(placed)),
    )


def failover_is_due(place: ClaimedPlace) -> Formula:
    """A resource that should be online has failed too often on this node, and the group may
    move."""
    group = place.group
    asked = group.wanted & group.driven
    causes = [
        And(has(asked, i), has(group.failed, i), group.failed_too_often(i))
        for i, resource in enumerate(group.resources)
        if resource.restart is RestartAction.FAIL_OVER
    ]
    return And(
        group.is_in(Phase.SERVING),
        place.owner_runs,
        Or(*causes),
        a_failover_is_left(place),
        some(_free(place)),
    )


def a_failover_is_left(place: ClaimedPlace) -> Formula:
    """Fewer failovers have started in this period than the threshold allows (rule G3)."""
    group = place.group
    allowed, begun = group.failovers_allowed, group.variables.failovers_variable.term
    if group.group.failover_threshold is not None:
        return Not(has(begun, allowed - 1)) if allowed else z3.BoolVal(False)
    # Whichever nodes the default counts, it counts at least these.
    nodes = in_marks(place.available | group.owner)
    return Or(*(And(Not(has(begun, k)), has(nodes, k + 1)) for k in range(allowed)))


def _free(place: ClaimedPlace) -> Members:
    """The nodes that the group may move to."""
    return place.favoured(place.elsewhere)


def due(model: Groups, name: str) -> Sometimes:
    """The premise."""
    return Sometimes("a failover is due", failover_is_due(claimed(model, name)))
