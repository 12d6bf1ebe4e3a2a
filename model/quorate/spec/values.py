"""The values of a spec as text, as plain JSON and in the Informal Trace Format (ITF)."""

import contextlib
import dataclasses
import enum
import re
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from fractions import Fraction
from functools import partial
from typing import Any, TypeAlias, assert_never

from quorate.spec.choices import parameters_in, picks_in
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import Arguments, SpecRun, SpecState
from quorate.spec.language import Sort
from quorate.spec.types import (
    BoolType,
    DictType,
    EnumType,
    IntType,
    ListType,
    NoneType,
    OtherType,
    RecordType,
    SetType,
    SortType,
    TupleType,
    Type,
    UnionType,
    has_type,
)
from quorate.text import escaped

ACTION, PICKS = "mbt::actionTaken", "mbt::nondetPicks"
"""Where Quint puts the action and its arguments in a state of ITF."""


def is_record(value: Any) -> bool:
    is_named_tuple = isinstance(value, tuple) and hasattr(value, "_fields")
    return is_named_tuple or (dataclasses.is_dataclass(value) and not isinstance(value, Sort))


def fields(record: Any) -> dict[str, Any]:
    if isinstance(record, tuple):
        return dict(record._asdict())  # type: ignore[attr-defined]
    return {field.name: getattr(record, field.name) for field in dataclasses.fields(record)}


def natural(text: str) -> list[Any]:
    """A sort key that puts node2 before node10."""
    return [(len(p), p) if n % 2 else p for n, p in enumerate(re.split(r"(\d+)", text))]


def ordered(values: Iterable[Any]) -> list[Any]:
    """Sorts the values in an order that does not depend on hashes."""
    return sorted(values, key=lambda value: natural(shown(value)))


def shown(value: Any) -> str:
    """Formats the value as in Python, showing members by their names."""
    match value:
        case enum.Enum():
            return f"{type(value).__name__}.{value.name}"
        case set() | frozenset():
            return f"{{{', '.join(map(shown, ordered(value)))}}}"
        case dict():
            return f"{{{', '.join(f'{shown(k)}: {shown(value[k])}' for k in ordered(value))}}}"
        case list() | deque():
            return f"[{', '.join(map(shown, value))}]"
        case tuple() if not is_record(value):
            return f"({', '.join(map(shown, value))})"
    return call(type(value).__name__, fields(value)) if is_record(value) else escaped(repr(value))


def call(name: str, arguments: Arguments) -> str:
    given = ", ".join(f"{key}={shown(value)}" for key, value in parameters_in(arguments).items())
    picks = ", ".join(map(shown, picks_in(arguments).values()))
    return f"{name}({given}){picks and f' [picks {picks}]'}"


def has_picks(arguments: Arguments, logged: Mapping[str, Any]) -> bool:
    """Whether a step has made the picks that a log gives as JSON or ITF. It may omit some."""
    return all(
        name in arguments and data in (to_json(arguments[name]), _untyped_itf(arguments[name]))
        for name, data in picks_in(logged).items()
    )


@dataclass(frozen=True)
class Change:
    """A change to one part of the state. `path` is an attribute and the keys within it. Only a set
    has `added` or `removed`."""

    path: tuple[Any, ...]
    text: str
    added: tuple[Any, ...] = ()
    removed: tuple[Any, ...] = ()


def place(path: tuple[Any, ...]) -> str:
    return f"{path[0]}{''.join(f'[{shown(key)}]' for key in path[1:])}"


def changes(before: SpecState, after: SpecState) -> list[Change]:
    return [change for name in after for change in _changes((name,), before[name], after[name])]


def _changes(path: tuple[Any, ...], old: Any, new: Any) -> Iterator[Change]:
    if old == new:
        return
    if isinstance(old, dict) and isinstance(new, dict):
        for key in ordered(old | new):
            inner = (*path, key)
            if key not in new:
                yield Change(inner, f"del {place(inner)}")
            elif key not in old:
                yield Change(inner, f"{place(inner)} = {shown(new[key])}")
            else:
                yield from _changes(inner, old[key], new[key])
    elif isinstance(old, set | frozenset) and isinstance(new, set | frozenset):
        if gone := old - new:
            yield Change(path, f"{place(path)} -= {shown(gone)}", removed=tuple(ordered(gone)))
        if come := new - old:
            yield Change(path, f"{place(path)} += {shown(come)}", added=tuple(ordered(come)))
    else:
        yield Change(path, f"{place(path)}: {shown(old)} -> {shown(new)}")


def mismatches(observed: Mapping[tuple[Any, ...], Any], state: SpecState, who: str) -> list[str]:
    """Where values, by their paths, differ from the state; of dicts only the keys that differ."""
    absent = object()

    def compared(path: tuple[Any, ...], seen: Any, expected: Any) -> Iterator[str]:
        if isinstance(seen, dict) and isinstance(expected, dict):
            for key in ordered(expected | seen):
                yield from compared((*path, key), seen.get(key, absent), expected.get(key, absent))
        elif seen != expected:
            theirs, ours = ("absent" if v is absent else shown(v) for v in (seen, expected))
            yield f"{place(path)} is {theirs} in {who} but {ours} in the spec"

    return [
        text
        for path, seen in observed.items()
        for text in compared(
            path, seen, state[path[0]].get(path[1], absent) if path[1:] else state[path[0]]
        )
    ]


def to_json(value: Any) -> Any:
    """A record is `{"Name": {fields}}`. A dict is an object if its keys are names, and else a list
    of pairs."""
    match value:
        case Sort() | enum.Enum():
            return value.name
        case set() | frozenset():
            return [to_json(item) for item in ordered(value)]
        case tuple() | list() | deque() | range() if not is_record(value):
            return [to_json(item) for item in value]
        case Fraction():
            return str(value)
        case dict():
            pairs = [[to_json(key), to_json(value[key])] for key in ordered(value)]
            return dict(pairs) if all(isinstance(key, str) for key, _ in pairs) else pairs
        case bytes():
            return value.decode("latin-1")
    return {type(value).__name__: named_json(fields(value))} if is_record(value) else value


def named_json(values: Mapping[str, Any]) -> dict[str, Any]:
    return {name: to_json(value) for name, value in values.items()}


def to_itf(instance: SpecInstance, run: SpecRun) -> dict[str, Any]:
    """The run in ITF, with the actions and arguments as `quint run --mbt` writes them."""
    parameters = {action.name: dict(action.parameters) for action in instance.actions}
    for step in run.steps:
        parameters[step.action] |= dict.fromkeys(picks_in(step.arguments), OtherType(None, ""))
    nothing = {name: _variant("None", {"#tup": []}) for p in parameters.values() for name in p}

    def state(index: int, action: str, arguments: Arguments, values: SpecState) -> dict[str, Any]:
        picks = {
            name: _variant("Some", _itf(instance, value, parameters[action][name]))
            for name, value in arguments.items()
        }
        written = {a.name: _itf(instance, values[a.name], a.type) for a in instance.attributes}
        return {"#meta": {"index": index}, ACTION: action, PICKS: nothing | picks, **written}

    states = [state(0, "init", {}, run.initial)]
    states += [state(n, s.action, s.arguments, s.state) for n, s in enumerate(run.steps, 1)]
    return {
        "#meta": {"format": "ITF", "description": f"a run of {instance.spec.__name__}"},
        "params": [a.name for a in instance.attributes if a.is_constant],
        "vars": [*(a.name for a in instance.attributes if not a.is_constant), ACTION, PICKS],
        "states": states,
        **({} if run.loop_start is None else {"loop": run.loop_start}),
    }


def _variant(tag: str, value: Any) -> dict[str, Any]:
    return {"tag": tag, "value": value}


def _itf(instance: SpecInstance, value: Any, type_: Type) -> Any:
    match type_:
        case UnionType(options):
            option = next(o for o in options if has_type(value, o, instance.members))
            return _variant(_tag(option, options), _itf(instance, value, option))
        case ListType(item=item) | OtherType(arguments=(item,)) if isinstance(
            value, list | deque | tuple
        ):
            return [_itf(instance, part, item) for part in value]
        case RecordType(fields=types) | OtherType(fields=(_, *_) as types):
            return {name: _itf(instance, getattr(value, name), field) for name, field in types}
        case TupleType(items):
            return {"#tup": [_itf(instance, *pair) for pair in zip(value, items, strict=True)]}
        case SetType(item):
            return {"#set": [_itf(instance, member, item) for member in ordered(value)]}
        case DictType(key, item):
            pairs = ((k, value[k]) for k in ordered(value))
            return {"#map": [[_itf(instance, k, key), _itf(instance, v, item)] for k, v in pairs]}
    return _untyped_itf(value)


def _untyped_itf(value: Any) -> Any:
    if value is None:
        return {"#tup": []}
    return {"#bigint": str(value)} if type(value) is int else to_json(value)


def _tag(option: Type, options: tuple[Type, ...]) -> str:
    match option:
        case NoneType():
            return "None"
        case _ if len(options) == 2 and NoneType() in options:
            return "Some"
        case RecordType(named) | SortType(named):
            return named.__name__
    return f"Option{options.index(option) + 1}"


MemberNamed: TypeAlias = Callable[[type[Sort], str], Any]


def from_json(data: Any, type_: Type, member: MemberNamed, *, strict: bool = False) -> Any:
    """Reads what `to_json` and `to_itf` write. A record may leave out its name if its fields tell
    it. Raises `ValueError`, whose text says what was expected. If `strict`, the list for a set or
    dict must not repeat a key."""
    try:
        return _read(data, type_, member, strict=strict)
    except (KeyError, TypeError):
        raise ValueError(f"expected {described(type_)}") from None


def _read(data: Any, type_: Type, member: MemberNamed, *, strict: bool) -> Any:
    read = partial(from_json, member=member, strict=strict)

    def distinct(collection: Any) -> Any:
        if strict and len(collection) < len(data):
            raise ValueError("expected no repeated members or keys")
        return collection

    match data, type_:
        case ({"#set": inner}, SetType()) | ({"#tup": inner}, TupleType()):
            data = inner
        case {"#map": inner}, DictType():
            data = inner
        case {"#tup": []}, NoneType() | EnumType():
            data = None
        case {"#bigint": str(digits)}, _ if re.fullmatch(r"-?[0-9]{1,4000}", digits):
            data = int(digits)
    match type_, data:
        case (BoolType(), bool()) | (NoneType(), None):
            return data
        case IntType(), _ if has_type(data, type_, {}):
            return data
        case EnumType(values), _:
            for value in values:
                forms = [to_json(value)]
                if isinstance(value, enum.Enum):
                    forms.append(value.value)
                if any(type(data) is type(form) and data == form for form in forms):
                    return value
        case SortType(sort), str() | int() if not isinstance(data, bool):
            return member(sort, str(data))
        case OtherType(cls, fields=()), str() | int() | float() if cls in (type(data), None):
            return data
        case OtherType(cls, arguments=(item,)), list() if cls is tuple:
            return tuple(read(value, item) for value in data)
        case ListType(cls, item, longest), list() if longest is None or len(data) <= longest:
            return cls(read(value, item) for value in data)
        case RecordType(record, types) | OtherType(record, fields=(_, *_) as types), dict():
            if data.keys() == {record.__name__} != dict(types).keys():
                data = data[record.__name__]
            if isinstance(data, dict) and data.keys() == dict(types).keys():
                return record(**{n: read(data[n], field) for n, field in types})
        case TupleType(items), list() if len(data) == len(items):
            return tuple(read(*pair) for pair in zip(data, items, strict=True))
        case SetType(item, frozen), list():
            return distinct((frozenset if frozen else set)(read(v, item) for v in data))
        case DictType(key, item), dict():
            return {key_of(k, key, member): read(v, item) for k, v in data.items()}
        case DictType(key, item), list():
            return distinct(dict(read(pair, TupleType((key, item))) for pair in data))
        case UnionType(options), _:
            return _read_union(data, options, read)
    raise TypeError


def _read_union(data: Any, options: tuple[Type, ...], read: Callable[[Any, Type], Any]) -> Any:
    if isinstance(data, dict) and data.keys() == {"tag", "value"}:
        for option in options:
            if _tag(option, options) == data["tag"]:
                return read(data["value"], option)
    readings: list[Any] = []
    # Any name can be a member, so sorts are tried only if nothing else fits.
    for option in sorted(options, key=lambda option: isinstance(option, SortType)):
        if not (readings and isinstance(option, SortType)):
            with contextlib.suppress(ValueError):
                readings.append(read(data, option))
    if not readings:
        raise TypeError
    if len(readings) > 1 and is_record(readings[0]):
        name = type(readings[0]).__name__
        raise ValueError(f'several records have these fields; name one, as in {{"{name}": ...}}')
    return readings[0]


def key_of(text: str, type_: Type, member: MemberNamed) -> Any:
    """The keys of a JSON object are strings, also where they mean something else."""
    try:
        return from_json(text, type_, member)
    except ValueError:
        meant = {"true": True, "false": False, "null": None}.get(text, {"#bigint": text})
        return from_json(meant, type_, member)


def described(type_: Type) -> str:
    """What a value of the type looks like in JSON."""
    match type_:
        case BoolType():
            return "true or false"
        case NoneType():
            return "null"
        case IntType(low, high):
            return "an integer" if low is None else f"an integer from {low} to {high}"
        case EnumType(values):
            return f"one of {', '.join(shown(to_json(value)) for value in values)}"
        case SortType(sort):
            return f"the name of a member of {sort.__name__}"
        case RecordType(record, types):
            return f"{record.__name__} with the keys {', '.join(dict(types))}"
        case TupleType(items):
            return f"a list of {len(items)} items"
        case UnionType(options):
            return ", or ".join(map(described, options))
        case ListType(longest=int(longest)):
            return f"a list of up to {longest} items"
        case SetType() | ListType():
            return "a list"
        case OtherType(cls):
            return f"a {getattr(cls, '__name__', 'value')}"
        case DictType():
            return "an object or a list of pairs"
        case _:
            assert_never(type_)
