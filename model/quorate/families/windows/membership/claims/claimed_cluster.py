"""What claims say about a cluster: its state variables, and rules that are written a second time.

Claims must not use the code that they check. So what guards and updates ask about votes and the
witness is computed here again, from plain values. The rule numbers are those of the model.
"""

from dataclasses import dataclass
from functools import cached_property
from itertools import combinations
from typing import assert_never

import z3

from quorate.families.windows.config import (
    Cluster,
    DiskOnly,
    NodeAndCloudMajority,
    NodeAndDiskMajority,
    NodeAndFileShareMajority,
    NodeMajority,
)
from quorate.families.windows.config.pool import Copies, Pool
from quorate.families.windows.membership.dynamic_votes import Ballot
from quorate.families.windows.membership.model import Membership
from quorate.families.windows.membership.state import MembershipState
from quorate.system import Formula
from quorate.system.connectives import And, If, Not, Or
from quorate.system.counting.sets import Members, empty, has, meets
from quorate.system.counting.votes import Votes, number, total


@dataclass(frozen=True, eq=False)
class ClaimedVotes:
    """The nodes that vote by some configuration, and whether the witness does."""

    voters: Members
    witness: Formula

    @classmethod
    def of(cls, ballot: Ballot) -> ClaimedVotes:
        witness = z3.BoolVal(False) if ballot.witness is None else ballot.witness.term
        return cls(ballot.voters.term, witness)

    def equal(self, other: ClaimedVotes) -> Formula:
        return And(self.voters == other.voters, self.witness == other.witness)

    def unless(self, condition: Formula, other: ClaimedVotes) -> ClaimedVotes:
        voters = If(condition, other.voters, self.voters)
        return ClaimedVotes(voters, If(condition, other.witness, self.witness))


@dataclass(frozen=True)
class ClaimedCluster:
    """A cluster with the state variables `state`, as claims see it."""

    state: MembershipState

    @property
    def cluster(self) -> Cluster:
        return self.state.cluster

    @property
    def only_the_disk_votes(self) -> bool:
        """Rule Q3."""
        match self.cluster.rule:
            case DiskOnly():
                return True
            case (
                NodeMajority()
                | NodeAndDiskMajority()
                | NodeAndFileShareMajority()
                | NodeAndCloudMajority()
            ):
                return False
            case _:
                assert_never(self.cluster.rule)

    @cached_property
    def weights(self) -> tuple[int, ...]:
        """The configured votes of each node, in the order of their bits."""
        by_name = {node.name: node.votes for node in self.cluster.nodes}
        none = self.only_the_disk_votes
        return tuple(0 if none else by_name[name] for name in self.state.names)

    @cached_property
    def votes(self) -> Votes:
        return Votes(self.state.names, self.weights)

    def majority(self, members: Members, holds: Formula) -> Formula:
        """More than half of all configured votes or, with dynamic quorum, of those in force. The
        witness counts only if `members` hold it (rules Q1, Q2)."""
        changing = self.state.changing
        if changing is not None:
            return self.majority_of(ClaimedVotes.of(changing.ballot), members, holds)
        return self._majority_as_configured(members, holds)

    def _majority_as_configured(self, members: Members, holds: Formula) -> Formula:
        theirs = [] if self.only_the_disk_votes else [self.votes.votes(members)]
        every = sum(self.weights)
        if self.cluster.witness is not None:
            theirs.append(number(holds))
            every += 1
        return 2 * total(theirs) > every

    def ends_force(self, place: int) -> Formula:
        """The partition with this number has a majority that ends the forced state: of the
        configured votes or, with dynamic quorum, either of those or of the votes that it counts
        (rule Q16, wsfc.md 2.2)."""
        partition, ranks = self.state.partitions[place], self.state.ranks
        holds = self.holds(partition)
        configured = self._majority_as_configured(partition, holds)
        if ranks is None:
            return configured
        counted = self.majority_of(ClaimedVotes.of(ranks.counted[place]), partition, holds)
        return If(ranks.by_configured.term, configured, counted)

    def majority_of(self, votes: ClaimedVotes, members: Members, holds: Formula) -> Formula:
        """More than half of the votes in force by some configuration (rules Q10, Q11)."""
        voters, witness = votes.voters, votes.witness
        theirs, every = [self.votes.votes(members & voters)], [self.votes.votes(voters)]
        if self.cluster.witness is not None:
            theirs.append(number(And(holds, witness)))
            every.append(number(witness))
        return 2 * total(theirs) > total(every)

    def holds(self, members: Members) -> Formula:
        """One of `members` holds the witness."""
        return meets(self.state.holder, members)

    @cached_property
    def pool_is_online(self) -> Formula:
        """The storage pool has quorum, and no volume has lost more than it tolerates.

        This is the formula for `Pool`. It is true if the cluster has no pool.
        """
        if (pool := self.cluster.storage_pool) is None:
            return z3.BoolVal(True)
        if pool.is_per_site:
            return And(*map(self._suffice, pool.copies_of()))
        spare = len(pool.nodes) - pool.quorum(witness=self.cluster.witness is not None)
        limits = [
            self._suffice(copies) for copies in pool.copies_of() if copies.spare_nodes < spare
        ]
        return And(self._has_pool_quorum(pool), *limits) if limits else self._has_pool_quorum(pool)

    def _suffice(self, copies: Copies) -> Formula:
        size, missing = self.votes.size, ~self.state.running
        if not copies.depends_on_sites:
            return size(missing) <= copies.spare_nodes
        sets = self.state.sets
        lost = [size(missing & sets.of(nodes)) >= copies.per_domain for nodes in copies.domains]
        return Not(Or(*(And(*several) for several in combinations(lost, copies.tolerance + 1))))

    def _has_pool_quorum(self, pool: Pool) -> Formula:
        state = self.state
        missing, every = self.votes.size(~state.running), len(state.names)
        if self.cluster.witness is None:
            return 2 * missing < every
        enough = missing < every if pool.is_campus else 2 * missing == every
        tie = And(enough, state.witness_up, meets(state.running, state.paths))
        return Or(2 * missing < every, tie)

    @property
    def may_take_witness(self) -> Members:
        """The running nodes that reach a witness, if nobody holds it (wsfc.md 1.6)."""
        state = self.state
        free = And(state.witness_up, empty(state.holder))
        return state.sets.where(free, state.running & state.paths)

    @property
    def may_belong(self) -> Members:
        """The nodes that may be members: all, or under Disk Only those that reach the disk (rule
        Q3)."""
        state = self.state
        if not self.only_the_disk_votes:
            return state.sets.everything
        return state.sets.where(state.witness_up, state.paths)

    @property
    def is_whole(self) -> Formula:
        """All nodes are up, the network is whole, and the witness works and can be reached by all
        nodes that are connected to it."""
        state, everyone = self.state, self.state.sets.everything
        whole = [state.up == everyone, *(reach == everyone for reach in state.reach)]
        if self.cluster.witness is not None:
            cabled = state.sets.of(self.cluster.witness.reached_by)
            whole += [state.witness_up, state.paths == cabled]
        return And(*whole)

    def so_many_faults(self, most: int) -> Formula:
        """At least `most` limited faults have happened, of any kind."""
        spent = self.state.spent
        counters = [c.term for c in spent.counters.values()] if spent is not None else []
        marks = [has(counter, mark) for counter in counters for mark in range(counter.size())]
        return Or(*(And(*chosen) for chosen in combinations(marks, most)))


def claimed(model: Membership) -> ClaimedCluster:
    """The cluster of `model`. Raises `ValueError` if the model counts votes differently from the
    configuration."""
    cluster = ClaimedCluster(model.state)
    counted = {made.name: made.body for made in model.definitions}
    for mine in cluster.votes.definitions:
        if mine.name not in counted or not mine.body.eq(counted[mine.name]):
            raise ValueError(f"the model counts other {mine.name} than are configured")
    return cluster


# What survival claims say about a storage pool whose drives are in the nodes (Storage Spaces
# Direct). The pool has its own quorum. Without it, the cluster runs but its volumes are offline.


SOURCE = "P21, SD1: a pool needs most of its drives, and a volume enough copies (Microsoft)"


def what_runs(cluster: Cluster) -> str:
    """The start of a sentence about what survives."""
    return "the cluster runs" if cluster.pool is None else "the cluster and its storage pool run"


def what_keeps_running(cluster: Cluster) -> str:
    """The same for a sentence about a single fault."""
    if cluster.pool is None:
        return "the cluster keeps running"
    return "the cluster and its storage pool keep running"


def what_is_lost(cluster: Cluster) -> str:
    """The opposite, for the violation of the claim."""
    if cluster.pool is None:
        return "the cluster is down"
    return "the cluster is down, or the storage pool or one of its volumes is offline"


def assumed_of_pool(cluster: Cluster) -> str:
    """What such a claim also assumes, in words."""
    if (pool := cluster.storage_pool) is None:
        return ""
    parts = ["every node has the same number of drives in the pool"]
    if usual := next((disk for disk in pool.disks if disk not in pool.listed), None):
        which = "volumes that are not in virtual_disks" if pool.listed else "its volumes"
        parts.append(f"{which} have {usual.resiliency.value} resiliency")
    if pool.is_campus:
        parts.append("one node and the witness keep a campus cluster's pool online (inferred)")
    if pool.is_per_site:
        parts.append("half of a site's nodes keep its pool online (inferred)")
    resync = "a lost node's copies are not rebuilt elsewhere, but resync as soon as it returns"
    return f"{', '.join(parts)}, and {resync}"
