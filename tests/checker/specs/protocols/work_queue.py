from collections import deque
from dataclasses import dataclass

import quorate as q


class Worker(q.Sort):
    sizes = (2, q.ANY)


@dataclass
class Lease:
    worker: Worker
    expires: int


class WorkQueue(q.Spec):
    now: int = 0
    next_id: int = 0
    ready: deque[int] = deque()
    leases: dict[int, Lease] = {}
    done: set[int] = set()

    @q.action
    def tick(self):
        self.now += 1

    @q.action
    def submit(self):
        self.ready.append(self.next_id)
        self.next_id += 1

    @q.action
    def claim(self, w: Worker):
        q.require(self.ready)
        self.leases[self.ready.popleft()] = Lease(w, self.now + 2)

    @q.action
    def renew(self, job: int):
        q.require(job in self.leases)
        self.leases[job].expires = self.now + 2

    @q.action
    def expire(self):
        job = q.choose(j for j, lease in self.leases.items() if lease.expires <= self.now)
        del self.leases[job]
        self.ready.appendleft(job)

    @q.action
    def finish(self, w: Worker, job: int):
        q.require(job in self.leases and self.leases[job].worker == w)
        self.leases.pop(job)
        self.done.add(job)

    @q.always
    def none_lost(self):
        return set(self.ready) | set(self.leases) | self.done == set(range(self.next_id))

    @q.always
    def no_duplicates(self):
        return len(set(self.ready)) == len(self.ready)
