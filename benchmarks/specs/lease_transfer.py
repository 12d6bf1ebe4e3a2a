"""Raft's leadership transfer, with the bug of https://github.com/tikv/raft-rs/issues/234.

A TimeoutNow that arrives after the transfer was aborted elects a node inside the leader's lease.
"""

from dataclasses import dataclass

import quorate as q


class Node(q.Sort):
    sizes = (3, q.ANY)


@dataclass(frozen=True)
class TimeoutNow:
    sender: Node
    receiver: Node
    term: int


class Transfer(q.Network, messages=TimeoutNow, loses=True):
    bug: q.Const[bool] = False
    election_timeout: q.Const[int] = 10
    lease: q.Const[int] = 9
    now: q.Clock = 0
    term: dict[Node, int] = q.each(0)
    leaders: set[Node] = set()
    quiet_until: dict[Node, int] = q.each(0)
    lease_until: dict[Node, int] = q.each(0)
    abort_at: dict[Node, int | None] = q.each(None)

    @q.action
    def tick(self):
        """One second passes."""
        self.now += 1

    def _win(self, n: Node, voters: set[Node]):
        new = self.term[n] + 1
        q.require(n in voters and q.majority(voters))
        q.require(all(self.term[v] < new for v in voters))
        for v in voters:
            self.term[v] = new
            self.lease_until[v] = 0
            self.abort_at[v] = None
        self.leaders = (self.leaders - voters) | {n}

    @q.action
    def elect(self, n: Node, voters: set[Node]):
        """`n` times out and wins an election."""
        q.require(all(self.now >= self.quiet_until[v] for v in voters))
        self._win(n, voters)

    @q.action
    def heartbeat(self, n: Node, acks: set[Node]):
        """`n` renews its lease with a majority."""
        q.require(n in self.leaders and self.abort_at[n] is None and n in acks and q.majority(acks))
        q.require(all(self.term[v] == self.term[n] for v in acks))
        for v in acks:
            self.quiet_until[v] = self.now + self.election_timeout
        self.lease_until[n] = self.now + self.lease

    @q.action
    def transfer(self, n: Node, to: Node):
        """`n` drops its lease and tells `to` to campaign."""
        q.require(n in self.leaders and to != n and self.abort_at[n] is None)
        self.lease_until[n] = 0
        self.abort_at[n] = self.now + self.election_timeout
        self.send(TimeoutNow(n, to, self.term[n]))

    @q.action
    def abort(self, n: Node):
        """`n` gives up the transfer."""
        q.require(self.abort_at[n] is not None and self.now >= self.abort_at[n])
        self.abort_at[n] = None
        if not self.bug:
            self.leaders.discard(n)  # It needs a new term, which makes the message stale.

    @q.action
    def campaign(self, m: TimeoutNow, voters: set[Node]):
        """The target campaigns, and the voters ignore the lease."""
        self.receive(m)
        q.require(m.term == self.term[m.receiver])
        self._win(m.receiver, voters)

    @q.always
    def lease_is_exclusive(self, a: Node, b: Node):
        """While a leader serves reads from its lease, no later leader exists."""
        serving = a in self.leaders and self.now < self.lease_until[a]
        return not (serving and b in self.leaders and self.term[b] > self.term[a])
