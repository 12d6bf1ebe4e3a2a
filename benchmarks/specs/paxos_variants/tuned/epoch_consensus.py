"""Read/write epoch consensus, from Cachin, Guerraoui and Rodrigues's "Introduction to Reliable
and Secure Distributed Programming".

A process handles only the messages of its current epoch. With `bug`, it handles WRITE by storing
the value without its timestamp, so a later leader takes the value for one that was never written.
"""

from dataclasses import dataclass

import quorate as q


class Process(q.Sort):
    sizes = (3, q.ANY)


class Epoch(q.OrderedSort):
    sizes = (2, q.ANY)


class Value(q.Sort):
    sizes = (2, q.ANY)


@dataclass(frozen=True)
class State:
    valts: Epoch | None
    val: Value | None


class EpochConsensus(q.Spec):
    bug: q.Const[bool] = False
    ets: dict[Process, Epoch] = {}
    state: dict[Process, State] = q.each(State(None, None))
    decision: dict[Process, Value] = {}
    # What the leader of each epoch has received and written.
    states: dict[Epoch, dict[Process, State]] = q.each({})
    written: dict[Epoch, Value] = {}
    accepted: dict[Epoch, set[Process]] = q.each(set())
    state_messages: dict[tuple[Epoch, Process], State] = {}
    accept_messages: set[tuple[Epoch, Process]] = set()

    @q.action
    def start_epoch(self, p: Process, e: Epoch) -> None:
        """`p` aborts its epoch, starts `e` and answers the leader's READ."""
        q.require(p not in self.ets or self.ets[p] < e)
        self.ets[p] = e
        self.state_messages[e, p] = self.state[p]

    @q.action
    def on_state(self, e: Epoch, p: Process) -> None:
        q.require((e, p) in self.state_messages and e not in self.written)
        self.states[e][p] = self.state_messages[e, p]

    @q.action
    def write(self, e: Epoch, v: Value) -> None:
        q.require(e not in self.written and len(self.states[e]) > len(Process) / 2)
        ts = max((s.valts for s in self.states[e].values() if s.valts is not None), default=None)
        q.require(ts is None or State(ts, v) in self.states[e].values())
        self.written[e] = v
        self.states[e] = {}

    @q.action
    def on_write(self, p: Process, e: Epoch) -> None:
        q.require(self.ets.get(p) == e and e in self.written)
        self.state[p] = State(self.state[p].valts if self.bug else e, self.written[e])
        self.accept_messages.add((e, p))

    @q.action
    def on_accept(self, e: Epoch, p: Process) -> None:
        q.require((e, p) in self.accept_messages)
        self.accepted[e].add(p)

    @q.action
    def decide(self, p: Process, e: Epoch) -> None:
        q.require(self.ets.get(p) == e and p not in self.decision)
        q.require(len(self.accepted[e]) > len(Process) / 2)
        self.decision[p] = self.written[e]

    @q.always
    def agreement(self, a: Process, b: Process) -> bool:
        """No two processes decide differently."""
        both = a in self.decision and b in self.decision
        return not both or self.decision[a] == self.decision[b]
