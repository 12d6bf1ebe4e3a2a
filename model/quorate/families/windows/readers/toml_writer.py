"""Writes a document as TOML, the inverse of `tomllib`, with comments at its tables.

The layout is what people would write: plain keys first, then tables with their headers. It knows
only values and no keys, so new keys need no change here.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from quorate.families.windows.readers.key import KeyPath
from quorate.text import escaped

type Comments = Mapping[KeyPath, Sequence[str]]
"""Lines, without the `#`, that follow the header of the table at this path. Those for the whole
document come at its beginning."""

_BARE = re.compile(r"[A-Za-z0-9_-]+", re.ASCII)
_WIDTH = 100
_INDENT = "    "


def toml_text(
    document: Mapping[str, Any], comments: Comments | None = None, closing: Sequence[str] = ()
) -> str:
    """The text, ending in a newline, with `closing` as comments at its end. Values are texts,
    numbers, booleans, arrays, and tables with texts as keys. Raises `TypeError` for anything
    else."""
    by_path = comments or {}
    blocks = [
        _commented(by_path.get((), ())),
        *_blocks(document, (), "", by_path),
        _commented(closing),
    ]
    return "\n".join(block for block in blocks if block)


def on_one_line(value: Any) -> str:
    """A value as it stands after its key, with a table in braces."""
    return _value(value, 0)


def _blocks(
    table: Mapping[str, Any], path: KeyPath, header: str, comments: Comments
) -> Iterator[str]:
    """The table itself, and then those with headers of their own."""
    apart = {name: value for name, value in table.items() if _stands_apart(value, path)}
    plain = [
        f"{_name(name)} = {_value(value, len(name) + 3)}\n"
        for name, value in table.items()
        if name not in apart
    ]
    below = _commented(comments.get(path, ())) if path else ""
    yield header + "".join(plain) + below
    for name, value in apart.items():
        full = (*path, name)
        title = ".".join(_name(part) for part in full if isinstance(part, str))
        if isinstance(value, Mapping):
            yield from _blocks(value, full, f"[{title}]\n", comments)
            continue
        for index, row in enumerate(value):
            yield from _blocks(_as_table(row), (*full, index), f"[[{title}]]\n", comments)


def _stands_apart(value: Any, path: KeyPath) -> bool:
    """Tables at the top level get headers, and nested ones are written on one line. Arrays of
    tables get headers, unless they are in a table that is not in an array."""
    if isinstance(value, Mapping):
        return not path
    in_an_array = not path or isinstance(path[-1], int)
    return in_an_array and isinstance(value, list) and any(isinstance(v, Mapping) for v in value)


def _as_table(row: Any) -> Mapping[str, Any]:
    """A name in a list of tables means the table with that name."""
    return row if isinstance(row, Mapping) else {"name": row}


def _value(value: Any, column: int) -> str:
    match value:
        case bool():
            return str(value).lower()
        case int() | float():
            return str(value)
        case str():
            return _text(value)
        case list():
            return _array(value, column)
        case Mapping():
            inner = ", ".join(f"{_name(name)} = {_value(v, 0)}" for name, v in value.items())
            return f"{{ {inner} }}" if inner else "{}"
        case _:
            raise TypeError(f"{type(value).__name__} is not written as TOML")


def _array(values: Sequence[Any], column: int) -> str:
    written = [_value(value, 0) for value in values]
    line = f"[{', '.join(written)}]"
    if column + len(line) <= _WIDTH or len(written) < 2:
        return line
    lines = [""]
    for text in written:
        if len(lines[-1]) + len(text) + 2 > _WIDTH:
            lines.append("")
        lines[-1] += f" {text}," if lines[-1] else f"{_INDENT}{text},"
    return "\n".join(["[", *lines, "]"])


def _name(name: str) -> str:
    return name if _BARE.fullmatch(name) else _text(name)


def _text(text: str) -> str:
    """Uses single quotation marks if that saves escapes, as in Windows paths."""
    # The standard output escapes what follows ##, which only double quotation marks allow.
    if "\\" in text and "'" not in text and "##" not in text and text.isprintable():
        return f"'{text}'"
    return '"' + "".join(map(_sign, text)) + '"'


def _sign(sign: str) -> str:
    if sign in '"\\':
        return f"\\{sign}"
    if sign.isprintable() or sign == " ":
        return sign
    short = {"\n": "\\n", "\t": "\\t", "\r": "\\r"}.get(sign)
    return short or (f"\\u{ord(sign):04X}" if ord(sign) <= 0xFFFF else f"\\U{ord(sign):08X}")


def _commented(lines: Sequence[str]) -> str:
    return "".join(f"# {escaped(line)}".rstrip() + "\n" for line in lines)
