"""Finds the conditions that together violate an invariant, and when each of them held.

A condition is a part of the invariant's source, such as `self.leads(a)`, or one member of a set
that the invariant reads. It is a cause if inverting it alone would satisfy the invariant.
"""

import ast
import copy
import enum
import re
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from quorate.spec.debugger import Debugger, Violation
from quorate.spec.diagrams.cells import Path
from quorate.spec.interpreter import SpecError, SpecState
from quorate.spec.language import Role, Sort
from quorate.spec.printing import OPPOSITES
from quorate.spec.reading import named_by, tree_of
from quorate.spec.values import ordered, shown


@dataclass(frozen=True)
class Cause:
    """A condition about some `subjects`, such as a node, and whether it `holds` in each state."""

    text: str
    subjects: Sequence[Any]
    read: Collection[Path]
    holds: Sequence[bool]


@dataclass(frozen=True)
class _Condition:
    """An expression with the values of its local variables. A set is tested for `member`."""

    source: str
    variables: tuple[tuple[str, Any], ...]
    member: Any = None

    def text(self, is_true: bool) -> str:
        tree, variables = ast.parse(self.source, mode="eval").body, dict(self.variables)
        match tree:
            case ast.Call(ast.Attribute(_, "at") | ast.Name("at"), [_, *_, ast.Constant(label)]):
                return f"{'' if is_true else 'not '}at {shown(label)}"
            case ast.Call(name, [ast.Name(subject)], []) | ast.Subscript(name, ast.Name(subject)):
                if (
                    isinstance(variables.get(subject), Sort)
                    and len(variables) == 1
                    and self.member is None
                ):
                    tree = name  # The lane already names the node.
        for node in ast.walk(tree):
            if isinstance(node, ast.Name) and node.id in variables:
                node.id = shown(variables[node.id])
        if not is_true:
            if isinstance(tree, ast.Compare) and len(tree.ops) == 1:
                tree.ops = [OPPOSITES[type(tree.ops[0])]()]
            else:
                tree = ast.UnaryOp(ast.Not(), tree)
        return re.sub(r"\bself\.", "", ast.unparse(tree))


@dataclass
class _Probes(ast.NodeTransformer):
    """Passes the value of each outermost condition through a call of `__probe__`."""

    local_names: set[str]

    def visit(self, node: ast.AST) -> Any:
        if isinstance(node, ast.pattern):
            return node
        parts = [*ast.walk(node)]
        names = {part.id for part in parts if isinstance(part, ast.Name)}
        # In `len(self.primary) <= 1`, the causes are the members that are counted.
        counts = names & {"len", "sum", "all", "any"}
        has_scope = any(isinstance(part, ast.comprehension | ast.Lambda) for part in parts)
        is_term = isinstance(node, ast.Compare | ast.Call | ast.Attribute | ast.Subscript)
        is_target = any(isinstance(part, ast.Store | ast.Del) for part in parts)
        if not is_term or "self" not in names or counts or has_scope or is_target:
            return self.generic_visit(node)
        source, variables = ast.unparse(node), sorted(names & self.local_names)
        pairs = "".join(f"({name!r}, {name})," for name in variables)
        return ast.parse(f"__probe__({source}, {source!r}, ({pairs}))", mode="eval").body


def causes(python: Debugger, violation: Violation, states: Sequence[SpecState]) -> list[Cause]:
    """Return the causes in the last state, or none if the property cannot be taken apart."""
    method, tree = violation.method, tree_of(violation.method.function)
    is_invariant = method.role in (Role.ALWAYS, Role.LEMMA) and not violation.error
    if not is_invariant or not isinstance(tree, ast.FunctionDef):
        return []
    function: Any = method.function
    scope = {**function.__globals__, **dict(named_by(function))}
    seen: dict[_Condition, bool] = {}
    inverted: _Condition | None = None

    def probe(value: Any, source: str, variables: tuple[tuple[str, Any], ...]) -> Any:
        if not all(isinstance(own, Sort | str | int | enum.Enum) for _, own in variables):
            return value
        if isinstance(value, bool):
            seen[_Condition(source, variables)] = value
            return value != (_Condition(source, variables) == inverted)
        if type(value) in (set, frozenset, list) and all(isinstance(m, Sort | str) for m in value):
            seen.update((_Condition(source, variables, m), True) for m in ordered(value))
            return type(value)(m for m in value if _Condition(source, variables, m) != inverted)
        return value

    def truth(test: Callable[..., Any], state: SpecState) -> bool | None:
        with suppress(SpecError):
            return bool(python.evaluate(replace(method, function=test), {}, state))
        return None

    def cause(condition: _Condition, is_true: bool) -> Cause:
        variables, member = dict(condition.variables), condition.member

        def test(spec: Any) -> Any:
            value = eval(condition.source, {**scope, **variables, "self": spec})
            return value if member is None else member in value

        read = python.reads(replace(method, function=test), {}, states[-1])
        subjects = [*variables.values()] if member is None else [member]
        holds = [truth(test, state) is is_true for state in states]
        return Cause(condition.text(is_true), subjects, read, holds)

    local_names = {*violation.arguments} | {
        n.id for n in ast.walk(tree) if isinstance(n, ast.Name) and isinstance(n.ctx, ast.Store)
    }
    module: Any = ast.parse(f"def __probed__(self, {', '.join(violation.arguments)}): pass")
    module.body[0].body = [*map(_Probes(local_names).visit, copy.deepcopy(tree.body))]
    scope["__probe__"] = probe
    exec(ast.unparse(module), scope)
    invariant = partial(scope["__probed__"], **violation.arguments)
    if truth(invariant, states[-1]) is not False:
        return []
    found = []
    for inverted, is_true in [*seen.items()]:
        if truth(invariant, states[-1]):
            found.append(cause(inverted, is_true))
    constants = {a.name for a in python.instance.attributes if a.is_constant}
    return [own for own in found if own.holds[-1] and {path[0] for path in own.read} - constants]
