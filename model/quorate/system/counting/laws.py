"""The laws of counting, for sums over a sort of any finite size.

A solver knows nothing about such a sum but these laws. `split` writes each sum as a linear
combination of simple ones, so three laws about one sum give all the usual ones about several: that
a subset is no larger is the first law for the difference of the two sets, and that two majorities
meet is the first law for all members less both sets.
"""

import enum
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import combinations, combinations_with_replacement, product
from math import comb
from typing import assert_never

from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import Op, Term

_ZERO, _ONE = fo.number(0), fo.number(1)


class Rule(enum.Enum):
    NOT_NEGATIVE = "not negative"
    """If no summand is negative, the sum is not."""
    AT_LEAST_EACH = "at least each"
    """If no summand is negative, the sum is at least as large as each of them."""
    ONE_EXCEPTION = "one exception"
    """If only one summand is negative, the sum is at least as large as that one."""


@dataclass(frozen=True)
class Law:
    """A rule for the sum of `summand` over `member`. It is true for every summand, and for all
    values of its other free variables."""

    rule: Rule
    member: Term
    summand: Term

    @property
    def formula(self) -> Term:
        domain, total = self.member.domain, fo.bind(Op.SUM, self.member, self.summand)

        def at(member: Term) -> Term:
            return fo.substituted(self.summand, {self.member: member})

        def is_negative(member: Term) -> Term:
            return fo.less(at(member), _ZERO)

        def excuses(member: Term) -> Term:
            other = fo.exists(
                domain, lambda x: fo.and_(fo.not_(fo.equal(x, member)), is_negative(x))
            )
            return fo.and_(is_negative(member), fo.or_(_at_least(total, at(member)), other))

        match self.rule:
            case Rule.NOT_NEGATIVE:
                law = fo.or_(_at_least(total, _ZERO), fo.exists(domain, is_negative))
            case Rule.AT_LEAST_EACH:
                each = fo.forall(domain, lambda x: _at_least(total, at(x)))
                # Implied, since a sort is not empty; a solver would have to think of a member.
                positive = fo.or_(
                    fo.less(_ZERO, total), fo.exists(domain, lambda x: fo.less(at(x), _ONE))
                )
                law = fo.and_(fo.or_(each, fo.exists(domain, is_negative)), positive)
            case Rule.ONE_EXCEPTION:
                law = fo.or_(_at_least(total, _ZERO), fo.exists(domain, excuses))
            case _:
                assert_never(self.rule)
        return fo.closed(law)


def _at_least(left: Term, right: Term) -> Term:
    return fo.not_(fo.less(left, right))


def split(member: Term, summand: Term) -> Term:
    """The sum of `summand` over `member`, made of sums of the form `weight if condition else 0`."""
    parts = []
    for factor, condition, weight in _parts(summand, 1, fo.TRUE):
        conjuncts = condition.arguments if condition.op is Op.AND else (condition,)
        inside = [conjunct for conjunct in conjuncts if member in conjunct.free]
        outside = [conjunct for conjunct in conjuncts if member not in conjunct.free]
        simple = fo.if_(fo.and_(*inside), weight, _ZERO)
        only = next(_equated(member, inside), None)
        if only is None:
            total = fo.bind(Op.SUM, member, simple)
        else:
            total = fo.substituted(simple, {member: only})
        parts.append(scaled(factor, fo.if_(fo.and_(*outside), total, _ZERO)))
    return fo.add(*parts)


def scaled(factor: int, term: Term) -> Term:
    return term if factor == 1 else fo.multiply(fo.number(factor), term)


def _parts(term: Term, factor: int, condition: Term) -> Iterator[tuple[int, Term, Term]]:
    """Factors, conditions and weights that add up to `factor * term if condition else 0`."""
    match term.op, term.arguments:
        case Op.LITERAL, _:
            if factor * term.data:
                yield factor * term.data, condition, _ONE
        case Op.ADD, arguments:
            for argument in arguments:
                yield from _parts(argument, factor, condition)
        case Op.IF, (test, then, otherwise):
            yield from _parts(then, factor, fo.and_(condition, test))
            yield from _parts(otherwise, factor, fo.and_(condition, fo.not_(test)))
        case Op.MULTIPLY, (left, right) if Op.LITERAL in (left.op, right.op):
            constant, other = (left, right) if left.op is Op.LITERAL else (right, left)
            yield from _parts(other, factor * constant.data, condition)
        case _:
            yield factor, condition, term


def _equated(member: Term, conjuncts: Sequence[Term]) -> Iterator[Term]:
    """The terms that the conjuncts say `member` is."""
    for conjunct in conjuncts:
        if conjunct.op is Op.EQUAL:
            for left, right in (conjunct.arguments, reversed(conjunct.arguments)):
                if left is member and member not in right.free:
                    yield right


@dataclass(frozen=True)
class Observed:
    """A sum in a solver's model: its summand for each member, and the `total` that the model gives
    it, which may be wrong."""

    summands: tuple[int, ...]
    total: int


_SHAPES = (
    (Rule.NOT_NEGATIVE, 1, 0),
    (Rule.NOT_NEGATIVE, 0, 1),
    (Rule.AT_LEAST_EACH, 1, 0),
    (Rule.NOT_NEGATIVE, 1, 1),
    (Rule.NOT_NEGATIVE, 1, 2),
    (Rule.AT_LEAST_EACH, 0, 1),
    (Rule.ONE_EXCEPTION, 1, 0),
    (Rule.ONE_EXCEPTION, 0, 1),
    (Rule.AT_LEAST_EACH, 1, 1),
    (Rule.ONE_EXCEPTION, 1, 1),
    (Rule.NOT_NEGATIVE, 2, 1),
    (Rule.AT_LEAST_EACH, 1, 2),
    (Rule.ONE_EXCEPTION, 1, 2),
    (Rule.AT_LEAST_EACH, 2, 1),
    (Rule.ONE_EXCEPTION, 2, 1),
    (Rule.NOT_NEGATIVE, 2, 2),
    (Rule.NOT_NEGATIVE, 2, 3),
    *((Rule.NOT_NEGATIVE, groups, 1) for groups in range(3, 9)),
)
"""A rule, how many sums are added, and how many are subtracted; the simplest first."""

_MOST_COMBINATIONS = 200_000


def violations(sums: Sequence[Observed]) -> Iterator[list[tuple[Rule, list[tuple[int, int]]]]]:
    """Yields the laws of each shape that the totals violate, each as the rule, and the sign and
    index of each sum in it. This only chooses laws, so no proof rests on it."""
    for rule, added, subtracted in _SHAPES:
        if comb(len(sums), added) * comb(len(sums), subtracted) <= _MOST_COMBINATIONS:
            left, right = (_combined(sums, count) for count in (added, subtracted))
            yield [
                (rule, [*((1, index) for index in plus), *((-1, index) for index in minus)])
                for (plus, more), (minus, less) in product(left, right)
                if _violates(rule, more, less) and set(plus).isdisjoint(minus)
            ]


def _combined(sums: Sequence[Observed], count: int) -> list[tuple[tuple[int, ...], Observed]]:
    """Each choice of `count` sums, added up."""
    choose = combinations_with_replacement if count < 3 else combinations
    members = range(len(sums[0].summands))
    return [
        (
            indices,
            Observed(
                tuple(sum(sums[index].summands[member] for index in indices) for member in members),
                sum(sums[index].total for index in indices),
            ),
        )
        for indices in choose(range(len(sums)), count)
    ]


def _violates(rule: Rule, more: Observed, less: Observed) -> bool:
    total = more.total - less.total
    if total >= 0 and rule is not Rule.AT_LEAST_EACH:
        return False
    summands = sorted(a - b for a, b in zip(more.summands, less.summands, strict=True))
    match rule:
        case Rule.NOT_NEGATIVE:
            return summands[0] >= 0
        case Rule.AT_LEAST_EACH:
            return summands[0] >= 0 and total < summands[-1]
        case Rule.ONE_EXCEPTION:
            return total < summands[0] < 0 <= min(summands[1:], default=0)
        case _:
            assert_never(rule)
