"""etcd under partial faults, where it matters which member leads.

Rule ids refer to docs/sources/etcd-patroni.md.
"""

import quorate as q
from quorate.families.etcd.spec import Etcd, Majority
from quorate.families.kit.partial.spec import PartialFaults, Program
from quorate.families.kit.spec import Node


class LedMajority(Majority, PartialFaults):
    """The majority rule when reachability is not transitive."""

    etcd: q.Const[Program]

    raft_leaders: set[Node] = set()
    """The member that was elected last, if any."""

    def raft_members(self) -> set[Node]:
        """Return the hosts whose voters can take part in a commit (E14, E15)."""
        working = self.awake() - self.stalled - self.killed[self.etcd]
        return {n for n in working if self.votes[n] > 0}

    def votes_near(self, node: Node) -> int:
        return sum(self.votes[n] for n in self.reaches(node) & self.raft_members())

    def electable(self) -> set[Node]:
        """Return the members with direct links to a majority (E12)."""
        return {n for n in self.raft_members() if 2 * self.votes_near(n) > self.all_votes}

    def committing(self) -> set[Node]:
        """Return the members through which a client can commit (E12).

        A client retries during an election, so every possible winner counts until one has won.
        """
        leaders = self.electable()
        if leaders & self.raft_leaders:
            leaders = leaders & self.raft_leaders
        return {n for n in self.raft_members() if self.reaches(n) & leaders}

    def has_majority(self, node: Node) -> bool:
        return node in self.committing()

    @q.action
    def elect_raft_leader(self, node: Node) -> None:
        """etcd elects {node} as its leader."""
        q.require(node not in self.raft_leaders)
        electable = self.electable()
        q.require(node in electable and not electable & self.raft_leaders)  # E13
        self.raft_leaders = {node}


class EtcdFaults(LedMajority, Etcd):
    """An etcd cluster with partial faults. A switchover is `etcdctl move-leader`."""

    def halt(self, nodes: set[Node]) -> None:
        super().halt(nodes)
        self.raft_leaders -= nodes

    def on_kill(self, program: Program, nodes: set[Node]) -> None:
        super().on_kill(program, nodes)
        self.raft_leaders -= nodes

    def on_start(self, program: Program, nodes: set[Node]) -> None:
        super().on_start(program, nodes)
        self.alone |= nodes & self.forcing  # E6

    def raft_members(self) -> set[Node]:
        return super().raft_members() - self.alone

    def leading(self) -> set[Node]:
        return self.raft_leaders & self.electable()

    def following(self) -> set[Node]:
        """Return the leader and the members to which it replicates."""
        leading = self.leading()
        return {n for n in self.raft_members() if self.reaches(n) & leading}

    def peers(self, node: Node) -> set[Node]:
        following = self.following()
        return following if node in following else {node}

    def serving(self) -> set[Node]:
        alone = (self.alone & self.awake()) - self.stalled - self.killed[self.etcd]
        return alone | self.following()

    @q.action
    def step_down(self, node: Node) -> None:
        """{node} has lost its majority, and is no longer the leader."""
        q.require(node in self.raft_leaders and node not in self.electable())  # E13
        q.require(not self.electable() and node in self.raft_members())
        self.raft_leaders = set()

    def can_switch_over(self, target: Node) -> bool:
        return target in (self.following() & self.electable()) - self.raft_leaders  # E16

    def on_switchover(self, target: Node) -> None:
        self.raft_leaders = {target}

    def nodes_to_drain(self) -> set[Node]:
        return set(self.raft_leaders)


class CommitsAlone(EtcdFaults):
    """After a fault, a member commits without the others."""

    def peers(self, node: Node) -> set[Node]:
        return {node} if self.turn > 0 else super().peers(node)  # type: ignore[attr-defined]
