"""The steps of a process are those of its generator."""

import textwrap
from random import Random
from types import SimpleNamespace

import pytest
from hypothesis import given, note, strategies as st

from quorate.errors import InputError
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import Interpreter
from tests.spec.compiler.agreement import module_of
from tests.sweeping import examples

HEAD = """
import quorate as q

class Tested(q.Spec):
    seen: list[int] = []

    @q.process
    def run(self):
        a = b = 0
"""

SIMPLE = ("yield", "yield", "a += 1", "b = a + b", "self.seen.append(a - b)")
IN_LOOPS = ("if a % 2: continue", "if b > 2: break", "if b > 6: return")


def block(random, depth, *, in_loop=False):
    def inner(*, in_loop=in_loop):
        return textwrap.indent(block(random, depth - 1, in_loop=in_loop), "    ")

    def statement():
        match random.choice(("simple", "if", "for", "while")) if depth else "simple":
            case "if":
                return f"if a % 2:\n{inner()}\nelif b:\n{inner()}\nelse:\n{inner()}"
            case "for":
                return f"for b in range(a % 3, 3):\n{inner(in_loop=True)}\nelse:\n    a += 1"
            case "while":
                return f"while a < {random.randint(1, 9)}:\n    a += 1\n{inner(in_loop=True)}"
        return random.choice(SIMPLE + IN_LOOPS * in_loop)

    return "\n".join(statement() for _ in range(random.randint(1, 3)))


def spec_of(body):
    return module_of(HEAD + textwrap.indent(body, "        "))["Tested"]


@pytest.mark.slow
@examples(30)
@given(st.integers(0, 2**32))
def test_each_step_ends_where_the_generator_yields(seed):
    body = f"{block(Random(seed), 3)}\nyield\nself.seen.append(a + b)"
    note(body)
    spec, plain = spec_of(body), SimpleNamespace(seen=[])
    generator = spec.run(plain)
    expected = [(f"line {generator.gi_frame.f_lineno}", [*plain.seen]) for _ in generator]
    states = [*Interpreter(SpecInstance(spec)).reachable()]
    assert states[-1] == {"seen": plain.seen, "run.pc": "end", "run.locals": {}}
    assert [(state["run.pc"], state["seen"]) for state in states[1:-1]] == expected


@pytest.mark.parametrize(
    ("body", "reason"),
    [
        ("a = yield", "on a line of its own"),
        ("yield from ()", "on a line of its own"),
        ("yield a", "on a line of its own"),
        ("try:\n    yield\nfinally:\n    pass", "on a line of its own"),
        ("yield 'x'\nyield 'x'", "the label 'x' is taken"),
        ("yield 'end'", "the label 'end' is taken"),
        ("pass", "a process is a method with yield"),
    ],
)
def test_a_yield_that_cannot_be_rewritten_is_refused(body, reason):
    with pytest.raises(InputError, match=reason):
        _ = SpecInstance(spec_of(body)).methods
