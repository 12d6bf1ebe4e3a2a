"""The order of the engines saves time, and changes neither a verdict nor a counterexample."""

import pytest

from quorate.checker.deciding.decide import Checker
from quorate.engines import bmc, ic3, random_walks
from quorate.system import Action, Always, Proved, Refuted, Sometimes, System, Trace
from tests.engines.small_systems import COUNT, STEP, generated, minute

EVEN = System(
    "even", (COUNT,), (COUNT.term == 0,), (Action("add", STEP, (), {"count": COUNT.term + 2}),)
)


def test_a_proof_by_ic3_needs_no_bounded_search(monkeypatch):
    monkeypatch.delattr(bmc, "search")
    verdict = Checker(EVEN, minute).decide(Always("never five", COUNT.term != 5), 20)
    assert isinstance(verdict, Proved)
    assert verdict.engine == ic3.ENGINE


@pytest.mark.slow
def test_counterexamples_do_not_depend_on_the_order():
    refuted = 0
    for system, claim in map(generated, range(20)):
        usual = Checker(system, minute).decide(claim, 20)
        other = Checker(system, minute).decide(claim, 20, search_first=True)
        assert type(usual) is type(other)
        if isinstance(usual, Refuted):
            refuted += 1
            assert usual == other
            assert usual.shortest
    assert refuted


def test_a_random_run_reaches_a_cover():
    verdict = Checker(EVEN, minute).reach(Sometimes("six", COUNT.term == 6), (), 20, walk=True)
    assert (verdict.engine, len(verdict.trace)) == (random_walks.ENGINE, 3)


def test_a_wrong_random_run_does_not_reach_a_cover(monkeypatch):
    wrong = Refuted(Trace({"count": 5}), random_walks.ENGINE, shortest=False)
    monkeypatch.setattr(random_walks, "search", lambda *_, **__: wrong)
    verdict = Checker(EVEN, minute).reach(Sometimes("five", COUNT.term == 5), (), 20, walk=True)
    assert isinstance(verdict, Proved)
