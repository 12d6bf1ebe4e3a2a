"""Makes the three standard streams usable, whatever the shell did to them, and keeps the names
that are written to them from acting as commands."""

import contextlib
import io
import os
import re
import shutil
import sys
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from time import monotonic
from typing import Any, TextIO, cast

import click

from quorate.errors import InputError, QuorateError
from quorate.report.text.table import folded
from quorate.text import escaped, inert

_COLOUR = re.compile(r"(\x1b\[(?:[012]|(?:[012];)?3[0-7])m)")


def prepare() -> None:
    """Makes the streams use UTF-8, because names may contain characters that the code page lacks. A
    closed stream is connected to the null device; otherwise the next file would get its number.
    Raises `InputError` if the standard output is closed."""
    answers_are_read = sys.stdout is not None
    if sys.stdin is None:
        sys.stdin = open(os.devnull, encoding="utf-8")  # noqa: SIM115 - for as long as we run
    for name in ("stdout", "stderr"):
        if getattr(sys, name) is None:
            setattr(sys, name, open(os.devnull, "w", encoding="utf-8"))  # noqa: SIM115 - as above
    for stream, errors in (
        (sys.stdin, "replace"),
        (sys.stdout, "backslashreplace"),
        (sys.stderr, "backslashreplace"),
    ):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(encoding="utf-8", errors=errors)
    if not answers_are_read:
        raise InputError("the standard output is closed, so the result cannot be printed")


@contextlib.contextmanager
def filtered_output() -> Iterator[None]:
    """Everything that is printed meanwhile is made `inert`. Only a terminal on the standard output
    gets colours."""
    output = cast(TextIO, _Filter(sys.stdout, colours=sys.stdout.isatty()))
    errors = cast(TextIO, _Filter(sys.stderr, colours=False))
    with contextlib.redirect_stdout(output), contextlib.redirect_stderr(errors):
        yield


class _Filter:
    """Stands in for a text stream."""

    def __init__(self, stream: TextIO, *, colours: bool) -> None:
        self.stream, self._colours = stream, colours
        # A command may be split over several writes.
        self._line = ""

    def write(self, text: str) -> int:
        parts = _COLOUR.split(text) if self._colours else [text]
        parts[::2] = map(self._continued, parts[::2])
        self.stream.write("".join(parts))
        return len(text)

    def writelines(self, lines: Iterable[str]) -> None:
        self.write("".join(lines))

    def _continued(self, text: str) -> str:
        before = self._line
        whole = inert(before + text)
        self._line = whole.rpartition("\n")[2]
        return whole[len(before) :]

    def __getattr__(self, name: str) -> Any:
        # Given a buffer, click would write to a Windows console by itself.
        if name == "buffer" and sys.platform == "win32" and self.stream.isatty():
            raise AttributeError(name)
        return getattr(self.stream, name)


def unfiltered_errors() -> TextIO:
    """The error stream for quorate's own commands to a terminal or a build server."""
    stream: object = sys.stderr
    return stream.stream if isinstance(stream, _Filter) else sys.stderr


def complain(sentence: str) -> None:
    """Prints a sentence to the error stream, if anybody reads it."""
    with contextlib.suppress(OSError, ValueError):
        print(f"quorate: {inert(escaped(sentence))}", file=sys.stderr, flush=True)


def complain_about(*errors: QuorateError) -> None:
    """Print each error, and the other errors in the same input."""
    for error in errors:
        for mistake in (error, *(error.others if isinstance(error, InputError) else ())):
            complain(str(mistake))


def announce(line: str) -> None:
    """Prints a command for the program that runs quorate to the error stream, so that it does not
    mix with the answers."""
    with contextlib.suppress(OSError, ValueError):
        print(line, file=unfiltered_errors(), flush=True)


def give_up_output() -> None:
    """Discards the rest of the output. Otherwise, writing it would fail again when Python exits."""
    with contextlib.suppress(OSError, ValueError):
        nowhere = os.open(os.devnull, os.O_WRONLY)
        os.dup2(nowhere, sys.stdout.fileno())
        os.close(nowhere)


@dataclass
class Printer:
    """Prints to the standard output. If a line cannot be written and the command `leaves_files`,
    the rest is not printed, and `end` raises the error after all files are written."""

    leaves_files: bool
    error: OSError | None = None

    def lines(self, lines: Iterable[str]) -> None:
        """Prints the lines. Raises `OSError` if that fails and the command leaves no files."""
        if self.error is not None:
            return
        try:
            for line in lines:
                click.echo(line)
        except OSError as error:
            if not self.leaves_files:
                raise
            self.error = error
            give_up_output()

    def end(self, errors: Iterable[InputError]) -> None:
        """Raises the first of the `errors` of files, or else that of the output."""
        for error in filter(None, (*errors, self.error)):
            raise error


@dataclass
class StatusLine:
    """The last line of the error stream, which is overwritten again and again if it is `shown` and
    a terminal."""

    shown: bool = True
    length: int = 0

    def write(self, text: str) -> None:
        """Replaces the line, as far as there is room. An empty text clears it."""
        if self.shown and sys.stderr.isatty() and (text or self.length):
            line = inert(text)[: max(20, shutil.get_terminal_size().columns) - 1]
            # Overwrites with blanks, because some terminals cannot clear a line.
            end = "" if line else "\r"
            print(f"\r{line:{self.length or 1}}", end=end, file=unfiltered_errors(), flush=True)
            self.length = len(line)


@dataclass
class Preview:
    """Lines above the status line, which a terminal shows until the report replaces them."""

    height: int = 0

    def show(self, lines: Iterable[str]) -> None:
        size = shutil.get_terminal_size()
        rows = [row for line in lines for row in folded(line, max(20, size.columns) - 1)]
        # A row that has scrolled off the screen could not be erased.
        rows = rows[: max(2, size.lines - 2)]
        print(*rows, sep="\n", file=sys.stderr, flush=True)
        self.height = len(rows)

    def erase(self) -> None:
        """Leave an empty line instead if the cursor may not move, as on a Windows console."""
        if self.height:
            is_dumb = os.environ.get("TERM", "") in {"", "dumb"}
            ending = "\n" if is_dumb else f"\r\x1b[{self.height}A\x1b[J"
            print(ending, end="", file=unfiltered_errors(), flush=True)
        self.height = 0


LOG_INTERVAL = 15.0
"""The seconds between two progress lines in a log. A shorter run logs nothing."""


class ProgressLog:
    """Reports progress on stderr in whole lines, for a log file or a build server."""

    def __init__(self) -> None:
        self._last = monotonic()
        self._has_logged = self._is_new_phase = False

    def write(self, text: str) -> None:
        """Logs the text if it is due. An empty text ends a phase of the work."""
        is_due = self._is_new_phase or monotonic() - self._last >= LOG_INTERVAL
        if text and is_due:
            complain(text)
            self._last, self._has_logged = monotonic(), True
        self._is_new_phase = self._has_logged and not text
