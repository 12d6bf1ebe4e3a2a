"""Reads quorate.toml, which says what is checked in a repository."""

import os
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from functools import cached_property
from itertools import product
from pathlib import Path, PurePosixPath, PureWindowsPath
from typing import Any

from quorate.checker.claim_files import SUFFIXES
from quorate.checker.results import TEXT, TEXTS
from quorate.checker.settings_files import is_settings_file
from quorate.errors import InputError, Place
from quorate.families.kit.origin import Origin
from quorate.families.kit.supplement import Table
from quorate.families.kit.toml import parse_toml
from quorate.files.folder import read_text
from quorate.files.source import shown

MOST_ENTRIES = 5000
_MOST_DOUBLE_STARS = 6

_PATHS = {"type": "array", "items": {**TEXT, "minLength": 1}}
_NAME = {**TEXT, "description": "The name in reports, by which compare pairs the two revisions."}
_BASELINE = {
    "type": "boolean",
    "description": "Whether check may fail. A change for the worse still fails compare.",
}
_CLUSTER_KEYS = {
    "name": _NAME,
    "files": {**_PATHS, "minItems": 1, "description": "A folder, or files in the order they run."},
    "with": {**TEXT, "description": "The settings file, unless it is named after the cluster."},
    "baseline": _BASELINE,
}
_SPEC_KEYS = {
    "name": _NAME,
    "files": {**_PATHS, "minItems": 1, "maxItems": 1, "description": "The Python file."},
    "baseline": _BASELINE,
}
_UNCHECKED_KEYS = {
    "path": {**TEXT, "description": "A file, folder or pattern that quorate cannot check."},
    "lines": {**TEXTS, "description": "The only lines to leave out, as a report prints them."},
    "reason": {**TEXT, "description": "The reason, which reports show."},
}


def _tables(keys: dict[str, Any], *required: str) -> dict[str, Any]:
    table = {"properties": keys, "required": [*required], "additionalProperties": False}
    return {"type": "array", "items": {"type": "object", **table}}


_KEYS = {
    "allow_unlisted": {
        "type": "boolean",
        "description": "Whether a cluster that is neither listed nor unchecked is only a warning.",
        "default": False,
    },
    "exclude": {
        **_PATHS,
        "description": "Patterns for the paths that are not searched. A * also matches a slash.",
    },
    "clusters": _tables(_CLUSTER_KEYS, "name", "files"),
    "specs": _tables(_SPEC_KEYS, "name", "files"),
    "unchecked": _tables(_UNCHECKED_KEYS, "path", "reason"),
}
SCHEMA = {
    "$schema": "https://json-schema.org/draft/2020-12/schema",
    "title": "quorate.toml",
    "type": "object",
    "properties": _KEYS,
    "additionalProperties": False,
}


@dataclass(frozen=True)
class Entry:
    """A listed cluster or spec. `place` is the line of its name."""

    name: str
    files: Sequence[Path]
    supplement: Path | None = None
    is_baseline: bool = False
    place: Place = Place("")

    @property
    def paths(self) -> list[Path]:
        return [*self.files, *filter(None, [self.supplement])]

    @property
    def is_python(self) -> bool:
        return any(path.suffix.lower() == ".py" for path in self.files)


@dataclass(frozen=True)
class Omission:
    """A pattern for paths that are excluded from the search, or are unchecked for a `reason`."""

    pattern: str
    reason: str
    place: Place = Place("")
    lines: tuple[str, ...] = ()
    """The fingerprints of the only lines that are left out. Without any, whole files are."""

    def matches(self, relative: PurePosixPath) -> bool:
        """Whether the pattern matches a path or a folder above it, other than the root."""
        paths = (relative, *relative.parents[:-1])
        texts = [str(path) for path in paths]
        if "/" not in self.pattern and not self.reason:
            texts += relative.parts
        # A name may contain brackets, so it also matches itself.
        return any(t == p or fnmatchcase(t, p) for t in texts for p in self._spellings)

    @cached_property
    def _spellings(self) -> list[str]:
        """The pattern with and without each **/, which also stands for no folder at all."""
        first, *parts = re.split(r"(?<![^/])\*\*/", self.pattern, maxsplit=_MOST_DOUBLE_STARS)
        return ["".join(one) for one in product([first], *((p, f"**/{p}") for p in parts))]


@dataclass(frozen=True)
class Project:
    """The contents of the `file` quorate.toml. Its paths begin with the folder `root`."""

    file: Path
    root: Path
    entries: Sequence[Entry] = ()
    excluded: Sequence[Omission] = ()
    unchecked: Sequence[Omission] = ()
    allows_unlisted: bool = False

    @classmethod
    def read(cls, file: Path, root: Path | None = None) -> Project:
        """Read the file for its own folder, or for another `root`. Raises `InputError`."""
        source, text = shown(file), read_text(file)
        keys = {*_KEYS, *_CLUSTER_KEYS, *_UNCHECKED_KEYS}
        values = parse_toml(text, source, keys) if re.sub("#.*", "", text).strip() else {}
        table = Table(values, Origin(source, text), most_rows=MOST_ENTRIES, tolerated=())
        table, root = table.only(*_KEYS), root or file.parent
        excluded = [Omission(pattern, "", at) for pattern, at in _paths_in(table, "exclude")]
        unchecked = [*map(_unchecked, table.rows("unchecked", *_UNCHECKED_KEYS))]
        entries: dict[str, Entry] = {}
        for row in (*table.rows("clusters", *_CLUSTER_KEYS), *table.rows("specs", *_SPEC_KEYS)):
            entry = _entry(row, root)
            if entries.setdefault(entry.name.casefold(), entry) is not entry:
                raise InputError("a cluster has this name too; rename one of them", entry.place)
        allows_unlisted = bool(table.get("allow_unlisted", bool))
        return cls(file, root, [*entries.values()], excluded, unchecked, allows_unlisted)

    def relative(self, path: Path) -> PurePosixPath:
        return PurePosixPath(Path(os.path.relpath(path, self.root)).as_posix())

    def excludes(self, path: Path) -> bool:
        return any(omission.matches(self.relative(path)) for omission in self.excluded)

    def leaves_unchecked(self, path: Path) -> bool:
        return any(not one.lines and one.matches(self.relative(path)) for one in self.unchecked)

    def accounts_for(self, path: Path) -> bool:
        """Whether a path is listed, excluded or declared unchecked."""
        is_listed = any(path in entry.paths for entry in self.entries)
        return is_listed or self.excludes(path) or self.leaves_unchecked(path)

    def unchecked_lines(self, path: Path) -> set[str]:
        matching = (one for one in self.unchecked if one.matches(self.relative(path)))
        return {fingerprint for omission in matching for fingerprint in omission.lines}


def _unchecked(row: Table) -> Omission:
    pattern = _path(row.text("path"), row.place("path"))
    return Omission(pattern, row.text("reason"), row.place(), row.fingerprints())


def _entry(row: Table, root: Path) -> Entry:
    places = {root / path: place for path, place in _paths_in(row, "files")}
    if not places:
        raise InputError('this entry has no files; add files = ["PATH"]', row.place("files"))
    if len(places) < len(row.values["files"]):
        raise InputError("a file is listed twice; keep it once", row.place("files"))
    for path, place in places.items():
        is_spec = path.suffix.lower() in SUFFIXES
        if is_settings_file(path):
            raise InputError('this is a settings file; list it as with = "PATH"', place)
        if is_spec and len(places) > 1:
            raise InputError("a spec is checked alone; give this file its own entry", place)
        if row.path[0] == "specs" and not is_spec:
            raise InputError("this is not a Python file; list it under [[clusters]]", place)
    settings = root / _path(row.text("with"), row.place("with")) if "with" in row.values else None
    is_baseline = bool(row.get("baseline", bool))
    return Entry(row.text("name"), [*places], settings, is_baseline, row.place("name"))


def _paths_in(table: Table, key: str) -> Iterator[tuple[str, Place]]:
    values = table.get(key, list) or ()
    places = table.origin.places([(*table.path, key, index) for index in range(len(values))])
    return ((_path(value, at), at) for value, at in zip(values, places, strict=True))


def _path(value: object, place: Place) -> str:
    """Return a path in its normal form. It must also be valid in a copy of the repository."""
    if not isinstance(value, str) or not value.strip() or re.search(r"[\0-\x1f]", value):
        raise InputError("write a path here, in quotes", place)
    if "\\" in value:
        raise InputError("this path has a backslash; separate folders with /", place)
    if PureWindowsPath(value).anchor or ".." in PurePosixPath(value).parts:
        raise InputError("this path leaves the repository; write it from this file's folder", place)
    return str(PurePosixPath(value))
