"""Checks a parsed document against the table of keys."""

from decimal import Decimal
from typing import Any, TypeAlias, assert_never

from quorate.cluster import bare
from quorate.importers.key import Key, Shape
from quorate.importers.key_lines import KeyPath
from quorate.importers.key_paths import shortened
from quorate.importers.keys import keys_in, name_is_enough
from quorate.importers.meant_dependency import all_of, written
from quorate.importers.meant_value import meant_value, right_form
from quorate.importers.refused_key import RefusedKeyError
from quorate.importers.stand_in import stand_in
from quorate.importers.unknown import unknown_choice, unknown_key

Table: TypeAlias = dict[str, Any]

_READABLE = 10**15
_FOUND = {
    int: "a whole number",
    float: "a number with a fraction",
    dict: "a table",
    list: "an array",
}


def checked(document: Table) -> Table:
    """The document with every key of the format. Absent keys get their default or None, and
    shorthands are written out.

    Raises `RefusedKeyError` for the first key that is wrong: first for unknown keys, in the order
    of the file; then for missing, mistyped, out-of-range or repeated ones, in the order of the
    documentation. `Cluster` checks whether names agree with each other.
    """
    return _table(document, "", ())


def _table(values: Table, table: str, where: KeyPath) -> Table:
    keys = keys_in(table)
    for name in values:
        if name not in keys:
            raise unknown_key(name, table, where)
    result: Table = {}
    for name, key in keys.items():
        place = (*where, name)
        if name in values:
            result[name] = _value(values[name], key, place)
        elif key.required:
            reason = f"this key is missing; write for example {_example(key)}"
            raise RefusedKeyError(place, reason, meant=stand_in(key, place))
        else:
            result[name] = key.default
    return result


def _value(value: object, key: Key, where: KeyPath) -> object:
    match key.shape:
        case Shape.TEXT:
            return _text(value, key, where)
        case Shape.NUMBER:
            return _number(value, key, where)
        case Shape.PERCENT:
            return _percent(value, key, where)
        case Shape.BOOLEAN:
            if isinstance(value, bool):
                return value
        case Shape.TEXTS:
            if isinstance(value, list):
                return _texts(value, key, where)
        case Shape.TABLE:
            if isinstance(value, dict):
                return _table(value, key.path, where)
        case Shape.TABLES:
            if isinstance(value, list):
                return tuple(_row(row, key, (*where, i)) for i, row in enumerate(value))
        case _:
            assert_never(key.shape)
    raise wrong_shape(key.shape.value, value, key, where)


def _text(value: object, key: Key, where: KeyPath) -> str:
    if isinstance(value, int) and str(value) in key.choices:
        quoted = f'{key.name} = "{value}"'
        reason = f"this has to be text, not a whole number; write {quoted}"
        raise RefusedKeyError(where, reason, meant=str(value))
    if isinstance(value, list) and key.is_dependency and _are_names(value):
        meant = all_of(value)
        reason = f"this has to be text, not an array; write {written(meant)}"
        raise RefusedKeyError(where, reason, meant=meant)
    if not isinstance(value, str):
        raise wrong_shape(Shape.TEXT.value, value, key, where)
    if not value.strip() and not key.may_be_empty:
        raise RefusedKeyError(where, f"this text is empty; write for example {key.example}")
    if not key.choices or value in key.choices:
        return value
    own = [(choice, choice) for choice in key.choices] if key.other_words else []
    words = (*key.other_words, *own)
    other = next((choice for word, choice in words if bare(word) == bare(value)), None)
    if other is None:
        raise unknown_choice(value, key, where)
    return other


def _are_names(values: list[object]) -> bool:
    return bool(values) and all(isinstance(value, str) and value.strip() for value in values)


def _number(value: object, key: Key, where: KeyPath) -> int:
    if not isinstance(value, int) or isinstance(value, bool):
        raise wrong_shape(Shape.NUMBER.value, value, key, where)
    if not 0 <= value <= (key.most or 0):
        shown = str(value) if abs(value) < _READABLE else "this number"
        reason = f"{shown} is out of range; use 0 to {key.most} {key.unit}"
        raise RefusedKeyError(where, reason)
    return value


def _percent(value: object, key: Key, where: KeyPath) -> Decimal:
    """Keeps the digits as written. A NaN is out of range."""
    if not isinstance(value, int | float) or isinstance(value, bool):
        raise wrong_shape(Shape.PERCENT.value, value, key, where)
    if not 0 <= value <= 100:
        shown = str(value) if abs(value) < _READABLE else "this number"
        raise RefusedKeyError(where, f"{shown} is out of range; use 0 to 100 per cent")
    return Decimal(str(value))


def _texts(values: list[object], key: Key, where: KeyPath) -> tuple[str, ...]:
    texts = list[str]()
    seen = set[str]()
    for index, value in enumerate(values):
        text = _text(value, key, (*where, index))
        if text.casefold() in seen and not key.repeats:
            reason = f"the name {shortened(text)} is given twice; names must differ"
            raise RefusedKeyError((*where, index), reason)
        texts.append(text)
        seen.add(text.casefold())
    return tuple(texts)


def _row(value: object, key: Key, where: KeyPath) -> Table:
    by_name = name_is_enough(key)
    if by_name and isinstance(value, str):
        value = {"name": value}
    if isinstance(value, dict):
        return _table(value, f"{key.path}[]", where)
    raise wrong_shape("a table or a name" if by_name else "a table", value, key, where)


def wrong_shape(wanted: str, value: object, key: Key, where: KeyPath) -> RefusedKeyError:
    """The error for a value that does not have the type that is `wanted`."""
    meant = meant_value(value, key)
    form = right_form(meant, key) if meant is not None else ""
    write = f"write {form}" if form else f"write for example {_example(key)}"
    reason = f"this has to be {wanted}, not {_found(value)}; {write}"
    return RefusedKeyError(where, reason, meant=meant)


def _example(key: Key) -> str:
    """The example of the key. For a table, also the keys that it requires."""
    match key.shape:
        case Shape.TABLE:
            inside = keys_in(key.path)
        case Shape.TABLES:
            inside = keys_in(f"{key.path}[]")
        case _:
            return key.example
    needed = " and ".join(one.example for one in inside.values() if one.required)
    # Some arrays of tables are written in one line, with all required keys.
    in_lines = key.example.startswith("[")
    return f"{key.example} with {needed} in it" if needed and in_lines else key.example


def _found(value: object) -> str:
    if isinstance(value, bool):
        return f"the boolean {str(value).lower()}"
    if isinstance(value, str):
        return f"the text {shortened(value)}"
    return _FOUND.get(type(value), "a date or a time")
