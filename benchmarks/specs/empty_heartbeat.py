"""Raft's replication, with the bug of https://github.com/atomix/copycat/issues/265.

An empty AppendEntries makes a follower commit its own stale entry.
"""

from dataclasses import dataclass

import quorate as q


class Node(q.Sort):
    sizes = (3, q.ANY)


@dataclass(frozen=True)
class Append:
    receiver: Node
    term: int
    prev_index: int
    prev_term: int
    entry: int | None
    commit: int


class Raft(q.Network, messages=Append, loses=True):
    bug: q.Const[bool] = False
    term: dict[Node, int] = q.each(0)
    leaders: set[Node] = set()
    log: dict[Node, list[int]] = q.each([])
    commit: dict[Node, int] = q.each(0)

    def _last(self, n: Node):
        return (self.log[n][-1] if self.log[n] else 0, len(self.log[n]))

    @q.action
    def elect(self, n: Node, voters: set[Node]):
        new = self.term[n] + 1
        q.require(n in voters and q.majority(voters))
        q.require(all(self.term[v] < new and self._last(v) <= self._last(n) for v in voters))
        for v in voters:
            self.term[v] = new
        self.leaders = (self.leaders - voters) | {n}

    @q.action
    def write(self, n: Node):
        q.require(n in self.leaders)
        self.log[n].append(self.term[n])

    @q.action
    def replicate(self, n: Node, to: Node, prev: int, empty: bool):
        q.require(0 <= prev <= len(self.log[n]))
        q.require(n in self.leaders and to != n and (empty or prev < len(self.log[n])))
        prev_term = self.log[n][prev - 1] if prev else 0
        entry = None if empty else self.log[n][prev]
        self.send(Append(to, self.term[n], prev, prev_term, entry, self.commit[n]))

    @q.action
    def append(self):
        m = self.receive(Append)
        n = m.receiver
        if m.term < self.term[n]:
            return
        self.term[n] = m.term
        self.leaders.discard(n)
        if m.prev_index > len(self.log[n]) or (
            m.prev_index and self.log[n][m.prev_index - 1] != m.prev_term
        ):
            return
        matched = m.prev_index
        if m.entry is not None:
            if len(self.log[n]) == matched or self.log[n][matched] != m.entry:
                self.log[n] = [*self.log[n][:matched], m.entry]
            matched += 1
        limit = len(self.log[n]) if self.bug else matched
        self.commit[n] = max(self.commit[n], min(m.commit, limit))

    @q.action
    def advance(self, n: Node):
        q.require(n in self.leaders and self.log[n] and self.log[n][-1] == self.term[n])
        q.require(
            q.majority(
                {v for v in Node if self.term[v] == self.term[n] and self.log[v] == self.log[n]}
            )
        )
        self.commit[n] = len(self.log[n])

    @q.constraint
    def small(self, n: Node):
        return self.term[n] <= 2 and len(self.log[n]) <= 2 and len(self.in_flight()) <= 1

    @q.always
    def committed_agree(self, a: Node, b: Node):
        both = min(self.commit[a], self.commit[b])
        return self.log[a][:both] == self.log[b][:both]
