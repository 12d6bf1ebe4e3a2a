"""A value is accepted once a quorum vouches for it. Faulty nodes vouch for both values."""

import quorate as q


class Node(q.Sort):
    sizes = (4, q.ANY)


class Echo(q.Spec):
    f: q.Const[int] = 1
    quorum: q.Const[int] = 3
    faulty: q.Const[set[Node]]
    vouching: dict[bool, set[Node]] = q.each(set())
    accepted: set[bool] = set()

    @q.init
    def few_faults(self):
        q.require(len(self.faulty) <= self.f)

    @q.action
    def vouch(self, node: Node, value: bool):
        q.require(node in self.faulty or node not in self.vouching[not value])
        self.vouching[value].add(node)

    @q.action
    def accept(self, value: bool):
        q.require(len(self.vouching[value]) >= self.quorum)
        self.accepted.add(value)

    @q.always
    def agreement(self):
        return len(self.accepted) <= 1
