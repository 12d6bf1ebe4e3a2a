"""A sum over the integers is accepted only if it has finitely many terms."""

import pytest

from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import evaluate
from quorate.system.first_order.finiteness import has_finite_support
from quorate.system.first_order.terms import Op, and_, equal, if_, less, not_, or_

INTS, ZERO, ONE = fo.Numbers(), fo.number(0), fo.number(1)
X, Y = fo.variable("x", INTS), fo.variable("y", INTS)
HAS = fo.Symbol("has", (INTS,), fo.Truth(), is_sparse=True)
WEIGHT = fo.Symbol("weight", (INTS,), fo.Numbers(1, 2), is_sparse=True)
STATE = {HAS: {(0,): True, (2,): True}, WEIGHT: {}}


def some_y(*conditions):
    return fo.bind(Op.EXISTS, Y, and_(*conditions))


def count(condition):
    return if_(condition, ONE, ZERO)


FINITE = [
    count(HAS(X)),
    count(or_(HAS(X), equal(ONE, X))),
    count(and_(not_(less(X, ZERO)), less(X, ONE))),
    count(not_(or_(less(ONE, X), not_(less(ZERO, X))))),
    count(some_y(HAS(Y), equal(X, fo.add(Y, ONE)))),
    count(not_(fo.bind(Op.FORALL, Y, or_(not_(HAS(Y)), not_(equal(X, Y)))))),
    if_(not_(HAS(X)), ZERO, X),
    fo.multiply(X, count(HAS(X))),
    fo.add(count(HAS(X)), count(equal(X, ONE))),
    fo.bind(Op.SUM, Y, count(and_(HAS(X), HAS(Y)))),
]
INFINITE = [
    ONE,
    WEIGHT(X),
    count(not_(HAS(X))),
    count(not_(equal(X, ONE))),
    count(HAS(fo.multiply(X, ZERO))),
    count(equal(X, fo.multiply(X, ONE))),
    count(or_(less(X, ZERO), less(ONE, X))),
    count(and_(less(X, ZERO), not_(less(ONE, X)))),
    count(not_(and_(less(X, ONE), less(ZERO, X)))),
    count(and_(less(ZERO, X), less(X, fo.add(X, ONE)))),
    count(some_y(equal(X, Y))),
    count(some_y(less(ZERO, X), less(X, Y))),
    count(not_(some_y(HAS(Y), equal(X, Y)))),
    if_(HAS(X), ZERO, ONE),
    fo.add(count(HAS(X)), ONE),
]


@pytest.mark.parametrize("summand", FINITE + INFINITE)
def test_a_sum_is_finite_if_it_has_no_distant_terms(summand):
    distant = (evaluate(summand, STATE, {}, {X: x}, range(-12, 12)) for x in (-9, 9))
    assert any(distant) == (summand in INFINITE)
    assert has_finite_support(fo.bind(Op.SUM, X, summand)) == (summand in FINITE)


@pytest.mark.parametrize(
    ("domain", "below", "above"),
    [(fo.POSITIONS, True, False), (fo.Numbers(None, 5), False, True), (INTS, False, False)],
)
def test_the_domain_supplies_one_bound(domain, below, above):
    assert has_finite_support(fo.sum_(domain, lambda x: count(less(x, ONE)))) == below
    assert has_finite_support(fo.sum_(domain, lambda x: count(less(ONE, x)))) == above


def test_a_relation_that_is_not_sparse_bounds_nothing():
    dense = fo.Symbol("dense", (INTS,), fo.Truth())
    assert not has_finite_support(fo.sum_(INTS, lambda x: count(dense(x))))


@pytest.mark.parametrize("otherwise", [None, 0])
def test_a_maximum_skips_none_but_not_zero(otherwise):
    body = if_(HAS(X), fo.some(X), fo.literal(otherwise, fo.Maybe(INTS)))
    assert has_finite_support(fo.bind(Op.MAX, X, body)) == (otherwise is None)
