"""Consensus with an eventually strong failure detector (Chandra and Toueg, 1996).

A process may suspect any coordinator, so it may leave a round at any time. Nacks affect only
progress and are left out. With `bug`, a process that adopts the coordinator's estimate does not
update its timestamp, so a later coordinator cannot tell a locked value from an initial one.
"""

from dataclasses import dataclass

import quorate as q


class Process(q.Sort):
    sizes = (3, q.ANY)


class Round(q.OrderedSort):
    sizes = (2, q.ANY)


class Value(q.Sort):
    sizes = (2, q.ANY)


@dataclass(frozen=True)
class Estimate:
    sender: Process
    round: Round
    value: Value
    ts: Round | None


@dataclass(frozen=True)
class Propose:
    round: Round
    value: Value


@dataclass(frozen=True)
class Ack:
    sender: Process
    round: Round


@dataclass(frozen=True)
class Decide:
    value: Value


def at_least(a: Round | None, b: Round | None) -> bool:
    return b is None or (a is not None and a >= b)


class ChandraToueg(q.Spec):
    bug: q.Const[bool] = False
    estimate: dict[Process, Value]
    ts: dict[Process, Round | None] = q.each(None)
    round: dict[Process, Round | None] = q.each(None)
    decision: dict[Process, Value] = {}
    sent: set[Estimate | Propose | Ack | Decide] = set()

    @q.init
    def everyone_proposes(self) -> None:
        q.require(all(p in self.estimate for p in Process))

    @q.action
    def next_round(self, p: Process, r: Round) -> None:
        """`p` enters the next round and sends its estimate to the coordinator."""
        q.require(p not in self.decision and not at_least(self.round[p], r))
        q.require(all(at_least(self.round[p], s) for s in Round if s < r))
        self.round[p] = r
        self.sent.add(Estimate(p, r, self.estimate[p], self.ts[p]))

    @q.action
    def coordinate(self, best: Estimate, heard: set[Process]) -> None:
        """By the coordinator. It proposes an estimate with the largest timestamp."""
        q.require(best in self.sent)
        r = best.round
        q.require(all(Propose(r, v) not in self.sent for v in Value))
        q.require(best.sender in heard and q.majority(heard))
        estimates = {m for m in self.sent if isinstance(m, Estimate) and m.round == r}
        for p in heard:
            q.require(any(m.sender == p and at_least(best.ts, m.ts) for m in estimates))
        self.sent.add(Propose(r, best.value))

    @q.action
    def adopt(self, p: Process, m: Propose) -> None:
        q.require(m in self.sent)
        q.require(self.round[p] == m.round)
        self.estimate[p] = m.value
        if not self.bug:
            self.ts[p] = m.round
        self.sent.add(Ack(p, m.round))

    @q.action
    def broadcast_decision(self, m: Propose) -> None:
        q.require(m in self.sent)
        q.require(q.majority({p for p in Process if Ack(p, m.round) in self.sent}))
        self.sent.add(Decide(m.value))

    @q.action
    def deliver(self, p: Process, value: Value) -> None:
        q.require(Decide(value) in self.sent and p not in self.decision)
        self.decision[p] = value

    @q.always
    def agreement(self) -> bool:
        """No two processes decide differently."""
        return all(v == w for v in self.decision.values() for w in self.decision.values())
