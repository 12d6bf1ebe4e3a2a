"""Paxos after Lamport's Paxos.tla, with one growing set of messages and no learners.

With `bug`, an acceptor that votes does not raise its maximal ballot. It can then vote in an
older ballot afterwards, which overwrites the record of the newer vote.
"""

from dataclasses import dataclass
from typing import Literal

import quorate as q


class Acceptor(q.Sort):
    sizes = (3, q.ANY)


class Ballot(q.OrderedSort):
    sizes = (3, q.ANY)


class Value(q.Sort):
    sizes = (2, q.ANY)


@dataclass(frozen=True)
class Message:
    type: Literal["1a", "1b", "2a", "2b"]
    bal: Ballot
    acc: Acceptor | None = None
    mbal: Ballot | None = None
    val: Value | None = None


class TlaPaxos(q.Spec):
    bug: q.Const[bool] = False
    max_bal: dict[Acceptor, Ballot | None] = q.each(None)
    max_vbal: dict[Acceptor, Ballot | None] = q.each(None)
    max_val: dict[Acceptor, Value | None] = q.each(None)
    msgs: set[Message] = set()

    @q.action
    def phase1a(self, b: Ballot) -> None:
        self.msgs.add(Message("1a", b))

    @q.action
    def phase1b(self, a: Acceptor, b: Ballot) -> None:
        q.require(Message("1a", b) in self.msgs)
        current = self.max_bal[a]
        q.require(current is None or b > current)
        self.max_bal[a] = b
        self.msgs.add(Message("1b", b, a, self.max_vbal[a], self.max_val[a]))

    @q.action
    def phase2a(self, b: Ballot, v: Value, quorum: set[Acceptor]) -> None:
        q.require(not any(m.type == "2a" and m.bal == b for m in self.msgs))
        q.require(q.majority(quorum))
        q1b = {m for m in self.msgs if m.type == "1b" and m.bal == b and m.acc in quorum}
        q.require(all(any(m.acc == a for m in q1b) for a in quorum))
        q.require(
            all(m.mbal is None for m in q1b)
            or any(
                m.val == v
                and m.mbal is not None
                and all(other.mbal is None or m.mbal >= other.mbal for other in q1b)
                for m in q1b
            )
        )
        self.msgs.add(Message("2a", b, val=v))

    @q.action
    def phase2b(self, a: Acceptor, b: Ballot, v: Value) -> None:
        q.require(Message("2a", b, val=v) in self.msgs)
        current = self.max_bal[a]
        q.require(current is None or b >= current)
        if not self.bug:
            self.max_bal[a] = b
        self.max_vbal[a] = b
        self.max_val[a] = v
        self.msgs.add(Message("2b", b, a, val=v))

    def chosen(self, v: Value) -> bool:
        return any(
            q.majority({a for a in Acceptor if Message("2b", b, a, val=v) in self.msgs})
            for b in Ballot
        )

    @q.always
    def agreement(self, v: Value, w: Value) -> bool:
        """At most one value is chosen."""
        return v == w or not (self.chosen(v) and self.chosen(w))
