"""The order of the engines saves time, and changes neither a verdict nor a counterexample."""

import math
import re
from pathlib import Path

import pytest

from quorate.checker.deciding import strategies
from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.portfolio import Engines, Unbounded
from quorate.checker.deciding.strategies import REACH_IN_SPEC, REFUTE_SPEC, decide
from quorate.engines import bmc, ic3, random_walks
from quorate.system import Action, Always, Proved, Refuted, Sometimes, System, Trace
from tests.engines.small_systems import COUNT, STEP, generated, minute

EVEN = System(
    "even", (COUNT,), (COUNT.term == 0,), (Action("add", STEP, (), {"count": COUNT.term + 2}),)
)


def test_a_proof_by_ic3_needs_no_bounded_search(monkeypatch):
    monkeypatch.delattr(bmc, "find_shortest")
    verdict = decide(Checker(EVEN, minute), Always("never five", COUNT.term != 5), 20)
    assert isinstance(verdict, Proved)
    assert verdict.engine == ic3.ENGINE


@pytest.mark.slow
def test_counterexamples_do_not_depend_on_the_order():
    refuted = 0
    for system, claim in map(generated, range(20)):
        usual = decide(Checker(system, minute), claim, 20)
        other = decide(Checker(system, minute), claim, 20, strategy=REFUTE_SPEC)
        assert type(usual) is type(other)
        if isinstance(usual, Refuted):
            refuted += 1
            assert usual == other
            assert usual.shortest
    assert refuted


def test_a_random_run_reaches_a_cover():
    verdict = decide(
        Checker(EVEN, minute), Sometimes("six", COUNT.term == 6).never, 20, strategy=REACH_IN_SPEC
    )
    assert (verdict.engine, len(verdict.trace)) == (random_walks.ENGINE, 3)


def test_a_wrong_random_run_does_not_reach_a_cover(monkeypatch):
    wrong = Refuted(Trace({"count": 5}), random_walks.ENGINE, shortest=False)
    monkeypatch.setattr(random_walks, "search", lambda *_, **__: wrong)
    verdict = decide(
        Checker(EVEN, minute), Sometimes("five", COUNT.term == 5).never, 20, strategy=REACH_IN_SPEC
    )
    assert isinstance(verdict, Proved)


def test_the_architecture_page_shows_every_strategy_and_stage():
    page = (Path(__file__).parents[3] / "docs/extending/architecture.md").read_text("utf-8")
    rows = dict(re.findall(r"^\| `([A-Z_]+)` \|.*\| (.*) \|$", page, re.MULTILINE))

    def expanded(strategy):
        for name in re.findall(r"\w+", rows[strategy]):
            yield from expanded(name) if name in rows else [name]

    in_code = {
        name: [stage.name for stage in strategy]
        for name, strategy in vars(strategies).items()
        if isinstance(strategy, tuple)
    }
    assert {name: [*expanded(name)] for name in rows} == in_code
    first_cells = " ".join(re.findall(r"^\| (.*?) \|", page, re.MULTILINE))
    assert all(f"`{name}`" in first_cells for names in in_code.values() for name in names)


def test_a_type_error_in_an_engine_is_not_mistaken_for_an_unsupported_term(monkeypatch):
    monkeypatch.setattr(ic3, "Circuit", lambda: None)
    with pytest.raises(TypeError, match="argument"):
        decide(Checker(EVEN, minute), Always("never five", COUNT.term != 5), 20)


@pytest.mark.parametrize("share", [1, 1 / 2])
def test_a_share_of_unlimited_time_is_unlimited(share):
    assert Checker(EVEN, lambda: math.inf).share_of_time(share)() == math.inf


def test_a_wrong_trace_from_one_quick_engine_does_not_stop_the_next():
    wrong = Refuted(Trace({"count": 5}), "liar", shortest=False)
    quick = {"liar": lambda *_: wrong, ic3.ENGINE: ic3.search}
    engines = Engines(unbounded=Unbounded(lambda _: quick, parallel=lambda _: {}))
    verdict = decide(Checker(EVEN, minute, engines), Always("never five", COUNT.term != 5), 2)
    assert isinstance(verdict, Proved)
