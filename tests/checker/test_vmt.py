"""VMT files are read, checked at small sizes and proved for any size."""

import os
from pathlib import Path

import pytest

from quorate.analysis.check import check
from quorate.checker.parallel.run import Limits
from quorate.errors import InputError
from quorate.evidence.first_order import check_well_formed
from quorate.system.first_order.vmt import read_vmt

LOCK = """
(declare-sort node 0)
(define-fun .node ((S node)) node (! S :sort 2))
(declare-fun __holds (node) Bool)
(declare-fun holds (node) Bool)
(declare-fun __free () Bool)
(declare-fun free () Bool)
(declare-fun __used () Bool)
(declare-fun used () Bool)
(declare-const first node)
(define-fun .first () node (! first :global true))
(define-fun .holds ((N node)) Bool (! (__holds N) :next holds))
(define-fun .free () Bool (! __free :next free))
(define-fun .used () Bool (! __used :next used))
(define-fun .d0 () Bool (! (= __free (forall ((N node)) (not (__holds N)))) :definition __free))
(define-fun .d1 () Bool (! (= free (forall ((N node)) (not (holds N)))) :definition free))
(define-fun .init () Bool (! (forall ((N node)) (= (__holds N) (= N first))) :init true))
(define-fun .take () Bool (! (exists ((n node))
  (and __free used (forall ((N node)) (= (holds N) (or (__holds N) (= N n)))))) :action ext:take))
(define-fun .drop () Bool (! (forall ((N node)) (=> (holds N) (__holds N))) :action ext:drop))
(define-fun .p () Bool (! (forall ((A node) (B node))
  (=> (and (__holds A) (__holds B)) (= A B))) :invar-property 0))
"""

COUNTER = """(declare-fun x () Int) (declare-fun x.next () Int)
(declare-fun y () Bool) (declare-fun |y next| () Bool) (declare-fun go () Bool)
(define-fun .x () Int (! x :next x.next))
(define-fun .y () Bool (! y :next |y next|))
(define-fun .i () Bool (! (and (= x 0) y) :init true))
(define-fun .t () Bool (let ((more (+ x 2))) (! (= x.next (ite go more x)) :trans true)))
(define-fun .p () Bool (! (>= x 0) :invar-property 0))
(define-fun .q () Bool (! (distinct x (- 5 1)) :invar-property 1))
(define-fun .r () Bool (! y :invar-property 2))
(assert true)
"""


def verdicts(tmp_path, text, **options):
    (tmp_path / "problem.vmt").write_text(text)
    results = check(tmp_path / "problem.vmt", limits=Limits(30, 1), **options).results
    return [(result.claim.subject.name, result.verdict, result.depth) for result in results]


@pytest.mark.slow
def test_a_lock_is_proved_at_the_suggested_size_and_for_any_finite_size(tmp_path):
    assert verdicts(tmp_path, LOCK) == [
        ("problem, 2 node", "proved", None),
        ("problem, any finite number of node", "proved", None),
    ]


@pytest.mark.slow
def test_a_lock_without_its_guard_is_refuted(tmp_path):
    results = verdicts(tmp_path, LOCK.replace("(and __free used", "(and used"), sizes={"node": 3})
    assert results == [("problem, 3 node", "refuted", 1)]


@pytest.mark.slow
def test_what_fails_only_in_a_larger_size_is_not_proved_for_any(tmp_path):
    few = "(forall ((A node) (B node) (C node)) (not (distinct A B C)))"
    text = LOCK.replace("(and __free used", f"(and (or __free (not {few})) used")
    assert [verdict for _, verdict, _ in verdicts(tmp_path, text)] == ["proved", "unknown"]


@pytest.mark.slow
def test_trans_leaves_a_variable_free_that_it_does_not_mention(tmp_path):
    results = [result[1:] for result in verdicts(tmp_path, COUNTER)]
    assert results == [("proved", None), ("refuted", 2), ("refuted", 1)]


def test_an_action_has_updates_and_keeps_what_it_does_not_mention():
    take, drop = read_vmt(LOCK, "lock", "lock.vmt").system.actions
    assert [parameter.name for parameter in take.parameters] == ["take.node"]
    assert [symbol.name for symbol in take.updates] == ["holds", "used"]
    assert [parameter.name for parameter in drop.parameters] == ["drop.holds"]
    assert [symbol.name for symbol in drop.updates] == ["holds"]


def test_an_action_that_mentions_a_next_value_in_a_tautology_leaves_it_free():
    text = LOCK.replace("(and __free used", "(and __free (or used (not used))")
    take, _ = read_vmt(text, "lock", "lock.vmt").system.actions
    assert "take.used" in [parameter.name for parameter in take.parameters]


@pytest.mark.slow
def test_an_axiom_about_the_state_restricts_every_step(tmp_path):
    text = COUNTER + "(define-fun .a () Bool (! (< x 3) :axiom true))"
    assert [result[1] for result in verdicts(tmp_path, text)] == ["proved", "proved", "refuted"]


@pytest.mark.parametrize(
    ("line", "reason"),
    [
        ("(declare-fun r () Real)", "this sort is not supported"),
        ("(declare-fun b () (_ BitVec 4))", "this sort is not supported"),
        ("(assert (> x 1))", "'assert' is not supported"),
        ("(declare-fun x () Int)", "declared already"),
        ("(define-fun .l () Bool (! y :live-property 0))", ":live-property is not supported"),
        ("(define-fun .l () Bool (! go :invar-property 7))", "cannot read 'go'"),
        ("(define-fun .l () Bool (! (> x.next 0) :init true))", "cannot read 'x.next'"),
        ("(define-fun .l () Bool (not (! y :init true)))", "around a whole definition"),
        ("(define-fun .l () Bool (and x y))", "wrong number or sorts"),
        ("(define-fun .l () Int (div 1 x))", "division by a positive number"),
        ("(define-fun .l () Int 1.5)", "'1.5' is not declared"),
        ("(define-fun .l () Bool (! (= y (> x 0)) :definition y))", "same definition in every"),
        ("(define-fun .l () Bool", "never closed"),
        (")", "is unmatched"),
        pytest.param(f"(define-fun .l () Bool {'(not ' * 5000}y{')' * 5001}", "deeply", id="deep"),
    ],
)
def test_what_is_not_understood_is_refused_with_its_line(line, reason):
    with pytest.raises(InputError, match=reason) as refusal:
        read_vmt(COUNTER + line, "counter", "counter.vmt")
    assert refusal.value.where == "counter.vmt:11"


@pytest.mark.skipif("QUORATE_IVYBENCH" not in os.environ, reason="QUORATE_IVYBENCH is not set")
def test_all_of_ivybench_is_read():
    files = sorted(Path(os.environ["QUORATE_IVYBENCH"]).glob("*/vmt/*.vmt"))
    assert len(files) == 54
    for file in files:
        problem = read_vmt(file.read_text(), file.stem, str(file))
        check_well_formed(problem.system, {}, *problem.properties, problem.system.lemmas)
