"""Every obligation of a proof is asked, however often and by whomever."""

from pathlib import Path

import quorate
from quorate.evidence.certificates import manifest
from quorate.evidence.certificates.making import certificate
from quorate.evidence.certificates.systems import Obligations, StoredSystem
from quorate.evidence.liveness import shrinking
from quorate.evidence.obligation import Role
from quorate.system import EachStep, Lemma, Proved, System
from quorate.system.terms import constants
from tests.corpus.toys import action, both_three, counter, equal, mutated, not_at, number
from tests.evidence.forging import SUBJECT, certify, obligations, wrong

SYSTEM = mutated(equal())
CLAIM = both_three(SYSTEM)
STAGES = (equal(), Lemma(CLAIM.name, CLAIM.formula, 1))


def test_what_several_proofs_rely_on_is_made_once_and_asked_of_each() -> None:
    required = Obligations(SYSTEM)
    first, again = (list(required.everything(CLAIM, STAGES)) for _ in range(2))
    assert [one.role for one in first] == [
        Role.START,
        *(Role.INITIATION, Role.CONSECUTION) * 2,
        Role.IMPLICATION,
    ]
    assert again[:-1] == first[:-1]
    assert all(one is other for one, other in zip(first[:-1], again[:-1], strict=True))


def test_lemmas_that_a_step_cannot_change_are_not_checked_after_it() -> None:
    """It was assumed before."""
    left, right = number("left"), number("right")
    start = left.term == 0, right.term == 0
    system = System("halves", (left, right), start, (action("grow", [], {"left": left.term + 1}),))
    lemmas = Lemma("one", left.term >= 0), Lemma("other", right.term == 0)
    *_, step = Obligations(system).stage(lemmas)
    assert constants(*step.formulas) == {"left", "right"}
    assert constants(step.formulas[-1]) == {"left"}
    shrinks = shrinking(system, system.actions[0], (left.term, right.term), strictly=True)
    assert constants(shrinks) == {"left"}


def test_what_was_not_asked_to_the_end_is_asked_again() -> None:
    required = Obligations(SYSTEM)
    assert next(required.stage(STAGES[:1])).role is Role.INITIATION
    assert [one.role for one in required.stage(STAGES[:1])] == [Role.INITIATION, Role.CONSECUTION]


def test_stages_of_one_number_and_other_lemmas_are_not_taken_for_each_other() -> None:
    required = Obligations(SYSTEM)
    other = Lemma("nothing", SYSTEM.variable["left"].term >= 0)
    one, another = (list(required.stage((lemma,))) for lemma in (equal(), other))
    assert [o.name for o in one] == [o.name for o in another]
    assert all(o.formulas != a.formulas for o, a in zip(one, another, strict=True))


def test_each_kind_of_claim_has_its_own_obligations() -> None:
    system = counter()
    less = EachStep("it changes", {"count": system.variable["count"].next != 7})
    for claim, role in ((not_at(system, 7), Role.IMPLICATION), (less, Role.EACH_STEP)):
        assert [one.role for one in Obligations(system).claim(claim, ())] == [role]
        assert list(Obligations(system).exemptions(claim, ())) == []


def test_a_second_certificate_of_one_system_is_as_whole_as_the_first(tmp_path) -> None:
    """The writer of their texts remembers what it has written."""
    certify(tmp_path, SYSTEM, CLAIM, STAGES)
    assert wrong(tmp_path) == []
    alone = {path.name: path.read_bytes() for path in obligations(tmp_path)}
    stored, proof = StoredSystem(SYSTEM), Proved(STAGES, "somebody")
    for name in ("one", "other"):
        files = certificate(stored, SUBJECT, CLAIM, proof, f"toy/{name}.json")
        texts = {path.removeprefix("toy/"): text.encode() for path, text in files.items()}
        assert {n: t for n, t in texts.items() if n.endswith(".smt2")} == alone


def test_the_digest_of_a_build_covers_every_source_file(monkeypatch):
    read = []
    monkeypatch.setattr(manifest, "file_sha256", lambda path: read.append(path) or "")
    manifest.build_digest.__wrapped__()
    assert set(read) == set(Path(quorate.__file__).parent.rglob("*.py"))
