"""Small safe protocols with lists and ints that have no bound."""

from collections import deque
from dataclasses import dataclass
from itertools import combinations
from typing import Literal

import quorate as q


class Node(q.Sort):
    sizes = (2, q.ANY)


class Value(q.Sort):
    sizes = (2, q.ANY)


class WaitingLine(q.Spec):
    queue: list[Node] = []
    waiting: set[Node] = set()
    holder: Node | None = None

    @q.action
    def ask(self, n: Node):
        q.require(n not in self.waiting and n != self.holder)
        self.waiting.add(n)
        self.queue.append(n)

    @q.action
    def grant(self):
        q.require(self.holder is None and self.queue)
        self.holder = self.queue.pop(0)
        self.waiting.remove(self.holder)

    @q.action
    def cancel(self, n: Node):
        q.require(n in self.waiting)
        self.queue.remove(n)
        self.waiting.remove(n)

    @q.action
    def release(self):
        self.holder = None

    @q.always
    def unique(self):
        return len(set(self.queue)) == len(self.queue)

    @q.always
    def same(self):
        return set(self.queue) == self.waiting


class BatchedShipping(q.Spec):
    log: tuple[Value, ...] = ()
    copy: dict[Node, tuple[Value, ...]] = q.each(())
    acked: dict[Node, int] = q.each(0)
    commit: int = 0

    @q.action
    def write(self, v: Value):
        self.log += (v,)

    @q.action
    def sync(self, n: Node):
        k = len(self.copy[n])
        self.copy[n] += self.log[k : k + 2]

    @q.action
    def ack(self, n: Node):
        self.acked[n] = len(self.copy[n])

    @q.action
    def advance(self):
        self.commit = min(self.acked.values())

    @q.always
    def durable(self, n: Node):
        return self.copy[n][: self.commit] == self.log[: self.commit]


class Channel(q.Spec):
    sent: list[Value] = []
    wire: deque[Value] = deque()
    received: list[Value] = []

    @q.action
    def send(self, v: Value):
        self.sent.append(v)
        self.wire.append(v)

    @q.action
    def deliver(self):
        q.require(self.wire)
        self.received.append(self.wire.popleft())

    @q.always
    def prefix(self):
        return self.received == self.sent[: len(self.received)]


class ChannelWithLemma(Channel):
    @q.lemma
    def whole(self):
        return self.received + list(self.wire) == self.sent


class FreshIds(q.Spec):
    used: set[int] = set()
    ids: dict[Node, int] = {}

    @q.action
    def take(self, n: Node):
        t = max(self.used, default=0) + 1
        self.used.add(t)
        self.ids[n] = t

    @q.always
    def differ(self):
        return all(a != b for a, b in combinations(self.ids.values(), 2))


class CountedIds(q.Spec):
    counter: int = 0
    seen: set[int] = set()

    @q.action
    def add(self):
        self.seen.add(self.counter)
        self.counter += 1

    @q.always
    def size(self):
        return len(self.seen) == self.counter


class Bank(q.Spec):
    entries: list[int] = []
    balance: int = 0

    @q.action
    def pay(self, a: Literal[1, 2]):
        self.entries.append(a)
        self.balance += a

    @q.always
    def total(self):
        return sum(self.entries) == self.balance


@dataclass(frozen=True)
class Write:
    sender: Node
    token: int


class Ledger(q.Network, messages=Write, capacity=1, loses=True):
    issued: int = 0
    token: dict[Node, int] = q.each(0)
    fence: int = 0
    ledger: list[int] = []

    @q.action
    def acquire(self, n: Node):
        self.issued += 1
        self.token[n] = self.issued

    @q.action
    def write(self, n: Node):
        self.send(Write(n, self.token[n]))

    @q.action
    def deliver(self):
        w = self.receive()
        if w.token >= self.fence:
            self.fence = w.token
            self.ledger.append(w.token)

    @q.always
    def adjacent(self):
        return all(self.ledger[i] <= self.ledger[i + 1] for i in range(len(self.ledger) - 1))

    @q.always
    def paired(self):
        return all(a <= b for a, b in zip(self.ledger, self.ledger[1:], strict=False))

    @q.always
    def below(self):
        return not self.ledger or self.ledger[-1] <= self.issued


@dataclass
class Local:
    term: int = 0
    voted: Node | None = None
    leader: bool = False


class Election(q.Spec):
    node: dict[Node, Local] = q.each(Local())
    votes: set[tuple[Node, int, Node]] = set()

    @q.action
    def bump(self, n: Node):
        me = self.node[n]
        me.term += 1
        me.voted = None
        me.leader = False

    @q.action
    def vote(self, n: Node, c: Node):
        me = self.node[n]
        q.require(me.voted is None)
        me.voted = c
        self.votes.add((n, me.term, c))

    @q.action
    def win(self, n: Node):
        q.require(q.majority({v for v, t, c in self.votes if c == n and t == self.node[n].term}))
        self.node[n].leader = True

    @q.always
    def one(self, a: Node, b: Node):
        x, y = self.node[a], self.node[b]
        return a == b or not (x.leader and y.leader and x.term == y.term)


@dataclass(frozen=True)
class Numbered:
    receiver: Node
    n: int
    sender = "hub"


class OrderedNetwork(q.Network, messages=Numbered, ordered=True, capacity=3):
    counter: int = 0
    last: dict[Node, int] = q.each(0)

    @q.action
    def push(self, to: Node):
        self.counter += 1
        self.send(Numbered(to, self.counter))

    @q.action
    def get(self, m: Numbered):
        self.receive(m)
        self.last[m.receiver] = m.n

    @q.each_step
    def grows(self, after, n: Node):
        return after.last[n] >= self.last[n]


class MajorityCommit(q.Spec):
    log: list[Value] = []
    copy: dict[Node, list[Value]] = q.each([])
    commit: int = 0

    @q.action
    def write(self, v: Value):
        self.log.append(v)

    @q.action
    def ship(self, n: Node):
        q.require(len(self.copy[n]) < len(self.log))
        self.copy[n].append(self.log[len(self.copy[n])])

    @q.action
    def advance(self):
        q.require(q.majority({n for n in Node if len(self.copy[n]) > self.commit}))
        self.commit += 1

    @q.always
    def within(self):
        return self.commit <= len(self.log)

    @q.always
    def kept(self):
        return q.majority(
            {n for n in Node if self.copy[n][: self.commit] == self.log[: self.commit]}
        )


class Deduplication(q.Spec):
    seq: dict[Node, int] = q.each(0)
    sent: set[tuple[Node, int]] = set()
    high: dict[Node, int] = q.each(0)
    applied: list[tuple[Node, int]] = []

    @q.action
    def send(self, n: Node):
        self.seq[n] += 1
        self.sent.add((n, self.seq[n]))

    @q.action
    def apply(self):
        n, s = q.choose(self.sent)
        if s > self.high[n]:
            self.high[n] = s
            self.applied.append((n, s))

    @q.always
    def once(self):
        return all(self.applied.count(x) == 1 for x in self.applied)

    @q.always
    def real(self):
        return all(x in self.sent for x in self.applied)


class Slots(q.Spec):
    counter: int = 0
    proposed: dict[int, Value] = {}
    acks: dict[int, set[Node]] = {}
    store: dict[Node, dict[int, Value]] = q.each({})
    chosen: set[int] = set()

    @q.action
    def propose(self, v: Value):
        self.proposed[self.counter] = v
        self.counter += 1

    @q.action
    def accept(self, n: Node):
        s = q.choose(self.proposed)
        self.store[n][s] = self.proposed[s]
        self.acks.setdefault(s, set()).add(n)
        if q.majority(self.acks[s]):
            self.chosen.add(s)

    @q.always
    def agree(self, a: Node, b: Node):
        return all(self.store[b].get(s, v) == v for s, v in self.store[a].items())

    @q.always
    def stored(self):
        return all(q.majority({n for n in Node if s in self.store[n]}) for s in self.chosen)
