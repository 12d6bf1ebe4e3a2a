"""The families that are installed. Each is imported only when it is needed."""

import logging
import os
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence, ValuesView
from functools import cache
from importlib import import_module
from importlib.metadata import EntryPoint, entry_points
from pathlib import Path
from typing import Any

from quorate.checker.failures import what_and_where
from quorate.checker.family import REQUIRED, ConfigFile, Example, Family, Recogniser, head_of
from quorate.checker.model import Scenario
from quorate.checker.settings_files import is_settings_file
from quorate.errors import InputError
from quorate.text import escaped

ENTRY_POINTS = "quorate.families"


class Families(Mapping[str, Family[Any]]):
    """The families by name. The default family is last, and gets files that no other recognises.

    Asking for a broken plugin by name raises `InputError`. In `values` and `recogniser`, a
    `_BrokenPlugin` takes its place, so that the built-in families keep working.
    """

    def __init__(
        self,
        plugins: Sequence[EntryPoint],
        built_in: Mapping[str, EntryPoint],
        recognisers: Mapping[str, EntryPoint],
    ) -> None:
        self._entries = {entry.name: entry for entry in plugins} | dict(built_in)
        self._packages = Counter(entry.name for entry in plugins)
        self._recognisers = recognisers
        self._loaded: dict[str, Family[Any]] = {}

    def __getitem__(self, name: str) -> Family[Any]:
        family = self._family(name)
        if type(family) is _BrokenPlugin:
            raise family.error
        return family

    def _family(self, name: str) -> Family[Any]:
        if name not in self._loaded:
            try:
                self._loaded[name] = _load(self._entries[name], self._packages[name])
            except InputError as error:
                if name not in self._packages:
                    raise
                own = [*map(self.recogniser, self._recognisers)]
                # It accepts no file, so the methods that need a configuration are never called.
                self._loaded[name] = _BrokenPlugin(name, error, own)  # type: ignore[abstract]
        return self._loaded[name]

    def values(self) -> ValuesView[Family[Any]]:
        return {name: self._family(name) for name in self}.values()

    def __contains__(self, name: object) -> bool:
        return name in self._entries

    def __iter__(self) -> Iterator[str]:
        return iter(self._entries)

    def __len__(self) -> int:
        return len(self._entries)

    @property
    def default_name(self) -> str:
        return [*self._entries][-1]

    def recogniser(self, name: str) -> Recogniser:
        """Return a family's recogniser. A family without one is its own."""
        entry = self._recognisers.get(name)
        recogniser: Recogniser = entry.load()() if entry else self._family(name)
        return recogniser


class _BrokenPlugin(Family[Any]):
    """Stands in for a plugin that cannot be loaded.

    Files that a built-in family recognises only cause a warning. Any other file raises `error`: it
    may belong to the plugin, and must be neither skipped nor misread by another family.
    """

    def __init__(self, name: str, error: InputError, built_in: Sequence[Recogniser]) -> None:
        self.name, self.error, self._built_in = name, error, built_in
        self._has_warned = False

    def recognises(self, path: Path, head: bytes) -> bool:
        if os.path.exists(path) and not self._is_built_in(path):
            raise self.error
        self._warn()
        return False

    def together(self, paths: Sequence[Path]) -> Iterable[Sequence[Path]]:
        if any(group for own in self._built_in for group in own.together(paths)):
            self._warn()
        return ()

    def find(self, folder: Path, files: Sequence[Path]) -> Iterable[ConfigFile]:
        used = {
            path
            for own in (*self._built_in, default_family())
            for config in own.find(folder, files)
            for path in (config.path, *config.others)
        } | {*filter(is_settings_file, files)}
        if folder not in used and not used.issuperset(files):
            raise self.error
        self._warn()
        return ()

    def examples(self) -> Mapping[str, Example]:
        self._warn()
        return {}

    def _is_built_in(self, path: Path) -> bool:
        if any(own.recognises(path, head_of(path)) for own in self._built_in):
            return True
        # The default family's `recognises` accepts everything, but its `find` looks at the content.
        if path.is_dir():
            return any(default_family().find(path, sorted(filter(Path.is_file, path.iterdir()))))
        return any(default_family().find(path.parent, [path]))

    def _warn(self) -> None:
        # Unlike `warnings.warn`, logging cannot be turned into an error by `-W error`.
        if not self._has_warned:
            logging.getLogger("quorate").warning("quorate: warning: %s", escaped(str(self.error)))
        self._has_warned = True


@cache
def families() -> Families:
    own = import_module(ENTRY_POINTS)
    others = [e for e in entry_points(group=ENTRY_POINTS) if e.name not in own.BUILT_IN]
    return Families(others, _entries(own.BUILT_IN), _entries(own.RECOGNISERS))


def _entries(values: Mapping[str, str]) -> dict[str, EntryPoint]:
    return {name: EntryPoint(name, value, ENTRY_POINTS) for name, value in values.items()}


def _load(entry: EntryPoint, packages: int) -> Family[Any]:
    if packages > 1:
        raise InputError(
            f"{packages} packages provide the family {entry.name!r}; uninstall all but one"
        )

    def refusal(why: str) -> InputError:
        remedy = "repair or uninstall its package"
        return InputError(f"the family {entry.name!r} cannot be loaded ({why}); {remedy}")

    try:
        family: Family[Any] = entry.load()()
    except (Exception, SystemExit) as error:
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
    """The default family, which also applies to stored data that names no family."""
    return families()[families().default_name]


def family_named(name: str) -> Family[Any]:
    if name not in families():
        raise InputError(f"the family {name!r} is not installed; install its package")
    return families()[name]


def family_of(scenario: Scenario) -> Family[Any] | None:
    """The scenario's family, or None for a scenario that only a claim file knows."""
    name = getattr(scenario, "family", "")
    return families().get(name) if name else None
