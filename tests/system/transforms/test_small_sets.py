"""A formula that is satisfiable remains so with a few members. If it is not, a few members mostly
show that too."""

from functools import reduce

import pytest
import z3
from hypothesis import given, strategies as st

from quorate.system.counting.sets import has
from quorate.system.transforms.small_sets import AmongFew
from tests.sweeping import examples

WIDTH = 4
NOBODY, SOME = z3.BitVecVal(0, WIDTH), z3.BitVecVal(5, WIDTH)
X, Y, Z = z3.BitVecs("x y z", WIDTH)
P, Q = z3.Bools("p q")
MARKS = z3.BitVec("marks", 2)


def without_lowest(members):
    return members & (members - 1)


def is_odd(members):
    return reduce(z3.Xor, [z3.Extract(i, i, members) == 1 for i in range(WIDTH)])


def satisfiable(*formulas):
    solver = z3.Solver()
    solver.add(*formulas)
    return solver.check() == z3.sat


def made_of(made, *parts):
    return st.tuples(*parts).map(lambda chosen: made(*chosen))


named = st.sampled_from([X, Y, Z, ~NOBODY, NOBODY, SOME])
counted = st.sampled_from([X, Y, X & Y])
conditions = st.one_of(
    st.sampled_from([P, Q, MARKS == 1, is_odd(X), is_odd(Y)]),
    made_of(has, counted, st.integers(0, WIDTH - 1)),
    counted.map(lambda members: without_lowest(members) == 0),
    made_of(lambda one, other: one & other == 0, named, named),
)
sets = st.recursive(
    st.one_of(named, counted.map(without_lowest)),
    lambda parts: st.one_of(
        made_of(lambda one, other: one & other, parts, parts),
        made_of(lambda one, other: one | other, parts, parts),
        parts.map(lambda members: ~members),
        made_of(z3.If, conditions, parts, parts),
    ),
    max_leaves=4,
)
compared = made_of(lambda one, other: one == other, sets, sets)
formulas = st.recursive(
    st.one_of(conditions, compared, compared.map(z3.Not), sets.map(lambda members: members != 0)),
    lambda parts: st.one_of(made_of(z3.And, parts, parts), made_of(z3.Or, parts, parts)),
    max_leaves=4,
)


def alone(members):
    return without_lowest(members) == 0


POSSIBLE = {
    "one who is in another set": [alone(X), X & Y != 0],
    "one who is in two others": [alone(X), X & Y != 0, X & Z != 0, Y != Z],
    "one who is another one": [alone(X), alone(Y), X == Y, X != 0],
    "one member by name and not another": [has(X, 0), z3.Not(has(X, 1)), z3.Not(has(Y, 0))],
    "nobody": [alone(X), X == 0, Y != 0],
    "two and another": [without_lowest(X) != 0, X & Y == 0, Y != 0],
    "named members and others": [X == SOME, ~X != 0],
    "an odd number and an even one": [is_odd(X), z3.Not(is_odd(Y)), X & Y != 0],
}


@pytest.mark.slow
@pytest.mark.parametrize("asked", POSSIBLE.values(), ids=POSSIBLE)
def test_a_satisfiable_example_stays_so_with_small_sets(asked):
    assert satisfiable(*asked)
    assert satisfiable(*AmongFew(WIDTH, asked, [], spare=0).formulas)


@pytest.mark.slow
@examples(20)
@given(st.lists(formulas, min_size=1, max_size=4), sets, sets)
def test_a_satisfiable_random_formula_stays_so_with_small_sets(asked, one, other):
    few = AmongFew(WIDTH, asked, [one, other], spare=1)
    if satisfiable(*asked):
        assert satisfiable(*few.formulas)
    if satisfiable(*asked, one != other):
        assert satisfiable(*few.formulas, few.differ(*few.sets, few.spare[0]))


IMPOSSIBLE = {
    "parts": [X & ~Y == 0, Y & ~Z == 0, X & ~Z != 0],
    "who is in both": [X & Y == 0, Y == Z, X & Z != 0],
    "everybody": [X | Y == ~NOBODY, ~X & ~Y != 0],
    "one in two that are apart": [alone(X), Y & Z == 0, X & Y != 0, X & Z != 0],
    "one who is there is not another": [alone(X), alone(Y), X != Y, X & Y != 0],
    "two of one": [alone(X), without_lowest(X | Y) != 0, Y & ~X == 0],
    "a member by name": [has(X, 2), z3.If(has(X, 2), Y, Z) != Y],
    "a choice": [z3.If(P, X, Y) != X, X == Y],
    "a condition about sets": [z3.If(X == 0, Y, X) == 0, Y != 0],
    "an odd number": [is_odd(X), z3.Not(is_odd(X))],
    "the same named members": [X == SOME, Y == SOME, X != Y],
}


@pytest.mark.slow
@pytest.mark.parametrize("asked", IMPOSSIBLE.values(), ids=IMPOSSIBLE)
def test_a_contradiction_stays_one_with_small_sets(asked):
    assert not satisfiable(*asked)
    assert not satisfiable(*AmongFew(WIDTH, asked, [], spare=0).formulas)


def ordinary(asked):
    """The number of ordinary members that are chosen, besides one special member."""
    return AmongFew(WIDTH, asked, [], spare=0).spare.start - 1


CHOSEN = {
    "for each difference": ([X & ~Y != 0, Y != X], 2),
    "for none that is of no use": ([X & ~Y == 0, z3.Or(P, Y & Z == 0)], 0),
    "for what a condition may need": ([z3.If(X & Y == 0, P, Q)], 1),
    "for what a choice of sets may need": ([z3.If(X & Y == 0, X, Y) & Z == 0], 1),
    "once for what is said in two ways": ([X & Y != 0, z3.Or(P, Y & X != 0)], 1),
}


@pytest.mark.parametrize(("asked", "members"), CHOSEN.values(), ids=CHOSEN)
def test_members_are_chosen(asked, members):
    assert ordinary(asked) == members


def test_two_sets_that_are_the_same_do_not_differ_with_small_sets():
    few = AmongFew(WIDTH, [X == Y], [X, Y], spare=1)
    assert not satisfiable(*few.formulas, few.differ(*few.sets, few.spare[0]))


NOT_ALIKE = {
    "some members by name": z3.Extract(2, 1, X) == 1,
    "an order of sets": z3.ULT(X, Y),
    "a sum": X + Y == Z,
    "three that differ": z3.Distinct(X, Y, Z),
    "a function": z3.Function("f", z3.BitVecSort(WIDTH), z3.BoolSort())(X),
    "a larger set": z3.Concat(MARKS, MARKS) == X,
    "as many who are special as there are": z3.And(
        alone(X), alone(Y), alone(Z), alone(z3.BitVec("v", WIDTH))
    ),
}


@pytest.mark.parametrize("formula", NOT_ALIKE.values(), ids=NOT_ALIKE)
def test_a_formula_that_is_not_uniform_is_refused(formula):
    with pytest.raises(TypeError):
        AmongFew(WIDTH, [formula], [], spare=0)


def test_sets_of_another_width_are_refused():
    with pytest.raises(TypeError):
        AmongFew(WIDTH, [X == Y], [MARKS], spare=1)


def test_names_that_are_taken_are_left_alone():
    taken = [z3.Bool(f"few {place}") for place in range(40)]
    asked = [z3.And(*taken), X != 0, Y != X, alone(Y)]
    assert satisfiable(*AmongFew(WIDTH, asked, [], spare=0).formulas)
