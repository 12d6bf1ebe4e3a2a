"""Explains why a dependency cannot be parsed, and guesses what it means."""

import re
from collections.abc import Iterator, Sequence

from quorate.families.windows.config import HERE, DependencyError, nearest, parse_dependency
from quorate.text import escaped, without_credentials

_WORD = re.compile(r"(?:and|or)(?![^\W_])", re.IGNORECASE)
_BETWEEN = re.compile(r"[\s\[\]\"'`]*")
_ANOTHER_AND = re.compile(r"&&?|[,;+]")
_ANOTHER_OR = re.compile(r"\|\|?|/")
_NAME = re.compile(r".+?(?=\s+(?:and|or)\b|[\[\]\"'`(),;&|+]|\Z)", re.IGNORECASE | re.DOTALL)
_READ = 300
"""Longer texts are not examined. The suggestion would fill the screen."""


def meant_dependency(text: str, names: Sequence[str], own: str) -> str | None:
    """The dependency as Windows writes it, with these `names` in brackets. A word that is no name
    is replaced by the nearest name, except the `own` name of the dependent resource. None if the
    text could mean anything."""
    if len(text) > _READ or not text.isprintable():
        return None
    longest_first = sorted(names, key=len, reverse=True)
    meant = " ".join(_parts(text, longest_first, own)).replace("( ", "(").replace(" )", ")")
    try:
        return meant if parse_dependency(meant).clauses else None
    except DependencyError:
        return None


def written(dependency: str) -> str:
    """The line for the cluster file."""
    quote = "'" if '"' in dependency or "\\" in dependency else '"'
    return f"depends_on = {quote}{dependency}{quote}"


def all_of(names: Sequence[str]) -> str:
    """The dependency on all resources in a list. An item in brackets may name alternatives."""
    items = map(str.strip, names)
    return " and ".join(
        f"({item})" if item.startswith("[") and item.endswith("]") else f"[{item}]"
        for item in items
    )


def _parts(text: str, names: Sequence[str], own: str) -> Iterator[str]:
    others = [name for name in names if name != own]
    at = 0
    while (between := _BETWEEN.match(text, at)) and (at := between.end()) < len(text):
        known = next((name for name in names if _stands_at(name, text, at)), None)
        word = _WORD.match(text, at)
        if known is not None:
            yield f"[{known}]"
            at += len(known)
        elif text[at] in "()":
            yield text[at]
            at += 1
        elif word is not None:
            yield word[0].lower()
            at = word.end()
        elif another := _ANOTHER_AND.match(text, at):
            yield "and"
            at = another.end()
        elif another := _ANOTHER_OR.match(text, at):
            yield "or"
            at = another.end()
        else:
            named = _NAME.match(text, at)
            name = named[0].strip() if named is not None else text[at]
            yield f"[{nearest(name, others) or name}]"
            at += max(1, len(named[0]) if named is not None else 1)


def _stands_at(name: str, text: str, at: int) -> bool:
    """Whether the complete name is at this position, in any case."""
    after = text[at + len(name) : at + len(name) + 1]
    return text[at : at + len(name)].casefold() == name.casefold() and not after.isalnum()


_SHOWN = 60


def unreadable(error: DependencyError) -> str:
    """A sentence that points to the place in the text. Escapes invisible characters, and cuts a
    long text around the place."""
    if without_credentials(error.text) != error.text:
        return "this is not a dependency expression; put resource names in [brackets]"
    before, after = escaped(error.text[: error.start]), escaped(error.text[error.start :])
    if len(before) > 3 * _SHOWN:
        before = f"{before[:_SHOWN]}...{before[-_SHOWN:]}"
    after = _cut(after, _SHOWN)
    why = _cut(escaped(error.why), 3 * _SHOWN)
    return f"at character {error.start + 1}, {why}: {before}{HERE}{after}"


def _cut(text: str, most: int) -> str:
    return text if len(text) <= most else text[:most] + "..."
