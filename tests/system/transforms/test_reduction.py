"""Every query can be reduced to an always-query about another system, and its answer
translated back."""

from dataclasses import replace

import pytest
import z3

from quorate.checker.deciding import portfolio
from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.portfolio import Engines, searched
from quorate.checker.deciding.strategies import decide
from quorate.engines import bmc, system_search
from quorate.evidence.certificates.rebuild import Proof
from quorate.evidence.proof_checker import ProofChecker
from quorate.evidence.replay import replay_refutation
from quorate.system import (
    Always,
    Ceases,
    Definition,
    EachStep,
    HoldsTo,
    Integer,
    LeadsTo,
    Proved,
    Refuted,
    System,
    Unknown,
    Variable,
)
from quorate.system.transforms.cone import cone
from quorate.system.transforms.reduction import reduced
from tests.corpus.toys import action, counter, mutated, number

SEES_ALL = Engines(provers=(), searchers=(system_search.search,), unbounded=None)
"""Only the explicit search, which proves a claim if it has seen all states."""


def hour() -> float:
    return 3600.0


def decided(system: System, claim, engines: Engines = SEES_ALL):
    checker = Checker(system, hour, engines)
    return checker, decide(checker, claim, 40)


def confirmed(checker: Checker, claim, proof: Proved) -> int:
    """The number of obligations that a separate judge confirms."""
    shown = Proof.of(checker.stored, claim, proof)
    shown.check()
    obligations = list(shown.obligations())
    ProofChecker(checker.system.definitions).check(obligations, hour)
    return len(obligations)


def grow_alike() -> EachStep:
    left, right = number("left"), number("right")
    return EachStep("alike", {"grow": left.next == right.next})


def reaches(value: int, fair: tuple[str, ...] = ("count", "reset")) -> LeadsTo:
    """The counter reaches `value`, starting from 0. No lemmas are offered to prove it."""
    count = number("count").term
    return LeadsTo(
        "reaches",
        trigger=count == 0,
        goal=count == value,
        calm=("count", "reset"),
        fair=fair,
        waiting=z3.BoolVal(False),
        ranking=(),
    )


def test_a_query_about_steps_is_proved_by_an_engine_that_knows_states_only():
    """The twins grow alike because they are equal, which no lemma says."""
    checker, verdict = decided(mutated(), grow_alike())
    assert isinstance(verdict, Proved)
    assert not verdict.reduced
    assert {name for lemma in verdict.invariant for name in lemma.reads} <= {"left", "right"}
    assert confirmed(checker, grow_alike(), verdict) > 0


def test_a_query_about_steps_is_proved_by_what_a_defined_function_means():
    """Twice 3 is 6, so nothing grows beyond 3. Theorems about numbers alone do not say that."""
    left, right = number("left"), number("right")
    twice = Definition("twice", left, Integer(), 2 * z3.BV2Int(left.term))
    [grow] = mutated().actions
    limited = replace(grow, guard=(twice(left.term) < 6,))
    system = replace(mutated(), actions=(limited,), definitions=(twice,))
    claim = EachStep("stays small", {"grow": z3.ULE(right.next, 3)})
    checker, verdict = decided(system, claim)
    assert isinstance(verdict, Proved), verdict
    assert confirmed(checker, claim, verdict) > 0
    too_small = EachStep("stays smaller", {"grow": z3.ULE(right.next, 2)})
    assert isinstance(decided(system, too_small)[1], Refuted)


def test_an_observed_run_ends_with_the_step_that_breaks_the_claim():
    """The limit is 5; the step after it does not count."""
    count = number("count")
    claim = EachStep("counts", {"count": z3.ULT(count.next, 5), "reset": count.next == 0})
    found = searched(bmc.find_shortest, counter(), claim, 9, hour)
    assert isinstance(found, Refuted)
    assert [step.action for step in found.trace.steps] == ["count"] * 5
    assert all(state.keys() == {"count"} for state in found.trace.states)
    replay_refutation(counter(), found.trace, claim)


def test_liveness_is_proved_if_there_is_no_lasso():
    checker, verdict = decided(counter(), reaches(5))
    assert isinstance(verdict, Proved)
    assert verdict.reduced
    assert verdict.engine == "explicit of lassos"
    assert confirmed(checker, reaches(5), verdict) > 0


def test_an_unreachable_goal_is_refuted_by_a_lasso():
    _, verdict = decided(counter(), reaches(6))
    assert isinstance(verdict, Refuted)
    assert verdict.trace.loop_start is not None
    replay_refutation(counter(), verdict.trace, reaches(6))


def test_a_goal_that_is_postponed_for_ever_is_refuted():
    _, verdict = decided(counter(), reaches(5, fair=("reset",)))
    assert isinstance(verdict, Refuted)


def test_a_loop_that_goes_on_is_found_and_none_is_proved():
    ends = System(
        "ends",
        counter().variables,
        counter().initial,
        counter().actions[:1],
    )
    claim = Ceases("it stops", ("count",), ("count",), ())
    assert isinstance(decided(ends, claim)[1], Proved)
    wanders = Ceases("it stops", ("count", "reset"), ("reset",), ())
    assert isinstance(decided(counter(), wanders)[1], Refuted)


def test_no_lasso_proves_nothing_where_there_are_infinitely_many_states():
    """The number grows for ever. It never returns to a state, but never reaches -1 either."""
    size = Variable("size", Integer())
    grows = System(
        "grows", (size,), (size.term == 0,), (action("grow", [], {"size": size.term + 1}),)
    )
    claim = LeadsTo(
        "shrinks", size.term == 0, size.term == -1, ("grow",), ("grow",), z3.BoolVal(False), ()
    )
    said = portfolio.proved(Engines().provers[0], grows, claim, (), hour)
    assert isinstance(said, Unknown)
    assert "infinitely many states" in said.reason


def test_an_invariant_of_the_observed_system_that_lies_is_refused():
    """The translation back does not bypass the proof checker."""
    liar = Engines(provers=(lambda *_: Proved((), "liar"),), searchers=())
    _, verdict = decided(mutated(), grow_alike(), liar)
    assert isinstance(verdict, Unknown)
    assert "the result from liar failed independent validation" in verdict.reason


def test_depths_are_those_of_the_original():
    """A lasso has two extra steps, which only mark a place."""
    claim = reaches(5)
    assert reduced(counter(), claim).marks == 2
    assert searched(bmc.find_shortest, counter(), claim, 3, hour) == HoldsTo(3, "bmc of lassos")


def test_transforms_compose():
    """A cone of an observed system: the answer is translated back through both."""
    other = Variable("other", number("x").sort)
    system = counter()
    both = replace(
        system,
        variables=(*system.variables, other),
        initial=(*system.initial, other.term == 7),
    )
    count = number("count")
    claim = EachStep("stays low", {"count": z3.ULT(count.next, 3)})
    change = reduced(both, claim)
    change = change.then(cone(change.system, change.claim))
    assert "other" not in change.system.variable
    found = change.back(bmc.find_shortest(change.system, change.claim, 5, hour))
    assert isinstance(found, Refuted)
    assert [state["other"] for state in found.trace.states] == [7, 7, 7, 7]
    replay_refutation(both, found.trace, claim)


@pytest.mark.parametrize("value", [3, 6])
def test_an_always_query_is_asked_as_it_is(value):
    claim = Always("not", number("count").term != value)
    change = reduced(counter(), claim)
    assert change.system == counter() or change.system.name == counter().name
    assert change.claim is claim
