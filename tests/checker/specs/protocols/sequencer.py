from dataclasses import dataclass

import quorate as q


class Node(q.Sort):
    sizes = (2, q.ANY)


class Value(q.Sort):
    sizes = (2,)


@dataclass(frozen=True)
class Order:
    receiver: Node
    seq: int
    value: Value


class Sequencer(q.Network, messages=Order, loses=True, repeats=True):
    seq: int = 0
    pending: dict[Node, dict[int, Value]] = q.each({})
    delivered: dict[Node, tuple[Value, ...]] = q.each(())

    @q.action
    def order(self, v: Value):
        for n in Node:
            self.send(Order(n, self.seq, v))
        self.seq += 1

    @q.action
    def buffer(self):
        m = self.receive(Order)
        self.pending[m.receiver][m.seq] = m.value

    @q.action
    def deliver(self, n: Node):
        i = len(self.delivered[n])
        q.require(i in self.pending[n])
        self.delivered[n] += (self.pending[n].pop(i),)

    @q.always
    def total_order(self, a: Node, b: Node):
        return all(x == y for x, y in zip(self.delivered[a], self.delivered[b], strict=False))


class Wraps(Sequencer, violates="total_order"):
    def order(self, v: Value):
        super().order(v)
        self.seq %= 8
