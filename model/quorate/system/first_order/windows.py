"""Restricts unbounded collections to a few numbers, to find small models quickly.

z3 rarely finds a model of a formula with quantifiers over all integers, and may make a set infinite
if it does. A model that is found here only explains why a proof fails; no verdict rests on it.
"""

from collections.abc import Iterable

from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import Domain, Symbol, Term
from quorate.system.first_order.translation import within


def is_unbounded(formulas: Iterable[Term]) -> bool:
    return any(symbol.is_sparse for formula in formulas for symbol in formula.symbols)


def confined(formula: Term, window: range) -> Term:
    """Return the formula for collections whose positions and ints are all within the window."""
    symbols = sorted(formula.symbols, key=lambda symbol: symbol.name)
    values = {
        s: fo.if_(_is_inside(s, window), s(*s.parameters), fo.default(s.result))
        for s in symbols
        if s.is_sparse
    }
    lengths = (s(*s.parameters) for s in symbols if s.result == fo.POSITIONS)
    fit = (fo.closed(within(length, fo.Numbers(0, window.stop))) for length in lengths)
    return fo.substituted(fo.and_(formula, *fit), {}, values)


def _is_inside(symbol: Symbol, window: range) -> Term:
    keys = (key for key in symbol.parameters if fo.is_infinite(key.domain))
    return fo.and_(*(within(key, _narrowed(key.domain, window)) for key in keys))


@fo.memoized
def narrowed(term: Term, window: range) -> Term:
    """Return the term with each binder over the integers ranging only over the window."""
    if not term.height:
        return term
    parts = tuple(narrowed(argument, window) for argument in term.arguments)
    if term.op in fo.BINDERS and fo.is_infinite(parts[0].domain):
        variable = fo.fresh(_narrowed(parts[0].domain, window))
        return fo.bind(term.op, variable, fo.substituted(parts[1], {parts[0]: variable}))
    return fo.rebuilt(term, parts)


def _narrowed(domain: Domain, window: range) -> Domain:
    inner = domain.inner if isinstance(domain, fo.Maybe) else domain
    inside = [n for n in fo.values(inner, {}, window) if isinstance(n, int)]
    low, high = (inside[0], inside[-1]) if inside else [fo.default(inner).data] * 2
    return fo.Numbers(low, high) if inner is domain else fo.Maybe(fo.Numbers(low, high))
