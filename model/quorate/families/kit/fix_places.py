"""Helps a family to locate a fix by comparing the configurations before and after it."""

from collections.abc import Iterable
from dataclasses import fields
from typing import Any

from quorate.errors import Place


def changed_fields(before: Any, after: Any) -> list[str]:
    """Return the names of the fields in which two instances of a dataclass differ."""
    return [f.name for f in fields(before) if getattr(before, f.name) != getattr(after, f.name)]


def best_place(changed: Iterable[Place | None], suspect: Place | None) -> Place | None:
    """Choose one of the places that a fix changes, preferably the failed property's `suspect`."""
    places = sorted(filter(None, changed), key=lambda place: place.line is None)
    return suspect if suspect in places else next(iter(places), None)
