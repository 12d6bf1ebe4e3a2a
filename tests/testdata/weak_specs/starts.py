"""Elections in which `init` limits the size or a constant."""

from typing import Annotated, Literal

import quorate as q


class Node(q.Sort):
    sizes = (4, q.ANY)


class Rack(q.Sort):
    sizes = (12,)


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


class SmallRacks(Election):
    rack: dict[Node, Literal["a", "b", "c"]]

    def mounted_in(self, rack: str) -> int:
        return len({node for node in Node if self.rack[node] == rack})

    @q.init
    def fits(self) -> None:
        q.require(len(Node) % 2 == 1 and all(node in self.rack for node in Node))
        q.require(all(self.mounted_in(rack) <= 4 for rack in ("a", "b", "c")))


class EvenRacks(SmallRacks):
    @q.init
    def fits(self) -> None:
        q.require(all(node in self.rack for node in Node))
        q.require(self.mounted_in("a") == self.mounted_in("b") and self.mounted_in("c") == 0)


class DistinctIds(q.Spec):
    ident: dict[Node, Annotated[int, q.Range(1, 12)]]

    @q.init
    def ids_differ(self):
        q.require(all(node in self.ident for node in Node))
        q.require(all(a == b or self.ident[a] != self.ident[b] for a in Node for b in Node))

    @q.action
    def swap(self, a: Node, b: Node):
        self.ident[a], self.ident[b] = self.ident[b], self.ident[a]


class ManyIds(DistinctIds):
    ident: dict[Node, Annotated[int, q.Range(1, 100)]]


class CountedIds(DistinctIds):
    @q.init
    def ids_differ(self):
        q.require(all(node in self.ident for node in Node))
        q.require(len(set(self.ident.values())) == len(Node))


class SomeIds(DistinctIds):
    @q.init
    def ids_differ(self):
        ids = self.ident
        q.require(all(a == b or ids[a] != ids[b] for a in ids for b in ids))


class ManyRacks(Election):
    rack: dict[Node, Annotated[int, q.Range(1, 12)]]

    @q.init
    def fits(self) -> None:
        q.require(all(node in self.rack for node in Node))
        q.require(all(sum(self.rack[n] == rack for n in Node) <= 2 for rack in range(1, 13)))


class NamedRacks(Election):
    rack: dict[Node, Rack]

    @q.init
    def fits(self) -> None:
        q.require(all(node in self.rack for node in Node))
        q.require(all(sum(self.rack[n] == rack for n in Node) <= 2 for rack in Rack))
