"""SBD's watchdog against msgwait (rules B4 and B7 in docs/sources/pacemaker.md)."""

import quorate as q


class SbdMsgwait(q.Spec):
    watchdog: q.Const[int]
    msgwait: q.Const[int]
    grace: q.Const[int]  # The I/O timeout plus the loop timeout.
    safe_only: q.Const[bool] = True  # Set this to False for --solve-for.

    now: q.Clock = 0
    last_read: int = 0
    feeding: bool = True
    last_fed: int = 0
    written: int | None = None
    running: bool = True
    taken_over: bool = False

    @q.init
    def timers(self) -> None:
        q.require(self.watchdog > 0 and self.msgwait > 0 and self.grace > 0)
        if self.safe_only:
            q.require(self.grace + self.watchdog <= self.msgwait)

    @q.action
    def tick(self, seconds: int) -> None:
        """Time passes. sbd feeds the watchdog only while its last read of the disk is recent."""
        q.require(seconds > 0)
        self.now += seconds
        if self.running and self.feeding:
            q.require(self.now <= self.last_read + self.grace)
        elif self.running:
            q.require(self.now <= self.last_fed + self.watchdog)

    @q.action
    def read_slot(self) -> None:
        """By the target. It reads its slot, and self-fences if there is a message."""
        q.require(self.running)
        self.feeding, self.last_read = True, self.now
        self.running = self.written is None

    @q.action
    def stop_feeding(self) -> None:
        """By the target. sbd hangs or gives up on the disk, and stops feeding the watchdog."""
        q.require(self.running and self.feeding)
        self.feeding, self.last_fed = False, self.now

    @q.action
    def reset(self) -> None:
        """By the target. Its watchdog fires."""
        q.require(self.running and not self.feeding and self.now >= self.last_fed + self.watchdog)
        self.running = False

    @q.action
    def write_message(self) -> None:
        """By the survivor. It writes a fencing message into the target's slot."""
        q.require(self.written is None)
        self.written = self.now

    @q.action
    def take_over(self) -> None:
        """By the survivor. It considers the target fenced, and starts its resources."""
        q.require(self.written is not None and self.now > self.written + self.msgwait)
        self.taken_over = True

    @q.always
    def fenced_in_time(self) -> bool:
        """The target stops before its resources start elsewhere."""
        return not (self.running and self.taken_over)


class ShortWatchdog(SbdMsgwait, violates="fenced_in_time"):
    """Twice the watchdog timeout is not enough if that timeout is very short."""

    watchdog, msgwait, grace = 2, 4, 4
    safe_only = False
