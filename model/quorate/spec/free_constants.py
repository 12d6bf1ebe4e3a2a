"""Constants that `--solve-for` has freed, and the condition that replaces their values."""

import ast
import linecache
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from types import SimpleNamespace
from typing import Any

from quorate.errors import InputError
from quorate.naming import digest
from quorate.spec.language import Sort, require

_SYNTAX = (
    *(ast.Expression, ast.BoolOp, ast.boolop, ast.Compare, ast.Lt, ast.LtE, ast.Gt, ast.GtE),
    *(ast.Eq, ast.BinOp, ast.Add, ast.Mult, ast.UnaryOp, ast.USub),
)


@dataclass(frozen=True)
class NearMiss:
    """A replayed counterexample for values that just miss the `inequality`."""

    inequality: str
    constants: Mapping[str, int]
    sizes: Mapping[str, int]
    violated: str
    steps: int
    is_only_for_small_sizes: bool = False
    """Whether the inequality was fitted to a few small sizes, and not tested at larger ones."""


@dataclass(frozen=True)
class FreeConstants:
    """In the class `spec`, these `names` have any values that meet the `condition` and `minimums`.

    The fields from `near_misses` on have what the search for the condition has found out.
    """

    spec: str
    names: tuple[str, ...]
    condition: str = ""
    minimums: tuple[tuple[str, int], ...] = ()
    example: tuple[tuple[str, int], ...] = ()
    """The values with which CPython searches for traces, if the spec cannot be grounded."""
    whole_ticks: bool = False
    """Whether the condition is about a clock, but was not proved for a finer tick."""
    unselected: Sequence[str] = field(default=(), compare=False)
    """The safety properties that the user has left out."""
    skipped_specs: Sequence[str] = field(default=(), compare=False)
    """The other specs in the file, which lack one of the constants."""
    near_misses: Sequence[NearMiss] = field(default=(), compare=False)
    remarks: Sequence[str] = field(default=(), compare=False)
    stopped: str = field(default="", compare=False)
    """An action of a race that was not seen under the condition, with the size of that race."""
    doubt: str = field(default="", compare=False)
    """Why no condition can count, with the remedy."""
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
        """The same in a shorter form, as the conditions of a verdict."""
        clauses = [self.condition] if self.condition else []
        for least in dict.fromkeys(least for _, least in self.minimums):
            names = [name for name, own in self.minimums if own == least]
            smallest = f"min({', '.join(names)})" if names[1:] else names[0]
            clauses.append(f"{smallest} >= {least}")
        return tuple(clauses)

    def is_met_by(self, spec: type, sizes: Mapping[str, int]) -> bool:
        """Whether the defaults of a spec meet the condition. A missing default may meet it."""
        defaults = {name: getattr(spec, name, None) for name in self.names}
        if None in defaults.values():
            return True
        sorts = {name: range(size) for name, size in sizes.items()}
        scope = {**sorts, "self": SimpleNamespace(**defaults)}
        return bool(eval(_through_self(self, sorts), scope))

    def stored(self) -> Mapping[str, Any]:
        return {
            "names": [*self.names],
            "condition": self.condition,
            "minimums": [*map(list, self.minimums)],
            **({"example": [*map(list, self.example)]} if self.example else {}),
            **({"whole_ticks": True} if self.whole_ticks else {}),
        }

    @classmethod
    def from_stored(cls, spec: str, data: Any) -> FreeConstants:
        try:
            minimums = tuple((str(name), int(least)) for name, least in data["minimums"])
            example = tuple((str(name), int(value)) for name, value in data.get("example", ()))
            names = tuple(map(str, data["names"]))
            whole_ticks = bool(data.get("whole_ticks"))
            return cls(spec, names, str(data["condition"]), minimums, example, whole_ticks)
        except KeyError, TypeError, ValueError, OverflowError:
            raise InputError(_DAMAGED) from None


_DAMAGED = "the stored condition does not fit this spec; run quorate check --solve-for again"


@lru_cache(maxsize=64)
def init_method(free: FreeConstants, sorts: tuple[type[Sort], ...]) -> Callable[..., None]:
    """Return the condition as a method, so that it is compiled and compared like the user's own."""
    scope: dict[str, Any] = {sort.__name__: sort for sort in sorts}
    expression = _through_self(free, scope)
    return method_from("solved_condition", f"require({expression})", scope | {"require": require})


def method_from(name: str, statement: str, scope: dict[str, Any]) -> Callable[..., Any]:
    """Define a method whose source the compiler can read."""
    lines = [f"def {name}(self):\n", f"    {statement}\n"]
    file = f"<condition {digest(statement)}>"
    linecache.cache[file] = (0, None, lines, file)
    exec(compile("".join(lines), file, "exec", dont_inherit=True), scope)
    method: Callable[..., Any] = scope[name]
    return method


def _through_self(free: FreeConstants, sorts: Collection[str]) -> str:
    """Return the condition with `self.` before each constant.

    A trace line or a certificate can contain a condition, so anything but arithmetic is refused.
    """

    class Reader(ast.NodeTransformer):
        def visit(self, node: ast.AST) -> ast.AST:
            match node:
                case ast.Name(name) if name in free.names:
                    return ast.Attribute(ast.Name("self"), name)
                case ast.Call(ast.Name("len"), [ast.Name(sort)], []) if sort in sorts:
                    return node
                case ast.Constant(int()):
                    return node
            if not isinstance(node, _SYNTAX):
                raise InputError(_DAMAGED)
            return self.generic_visit(node)

    try:
        return ast.unparse(Reader().visit(ast.parse(free.expression, mode="eval")))
    except SyntaxError, ValueError, RecursionError, MemoryError:
        raise InputError(_DAMAGED) from None
