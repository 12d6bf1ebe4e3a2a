"""Paxos Made Simple (Lamport, 2001). Each proposal number has its own proposer, which handles
responses one at a time and also acts as the distinguished learner.

With `bug`, the proposer adopts the proposal of the latest response, not the highest-numbered one.
"""

from dataclasses import dataclass

import quorate as q


class Acceptor(q.Sort):
    sizes = (3, q.ANY)


class Number(q.OrderedSort):
    sizes = (3, q.ANY)


class Value(q.Sort):
    sizes = (2, q.ANY)


@dataclass(frozen=True)
class Proposal:
    number: Number
    value: Value


@dataclass(frozen=True)
class Response:
    sender: Acceptor
    number: Number
    accepted: Proposal | None


@dataclass
class AcceptorState:
    promised: Number | None = None
    accepted: Proposal | None = None


class PaxosMadeSimple(q.Spec):
    bug: q.Const[bool] = False
    acceptors: dict[Acceptor, AcceptorState] = q.each(AcceptorState())
    responses: set[Response] = set()
    responders: dict[Number, set[Acceptor]] = q.each(set())
    highest: dict[Number, Proposal | None] = q.each(None)
    issued: dict[Number, Value | None] = q.each(None)
    acknowledged: dict[Number, set[Acceptor]] = q.each(set())
    learned: dict[Number, Value] = {}

    @q.action
    def on_prepare(self, acceptor: Acceptor, number: Number) -> None:
        state = self.acceptors[acceptor]
        q.require(state.promised is None or number > state.promised)
        state.promised = number
        self.responses.add(Response(acceptor, number, state.accepted))

    @q.action
    def on_response(self, response: Response) -> None:
        q.require(response in self.responses)
        number, reported = response.number, response.accepted
        q.require(not q.majority(self.responders[number]))
        self.responses.remove(response)
        self.responders[number].add(response.sender)
        best = self.highest[number]
        if reported is not None and (self.bug or best is None or reported.number > best.number):
            self.highest[number] = reported

    @q.action
    def issue(self, number: Number, own: Value) -> None:
        q.require(self.issued[number] is None and q.majority(self.responders[number]))
        best = self.highest[number]
        self.issued[number] = own if best is None else best.value

    @q.action
    def on_accept(self, acceptor: Acceptor, number: Number, value: Value) -> None:
        q.require(self.issued[number] == value)
        state = self.acceptors[acceptor]
        q.require(state.promised is None or number >= state.promised)
        state.promised = number
        state.accepted = Proposal(number, value)
        self.acknowledged[number].add(acceptor)
        if q.majority(self.acknowledged[number]):
            self.learned[number] = value

    @q.always
    def agreement(self, m: Number, n: Number) -> bool:
        """All learners learn the same value."""
        return m not in self.learned or n not in self.learned or self.learned[m] == self.learned[n]
