"""Checks the constants and initial values that a file computes from sets when it is imported.

The statements that compute them are run again, on copies, in other orders.
"""

import ast
import contextlib
import inspect
import io
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from quorate.errors import Place
from quorate.spec.language import Each
from quorate.spec.order.flow import Flow, name_of
from quorate.spec.order.hooks import Hooks, is_foreign
from quorate.spec.order.rewriting import Rewriter, linked
from quorate.spec.order.runs import OrderError, Orders
from quorate.spec.reading import is_installed_file
from quorate.spec.types import copied, exact, frozen, within

_DATA = (int, float, str, bytes, tuple, list, dict, set, frozenset)


class Constants:
    """The statements of a module or a class body that compute the `wanted` names."""

    def __init__(
        self, body: Sequence[ast.stmt], scope: Mapping[str, Any], wanted: Collection[str]
    ) -> None:
        self._scope = scope
        self.statements: list[ast.stmt] = []
        self.needed = set(wanted)
        for statement in reversed(body):
            if not self.needed.isdisjoint(_changed_by(statement)):
                self.statements.insert(0, statement)
                self.needed |= {*map(name_of, ast.walk(statement))}
        assigned = {name for statement in self.statements for name in _changed_by(statement)}
        self._wanted = sorted(assigned.intersection(wanted))

    def may_depend_on_hashes(self, flow: Flow) -> bool:
        """Whether a set is used for more than being stored. Other code is not run twice."""
        for node in flow.reached(self.statements):
            if name_of(node) == "hash" or self._is_set(node):
                parent = flow.parents[node]
                targets = getattr(parent, "targets", [getattr(parent, "target", None)])
                is_stored = isinstance(parent, ast.Assign | ast.AnnAssign) and all(
                    isinstance(target, ast.Name) for target in targets
                )
                if not is_stored or flow.function_around(node):
                    return True
        return False

    def refuse_library_results(self, file: str, flow: Flow) -> None:
        """Raise `OrderError` for data from an installed package, which may have used a set."""
        for statement in self.statements:
            if any(isinstance(self._scope.get(name), _DATA) for name in _changed_by(statement)):
                for name in sorted(n.id for n in flow.reached([statement]) if type(n) is ast.Name):
                    if _is_installed(self._scope.get(name)) and not is_installed_file(file):
                        reason = (
                            f"quorate cannot follow {name}, which may depend on the order of a "
                            "set; write out the value of this constant"
                        )
                        raise OrderError(reason, Place(file, statement.lineno))

    def _is_set(self, node: ast.AST) -> bool:
        match node:
            case ast.Set() | ast.SetComp() | ast.Call(ast.Name("set" | "frozenset"), [_]):
                return True
            case ast.BinOp(ast.Call(ast.Attribute(attr="keys" | "items"))):
                return True
            case ast.Attribute(ast.Name(owner), name):
                value = getattr(self._scope.get(owner), "__dict__", {}).get(name)
            case _:
                value = self._scope.get(name_of(node))
        with contextlib.suppress(RecursionError):
            return any(isinstance(part, set | frozenset) and part for part in within(value))
        return False

    def check(self, file: str, flow: Flow, hooks: Hooks) -> None:
        """Raise `OrderError` for a value that varies, and tell `hooks` about dicts that do."""
        rewriter = Rewriter(flow, hooks.loops)
        codes = [
            linked(rewriter.compile(ast.Module([s], []), file), hooks) for s in self.statements
        ]

        def values() -> dict[str, Any]:
            scope = {**self._scope, "__annotations__": {}}
            for name in self.needed & scope.keys():
                if isinstance(scope[name], _DATA):
                    scope[name] = copied(scope[name])
            for code in codes:
                # A statement that cannot be repeated leaves the imported value in place.
                with contextlib.suppress(Exception), contextlib.redirect_stdout(io.StringIO()):
                    exec(code, scope)
            found = {name: scope.get(name) for name in self._wanted}
            return {name: _computed_part(value) for name, value in found.items()}

        def uses(name: str) -> list[ast.expr]:
            repeated = {node for statement in self.statements for node in ast.walk(statement)}
            return [use for use in flow.uses[name] if use not in repeated]

        doubts: dict[Place, str] = {}
        orders = Orders(doubts, hooks.caches)
        results = orders.results(values)
        first, again = next(results), values()
        orders.clear_caches()
        # Objects without equality differ in any case.
        comparable = [name for name in first if first[name] == again[name]]
        for other in results:
            for name in comparable:
                if first[name] == other[name]:
                    hooks.unordered_keys.update(reordered_keys(first[name], other[name]))
                elif not _is_used_as_set(first[name], other[name], uses(name), flow):
                    raise orders.refusal("pick an item with q.choose(...) in @q.init")
        for place, reason in doubts.items():
            raise OrderError(reason, place)


def _is_installed(value: Any) -> bool:
    """Whether a module, a function or an object comes from a package that has no hooks."""
    module = None if inspect.isclass(value) else inspect.getmodule(value)
    return bool(
        module and is_foreign(module.__name__) and is_installed_file(vars(module).get("__file__"))
    )


def _computed_part(value: Any) -> Any:
    if inspect.isfunction(value):
        return {"positional": value.__defaults__, "named": value.__kwdefaults__}
    return value.value if isinstance(value, Each) else value


def _changed_by(statement: ast.stmt) -> Iterator[str]:
    match statement:
        case ast.If(test) if "__name__" in map(name_of, ast.walk(test)):
            return
        case ast.FunctionDef(name, ast.arguments(defaults=positional, kw_defaults=named)):
            if not all(isinstance(value, ast.Constant | None) for value in (*positional, *named)):
                yield name
        case ast.For() | ast.While() | ast.If():
            for inner in (*statement.body, *statement.orelse):
                yield from _changed_by(inner)
    targets = [*getattr(statement, "targets", ()), getattr(statement, "target", None)]
    match statement:
        case ast.Expr(ast.Call(ast.Attribute(owner, method))):
            is_of_collection = any(hasattr(cls, method) for cls in (list, dict, set))
            targets += [owner] if is_of_collection else []
    for target in filter(None, targets):
        if not isinstance(target, ast.Attribute):
            yield from (node.id for node in ast.walk(target) if isinstance(node, ast.Name))


def reordered_keys(first: Any, second: Any) -> Iterator[frozenset[Any]]:
    """Yield the keys of each dict whose order differs between two equal values."""
    before, after = (
        Counter(tuple(part) for part in within(value) if isinstance(part, dict))
        for value in (first, second)
    )
    return map(frozenset, before - after)


def _is_used_as_set(first: Any, second: Any, uses: list[ast.expr], flow: Flow) -> bool:
    """Whether two lists differ only in order, and no use of them can observe that order."""
    if not (isinstance(first, list | tuple) and isinstance(second, list | tuple)):
        return False
    if Counter(map(exact, first)) != Counter(map(exact, second)):
        # The items may be unordered too, as the quorums from itertools.combinations are.
        if Counter(map(_as_set, first)) != Counter(map(_as_set, second)):
            return False
        for loop in [flow.parents[use] for use in uses]:
            if not (isinstance(loop, ast.comprehension) and isinstance(loop.target, ast.Name)):
                return False
            inside = {*ast.walk(flow.parents[loop])}
            uses += (use for use in flow.uses[loop.target.id] if use in inside)
    return flow.ignore_order(uses)


def _as_set(item: Any) -> Any:
    is_sequence = isinstance(item, list | tuple)
    return frozenset(Counter(map(frozen, item)).items()) if is_sequence else frozen(item)
