"""The basic protocol of Lamport's "The Part-Time Parliament".

A ballot succeeds when its whole quorum has voted. With `bug`, the president takes the decree of
the earliest vote that the quorum reports, instead of the latest.
"""

from dataclasses import dataclass

import quorate as q


class Priest(q.Sort):
    sizes = (3, q.ANY)


class Ballot(q.OrderedSort):
    sizes = (3, q.ANY)


class Decree(q.Sort):
    sizes = (2, q.ANY)


@dataclass(frozen=True)
class Vote:
    ballot: Ballot
    decree: Decree


@dataclass(frozen=True)
class LastVote:
    priest: Priest
    ballot: Ballot
    vote: Vote | None


@dataclass(frozen=True)
class Voted:
    priest: Priest
    ballot: Ballot


class Parliament(q.Spec):
    bug: q.Const[bool] = False
    next_bal: dict[Priest, Ballot | None] = q.each(None)
    prev_vote: dict[Priest, Vote | None] = q.each(None)
    outcome: dict[Priest, Decree | None] = q.each(None)
    quorum: dict[Ballot, set[Priest]] = q.each(set())
    decree: dict[Ballot, Decree | None] = q.each(None)
    last_votes: set[LastVote] = set()
    voted: set[Voted] = set()

    @q.action
    def send_last_vote(self, priest: Priest, ballot: Ballot) -> None:
        next_bal = self.next_bal[priest]
        q.require(next_bal is None or ballot > next_bal)
        self.next_bal[priest] = ballot
        self.last_votes.add(LastVote(priest, ballot, self.prev_vote[priest]))

    @q.action
    def begin_ballot(self, ballot: Ballot, quorum: set[Priest], decree: Decree) -> None:
        """By the president. Chooses a decree that satisfies condition B3."""
        q.require(self.decree[ballot] is None and q.majority(quorum))
        replies = {m for m in self.last_votes if m.ballot == ballot and m.priest in quorum}
        q.require({m.priest for m in replies} == quorum)
        votes = {m.vote for m in replies if m.vote is not None}
        if votes:
            ballots = {vote.ballot for vote in votes}
            q.require(Vote(min(ballots) if self.bug else max(ballots), decree) in votes)
        self.quorum[ballot] = set(quorum)
        self.decree[ballot] = decree

    @q.action
    def cast_vote(self, priest: Priest, ballot: Ballot) -> None:
        decree = self.decree[ballot]
        q.require(decree is not None and priest in self.quorum[ballot])
        q.require(self.next_bal[priest] == ballot)
        self.prev_vote[priest] = Vote(ballot, decree)
        self.voted.add(Voted(priest, ballot))

    @q.action
    def write_in_ledger(self, priest: Priest, ballot: Ballot) -> None:
        q.require(self.outcome[priest] is None and self.decree[ballot] is not None)
        q.require(all(Voted(p, ballot) in self.voted for p in self.quorum[ballot]))
        self.outcome[priest] = self.decree[ballot]

    @q.always
    def agreement(self, a: Priest, b: Priest) -> bool:
        """No two ledgers hold different decrees."""
        first, second = self.outcome[a], self.outcome[b]
        return first is None or second is None or first == second
