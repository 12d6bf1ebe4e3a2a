"""Hands out the input files of a command, and records which reader took each.

Readers follow paths that they find in other files, and plugins are given paths too. So the folder
is a context variable rather than an argument.
"""

import os
import stat
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from pathlib import Path

from quorate.errors import InputError
from quorate.files.source import CONFIGURATION, Limit, SourceFile, is_standard_input, shown

type Stamp = tuple[int | str, ...] | None
"""It changes when a file is saved or a folder gains or loses one, and is None for a missing one."""


@dataclass
class SourceFolder:
    """The files that one command has looked at, each with its stamp from that moment."""

    files: dict[Path, SourceFile] = field(default_factory=dict)
    stamps: dict[Path, Stamp] = field(default_factory=dict)
    taken: set[Path] = field(default_factory=set)
    readers: list[set[Path]] = field(default_factory=list)
    """What each of the readers that are now at work has taken."""

    def file(self, path: Path) -> SourceFile:
        """Return the file at a path. Raises `InputError` if there is none."""
        if path not in self.files:
            for watched in (one for one in (path, path.parent) if one not in self.stamps):
                self.stamps[watched] = stamp_of(watched)
            self.files[path] = SourceFile.at(path)
        return self.files[path]

    def in_use(self) -> AbstractContextManager[object]:
        return _FOLDER.set(self)


_FOLDER = ContextVar[SourceFolder | None]("folder", default=None)


def current_folder() -> SourceFolder:
    return _FOLDER.get() or SourceFolder()


@contextmanager
def sharing_files() -> Iterator[None]:
    """Open each file only once in a block or a decorated function, and in those that it calls."""
    with current_folder().in_use():
        yield


@contextmanager
def recording_reads() -> Iterator[set[Path]]:
    """Collect the paths that a reader takes."""
    folder = current_folder()
    folder.readers.append(set())
    try:
        with folder.in_use():
            yield folder.readers[-1]
    finally:
        folder.readers.pop()


def peek(path: Path) -> SourceFile:
    """Return a file for recognition. A folder, or a pipe that nobody named, looks empty."""
    folder = current_folder()
    if path in folder.files or (os.path.isfile(path) and not is_standard_input(path)):
        return folder.file(path)
    return SourceFile.of(path, b"")


def take(path: Path) -> SourceFile:
    """Return a file for a reader, which thereby accounts for it. Raises `InputError`."""
    folder = current_folder()
    for taken in (folder.taken, *folder.readers):
        taken.add(Path(os.path.normpath(path)))
    return folder.file(path)


def read_text(path: Path, limit: Limit = CONFIGURATION) -> str:
    """Return the text of a file, in any common encoding, with LF at the ends of its lines.

    Raises `InputError` if the file is unreadable, binary or longer than the limit of 4 MiB.
    """
    return take(path).text(limit)


def require_input(path: Path) -> Path:
    """Return a path that the user has named. Raises `InputError` if nothing is there."""
    try:
        if is_standard_input(path) or stat.S_ISFIFO(path.stat().st_mode):
            current_folder().file(path)  # From now on, recognisers can see what was piped.
    except FileNotFoundError as error:
        remedy = "check the path, or run `quorate init` to start from an example"
        raise InputError(f"there is no such file or folder; {remedy}", shown(path)) from error
    except OSError, ValueError:
        pass  # The reader explains why it cannot open the path.
    return path


def stamp_of(path: Path) -> Stamp:
    try:
        if path.is_dir():
            return (*sorted(name for name in os.listdir(path) if name[0] != "."),)
        status = os.stat(path)
    except OSError, ValueError:
        return None
    return status.st_mtime_ns, status.st_size, status.st_ino
