"""Timers that are safe in whole ticks. With `hold` = 11, they are not safe with a finer tick."""

from typing import Annotated

import quorate as q


class Node(q.Sort):
    sizes = (2,)


class Deadlines(q.Spec):
    ttl: q.Const[int] = 10
    hold: q.Const[int] = 10
    now: q.Clock = 0
    expires: int = -1
    until: dict[Node, int] = q.each(0)

    @q.action
    def tick(self) -> None:
        self.now += 1

    @q.action
    def acquire(self, n: Node) -> None:
        q.require(self.now > self.expires)
        self.expires, self.until[n] = self.now + self.ttl, self.now + self.hold

    @q.always
    def exclusive(self, a: Node, b: Node) -> bool:
        return a == b or not (self.now < self.until[a] and self.now < self.until[b])


class CountDown(q.Spec):
    ttl: q.Const[int] = 10
    hold: q.Const[int] = 10
    key_left: Annotated[int, q.Range(-1, "ttl")] = -1
    left: dict[Node, Annotated[int, q.Range(0, "hold")]] = q.each(0)

    @q.action
    def elapse(self) -> None:
        if self.key_left >= 0:
            self.key_left -= 1
        for n in Node:
            self.left[n] = max(0, self.left[n] - 1)

    @q.action
    def acquire(self, n: Node) -> None:
        q.require(self.key_left < 0)
        self.key_left, self.left[n] = self.ttl, self.hold

    @q.always
    def exclusive(self) -> bool:
        return len({n for n in Node if self.left[n] > 0}) <= 1


class CountUp(q.Spec):
    misses: q.Const[int] = 5
    interval: q.Const[int] = 2
    hold: q.Const[int] = 10
    most_takeovers: q.Const[int] = 1
    now: q.Clock = 0
    age: int = 0
    takeovers: int = 0

    @q.action
    def step(self) -> None:
        self.now += 1
        self.age += 1

    @q.action
    def renew(self) -> None:
        q.require(self.takeovers == 0)
        self.age = 0

    @q.action
    def take_over(self) -> None:
        q.require(self.age > self.misses * self.interval and self.takeovers < self.most_takeovers)
        self.takeovers += 1

    @q.always
    def exclusive(self) -> bool:
        return self.takeovers <= 1 and not (self.takeovers > 0 and self.age < self.hold)


class WrittenOut(q.Spec):
    """One duration is a plain number."""

    hold: q.Const[int] = 10
    now: q.Clock = 0
    heard: int = 0
    promoted: bool = False

    @q.action
    def tick(self):
        self.now += 1

    @q.action
    def heartbeat(self):
        q.require(not self.promoted)
        self.heard = self.now

    @q.action
    def promote(self):
        q.require(self.now > self.heard + 10)
        self.promoted = True

    @q.always
    def exclusive(self):
        return not self.promoted or self.now >= self.heard + self.hold
