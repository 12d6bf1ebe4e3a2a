"""Runs engines side by side, each in a process of its own, within limits of time and memory.

The workers of a pool may have no children of `multiprocessing`, so each engine gets a new Python
and the query as data, on every platform. The process ends when its standard input closes, which
also happens if the process that started it is killed.
"""

import contextlib
import logging
import os
import pickle
import queue
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Generator, Mapping, Sequence
from contextvars import ContextVar
from dataclasses import replace
from typing import Any

import psutil

from quorate.engines.contract import Remaining, Searcher
from quorate.system import Always, Lemma, Proved, System, Unknown, Verdict
from quorate.system.cpu_time import METER
from quorate.workers.processes import cpu_seconds, tree_of
lazy from quorate.system.serialization import (
    lemmas_data,
    lemmas_of,
    property_data,
    property_of,
    system_data,
    system_of,
)

LOG = logging.getLogger("quorate.engines")

RUNNING: ContextVar[Callable[[Sequence[str]], object]] = ContextVar("running")
"""Is told which engines run, for the progress line."""

_PROGRAM = f"""
import pickle, sys
sys.path[:] = pickle.load(sys.stdin.buffer)
from {__name__} import serve
serve()
"""

_TICK = 0.2
"""Seconds between two looks at the clock."""

_USAGE_TICK = 1.0
"""Seconds between two looks at what is used. Each reads the list of all processes."""

_SHARE = 0.9
"""Of the time, engines are told this share, so that they can still say how far they got."""


def announce(*engines: str) -> None:
    RUNNING.get(lambda _: None)(engines)


def race(  # noqa: PLR0917 - whom, and what every searcher is given
    engines: Mapping[str, Searcher],
    system: System,
    claim: Always,
    depth_bound: int,
    remaining_seconds: Remaining,
    known: Sequence[Lemma],
    *,
    megabytes: int,
) -> Generator[Verdict]:
    """The answer of each engine, as it arrives and not checked yet. It is Unknown for one that
    crashes, uses more than `megabytes`, or is late. Closing the generator ends all processes. The
    engines must be functions of a module, so that they can be pickled."""
    if not engines or remaining_seconds() <= 0:
        return
    data = system_data(replace(system, lemmas=())), property_data(claim), lemmas_data(known)
    # The engines share the time, and one that ends leaves its rest to the others.
    seconds = remaining_seconds()
    answers = queue.SimpleQueue[tuple[str, bytes]]()
    running: dict[str, _Process] = {}
    started: dict[str, _Process] = {}
    try:
        for name, engine in engines.items():
            task = pickle.dumps(
                (name, engine, data, system.symmetries, depth_bound, _SHARE * seconds)
            )
            try:
                running[name] = started[name] = _Process(name, task, answers)
            except OSError as error:
                yield Unknown(f"no process could be started for {name}: {error.strerror}", name)
        LOG.info("%s: started %s", claim.name, ", ".join(running))
        announce(*running)
        measured = time.monotonic()
        while running and remaining_seconds() > 0:
            if time.monotonic() > measured + min(_USAGE_TICK, seconds / len(engines) / 10):
                spent = sum(process.cpu for name, process in started.items() if name not in running)
                allowed = (seconds - spent) / len(running)
                for name in [*running]:
                    if reason := running[name].exceeded(allowed, megabytes):
                        running.pop(name).end()
                        yield Unknown(f"{name} {reason}", name)
                measured = time.monotonic()
            try:
                name, answer = answers.get(timeout=_TICK)
            except queue.Empty:
                continue
            if name in running:
                running.pop(name).end()
                announce(*running)
                verdict = _verdict(name, answer, system, known)
                LOG.info("%s: %s answered %s", claim.name, name, type(verdict).__name__)
                yield verdict
        for name in running:
            yield Unknown(f"{name} timed out", name)
    finally:
        for process in running.values():
            process.end()
        METER.charge(sum(process.cpu for process in started.values()))


def _verdict(name: str, answer: bytes, system: System, known: Sequence[Lemma]) -> Verdict:
    try:
        loaded: tuple[Verdict, Any] = pickle.loads(answer)
    except EOFError, pickle.UnpicklingError:
        return Unknown(f"{name} crashed", name)
    verdict, found = loaded
    if not isinstance(verdict, Proved):
        return verdict
    try:
        lemmas = (known[x] if isinstance(x, int) else lemmas_of([x], system)[0] for x in found)
        return replace(verdict, invariant=tuple(lemmas))
    except ValueError as error:
        return Unknown(f"the invariant of {name} cannot be read: {error}", name)


class _Process:
    """A process with one task, a folder for its files, and a thread that waits for its answer."""

    def __init__(self, name: str, task: bytes, answers: queue.SimpleQueue[tuple[str, bytes]]):
        self._folder = tempfile.mkdtemp(prefix="quorate-")
        try:
            self._process = subprocess.Popen(
                [sys.executable, "-P", "-c", _PROGRAM, self._folder],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=None if os.environ.get("QUORATE_TRACEBACK") else subprocess.DEVNULL,
            )
        except OSError:
            os.rmdir(self._folder)
            raise
        self._thread = threading.Thread(
            target=lambda: answers.put((name, self._exchange(task))), daemon=True
        )
        self._thread.start()
        self._looked_at, self.cpu, self._asleep = time.monotonic(), 0.0, 0.0

    def _exchange(self, task: bytes) -> bytes:
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        with contextlib.suppress(OSError):
            self._process.stdin.write(pickle.dumps(sys.path) + task)
            self._process.stdin.flush()
        return self._process.stdout.read()

    def exceeded(self, seconds: float, megabytes: int) -> str:
        """The limit that it is past, in words. Sleep counts, but not waiting for a core."""
        now, cpu = time.monotonic(), cpu_seconds(self._process.pid, with_descendants=True)
        if cpu == self.cpu:
            self._asleep += now - self._looked_at
        self._looked_at, self.cpu = now, cpu
        if self._megabytes() > megabytes:
            return f"needed more than {megabytes} MB of memory"
        return "timed out" if cpu + self._asleep > seconds else ""

    def _megabytes(self) -> float:
        """The memory of the process and of the programs that it has started."""
        try:
            return float(sum(x.memory_info().rss for x in tree_of(self._process.pid)) / 2**20)
        except psutil.Error:
            return 0.0

    def end(self) -> None:
        self.cpu = max(self.cpu, cpu_seconds(self._process.pid, with_descendants=True))
        _kill(tree_of(self._process.pid))
        self._thread.join()
        with contextlib.suppress(OSError):
            self._process.communicate()
        shutil.rmtree(self._folder, ignore_errors=True)


def _kill(processes: Sequence[Any]) -> None:
    for process in processes:
        with contextlib.suppress(psutil.Error):
            process.kill()


def serve() -> None:
    """Answers one task, in the process of an engine."""
    tempfile.tempdir = folder = sys.argv[1]
    # What an engine prints must not get into the answer.
    pipe = os.fdopen(os.dup(1), "wb")
    os.dup2(os.open(os.devnull, os.O_WRONLY), 1)
    name, engine, data, symmetries, depth_bound, seconds = pickle.load(sys.stdin.buffer)
    system = replace(system_of(data[0]), symmetries=symmetries)
    claim, known = property_of(data[1], system), lemmas_of(data[2], system)
    # On Windows, loading a library blocks while another thread reads from the standard input.
    parent = os.dup(0)
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    threading.Thread(target=_end_with_input, args=(parent, folder), daemon=True).start()
    found: list[object] = []
    try:
        verdict = engine(system, claim, depth_bound, lambda: seconds - time.process_time(), known)
        if isinstance(verdict, Proved):
            places = {id(lemma): place for place, lemma in enumerate(known)}
            found = [
                places[id(x)] if id(x) in places else lemmas_data([x])[0] for x in verdict.invariant
            ]
            verdict = replace(verdict, invariant=())
    except Exception as error:
        verdict = Unknown(f"{name} failed: {error!r}", name)
    with contextlib.suppress(OSError), pipe:
        pipe.write(pickle.dumps((verdict, found)))
    _end(folder)


def _end_with_input(parent: int, folder: str) -> None:
    """The solvers let other threads run while they work."""
    os.read(parent, 1)
    _kill(tree_of(os.getpid())[1:])
    _end(folder)


def _end(folder: str) -> None:
    shutil.rmtree(folder, ignore_errors=True)
    os._exit(0)
