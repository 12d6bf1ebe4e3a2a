"""An input file as a value, which is read from its disk, pipe or archive only once."""

import os
import re
import sys
from collections.abc import Callable
from dataclasses import dataclass
from functools import cached_property, partial
from pathlib import Path

from quorate.errors import STANDARD_INPUT, InputError, Place
from quorate.files.decoding import WINDOWS_1252, encoding_of, plain

LOOKED_AT = 256 * 1024
"""Recognisers see this many bytes. A longer file is opened again if its rest is needed."""

MOST_BYTES = 4 * 1024 * 1024
"""A cluster file with a thousand nodes takes less than a tenth of this."""

MOST_EXPORTED_BYTES = 64 * 1024 * 1024
"""An export of 64 nodes and 8,000 resources takes a third of this."""

_APPENDED = re.compile("\r\0\n\0|\u0a0d|\u0d0a|\u2020\u2020")
"""Line ends and blanks look like this where PowerShell has appended text in another encoding."""


@dataclass(frozen=True)
class Limit:
    """The largest size of a kind of file, in bytes, and what to do about a larger one."""

    size: int
    remedy: str


CONFIGURATION = Limit(MOST_BYTES, "check that it has only the configuration of one cluster")
EXPORT = Limit(MOST_EXPORTED_BYTES, "export only one cluster, and leave out its logs")


@dataclass(frozen=True, eq=False)
class SourceFile:
    """A file of `size` bytes. `read` returns as many as it is asked for, or raises `InputError`.

    `head` and `skimmed` never fail, and are meant for recognition. A reader uses `text`.
    """

    path: Path
    size: int
    read: Callable[[int], bytes]

    @classmethod
    def of(cls, path: Path, content: bytes) -> SourceFile:
        return cls(path, len(content), lambda count: content[:count])

    @classmethod
    def at(cls, path: Path) -> SourceFile:
        """Return the file at a path. A pipe is drained at once, which may raise `InputError`."""
        if os.path.isfile(path):
            return cls(path, os.path.getsize(path), partial(_first_bytes, path))
        return cls.of(path, _first_bytes(path, MOST_EXPORTED_BYTES + 1))

    @property
    def source(self) -> str:
        return shown(self.path)

    @cached_property
    def _start(self) -> bytes:
        return self.read(LOOKED_AT + 1)

    @cached_property
    def content(self) -> bytes:
        """The bytes, up to one more than any reader takes. Raises `InputError`."""
        return self.read(MOST_EXPORTED_BYTES + 1) if self._start[LOOKED_AT:] else self._start

    @cached_property
    def encoding(self) -> str:
        return encoding_of(self.content)

    @cached_property
    def head(self) -> str:
        """The beginning of the text. It is empty if the file cannot be read."""
        try:
            return _leniently(self._start)
        except InputError:
            return ""

    @cached_property
    def skimmed(self) -> str:
        """The whole text, or the `head` of a file that is binary or too long for any reader."""
        has_more = LOOKED_AT < self.size <= MOST_EXPORTED_BYTES and "\0" not in self.head
        return _leniently(self.content) if has_more and self.head else self.head

    def text(self, limit: Limit = CONFIGURATION) -> str:
        """Return the whole text. Raises `InputError` if it is too long, binary or damaged."""
        if self.size > limit.size or len(self.content) > limit.size:
            reason = f"this file is longer than {limit.size >> 20} MiB; {limit.remedy}"
            raise InputError(reason, self.source)
        return self._text

    @cached_property
    def _text(self) -> str:
        text = self.content.decode(self.encoding, "replace")
        # A name that is written in both encodings would be taken for two names.
        has_utf8 = not self.content.decode("utf-8", "ignore").isascii()
        if _APPENDED.search(text) or (has_utf8 and self.encoding == WINDOWS_1252):
            remedy = "write all of it with Out-File -Encoding utf8"
            raise InputError(f"parts of this file have different encodings; {remedy}", self.source)
        if "\0" in text:
            reason = "this is a binary file; name a cluster file or an export, which are text"
            raise InputError(reason, self.source)
        try:
            return plain(self.content.decode(self.encoding))
        except UnicodeDecodeError as error:
            line = text.count("\n", 0, text.index("\ufffd")) + 1
            reason = "this text is damaged or in an unknown encoding; save it again as UTF-8"
            raise InputError(reason, Place(self.source, line)) from error


def is_standard_input(path: Path | None) -> bool:
    return str(path) == "-"


def shown(path: Path) -> str:
    """Return a path as messages show it."""
    return Place.of(path).source


def _leniently(content: bytes) -> str:
    return plain(content.decode(encoding_of(content), "replace"))


def _first_bytes(path: Path, count: int) -> bytes:
    source = shown(path)
    try:
        if is_standard_input(path):
            return _piped(count)
        if path.is_dir():
            raise InputError("this is a directory; name a file in it", source)
        with path.open("rb") as file:
            return file.read(count)
    except FileNotFoundError as error:
        raise InputError("there is no such file; check the path", source) from error
    except PermissionError as error:
        raise InputError("permission denied; check the file's permissions", source) from error
    except (OSError, ValueError) as error:
        raise InputError("this path cannot be read; name a regular file", source) from error


def _piped(count: int) -> bytes:
    content = sys.stdin.buffer.read(count) if sys.stdin else b""
    if not content.strip():
        raise InputError("the input is empty; pipe in a cluster file or an export", STANDARD_INPUT)
    return content
