"""Describes the states in which a method would behave differently if a comparison were off by one.

A mistranslated comparison shows only in such a state: its two sides are equal or next to each
other, and the rest of the method lets it decide the outcome.
"""

from collections.abc import Iterable, Iterator, Sequence
from itertools import islice
from typing import NamedTuple

from quorate.evidence.translation.solutions import numbers_in
from quorate.spec.compiler import logic
from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import Op, Term

_MOST, _LARGEST_SIZE = 100, 40_000
"""Limits on the number of boundaries in one method, and on the total size of their formulas."""


class Outcome(NamedTuple):
    """What a method computes: whether it runs to its end, and the `results` if it does."""

    guard: Term
    results: Sequence[Term]


def boundaries(outcome: Outcome) -> Iterator[tuple[Term, Term]]:
    """Yield each comparison of ints, with a formula for each side of its boundary."""
    terms = outcome.guard, *outcome.results
    symbols = sorted({symbol for term in terms for symbol in term.symbols}, key=str)
    for comparison in dict.fromkeys(c for term in terms for c in _comparisons(term)):
        left, right = map(logic.unwrapped, comparison.arguments)
        difference = logic.difference(left, right)
        least, most = logic.bounds(difference)
        for distance in (own for own in _distances(comparison) if least <= own <= most):
            is_there = fo.equal(difference, fo.number(distance))
            wrong = fo.if_(is_there, fo.not_(comparison), comparison)
            decides = _shows(outcome, comparison, wrong)
            # The plain equation is much easier for z3, unless a quantifier binds a part of it.
            yield comparison, decides if comparison.free else fo.and_(is_there, decides)
        # Random weights would rarely satisfy a formula that restricts them.
        for table in symbols if is_majority(comparison) else ():
            if (weighted := _weighted(comparison, table)) is not comparison:
                yield comparison, _shows(outcome, comparison, weighted)


def affordable(pairs: Iterable[tuple[Term, Term]]) -> Iterator[tuple[Term, Term]]:
    """Yield the simplest of a method's boundaries, until their formulas are too large in all."""
    size = 0
    for comparison, formula in sorted(islice(pairs, _MOST), key=lambda pair: _size(pair[1])):
        size += _size(formula)
        if size <= _LARGEST_SIZE:
            yield comparison, formula


@fo.memoized
def _size(formula: Term) -> int:
    """Estimate the number of terms once the quantifiers are written out for four members."""
    parts, seen = [formula], {formula}
    for part in parts:
        parts += {*part.arguments} - seen
        seen.update(part.arguments)
    return len(parts) << 2 * formula.height


def _shows(outcome: Outcome, old: Term, new: Term) -> Term:
    """Return the condition on which the outcome changes if one comparison replaces another."""
    changed = fo.or_(*(_differs(result, old, new) for result in outcome.results))
    return fo.or_(_differs(outcome.guard, old, new), fo.and_(outcome.guard, changed))


def _weighted(term: Term, table: fo.Symbol) -> Term:
    """Return the term with each member counted as often as a table of ints says."""
    if term.op is Op.SUM and isinstance(table.result, fo.Numbers):
        member, summand = term.arguments
        if table.arguments == (member.domain,) and table not in summand.symbols:
            return fo.bind(Op.SUM, member, fo.multiply(summand, table(member)))
    if term.op not in (Op.LESS, Op.ADD, Op.MULTIPLY):
        return term
    return fo.rebuilt(term, tuple(_weighted(part, table) for part in term.arguments))


def _distances(comparison: Term) -> Sequence[int]:
    """Return the values of `left - right` around the points at which a comparison changes."""
    if comparison.op is Op.LESS:
        return 0, -1
    # Random samples are often next to an equation between small numbers.
    return (0, -1, 1) if any(abs(number) > 3 for number in numbers_in(comparison)) else (0,)


def is_majority(comparison: Term) -> bool:
    """Whether a comparison multiplies one side, as `2 * votes > total` does."""
    return any(side.op is Op.MULTIPLY for side in comparison.arguments)


@fo.memoized
def _comparisons(term: Term) -> tuple[Term, ...]:
    found = [own for part in term.arguments for own in _comparisons(part)]
    if term.op in (Op.LESS, Op.EQUAL) and not _is_bookkeeping(term):
        found += [term] if type(logic.unwrapped(term.arguments[0]).domain) is fo.Numbers else []
    return tuple(dict.fromkeys(found))


def _is_bookkeeping(comparison: Term) -> bool:
    """Whether a comparison only selects a row of a table, or keeps a position within its list.

    Most samples are at these boundaries already, and z3 is slow on them.
    """
    has_variable = any(side.op is Op.VARIABLE for side in comparison.arguments)
    if comparison.op is Op.EQUAL and has_variable:
        return True
    has_position = any(variable.domain == fo.POSITIONS for variable in comparison.free)
    reads_only_lengths = all(symbol.result == fo.POSITIONS for symbol in comparison.symbols)
    return has_position and reads_only_lengths and all(abs(n) <= 1 for n in numbers_in(comparison))


def _differs(term: Term, old: Term, new: Term) -> Term:
    return logic.exists(fo.free_in_order(term), fo.not_(fo.equal(term, _replaced(term, old, new))))


@fo.memoized
def _replaced(term: Term, old: Term, new: Term) -> Term:
    if term is old or old not in _comparisons(term):
        return new if term is old else term
    return fo.rebuilt(term, tuple(_replaced(part, old, new) for part in term.arguments))
