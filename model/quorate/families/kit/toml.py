"""Parses TOML, and turns every failure into an error that helps the user."""

import re
import tomllib
from collections.abc import Collection, Iterator
from typing import Any

from quorate.errors import InputError, Place
from quorate.families.kit.names import refuse_credentials
from quorate.families.kit.origin import KeyPath, Origin, read_keys, written
from quorate.text import masked
lazy from quorate.families.kit.toml_mistakes import Stop, mistake

# The limits of a cluster file, which keep the time for reading it to a few seconds. They are far
# above the largest cluster of Windows, with 64 nodes and 8,000 virtual machines.


MOST_KEYS = 180_000
MOST_VALUES = 600_000
"""The maximum number of values in a file."""

MOST_ITEMS = 20_000
"""The maximum number of items in one array or table."""

MOST_IN_A_NAME = 1000
MOST_IN_A_TEXT = 100_000
"""The maximum length of a string under one of the keys in `_LONG`."""

_LONG = frozenset({"depends_on", "why", "setting"})
_FREE_TEXT = frozenset({"reason", "why", "setting", "text"})
_QUOTED_OR_COMMENT = r""""[^"\\\n]*+(?:\\.[^"\\\n]*+)*"?|'[^'\n]*+'?|#[^\n]*+"""


def refuse_many_values(text: str, source: str) -> None:
    """Raises `InputError` for a TOML text that would take long to parse."""
    if not _has_too_many(text) or not _has_too_many(re.sub(_QUOTED_OR_COMMENT, "", text)):
        return
    raise InputError(
        f"this file has more than {MOST_KEYS:,} keys or {MOST_VALUES:,} values; describe one "
        "cluster, and omit default values",
        source,
    )


def _has_too_many(text: str) -> bool:
    """Estimate from the punctuation whether a text has too many keys or values."""
    keys = text.count("=") + text.count("\n[") + text.count(".")
    return keys > MOST_KEYS or keys + text.count(",") > MOST_VALUES


def screen_values(document: dict[str, Any], origin: Origin) -> None:
    """Mask the credentials in a document's free text. Raises `InputError` for the first value that
    is too long, or that has a credential elsewhere. The witness's reader masks its name."""
    for path, value in _values(document):
        if isinstance(value, str):
            most = MOST_IN_A_TEXT if path[-1] in _LONG else MOST_IN_A_NAME
            what = "characters; shorten it"
        else:
            most = MOST_ITEMS
            what = "entries; no cluster needs so many, so remove some"
        if len(value) > most:
            raise InputError(f"this has more than {most:,} {what}", origin.place(path))
        if isinstance(value, str) and path[-1] in _FREE_TEXT:
            table: Any = document
            for key in path[:-1]:
                table = table[key]
            table[path[-1]] = masked(value)
        elif isinstance(value, str) and path[0] != "witness":
            refuse_credentials(value, origin.place(path))


def _values(document: dict[str, Any]) -> Iterator[tuple[KeyPath, Any]]:
    """The arrays, tables, and long or secret texts. Uses no recursion, so any depth is allowed."""
    pending: list[tuple[KeyPath, Any]] = [((), document)]
    while pending:
        path, value = pending.pop()
        yield path, value
        if not isinstance(value, str):
            inside = value.items() if isinstance(value, dict) else enumerate(value)
            pending += [
                ((*path, key), inner)
                for key, inner in inside
                if isinstance(inner, dict | list)
                or (isinstance(inner, str) and len(inner) > MOST_IN_A_NAME)
                or (isinstance(inner, str) and masked(inner) != inner)
            ][::-1]


MOST_DOTS = 100
"""The maximum number of unquoted dots in a line.

The time of `tomllib` is quadratic in the parts of a dotted key (18 s for 32,000). No key of this
format has more than two.
"""

MOST_MISTAKES = 20
"""The maximum number of errors that are reported at once."""

_MOST_PARSED = 1_000_000
"""Characters that are parsed again to find further mistakes."""

# These patterns are compiled when they are needed, which is mostly after a mistake.
_POSITION = r" \(at (?:line (?P<line>\d+), column (?P<column>\d+)|end of document)\)\Z"
_KEY = r"[ \t]*([A-Za-z0-9_-]+)[ \t]*[=:]"
_QUOTED = r""""(?:\\.|[^"\\])*\\?(?:"|$)|'[^']*(?:'|$)"""
_HALF_A_PAIR = "[\ud800-\udfff]"
_SHOWN = 200
_READ = 2000
"""The number of characters in a line that are searched for mistakes. No real line is this long."""


class NotTomlError(InputError):
    """A TOML syntax error. `corrected` is the text that was probably meant, if that is clear."""

    def __init__(self, reason: str, where: Place, corrected: str | None) -> None:
        super().__init__(reason, where)
        self.corrected = corrected


def corrected_toml(
    text: str, source: str, keys: Collection[str] = ()
) -> tuple[str, dict[str, Any], tuple[InputError, ...]]:
    """The text and the document as they were probably meant, and every mistake in the text. Raises
    `InputError` for the first mistake if one of them cannot be corrected."""
    errors: list[InputError] = []
    while True:
        try:
            return (
                text,
                _document(text, source, keys, "write at least a [quorum] table and the nodes"),
                tuple(errors),
            )
        except NotTomlError as error:
            errors.append(error)
            enough = len(errors) == MOST_MISTAKES or len(errors) * len(text) > _MOST_PARSED
            if error.corrected is None or error.corrected == text or enough:
                raise errors[0].and_others(errors[1:]) from None
            text = error.corrected
        except InputError as error:
            errors.append(error)
            raise errors[0].and_others(errors[1:]) from None


def parse_toml(text: str, source: str, keys: Collection[str] = ()) -> dict[str, Any]:
    """Parse a settings file. Raises `InputError` with `source` and, if possible, the line.

    An error repeats a value only if it belongs to one of the known `keys`.
    """
    return _document(text, source, keys, "add your sites and requirements to it, or remove it")


def _document(text: str, source: str, keys: Collection[str], if_empty: str) -> dict[str, Any]:
    half = None if text.isascii() else re.search(_HALF_A_PAIR, text)
    if half:
        line = text.count("\n", 0, half.start()) + 1
        raise InputError(
            "this text contains an unpaired Unicode surrogate; save the file as UTF-8",
            Place(source, line),
        )
    if text.strip() and (alone := re.search(r"\r(?!\n)", text)):
        raise InputError(
            "a line ends with a carriage return (CR) alone, which TOML does not allow; save the "
            "file with LF or CRLF line ends",
            Place(source, text.count("\n", 0, alone.start()) + 1),
        )
    _refuse_long_keys(text, source)
    refuse_many_values(text, source)
    try:
        document = tomllib.loads(text) if text.strip() else {}
    except tomllib.TOMLDecodeError as error:
        raise _syntax_error(str(error), text, source, keys) from error
    except RecursionError:
        raise InputError(
            "arrays or tables are nested too deeply; a cluster file needs only a few levels",
            source,
        ) from None
    except ValueError as error:
        raise InputError("a number has far too many digits; shorten it", source) from error
    if not document:
        what = "empty except for comments" if text.strip() else "empty"
        raise InputError(f"this file is {what}; {if_empty}", source)
    screen_values(document, Origin(source, text))
    return document


def _syntax_error(message: str, text: str, source: str, keys: Collection[str]) -> InputError:
    position = re.search(_POSITION, message)
    problem = re.sub(_POSITION, "", message)[:_SHOWN]
    known = position is not None and position["line"] is not None
    lines = text.split("\n")
    number = int(position["line"]) if position and known else text.rstrip().count("\n") + 1
    at = int(position["column"]) - 1 if position and known else None
    if (begun := _where_it_begins(problem, lines[:number])) < number:
        number, at = begun, None
    line = lines[number - 1].rstrip("\r")
    at = len(line) if at is None else at
    meant = mistake(Stop(line, at, problem)) if len(line) <= _READ else None
    key = _key_in(lines[: number - 1], line)
    if meant is None:
        advice = "correct this line" if known else "correct the end of the file"
        return NotTomlError(
            f"this is not TOML: {problem}; {advice}", Place(source, number, key), None
        )
    corrected = None
    if meant.line is not None:
        corrected = "\n".join([*lines[: number - 1], meant.line, *lines[number:]])
    return NotTomlError(
        f"this is not TOML: {meant.message(keys)}", Place(source, number, key), corrected
    )


def _where_it_begins(problem: str, lines: list[str]) -> int:
    """The number of the line with the mistake, if `tomllib` noticed it only in the last of the
    `lines`: at the end of a value whose key was given before, or of a text in single quotes."""
    numbered = list(enumerate(lines, start=1))
    if "overwrite" in problem and not re.match(r"[ \t]*\[+[\w.]+\]", lines[-1]):
        return next((n for n, line in reversed(numbered) if re.match(_KEY, line)), len(lines))
    if problem == 'Expected "\'"':
        return next((n for n, line in reversed(numbered) if "'" in line), len(lines))
    return len(lines)


def _key_in(before: list[str], line: str) -> str:
    """The path of the key that a line starts with, in the table that the lines `before` it opened.
    Empty if the line starts with no key, or is inside a value."""
    key = re.match(_KEY, line)
    text = "\n".join(before)
    if key is None or len(text) > _MOST_PARSED:
        return ""
    try:
        tomllib.loads(text)
    except ValueError, RecursionError:
        return ""
    key_paths: list[KeyPath] = []
    read_keys(f"{text}\n{key[1]} = 0", lambda path, _: key_paths.append(path))
    return written(key_paths[-1])


def _refuse_long_keys(text: str, source: str) -> None:
    for number, line in enumerate(text.split("\n"), start=1):
        if line.count(".") <= MOST_DOTS:
            continue
        if re.sub(_QUOTED, "", line).partition("#")[0].count(".") > MOST_DOTS:
            raise InputError(
                f"more than {MOST_DOTS} dots are outside quoted text; no key has that many parts, "
                "so correct this line",
                Place(source, number),
            )
