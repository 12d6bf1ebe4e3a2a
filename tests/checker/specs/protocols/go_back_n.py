from collections import deque

import quorate as q


class Data(q.Sort):
    sizes = (2, q.ANY)


class GoBackN(q.Spec):
    window: q.Const[int] = 4
    source: list[Data] = []
    delivered: list[Data] = []
    base: int = 0
    next_seq: int = 0
    wire: deque[tuple[int, Data]] = deque()
    acks: deque[int] = deque()

    def expected(self, seq):
        return seq == len(self.delivered)

    @q.action
    def offer(self, d: Data):
        self.source.append(d)

    @q.action
    def send(self):
        q.require(self.next_seq < min(self.base + self.window, len(self.source)))
        self.wire.append((self.next_seq, self.source[self.next_seq]))
        self.next_seq += 1

    @q.action
    def timeout(self):
        self.next_seq = self.base

    @q.action
    def receive(self):
        q.require(self.wire)
        seq, d = self.wire.popleft()
        if self.expected(seq):
            self.delivered.append(d)
        self.acks.append(len(self.delivered))

    @q.action
    def ack(self):
        q.require(self.acks)
        self.base = max(self.base, self.acks.popleft())

    @q.fault
    def lose(self, i: int):
        q.require(0 <= i < len(self.wire))
        del self.wire[i]

    @q.always
    def in_order(self):
        return self.delivered == self.source[: len(self.delivered)]


class Wraps(GoBackN, violates="in_order"):
    def expected(self, seq):
        return seq % 4 == len(self.delivered) % 4
