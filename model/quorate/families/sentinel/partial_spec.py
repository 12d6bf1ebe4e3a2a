"""Sentinel's rules for freezes, stalled disks, cut links, dead programs and switchovers.

A server and the sentinel beside it fail separately here, and each sentinel has its own view of the
network. Rule ids refer to docs/sources/sentinel.md.
"""

import quorate as q
from quorate.families.kit.partial.spec import PartialFaults, Program
from quorate.families.kit.spec import Node
from quorate.families.sentinel.spec import Sentinel


class PartialSentinel(Sentinel, PartialFaults):
    redis_program: q.Const[Program]
    sentinel_program: q.Const[Program]

    blocked: set[Node] = set()
    """The servers whose main thread waits for a stalled disk (R8)."""
    tilted: set[Node] = set()
    """The hosts whose sentinels are in TILT mode, in which they only vote and listen (V18)."""
    behind: set[Node] = set()
    """The servers that were not replicating from the master when it stopped answering (V20)."""
    promoted: set[Node] = set()
    """The servers that have been promoted since the master or the network last failed."""

    # Faults

    def halt(self, nodes: set[Node]) -> None:
        self.lose_servers(nodes)
        super().halt(nodes)
        self.blocked -= nodes
        self.tilted -= nodes

    def resume(self, nodes: set[Node]) -> None:
        super().resume(nodes)
        self.blocked |= nodes & self.stalled & self.flushing

    def on_freeze(self, nodes: set[Node]) -> None:
        self.lose_servers(nodes)
        super().on_freeze(nodes)
        self.suspecting -= nodes

    def on_thaw(self, nodes: set[Node]) -> None:
        super().on_thaw(nodes)
        self.tilted |= nodes & self.live_sentinels()

    def on_stall(self, nodes: set[Node]) -> None:
        self.lose_servers(nodes & self.flushing)
        super().on_stall(nodes)
        self.blocked |= (nodes & self.flushing & self.up) - self.killed[self.redis_program]
        self.suspecting -= nodes

    def on_disk_repair(self, nodes: set[Node]) -> None:
        super().on_disk_repair(nodes)
        self.blocked -= nodes
        self.tilted |= nodes & self.live_sentinels()

    def on_kill(self, program: Program, nodes: set[Node]) -> None:
        if program == self.redis_program:
            self.lose_servers(nodes)
            self.backed -= nodes
            self.blocked -= nodes
        else:
            self.suspecting -= nodes
            self.tilted -= nodes
        super().on_kill(program, nodes)

    def on_start(self, program: Program, nodes: set[Node]) -> None:
        super().on_start(program, nodes)
        if program == self.redis_program:
            self.resume(nodes & self.up)  # R9

    def lose_servers(self, nodes: set[Node]) -> None:
        """Record the replicas' progress before these servers stop answering."""
        if self.master in nodes:
            self.behind = self.lagging()
            self.promoted.clear()

    def on_network_change(self) -> None:
        self.promoted.clear()

    def can_switch_over(self, target: Node) -> bool:
        return any(target in self.preferred(n) for n in self.best_connected())  # V22

    def on_switchover(self, target: Node) -> None:
        self.promoted.clear()
        self.install(target, {n for n in self.best_connected() if target in self.preferred(n)})

    def on_drain(self, target: Node) -> None:
        """CLIENT PAUSE WRITE keeps the old master from acknowledging writes until it is demoted."""
        paused = self.master
        self.on_switchover(target)
        self.follow({paused}, target)

    # Servers

    def live_servers(self) -> set[Node]:
        return (self.servers & self.awake()) - self.killed[self.redis_program] - self.blocked

    def masters(self) -> set[Node]:
        return {n for n in self.live_servers() if self.source[n] == n}

    def replicas(self, master: Node) -> set[Node]:
        return super().replicas(master) & self.live_servers()

    def lagging(self) -> set[Node]:
        if self.master in self.masters():
            return self.servers - (self.reaches(self.master) & self.live_servers())
        return set(self.behind)

    def lacking(self) -> set[Node]:
        return self.serving() - self.has_write if self.is_acknowledged else set()

    def without_data(self) -> set[Node]:
        return self.emptied | self.overwritten

    def roles_changed(self) -> None:
        """Refresh the count of each master that can notice which replicas have left (R7)."""
        unaware = {
            n
            for n in self.masters()
            if not self.stops_first and not self.servers <= self.reaches(n) - self.blocked
        }
        self.backed &= self.with_replicas() | unaware | self.frozen | self.blocked

    def follow(self, servers: set[Node], master: Node) -> None:
        """Apply a sentinel's REPLICAOF and the CONFIG REWRITE that comes with it."""
        for n in servers:
            self.source[n] = master
        self.backed -= servers
        self.blocked |= (servers & self.stalled) - self.resets_role
        self.roles_changed()

    def copy_write(self, master: Node, servers: set[Node]) -> None:
        linked = servers & self.reaches(master)
        if master in self.has_write:
            self.has_write |= linked
        else:
            self.has_write -= linked

    # Sentinels

    def live_sentinels(self) -> set[Node]:
        """Return the sentinels that can vote, for which they must write to their file (V23)."""
        running = self.awake() - self.killed[self.sentinel_program] - self.stalled
        return {n for n in running if self.sentinels[n] > 0}

    def acting(self) -> set[Node]:
        return self.live_sentinels() - self.outdated - self.tilted

    def watching(self, node: Node) -> set[Node]:
        return self.reaches(node) & self.live_sentinels()

    def near(self, nodes: set[Node]) -> set[Node]:
        return {n for n in Node if self.reaches(n) & nodes}

    def hearing(self, senders: set[Node]) -> set[Node]:
        """Return the sentinels that get the senders' hello, directly or through a server (V21)."""
        relays = self.near(senders) & self.live_servers()
        return self.near(senders | relays) & self.live_sentinels()

    def votes_of(self, hosts: set[Node]) -> int:
        return sum(self.sentinels[n] for n in hosts)

    def best_connected(self) -> set[Node]:
        """Return the sentinels to which an operator is assumed to send a command."""
        acting = self.acting()
        return {
            n
            for n in acting
            if all(
                self.votes_of(self.watching(n)) >= self.votes_of(self.watching(other))
                for other in acting
            )
        }

    def missing_master(self) -> set[Node]:
        acting = self.acting()
        return acting - self.reaches(self.master) if self.master in self.masters() else acting

    def leaders(self, agreeing: set[Node]) -> set[Node]:
        """Return the sentinels that can be elected if `agreeing` miss the master (V19)."""
        return {
            n
            for n in agreeing
            if self.votes_of(self.watching(n) & agreeing) >= self.quorum[n]
            and self.wins(n, self.watching(n) - self.outdated)
        }

    def candidates(self, node: Node) -> set[Node]:
        return super().candidates(node) & self.live_servers()

    def preferred(self, leader: Node) -> set[Node]:
        """Return the replicas that a leader may choose: by priority, then by offset (V4, V20)."""
        near = self.candidates(leader)
        best = {n for n in near if all(self.priority[n] <= self.priority[m] for m in near)}
        complete = best - self.without_data() - self.lagging()
        return complete if complete else best

    def promoters(self, node: Node) -> set[Node]:
        return {n for n in self.leaders(self.suspecting) if node in self.preferred(n)}

    def flapping(self) -> set[Node]:
        """Return the servers that can be promoted a second time without a new fault (V21)."""
        return {n for n in self.promoted if self.promoters(n)}

    def is_available(self) -> bool:
        return super().is_available() and not self.flapping()

    def install(self, node: Node, leaders: set[Node]) -> None:
        informed = self.near(leaders) & self.live_sentinels()
        absent = {n for n in Node if self.sentinels[n] > 0} - informed
        for n in absent - self.outdated:
            self.remembered[n] = self.master
        self.promoted.add(node)
        self.master, self.outdated = node, absent
        self.suspecting.clear()
        self.behind.clear()
        self.follow({node}, node)

    def strays(self, master: Node) -> set[Node]:
        """Return the servers that some sentinel would make replicas of this master (V6)."""
        dissenting = {n for n in self.live_sentinels() if not self.monitors(n, master)}
        convinced = self.watching(master) - self.suspecting - self.tilted - self.hearing(dissenting)
        return {n for n in self.near(convinced) & self.live_servers() if self.source[n] != master}

    @q.action
    def announce(self, node: Node) -> None:
        """The sentinel on {node} announces the new master to the other sentinels."""
        q.require(self.outdated and node in self.live_sentinels() - self.outdated)
        learning = self.hearing({node}) & self.outdated
        q.require(learning)
        self.outdated -= learning
        for n in learning:
            self.remembered[n] = n

    @q.action
    def promote(self, node: Node) -> None:
        """The sentinels elect a leader, which promotes {node}."""
        leaders = self.promoters(node)
        q.require(leaders and node not in self.promoted)
        self.install(node, leaders)

    @q.action
    def ping(self) -> None:
        """Sentinels that now consider the master down: {suspecting}."""
        q.require(self.suspecting != self.missing_master())
        self.suspecting = self.missing_master()

    @q.action
    def redirect(self, node: Node) -> None:
        """The sentinels reconfigure the reachable servers as replicas of {node}."""
        q.require(node in self.masters())
        strays = self.strays(node)
        q.require(strays)
        self.follow(strays, node)
        self.copy_write(node, strays)

    @q.action
    def count_replicas(self, node: Node) -> None:
        """{node} recounts its connected replicas."""
        q.require(self.min_replicas[node] > 0 and node in self.live_servers())
        q.require(node in self.backed ^ self.with_replicas())
        self.backed ^= {node}

    @q.action
    def full_resync(self, node: Node) -> None:
        """The replicas of {node} replace their data with a copy of its data."""
        empty = self.without_data()
        q.require(empty and node in self.masters())
        differing = self.replicas(node) - empty if node in empty else self.replicas(node) & empty
        q.require(differing)
        self.copy_write(node, differing)
        self.emptied -= differing
        self.overwritten -= differing
        if node in empty:
            self.overwritten |= differing

    @q.action
    def leave_tilt(self, node: Node) -> None:
        """The sentinel on {node} leaves TILT mode."""
        q.require(node in self.tilted and node in self.live_sentinels())
        self.tilted.remove(node)

    # Events that may or may not happen

    @q.fault
    def block_on_disk(self, node: Node) -> None:
        """Redis on {node} blocks in a disk write, and stops answering."""
        q.require(node in self.stalled and node in self.live_servers())
        self.lose_servers({node})
        self.blocked.add(node)

    @q.fault
    def redirect_first(self, node: Node) -> None:
        """The sentinels reconfigure {node} as a replica of {master}, before the other servers."""
        # The order, which parallel-syncs paces, matters only while masters compete for replicas.
        master = self.master
        q.require(self.source[node] != master and self.source[node] != node)
        q.require(master in self.masters() and self.masters() != {master})
        q.require(len(self.replicas(master)) < self.min_replicas[master])
        q.require(node in self.strays(master))
        self.follow({node}, master)
        self.copy_write(master, {node})

    @q.fault
    def fail_back(self, node: Node) -> None:
        """The sentinels that miss the new master promote {node} again."""
        # As an action, this would keep the cluster from settling, and so hide the flapping.
        q.require(node in self.flapping())
        self.install(node, self.promoters(node))

    @q.lemma
    def cuts_are_symmetric(self, node: Node) -> bool:
        return all(n != node and node in self.cut_from[n] for n in self.cut_from[node])

    @q.lemma
    def the_backed_are_followed(self, node: Node) -> bool:
        """A stored count can outlast the replicas, but not the role."""
        return node not in self.backed or self.source[node] == node

    @q.lemma
    def only_acting_sentinels_suspect(self) -> bool:
        return self.suspecting <= self.acting()

    @q.lemma
    def only_stalled_disks_block(self) -> bool:
        return self.blocked <= self.stalled


class WritesInFlight(PartialSentinel):
    """A mixin for proofs, which must not rely on a write reaching any replica in time."""

    @q.fault
    def write(self, node: Node) -> None:
        """{node} acknowledges a write, which no replica has received yet."""
        q.require(not self.is_acknowledged and node in self.serving())
        self.has_write, self.is_acknowledged = {node}, True  # R3


class ReplacesHealthyMaster(PartialSentinel):
    """Any sentinel replaces the first master without a vote, and no master counts its replicas."""

    def leaders(self, agreeing: set[Node]) -> set[Node]:
        return self.acting() if self.master == self.first else set()

    def serving(self) -> set[Node]:
        return self.masters()
