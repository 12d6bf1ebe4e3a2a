"""The project's files as a container sees them: copied into its image, or mounted."""

import os
import posixpath
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import islice
from pathlib import Path, PurePosixPath

from quorate.families.deployment.reading import Reading
from quorate.families.deployment.recognition import MOST_FILES
from quorate.families.deployment.records import Files, Text
from quorate.families.deployment.sources import LIMIT


@dataclass(frozen=True)
class Mount:
    """A local file or folder, or a text, that appears at `target`. None means unknown files."""

    target: str
    source: Path | Text | None
    is_writable: bool = True

    def covers(self, path: str) -> bool:
        return PurePosixPath(path).is_relative_to(self.target)

    def local(self, path: str) -> Path | None:
        if not (isinstance(self.source, Path) and self.covers(path)):
            return None
        file = self.source / PurePosixPath(path).relative_to(self.target)
        return file if os.path.isfile(file) else None

    def read(self, path: str, reading: Reading) -> Text | None:
        if isinstance(self.source, Text):
            return self.source if path == self.target else None
        file = self.local(path)
        return reading.take_file(file) if file and not _is_executable(file) else None

    def paths(self) -> list[str]:
        if not (isinstance(self.source, Path) and os.path.isdir(self.source)):
            return [self.target]
        inner = sorted(islice(self.source.glob("*"), MOST_FILES))
        return [posixpath.join(self.target, path.name) for path in inner]


def _is_executable(file: Path) -> bool:
    return not file.suffix and file.stat().st_size > LIMIT.size


class Copies(Files):
    """The files that a Dockerfile copies. A later copy replaces an earlier one."""

    def __init__(self, reading: Reading) -> None:
        self.copies: list[Mount] = []
        self._reading = reading

    def read(self, path: str) -> Text | None:
        for copy in reversed(self.copies):
            if copy.local(path) or (copy.target == path and not copy.source):
                return copy.read(path, self._reading)
        return None

    def paths(self) -> Sequence[str]:
        return [path for copy in self.copies for path in copy.paths()]


class Mounts(Files):
    """The mounts of a container, which hide the files of its image."""

    def __init__(self, mounts: Sequence[Mount], image: Files, reading: Reading) -> None:
        self._mounts = sorted(mounts, key=lambda mount: -len(mount.target))
        self._image, self._reading = image, reading

    def _at(self, path: str) -> Mount | None:
        return next((mount for mount in self._mounts if mount.covers(path)), None)

    def read(self, path: str) -> Text | None:
        mount = self._at(path)
        return mount.read(path, self._reading) if mount else self._image.read(path)

    def paths(self) -> Sequence[str]:
        own = (path for path in self._image.paths() if not self._at(path))
        return [*(path for mount in self._mounts for path in mount.paths()), *own]

    def can_write(self, path: str) -> bool:
        mount = self._at(path)
        return not mount or mount.is_writable

    def is_mount_point(self, path: str) -> bool:
        return any(mount.target == path for mount in self._mounts)

    def keeps(self, path: str) -> bool:
        # The program renames a new file into place, which fails if the file is mounted by itself.
        return self.can_write(path) and not self.is_mount_point(path)
