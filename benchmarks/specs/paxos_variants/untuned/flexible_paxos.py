"""Flexible Paxos (Howard, Malkhi and Spiegelman, 2016), with simple counting quorums.

A value is decided once `q2` acceptors (from 1 to 5) accept it. Phase 1 waits for enough promises
to intersect every such set. With `bug`, it waits for one promise too few, so that the two quorum
sizes add up to exactly the number of acceptors.
"""

from typing import Annotated, NamedTuple

import quorate as q


class Acceptor(q.Sort):
    sizes = (3, q.ANY)


class Ballot(q.OrderedSort):
    sizes = (2, q.ANY)


class Value(q.Sort):
    sizes = (2, q.ANY)


class Proposal(NamedTuple):
    ballot: Ballot
    value: Value


class FlexiblePaxos(q.Spec):
    bug: q.Const[bool] = False
    q2: q.Const[Annotated[int, q.Range(1, 5)]]
    promised: dict[Acceptor, Ballot] = {}
    accepted: dict[Acceptor, Proposal] = {}
    promises: dict[tuple[Ballot, Acceptor], Proposal | None] = {}
    proposals: set[Proposal] = set()
    accepts: dict[Ballot, set[Acceptor]] = q.each(set())
    decided: set[Value] = set()

    @q.init
    def configure(self) -> None:
        q.require(self.q2 <= len(Acceptor))

    def is_phase1_quorum(self, quorum: set[Acceptor]) -> bool:
        if self.bug:
            return len(quorum) + self.q2 >= len(Acceptor)
        return len(quorum) + self.q2 > len(Acceptor)

    @q.action
    def promise(self, acceptor: Acceptor, ballot: Ballot) -> None:
        q.require(acceptor not in self.promised or self.promised[acceptor] < ballot)
        self.promised[acceptor] = ballot
        self.promises[ballot, acceptor] = self.accepted.get(acceptor)

    @q.action
    def propose(self, ballot: Ballot, value: Value, quorum: set[Acceptor]) -> None:
        q.require(all(p.ballot != ballot for p in self.proposals))
        q.require(self.is_phase1_quorum(quorum))
        q.require(all((ballot, a) in self.promises for a in quorum))
        replies = {self.promises[ballot, a] for a in quorum}
        earlier = {p for p in replies if p is not None}
        if earlier:
            highest = max(p.ballot for p in earlier)
            q.require(Proposal(highest, value) in earlier)
        self.proposals.add(Proposal(ballot, value))

    @q.action
    def accept(self, acceptor: Acceptor, proposal: Proposal) -> None:
        q.require(proposal in self.proposals)
        q.require(acceptor not in self.promised or self.promised[acceptor] <= proposal.ballot)
        self.promised[acceptor] = proposal.ballot
        self.accepted[acceptor] = proposal
        self.accepts[proposal.ballot].add(acceptor)

    @q.action
    def decide(self, proposal: Proposal) -> None:
        q.require(proposal in self.proposals)
        q.require(len(self.accepts[proposal.ballot]) >= self.q2)
        self.decided.add(proposal.value)

    @q.always
    def agreement(self) -> bool:
        """At most one value is decided."""
        return all(v == w for v in self.decided for w in self.decided)
