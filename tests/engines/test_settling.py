"""Runs that come to rest before their goal are found, however long they are."""

from dataclasses import replace

import pytest
import z3

from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.portfolio import Engines, Unbounded
from quorate.checker.deciding.strategies import decide
from quorate.engines import bmc, settling
from quorate.evidence.replay import replay_refutation
from quorate.system import Action, ActionKind, Ceases, LeadsTo, Proved, Refuted, System, Unknown
from tests.corpus.toys import number

HEIGHT, WAY, CHOSEN = number("height", 6), number("way", 2), number("chosen", 2)
TOP = 40


def climber(blocked_at: int) -> tuple[System, LeadsTo]:
    """It falls, chooses one of three ways, and climbs. The last way ends at some height."""
    height, way = HEIGHT.term, WAY.term
    down = {"height": HEIGHT.sort.literal(0), "way": WAY.sort.literal(0)}
    goes_on = (way != 0, height != TOP, z3.Or(way != 3, height != blocked_at))
    choice = {"inputs": (CHOSEN,), "choices": {"chosen": CHOSEN.sort.literal(1)}}
    actions = (
        Action("fall", ActionKind.FAULT, (height == TOP,), down),
        Action(
            "choose",
            ActionKind.CLUSTER,
            (way == 0, CHOSEN.term != 0),
            {"way": CHOSEN.term},
            **choice,
        ),
        Action("climb", ActionKind.CLUSTER, goes_on, {"height": height + 1}),
    )
    calm, true = ("choose", "climb"), z3.BoolVal(True)
    claim = LeadsTo("on top again", true, height == TOP, calm, calm, true, (height,))
    return System("climber", (HEIGHT, WAY), (height == TOP, way == 1), actions), claim


def patience() -> float:
    return 60.0


def test_every_choice_is_tried_and_the_run_stands_still():
    system, claim = climber(30)
    found = settling.search(system, claim, patience)
    replay_refutation(system, found.trace, claim)
    assert (len(found.trace), found.trace.loop_start, found.shortest) == (32, 32, False)


def test_finding_no_run_is_no_proof():
    assert isinstance(settling.search(*climber(TOP), patience), Unknown)


def test_a_rest_without_the_trigger_refutes_nothing():
    system, claim = climber(30)
    never = replace(claim, trigger=z3.BoolVal(False))
    assert isinstance(settling.search(system, never, patience), Unknown)


@pytest.mark.parametrize(("blocked_at", "shortest"), [(2, True), (30, False)])
def test_a_shortest_run_is_preferred_if_it_is_within_the_depth(blocked_at, shortest):
    system, claim = climber(blocked_at)
    found = decide(Checker(system, patience), claim, 6)
    assert isinstance(found, Refuted)
    assert (len(found.trace), found.shortest) == (blocked_at + 2, shortest)


def test_a_claim_that_no_run_could_break_is_refused():
    system, claim = climber(30)
    unfair = replace(claim, calm=("choose",))
    uncounted = Ceases("stops climbing", ("fall",), ("climb",), (HEIGHT.term,))
    for malformed in (unfair, uncounted):
        found = decide(Checker(system, patience), malformed, 6)
        assert not isinstance(found, Proved)
        assert "the action 'climb' is" in found.reason


def test_a_bounded_search_says_why_it_stopped_with_time_left():
    system, claim = climber(TOP)
    engines = Engines(searchers=(bmc.find_shortest,), provers=(), unbounded=Unbounded(most_bits=1))
    assert "too large" in decide(Checker(system, patience, engines), claim, 1).obstacle
