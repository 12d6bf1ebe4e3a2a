"""The proof checker may decide in bits, but its answers are true of whole numbers."""

import random
from contextlib import suppress
from dataclasses import replace
from itertools import combinations

import pytest
import z3

from quorate.errors import EvidenceError, UnsupportedTermError
from quorate.evidence import goals, tactics
from quorate.evidence.abstractions import BitEncoder
from quorate.evidence.certificates.systems import Obligations
from quorate.evidence.goals import Goal
from quorate.evidence.invariants import claim_obligations
from quorate.evidence.obligation import Discharged, Obligation, Role
from quorate.evidence.proof_checker import ProofChecker
from quorate.families.windows.config import QUORUM_RULES
from quorate.families.windows.groups.bits import in_marks
from quorate.families.windows.membership import Membership
from quorate.system import Bits, Definition, Integer, Single, Variable
from tests.corpus.cases import ONLY, SHARE, SPLIT, cluster, run

SET = Variable("set", Bits(("a", "b", "c")))
SIZE = Definition(
    "size",
    SET,
    Integer(),
    z3.Sum([z3.If(z3.Extract(i, i, SET.term) == 1, z3.IntVal(1), z3.IntVal(0)) for i in range(3)]),
)
VALUE = Definition("value", SET, Integer(), z3.If(SET.term == 7, z3.IntVal(7), z3.IntVal(0)))
X, Y = z3.BitVecs("x y", 3)
WHOLE = z3.Int("n")


def hour() -> float:
    return 3600.0


def contradicts(asked: ProofChecker, obligation: Obligation) -> bool:
    """Which is seen in bits."""
    goal = Goal(obligation, asked._encoder, Discharged())
    asked._tactics._try_in_bits(goal, hour)
    return goal.answer == "unsat"


def accepts(*formulas) -> bool:
    try:
        ProofChecker((SIZE, VALUE)).check([Obligation(Role.IMPLICATION, "asked", formulas)], hour)
    except EvidenceError:
        return False
    return True


POSSIBLE = {
    "a sum that is wider than its parts": [VALUE(X) + VALUE(Y) >= 8],
    "a sum of many": [z3.Sum([VALUE(X)] * 9) > 62],
    "a product": [VALUE(X) * VALUE(Y) == 49],
    "a multiple": [8 * VALUE(X) >= 50],
    "a literal beyond": [VALUE(X) < 1000],
    "a choice": [z3.If(X == 7, VALUE(X), z3.IntVal(0)) + 1 == 8],
    "different numbers of different sets": [X != Y, VALUE(X) != VALUE(Y)],
    "the same number of different sets": [X != Y, VALUE(X) == VALUE(Y)],
    "the same number of the same set": [X == Y, VALUE(X) == VALUE(Y)],
    "different numbers of the same set": [X == Y, SIZE(X) != VALUE(Y)],
    "less than nothing": [VALUE(X) - VALUE(Y) < 0],
    "a negative literal": [VALUE(X) > -1, VALUE(X) + -1 < 0],
    "a number without bounds": [WHOLE - VALUE(X) > 0, WHOLE + VALUE(Y) < 100],
    "numbers of bits": [z3.BV2Int(X) + VALUE(X) == 14],
    "three that differ": [z3.Distinct(VALUE(X), VALUE(Y), z3.IntVal(3))],
    "a remainder": [VALUE(X) % 2 == 1, VALUE(X) / 2 == 3],
    "a function of numbers": [z3.Function("h", z3.IntSort(), z3.BoolSort())(VALUE(X))],
    "constants that look like numbers of the translation": [
        *(z3.BitVec(name, 3) == 0 for k in range(50) for name in (f"k!{k}", f"value!{k}", f"{k}")),
        VALUE(X) == 7,
    ],
}
"""Formulas that are satisfiable with the defined values. Arithmetic with only as many bits as the
parts have would deny some of them."""


@pytest.mark.slow
@pytest.mark.parametrize("formulas", POSSIBLE.values(), ids=POSSIBLE)
def test_a_satisfiable_obligation_is_not_discharged(formulas):
    assert not accepts(*formulas)


IMPOSSIBLE = {
    "sets": [X & ~Y == 0, X & Y == 0, X != 0],
    "numbers of the same set": [X == Y, VALUE(X) < VALUE(Y)],
    "numbers of the same set that is chosen": [SIZE(z3.If(X == Y, X, Y)) != SIZE(Y)],
    "arithmetic": [VALUE(X) + VALUE(Y) > 9, VALUE(X) < 5, VALUE(Y) < 5],
    "negative numbers": [VALUE(X) - 1 < 0, VALUE(X) > 1],
    "a number without bounds": [WHOLE > 3, WHOLE < 4],
    "three that differ": [z3.Distinct(VALUE(X), VALUE(Y), VALUE(X & Y)), X == Y],
}


@pytest.mark.parametrize("formulas", IMPOSSIBLE.values(), ids=IMPOSSIBLE)
def test_an_unsatisfiable_obligation_is_discharged(formulas):
    assert accepts(*formulas)


SEEN_IN_BITS = {
    "sets": IMPOSSIBLE["sets"],
    "numbers of the same set": IMPOSSIBLE["numbers of the same set"],
    "of the last two of several": [VALUE(X & Y) > 0, VALUE(X) < VALUE(Y), X == Y],
    "of the first two of several": [VALUE(X) < VALUE(Y), X == Y, SIZE(X) > 0, VALUE(X & Y) > 0],
    "of the first and the last": [VALUE(X) > 0, VALUE(X & Y) > 0, VALUE(Y) == 0, X == Y],
    "within one formula": [z3.And(VALUE(X) < VALUE(Y), X == Y)],
}


@pytest.mark.parametrize("formulas", SEEN_IN_BITS.values(), ids=SEEN_IN_BITS)
def test_numbers_of_the_same_set_are_seen_to_be_the_same_in_bits(formulas):
    asked = Obligation(Role.IMPLICATION, "asked", tuple(formulas))
    assert contradicts(ProofChecker((SIZE, VALUE)), asked)
    assert not contradicts(ProofChecker((SIZE, VALUE)), replace(asked, written_out=True))


@pytest.mark.parametrize("written_out", [False, True])
def test_a_contradiction_fails_an_obligation_that_must_be_satisfiable(written_out):
    """Bits would show it at once."""
    for formulas, met in (((X == Y,), True), ((X == Y, X != Y), False)):
        start = Obligation(Role.START, "it can be", formulas, (), written_out, satisfiable=True)
        assert not contradicts(ProofChecker(()), start)
        if met:
            ProofChecker(()).check([start], hour)
        else:
            with pytest.raises(EvidenceError, match="'it can be' was unsat, not sat"):
                ProofChecker(()).check([start], hour)


def test_no_more_is_assumed_of_a_number_than_that_it_fits():
    """A size of at most 3 fits in two bits. Nothing says that it is at most 2."""
    assert accepts(SIZE(X) > 3)
    assert not accepts(SIZE(X) > 2)
    assert not accepts(SIZE(X) < SIZE(X & Y))


def test_only_a_contradiction_in_bits_counts(monkeypatch):
    """A translation that makes everything possible, or takes too long, changes no answer."""
    monkeypatch.setattr(tactics.Tactics, "_try_in_bits", lambda *_: None)
    for formulas in POSSIBLE.values():
        assert not accepts(*formulas)
    assert not accepts(SIZE(X) > 3)
    for formulas in IMPOSSIBLE.values():
        assert accepts(*formulas)


def pigeons(number: int) -> Obligation:
    """`number` pigeons, each in its own hole, with seven holes. This takes a solver many
    conflicts."""
    holes = [z3.BitVec(f"hole of {place}", 3) for place in range(number)]
    apart = (one != other for one, other in combinations(holes, 2))
    formulas = (*(hole != 7 for hole in holes), *apart)
    return Obligation(Role.IMPLICATION, "each has a hole", formulas)


@pytest.mark.slow
def test_what_is_not_settled_soon_is_seen_in_bits_all_the_same(monkeypatch):
    monkeypatch.setattr(tactics, "_EASY", 0)
    assert contradicts(ProofChecker(()), pigeons(8))
    assert not contradicts(ProofChecker(()), pigeons(7))
    for formulas in POSSIBLE.values():
        assert not accepts(*formulas)
    for formulas in IMPOSSIBLE.values():
        assert accepts(*formulas)


THINGS = 2 * tactics._FEW * tactics._MOST_PARTS + 1


@pytest.mark.slow
@pytest.mark.parametrize("broken", [None, 0, tactics._FEW - 1, tactics._FEW, THINGS - 1])
def test_one_of_many_things_breaks_a_rule_wherever_it_stands(broken):
    """With this many things, the rule is asked in parts."""
    things = [z3.BitVecs(f"has{place} may{place}", 3) for place in range(THINGS)]
    kept = (has & ~may == 0 for place, (has, may) in enumerate(things) if place != broken)
    rule = z3.And(*(has & may == has for has, may in things))
    asked = Obligation(Role.IMPLICATION, "all keep it", (*kept, z3.Not(rule)))
    assert contradicts(ProofChecker(()), asked) == (broken is None)


LARGE = Variable("large", Bits(tuple(f"member {place}" for place in range(tactics._MANY))))
COUNT = Definition("count", LARGE, Integer(), z3.Sum([z3.IntVal(1), z3.If(LARGE.term == 0, 0, 4)]))
U, V, W = (z3.BitVec(name, tactics._MANY) for name in "uvw")
OF_LARGE_SETS = {
    "one number of one set": ([U == V, COUNT(U) < COUNT(V)], False),
    "of the last two of several": ([COUNT(U & V) > 0, COUNT(U) < COUNT(V), U == V], False),
    "sets that are the same in the end": (
        [U & ~V == 0, V & ~W == 0, W & ~U == 0, z3.Or(COUNT(U) < COUNT(V), COUNT(W) < COUNT(U))],
        False,
    ),
    "different numbers": ([COUNT(U) < COUNT(V), V & ~U == 0, U & (U - 1) == 0], True),
    "the same number": ([U != V, COUNT(U) == COUNT(V)], True),
}


@pytest.mark.parametrize(("formulas", "possible"), OF_LARGE_SETS.values(), ids=OF_LARGE_SETS)
def test_a_contradiction_about_large_sets_is_seen_with_small_sets(formulas, possible, monkeypatch):
    asked = Obligation(Role.IMPLICATION, "asked", tuple(formulas))
    assert contradicts(ProofChecker((COUNT,)), asked) is not possible
    if not possible:
        monkeypatch.setattr(BitEncoder, "congruence", None)
        assert contradicts(ProofChecker((COUNT,)), asked)


def test_what_is_possible_in_one_case_is_not_denied():
    """Eight pigeons need an eighth hole, which exists only if it is open."""
    asked, is_open = pigeons(8), z3.Bool("open")
    first, *others = asked.formulas
    chosen = z3.If(is_open, z3.BoolVal(True), first)
    for said, denied in (((), False), ((is_open,), False), ((z3.Not(is_open),), True)):
        formulas = (chosen, *others, *said)
        obligation = replace(asked, formulas=formulas)
        assert contradicts(ProofChecker(()), obligation) == denied


def test_what_is_not_settled_in_time_is_not_seen_in_bits(monkeypatch):
    monkeypatch.setattr(goals, "_ask", lambda *_: "unknown")
    assert not contradicts(ProofChecker(()), pigeons(8))


def test_what_has_no_number_is_not_asked_again(monkeypatch):
    """A model of it in bits is one of it as it is written; one with numbers may be none."""
    asked = []
    monkeypatch.setattr(goals, "_ask", lambda *said: asked.append(said) or "sat")
    for formulas, times in (((X == Y,), 1), ((VALUE(X) == 1,), 2)):
        asked.clear()
        assert not accepts(*formulas)
        assert len(asked) == times


@pytest.mark.parametrize("role", Role)
def test_a_failed_obligation_is_rejected_each_time(role):
    asked, unmet = ProofChecker(()), Obligation(role, "nothing follows", (X == Y,))
    for _ in range(2):
        with pytest.raises(EvidenceError, match="was sat, not unsat"):
            asked.check([unmet], hour)


def test_a_discharged_obligation_is_not_asked_again(monkeypatch):
    discharged = Discharged()
    ProofChecker((SIZE,), discharged).check(
        [Obligation(Role.CONSECUTION, "once", (X == Y, X != Y))], hour
    )
    monkeypatch.setattr(goals, "_ask", None)
    ProofChecker((SIZE,), discharged).check(
        [Obligation(Role.THEOREM, "again", (X != Y, X == Y))], hour
    )


def test_a_discharged_obligation_says_nothing_of_other_definitions():
    """Three nodes have at most three votes by one definition, and seven by another."""
    discharged, larger = Discharged(), replace(SIZE, body=VALUE.body)
    asked = Obligation(Role.IMPLICATION, "at most three", (SIZE(X) > 3,))
    ProofChecker((SIZE,), discharged).check([asked], hour)
    with pytest.raises(EvidenceError):
        ProofChecker((larger,), discharged).check([asked], hour)


def test_a_discharged_obligation_holds_whatever_the_members_of_sets_are_called(monkeypatch):
    discharged, asked = Discharged(), Obligation(Role.IMPLICATION, "at most three", (SIZE(X) > 3,))
    ProofChecker((SIZE,), discharged).check([asked], hour)
    monkeypatch.setattr(goals, "_ask", None)
    renamed = replace(SIZE, parameter=Variable("set", Bits(("p", "q", "r"))))
    ProofChecker((renamed,), discharged).check([asked], hour)


NEVER = (X == Y, X != Y)


def test_obligations_with_one_core_are_discharged_together(monkeypatch):
    asked = ProofChecker(())
    asked.check([Obligation(Role.PROGRESS, "one", (X == 1, *NEVER), core=NEVER)], hour)
    monkeypatch.setattr(goals, "_ask", None)
    asked.check([Obligation(Role.PROGRESS, "other", (X == 2, *NEVER), core=NEVER)], hour)


def test_a_core_that_is_too_small_costs_no_proof():
    ProofChecker(()).check([Obligation(Role.PROGRESS, "asked", NEVER, core=NEVER[:1])], hour)


@pytest.mark.parametrize(
    "forged",
    [
        Obligation(Role.PROGRESS, "it is no part", NEVER[:1], core=NEVER),
        Obligation(Role.PROGRESS, "it is possible", NEVER[:1], core=NEVER[:1]),
        Obligation(Role.START, "it has to be possible", NEVER, satisfiable=True, core=NEVER),
    ],
    ids=lambda forged: forged.name,
)
@pytest.mark.parametrize("others", [0, 4])
def test_a_core_is_not_trusted(forged, others):
    good = [Obligation(Role.PROGRESS, "good", (one == X, *NEVER)) for one in range(others)]
    with pytest.raises(EvidenceError, match=forged.name):
        ProofChecker(()).check([*good[:2], forged, *good[2:]], hour)


def test_nothing_of_one_theorem_helps_with_the_next():
    true, false = (Obligation(Role.THEOREM, "so", NEVER[at:], written_out=True) for at in (0, 1))
    with pytest.raises(EvidenceError, match="was sat"):
        ProofChecker(()).check([true, false], hour)


def test_the_cache_tells_expected_sat_from_unsat():
    discharged, possible = (
        Discharged(),
        Obligation(Role.START, "a state", (X == Y,), satisfiable=True),
    )
    ProofChecker((), discharged).check([possible], hour)
    with pytest.raises(EvidenceError):
        ProofChecker((), discharged).check([replace(possible, satisfiable=False)], hour)


@pytest.mark.slow
@pytest.mark.parametrize("rule", QUORUM_RULES, ids=lambda rule: rule.mode)
def test_what_is_seen_in_bits_is_seen_in_whole_numbers_too(rule):
    """So whoever checks the files again gets the same result. All steps are decided in bits, which
    is what bits are for."""
    model = Membership(cluster(4, rule), run())
    system = model.system
    claim = SPLIT(model)
    asked = ProofChecker(system.definitions)
    for obligation in (
        *Obligations(system).invariant(system.offered),
        *claim_obligations(system, claim, system.offered),
    ):
        assert contradicts(asked, obligation) != obligation.written_out
        assert goals._ask(z3.SimpleSolver(), obligation.formulas, 60.0) == "unsat"


@pytest.mark.slow
@pytest.mark.parametrize("rule", [SHARE, ONLY], ids=lambda rule: rule.mode)
def test_the_steps_of_many_nodes_are_seen_with_small_sets(rule, monkeypatch):
    """However many nodes there are, nothing else is asked."""
    monkeypatch.setattr(BitEncoder, "congruence", None)
    system = Membership(cluster(tactics._MANY, rule), run()).system
    asked = ProofChecker(system.definitions)
    for obligation in Obligations(system).invariant(system.offered):
        if obligation.role is Role.CONSECUTION:
            assert contradicts(asked, obligation)


@pytest.mark.slow
@pytest.mark.parametrize("value", range(8))
def test_the_cases_of_a_hard_step_leave_out_no_value_not_even_one_outside_the_sort(value):
    node = Variable("node", Single(("a", "b", "c")))
    # With such a wide set, an obligation counts as hard from the start.
    possible = (z3.BitVec("wide", 65) != 0, node.term == value)
    step = Obligation(Role.CONSECUTION, "step", possible, inputs=(node,))
    assert tactics._cases(step)
    assert not contradicts(ProofChecker(()), step)
    assert contradicts(ProofChecker(()), replace(step, formulas=(*possible, node.term != value)))


@pytest.mark.parametrize("undecided", range(3))
def test_one_undecided_case_prevents_the_proof(monkeypatch, undecided):
    answers = ("unknown" if case == undecided else "unsat" for case in range(3))
    monkeypatch.setattr(goals, "_ask", lambda *_: next(answers))
    node = Variable("node", Single(("a",)))
    step = Obligation(Role.CONSECUTION, "step", (z3.BitVec("wide", 65) != 0,), inputs=(node,))
    assert not contradicts(ProofChecker(()), step)


def test_hiding_large_counters_neither_adds_nor_loses_a_contradiction():
    part, whole = z3.BitVecs("part whole", 24)

    def is_contradiction(*formulas):
        return contradicts(ProofChecker(()), Obligation(Role.PROGRESS, "asked", formulas))

    assert not is_contradiction(in_marks(part) != in_marks(whole))
    assert is_contradiction(part == 0, in_marks(part) != 0)


def test_tactics_that_do_nothing_prove_nothing(monkeypatch):
    monkeypatch.setattr(tactics.Tactics, "attack", lambda *_, **__: None)
    assert not accepts(*NEVER)


def test_a_tactic_cannot_pass_a_solver_with_assumptions():
    solver = z3.Solver()
    solver.add(X != Y)
    goal = Goal(Obligation(Role.IMPLICATION, "asked", (X == Y,)), BitEncoder(()), Discharged())
    with pytest.raises(AssertionError, match="already assumes"):
        goal.as_written(solver, 60)


@pytest.mark.slow
@pytest.mark.parametrize("name", POSSIBLE)
def test_no_choice_of_a_tactic_discharges_a_satisfiable_obligation(name):
    rng, solver = random.Random(name), z3.SimpleSolver
    denial = z3.Not(z3.And(X & Y == Y & X, *NEVER))
    obligation = Obligation(Role.IMPLICATION, name, (*POSSIBLE[name], denial))
    goal = Goal(obligation, BitEncoder((SIZE, VALUE)), Discharged())
    terms = [*NEVER, z3.BoolVal(False), X == 0, denial]

    def some():
        return rng.sample(terms, rng.randrange(len(terms)))

    def by_subgoal():
        subgoal = goal.subgoal(some())
        subgoal.as_written(solver(), 60)
        goal.by_subgoal(subgoal)

    rules = [
        by_subgoal,
        goal.by_earlier_answer,
        goal.by_earlier_laws,
        lambda: Goal.together([goal.subgoal(NEVER), goal], solver(), 60),
        lambda: goal.in_bits(solver(), 60, with_congruence=rng.random() < 0.5),
        lambda: goal.by_cases(some(), solver, hour),
        lambda: goal.by_conjuncts(rng.randrange(-1, 4), solver(), hour),
        lambda: goal.with_free_terms(some(), solver(), 60),
        lambda: goal.among_few_members(60),
    ]
    for rule in rng.sample(2 * rules, 2 * len(rules)):
        with suppress(UnsupportedTermError):
            rule()
        assert not goal.is_discharged
