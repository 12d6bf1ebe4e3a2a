"""Finds the statements that set up availability groups in T-SQL, without running it."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from functools import lru_cache

from pygments.lexers.sql import TransactSqlLexer
from pygments.token import Comment, String, Whitespace, is_token_subtype

_COMMAND = re.compile(r"\s*(:[a-z]+|:?!!)\s*(.*)", re.IGNORECASE)
_VARIABLE = re.compile(r"\$\(([\w-]+)\)")
_ABOUT_GROUP = re.compile(
    r"(?i)(?:\b(?:create|alter|drop)|^)\s+availability\s+group|\b(?:failover|availability)_mode\b"
    r"|\bset\s+hadr\b(?!\s+(?:availability|resume))"
)
_STARTS = """
    ALTER BACKUP BEGIN BREAK CHECKPOINT COMMIT CONTINUE CREATE DBCC DECLARE DELETE DENY DROP ELSE
    END EXEC EXECUTE GO GOTO GRANT IF INSERT PRINT RAISERROR RESTORE RETURN REVOKE ROLLBACK SELECT
    SET THROW UPDATE USE WAITFOR WHILE
"""
STARTS = frozenset(_STARTS.split())
ENDS = STARTS | {";", ":"}
"""The words that end a statement. T-SQL needs no semicolon before the next one starts."""
_STORED = {"PROC", "PROCEDURE", "TRIGGER", "FUNCTION"}
_NO_BLOCKS = {"TRAN", "TRANSACTION", "DISTRIBUTED", "DIALOG", "CONVERSATION"}
_GROUP = ["AVAILABILITY", "GROUP"]
_OF_SERVER = re.compile(
    r"(?:CREATE|ALTER|DROP) ENDPOINT |RESTORE (?:DATABASE|LOG) "
    r"|ALTER DATABASE \S* SET HADR AVAILABILITY GROUP = "
)
_IN_CASE = "it is inside a CASE"
_LONGEST_VALUE = 1000
_MOST_TOKENS = 10_000
"""A statement with nine replicas and a thousand databases has a third of this."""


@dataclass(frozen=True)
class Token:
    """`word` is the upper-case text of a keyword or a sign, and is empty for a quoted `text`."""

    word: str
    text: str
    line: int
    is_string: bool = False


@dataclass(frozen=True)
class Statement:
    """The `tokens` from a statement's first word on, with those that follow the statement.

    `server` is the argument of the latest :Connect. `doubt` says why the statement may not run as
    it is written. There are no tokens if it is not known which group the statement is about.
    """

    tokens: Sequence[Token]
    line: int
    server: str = ""
    doubt: str = ""

    @property
    def is_about_server(self) -> bool:
        return _is_about_server(self.tokens)


def statements_in(text: str) -> Iterator[Statement]:
    lines, commands = _after_sqlcmd(re.split(r"\r\n?|\n", text))
    tokens, flow, server = _all_tokens("\n".join(lines)), _Flow(), ""
    for index, token in enumerate(tokens):
        following = [later.word for later in tokens[index + 1 : index + 4]]
        flow.take(token, following)
        if token.word == ":" and token.line in commands:
            command, argument = commands[token.line]
            if command == ":connect":
                server = argument.partition(" ")[0].strip('"')
            elif command in {":exit", ":quit", ":reset"}:
                flow.stop = f"line {token.line} may keep it from running"
            elif command == ":r" or _ABOUT_GROUP.search(argument):
                yield Statement((), token.line, doubt=f"line {token.line} runs other code")
        elif token.word in {"'", '"', "["}:
            yield Statement((), token.line, doubt=f"a quote on line {token.line} is not closed")
        elif token.is_string and _ABOUT_GROUP.search(token.text) and not flow.is_message:
            yield Statement((), token.line, doubt=f"line {token.line} has dynamic SQL about it")
        elif token.word == "HADR" and following[:1] in (["SUSPEND"], ["OFF"]):
            yield Statement((), token.line, doubt=f"line {token.line} stops data movement")
        elif token.word in {"CREATE", "ALTER", "DROP", "RESTORE"} and (
            following[:2] == _GROUP or _is_about_server(tokens[index : index + 9])
        ):
            is_permission = index > 0 and tokens[index - 1].word in {"GRANT", "DENY", "REVOKE", ","}
            if not is_permission:
                own = tokens[index : index + _MOST_TOKENS]
                yield Statement(own, token.line, server, flow.doubt)


def _is_about_server(tokens: Sequence[Token]) -> bool:
    return bool(_OF_SERVER.match(" ".join(token.word for token in tokens[:9])))


def _after_sqlcmd(lines: Sequence[str]) -> tuple[list[str], dict[int, tuple[str, str]]]:
    """Return the lines with sqlcmd's variables filled in, and its commands by their line.

    A colon takes the place of each command, whose arguments need not be valid T-SQL.
    """
    matches = {number: _COMMAND.fullmatch(line) for number, line in enumerate(lines, 1)}
    masked = [":" + _comment_ends(line) if matches[n] else line for n, line in enumerate(lines, 1)]
    outside_comments = {token.line for token in _all_tokens("\n".join(masked)) if token.word == ":"}
    variables, commands, result = dict[str, str](), dict[int, tuple[str, str]](), []

    def filled_in(text: str) -> str:
        return _VARIABLE.sub(lambda found: variables.get(found[1].upper(), found[0]), text)

    for number, line in enumerate(masked, 1):
        match = matches[number]
        if match and number in outside_comments:
            command, argument = commands[number] = match[1].lower(), filled_in(match[2]).strip()
            if command == ":setvar":
                name, value = [*argument.split(maxsplit=1), "", ""][:2]
                variables.pop(name.upper(), None)
                if value and len(value) <= _LONGEST_VALUE:
                    is_quoted = value.startswith('"')
                    variables[name.upper()] = (
                        value[1:].partition('"')[0] if is_quoted else value.split()[0]
                    )
        result.append(filled_in(line))
    return result, commands


def _comment_ends(line: str) -> str:
    return " */" * (line.count("*/") - line.count("/*"))


@lru_cache(maxsize=2)
def _all_tokens(text: str) -> Sequence[Token]:
    """A script is recognised before it is read, and the lexer takes seconds for a long one."""
    return (*_tokens(text),)


def _tokens(text: str) -> Iterator[Token]:
    """Yield the tokens without comments. An unclosed quote is the last token."""
    line, pieces = 1, TransactSqlLexer().get_tokens_unprocessed(text)
    for start, kind, value in pieces:
        if value == "[" and (end := text.find("]", start)) > start + 1:
            yield Token("", text[start + 1 : end], line)
            line += sum(next(pieces)[2].count("\n") for _ in range(2))
        elif is_token_subtype(kind, String):
            yield Token("", value[1:-1].replace(value[0] * 2, value[0]), line, is_string=True)
        elif value in {"N", "n"} and text.startswith("'", start + 1):
            pass
        elif not (is_token_subtype(kind, Comment) or is_token_subtype(kind, Whitespace)):
            yield Token(value.upper(), value, line)
            if value in {"'", '"', "["}:
                return
        line += value.count("\n")


@dataclass
class _Flow:
    """Follows the control flow just enough to tell whether a statement certainly runs."""

    blocks: list[str] = field(default_factory=list)
    """For each open BEGIN or CASE, the doubt that applies inside it."""
    pending: str = ""
    """The doubt about the statement that an IF or WHILE is still waiting for."""
    current: str = ""
    rest_of_batch: str = ""
    stop: str = ""
    is_message: bool = False
    depth: int = 0

    @property
    def doubt(self) -> str:
        return next(filter(None, (self.stop, self.rest_of_batch, *self.blocks, self.current)), "")

    def take(self, token: Token, following: Sequence[str]) -> None:
        word, second = token.word, "".join(following[:1])
        self.depth = max(0, self.depth + (word == "(") - (word == ")"))
        if word == "GO":
            self.blocks, self.depth, self.pending, self.rest_of_batch = [], 0, "", ""
        elif word == "CASE":
            self.blocks.append(_IN_CASE)
        elif word in {"END", "ELSE"} and self.blocks[-1:] == [_IN_CASE]:
            del self.blocks[len(self.blocks) - (word == "END") :]
        elif word in STARTS and not self.depth:
            self._start(token, second, following)

    def _start(self, token: Token, second: str, following: Sequence[str]) -> None:
        word, line = token.word, token.line
        if word == "IF" and second == "EXISTS" and following[1:2] != ["("]:
            return  # This belongs to DROP TABLE IF EXISTS.
        self.current, self.pending = self.pending, ""
        self.is_message = word in {"PRINT", "RAISERROR", "THROW"}
        if word in {"IF", "ELSE", "WHILE"}:
            self.pending = f"it depends on the {word} on line {line}"
        elif word == "BEGIN" and second not in _NO_BLOCKS:
            handler = f"it depends on the CATCH on line {line}" if second == "CATCH" else ""
            self.blocks.append(self.current or handler)
        elif word == "END":
            del self.blocks[-1:]
        elif word in {"CREATE", "ALTER"} and second in _STORED:
            self.rest_of_batch = f"it is in the stored code that begins on line {line}"
        elif word in {"RETURN", "GOTO"}:
            self.rest_of_batch = f"line {line} may keep it from running"
        elif word == "SET" and second in {"NOEXEC", "PARSEONLY"} and following[1:2] == ["ON"]:
            self.stop = f"line {line} may keep it from running"
