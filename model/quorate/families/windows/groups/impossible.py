"""Which action labels nothing does to a group, which its configuration and the assumptions say."""

from typing import assert_never

from quorate.families.windows.groups.assumptions import is_left
from quorate.families.windows.groups.group_variables import GroupVariables
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.state import GroupsState


def lacking_labels(state: GroupsState, group: GroupVariables) -> frozenset[ActionLabel]:
    """The action labels for which no action is about the group, or about nothing in particular."""
    return frozenset(label for label in ActionLabel if not may_happen(label, state, group))


def may_happen(label: ActionLabel, state: GroupsState, group: GroupVariables | None = None) -> bool:
    """The model has an action with this label, about the group or about nothing in particular."""
    incident = state.assumptions.incident
    return _happens(label, state, group) and (incident is None or is_left(label, incident))


def _happens(label: ActionLabel, state: GroupsState, group: GroupVariables | None) -> bool:
    late, operator = state.stale_variable is not None, state.paused_variable is not None
    match label:
        case ActionLabel.CRASH | ActionLabel.OUTAGE | ActionLabel.RETURN | ActionLabel.FORM:
            return True
        case ActionLabel.CUT_OFF:
            return late or state.isolates
        case ActionLabel.NOTICE:
            return late
        case ActionLabel.ISOLATE:
            return state.isolated_variable is not None
        case ActionLabel.FENCE:
            return late and state.cluster.fencing
        case ActionLabel.VOLUME_FAILURE | ActionLabel.VOLUME_RETURN:
            return state.volumes is not None
        case ActionLabel.HOUR_PASSES:
            return state.hour is not None
        case (
            ActionLabel.START | ActionLabel.COME_ONLINE | ActionLabel.STOP | ActionLabel.GO_OFFLINE
        ):
            return True
        case ActionLabel.FAIL | ActionLabel.KEEP_REPORTING | ActionLabel.RESTART_PERIOD_PASSES:
            return True
        case ActionLabel.WRITE:
            return group is not None and group.writes is not None
        case ActionLabel.BEGIN_FAILOVER | ActionLabel.FAILOVER_PERIOD_PASSES:
            return True
        case ActionLabel.TRANSFER | ActionLabel.TAKE_OVER:
            return True
        case ActionLabel.BEGIN_FAILBACK:
            return group is not None and group.returned is not None
        case ActionLabel.SWITCH:
            return group is not None and group.moves_live
        case ActionLabel.START_CUT_OFF | ActionLabel.COME_ONLINE_CUT_OFF:
            return late
        case ActionLabel.ASK_AGAIN:
            return group is not None and group.asked is not None
        case ActionLabel.PAUSE | ActionLabel.RESUME | ActionLabel.DRAIN:
            return operator
        case ActionLabel.MOVE | ActionLabel.TAKE_OFFLINE | ActionLabel.BRING_ONLINE:
            return operator
        case ActionLabel.MIGRATE:
            return operator and group is not None and group.moves_live
        case _:
            assert_never(label)
