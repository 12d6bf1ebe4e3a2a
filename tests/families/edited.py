"""Test inputs that consist of an `init` example or a fixture, and a few small edits."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path

import quorate
from benchmarks.databases import written
from quorate.files.source import EXPORT, SourceFile

TESTS = Path(__file__).parents[1]
FAMILIES = Path(quorate.__file__).parent / "families"


@dataclass(frozen=True)
class Input:
    """The `files` of one cluster, which are read only on demand. `before` lacks the last edit."""

    files: Callable[[], dict[str, str]]
    before: Input | None = None

    def sub(self, pattern, replacement=""):
        """Replace a regular expression in every file."""

        def files():
            old = self.files()
            new = {name: re.sub(pattern, replacement, text) for name, text in old.items()}
            assert new != old, f"no file matches {pattern}"
            return new

        return Input(files, self)

    def add(self, pattern, lines):
        """Append lines to the files that match a glob pattern, or else create that file."""

        def files():
            old = self.files()
            names = [name for name in old if fnmatchcase(name, pattern)] or [pattern]
            return old | {name: f"{old.get(name, '')}{lines}\n" for name in names}

        return Input(files, self)

    def without(self, pattern):
        """Remove the files that match a glob pattern."""

        def files():
            return {name: t for name, t in self.files().items() if not fnmatchcase(name, pattern)}

        return Input(files, self)

    def save(self, folder):
        """Write the files, and return the folder, or the file if there is only one cluster file."""
        files = self.files()
        written(folder, files)
        beside = (".with.toml", "unused.sql", "named.sql")
        names = [name for name in files if not name.endswith(beside)]
        return folder / names[0] if len(names) == 1 else folder


def file(name, lines):
    return Input(dict).add(name, lines)


def example(name):
    return Input(lambda: _read(next(FAMILIES.glob(f"*/examples/{name}"))))


def fixture(name):
    return Input(lambda: _read(TESTS / "testdata" / name))


def _read(source):
    root, paths = (source, source.rglob("*")) if source.is_dir() else (source.parent, [source])
    return {path.relative_to(root).as_posix(): _text(path) for path in paths if path.is_file()}


def _text(path):
    return SourceFile.of(Path(path.name), path.read_bytes()).text(EXPORT)
