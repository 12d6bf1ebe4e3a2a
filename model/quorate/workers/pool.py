"""The worker pool: processes that take one task after another.

A solver may crash, or ignore its time limit. Then only the current task of its process is lost,
and another process continues with the remaining ones.
"""

from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass
from functools import cached_property, partial
from math import inf
from multiprocessing.process import BaseProcess
from time import monotonic, process_time
from typing import Any, Self

from quorate.errors import FatalInputError
from quorate.workers.processes import (
    Pipe,
    at_once,
    cpu_seconds,
    ended,
    heard,
    how_it_ended,
    received,
    start_method,
    started,
)
from quorate.workers.transfer import Decoder, Encoder, Objects, objects_in

GRACE = 1.0
"""Seconds that a process is given to notice that its time is up."""

START = 60.0
"""Seconds in which a process has to be ready for its first task; loading takes one."""

LIFETIME = 20.0
"""CPU seconds after which a process is given no further task, so that its caches do not pile up."""

TICK = 1.0
"""The longest time, in seconds, that a step waits."""


type Handler[Task, Message] = Callable[[Task, Callable[[Message], None]], None]
"""Does a task in a worker, and sends any number of messages through its second argument."""


@dataclass(frozen=True)
class NoResult:
    """Why a task was not finished, `seconds` after its last message. `timed_out` is true if its
    process was alive, and `begun` is false if that never became ready."""

    reason: str
    seconds: float = 0.0
    timed_out: bool = False
    begun: bool = True


class News:
    """A message about work in progress. It does not put off the time limit."""


class _Idle:
    """The message with which a worker asks for a task."""


@dataclass(frozen=True)
class _Setup:
    """The message that gives a worker the setup of a pool."""

    encoded: bytes


@dataclass
class _Worker[Task]:
    """A process and its task. The task is sent when the process `is_ready`."""

    process: BaseProcess
    pipe: Pipe
    encoder: Encoder | None
    """Encodes the setups of later pools; None if the worker is not to be kept for them."""
    task: Task
    heard_at: float
    is_taken_over: bool = False
    is_ready: bool = False
    cpu_when_heard: float = 0.0
    last_look: tuple[float, float] | None = None
    """The time, and the CPU seconds with descendants, when it was last found to be late."""


_KEPT = ContextVar[list[_Worker[Any]] | None]("kept workers", default=None)


@contextmanager
def keeping_workers() -> Iterator[None]:
    """Let each pool take over the idle workers of earlier ones, with all that they have cached.

    Leaving the outermost of these contexts ends the workers. A generator must not yield within it.
    """
    if _KEPT.get() is not None:
        yield
        return
    kept = list[_Worker[Any]]()
    token = _KEPT.set(kept)
    try:
        yield
    finally:
        _KEPT.reset(token)
        for worker in kept:
            ended(worker.process, worker.pipe)


class Pool[Task, Message]:
    """Up to `processes` workers, and the tasks that are `waiting` for one. Leaving the context ends
    all workers, except that `keeping_workers` keeps the idle ones.

    Each worker calls `setup` once to get its handler. It is pickled, except for a newly forked
    worker, which calls `forked_setup` instead if there is one. A worker is killed if it sends
    nothing for `seconds` and their `allowance`, unless it is still working and has had less CPU
    time than that. It goes on with the first task that is `related` to its last one, or else
    with the first of all.
    """

    def __init__(
        self,
        setup: Callable[[], Handler[Task, Message]],
        tasks: Iterable[Task],
        processes: int,
        seconds: float,
        related: Callable[[Task, Task], bool] = lambda _last, _next: True,
        *,
        forked_setup: Callable[[], Handler[Task, Message]] | None = None,
        allowance: float = 0.0,
    ) -> None:
        self.waiting = deque(tasks)
        self._related = related
        self._setup = setup
        self._forked_setup = forked_setup or setup
        self._size = at_once(processes)
        self._seconds = seconds
        self._patience = seconds + allowance + GRACE
        self._workers: list[_Worker[Task]] = []

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for worker in list(self._workers):
            self._stop(worker)

    @property
    def running(self) -> list[Task]:
        """The tasks that have a worker."""
        return [worker.task for worker in self._workers]

    def fill(self) -> None:
        """Starts workers for waiting tasks. If the operating system has no room for all of them,
        the pool shrinks. Raises `OSError` if there is no room for any."""
        while self.waiting and len(self._workers) < self._size:
            try:
                worker = self._taken_over(self.waiting[0]) or self._started(self.waiting[0])
            except OSError:
                if not self._workers:
                    raise
                self._size = len(self._workers)
                return
            self._workers.append(worker)
            self.waiting.popleft()

    def _started(self, task: Task) -> _Worker[Task]:
        method = start_method()
        if method.inherits:
            encoder = None if self._inherited is None else Encoder(self._inherited)
            process, pipe = started(method, _serve, self._forked_setup, self._inherited or {})
        else:
            encoder = Encoder({})
            process, pipe = started(method, _serve, _Setup(encoder.encode(self._setup)), {})
        return _Worker(process, pipe, encoder, task, monotonic())

    @cached_property
    def _inherited(self) -> Objects | None:
        """What a forked worker need never be sent; None if such a worker is not to be kept."""
        # A setup with closures or solver terms cannot be pickled, which fails in several ways.
        with suppress(Exception):
            return None if _KEPT.get() is None else objects_in(self._setup)
        return None

    def _taken_over(self, task: Task) -> _Worker[Task] | None:
        if not (kept := _KEPT.get()):
            return None
        # The worker stays in the list meanwhile, so that an interrupt ends it.
        process, pipe, encoder = kept[-1].process, kept[-1].pipe, kept[-1].encoder
        assert encoder is not None
        try:
            pipe.send(_Setup(encoder.encode(self._setup)))
        except Exception:
            # The worker has died, or only a fork can pass on this setup.
            ended(process, pipe)
            kept.pop()
            return None
        kept.pop()
        return _Worker(process, pipe, encoder, task, monotonic(), is_taken_over=True)

    def step(self) -> Iterator[tuple[Task, Message | NoResult]]:
        """The messages that arrive within a tick, each with its task. A `NoResult` is the last
        message about a task. Raises the `FatalInputError` of a handler."""
        deadline = min(map(self._deadline, self._workers))
        timeout = min(TICK, max(0.0, deadline - monotonic()))
        ready = heard([(worker.process, worker.pipe) for worker in self._workers], timeout)
        for worker in list(self._workers):
            if worker.pipe in ready:
                yield from self._receive(worker)
            elif self._is_overdue(worker) and not worker.pipe.poll():
                reason = (
                    f"timed out after {self._seconds:g} seconds"
                    if worker.is_ready
                    else f"the worker process was not ready within {START:g} seconds"
                )
                yield worker.task, self._lose(worker, reason, timed_out=True)

    def _deadline(self, worker: _Worker[Task]) -> float:
        if worker.last_look:
            return worker.last_look[0] + TICK
        return worker.heard_at + (self._patience if worker.is_ready else START)

    def _is_overdue(self, worker: _Worker[Task]) -> bool:
        """The engines that a worker has started are its own to limit."""
        if monotonic() < self._deadline(worker):
            return False
        pid = worker.process.pid or 0
        used = cpu_seconds(pid, with_descendants=False) - worker.cpu_when_heard
        total, before = cpu_seconds(pid, with_descendants=True), worker.last_look
        worker.last_look = monotonic(), total
        is_asleep = before is not None and before[1] == total
        return not worker.is_ready or used >= self._patience or is_asleep

    def _receive(self, worker: _Worker[Task]) -> Iterator[tuple[Task, Message | NoResult]]:
        try:
            message = received(worker.process, worker.pipe)
        except Exception:
            if worker.is_taken_over and not worker.is_ready:
                # The task is not to blame, and a new worker may be able to do it.
                self._stop(worker)
                self.waiting.appendleft(worker.task)
                return
            # The process has ended, perhaps in the middle of a message, or sends garbage.
            reason = f"the worker process {how_it_ended(worker.process, GRACE)}"
            yield worker.task, self._lose(worker, reason, timed_out=False)
            return
        if isinstance(message, FatalInputError):
            raise message
        if isinstance(message, _Idle):
            self._assign(worker)
        else:
            yield worker.task, message
        if not isinstance(message, News):
            worker.heard_at, worker.last_look = monotonic(), None
            worker.cpu_when_heard = cpu_seconds(worker.process.pid or 0, with_descendants=False)

    def _assign(self, worker: _Worker[Task]) -> None:
        """Workers are reused, since similar systems share most of their terms and obligations."""
        if worker.is_ready:
            if worker.cpu_when_heard >= LIFETIME:
                self._stop(worker)
                return
            if not self.waiting:
                self._release(worker)
                return
            related = (n for n, task in enumerate(self.waiting) if self._related(worker.task, task))
            index = next(related, 0)
            worker.task = self.waiting[index]
            del self.waiting[index]
        worker.is_ready = True
        # If the process has ended, the next step notices it.
        with suppress(OSError):
            worker.pipe.send(worker.task)

    def _release(self, worker: _Worker[Task]) -> None:
        kept = _KEPT.get()
        if kept is None or worker.encoder is None:
            self._stop(worker)
        else:
            kept.append(worker)
            self._workers.remove(worker)

    def _lose(self, worker: _Worker[Task], reason: str, *, timed_out: bool) -> NoResult:
        seconds = monotonic() - worker.heard_at
        self._stop(worker)
        return NoResult(reason, seconds, timed_out, worker.is_ready)

    def _stop(self, worker: _Worker[Task]) -> None:
        ended(worker.process, worker.pipe)
        self._workers.remove(worker)


def _serve(
    pipe: Pipe, /, setup: Callable[[], Handler[Any, Any]] | _Setup, inherited: Objects
) -> None:
    """Does tasks until the other end closes the pipe. Runs in a worker."""
    _KEPT.set(None)  # The workers that a fork finds there belong to its parent.
    decoder = Decoder(inherited)
    handle = decoder.decode(setup.encoded)() if isinstance(setup, _Setup) else setup()
    while True:
        pipe.send(_Idle())
        try:
            if isinstance(message := pipe.recv(), _Setup):
                handle = decoder.decode(message.encoded)()
            else:
                handle(message, pipe.send)
        except FatalInputError as error:
            pipe.send(error)
            return


def map_unordered[Task, Message](
    function: Callable[[Task], Message],
    tasks: Sequence[Task],
    processes: int,
    seconds: float = inf,
) -> Iterator[tuple[int, Message | NoResult]]:
    """The index of each task with the result of `function` for it, as they arrive. Each may take
    `seconds`. The function must be one of a module, so that it can be pickled. Raises `OSError` if
    no process can be started, and the `FatalInputError` of a task."""
    unfinished = set(range(len(tasks)))
    with Pool(partial(_caller, function), enumerate(tasks), processes, seconds) as pool:
        while pool.waiting or pool.running:
            pool.fill()
            for (index, _), result in pool.step():
                # A process may die after it has sent its result.
                if index in unfinished:
                    unfinished.remove(index)
                    yield index, result


def map_within[Task, Message](
    function: Callable[[Task], Message],
    tasks: Sequence[Task],
    processes: int,
    seconds: float,
    total_seconds: float,
) -> dict[Task, Message | NoResult]:
    """The results of the tasks that end before all have used this CPU time, in the given order."""
    results: dict[int, Message | NoResult] = {}
    for index, timed in map_unordered(partial(_timed, function), tasks, processes, seconds):
        results[index], used = (timed, timed.seconds) if isinstance(timed, NoResult) else timed
        total_seconds -= min(used, seconds)
        if total_seconds < 0:
            break
    return {tasks[index]: results[index] for index in sorted(results)}


def _timed[Task, Message](function: Callable[[Task], Message], task: Task) -> tuple[Message, float]:
    start = process_time()
    return function(task), process_time() - start


def _caller[Task, Message](
    function: Callable[[Task], Message],
) -> Handler[tuple[int, Task], Message | NoResult]:
    def call(task: tuple[int, Task], send: Callable[[Message | NoResult], None]) -> None:
        result: Message | NoResult
        try:
            result = function(task[1])
        except FatalInputError:
            raise
        except Exception as error:
            result = NoResult(f"the worker process failed: {error!r}")
        send(result)

    return call
