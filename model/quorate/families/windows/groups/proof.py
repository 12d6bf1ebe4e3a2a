"""What helps to prove claims about groups. Nothing here is trusted, or changes a run.

Lemmas are proved or dropped. Instances of theorems tell a solver about votes. Suggested inputs help
proofs of progress, whose ranking functions are in `ranking.py`.
"""

import enum
from collections.abc import Iterator, Sequence
from itertools import combinations, pairwise
from typing import assert_never

import z3

from quorate.families.windows.groups.assumptions import (
    Crashes,
    Incident,
    OneDrain,
    OneFailure,
    most_crashes,
)
from quorate.families.windows.groups.bits import subsets_have_fewer_marks
from quorate.families.windows.groups.group_variables import StaleRun
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.rules.failover import MOVED, next_in_list
from quorate.families.windows.groups.rules.group_state import GroupState
from quorate.families.windows.groups.rules.incidents import (
    are_at_most,
    fits,
    missing,
    untouched,
    without_failures,
)
from quorate.families.windows.groups.rules.placed_group import PlacedGroup
from quorate.families.windows.groups.rules.step import GroupAction
from quorate.families.windows.groups.situation import Phase
from quorate.families.windows.groups.state import GroupsState, Volumes
from quorate.system import Action, Bits, Formula, Instance, Lemma
from quorate.system.connectives import And, If, Not, Or
from quorate.system.counting.sets import (
    Members,
    at_most_one,
    disjoint,
    empty,
    has,
    lowest,
    one,
    some,
    subset,
)

_EASILY_COUNTED = 32
"""A solver compares counts of up to this many nodes without a theorem."""


class Stage(enum.IntEnum):
    """The subject that the lemmas of each stage add to those about order and place."""

    ORDER = 0
    ELSEWHERE = 1
    """Nodes that continue although the cluster no longer runs the group there."""
    NEEDS = 2
    """The resources that they have, with their dependencies."""
    APART = 3
    """Groups that are kept apart."""
    DATA = 4
    """What happens to data."""


def lemmas(state: GroupsState, groups: Sequence[PlacedGroup]) -> Iterator[Lemma]:
    for placed in groups:
        yield from _group_lemmas(placed)
    if state.assumptions.incident is not None:
        yield from _incident_lemmas(state, groups, state.assumptions.incident)


def _group_lemmas(placed: PlacedGroup) -> Iterator[Lemma]:
    """What holds of one group for ever."""
    group, state = placed.group, placed.state

    def named(name: str, formula: Formula, stage: Stage = Stage.ORDER) -> Lemma:
        return Lemma(f"{name} ({group.key})", formula, stage)

    yield named("somebody who may own the group owns it", _owned(group))
    yield named("a resource is in one state", _one_state(group))
    yield named("what is active has what it needs", _supported(group))
    yield named(
        "only members run the group",
        Or(empty(group.active | group.failed), placed.owner_runs),
    )
    yield named("a group on its way is owned by a member", _on_its_way(placed))
    yield named("addresses are online where their subnet is", _local(group))
    yield named("what failed was counted", _counted(group))
    marks = group.failovers_variable.term
    yield named("failovers are marked one after the other", marks & (marks + 1) == 0)
    yield named("no more failovers than allowed", Not(group.threshold_is_passed))
    if group.writes is not None:
        unwritten = group.writes.unwritten
        holders = group.online | group.stopping
        yield named("only what runs holds data", subset(unwritten.term, holders), Stage.DATA)
    if group.memory is not None and state.volumes is not None:
        on_volumes = _on_volumes(group, state.volumes)
        yield named("machines that run have their volumes", on_volumes, Stage.DATA)
    later = state.groups[state.groups.index(group) + 1 :]
    apart = [_apart(group, other) for other in placed.rivals if other in later]
    if placed.is_kept_apart and apart:
        yield named("groups that avoid each other are apart", And(*apart))
    if group.stale_run is not None:
        yield from _stale_lemmas(placed, group.stale_run)
    else:
        nowhere = [empty(nodes) for nodes in group.stale_activity]
        yield named("nothing runs elsewhere", And(*nowhere))


def _owned(group: GroupState) -> Formula:
    return And(one(group.owner), subset(group.owner, group.possible))


def _one_state(group: GroupState) -> Formula:
    sets = [group.online, group.starting, group.stopping, group.failed]
    return And(*(disjoint(left, right) for i, left in enumerate(sets) for right in sets[i + 1 :]))


def _on_its_way(placed: PlacedGroup) -> Formula:
    """A group that migrates has a target that may own it, and both nodes are members."""
    group = placed.group
    ends = And(one(group.target), subset(group.target, placed.survivors))
    return Or(
        group.is_in(Phase.SERVING),
        And(placed.owner_runs, Or(group.is_in(Phase.MOVING), ends)),
    )


def _apart(group: GroupState, other: GroupState) -> Formula:
    """Two running groups share no node, neither where they are nor where they migrate to."""
    places = [(group.owner, other.owner, z3.BoolVal(True))]
    for moving, still in ((group, other), (other, group)):
        if moving.moves_live:
            places.append((moving.target, still.owner, moving.is_in(Phase.MIGRATING)))
    if group.moves_live and other.moves_live:
        both = And(group.is_in(Phase.MIGRATING), other.is_in(Phase.MIGRATING))
        places.append((group.target, other.target, both))
    kept = [Or(Not(there), disjoint(mine, yours)) for mine, yours, there in places]
    return Or(empty(group.active), empty(other.active), And(*kept))


def _supported(group: GroupState) -> Formula:
    return subset(group.active, group.supported(group.online))


def _local(group: GroupState) -> Formula:
    """A group's active resources are local to its owner, and to any node that it migrates to."""
    there = subset(group.active, group.local(group.target))
    return And(
        subset(group.active, group.local(group.owner)),
        Or(Not(group.is_in(Phase.MIGRATING)), there),
    )


def _counted(group: GroupState) -> Formula:
    counts = [variable.term for variable in group.failures_variables]
    nested = [subset(more, fewer) for fewer, more in pairwise(counts)]
    return And(*nested)


def _on_volumes(group: GroupState, volumes: Volumes) -> Formula:
    """Every shared volume that a virtual machine keeps data on is available while the virtual
    machine is active."""
    return And(
        *(
            Or(Not(has(group.active, group.names.index(machine.name))), volumes.has(name))
            for machine in group.machines
            for name in machine.writes_to
            if name in volumes.names
        )
    )


# Nodes that go on although they were cut off.


def _stale_lemmas(placed: PlacedGroup, run: StaleRun) -> Iterator[Lemma]:
    group, state, owners = placed.group, placed.state, run.owners.term

    def named(name: str, formula: Formula, stage: Stage = Stage.ELSEWHERE) -> Lemma:
        return Lemma(f"{name} ({group.key})", formula, stage)

    yield named("who goes on is no member", disjoint(state.stale, state.members))
    active = [subset(nodes, owners) for nodes in group.stale_activity]
    only_stale = And(subset(owners, state.stale), *active)
    yield named("only who was cut off goes on", only_stale)
    if run.driven is not None:
        yield named("only owners are driven", subset(run.driven.term, owners))
    if state.needs_everyone:
        alone = Or(empty(owners), And(empty(state.members), owners == group.owner))
        yield named("who goes on is the owner, and no cluster runs", alone)
    if group.is_confined:
        yield named("addresses go on where their subnet is", _stale_local(group))
    yield named("what goes on has what it needs", And(*_stale_supported(placed)), Stage.NEEDS)
    if group.guarded:
        once = And(*_once(group))
        yield named("one node at a time has what only one can have", once, Stage.APART)
    if state.cluster.fencing:
        waits = Or(empty(owners), And(owners == group.owner, empty(group.active)))
        yield named("nobody takes over before the owner is off", waits, Stage.APART)


def _stale_local(group: GroupState) -> Formula:
    """Nothing is active on a node where it cannot be."""
    return And(
        *(
            subset(active, group.nodes.of(nodes))
            for active, nodes in zip(group.stale_activity, group.confined, strict=True)
            if nodes is not None
        )
    )


def _stale_supported(placed: PlacedGroup) -> Sequence[Formula]:
    """On every node, the clauses of what is active there are satisfied by what is active there;
    machines on an isolated one run on alone."""
    group, isolated = placed.group, placed.state.isolated_variable
    conditions = []
    for place, resource in enumerate(group.resources):
        for clause in resource.depends_on.clauses:
            provided = group.nodes.nothing
            for name in clause:
                provided = provided | group.stale_activity[group.names.index(name)]
            if isolated is not None and resource.name in group.runs_unmonitored:
                provided = provided | isolated.term
            conditions.append(subset(group.stale_activity[place], provided))
    return conditions


def _once(group: GroupState) -> Iterator[Formula]:
    """What only one node can have is active on one at most."""
    for place, (name, nodes) in enumerate(zip(group.names, group.stale_activity, strict=True)):
        if name in group.guarded:
            yield And(at_most_one(nodes), Or(empty(nodes), Not(has(group.active, place))))


# A single kind of incident.


def _incident_lemmas(
    state: GroupsState, groups: Sequence[PlacedGroup], incident: Incident
) -> Iterator[Lemma]:
    """Everything that the incident does not affect is as at the start, and the incident does not
    happen too often. The first part is false if a crash costs quorum."""
    crashes = most_crashes(incident)
    few = are_at_most(crashes, missing(state))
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
                alone = _at_most_one_is([Not(without_failures(g)) for g in state.groups])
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
    fitting = (z3.simplify(fits(group, state.sets.of([name]))) for name in owners)
    return [z3.is_true(fits) for fits in fitting].count(True) == 1


def _never_starts_anew(group: GroupState) -> Lemma:
    """What has failed is restarted in place, which waits for no other group."""
    begun = some(group.online | group.starting | group.failed)
    stays = And(group.is_in(Phase.SERVING), empty(group.stopping), begun)
    return Lemma(f"the group goes on on its only node ({group.key})", stays)


def _all_stay(state: GroupsState, incident: OneFailure) -> Lemma:
    """One failure is followed by a restart in place, where every resource is restarted once."""
    serving = [group.is_in(Phase.SERVING) for group in state.groups]
    stays = Or(And(*untouched(state, incident)), And(*serving))
    return Lemma("after the failure no group sets out", And(stays, *_nobody_is_called(state)))


def _only_touched_set_out(state: GroupsState, incident: OneFailure | OneDrain) -> Lemma:
    """Moves come before the incident and are complete when it happens. After it, only groups that
    it affects move, so no other group is in their way."""
    match incident:
        case OneFailure():
            touched = [Not(without_failures(group)) for group in state.groups]
        case OneDrain():
            touched = [subset(group.owner, state.paused) for group in state.groups]
        case _:
            assert_never(incident)
    before = And(*untouched(state, incident))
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
    end up elsewhere, for example by failing back to a preferred owner that cannot run it."""
    target = group.target
    on_its_way = And(one(target), subset(target, group.possible), fits(group, target))
    conditions = [fits(group, group.owner), Or(group.is_in(Phase.SERVING), on_its_way)]
    preferred = group.group.possible_owners(group.group.preferred_owners)
    if group.returned is not None and {*preferred} - {*group.cluster.runs_whole(group.group)}:
        conditions.append(empty(group.returned.term))
    return And(*conditions)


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


# Instances of theorems, and suggested inputs.


def with_hints(state: GroupsState, groups: Sequence[PlacedGroup], step: GroupAction) -> Action:
    """The action of the step, with what proofs about it need."""
    placed = next((placed for placed in groups if placed.group.key == step.about), None)
    if placed is not None:
        _suggest_to_group(step, placed)
    match step.label:
        case ActionLabel.CRASH | ActionLabel.CUT_OFF:
            step.use(_of_the_rest(state, step.label))
        case ActionLabel.FORM:
            step.use(state.theorems_about(step.after(state.members_variable)))
        case ActionLabel.NOTICE | ActionLabel.FENCE:
            step.suggest(state.node, lowest(state.stale))
        case ActionLabel.ISOLATE:
            step.suggest(state.node, lowest(state.unaware))
    return step.build()


def threshold_instances(placed: PlacedGroup) -> tuple[Instance, ...]:
    """The default failover threshold is lowest if it counts only the available nodes."""
    names = placed.state.cluster.node_names
    if placed.group.counted is None or len(names) <= _EASILY_COUNTED:
        return ()
    theorem = subsets_have_fewer_marks(Bits(names))
    return (theorem(placed.available | placed.group.owner, placed.state.members),)


def _suggest_to_group(step: GroupAction, placed: PlacedGroup) -> None:
    if step.candidates is not None:
        step.suggest(placed.group.resource, lowest(step.candidates))
    elif step.label is ActionLabel.TRANSFER:
        step.suggest(placed.state.node, placed.destination)
        if not placed.group.group.auto_start:
            step.suggest(MOVED, MOVED.sort.literal(MOVED.value("started again")))
    elif step.label is ActionLabel.TAKE_OVER:
        heir = next_in_list(placed)
        step.suggest(placed.state.node, lowest(placed.successors) if heir is None else heir)


def _of_the_rest(state: GroupsState, fault: ActionLabel) -> Iterator[Instance]:
    """Theorems about the votes of the nodes that remain when one is lost."""
    votes, rest = state.quorum.votes, state.members & ~state.node.term
    yield from state.theorems_about(rest)
    incident = state.assumptions.incident
    is_only_crash = fault is ActionLabel.CRASH and incident and most_crashes(incident) == 1
    if is_only_crash and state.quorum.configured.nodes_vote and not state.cluster.votes_change:
        yield votes.nobody_votes()
        yield votes.one_has_at_most(~rest)
        yield votes.cover_shares_all(rest, ~rest)
