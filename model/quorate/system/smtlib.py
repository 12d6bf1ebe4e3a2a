"""Converts terms to SMT-LIB 2 text and back.

The same term always has the same text, in every version of z3, because digests of texts are
compared years later. Only the operators that models use are supported; any other raises
`UnsupportedTermError`. A term that was read is written as the same text again.
"""

import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import lru_cache
from itertools import accumulate, chain
from typing import Any, NamedTuple

import z3

from quorate.errors import UnsupportedTermError
from quorate.system.terms import OPERATORS, Head, TermNode
from quorate.system.variables import Formula, Term

_SIMPLE = re.compile(r"(?!-[0-9.])[A-Za-z~!$%^&*_\-+=<>?/][0-9A-Za-z~!@$%^&*_\-+=<>.?/]*")
"""What needs no bars. Solvers take a minus and a digit for the beginning of a number."""

_FORBIDDEN = re.compile(r"[%|\\\x00-\x1f\x7f-\x9f]")

_SIGNS = re.compile(r"[.@].*|[^0-9A-Za-z]+", re.ASCII | re.DOTALL)
"""Characters that solvers reserve, or that might be an operator."""

_OPERATORS = """
abs acos acosh and arccos arccosec arccosh arccotan arcsec arcsin arcsinh arctan arctanh array as
asin asinh assert atan atanh bag bit0 bit1 bit2bool card char choice choose comp complement concat
const cos cosec cosh cotan default dist distinct div divisible emptyset euler exists exp
ext_rotate_left ext_rotate_right extract false forall fp iand if iff implies insert int2bv
int_to_bv intersection is is_int ite join lambda let map match member mkbv mod multiply nand nat2bv
nor not nullable or par pi piand pow pow2 product rem repeat root-obj rotate_left rotate_right
sbv_to_int sec select sep seq setminus sign_extend sin singleton sinh sqrt store subset tan tanh
tclosure to_fp to_fp_unsigned to_int to_real transpose true tuple ubv_to_int union update witness
xnor xor zero_extend
"""

_WORDS = frozenset(_OPERATORS.split())
"""Words that a theory of z3 or cvc5 has a meaning for."""

_THEORIES = frozenset(
    (
        "str",
        "re",
        "seq",
        "set",
        "bag",
        "rel",
        "table",
        "tuple",
        "nullable",
        "fp",
        "ff",
        "sep",
        "int",
    )
)
"""What stands before a dot in the symbols of some theories."""

_OF_BITS = re.compile(r"bv[a-z0-9]+|_.*")


def bare(name: str) -> str:
    """The symbol for `name`, without the bars that it may have to stand between.

    Users may choose any name: a node may be called `and`, `a|b` or `;`. Characters that SMT-LIB
    does not allow, and the first letter of a name that a theory already uses, become `%` and two
    hexadecimal digits. So different names become different symbols, and none of them is known to a
    solver. z3 supports no empty names and ends a name at a zero character, so systems refuse such
    names.
    """
    if _is_taken(name) and not _FORBIDDEN.match(name):
        return f"%{ord(name[0]):02X}{_escaped(name[1:])}"
    return _escaped(name)


def quoted(name: str) -> str:
    """The symbol for `name`, as written in a text."""
    symbol = bare(name)
    return symbol if _SIMPLE.fullmatch(symbol) else f"|{symbol}|"


def _is_taken(name: str) -> bool:
    before, dot, _ = name.lower().partition(".")
    word = name.lower()
    return bool(
        word in _WORDS
        or (dot and before in _THEORIES)
        or _OF_BITS.fullmatch(word)
        or (name.isascii() and _SIGNS.fullmatch(name))
    )


def _escaped(name: str) -> str:
    return _FORBIDDEN.sub(lambda c: "".join(f"%{byte:02X}" for byte in c[0].encode()), name)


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
    written = [_write(TermNode.of(part)) for part in tuple(formulas) or (z3.BoolVal(True),)]
    declarations = dict.fromkeys(line for part in written for line in part.declarations)
    lines = [
        # A line break would end a comment.
        *(f"; {' '.join(remark.split())}" for remark in remarks),
        "(set-logic ALL)",
        *declarations,
        *(f"(assert\n{part.text})" for part in written),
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
        parsed = z3.parse_smt2_string(equations, decls={bare(n): s for n, s in symbols.items()})
    except z3.Z3Exception as error:
        raise ValueError(f"this is no SMT-LIB: {_first_line(error)}") from error
    if len(parsed) != len(texts) or not all(equation.num_args() == 2 for equation in parsed):
        raise ValueError("this is no SMT-LIB term")
    return [equation.arg(0) for equation in parsed]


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
        raise UnsupportedTermError(f"the language does not have {head.name!r}")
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
