"""If a system has too many states, the engines that visit all of them decline at once, so that
others can answer."""

import time

import z3

from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.portfolio import Engines
from quorate.checker.deciding.strategies import decide
from quorate.system import (
    Action,
    ActionKind,
    Always,
    Bits,
    Boolean,
    HoldsTo,
    Integer,
    System,
    Variable,
)

LETTERS = Variable("letters", Bits(tuple("abcdefghijklmnopqrstuvwxyz")))
READY = Variable("ready", Boolean())
COUNT = Variable("count", Integer())


def decided(variable: Variable, first: z3.BoolRef, claim: z3.BoolRef) -> object:
    more = {variable.name: variable.term + 1}
    action = Action("go on", ActionKind.CLUSTER, (), more)
    system = System("large", (variable, READY), (first, READY.term), (action,))
    end = time.monotonic() + 60
    checker = Checker(system, lambda: end - time.monotonic(), Engines(unbounded=None))
    return decide(checker, Always("claim", claim), 4)


def test_a_first_state_that_millions_of_choices_would_find_is_searched_from_by_the_solver() -> None:
    said = decided(LETTERS, z3.ULT(LETTERS.term, 3), LETTERS.term != (1 << 25) + 12345)
    assert said == HoldsTo(4, "bmc")


def test_infinitely_many_states_are_searched_to_the_depth() -> None:
    assert decided(COUNT, COUNT.term == 0, COUNT.term != -1) == HoldsTo(4, "bmc")
