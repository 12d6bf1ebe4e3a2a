"""Properties of single steps of a group: why it moves, where and when, and what is not tried again.

Every function takes the model and the name of a group. The rules are written here a second time,
node by node and resource by resource, independently of the guards.
"""

from collections.abc import Mapping
from dataclasses import replace

import z3

from quorate.families.windows.config import ResourceKind, RestartAction
from quorate.families.windows.groups.bits import in_marks
from quorate.families.windows.groups.claims.claimed_place import ClaimedPlace, claimed
from quorate.families.windows.groups.claims.properties import there
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.groups.proof import threshold_instances
from quorate.families.windows.groups.ranking import to_do
from quorate.families.windows.groups.situation import Phase
from quorate.system import ActionKind, EachStep, Formula, LeadsTo, Sometimes, actions_of
from quorate.system.connectives import And, If, Not, Or
from quorate.system.counting.sets import Members, disjoint, empty, has, meets, one, some, subset


def failover_needs_cause(model: Groups, name: str) -> EachStep:
    """A group fails over only if its owner is lost, or if a resource that should be online there
    failed more often than it is restarted, or failed on a paused node (rules R6, F2, M6)."""
    placed = claimed(model, name)
    group, state = placed.group, placed.state
    stuck = meets(group.owner, state.paused)
    wanted = group.driven
    causes = [
        And(
            has(wanted, place),
            has(group.failed, place),
            Or(stuck, group.failed_too_often(place)),
        )
        for place, resource in enumerate(group.resources)
        if resource.restart is RestartAction.FAIL_OVER
    ]
    subnets = {r.subnet for r in group.resources if r.kind is ResourceKind.ADDRESS}
    foreign = [n.name for n in model.cluster.nodes if n.subnets and subnets.isdisjoint(n.subnets)]
    if subnets and None not in subnets and foreign:
        causes.append(meets(group.owner, state.sets.of(foreign)))
    return placed.each_step(
        "failover-needs-cause",
        model,
        {
            ActionLabel.BEGIN_FAILOVER: Or(*causes),
            ActionLabel.TAKE_OVER: placed.owner_is_lost,
        },
    )


def restarts_limited(model: Groups, name: str) -> EachStep:
    """A resource that failed more often than is tolerated is not restarted on the same node (rule
    R6)."""
    placed = claimed(model, name)
    group = placed.group
    chosen = group.resource
    kept = [
        Not(And(has(chosen, place), has(group.failed, place), group.failed_too_often(place)))
        for place in range(len(group.resources))
    ]
    return placed.each_step("restarts-limited", model, {ActionLabel.START: And(*kept)})


def starts_in_turn(model: Groups, name: str) -> EachStep:
    """If nothing in a group runs or has failed, it starts only after the groups that come first are
    online."""
    placed = claimed(model, name)
    group = placed.group
    under_way = some(group.active | group.failed)
    rule = {ActionLabel.START: Or(under_way, placed.is_its_turn)}
    return placed.each_step("starts-in-turn", model, rule)


def paused_takes_nothing(model: Groups, name: str) -> EachStep:
    """A paused node starts nothing and receives nothing. It takes over groups of a lost node only
    if all possible owners are paused (rule M6)."""
    placed = claimed(model, name)
    group, state = placed.group, placed.state
    node, paused = state.node.term, state.paused
    awake = Not(meets(node, paused))
    nobody_else = subset(placed.survivors, paused)
    target = group.variables.target_variable
    paused_next = state.paused | node
    kept = {
        ActionLabel.START: disjoint(group.owner, paused),
        ActionLabel.TRANSFER: Or(awake, node == group.owner),
        ActionLabel.TAKE_OVER: Or(awake, nobody_else),
        ActionLabel.MOVE: awake,
        ActionLabel.MIGRATE: awake,
        ActionLabel.BEGIN_FAILBACK: disjoint(target.next, paused),
        ActionLabel.DRAIN: Or(target.next == target.term, disjoint(target.next, paused_next)),
    }
    return placed.each_step("paused-takes-nothing", model, kept)


def drain_empties(model: Groups, name: str) -> EachStep:
    """A node that is drained sends the group away at once, if another node may take it (rule
    F4)."""
    placed = claimed(model, name)
    group, state = placed.group, placed.state
    node, target = state.node.term, group.variables.target_variable.next
    places = placed.plannable & ~node
    here = And(group.owner == node, group.is_in(Phase.SERVING), some(places))
    leaves = And(
        Not(group.will_be_in(Phase.SERVING)),
        one(target),
        subset(target, placed.available & ~node),
    )
    return placed.each_step("drain-empties", model, {ActionLabel.DRAIN: Or(Not(here), leaves)})


def failback_by_policy(model: Groups, name: str) -> EachStep:
    """A group goes back only in its window, and only to the best preferred owner that can take it,
    which must come before the current owner (rule F3)."""
    placed = claimed(model, name)
    group = placed.group
    target, places = group.variables.target_variable.next, placed.plannable
    better, worse_or_here = group.nodes.nothing, list[Formula]()
    for preferred in group.group.preferred_owners:
        here = group.nodes.of([preferred])
        best = And(empty(better & places), disjoint(group.owner, better | here))
        worse_or_here.append(And(meets(target, here), Not(best)))
        better = better | here
    formulas = [one(target), subset(target, better & places), *map(Not, worse_or_here)]
    rule = {ActionLabel.BEGIN_FAILBACK: And(*formulas, placed.window_is_open)}
    return placed.each_step("failback-by-policy", model, rule)


def returns_remembered(model: Groups, name: str) -> EachStep:
    """Until it goes back, a group remembers each preferred owner that joined, was resumed, was
    there when the cluster formed, or was left when the target of its move was lost (rule F3)."""
    placed = claimed(model, name)
    returned = there(placed.group.variables.returned)
    called = {
        label: subset(returned.term | (nodes & placed.group.preferred), returned.next)
        for label, nodes in callers(placed).items()
    }
    rules = placed.each_step("returns-remembered", model, called)
    goes_back = actions_of(model.system, ActionLabel.BEGIN_FAILBACK, about=placed.group.key)
    others = {
        action.name: subset(returned.term, returned.next)
        for action in model.system.actions
        if returned.name in action.updates and action not in goes_back
    }
    return replace(rules, formulas=others | dict(rules.formulas))


def callers(placed: ClaimedPlace) -> Mapping[ActionLabel, Members]:
    """The nodes that call a group back if they are preferred, by event."""
    group, state = placed.group, placed.state
    node, left = state.node.term, state.members_variable.next

    def left_if_lost(lost: Members, others: Members) -> Members:
        cut_short = And(Not(group.is_in(Phase.SERVING)), meets(group.target, lost))
        return state.sets.where(cut_short, others)

    gone = left_if_lost(state.members & ~left, left)
    paused = left_if_lost(node, state.members & ~node)
    return {
        ActionLabel.RETURN: node,
        ActionLabel.FORM: left,
        ActionLabel.RESUME: node & state.members,
        ActionLabel.CRASH: gone,
        ActionLabel.CUT_OFF: gone,
        ActionLabel.PAUSE: paused,
        ActionLabel.DRAIN: paused,
    }


def next_owner(model: Groups, name: str) -> EachStep:
    """If nothing else is planned, a group moves to the next possible node in its NodeList, starting
    again from the top after the end. It may move to any node if its owner is lost and no owner is
    preferred, or if sites or affinity rules matter (rule G4, wsfc.md 5.2)."""
    placed = claimed(model, name)
    group, state = placed.group, placed.state
    node = state.node.term
    left = placed.favoured(placed.elsewhere)
    planned = some(group.target & placed.plannable)
    heirs = placed.heirs
    stays = And(empty(left), node == group.owner)
    passed, taken = subset(node, left), subset(node, heirs)
    if not (placed.goes_by_site or state.assumptions.anywhere):
        passed = And(passed, nobody_between(placed, node, left))
        if group.group.preferred_owners:
            taken = And(taken, nobody_between(placed, node, heirs))
    rules = {ActionLabel.TRANSFER: Or(planned, stays, passed), ActionLabel.TAKE_OVER: taken}
    return placed.each_step("next-owner", model, rules)


def moves_arrive(model: Groups, name: str) -> EachStep:
    """A planned move ends at its target if that node may still take the group. The node that gets
    the group does not send it on."""
    placed = claimed(model, name)
    group = placed.group
    arrived = group.variables.owner_variable.next == group.target
    serves = group.will_be_in(Phase.SERVING)
    rests = And(serves, empty(group.variables.target_variable.next))
    planned = some(group.target & placed.plannable)
    kept = {
        ActionLabel.TRANSFER: And(rests, Or(Not(planned), arrived)),
        ActionLabel.SWITCH: And(rests, arrived),
        ActionLabel.TAKE_OVER: rests,
    }
    return placed.each_step("moves-arrive", model, kept)


def nobody_between(placed: ClaimedPlace, node: Members, nodes: Members) -> Formula:
    """None of `nodes` comes after the owner and before `node` in the NodeList. The list is
    traversed twice, so that it continues after its end."""
    owner_now = placed.group.owner
    nothing = z3.BitVecVal(0, owner_now.size())
    here, chosen, once = map(placed.in_order, (owner_now, node, nodes))
    owner, later = z3.Concat(nothing, here), z3.UGT(chosen, here)
    goal = If(later, z3.Concat(nothing, chosen), z3.Concat(chosen, nothing))
    between = (goal - 1) & ~(owner | (owner - 1))
    return z3.Concat(once, once) & between == 0


_LATER = (ActionLabel.FAILOVER_PERIOD_PASSES, ActionLabel.RESTART_PERIOD_PASSES)
"""Steps that reset the counters of failures or failovers."""
_IDLE = (
    ActionLabel.HOUR_PASSES,
    ActionLabel.KEEP_REPORTING,
    ActionLabel.START_CUT_OFF,
    ActionLabel.COME_ONLINE_CUT_OFF,
    ActionLabel.WRITE,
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
        if action.kind is ActionKind.CLUSTER and action.label not in _LATER
    ]
    return LeadsTo(
        "failover-happens",
        trigger=due,
        goal=away,
        calm=tuple(action.name for action in calm),
        fair=tuple(action.name for action in calm if action.label not in _IDLE),
        waiting=due,
        instances=threshold_instances(model.placed(name)),
        ranking=tuple(term for placed in model.placed_groups for term in to_do(placed)),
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
    """The cover."""
    return Sometimes("a failover is due", failover_is_due(claimed(model, name)))
