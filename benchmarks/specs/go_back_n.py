"""Go-back-N: a sliding window over two links that keep the order of packets, but lose some."""

from collections import deque
from typing import NamedTuple

import quorate as q


class Frame(NamedTuple):
    number: int
    payload: int


class GoBackN(q.Spec):
    messages: q.Const[int] = 4
    window: q.Const[int] = 2
    capacity: q.Const[int] = 2
    acknowledged: int = 0
    sent: int = 0
    frames: deque[Frame] = deque()
    acks: deque[int] = deque()
    delivered: list[int] = []

    def number(self, position: int) -> int:
        return position % (self.window + 1)

    @q.action
    def send(self) -> None:
        q.require(self.sent < min(self.messages, self.acknowledged + self.window))
        q.require(len(self.frames) < self.capacity)
        self.frames.append(Frame(self.number(self.sent), self.sent))
        self.sent += 1

    @q.action
    def time_out(self) -> None:
        q.require(self.sent > self.acknowledged)
        self.sent = self.acknowledged

    @q.action
    def receive(self) -> None:
        q.require(self.frames and len(self.acks) < self.capacity)
        frame = self.frames.popleft()
        if frame.number == self.number(len(self.delivered)):
            self.delivered.append(frame.payload)
        self.acks.append(self.number(len(self.delivered)))

    @q.action
    def slide(self) -> None:
        q.require(self.acks)
        self.acknowledged += self.number(self.acks.popleft() - self.acknowledged)
        self.sent = max(self.sent, self.acknowledged)

    @q.fault
    def lose_frame(self) -> None:
        q.require(self.frames)
        self.frames.pop()

    @q.fault
    def lose_ack(self) -> None:
        q.require(self.acks)
        self.acks.pop()

    @q.always
    def in_order(self) -> bool:
        return self.delivered == list(range(len(self.delivered)))

    @q.always
    def acks_are_true(self) -> bool:
        return self.acknowledged <= len(self.delivered)

    @q.end
    def all_acknowledged(self) -> bool:
        return self.acknowledged == self.messages
