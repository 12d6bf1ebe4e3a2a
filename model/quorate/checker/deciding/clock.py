"""The one time limit of a query, of which each phase takes a share."""

import math
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from quorate.system.cpu_time import METER, countdown

ALLOWANCE = 3.0
"""The CPU seconds beyond the limit in which a proof or a trace that was found may be checked."""
AFTER_FAILURE = 2.0
"""The CPU seconds that replace the limit of a spec's other properties once one of them fails."""


class Clock:
    """Counts the CPU time of the current query. `limit` is the time of a whole property."""

    def __init__(self, limit: float) -> None:
        self.limit = limit
        self.begin(1)

    def begin(self, share: float) -> None:
        """Start a query that may take this part of the limit."""
        self._started, self._started_on_cpu = time.monotonic(), METER.seconds()
        self._until_end = self._until_end_of_turn = countdown(share * self.limit)
        self._share, self.is_hurried = share, False

    def hurry(self) -> None:
        """Leave little time, so that the user soon sees the failure of another property."""
        self._until_end = countdown(min(self._until_end(), self._share * AFTER_FAILURE))
        self.is_hurried = True

    def elapsed(self) -> float:
        """The wall time since the query began."""
        return time.monotonic() - self._started

    def used(self) -> float:
        return METER.seconds() - self._started_on_cpu

    def remaining(self) -> float:
        return min(self._until_end(), self._until_end_of_turn())

    def for_checking(self) -> float:
        """The remaining time together with this query's part of the allowance."""
        return self.remaining() + self._share * ALLOWANCE

    def share(self, part: float, at_most: float = math.inf) -> float:
        """Return this part of the remaining seconds. What a phase does not use is passed on."""
        return max(0.0, min(part * self.remaining(), at_most))

    def counting(self, part: float, at_most: float = math.inf) -> Callable[[], float]:
        return countdown(self.share(part, at_most))

    @contextmanager
    def turn(self, seconds: float) -> Iterator[None]:
        """Limit the `remaining` time within a block."""
        outer = self._until_end_of_turn
        self._until_end_of_turn = countdown(min(seconds, outer()))
        try:
            yield
        finally:
            self._until_end_of_turn = outer
