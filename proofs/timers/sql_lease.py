"""SQL Server's lease against Windows' heartbeats (rules L1 and M1 in docs/sources/wsfc.md)."""

import quorate as q


class SqlLease(q.Spec):
    lease: q.Const[int]  # Half of LeaseTimeout.
    delay: q.Const[int]  # SameSubnetDelay.
    silence: q.Const[int]  # SameSubnetThreshold times SameSubnetDelay.
    takeover: q.Const[int]  # The shortest time to regroup and bring a new primary online.
    safe_only: q.Const[bool] = True  # Set this to False for --solve-for.

    now: q.Clock = 0
    renewed: int = 0
    heard: int = 0
    service_runs: bool = True
    connected: bool = True
    old_primary: bool = True
    new_primary: bool = False

    @q.init
    def timers(self) -> None:
        q.require(0 < self.delay <= self.lease and self.delay <= self.silence and self.takeover > 0)
        if self.safe_only:
            q.require(self.lease + self.delay < self.silence + self.takeover)

    @q.action
    def tick(self, seconds: int) -> None:
        """Time passes, up to the next deadline."""
        q.require(seconds > 0)
        self.now += seconds
        if self.old_primary:
            q.require(self.now <= self.renewed + self.lease)
        if self.service_runs:
            q.require(self.now <= self.heard + (self.delay if self.connected else self.silence))

    @q.action
    def heartbeat(self) -> None:
        """By the cluster service. A heartbeat from the primary's node is acknowledged."""
        q.require(self.service_runs and self.connected)
        self.heard = self.now

    @q.action
    def renew(self) -> None:
        """By the cluster service. The lease is renewed, which needs no network."""
        q.require(self.service_runs and self.old_primary)
        self.renewed = self.now

    @q.fault
    def stall(self) -> None:
        """By the cluster service. Heartbeats and renewals stop."""
        q.require(self.service_runs and self.connected)
        self.service_runs = False

    @q.fault
    def isolate(self) -> None:
        """By the cluster service. The primary's node is isolated."""
        self.connected = False

    @q.action
    def lose_quorum(self) -> None:
        """By the cluster service. It tells SQL Server to go offline, and terminates."""
        q.require(self.service_runs and self.now >= self.heard + self.silence)
        self.service_runs = False
        self.take_offline()

    def take_offline(self) -> None:
        self.old_primary = False

    @q.action
    def expire(self) -> None:
        """By the primary. Its lease expires, so it gives up its role."""
        q.require(self.old_primary and self.now >= self.renewed + self.lease)
        self.old_primary = False

    @q.action
    def promote(self) -> None:
        """By the secondary. It becomes primary after the silent node is removed."""
        q.require(self.now >= self.heard + self.silence + self.takeover)
        self.new_primary = True

    @q.always
    def one_primary(self) -> bool:
        """The old primary stops before the new primary starts."""
        return not (self.old_primary and self.new_primary)


class LostOfflineCall(SqlLease, violates="one_primary"):
    """An isolated node renews the lease until it loses quorum, so the lease alone ends too late."""

    lease, delay, silence, takeover = 10, 1, 20, 1

    def take_offline(self) -> None:
        pass
