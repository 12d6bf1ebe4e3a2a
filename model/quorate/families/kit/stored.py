"""Frozen dataclasses as JSON values, for trace lines and certificates.

What a release stored must open in every later one. So a new field needs a default that means what
the data meant without it, and a field keeps its name and type. Any other change raises `VERSION`,
and `read` then converts the older data.
"""

from collections.abc import Mapping
from dataclasses import MISSING, field, fields, is_dataclass
from types import UnionType
from typing import Any, Literal, TypeAliasType, Union, get_args, get_origin

from quorate.errors import InputError
lazy from quorate.checker.trace_lines import SCENARIO_VERSION

VERSION = 2
"""The current format version. Data without a version has version 1."""

_LATER = "this was written by a later release of quorate; upgrade to read it"


def unstored_place() -> Any:
    """A field for the line of a value, which is neither compared nor stored."""
    return field(default=None, compare=False, repr=False, kw_only=True)


def optional(default: Any) -> Any:
    """A field that is stored only if it has another value, so that the certificates of
    releases without it still match."""
    return field(default=default, kw_only=True, metadata={"optional": True})


def stored(family: str, scenario: object) -> dict[str, Any]:
    return {family: to_json(scenario), SCENARIO_VERSION: VERSION}


def read[T](family: str, kind: type[T], data: Mapping[str, Any]) -> T:
    """The inverse of `stored`. Raises `InputError` for the data of a later release, and
    `KeyError`, `TypeError` or `ValueError` for other data."""
    if data.get(SCENARIO_VERSION, 1) > VERSION:
        raise InputError(_LATER)
    scenario: T = from_json(kind, data[family])
    return scenario


def to_json(value: Any) -> Any:
    """Convert a value to JSON in argument order, omitting fields with `compare=False`."""
    if not is_dataclass(value):
        return [*map(to_json, value)] if isinstance(value, tuple) else value
    data = {}
    for own in sorted(fields(value), key=lambda own: own.kw_only is True):
        part = getattr(value, own.name)
        is_left_out = "optional" in own.metadata and part == own.default
        if own.compare and not is_left_out:
            data[own.name] = to_json(part)
    return data


def from_json(annotation: Any, data: Any) -> Any:
    """The value of a frozen dataclass, or of one of its fields, from what `to_json` made of it."""
    if isinstance(annotation, TypeAliasType):
        return from_json(annotation.__value__, data)
    options = get_args(annotation)
    if get_origin(annotation) is Literal:
        return options[options.index(data)]
    if get_origin(annotation) in (UnionType, Union):
        return None if data is None else from_json(options[0], data)
    if get_origin(annotation) is tuple and isinstance(data, list | tuple):
        kinds = [options[0]] * len(data) if options[-1] is ... else options
        return tuple(from_json(*pair) for pair in zip(kinds, data, strict=True))
    if isinstance(annotation, type) and is_dataclass(annotation):
        # Ignoring a field would replay the run in another cluster than the one that it is about.
        if data.keys() - {f.name for f in fields(annotation)}:
            raise InputError(_LATER)
        given = (
            f
            for f in fields(annotation)
            if f.compare and (f.name in data or f.default is f.default_factory is MISSING)
        )
        return annotation(**{f.name: from_json(f.type, data[f.name]) for f in given})
    if type(data) is not annotation:
        raise TypeError(f"{type(data).__name__} is not the type of this value")
    return data
