"""The proof checker for one size adds the laws of counting to lemmas that have no instances."""

from dataclasses import replace

import pytest
import z3

from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.stages import model_lemmas
from quorate.checker.deciding.strategies import (
    decide,
)
from quorate.evidence.certificates.making import certificate
from quorate.evidence.certificates.rebuild import Folder
from quorate.evidence.certificates.solvers import recheck
from quorate.evidence.invariants import theorem_obligations
from quorate.evidence.proof_checker import ProofChecker
from quorate.families.windows.config import Cluster, Node, NodeMajority, WindowsVersion
from quorate.families.windows.membership.claims.catalogue import split_brain
from quorate.system import Always, Proved
from quorate.system.counting.bit_laws import Counts, Use
from quorate.system.counting.laws import Rule
from quorate.system.counting.votes import Votes
from quorate.system.first_order.grounding import ground
from tests.evidence.elections import election
from tests.evidence.forging import SUBJECT

pytestmark = pytest.mark.slow


def grounded(size, **options):
    system, claim = election(**options)
    grounding = ground(system, {"Node": [f"n{number}" for number in range(size)]})
    return grounding.system, Always(claim.name, grounding.formula(claim.formula))


def objection(system, claim):
    return Checker(system, lambda: 60).acceptor.error_in(claim, Proved(system.offered, ""))


@pytest.mark.parametrize("rule", Rule)
@pytest.mark.parametrize(("added", "subtracted"), [(1, 0), (0, 1), (1, 1), (1, 2), (2, 1), (2, 3)])
def test_each_law_is_proved_for_weights_that_differ(rule, added, subtracted):
    votes = Votes(tuple("abcd"), (1, 0, 3, 2)).votes
    counts = Counts([votes], [votes(z3.BitVec("members", 4)) > 0])
    instances = counts.instances([Use(0, rule, (1,) * added, (0,) * subtracted)])
    obligations = [*theorem_obligations([votes], instances)]
    assert len(obligations) == 3
    ProofChecker([votes]).check(obligations, lambda: 60)


def test_half_of_the_votes_is_accepted_of_three_nodes_and_rejected_of_four():
    assert objection(*grounded(3, or_half=True)) is None
    assert "was sat" in str(objection(*grounded(4, or_half=True)))


def test_a_missing_lemma_is_rejected():
    system, claim = grounded(3)
    lemmas = tuple(lemma for lemma in system.lemmas if lemma.name != "votes were cast")
    assert "'implication' was sat" in str(objection(replace(system, lemmas=lemmas), claim))


def test_the_certificate_has_the_laws_and_is_rejected_without_them(tmp_path):
    system, claim = grounded(4)
    checker = Checker(system, lambda: 60)
    proof = decide(checker, claim, 1)
    assert isinstance(proof, Proved)
    assert proof.engine == "induction"
    files = certificate(checker.stored, SUBJECT, claim, proof, "c/c.json")
    for name, text in files.items():
        (tmp_path / name.removeprefix("c/")).write_text(text, encoding="utf-8")
    folder = Folder(tmp_path)
    manifest = folder.manifest("c.json")
    assert not folder.objections(manifest)
    for listed in manifest.obligations:
        assert recheck(tmp_path / listed.file, "z3", 60) == listed.expected
    assert folder.objections(replace(manifest, hints={}))
    wrong = dict.fromkeys(manifest.hints, [[0, "not negative", [99], []]])  # noqa: RUF024
    assert "cannot be rebuilt" in folder.objections(replace(manifest, hints=wrong))[0]


def without_instances(size, version):
    nodes = tuple(Node(f"N{number}") for number in range(size))
    claim = split_brain(Cluster("c", nodes, NodeMajority(), version=version))
    model = claim.scenario.model()
    actions = tuple(replace(action, instances=()) for action in model.system.actions)
    return replace(model.system, actions=actions), claim.make_property(model)


@pytest.mark.parametrize("version", [WindowsVersion.WINDOWS_2008, WindowsVersion.WINDOWS_2022])
def test_no_split_brain_of_16_nodes_needs_none_of_the_instances_of_the_model(version):
    system, claim = without_instances(16, version)
    checker = Checker(system, lambda: 120)
    assert isinstance(decide(checker, claim, 0, strategy=(model_lemmas,)), Proved)
    assert checker.discharged.has_laws
