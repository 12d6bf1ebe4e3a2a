"""Generates random well-typed states and arguments for a compiled spec, reachable or not."""

import sys
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from functools import cache, cached_property
from types import FrameType
from typing import Any

from quorate.evidence.translation.expectations import (
    Tables,
)
from quorate.spec import types
from quorate.spec.compiler import CompiledSpec
from quorate.spec.compiler.inference import NEVER
from quorate.spec.compiler.layout import Layout
from quorate.spec.compiler.process_state import ProcessLayout
from quorate.spec.instance import MISSING, Method
from quorate.spec.interpreter import Arguments, SpecError, SpecState
from quorate.spec.processes import LOCALS, PC
from quorate.spec.sampling import Sampler, count
from quorate.spec.types import DictType, IntType, ListType, RecordType, SetType, Type
from quorate.spec.values import fields, shown
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import SparseTable
from quorate.system.first_order.solver import Solver

_SMALL_INTS = (-2, -1, 0, 0, 0, 1, 1, 1, 2, 2, 3, 4)
_PLAIN = (types.SortType, types.BoolType, types.EnumType)
_MOST_LINES, _MOST_BYTES, _MOST_BITS = 200_000, 5_000_000, 8000


class EndlessCall(BaseException):
    """Ends a call whose loop or result has grown too large, perhaps in an unreachable state."""


@dataclass(frozen=True)
class Samples(Sampler):
    """The interpreter for one size of a spec. Its ints favour the spec's own `numbers`."""

    spec: CompiledSpec = field(kw_only=True)
    numbers: Sequence[int] = field(kw_only=True)
    may_loop: bool = field(kw_only=True)
    _tables: dict[Hashable, Any] = field(default_factory=dict)

    @cached_property
    def sizes(self) -> fo.Sizes:
        return {sort.__name__: len(members) for sort, members in self.members.items()}

    @cached_property
    def solver(self) -> Solver:
        return Solver(self.spec.system.sorts, self.sizes)

    # Running the spec

    def _in_any_order[T](self, method: Method, call: Callable[[], T]) -> T:
        return call()  # The formulas must allow whichever order CPython takes.

    @contextmanager
    def _running(self, what: str) -> Iterator[None]:
        lines, tracer = 0, sys.gettrace()

        def count_line(frame: FrameType, event: str, argument: object) -> Any:  # noqa: ARG001
            nonlocal lines
            lines += 1
            if lines > _MOST_LINES:
                raise EndlessCall
            return count_line

        with super()._running(what):
            sys.settrace(count_line if self.may_loop else tracer)
            try:
                yield
            finally:
                sys.settrace(tracer)

    def _check_types(self, method: Method, state: SpecState, before: SpecState) -> None:
        size = 0
        for part in types.within([*state.values()]):
            size += sys.getsizeof(part)
            if size > _MOST_BYTES or (type(part) is int and part.bit_length() > _MOST_BITS):
                raise EndlessCall
        super()._check_types(method, state, before)

    # Encoding

    def encoded(self, layouts: Mapping[str, Layout], values: Mapping[str, Any]) -> Tables:
        """Equal values share their tables, because most samples differ in few attributes."""
        tables: dict[fo.Symbol, SparseTable] = {}
        for name, layout in layouts.items():
            is_process = type(layout) is ProcessLayout
            value = (values[name], values[locals_of(name)]) if is_process else values[name]
            key = id(layout), types.exact(value)
            if (own := self._tables.get(key)) is None:
                own = {symbol: SparseTable(symbol) for symbol in layout.symbols}
                layout.encode(value, (), own, self.members)
                self._tables[key] = own
            tables |= own
        return tables

    def decoded(self, layouts: Mapping[str, Layout], tables: Tables) -> dict[str, Any]:
        values = {}
        for name, layout in layouts.items():
            values[name] = layout.decode((), tables, self.members)
            if isinstance(layout, ProcessLayout):
                values[name], values[locals_of(name)] = values[name]
        return values

    # Random values

    def sample(self, type_: Type) -> Any:
        random = self.random
        match type_:
            case IntType(low, high):
                number = random.choice(_SMALL_INTS)
                if self.numbers and random.random() < 0.25:
                    number = random.choice(self.numbers) + random.choice((-1, 0, 0, 1))
                if types.has_type(number, type_, {}):
                    return number
                return (low or high or 0) if None in (low, high) else super().sample(type_)
            case types.SortType(sort):
                return random.choice(self.members[sort])
            case DictType(key, item) if self._is_small(key) and random.random() < 0.6:
                return {own: self.sample(item) for own in types.values_of(key, self.members)}
            case ListType(cls, item, longest):
                return cls(self.sample(item) for _ in range(self._length(item))[:longest])
            case types.OtherType(fields=()):
                fitting = [v for v in self._other_values if types.has_type(v, type_, self.members)]
                return random.choice(fitting) if fitting else type_.cls()
        return super().sample(type_)

    @cached_property
    def _other_values(self) -> list[Any]:
        """Values for the types that are not compiled, near those that the spec names."""
        named = (*self.instance.named_values, *self.numbers)
        floats = sorted({value for value in named if type(value) in (int, float)})
        return [0.5, "", b"", *(n + offset for n in floats for offset in (-0.5, 0.0, 0.5))]

    def _is_small(self, type_: Type) -> bool:
        return isinstance(type_, types.SortType) or count([type_], self.members) <= 9

    def _length(self, item: Type) -> int:
        return 0 if item == NEVER else self.random.choice((0, 1, 1, 2, 2, 3, 4))

    def _some(self, type_: Type) -> list[Any]:
        if self._is_small(type_):
            every = [*types.values_of(type_, self.members)]
            is_full = self.random.random() < 0.15
            return (
                every if is_full else self.random.sample(every, self.random.randint(0, len(every)))
            )
        return [self.sample(type_) for _ in range(self._length(type_))]

    def _varied(self, value: Any, type_: Type) -> Any:
        """Change one part of a value, which leaves most guards and properties as they were."""
        match type_:
            case DictType(_, item) if value and self.random.random() < 0.8:
                key = self.random.choice(sorted(value, key=shown))
                return {**value, key: self._varied(value[key], item)}
            case DictType(key, item):
                return {**value, self.sample(key): self.sample(item)}
            case SetType(item):
                return value ^ {self.sample(item)}
            case ListType(cls, item) if value and self.random.random() < 0.7:
                items, position = [*value], self.random.randrange(len(value))
                items[position] = self._varied(items[position], item)
                return cls(items)
            case RecordType(cls, declared) if declared:
                name, part = self.random.choice(declared)
                return cls(**{**fields(value), name: self._varied(getattr(value, name), part)})
        return self.sample(type_)

    # Random states and arguments

    @cached_property
    def _types(self) -> Mapping[str, Type]:
        """The type of each attribute whose value is not fixed."""
        free = (a for a in self.instance.declared if a.start is MISSING or not a.is_constant)
        return {attribute.name: self.spec.compiled_type(attribute.type) for attribute in free}

    @cached_property
    def starts(self) -> SpecState:
        return {a.name: self.start(a) for a in self.instance.attributes if a.start is not MISSING}

    @cached_property
    def _parameters(self) -> Mapping[str, Mapping[str, Type]]:
        return {
            method.name: {name: self.spec.compiled_type(t) for name, t in method.parameters}
            for method in self.instance.methods
        }

    def is_well_typed(self, values: Mapping[str, Any]) -> bool:
        """Check attributes, the variables of processes, and arguments named "method.parameter"."""
        declared = {f"{m}.{n}": t for m, own in self._parameters.items() for n, t in own.items()}
        declared |= self._types
        pairs = [(value, declared[name]) for name, value in values.items() if name in declared]
        for name, layout in self.spec.layouts.items():
            if name in values and isinstance(layout, ProcessLayout):
                stored = values[locals_of(name)]
                for own in [stored] if isinstance(values[name], str) else stored.values():
                    # The rest of a sorted loop is a list in Python, but has the type of a set.
                    pairs += ((own[n], layout.types[n]) for n in own if n not in layout.type.orders)
        return all(types.has_type(*pair, self.members) for pair in pairs)

    def before_init(self, given: SpecState) -> SpecState:
        """Raises `SpecError` if the constructor of a record rejects its random fields."""
        known, names = {**given, **self.starts}, (a.name for a in self.instance.attributes)
        with self._running("a constructor"):
            return {n: known[n] if n in known else self.sample(self._types[n]) for n in names}

    def any_state(self) -> SpecState:
        return self.arbitrary(self._encodable(self.before_init({})), 1)

    def arbitrary(self, state: SpecState, share: float) -> SpecState:
        """Change part of one attribute, and give this share of the others a new value."""
        names = [*{**self._types, **self.spec.layouts}]
        chosen = self.random.choice(names) if names else None
        for name in names:
            is_new = self.random.random() < share
            if is_new or name == chosen:
                with suppress(SpecError), self._running("a constructor"):
                    state = {**state, **self._changed(state, name, is_new=is_new)}
        return state

    def _changed(self, state: SpecState, name: str, *, is_new: bool) -> SpecState:
        layout = self.spec.layouts.get(name)
        if isinstance(layout, ProcessLayout):
            return self._encodable(self._moved(state, name, layout, every=is_new))
        type_ = self._types[name]
        change = self._encodable(
            {name: self.sample(type_) if is_new else self._varied(state[name], type_)}
        )
        return change if types.has_type(change[name], type_, self.members) else {}

    def _moved(self, state: SpecState, name: str, own: ProcessLayout, *, every: bool) -> SpecState:
        def paused() -> tuple[str, dict[str, Any]]:
            position, kept = self.random.choice([*own.positions.items()])
            return position, {variable: self.sample(own.types[variable]) for variable in kept}

        positions, variables = types.copied(state[name]), types.copied(state[locals_of(name)])
        if isinstance(positions, str):
            positions, variables = paused()
        else:
            for key in positions if every else [self.random.choice([*positions])]:
                positions[key], variables[key] = paused()
        return {name: positions, locals_of(name): variables}

    def _encodable(self, values: SpecState) -> SpecState:
        """Fit the values to their layouts, which may rely on a dict having every key."""
        layouts = {name: layout for name, layout in self.spec.layouts.items() if name in values}
        return {**values, **self.decoded(layouts, self.encoded(layouts, values))}

    def arguments(self, method: Method, state: SpecState, given: Mapping[str, Any]) -> Arguments:
        """Return random arguments, except for those that are `given` as "method.parameter"."""

        def argument(name: str, type_: Type) -> Any:
            if (key := f"{method.name}.{name}") in given:
                return given[key]
            # A random message would hardly ever be in the network.
            if not isinstance(type_, _PLAIN) and self.random.random() < 0.7:
                held = [v for v in parts() if types.has_type(v, type_, self.members)]
                if held:
                    return types.copied(self.random.choice(sorted(held, key=shown)))
            return self.sample(type_)

        parts = cache(lambda: [*types.within([*state.values()])])
        with self._running("a constructor"):
            return {name: argument(name, t) for name, t in self._parameters[method.name].items()}


def locals_of(position: str) -> str:
    """Return the attribute with a process's variables, given the attribute with its position."""
    return position.removesuffix(PC) + LOCALS
