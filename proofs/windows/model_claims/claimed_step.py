"""What the claims about a model's steps say about a cluster that is about to take one."""

from dataclasses import dataclass
from functools import cached_property

from quorate.families.windows.config import (
    WitnessKind,
)
from quorate.families.windows.membership.claims.claimed_cluster import (
    ClaimedCluster,
    ClaimedVotes,
    claimed,
)
from quorate.families.windows.membership.model import Membership
from quorate.system import Formula, Term
from quorate.system.connectives import And, Or, replaced
from quorate.system.counting.sets import Members, meets, some, union


@dataclass(frozen=True)
class ClaimedStep(ClaimedCluster):
    """A cluster that is about to take a step."""

    @cached_property
    def may_vote(self) -> tuple[str, ...]:
        return tuple(node.name for node in self.cluster.nodes if node.votes)

    @property
    def has_disk(self) -> bool:
        return self.cluster.witness is not None and self.cluster.witness.kind is WitnessKind.DISK

    @property
    def host(self) -> Members:
        """The node that hosts the witness; empty if none does."""
        witness = self.cluster.witness
        on_node = None if witness is None else witness.on_node
        return self.state.sets.of(name for name in self.state.names if name == on_node)

    @cached_property
    def forced_nodes(self) -> Members:
        return union([*map(self.state.sets.where, self.state.forced, self.state.partitions)])

    def partition_of(self, node: Members) -> Members:
        return union(
            [
                self.state.sets.where(meets(partition, node), partition)
                for partition in self.state.partitions
            ]
        )

    def next_partition_of(self, node: Members) -> Members:
        after = [variable.next for variable in self.state.partition_variables]
        return union(
            [self.state.sets.where(meets(partition, node), partition) for partition in after]
        )

    @cached_property
    def chosen_partition(self) -> Members:
        state = self.state
        is_chosen = [state.partition.term == place for place in range(len(state.partitions))]
        return union([*map(state.sets.where, is_chosen, state.partitions)])

    @property
    def winner(self) -> Members:
        return self.state.sets.nothing if self.state.witness is None else self.state.winner.term

    @cached_property
    def forms_current(self) -> Formula:
        """The chosen nodes have the latest configuration, or read it from the disk (rule Q5)."""
        reads = And(self.has_disk, some(self.winner), self.state.witness_current)
        return Or(meets(self.state.side.term, self.state.current), reads)

    @property
    def chosen_votes(self) -> ClaimedVotes:
        """requires: quorum is dynamic."""
        assert self.state.changing is not None
        return ClaimedVotes.of(self.state.changing.chosen)

    def counted_by(self, members: Members) -> ClaimedVotes:
        """The votes that the partition of `members` counts. requires: quorum is dynamic."""
        state = self.state
        assert state.changing is not None
        votes = ClaimedVotes.of(state.changing.ballot)
        if state.ranks is not None:
            for partition, ballot in zip(state.partitions, state.ranks.counted, strict=True):
                votes = votes.unless(meets(partition, members), ClaimedVotes.of(ballot))
        return votes

    def majority_in_partition(self, members: Members, holds: Formula) -> Formula:
        """These members of a partition are a majority of the votes that it counts."""
        if self.state.changing is None:
            return self.majority(members, holds)
        return self.majority_of(self.counted_by(members), members, holds)

    def after(self, term: Term) -> Term:
        """The same term in the state after the step."""
        return replaced(term, [(variable.term, variable.next) for variable in self.state.variables])

    def votes_after(self, votes: ClaimedVotes) -> ClaimedVotes:
        return ClaimedVotes(self.after(votes.voters), self.after(votes.witness))


def claimed_step(model: Membership) -> ClaimedStep:
    """The model's step as the claims see it. Raises the same errors as `claimed`."""
    return ClaimedStep(claimed(model).state)
