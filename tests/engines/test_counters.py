"""Systems with integers are refuted by a search, and proved by induction."""

import json

import pytest
import z3

from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.strategies import REACH, decide
from quorate.engines import unrolling
from quorate.system import (
    Action,
    ActionKind,
    Always,
    Bits,
    EachStep,
    Integer,
    LeadsTo,
    Proved,
    Refuted,
    Sometimes,
    System,
    Trace,
    Variable,
)

X, BY = Variable("x", Integer()), Variable("by", Integer())
SET = Variable("set", Bits(("a", "b")))
x, by = X.term, BY.term


def counter(new, guard=(), inputs=(), initial=(x == 0,)):
    action = Action("count", ActionKind.CLUSTER, guard, {"x": new}, inputs)
    return Checker(System("counter", (X,), initial, (action,)), lambda: 60.0)


def values(verdict):
    assert isinstance(verdict, Refuted), verdict
    return [state["x"] for state in verdict.trace.states]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("new", "claim", "run"),
    [
        (x + 1, x != 1, [0, 1]),
        (x - 2, x > -5, [0, -2, -4, -6]),
        (x * x + 2, x < 30, [0, 2, 6, 38]),
        (x + 2**70, x < 2**71, [0, 2**70, 2**71]),
        (z3.If(x < 2, x + 1, -x), x >= 0, [0, 1, 2, -2]),
    ],
)
def test_false_claim_is_refuted_by_the_shortest_run(new, claim, run):
    verdict = decide(counter(new), Always("claim", claim), 6)
    assert values(verdict) == run
    assert Trace.from_json(json.loads(json.dumps(verdict.trace.to_json()))) == verdict.trace


@pytest.mark.parametrize("assumes_formulas", {False, unrolling._ASSUMES_FORMULAS})
def test_free_integers_are_nearest_to_zero(monkeypatch, assumes_formulas):
    monkeypatch.setattr(unrolling, "_ASSUMES_FORMULAS", assumes_formulas)
    checker = counter(x + by, inputs=(BY,), initial=(x < -3,))
    assert values(decide(checker, Always("claim", x < 100), 3)) == [-4, 100]


def test_inductive_claim_is_proved():
    assert isinstance(decide(counter(x + 1), Always("claim", x >= 0), 3), Proved)


@pytest.mark.slow
def test_violation_beyond_the_depth_is_found():
    assert values(decide(counter(x + 1), Always("claim", x != 9), 3)) == list(range(10))


def test_claim_about_steps_is_refuted():
    claim = EachStep("claim", {"count": X.next - x < 3})
    assert values(decide(counter(2 * x + 1), claim, 5)) == [0, 1, 3, 7]


def test_goal_that_a_loop_avoids_is_refuted():
    verdict = decide(
        counter(1 - x), LeadsTo("claim", x == 0, x == 2, ("count",), ("count",), x < 2, ()), 5
    )
    assert set(values(verdict)) <= {0, 1}
    assert verdict.trace.loop_start is not None


@pytest.mark.parametrize("path", [(), ("count", "count")])
def test_cover_is_reached_with_or_without_a_path(path):
    assert values(
        decide(counter(x + 1), Sometimes("two", x == 2).never, 4, path, strategy=REACH)
    ) == [0, 1, 2]


def test_finite_system_with_an_integer_input_is_searched():
    action = Action("add", ActionKind.CLUSTER, (by < 0,), {"set": SET.term + 2}, (BY,))
    checker = Checker(System("sets", (SET,), (SET.term == 0,), (action,)), lambda: 60.0)
    assert decide(checker, Always("claim", SET.term != 2), 3).trace.steps[0].inputs == {"by": -1}
    assert isinstance(decide(checker, Always("claim", SET.term != 3), 3), Proved)
