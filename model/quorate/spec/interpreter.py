"""Runs a spec in CPython. It shares nothing with the compiler but the reading of annotations, so it
is an independent check of compiled steps."""

import contextlib
import copy
import itertools
import signal
import traceback
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextvars import ContextVar
from dataclasses import dataclass
from functools import partial
from typing import Any

from quorate.errors import Ended, FatalInputError, InputError, QuorateError
from quorate.spec.choices import Picks, call_with_picks, every_pick, picks_in
from quorate.spec.instance import MISSING, Attribute, Late, Method, SpecInstance, place_of
from quorate.spec.language import MEMBERS, Disabled, Each, Role
from quorate.spec.order import watched
from quorate.spec.types import (
    DictType,
    ListType,
    Members,
    RecordType,
    SetType,
    SortType,
    TupleType,
    Type,
    UnionType,
    added_to,
    changeable_in,
    copied,
    copied_flat,
    exact,
    has_type,
    values_of,
    within,
)

type SpecState = Mapping[str, Any]
"""The value of every attribute, constants too. Nobody changes it."""

type Arguments = Mapping[str, Any]
"""The values of a method's parameters. The arguments of a step also include its picks."""


RUNNING: ContextVar[SpecInstance] = ContextVar("running")
"""The instance whose method is being called."""


class SpecError(QuorateError):
    """A method of the spec raised an exception, or gave an attribute a value outside its type."""

    def __init__(self, subject: str, problem: str) -> None:
        """Creates the error. `subject` is the method's name, or else says what was running."""
        super().__init__(subject, problem)
        self.subject, self.problem = subject, problem

    def __str__(self) -> str:
        return f"{self.subject} {self.problem}"


@dataclass(frozen=True)
class SpecStep:
    action: str
    arguments: Arguments
    state: SpecState


@dataclass(frozen=True)
class SpecRun:
    """A trace in the spec's own Python values.

    `loop_start` is the number of the state that equals the last one, as in a `Trace`.
    """

    initial: SpecState
    steps: tuple[SpecStep, ...] = ()
    loop_start: int | None = None


def key(state: SpecState) -> tuple[Any, ...]:
    """A hashable key that is equal for identical states of one instance."""
    return tuple(map(exact, state.values()))


def _is_debugger_exit(error: BaseException) -> bool:
    """Whether the user has quit pdb, which raises `SystemExit`."""
    *_, (frame, _) = traceback.walk_tb(error.__traceback__)
    return frame.f_globals.get("__name__") in ("bdb", "pdb")


def _meaning(method: Method, result: Any) -> Any:
    """Reduce the result of a call to the part that can affect a verdict."""
    if isinstance(result, SpecError):
        return SpecError
    if method.role in (Role.INIT, Role.ACTION, Role.FAULT):
        return result
    return [*map(bool, result)] if type(result) is tuple else bool(result)


@dataclass(frozen=True)
class Interpreter:
    instance: SpecInstance

    @property
    def members(self) -> Members:
        return self.instance.members

    def start(self, attribute: Attribute) -> Any:
        """The starting value of an attribute that has one."""
        start = attribute.start
        if isinstance(start, Late):
            with self._running(f"the initial value of {attribute.name}"):
                start = eval(start.source, dict(start.scope))
        ids = changeable_in(start) if self.instance.lists_parameters else []
        if len(ids) > len(set(ids)):
            reason = (
                "this shares one mutable object between several places; use q.each, or make copies"
            )
            raise InputError(reason, place_of(self.instance.spec, attribute.name))
        value = self.value(start, attribute.type)
        if not has_type(value, attribute.type, self.members):
            reason = f"{value!r} is not of the declared type; correct the value or the type"
            raise InputError(reason, place_of(self.instance.spec, attribute.name))
        return value

    def value(self, written: Any, type_: Type) -> Any:
        """The written value with `each(...)` filled in and member names replaced by members."""
        members = self.members
        match written, type_:
            case Each(value), DictType(key_type, value_type):
                return {k: self.value(value, value_type) for k in values_of(key_type, members)}
            case dict(), DictType(key_type, value_type):
                # A defaultdict or a Counter stays one.
                entries = copy.copy(written)
                entries.clear()
                for k, v in written.items():
                    entries[self.value(k, key_type)] = self.value(v, value_type)
                return entries
            case set() | frozenset(), SetType(item, is_frozen):
                return (frozenset if is_frozen else set)(self.value(v, item) for v in written)
            case list(), ListType(item=item):
                return [self.value(v, item) for v in written]
            case tuple(), TupleType(items) if len(written) == len(items):
                return tuple(map(self.value, written, items))
            case str(), SortType(sort):
                return next((m for m in members[sort] if m.name == written), written)
            case _, UnionType(options):
                readings = (self.value(written, option) for option in options)
                return next((v for v in readings if has_type(v, type_, members)), written)
        return copied(written)

    def states_before_init(self) -> Iterator[SpecState]:
        attributes, members = self.instance.attributes, self.members
        starts = (
            values_of(a.type, members) if a.start is MISSING else [self.start(a)]
            for a in attributes
        )
        return (
            {attribute.name: value for attribute, value in zip(attributes, row, strict=True)}
            for row in itertools.product(*starts)
        )

    def initial_states(self) -> Iterator[SpecState]:
        states = self.states_before_init()
        for method in self.instance.with_role(Role.INIT):
            states = self._after(states, method)
        return states

    def _after(self, states: Iterator[SpecState], method: Method) -> Iterator[SpecState]:
        return (step.state for state in states for step in self.steps_of(method, state))

    def choices(self, method: Method, state: SpecState | None = None) -> Iterator[Arguments]:
        """Every value of the parameters. Those with a source need the `state`."""
        members = self.members

        def values(name: str, type_: Type) -> Iterable[Any]:
            if name not in method.sources or name in method.indexes:
                return values_of(type_, members)
            inner = within((state or {})[method.sources[name]])
            # A subclass of a record counts too.
            options = type_.options if isinstance(type_, UnionType) else (type_,)
            records = tuple(option.record for option in options if isinstance(option, RecordType))
            fitting = {
                exact(value): value
                for value in inner
                if has_type(value, type_, members)
                or (isinstance(value, records) and type(value) not in records)
            }
            return sorted(fitting.values(), key=repr)

        columns = {name: [*values(name, type_)] for name, type_ in method.parameters}
        rows: Iterable[tuple[Any, ...]] = itertools.product(*columns.values())
        if method.indexes:
            # Trace lines store positions in this order, so the ints that are always tried go first.
            for name, index in method.indexes.items():
                columns[name] = [*index.values((state or {})[index.attribute])]
            both = (*rows, *itertools.product(*columns.values()))
            rows = {exact(row): row for row in both}.values()
        for row in rows:
            yield dict(zip(dict(method.parameters), row, strict=True))

    def step(self, method: Method, state: SpecState, arguments: Arguments) -> SpecState | None:
        """The next state; None if the action is not possible. Raises `SpecError`."""

        def run(spec: Any) -> None:
            call_with_picks(method.function, spec, copied(dict(arguments)))

        # Stored picks are numbered in the canonical order, so they fit no other.
        call = partial(self._next, method, state, run)
        return call() if picks_in(arguments) else self._in_any_order(method, call)

    def outcomes(
        self, method: Method, state: SpecState, parameters: Arguments | None = None
    ) -> Iterator[tuple[Arguments, SpecState | SpecError]]:
        """Yield the arguments of each enabled step, including picks, with its next state or error.

        Without `parameters`, all values of the parameters are tried.
        """

        def attempt(given: Arguments) -> SpecState | SpecError | None:
            def run(spec: Any) -> None:
                method.function(spec, **copied(dict(given)))

            try:
                return self._in_any_order(method, partial(self._next, method, state, run))
            except SpecError as error:
                return error

        for given in self.choices(method, state) if parameters is None else [parameters]:
            for picks, outcome in self._every_pick(partial(attempt, given)):
                if outcome is not None:
                    yield {**given, **picks}, outcome

    def _every_pick[T](self, run: Callable[[], T]) -> Iterator[tuple[Picks, T]]:
        return every_pick(run)

    def _in_any_order[T](self, method: Method, call: Callable[[], T]) -> T:
        """Make a call. If the spec is watched, raise `OrderError` if the order of a set matters."""
        orders = watched(self.instance)
        if orders is None:
            return call()

        def attempt() -> T | SpecError:
            try:
                return call()
            except SpecError as error:
                return error

        results = orders.results(attempt)
        first = next(results)
        for other in results:
            if _meaning(method, other) != _meaning(method, first):
                raise orders.refusal()
            if method.role is Role.INIT:
                orders.note_equal_starts(first, other)
        if isinstance(first, SpecError):
            raise first
        return first

    def _next(
        self, method: Method, state: SpecState, run: Callable[[Any], object]
    ) -> SpecState | None:
        spec = self._object(state)
        try:
            with self._running(method.name):
                run(spec)
        except Disabled:
            return None
        self._check_types(method, vars(spec), state)
        return {name: vars(spec)[name] for name in state}

    def _check_types(self, method: Method, state: SpecState, before: SpecState) -> None:
        for attribute in self.instance.attributes:
            value = state[attribute.name]
            is_flat = self.instance.copiers[attribute.name] is copied_flat
            new = added_to(before[attribute.name], value) if is_flat else value
            if not has_type(new, attribute.type, self.members):
                raise SpecError(
                    method.name, f"sets {attribute.name} to {value!r}, which is outside its type"
                )

    def steps_of(self, method: Method, state: SpecState) -> Iterator[SpecStep]:
        for arguments, outcome in self.outcomes(method, state):
            if isinstance(outcome, SpecError):
                raise outcome
            yield SpecStep(method.name, arguments, outcome)

    def steps(self, state: SpecState) -> Iterator[SpecStep]:
        for method in self.instance.actions:
            yield from self.steps_of(method, state)

    def evaluate(self, method: Method, arguments: Arguments, *states: SpecState) -> Any:
        """What a property returns in one state, or in two for `each_step`. Raises `SpecError`."""

        def call() -> Any:
            with self._running(method.name):
                return method.function(*map(self._object, states), **arguments)

        return self._in_any_order(method, call)

    def is_within_constraints(self, state: SpecState) -> bool:
        """Whether the state is explored. A constraint that raises an error excludes nothing."""
        for method in self.instance.with_role(Role.CONSTRAINT):
            for arguments in self.choices(method):
                with contextlib.suppress(SpecError):
                    if not self.evaluate(method, arguments, state):
                        return False
        return True

    def reachable(self) -> Iterator[SpecState]:
        """Yield each state within the constraints once, the nearest first."""
        seen = {key(state): state for state in self.initial_states()}
        states = [*seen.values()]
        for state in filter(self.is_within_constraints, states):
            yield state
            for step in self.steps(state):
                if seen.setdefault(key(step.state), step.state) is step.state:
                    states.append(step.state)

    def _object(self, state: SpecState) -> Any:
        spec = object.__new__(self.instance.spec)
        copiers = self.instance.copiers
        vars(spec).update({name: copiers.get(name, copied)(value) for name, value in state.items()})
        return spec

    @contextlib.contextmanager
    def _running(self, what: str) -> Iterator[None]:
        token, running = MEMBERS.set(self.members), RUNNING.set(self.instance)
        try:
            yield
        except FatalInputError:
            raise
        except (Exception, SystemExit) as error:
            if _is_debugger_exit(error):
                raise Ended(signal.SIGINT) from None
            raise SpecError(what, f"raises {error!r}") from error
        finally:
            MEMBERS.reset(token)
            RUNNING.reset(running)
