"""LastVoting, the Paxos of the Heard-Of model (Charron-Bost and Schiper, 2009).

Processes run in lockstep, in phases of four rounds with one coordinator. The parameter of a round
says which messages arrive. With `bug`, a coordinator does not clear its commit flag at the end of
a phase. If it coordinates again and hears too few estimates, it sends its old vote.
"""

from typing import Literal

import quorate as q


class Process(q.Sort):
    sizes = (3, q.ANY)


class Phase(q.OrderedSort):
    sizes = (3, q.ANY)


class Value(q.Sort):
    sizes = (2, q.ANY)


class LastVoting(q.Spec):
    bug: q.Const[bool] = False
    phase: Phase
    coord: Process
    round: Literal["collect", "vote", "ack", "decide", "over"] = "collect"
    x: dict[Process, Value]
    ts: dict[Process, Phase] = {}
    vote: dict[Process, Value | None] = q.each(None)
    commit: dict[Process, bool] = q.each(False)
    ready: dict[Process, bool] = q.each(False)
    decision: dict[Process, Value | None] = q.each(None)

    @q.init
    def start(self) -> None:
        q.require(self.phase == min(Phase))
        q.require(all(p in self.x for p in Process))

    @q.action
    def collect(self, heard: set[Process], latest: Process) -> None:
        """The coordinator hears estimates, and votes for one with the largest timestamp."""
        q.require(self.round == "collect")
        if q.majority(heard):
            q.require(latest in heard)
            stamps = {self.ts[p] for p in heard if p in self.ts}
            q.require(not stamps or self.ts.get(latest) == max(stamps))
            self.vote[self.coord] = self.x[latest]
            self.commit[self.coord] = True
        self.round = "vote"

    @q.action
    def send_vote(self, reached: set[Process]) -> None:
        q.require(self.round == "vote")
        vote = self.vote[self.coord]
        if self.commit[self.coord] and vote is not None:
            for p in reached:
                self.x[p] = vote
                self.ts[p] = self.phase
        self.round = "ack"

    @q.action
    def acknowledge(self, heard: set[Process]) -> None:
        q.require(self.round == "ack")
        acks = {p for p in heard if self.ts.get(p) == self.phase}
        if len(acks) > len(Process) / 2:
            self.ready[self.coord] = True
        self.round = "decide"

    @q.action
    def decide(self, reached: set[Process]) -> None:
        q.require(self.round == "decide")
        if self.ready[self.coord]:
            for p in reached:
                self.decision[p] = self.vote[self.coord]
        self.ready[self.coord] = False
        if not self.bug:
            self.commit[self.coord] = False
        self.round = "over"

    @q.action
    def next_phase(self, coord: Process) -> None:
        q.require(self.round == "over" and self.phase < max(Phase))
        self.phase = min(later for later in Phase if later > self.phase)
        self.coord = coord
        self.round = "collect"

    @q.always
    def agreement(self, p: Process, r: Process) -> bool:
        """No two processes decide differently."""
        return (
            self.decision[p] is None
            or self.decision[r] is None
            or self.decision[p] == self.decision[r]
        )
