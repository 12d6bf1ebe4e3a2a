"""The families that are installed. Each is imported only when it is needed."""

from collections import Counter
from collections.abc import Iterator, Mapping
from functools import cache
from importlib import import_module
from importlib.metadata import EntryPoint, entry_points
from typing import Any

from quorate.checker.failures import what_and_where
from quorate.checker.family import REQUIRED, Family, Recogniser
from quorate.checker.model import Scenario
from quorate.errors import InputError

ENTRY_POINTS = "quorate.families"


class Families(Mapping[str, Family[Any]]):
    """By name. The default one is last: it gets the files that no other recognises."""

    def __init__(
        self, entries: Mapping[str, EntryPoint], recognisers: Mapping[str, EntryPoint]
    ) -> None:
        self._entries, self._recognisers = entries, recognisers
        self._loaded: dict[str, Family[Any]] = {}

    def __getitem__(self, name: str) -> Family[Any]:
        if name not in self._loaded:
            self._loaded[name] = _load(self._entries[name])
        return self._loaded[name]

    def __contains__(self, name: object) -> bool:
        return name in self._entries

    def __iter__(self) -> Iterator[str]:
        return iter(self._entries)

    def __len__(self) -> int:
        return len(self._entries)

    @property
    def default_name(self) -> str:
        return [*self._entries][-1]

    def recognisers(self) -> Iterator[tuple[str, Recogniser]]:
        """With the names of their families, in order. A family without one is its own."""
        for name in self._entries:
            entry = self._recognisers.get(name)
            yield name, entry.load()() if entry else self[name]


@cache
def families() -> Families:
    own = import_module(ENTRY_POINTS)
    others = [e for e in entry_points(group=ENTRY_POINTS) if e.name not in own.BUILT_IN]
    for name, count in Counter(entry.name for entry in others).items():
        if count > 1:
            raise InputError(f"{count} packages have a family {name!r}; uninstall all but one")
    entries = {entry.name: entry for entry in others} | _entries(own.BUILT_IN)
    return Families(entries, _entries(own.RECOGNISERS))


def _entries(values: Mapping[str, str]) -> dict[str, EntryPoint]:
    return {name: EntryPoint(name, value, ENTRY_POINTS) for name, value in values.items()}


def _load(entry: EntryPoint) -> Family[Any]:
    """Going on without a family could have its files misread by another one."""

    def refusal(why: str) -> InputError:
        remedy = "repair or uninstall its package"
        return InputError(f"the family {entry.name!r} cannot be loaded ({why}); {remedy}")

    try:
        family: Family[Any] = entry.load()()
    except Exception as error:
        raise refusal(what_and_where(error)) from error
    kind = type(family)
    if Family not in kind.__mro__:
        raise refusal("its class is not derived from Family")
    if missing := [name for name in REQUIRED if getattr(kind, name) is getattr(Family, name)]:
        raise refusal(f"it lacks {', '.join(missing)}")
    if getattr(family, "name", None) != entry.name:
        raise refusal("its attribute name must be the name of its entry point")
    return family


def default_family() -> Family[Any]:
    """Also the family of stored data that names none."""
    return families()[families().default_name]


def family_named(name: str) -> Family[Any]:
    if name not in families():
        raise InputError(f"the family {name!r} is not installed; install its package")
    return families()[name]


def family_of(scenario: Scenario) -> Family[Any] | None:
    """None for a scenario that only a claim file knows."""
    name = getattr(scenario, "family", "")
    return families().get(name) if name else None
