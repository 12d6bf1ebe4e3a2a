"""A hint may instantiate a hypothesis, but no hint can turn a satisfiable goal into a proof."""

from dataclasses import replace

import pytest
from hypothesis import given, strategies as st

from quorate.errors import EvidenceError
from quorate.evidence.first_order import AnySizeChecker
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import evaluate
from quorate.system.first_order.instantiation import Instantiation, instances, instantiated
from quorate.system.first_order.solver import Model, Solver, Unsatisfiable
from tests.evidence.elections import NODE, election

LEADS = fo.Symbol("leads", (NODE,), fo.Truth())
KNOWS = fo.Symbol("knows", (NODE, NODE), fo.Truth())
FIRST, SECOND = (fo.Symbol(name, (), NODE) for name in ("first", "second"))
ALL_LEAD = fo.forall(NODE, LEADS)
HAS_ANOTHER = fo.forall(NODE, lambda x: fo.exists(NODE, lambda y: fo.not_(fo.equal(x, y))))


def witness(number):
    return fo.Symbol(f"!{number}.0", (), NODE)()


def test_a_term_replaces_a_quantifier_and_none_leaves_it_in_place():
    formula = fo.forall(NODE, lambda x: fo.forall(NODE, lambda y: KNOWS(x, y)))
    assert instantiated(formula, [FIRST(), SECOND()]) is KNOWS(FIRST(), SECOND())
    assert instantiated(formula, [None, SECOND()]) is fo.forall(NODE, lambda x: KNOWS(x, SECOND()))


def test_a_denied_universal_quantifier_is_not_instantiated():
    assert instantiated(fo.not_(ALL_LEAD), [FIRST()]) is fo.not_(ALL_LEAD)


def test_a_later_instance_may_use_the_witness_of_an_earlier_one():
    hints = [Instantiation(0, HAS_ANOTHER, (FIRST(),)), Instantiation(1, ALL_LEAD, (witness(0),))]
    assert instances([HAS_ANOTHER, ALL_LEAD], hints) == [
        fo.not_(fo.equal(FIRST(), witness(0))),
        LEADS(witness(0)),
    ]


def test_a_number_outside_the_range_of_the_quantifier_adds_nothing():
    is_small = fo.forall(fo.Numbers(0, 3), lambda n: fo.less(n, fo.number(4)))
    assert instantiated(is_small, [fo.number(9)]) is fo.TRUE


@pytest.mark.parametrize(
    ("hints", "reason"),
    [
        ([Instantiation(0, ALL_LEAD, (FIRST(),))], "not a hypothesis"),
        ([Instantiation(0, HAS_ANOTHER, (witness(0),))], "not new"),
        ([Instantiation(0, HAS_ANOTHER, (x(),)) for x in (FIRST, SECOND)], "not new"),
        ([Instantiation(n, HAS_ANOTHER, (witness(1 - n),)) for n in (0, 1)], "not new"),
        ([Instantiation(0, HAS_ANOTHER, (fo.variable("$x", NODE),))], "a variable"),
        ([Instantiation(0, HAS_ANOTHER, (fo.number(1),))], "another sort"),
    ],
)
def test_a_hint_that_need_not_follow_is_refused(hints, reason):
    with pytest.raises(EvidenceError, match=reason):
        instances([HAS_ANOTHER], hints)


@st.composite
def formulas(draw, members, depth=3):
    kind = draw(st.sampled_from(["atom", "not", "and", "or", "iff", "forall", "exists"]))
    if kind == "atom" or not depth:
        return KNOWS(draw(st.sampled_from(members)), draw(st.sampled_from(members)))
    if kind in ("forall", "exists"):
        bound = fo.fresh(NODE)
        return fo.bind(fo.Op(kind), bound, draw(formulas((*members, bound), depth - 1)))
    left, right = (draw(formulas(members, depth - 1)) for _ in range(2))
    if kind == "not":
        return fo.not_(left)
    return {"and": fo.and_, "or": fo.or_, "iff": fo.equal}[kind](left, right)


@given(formulas([FIRST()]), st.lists(st.sampled_from([None, FIRST(), SECOND()]), max_size=4))
def test_every_model_of_a_formula_satisfies_its_instances(formula, terms):
    instance = instantiated(formula, terms)
    for bits in range(16):
        table = {(x, y): bool(bits >> 2 * x + y & 1) for x in (0, 1) for y in (0, 1)}
        model = {KNOWS: table, FIRST: {(): 0}, SECOND: {(): 1}}
        holds, follows = (evaluate(x, model, {"Node": 2}) for x in (formula, instance))
        assert follows or not holds


@pytest.mark.parametrize(
    "advice",
    [Unsatisfiable((), ()), Unsatisfiable((0,), (), (Instantiation(0, HAS_ANOTHER, (FIRST(),)),))],
)
def test_wrong_advice_does_not_hide_a_model(advice):
    assert isinstance(Solver([NODE], {}, lambda *_: advice).check([HAS_ANOTHER], 30), Model)


@pytest.mark.slow
def test_instances_that_prove_a_majority_do_not_prove_a_half():
    def adviser(goal, _):
        nodes = [x for x in fo.subterms(goal) if x.op is fo.Op.APPLY and x.domain == NODE]
        named = [(formula, node) for formula in goal for node in nodes if not node.free]
        hints = (Instantiation(n, formula, (node,)) for n, (formula, node) in enumerate(named))
        return Unsatisfiable(tuple(range(len(goal))), (), tuple(hints))

    def check(system, claim):
        checker = AnySizeChecker(replace(system, lemmas=()), adviser=adviser)
        return checker.check(claim, system.lemmas, lambda: 60)

    assert any(hint.instantiations for hint in check(*election()).hints)
    with pytest.raises(EvidenceError, match="fails for"):
        check(*election(or_half=True))
