"""Finds the code with which a spec may keep its lists within their `q.Length`.

A guard may exist only to make the spec compile, and then hides the executions in which the list
grows longer. Every use of a list's length in a step counts as such a test, unless it is known to
be something else.
"""

import ast
import inspect
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from types import FunctionType

from quorate.errors import Place
from quorate.spec.instance import SpecInstance
from quorate.spec.language import Role
from quorate.spec.order.flow import name_of
from quorate.spec.processes.nodes import bound_names
from quorate.spec.reading import codes_of, definition_of, functions_of, is_users, named_by
from quorate.spec.sources import declared_classes
from quorate.spec.types import ListType, Type, parts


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
        longest = _longest(attribute.type)
        if not longest:
            continue
        # The methods of a record know its list only by the name of the field.
        fields = (field for part in parts(attribute.type) for field in getattr(part, "fields", ()))
        names = (attribute.name, *(name for name, type_ in fields if _longest(type_)))
        steps = _Steps(instance)
        if tests := dict.fromkeys(test for name in names for test in steps.tests_of(name, longest)):
            yield LengthBound(attribute.name, longest, [*tests])


def _longest(type_: Type) -> int:
    return max((p.longest or 0 for p in parts(type_) if isinstance(p, ListType)), default=0)


class _Steps:
    """The functions that a step may run."""

    def __init__(self, instance: SpecInstance) -> None:
        self._trees: dict[FunctionType, ast.FunctionDef] = {}
        self._measures = {"len"}
        """The functions that may return a length, including those whose source is not read."""
        names = [method.name for method in (*instance.with_role(Role.INIT), *instance.actions)]
        owners = dict.fromkeys((instance.spec, *declared_classes(instance)))
        functions = [(f.__name__, f) for owner in owners for f in functions_of(owner)]
        functions += [
            p
            for _, f in functions
            for p in named_by(f)
            if inspect.isfunction(p[1]) and is_users(p[1])
        ]
        for name in names:
            for function in (function for alias, function in functions if alias == name):
                used = {n for c in codes_of(function) for n in (*c.co_names, *c.co_freevars)}
                names += sorted(used - {*names})
                if tree := definition_of(function):
                    self._trees[function] = tree
                elif "len" in used:
                    self._measures.add(name)
        self._values = defaultdict[str, list[ast.expr]](list)
        """The expressions that each variable, parameter or function may stand for."""
        for tree in self._trees.values():
            for name, value in self._definitions(tree):
                self._values[name].append(value)

    def _definitions(self, tree: ast.FunctionDef) -> Iterator[tuple[str, ast.expr]]:
        for node in ast.walk(tree):
            match node:
                case ast.Return(ast.expr() as value):
                    yield tree.name, value
                case (
                    ast.Assign([target, *_], value)
                    | ast.AnnAssign(target, _, ast.expr() as value)
                    | ast.AugAssign(target, _, value)
                    | ast.NamedExpr(target, value)
                    | ast.For(target, value)
                    | ast.comprehension(target, value)
                ):
                    yield from ((name, value) for name in bound_names(target))
                case ast.Call(function, arguments, keywords):
                    for callee in (t for t in self._trees.values() if t.name == name_of(function)):
                        names = (a.arg for a in callee.args.args if a.arg not in ("self", "cls"))
                        yield from zip(names, arguments, strict=False)
                        yield from ((keyword.arg or "", keyword.value) for keyword in keywords)

    def _may_hold(self, expression: ast.expr, attribute: str) -> bool:
        """Whether an expression, or anything that its names stand for, mentions the attribute."""
        nodes: list[ast.AST] = [expression]
        seen = set[str]()
        for node in nodes:
            nodes += [node.value] if isinstance(node, ast.Subscript) else ast.iter_child_nodes(node)
            if isinstance(node, ast.Name | ast.Attribute) and (name := name_of(node)) not in seen:
                seen.add(name)
                nodes += self._values.get(name, ())
        return attribute in seen

    def _is_length(self, node: ast.AST, attribute: str) -> bool:
        match node:
            case ast.Call(ast.Name("sum"), [ast.GeneratorExp(ast.Constant()) as items]):
                return self._may_hold(items, attribute)
            case ast.Call(function, arguments) if name_of(function) in self._measures:
                return any(self._may_hold(argument, attribute) for argument in arguments)
        return False

    def tests_of(self, attribute: str, longest: int) -> Iterator[tuple[Place, str]]:
        for function, tree in self._trees.items():
            nodes = [node for node in ast.walk(tree) if isinstance(node, ast.expr)]
            harmless = {part for node in nodes for part in _other_uses(node, longest)}
            for length in (n for n in nodes if n not in harmless and self._is_length(n, attribute)):
                tests = (n for n in nodes if isinstance(n, ast.Compare) and length in ast.walk(n))
                test = next(tests, length)
                yield Place(function.__code__.co_filename, test.lineno), ast.unparse(test)


def _other_uses(node: ast.expr, longest: int) -> Iterator[ast.AST]:
    """Yield the parts of an expression that cannot limit a list, even if they are its length."""
    match node:
        case ast.Compare(length, _, [ast.Constant(0)]) if longest > 1:
            yield length
        case ast.Subscript(_, index) if not isinstance(index, ast.Slice):
            yield from ast.walk(index)
        case ast.Call(ast.Name("range"), [*_, stop]):
            yield stop
        case ast.Call(ast.Name(name)) if name[0].isupper():  # A record only stores the length.
            yield from ast.walk(node)
        case ast.Call(function, [guard]) if name_of(function) == "require":
            for part in guard.values if isinstance(guard, ast.BoolOp) else [guard]:
                match part:
                    case ast.Compare(length, [ast.Gt() | ast.GtE(), *_]) | ast.Compare(
                        _, [*_, ast.Lt() | ast.LtE()], [*_, length]
                    ):
                        yield length  # The guard asks for items, not for room.
