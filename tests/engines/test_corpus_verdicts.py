"""Every engine on the corpus of small systems whose verdicts were argued by hand (tests/corpus)."""

import pytest
import z3

from quorate.engines import bmc, induction, system_search, unrolling
from quorate.evidence.certificates.systems import Obligations
from quorate.evidence.proof_checker import ProofChecker
from quorate.evidence.replay import replay
from quorate.families.windows.membership.mutants import Mutant
from quorate.system import Always, HoldsTo, Proved, Refuted, System, Unknown
from tests.corpus.cases import (
    BROKEN,
    FORCED,
    STEPS,
    SURVIVAL,
    UNREAD,
    ClusterCase,
    of_states,
)
from tests.corpus.toys import TOYS, Case
from tests.sweeping import more, one_in

named = {"ids": str}


ARGUED = (*BROKEN, *FORCED, *STEPS, *SURVIVAL, *UNREAD)


def hour() -> float:
    return 3600.0


def prove(system: System, claim: Always) -> Proved | Unknown:
    return induction.prove(system, claim, induction.inductive(system, system.offered, hour), hour)


@pytest.mark.parametrize("case", TOYS, ids=lambda case: case.name)
def test_explicit_search_decides_every_toy(case: Case) -> None:
    verdict = system_search.search(case.system, case.claim, 99, hour)
    assert verdict_length(verdict) == case.shortest
    assert isinstance(verdict, Proved if case.shortest is None else Refuted)


@pytest.mark.parametrize("case", TOYS, ids=lambda case: case.name)
def test_bounded_search_finds_the_shortest_run_of_every_toy(case: Case) -> None:
    depth_bound = 8 if case.shortest is None else case.shortest + 2
    verdict = bmc.find_shortest(case.system, case.claim, depth_bound, hour)
    assert verdict_length(verdict) == case.shortest
    if isinstance(verdict, Refuted):
        replay(case.system, verdict.trace, z3.Not(case.claim.formula))
        one_less = bmc.find_shortest(case.system, case.claim, case.shortest - 1, hour)
        assert isinstance(one_less, HoldsTo if case.shortest else Unknown)
    else:
        assert verdict == HoldsTo(8, bmc.ENGINE)


@pytest.mark.parametrize("case", TOYS, ids=lambda case: case.name)
def test_induction_proves_what_holds_where_the_lemmas_suffice(case: Case) -> None:
    verdict = prove(case.system, case.claim)
    assert isinstance(verdict, Proved) == (case.shortest is None and case.inductive)
    if isinstance(verdict, Proved):
        obligations = Obligations(case.system).everything(case.claim, verdict.invariant)
        ProofChecker(case.system.definitions).check(obligations, hour)


def rule_of(case: ClusterCase) -> object:
    """Cases with the same result here differ only in their sizes or numbers of faults."""
    return case.mutant or (case.make_property, case.cluster.rule.mode, case.shortest is None)


FOR_EACH_RULE = [*{rule_of(case): case for case in reversed(ARGUED)}.values()]


@pytest.mark.slow
@pytest.mark.parametrize(
    "case", [*FOR_EACH_RULE, *more(case for case in ARGUED if case not in FOR_EACH_RULE)], **named
)
def test_the_engines_agree_with_the_argument(case: ClusterCase) -> None:
    model = case.model
    system, claim = of_states(model.system, case.make_property(model))
    proof = prove(system, claim)
    depth = case.searched if case.shortest is None else case.shortest
    bounded = bmc.find_shortest(system, claim, depth, hour)
    explored = system_search.search(system, claim, depth, hour)
    assert verdict_length(bounded) == verdict_length(explored) == case.shortest
    if case.shortest is not None:
        assert isinstance(proof, Unknown)
        assert bounded.shortest
        assert explored.shortest
        for found in (bounded, explored):
            replay(system, found.trace, z3.Not(claim.formula))
    elif case.mutant is None:
        assert isinstance(proof, Proved)


@pytest.mark.parametrize("case", one_in(24, ARGUED), **named)
def test_runs_are_as_short_where_numbers_are_defined_when_they_matter(
    case: ClusterCase, monkeypatch: pytest.MonkeyPatch
) -> None:
    """This is done in large systems."""
    monkeypatch.setattr(unrolling, "SMALL", 0)
    system, claim = of_states(case.model.system, case.make_property(case.model))
    depth = case.searched if case.shortest is None else case.shortest
    found = bmc.find_shortest(system, claim, depth, hour)
    if case.shortest is None:
        assert found == HoldsTo(depth, bmc.ENGINE)
    else:
        assert verdict_length(found) == case.shortest
        replay(system, found.trace, z3.Not(claim.formula))


def test_the_corpus_breaks_every_rule() -> None:
    """Rules against postponing something for ever can only be broken by infinite runs
    (test_lassos)."""
    broken = {case.mutant for case in BROKEN if case.shortest is not None}
    assert broken == set(Mutant) - {
        Mutant.DOES_NOT_LISTEN,
        Mutant.LEAVES_WITNESS,
        Mutant.NEVER_GIVES_WAY,
        Mutant.NEVER_JOINS,
    }


def verdict_length(verdict: object) -> int | None:
    return len(verdict.trace) if isinstance(verdict, Refuted) else None
