"""If nobody knows whether a claim holds, short runs are searched before a proof is tried. The
verdict is the same as in any other order."""

from typing import Any

import pytest

from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.portfolio import Engines
from quorate.checker.deciding.stages import NEAR
from quorate.checker.deciding.strategies import FIND_OUT, REFUTE, decide
from quorate.system import Always, Proved, Refuted, System
from tests.corpus.toys import TOYS, Case, both_three, counter, equal, jumper, mutated, not_at


def hour() -> float:
    return 3600.0


def nobody(*_: Any) -> Any:
    raise AssertionError("this is not asked")


def test_a_short_run_is_found_without_a_prover_and_without_lemmas() -> None:
    engines = Engines(invariants=nobody, provers=(nobody,))
    found = decide(Checker(counter(), hour, engines), not_at(counter(), 3), 12, strategy=FIND_OUT)
    assert isinstance(found, Refuted)
    assert len(found.trace) == 3


def test_offered_lemmas_are_tried_before_a_search() -> None:
    system = mutated(equal())
    engines = Engines(searchers=(nobody,))
    assert isinstance(
        decide(Checker(system, hour, engines), both_three(system), 12, strategy=FIND_OUT), Proved
    )


def test_a_run_that_is_longer_is_found_all_the_same() -> None:
    system, steps = counter(7), NEAR + 1
    found = decide(Checker(system, hour), not_at(system, steps), 12, strategy=FIND_OUT)
    assert isinstance(found, Refuted)
    assert len(found.trace) == steps


@pytest.mark.slow
@pytest.mark.parametrize("case", TOYS, ids=lambda case: case.name)
def test_the_answer_is_that_of_any_other_claim(case: Case) -> None:
    asked = decide(Checker(case.system, hour), case.claim, 20, strategy=FIND_OUT)
    if case.shortest is None:
        assert not isinstance(asked, Refuted)
        assert type(asked) is type(decide(Checker(case.system, hour), case.claim, 20))
    else:
        assert isinstance(asked, Refuted)
        assert len(asked.trace) == case.shortest


@pytest.mark.parametrize(
    ("system", "claim", "path", "steps", "shortest"),
    [
        # A jump of 4 leads there at once.
        (jumper(), not_at(jumper(), 4, "at"), ("jump", "jump"), 1, True),
        (jumper(), not_at(jumper(), 4, "at"), ("jump",), 1, True),
        (counter(), not_at(counter(), 2), ("count", "count"), 2, True),
        # Of a long run nobody asks.
        (jumper(), not_at(jumper(), 4, "at"), ("jump",) * 3, 3, False),
    ],
)
def test_a_short_known_run_is_replaced_by_a_shorter_one(
    system: System, claim: Always, path: tuple[str, ...], steps: int, shortest: bool
) -> None:
    found = decide(Checker(system, hour), claim, 12, path, strategy=REFUTE)
    assert isinstance(found, Refuted)
    assert (len(found.trace), found.shortest) == (steps, shortest)
