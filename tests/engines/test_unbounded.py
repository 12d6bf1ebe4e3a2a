"""The engines that need no lemmas agree with a search of all states, and their proofs recheck."""

import random
from dataclasses import replace

import pytest
import z3

from quorate.checker.deciding.decide import Checker
from quorate.checker.deciding.portfolio import Engines, Unbounded
from quorate.engines import abc, ic3, integers, system_search
from quorate.evidence.replay import replay_refutation
from quorate.system import (
    Action,
    ActionKind,
    Always,
    Bits,
    Boolean,
    EachStep,
    Enumeration,
    HoldsTo,
    Integer,
    Lemma,
    Proved,
    Refuted,
    Single,
    Sometimes,
    System,
    Unknown,
    Variable,
)
from quorate.system.serialization import lemmas_data, lemmas_of
from tests.engines.lock_server import lock_server
from tests.engines.test_hostile_systems import certified
from tests.sweeping import TIMES

STEP = ActionKind.CLUSTER
NAMES = ("a", "b", "c")
HELD, ASKED = Variable("held", Bits(NAMES)), Variable("asked", Bits(NAMES))
FREE, WHO = Variable("free", Boolean()), Variable("who", Single(NAMES))
COUNT = Variable("count", Enumeration(tuple("01234567")))


def minute():
    return 60.0


def generated(seed):
    """A system of ten bits, and the claim that it never has certain values."""
    rng = random.Random(seed)
    held, asked, free, who, count = (v.term for v in (HELD, ASKED, FREE, WHO, COUNT))
    size = z3.Sum([z3.If(held & 1 << n != 0, 1, 0) for n in range(3)])
    tests = [free, z3.Not(free), held & who == 0, asked & who != 0, 2 * size > 3, asked == held]
    tests += [z3.BV2Int(count) < size + 3, count == rng.randrange(4)]
    values = {
        "held": [held | who, held & ~who, asked],
        "asked": [asked | who, asked & ~held, who],
        "free": [z3.Not(free), held == 0],
        "count": [count + 1, count + 1, count - 2],
    }
    actions = tuple(
        Action(
            f"step {number}",
            STEP,
            tuple(rng.sample(tests, rng.randrange(1, 3))),
            {name: rng.choice(values[name]) for name in rng.sample(sorted(values), 2)},
            (WHO,),
        )
        for number in range(4)
    )
    initial = (held == 0, count == 0, *rng.choice([(free, asked == 0), (z3.ULT(asked, 3),)]))
    # Most of these are no symmetries, which must not matter.
    swap = {(name, n): (name, 1 - n) for name in ("held", "asked", "count") for n in (0, 1)}
    system = System("generated", (HELD, ASKED, FREE, COUNT), initial, actions, symmetries=(swap,))
    return system, Always("claim", z3.Or(count != rng.randrange(8), held != rng.randrange(8)))


WITH_ABC = pytest.mark.skipif(abc.program() is None, reason="ABC is not on the PATH")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("search", "systems"),
    [(ic3.search, 40), pytest.param(abc.search, 10, marks=WITH_ABC), (integers.spacer, 4)],
)
@pytest.mark.sampled
def test_engines_agree_with_a_search_of_all_states(search, systems):
    kinds = set()
    for seed in range(systems * TIMES):
        system, claim = generated(seed)
        expected = system_search.search(system, claim, 2_000, minute)
        verdict = search(system, claim, 0, minute)
        assert type(verdict) is type(expected), seed
        assert Checker(system, minute).confirm(claim, verdict) == verdict, seed
        if isinstance(verdict, Refuted) and search is not abc.search:
            assert (len(verdict.trace), verdict.shortest) == (len(expected.trace), True), seed
        kinds.add(type(verdict))
    assert kinds == {Proved, Refuted}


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


def test_a_claim_that_is_not_inductive_is_proved_and_its_certificate_rechecks():
    system, claim = lock_server(4)
    checker = Checker(system, minute)
    verdict = checker.decide(claim, 2)
    assert (type(verdict), verdict.engine) == (Proved, "ic3")
    certified(checker.stored, claim, verdict)


def test_claims_about_steps_and_covers_are_proved_too():
    system, claim = lock_server(3)
    checker = Checker(system, minute)
    step = EachStep("alone", {"to held": system.variable["held"].term == 0})
    assert isinstance(checker.decide(step, 2), Proved)
    assert isinstance(checker.reach(Sometimes("two", z3.Not(claim.formula)), (), 2), Proved)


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
    verdict = Checker(system, minute).decide(claim, 3)
    assert (len(verdict.trace), verdict.shortest) == (40, True)
    replay_refutation(system, verdict.trace, claim)


def test_ic3_without_enough_effort_says_how_far_it_got():
    verdict = ic3.search(*counter_to_forty(), 0, minute, effort=1_000)
    assert isinstance(verdict, HoldsTo)
    assert 0 < verdict.depth < 40


X, Y, BY = (Variable(name, Integer()) for name in ("x", "y", "by"))
x, y, by = X.term, Y.term, BY.term


def of_integers(*updates, guard=()):
    actions = (Action(f"step {n}", STEP, guard, new, (BY,)) for n, new in enumerate(updates))
    return System("integers", (X, Y, COUNT), (x == 0, y == 0, COUNT.term == 0), tuple(actions))


def test_a_two_inductive_claim_about_integers_is_proved_and_its_certificate_rechecks():
    system = of_integers({"x": y, "y": x + by}, guard=(by > 0,))
    checker, claim = Checker(system, minute), Always("natural", x >= 0)
    verdict = checker.decide(claim, 2)
    assert (type(verdict), verdict.engine) == (Proved, "k-induction")
    certified(checker.stored, claim, verdict)


@pytest.mark.slow
def test_spacer_proves_a_claim_that_is_k_inductive_for_no_k():
    system = of_integers({"x": x + y, "y": y + z3.BV2Int(COUNT.term), "count": COUNT.term + 1})
    checker, claim = Checker(system, minute), Always("natural", x >= 0)
    assert isinstance(integers.k_induction(system, claim, 0, minute, most_terms=200), Unknown)
    verdict = checker.decide(claim, 2)
    assert (type(verdict), verdict.engine) == (Proved, "spacer")
    certified(checker.stored, claim, verdict)


@pytest.mark.slow
def test_guessed_lemmas_are_used_if_they_hold_and_dropped_otherwise():
    system, claim = of_integers({"x": x + y, "y": y + 1}), Always("natural", x >= 0)
    guesses = (Lemma("right", y >= 0), Lemma("wrong", y <= 5))
    unbounded = Unbounded(guessers=(lambda *_: guesses,), parallel=lambda _: {})
    verdict = Checker(system, minute, Engines(unbounded=unbounded)).decide(claim, 2)
    assert [lemma.name for lemma in verdict.invariant] == ["right", "found by k-induction"]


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


@pytest.mark.parametrize("search", [ic3.search, integers.spacer])
def test_a_proof_may_rely_on_a_guard_that_reads_what_its_invariant_does_not(search):
    guard = z3.And(FREE.term, ASKED.term != 0)
    action = Action("hold", STEP, (guard,), {"held": ~HELD.term})
    system = System("guarded", (FREE, ASKED, HELD), (z3.Not(FREE.term), HELD.term == 0), (action,))
    claim = Always("never held", HELD.term == 0)
    verdict = search(system, claim, 0, minute)
    assert isinstance(verdict, Proved)
    assert Checker(system, minute).confirm(claim, verdict) == verdict
