"""Finds the tests with which a spec keeps its lists within their `q.Length`.

Such a test may exist only to make the spec compile, and then hides the executions in which the list
grows longer. A list without a test hides nothing, because exceeding its length is an error.
"""

import ast
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import filterfalse, pairwise
from types import FunctionType

from quorate.errors import Place
from quorate.spec.instance import SpecInstance
from quorate.spec.language import Role
from quorate.spec.processes.nodes import bound_names
from quorate.spec.reading import codes_of, definition_of, functions_of
from quorate.spec.types import ListType, parts


@dataclass(frozen=True)
class LengthBound:
    """A `q.Length`, and the place and source of each test that may enforce it."""

    attribute: str
    longest: int
    tests: Sequence[tuple[Place, str]]

    @property
    def text(self) -> str:
        return f"the maximum length of {self.longest} for {self.attribute}"


def length_bounds(instance: SpecInstance) -> Iterator[LengthBound]:
    for attribute in (a for a in instance.declared if not a.is_constant):
        lengths = (part.longest for part in parts(attribute.type) if isinstance(part, ListType))
        longest = max(filter(None, lengths), default=0)
        if longest and (tests := [*_Steps(instance).tests_of(attribute.name)]):
            yield LengthBound(attribute.name, longest, tests)


class _Steps:
    """The functions that a step may run."""

    def __init__(self, instance: SpecInstance) -> None:
        self._trees: dict[FunctionType, ast.FunctionDef] = {}
        names = [method.name for method in (*instance.with_role(Role.INIT), *instance.actions)]
        functions = functions_of(instance.spec)
        for name in names:
            for function in functions:
                if function.__name__ == name and (tree := definition_of(function)):
                    self._trees[function] = tree
                    names += sorted({n for c in codes_of(function) for n in c.co_names} - {*names})
        self._values = defaultdict[str, list[ast.expr]](list)
        """The expressions that each variable, parameter or function may stand for."""
        for tree in self._trees.values():
            for name, value in self._definitions(tree):
                self._values[name].append(value)
        self._varying = {a.name for a in instance.declared if not a.is_constant}
        self._varying |= {name for action in instance.actions for name, _ in action.parameters}

    def _definitions(self, tree: ast.FunctionDef) -> Iterator[tuple[str, ast.expr]]:
        for node in ast.walk(tree):
            match node:
                case ast.Return(ast.expr() as value):
                    yield tree.name, value
                case (
                    ast.Assign([target, *_], value)
                    | ast.AnnAssign(target, _, ast.expr() as value)
                    | ast.NamedExpr(target, value)
                    | ast.For(target, value)
                    | ast.comprehension(target, value)
                ):
                    yield from ((name, value) for name in bound_names(target))
                case ast.Call(ast.Name(name) | ast.Attribute(attr=name), arguments, keywords):
                    for callee in (t for t in self._trees.values() if t.name == name):
                        names = (a.arg for a in callee.args.args if a.arg != "self")
                        yield from zip(names, arguments, strict=False)
                        yield from ((keyword.arg or "", keyword.value) for keyword in keywords)

    def _expanded(self, expression: ast.expr) -> list[ast.AST]:
        """Return the nodes of an expression, and of all that its names may stand for."""
        nodes, seen = [*ast.walk(expression)], set[str]()
        for name in map(_name, nodes):
            if name not in seen:
                seen.add(name)
                nodes += (node for value in self._values.get(name, ()) for node in ast.walk(value))
        return nodes

    def _names(self, expression: ast.expr) -> set[str]:
        return {*map(_name, self._expanded(expression))}

    def _measures(self, expression: ast.expr, attribute: str) -> bool:
        calls = (node for node in self._expanded(expression) if isinstance(node, ast.Call))
        measured = (item for call in calls if _name(call.func) == "len" for item in call.args)
        return any(attribute in self._names(item) for item in measured)

    def tests_of(self, attribute: str) -> Iterator[tuple[Place, str]]:
        """Yield the comparisons of the attribute's length with a constant."""
        for function, tree in self._trees.items():
            comparisons = (node for node in ast.walk(tree) if isinstance(node, ast.Compare))
            for node in filterfalse({*_required_minimums(tree)}.__contains__, comparisons):
                operands = [node.left, *node.comparators]
                pairs = (*pairwise(operands), *pairwise(reversed(operands)))
                if any(self._is_limit(*pair, attribute) for pair in pairs):
                    yield Place(function.__code__.co_filename, node.lineno), ast.unparse(node)

    def _is_limit(self, length: ast.expr, limit: ast.expr, attribute: str) -> bool:
        match length, limit:
            case ast.Call(ast.Name("len")), ast.Constant(0):
                return False  # This asks whether the list is empty.
        return self._measures(length, attribute) and self._varying.isdisjoint(self._names(limit))


def _required_minimums(tree: ast.FunctionDef) -> Iterator[ast.expr]:
    """Yield guards such as `len(self.line) >= 2`, which cannot keep a list short."""
    calls = (node for node in ast.walk(tree) if isinstance(node, ast.Call))
    for guard in (guard for call in calls if _name(call.func) == "require" for guard in call.args):
        for part in guard.values if isinstance(guard, ast.BoolOp) else [guard]:
            match part:
                case ast.Compare(
                    ast.Call(ast.Name("len")), [ast.Gt() | ast.GtE()], [ast.Constant()]
                ):
                    yield part


def _name(node: ast.AST) -> str:
    return node.id if isinstance(node, ast.Name) else getattr(node, "attr", "")
