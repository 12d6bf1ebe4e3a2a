"""Limits on CPU time, so that a busy machine gives the verdicts of an idle one."""

import threading
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import z3

_SHORTEST_WAIT = 0.005


def countdown(seconds: float) -> Callable[[], float]:
    """Gives what this process has left of so many CPU seconds."""
    until = time.process_time() + seconds
    return lambda: until - time.process_time()


def solved(solver: Any, seconds: float, *assumed: Any) -> Any:
    """z3's answer, which is unknown after so many CPU seconds. Its own timeout counts wall time."""
    remaining, done = countdown(seconds), threading.Event()

    def watch() -> None:
        while not done.wait(min(max(_SHORTEST_WAIT, remaining()), threading.TIMEOUT_MAX)):
            if remaining() <= 0:
                # The error of a context belongs to the thread that checks.
                with suppress(z3.Z3Exception):
                    solver.interrupt()

    watcher = threading.Thread(target=watch, daemon=True)
    watcher.start()
    try:
        return solver.check(*assumed)
    finally:
        done.set()
        watcher.join()
