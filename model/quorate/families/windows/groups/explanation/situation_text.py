"""Sentences about a situation: which nodes are members, who owns what, and in which states."""

from collections.abc import Iterator
from dataclasses import dataclass

from quorate.families.windows.groups.explanation.facts import not_online
from quorate.families.windows.groups.explanation.names import GroupNames
from quorate.families.windows.groups.situation import GroupSituation, ResourceState, Situation
from quorate.text import agreeing, enumerated

STATE_WORDS = {
    ResourceState.ONLINE: "online",
    ResourceState.ONLINE_PENDING: "coming online",
    ResourceState.OFFLINE_PENDING: "going offline",
    ResourceState.FAILED: "failed",
    ResourceState.OFFLINE: "offline",
}
"""For every state, in the order in which they are mentioned."""

UNAWARE = "has not noticed that it is no longer a member"
"""For a node that was cut off, or lost quorum, and has not noticed."""

ISOLATED = "is in the Isolated state"
"""For a node that has noticed and keeps its virtual machines."""


@dataclass(frozen=True)
class SituationInWords:
    names: GroupNames

    def nodes(self, situation: Situation) -> Iterator[str]:
        """Which nodes are members, and the states of the others."""
        nodes = frozenset(self.names.cluster.node_names)
        every = {1: "The only node is a member", 2: "Both nodes are members"}
        if situation.members == nodes:
            who = every.get(len(nodes), f"All {len(nodes)} nodes are members")
            yield f"{who}: {self.names.listed(nodes)}."
        elif situation.members:
            are = agreeing(situation.members, "is a member", "are members")
            yield f"{self.names.listed(situation.members)} {are}."
        else:
            yield "No node is a member."
        gone = nodes - situation.members - situation.stale if situation.members else frozenset()
        if situation.unaware:
            unaware = agreeing(
                situation.unaware, UNAWARE, "have not noticed that they are no longer members"
            )
            yield f"{self.names.listed(situation.unaware)} {unaware}."
        if situation.isolated:
            are = agreeing(situation.isolated, ISOLATED, "are in the Isolated state")
            yield f"{self.names.listed(situation.isolated)} {are}."
        if situation.paused:
            are = agreeing(situation.paused, "is", "are")
            yield f"{self.names.listed(situation.paused)} {are} paused."
        if gone:
            none = agreeing(gone, "is not a member", "are not members")
            yield f"{self.names.listed(gone)} {none}."

    def twice(self, situation: Situation, name: str) -> Iterator[str]:
        """What is active on several nodes at once."""
        group = situation.group(name)
        twice = group.active_twice
        if twice:
            nodes = [node for node, active in group.active_nodes.items() if active & twice]
            are, where = agreeing(twice, "is", "are"), self.names.listed(nodes)
            yield f"{self.names.things_listed(twice)} {are} active on {where} at the same time."

    def group(self, situation: Situation, name: str) -> Iterator[str]:
        """Where the group is, its state, and the data that its resources hold."""
        group = situation.group(name)
        yield f"{self.owner(situation, group)}, with {states_in_words(self.names, group)}."
        for node in self.names.ordered(group.stale):
            things = self.names.things_listed(group.stale_on(node))
            yield f"{self._who_goes_on(situation, node)} still runs {things}."
        held = {
            ("holds data that is not on disk yet", "hold data that is not on disk yet"): (
                group.unwritten - group.lost
            ),
            ("has lost its unwritten data", "have lost their unwritten data"): group.lost,
            ("has its memory saved on disk", "have their memory saved on disk"): group.saved,
            ("has lost its memory", "have lost their memory"): group.forgotten,
        }
        for (first, more), who in held.items():
            if who:
                yield f"{self.names.things_listed(who)} {agreeing(who, first, more)}."

    def owner(self, situation: Situation, group: GroupSituation) -> str:
        node, name = self.names.node(group.owner), self.names.group(group.name)
        if group.owner in situation.members:
            return f"{node} owns role {name}"
        what = _standing_of(situation, group.owner)
        return f"{node}, which {what}, was the last to own role {name}"

    def _who_goes_on(self, situation: Situation, node: str) -> str:
        """Says that `node` runs things outside the cluster, whatever its state is."""
        name = self.names.node(node)
        if node in situation.members:
            return name
        return f"{name}, which {_standing_of(situation, node)},"


def _standing_of(situation: Situation, node: str) -> str:
    """Describe the state of a node that is not a member."""
    if node in situation.isolated:
        return ISOLATED
    return UNAWARE if node in situation.unaware else "is not a member"


def lacking_in_words(names: GroupNames, group: GroupSituation) -> str:
    """The states of the resources that are not online although everything that they need is.
    What the operator took offline is left out, unless there is nothing else."""
    (configured,) = names.cluster.groups_named([group.name])
    online = group.in_state(ResourceState.ONLINE)
    lacking = not_online(names.cluster, group)
    first = lacking & {r.name for r in configured.resources if r.depends_on.satisfied_by(online)}
    first = first & group.driven or first or lacking
    texts = [
        f"{names.things_listed(who)} {word}"
        for state, word in STATE_WORDS.items()
        if (who := first & group.in_state(state))
    ]
    return enumerated(texts)


def states_in_words(names: GroupNames, group: GroupSituation) -> str:
    """The states of all its resources."""
    by_word = {word: group.in_state(state) for state, word in STATE_WORDS.items()}
    by_word = {word: members for word, members in by_word.items() if members}
    if len(by_word) == 1 and len(group.states) > 1:
        return f"all its resources {next(iter(by_word))}"
    return enumerated([f"{names.things_listed(who)} {word}" for word, who in by_word.items()])
