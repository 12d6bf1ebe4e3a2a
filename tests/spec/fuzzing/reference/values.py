"""Copies and compares the values in a state."""

from collections import deque
from enum import Enum
from types import GeneratorType


def clone(value, copies):
    """Make a deep copy that preserves aliases, several times as fast as `copy.deepcopy`."""
    if type(value).__hash__:
        return value
    if id(value) not in copies:
        if isinstance(value, dict):
            copy = value.copy()
            for key, item in value.items():
                copy[key] = clone(item, copies)
        elif isinstance(value, list):
            copy = [clone(item, copies) for item in value]
        elif isinstance(value, set | deque):
            copy = value.copy()
        else:
            copy = object.__new__(type(value))
            copy.__dict__ = clone(vars(value), copies)
        copies[id(value)] = copy
    return copies[id(value)]


def fingerprint(root, *, dict_order=True):
    """Return a hashable description of a value, including its types and aliases."""
    numbers = {}

    def describe(value):
        cls = type(value)
        if value is None or isinstance(value, int | str | Enum):
            return cls, value
        if cls is GeneratorType:
            # The iterator of a paused loop is not visible, so its variable must identify the round.
            frame = value.gi_frame
            variables = tuple(sorted(frame.f_locals.items()))
            return frame.f_lasti, describe(variables), describe(value.gi_yieldfrom)
        if not cls.__hash__:
            if id(value) in numbers:
                return "alias", numbers[id(value)]
            numbers[id(value)] = len(numbers)
        if isinstance(value, set | frozenset):
            return cls, frozenset(map(describe, value))
        if isinstance(value, dict):
            entries = zip(value, map(describe, value.values()), strict=True)
            return cls, tuple(entries) if dict_order else frozenset(entries)
        parts = value if isinstance(value, list | tuple | deque) else vars(value).values()
        return cls, *map(describe, parts)

    return describe(root)
