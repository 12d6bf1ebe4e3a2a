"""A read must meet more fresh and correct replicas than there are faulty ones."""

import quorate as q


class Node(q.Sort):
    sizes = (5, q.ANY)


class Masking(q.Spec):
    f: q.Const[int] = 1
    quorum: q.Const[int] = 4
    faulty: q.Const[set[Node]]
    fresh: set[Node] = set()
    written: bool = False
    stale: bool = False

    @q.init
    def few(self):
        q.require(len(self.faulty) <= self.f)

    @q.action
    def store(self, s: Node):
        self.fresh.add(s)

    @q.action
    def complete(self):
        q.require(len(self.fresh) >= self.quorum)
        self.written = True

    @q.action
    def read(self, asked: set[Node]):
        q.require(self.written and len(asked) >= self.quorum)
        self.stale = len((asked & self.fresh) - self.faulty) <= self.f

    @q.always
    def fresh_reads(self):
        return not self.stale
