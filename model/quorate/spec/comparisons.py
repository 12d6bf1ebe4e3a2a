"""Finds the attributes that a spec's code compares with a given value."""

import ast
import enum
from collections.abc import Iterator, Mapping
from typing import Any

from quorate.spec.reading import functions_of, tree_of

type Origins = dict[str, set[str]]
"""The attributes from which each local variable takes its value."""


def compared_with(spec: type, value: Any) -> Iterator[set[str]]:
    """Yield the attributes that are read by each comparison or `case` that names the value."""
    for function in functions_of(spec):
        if tree := tree_of(function):
            for attributes, test in _comparisons(tree, {}):
                if any(_is_value(node, value, function.__globals__) for node in ast.walk(test)):
                    yield attributes


def _comparisons(node: ast.AST, origins: Origins) -> Iterator[tuple[set[str], ast.AST]]:
    for part in getattr(node, "generators", [node]):
        match part:
            case (
                ast.comprehension(target, source)
                | ast.For(target, source)
                | ast.NamedExpr(target, source)
                | ast.Assign([target], source)
            ) if not isinstance(target, ast.Attribute | ast.Subscript):
                origins |= dict.fromkeys(_names(target), _attributes(source, origins))
            case ast.Compare():
                yield _attributes(part, origins), part
            case ast.Match(subject, cases):
                yield from ((_attributes(subject, origins), case.pattern) for case in cases)
    for child in ast.iter_child_nodes(node):
        yield from _comparisons(child, origins)


def _attributes(expression: ast.AST, origins: Origins) -> set[str]:
    dotted = (node for node in ast.walk(expression) if isinstance(node, ast.Attribute))
    direct = {node.attr for node in dotted if ast.unparse(node.value) == "self"}
    return direct or {origin for name in _names(expression) for origin in origins.get(name, ())}


def _names(expression: ast.AST) -> list[str]:
    return [node.id for node in ast.walk(expression) if isinstance(node, ast.Name)]


def _is_value(node: ast.AST, value: Any, scope: Mapping[str, Any]) -> bool:
    match node:
        case ast.Constant(literal):
            return type(literal) is type(value) and literal == value
        case ast.Attribute(_, name):
            return isinstance(value, enum.Enum) and name == value.name
        case ast.Name(name):
            return type(scope.get(name)) is type(value) and scope[name] == value
    return False
