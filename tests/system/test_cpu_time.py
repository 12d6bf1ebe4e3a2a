"""Limits count the time in which this process computes."""

import time

import z3

from quorate.system.cpu_time import countdown, solved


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
