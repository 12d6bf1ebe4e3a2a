"""Dropping the steps that a counterexample does not need."""

from dataclasses import replace

import pytest
import z3

from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.trimming import Trimmer
from quorate.evidence.replay import rebuilt, replay_refutation
from quorate.system import Action, ActionKind, Always, Boolean, LeadsTo, Refuted, System, Variable

VARIABLES = tuple(Variable(name, Boolean()) for name in ("crashed", "disabled", "started"))
CRASHED, DISABLED, STARTED = (variable.term for variable in VARIABLES)
TRUE = z3.BoolVal(True)
SYSTEM = System(
    name="disk",
    variables=VARIABLES,
    initial=(~CRASHED, ~DISABLED, ~STARTED),
    actions=(
        Action("crash", ActionKind.FAULT, (~CRASHED,), {"crashed": TRUE}),
        Action("disable", ActionKind.OPERATOR, (~DISABLED,), {"disabled": TRUE}),
        Action("start", ActionKind.CLUSTER, (CRASHED, ~DISABLED, ~STARTED), {"started": TRUE}),
    ),
)


def eventually(goal):
    return LeadsTo("goal", CRASHED, goal, ("start",), ("start",), TRUE, ())


@pytest.mark.parametrize(
    ("claim", "loop_start", "expected"),
    [
        (Always("up", ~CRASHED), None, ["crash"]),
        (eventually(~CRASHED), 2, ["crash", "start"]),
        (eventually(STARTED), 2, ["disable", "crash"]),
    ],
    ids=["a needless command", "a command that only saves a step", "a command that matters"],
)
def test_only_needed_steps_remain(claim, loop_start, expected):
    trace = rebuilt(SYSTEM, dict.fromkeys(SYSTEM.variable, False), [("disable", {}), ("crash", {})])
    refuted = Refuted(replace(trace, loop_start=loop_start), "test", shortest=False)
    trimmed = Trimmer(Checker(SYSTEM, lambda: 60.0), claim).trimmed(refuted).trace
    assert [step.action for step in trimmed.steps] == expected
    replay_refutation(SYSTEM, trimmed, claim)
