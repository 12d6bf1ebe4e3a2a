import quorate as q


class Node(q.OrderedSort):
    sizes = (3, q.ANY)


class Value(q.Sort):
    sizes = (2,)


class Chain(q.Spec):
    hist: dict[Node, list[Value]] = q.each([])
    alive: set[Node] = set(Node)

    def successor(self, n):
        later = {m for m in self.alive if m > n}
        return max(later) if len(later) >= 4 else min(later, default=None)

    @q.action
    def write(self, v: Value):
        self.hist[min(self.alive)].append(v)

    @q.action
    def forward(self, n: Node):
        s = self.successor(n)
        q.require(n in self.alive and s is not None)
        missing = self.hist[n][len(self.hist[s]) :]
        q.require(missing)
        self.hist[s].append(missing[0])

    @q.fault
    def fail(self, n: Node):
        q.require(n in self.alive and len(self.alive) > 1)
        self.alive.remove(n)

    @q.always
    def propagation(self, a: Node, b: Node):
        if a < b and {a, b} <= self.alive:
            return self.hist[a][: len(self.hist[b])] == self.hist[b]
        return True
