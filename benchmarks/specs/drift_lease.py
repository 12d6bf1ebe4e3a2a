"""A lease whose holder's clock may run 10% slow."""

from typing import Literal

import quorate as q


class Node(q.Sort):
    sizes = (2, q.ANY)


class DriftLease(q.Spec):
    ttl: q.Const[int] = 30
    hold: q.Const[int] = 27
    now: q.Clock = 0
    expires: int = 0
    phase: dict[Node, Literal["idle", "asked", "granted", "holding"]] = q.each("idle")
    started: dict[Node, int] = q.each(0)
    timer: dict[Node, int] = q.each(0)

    def leads(self, n):
        return self.phase[n] == "holding" and self.timer[n] < self.hold

    @q.action
    def tick(self, slow: set[Node]):
        """One second passes."""
        self.now += 1
        for n in Node:
            if self.phase[n] != "idle" and n not in slow:
                self.timer[n] += 1
        q.require(
            all(
                self.phase[n] == "idle" or 10 * self.timer[n] >= 9 * (self.now - self.started[n])
                for n in Node
            )
        )

    @q.action
    def ask(self, n: Node):
        """`n` asks for the lease and starts its timer."""
        q.require(self.phase[n] == "idle")
        self.phase[n], self.started[n], self.timer[n] = "asked", self.now, 0

    @q.action
    def grant(self, n: Node):
        """The server grants the lease to `n`."""
        q.require(self.phase[n] == "asked" and self.now >= self.expires)
        self.phase[n], self.expires = "granted", self.now + self.ttl

    @q.action
    def hear(self, n: Node):
        """The reply reaches `n`."""
        q.require(self.phase[n] == "granted")
        self.phase[n] = "holding"

    @q.action
    def give_up(self, n: Node):
        q.require(self.timer[n] >= self.hold)
        self.phase[n], self.timer[n] = "idle", 0

    @q.always
    def one_leader(self, a: Node, b: Node):
        """At most one node believes that it holds the lease."""
        return a == b or not (self.leads(a) and self.leads(b))
