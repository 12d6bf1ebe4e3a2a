"""IC3 needs no lemmas, agrees with a search of all states, and its proofs recheck."""

from dataclasses import replace

import pytest
import z3

from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.strategies import REACH, decide
from quorate.engines import abc, ic3
from quorate.evidence.replay import replay_refutation
from quorate.system import (
    Action,
    Always,
    Bits,
    EachStep,
    HoldsTo,
    Proved,
    Single,
    Sometimes,
    System,
    Unknown,
    Variable,
)
from quorate.system.serialization import lemmas_data, lemmas_of
from tests.engines.lock_server import lock_server
from tests.engines.small_systems import (
    COUNT,
    STEP,
    assert_agrees_with_a_search_of_all_states,
    assert_proves_what_rests_on_a_guard,
    minute,
)
from tests.engines.test_hostile_systems import certified

WITH_ABC = pytest.mark.skipif(abc.program() is None, reason="ABC is not on the PATH")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("search", "systems"),
    [(ic3.search, 40), pytest.param(abc.search, 10, marks=WITH_ABC)],
)
def test_ic3_agrees_with_a_search_of_all_states(search, systems):
    assert_agrees_with_a_search_of_all_states(search, systems)


def test_a_claim_that_is_not_inductive_is_proved_and_its_certificate_rechecks():
    system, claim = lock_server(4)
    checker = Checker(system, minute)
    verdict = decide(checker, claim, 2)
    assert (type(verdict), verdict.engine) == (Proved, "ic3")
    certified(checker.stored, claim, verdict)


def test_claims_about_steps_and_covers_are_proved_too():
    system, claim = lock_server(3)
    checker = Checker(system, minute)
    step = EachStep("alone", {"to held": system.variable["held"].term == 0})
    assert isinstance(decide(checker, step, 2), Proved)
    assert isinstance(
        decide(checker, Sometimes("two", z3.Not(claim.formula)).never, 2, strategy=REACH), Proved
    )


@pytest.mark.slow
def test_symmetry_saves_effort():
    system, claim = lock_server(8)
    bits = [(name, n) for name in ("grant", "held", "release") for n in range(8)]
    rotate = {(name, n): (name, (n + 1) % 8) for name, n in bits}
    swap = {(name, n): (name, 1 - n) for name, n in bits if n < 2}
    symmetric = replace(system, symmetries=(rotate, swap))

    def calls(system):
        ticks = []
        assert isinstance(ic3.search(system, claim, 0, lambda: ticks.append(0) or 1), Proved)
        return len(ticks)

    assert 2 * calls(symmetric) < calls(system)


def counter_to_forty():
    wide = Variable("count", Bits(tuple("abcdefgh")))
    action = Action("count", STEP, (), {"count": wide.term + 1})
    return System("counter", (wide,), (wide.term == 0,), (action,)), Always("c", wide.term != 40)


def test_a_counterexample_beyond_the_depth_bound_is_found_and_shortest():
    system, claim = counter_to_forty()
    verdict = decide(Checker(system, minute), claim, 3)
    assert (len(verdict.trace), verdict.shortest) == (40, True)
    replay_refutation(system, verdict.trace, claim)


def test_ic3_without_enough_effort_says_how_far_it_got():
    verdict = ic3.search(*counter_to_forty(), 0, minute, effort=1_000)
    assert isinstance(verdict, HoldsTo)
    assert 0 < verdict.depth < 40


def crashes(nodes, budget):
    """Nodes crash and come back, and a counter limits how many are down."""
    names = tuple(f"node {number}" for number in range(nodes))
    up, who = Variable("up", Bits(names)), Variable("who", Single(names))
    down = COUNT.term
    crash = (up.term & who.term != 0, z3.ULT(down, budget))
    actions = (
        Action("crash", STEP, crash, {"up": up.term & ~who.term, "count": down + 1}, (who,)),
        Action(
            "start",
            STEP,
            (~up.term & who.term != 0,),
            {"up": up.term | who.term, "count": down - 1},
            (who,),
        ),
    )
    size = z3.Sum([z3.If(up.term & 1 << n != 0, 1, 0) for n in range(nodes)])
    system = System("crashes", (up, COUNT), (~up.term == 0, down == 0), actions)
    return system, Always("majority", 2 * size > nodes)


@pytest.mark.slow
def test_ic3_over_counts_proves_a_majority_in_few_clauses_and_its_certificate_rechecks():
    system, claim = crashes(11, 5)
    checker, verdict = Checker(system, minute), ic3.over_counts(system, claim, 0, minute)
    assert checker.confirm(claim, verdict) == verdict
    assert verdict.invariant[-1].formula.num_args() < 20
    stored = lemmas_of(lemmas_data(verdict.invariant), system)
    assert [lemma.in_unary for lemma in stored] == [True]
    certified(checker.stored, claim, verdict)


def test_ic3_over_counts_gives_up_on_a_false_claim():
    assert isinstance(ic3.over_counts(*crashes(7, 4), 0, minute), Unknown)


def test_a_proof_may_rely_on_a_guard_that_reads_what_its_invariant_does_not():
    assert_proves_what_rests_on_a_guard(ic3.search)
