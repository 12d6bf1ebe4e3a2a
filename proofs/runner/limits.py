"""Keeps a run with a broken rule about as short as a run that passes.

A broken rule also breaks the lemmas of many properties that still hold, and the engines would
search for minutes for each of them.
"""

from collections.abc import Callable, Iterator
from contextlib import closing
from dataclasses import dataclass, field, replace

from proofs.runner.quick import family_of
from quorate.checker.parallel.executor import Watch, Work
from quorate.checker.parallel.local import LocalProcesses
from quorate.checker.parallel.run import Limits
from quorate.checker.results import MORE_TIME, Result
from quorate.system import Unknown

SHORT = 3.0
"""The CPU seconds for each further query about a family that has had an unexpected result."""

GIVEN_UP = "its time limit was short, because its lemmas may no longer hold after a failure"


@dataclass
class Schedule:
    """Decides which queries to ask next, and how long each may take.

    A query first gets `usual_seconds`. After an unexpected result, the rest of its family gets
    `SHORT`. At the end, undecided queries get the full limit, unless their family has `failed`.
    `announce` is called with each unexpected result as soon as it is final.
    """

    usual_seconds: float
    announce: Callable[[Result], object]
    failed: set[str] = field(default_factory=set)

    def results(self, work: Work, ask: Callable[[Work], Iterator[Result]]) -> Iterator[Result]:
        places = {work.queries[place]: place for place in work.asked}
        waiting, postponed = dict(places), dict[int, Result]()
        suspected = set(self.failed)
        while waiting:
            hurried = [n for query, n in waiting.items() if family_of(query.claim) in suspected]
            seconds = SHORT if hurried else self.usual_seconds
            part = replace(work, asked=hurried or [*waiting.values()], seconds=seconds)
            with closing(ask(part)) as results:
                for result in results:
                    place = waiting.pop(result.query)
                    if _is_open(result) and seconds < work.seconds:
                        postponed[place] = result
                    else:
                        yield self._final(result)
                    if not (result.as_expected or hurried):
                        suspected.add(family_of(result.claim))
                        break  # This ends the workers, which may be stuck on the same family.
        while postponed:
            for place in [n for n, result in postponed.items() if self._has_failed(result)]:
                yield self._final(_given_up(postponed.pop(place)))
            with closing(ask(replace(work, asked=[*postponed]))) as results:
                for result in results:
                    del postponed[places[result.query]]
                    yield self._final(result)
                    if self._has_failed(result):
                        break

    def _has_failed(self, result: Result) -> bool:
        return family_of(result.claim) in self.failed

    def _final(self, result: Result) -> Result:
        if not result.as_expected:
            self.announce(result)
            if not result.is_undecided:
                self.failed.add(family_of(result.claim))
        return result


def _is_open(result: Result) -> bool:
    return result.is_undecided and not result.as_expected


def _given_up(result: Result) -> Result:
    reason = f"{result.reason.removesuffix(f'; {MORE_TIME}')}; {GIVEN_UP}"
    return replace(result, answer=Unknown(reason, result.answer.engine))


@dataclass(frozen=True)
class _ScheduledProcesses(LocalProcesses):
    schedule: Schedule = field(kw_only=True)

    def results(self, work: Work, watch: Watch) -> Iterator[Result]:
        return self.schedule.results(work, lambda part: LocalProcesses.results(self, part, watch))


@dataclass(frozen=True)
class ScheduledLimits(Limits):
    """Limits under which a `Schedule` hands out the queries."""

    schedule: Schedule = field(kw_only=True)

    @property
    def executor(self) -> LocalProcesses:
        return _ScheduledProcesses(
            self.processes, hints=self.hints, render=self.render, schedule=self.schedule
        )
