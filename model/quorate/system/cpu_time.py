"""Limits on CPU time, so that a busy machine gives the verdicts of an idle one."""

import os
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from typing import Any

import z3

_TICK = 0.02
"""Seconds between two looks at the checks that run."""


class _Meter:
    """The CPU seconds that count towards the limits of this process."""

    def __init__(self) -> None:
        self._correction = 0.0

    def seconds(self) -> float:
        return time.process_time() + self._correction

    def charge(self, seconds: float) -> None:
        """Add the CPU time of another process that has worked for this one."""
        self._correction += seconds

    @contextmanager
    def refunding(self) -> Iterator[None]:
        """Give the time of a block back when it ends."""
        before = self.seconds()
        try:
            yield
        finally:
            self._correction -= self.seconds() - before


METER = _Meter()


def countdown(seconds: float) -> Callable[[], float]:
    """Gives what this process has left of so many CPU seconds."""
    until = METER.seconds() + seconds
    return lambda: until - METER.seconds()


class _Watcher:
    """A thread that interrupts all checks that are late. Most take less time than starting a
    thread, so it stays for as long as they follow each other."""

    def __init__(self) -> None:
        self.reset()

    def reset(self) -> None:
        self._lock = threading.Lock()
        self._checks: dict[Any, Callable[[], float]] = {}
        self._interrupted = set[Any]()
        self._is_running = self._was_used = False

    def add(self, context: Any, seconds: float) -> None:
        with self._lock:
            self._checks[context], self._was_used = countdown(seconds), True
            if not self._is_running:
                threading.Thread(target=self._watch, daemon=True).start()
                self._is_running = True

    def remove(self, context: Any) -> bool:
        """Stop watching the context, and return whether it was interrupted."""
        with self._lock:
            del self._checks[context]
            was_interrupted = context in self._interrupted
            self._interrupted.discard(context)
            return was_interrupted

    def _watch(self) -> None:
        while True:
            time.sleep(_TICK)
            with self._lock:
                if not (self._checks or self._was_used):
                    self._is_running = False
                    return
                self._was_used = False
                self._interrupt_late()

    def _interrupt_late(self) -> None:
        """Interrupts the contexts that are out of time. This is a separate method so that this
        thread holds no context afterwards: only the thread that uses a context may free it."""
        for context, remaining in self._checks.items():
            if remaining() <= 0:
                self._interrupted.add(context)
                # z3 forgets an interrupt as a check starts, and `Solver.interrupt` works only once.
                with suppress(z3.Z3Exception):
                    context.interrupt()


_WATCHER = _Watcher()
if sys.platform != "win32":
    os.register_at_fork(after_in_child=_WATCHER.reset)


def limited(context: Any, seconds: float, operation: Callable[[], Any]) -> Any:
    """Run a z3 operation, and return None if it is interrupted after so many CPU seconds.

    z3's own timeouts count wall time. A result that arrives despite an interrupt is discarded,
    because z3 may have left its model or core incomplete.
    """
    _WATCHER.add(context, seconds)
    try:
        outcome = operation()
    except z3.Z3Exception as error:
        outcome = error
    finally:
        if _WATCHER.remove(context):
            outcome = None
            # A late interrupt cancels every operation on the context until another check starts.
            z3.SimpleSolver(context).check()
    if isinstance(outcome, z3.Z3Exception):
        raise outcome
    return outcome


def solved(solver: Any, seconds: float, *assumed: Any) -> Any:
    """z3's answer, which is unknown after so many CPU seconds."""
    answer = limited(solver.ctx, seconds, partial(solver.check, *assumed))
    return z3.unknown if answer is None else answer
