"""The keys of the native format as a JSON Schema for editors."""

from collections.abc import Sequence
from typing import Any

from quorate.checker.takeovers import TIME_PATTERN
from quorate.families.windows.config import (
    QUORUM_RULES,
    FailbackPolicy,
    QuorumRule,
    ResourceKind,
    WindowsVersion,
)
from quorate.families.windows.readers.key import Key, Shape
from quorate.families.windows.readers.keys import WITNESS_WORDS, keys_in, name_is_enough
from quorate.families.windows.readers.resource_types import TYPES
from quorate.families.windows.readers.spellings import ALIASES

_NOT_EMPTY = {"type": "string", "pattern": r"\S"}
_OTHER_FORMS: dict[str, dict[str, Any]] = {
    "version": {"enum": [int(year.value) for year in WindowsVersion if year.value.isdecimal()]},
    "groups[].failback": {"type": "boolean"},
    "groups[].resources[].depends_on": {"type": "array", "items": _NOT_EMPTY},
}
"""The values that `spellings.normalise` converts."""


def _names(path: str) -> list[str]:
    """The name of a key, and its alias if it has one."""
    name = path.rpartition(".")[2]
    return [name, ALIASES[path]] if path in ALIASES else [name]


def _is_one_of(path: str, values: Sequence[object]) -> dict[str, Any]:
    """Matches a table in which the key at `path` has one of the values."""
    return {
        "anyOf": [
            {"properties": {name: {"enum": values}}, "required": [name]} for name in _names(path)
        ]
    }


def _only_if(key: str, path: str, values: Sequence[object]) -> dict[str, Any]:
    """Allows `key` in a row only if the key at `path` has one of the values."""
    return {"if": {"not": _is_one_of(path, values)}, "then": {"properties": {key: False}}}


_IN_A_WINDOW = [policy.value for policy in FailbackPolicy if policy.needs_window]
_ADDRESSES = [
    ResourceKind.ADDRESS.value,
    *(name for name, kind in TYPES.items() if kind is ResourceKind.ADDRESS),
]
_AGREEMENTS = {
    "groups[]": [
        _only_if("failback_window", "groups[].failback", [*_IN_A_WINDOW, True]),
        {
            "if": _is_one_of("groups[].failback", _IN_A_WINDOW),
            "then": {"required": ["failback_window"]},
        },
    ],
    "groups[].resources[]": [_only_if("subnet", "groups[].resources[].kind", _ADDRESSES)],
}
"""Rows in which two keys do not fit together."""


def json_schema() -> dict[str, Any]:
    """The schema (draft 2020-12) of a parsed cluster file.

    It covers types, ranges, unknown and missing keys, and keys that depend on each other: mode and
    witness, failback and its window, address and subnet. Only quorate itself checks whether names
    are declared and unique, and what dependencies mean.
    """
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "quorate cluster file",
        "description": "A failover cluster: its nodes, its votes and what it has to survive.",
        **_table(""),
    }


def _table(table: str) -> dict[str, Any]:
    properties, required, rules = {}, [], [*_AGREEMENTS.get(table, ())]
    for name, key in keys_in(table).items():
        properties[name] = _described(key)
        if alias := ALIASES.get(key.path):
            # A reference saves a second copy of the large top-level tables.
            properties[alias] = properties[name] if table else {"$ref": f"#/properties/{name}"}
            rules.append({"if": {"required": [name]}, "then": {"properties": {alias: False}}})
            if key.required:
                rules.append({"anyOf": [{"required": [name]}, {"required": [alias]}]})
        elif key.required:
            required.append(name)
    if not table:
        rules += map(_witness_of, QUORUM_RULES)
    return {
        "type": "object",
        "properties": properties,
        "required": required,
        "additionalProperties": False,
        **({"allOf": rules} if rules else {}),
    }


def _described(key: Key) -> dict[str, Any]:
    sentences = [key.meaning]
    if key.unit:
        sentences.append(f"Counted in {key.unit}.")
    if key.otherwise:
        sentences.append(f"If absent: {key.otherwise}.")
    value = _value(key)
    if key.path in _OTHER_FORMS:
        value = {"anyOf": [value, _OTHER_FORMS[key.path]]}
    schema = {"description": " ".join(sentences), **value}
    if key.default is not None:
        schema["default"] = key.default
    return schema


def _value(key: Key) -> dict[str, Any]:
    match key.shape:
        case Shape.TEXT:
            if key.choices:
                return {"enum": [*key.choices, *(word for word, _ in key.other_words)]}
            return {"type": "string"} if key.may_be_empty else _NOT_EMPTY
        case Shape.NUMBER:
            return {"type": "integer", "minimum": 0, "maximum": key.most}
        case Shape.BOOLEAN:
            return {"type": "boolean"}
        case Shape.TEXTS:
            return _array(key, {"enum": list(key.choices)} if key.choices else _NOT_EMPTY)
        case Shape.TABLE:
            return _table(key.path)
        case Shape.PERCENT:
            return {"type": "number", "minimum": 0, "maximum": 100}
        case Shape.TIME:
            return {
                "type": ["string", "number"],
                "pattern": TIME_PATTERN,
                "minimum": 0,
                "exclusiveMaximum": 10**9,
            }
        case Shape.TABLES:
            row = _table(f"{key.path}[]")
            if name_is_enough(key):
                # With anyOf, an editor would reject the whole row without naming the wrong key.
                row |= {**_NOT_EMPTY, "type": ["object", "string"]}
            return _array(key, row)


def _array(key: Key, items: dict[str, Any]) -> dict[str, Any]:
    bounds = {"maxItems": key.most} if key.most else {}
    return {
        "type": "array",
        "items": items,
        "minItems": key.least,
        "uniqueItems": not key.repeats,
        **bounds,
    }


def _witness_of(rule: QuorumRule) -> dict[str, Any]:
    """What a mode requires of the witness table."""
    wanted: dict[str, Any]
    if rule.witness_kind is None:
        wanted = {"properties": {"witness": False}}
    else:
        named = rule.witness_kind.value
        words = [word for word, kind_of_it in WITNESS_WORDS if kind_of_it == named]
        kind = {"properties": {name: {"enum": [named, *words]} for name in _names("witness.kind")}}
        wanted = {"properties": {"witness": kind}, "required": ["witness"]}
    chosen = _is_one_of("quorum.mode", [rule.mode])
    return {"if": {"properties": {"quorum": chosen}, "required": ["quorum"]}, "then": wanted}
