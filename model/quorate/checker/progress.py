"""The line that tells a waiting user how far the work has come."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from time import monotonic

from quorate.checker.query import Query
from quorate.text import escaped

PATIENCE = 1.0
"""Seconds before any progress is reported."""


@dataclass
class Progress:
    """Gives `show` a line about the work whenever there is news, and an empty one after it. There
    is no thread for this: whoever waits for workers calls `waiting` at least once a second."""

    show: Callable[[str], object] = lambda _: None
    unit: str = "queries"
    total: int = 0
    done: int = 0
    started: float = field(default_factory=monotonic)
    engines: Sequence[str] = ()
    _work: str = field(default="", init=False, repr=False)
    _failure: str = field(default="", init=False, repr=False)

    def refuted(self, query: Query) -> None:
        """Name the first failure at once, and in each later line."""
        if not self._failure:
            self._failure = f"{escaped(query.claim.name)} is REFUTED; "
            self.waiting(())

    def running(self, engines: Sequence[str]) -> None:
        """Records the engines that work on the first query of the next `waiting` call."""
        self.engines = engines

    def waiting(self, queries: Sequence[Query]) -> None:
        seconds = monotonic() - self.started
        if seconds >= PATIENCE:
            first = escaped(queries[0].claim.title) if queries else "the end"
            first += f" ({', '.join(self.engines)})" if queries and self.engines else ""
            more = f" and {len(queries) - 1} more" if len(queries) > 1 else ""
            count = f"{self.done} of {self.total} {self.unit}"
            label = f"{self._work}: " if self._work else ""
            self.show(f"{self._failure}{label}{count}, {seconds:.0f} s, waiting for {first}{more}")

    @contextmanager
    def doing(self, work: str = "") -> Iterator[None]:
        """Labels the lines until the block ends. Without `work`, an outer label stays."""
        outer = self._work
        self._work = work or outer
        self.show(self._work)
        try:
            yield
        finally:
            self._work = outer
            self.show(outer)
