"""Elections in which `init` limits the size or a constant."""

from typing import Annotated

import quorate as q


class Node(q.Sort):
    sizes = (4, q.ANY)


class Election(q.Spec):
    voted: dict[Node, Node] = {}
    leaders: set[Node] = set()

    def needed(self) -> int:
        return len(Node) // 2 + 1

    @q.action
    def vote(self, n: Node, candidate: Node) -> None:
        q.require(n not in self.voted)
        self.voted[n] = candidate

    @q.action
    def lead(self, candidate: Node) -> None:
        q.require(len({n for n in self.voted if self.voted[n] == candidate}) >= self.needed())
        self.leaders.add(candidate)

    @q.always
    def one_leader(self) -> bool:
        return len(self.leaders) <= 1


class FixedQuorum(Election):
    quorum: q.Const[int] = 4

    @q.init
    def is_majority(self) -> None:
        q.require(2 * self.quorum > len(Node))


class FewFaults(Election):
    f: q.Const[Annotated[int, q.Range(0, 30)]]

    @q.init
    def tolerates(self) -> None:
        q.require(len(Node) <= 3 * self.f + 1)


class FewSeeds(Election):
    seeds: q.Const[set[Node]]

    @q.init
    def seeded(self) -> None:
        q.require(q.majority(self.seeds) and len(self.seeds) <= 5)


class FreeQuorum(Election):
    slack: q.Const[int] = 0
    quorum: q.Const[int]

    @q.init
    def is_majority(self) -> None:
        q.require(len(Node) < 2 * self.quorum + self.slack and self.quorum <= len(Node))

    def needed(self) -> int:
        return self.quorum


class EndlessQuorum(FreeQuorum):
    @q.init
    def is_majority(self) -> None:
        q.require(len(Node) < 2 * self.quorum + self.slack)


class DistinctIds(q.Spec):
    ident: dict[Node, Annotated[int, q.Range(1, 12)]]

    @q.init
    def ids_differ(self):
        q.require(all(node in self.ident for node in Node))
        q.require(all(a == b or self.ident[a] != self.ident[b] for a in Node for b in Node))

    @q.action
    def swap(self, a: Node, b: Node):
        self.ident[a], self.ident[b] = self.ident[b], self.ident[a]
