"""The errors that quorate raises on purpose. Any other exception that escapes is a bug."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from pathlib import Path, PurePath
from typing import Self

ALL_AS_EXPECTED, NOT_AS_EXPECTED, NOT_USABLE, UNDECIDED, SAYS_NOTHING = range(5)
"""The exit codes. NOT_USABLE is also for output that cannot be written, and for a bug."""

STANDARD_INPUT = "standard input"
"""What messages call the path `-`."""


def worst_exit_code(codes: Iterable[int]) -> int:
    """The exit code of a command whose parts have these."""
    worst_first = (NOT_AS_EXPECTED, NOT_USABLE, UNDECIDED, SAYS_NOTHING, ALL_AS_EXPECTED)
    return min(codes, key=worst_first.index, default=ALL_AS_EXPECTED)


class QuorateError(Exception):
    """The base class of everything that a caller of the library may want to catch."""


class Ended(BaseException):
    """A signal asked the program to end."""

    def __init__(self, number: int) -> None:
        super().__init__(number)
        self.number = number


@dataclass(frozen=True)
class Place:
    """A place in something that the user wrote.

    `source` is the path of the file, or another name for the text. `line` counts from 1 and is None
    if it is not known. `key` is what users call the place, such as ``nodes[2].votes``; it is empty
    if the whole file is meant. `column` counts characters from 1.
    """

    source: str
    line: int | None = None
    key: str = ""
    column: int | None = None

    @classmethod
    def of(cls, path: PurePath) -> "Place":
        """A whole file. Bytes of its name that are not valid text are escaped."""
        text = str(path).encode("utf-8", "backslashreplace").decode("utf-8")
        return cls(STANDARD_INPUT if text == "-" else text)

    def relative(self) -> "Place":
        """With the path relative to the current folder, if it is below that. Code hosts look for
        files in the checkout."""
        path = PurePath(self.source)
        if path.is_absolute() and path.is_relative_to(Path.cwd()):
            path = path.relative_to(Path.cwd())
        return replace(self, source=path.as_posix())

    def __str__(self) -> str:
        numbers = (str(number) for number in (self.line, self.column) if number is not None)
        return ": ".join(filter(None, (":".join(filter(None, (self.source, *numbers))), self.key)))


class InputError(QuorateError):
    """Something is wrong with what the user wrote.

    `place` is where; a plain string is taken for the path of a file. `where` is the same place as
    text. `reason` is one sentence that says what is wrong and what to do. `others` are further
    errors from the same file. The command line prints a line for each and exits with 2. If a
    `diagram` shows the mistake, it is a file name and a maker of DOT source; `pictures` are the
    files in which those of all errors were drawn.
    """

    diagram: tuple[str, Callable[[], str]] | None = None
    pictures: tuple[Path, ...] = ()

    def __init__(self, reason: str, where: Place | str = "") -> None:
        self.place = where if isinstance(where, Place) else Place(where)
        self.where = str(where)
        self.reason = reason
        self.others: tuple[InputError, ...] = ()
        super().__init__(f"{self.where}: {reason}" if self.where else reason)

    def and_others(self, others: Iterable["InputError"]) -> Self:
        """This error, extended by `others` from the same file."""
        every = (error for other in others for error in (other, *other.others))
        self.others = tuple(dict.fromkeys(every))
        return self


class TruthValueError(InputError):
    """A user's code takes a term for true or false. No verdict about its model can be trusted."""


class EvidenceError(QuorateError):
    """A trace or a certificate does not show what it claims to show."""


def input_arguments(source: str, supplement: str | None) -> str:
    """The arguments with which a command reads the same input again, for hints to the user."""
    paths = filter(None, (source, supplement))
    return " --with ".join("-" if path == STANDARD_INPUT else f'"{path}"' for path in paths)
