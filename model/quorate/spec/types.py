"""The types of the spec language, read from annotations, and their values in Python."""

import copy
import dataclasses
import enum
import functools
import itertools
import operator
import types
import typing
from collections import OrderedDict, deque
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Annotated, Any, Literal, TypeVar, assert_never

from quorate.spec.language import CLOCK, Length, Range, Sort

type Members = Mapping[type, tuple[Any, ...]]


@dataclass(frozen=True)
class BoolType:
    pass


@dataclass(frozen=True)
class NoneType:
    pass


@dataclass(frozen=True)
class IntType:
    low: int | None = None
    high: int | None = None


@dataclass(frozen=True)
class EnumType:
    """A `Literal` or an `Enum`."""

    values: tuple[Any, ...]
    _classes: tuple[type, ...] = dataclasses.field(init=False, repr=False)
    """Keeps apart types whose values are equal, such as two `IntEnum`s."""

    def __post_init__(self) -> None:
        object.__setattr__(self, "_classes", tuple(map(type, self.values)))


@dataclass(frozen=True)
class SortType:
    sort: type[Sort]


@dataclass(frozen=True)
class RecordType:
    """A frozen dataclass or a named tuple. The compiler also uses it for a mutable dataclass."""

    record: type
    fields: tuple[tuple[str, Type], ...]


@dataclass(frozen=True)
class TupleType:
    items: tuple[Type, ...]


@dataclass(frozen=True)
class UnionType:
    options: tuple[Type, ...]


@dataclass(frozen=True)
class SetType:
    item: Type
    frozen: bool = False


@dataclass(frozen=True)
class DictType:
    """A dict need not have every key."""

    key: Type
    value: Type


@dataclass(frozen=True)
class ListType:
    """The type of a list or deque (`cls`). The compiler also uses it for `tuple[X, ...]`."""

    cls: type
    item: Type
    longest: int | None = None


@dataclass(frozen=True)
class OtherType:
    """A type that only CPython runs; `reason` says why it is not compiled. `cls` is the class of
    its values, or None if that is not checked. `arguments` are those of a generic class, and
    `fields` those of a dataclass."""

    cls: Any
    reason: str
    arguments: tuple[Type, ...] = ()
    fields: tuple[tuple[str, Type], ...] = ()


type Type = (
    BoolType
    | NoneType
    | IntType
    | EnumType
    | SortType
    | RecordType
    | TupleType
    | UnionType
    | SetType
    | DictType
    | ListType
    | OtherType
)


class UnsupportedType(Exception):
    """The message says what is wrong with an annotation, and what to write instead."""


class MisplacedClock(UnsupportedType):
    """`q.Clock` is part of another type, or the type of a parameter."""


def type_of(annotation: Any, constants: Mapping[str, Any], outer: tuple[type, ...] = ()) -> Type:
    """The type that an annotation declares. `constants` are the values that a `Range` may name."""

    def inner(annotation: Any, *records: type) -> Type:
        return type_of(annotation, constants, (*outer, *records))

    if alias := _alias_of(annotation):
        # A generic alias may be its own argument, as in Pair[Pair[int]], but not without end.
        if outer.count(alias) > _MOST_NESTED:
            raise UnsupportedType(f"{alias.__name__} contains itself; refer to others by a q.Sort")
        return inner(_meaning(annotation), alias)
    origin, arguments = typing.get_origin(annotation), typing.get_args(annotation)
    if origin is Annotated:
        base = inner(arguments[0])
        for extra in arguments[1:]:
            if isinstance(extra, Range):
                base = _bounded(base, extra, constants)
            elif isinstance(extra, Length):
                base = _with_length(base, extra, constants)
            elif isinstance(extra, OtherType):  # A library says why its attribute is not compiled.
                base = extra
            elif extra == CLOCK:
                raise MisplacedClock(
                    "q.Clock can only be the whole type of an attribute, as in now: q.Clock = 0; "
                    "write int here"
                )
        return base
    if annotation is bool:
        return BoolType()
    if annotation is int:
        return IntType()
    if annotation in (None, types.NoneType):
        return NoneType()
    if origin is Literal:
        return EnumType(arguments)
    if origin in (typing.Union, types.UnionType):
        return UnionType(tuple(map(inner, arguments)))
    if origin in (set, frozenset) and arguments:
        return SetType(inner(arguments[0]), origin is frozenset)
    if origin is dict and len(arguments) == 2:
        return DictType(inner(arguments[0]), inner(arguments[1]))
    if origin in (list, deque) and len(arguments) == 1:
        return ListType(origin, inner(arguments[0]))
    if origin is tuple and ... not in arguments:
        return TupleType(tuple(map(inner, arguments)))
    if isinstance(annotation, type):
        if issubclass(annotation, Sort):
            return SortType(annotation)
        if issubclass(annotation, enum.Enum) and not issubclass(annotation, enum.Flag):
            return EnumType(tuple(annotation))
        if dataclasses.is_dataclass(annotation) or hasattr(annotation, "_fields"):
            return _record(annotation, constants, outer)
    cls = origin or annotation
    name, remedy = getattr(cls, "__name__", cls), _REMEDIES.get(cls, _TYPES)
    if not (isinstance(cls, type) or cls is Any or isinstance(cls, TypeVar | typing.NewType)):
        raise UnsupportedType(f"{name} is not a supported type; {_TYPES}")
    parts = tuple(inner(argument) for argument in arguments if argument is not ...)
    is_checked = isinstance(cls, type) and cls is not Any and not typing.is_typeddict(cls)
    return OtherType(cls if is_checked else None, f"{name} is not compiled; {remedy}", parts)


def _record(record: Any, constants: Mapping[str, Any], outer: tuple[type, ...]) -> Type:
    name = record.__name__
    if record in outer:
        return OtherType(record, f"{name} contains itself; refer to others by a q.Sort")
    try:
        hints = typing.get_type_hints(record, include_extras=True)
    except NameError as error:
        raise UnsupportedType(f"{name} cannot be read ({error}); define it") from None
    names = field_names(record)
    fields = tuple((n, type_of(hints.get(n, Any), constants, (*outer, record))) for n in names)
    if issubclass(record, tuple) or record.__dataclass_params__.frozen:
        return RecordType(record, fields)
    reason = (
        f"{name} is mutable; declare an attribute of the spec for each of its fields "
        f"({', '.join(names)}), or write @dataclass(frozen=True) if no field ever changes"
    )
    return OtherType(record, reason, fields=fields)


def field_names(record: Any) -> Sequence[str]:
    """The field names of a dataclass or a named tuple class."""
    if issubclass(record, tuple):
        return list(getattr(record, "_fields", ()))
    return [field.name for field in dataclasses.fields(record)]


def _alias_of(annotation: Any) -> Any:
    """What a `type` statement has made, with or without arguments; None for other annotations."""
    alias = typing.get_origin(annotation) or annotation
    return alias if isinstance(alias, typing.TypeAliasType) else None


def unaliased(annotation: Any) -> Any:
    """The annotation that a `type` statement names. What is wrong with it is left to `type_of`."""
    with suppress(UnsupportedType):
        for _ in range(_MOST_NESTED):
            annotation = _meaning(annotation) if _alias_of(annotation) else annotation
    return annotation


def _meaning(annotation: Any) -> Any:
    alias, arguments = _alias_of(annotation), typing.get_args(annotation)
    try:
        value = alias.__value__
    except NameError as error:
        raise UnsupportedType(f"{alias.__name__} cannot be read ({error}); define it") from None
    given = dict(zip(alias.__type_params__, arguments, strict=False))
    if parameters := getattr(value, "__parameters__", ()):
        return value[tuple(given.get(parameter, parameter) for parameter in parameters)]
    return given.get(value, value) if isinstance(value, typing.TypeVar) else value


_MOST_NESTED = 5
_TYPES = "use bool, int, Literal, an Enum, a q.Sort, None, set, dict, tuple or a frozen dataclass"
_REMEDIES = {
    str: 'list its values, as in Literal["idle", "busy"]',
    float: "count in whole units with int",
    list: "give the type of its items, as in list[Node]",
    deque: "give the type of its items, as in deque[Node]",
    tuple: "give the type of each item, as in tuple[Node, bool]",
    set: "give the type of its items, as in set[Node]",
    dict: "give the types of its keys and values, as in dict[Node, bool]",
}


def _with_length(base: Type, length: Length, constants: Mapping[str, Any]) -> ListType:
    if not isinstance(base, ListType) or base.longest is not None:
        raise UnsupportedType(
            "q.Length bounds a list or a deque once; write Annotated[list[Node], q.Length(3)]"
        )
    most = constants.get(length.most) if isinstance(length.most, str) else length.most
    if type(most) is not int or most < 0:
        raise UnsupportedType(
            "q.Length takes a count, or the name of a constant that holds a count"
        )
    return replace(base, longest=most)


def _bounded(base: Type, bounds: Range, constants: Mapping[str, Any]) -> IntType:
    if base != IntType():
        raise UnsupportedType("q.Range bounds an int once; write Annotated[int, q.Range(0, 3)]")
    low, high = (
        constants.get(bound) if isinstance(bound, str) else bound
        for bound in (bounds.low, bounds.high)
    )
    for bound in (bounds.low, bounds.high):
        if isinstance(bound, str) and bound in constants and type(constants[bound]) is not int:
            raise UnsupportedType(
                f"q.Range needs an integer value for {bound}; use a plain int and q.require instead"
            )
    if type(low) is not int or type(high) is not int or low > high:
        raise UnsupportedType(
            "q.Range takes two integers or names of integer constants; write the lower bound first"
        )
    return IntType(low, high)


def values_of(type_: Type, members: Members) -> Iterator[Any]:
    """Yields each of the type's values as a new object. Raises `UnsupportedType` for an unbounded
    integer."""

    def product(*parts: Type) -> Iterator[tuple[Any, ...]]:
        return itertools.product(*(values_of(part, members) for part in parts))

    match type_:
        case BoolType():
            yield from (False, True)
        case NoneType():
            yield None
        case IntType(low, high):
            if low is None or high is None:
                raise UnsupportedType("an int has infinitely many values; bound it with q.Range")
            yield from range(low, high + 1)
        case EnumType(values):
            yield from values
        case SortType(sort):
            yield from members[sort]
        case OtherType(fields=()):
            raise UnsupportedType("its values cannot be listed; use a Literal, an Enum or a q.Sort")
        case RecordType(record, fields) | OtherType(record, fields=fields):
            for row in product(*(field for _, field in fields)):
                yield record(**dict(zip(dict(fields), row, strict=True)))
        case TupleType(items):
            yield from product(*items)
        case UnionType(options):
            for option in options:
                yield from values_of(option, members)
        case SetType(item, frozen):
            every = list(values_of(item, members))
            for size in range(len(every) + 1):
                yield from map(frozenset if frozen else set, itertools.combinations(every, size))
        case ListType(cls, item, longest):
            if longest is None:
                raise UnsupportedType(
                    f"a {cls.__name__} has infinitely many values; bound it with q.Length"
                )
            for length in range(longest + 1):
                yield from (cls(map(copied, row)) for row in product(*[item] * length))
        case DictType(key, value):
            keys = list(values_of(key, members))
            for present in values_of(SetType(key), members):
                ordered = [key for key in keys if key in present]
                for row in product(*[value] * len(ordered)):
                    yield dict(zip(ordered, map(copied, row), strict=True))
        case _:
            assert_never(type_)


def has_type(value: Any, type_: Type, members: Members) -> bool:
    # This runs for every part of every state, so the most frequent types come first.
    match type_:
        case SortType(sort):
            return isinstance(value, sort) and value in members[sort][value.index : value.index + 1]
        case IntType(low, high):
            return (
                type(value) is int
                and (low is None or low <= value)
                and (high is None or value <= high)
            )
        case DictType(key_type, value_type):
            return (
                isinstance(value, dict)
                and _all_have_type(value, key_type, members)
                and _all_have_type(value.values(), value_type, members)
            )
        case SetType(item, frozen):
            cls = frozenset if frozen else set
            return isinstance(value, cls) and _all_have_type(value, item, members)
        case BoolType():
            return isinstance(value, bool)
        case UnionType(options):
            return any(has_type(value, option, members) for option in options)
        case NoneType():
            return value is None
        case EnumType(values):
            return any(type(value) is type(option) and value == option for option in values)
        case RecordType(record, fields):
            return type(value) is record and all(
                has_type(getattr(value, name), field, members) for name, field in fields
            )
        case TupleType(items):
            return (
                type(value) is tuple
                and len(value) == len(items)
                and all(has_type(*pair, members) for pair in zip(value, items, strict=True))
            )
        case ListType(kind, item, longest):
            return (
                isinstance(value, list | deque | tuple)
                and isinstance(value, kind)
                and (longest is None or len(value) <= longest)
                and _all_have_type(value, item, members)
            )
        case OtherType():
            return _has_other_type(value, type_, members)
        case _:
            assert_never(type_)


def _all_have_type(values: Iterable[Any], type_: Type, members: Members) -> bool:
    return all(map(has_type, values, itertools.repeat(type_), itertools.repeat(members)))


def _has_other_type(value: Any, type_: OtherType, members: Members) -> bool:
    cls, arguments = type_.cls, type_.arguments
    if cls is not None and not isinstance(value, (float, int) if cls is float else cls):
        return False
    pairs = [(getattr(value, name), field) for name, field in type_.fields]
    if arguments and isinstance(value, dict):
        pairs += ((key, arguments[0]) for key in value)
        pairs += ((item, argument) for item in value.values() for argument in arguments[1:])
    elif len(arguments) == 1 and isinstance(value, list | deque | tuple | set | frozenset):
        pairs += ((item, arguments[0]) for item in value)
    return all(has_type(*pair, members) for pair in pairs)


_LONG = 32
_SCALARS = {bool, int, str, frozenset, types.NoneType}


def copied(value: Any) -> Any:
    """A value that shares nothing changeable with this one."""
    cls = type(value)
    if cls in _SCALARS:
        return value
    if cls is dict:
        return {key: copied(item) for key, item in value.items()}
    if cls is set:
        return set(value)
    if cls is list:
        return [*map(copied, value)]
    return value if _is_fixed(value) else copy.deepcopy(value)


def is_flat(type_: Type) -> bool:
    """Whether it is a list, set or dict of any length, in which no item can be changed."""
    whole, *inner = parts(type_)
    containers = ListType | SetType | DictType
    changeable = (p for p in inner if isinstance(p, containers | OtherType))
    is_fixed = all(p.frozen if isinstance(p, SetType) else is_text(p) for p in changeable)
    return isinstance(whole, containers) and getattr(whole, "longest", None) is None and is_fixed


def copied_flat(value: Any) -> Any:
    """Copy a value of a flat type, without looking at its items."""
    return value.copy() if type(value) in (list, set, dict) else copied(value)


def added_to(before: Any, value: Any) -> Any:
    """Return what a long and flat container has gained. Return any other value whole."""
    cls = type(value)
    if cls is not type(before) or cls not in (list, set, dict) or len(value) < _LONG:
        return value
    # Only the same objects are known to be of the type, since 1.0 equals 1.
    if cls is list:
        return value[len(before) :] if all(map(operator.is_, value, before)) else value
    known = set(map(id, before))
    if cls is set:
        return {item for item in value if id(item) not in known}
    return {k: item for k, item in value.items() if id(k) not in known or before[k] is not item}


def _is_fixed(value: Any) -> bool:
    if isinstance(value, (Sort, enum.Enum)):
        return True
    try:
        hash(value)
    except TypeError:
        return False
    parameters = getattr(value, "__dataclass_params__", None)
    return parameters is None or bool(parameters.frozen)


def frozen(value: Any) -> Any:
    """A hashable value that is equal for equal ones."""
    cls = type(value)
    if cls is set:
        return frozenset(value)
    if isinstance(value, dict):
        pairs = ((key, frozen(item)) for key, item in value.items())
        return tuple(pairs) if cls is OrderedDict else frozenset(pairs)
    if cls in _SCALARS or _is_fixed(value):
        return value
    if dataclasses.is_dataclass(value):
        value = [getattr(value, field.name) for field in dataclasses.fields(value)]
    return cls, tuple(map(frozen, value))


def exact(value: Any, *, keeps_order: bool = False) -> Hashable:
    """A hashable key for the value that, unlike `frozen`, distinguishes types, as in 1 and True.
    With `keeps_order`, the order of each dict counts."""
    cls: Any = type(value)
    if cls in (bool, int, str, types.NoneType) or isinstance(value, Sort):
        return cls, value
    inner = _exact_in_order if keeps_order else exact
    if isinstance(value, dict):
        pairs = [(inner(key), inner(item)) for key, item in value.items()]
        return cls, (tuple if keeps_order or cls is OrderedDict else frozenset)(pairs)
    if isinstance(value, (set, frozenset)):
        return cls, frozenset(map(inner, value))
    if cls is float:
        return cls, repr(value)  # 0.0 equals -0.0, and nan differs from itself.
    if dataclasses.is_dataclass(value):
        value = [getattr(value, field.name) for field in dataclasses.fields(value)]
    return cls, tuple(map(inner, value)) if isinstance(value, (list, tuple, deque)) else value


_exact_in_order = functools.partial(exact, keeps_order=True)


def without_names(key: Any) -> Any:
    """Return an `exact` key with the index of each member in place of the member."""
    if type(key) in (tuple, frozenset):
        return type(key)(map(without_names, key))
    return key.index if isinstance(key, Sort) else key


def is_same(first: Any, second: Any) -> bool:
    """Whether two values are equal, and do not differ as `Commit(1)` and `Abort(1)` do.

    Python finds such named tuples equal. Their classes are compared by name, because a driver has
    its own copies of a spec's classes.
    """
    return bool(first == second) and _has_same_names(first, second)


def _has_same_names(first: Any, second: Any) -> bool:
    if first is second or type(first) in (bool, int, str):
        return True
    both = first, second
    if len({type(own).__name__ for own in both if hasattr(type(own), "_fields")}) > 1:
        return False
    pairs: Iterable[tuple[Any, Any]] = ()
    if all(isinstance(own, list | deque | tuple) for own in both):
        pairs = zip(first, second, strict=False)
    elif all(isinstance(own, set | frozenset) for own in both):
        partners = {item: item for item in second}
        pairs = ((item, partners.get(item)) for item in first)
    elif all(isinstance(own, dict) for own in both):
        entries = {entry[0]: entry for entry in second.items()}
        pairs = ((entry, entries.get(entry[0])) for entry in first.items())
    elif dataclasses.is_dataclass(first) and type(first) is type(second):
        pairs = ((getattr(first, n), getattr(second, n)) for n in field_names(type(first)))
    return all(itertools.starmap(_has_same_names, pairs))


def is_changeable(cls: Any) -> bool:
    if hasattr(cls, "__dataclass_params__"):
        return not cls.__dataclass_params__.frozen
    return issubclass(cls, set | dict | list | deque)


def changeable_in(value: Any) -> list[int]:
    """The ids of the objects within it that can be changed; none if it contains itself."""
    with suppress(RecursionError):
        return [id(part) for part in within(value) if is_changeable(type(part))]
    return []


def rewritten(type_: Type, rewrite: Callable[[Type], Type]) -> Type:
    """Applies `rewrite` to the type and to each type within it, innermost first."""

    def inner(part: Type) -> Type:
        return rewritten(part, rewrite)

    match type_:
        case RecordType(fields=fields) | OtherType(fields=fields):
            type_ = replace(type_, fields=tuple((name, inner(part)) for name, part in fields))
        case TupleType(parts) | UnionType(parts):
            type_ = type(type_)(tuple(map(inner, parts)))
        case SetType(item=item) | ListType(item=item):
            type_ = replace(type_, item=inner(item))
        case DictType(key, value):
            type_ = DictType(inner(key), inner(value))
    return rewrite(type_)


def with_ints(type_: Type, tried: tuple[int, ...]) -> Type:
    """The type with these values for each int that has no bounds."""
    return rewritten(type_, lambda part: EnumType(tried) if part == IntType() else part)


def is_text(type_: Type) -> bool:
    return isinstance(type_, OtherType) and type_.cls is str


def within(value: Any) -> Iterator[Any]:
    """The value, and every value within it."""
    yield value
    if isinstance(value, dict):
        value = [part for pair in value.items() for part in pair]
    elif dataclasses.is_dataclass(value) and not isinstance(value, Sort | type):
        value = [getattr(value, field.name) for field in dataclasses.fields(value)]
    if isinstance(value, list | deque | tuple | set | frozenset):
        for part in value:
            yield from within(part)


def parts(type_: Type) -> Iterator[Type]:
    """The type, and every type within it."""
    yield type_
    match type_:
        case RecordType(fields=fields):
            inner = tuple(field for _, field in fields)
        case OtherType(arguments=arguments, fields=fields):
            inner = (*arguments, *(field for _, field in fields))
        case TupleType(inner) | UnionType(inner):
            pass
        case SetType(item=item) | ListType(item=item):
            inner = (item,)
        case DictType(key, value):
            inner = (key, value)
        case _:
            inner = ()
    for part in inner:
        yield from parts(part)
