"""Takes the tokens of one T-SQL statement in turn, and rejects what it does not understand."""

import re
from collections.abc import Sequence

from quorate.families.windows.readers.sql_server.syntax import ENDS, Token

USE_QUERY = "check the result of a query on sys.availability_replicas instead"
_IN_HARMLESS_OPTIONS = """
    ALL ALLOW_CONNECTIONS AUTOMATIC AUTOSEEDING_SYSTEM_DATABASES MANUAL NO NONE OFF ON PER_DB
    PRIMARY READ_ONLY READ_ONLY_ROUTING_LIST READ_ONLY_ROUTING_URL READ_WRITE
    READ_WRITE_ROUTING_URL REUSE_SYSTEM_DATABASES SECONDARY SECONDARY_ONLY
"""


class UnclearError(Exception):
    """The effect of a statement is not known. The message follows "because"."""

    def __init__(self, why: str, line: int, remedy: str = USE_QUERY) -> None:
        super().__init__(f"{why}; {remedy}")
        self.line = line


def refused(line: int, why: str) -> UnclearError:
    return UnclearError(f"SQL Server refuses line {line}: {why}", line, "correct the statement")


class Tokens:
    """The tokens of a statement, or of one item between its parentheses."""

    def __init__(self, tokens: Sequence[Token], line: int) -> None:
        self._tokens, self._at, self.line = tokens, 0, tokens[0].line if tokens else line

    def __bool__(self) -> bool:
        return self._at < len(self._tokens)

    def next(self) -> Token:
        if not self:
            raise self.unclear()
        token = self._tokens[self._at]
        self._at, self.line = self._at + 1, token.line
        if token.word == "$" or "$(" in token.text:
            raise UnclearError(f"line {token.line} has a variable without :setvar", token.line)
        return token

    def starts_with(self, phrase: str) -> bool:
        words = phrase.split()
        return [token.word for token in self._tokens[self._at : self._at + len(words)]] == words

    def take(self, phrase: str) -> bool:
        """Skip these words if they come next."""
        if is_next := self.starts_with(phrase):
            for _ in phrase.split():
                self.next()
        return is_next

    def expect(self, phrase: str) -> None:
        if not self.take(phrase):
            self.next()
            raise self.unclear()

    def name(self) -> str:
        token = self.next()
        if not (token.text.strip() if not token.word else re.fullmatch(r"\w+", token.text)):
            raise self.unclear()
        return token.text

    def items(self) -> list[Tokens]:
        """Take a list in parentheses, and return what its commas separate."""
        self.expect("(")
        items, depth = [list[Token]()], 1
        while depth := depth + self.starts_with("(") - self.starts_with(")"):
            token = self.next()
            if token.word == "," and depth == 1:
                items.append([])
            else:
                items[-1].append(token)
        self.next()
        return [Tokens(item, self.line) for item in items if item]

    def value(self, *allowed: str) -> str:
        """Take the rest of an option, as in `= MANUAL`. By default, any value is allowed."""
        self.expect("=")
        value = self.name().upper()
        self.end()
        if allowed and value not in allowed:
            raise self.unclear()
        return value

    def number(self, option: str, allowed: range) -> int:
        value = self.value()
        if not (re.fullmatch("[0-9]{1,10}", value) and int(value) in allowed):
            raise refused(self.line, f"{option} is out of range")
        return int(value)

    def has_any(self, *words: str) -> bool:
        return any(token.word in words for token in self._tokens)

    def end(self, *, of_statement: bool = False) -> None:
        if self and not (of_statement and self._tokens[self._at].word in ENDS):
            self.next()
            raise self.unclear()

    def skip_option(self) -> None:
        """Skip the value of a harmless option. SQL Server would refuse one with other keywords."""
        while self:
            word = self.next().word
            if word[:1].isalpha() and word not in _IN_HARMLESS_OPTIONS.split():
                raise self.unclear()

    def unclear(self) -> UnclearError:
        return UnclearError(f"line {self.line} has unknown syntax or an unknown option", self.line)
