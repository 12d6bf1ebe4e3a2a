"""Constants that `--solve-for` has freed, and the condition that replaces their values."""

import ast
import linecache
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any

from quorate.errors import InputError
from quorate.naming import digest
from quorate.spec.language import Sort, require
from quorate.text import enumerated

_SYNTAX = (
    *(ast.Expression, ast.BoolOp, ast.boolop, ast.Compare, ast.Lt, ast.LtE, ast.Gt, ast.GtE),
    *(ast.BinOp, ast.Add, ast.Mult, ast.UnaryOp, ast.USub),
)


@dataclass(frozen=True)
class Need:
    """A replayed counterexample for values that just miss the `inequality`."""

    inequality: str
    constants: Mapping[str, int]
    sizes: Mapping[str, int]
    violated: str
    steps: int


@dataclass(frozen=True)
class FreeConstants:
    """In the class `spec`, these `names` have any values that meet the `condition` and `minimums`.

    The fields from `needs` on have what the search for the condition has found out.
    """

    spec: str
    names: tuple[str, ...]
    condition: str = ""
    minimums: tuple[tuple[str, int], ...] = ()
    unselected: Sequence[str] = field(default=(), compare=False)
    """The safety properties that the user has left out."""
    needs: Sequence[Need] = field(default=(), compare=False)
    remarks: Sequence[str] = field(default=(), compare=False)
    racing_actions: frozenset[str] = field(default=frozenset(), compare=False)
    never_safe: str = field(default="", compare=False)
    """The sentence that no values are safe, if the counterexamples cover all of them."""
    only_sizes: Sequence[str] = field(default=(), compare=False)
    """Expressions for the sizes that were checked in place of any size."""

    @property
    def expression(self) -> str:
        parts = [self.condition, *(f"{name} >= {least}" for name, least in self.minimums)]
        return " and ".join(filter(None, parts)) or "True"

    @property
    def clauses(self) -> tuple[str, ...]:
        """The same in words, as the conditions of a verdict."""
        clauses = [self.condition] if self.condition else []
        for least in dict.fromkeys(least for _, least in self.minimums):
            names = [name for name, own in self.minimums if own == least]
            bound = "positive" if least == 1 else f"at least {least}"
            clauses.append(f"{'each of ' if names[1:] else ''}{enumerated(names)} is {bound}")
        return tuple(clauses)

    def stored(self) -> Mapping[str, Any]:
        minimums = [[name, least] for name, least in self.minimums]
        return {"names": [*self.names], "condition": self.condition, "minimums": minimums}

    @classmethod
    def from_stored(cls, spec: str, data: Any) -> "FreeConstants":
        try:
            minimums = tuple((str(name), int(least)) for name, least in data["minimums"])
            return cls(spec, tuple(map(str, data["names"])), str(data["condition"]), minimums)
        except (KeyError, TypeError, ValueError, OverflowError):
            raise InputError(_DAMAGED) from None


_DAMAGED = "the stored condition does not fit this spec; run quorate check --solve-for again"


@lru_cache(maxsize=64)
def init_method(free: FreeConstants, sorts: tuple[type[Sort], ...]) -> Callable[..., None]:
    """Return the condition as a method, so that it is compiled and compared like the user's own.

    A trace line or a certificate can contain a condition, so anything but arithmetic is refused.
    """
    scope: dict[str, Any] = {sort.__name__: sort for sort in sorts}

    class Reader(ast.NodeTransformer):
        def visit(self, node: ast.AST) -> ast.AST:
            match node:
                case ast.Name(name) if name in free.names:
                    return ast.Attribute(ast.Name("self"), name)
                case ast.Call(ast.Name("len"), [ast.Name(sort)], []) if sort in scope:
                    return node
                case ast.Constant(int()):
                    return node
            if not isinstance(node, _SYNTAX):
                raise InputError(_DAMAGED)
            return self.generic_visit(node)

    try:
        expression = ast.unparse(Reader().visit(ast.parse(free.expression, mode="eval")))
    except (SyntaxError, ValueError, RecursionError, MemoryError):
        raise InputError(_DAMAGED) from None
    lines = ["def solved_condition(self):\n", f"    require({expression})\n"]
    file = f"<condition {digest(expression)}>"
    linecache.cache[file] = (0, None, lines, file)
    scope["require"] = require
    exec(compile("".join(lines), file, "exec", dont_inherit=True), scope)
    method: Callable[..., None] = scope["solved_condition"]
    return method
