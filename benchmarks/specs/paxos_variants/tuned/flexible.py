"""Howard, Malkhi and Spiegelman's "Flexible Paxos: Quorum Intersection Revisited".

Each phase has its own quorum size, and the two sizes add up to more than the number of
acceptors. With `bug`, they may add up to exactly that number, so two quorums can be disjoint.
"""

from dataclasses import dataclass
from typing import Literal

import quorate as q


class Acceptor(q.Sort):
    sizes = (3, q.ANY)


class Ballot(q.OrderedSort):
    sizes = (2, q.ANY)


class Value(q.Sort):
    sizes = (2, q.ANY)


@dataclass(frozen=True)
class Message:
    kind: Literal["1a", "1b", "2a", "2b"]
    bal: Ballot
    acc: Acceptor | None
    vbal: Ballot | None
    val: Value | None


class FlexiblePaxos(q.Spec):
    bug: q.Const[bool] = False
    q1: int = 0
    q2: int = 0
    max_bal: dict[Acceptor, Ballot | None] = q.each(None)
    max_vbal: dict[Acceptor, Ballot | None] = q.each(None)
    max_val: dict[Acceptor, Value | None] = q.each(None)
    msgs: set[Message] = set()

    @q.init
    def quorums_intersect(self) -> None:
        self.q1 = q.choose(range(1, len(Acceptor) + 1))
        self.q2 = q.choose(range(1, len(Acceptor) + 1))
        total = self.q1 + self.q2
        q.require(total >= len(Acceptor) if self.bug else total > len(Acceptor))

    def agreed(self, v: Value) -> bool:
        return any(
            len({a for a in Acceptor if Message("2b", b, a, None, v) in self.msgs}) >= self.q2
            for b in Ballot
        )

    @q.action
    def phase_1a(self, b: Ballot) -> None:
        self.msgs.add(Message("1a", b, None, None, None))

    @q.action
    def phase_1b(self, a: Acceptor, b: Ballot) -> None:
        q.require(Message("1a", b, None, None, None) in self.msgs)
        max_bal = self.max_bal[a]
        q.require(max_bal is None or b > max_bal)
        self.max_bal[a] = b
        self.msgs.add(Message("1b", b, a, self.max_vbal[a], self.max_val[a]))

    @q.action
    def phase_2a(self, b: Ballot, v: Value, quorum: set[Acceptor]) -> None:
        q.require(not any(m.kind == "2a" and m.bal == b for m in self.msgs))
        q.require(len(quorum) >= self.q1)
        replies = {m for m in self.msgs if m.kind == "1b" and m.bal == b and m.acc in quorum}
        q.require(all(any(m.acc == a for m in replies) for a in quorum))
        highest = max((m.vbal for m in replies if m.vbal is not None), default=None)
        q.require(highest is None or any(m.vbal == highest and m.val == v for m in replies))
        self.msgs.add(Message("2a", b, None, None, v))

    @q.action
    def phase_2b(self, a: Acceptor, b: Ballot, v: Value) -> None:
        q.require(Message("2a", b, None, None, v) in self.msgs)
        max_bal = self.max_bal[a]
        q.require(max_bal is None or b >= max_bal)
        self.max_bal[a] = self.max_vbal[a] = b
        self.max_val[a] = v
        self.msgs.add(Message("2b", b, a, None, v))

    @q.always
    def agreement(self, v: Value, w: Value) -> bool:
        """At most one value is accepted by a phase 2 quorum."""
        return v == w or not (self.agreed(v) and self.agreed(w))
