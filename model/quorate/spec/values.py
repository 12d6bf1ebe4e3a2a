"""The values of a spec as text, as plain JSON and in the Informal Trace Format (ITF)."""

import dataclasses
import enum
import keyword
import re
import unicodedata
from collections import OrderedDict, deque
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from fractions import Fraction
from typing import Any

from quorate.spec.choices import parameters_in, picks_in
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import Arguments, SpecRun, SpecState
from quorate.spec.language import Sort
from quorate.spec.types import (
    DictType,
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
    is_same,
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


def _keys(value: dict[Any, Any]) -> list[Any]:
    return [*value] if isinstance(value, OrderedDict) else ordered(value)


def spelling(label: Any) -> str:
    """Return a label as Python, such as `Site.boston` or `Site['New York']`."""
    if not isinstance(label, enum.Enum):
        return repr(label)
    name, owner = label.name, type(label)
    # Python rewrites some identifiers, such as `__x` in a class, and those with a micro sign.
    is_plain = name not in owner.__members__ or (
        name.isidentifier()
        and not (keyword.iskeyword(name) or name.startswith("__"))
        and unicodedata.is_normalized("NFKC", name)
    )
    return f"{owner.__name__}.{name}" if is_plain else f"{owner.__name__}[{name!r}]"


def shown(value: Any) -> str:
    """Formats the value as in Python, showing members by their names."""
    match value:
        case enum.Enum():
            return spelling(value)
        case set() | frozenset():
            return f"{{{', '.join(map(shown, ordered(value)))}}}"
        case dict():
            return f"{{{', '.join(f'{shown(k)}: {shown(value[k])}' for k in _keys(value))}}}"
        case list() | deque():
            return f"[{', '.join(map(shown, value))}]"
        case tuple() if not is_record(value):
            return f"({', '.join(map(shown, value))}{',' if len(value) == 1 else ''})"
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
    if is_same(old, new):
        return
    if isinstance(old, dict) and isinstance(new, dict) and _differ_by_key(old, new):
        for key in ordered(old | new):
            inner = (*path, key)
            if key not in new:
                yield Change(inner, f"del {place(inner)}")
            elif key not in old:
                yield Change(inner, f"{place(inner)} = {shown(new[key])}")
            else:
                yield from _changes(inner, old[key], new[key])
    elif isinstance(old, set | frozenset) and isinstance(new, set | frozenset) and old != new:
        if gone := old - new:
            yield Change(path, f"{place(path)} -= {shown(gone)}", removed=tuple(ordered(gone)))
        if come := new - old:
            yield Change(path, f"{place(path)} += {shown(come)}", added=tuple(ordered(come)))
    else:
        yield Change(path, f"{place(path)}: {shown(old)} -> {shown(new)}")


def _differ_by_key(first: dict[Any, Any], second: dict[Any, Any]) -> bool:
    """Whether some entry differs, and not only the order or the class of the keys."""
    return first.keys() != second.keys() or not all(is_same(first[k], second[k]) for k in first)


def mismatches(observed: Mapping[tuple[Any, ...], Any], state: SpecState, who: str) -> list[str]:
    """Where values, by their paths, differ from the state; of dicts only the keys that differ."""
    absent = object()

    def compared(path: tuple[Any, ...], seen: Any, expected: Any) -> Iterator[str]:
        if is_same(seen, expected):
            return
        if isinstance(seen, dict) and isinstance(expected, dict) and _differ_by_key(seen, expected):
            for key in ordered(expected | seen):
                yield from compared((*path, key), seen.get(key, absent), expected.get(key, absent))
        else:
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
            pairs = [[to_json(key), to_json(value[key])] for key in _keys(value)]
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
            return _variant(variant_tag(option, options), _itf(instance, value, option))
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


def variant_tag(option: Type, options: tuple[Type, ...]) -> str:
    """Return the tag that ITF gives to this option of a union."""
    match option:
        case NoneType():
            return "None"
        case _ if len(options) == 2 and NoneType() in options:
            return "Some"
        case RecordType(named) | SortType(named):
            return named.__name__
    return f"Option{options.index(option) + 1}"
