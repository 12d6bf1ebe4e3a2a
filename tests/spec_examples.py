"""The specs in proofs/specs, and runs of them."""

import runpy
from functools import cache
from pathlib import Path

from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import Interpreter, SpecRun, SpecStep
from quorate.spec.logged_values import from_json

FOLDER = Path(__file__).resolve().parents[1] / "proofs" / "specs"


@cache
def spec(file, name):
    return runpy.run_path(str(FOLDER / f"{file}.py"))[name]


def played(spec, *calls, loop_start=None):
    """The instance, and the run of calls, each an action and its arguments as JSON."""
    instance = SpecInstance(spec)
    interpreter, steps = Interpreter(instance), []
    state = initial = next(interpreter.initial_states())
    for name, *written in calls:
        method = next(action for action in instance.actions if action.name == name)
        pairs = zip(method.parameters, written, strict=True)
        arguments = {p: from_json(data, type_, instance.member) for (p, type_), data in pairs}
        state = interpreter.step(method, state, arguments)
        assert state is not None, name
        steps.append(SpecStep(name, arguments, state))
    return instance, SpecRun(initial, tuple(steps), loop_start)
