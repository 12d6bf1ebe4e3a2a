"""Leases whose tick waits for a step. With `weak`, a fault can make that step impossible."""

from dataclasses import dataclass
from typing import Literal

import quorate as q


class Node(q.Sort):
    sizes = (2,)


class GlobalClock(q.Spec):
    weak: q.Const[bool] = False
    ttl: q.Const[int] = 10
    period: q.Const[int] = 3
    now: q.Clock = 0
    owner: Node | None = None
    renewed: int = 0
    primary: set[Node] = set()
    cut_off: set[Node] = set()

    @q.action
    def tick(self) -> None:
        q.require(not self.primary or self.now < self.renewed + self.period)
        self.now += 1

    @q.action
    def acquire(self, n: Node) -> None:
        q.require(n not in self.cut_off)
        q.require(self.owner is None or self.now >= self.renewed + self.ttl)
        self.owner, self.renewed = n, self.now
        self.primary.add(n)

    @q.action
    def renew(self, n: Node) -> None:
        q.require(self.owner == n and n not in self.cut_off)
        self.renewed = self.now

    @q.action
    def step_down(self, n: Node) -> None:
        q.require(not self.weak or n not in self.cut_off)
        self.primary.discard(n)

    @q.fault
    def partition(self, n: Node) -> None:
        self.cut_off.add(n)

    @q.action
    def heal(self, n: Node) -> None:
        self.cut_off.discard(n)

    @q.always
    def one_primary(self) -> bool:
        return len(self.primary) <= 1


class CountDown(q.Spec):
    """There is no clock, the fault is a plain action, and writes make each instant endless."""

    weak: q.Const[bool] = False
    ttl: q.Const[int] = 8
    period: q.Const[int] = 3
    key_left: int = 0
    renew_in: int = 0
    leaders: set[Node] = set()
    link: dict[Node, Literal["up", "down"]] = q.each("up")
    writes: int = 0

    @q.action
    def second_passes(self) -> None:
        q.require(not self.leaders or self.renew_in > 0)
        self.key_left = max(0, self.key_left - 1)
        self.renew_in = max(0, self.renew_in - 1)

    @q.action
    def refresh(self, n: Node) -> None:
        q.require(self.link[n] == "up" and (n in self.leaders or self.key_left == 0))
        self.leaders.add(n)
        self.key_left, self.renew_in = self.ttl, self.period

    @q.action
    def resign(self, n: Node) -> None:
        q.require(not self.weak and self.renew_in == 0)
        self.leaders.discard(n)

    @q.action
    def write(self, n: Node) -> None:
        q.require(n in self.leaders)
        self.writes += 1

    @q.action
    def disconnect(self, n: Node) -> None:
        self.link[n] = "down"

    @q.action
    def reconnect(self, n: Node) -> None:
        self.link[n] = "up"

    @q.always
    def one_leader(self) -> bool:
        return len(self.leaders) <= 1


class BoundedPause(q.Spec):
    """Time waits for the end of a pause on purpose. A crash is no way to meet a deadline."""

    weak: q.Const[bool] = False
    ttl: q.Const[int] = 3000
    period: q.Const[int] = 1000
    longest_pause: q.Const[int] = 500
    now: q.Clock = 0
    renewed: int = 0
    paused_at: int | None = None
    leads: bool = True
    replaced: bool = False

    @q.action
    def run_clock(self) -> None:
        if self.paused_at is not None:
            q.require(self.now < self.paused_at + self.longest_pause)
        if self.leads and (self.weak or self.paused_at is None):
            q.require(self.now < self.renewed + self.period)
        self.now += 1

    @q.action
    def renew(self) -> None:
        q.require(self.leads and self.paused_at is None)
        self.renewed = self.now

    @q.fault
    def collect_garbage(self) -> None:
        q.require(self.paused_at is None and self.now <= self.renewed + self.period)
        self.paused_at = self.now

    @q.action
    def resume(self) -> None:
        self.paused_at = None

    @q.fault
    def die(self) -> None:
        self.leads = False

    @q.action
    def take_over(self) -> None:
        q.require(self.now >= self.renewed + self.ttl)
        self.replaced = True

    @q.always
    def one_leader(self) -> bool:
        return not (self.leads and self.replaced)


@dataclass(frozen=True)
class Beat:
    pass


class CountUp(q.Network, messages=Beat, loses=True):
    """A heartbeat arrives at once or is lost. The weak spec cannot send one in an outage."""

    weak: q.Const[bool] = False
    period: q.Const[int] = 2
    timeout: q.Const[int] = 5
    since_sent: int = 0
    silence: int = 0
    outages: int = 0
    connected: bool = True
    suspected: bool = False

    @q.action
    def tick(self) -> None:
        q.require(not self.in_flight() and self.since_sent < self.period)
        self.since_sent += 1
        self.silence = min(self.silence + 1, self.timeout)

    @q.action
    def beat(self) -> None:
        q.require(self.since_sent == self.period and (self.connected or not self.weak))
        self.since_sent = 0
        self.send(Beat())

    @q.action
    def hear(self, m: Beat) -> None:
        q.require(self.connected)
        self.receive(m)
        self.silence, self.suspected = 0, False

    @q.action
    def suspect(self) -> None:
        q.require(self.silence == self.timeout)
        self.suspected = True

    @q.fault
    def outage(self) -> None:
        q.require(self.connected and self.outages < 2)
        self.connected, self.outages = False, self.outages + 1

    @q.fault
    def mend(self) -> None:
        self.connected = True

    @q.always
    def patient(self) -> bool:
        return not self.suspected or self.silence == self.timeout


class Majority(q.Spec):
    """The leader needs one of its two followers, so only a second crash stops the weak clock."""

    weak: q.Const[bool] = False
    period: q.Const[int] = 4
    now: q.Clock = 0
    acked: int = 0
    leads: bool = True
    alive: set[Node] = set(Node)

    @q.action
    def wait(self, seconds: int) -> None:
        q.require(seconds > 0)
        self.now += seconds
        q.require(not self.leads or self.now <= self.acked + self.period)

    @q.action
    def ack(self, n: Node) -> None:
        q.require(n in self.alive)
        self.acked = self.now

    @q.action
    def give_up(self) -> None:
        q.require(not self.weak and not self.alive)
        self.leads = False

    @q.fault
    def fail(self, n: Node) -> None:
        self.alive.discard(n)

    @q.action
    def boot(self, n: Node) -> None:
        self.alive.add(n)

    @q.always
    def fresh(self) -> bool:
        return not self.leads or self.now <= self.acked + self.period


class Watchdog(q.Spec):
    """The reset ends a stall, but it is the protocol's own reaction and not a repair."""

    weak: q.Const[bool] = False
    timeout: q.Const[int]
    now: q.Clock = 0
    fed: int = 0
    leads: bool = True
    stalled: bool = False

    @q.init
    def positive(self) -> None:
        q.require(self.timeout > 0)

    @q.action
    def tick(self) -> None:
        q.require(not self.leads or self.now < self.fed + self.timeout)
        self.now += 1

    @q.action
    def feed(self) -> None:
        q.require(not self.stalled)
        self.fed = self.now

    @q.fault
    def stall(self) -> None:
        self.stalled = True

    @q.action
    def reset(self) -> None:
        q.require(not self.weak and self.stalled and self.now >= self.fed + self.timeout)
        self.leads = self.stalled = False

    @q.always
    def fresh(self) -> bool:
        return not self.leads or self.now <= self.fed + self.timeout
