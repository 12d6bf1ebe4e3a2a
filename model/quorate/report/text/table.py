"""Lays out tables and sentences: plainly for pipes, and fitted to the width of a terminal."""

import re
import shutil
import sys
import textwrap
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from itertools import zip_longest
from textwrap import fill

lazy from rich import box
lazy from rich.cells import cell_len
lazy from rich.table import Table as RichTable
lazy from rich.text import Text

from quorate.text import written

HEADER = ("property", "cluster", "verdict", "result", "engine", "seconds")

STYLES = {
    "pass": "green",
    "fail": "bold red",
    "warning": "yellow",
    "note": "cyan",
    "accepted": "cyan",
    "limit": "cyan",
    "unknown": "yellow",
}


@dataclass(frozen=True)
class Row:
    """One claim and its result."""

    claim: str
    cluster: str
    verdict: str
    mark: str
    engine: str
    seconds: float

    @property
    def texts(self) -> tuple[str, ...]:
        """The cells, each on one line."""
        return (
            written(self.claim),
            written(self.cluster),
            written(self.verdict),
            self.mark,
            written(self.engine),
            f"{self.seconds:.2f}",
        )


def plain_table(rows: Sequence[Row]) -> str:
    """Columns separated by two spaces, without colour or wrapping, for pipes, files and `grep`. If
    all rows are about the same cluster, its column is left out."""
    return plain_columns(_cells(rows))


def plain_columns(lines: Sequence[Sequence[str]]) -> str:
    """Columns separated by two spaces; the last one is aligned to the right. The first line is the
    header."""
    widths = [max(map(cell_len, column)) for column in zip(*lines, strict=True)]
    return "".join(_padded(line, widths) + "\n" for line in lines)


def fitted_columns(lines: Sequence[Sequence[str]]) -> str:
    """Lay out left-aligned columns, and wrap the widest if the table is too wide."""
    widths = _fitted_widths(lines, _width() - 2 * len(lines[0][1:]))
    rows = (row for line in lines for row in zip_longest(*map(folded, line, widths), fillvalue=""))
    return "\n".join(_padded([*row, ""], [*widths, 0]).rstrip() for row in rows)


def _fitted_widths(lines: Sequence[Sequence[str]], room: int) -> list[int]:
    """Narrow the widest columns. Rich would take all missing room from one, and cut off others."""
    widths = [max(map(cell_len, column)) for column in zip(*lines, strict=True)]
    _, *words = (_longest_word(" ".join(column)) for column in zip(*lines, strict=True))
    least = [_NARROWEST_TITLE, *(min(word, _LONGEST_UNBROKEN) for word in words)]
    for _ in range(sum(widths) - room):
        if wide := [index for index, width in enumerate(widths) if width > least[index]]:
            widths[max(wide, key=widths.__getitem__)] -= 1
    return widths


def _longest_word(text: str) -> int:
    return max(map(cell_len, text.split()), default=1)


def folded(text: str, width: int) -> list[str]:
    """Break text into lines of at most `width` columns, within a word if necessary."""
    if cell_len(text) <= width:
        return [text]
    # textwrap counts characters, and an East Asian character takes two columns.
    characters = width // 2 if cell_len(text) > len(text) else width
    return textwrap.wrap(
        text,
        characters,
        subsequent_indent="  " if text[0] == " " else "",
        break_on_hyphens=_longest_word(text) > width,
    )


def _width() -> int:
    return max(_NARROWEST, shutil.get_terminal_size().columns) if sys.stdout.isatty() else 80


def _cells(rows: Sequence[Row], hidden: Collection[str] = ()) -> list[list[str]]:
    """Return the header and the rows, without the cluster if all rows share it."""
    if len({row.cluster for row in rows}) == 1:
        hidden = {*hidden, "cluster"}
    kept = [place for place, name in enumerate(HEADER) if name not in hidden]
    return [[line[place] for place in kept] for line in (HEADER, *(row.texts for row in rows))]


def _padded(line: Sequence[str], widths: Sequence[int]) -> str:
    *texts, seconds = line
    left = [
        text + " " * (width - cell_len(text)) for text, width in zip(texts, widths, strict=False)
    ]
    return "  ".join([*left, seconds.rjust(widths[-1])])


WIDE = 110
"""A terminal with at least this many columns also shows the engine and the time."""


def rich_table(rows: Sequence[Row], width: int) -> RichTable:
    """Return the table for a terminal. Its colours repeat only what its words say."""
    header, *lines = _cells(rows, () if width >= WIDE else ("engine", "seconds"))
    widths = _fitted_widths([header, *lines], width - 3 * len(header) + 1)
    table = RichTable(box=box.SIMPLE_HEAD, pad_edge=False)
    for name, columns in zip(header, widths, strict=True):
        table.add_column(name, justify="right" if name == "seconds" else "left", width=columns)
    for row, line in zip(rows, lines, strict=True):
        styles = (STYLES[row.mark] if name in {"verdict", "result"} else "" for name in header)
        # Rich would break a long name anywhere, and take square brackets in a str for markup.
        table.add_row(*map(Text, map(fill, line, widths), styles))
    return table


@dataclass(frozen=True)
class Table:
    """Any table for people: its title, header and rows, and a text below it."""

    title: str
    header: tuple[str, ...]
    rows: tuple[tuple[str, ...], ...]
    more: str = ""


_NARROWEST, _NARROWEST_TITLE, _LONGEST_UNBROKEN = 40, 21, 17
_HANGING = re.compile(r"[a-z]+( read| if)?  +(?<=^.{10})|\s*(\d+(?:-\d+)?\. |- |[A-Z][a-z]+: )?")
"""What continuation lines are indented by: a label in a column of ten, or the usual openings."""


def labelled(label: str, text: str) -> str:
    return f"{label:<9} {text}"


def flowing(text: str, *, always: bool = False) -> str:
    """Wrap text to the width of the terminal. A pipe gets whole lines, unless `always` is set."""
    if not (always or sys.stdout.isatty()):
        return text
    return "\n".join(wrapped(line, _width()) for line in text.split("\n"))


def wrapped(line: str, columns: int) -> str:
    """The line broken between words so that it fits into `columns`, if no word is longer.
    Continuation lines are indented as far as the text after a number, a dash or a label."""
    if len(line) <= columns:
        return line
    start = _HANGING.match(line)
    hanging = len(start[0]) if start is not None else 0
    return "\n".join(
        textwrap.wrap(
            line,
            columns,
            subsequent_indent=" " * hanging,
            drop_whitespace=True,
            break_long_words=False,
            break_on_hyphens=False,
        )
    )
