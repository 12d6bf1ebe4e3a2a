from dataclasses import dataclass

import quorate as q


class Thread(q.Sort):
    sizes = (2, q.ANY)


@dataclass
class Lock:
    next: int = 0
    serving: int = 0

    def take(self):
        self.next += 1
        return self.next - 1


class Ticket(q.Spec):
    lock: Lock = Lock()

    def my_turn(self, t):
        return t % 4 == self.lock.serving % 4

    @q.process
    def run(self, me: Thread):
        while True:
            t = self.lock.take()
            yield "wait"
            q.require(self.my_turn(t))
            yield "cs"
            self.lock.serving += 1
            yield "idle"

    @q.always
    def mutex(self, a: Thread, b: Thread):
        return a == b or not (q.at(self.run, a, "cs") and q.at(self.run, b, "cs"))
