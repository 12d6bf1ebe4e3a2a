"""k-induction and Spacer prove only what is true, also about integers, and their proofs recheck."""

import pytest
import z3

from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.portfolio import Engines, Unbounded
from quorate.checker.deciding.strategies import decide
from quorate.engines import integers, system_search
from quorate.system import Action, Always, Integer, Lemma, Proved, System, Unknown, Variable
from tests.engines.small_systems import (
    COUNT,
    STEP,
    assert_agrees_with_a_search_of_all_states,
    assert_proves_what_rests_on_a_guard,
    generated,
    minute,
)
from tests.engines.test_hostile_systems import certified
from tests.sweeping import TIMES

X, Y, BY = (Variable(name, Integer()) for name in ("x", "y", "by"))
x, y, by = X.term, Y.term, BY.term


def of_integers(*updates, guard=()):
    actions = (Action(f"step {n}", STEP, guard, new, (BY,)) for n, new in enumerate(updates))
    return System("integers", (X, Y, COUNT), (x == 0, y == 0, COUNT.term == 0), tuple(actions))


def test_a_two_inductive_claim_about_integers_is_proved_and_its_certificate_rechecks():
    system = of_integers({"x": y, "y": x + by}, guard=(by > 0,))
    checker, claim = Checker(system, minute), Always("natural", x >= 0)
    verdict = decide(checker, claim, 2)
    assert (type(verdict), verdict.engine) == (Proved, "k-induction")
    certified(checker.stored, claim, verdict)


@pytest.mark.slow
def test_spacer_proves_a_claim_that_is_k_inductive_for_no_k():
    system = of_integers({"x": x + y, "y": y + z3.BV2Int(COUNT.term), "count": COUNT.term + 1})
    checker, claim = Checker(system, minute), Always("natural", x >= 0)
    assert isinstance(integers.k_induction(system, claim, 0, minute, most_terms=200), Unknown)
    verdict = decide(checker, claim, 2)
    assert (type(verdict), verdict.engine) == (Proved, "spacer")
    certified(checker.stored, claim, verdict)


@pytest.mark.slow
def test_guessed_lemmas_are_used_if_they_hold_and_dropped_otherwise():
    system, claim = of_integers({"x": x + y, "y": y + 1}), Always("natural", x >= 0)
    guesses = (Lemma("right", y >= 0), Lemma("wrong", y <= 5))
    unbounded = Unbounded(guessers=(lambda *_: guesses,), parallel=lambda _: {})
    verdict = decide(Checker(system, minute, Engines(unbounded=unbounded)), claim, 2)
    assert [lemma.name for lemma in verdict.invariant] == ["right", "found by k-induction"]


@pytest.mark.slow
def test_k_induction_proves_only_what_is_true():
    proofs = 0
    for seed in range(10 * TIMES):
        system, claim = generated(seed)
        verdict = integers.k_induction(system, claim, 0, minute, most_terms=300)
        if isinstance(verdict, Proved):
            assert isinstance(system_search.search(system, claim, 2_000, minute), Proved)
            assert Checker(system, minute).confirm(claim, verdict) == verdict
            proofs += 1
    assert proofs


@pytest.mark.slow
def test_spacer_agrees_with_a_search_of_all_states():
    assert_agrees_with_a_search_of_all_states(integers.spacer, 4)


def test_a_proof_may_rely_on_a_guard_that_reads_what_its_invariant_does_not():
    assert_proves_what_rests_on_a_guard(integers.spacer)
