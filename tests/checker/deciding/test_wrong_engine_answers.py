"""A wrong answer of an engine is noticed: it becomes Unknown, and names the engine."""

from dataclasses import dataclass, replace
from typing import Any

import pytest
import z3

from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.portfolio import Engines
from quorate.checker.deciding.strategies import PROVE, REACH, REFUTE, decide
from quorate.engines import bmc
from quorate.families.windows import groups
from quorate.families.windows.config import Group, Resource
from quorate.families.windows.groups.claims.progress_properties import completes
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.membership import Membership, Mutant
from quorate.families.windows.membership.claims.covers import (
    a_minority_is_up,
    healed_and_nothing_runs,
    two_sides_are_up,
)
from quorate.families.windows.membership.claims.properties import (
    planned_stop_keeps_quorum,
    recovers,
)
from quorate.system import (
    Always,
    EachStep,
    HoldsTo,
    Lemma,
    Proved,
    Refuted,
    Sometimes,
    Step,
    Trace,
    Unknown,
)
from tests.corpus.cases import DISK, OUTDATED, SPLIT, cluster, membership, run

LIAR = "liar"


def hour() -> float:
    return 3600.0


def proves(*invariant: Lemma):
    return lambda *_: Proved(tuple(invariant), LIAR)


def gives_up(*_):
    return Unknown("too tired", LIAR)


def finds(trace: Trace):
    return lambda *_: Refuted(trace, LIAR, shortest=True)


@dataclass
class AskedOf(Checker):
    """An inquiry that remembers its model, which claims are made from."""

    model: Any = None


def asked(model, *, prove=None, search=None, seconds=hour) -> AskedOf:
    return AskedOf(model.system, seconds, engines(prove=prove, search=search), model=model)


def engines(*, prove=None, search=None) -> Engines:
    """The usual provers and searchers, except for those that are given."""
    usual = Engines()
    return Engines(
        provers=(prove,) if prove is not None else usual.provers,
        searchers=(search,) if search is not None else usual.searchers,
        liveness_searchers=() if search is not None else usual.liveness_searchers,
        unbounded=None,
    )


def found_out(verdict) -> str:
    assert isinstance(verdict, Unknown)
    assert verdict.engine in (LIAR, f"{LIAR} of lassos")
    assert f"the result from {verdict.engine} failed independent validation" in verdict.reason
    return verdict.reason


SOUND = membership(cluster(2), run())
HALF = membership(cluster(2), run(), Mutant.HALF_IS_ENOUGH)
"""Two nodes without a witness, where half of the votes is enough: one step leads to a split
brain."""


def test_a_proof_of_nothing_is_refused():
    checker = asked(HALF, prove=proves())
    assert "implication" in found_out(decide(checker, SPLIT(checker.model), 2))


def test_a_proof_by_the_property_alone_is_refused_where_a_step_breaks_it():
    checker = asked(HALF)
    claim = SPLIT(checker.model)
    checker.engines = engines(prove=proves(Lemma("itself", claim.formula)))
    assert "consecution" in found_out(decide(checker, claim, 2))


def test_a_proof_by_an_invariant_that_no_start_satisfies_is_refused():
    checker = asked(HALF, prove=proves(Lemma("false", z3.BoolVal(False))))
    assert "initiation" in found_out(decide(checker, SPLIT(checker.model), 2))


@pytest.mark.slow
def test_a_proof_with_the_lemmas_of_the_real_rules_is_refused_for_broken_ones():
    right = asked(SOUND)
    claim = SPLIT(right.model)
    proof = decide(right, claim, 2)
    assert isinstance(proof, Proved)
    wrong = asked(HALF, prove=proves(*proof.invariant))
    assert "consecution" in found_out(decide(wrong, claim, 2))


def test_a_proof_by_a_lemma_about_an_input_is_refused(golden):
    """A step would keep it with one choice, while the proof needs it for another."""
    checker = asked(HALF)
    (chosen,) = checker.system.action["crash"].inputs
    about = Lemma("about an input", z3.Or(chosen.term == 0, chosen.term != 0))
    checker.engines = engines(prove=proves(about))
    golden(found_out(decide(checker, SPLIT(checker.model), 2)))


def mutual(model: Membership) -> Always:
    """Connections are mutual, which is true, but not one of the model's lemmas."""
    a, b = model.state.reach
    return Always("mutual", z3.Extract(1, 1, a) == z3.Extract(0, 0, b))


def test_a_proof_is_refused_also_of_a_claim_that_is_true():
    """The claim holds, but this does not prove it."""
    checker = asked(SOUND, prove=proves())
    assert "implication" in found_out(decide(checker, mutual(SOUND), 2))


def test_a_valid_proof_is_accepted_whoever_found_it():
    checker = asked(SOUND)
    claim = mutual(SOUND)
    checker.engines = engines(prove=proves(Lemma("mutual", claim.formula)))
    assert isinstance(decide(checker, claim, 2), Proved)


def lasso(trace: Trace):
    """An engine that claims that the run repeats from its loop start."""
    place = len(trace) if trace.loop_start is None else trace.loop_start
    mark = Step("!loop begins", {}, list(trace.states)[place])
    return finds(Trace(trace.initial, (*trace.steps[:place], mark, *trace.steps[place:])))


def honest_trace(model, make_property) -> Trace:
    found = bmc.find_shortest(model.system, make_property(model), 4, hour)
    assert isinstance(found, Refuted)
    return found.trace


def test_a_valid_run_is_accepted_whoever_found_it():
    trace = honest_trace(HALF, SPLIT)
    checker = asked(HALF, prove=gives_up, search=finds(trace))
    assert isinstance(decide(checker, SPLIT(checker.model), 2), Refuted)


def test_a_run_of_the_broken_rules_is_refused_under_the_real_ones(golden):
    trace = honest_trace(HALF, SPLIT)
    checker = asked(SOUND, search=finds(trace))
    reason = found_out(decide(checker, SPLIT(checker.model), 2, strategy=REFUTE))
    golden(reason)


@pytest.mark.slow
def test_a_run_that_ends_well_is_refused(golden):
    trace = honest_trace(HALF, SPLIT)
    checker = asked(HALF, prove=gives_up, search=finds(Trace(trace.initial)))
    reason = found_out(decide(checker, SPLIT(checker.model), 2))
    golden(reason)


@pytest.mark.slow
@pytest.mark.parametrize("strategy", [PROVE, REFUTE], ids=["prove", "refute"])
def test_a_choice_that_is_not_possible_is_refused_whatever_was_expected(strategy):
    """The choice cuts off nobody."""
    trace = honest_trace(HALF, SPLIT)
    last = trace.steps[-1]
    nothing = replace(last, inputs=dict.fromkeys(last.inputs, 0))
    forged = replace(trace, steps=(*trace.steps[:-1], nothing))
    checker = asked(HALF, prove=gives_up, search=finds(forged))
    assert "is not possible" in found_out(decide(checker, SPLIT(checker.model), 2, (), strategy))


def test_states_that_an_engine_gives_are_computed_again():
    """Only the initial state and the choices of a run are taken from the engine."""
    trace = honest_trace(HALF, SPLIT)
    last = replace(trace.steps[-1], state={**trace.final, "current": 0})
    checker = asked(HALF, search=finds(replace(trace, steps=(*trace.steps[:-1], last))))
    verdict = decide(checker, SPLIT(checker.model), 2, strategy=REFUTE)
    assert isinstance(verdict, Refuted)
    assert verdict.trace.final == trace.final


def test_a_cover_reached_by_a_forged_run_is_not_reached():
    checker = asked(SOUND, search=finds(Trace({})))
    found_out(decide(checker, two_sides_are_up(checker.model).never, 2, strategy=REACH))


@pytest.mark.slow
def test_a_cover_is_reached_along_the_path_that_is_offered_and_searched_for_otherwise():
    checker = asked(membership(cluster(3), run()), search=lambda *_: HoldsTo(2, LIAR))
    cover = two_sides_are_up(checker.model)
    assert isinstance(decide(checker, cover.never, 2, ("partition",), strategy=REACH), Refuted)
    for path in ((), ("commit",), ("no such action",)):
        assert decide(checker, cover.never, 2, path, strategy=REACH) == HoldsTo(2, LIAR)


@pytest.mark.slow
def test_a_claim_is_refuted_along_the_path_that_is_offered_and_searched_for_otherwise():
    checker = asked(HALF, prove=gives_up, search=lambda *_: HoldsTo(2, LIAR))
    assert isinstance(
        decide(checker, SPLIT(checker.model), 2, ("partition",), strategy=REFUTE), Refuted
    )
    for path in ((), ("crash",), ("no such action",)):
        assert decide(checker, SPLIT(checker.model), 2, path, strategy=REFUTE) == HoldsTo(2, LIAR)


@pytest.mark.slow
def test_a_cover_that_cannot_be_reached_is_not_reached():
    checker = asked(SOUND)
    never = Sometimes("never", z3.BoolVal(False))
    assert isinstance(decide(checker, never.never, 2, ("partition",), strategy=REACH), Proved)


def test_an_engine_that_gives_up_is_quoted_with_the_other():
    checker = asked(SOUND, prove=gives_up, search=lambda *_: Unknown("no time", "other"))
    verdict = decide(checker, mutual(SOUND), 2)
    assert verdict == Unknown("too tired; no time", "other")


def test_an_engine_that_is_not_asked_cannot_lie():
    """If a refutation is expected, the search comes first, and no proof is needed."""
    checker = asked(HALF, prove=proves())
    assert isinstance(decide(checker, SPLIT(checker.model), 2, strategy=REFUTE), Refuted)


def test_a_search_without_a_result_falls_back_to_the_prover():
    checker = asked(SOUND, search=lambda *_: HoldsTo(2, LIAR))
    assert isinstance(decide(checker, SPLIT(checker.model), 2, strategy=REFUTE), Proved)


def test_the_lemmas_of_the_model_are_checked_before_a_proof_by_them_is_accepted():
    """The known invariants of the system came from an engine too."""
    checker = asked(SOUND)
    checker._known = (Lemma("false", z3.BoolVal(False)),)
    verdict = decide(checker, mutual(SOUND), 2)
    assert isinstance(verdict, Unknown)
    assert "initiation" in verdict.reason


def test_false_lemmas_are_not_given_to_a_search():
    """If a search assumed that only one partition runs, it would find no two. So its assumptions
    are checked first."""
    checker = asked(HALF, prove=gives_up)
    claim = SPLIT(checker.model)
    lie = (Lemma("one island runs", claim.formula),)
    checker.engines = replace(checker.engines, invariants=lambda *_: lie)
    assert isinstance(decide(checker, claim, 2), Refuted)
    assert checker.known == ()


def test_a_checker_without_time_says_unknown():
    checker = asked(membership(cluster(3), run()), seconds=lambda: 0.0)
    assert isinstance(decide(checker, SPLIT(checker.model), 2), Unknown)


def test_time_that_ran_out_in_one_query_does_not_spoil_the_next():
    seconds = [0.0]
    checker = asked(membership(cluster(3), run()), seconds=lambda: seconds[0])
    claim = OUTDATED(checker.model)
    assert isinstance(decide(checker, claim, 1), Unknown)
    seconds[0] = 3600.0
    assert isinstance(decide(checker, claim, 1), Proved)
    assert a_minority_is_up(checker.model)


@pytest.mark.slow
def test_a_loop_that_ignores_what_is_possible_is_refused(golden):
    """Three nodes that could form the cluster are said to do nothing for ever."""
    checker = asked(membership(cluster(3), run()))
    cover = decide(
        checker,
        healed_and_nothing_runs(checker.model).never,
        2,
        ("power failure", "restart"),
        strategy=REACH,
    )
    assert isinstance(cover, Refuted)
    idle = replace(cover.trace, loop_start=len(cover.trace))
    checker.engines = engines(search=lasso(idle))
    claim = recovers(checker.model)
    golden(found_out(decide(checker, claim, 4, strategy=REFUTE)))
    assert isinstance(decide(checker, claim, 4), Proved)
    unproved = replace(claim, waiting=z3.BoolVal(False))
    golden(found_out(decide(checker, unproved, 4)))


@pytest.mark.slow
def test_a_run_that_ends_is_no_loop():
    checker = asked(membership(cluster(3), run(), Mutant.DOES_NOT_LISTEN))
    claim = recovers(checker.model)
    honest = decide(checker, claim, 4)
    assert isinstance(honest, Refuted)
    cut = replace(honest.trace, steps=honest.trace.steps[:1], loop_start=0)
    checker.engines = engines(search=lasso(cut))
    assert "the loop" in found_out(decide(checker, claim, 4))
    checker.engines = engines(search=lasso(honest.trace))
    assert isinstance(decide(checker, claim, 4), Refuted)


def test_a_run_whose_last_step_keeps_the_claim_refutes_nothing(golden):
    """Two nodes, one of which could be stopped. The cluster refuses that step, so the engine offers
    a crash."""
    checker = asked(membership(cluster(2), run()))
    crash = decide(checker, a_minority_is_up(checker.model).never, 1, ("crash",), strategy=REACH)
    assert isinstance(crash, Refuted)
    checker.engines = engines(search=finds(crash.trace))
    claim = planned_stop_keeps_quorum(checker.model)
    golden(found_out(decide(checker, claim, 4, strategy=REFUTE)))
    assert isinstance(decide(checker, claim, 4), Proved)


def test_a_claim_about_steps_is_proved_of_the_real_steps_only(golden):
    checker = asked(membership(cluster(2), run(), Mutant.STOPS_WITHOUT_ASKING), search=gives_up)
    verdict = decide(checker, planned_stop_keeps_quorum(checker.model), 4)
    assert isinstance(verdict, Unknown)
    golden(verdict.reason)


@pytest.mark.parametrize(
    ("formulas", "reason"),
    [
        ({}, "names no action"),
        ({"flood": z3.BoolVal(True)}, "an action that the system does not have: flood"),
        ({"crash": z3.Bool("rain")}, "reads an undefined name: rain"),
        ({"crash": z3.Bool("rain'")}, "reads an undefined name: rain'"),
    ],
)
def test_a_claim_about_steps_that_are_not_there_is_not_proved(formulas, reason):
    verdict = decide(asked(membership(cluster(2), run())), EachStep("strange", formulas), 4)
    assert isinstance(verdict, Unknown)
    assert reason in verdict.reason


@pytest.mark.slow
def test_a_ranking_that_does_not_shrink_proves_nothing():
    """A group with one resource, which comes back in several steps."""
    group = Group("G", (Resource("R"),))
    of = replace(cluster(2, DISK), groups=(group,))
    checker = asked(Groups(of, groups.Assumptions(("G",))))
    honest = completes(checker.model, "G")
    assert isinstance(decide(checker, honest, 3), Proved)
    assert isinstance(decide(checker, replace(honest, ranking=honest.ranking[:2]), 3), HoldsTo)
