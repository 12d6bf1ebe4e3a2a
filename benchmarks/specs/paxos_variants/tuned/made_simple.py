"""Lamport's "Paxos Made Simple", with a distinguished learner that counts acceptances.

With `bug`, an acceptor keeps its promise in memory instead of stable storage. After a restart,
it falls back to the number of the proposal that it last accepted.
"""

from typing import NamedTuple

import quorate as q


class Acceptor(q.Sort):
    sizes = (3, q.ANY)


class Number(q.OrderedSort):
    sizes = (2, q.ANY)


class Value(q.Sort):
    sizes = (2, q.ANY)


class Proposal(NamedTuple):
    number: Number
    value: Value


class PaxosMadeSimple(q.Spec):
    bug: q.Const[bool] = False
    promised: dict[Acceptor, Number] = {}
    accepted: dict[Acceptor, Proposal] = {}
    responded: dict[Number, set[Acceptor]] = q.each(set())
    highest: dict[Number, Proposal] = {}
    responses: set[tuple[Acceptor, Number, Proposal | None]] = set()
    requests: set[Proposal] = set()
    notices: set[tuple[Acceptor, Proposal]] = set()
    tally: dict[Proposal, set[Acceptor]] = q.each(set())
    learned: set[Value] = set()

    def issued(self, n: Number) -> bool:
        return any(p.number == n for p in self.requests)

    @q.action
    def on_prepare(self, a: Acceptor, n: Number) -> None:
        q.require(a not in self.promised or n > self.promised[a])
        self.promised[a] = n
        self.responses.add((a, n, self.accepted.get(a)))

    @q.action
    def on_response(self, n: Number, a: Acceptor, prior: Proposal | None) -> None:
        q.require((a, n, prior) in self.responses and not self.issued(n))
        self.responded[n].add(a)
        if prior is not None and (n not in self.highest or prior.number > self.highest[n].number):
            self.highest[n] = prior

    @q.action
    def issue(self, n: Number, own: Value) -> None:
        q.require(not self.issued(n) and q.majority(self.responded[n]))
        self.requests.add(Proposal(n, self.highest[n].value if n in self.highest else own))

    @q.action
    def on_accept(self, a: Acceptor, p: Proposal) -> None:
        q.require(p in self.requests)
        q.require(a not in self.promised or p.number >= self.promised[a])
        self.promised[a] = p.number
        self.accepted[a] = p
        self.notices.add((a, p))

    @q.action
    def on_notice(self, a: Acceptor, p: Proposal) -> None:
        q.require((a, p) in self.notices)
        self.tally[p].add(a)
        if q.majority(self.tally[p]):
            self.learned.add(p.value)

    @q.fault
    def restart(self, a: Acceptor) -> None:
        if self.bug:
            if a in self.accepted:
                self.promised[a] = self.accepted[a].number
            else:
                self.promised.pop(a, None)

    @q.always
    def agreement(self) -> bool:
        """Only a single value is learned."""
        return len(self.learned) <= 1
