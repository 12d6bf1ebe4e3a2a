"""Terms are read once, and what was read never passes for another term."""

from collections import deque

import pytest
import z3

from quorate.system import terms
from quorate.system.connectives import And, If, Not, Or, concatenated, equal, unequal
from quorate.system.terms import TermNode, constants, functions, symbols

X, Y = z3.BitVecs("x y", 4)
P, Q = z3.Bools("p q")
SIZE = z3.Function("size", X.sort(), z3.IntSort())


def test_equal_terms_are_one_node():
    whole = TermNode.of((X & Y) | ~(X & Y))
    part, inverse = whole.children
    assert inverse.children[0] is part is TermNode.of(X & Y)


def test_a_node_knows_what_is_below_it():
    formula = z3.And(P, SIZE(X & 3) > 1)
    assert (constants(formula), functions(formula)) == ({"p", "x"}, {"size"})
    assert [part.has_numbers for part in TermNode.of(formula).children] == [False, True]


def test_one_name_with_two_sorts_is_two_symbols():
    assert len(symbols(X, z3.Bool("x"), z3.BitVec("x", 4))) == 2


def test_a_term_at_the_address_of_a_freed_one_is_read_anew(monkeypatch):
    monkeypatch.setattr(terms, "_KEPT", deque(maxlen=0))
    addresses = set()
    for name in map("short-lived {}".format, range(200)):
        formula = z3.Not(z3.Bool(name))
        addresses.add(terms.identity(formula))
        assert constants(formula) == {name}
    assert len(addresses) < 200


def test_a_node_outlives_the_term_that_it_was_read_from(monkeypatch):
    monkeypatch.setattr(terms, "_KEPT", deque(maxlen=0))
    parts = [TermNode.of(~z3.BitVec(f"part {n}", 4)).children[0] for n in range(200)]
    assert [str(part.term) for part in parts] == [f"part {n}" for n in range(200)]


def test_a_term_may_be_deeper_than_python_can_recurse():
    formula = P
    for _ in range(5_000):
        formula = Not(formula)
    assert constants(formula) == {"p"}


@pytest.mark.parametrize(
    ("made", "by_z3"),
    [
        (And(P, Q), z3.And(P, Q)),
        (And(), z3.And()),
        (Or(P, Q), z3.Or(P, Q)),
        (Not(P), z3.Not(P)),
        (And(True, Or(P, Not(False))), z3.And(True, z3.Or(P, z3.Not(False)))),
        (If(P, 1, Y), z3.If(P, 1, Y)),
        (equal(X, Y), X == Y),
        (unequal(X, Y), X != Y),
        (If(P, z3.BitVecVal(1, 4), Y), z3.If(P, 1, Y)),
        (If(P, SIZE(X), SIZE(Y)), z3.If(P, SIZE(X), SIZE(Y))),
        (concatenated(X, Y), z3.Concat(X, Y)),
    ],
    ids=str,
)
def test_connectives_make_what_z3_makes(made, by_z3):
    assert made.eq(by_z3)
    assert type(made) is type(by_z3)


def test_connectives_refuse_sorts_that_do_not_fit():
    with pytest.raises(z3.Z3Exception):
        equal(X, z3.BitVec("wider", 5))
