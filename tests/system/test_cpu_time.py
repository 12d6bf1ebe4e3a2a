"""Limits count the time in which this process computes."""

import threading
import time
from types import SimpleNamespace

import pytest
import z3

from quorate.engines import integers
from quorate.engines.spec_search import outside
from quorate.errors import InputError
from quorate.system import cpu_time
from quorate.system.cpu_time import countdown, limited, solved


def pigeons(holes):
    solver = z3.SimpleSolver()
    places = [z3.Int(f"pigeon{n}") for n in range(holes + 1)]
    solver.add(z3.Distinct(places), *(z3.And(place >= 0, place < holes) for place in places))
    return solver


def test_waiting_uses_up_no_time():
    remaining = countdown(0.2)
    time.sleep(0.3)
    assert remaining() > 0


def test_z3_stops_at_the_limit_and_can_be_asked_again():
    solver = pigeons(30)
    assert solved(solver, 0.05) == z3.unknown
    assert solved(solver, 60, z3.BoolVal(False)) == z3.unsat
    assert solved(pigeons(2), float("inf")) == z3.unsat


@pytest.fixture
def await_interrupt(monkeypatch):
    """A function that blocks until the watcher next interrupts a context."""
    interrupt, arrived = z3.Context.interrupt, threading.Event()

    def reporting(context):
        try:
            interrupt(context)
        finally:
            arrived.set()

    def wait():
        arrived.clear()
        assert arrived.wait(30)

    monkeypatch.setattr(z3.Context, "interrupt", reporting)
    return wait


def test_an_interrupt_that_z3_forgets_is_repeated(await_interrupt):
    solver = pigeons(30)
    solver.set("timeout", 30_000)

    def check():
        await_interrupt()
        return solver.check()

    assert limited(solver.ctx, 0, check) is None
    assert solver.reason_unknown() != "timeout"


@pytest.mark.parametrize(
    "works",
    [
        pytest.param(lambda x, *_: z3.simplify(x + 1 - x).eq(z3.IntVal(1)), id="simplify"),
        pytest.param(lambda x, model, _: model.eval(x + 1).eq(z3.IntVal(4)), id="eval"),
        pytest.param(lambda x, *_: z3.is_false(z3.Tactic("smt")(x + 1 < x).as_expr()), id="tactic"),
        pytest.param(lambda _x, _model, solver: solver.push() is None, id="push"),
        pytest.param(lambda x, _, solver: solved(solver, 60, x > 3) == z3.unsat, id="check"),
    ],
)
def test_a_late_interrupt_discards_the_answer_and_cancels_nothing_else(await_interrupt, works):
    x, solver = z3.Int("x"), z3.SimpleSolver()
    solver.add(x == 3)
    answer, model = solver.check(), solver.model()

    def check():
        await_interrupt()
        return answer

    assert solved(SimpleNamespace(ctx=solver.ctx, check=check), 0) == z3.unknown
    assert works(x, model, solver)


def test_an_error_of_z3_is_raised_unless_the_operation_was_interrupted(await_interrupt):
    def fail():
        return z3.Tactic("fail")(z3.Bool("b"))

    assert limited(z3.main_ctx(), 0, lambda: await_interrupt() or fail()) is None
    with pytest.raises(z3.Z3Exception):
        limited(z3.main_ctx(), 60, fail)


def test_quantifier_elimination_counts_cpu_time(monkeypatch):
    inputs = [z3.Int(f"pigeon{n}") for n in range(31)]
    with pytest.raises(z3.Z3Exception):
        integers._for_all(inputs, z3.Not(z3.And(pigeons(30).assertions())), lambda: 0)
    monkeypatch.setattr(cpu_time, "countdown", lambda seconds: lambda: seconds)
    formula = z3.Not(z3.And(pigeons(4).assertions()))
    assert z3.is_true(z3.simplify(integers._for_all(inputs, formula, lambda: 0.001)))


def test_a_late_interrupt_of_a_spec_is_reported_as_an_input_error(monkeypatch):
    join = threading.Thread.join

    def interrupted(thread):
        join(thread)
        raise outside._Endless

    monkeypatch.setattr(threading.Thread, "join", interrupted)
    with pytest.raises(InputError), outside.watchdog(lambda: 1):
        pass
