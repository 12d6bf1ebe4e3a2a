"""Converts terms to SMT-LIB 2 text and back.

The same term always has the same text, in every version of z3, because digests of texts are
compared years later. Only the operators that models use are supported; any other raises
`TypeError`. A term that was read is written as the same text again.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import field
from typing import Any, NamedTuple

import z3

from quorate.system.operators import OPERATORS
from quorate.system.symbols import bare, quoted
from quorate.system.terms import TermNode
from quorate.system.variables import Formula, Term
from quorate.values import dataclass

_SHORT = 24
"""Repeated terms up to this length are written out, as a person would; longer ones are bound by
`let`."""


class _Part(NamedTuple):
    """One node: what its text begins with, or is if it has no children, and what it declares."""

    head: str
    children: tuple[int, ...] = ()
    declaration: str = ""


@dataclass
class Writer:
    """Writes terms. It writes each term once, so one writer should be kept for everything about
    similar systems."""

    _parts: list[_Part] = field(default_factory=list)
    _places: dict[_Part, int] = field(default_factory=dict)
    """The place of each part in `_parts`. Equal texts are one part, even if z3 has two terms for
    it, such as a formula and the conjunction of only that formula."""
    _read: dict[TermNode, int] = field(default_factory=dict)
    """The place of the part that each term is."""
    _written: dict[int, "_Written"] = field(default_factory=dict)

    def term(self, term: Term) -> str:
        """The text of a term, on one line."""
        return self._write(term).text.replace("\n", " ")

    def script(self, formulas: Iterable[Formula], remarks: Iterable[str] = ()) -> str:
        """What asks a solver whether `formulas` can all be true."""
        # A file without assertions would look damaged, so it gets one that is always true.
        written = [self._write(one) for one in tuple(formulas) or (z3.BoolVal(True),)]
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

    def _write(self, term: Term) -> "_Written":
        root, read = TermNode.of(term), self._read
        for node in root.parts(read):
            read[node] = self._place(node, tuple([read[child] for child in node.children]))
        place = read[root]
        known = self._written.get(place)
        if known is None:
            known = self._written[place] = _written(place, self._parts)
        return known

    def _place(self, node: TermNode, children: tuple[int, ...]) -> int:
        # SMT-LIB has no conjunctions or disjunctions of a single formula.
        if node.kind in {z3.Z3_OP_AND, z3.Z3_OP_OR} and len(children) == 1:
            return children[0]
        part = _part(node, children)
        place = self._places.setdefault(part, len(self._parts))
        if place == len(self._parts):
            self._parts.append(part)
        return place


def read(texts: Sequence[str], symbols: Mapping[str, Any]) -> list[Term]:
    """The terms that were written as `texts`. `symbols` are the constants and functions that may
    occur, by name. Raises `ValueError` if a text is not a valid term."""
    # Makes an equation of each term, because only formulas can be asserted.
    script = "\n".join(f"(assert (= {text}\n{text}))" for text in texts)
    try:
        said = z3.parse_smt2_string(script, decls={bare(n): s for n, s in symbols.items()})
    except z3.Z3Exception as error:
        raise ValueError(f"this is no SMT-LIB: {_first_line(error)}") from error
    if len(said) != len(texts) or not all(one.num_args() == 2 for one in said):
        raise ValueError("this is no SMT-LIB term")
    return [one.arg(0) for one in said]


class _Written(NamedTuple):
    text: str
    declarations: tuple[str, ...]


def _part(node: TermNode, children: tuple[int, ...]) -> _Part:
    kind = node.kind
    match kind:
        case z3.Z3_OP_UNINTERPRETED:
            name = quoted(node.head.name)
            return _Part(name, children, f"(declare-fun {name} {_signature(node)})")
        case z3.Z3_OP_ANUM:
            return _Part(_whole(node.number))
        case z3.Z3_OP_BNUM:
            return _Part(_bits(node.number, node.head.width))
        case z3.Z3_OP_AND | z3.Z3_OP_OR if not children:
            return _Part("true" if kind == z3.Z3_OP_AND else "false")
        case z3.Z3_OP_UMINUS if node.children[0].kind == z3.Z3_OP_ANUM:
            return _Part(_whole(-node.children[0].number))
        case z3.Z3_OP_EXTRACT:
            high, low = node.head.parameters
            return _Part(f"(_ extract {high} {low})", children)
    if kind not in OPERATORS:
        raise TypeError(f"the language does not have {node.head.name!r}")
    return _Part(OPERATORS[kind], children)


def _whole(number: int) -> str:
    return str(number) if number >= 0 else f"(- {-number})"


def _bits(number: int, width: int) -> str:
    return f"#x{number:0{width // 4}x}" if width % 4 == 0 else f"#b{number:0{width}b}"


def _signature(node: TermNode) -> str:
    *arguments, result = node.head.signature
    return f"({' '.join(arguments)}) {result}"


def _written(root: int, parts: Sequence[_Part]) -> _Written:
    """The text of `root`. Parts that occur twice are bound by `let` where they are first needed."""
    order, uses = _order(root, parts)
    texts: dict[int, str] = {}
    declarations: dict[str, None] = {}
    bound: list[str] = []
    for identity in order:
        part = parts[identity]
        if part.declaration:
            declarations[part.declaration] = None
        if not part.children:
            texts[identity] = part.head
            continue
        inner = " ".join(texts[child] for child in part.children)
        text = f"({part.head} {inner})"
        if uses[identity] > 1 and len(text) > _SHORT:
            name = f"%x{len(bound) + 1}"
            bound.append(f"(let (({name} {text}))")
            text = name
        texts[identity] = text
    body = texts[order[-1]] + ")" * len(bound)
    return _Written("\n".join([*bound, body]), tuple(declarations))


def _order(root: int, parts: Sequence[_Part]) -> tuple[list[int], dict[int, int]]:
    """The parts that `root` consists of, each after its own parts, and how often each occurs in
    others."""
    order: list[int] = []
    uses: dict[int, int] = {}
    stack: list[tuple[int, bool]] = [(root, False)]
    while stack:
        identity, complete = stack.pop()
        if complete:
            order.append(identity)
        elif identity in uses:
            uses[identity] += 1
        else:
            uses[identity] = 1
            stack.append((identity, True))
            stack += [(child, False) for child in reversed(parts[identity].children)]
    return order, uses


def _first_line(error: Exception) -> str:
    return str(error).strip("b'\"").split("\\n")[0]
