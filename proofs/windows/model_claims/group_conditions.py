"""When each step can happen, as claims say it: written a second time, without the code of the
rules. Claims ask in both directions: a step happens only then, and it always can then."""

from collections.abc import Mapping
from itertools import chain
from typing import assert_never

import z3

from quorate.families.windows.config import QuorumRules, ResourceKind, RestartAction
from quorate.families.windows.groups.assumptions import Crashes, Incident, OneDrain, OneFailure
from quorate.families.windows.groups.bits import gathered, in_marks
from quorate.families.windows.groups.claims.claimed_group import ClaimedGroup
from quorate.families.windows.groups.claims.claimed_place import (
    ClaimedPlace,
    claimed,
    may_belong,
    may_run,
)
from quorate.families.windows.groups.claims.properties import there
from quorate.families.windows.groups.claims.step_properties import a_failover_is_left
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.groups.situation import Phase
from quorate.system import Always, EachStep, Formula, Sometimes
from quorate.system.connectives import And, If, Not, Or
from quorate.system.counting.sets import Members, disjoint, empty, has, meets, some, subset
from quorate.system.steps import possible_whenever

_Rules = Mapping[ActionLabel, Formula]

_NOTICED_WITHIN = 60
"""Seconds within which a node notices that it was cut off (wsfc.md 3.1, inferred)."""


def steps_have_causes(model: Groups, name: str) -> EachStep:
    """A step happens only under its condition."""
    place = claimed(model, name)
    rules = {**_conditions(place), ActionLabel.TAKE_OVER: Not(_is_waited_for(place))}
    return place.each_step("steps-have-causes", model, rules)


def _conditions(place: ClaimedPlace) -> _Rules:
    return {
        **_of_nodes(place),
        **_of_resources(place),
        **_of_commands(place),
        **_of_moves(place),
        **_of_cut_off_nodes(place),
    }


def steps_are_possible(model: Groups, name: str) -> Always:
    """A step can happen whenever its condition holds."""
    place = claimed(model, name)
    rules = {**_conditions(place), **_of_takeovers(place)}
    conditions = place.each_step("steps-are-possible", model, rules).formulas
    return possible_whenever("steps-are-possible", model.system, conditions)


def incident_comes_last(model: Groups, name: str) -> EachStep:
    """Where a claim is about one incident, the operator moves groups only before it, and the
    incident happens only while it is due."""
    place = claimed(model, name)
    before = _is_untouched(place, there(model.assumptions.incident))
    rules = {ActionLabel.MOVE: before, ActionLabel.MIGRATE: before, **_due(place, model)}
    return place.each_step("incident-comes-last", model, rules)


def incident_can_happen(model: Groups, name: str) -> Always:
    """While the incident is due, it can hit any node or resource that its step could hit. Raises
    `KeyError` for a drain whose target is left open, since no condition is stated for that."""
    place = claimed(model, name)
    usual = _conditions(place)
    rules = {label: And(due, usual[label]) for label, due in _due(place, model).items()}
    conditions = place.each_step("incident-can-happen", model, rules).formulas
    return possible_whenever("incident-can-happen", model.system, conditions)


def incident_is_due(model: Groups, name: str) -> Sometimes:
    """The cover of `incident_can_happen`."""
    return Sometimes("the incident is due", Or(*_due(claimed(model, name), model).values()))


def _due(place: ClaimedPlace, model: Groups) -> _Rules:
    """A crash is due until as many nodes are lost as the incident says. A failure or a drain is due
    while no trace of one is left and no group is on its way."""
    incident = there(model.assumptions.incident)
    serving = (group.is_in(Phase.SERVING) for group in place.groups)
    at_rest = And(_is_untouched(place, incident), *serving)
    match incident:
        case Crashes(most):
            lost = in_marks(may_belong(place.state) & ~place.state.members)
            return {ActionLabel.CRASH: Not(has(lost, most - 1))}
        case OneFailure():
            return {ActionLabel.FAIL: at_rest}
        case OneDrain():
            return {ActionLabel.DRAIN: at_rest}
        case _:
            assert_never(incident)


def _is_untouched(place: ClaimedPlace, incident: Incident) -> Formula:
    match incident:
        case Crashes():
            return subset(may_belong(place.state), place.state.members)
        case OneDrain():
            return empty(place.state.paused)
        case OneFailure():
            own = [group.variables for group in place.groups]
            traces = [(v.failed_variable, v.ever_failed, v.failovers_variable) for v in own]
            return And(*(empty(variable.term) for variable in chain(*traces)))
        case _:
            assert_never(incident)


def may_move_live(group: ClaimedGroup, target: Members) -> Formula:
    """The group is at rest, and what is online can be so on `target` (rule V2)."""
    changing = group.starting | group.stopping | group.failed
    fits = subset(group.online, group.local(target))
    return And(group.online == group.desired, empty(changing), fits)


def _of_nodes(place: ClaimedPlace) -> _Rules:
    """Whatever works can fail, and whatever is lost can return (rules Q1, Q3, Q6)."""
    state, node = place.state, place.state.node.term
    listening, runs = may_belong(state) & ~state.unaware, some(state.members)
    rules = {
        ActionLabel.CRASH: meets(node, state.members),
        ActionLabel.CUT_OFF: meets(node, state.members),
        ActionLabel.OUTAGE: runs,
        ActionLabel.NOTICE: meets(node, state.stale),
        ActionLabel.ISOLATE: meets(node, state.unaware),
        ActionLabel.FENCE: And(runs, meets(node, state.stale)),
        ActionLabel.RETURN: And(runs, meets(node, listening & ~state.members)),
        ActionLabel.FORM: And(Not(runs), may_run(state, listening)),
    }
    if state.volumes is not None:
        volume, working = state.volumes.choice.term, state.volumes.variable.term
        rules[ActionLabel.VOLUME_FAILURE] = meets(volume, working)
        rules[ActionLabel.VOLUME_RETURN] = meets(volume, ~working)
    return rules


def _of_resources(place: ClaimedPlace) -> _Rules:
    """What a resource does on the owner of its group (rules R2 to R8)."""
    group, chosen = place.group, place.group.resource
    variables = group.variables
    is_unwanted = And(group.is_in(Phase.SERVING), disjoint(chosen, group.desired))
    rules = {
        ActionLabel.START: _may_start(place),
        ActionLabel.COME_ONLINE: meets(chosen, group.starting),
        ActionLabel.STOP: And(
            meets(chosen, group.online),
            Or(is_unwanted, group.is_in(Phase.MOVING)),
            subset(group.active, group.supported(group.online & ~chosen)),
        ),
        ActionLabel.GO_OFFLINE: meets(chosen, group.stopping),
        ActionLabel.FAIL: meets(chosen, group.online | group.starting),
        ActionLabel.KEEP_REPORTING: meets(chosen, group.starting | group.stopping),
        ActionLabel.RESTART_PERIOD_PASSES: meets(chosen, variables.ever_failed.term),
    }
    if variables.writes is not None:
        writers = group.online & group.that(lambda resource: bool(resource.writes_to))
        rules[ActionLabel.WRITE] = meets(chosen, writers & ~variables.writes.unwritten.term)
    if variables.asked is not None:
        is_outdated = variables.asked.term != group.online & group.addresses
        rules[ActionLabel.ASK_AGAIN] = And(group.answers, is_outdated)
    return rules


def _may_start(place: ClaimedPlace) -> Formula:
    group, state = place.group, place.state
    ready = group.desired & ~group.active & ~_exhausted(group) & group.supported(group.online)
    elsewhere = gathered([some(nodes) for nodes in group.stale_activity])
    has_files = gathered([place.data_is_there(bit) for bit in range(len(group.names))])
    barred = state.paused | place.occupied if place.is_kept_apart else state.paused
    return And(
        group.is_in(Phase.SERVING),
        meets(group.owner, state.members & ~barred),
        meets(group.resource, ready),
        disjoint(group.resource, _locked(group) & elsewhere),
        disjoint(group.resource, _machines(group) & ~has_files),
        Or(some(group.active | group.failed), place.is_its_turn),
    )


def _of_commands(place: ClaimedPlace) -> _Rules:
    """The cluster takes every command that changes something, and sends no group to a node that may
    not have it (rules M6, G2, G5, R1)."""
    group, state = place.group, place.state
    node, chosen = state.node.term, group.resource
    moves = And(_rests(place), meets(node, place.plannable & ~group.owner))
    listens = Not(group.is_in(Phase.MIGRATING))
    missing = ~group.driven | group.failed
    lacks = And(disjoint(chosen, group.active), meets(group.needed_by_chosen, missing))
    rules = {
        ActionLabel.PAUSE: meets(node, state.members & ~state.paused),
        ActionLabel.RESUME: meets(node, state.paused),
        ActionLabel.MOVE: moves,
        ActionLabel.MIGRATE: And(moves, may_move_live(group, node)),
        ActionLabel.TAKE_OFFLINE: And(listens, meets(chosen, group.wanted | group.driven)),
        ActionLabel.BRING_ONLINE: And(listens, Or(meets(chosen, missing | ~group.wanted), lacks)),
    }
    if not state.places_anywhere:
        rules[ActionLabel.DRAIN] = rules[ActionLabel.PAUSE]
    return rules


def _without_subnet(group: ClaimedGroup) -> Members:
    """The addresses that fail because the owner is in none of the group's subnets (rule F1)."""
    addresses = group.sets.of(group.of_kind(ResourceKind.ADDRESS))
    independent = group.that(lambda resource: not resource.depends_on.clauses)
    fails = And(disjoint(addresses, group.local(group.owner)), Not(group.is_whole_on(group.owner)))
    return group.sets.where(fails, addresses & independent)


def _of_moves(place: ClaimedPlace) -> _Rules:
    """When a group sets out by itself (rules R6, G3, F3). `next-owner` says where it arrives."""
    group = place.group
    hopeless = _exhausted(group) | _without_subnet(group)
    beyond_help = If(meets(group.owner, place.state.paused), group.failed, hopeless)
    moving = group.that(lambda resource: resource.restart is RestartAction.FAIL_OVER)
    return {
        ActionLabel.BEGIN_FAILOVER: And(
            _rests(place),
            meets(beyond_help, moving & group.driven),
            some(place.favoured(place.elsewhere)),
            _is_below_threshold(place),
        ),
        ActionLabel.FAILOVER_PERIOD_PASSES: some(group.variables.failovers_variable.term),
        ActionLabel.SWITCH: group.is_in(Phase.MIGRATING),
        ActionLabel.HOUR_PASSES: Not(Or(*(_is_busy(place.of(group)) for group in place.groups))),
        ActionLabel.BEGIN_FAILBACK: _goes_back(place),
    }


def _of_cut_off_nodes(place: ClaimedPlace) -> _Rules:
    """A node that has not noticed starts resources by the same rules as an owner (rule M3)."""
    group, node = place.group, place.state.node.term
    run, chosen = group.variables.stale_run, group.resource
    if run is None:
        return {}
    here = gathered([meets(node, nodes) for nodes in group.stale_activity])
    anywhere = group.active | gathered([some(nodes) for nodes in group.stale_activity])
    ready = group.wanted & group.local(node) & ~here & group.supported(here & ~run.starting.term)
    has_files = gathered(
        [And(*(_is_in_reach(place, name) for name in r.writes_to)) for r in group.resources]
    )
    starters = run.owners if group.group.auto_start else there(run.driven)
    return {
        ActionLabel.START_CUT_OFF: And(
            meets(node, starters.term & place.state.unaware),
            meets(chosen, ready),
            disjoint(chosen, _locked(group) & anywhere),
            disjoint(chosen, _machines(group) & ~has_files),
        ),
        ActionLabel.COME_ONLINE_CUT_OFF: meets(chosen, run.starting.term),
    }


def _is_in_reach(place: ClaimedPlace, store: str) -> Formula:
    """The chosen node, which was cut off, has this volume or disk."""
    for other in place.groups:
        run = other.variables.stale_run
        if run is not None and store in other.names:
            disk = other.names.index(store)
            is_active = meets(place.state.node.term, other.stale_activity[disk])
            return And(is_active, Not(has(run.starting.term, disk)))
    return place.volume_is_there(store)


def _of_takeovers(place: ClaimedPlace) -> _Rules:
    """The conditions for a takeover. Without preferred owners, every heir can take the group over
    once nobody has to wait for the lost owner (rules F2, M4). `next-owner` says which heir it is
    otherwise."""
    run = place.group.variables.stale_run
    if place.group.group.preferred_owners:
        return {}
    fenced = [empty(run.owners.term)] if run is not None and place.state.cluster.fencing else []
    is_heir = meets(place.state.node.term, place.heirs)
    return {
        ActionLabel.TAKE_OVER: And(
            place.owner_is_lost, is_heir, Not(_is_waited_for(place)), *fenced
        )
    }


def _is_waited_for(place: ClaimedPlace) -> Formula:
    """The owner has machines online, and has yet to notice that it is isolated (rule M4)."""
    group, state, run = place.group, place.state, place.group.variables.stale_run
    isolates = state.cluster.version.rules is QuorumRules.SITE_AWARE
    if run is None or not isolates or state.cluster.resiliency_period < _NOTICED_WITHIN:
        return z3.BoolVal(False)
    active = gathered([meets(nodes, group.owner & state.unaware) for nodes in group.stale_activity])
    return meets(active & ~run.starting.term, _machines(group))


def _rests(place: ClaimedPlace) -> Formula:
    """The group is on a member, and not on its way."""
    return And(place.group.is_in(Phase.SERVING), place.owner_runs)


def _goes_back(place: ClaimedPlace) -> Formula:
    returned = place.group.variables.returned
    if returned is None:
        return z3.BoolVal(False)
    is_called = And(some(returned.term), some(place.best_preferred))
    return And(_rests(place), is_called, place.window_is_open)


def _is_busy(place: ClaimedPlace) -> Formula:
    """The group moves or is about to, which takes less than an hour."""
    is_taken_over = And(place.owner_is_lost, some(place.heirs))
    return Or(Not(place.group.is_in(Phase.SERVING)), is_taken_over, _goes_back(place))


def _is_below_threshold(place: ClaimedPlace) -> Formula:
    """Whether the group is below its failover threshold. By default a group may fail over one time
    less than there are nodes. Each run has its own reading of which nodes these are: all, the
    members, or those that may take it (rule G3)."""
    group, state = place.group, place.state
    reading, begun = group.variables.counted, group.variables.failovers_variable.term
    if reading is None:
        return a_failover_is_left(place)
    fewer = If(reading.term == 1, state.members, place.available | group.owner)
    nodes = in_marks(If(reading.term == 0, state.sets.everything, fewer))
    allowed = range(group.failovers_allowed)
    return Or(*(And(Not(has(begun, k)), has(nodes, k + 1)) for k in allowed))


def _exhausted(group: ClaimedGroup) -> Members:
    """The failed resources that are not restarted in place any more (rule R6)."""
    return group.failed & gathered([group.failed_too_often(i) for i in range(len(group.names))])


def _machines(group: ClaimedGroup) -> Members:
    return group.sets.of(group.of_kind(ResourceKind.VIRTUAL_MACHINE))


def _locked(group: ClaimedGroup) -> Members:
    """What only one node can have: disks, and machines on shared volumes with their configurations
    (rule M3)."""
    locked = set(group.of_kind(ResourceKind.DISK))
    configurations = group.of_kind(ResourceKind.VIRTUAL_MACHINE_CONFIGURATION)
    for machine in group.group.of_kind(ResourceKind.VIRTUAL_MACHINE):
        if set(machine.writes_to) & set(group.cluster.volumes):
            own = (
                configuration
                for configuration in configurations
                if machine.name in group.lost_without([configuration])
            )
            locked |= {machine.name, *own}
    return group.sets.of(locked if group.variables.assumptions.reservation else ())
