"""Clients that follow the network name of a group (wsfc.md 8): which addresses they use, and which
node answers."""

from quorate.cluster import ResourceKind
from quorate.counting.sets import Members, meets, some
from quorate.system import Action, ActionKind, Formula, Variable
from quorate.system.connectives import And
from quorate.windows.groups.rules.group_state import GroupState
from quorate.windows.groups.verbs import Verb


def ask_again(group: GroupState, asked: Variable) -> Action:
    """A client asks the name service for the addresses again, when what it knows is out of date."""
    return Action.of(
        Verb.ASK_AGAIN,
        ActionKind.CLUSTER,
        guard=(answers(group), asked.term != answering_addresses(group)),
        updates={asked.name: answering_addresses(group)},
        about=group.key,
    )


def addresses(group: GroupState) -> Members:
    return group.sets.of(group.of_kind(ResourceKind.ADDRESS))


def answering_addresses(group: GroupState) -> Members:
    """The addresses that are registered for the name: those that are online."""
    return group.online & addresses(group)


def answers(group: GroupState) -> Formula:
    """The owner answers for a network name of the group: name and an address are online."""
    names = group.sets.of(group.of_kind(ResourceKind.NETWORK_NAME))
    return And(meets(group.online, names), some(answering_addresses(group)))
