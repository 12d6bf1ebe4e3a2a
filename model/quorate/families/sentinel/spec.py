"""The spec of Redis or Valkey under Sentinel. Rule ids refer to docs/sources/sentinel.md.

The model has no clock: `stops_first` encodes the order of two timers (R2). It tracks one
representative write and one representative epoch. An election, the promotion and its announcement
within the partition are a single step.
"""

from typing import Annotated

import quorate as q
from quorate.families.kit.spec import ClusterSpec, Node

Count = Annotated[int, q.Range(0, "largest")]


class Sentinel(ClusterSpec):
    largest: q.Const[int] = 1

    sentinels: q.Const[dict[Node, Count]]
    quorum: q.Const[dict[Node, Count]]
    needed: q.Const[dict[Node, Count]]
    """The votes that a host's sentinel needs: its quorum, and at least a majority (V2, V3)."""
    servers: q.Const[set[Node]]
    priority: q.Const[dict[Node, Count]]
    min_replicas: q.Const[dict[Node, Count]]
    stops_first: q.Const[bool] = False
    """A master gives up on a silent replica before the sentinels give up on the master."""
    logging: q.Const[set[Node]]
    """The servers that have AOF enabled."""
    flushing: q.Const[set[Node]]
    """The servers that fsync the AOF before they acknowledge a write."""
    resets_role: q.Const[set[Node]]
    """The servers that follow their `first_source` after every restart, despite failovers (R6)."""
    first_source: q.Const[dict[Node, Node]]
    possible_firsts: q.Const[set[Node]]
    first: q.Const[Node]

    source: dict[Node, Node] = {n: n for n in Node}
    """The server that each server replicates from. A master is its own source."""
    master: Node
    """The master that the latest failover chose."""
    outdated: set[Node] = set()
    """The hosts whose sentinels missed the latest failover."""
    remembered: dict[Node, Node] = {n: n for n in Node}
    """The server that each outdated sentinel still considers the master."""
    suspecting: set[Node] = set()
    """The hosts whose sentinels consider the master down, and have had no reply since (V10)."""
    backed: set[Node] = set()
    """The masters that had enough replicas when they last counted them (R1)."""
    is_acknowledged: bool = False
    has_write: set[Node] = set()
    emptied: set[Node] = set()
    overwritten: set[Node] = set()
    voted: set[Node] = set()
    elected: set[Node] = set()

    @q.init
    def boot(self) -> None:
        q.require(self.first in self.possible_firsts and self.master == self.first)
        for n in Node:
            self.source[n] = self.first
        self.backed = self.with_replicas()

    def halt(self, nodes: set[Node]) -> None:
        super().halt(nodes)
        self.backed -= nodes
        self.suspecting -= nodes

    def resume(self, nodes: set[Node]) -> None:
        super().resume(nodes)
        self.has_write -= nodes - self.flushing  # R4
        self.emptied |= (nodes & self.servers) - self.logging
        if nodes & self.resets_role:
            for n in nodes & self.resets_role:
                self.source[n] = self.first_source[n]
            self.roles_changed()

    # Servers

    def masters(self) -> set[Node]:
        return {n for n in self.servers & self.up if self.source[n] == n}

    def replicas(self, master: Node) -> set[Node]:
        return {n for n in self.reaches(master) & self.servers if self.source[n] == master} - {
            master
        }

    def with_replicas(self) -> set[Node]:
        """Return the masters that require replicas and have enough of them."""
        return {n for n in self.masters() if 0 < self.min_replicas[n] <= len(self.replicas(n))}

    def serving(self) -> set[Node]:
        """Return the masters that accept writes, which they decide without the sentinels (V7)."""
        return {n for n in self.masters() if self.min_replicas[n] == 0 or n in self.backed}

    def roles_changed(self) -> None:
        self.backed &= self.with_replicas() if self.stops_first else self.masters()

    # Sentinels

    def watching(self, node: Node) -> set[Node]:
        return {n for n in self.reaches(node) if self.sentinels[n] > 0}

    def wins(self, sentinel: Node, voters: set[Node]) -> bool:
        return sum(self.sentinels[n] for n in voters) >= self.needed[sentinel]

    def missing_master(self) -> set[Node]:
        current = {n for n in self.up - self.outdated if self.sentinels[n] > 0}
        return current - self.reaches(self.master) if self.master in self.masters() else current

    def can_fail_over(self, node: Node) -> bool:
        """Return whether the sentinels in this node's partition can fail over (V1, V2).

        The voters need not agree that the master is down (V10).
        """
        watching = self.watching(node)
        winners = {n for n in watching if self.wins(n, watching)}
        if self.master not in self.masters() & self.reaches(node):
            return bool(winners)
        count = sum(self.sentinels[n] for n in watching & self.suspecting)
        return self.allows_repairs and any(
            count >= self.quorum[n] for n in winners & self.suspecting
        )

    def candidates(self, node: Node) -> set[Node]:
        near = self.reaches(node) & self.servers
        return {n for n in near if self.priority[n] > 0 and n != self.master}

    def monitors(self, sentinel: Node, node: Node) -> bool:
        return (
            self.remembered[sentinel] == node if sentinel in self.outdated else self.master == node
        )

    def is_better(self, one: Node, other: Node) -> bool:
        """Return whether Sentinel prefers to promote `one` rather than `other` (V4)."""
        if self.priority[one] != self.priority[other]:
            return self.priority[one] < self.priority[other]
        return one in self.has_write and other not in self.has_write

    @q.action
    def announce(self, node: Node) -> None:
        """The sentinel on {node} announces the new master to the other sentinels."""
        watching = self.watching(node)
        q.require(node in watching - self.outdated and watching & self.outdated)  # V5
        self.outdated -= watching

    @q.action
    def promote(self, node: Node) -> None:
        """The sentinels elect a leader, which promotes {node}."""
        watching = self.watching(node)
        q.require(not watching & self.outdated and self.can_fail_over(node))
        candidates = self.candidates(node)
        q.require(node in candidates and not any(self.is_better(n, node) for n in candidates))
        absent = {n for n in Node if self.sentinels[n] > 0} - watching
        for n in absent - self.outdated:
            self.remembered[n] = self.master
        self.source[node], self.master, self.outdated = node, node, absent
        self.suspecting.clear()
        self.roles_changed()

    @q.action
    def ping(self) -> None:
        """Sentinels that now consider the master down: {suspecting}."""
        q.require(self.allows_repairs and self.suspecting != self.missing_master())
        self.suspecting = self.missing_master()

    @q.action
    def redirect(self, node: Node) -> None:
        """The sentinels reconfigure the reachable servers as replicas of {node}."""
        q.require(node in self.masters())  # V6
        watching, near = self.watching(node), self.reaches(node) & self.servers
        q.require(watching and all(self.monitors(n, node) for n in watching))
        q.require(not watching & self.suspecting)
        q.require(any(self.source[n] != node for n in near))
        for n in near:
            self.source[n] = node
        self.has_write = self.has_write | near if node in self.has_write else self.has_write - near
        self.roles_changed()

    @q.action
    def count_replicas(self, node: Node) -> None:
        """{node} recounts its connected replicas."""
        q.require(self.min_replicas[node] > 0 and node in self.backed ^ self.with_replicas())
        self.backed ^= {node}

    # What only the properties ask about

    @q.fault
    def write(self, node: Node) -> None:
        """{node} acknowledges a write."""
        q.require(node in self.serving() and not self.is_acknowledged)
        self.has_write, self.is_acknowledged = {node} | self.replicas(node), True

    @q.fault
    def resynchronise(self, node: Node) -> None:
        """{node} is still the master, so its replicas resync from it."""
        q.require(node in self.masters() & self.emptied and self.replicas(node) - self.emptied)
        self.overwritten |= self.replicas(node)

    @q.fault
    def win_epoch(self, node: Node) -> None:
        """The sentinel on {node} wins the election for this epoch."""
        voters = self.watching(node) - self.voted
        q.require(node in voters and self.wins(node, voters))  # V2
        self.voted |= voters
        self.elected.add(node)

    def lacking(self) -> set[Node]:
        """Return the servers that have lost data."""
        return self.overwritten if self.no_lost_write() else self.serving() - self.has_write

    @q.always
    def no_split_brain(self) -> bool:
        """Two sentinels are never elected in one epoch."""
        return len(self.elected) <= 1

    @q.always
    def no_dual_activity(self) -> bool:
        return len(self.serving()) <= 1

    @q.always
    def no_lost_write(self) -> bool:
        """No server accepts writes while it lacks an acknowledged write."""
        return not self.is_acknowledged or self.serving() <= self.has_write

    @q.always
    def no_loss_on_restart(self) -> bool:
        """No replica resyncs from a master that has restarted without its data."""
        return not self.overwritten

    @q.always
    def comes_back_after_crash(self) -> bool:
        """Another server accepts writes after the master's host crashes."""
        return self.first in self.up or self.is_available()

    @q.sometimes
    def has_lost_first(self) -> bool:
        """The master's host has crashed."""
        return self.first not in self.up

    @q.sometimes
    def has_write_and_fault(self) -> bool:
        """A host is down after a write, or while none can be made."""
        return self.up != set(Node) and (self.is_acknowledged or not self.serving())

    @q.lemma
    def the_elected_had_a_majority(self) -> bool:
        return (
            len(self.elected) <= 1
            and all(self.wins(n, self.voted) for n in self.elected)
            and all(self.sentinels[n] > 0 for n in self.elected)
        )

    @q.lemma
    def the_backed_are_followed(self, node: Node) -> bool:
        followers = {n for n in self.servers if self.source[n] == node}
        is_followed = len(followers) > self.min_replicas[node]
        return not self.stops_first or node not in self.backed or is_followed

    @q.lemma
    def a_log_restores_the_data(self) -> bool:
        can_be_emptied = self.servers - self.logging
        return self.emptied <= can_be_emptied and (bool(can_be_emptied) or not self.overwritten)


class AnyVoteWins(Sentinel):
    """A sentinel is elected by its own vote."""

    def wins(self, sentinel: Node, voters: set[Node]) -> bool:
        return sentinel in voters


class NeverCounts(Sentinel):
    """A master accepts writes without any replica."""

    def serving(self) -> set[Node]:
        return self.masters()


class IgnoresLog(Sentinel):
    """A server starts empty, although it has an append-only file."""

    def resume(self, nodes: set[Node]) -> None:
        super().resume(nodes)
        self.has_write -= nodes
        self.emptied |= nodes & self.servers
