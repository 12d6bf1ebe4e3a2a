"""Single-decree Paxos. Messages stay in the network, so they may be late, lost or repeated."""

from dataclasses import dataclass

import quorate as q


class Acceptor(q.Sort):
    sizes = (3,)


class Ballot(q.OrderedSort):
    sizes = (3,)


class Value(q.Sort):
    sizes = (2,)


@dataclass(frozen=True)
class Promise:
    sender: Acceptor
    ballot: Ballot
    last_vote: Ballot | None


@dataclass(frozen=True)
class Vote:
    sender: Acceptor
    ballot: Ballot


class Paxos(q.Spec):
    promised: dict[Acceptor, Ballot | None] = q.each(None)
    last_vote: dict[Acceptor, Ballot | None] = q.each(None)
    proposal: dict[Ballot, Value] = {}
    network: set[Promise | Vote] = set()
    chosen: set[Value] = set()

    def may_vote(self, acceptor: Acceptor, ballot: Ballot) -> bool:
        promised = self.promised[acceptor]
        return promised is None or promised <= ballot

    @q.action
    def promise(self, acceptor: Acceptor, ballot: Ballot) -> None:
        promised = self.promised[acceptor]
        q.require(promised is None or promised < ballot)
        self.promised[acceptor] = ballot
        self.network.add(Promise(acceptor, ballot, self.last_vote[acceptor]))

    @q.action
    def propose(self, ballot: Ballot, value: Value, quorum: set[Acceptor]) -> None:
        q.require(ballot not in self.proposal and q.majority(quorum))
        promises = {
            m
            for m in self.network
            if isinstance(m, Promise) and m.ballot == ballot and m.sender in quorum
        }
        q.require(all(any(m.sender == acceptor for m in promises) for acceptor in quorum))
        last = max((m.last_vote for m in promises if m.last_vote is not None), default=None)
        q.require(last is None or self.proposal.get(last) == value)
        self.proposal[ballot] = value

    @q.action
    def vote(self, acceptor: Acceptor, ballot: Ballot) -> None:
        q.require(ballot in self.proposal and self.may_vote(acceptor, ballot))
        self.promised[acceptor] = self.last_vote[acceptor] = ballot
        self.network.add(Vote(acceptor, ballot))

    @q.action
    def learn(self, ballot: Ballot, value: Value) -> None:
        q.require(self.proposal.get(ballot) == value)
        q.require(q.majority({a for a in Acceptor if Vote(a, ballot) in self.network}))
        self.chosen.add(value)

    @q.always
    def agreement(self, a: Value, b: Value) -> bool:
        return a == b or not (a in self.chosen and b in self.chosen)

    @q.sometimes
    def chooses(self, value: Value) -> bool:
        return value in self.chosen


class BreaksPromises(Paxos, violates="agreement"):
    """An acceptor votes in a ballot below the one that it has promised."""

    def may_vote(self, acceptor: Acceptor, ballot: Ballot) -> bool:
        return True
