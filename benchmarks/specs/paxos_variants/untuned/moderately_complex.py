"""Multi-Paxos after Paxos Made Moderately Complex (van Renesse and Altinbuken, 2015).

Acceptors keep every pvalue. A scout for each ballot, and a commander for each ballot and slot,
call the acceptors one at a time. With `bug`, a commander does not compare the ballot in a p2b
reply with its own, so it counts a refusal as an acceptance.
"""

from dataclasses import dataclass

import quorate as q


class Acceptor(q.Sort):
    sizes = (3, q.ANY)


class Ballot(q.OrderedSort):
    sizes = (2, q.ANY)


class Slot(q.Sort):
    sizes = (1, q.ANY)


class Command(q.Sort):
    sizes = (2, q.ANY)


@dataclass(frozen=True)
class PValue:
    ballot: Ballot
    slot: Slot
    command: Command


class ModeratelyComplex(q.Spec):
    bug: q.Const[bool] = False
    ballot_num: dict[Acceptor, Ballot | None] = q.each(None)
    accepted: dict[Acceptor, set[PValue]] = q.each(set())
    scout_waitfor: dict[Ballot, set[Acceptor]] = q.each(set(Acceptor))
    pvalues: dict[Ballot, set[PValue]] = q.each(set())
    active: set[Ballot] = set()
    commanders: dict[PValue, set[Acceptor]] = {}
    decisions: set[tuple[Slot, Command]] = set()

    @q.action
    def p1(self, acceptor: Acceptor, ballot: Ballot) -> None:
        """`acceptor` answers the scout of `ballot` with all its pvalues."""
        q.require(ballot not in self.active and acceptor in self.scout_waitfor[ballot])
        current = self.ballot_num[acceptor]
        q.require(current is None or current < ballot)
        self.ballot_num[acceptor] = ballot
        self.pvalues[ballot] |= self.accepted[acceptor]
        self.scout_waitfor[ballot].discard(acceptor)

    @q.action
    def adopted(self, ballot: Ballot) -> None:
        q.require(len(self.scout_waitfor[ballot]) < len(Acceptor) / 2)
        self.active.add(ballot)

    @q.action
    def spawn_commander(self, ballot: Ballot, slot: Slot, command: Command) -> None:
        """By the leader. It proposes the command that pmax gives for `slot`, or else any."""
        q.require(ballot in self.active)
        q.require(not any(p.ballot == ballot and p.slot == slot for p in self.commanders))
        known = {p for p in self.pvalues[ballot] if p.slot == slot}
        if known:
            q.require(PValue(max(p.ballot for p in known), slot, command) in known)
        self.commanders[PValue(ballot, slot, command)] = set()

    @q.action
    def p2(self, acceptor: Acceptor, pvalue: PValue) -> None:
        """`acceptor` answers a commander with its ballot number."""
        q.require(pvalue in self.commanders)
        if self.ballot_num[acceptor] == pvalue.ballot:
            self.accepted[acceptor].add(pvalue)
        if self.bug or self.ballot_num[acceptor] == pvalue.ballot:
            self.commanders[pvalue].add(acceptor)

    @q.action
    def decide(self, pvalue: PValue) -> None:
        q.require(pvalue in self.commanders)
        q.require(q.majority(self.commanders[pvalue]))
        self.decisions.add((pvalue.slot, pvalue.command))

    @q.always
    def agreement(self, slot: Slot, a: Command, b: Command) -> bool:
        """At most one command is decided for each slot."""
        return a == b or (slot, a) not in self.decisions or (slot, b) not in self.decisions
