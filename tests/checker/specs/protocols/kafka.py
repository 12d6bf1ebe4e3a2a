from dataclasses import dataclass, field

import quorate as q


class Broker(q.Sort):
    sizes = (2, q.ANY)


class Record(q.Sort):
    sizes = (2,)


@dataclass
class Replica:
    log: list[Record] = field(default_factory=list)

    @property
    def leo(self):
        return len(self.log)


class Kafka(q.Spec):
    leader: Broker
    replicas: dict[Broker, Replica] = {b: Replica() for b in Broker}
    isr: set[Broker] = set(Broker)
    hw: int = 0

    @q.action
    def produce(self, r: Record):
        self.replicas[self.leader].log.append(r)

    @q.action
    def fetch(self, b: Broker):
        me, leader = self.replicas[b], self.replicas[self.leader]
        q.require(me.leo < leader.leo)
        me.log.extend(leader.log[me.leo : me.leo + 2])

    @q.action
    def advance(self):
        self.hw = min(self.replicas[b].leo for b in self.isr)

    @q.action
    def shrink(self, b: Broker):
        q.require(b != self.leader)
        self.isr.discard(b)

    @q.action
    def expand(self, b: Broker):
        q.require(self.replicas[b].leo >= self.hw)
        self.isr.add(b)

    @q.fault
    def elect(self, b: Broker):
        q.require(b in self.isr)
        self.leader = b
        for r in self.replicas.values():
            del r.log[self.hw :]

    @q.always
    def committed(self, b: Broker):
        return (
            b not in self.isr
            or self.replicas[b].log[: self.hw] == self.replicas[self.leader].log[: self.hw]
        )
