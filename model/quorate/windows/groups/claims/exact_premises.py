"""The premises of claims about groups: the situations that their sentences are about, as exactly as
possible.

Every function takes the model and the name of a group.
"""

from quorate.cluster import ResourceKind
from quorate.counting.sets import Members, has, meets, some
from quorate.system import Formula, Sometimes
from quorate.system.connectives import And, Not, Or
from quorate.windows.groups.claims.claimed_group import ClaimedGroup
from quorate.windows.groups.claims.claimed_place import ClaimedPlace, claimed
from quorate.windows.groups.claims.properties import there
from quorate.windows.groups.claims.step_properties import nobody_between
from quorate.windows.groups.model import Groups
from quorate.windows.groups.situation import Phase


def rises_above(model: Groups, name: str) -> Sometimes:
    """A resource is coming online that needs another one."""
    group = claimed(model, name).group
    return Sometimes(
        "what needs something is coming online", meets(group.starting, _needing(group))
    )


def goes_down_first(model: Groups, name: str) -> Sometimes:
    """A resource is going offline while another one that it needs is still online."""
    group = claimed(model, name).group
    going = group.stopping & _needing(group) & group.supported(group.online)
    return Sometimes("what needs something is going offline", some(going))


def _needing(group: ClaimedGroup) -> Members:
    return group.that(lambda resource: bool(resource.depends_on.clauses))


def threshold_is_reached(model: Groups, name: str) -> Sometimes:
    """All failovers that this period allows have started."""
    group = claimed(model, name).group
    begun = group.variables.failovers_variable.term
    return Sometimes(
        "all failovers of a period were begun", has(begun, group.failovers_allowed - 1)
    )


def restarts_are_used_up(model: Groups, name: str) -> Sometimes:
    """A resource has failed more often than it is restarted on the same node."""
    group = claimed(model, name).group
    found = [
        And(has(group.failed, place), group.failed_too_often(place))
        for place in range(len(group.names))
    ]
    return Sometimes("a resource has failed more often than it is restarted", Or(*found))


def next_is_paused(model: Groups, name: str) -> Sometimes:
    """The group is moving, the next node in its list is paused, and another possible node is
    not."""
    placed = claimed(model, name)
    others = placed.survivors & ~placed.group.owner
    return Sometimes(
        "the next node is paused, and another is free",
        And(
            Not(placed.group.is_in(Phase.SERVING)),
            _next_is(placed, others, placed.state.paused),
            some(placed.elsewhere),
        ),
    )


def _next_is(placed: ClaimedPlace, others: Members, wanted: Members) -> Formula:
    """The first of `others` after the owner in the NodeList is one of the `wanted` nodes."""
    found = [
        And(meets(others & wanted, here), nobody_between(placed, here, others))
        for here in (placed.group.nodes.of([node]) for node in placed.state.cluster.node_names)
    ]
    return Or(*found)


def waits_for_its_turn(model: Groups, name: str) -> Sometimes:
    """The owner is up and nothing of the group runs. Only the groups that have to start first keep
    it from starting."""
    placed = claimed(model, name)
    group = placed.group
    return Sometimes(
        "the group is to be started, and one that it starts after is not online",
        And(
            placed.owner_runs,
            group.is_in(Phase.SERVING),
            some(group.desired),
            Not(some(group.active | group.failed)),
            Not(placed.is_its_turn),
        ),
    )


def would_start_if_awake(model: Groups, name: str) -> Sometimes:
    """The owner is paused, and a resource that should be online is not."""
    placed = claimed(model, name)
    group = placed.group
    return Sometimes(
        "the owner is paused, and something of the group is to be started",
        And(
            placed.owner_runs,
            meets(group.owner, placed.state.paused),
            some(group.desired & ~group.active),
        ),
    )


def is_drained_away(model: Groups, name: str) -> Sometimes:
    """The owner is paused, and the group is moving to another node."""
    placed = claimed(model, name)
    return Sometimes(
        "the group is sent away from a paused node",
        And(
            meets(placed.group.owner, placed.state.paused),
            Not(placed.group.is_in(Phase.SERVING)),
            some(placed.group.target & placed.available),
        ),
    )


def rival_is_in_the_way(model: Groups, name: str) -> Sometimes:
    """The group is moving to another node, and one of the possible nodes has a group that it
    avoids."""
    placed = claimed(model, name)
    goes = Or(placed.owner_is_lost, placed.group.is_in(Phase.MOVING))
    return Sometimes(
        "the group needs a node, and one has a group that it avoids",
        And(goes, meets(placed.avoided, placed.elsewhere)),
    )


def files_are_gone(model: Groups, name: str) -> Sometimes:
    """A virtual machine should run, but some of its data is not available."""
    placed = claimed(model, name)
    found = [
        And(has(placed.group.wanted, place), Not(placed.data_is_there(place)))
        for place, resource in enumerate(placed.group.resources)
        if resource.kind is ResourceKind.VIRTUAL_MACHINE and resource.writes_to
    ]
    return Sometimes("the files of a machine are not there", Or(*found))


def machine_stops_to_move(model: Groups, name: str) -> Sometimes:
    """A virtual machine is going offline because its group is moved by plan."""
    group = claimed(model, name).group
    machines = group.sets.of(group.of_kind(ResourceKind.VIRTUAL_MACHINE))
    return Sometimes(
        "a machine is going offline for a planned move",
        And(group.is_in(Phase.MOVING), some(group.target), meets(group.stopping, machines)),
    )


def owner_is_isolated(model: Groups, name: str) -> Sometimes:
    """The owner is isolated and keeps a virtual machine, running or paused, and no other node has
    taken over."""
    group, isolated = claimed(model, name).group, there(model.state.isolated_variable).term
    machines = group.sets.of(group.of_kind(ResourceKind.VIRTUAL_MACHINE))
    kept = there(group.variables.unmonitored).term
    return Sometimes(
        "an isolated node keeps a machine",
        And(meets(group.owner, isolated), meets(kept, machines)),
    )


def others_go_on_meanwhile(model: Groups, name: str) -> Sometimes:
    """A node that was cut off still runs the group, while other nodes run the cluster without
    it."""
    placed = claimed(model, name)
    unaware = Or(*(some(nodes) for nodes in placed.group.stale_activity))
    return Sometimes(
        "a node that was cut off goes on with the group, and others run the cluster",
        And(unaware, some(placed.state.members)),
    )
