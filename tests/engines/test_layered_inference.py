"""Variants of Paxos are proved for any size without lemmas, and their broken twins are not."""

import json
from dataclasses import replace
from pathlib import Path

import pytest

from quorate.checker.claim_files import load_specs
from quorate.checker.deciding.any_size import AnySizeProver
from quorate.checker.specs.files import Settings, SpecScenario
from quorate.errors import EvidenceError
from quorate.evidence.certificates.solvers import recheck, solvers
from quorate.evidence.first_order_data import claim_data, hints_data
from quorate.system import Unknown
from quorate.system.cpu_time import countdown
from tests.sweeping import more

pytestmark = pytest.mark.slow

VARIANTS = Path(__file__).parents[2] / "benchmarks" / "specs" / "paxos_variants"


def model_of(name, *, bug=False):
    [spec] = load_specs(VARIANTS / f"{name}.py")
    instance = Settings().instances(spec)[-1]
    return SpecScenario(replace(instance, constants={"bug": bug})).model()


def proof_of(model):
    answer = AnySizeProver(model, countdown(120)).prove(model.properties["agreement"])
    assert not isinstance(answer, Unknown), answer.reason
    return answer[0]


@pytest.fixture(scope="module")
def parliament():
    model = model_of("tuned/parliament")
    return model, proof_of(model)


@pytest.mark.parametrize(
    "name",
    [
        "tuned/round_register",
        *more(["tuned/epoch_consensus", "tuned/flexible", "tuned/made_simple"]),
        *more(["tuned/moderately_complex", "untuned/chandra_toueg", "untuned/tla_paxos"]),
    ],
)
def test_a_variant_is_proved_with_instances_of_its_lemmas(name):
    assert any(hint.instantiations for hint in proof_of(model_of(name)).hints)


def test_every_solver_confirms_the_stored_instances(parliament, tmp_path):
    model, proof = parliament
    claim, *lemmas = map(claim_data, (model.properties["agreement"], *proof.invariant))
    hints = json.loads(json.dumps(hints_data(proof)))
    _, *questions = model.stored.questions(claim, lemmas, hints)
    pairs = zip(questions, proof.hints, strict=True)
    scripts = [question.to_smt2() for question, hint in pairs if hint.instantiations]
    answers = {recheck(tmp_path, solver, 60, script) for solver in solvers() for script in scripts}
    assert answers == {"unsat"}


def test_the_proof_and_its_hints_do_not_prove_the_broken_twin(parliament):
    _, proof = parliament
    twin = model_of("tuned/parliament", bug=True)
    prover = AnySizeProver(twin, countdown(120))
    with pytest.raises(EvidenceError, match=r"begin_ballot preserves .* fails for"):
        prover.confirm(twin.properties["agreement"], proof.invariant, proof.hints)
