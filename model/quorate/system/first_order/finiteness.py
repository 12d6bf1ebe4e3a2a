"""Decides whether a sum, a minimum or a maximum over the integers has finitely many terms.

The laws of counting and the existence of a maximum hold only then, so proofs rest on this module.
It judges by the form of a term, and answers False when in doubt.
"""

import enum
from collections.abc import Iterable
from functools import reduce
from operator import and_, or_

from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import Op, Term


class _Bounded(enum.Flag):
    NEITHER = 0
    BELOW = enum.auto()
    ABOVE = enum.auto()
    BOTH = BELOW | ABOVE


def has_finite_support(binder: Term) -> bool:
    """Whether the body is False, 0 or None for all but finitely many values of the variable."""
    variable, body = binder.arguments
    return _is_confined(variable, body, frozenset())


def _is_confined(variable: Term, body: Term, unconfined: frozenset[Term]) -> bool:
    if not fo.is_infinite(variable.domain):
        return True
    bounds = _bounds(variable, body, unconfined | {variable})
    if isinstance(domain := variable.domain, fo.Numbers):
        bounds |= _Bounded.NEITHER if domain.low is None else _Bounded.BELOW
        bounds |= _Bounded.NEITHER if domain.high is None else _Bounded.ABOVE
    return bounds == _Bounded.BOTH


@fo.memoized
def _bounds(variable: Term, term: Term, unconfined: frozenset[Term]) -> _Bounded:
    """Return the sides on which the variable is bounded wherever the term is not False, 0 or None.

    The `unconfined` variables may take infinitely many values, so no bound may depend on them.
    """

    def of_all(parts: Iterable[Term]) -> _Bounded:
        return reduce(or_, (_bounds(variable, part, unconfined) for part in parts))

    def of_any(parts: Iterable[Term]) -> _Bounded:
        return reduce(and_, (_bounds(variable, part, unconfined) for part in parts))

    def is_variable(part: Term) -> bool:
        return (part.arguments[0] if part.op is Op.SOME else part) is variable

    def compares(side: Term, limit: Term) -> bool:
        return is_variable(side) and limit.free.isdisjoint(unconfined)

    is_negated = term.op is Op.NOT
    atom = term.arguments[0] if is_negated else term
    parts = atom.arguments
    match atom.op, is_negated:
        case Op.LITERAL, False if not atom.data:
            return _Bounded.BOTH
        case Op.APPLY, False if atom.data.is_sparse and atom.domain == fo.Truth():
            return _Bounded.BOTH if any(map(is_variable, parts)) else _Bounded.NEITHER
        case Op.EQUAL, False if compares(*parts) or compares(*parts[::-1]):
            return _Bounded.BOTH
        case Op.LESS, _ if compares(*parts):
            return _Bounded.BELOW if is_negated else _Bounded.ABOVE
        case Op.LESS, _ if compares(*parts[::-1]):
            return _Bounded.ABOVE if is_negated else _Bounded.BELOW
        case Op.AND | Op.MULTIPLY, False:
            return of_all(parts)
        case Op.OR | Op.ADD, False:
            return of_any(parts)
        case Op.AND | Op.OR, True:
            return (of_any if atom.op is Op.AND else of_all)(map(fo.not_, parts))
        case Op.IF, False:
            return of_all(parts[:2]) & of_all((fo.not_(parts[0]), parts[2]))
        case (Op.EXISTS | Op.SUM | Op.MIN | Op.MAX, False) | (Op.FORALL, True):
            inner, body = parts[0], fo.not_(parts[1]) if is_negated else parts[1]
            if inner is not variable:
                is_confined = _is_confined(inner, body, unconfined)
                return _bounds(variable, body, unconfined if is_confined else unconfined | {inner})
    return _Bounded.NEITHER
