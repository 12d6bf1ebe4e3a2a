"""Splits any script, program or YAML file into statements, without its comments and messages.

This is no parser. It knows just enough syntax for a search for words in unread text.
"""

import re
from collections.abc import Iterator, Sequence
from functools import lru_cache
from itertools import takewhile
from typing import NamedTuple

SAVED_TEXT = re.compile(r".*\.(?:txt|log|out|[ct]sv|rpt|status)|standard input")

_STRING = r""" (?: "(?:[^"$`\n]|\$(?!\([a-z]))*+" | '[^'\n]*+' ) """
_COMMENT = r"""
    (?<!\S) (?: \#(?!!) | // ) .*
    | ^[ \t]*+ (?: --\ | ; | (?i:rem)\ ) .*
    | (?<!\S) (?: <\#(?s:.{0,9999}?)\#> | /\*(?s:.{0,9999}?)\*/ | <!--(?s:.{0,9999}?)--> )
    | ^[ \t]*+ \"\"\" (?s:.{0,9999}?) \"\"\" (?=[ \t]*+$)
"""
_MESSAGE_KEYS = r"\w*msg|message|description|summary|runbook\w*|title|help|expr|\w*when|until|that"
"""In YAML and JSON, these keys have a text for people, or a condition."""
_MESSAGE = rf"""
    \b(?i: echo | print\w* | write-\w+ | log\w* | info | warn\w* | error | fail | die | help= )
    (?:\ -\w+)*+ [ (]?f? {_STRING} (?! [^\n;&]{{0,200}} (?:\||>(?!&)) )
    | ^(?P<indent>[ \t]*+) (?P<dash>-\ )?
      (?: name:\ ["']?[A-Z][a-z]*\  | (?:{_MESSAGE_KEYS}): )
      .* (?: \n(?P=indent) (?(dash)\ \ ) [ \t].* )*+
"""
_JSON_MESSAGE = rf"""  "(?:{_MESSAGE_KEYS})":\ ?"(?:[^"\\\n]|\\.)*+"  """
_REMARK = re.compile(f"(?mx){_COMMENT}|{_MESSAGE}|{_JSON_MESSAGE}")
_STATEMENT = re.compile(
    r"""(?mx) ^ ([ ]*+) .*:[ ]>-?$ (?: \n\1[ ]{3}.* | \n\1[ ]{2}(?![\w.]++:).* )*+
    | ^ (?: .*[\\`]\n | [ \t]*+"[\w-]++",\n )*+ .* (?: \n[ ]*+-[ ]\S++(?<!:)$ )*+"""
)
"""A command goes on in a folded YAML string, after a backslash, or in the next item of a list."""
_SEPARATOR = re.compile(r"""(?:[\\`]\n|(?<=: )>-?\n|\n *+- |["'],\s*+["']|\s)++""")
_ENTRY = re.compile(r"""\s++["']?[\w.-]++["']? *+(?::|= |=>)""")
_RUNS_ON = re.compile(r"(?i)<<|\b(?:create|alter) .*(?<![;\"'])$")
_ENDS_RUN = re.compile("(?i:go)|EO[A-Z]++|END")
"""A here-document or an SQL statement runs on, whatever its indentation is."""
_ASSIGNMENT = re.compile(
    r"""(?:(?:export|local|readonly) )?(\w++) ?[:?]?= ?["']?([^"']{1,200})["']?"""
)
_VARIABLE = re.compile(r"\$[({]?(\w++)[)}]?")


class Statement(NamedTuple):
    line: int
    indent: int
    text: str
    is_entry: bool
    """Whether this is a key of a nested mapping, whose other keys belong to the same change."""


@lru_cache(maxsize=4)
def statements_in(name: str, text: str) -> Sequence[Statement]:
    """Return the statements of a text, given the name of its file."""
    # In a saved terminal, a command can follow a #.
    if not SAVED_TEXT.fullmatch(name.lower()):
        text = _REMARK.sub(lambda remark: "\n" * remark[0].count("\n"), text)
    statements, line, end = [], 1, 0
    for found in _STATEMENT.finditer(text):
        line, end = line + text.count("\n", end, found.start()), found.start()
        if code := _SEPARATOR.sub(" ", found[0]).strip():
            indent = len(found[0]) - len(found[0].lstrip())
            statements.append(Statement(line, indent, code, bool(_ENTRY.match(found[0]))))
    return statements


def expanded(statements: Sequence[Statement]) -> Iterator[str]:
    """Yield each statement with the values of the plain variables of a script or makefile."""
    values = dict[str, str]()
    for statement in statements:
        yield _VARIABLE.sub(lambda use: values.get(use[1], use[0]), statement.text)
        if assignment := _ASSIGNMENT.fullmatch(statement.text):
            values[assignment[1]] = assignment[2]


def block_of(statements: Sequence[Statement], index: int) -> list[Statement]:
    """Return a statement with what is nested in it. An entry comes with its whole mapping."""
    own, later = statements[index], statements[index + 1 :]
    if _RUNS_ON.search(own.text):
        return [own, *takewhile(lambda other: not _ENDS_RUN.fullmatch(other.text), later)]

    def belongs(other: Statement) -> bool:
        is_sibling = own.is_entry and other.indent == own.indent
        return other.indent > own.indent or is_sibling or other.text == "{"

    earlier = takewhile(belongs, reversed(statements[:index])) if own.is_entry else ()
    return [own, *earlier, *takewhile(belongs, later)]
