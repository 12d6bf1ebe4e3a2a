"""Each candidate votes for itself, and wins with a quorum."""

import quorate as q


class Node(q.Sort):
    sizes = (3, q.ANY)


class Election(q.Spec):
    quorum: q.Const[int] = 2
    voted: dict[Node, Node | None] = q.each(None)
    leaders: set[Node] = set()

    @q.action
    def stand(self, n: Node):
        q.require(self.voted[n] is None)
        self.voted[n] = n

    @q.action
    def vote(self, n: Node, c: Node):
        q.require(self.voted[n] is None and self.voted[c] == c)
        self.voted[n] = c

    @q.action
    def win(self, c: Node):
        q.require(sum(self.voted[n] == c for n in Node) >= self.quorum)
        self.leaders.add(c)

    @q.always
    def one(self):
        return len(self.leaders) <= 1
