"""The scouts and commanders of van Renesse and Altinbuken's "Paxos Made Moderately Complex".

Acceptors keep every pvalue that they accept, and report them all. With `bug`, a leader prefers
its own proposal for a slot to the one with the highest ballot that its scout has found.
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
    commanders: dict[PValue, set[Acceptor]] = {}  # the acceptors that each one waits for
    p1b: dict[tuple[Acceptor, Ballot], frozenset[PValue]] = {}
    p2b: set[tuple[Acceptor, PValue]] = set()
    decisions: set[tuple[Slot, Command]] = set()

    @q.action
    def on_p1a(self, a: Acceptor, b: Ballot) -> None:
        current = self.ballot_num[a]
        q.require(current is None or b > current)
        self.ballot_num[a] = b
        self.p1b[a, b] = frozenset(self.accepted[a])

    @q.action
    def on_p1b(self, b: Ballot, a: Acceptor) -> None:
        q.require((a, b) in self.p1b and b not in self.active)
        self.pvalues[b] |= self.p1b[a, b]
        self.scout_waitfor[b].discard(a)
        if len(self.scout_waitfor[b]) < len(Acceptor) / 2:
            self.active.add(b)

    @q.action
    def spawn_commander(self, b: Ballot, s: Slot, c: Command) -> None:
        q.require(b in self.active)
        q.require(not any(p.ballot == b and p.slot == s for p in self.commanders))
        pmax = max((p.ballot for p in self.pvalues[b] if p.slot == s), default=None)
        q.require(self.bug or pmax is None or PValue(pmax, s, c) in self.pvalues[b])
        self.commanders[PValue(b, s, c)] = set(Acceptor)

    @q.action
    def on_p2a(self, a: Acceptor, p: PValue) -> None:
        q.require(p in self.commanders and self.ballot_num[a] == p.ballot)
        self.accepted[a].add(p)
        self.p2b.add((a, p))

    @q.action
    def on_p2b(self, p: PValue, a: Acceptor) -> None:
        q.require((a, p) in self.p2b)
        self.commanders[p].discard(a)
        if len(self.commanders[p]) < len(Acceptor) / 2:
            self.decisions.add((p.slot, p.command))

    @q.always
    def agreement(self, s: Slot, c: Command, d: Command) -> bool:
        """At most one command is decided for each slot."""
        return c == d or not ((s, c) in self.decisions and (s, d) in self.decisions)
