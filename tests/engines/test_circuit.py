"""The circuit of a term computes what z3 says that the term is."""

import random
from itertools import product

import pytest
import z3

from quorate.engines.circuit import Circuit, aiger
from quorate.system import Action, ActionKind, Bits, Boolean, Integer, System, Variable

A, B = (Variable(name, Bits(("x", "y", "z"))) for name in "ab")
FLAG = Variable("flag", Boolean())
VARIABLES = (A, B, FLAG)


def number(rng, depth):
    if depth == 0:
        constant = z3.IntVal(rng.choice([0, 1, -1, 3, -5, 70, -1000]))
        return rng.choice([constant, z3.BV2Int(A.term), z3.BV2Int(B.term), z3.If(FLAG.term, 1, 0)])
    left, right = number(rng, depth - 1), number(rng, rng.randrange(depth))
    divisor = z3.If(right == 0, 2, right)
    choice = z3.If(formula(rng, depth - 1), left, right)
    return rng.choice(
        [left + right, left - right, -left, left * right, left / divisor, left % divisor, choice]
    )


def word(rng, depth):
    if depth == 0:
        return rng.choice([A.term, B.term, z3.BitVecVal(rng.randrange(8), 3)])
    left, right = word(rng, depth - 1), word(rng, depth - 1)
    bitwise = [left & right, left | right, left ^ right, ~left]
    mixed = z3.Concat(z3.Extract(0, 0, left), z3.Extract(2, 1, right))
    converted = z3.Int2BV(number(rng, depth - 1), 3)
    return rng.choice([*bitwise, left + right, left - right, left * right, mixed, converted])


def formula(rng, depth):
    if rng.random() < 0.3:
        left, right = word(rng, depth), word(rng, depth)
        return rng.choice([z3.ULT, z3.ULE, z3.UGT, z3.UGE, z3.Distinct])(left, right)
    left, right = number(rng, depth), number(rng, depth)
    return rng.choice(
        [left < right, left <= right, left > right, left >= right, left == right, left != right]
    )


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(40))
def test_random_terms_have_the_values_that_z3_computes(seed):
    rng, circuit = random.Random(seed), Circuit(System("terms", VARIABLES, (), ()))
    term = z3.Concat(
        z3.Int2BV(number(rng, 3), 16), z3.If(formula(rng, 2), word(rng, 2), ~word(rng, 1))
    )
    signals = circuit.word(term)
    for values in rng.sample(list(product(range(8), range(8), range(2))), 12):
        state = {v.name: value for v, value in zip(VARIABLES, values, strict=True)}
        latches = {x: state[name] >> index & 1 for (name, index), x in circuit.latch.items()}
        bits = circuit.aig.simulate(signals, latches)
        pairs = [(v.term, v.sort.literal(state[v.name])) for v in VARIABLES]
        expected = z3.simplify(z3.substitute(term, *pairs)).as_long()
        assert sum((bit & 1) << index for index, bit in enumerate(bits)) == expected


def test_an_unbounded_integer_is_refused_by_name():
    with pytest.raises(TypeError, match="'count' is an integer without bound"):
        Circuit(System("counter", (Variable("count", Integer()),), (), ()))


def test_aiger_stores_a_latch_that_starts_true_negated():
    flip = Action("flip", ActionKind.CLUSTER, (), {"flag": z3.Not(FLAG.term)})
    circuit = Circuit(System("flip", (FLAG,), (FLAG.term,), (flip,)))
    assert aiger(circuit, circuit.signal(FLAG.term)) == b"aig 1 0 1 1 0\n3\n3\nl0 not_flag[0]\n"
