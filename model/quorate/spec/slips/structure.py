"""Finds definitions that quorate would not see, such as a method without its decorator."""

import ast
import inspect
import sys
from collections.abc import Iterator, Sequence
from difflib import get_close_matches

from quorate.errors import InputError, Place
from quorate.spec.instance import SpecInstance, place_of
from quorate.spec.language import FairGroup, Role, Spec
from quorate.spec.order.flow import name_of
from quorate.spec.reading import file_text, parsed
from quorate.spec.slips.inference import Inference

_Slip = tuple[ast.stmt, str]
_DECORATORS = {"process", "refines", *(role.value for role in Role)}


def refuse_lost_definitions(instance: SpecInstance) -> None:
    for sort in instance.sorts:
        for name in get_close_matches("sizes", [*vars(sort)], cutoff=0.75):
            if name != "sizes":
                raise InputError(
                    "this attribute is ignored; write sizes = (3, q.ANY)", place_of(sort, name)
                )
    classes = [cls for cls in instance.spec.__mro__ if cls not in Spec.__mro__]
    _refuse_lost_marks(instance, classes)
    files = {cls: getattr(sys.modules.get(cls.__module__), "__file__", "") or "" for cls in classes}
    trees = {file: parsed(file, file_text(file)) for file in files.values()}
    nodes = (node for tree in trees.values() for node in ast.walk(tree))
    used = {node.attr for node in nodes if isinstance(node, ast.Attribute)}
    for cls, file in files.items():
        named = [n for n in trees[file].body if getattr(n, "name", "") == cls.__qualname__]
        slips = [*_repeated(named)]
        for definition in (node for node in named if isinstance(node, ast.ClassDef)):
            slips += (*_repeated(definition.body), *_lost_groups(cls, definition))
            for method in (node for node in definition.body if isinstance(node, ast.FunctionDef)):
                # A class from another file may offer helpers that this spec does not need.
                if file == files[instance.spec] and method.name not in used:
                    slips += _unused(instance, method)
        for node, reason in slips:
            raise InputError(reason, Place(file, node.lineno, column=node.col_offset + 1))


def indented_too_far(node: ast.AST, types: Inference) -> Iterator[str]:
    """Report a decorated method that is defined inside another function, and is lost there."""
    if isinstance(node, ast.FunctionDef) and (outer := types.flow.function_around(node)):
        decorators = {name_of(getattr(own, "func", own)) for own in node.decorator_list}
        if decorators & _DECORATORS and types.is_spec_method(outer):
            yield f"this method is inside {outer.name}; indent it like the other methods"


def _refuse_lost_marks(instance: SpecInstance, classes: Sequence[type]) -> None:
    for member in (member for cls in classes for member in vars(cls).values()):
        for inner in (getattr(member, name, None) for name in ("fget", "__func__", "func")):
            if inspect.isfunction(inner) and hasattr(inner, "__quorate__"):
                reason = "another decorator hides quorate's decorator; remove the other one"
                raise InputError(reason, place_of(inner, inner.__name__))
    scope = getattr(sys.modules.get(instance.spec.__module__), "__dict__", {})
    own = [m for cls in scope.values() if inspect.isclass(cls) for m in vars(cls).values()]
    for name, value in scope.items():
        if inspect.isfunction(value) and hasattr(value, "__quorate__") and value not in own:
            reason = "this method is outside the spec; indent it into the class"
            raise InputError(reason, place_of(value, name))


def _repeated(statements: Sequence[ast.stmt]) -> Iterator[_Slip]:
    lines: dict[str, int] = {}
    for node in statements:
        match node:
            case ast.FunctionDef(name) | ast.ClassDef(name) | ast.AnnAssign(ast.Name(name)):
                if lines.setdefault(name, node.lineno) != node.lineno:
                    yield node, f"this replaces {name} of line {lines[name]}; rename one of them"


def _lost_groups(cls: type, definition: ast.ClassDef) -> Iterator[_Slip]:
    declarations = [
        statement
        for statement in definition.body
        for node in ast.walk(statement)
        if isinstance(node, ast.Call) and name_of(node.func) == "fair"
        if node.args and getattr(node.args[0], "value", None) in ("weak", "strong")
    ]
    if len(declarations) > sum(isinstance(member, FairGroup) for member in vars(cls).values()):
        reason = 'give each fair group its own class attribute, as in moves = q.fair("weak")'
        yield declarations[-1], reason


def _unused(instance: SpecInstance, method: ast.FunctionDef) -> Iterator[_Slip]:
    if not method.name.startswith("_") and method.name not in (m.name for m in instance.methods):
        reason = (
            f"{method.name} is never used; mark it with a decorator such as @q.action or "
            "@q.always, or begin its name with _"
        )
        yield method, reason
