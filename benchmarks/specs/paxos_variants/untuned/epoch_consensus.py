"""Leader-driven consensus over read/write epoch consensus (Cachin, Guerraoui and Rodrigues,
Introduction to Reliable and Secure Distributed Programming, chapter 5).

With `bug`, a process that aborts an epoch keeps the ACCEPT replies that it has collected, and
counts them again in the next epoch that it leads.
"""

from dataclasses import dataclass

import quorate as q


class Process(q.Sort):
    sizes = (3, q.ANY)


class Epoch(q.OrderedSort):
    sizes = (3, q.ANY)


class Value(q.Sort):
    sizes = (2, q.ANY)


@dataclass(frozen=True)
class State:
    valts: Epoch | None
    val: Value | None


class EpochConsensus(q.Spec):
    bug: q.Const[bool] = False
    leader: dict[Epoch, Process] = {}
    ets: dict[Process, Epoch | None] = q.each(None)
    state: dict[Process, State] = q.each(State(None, None))
    states: dict[Process, dict[Process, State]] = q.each({})
    accepted: dict[Process, set[Process]] = q.each(set())
    decision: dict[Process, Value | None] = q.each(None)
    writes: dict[Epoch, Value] = {}
    accepts: set[tuple[Process, Epoch]] = set()

    def leads(self, p: Process, epoch: Epoch) -> bool:
        return self.ets[p] == epoch and self.leader.get(epoch) == p

    @q.action
    def start_epoch(self, p: Process, epoch: Epoch) -> None:
        """`p` aborts its epoch and starts `epoch`, which it leads if nobody else does."""
        current = self.ets[p]
        q.require(current is None or current < epoch)
        if epoch not in self.leader:
            self.leader[epoch] = p
        self.ets[p] = epoch
        self.states[p] = {}
        if not self.bug:
            self.accepted[p] = set()

    @q.action
    def read(self, p: Process, other: Process, epoch: Epoch) -> None:
        """The leader `p` sends READ to `other` and records the STATE reply."""
        q.require(self.leads(p, epoch) and epoch not in self.writes)
        q.require(self.ets[other] == epoch)
        self.states[p][other] = self.state[other]

    @q.action
    def write(self, p: Process, epoch: Epoch, value: Value) -> None:
        q.require(self.leads(p, epoch) and epoch not in self.writes)
        q.require(q.majority(set(self.states[p])))
        top = max((s.valts for s in self.states[p].values() if s.valts is not None), default=None)
        q.require(top is None or State(top, value) in self.states[p].values())
        self.writes[epoch] = value
        self.states[p] = {}

    @q.action
    def on_write(self, p: Process, epoch: Epoch) -> None:
        q.require(self.ets[p] == epoch and epoch in self.writes)
        self.state[p] = State(epoch, self.writes[epoch])
        self.accepts.add((p, epoch))

    @q.action
    def on_accept(self, p: Process, sender: Process, epoch: Epoch) -> None:
        q.require(self.leads(p, epoch) and (sender, epoch) in self.accepts)
        self.accepted[p].add(sender)

    @q.action
    def decide(self, p: Process, epoch: Epoch) -> None:
        q.require(self.leads(p, epoch) and epoch in self.writes)
        q.require(self.decision[p] is None and q.majority(self.accepted[p]))
        self.decision[p] = self.writes[epoch]

    @q.always
    def agreement(self, p: Process, r: Process) -> bool:
        """No two processes decide differently."""
        mine, theirs = self.decision[p], self.decision[r]
        return mine is None or theirs is None or mine == theirs
