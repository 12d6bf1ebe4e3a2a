"""A proof for any size has a certificate that other solvers confirm, and that cannot be forged."""

import json
from dataclasses import replace
from pathlib import Path

import pytest

from quorate.analysis.recheck import recheck
from quorate.analysis.verify import verify
from quorate.checker.parallel.run import Limits
from quorate.errors import EvidenceError
from quorate.evidence.certificates.rebuild import Folder
from quorate.evidence.certificates.solvers import recheck as ask
from quorate.evidence.certificates.systems import any_system_of_text
from quorate.evidence.certificates.texts import json_text
from quorate.evidence.first_order_data import StoredFirstOrderSystem
from tests.evidence.elections import election

LIMITS = Limits(15, 1)

CLAIMS = """
from dataclasses import dataclass

from quorate.checker.deciding.any_size import AnySizeModel
from quorate.checker.claim import Claim
from quorate.checker.specs.claims import PropertyOf
from tests.evidence.elections import election


@dataclass(frozen=True)
class Election:
    name = label = "election"
    subject = property(lambda self: self)

    def sentences(self):
        yield "there is any number of nodes"

    def model(self):
        system, claim = election(or_half=False)
        return AnySizeModel(system, {"one": claim})


CLAIMS = (Claim("one", "at most one leads", "", "two lead", Election(), PropertyOf("one"), None),)
"""


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    folder = tmp_path_factory.mktemp("election")
    root = f"import sys; sys.path.append({str(Path(__file__).parents[2])!r})"
    (folder / "claims.py").write_text(root + CLAIMS)
    (folder / "other.py").write_text(root + CLAIMS.replace("or_half=False", "or_half=True"))
    assert verify(folder / "claims.py", certificates=folder / "out", limits=LIMITS).exit_code == 0
    return folder


@pytest.fixture
def stored(folder):
    [path] = folder.glob("out/*/*/one.json")
    certificates = Folder(path.parent)
    return certificates, certificates.manifest(path.name)


@pytest.mark.slow
def test_every_solver_confirms_the_certificate_against_its_file(folder):
    report = recheck(folder / "out", against=folder / "claims.py", complete=True, limits=LIMITS)
    assert {result.heading for result in report.results} == {"CONFIRMED"}


@pytest.mark.slow
def test_the_certificate_is_rejected_against_another_system(folder):
    report = recheck(folder / "out", against=folder / "other.py", limits=LIMITS)
    assert report.exit_code == 1
    assert "its model differs" in report.results[0].objections[0]


@pytest.mark.slow
def test_a_false_claim_is_unknown_and_names_the_obligation(folder):
    [result] = verify(folder / "other.py", limits=Limits(4, 1)).results
    assert result.verdict == "unknown"
    assert "no inductive invariant was found for any size" in result.reason


@pytest.mark.slow
def test_without_a_lemma_or_a_goal_the_certificate_is_rejected(stored):
    certificates, manifest = stored
    assert not certificates.objections(manifest)
    fewer = {**manifest.hints, "goals": manifest.hints["goals"][:-1]}
    assert certificates.objections(replace(manifest, hints=fewer))
    assert certificates.objections(replace(manifest, invariant=manifest.invariant[1:]))
    assert certificates.objections(replace(manifest, hints={**manifest.hints, "start": {}}))


def test_without_its_laws_an_obligation_is_satisfiable(stored, tmp_path):
    certificates, manifest = stored
    goals = [{**goal, "laws": []} for goal in manifest.hints["goals"]]
    questions = certificates.system(manifest).questions(
        manifest.claim, manifest.invariant, {**manifest.hints, "goals": goals}
    )
    answers = set()
    for question in questions[1:]:
        (tmp_path / "goal.smt2").write_text(question.to_smt2())
        answers.add(ask(tmp_path / "goal.smt2", "z3", 60))
    assert answers == {"sat", "unsat"}


@pytest.mark.parametrize(
    "initial",
    [
        [["literal", 1, None]],
        [["literal", 1, {"low": None, "high": None}]],
        [["apply", ["x", {"low": 1, "high": 0}]], ["=", 0, 0]],
        [["apply", ["x", {"labels": []}]], ["=", 0, 0]],
        [["apply", ["x", "Unknown"]], ["=", 0, 0]],
        [["variable", "?1", None], ["forall", 0, 0]],
        [["literal", True, None], ["forall", 0, 0]],
        [["literal", True, None], ["apply", ["leader", "Node", None], 0]],
        [["not", 0]],
    ],
)
def test_a_stored_term_with_wrong_sorts_or_an_empty_domain_is_refused(initial):
    data = json.loads(StoredFirstOrderSystem(election()[0], {}).text)
    assert any_system_of_text(json_text(data)).system == replace(election()[0], lemmas=())
    with pytest.raises(EvidenceError, match="not a valid system file"):
        any_system_of_text(json_text({**data, "initial": initial}))
