"""Converts terms to SMT-LIB 2 text and back.

The same term always has the same text, in every version of z3, because digests of texts are
compared years later. Only the operators that models use are supported; any other raises
`TypeError`. A term that was read is written as the same text again.
"""

import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import lru_cache
from itertools import accumulate, chain
from typing import Any, NamedTuple

import z3

from quorate.system.operators import OPERATORS
from quorate.system.symbols import bare, quoted
from quorate.system.terms import Head, TermNode
from quorate.system.variables import Formula, Term

_SHORT = 24
"""Repeated terms up to this length are written out, as a person would; longer ones are bound by
`let`."""

_ATOM = re.compile(
    r"""(?<![^ ()\n])
    (?: \|[^|\\\x00-\x1f]*\| | \#x[0-9a-f]+ | \#b[01]+ | [0-9]+
      | [A-Za-z~!$%^&*_\-+=<>?/][0-9A-Za-z~!@$%^&*_\-+=<>.?/]* )
    (?![^ ()\n])""",
    re.VERBOSE,
)
"""A symbol or a number. After anything else, z3 may lose count of the parentheses."""


def term_text(term: Term) -> str:
    """The text of a term, on one line."""
    return _write(TermNode.of(term)).text.replace("\n", " ")


def script(formulas: Iterable[Formula], remarks: Iterable[str] = ()) -> str:
    """What asks a solver whether `formulas` can all be true."""
    # A file without assertions would look damaged, so it gets one that is always true.
    written = [_write(TermNode.of(one)) for one in tuple(formulas) or (z3.BoolVal(True),)]
    declarations = dict.fromkeys(line for one in written for line in one.declarations)
    lines = [
        # A line break would end a comment.
        *(f"; {' '.join(remark.split())}" for remark in remarks),
        "(set-logic ALL)",
        *declarations,
        *(f"(assert\n{one.text})" for one in written),
        "(check-sat)",
    ]
    return "\n".join(lines) + "\n"


def read(texts: Sequence[str], symbols: Mapping[str, Any]) -> list[Term]:
    """The terms that were written as `texts`. `symbols` are the constants and functions that may
    occur, by name. Raises `ValueError` if a text is not a valid term."""
    if not all(map(_stays_inside, texts)):
        raise ValueError("this is no SMT-LIB term")
    # Makes an equation of each term, because only formulas can be asserted.
    equations = "\n".join(f"(assert (= {text}\n{text}))" for text in texts)
    try:
        said = z3.parse_smt2_string(equations, decls={bare(n): s for n, s in symbols.items()})
    except z3.Z3Exception as error:
        raise ValueError(f"this is no SMT-LIB: {_first_line(error)}") from error
    if len(said) != len(texts) or not all(one.num_args() == 2 for one in said):
        raise ValueError("this is no SMT-LIB term")
    return [one.arg(0) for one in said]


def _stays_inside(text: str) -> bool:
    """The text cannot end the assertion that it is put into. z3 executes every command that it
    reads, also one that writes to a file, and certificates come from other people."""
    rest = _ATOM.sub("", text).replace(" ", "").replace("\n", "")
    if rest.strip("()"):
        return False
    depths = [0, *accumulate(1 if sign == "(" else -1 for sign in rest)]
    return min(depths) == depths[-1] == 0


class _Written(NamedTuple):
    text: str
    declarations: tuple[str, ...]


@lru_cache(maxsize=32_768)
def _write(root: TermNode) -> _Written:
    """Parts that occur twice are bound by `let` where they are first needed. Cached, since the
    obligations about similar systems have most formulas in common."""
    parts, declarations = _parts(root)
    uses = Counter(chain.from_iterable(children for _, children in parts))
    texts, bound = list[str](), list[str]()
    for place, (head, children) in enumerate(parts):
        text = f"({head} {' '.join([texts[child] for child in children])})" if children else head
        if children and uses[place] > 1 and len(text) > _SHORT:
            name = f"%x{len(bound) + 1}"
            bound.append(f"(let (({name} {text}))")
            text = name
        texts.append(text)
    return _Written("\n".join([*bound, texts[-1] + ")" * len(bound)]), declarations)


def _parts(root: TermNode) -> tuple[Collection[tuple[str, tuple[int, ...]]], tuple[str, ...]]:
    """The parts of a term, each as its head and the places of its children, which come before it;
    and what the term declares. Equal texts are one part, even if z3 has two terms for it."""
    parts = dict[tuple[str, tuple[int, ...]], int]()
    places, declarations = dict[TermNode, int](), dict[str, None]()
    for node in root.parts(places):
        kind, children = node.kind, tuple([places[child] for child in node.children])
        if kind in _UNITS and len(children) == 1:
            # SMT-LIB has no conjunctions or disjunctions of a single formula.
            places[node] = children[0]
            continue
        if kind == z3.Z3_OP_UNINTERPRETED:
            declarations[_declaration(node.head)] = None
        literal = _literal(node) if kind in _LITERALS else None
        part = (_head(node.head), children) if literal is None else (literal, ())
        places[node] = parts.setdefault(part, len(parts))
    return parts, tuple(declarations)


_UNITS = {z3.Z3_OP_AND: "true", z3.Z3_OP_OR: "false"}

_LITERALS = {z3.Z3_OP_ANUM, z3.Z3_OP_BNUM, z3.Z3_OP_UMINUS, *_UNITS}
"""The kinds of nodes that may be written as a value."""


def _literal(node: TermNode) -> str | None:
    match node.kind, node.children:
        case z3.Z3_OP_ANUM, _:
            return _whole(node.number)
        case z3.Z3_OP_BNUM, _:
            return _bits(node.number, node.head.width)
        case z3.Z3_OP_UMINUS, [negated] if negated.kind == z3.Z3_OP_ANUM:
            return _whole(-negated.number)
        case kind, []:
            return _UNITS[kind]
    return None


@lru_cache(maxsize=4096)
def _head(head: Head) -> str:
    match head.kind:
        case z3.Z3_OP_UNINTERPRETED:
            return quoted(head.name)
        case z3.Z3_OP_EXTRACT:
            high, low = head.parameters
            return f"(_ extract {high} {low})"
    if head.kind not in OPERATORS:
        raise TypeError(f"the language does not have {head.name!r}")
    return OPERATORS[head.kind]


@lru_cache(maxsize=4096)
def _declaration(head: Head) -> str:
    *arguments, result = head.signature
    return f"(declare-fun {quoted(head.name)} ({' '.join(arguments)}) {result})"


def _whole(number: int) -> str:
    return str(number) if number >= 0 else f"(- {-number})"


def _bits(number: int, width: int) -> str:
    return f"#x{number:0{width // 4}x}" if width % 4 == 0 else f"#b{number:0{width}b}"


def _first_line(error: Exception) -> str:
    return str(error).strip("b'\"").split("\\n")[0]
