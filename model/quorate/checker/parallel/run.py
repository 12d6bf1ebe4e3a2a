"""Answers many queries, in processes of this machine or on a Dask cluster."""

import os
import sys
from collections.abc import Callable, Generator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from quorate.checker.deciding.shared_answers import SharedAnswers
from quorate.checker.deciding.symmetry import Representatives
from quorate.checker.parallel.executor import Executor, GivenQueries, Source, Watch, Work
from quorate.checker.parallel.local import LocalProcesses, ThisProcess
from quorate.checker.query import Query, QueryKind
from quorate.checker.results import Result
from quorate.errors import InputError


def cores() -> int:
    """How many processors this process may use."""
    if sys.platform == "linux":
        return len(os.sched_getaffinity(0))
    return os.cpu_count() or 1


@dataclass(frozen=True)
class Limits:
    """Time and parallelism limits for a check.

    `seconds` is the timeout for each query, and `processes` is the number of local workers. If
    `scheduler` is the address of a Dask scheduler, its workers are used instead. Local workers
    keep invariants and traces in the folder `hints`, and check those before they search again. With
    `render`, they also draw the counterexamples whose models would be slow to build again. With
    `first_fix_within`, a search for fixes ends at its first fix, or after about that many queries.
    The kinds of queries in `borrowing` may reuse the invariants and cover traces of other systems.
    """

    seconds: float = 60.0
    processes: int = field(default_factory=cores)
    scheduler: str | None = None
    hints: Path | None = field(default=None, kw_only=True)
    render: bool = field(default=False, kw_only=True)
    first_fix_within: int | None = field(default=None, kw_only=True)
    borrowing: tuple[QueryKind, ...] = field(default=(), kw_only=True)

    @property
    def executor(self) -> Executor:
        """Return the local or Dask executor. Raises `InputError` if Dask is needed but missing."""
        if self.scheduler is not None:
            try:
                from quorate.checker.parallel import dask_workers  # noqa: PLC0415 - an extra
            except ImportError as error:
                raise InputError(
                    "using a scheduler requires Dask, which is not installed; install "
                    "quorate[distributed]"
                ) from error
            return dask_workers.Scheduler(self.scheduler)
        return LocalProcesses(
            self.processes, hints=self.hints, render=self.render, borrowing=self.borrowing
        )


class InProcessLimits(Limits):
    """Limits under which the calling process answers the queries itself."""

    @property
    def executor(self) -> Executor:
        return ThisProcess()


def run(
    queries: Sequence[Query],
    limits: Limits,
    *,
    certify: bool,
    source: Source | None = None,
    watch: Watch = lambda _: None,
    engines: Callable[[Sequence[str]], object] = lambda _: None,
    shared: SharedAnswers | None = None,
) -> Generator[Result]:
    """The results, as they arrive. Those about one system come in the order of the queries. If
    queries differ only in names, one of them is asked. Closing the generator stops the work.

    `watch` is called at least once a second with the queries that are being answered. On this
    machine, `engines` is called before it with those that work on the first query. `source`
    recreates the queries in processes that do not inherit them; without it, they are pickled.
    What is `shared` already is not asked again, and new answers are added there.

    Raises `ValueError` if queries cannot be sent to a process that needs them, and `InputError`
    if the scheduler cannot be reached or a model takes a term for a truth value.
    """
    representatives = Representatives.among(queries)
    asked = []
    for place in representatives.firsts:
        # A certificate needs a proof in the claim's own names.
        if shared and not certify and (known := shared.get(queries[place])):
            yield from representatives.answered(known)
        else:
            asked.append(place)
    work = Work(queries, asked, limits.seconds, certify, source or GivenQueries(queries))
    executor = limits.executor
    if isinstance(executor, LocalProcesses):
        executor = replace(executor, engines=engines)
    for result in executor.results(work, watch):
        if shared:
            shared.add(result)
        yield from representatives.answered(result)
