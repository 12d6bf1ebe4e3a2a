"""The steps of a model with a single kind of incident, and lemmas that hold only there."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import combinations
from typing import assert_never

import z3

from quorate.families.windows.config import ResourceKind
from quorate.families.windows.groups.assumptions import (
    Crashes,
    Incident,
    OneDrain,
    OneFailure,
    is_left,
    label_of,
    most_crashes,
)
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.rules.group_state import GroupState
from quorate.families.windows.groups.rules.placed_group import PlacedGroup
from quorate.families.windows.groups.situation import Phase
from quorate.families.windows.groups.state import GroupsState
from quorate.system import Action, Formula, Instance, Lemma
from quorate.system.connectives import And, If, Not, Or
from quorate.system.counting.sets import Members, at_most_one, disjoint, empty, one, some, subset


def narrowed(actions: Iterable[Action], state: GroupsState, incident: Incident) -> Iterator[Action]:
    """The remaining actions. The incident is possible only while it is allowed to happen. Before
    it, groups move only to nodes on which all of them can be online. With dynamic quorum, a crash
    may stop all other nodes or none, depending on earlier events. Only the second case is among the
    steps: these claims are about what runs at every moment, and after the first case nothing
    does."""
    for action in actions:
        label = action.label
        if not isinstance(label, ActionLabel) or not is_left(label, incident):
            continue
        guard = list(_may_happen(label, state, incident))
        if label in _ORDERED:
            guard += [_fits(g, state.node.term) for g in state.groups if g.key == action.about]
        instances = (
            _about_the_rest(state)
            if label is ActionLabel.CRASH and most_crashes(incident) == 1
            else ()
        )
        yield replace(
            action, guard=(*action.guard, *guard), instances=(*action.instances, *instances)
        )


def _may_happen(label: ActionLabel, state: GroupsState, incident: Incident) -> Sequence[Formula]:
    """Additional conditions for the step: moves come before the incident."""
    if label is ActionLabel.CRASH:
        return [_are_at_most(most_crashes(incident) - 1, _missing(state))]
    if label in _ORDERED:
        return untouched(state, incident)
    if label is label_of(incident):
        serving = [group.is_in(Phase.SERVING) for group in state.groups]
        return [*untouched(state, incident), *serving]
    return []


_ORDERED = (ActionLabel.MOVE, ActionLabel.MIGRATE)


def _about_the_rest(state: GroupsState) -> tuple[Instance, ...]:
    """Theorems about the nodes that remain after a crash. None if their votes do not matter."""
    if state.cluster.votes_change:
        return ()
    votes, rest = state.quorum.votes, state.members & ~state.node.term
    if not state.quorum.configured.nodes_vote:
        return ()
    return (
        votes.nobody_votes(),
        votes.one_has_at_most(~rest),
        votes.cover_shares_all(rest, ~rest),
    )


def _has_not_happened(state: GroupsState, incident: Incident) -> Formula:
    return And(*untouched(state, incident))


def untouched(state: GroupsState, incident: Incident) -> Sequence[Formula]:
    """No effect of the incident is visible. There is a formula for each group, because a proof may
    need only one of them."""
    match incident:
        case Crashes():
            return [empty(_missing(state))]
        case OneFailure():
            return [_without_failures(group) for group in state.groups]
        case OneDrain():
            return [empty(state.paused)]
        case _:
            assert_never(incident)


def _without_failures(group: GroupState) -> Formula:
    failures = [group.failed, group.ever_failed.term, group.failovers_variable.term]
    return And(*map(empty, failures))


def _fits(group: GroupState, node: Members) -> Formula:
    """All of the group can be online on the node, except addresses of other subnets."""
    online = group.standing(group.local(node))
    return And(some(online), subset(~group.sets.of(group.of_kind(ResourceKind.ADDRESS)), online))


def _missing(state: GroupsState) -> Members:
    return state.may_belong & ~state.members


def _are_at_most(number: int, members: Members) -> Formula:
    """The set has at most this many members: after removing this many, nothing is left."""
    for _ in range(number):
        members = members & (members - 1)
    return empty(members)


def narrowed_lemmas(
    state: GroupsState, groups: Sequence[PlacedGroup], incident: Incident
) -> Iterator[Lemma]:
    """Everything that the incident does not affect is as at the start, and the incident does not
    happen too often. The first part is false if a crash costs quorum."""
    crashes = most_crashes(incident)
    few = _are_at_most(crashes, _missing(state))
    # The theorems only say that one crash costs at most one vote.
    unequal = len(set(state.cluster.votes.nodes.values())) > 1
    counted = crashes > 1 or (crashes == 1 and unequal)
    yield Lemma("no more members are lost than crash", few, written_out=counted)
    wanted = [_is_wanted(group, incident) for group in state.groups]
    yield Lemma("everything is wanted", And(*wanted))
    if state.volumes is not None:
        yield Lemma("every volume is there", empty(~state.volumes.variable.term))
    failed = And(*(empty(group.failed) for group in state.groups))
    migrates_apart = any(placed.is_kept_apart and placed.group.moves_live for placed in groups)
    match incident:
        case Crashes():
            yield Lemma("nothing fails", failed)
        case OneFailure():
            often = [t.term for g in state.groups for t in g.failures_variables[1:]]
            yield Lemma("nothing fails twice in a period", And(*map(empty, often)))
            if migrates_apart:
                yield _only_touched_set_out(state, incident)
            waiting = (placed.group for placed in groups if placed.start_conditions)
            yield from (_never_starts_anew(g) for g in waiting if _fits_on_one(state, g))
            if any(c.count < len(c.groups) for p in groups for c in p.start_conditions):
                alone = _at_most_one_is([Not(_without_failures(g)) for g in state.groups])
                yield Lemma("of what is waited for one group fails at a time", alone)
            if not all(group.group.auto_start for group in state.groups):
                yield _all_stay(state, incident)
        case OneDrain():
            yield Lemma("nothing fails", failed)
            yield from (_of_drained(state, group) for group in state.groups)
            if migrates_apart:
                yield _only_touched_set_out(state, incident)
        case _:
            assert_never(incident)
    if state.paused_variable is not None:
        paused = at_most_one if isinstance(incident, OneDrain) else empty
        yield Lemma("no more nodes are paused than are drained", paused(state.paused))
    elif isinstance(incident, Crashes):
        yield Lemma("no group sets out", _all_serve(state))
    for group in state.groups:
        if group.is_confined:
            name = f"the group is where it can be online ({group.key})"
            yield Lemma(name, _is_well_placed(group))
    apart = [
        disjoint(placed.group.owner & state.members, rival.owner)
        for placed in groups
        if placed.is_kept_apart or not state.assumptions.operator
        for rival in placed.rivals
    ]
    apart += [
        disjoint(_copied_to(state, placed.group), rival.owner | _copied_to(state, rival))
        for placed in groups
        if placed.is_kept_apart and placed.group.moves_live
        for rival in placed.rivals
    ]
    if apart:
        yield Lemma("groups that avoid each other own different nodes", And(*apart))


def _copied_to(state: GroupsState, group: GroupState) -> Members:
    """Where machines of the group will run once their migration ends."""
    return state.sets.where(group.is_in(Phase.MIGRATING), group.target)


def _is_wanted(group: GroupState, incident: Incident) -> Formula:
    """All of it is. What waits for the operator after a move is not driven to be online, and
    nothing of it can fail."""
    whole = empty(~(group.wanted & group.driven))
    if group.group.auto_start or not isinstance(incident, OneFailure):
        return whole
    waits = empty(group.driven | group.active | group.failed)
    return And(empty(~group.wanted), Or(whole, waits))


def _fits_on_one(state: GroupsState, group: GroupState) -> bool:
    """All of the group can be online on only one node, so it never moves."""
    owners = group.group.possible_owners(state.cluster.may_belong)
    fitting = (z3.simplify(_fits(group, state.sets.of([name]))) for name in owners)
    return [z3.is_true(fits) for fits in fitting].count(True) == 1


def _never_starts_anew(group: GroupState) -> Lemma:
    """What has failed is restarted in place, which waits for no other group."""
    begun = some(group.online | group.starting | group.failed)
    stays = And(group.is_in(Phase.SERVING), empty(group.stopping), begun)
    return Lemma(f"the group goes on on its only node ({group.key})", stays)


def _all_stay(state: GroupsState, incident: OneFailure) -> Lemma:
    """One failure is followed by a restart in place, where every resource is restarted once."""
    serving = [group.is_in(Phase.SERVING) for group in state.groups]
    stays = Or(_has_not_happened(state, incident), And(*serving))
    return Lemma("after the failure no group sets out", And(stays, *_nobody_is_called(state)))


def _only_touched_set_out(state: GroupsState, incident: OneFailure | OneDrain) -> Lemma:
    """Moves come before the incident and are complete when it happens. After it, only groups that
    it affects move, so no other group is in their way."""
    match incident:
        case OneFailure():
            touched = [Not(_without_failures(group)) for group in state.groups]
        case OneDrain():
            touched = [subset(group.owner, state.paused) for group in state.groups]
        case _:
            assert_never(incident)
    before = _has_not_happened(state, incident)
    serving = [group.is_in(Phase.SERVING) for group in state.groups]
    set_out = [Or(before, s, t) for s, t in zip(serving, touched, strict=True)]
    # A single failure affects only one group.
    alone = [_at_most_one_is(touched)] if isinstance(incident, OneFailure) else []
    return Lemma(
        "after the incident only what it touches sets out",
        And(*set_out, *alone, *_nobody_is_called(state)),
    )


def _at_most_one_is(conditions: Sequence[Formula]) -> Formula:
    return And(*(Not(And(*both)) for both in combinations(conditions, 2)))


def _nobody_is_called(state: GroupsState) -> Sequence[Formula]:
    """No preferred owner comes back, so no group goes home."""
    return [empty(g.returned.term) for g in state.groups if g.returned is not None]


def _is_well_placed(group: GroupState) -> Formula:
    """All of the group can be online on its owner, and on its target if it moves. False if it may
    end up elsewhere."""
    on_its_way = And(one(group.target), _fits(group, group.target))
    arrives = Or(group.is_in(Phase.SERVING), on_its_way)
    return And(_fits(group, group.owner), arrives)


def _of_drained(state: GroupsState, group: GroupState) -> Lemma:
    """What a drain does to a group that has another node, and to one that has none."""
    serving = group.is_in(Phase.SERVING)
    if len(group.group.possible_owners(state.cluster.may_belong)) == 1:
        whole = subset(group.standing(group.local(group.owner)), group.online)
        name = f"the group stays online on its only node ({group.key})"
        return Lemma(name, And(serving, whole))
    is_on = If(serving, group.owner, group.target)
    name = f"the group sets out from a node that is drained ({group.key})"
    return Lemma(name, disjoint(is_on, state.paused))


def _all_serve(state: GroupsState) -> Formula:
    """Without an operator and without failures, no group moves or is called back."""
    serving = (group.is_in(Phase.SERVING) for group in state.groups)
    return And(*serving, *_nobody_is_called(state))
