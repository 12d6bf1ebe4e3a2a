"""A proof becomes an answer only if it passes the check, and only for claims that it covers."""

from dataclasses import replace

import z3

from quorate.checker.deciding.accept import Acceptor, by_equivalence, by_generalisation
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import NeverHappens, ProofFound, Query, QueryKind
from quorate.engines.integers import spacer
from quorate.evidence.obligation import Discharged
from quorate.families.windows.config import Cluster, Node, NodeMajority
from quorate.families.windows.membership.claims.catalogue import split_brain
from quorate.system import (
    Action,
    ActionKind,
    Always,
    Ceases,
    Integer,
    Lemma,
    Proved,
    Sometimes,
    System,
    Unknown,
    Variable,
)
from quorate.system.transforms.reduction import reduced
from tests.corpus.toys import counter, not_at

CLAIM = split_brain(Cluster("C", (Node("A"), Node("B"), Node("C")), NodeMajority()))
FOUND = ProofFound(("trivial",), "engine")
PROOF = Proved((Lemma("trivial", z3.BoolVal(True)),), "engine")


def test_a_proof_is_accepted_only_for_what_it_proves():
    system = counter()
    acceptor = Acceptor(system, lambda: 60, Discharged())
    false_claim = not_at(system, 3)
    assert acceptor.by_invariant(Always(false_claim.name, z3.BoolVal(True)), PROOF) == FOUND
    assert isinstance(acceptor.by_invariant(false_claim, PROOF), Unknown)


def test_a_checked_proof_of_an_unreachable_cover_is_accepted_after_the_time_is_up():
    seconds, cover = 60, Sometimes("impossible", z3.BoolVal(False))
    acceptor = Acceptor(counter(), lambda: seconds, Discharged())
    assert acceptor.checked(cover.never, PROOF) is PROOF
    seconds = 0
    assert acceptor.by_invariant(cover, PROOF) == NeverHappens("impossible", ("trivial",), "engine")


def test_the_absence_of_cycles_does_not_prove_that_an_infinite_system_terminates():
    x = Variable("x", Integer())
    grow = Action("grow", ActionKind.FAULT, (), {"x": x.term + 1})
    system = System("endless", (x,), (x.term == 0,), (grow,))
    claim = Ceases("terminates", ("grow",), ("grow",), (z3.BitVecVal(0, 1),))
    lassos = reduced(system, claim)
    proof = lassos.back(spacer(lassos.system, lassos.claim, 0, lambda: 60))
    answer = Acceptor(system, lambda: 60, Discharged()).by_invariant(claim, proof)
    assert "infinitely many" in answer.reason


def test_a_strategy_that_skips_the_check_gets_no_proof_or_certificate(monkeypatch):
    monkeypatch.setattr("quorate.checker.deciding.strategies.decide", lambda *_: PROOF)
    [result] = decide_batch([Query(CLAIM, QueryKind.CLAIM)], 60, certify=True)
    assert (type(result.answer), result.answer.engine) == (Unknown, "engine")
    assert not result.certificate


def test_only_a_proof_of_the_general_claim_is_transferred_and_only_to_the_claim():
    query = Query(replace(CLAIM, name="special", follows_from=CLAIM), QueryKind.CLAIM)
    assert by_generalisation(query, {CLAIM: FOUND}) is FOUND
    assert by_generalisation(query, {CLAIM: Unknown("timed out", "engine")}) is None
    assert by_generalisation(query, {}) is None
    for kind in (QueryKind.COVER, QueryKind.MUTANT):
        assert by_generalisation(replace(query, kind=kind), {CLAIM: FOUND}) is None


def test_an_answer_is_not_transferred_to_another_kind_of_query():
    decided, other = Query(CLAIM, QueryKind.CLAIM), replace(CLAIM, name="other")
    assert by_equivalence(Query(other, QueryKind.CLAIM), decided, FOUND) is FOUND
    assert isinstance(by_equivalence(Query(other, QueryKind.COVER), decided, FOUND), Unknown)
