"""Multi-Paxos, after Padon, Losa, Sagiv and Shoham's "Paxos Made EPR".

One first phase serves every instance. With `bug`, a new leader proposes the reported values
again but does not mark their instances as taken, so it can propose a second value in them.
"""

from dataclasses import dataclass

import quorate as q


class Node(q.Sort):
    sizes = (3, q.ANY)


class Round(q.OrderedSort):
    sizes = (2, q.ANY)


class Instance(q.Sort):
    sizes = (2, q.ANY)


class Value(q.Sort):
    sizes = (2, q.ANY)


@dataclass(frozen=True)
class Vote:
    node: Node
    instance: Instance
    round: Round
    value: Value


class MultiPaxos(q.Spec):
    bug: q.Const[bool] = False
    joined: set[tuple[Node, Round]] = set()
    reported: set[tuple[Round, Vote]] = set()
    active: set[Round] = set()
    taken: set[tuple[Round, Instance]] = set()
    proposals: set[tuple[Instance, Round, Value]] = set()
    votes: set[Vote] = set()
    decisions: set[tuple[Instance, Value]] = set()

    def has_left(self, n: Node, r: Round) -> bool:
        return any((n, later) in self.joined for later in Round if later > r)

    def is_latest(self, vote: Vote, votes: set[Vote]) -> bool:
        return all(o.round <= vote.round for o in votes if o.instance == vote.instance)

    @q.action
    def join_round(self, n: Node, r: Round) -> None:
        """`n` joins `r` and reports its latest vote in each instance."""
        q.require((n, r) not in self.joined and not self.has_left(n, r))
        earlier = {v for v in self.votes if v.node == n and v.round < r}
        self.joined.add((n, r))
        self.reported |= {(r, v) for v in earlier if self.is_latest(v, earlier)}

    @q.action
    def instate_round(self, r: Round, quorum: set[Node]) -> None:
        """By the leader. Proposes the latest reported value in every instance that has one."""
        q.require(r not in self.active and q.majority(quorum))
        q.require(all((n, r) in self.joined for n in quorum))
        heard = {v for to, v in self.reported if to == r and v.node in quorum}
        self.active.add(r)
        self.proposals |= {(v.instance, r, v.value) for v in heard if self.is_latest(v, heard)}
        if not self.bug:
            self.taken |= {(r, v.instance) for v in heard}

    @q.action
    def propose(self, r: Round, i: Instance, v: Value) -> None:
        q.require(r in self.active and (r, i) not in self.taken)
        self.taken.add((r, i))
        self.proposals.add((i, r, v))

    @q.action
    def vote(self, n: Node, i: Instance, r: Round, v: Value) -> None:
        q.require((i, r, v) in self.proposals and not self.has_left(n, r))
        self.votes.add(Vote(n, i, r, v))

    @q.action
    def learn(self, i: Instance, r: Round, v: Value) -> None:
        q.require(q.majority({n for n in Node if Vote(n, i, r, v) in self.votes}))
        self.decisions.add((i, v))

    @q.always
    def agreement(self, i: Instance, v: Value, w: Value) -> bool:
        """At most one value is decided in each instance."""
        return v == w or not ((i, v) in self.decisions and (i, w) in self.decisions)
