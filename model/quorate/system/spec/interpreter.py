"""Runs a spec in CPython. It shares nothing with the compiler but the reading of annotations, so it
is an independent check of compiled steps."""

import contextlib
import itertools
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any, TypeAlias

from quorate.errors import InputError, QuorateError
from quorate.system.spec.instance import MISSING, Attribute, Method, SpecInstance, place_of
from quorate.system.spec.language import MEMBERS, Disabled, Each, Role
from quorate.system.spec.types import (
    DictType,
    SetType,
    SortType,
    TupleType,
    Type,
    UnionType,
    copied,
    frozen,
    has_type,
    values_of,
)

SpecState: TypeAlias = Mapping[str, Any]
"""The value of every attribute, constants too. Nobody changes it."""

Arguments: TypeAlias = Mapping[str, Any]


class SpecError(QuorateError):
    """A method of the spec raised an exception, or gave an attribute a value outside its type."""


@dataclass(frozen=True)
class SpecStep:
    action: str
    arguments: Arguments
    state: SpecState


@dataclass(frozen=True)
class SpecRun:
    """`loop_start` is the number of the state that equals the last one, as in a `Trace`."""

    initial: SpecState
    steps: tuple[SpecStep, ...] = ()
    loop_start: int | None = None


def key(state: SpecState) -> tuple[Any, ...]:
    """Equal for equal states of one instance, and hashable."""
    return tuple(map(frozen, state.values()))


@dataclass(frozen=True)
class Interpreter:
    instance: SpecInstance

    def start(self, attribute: Attribute) -> Any:
        """The starting value of an attribute that has one."""
        value = self.value(attribute.start, attribute.type)
        if not has_type(value, attribute.type, self.instance.members):
            reason = f"{value!r} is not of the declared type; correct one of them"
            raise InputError(reason, place_of(self.instance.spec, attribute.name))
        return value

    def value(self, written: Any, type_: Type) -> Any:
        """With `each(...)` filled in, and members for their names."""
        members = self.instance.members
        match written, type_:
            case Each(value), DictType(key_type, value_type):
                return {k: self.value(value, value_type) for k in values_of(key_type, members)}
            case dict(), DictType(key_type, value_type):
                return {
                    self.value(k, key_type): self.value(v, value_type) for k, v in written.items()
                }
            case set() | frozenset(), SetType(item, is_frozen):
                return (frozenset if is_frozen else set)(self.value(v, item) for v in written)
            case tuple(), TupleType(items) if len(written) == len(items):
                return tuple(map(self.value, written, items))
            case str(), SortType(sort):
                return next((m for m in members[sort] if m.name == written), written)
            case _, UnionType(options):
                readings = (self.value(written, option) for option in options)
                return next((v for v in readings if has_type(v, type_, members)), written)
        return written

    def initial_states(self) -> Iterator[SpecState]:
        attributes, members = self.instance.attributes, self.instance.members
        starts = (
            values_of(a.type, members) if a.start is MISSING else [self.start(a)]
            for a in attributes
        )
        states: Iterator[SpecState] = (
            {attribute.name: value for attribute, value in zip(attributes, row, strict=True)}
            for row in itertools.product(*starts)
        )
        for method in self.instance.with_role(Role.INIT):
            states = self._after(states, method)
        return states

    def _after(self, states: Iterator[SpecState], method: Method) -> Iterator[SpecState]:
        return (step.state for state in states for step in self.steps_of(method, state))

    def choices(self, method: Method) -> Iterator[Arguments]:
        """Every value of the parameters."""
        columns = (values_of(type_, self.instance.members) for _, type_ in method.parameters)
        for row in itertools.product(*columns):
            yield dict(zip(dict(method.parameters), row, strict=True))

    def step(self, method: Method, state: SpecState, arguments: Arguments) -> SpecState | None:
        """The next state; None if the action is not possible. Raises `SpecError`."""
        spec = self._object(state)
        try:
            with self._running(method):
                method.function(spec, **{name: copied(v) for name, v in arguments.items()})
        except Disabled:
            return None
        for attribute in self.instance.attributes:
            value = vars(spec)[attribute.name]
            if not has_type(value, attribute.type, self.instance.members):
                raise SpecError(
                    f"{method.name} sets {attribute.name} to {value!r}, which is outside its type"
                )
        return {name: vars(spec)[name] for name in state}

    def steps_of(self, method: Method, state: SpecState) -> Iterator[SpecStep]:
        for arguments in self.choices(method):
            after = self.step(method, state, arguments)
            if after is not None:
                yield SpecStep(method.name, arguments, after)

    def steps(self, state: SpecState) -> Iterator[SpecStep]:
        for method in self.instance.actions:
            yield from self.steps_of(method, state)

    def evaluate(self, method: Method, arguments: Arguments, *states: SpecState) -> Any:
        """What a property returns in one state, or in two for `each_step`. Raises `SpecError`."""
        with self._running(method):
            return method.function(*map(self._object, states), **arguments)

    def reachable(self) -> Iterator[SpecState]:
        """Every state once, the nearest first."""
        seen = {key(state): state for state in self.initial_states()}
        states = [*seen.values()]
        for state in states:
            yield state
            for step in self.steps(state):
                if seen.setdefault(key(step.state), step.state) is step.state:
                    states.append(step.state)

    def _object(self, state: SpecState) -> Any:
        spec = object.__new__(self.instance.spec)
        vars(spec).update((name, copied(value)) for name, value in state.items())
        return spec

    @contextlib.contextmanager
    def _running(self, method: Method) -> Iterator[None]:
        token = MEMBERS.set(self.instance.members)
        try:
            yield
        except Exception as error:
            raise SpecError(f"{method.name} raises {error!r}") from error
        finally:
            MEMBERS.reset(token)
