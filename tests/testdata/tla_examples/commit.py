"""The voting phase of TwoPhase from tlaplus/Examples, with message loss and crashes added."""

from dataclasses import dataclass

import quorate as q


class RM(q.Sort):
    sizes = (2,)


@dataclass(frozen=True)
class Vote:
    sender: RM


class Commit(
    q.Network,
    q.Crashes,
    messages=Vote,
    loses=True,
    capacity=1,
    nodes=RM,
    max_crashes=1,
    shared=["votes"],
    fair_restart=True,
):
    ready: dict[RM, bool] = q.each(False)
    votes: set[RM] = set()

    @q.action
    def prepare(self, rm: RM):
        q.require(rm not in self.down)
        self.ready[rm] = True

    @q.action
    def vote(self, rm: RM):
        q.require(rm not in self.down and self.ready[rm])
        self.send(Vote(rm))

    @q.action
    def count(self, m: Vote):
        self.receive(m)
        self.votes.add(m.sender)

    rms = q.fair("weak", prepare, vote, per="rm")
    tm = q.fair("weak", count, per="m")

    @q.eventually
    def commits(self):
        return self.votes == set(RM)


class StaysDown(Commit, fair_restart=False, violates="commits"):
    pass


class OneTM(Commit, violates="commits"):
    tm = q.fair("strong", "count")


class Next(Commit, violates="commits"):
    tm = None
    rms = q.fair("weak")


class Once(Commit, violates="commits"):
    def vote(self, rm: RM):
        q.require(rm not in self.down and not self.sent[rm])
        super().vote(rm)
        self.sent[rm] = True

    sent: dict[RM, bool] = q.each(False)


class Pooled(Commit, violates="commits"):
    rms = q.fair("weak", "prepare", "vote")


class QuietNext(Commit):
    tm = None
    rms = q.fair("weak")

    def vote(self, rm: RM):
        q.require(rm not in self.votes)
        super().vote(rm)
