"""Properties that people ask about first: a group comes back, does not stay failed, can be moved
away, and stays apart from others.

Every function takes the model and the name of a group. For claims about one incident, the model
allows only that incident.
"""

from collections.abc import Iterator
from dataclasses import replace

import z3

from quorate.families.windows.config import DiskOnly, Group, ResourceKind, RestartAction
from quorate.families.windows.config.needs import needed_for_pool, needed_for_quorum, single_paths
from quorate.families.windows.groups.claims.claimed_group import apart
from quorate.families.windows.groups.claims.claimed_place import ClaimedPlace, claimed
from quorate.families.windows.groups.claims.step_properties import a_failover_is_left
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.groups.proof import threshold_instances
from quorate.families.windows.groups.ranking import to_do
from quorate.families.windows.groups.situation import Phase
from quorate.system import ActionKind, Always, Formula, LeadsTo, Sometimes
from quorate.system.connectives import And, Not, Or
from quorate.system.counting.sets import Members, disjoint, empty, has, meets, some, subset

_IDLE = frozenset(
    {
        ActionLabel.HOUR_PASSES,
        ActionLabel.KEEP_REPORTING,
        ActionLabel.START_CUT_OFF,
        ActionLabel.COME_ONLINE_CUT_OFF,
        ActionLabel.WRITE,
    }
)
"""Steps that the cluster may take for ever without any progress."""

_BELOW_SERVICES = (
    ResourceKind.ADDRESS,
    ResourceKind.NETWORK_NAME,
    ResourceKind.DISTRIBUTED_NETWORK_NAME,
    ResourceKind.DISK,
    ResourceKind.VIRTUAL_MACHINE_CONFIGURATION,
)
"""Resources that a group has only because others need them."""


def comes_back_after_crash(model: Groups, name: str) -> LeadsTo:
    """After nodes have crashed, the complete group is online on one that is left, with its data."""
    placed = claimed(model, name)
    goal = And(_is_up(placed), *_has_its_data(placed))
    return _in_the_end(model, "comes-back-after-crash", some_are_lost(placed), goal)


def comes_back_after_failure(model: Groups, name: str) -> LeadsTo:
    """After a resource has failed, in the group or in one that it starts after, the complete group
    is online again."""
    placed = claimed(model, name)
    awaited = [group for groups, _ in placed.started_before for group in groups]
    failed = Or(*(some(group.failed) for group in (placed.group, *awaited)))
    leads_to = _in_the_end(model, "comes-back-after-failure", failed, _is_up(placed))
    if all(group.group.auto_start for group in awaited):
        return leads_to
    # Only the operator starts a group without automatic start, so it must not need a start.
    goes_on = And(
        placed.group.is_in(Phase.SERVING),
        some(placed.group.starting | placed.group.online | placed.group.failed),
    )
    come = [And(g.is_in(Phase.SERVING), empty(~g.driven)) for g in awaited]
    return replace(leads_to, waiting=Or(goes_on, And(*come)))


def can_be_drained(model: Groups, name: str) -> LeadsTo:
    """After a node was drained, the complete group is online on another one, with its data.

    The drained node is about to be shut down, so the others must not need its vote, its drives or
    its path to a shared volume.
    """
    placed = claimed(model, name)
    paused = placed.state.paused
    paths = single_paths(model.cluster, placed.group.group)
    needed = [placed.group.owner]
    drives = needed_for_pool(model.cluster, placed.group.group)
    if names := {*paths.values(), *drives, *needed_for_quorum(model.cluster)}:
        needed.append(placed.state.sets.of(names))
    goal = And(_is_up(placed), *(disjoint(node, paused) for node in needed), *_has_its_data(placed))
    return _in_the_end(model, "can-be-drained", some(paused), goal)


def not_left_failed(model: Groups, name: str) -> LeadsTo:
    """A resource that fails over does not stay failed while another node is free and a failover is
    left. If none of the main resources fails over, or if no failover is allowed, this applies to
    every resource. The claim does not rely on the end of a restart period (rules R6, G3)."""
    placed = claimed(model, name)
    goal = Not(is_left_failed(placed))
    leads_to = _in_the_end(model, "not-left-failed", z3.BoolVal(True), goal, _RETRIES)
    return replace(leads_to, instances=threshold_instances(model.placed(name)))


_RETRIES = frozenset({ActionLabel.RESTART_PERIOD_PASSES})


def never_together(model: Groups, name: str) -> Always:
    """The group is never active on the same node as a group that it avoids (rule G6)."""
    placed = claimed(model, name)
    return Always("never-together", And(*(apart(placed.group, r) for r in placed.rivals)))


def fails_over(group: Group) -> tuple[str, ...]:
    """The resources whose failure finally moves the group, if the same is true of everything that
    they need."""
    names: list[str] = []
    for resource in group.providers_first:
        moves = resource.restart is RestartAction.FAIL_OVER
        needs = {name for clause in resource.depends_on.clauses for name in clause}
        if moves and needs <= set(names):
            names.append(resource.name)
    return tuple(names)


def serves(group: Group) -> tuple[str, ...]:
    """The main resources: those that are not only there for others. All of them if there are no
    others."""
    services = [r.name for r in group.resources if r.kind not in _BELOW_SERVICES]
    return tuple(services) or group.resource_names


def is_spoken_of(group: Group) -> tuple[str, ...]:
    """The resources that `not_left_failed` is about."""
    return fails_over(group) if is_ever_moved(group) else group.resource_names


def is_ever_moved(group: Group) -> bool:
    """Some main resource causes a failover."""
    return bool(set(fails_over(group)) & set(serves(group))) and group.failover_threshold != 0


def is_left_failed(placed: ClaimedPlace) -> Formula:
    """A resource that the claim is about has failed on the owner although it could be online there,
    another node is free, and the group does not move. Excluded are a lost volume, which affects
    every node, and a rival on the same node if that is forbidden."""
    group = placed.group
    spoken_of = group.sets.of(is_spoken_of(group.group))
    cases = [
        group.is_in(Phase.SERVING),
        placed.owner_runs,
        meets(group.failed & spoken_of, group.wanted_here),
        some(free(placed)),
        *(placed.volume_is_there(name) for name in placed.volumes_used),
    ]
    if group.failovers_allowed:
        cases.append(a_failover_is_left(placed))
    if placed.is_kept_apart:
        cases.append(disjoint(group.owner, placed.occupied))
    return And(*cases)


def free(placed: ClaimedPlace) -> Members:
    """The nodes that the group may move to."""
    return placed.favoured(placed.elsewhere)


def some_are_lost(placed: ClaimedPlace) -> Formula:
    """Some node that may be a member is not one."""
    cluster, members = placed.state.cluster, placed.state.members
    names = cluster.node_names
    if isinstance(cluster.rule, DiskOnly) and cluster.witness is not None:
        names = cluster.witness.reached_by
    return some(placed.state.sets.of(names) & ~members)


def _is_up(placed: ClaimedPlace) -> Formula:
    """The group serves clients on a member. Everything is online that can be online there: all
    resources except addresses of other subnets."""
    group = placed.group
    return And(
        placed.owner_runs,
        group.is_in(Phase.SERVING),
        group.online == group.wanted_here,
        empty(group.starting | group.stopping),
        subset(~group.addresses, group.online),
        some(group.online),
    )


def _has_its_data(placed: ClaimedPlace) -> Iterator[Formula]:
    """The group's shared volumes are reachable, and each disk of another group that it uses is
    online on the owner of that group (rule M3)."""
    group = placed.group
    yield placed.volumes_are_reached
    for other in placed.groups:
        if other is not group:
            for name in sorted(group.group.data & {*other.names}):
                yield other.owner == group.owner
                yield has(other.online, other.names.index(name))


def _in_the_end(
    model: Groups,
    name: str,
    trigger: Formula,
    goal: Formula,
    ignored: frozenset[ActionLabel] = frozenset(),
) -> LeadsTo:
    """After the trigger, the cluster reaches the goal on its own, within one failover period. Steps
    that are `ignored` do not count."""
    calm = [
        action
        for action in model.system.actions
        if action.kind is ActionKind.CLUSTER
        and action.label is not ActionLabel.FAILOVER_PERIOD_PASSES
    ]
    fair = [action for action in calm if action.label not in _IDLE | ignored]
    return LeadsTo(
        name,
        trigger=trigger,
        goal=goal,
        calm=tuple(action.name for action in calm),
        fair=tuple(action.name for action in fair),
        waiting=z3.BoolVal(True),
        ranking=tuple(term for placed in model.placed_groups for term in to_do(placed)),
    )


# Covers: the situations that these claims are about.


def a_node_is_lost(model: Groups, name: str) -> Sometimes:
    return Sometimes("a node has crashed", some_are_lost(claimed(model, name)))


def a_node_is_drained(model: Groups, name: str) -> Sometimes:
    placed = claimed(model, name)
    drained = meets(placed.group.owner, placed.state.paused)
    return Sometimes("the owner is drained", drained)


def left_failed(model: Groups, name: str) -> Sometimes:
    return Sometimes(
        "a resource has failed, and another node is free", is_left_failed(claimed(model, name))
    )


def rivals_run(model: Groups, name: str) -> Sometimes:
    """The group and one that it avoids run at the same time."""
    placed = claimed(model, name)
    running = [some(rival.active) for rival in placed.rivals]
    return Sometimes(
        "the group and one that it avoids are active",
        And(some(placed.group.active), Or(*running)),
    )
