"""Matches the names that users type, and suggests corrections."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import fields, is_dataclass
from difflib import get_close_matches

from quorate.errors import InputError, Place
from quorate.text import MASK, masked, written
lazy from quorate.families.kit.origin import shortened

_COMPARED = 60
"""Longer words are not compared; they are not typing errors."""


def nearest(word: str, known: Iterable[str]) -> str | None:
    """Return the known name that is closest to a word, or None if no name is close.

    Spaces, dashes and case are ignored. If no spelling is similar, the only name that contains the
    word is used.
    """
    names: dict[str, str] = {}
    for name in known:
        names.setdefault(bare(name), name)
    matches = get_close_matches(bare(word[:_COMPARED]), list(names), n=1)
    if matches:
        return names[matches[0]]
    within = f" {word.casefold()} "
    with_it = [name for name in names.values() if within in f" {name.casefold()} "]
    return with_it[0] if len(with_it) == 1 else None


def bare(name: str) -> str:
    """The name without blanks, dashes, underscores and case."""
    return "".join(letter for letter in name.casefold() if not (letter.isspace() or letter in "-_"))


def rejected(value: str, known: Iterable[str] = ()) -> str:
    """Quote a rejected value, or a mask if it may be a password in the wrong place.

    A value is shown if it consists of plain words and short numbers, or resembles a `known` one.
    """
    is_plain = all(map(_PLAIN.fullmatch, re.split(r"[ .,/\\()]+", value)))
    # A much longer value could be a known name followed by a password.
    names = [bare(name) for name in known if len(value) <= len(name) + 4]
    is_near = get_close_matches(bare(value[:_COMPARED]), names, n=1, cutoff=0.7)
    return shortened(value if is_plain or is_near else MASK)


_PLAIN = re.compile(r"\D?[^\dA-Z]*|[A-Z_-]*|\D{0,4}\d{1,2}|\d{1,4}")
_LISTED = 8


def refuse_credentials(value: object, place: Place) -> None:
    """Raises `InputError` if a name or address, at any depth of a configuration, has a credential.

    Masking it could make two different nodes, sites or disks equal, and so change a verdict.
    """
    if isinstance(value, str) and masked(value) != value:
        reason = "contains a password or key, which reports would repeat; write it without one"
        raise InputError(f"'{written(masked(value))}' {reason}", place)
    if is_dataclass(value) and not isinstance(value, Place):
        value = tuple(getattr(value, field.name) for field in fields(value))
        place = next((part for part in value if isinstance(part, Place)), place)
    if isinstance(value, Mapping | tuple | frozenset):
        for part in value.values() if isinstance(value, Mapping) else value:
            refuse_credentials(part, place)


def one_of(wrong: str, what: str, names: Iterable[str]) -> str:
    """Return the remedy for a name that is not one of `names`."""
    listed = sorted(set(names))
    if not listed:
        return "declare it, or remove it"
    near = nearest(wrong, listed)
    if near is not None:
        return f"did you mean {near!r}?"
    shown = ", ".join(repr(name) for name in listed[:_LISTED])
    return f"declared {what}: {shown}" + (", ..." if len(listed) > _LISTED else "")


class StepError(ValueError):
    """The step at `index` cannot be used."""

    def __init__(self, reason: str, index: int = 0) -> None:
        super().__init__(reason)
        self.index = index


def names_in(text: str, known: Sequence[str], what: str) -> list[list[str]]:
    """Parse lists of names, with commas within a list and blanks between two. The longest known
    name is taken first, so that names with blanks or commas need no quotation marks. Of two names
    that differ only in case, the later one counts.
    """
    spellings = {
        f"{mark}{name if mark else name.strip()}{mark}".casefold(): name
        for name in known
        for mark in ("", "'", '"')
    }
    longest_first = "|".join(map(re.escape, sorted(spellings, key=len, reverse=True)))
    pattern = re.compile(rf"({longest_first})(?:\s*(,)\s*|\s+|\Z)")
    lists, position, folded = [list[str]()], 0, text.casefold()
    while position < len(folded):
        match = pattern.match(folded, position)
        if match is None:
            rest = (text if len(text) == len(folded) else folded)[position:]
            wrong = re.split(r"[\s,]", rest)[0].strip("'\"") or rest
            remedy = one_of(wrong, "names", known)
            raise StepError(f"{rejected(wrong, known)} is not a {what} of this cluster; {remedy}")
        lists[-1].append(spellings[match[1]])
        if not match[2]:
            lists.append([])
        position = match.end()
    if lists[-1]:
        raise StepError("a name is missing after the last comma; add it, or remove the comma")
    return lists[:-1]
