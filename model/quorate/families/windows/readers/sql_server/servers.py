"""Follows what the scripts set up on each server: mirroring endpoints and copies of databases.

A conditional statement counts too, because the wizard starts an endpoint inside an IF.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import takewhile

from quorate.errors import Place
from quorate.families.windows.readers.sql_server.syntax import ENDS, Statement, Token

_OF_MIRRORING = re.compile(r"(?i)hadr|mirror|always_?on")
_IMPLIED = {"CREATE": {"STATE": "STOPPED"}, "DROP": {"STATE": "DROPPED"}}


@dataclass
class Endpoint:
    """An endpoint on the `server` of a :Connect, with the `place` that last set its STATE."""

    server: str
    name: str
    place: Place
    options: dict[str, str] = field(default_factory=dict)


@dataclass
class Database:
    """A copy of a database on the `server` of a :Connect. The `place` is its join or restore.

    The names of the database and of the `group` that it joins, if any, are case-folded.
    """

    server: str
    name: str
    place: Place
    group: str = ""
    recovery: Place | None = None
    """The restore that has brought the copy online, after which it cannot join."""


@dataclass
class Servers:
    endpoints: list[Endpoint] = field(default_factory=list)
    databases: dict[tuple[str, str], Database] = field(default_factory=dict)
    scripts_with_join: set[str] = field(default_factory=set)

    def apply(self, statement: Statement, source: str) -> None:
        verb, kind, name, *rest = statement.tokens
        server, place = statement.server, Place(source, statement.line)
        words = [*takewhile(lambda word: word not in ENDS, (token.word for token in rest))]
        if kind.word == "ENDPOINT":
            self._set_up(Endpoint(server, name.text, place), verb, words)
            return
        # Without a :Connect, each script may run on another server.
        copy = Database(server, name.text.casefold(), place)
        copy = self.databases.setdefault((server.casefold() or source, copy.name), copy)
        if verb.word == "ALTER":
            copy.place, copy.group = place, rest[5].text.casefold()  # SET HADR ... GROUP = name
        elif "NORECOVERY" not in words:
            copy.recovery = place
        elif kind.word == "DATABASE":
            copy.recovery = None

    def _set_up(self, named: Endpoint, verb: Token, words: Sequence[str]) -> None:
        key = named.server.casefold(), named.name.casefold()
        known = [e for e in self.endpoints if (e.server.casefold(), e.name.casefold()) == key]
        if verb.word == "CREATE":
            dropped = [old for old in known if old.options.get("STATE") == "DROPPED"]
            self.endpoints = [old for old in self.endpoints if old not in dropped]
            is_new = "DATA_MIRRORING" in words or "DATABASE_MIRRORING" in words
        else:
            is_new = not known and bool(_OF_MIRRORING.search(named.name))
        if is_new:
            known = [named]
            self.endpoints.append(named)
        triples = zip(words, words[1:], words[2:], strict=False)
        given = {option: value for option, sign, value in triples if sign == "="}
        options = _IMPLIED.get(verb.word, {}) | given
        for endpoint in known:
            endpoint.options |= options
            if "STATE" in options:
                endpoint.place = named.place
