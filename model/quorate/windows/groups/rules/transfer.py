"""Groups that pass to another owner: in order once all is offline (step 2 of rule F1), or because
their owner is lost (rule F2)."""

from quorate.cluster import ResourceKind
from quorate.counting.sets import Members, empty, has, lowest, meets, one, some, subset
from quorate.system import Action, ActionKind, Enumeration, Formula, Term, Variable
from quorate.system.connectives import And, If, Not, Or
from quorate.windows.groups.rules.group_state import GroupState
from quorate.windows.groups.rules.placed_group import PlacedGroup
from quorate.windows.groups.rules.updates import owned_by
from quorate.windows.groups.situation import Phase
from quorate.windows.groups.verbs import Verb


def transfer(placed: PlacedGroup) -> Action:
    """All resources are offline or failed, and the next owner takes the group. If the target of a
    planned move is no longer available, it goes to the next node in NodeList, to any node if the
    order is open, or stays."""
    group, node = placed.group, placed.state.node
    is_open = placed.state.places_anywhere
    choices = {node: placed.destination}
    if not group.group.auto_start:
        choices[MOVED] = MOVED.sort.literal(0)
    return Action.of(
        Verb.TRANSFER,
        ActionKind.CLUSTER,
        guard=(
            group.is_in(Phase.MOVING),
            placed.owner_runs,
            empty(group.active),
            one(node.term),
            subset(node.term, group.possible),
            subset(node.term, placed.wherever) if is_open else node.term == placed.destination,
        ),
        updates=owned_by(group, node.term) | _goes_on(group),
        inputs=tuple(choices),
        subject="node",
        choices={variable.name: term for variable, term in choices.items()},
        about=group.key,
    )


MOVED = Variable("moved", Enumeration(("started again", "waiting")))
"""Whether a group that does not start by itself is started on its new owner, or waits for the
operator. This is not documented."""


def _goes_on(group: GroupState) -> dict[str, Term]:
    if group.driven_variable is None or group.group.auto_start:
        return {}
    kept = If(MOVED.term == 0, group.driven, group.sets.nothing)
    return {group.driven_variable.name: kept}


def take_over(placed: PlacedGroup) -> Action:
    """The owner is lost, and the next node takes the group once the members run without it. If all
    candidates are paused, one of them takes the group but leaves it offline (rule M6). With
    fencing, the lost owner has been switched off before. If it keeps virtual machines, its time is
    over (rule M4)."""
    group, node = placed.group, placed.state.node
    taken, choice = _taken(placed, node.term)
    fenced = (empty(group.stale_owners),) if placed.state.cluster.fencing else ()
    waited = (Not(_hosts_unaware(placed)),) if _is_waited_for(placed) else ()
    return Action.of(
        Verb.TAKE_OVER,
        ActionKind.CLUSTER,
        guard=(
            placed.owner_is_lost,
            some(placed.successors),
            one(node.term),
            subset(node.term, placed.survivors),
            taken,
            *fenced,
            *waited,
        ),
        updates=owned_by(group, node.term),
        inputs=(node,),
        subject="node",
        choices={"node": choice},
        about=group.key,
    )


def _is_waited_for(placed: PlacedGroup) -> bool:
    """An owner that was cut off and runs virtual machines of the group must notice before another
    node takes the group over."""
    state = placed.state
    late = state.isolated_variable is not None and placed.group.unmonitored is not None
    return late and state.cluster.isolates_for_long


def _hosts_unaware(placed: PlacedGroup) -> Formula:
    """The owner has not noticed, and a virtual machine of the group is up there. Only a node with
    virtual machines is left alone for a while. It is not documented whether one that is still
    coming online counts, so the others need not wait for that."""
    group, machines = placed.group, placed.group.of_kind(ResourceKind.VIRTUAL_MACHINE)
    unaware = group.owner & placed.state.unaware
    return Or(
        *(
            And(meets(nodes, unaware), Not(has(group.stale_starting, place)))
            for place, (name, nodes) in enumerate(
                zip(group.names, group.stale_activity, strict=True)
            )
            if name in machines
        )
    )


def _taken(placed: PlacedGroup, node: Members) -> tuple[Formula, Members]:
    """Whether `node` takes over the group: it is the next one in the NodeList. Without preferred
    owners, or if the order is open, it may be any (wsfc.md 5.2)."""
    group = placed.group
    if placed.state.places_anywhere or not group.group.preferred_owners:
        return subset(node, placed.successors), lowest(placed.successors)
    heir = group.node_list.next_after(group.owner, placed.successors)
    return node == heir, heir
