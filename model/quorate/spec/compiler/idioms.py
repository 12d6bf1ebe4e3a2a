"""Compiles common comparisons about a whole list as statements about each pair of its items.

A solver can use such a statement in a proof, but it can neither sort a list nor count its distinct
items.
"""

import ast
from collections.abc import Callable

from quorate.spec.compiler import logic, values
from quorate.spec.compiler.execution import Write
from quorate.spec.compiler.library import Library
from quorate.spec.compiler.values import Atom, Known, Product, Refusal, UnboundedList, Value
from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import FALSE, Term, not_


def compiled(
    node: ast.Compare, evaluate: Callable[[ast.expr], Value], library: Library
) -> Term | None:
    """Compile `len(set(log)) == len(log)` or `sorted(log) == log`, or else return None."""

    def inside(call: ast.expr | None, function: object) -> ast.expr | None:
        match call:
            case ast.Call(ast.Name() as name, [argument], []):
                callee = evaluate(name)
                return argument if isinstance(callee, Known) and callee.value is function else None
        return None

    def the_list(first: ast.expr | None, second: ast.expr | None) -> UnboundedList | None:
        if not (first and second and ast.dump(first) == ast.dump(second)):
            return None
        if any(isinstance(part, ast.Call | ast.NamedExpr) for part in ast.walk(first)):
            return None  # Python evaluates the list twice.
        execution = library.execution
        roots, logged, choices = set(execution.store), len(execution.log), execution.choices
        content = library.resolved(evaluate(first))
        written = {access.root for access in execution.log[logged:] if isinstance(access, Write)}
        if written & roots or execution.choices > choices:
            raise Refusal("reading this list has an effect; assign it to a variable first")
        return content if isinstance(content, UnboundedList) else None

    if len(node.ops) > 1 or not isinstance(node.ops[0], ast.Eq | ast.NotEq):
        return None
    for left, right in ((node.left, *node.comparators), (*node.comparators, node.left)):
        if items := the_list(inside(inside(left, len), set), inside(right, len)):
            holds = _no_pair(items, values.equal)
        elif (items := the_list(inside(left, sorted), right)) and _can_be_sorted(items):
            holds = _no_pair(items, lambda earlier, later: values.less(later, earlier)[0])
        else:
            continue
        return holds if isinstance(node.ops[0], ast.Eq) else not_(holds)
    return None


def _can_be_sorted(items: UnboundedList) -> bool:
    """Whether the items have a total order, which sets and None lack."""
    is_plain = all(isinstance(part, Atom | Product) for part in values.parts(items.item))
    other = items.at(fo.fresh(fo.POSITIONS))
    return items.cls is list and is_plain and values.less(items.item, other)[1] is FALSE


def _no_pair(items: UnboundedList, is_wrong: Callable[[Value, Value], Term]) -> Term:
    earlier, later = fo.fresh(fo.POSITIONS), fo.fresh(fo.POSITIONS)
    exist = fo.and_(fo.less(earlier, later), fo.less(later, items.length))
    wrong = is_wrong(items.at(earlier), items.at(later))
    return logic.forall((earlier, later), not_(fo.and_(exist, wrong)))
