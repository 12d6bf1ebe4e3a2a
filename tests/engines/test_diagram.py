"""The formula for a set of states is true of exactly these states."""

from itertools import product

import pytest
from hypothesis import given, strategies as st

from quorate.engines.graph import diagram
from quorate.system import Bits, Boolean, Variable
from quorate.system.evaluate import evaluator

pytestmark = pytest.mark.slow

VARIABLES = (
    Variable("up", Bits(("A", "B"))),
    Variable("works", Boolean()),
    Variable("holder", Bits(("A", "B"))),
)
ALL = tuple(product(*(tuple(variable.sort.values()) for variable in VARIABLES)))


@given(st.sets(st.sampled_from(ALL)))
def test_a_diagram_is_true_of_its_states_and_of_no_other(
    states: set[tuple[int | bool, ...]],
) -> None:
    is_one = evaluator([diagram(VARIABLES, states)], ())
    names = [variable.name for variable in VARIABLES]
    assert {s for s in ALL if is_one(dict(zip(names, s, strict=True)))[0]} == states
