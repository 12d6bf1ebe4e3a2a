"""Substitution in first-order terms, and their values."""

import pytest

from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import evaluate, successor

NODE = fo.Members("Node")
EDGE = fo.Symbol("edge", (NODE, NODE), fo.Truth())
UP = fo.Symbol("up", (NODE,), fo.Truth())
X, Y = fo.variable("x", NODE), fo.variable("y", NODE)
FIRST, SECOND = EDGE.parameters


def test_terms_that_differ_in_the_names_of_bound_variables_are_one_object():
    assert fo.bind(fo.Op.FORALL, X, UP(X)) is fo.bind(fo.Op.FORALL, Y, UP(Y))


def test_variables_are_replaced_all_at_once():
    assert fo.substituted(EDGE(X, Y), {X: Y, Y: X}) is EDGE(Y, X)


def test_a_bound_variable_is_not_replaced():
    formula = fo.exists(NODE, UP)
    bound = formula.arguments[0]
    assert fo.substituted(fo.and_(UP(bound), formula), {bound: X}) is fo.and_(UP(X), formula)


def test_a_binder_does_not_capture_a_variable_with_its_name():
    formula = fo.exists(NODE, lambda v: EDGE(X, v))
    same_name = formula.arguments[0]
    result = fo.substituted(formula, {X: same_name})
    assert result.free == {same_name}
    assert result is fo.exists(NODE, lambda v: EDGE(same_name, v))


def test_symbols_are_replaced_all_at_once_and_not_within_their_replacements():
    updates = {UP: EDGE(FIRST, FIRST), EDGE: fo.and_(UP(SECOND), EDGE(SECOND, FIRST))}
    result = fo.substituted(fo.or_(UP(X), EDGE(X, Y)), {}, updates)
    assert result is fo.or_(EDGE(X, X), fo.and_(UP(Y), EDGE(Y, X)))


def test_a_replacement_with_a_binder_does_not_capture_the_binder_around_it():
    result = fo.substituted(
        fo.forall(NODE, UP), {}, {UP: fo.exists(NODE, lambda v: EDGE(FIRST, v))}
    )
    assert result is fo.forall(NODE, lambda u: fo.exists(NODE, lambda v: EDGE(u, v)))


def test_the_parameters_of_a_symbol_can_be_its_arguments_in_another_order():
    result = fo.substituted(
        EDGE(SECOND, FIRST), {}, {EDGE: fo.and_(UP(FIRST), EDGE(FIRST, SECOND))}
    )
    assert result is fo.and_(UP(SECOND), EDGE(SECOND, FIRST))


def test_substitution_simplifies():
    assert fo.substituted(fo.or_(UP(X), fo.equal(X, Y)), {Y: X}) is fo.TRUE


def only_up(v):
    return fo.if_(UP(v), fo.some(v), fo.literal(None, fo.Maybe(NODE)))


@pytest.mark.parametrize(
    ("term", "value"),
    [
        (fo.forall(NODE, UP), False),
        (fo.exists(NODE, UP), True),
        (fo.sum_(NODE, lambda v: fo.if_(UP(v), fo.number(2), fo.number(0))), 4),
        (fo.min_(NODE, only_up), 1),
        (fo.max_(NODE, only_up), 2),
        (fo.divide(fo.number(-4), fo.sum_(NODE, lambda _: fo.number(1))), -2),
    ],
)
def test_a_term_has_its_value_when_two_of_three_nodes_are_up(term, value):
    assert evaluate(term, {UP: {(0,): False, (1,): True, (2,): True}}, {"Node": 3}) == value


def test_a_step_applies_the_updates_only_if_the_guard_holds():
    node = fo.Symbol("node", (), NODE)
    start = fo.Transition("start", (node,), fo.not_(UP(node())), {UP: fo.equal(FIRST, node())})
    state, sizes = {UP: {(0,): False, (1,): True}}, {"Node": 2}
    assert successor(start, state, {node: {(): 0}}, sizes) == {UP: {(0,): True, (1,): False}}
    assert successor(start, state, {node: {(): 1}}, sizes) is None
