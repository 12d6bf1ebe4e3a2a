"""Lists the constructs that keep parts of a spec out of its slice."""

import ast
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from types import FunctionType

from quorate.errors import InputError, Place
from quorate.spec.compiler import functions
from quorate.spec.compiler.effects import global_value
from quorate.spec.compiler.expressions import REFUSED_EXPRESSIONS
from quorate.spec.compiler.slicing import Slice
from quorate.spec.compiler.source import NotCompiled, source_of
from quorate.spec.compiler.statements import REFUSED_STATEMENTS
from quorate.spec.compiler.system import OPTIONAL
from quorate.spec.reading import file_text, parsed
from quorate.text import enumerated

_ALWAYS_REFUSED = {
    **{cls: why for cls, why in REFUSED_STATEMENTS.items() if cls not in (ast.Delete, ast.Raise)},
    ast.JoinedStr: REFUSED_EXPRESSIONS[ast.JoinedStr],
}
_TEXT_METHODS = ("startswith", "endswith", "lower", "upper", "strip")


def blockers(slice_: Slice) -> list[NotCompiled]:
    """Return the blockers in source order. Each place names the attribute or the function."""
    omissions, uncompiled = slice_.omissions, slice_.spec.uncompiled
    effects, causes = omissions.effects(), [*omissions.causes]
    for method in omissions.instance.methods:
        if method.name in uncompiled and method.role not in OPTIONAL:
            effects.follow(method.function)
    # The compiler sees only the first unsupported construct in a statement or a property.
    for function, node in (*omissions.code, *effects.code):
        with suppress(InputError):
            causes += _refused_in(function, node)
    found: dict[tuple[str, int, str], NotCompiled] = {}
    for cause in [cause for cause in causes if not _is_in_library(cause)] or causes[:1]:
        place, key = cause.place, cause.place.key or _function_at(cause.place)
        declared = (attribute.name for attribute in omissions.instance.declared)
        if lost := [n for n in declared if omissions.attributes.get(n) is cause and n != key]:
            key += f" (affects {enumerated(lost)})"
        named = NotCompiled(cause.reason, replace(place, key=key))
        found.setdefault(_position(cause), named)
    return [found[position] for position in sorted(found)]


def blocker_for(cause: NotCompiled, slice_: Slice) -> NotCompiled:
    """Return a cause as `blockers` lists it, or the first blocker for a cause in a library."""
    listed = blockers(slice_)
    return next((found for found in listed if _position(found) == _position(cause)), listed[0])


def _position(cause: NotCompiled) -> tuple[str, int, str]:
    return cause.place.source, cause.place.line or 0, cause.reason


def _is_in_library(cause: NotCompiled) -> bool:
    """Whether the construct is in code such as that of `q.Network`, which users cannot rewrite."""
    file = cause.place.source
    return file.startswith("<q.") or Path(file).is_relative_to(Path(__file__).parents[1])


def _refused_in(function: FunctionType, node: ast.AST) -> Iterator[NotCompiled]:
    reason = ""
    if type(node) in _ALWAYS_REFUSED:
        reason = "{} is not compiled; {}".format(*_ALWAYS_REFUSED[type(node)])
    elif isinstance(node, ast.Call):
        callee = global_value(function, node.func)
        if functions.is_known_as_refused(callee):
            reason = functions.why_refused(callee)
        elif isinstance(node.func, ast.Attribute) and node.func.attr in _TEXT_METHODS:
            reason = functions.why_refused(getattr("", node.func.attr))
    if reason:
        yield NotCompiled(reason, source_of(function).place(node))
    if not isinstance(node, ast.Raise):  # The compiler skips the message of an error.
        for child in [node.test] if isinstance(node, ast.Assert) else ast.iter_child_nodes(node):
            yield from _refused_in(function, child)


def _function_at(place: Place) -> str:
    for node in ast.walk(parsed(place.source, file_text(place.source))):
        if isinstance(node, ast.FunctionDef):
            first = min(
                (decorator.lineno for decorator in node.decorator_list), default=node.lineno
            )
            if first <= (place.line or 0) <= (node.end_lineno or 0):
                return node.name
    return ""
