"""Finds the places where a spec would still use the default of a constant that is solved for."""

import ast
import re
from collections.abc import Collection, Iterable, Iterator

from quorate.errors import InputError, Place
from quorate.spec.instance import place_of
from quorate.spec.language import Spec
from quorate.spec.reading import file_text, is_users, parsed


def refuse_copies(spec: type[Spec], names: Collection[str]) -> None:
    """Refuse a read such as `Lease.ttl`, or `ttl` in a class body, which would get the default."""
    owners = {"cls", "type", "__class__", "super", *(cls.__name__ for cls in _classes(spec))}
    for file, tree in _modules(spec):
        for node in ast.walk(tree):
            match node:
                case ast.Assign([ast.Name(alias)], ast.Name(owner)) if owner in owners:
                    owners.add(alias)
        copies: list[ast.expr] = [
            node
            for node in ast.walk(tree)
            if isinstance(node, ast.Attribute) and node.attr in names
            if owners.intersection(re.findall(r"\w+", ast.unparse(node.value)))
        ]
        statements = _class_statements(spec, tree)
        evaluated = (s.args if isinstance(s, ast.FunctionDef) else s for s in statements)
        copies += (read for read in _names_in(evaluated, ast.Load) if read.id in names)
        if copies:
            reason = (
                f"{ast.unparse(copies[0])} would keep its default here under --solve-for; read "
                "the constant through self, in a method or in @q.init"
            )
            raise InputError(reason, Place(file, copies[0].lineno))


def computed_defaults(spec: type[Spec], names: Collection[str]) -> Iterator[str]:
    """Yield a condition for each default such as `ttl: q.Const[int] = 3 * BEAT`.

    The proof frees `ttl` alone. Editing `BEAT` would also change any other code that depends on it.
    """
    for _, tree in _modules(spec):
        for statement in _class_statements(spec, tree):
            for targets, value in _assignments(statement):
                if _names_in([value], ast.Load):
                    for name in sorted(targets.intersection(names)):
                        yield f"{name} is set directly rather than through {ast.unparse(value)}"


def _assignments(node: ast.AST) -> Iterator[tuple[set[str], ast.expr]]:
    """Yield the names and the value of each assignment outside a function."""
    if isinstance(node, ast.Assign | ast.AnnAssign | ast.AugAssign) and node.value:
        yield {target.id for target in _names_in([node], ast.Store)}, node.value
    elif not isinstance(node, ast.FunctionDef):
        for child in ast.iter_child_nodes(node):
            yield from _assignments(child)


def _classes(spec: type[Spec]) -> list[type]:
    return [*filter(is_users, spec.__mro__)]


def _modules(spec: type[Spec]) -> Iterator[tuple[str, ast.Module]]:
    for file in dict.fromkeys(place_of(cls).source for cls in _classes(spec)):
        yield file, parsed(file, file_text(file))


def _class_statements(spec: type[Spec], module: ast.Module) -> Iterator[ast.stmt]:
    names = {cls.__name__ for cls in _classes(spec)}
    for node in ast.walk(module):
        if isinstance(node, ast.ClassDef) and node.name in names:
            yield from node.body


def _names_in(trees: Iterable[ast.AST], use: type[ast.expr_context]) -> list[ast.Name]:
    nodes = (node for tree in trees for node in ast.walk(tree))
    return [node for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, use)]
