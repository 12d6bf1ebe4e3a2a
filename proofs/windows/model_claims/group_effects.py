"""What each step does, as claims say it: written a second time, without the code of the rules.

A fault or a command without effect makes fewer runs, which no claim about "never" notices. What the
cluster counts and remembers is in `groups/claims/memory.py`.
"""

from collections.abc import Iterator
from typing import assert_never

import z3

from quorate.families.windows.config import HOURS, ResourceKind
from quorate.families.windows.groups.bits import gathered
from quorate.families.windows.groups.claims.claimed_group import ClaimedGroup
from quorate.families.windows.groups.claims.claimed_place import (
    ClaimedPlace,
    claimed,
    may_belong,
    may_run,
)
from quorate.families.windows.groups.claims.properties import there
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.groups.situation import Phase
from quorate.system import EachStep, Formula, Term, Variable
from quorate.system.connectives import And, If, Not, Or
from quorate.system.counting.sets import Members, empty, has, lowest, meets, some
from quorate.system.steps import actions_of

from .group_conditions import may_move_live

_Effects = Iterator[Formula]


def steps_take_effect(model: Groups, name: str) -> EachStep:
    """Each step leaves nodes, resources and data as its rule says."""
    place = claimed(model, name)
    lacking = model.lacking(place.group.variables)
    effects = {
        label: [*_effects(model, place, label)] for label in ActionLabel if label not in lacking
    }
    rules = {label: And(*formulas) for label, formulas in effects.items() if formulas}
    return place.each_step("steps-take-effect", model, rules)


def _effects(model: Groups, place: ClaimedPlace, label: ActionLabel) -> _Effects:  # noqa: PLR0915 - an arm for each action label
    group, state = place.group, place.state
    own, node, chosen = group.variables, state.node.term, group.resource
    match label:
        case ActionLabel.CRASH | ActionLabel.OUTAGE | ActionLabel.CUT_OFF:
            yield from _loss(place, label)
        case ActionLabel.NOTICE | ActionLabel.FENCE:
            yield from _nothing_is_kept(place, node)
        case ActionLabel.ISOLATE:
            yield from _isolation(place)
        case ActionLabel.RETURN:
            yield from _return(place, node)
        case ActionLabel.FORM:
            yield from _return(place, may_belong(state) & ~state.unaware)
        case ActionLabel.VOLUME_FAILURE:
            volumes = there(state.volumes)
            yield from _loses(volumes.variable, volumes.choice.term)
            writers = _writers(group, volumes.names, volumes.choice.term)
            yield from _failure(group, group.active & writers)
        case ActionLabel.VOLUME_RETURN:
            yield from _gains(there(state.volumes).variable, there(state.volumes).choice.term)
        case ActionLabel.HOUR_PASSES:
            hour = there(state.hour).variable
            yield from (Or(hour.term != h, hour.next == (h + 1) % HOURS) for h in range(HOURS))
        case ActionLabel.PAUSE:
            yield from _called_again(group, node, state.members & ~node)
        case ActionLabel.RESUME:
            yield from _gains(own.returned, node & state.members & group.preferred)
        case ActionLabel.DRAIN:
            yield from _drain(place)
        case ActionLabel.START:
            yield from _passes(chosen, own.failed_variable, own.starting_variable)
        case ActionLabel.COME_ONLINE:
            yield from _passes(chosen, own.starting_variable, own.online_variable)
        case ActionLabel.STOP:
            yield from _passes(chosen, own.online_variable, own.stopping_variable)
        case ActionLabel.GO_OFFLINE:
            yield from _going_offline(place)
        case ActionLabel.WRITE:
            yield from _gains(there(own.writes).unwritten, chosen)
        case ActionLabel.FAIL:
            yield from _failure(group, chosen)
        case ActionLabel.BEGIN_FAILOVER:
            yield from _goes_on(group, Phase.MOVING, group.nodes.nothing)
        case ActionLabel.MOVE | ActionLabel.MIGRATE:
            yield from _goes_on(
                group, Phase.MOVING if label is ActionLabel.MOVE else Phase.MIGRATING, node
            )
        case ActionLabel.BEGIN_FAILBACK:
            yield _sets_out(group, place.best_preferred)
        case ActionLabel.TRANSFER | ActionLabel.TAKE_OVER:
            yield from _arrival(group, node)
            yield from _all_stops(group, z3.BoolVal(True))
            yield from _loses(own.unmonitored, group.sets.everything)
        case ActionLabel.SWITCH:
            yield from _arrival(group, group.target)
        case ActionLabel.FAILOVER_PERIOD_PASSES:
            yield empty(own.failovers_variable.next)
        case ActionLabel.ASK_AGAIN:
            yield there(own.asked).next == group.online & group.addresses
        case ActionLabel.TAKE_OFFLINE:
            yield from _taken_offline(model, group)
        case ActionLabel.BRING_ONLINE:
            yield from _loses(own.failed_variable, chosen | group.needed_by_chosen)
        case (
            ActionLabel.KEEP_REPORTING
            | ActionLabel.RESTART_PERIOD_PASSES
            | ActionLabel.START_CUT_OFF
            | ActionLabel.COME_ONLINE_CUT_OFF
        ):
            return
        case _:
            assert_never(label)


def _gains(variable: Variable | None, members: Members) -> _Effects:
    """Here and below, nothing is said of a variable that the model does not have."""
    if variable is not None:
        yield variable.next == variable.term | members


def _loses(variable: Variable | None, members: Members) -> _Effects:
    if variable is not None:
        yield variable.next == variable.term & ~members


def _becomes(variable: Variable | None, value: Term, when: Formula) -> _Effects:
    if variable is not None:
        yield variable.next == If(when, value, variable.term)


def _passes(chosen: Members, source: Variable, target: Variable) -> _Effects:
    yield from _loses(source, chosen)
    yield from _gains(target, chosen)


def _loss(place: ClaimedPlace, label: ActionLabel) -> _Effects:
    """The others go on if they may. What a lost node ran is over for the cluster, and so is a move
    that needs it (rules Q7, F2, M4)."""
    group, state = place.group, place.state
    hit = state.members if label is ActionLabel.OUTAGE else state.node.term
    rest = state.members & ~hit
    left = state.sets.where(may_run(state, rest), rest)
    lost = state.members & ~left
    alive = lost & ~hit if label is ActionLabel.CRASH else lost
    is_orphaned = meets(group.owner, lost)
    yield state.members_variable.next == left
    yield from _gains(state.stale_variable, alive)
    yield from _all_stops(group, is_orphaned)
    yield from _called_again(group, lost, left)
    has_no_target = And(group.is_in(Phase.MIGRATING), meets(group.target, lost))
    yield _is_cut_short(group, Or(is_orphaned, has_no_target))
    if state.stale_variable is None:
        is_isolated = And(label is not ActionLabel.OUTAGE, meets(group.owner, alive))
        kept = group.sets.where(is_isolated, group.online & group.kept_in_isolation)
        yield from _becomes(group.variables.unmonitored, kept, is_orphaned)


def _isolation(place: ClaimedPlace) -> _Effects:
    """An owner keeps its machines that are online (rule M4)."""
    group, node = place.group, place.state.node.term
    here = gathered([meets(node, nodes) for nodes in group.stale_activity])
    kept = here & ~there(group.variables.stale_run).starting.term & group.kept_in_isolation
    yield from _gains(place.state.isolated_variable, node)
    yield from _becomes(group.variables.unmonitored, kept, group.owner == node)


def _nothing_is_kept(place: ClaimedPlace, nodes: Members) -> _Effects:
    group = place.group
    yield from _loses(place.state.stale_variable, nodes)
    yield from _loses(place.state.isolated_variable, nodes)
    yield from _becomes(group.variables.unmonitored, group.sets.nothing, meets(group.owner, nodes))


def _return(place: ClaimedPlace, nodes: Members) -> _Effects:
    """An isolated owner finds its machines as they were, if nothing has happened to them or to
    their volumes (rules Q6, M4). They do not go on beside a group that must be apart from them."""
    group, own = place.group, place.group.variables
    yield from _gains(place.state.members_variable, nodes)
    yield from _gains(own.returned, nodes & group.preferred)
    yield from _nothing_is_kept(place, nodes)
    if own.unmonitored is None:
        return
    yield empty(own.online_variable.next & ~group.online & ~group.desired)
    rivals = place.rivals if place.is_kept_apart else ()
    kept = [(r.owner, r.variables.unmonitored.term) for r in rivals if r.variables.unmonitored]
    for owner, theirs in kept:
        is_beside = And(some(theirs), owner == group.owner)
        yield z3.Implies(is_beside, own.online_variable.next == group.online)
    if group.group.data <= {*place.volumes_used}:
        is_untouched = And(
            *(empty(theirs) for _, theirs in kept),
            meets(group.owner, nodes),
            own.unmonitored.term == group.desired,
            *map(place.volume_is_there, place.volumes_used),
            *(empty(active & ~nodes) for active in group.stale_activity),
        )
        yield z3.Implies(is_untouched, own.online_variable.next == group.desired)


def _all_stops(group: ClaimedGroup, when: Formula) -> _Effects:
    own = group.variables
    states = own.online_variable, own.starting_variable, own.stopping_variable, own.failed_variable
    for variable in (*states, None if own.writes is None else own.writes.unwritten):
        yield from _becomes(variable, group.sets.nothing, when)
    if group.group.auto_start:
        yield from _becomes(own.driven_variable, group.wanted, when)


def _failure(group: ClaimedGroup, lost: Members) -> _Effects:
    """Exactly that goes down with them which is left without a provider (rules R4c, R7)."""
    own = group.variables
    gone = lost | ~group.supported(own.online_variable.next)
    yield from _gains(own.failed_variable, lost)
    for variable in (own.online_variable, own.starting_variable, own.stopping_variable):
        yield from _loses(variable, gone)
    if own.writes is not None:
        yield from _loses(own.writes.unwritten, gone)
    yield _is_cut_short(group, And(group.is_in(Phase.MIGRATING), some(lost)))


def _taken_offline(model: Groups, group: ClaimedGroup) -> _Effects:
    """The dependents are exactly what loses a provider on this owner (rules R2, R4). What becomes
    of them is not documented, so the step chooses: they wait for the provider, stay offline until
    the group starts anew, or are no longer wanted."""
    own, chosen = group.variables, group.resource
    left = group.desired & ~chosen
    for _ in group.resources:
        left &= group.supported(left)
    dependents = group.desired & ~left
    (action,) = actions_of(model.system, ActionLabel.TAKE_OFFLINE, about=group.key)
    waiting, _, unwanted = range(3)
    for fate in (choice.term for choice in action.inputs if choice.name == "dependents"):
        stopped = group.sets.where(fate != waiting, dependents)
        yield from _loses(own.driven_variable, chosen | stopped)
        yield from _loses(own.wanted_variable, chosen | group.sets.where(fate == unwanted, stopped))


def _going_offline(place: ClaimedPlace) -> _Effects:
    """A resource writes its data, a disk takes away what others have not written, and a machine
    that is sent away without being saved loses its memory (rule V1)."""
    group, own, chosen = place.group, place.group.variables, place.group.resource
    yield from _loses(own.stopping_variable, chosen)
    if own.writes is not None:
        yield from _loses(own.writes.unwritten, chosen)
    for other in place.groups:
        if (writes := other.variables.writes) is not None:
            writers = _writers(other, group.names, chosen)
            yield from _gains(writes.lost, writers & writes.unwritten.term)
    if own.memory is not None:
        machine = chosen & group.sets.of(group.of_kind(ResourceKind.VIRTUAL_MACHINE))
        is_sent = And(group.is_in(Phase.MOVING), some(group.target))
        unsaved = group.sets.where(is_sent, machine & ~place.saved_if_stopped)
        yield from _gains(own.memory.forgotten, unsaved)


def _writers(group: ClaimedGroup, stores: tuple[str, ...], chosen: Members) -> Members:
    """The resources that keep data on the chosen one of the `stores`."""
    used = ([i for i, name in enumerate(stores) if name in r.writes_to] for r in group.resources)
    return gathered([Or(*(has(chosen, bit) for bit in bits)) for bits in used])


def _drain(place: ClaimedPlace) -> _Effects:
    """A group of the node leaves for the first node that may take it; others stay (rule F4)."""
    group, own, node = place.group, place.group.variables, place.state.node.term
    free, target = place.favoured(place.elsewhere), own.target_variable.next
    is_first = place.in_order(target) == lowest(place.in_order(free))
    is_right = meets(target, free) if place.state.places_anywhere else is_first
    stays = And(own.phase_variable.next == own.phase_variable.term, target == group.target)
    leaves = And(group.owner == node, group.is_in(Phase.SERVING), some(free))
    yield If(leaves, And(is_right, _sets_out(group, target)), stays)
    yield from _called_again(group, node, place.state.members & ~node)


def _sets_out(group: ClaimedGroup, target: Members) -> Formula:
    """The group moves by live migration if possible, or else goes offline first (rules F1, V2)."""
    is_live = And(Phase.MIGRATING in group.variables.phases, may_move_live(group, target))
    way = If(is_live, group.will_be_in(Phase.MIGRATING), group.will_be_in(Phase.MOVING))
    return And(way, group.variables.target_variable.next == target)


def _goes_on(group: ClaimedGroup, phase: Phase, target: Members) -> _Effects:
    yield group.will_be_in(phase)
    yield group.variables.target_variable.next == target


def _arrival(group: ClaimedGroup, node: Members) -> _Effects:
    yield group.variables.owner_variable.next == node
    yield from _goes_on(group, Phase.SERVING, group.nodes.nothing)


def _is_cut_short(group: ClaimedGroup, when: Formula) -> Formula:
    phase = group.variables.phase_variable
    return If(when, group.will_be_in(Phase.SERVING), phase.next == phase.term)


def _called_again(group: ClaimedGroup, lost: Members, left: Members) -> _Effects:
    """A group that loses its target may go back to any preferred owner that is left (rule F3)."""
    has_lost = And(Not(group.is_in(Phase.SERVING)), meets(group.target, lost))
    return _gains(group.variables.returned, group.nodes.where(has_lost, left & group.preferred))
