"""Bugs to plant in the compiler. A test can place one anywhere in a spec, by calling `bug()`."""

import ast
import textwrap
from functools import partial

from quorate.spec.compiler import functions, values
from quorate.spec.compiler.expressions import Expressions
from quorate.spec.compiler.statements import Statements
from quorate.spec.language import majority
from quorate.system.first_order import terms as fo

SPEC = """
from dataclasses import dataclass
from typing import Annotated
import quorate as q

class Node(q.Sort):
    sizes = (2, q.ANY)

@dataclass(frozen=True)
class Data:
    term: int
    index: int
    sender: Node
    receiver: Node

def bug():
    return True

class Tested({bases}):
    is_broken: bool = False
    {state}

    @q.action
    def idle(self, n: Node):
        pass

    @q.{role}
    def tested(self{parameters}):
{body}

    @q.always
    def is_sound(self):
        return not self.is_broken
"""


def source(body, state="", *, role="action", parameters="", bases="q.Spec"):
    body, parameters = textwrap.indent(body, " " * 8), parameters and f", {parameters}"
    return SPEC.format(bases=bases, state=state, role=role, parameters=parameters, body=body)


def plant(monkeypatch):
    """Compile `bug()` as False, although it returns True."""
    call = Statements.call

    def mistranslated(self, function, arguments, named):
        if getattr(function, "__name__", "") == "bug":
            return values.plain(False)
        return call(self, function, arguments, named)

    monkeypatch.setattr(Statements, "call", mistranslated)


def _shift_chains(monkeypatch, *, is_strict):
    """Compile `a <= b <= c` as `a <= b < c`, or else as `a <= b <= c + 1`."""
    chain = Expressions._chain

    def mistranslated(self, left, operators, rights):
        if len(operators) == 2 and isinstance(operators[1], ast.LtE):
            larger = ast.copy_location(ast.BinOp(rights[1], ast.Add(), ast.Constant(1)), rights[1])
            operators = [operators[0], ast.Lt() if is_strict else ast.LtE()]
            rights = rights if is_strict else [rights[0], ast.fix_missing_locations(larger)]
        return chain(self, left, operators, rights)

    monkeypatch.setattr(Expressions, "_chain", mistranslated)


def _ignore_weights(monkeypatch):
    def mistranslated(self, members, weights=None):  # noqa: ARG001
        return self._majority(members)

    monkeypatch.setitem(functions._FUNCTIONS, majority, mistranslated)


def _shift_half(monkeypatch, *, offset):
    exceeds = functions._exceeds_half
    monkeypatch.setattr(
        functions,
        "_exceeds_half",
        lambda part, whole: exceeds(part, fo.add(whole, fo.number(offset))),
    )


NEAR_MISSES = {
    "a strict chain": partial(_shift_chains, is_strict=True),
    "a loose chain": partial(_shift_chains, is_strict=False),
    "ignored weights": _ignore_weights,
    "a winning tie": partial(_shift_half, offset=-1),
    "a larger majority": partial(_shift_half, offset=1),
}
"""Bugs that change a result only at the boundary of a comparison or of a majority."""
