"""What a claim about a single kind of incident adds to the guards.

With dynamic quorum, a crash may stop all other nodes or none, depending on earlier events. Only the
second case is among the steps: these claims are about what runs at every moment, and after the
first case nothing does.
"""

from collections.abc import Sequence
from typing import assert_never

from quorate.families.windows.config import ResourceKind
from quorate.families.windows.groups.assumptions import (
    Crashes,
    Incident,
    OneDrain,
    OneFailure,
    label_of,
    most_crashes,
)
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.rules.group_state import GroupState
from quorate.families.windows.groups.rules.step import GroupAction
from quorate.families.windows.groups.situation import Phase
from quorate.families.windows.groups.state import GroupsState
from quorate.system import Formula
from quorate.system.connectives import And
from quorate.system.counting.sets import Members, empty, some, subset


def narrow(step: GroupAction, state: GroupsState) -> None:
    """The incident is possible only while it is allowed to happen. Moves come before it, and only
    to nodes on which all of the group can be online."""
    incident = state.assumptions.incident
    if incident is None:
        return
    if step.label is ActionLabel.CRASH:
        step.require(are_at_most(most_crashes(incident) - 1, missing(state)))
    elif step.label in (ActionLabel.MOVE, ActionLabel.MIGRATE):
        step.require(*untouched(state, incident))
        step.require(*(fits(g, state.node.term) for g in state.groups if g.key == step.about))
    elif step.label is label_of(incident):
        step.require(*untouched(state, incident), *(g.is_in(Phase.SERVING) for g in state.groups))


def untouched(state: GroupsState, incident: Incident) -> Sequence[Formula]:
    """No effect of the incident is visible. There is a formula for each group, because a proof may
    need only one of them."""
    match incident:
        case Crashes():
            return [empty(missing(state))]
        case OneFailure():
            return [without_failures(group) for group in state.groups]
        case OneDrain():
            return [empty(state.paused)]
        case _:
            assert_never(incident)


def without_failures(group: GroupState) -> Formula:
    failures = [group.failed, group.ever_failed.term, group.failovers_variable.term]
    return And(*map(empty, failures))


def fits(group: GroupState, node: Members) -> Formula:
    """All of the group can be online on the node, except addresses of other subnets."""
    online = group.standing(group.local(node))
    return And(some(online), subset(~group.sets.of(group.of_kind(ResourceKind.ADDRESS)), online))


def missing(state: GroupsState) -> Members:
    return state.may_belong & ~state.members


def are_at_most(number: int, members: Members) -> Formula:
    """The set has at most this many members: after removing this many, nothing is left."""
    for _ in range(number):
        members = members & (members - 1)
    return empty(members)
