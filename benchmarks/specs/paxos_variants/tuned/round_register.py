"""The round-based register of Boichat, Dutta, Frølund and Guerraoui's "Deconstructing Paxos".

Each round reads the register and then writes it, and aborts if a witness refuses. With `bug`, a
refused write does not abort the round, so the refusal counts as an acknowledgement.
"""

from dataclasses import dataclass
from typing import Literal

import quorate as q


class Witness(q.Sort):
    sizes = (3, q.ANY)


class Round(q.OrderedSort):
    sizes = (2, q.ANY)


class Value(q.Sort):
    sizes = (2, q.ANY)


@dataclass
class Register:
    read: Round | None = None
    write: Round | None = None
    value: Value | None = None


@dataclass(frozen=True)
class AckRead:
    sender: Witness
    round: Round
    write: Round | None
    value: Value | None


@dataclass(frozen=True)
class WriteReply:
    sender: Witness
    round: Round
    ok: bool


class RoundRegister(q.Spec):
    bug: q.Const[bool] = False
    register: dict[Witness, Register] = q.each(Register())
    phase: dict[Round, Literal["read", "write", "commit", "abort"]] = q.each("read")
    replied: dict[Round, set[Witness]] = q.each(set())
    stamp: dict[Round, Round | None] = q.each(None)
    estimate: dict[Round, Value | None] = q.each(None)
    network: set[AckRead | WriteReply] = set()

    @q.action
    def on_read(self, w: Witness, k: Round) -> None:
        r = self.register[w]
        q.require((r.read is None or r.read < k) and (r.write is None or r.write < k))
        r.read = k
        self.network.add(AckRead(w, k, r.write, r.value))

    @q.action
    def on_ack_read(self, m: AckRead, own: Value) -> None:
        q.require(m in self.network and self.phase[m.round] == "read")
        k, stamp = m.round, self.stamp[m.round]
        self.replied[k].add(m.sender)
        if m.write is not None and (stamp is None or stamp < m.write):
            self.stamp[k], self.estimate[k] = m.write, m.value
        if q.majority(self.replied[k]):
            if self.estimate[k] is None:
                self.estimate[k] = own
            self.phase[k], self.replied[k] = "write", set()

    @q.action
    def on_write(self, w: Witness, k: Round) -> None:
        q.require(self.phase[k] != "read")
        r = self.register[w]
        ok = (r.read is None or r.read <= k) and (r.write is None or r.write <= k)
        if ok:
            r.write, r.value = k, self.estimate[k]
        self.network.add(WriteReply(w, k, ok))

    @q.action
    def on_write_reply(self, m: WriteReply) -> None:
        q.require(m in self.network and self.phase[m.round] == "write")
        if m.ok or self.bug:
            self.replied[m.round].add(m.sender)
            if q.majority(self.replied[m.round]):
                self.phase[m.round] = "commit"
        else:
            self.phase[m.round] = "abort"

    @q.always
    def agreement(self, j: Round, k: Round) -> bool:
        """All rounds that commit return the same value."""
        both = self.phase[j] == "commit" and self.phase[k] == "commit"
        return not both or self.estimate[j] == self.estimate[k]
