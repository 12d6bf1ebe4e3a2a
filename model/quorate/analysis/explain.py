"""Explains the id of a property, note or rule, as a user copies it from a report."""

import re
from collections.abc import Iterator, Sequence
from itertools import groupby

from quorate.errors import InputError
from quorate.families.glossary import notes, properties, rules
from quorate.families.glossary.entries import Entry
from quorate.families.kit.names import nearest
from quorate.text import enumerated

_LONGEST, _SUGGESTED = 500, 5
_CITATION = re.compile(rf"\(?(?:rules? |pitfalls? )?({rules.IDS})\)?", re.IGNORECASE)
_TITLE = re.compile(r"([\w%-]+)(\(.*?\))?([a-z-]*)(?: of (.+))?")


def explain(text: str) -> list[str]:
    """Return the lines that explain an id. Raise `InputError` if the id is unknown."""
    if len(text) > _LONGEST:
        raise InputError(f"an id has at most {_LONGEST} characters; copy one from a report")
    name = " ".join(text.split()).strip("[]`'\".,: ")
    if citation := _CITATION.fullmatch(name):
        ids = rules.cited(citation[1].upper().replace(" TO ", " to "))
        return [line for rule in ids for line in ("", *_rule_lines(rule))][1:]
    if title := _TITLE.fullmatch(name):
        base, arguments, variant, group = title.groups("")
        base = base.lower().replace("_", "-")
        if found := notes.entries(base):
            return [*_lines(f"Note {base}", found)]
        if found := properties.entries(base + variant, base + arguments + variant, group):
            return [*_lines(f"Property {name}", found)]
        name = base
    raise _unknown(name)


def _rule_lines(rule: str) -> Iterator[str]:
    if rule not in rules.table():
        raise _unknown(rule)
    return _lines(f"Rule {rule}", rules.table()[rule])


def _lines(title: str, entries: Sequence[Entry]) -> Iterator[str]:
    yield title
    for advice, alike in groupby(entries, lambda entry: tuple(entry.advice())):
        for entry in alike:
            yield from ("", f"{entry.scope}:")
            yield from (f"  {line}" for line in entry.meaning.splitlines())
            if entry.source:
                yield f"  Source: {entry.source}"
            if entry.timer_proof:
                yield f"  Timer proof: {entry.timer_proof}"
        yield from advice


def _unknown(name: str) -> InputError:
    known = [
        *(note for _, table in notes.tables() for note in table),
        *(p for section in properties.sections().values() for p in section.properties),
        *rules.table(),
    ]
    ids = [other for other in dict.fromkeys(known) if "*" not in other]
    with_word = [other for other in ids if name.lower() in other.split("-")]
    meant = enumerated(with_word[:_SUGGESTED], "or") if with_word else nearest(name, ids)
    remedy = f"did you mean {meant}?" if meant else "copy an id from the output of check -v"
    return InputError(f"{name!r} is not a built-in property, note or rule; {remedy}")
