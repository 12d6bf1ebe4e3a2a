"""The proof checker for any size accepts inductive invariants, and nothing else."""

from dataclasses import replace

import pytest

from quorate.errors import EvidenceError
from quorate.evidence.first_order import AnySizeChecker, questions
from quorate.system.first_order import terms as fo
from quorate.system.first_order.solver import Solver, Unsatisfiable
from quorate.system.first_order.terms import (
    FirstOrderSystem,
    Invariant,
    StepInvariant,
    Symbol,
    Transition,
)
from tests.evidence.elections import NODE, ONE, ZERO, election, every, size


def check(system, claim, lemmas=None, fixed=None):
    lemmas = system.lemmas if lemmas is None else lemmas
    return AnySizeChecker(system, fixed or {}).check(claim, lemmas, lambda: 60)


@pytest.mark.slow
@pytest.mark.parametrize("weights", [None, fo.Numbers(0, None), fo.Numbers(0, 3)])
def test_an_election_by_majority_has_one_leader(weights):
    proof = check(*election(weights=weights))
    assert any(hint.laws for hint in proof.hints)
    assert proof.start == {"Node": 1}


@pytest.mark.slow
@pytest.mark.parametrize("options", [{"or_half": True}, {"weights": fo.Numbers(-1, 1)}])
def test_half_of_the_votes_or_negative_weights_are_rejected(options):
    with pytest.raises(EvidenceError, match="the obligation"):
        check(*election(**options))


def test_half_of_the_votes_is_enough_with_exactly_three_nodes():
    assert check(*election(or_half=True), fixed={"Node": 3})
    with pytest.raises(EvidenceError, match=r"'the lemmas imply .*' fails for 4 Node"):
        check(*election(or_half=True), fixed={"Node": 4})


@pytest.mark.slow
@pytest.mark.parametrize("kept", [0, 1])
def test_a_missing_lemma_is_rejected(kept):
    system, claim = election()
    with pytest.raises(EvidenceError, match="fails for"):
        check(system, claim, [claim, system.lemmas[kept]])


@pytest.mark.slow
def test_a_lemma_that_holds_up_to_three_nodes_is_rejected():
    system, claim = election()
    few = Invariant("few", fo.less(size(system.variables[2]), fo.number(5)))
    small = Invariant("small", fo.less(size(lambda _: fo.TRUE), fo.number(4)))
    assert check(system, few)
    with pytest.raises(EvidenceError, match="small holds initially"):
        check(system, claim, [*system.lemmas, small])


def test_a_system_without_initial_states_proves_nothing():
    system, claim = election()
    with pytest.raises(EvidenceError, match="no initial state"):
        check(replace(system, initial=fo.less(size(lambda _: fo.TRUE), ONE)), claim)


def test_initial_states_may_need_several_members():
    system, claim = election()
    initial = fo.and_(system.initial, fo.less(fo.number(2), size(lambda _: fo.TRUE)))
    assert check(replace(system, initial=initial), claim).start["Node"] >= 3


def test_a_claim_about_steps_is_checked_for_each_action():
    system, _ = election()
    leader, count = system.variables[2], system.actions[1]
    stays = every(lambda a: fo.implies(leader(a), count.after(leader(a))))
    assert check(system, StepInvariant("stays", {"count": stays}), [])
    same = every(lambda a: fo.equal(leader(a), count.after(leader(a))))
    with pytest.raises(EvidenceError, match="count obeys"):
        check(system, StepInvariant("same", {"count": same}), [])


def test_a_lemma_may_not_read_a_parameter():
    system, claim = election()
    voter, candidate = system.actions[0].parameters
    with pytest.raises(EvidenceError, match="not a formula about the state"):
        check(system, claim, [Invariant("odd", fo.equal(voter(), candidate()))])


def test_a_member_that_not_every_size_has_cannot_be_named():
    system, _ = election()
    claim = Invariant("named", system.variables[2](fo.literal(1, NODE)))
    with pytest.raises(EvidenceError, match="names a member of Node"):
        check(system, claim)


def test_an_action_that_leaves_the_bounds_is_rejected():
    counter = Symbol("counter", (), fo.Numbers(0, 3))
    step = Transition("step", (), fo.TRUE, {counter: fo.add(counter(), ONE)})
    system = FirstOrderSystem("counter", (), (counter,), fo.equal(counter(), ZERO), (step,))
    with pytest.raises(EvidenceError, match="the bounds of counter"):
        check(system, Invariant("small", fo.less(counter(), fo.number(4))))


@pytest.mark.slow
def test_a_second_proof_solves_only_its_new_obligations(monkeypatch):
    system, claim = election()
    checker, solved, solve = AnySizeChecker(system), [], Solver.check
    first = checker.check(claim, system.lemmas, lambda: 60)
    monkeypatch.setattr(Solver, "check", lambda *given: solved.append(given) or solve(*given))
    assert checker.check(claim, system.lemmas, lambda: 60) == first
    assert not solved
    few = Invariant("few", fo.less(size(system.variables[2]), fo.number(5)))
    checker.check(few, system.lemmas, lambda: 60)
    assert len(solved) == 1


@pytest.mark.slow
@pytest.mark.parametrize("kept", [0, 1])
def test_an_earlier_proof_does_not_make_up_for_a_missing_lemma(kept):
    system, claim = election()
    checker = AnySizeChecker(system)
    checker.check(claim, [claim, *system.lemmas], lambda: 60)
    with pytest.raises(EvidenceError, match="fails for"):
        checker.check(claim, [claim, system.lemmas[kept]], lambda: 60)


@pytest.mark.slow
def test_hints_of_an_earlier_proof_fit_lemmas_in_another_order():
    system, claim = election()
    checker = AnySizeChecker(system)
    checker.check(claim, system.lemmas, lambda: 60)
    proof = checker.check(claim, system.lemmas[::-1], lambda: 60)
    _, *obligations = questions(system, {}, claim, proof)
    for obligation in obligations:
        assert isinstance(Solver(system.sorts).check(obligation.formulas, 60), Unsatisfiable)
