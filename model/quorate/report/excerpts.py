"""Quotes a line of the user's input, if it consists of known settings that are not secret.

Reports end up in build logs and pull requests. A secret can have any name and any form, so a line
is quoted only if quorate knows every word in it.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from quorate.checker.family import Loaded, Quotable
from quorate.errors import Place
from quorate.files.folder import peek
from quorate.text import escaped, without_credentials
lazy from quorate.checker.layout import Mappable

WITHHELD = "(The line is not shown, because it has text that could be a secret.)"

_LONGEST = 1000
_SHOWN = 160
_COMMENT = re.compile(r"(?:<?#|<!--|/\*|(?<!\S)(?://|;)).*")
_XML_ID = re.compile(r'(?<= )id="[\w.-]+"(?= name=)')
"""The id of a name-value pair in a CIB, which the model does not keep."""
_WORD = re.compile(r"(?<![\w-])-[a-z](?![\w-])|[^\W_]+(?:-[^\W_]+)*")
"""A short option keeps its dash, so that -a is not taken for a node named a."""
_OPTION = re.compile(r"(?<![\w-])--?[A-Za-z]")
_TOKEN_PARAMETER = re.compile(r'(?i)token(?:" value)?=')
"""corosync's token is a timeout, but a resource agent's is a credential."""
_NUMBER = re.compile(r"[0-9]{1,10}(?:[mu]?s|m?sec|min|h|d|[kmgt]i?b?)?")


@dataclass(frozen=True)
class Vocabulary:
    """The words that a quoted line may have.

    The line must name one of the `settings` or open a section, because a bare value may belong to
    a secret on another line.
    """

    settings: frozenset[str] = frozenset()
    keywords: frozenset[str] = frozenset()
    values: frozenset[str] = frozenset()

    @classmethod
    def of(cls, *clusters: Loaded[Any]) -> Vocabulary:
        """Return the families' quotable words, and the names and values that their models read."""
        settings, keywords, values = set[str](), set[str](), set[str]()
        for loaded in clusters:
            quotable, config = loaded.family.quotable, loaded.config
            settings.update(_words(quotable.settings))
            keywords.update(_words(quotable.keywords))
            values.update(_words(config.name), _modelled_words(loaded))
            if loaded.supplement and isinstance(loaded.family, Mappable):
                layout = loaded.family.layout(config)
                names = (*layout.failure_domains, *layout.sites, *layout.links)
                values.update(*map(_words, names))
        return cls(frozenset(settings), frozenset(keywords), frozenset(values))

    @classmethod
    def of_values(cls, quotable: Quotable, values: str) -> Vocabulary:
        """Return a family's quotable words, and the words in the `values` that its model reads."""
        texts = quotable.settings, quotable.keywords, values
        return cls(*(frozenset(_words(text)) for text in texts))

    def covers(self, text: str) -> bool:
        """Whether every word is known. Even a name in the model may be a URL with a login."""
        words = _words(_XML_ID.sub("", text))
        return all(map(self._knows, words)) and without_credentials(text) == text

    def allows(self, line: str) -> bool:
        words = _words(_XML_ID.sub("", line))
        is_setting = line.endswith(":") or any(map(self._names_setting, words))
        if not (is_setting and self.covers(line)) or _TOKEN_PARAMETER.search(line):
            return False
        # In a command that spans several lines, a leading value belongs to the line before.
        return (
            not _OPTION.search(line) or words[0] in self.keywords or self._names_setting(words[0])
        )

    def _names_setting(self, word: str) -> bool:
        """Whether the word is a setting, which may have a prefix as in PATRONI_TTL."""
        parts = word.split("-")
        return any(_is_in("-".join(parts[start:]), self.settings) for start in range(len(parts)))

    def _knows(self, word: str) -> bool:
        """Whether the word is known, or joins known words as node-and-disk-majority does."""
        parts, ends = word.split("-"), [0]
        for end in range(1, len(parts) + 1):
            pieces = ("-".join(parts[start:end]) for start in ends)
            if any(map(self._is_listed, pieces)):
                ends.append(end)
        return ends[-1] == len(parts)

    def _is_listed(self, word: str) -> bool:
        is_listed = any(
            _is_in(word, known) for known in (self.settings, self.keywords, self.values)
        )
        return is_listed or bool(_NUMBER.fullmatch(word))


def _words(text: str) -> list[str]:
    return _WORD.findall(text.casefold().replace("_", "-"))


def _modelled_words(loaded: Loaded[Any]) -> list[str]:
    """The words of a dump, without the comments and notes in it, which name unknown settings."""
    try:
        dump = loaded.family.dump(loaded.config)
    except OSError:
        return []  # A spec that a program has generated has no file.
    text = " ".join(_words(_COMMENT.sub("", dump)))
    for note in loaded.notes:
        text = text.replace(" ".join(_words(note.text)), " ")
    return text.split()


def _is_in(word: str, known: frozenset[str]) -> bool:
    return word in known or re.sub("[0-9]{1,3}", "0", word) in known


def excerpt(place: Place, vocabulary: Vocabulary, *, withheld: Sequence[str] = ()) -> list[str]:
    """Return the numbered and underlined line at a place, or `withheld` if it may be secret."""
    lines = _lines(Path(place.source)) if place.line else []
    if not place.line or place.line > len(lines):
        return []
    # A comment is free text, which no vocabulary covers.
    line = _COMMENT.sub("", lines[place.line - 1]).strip()
    if not any(map(str.isalnum, line)):
        return []
    if len(line) > _LONGEST or not vocabulary.allows(line):
        # An option of a SQL statement can be shown without the addresses beside it.
        is_option = place.key.isupper() and place.source.lower().endswith(".sql")
        option = is_option and re.search(rf"(?i)\b{re.escape(place.key)} *= *\w+", line)
        if not (option and line.upper().count(place.key) == 1 and vocabulary.allows(option[0])):
            return [*withheld]
        line = f"...{option[0]}..."
    text, number = escaped(_abridged(line, place).expandtabs(1)), f"{place.line:3}"
    return [f"{number} | {text}", f"{' ' * len(number)} | {'^' * len(text)}"]


def _abridged(line: str, place: Place) -> str:
    """Cut a long line, such as an inline table, down to the part that begins at the place's key."""
    start = line.find(f" {place.key.rpartition('.')[2]} =")
    if len(line) > _SHOWN and start > 0:
        line = f"...{line[start:]}"
    return line if len(line) <= _SHOWN else f"{line[:_SHOWN]}..."


def _lines(path: Path) -> list[str]:
    return peek(path).skimmed.split("\n")
