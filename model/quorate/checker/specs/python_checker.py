"""Decides the claims of a spec of one size, by an explicit search and by random walks."""

import time
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass

import psutil

from quorate.checker.specs.model import sliced
from quorate.checker.specs.python_model import PythonModel, why_unbounded
from quorate.errors import EvidenceError, InputError
from quorate.spec.debugger import NO_ERRORS
from quorate.spec.history import HISTORY, History
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecError
from quorate.spec.language import LIVENESS, OrderedSort
from quorate.spec.network import Network
from quorate.spec.order import OrderError, order_doubt
from quorate.spec.processes import LOCALS, PC
from quorate.system import Refuted, Unknown
from quorate.system.cpu_time import countdown
from quorate.text import enumerated
from quorate.workers.race import announce
lazy from quorate.checker.specs.short_timers import stretched, with_short_timers
lazy from quorate.checker.specs.walking import TOO_DEEP, Walker, keeps_growing
lazy from quorate.engines.spec_search.calls import NETWORK
lazy from quorate.engines.spec_search.search import ENGINE, Found, Search
lazy from quorate.spec.history_summaries import reader_of_history

MOST_MEGABYTES = 4000
BEFORE_COMPILING = 3000
"""The runs of a spec's methods after which its slice is worth compiling and testing."""
_STATES_PER_RUN = 3
_BEFORE_GUESSING = 25_000
"""The calls after which a search is interrupted for one that assumes symmetry."""
_FEW_WALKS, _WALKING_IF_ENDLESS = 100, 1.0
WALKING_SHARE = 1 / 4
"""The last part of the time limit, which the walks get if the search cannot finish."""
_EARLY_SHARE, _TURNS = 1 / 14, 12
"""Before that, the walks get this share of each turn. A quick search ends within the first turn."""


@dataclass(frozen=True)
class Exhausted:
    """The result of a complete search that found no wanted run. The search has seen all `states`,
    or with `symmetry` one of each set of states that differ only in names."""

    states: int
    symmetry: bool
    relies_on_compiler: bool = False


class PythonChecker:
    """One search for all the `wanted` of a model. Once one of the `decisive` is refuted, the user
    should not wait long for the others.

    If `confirm_slice` is given, a long search starts again with what the spec's slice shows. That
    search is complete only if the slice is then confirmed to agree with CPython.
    """

    def __init__(
        self,
        model: PythonModel,
        wanted: Sequence[str],
        decisive: Collection[str],
        confirm_slice: Callable[[], bool] | None = None,
    ) -> None:
        self.model, self._wanted, self._decisive = model, wanted, decisive
        self.assumed = model
        """The model with all that the current search takes on the compiler's word."""
        self._confirm_slice = confirm_slice
        self._search: Search | None = None
        self._refusal = self._why_stopped = ""
        self._most_work: int | None = None
        self._megabytes = 0
        self._guessed: dict[str, Found] = {}
        self._limit_with_walks, self._until_walks = 0.0, countdown(0)
        self._walker: Walker | None = None
        self._may_compile = confirm_slice is not None
        self._has_counterexample = False

    def uncompiled(self) -> PythonChecker:
        """Return a new search that treats the spec as plain Python, and also looks for errors."""
        wanted = [*dict.fromkeys((*self._wanted, NO_ERRORS))]
        return PythonChecker(PythonModel(self.model.source), wanted, self._decisive)

    def search(
        self,
        remaining_seconds: Callable[[], float],
        most_calls: int | None = None,
        *,
        walks: bool = False,
    ) -> None:
        """Goes on from where it has stopped. With `most_calls`, it stops after so many calls of
        Python on any machine, as `Search.work` counts them. With `walks`, random walks get a part
        of the time."""
        if self._refusal or (most_calls is not None and self.model.ways_to_start > most_calls):
            return
        self._limit_with_walks = remaining_seconds() if walks else 0.0
        self._until_walks = countdown(self._limit_with_walks / _TURNS)
        try:
            if self._search is None:
                self.model.refuse_unlisted()
                self._begin(self.model)
            self._continue(remaining_seconds, most_calls)
            if self._is_time_to_compile():
                self._compile()
                self._continue(remaining_seconds, most_calls)
            if self._has_relied_on_wrong_slice():
                self._begin(self.model)
                self._continue(remaining_seconds, most_calls)
        except InputError as error:
            self._refusal = f"{error.place.relative()}: {error.reason}"
        except SpecError as error:
            self._refusal = str(error)
        except RecursionError:
            self._refusal = TOO_DEEP
        if walks:
            self.walk(remaining_seconds)

    def _begin(self, assumed: PythonModel) -> None:
        self.assumed = assumed
        self._search = Search(
            assumed.instance,
            self._wanted,
            is_compiled=assumed.is_compiled,
            is_symmetric=assumed.is_symmetric,
            order_free=assumed.order_free,
        )

    def _continue(self, remaining_seconds: Callable[[], float], most_calls: int | None) -> None:
        assert self._search is not None
        if most_calls is None and self._may_guess_symmetry:
            self._run(self._search, remaining_seconds, _BEFORE_GUESSING)
            if self._is_time_to_compile():
                return
            self._guess_symmetry(self._search, remaining_seconds)
        self._run(self._search, remaining_seconds, most_calls)

    def _is_time_to_compile(self) -> bool:
        search = self._search
        if search is None or not self._may_compile or search.is_complete:
            return False
        # Where the cache supplies most states, neither shortcut would pay for starting again.
        calls_dominate = len(search.states) < _STATES_PER_RUN * search.runs
        return search.runs > BEFORE_COMPILING and calls_dominate and not self.has_failure()

    def _compile(self) -> None:
        self._may_compile = False
        with suppress(InputError, RecursionError):  # The plain search needs no slice.
            if (slice_ := sliced(self.model.source, ())) and slice_.order_free:
                self._begin(self.model.relying_on(slice_))

    def _has_relied_on_wrong_slice(self) -> bool:
        assert self._search is not None
        if self.assumed is self.model or not self._search.is_complete:
            return False
        assert self._confirm_slice is not None
        return not self._confirm_slice()

    def walk(self, remaining_seconds: Callable[[], float]) -> None:
        """Take random walks if the search has neither finished nor found a failure."""
        if wanted := self._left_for_walks():
            if self._walker is None:
                self._walker = Walker(self.assumed, wanted)
            self._walker.walk(
                wanted,
                lambda: remaining_seconds() > 0 and not self.has_failure(),
                remaining_seconds(),
            )

    def walk_briefly(self, remaining_seconds: Callable[[], float]) -> None:
        def count() -> int:
            return self._walker.count if self._walker else 0

        self.walk(lambda: remaining_seconds() if count() < _FEW_WALKS else 0)

    def seems_endless(self, remaining_seconds: Callable[[], float]) -> bool:
        """Whether the search is unfinished, and a list or an int keeps growing in random walks."""
        if not (self._left_for_walks() and keeps_growing(self.model.instance)):
            return False
        # The search may never resume, so walks look for the deeper failures and situations.
        self.walk_briefly(countdown(min(_WALKING_IF_ENDLESS, remaining_seconds())))
        return not self.has_failure()

    def guess_briefly(self, remaining_seconds: Callable[[], float], most_calls: int) -> None:
        """Follow an unfinished search with one that assumes symmetry, and so gets deeper."""
        if self._may_guess_symmetry and (wanted := self._left_for_walks()):
            self._guessed |= self._guess(self.model, wanted, remaining_seconds, most_calls)

    def guess_with_short_timers(
        self, remaining_seconds: Callable[[], float], most_calls: int
    ) -> None:
        """Follow an unfinished search with ones in which the timers expire after a few ticks."""
        for short in with_short_timers(self.model):
            if wanted := [name for name in self._left_for_walks() if name in self._decisive]:
                # The spec may refuse the short timers, or depend on the order of a set with them.
                with suppress(InputError, SpecError, EvidenceError):
                    guess = self._guess(short, wanted, remaining_seconds, most_calls)
                    for name, found in guess.items():
                        if real := stretched(self.model, short, found, name, remaining_seconds):
                            self._guessed[name] = real

    @property
    def has_searched(self) -> bool:
        return self._search is not None and self._search.done > 0 and not self._refusal

    @property
    def has_run_out(self) -> bool:
        """Whether only a limit of time or memory, or the ints tried, stopped the search."""
        if self._search is None or self._refusal or self.has_failure():
            return False
        lacks_ints = self._search.at_edge or self.model.instance.sampled_for(None)
        return bool(lacks_ints or self.model.example or self._left_for_walks())

    def _left_for_walks(self) -> list[str]:
        """Return the undecided names that a finite trace can show."""
        search, walker = self._search, self._walker
        if search is None or search.is_complete or self._refusal or self.has_failure():
            return []
        if walker and walker.refusal:
            return []
        liveness = {method.name for method in self.model.instance.with_role(*LIVENESS)}
        return [name for name in self._wanted if name not in liveness and not self._found(name)]

    def _walk_if_due(self) -> None:
        if (turn := self._limit_with_walks / _TURNS) and self._until_walks() <= 0:
            self._until_walks = countdown(turn)
            if self._walker and self._walker.found.keys() & self._decisive:
                self._most_work = 0  # The search has had one turn to find a shorter trace.
            self.walk(countdown(_EARLY_SHARE * turn))

    def _found(self, name: str) -> Found | None:
        """Return a trace for this name, preferably the search's, which is the shortest."""
        search, walker = self._search, self._walker
        traces = (search.found if search else {}, self._guessed, walker.found if walker else {})
        return next((own[name] for own in traces if name in own), None)

    def has_failure(self) -> bool:
        return any(map(self._found, self._decisive))

    def has_counterexample(self) -> bool:
        """Whether the trace of a failure has been replayed."""
        verdicts = (self.verdict(name) for name in self._decisive if self._found(name))
        self._has_counterexample = self._has_counterexample or any(
            isinstance(verdict, Refuted) for verdict in verdicts
        )
        return self._has_counterexample

    def finished(self, name: str) -> Search | None:
        """Return the search if it has covered every state without refuting this property."""
        is_partial = self._refusal or self.model.example or name not in self._wanted
        search = None if is_partial else self._search
        return search if search and search.rules_out(name) else None

    @property
    def is_blocked(self) -> bool | None:
        """Whether the network's capacity blocks a step, or None if the search cannot tell yet."""
        search = self._search
        if search is None or self._refusal:
            return None
        if search.at_capacity:
            return True
        # A symbolic proof also covers the ints that the search does not try.
        is_partial = self.model.example or (self.model.is_compiled and self.model.tried)
        return False if search.is_complete and not is_partial else None

    @property
    def _has_alike(self) -> bool:
        """Whether a sort has enough interchangeable members for symmetry to pay."""
        sorts = self.model.instance.members.items()
        return any(len(own) > 2 and not issubclass(sort, OrderedSort) for sort, own in sorts)

    @property
    def _may_guess_symmetry(self) -> bool:
        return self._has_alike and not (self.model.is_compiled or self.assumed.is_symmetric)

    def _guess_symmetry(self, search: Search, remaining_seconds: Callable[[], float]) -> None:
        """Searches for a failure on the assumption that members are symmetric. Nothing shows that a
        spec that is not compiled treats members alike. A search that assumes it proves nothing, but
        gets to a deep failure sooner, and runs are replayed."""
        responses = {method.name for method in self.model.instance.with_role(*LIVENESS)}
        wanted = [name for name in self._decisive if name not in responses]
        if search.is_complete or not wanted or self.has_failure():
            return
        kept = remaining_seconds() / 3
        self._guessed |= self._guess(self.model, wanted, lambda: remaining_seconds() - kept, None)
        if self.has_failure():
            self._most_work = 0  # The slower search would hardly find a shorter trace.

    def _guess(
        self,
        model: PythonModel,
        wanted: Sequence[str],
        remaining_seconds: Callable[[], float],
        most_calls: int | None,
    ) -> Mapping[str, Found]:
        guess = Search(model.instance, wanted, is_compiled=True, is_symmetric=self._has_alike)
        with suppress(InputError, SpecError, LookupError, RecursionError):
            self._run(guess, remaining_seconds, most_calls, is_guess=True)
        return guess.found

    def _run(
        self,
        search: Search,
        remaining_seconds: Callable[[], float],
        most_calls: int | None,
        *,
        is_guess: bool = False,
    ) -> None:
        shown_at, first_done, first_seconds = time.monotonic(), search.done, remaining_seconds()

        def may_finish(seconds: float) -> bool:
            """Whether the search could empty its queue in time, if it became twice as fast."""
            speed = (search.done - first_done) / max(first_seconds - seconds, 0.1)
            return len(search.states) - search.done <= 2 * speed * seconds

        def may_go_on() -> bool:
            nonlocal shown_at
            if time.monotonic() > shown_at + 1:
                shown_at = time.monotonic()
                announce(f"{ENGINE}, {search.count:,} states, depth {search.depth}")
                self._megabytes = psutil.Process().memory_info().rss >> 20
            self._walk_if_due()
            if is_guess and (search.found or self.has_failure()):
                return False
            if self._is_time_to_compile():
                return False
            seconds = remaining_seconds()
            is_late = seconds < WALKING_SHARE * self._limit_with_walks and not is_guess
            if is_late and not may_finish(seconds) and self._left_for_walks():
                seconds = 0
            self._why_stopped = self._limit(search, seconds, most_calls)
            return not self._why_stopped

        search.run(may_go_on)

    def _limit(self, search: Search, seconds: float, most_calls: int | None) -> str:
        """The one that is reached, if any."""
        work = search.work
        if self._most_work is None and self.has_failure():
            self._most_work = work + max(work // 2, 20_000)
        if self._most_work is not None and work > self._most_work:
            return "the search stopped soon after a failure"
        if most_calls is not None and work > most_calls:
            return "only a brief search was made"
        if self._megabytes > MOST_MEGABYTES:
            return f"the search needed more than {MOST_MEGABYTES} MB"
        return "the search timed out" if seconds <= 0 else ""

    def verdict(self, name: str) -> Refuted | Exhausted | Unknown:
        search = self._search
        if search is None or self._refusal:
            return Unknown(
                self._refusal or "there are too many initial states for a brief search", ENGINE
            )
        if not self.model.is_compiled and (
            doubt := order_doubt(self.model.instance, of_failure=True)
        ):
            return Unknown(doubt, ENGINE)
        if found := self._found(name):
            try:
                trace = self.model.trace(found)
                self.model.confirm(trace, name)
            except (EvidenceError, OrderError, SpecError) as error:
                reason = (
                    f"the counterexample could not be replayed ({error}); make sure that the spec "
                    "depends only on its state, and not on the iteration order of a set"
                )
                return Unknown(reason, ENGINE)
            is_shortest = name in search.found and found.loop_start is None
            return Refuted(trace, ENGINE, shortest=is_shortest and not self.model.tried)
        if not search.rules_out(name):
            return Unknown(self._why_open(search), ENGINE)
        if example := self.model.example:
            return Unknown(f"no search can try all values of {enumerated([*example])}", ENGINE)
        if sampled := self.model.instance.sampled_for(None if name == NO_ERRORS else name):
            reason = (
                f"no search can try every int in the parameters of {sampled.name}; loop over a "
                "collection or a range instead"
            )
            return Unknown(reason, ENGINE)
        if edge := search.at_edge:
            return Unknown(why_unbounded(edge), ENGINE)
        if not self.model.is_compiled and (doubt := order_doubt(self.model.instance)):
            return Unknown(doubt, ENGINE)
        relies_on_compiler = self.assumed.is_compiled or bool(self.assumed.order_free)
        return Exhausted(search.count, search.is_symmetric, relies_on_compiler)

    def _why_open(self, search: Search) -> str:
        states = f"{search.count:,} states"
        if search.is_complete:
            return f"{self._why_stopped} while looking for loops among its {states}"
        if self._walker and self._walker.refusal:
            return self._walker.refusal
        steps = max(0, search.depth - 1)
        depth = f"{steps:,} steps" if steps != 1 else "1 step"
        progress = f"{self._why_stopped}, having covered {states} and all traces of up to {depth}"
        if self._walker and self._walker.count:
            progress += f", plus {self._walker.count:,} random walks"
        advice = _how_to_shrink(self.model.instance, *search.growing())
        if self._walker and not self.has_failure():
            advice += ". To look for deeper bugs, raise --timeout or run quorate simulate"
        return f"{progress}; {advice}"


def _how_to_shrink(instance: SpecInstance, name: str, values: int) -> str:
    """Advise on the attribute that has the most values among the last states of a search."""
    remedies = ["bound it"]
    if name == HISTORY and issubclass(instance.spec, History):
        remedies = ["use fewer clients, calls or values"]
        if reader := reader_of_history(instance):
            remedies[0] += f" (whole histories are kept, because {reader} may read them)"
    elif name == NETWORK and issubclass(instance.spec, Network):
        remedies = ["lower its capacity", "send fewer messages"]
    elif name == instance.clock:
        remedies = ["add lemmas about time", "bound it for a partial result"]
    elif name.endswith((PC, LOCALS)):
        name = f"the state of the process {name.rpartition('.')[0]}"
        remedies = ["give it fewer local variables and values"]
    if instance.sorts:
        remedies.append("use a smaller --size")
    return f"{name} varies most, with at least {values:,} values, so {enumerated(remedies, 'or')}"
