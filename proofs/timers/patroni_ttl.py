"""Patroni's demotion against ttl (rules P1 to P3 in docs/sources/etcd-patroni.md)."""

from typing import Literal

import quorate as q


class PatroniTtl(q.Spec):
    ttl: q.Const[int]
    loop_wait: q.Const[int]
    retry_timeout: q.Const[int]
    shutdown: q.Const[int]  # The longest time that PostgreSQL takes to stop accepting writes.
    safe_only: q.Const[bool] = True  # Set this to False for --solve-for.

    now: q.Clock = 0
    renewed: int = 0
    phase: Literal["sleeping", "reading", "renewing", "demoting", "demoted"] = "sleeping"
    since: int = 0
    promoted: bool = False

    @q.init
    def timers(self) -> None:
        q.require(self.ttl > 0 and self.loop_wait > 0 and self.retry_timeout > 0)
        q.require(self.shutdown >= 0)
        if self.safe_only:
            q.require(self.loop_wait + 2 * self.retry_timeout + self.shutdown <= self.ttl)

    @q.action
    def tick(self, seconds: int) -> None:
        """Time passes, up to the end of the primary's current phase."""
        q.require(seconds > 0)
        self.now += seconds
        if self.phase == "sleeping":
            q.require(self.now <= self.since + self.loop_wait)
        elif self.phase in ("reading", "renewing"):
            q.require(self.now <= self.since + self.retry_timeout)
        elif self.phase == "demoting":
            q.require(self.now <= self.since + self.shutdown)

    @q.action
    def wake(self) -> None:
        """By the primary. It starts its next loop."""
        q.require(self.phase == "sleeping")
        self.phase, self.since = "reading", self.now

    @q.action
    def read(self) -> None:
        """By the primary. It reads the cluster's state from the DCS."""
        q.require(self.phase == "reading")
        self.phase, self.since = "renewing", self.now

    @q.action
    def renew(self) -> None:
        """By the primary. It renews the leader key."""
        q.require(self.phase == "renewing" and self.now <= self.renewed + self.ttl)
        self.phase, self.since = "sleeping", self.now
        self.renewed = self.now

    @q.action
    def give_up(self) -> None:
        """By the primary. A DCS request fails, so it begins to demote itself."""
        q.require(self.phase in ("reading", "renewing"))
        self.phase, self.since = "demoting", self.now

    @q.action
    def stop(self) -> None:
        """By the primary. PostgreSQL stops accepting writes."""
        q.require(self.phase == "demoting")
        self.phase = "demoted"

    @q.action
    def promote(self) -> None:
        """By the replica. It takes the expired key, and becomes primary."""
        q.require(self.now > self.renewed + self.ttl)
        self.promoted = True

    @q.always
    def one_primary(self) -> bool:
        """The old primary stops before the new primary starts."""
        return self.phase == "demoted" or not self.promoted


class SlowShutdown(PatroniTtl, violates="one_primary"):
    """Patroni's defaults leave no time to stop PostgreSQL after two slow DCS requests."""

    ttl, loop_wait, retry_timeout, shutdown = 30, 10, 10, 2
    safe_only = False
