"""A spec of one size that CPython runs, and the explicit search that decides its claims."""

import time
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import islice
from typing import NoReturn

import psutil

from quorate.checker.model import Context, Explanation
from quorate.checker.specs.explanation import ShownMethod, explain
from quorate.engines.spec_search.calls import Call
from quorate.engines.spec_search.outside import watchdog
from quorate.engines.spec_search.search import ENGINE, Found, Search
from quorate.errors import EvidenceError, InputError
from quorate.evidence import spec_replay
from quorate.spec.choices import parameters_in, picks_in, sort_key
from quorate.spec.debugger import NO_DEADLOCK, NO_ERRORS, TRIGGER, states_of
from quorate.spec.history import HISTORY, History
from quorate.spec.history_summaries import Summaries, reader_of_history
from quorate.spec.instance import MISSING, SpecInstance, place_of
from quorate.spec.interpreter import Interpreter, SpecError, SpecRun, SpecStep
from quorate.spec.language import LIVENESS, OrderedSort, Role
from quorate.spec.network import CAPACITY
from quorate.spec.order import order_doubt
from quorate.spec.sampling import count
from quorate.spec.types import UnsupportedType, exact, values_of
from quorate.spec.values import call
from quorate.system import Refuted, Step, Trace, Unknown
from quorate.text import number_of
from quorate.workers.race import announce

MOST_CHOICES, MOST_STARTS = 100_000, 300_000
"""Limits on the values of one method's parameters, and on the candidates for an initial state."""
MOST_MEGABYTES = 4000
_BEFORE_GUESSING = 35_000
"""The calls after which a search is interrupted for one that assumes symmetry."""

_START, _CHOICE = "number of the start", "number of the choice"
"""A trace has no values of attributes, only these places in the interpreter's lists."""
_PICKS = "number of the picks"
"""For a step that calls `q.choose`, its position among the steps with the same parameters."""
LARGER_CAPACITY = "larger network capacity"
"""In the first state of a trace that the default capacity would block, the capacity that it has."""


def is_python_trace(initial: Mapping[str, object]) -> bool:
    return _START in initial


@dataclass(frozen=True, eq=False)
class PythonModel:
    """A spec that `is_compiled` is known to depend on its state alone, and one that `is_symmetric`
    to treat the members of a sort alike."""

    source: SpecInstance
    is_compiled: bool = False
    is_symmetric: bool = False

    @property
    def system(self) -> NoReturn:
        raise TypeError("a spec that is not compiled has no symbolic system")

    @cached_property
    def instance(self) -> SpecInstance:
        return replace(self.source, lists_parameters=True)

    @property
    def tried(self) -> list[str]:
        """The parameters of which only some values are tried, in words."""
        return [
            f"{name} of {method.name} is tried {tried}"
            for method in self.instance.methods
            for name, tried in method.tried.items()
        ]

    @cached_property
    def ways_to_start(self) -> float:
        """The number of candidate initial states, most of which `init` may refuse."""
        types = [a.type for a in self.instance.attributes if a.start is MISSING]
        types += (t for method in self.instance.with_role(Role.INIT) for _, t in method.parameters)
        return count(types, self.instance.members)

    def with_capacity(self, capacity: int) -> "PythonModel":
        constants = {**self.source.constants, CAPACITY: capacity}
        return replace(self, source=replace(self.source, constants=constants))

    def _instance_for(self, trace: Trace) -> SpecInstance:
        capacity = trace.initial.get(LARGER_CAPACITY)
        return (self.with_capacity(capacity) if capacity else self).instance

    def refuse_unlisted(self) -> None:
        """Raises `InputError` if the starts or the parameters cannot be listed."""
        instance, members = self.instance, self.instance.members
        groups = [
            (m.function, {n: t for n, t in m.parameters if n not in m.sources})
            for m in instance.methods
        ]
        groups.append(
            (instance.spec, {a.name: a.type for a in instance.attributes if a.start is MISSING})
        )
        for owner, types in groups:
            for name, type_ in types.items():
                try:
                    next(values_of(type_, members), None)
                except UnsupportedType as error:
                    reason = str(error)
                    if owner is instance.spec:
                        reason += ", or give it an initial value"
                    elif any(owner is a.function and not a.is_process for a in instance.actions):
                        reason += f", or begin with q.require({name} in self.ATTRIBUTE)"
                    raise InputError(reason, place_of(owner, name)) from None
            most = MOST_STARTS if owner is instance.spec else MOST_CHOICES
            if count(types.values(), members) > most:
                what = "the initial state" if owner is instance.spec else owner.__name__
                reason = f"{what} has more than {most:,} choices; use smaller types or sizes"
                raise InputError(reason, place_of(owner))

    def has_start(self) -> bool:
        """Whether the spec has an initial state. Raises `InputError` if creating one fails."""
        try:
            with watchdog(lambda: 1):
                return any(True for _ in Interpreter(self.instance).initial_states())
        except (SpecError, UnsupportedType) as error:
            raise InputError(
                f"{error}; correct the initial state", place_of(self.instance.spec)
            ) from None

    def trace(self, found: Found) -> Trace:
        """Converts a search result to a trace. Raises `EvidenceError` unless plain calls can take
        the steps."""
        python, steps = Interpreter(self.instance), []
        state = self.run(Trace({_START: found.start})).initial
        for method, arguments in found.steps:
            parameters = parameters_in(arguments)
            wanted = exact(parameters)
            choices = enumerate(python.choices(method, state))
            place = next((n for n, own in choices if exact(dict(own)) == wanted), None)
            after = None if place is None else python.step(method, state, arguments)
            if place is None or after is None:
                raise EvidenceError(f"{call(method.name, arguments)} is not possible")
            inputs = {_CHOICE: place}
            if picks := picks_in(arguments):
                outcomes = python.outcomes(method, state, parameters)
                keys = [sort_key(picks_in(own)) for own, _ in outcomes]
                if sort_key(picks) not in keys:
                    raise EvidenceError(f"{call(method.name, arguments)} makes other choices")
                inputs[_PICKS] = keys.index(sort_key(picks))
            steps.append(Step(method.name, inputs, {}))
            state = after
        return Trace({_START: found.start}, tuple(steps), found.loop_start)

    def run(self, trace: Trace) -> SpecRun:
        """Replays the trace with plain calls. Raises `EvidenceError` if it is not a valid run."""
        python = Interpreter(self._instance_for(trace))
        actions = {action.name: action for action in python.instance.actions}
        steps: list[SpecStep] = []
        try:
            initial = state = next(islice(python.initial_states(), trace.initial[_START], None))
            for step in trace.steps:
                choices = python.choices(actions[step.action], state)
                parameters = next(islice(choices, step.inputs[_CHOICE], None))
                outcomes = python.outcomes(actions[step.action], state, parameters)
                arguments, after = next(islice(outcomes, step.inputs.get(_PICKS, 0), None))
                if isinstance(after, SpecError) or not python.is_within_constraints(state):
                    raise LookupError
                steps.append(SpecStep(step.action, arguments, state := after))
        except (LookupError, StopIteration, ValueError, SpecError):
            raise EvidenceError(f"step {len(steps) + 1} is not possible") from None
        return SpecRun(initial, tuple(steps), trace.loop_start)

    def confirm(self, trace: Trace, name: str) -> None:
        """Raises `EvidenceError` unless the trace is valid evidence for the named property."""
        python, run = Interpreter(self._instance_for(trace)), self.run(trace)
        states, methods = states_of(run), {m.name: m for m in python.instance.methods}
        if run.loop_start is not None:
            first, last = states[run.loop_start], states[-1]
            if summaries := Summaries.of(python.instance):
                first, last = summaries.summarised(first), summaries.summarised(last)
            if first != last:
                raise EvidenceError("its loop does not return to its beginning")
        if name == NO_ERRORS:
            spec_replay.confirm_error_ahead(python, run)
        elif name == NO_DEADLOCK:
            spec_replay.confirm_deadlock(python, run)
        elif name.startswith(TRIGGER):
            spec_replay.confirm_trigger(python, run, methods[name.removeprefix(TRIGGER)])
        else:
            method = methods[name]
            if (method.role in LIVENESS) != (run.loop_start is not None):
                raise EvidenceError(
                    "a counterexample must have a loop if and only if it refutes liveness"
                )
            spec_replay.confirm(python, run, method)

    def explanation(self, trace: Trace, context: Context) -> Explanation:
        method = None
        if isinstance(shown := context.shown, ShownMethod):
            method, context = shown.method, replace(context, assuming=shown.assuming)
        return explain(self._instance_for(trace), self.run(trace), context, method)


def why_unbounded(edge: Call) -> str:
    return (
        f"{call(edge.method.name, edge.arguments)} is possible, and ints beyond that were not "
        "tried; bound the parameter with q.Range, or replace it with q.choose(range(...))"
    )


@dataclass(frozen=True)
class Exhausted:
    """The result of a complete search that found no wanted run. The search has seen all `states`,
    or with `symmetry` one of each set of states that differ only in names."""

    states: int
    symmetry: bool


class PythonChecker:
    """One search for all the `wanted` of a model. Once one of the `decisive` is refuted, the user
    should not wait long for the others."""

    def __init__(
        self, model: PythonModel, wanted: Sequence[str], decisive: Collection[str]
    ) -> None:
        self.model, self._wanted, self._decisive = model, wanted, decisive
        self._search: Search | None = None
        self._refusal = self._why_stopped = ""
        self._most_work: int | None = None
        self._megabytes = 0
        self._guessed: Mapping[str, Found] = {}

    def search(self, remaining_seconds: Callable[[], float], most_calls: int | None = None) -> None:
        """Goes on from where it has stopped. With `most_calls`, it stops after so many calls of
        Python on any machine, as `Search.work` counts them."""
        if self._refusal or (most_calls is not None and self.model.ways_to_start > most_calls):
            return
        try:
            if self._search is None:
                self.model.refuse_unlisted()
                self._search = Search(
                    self.model.instance,
                    self._wanted,
                    is_compiled=self.model.is_compiled,
                    is_symmetric=self.model.is_symmetric,
                )
            if most_calls is None and self._may_guess_symmetry:
                self._run(self._search, remaining_seconds, _BEFORE_GUESSING)
                self._guess_symmetry(self._search, remaining_seconds)
            self._run(self._search, remaining_seconds, most_calls)
        except InputError as error:
            self._refusal = f"{error.place.relative()}: {error.reason}"
        except SpecError as error:
            self._refusal = str(error)
        except RecursionError:
            self._refusal = "a value in the state is nested too deeply; bound its depth"

    def finished(self, name: str) -> Search | None:
        """Return the search if it has covered every state without refuting this property."""
        search = None if self._refusal or name not in self._wanted else self._search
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
        is_partial = self.model.is_compiled and self.model.tried
        return False if search.is_complete and not is_partial else None

    @property
    def _may_guess_symmetry(self) -> bool:
        sorts = self.model.instance.members.items()
        has_alike = any(len(own) > 2 and not issubclass(sort, OrderedSort) for sort, own in sorts)
        return has_alike and not self.model.is_compiled

    def _guess_symmetry(self, search: Search, remaining_seconds: Callable[[], float]) -> None:
        """Searches for a failure on the assumption that members are symmetric. Nothing shows that a
        spec that is not compiled treats members alike. A search that assumes it proves nothing, but
        gets to a deep failure sooner, and runs are replayed."""
        responses = {method.name for method in self.model.instance.with_role(*LIVENESS)}
        wanted = [name for name in self._decisive if name not in responses]
        if search.is_complete or not wanted or self._has_failure(search):
            return
        guess = Search(self.model.instance, wanted, is_compiled=True, is_symmetric=True)
        kept = remaining_seconds() / 3
        with suppress(InputError, SpecError, LookupError, RecursionError):
            self._run(guess, lambda: remaining_seconds() - kept, None, is_guess=True)
        self._guessed = guess.found

    def _has_failure(self, search: Search) -> bool:
        return any(name in search.found or name in self._guessed for name in self._decisive)

    def _run(
        self,
        search: Search,
        remaining_seconds: Callable[[], float],
        most_calls: int | None,
        *,
        is_guess: bool = False,
    ) -> None:
        shown_at = time.monotonic()

        def may_go_on() -> bool:
            nonlocal shown_at
            if time.monotonic() > shown_at + 1:
                shown_at = time.monotonic()
                announce(f"{ENGINE}, {search.count:,} states, depth {search.depth}")
                self._megabytes = psutil.Process().memory_info().rss >> 20
            if is_guess and search.found:
                return False
            self._why_stopped = self._limit(search, remaining_seconds(), most_calls)
            return not self._why_stopped

        search.run(may_go_on)

    def _limit(self, search: Search, seconds: float, most_calls: int | None) -> str:
        """The one that is reached, if any."""
        work = search.work
        if self._most_work is None and self._has_failure(search):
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
        if found := search.found.get(name) or self._guessed.get(name):
            try:
                trace = self.model.trace(found)
                self.model.confirm(trace, name)
            except (EvidenceError, SpecError) as error:
                reason = (
                    f"the counterexample could not be replayed ({error}); make sure that the spec "
                    "depends only on its state, and not on the iteration order of a set"
                )
                return Unknown(reason, ENGINE)
            is_shortest = name in search.found and found.loop_start is None
            return Refuted(trace, ENGINE, shortest=is_shortest and not self.model.tried)
        if not search.rules_out(name):
            return Unknown(self._why_open(search), ENGINE)
        if edge := search.at_edge:
            return Unknown(why_unbounded(edge), ENGINE)
        if not self.model.is_compiled and (doubt := order_doubt(self.model.instance)):
            return Unknown(doubt, ENGINE)
        return Exhausted(search.count, search.is_symmetric)

    def _why_open(self, search: Search) -> str:
        states = f"{search.count:,} states"
        if search.is_complete:
            return f"{self._why_stopped} while looking for loops among its {states}"
        name, values = search.growing()
        depth = number_of(max(0, search.depth - 1), "step")
        remedy = "bound it or use smaller sizes" if self.model.instance.sorts else "bound it"
        if name == HISTORY and issubclass(self.model.instance.spec, History):
            remedy = "use fewer clients, calls or values"
            if reader := reader_of_history(self.model.instance):
                remedy += f" (whole histories are kept, because {reader} may read them)"
        return (
            f"{self._why_stopped}, having covered {states} and all traces of up to {depth}; "
            f"{name} varies most, with {values:,} values in the latest states, so {remedy}"
        )
