"""The translation to free sorts and the laws of counting agree with the evaluator."""

from itertools import product
from random import Random

import pytest

from quorate.system.counting.laws import Law, Rule, split
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import evaluate, rows
from quorate.system.first_order.solver import Model, Solver, Unsatisfiable
from quorate.system.first_order.terms import Op, Symbol
from tests.sweeping import TIMES

NODE, RANK = fo.Members("Node"), fo.Members("Rank", ordered=True)
BOOL, SMALL, COLOUR = fo.Truth(), fo.Numbers(-2, 2), fo.Labels(("red", "and", "a b"))
DOMAINS = (BOOL, NODE, RANK, SMALL, COLOUR, fo.Maybe(RANK), fo.Maybe(SMALL))
SYMBOLS = (
    *(Symbol(f"f{index}", (NODE,), domain) for index, domain in enumerate(DOMAINS)),
    *(Symbol(f"c{index}", (), domain) for index, domain in enumerate(DOMAINS)),
    Symbol("(exit) |", (fo.Maybe(RANK), NODE), BOOL),
)


def draw_term(random, domain, depth, scope=()):
    def sub(domain, *more):
        return draw_term(random, domain, depth - 1, (*scope, *more))

    def binder(op, body):
        bound = fo.fresh(random.choice((NODE, NODE, *DOMAINS)))
        return fo.bind(op, bound, sub(body, bound))

    def applied(symbols):
        symbol = random.choice([symbol for symbol in symbols if symbol.result == domain])
        return symbol(*map(sub, symbol.arguments))

    if depth <= 0:
        visible = [x for x in scope if x.domain == domain]
        nodes = [x for x in scope if x.domain == NODE]
        if visible or nodes:
            return random.choice(visible or [SYMBOLS[DOMAINS.index(domain)](x) for x in nodes])
        return applied(symbol for symbol in SYMBOLS if not symbol.arguments)
    any_domain, ordered = random.choice(DOMAINS), random.choice((RANK, SMALL))
    ways = [lambda: applied(SYMBOLS), lambda: fo.if_(sub(BOOL), sub(domain), sub(domain))]
    if domain == BOOL:
        ways += (
            lambda: fo.or_(fo.not_(sub(BOOL)), sub(BOOL)),
            lambda: fo.equal(sub(any_domain), sub(any_domain)),
            lambda: fo.less(sub(ordered), sub(ordered)),
            lambda: fo.less(sub(SMALL), sub(SMALL)),
            lambda: binder(random.choice((Op.FORALL, Op.EXISTS)), BOOL),
        )
    if domain == SMALL:
        ways += (
            lambda: fo.add(sub(SMALL), fo.multiply(fo.number(-2), sub(SMALL))),
            lambda: fo.divide(sub(SMALL), fo.number(random.randint(-2, 2))),
            lambda: binder(Op.SUM, SMALL),
        )
    if domain in (NODE, RANK):
        ways.append(lambda: fo.literal(0, domain))
    if domain in (SMALL, RANK):
        ways.append(lambda: fo.or_else(sub(fo.Maybe(domain)), sub(domain)))
    if isinstance(domain, fo.Maybe):
        ways += (
            lambda: fo.literal(None, domain),
            lambda: fo.some(sub(domain.inner)),
            lambda: binder(random.choice((Op.MIN, Op.MAX)), domain),
        )
    return random.choice(ways)()


def draw_world(random):
    sizes = {"Node": random.randint(1, 3), "Rank": random.randint(1, 3)}
    return sizes, {
        symbol: {
            row: random.choice([*fo.values(symbol.result, sizes)]) for row in rows(symbol, sizes)
        }
        for symbol in SYMBOLS
    }


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(15 * TIMES))
def test_with_fixed_sizes_a_formula_has_the_value_that_the_evaluator_gives(seed):
    random = Random(seed)
    sizes, world = draw_world(random)
    formula = draw_term(random, BOOL, 4)
    facts = [
        fo.equal(symbol(*map(fo.literal, row, symbol.arguments)), fo.literal(value, symbol.result))
        for symbol in SYMBOLS
        for row, value in world[symbol].items()
    ]
    true = formula if evaluate(formula, world, sizes) else fo.not_(formula)
    solver = Solver((NODE, RANK), sizes)
    assert solver.check([fo.and_(*facts), true], 60).interpretation(SYMBOLS) == world
    assert isinstance(solver.check([fo.and_(*facts), fo.not_(true)], 60), Unsatisfiable)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(15 * TIMES))
def test_formulas_that_are_true_somewhere_are_not_unsatisfiable_over_free_sorts(seed):
    random = Random(seed)
    sizes, world = draw_world(random)
    drawn = [draw_term(random, BOOL, 3) for _ in range(4)]
    formulas = [term if evaluate(term, world, sizes) else fo.not_(term) for term in drawn]
    answer = Solver((NODE, RANK)).check(formulas, 60, attempts=1)
    assert not isinstance(answer, Unsatisfiable)
    if isinstance(answer, Model):
        assert all(evaluate(f, answer.interpretation(SYMBOLS), answer.sizes) for f in formulas)


def test_a_split_sum_has_the_same_value():
    random, member = Random(0), fo.fresh(NODE)
    for _ in range(200 * TIMES):
        sizes, world = draw_world(random)
        summand = draw_term(random, SMALL, 3, (member,))
        whole = evaluate(fo.bind(Op.SUM, member, summand), world, sizes)
        assert evaluate(split(member, summand), world, sizes) == whole


@pytest.mark.slow
@pytest.mark.parametrize("rule", Rule)
def test_a_law_holds_for_all_small_summands(rule):
    summand, member = Symbol("summand", (NODE,), SMALL), fo.fresh(NODE)
    law = Law(rule, member, summand(member)).formula
    for size in (1, 2, 3, 4):
        for numbers in product(range(-2, 3), repeat=size):
            table = {(index,): number for index, number in enumerate(numbers)}
            assert evaluate(law, {summand: table}, {"Node": size})


A, B, C = (Symbol(name, (NODE,), BOOL) for name in "ABC")
X = Symbol("x", (), NODE)()


def size(members):
    return fo.sum_(NODE, lambda x: fo.if_(members(x), fo.number(1), fo.number(0)))


def over(share, members, whole=lambda _: fo.TRUE):
    part, of = map(fo.number, share)
    return fo.less(fo.multiply(part, size(whole)), fo.multiply(of, size(members)))


def never(*sets):
    return fo.forall(NODE, lambda x: fo.not_(fo.and_(*(members(x) for members in sets))))


def inside(part, whole):
    return never(part, lambda x: fo.not_(whole(x)))


def with_x(x):
    return fo.or_(C(x), fo.equal(x, X))


@pytest.mark.slow
@pytest.mark.parametrize(
    "formulas",
    [
        pytest.param([never(A), fo.less(fo.number(0), size(A))], id="empty set counts"),
        pytest.param([A(X), fo.less(size(A), fo.number(1))], id="member does not count"),
        pytest.param([inside(A, B), fo.less(size(B), size(A))], id="subset is larger"),
        pytest.param([over((1, 2), A), over((1, 2), B), never(A, B)], id="majorities apart"),
        pytest.param([*(over((2, 3), s) for s in (A, B, C)), never(A, B, C)], id="two thirds"),
        pytest.param(
            [fo.not_(C(X)), fo.not_(fo.equal(size(with_x), fo.add(size(C), fo.number(1))))],
            id="one more is not one more",
        ),
        pytest.param(
            [
                inside(A, C),
                inside(B, with_x),
                over((1, 2), A, C),
                over((1, 2), B, with_x),
                never(A, B),
            ],
            id="majorities apart after one change",
        ),
    ],
)
def test_the_laws_refute(formulas):
    assert isinstance(Solver((NODE,)).check(formulas, 60), Unsatisfiable)
