"""Two-phase commit: resource managers vote, and a transaction manager decides for all."""

from typing import Literal

import quorate as q


class RM(q.Sort):
    sizes = (3, 7, q.ANY)


class TwoPhase(q.Spec):
    rm: dict[RM, Literal["working", "prepared", "committed", "aborted"]] = q.each("working")
    tm: Literal["init", "committed", "aborted"] = "init"
    sent: set[RM] = set()
    heard: set[RM] = set()

    @q.action
    def vote(self, r: RM, yes: bool) -> None:
        q.require(self.rm[r] == "working")
        self.rm[r] = "prepared" if yes else "aborted"
        if yes:
            self.sent.add(r)

    @q.action
    def collect(self, r: RM) -> None:
        q.require(self.tm == "init" and r in self.sent)
        self.heard.add(r)

    @q.action
    def decide(self, commit: bool) -> None:
        q.require(self.tm == "init")
        q.require(not commit or all(r in self.heard for r in RM))
        self.tm = "committed" if commit else "aborted"

    @q.action
    def learn(self, r: RM) -> None:
        q.require(self.tm != "init")
        self.rm[r] = "committed" if self.tm == "committed" else "aborted"

    @q.always
    def consistent(self, a: RM, b: RM) -> bool:
        """No resource manager commits while another aborts."""
        return not (self.rm[a] == "committed" and self.rm[b] == "aborted")

    @q.sometimes
    def all_commit(self) -> bool:
        return all(self.rm[r] == "committed" for r in RM)


class Hasty(TwoPhase, violates="consistent"):
    """The transaction manager commits after the first vote."""

    def decide(self, commit: bool) -> None:
        q.require(self.tm == "init")
        q.require(not commit or any(r in self.heard for r in RM))
        self.tm = "committed" if commit else "aborted"
