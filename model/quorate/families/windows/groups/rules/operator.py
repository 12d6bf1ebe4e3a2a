"""What the operator does to nodes, groups and resources (rules M6, F4, R1, R2, G2)."""

import z3

from quorate.families.windows.groups.bits import gathered
from quorate.families.windows.groups.rules import failback, migration
from quorate.families.windows.groups.rules.group_state import GroupState
from quorate.families.windows.groups.rules.placed_group import PlacedGroup, placed_groups
from quorate.families.windows.groups.rules.step import GroupAction
from quorate.families.windows.groups.situation import Phase
from quorate.families.windows.groups.state import GroupsState
from quorate.system import Enumeration, Formula, Variable
from quorate.system.connectives import And, If, Not, Or
from quorate.system.counting.sets import Members, disjoint, empty, has, one, some, subset


def pause(step: GroupAction, state: GroupsState) -> None:
    """Nothing is sent to the node any more."""
    assert state.paused_variable is not None
    node = step.choose_one(state.node, state.members & ~state.paused)

    step[state.paused_variable] = state.paused | node
    for group in state.groups:
        failback.lose(step, group, node, state.members & ~node)


def resume(step: GroupAction, state: GroupsState) -> None:
    """A node takes groups again; groups may fail back to it."""
    assert state.paused_variable is not None
    node = step.choose_one(state.node, state.paused)

    step[state.paused_variable] = state.paused & ~node
    failback.become_available(step, state, node & state.members)


def drain(step: GroupAction, state: GroupsState) -> None:
    """Rule F4: the node is paused, and each of its groups moves if it can: to the first node in its
    NodeList, or to any node if sites matter."""
    pause(step, state)
    for placed in placed_groups(state):
        group = placed.group
        leaves = And(
            group.owner == state.node.term, group.is_in(Phase.SERVING), some(placed.others)
        )
        if group.drained_to is None:
            target = group.node_list.first_of(placed.others)
        else:
            target = step.choose(group.drained_to)
            step.require(If(leaves, And(one(target), subset(target, placed.others)), empty(target)))

        step.assign_if(leaves, migration.goes(group, target))


def move(step: GroupAction, placed: PlacedGroup, phase: Phase = Phase.MOVING) -> None:
    """The operator sends a group to a node that may own it, in the four steps."""
    group = placed.group
    step.require(group.is_in(Phase.SERVING), placed.owner_runs)
    node = step.choose_one(placed.state.node, placed.survivors & ~group.owner)
    step.require(node_is_awake(placed.state))
    if placed.is_kept_apart:
        step.require(disjoint(node, placed.occupied), disjoint(node, placed.avoided))

    step[group.phase_variable] = group.phase_value(phase)
    step[group.target_variable] = node


def node_is_awake(state: GroupsState) -> Formula:
    """The chosen node is not paused (rule M6)."""
    return disjoint(state.node.term, state.paused)


def migrate(step: GroupAction, placed: PlacedGroup) -> None:
    """The same for machines while they run."""
    move(step, placed, Phase.MIGRATING)
    step.require(*migration.settled(placed.group, placed.state.node.term))


PROVIDERS = Variable("providers", Enumeration(("brought online", "wanted")))
"""What becomes of the resources that are brought online before another: their persistent state
stays as it is, or is changed as well. Which of the two is not documented."""
DEPENDENTS = Variable("dependents", Enumeration(("waiting", "taken offline", "unwanted")))
"""What becomes of those that are taken offline before another: they come back with it, as after a
failure; they stay offline until the group starts anew; or their persistent state is changed as
well. Which of these is not documented."""


def take_offline(step: GroupAction, placed: PlacedGroup) -> None:
    """The operator wants a resource offline, from now on and after every move, and what cannot be
    without it goes first (rules R2, G2)."""
    group = placed.group
    resource = step.choose_one(group.resource, group.wanted | group.driven)
    step.require(Not(group.is_in(Phase.MIGRATING)))

    wanted, driven = group.wanted & ~resource, group.driven & ~resource
    if group.driven_variable is not None and group.reaches_others:
        fate = step.choose(DEPENDENTS)
        dependents = group.desired & ~group.standing(group.desired & ~resource)
        wanted &= ~group.sets.where(fate == 2, dependents)
        driven &= ~group.sets.where(fate != 0, dependents)
    step[group.wanted_variable] = wanted
    if group.driven_variable is not None:
        step[group.driven_variable] = driven


def bring_online(step: GroupAction, placed: PlacedGroup) -> None:
    """The operator wants a resource online, and what it depends on is brought online first; which
    also tries again what was given up, as if it had not failed (rule R1)."""
    group = placed.group
    reaches_others = group.driven_variable is not None and group.reaches_others
    held_back = ~(group.wanted & group.driven) | group.failed
    if reaches_others:
        held_back |= _above(group, ~group.driven | group.failed) & ~group.active
    resource = step.choose_one(group.resource, held_back)
    step.require(Not(group.is_in(Phase.MIGRATING)))

    wanted, driven, retried = group.wanted | resource, group.driven | resource, resource
    if reaches_others:
        providers = _below(group, resource)
        wanted |= group.sets.where(step.choose(PROVIDERS) == 1, providers)
        driven |= providers
        retried |= providers & ~group.active
    step[group.wanted_variable] = wanted
    if group.driven_variable is not None:
        step[group.driven_variable] = driven
    for failed in (group.failed_variable, *group.failures_variables):
        step[failed] = failed.term & ~retried


def _below(group: GroupState, chosen: Members) -> Members:
    """Everything that one of `chosen` needs, directly or not, including alternatives."""
    reasons = {name: [z3.BoolVal(False)] for name in group.names}
    for place, resource in reversed(list(enumerate(group.resources))):
        is_brought = Or(has(chosen, place), *reasons[resource.name])
        for provider in resource.depends_on.providers:
            reasons[provider].append(is_brought)
    return gathered([Or(*reasons[name]) for name in group.names])


def _above(group: GroupState, chosen: Members) -> Members:
    """Everything that needs one of `chosen`, directly or not, including as an alternative."""
    needs = dict[str, Formula]()
    for resource in group.resources:
        providers = resource.depends_on.providers
        directly = group.sets.has_any(chosen, providers)
        needs[resource.name] = Or(directly, *(needs[name] for name in providers))
    return gathered([needs[name] for name in group.names])
