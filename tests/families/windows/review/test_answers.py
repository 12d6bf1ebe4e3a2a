"""The first answers of a review claim no more than the matrix does."""

from pathlib import Path

import pytest

from quorate.checker.claim import SideCondition
from quorate.checker.parallel.run import Limits, run
from quorate.checker.query import Query, QueryKind
from quorate.checker.results import Outcome, Result
from quorate.families.windows.catalogue import claims_about
from quorate.families.windows.importers import parse_native, read_cluster
from quorate.families.windows.membership.claims.crashes import stops_after, survives_in_a_row
from quorate.families.windows.names import in_any_reading
from quorate.families.windows.review.answers import (
    ADDRESS,
    AFTER_FAILURE,
    LOST,
    OF_GROUPS,
    ORDER,
    TWICE,
    _after_crash,
    _asked,
    _stopped,
    of_its_groups,
    of_the_cluster,
)
from quorate.families.windows.review.matrix import Fate, Matrix, MatrixCell, MatrixRow, PairCell
from quorate.report.html.answers import Answer, completed
from quorate.report.text.questions import Mark
from tests.handmade import WrittenRun, result, with_claim

CLUSTERS = Path(__file__).parents[4] / "proofs" / "clusters"

ON, STOPS, MAY, UNKNOWN = Fate.RUNS_ON, Fate.STOPS, Fate.MAY_STOP, Fate.UNKNOWN


def matrix(alone: tuple[Fate, Fate], pairs: tuple[tuple[Fate, Fate], ...]) -> Matrix:
    rows = zip("AB", ("a node crashes", "the witness fails"), alone, pairs, strict=True)
    return Matrix(
        "nothing runs",
        tuple(
            MatrixRow(
                key,
                (happens,),
                happens,
                MatrixCell(fate),
                (),
                tuple(PairCell(MatrixCell(one), None) for one in after),
            )
            for key, happens, fate, after in rows
        ),
    )


@pytest.mark.parametrize(
    ("alone", "pairs", "verdict", "outcome"),
    [
        ((ON, STOPS), ((ON, ON), (STOPS, STOPS)), "One fault", Outcome.OPEN),
        ((MAY, ON), ((ON, ON), (STOPS, STOPS)), "One fault", Outcome.OPEN),
        ((ON, ON), ((ON, STOPS), (ON, ON)), "Two faults", Outcome.OPEN),
        ((ON, UNKNOWN), ((ON, STOPS), (ON, ON)), "Two faults at most", Outcome.UNDECIDED),
        ((ON, ON), ((ON, UNKNOWN), (ON, ON)), "Not decided", Outcome.UNDECIDED),
        ((ON, ON), ((ON, ON), (ON, ON)), "More than two faults", Outcome.AS_EXPECTED),
    ],
)
def test_the_smallest_fault_is_called_so_only_where_smaller_ones_are_decided(
    alone, pairs, verdict, outcome
):
    answer = _stopped(matrix(alone, pairs))
    assert (answer.verdict, answer.outcome) == (verdict, outcome)


def test_two_faults_are_reported_once_whichever_comes_first():
    answer = _stopped(matrix((ON, ON), ((ON, STOPS), (STOPS, ON))))
    assert answer.sentence == "A node crashes, and then the witness fails."


def _result(about: str, outcome: Outcome, name: str = "one-owner", **claim) -> Result:
    run = None if outcome is Outcome.AS_EXPECTED else WrittenRun()
    return result(name, outcome, run, about=about, **claim)


def test_an_unpromised_claim_does_not_fail():
    [asked] = [one for one in OF_GROUPS if one.names is ADDRESS]
    groups = ("SQL", "Files", "Print", "Mail", "Web")
    [answer] = _asked(asked, [_result(name, Outcome.OPEN) for name in groups], lambda _: "run-1")
    assert (answer.verdict, answer.outcome) == ("For seconds", Outcome.OPEN)
    assert answer.sentence.endswith("notices it: SQL, Files, Print and 2 others.")
    found = [_result("SQL", Outcome.OPEN), _result("Files", Outcome.NOT_AS_EXPECTED)]
    [answer] = _asked(asked, found, lambda _: "run-1")
    assert answer.outcome is Outcome.NOT_AS_EXPECTED
    assert answer.sentence.endswith(": Files.")


def test_each_query_is_about_claims_that_there_are():
    """A name that belongs to no claim would answer nothing."""
    read = [read_cluster(CLUSTERS / f"{name}.toml") for name in ("file-server", "hyper-v")]
    names = {claim.name for one in read for claim in claims_about(one.cluster, one.requirements)}
    for asked in (ORDER, TWICE, ADDRESS, LOST, AFTER_FAILURE.names):
        assert {in_any_reading(name) for name in asked} <= names
    for one in read:
        assert set(_after_crash(one.cluster).names) & names
    assert "comes-back-after-crash" in names


def test_what_holds_on_a_condition_is_answered_with_it():
    [asked] = [one for one in OF_GROUPS if one.names is TWICE]
    condition = "the storage lets one site write at a time"
    sure = _result("SQL", Outcome.AS_EXPECTED, "vm-runs-once")
    found = [sure, with_claim(sure, about="Files", assuming=condition)]
    [answer] = _asked(asked, found, lambda _: None)
    assert answer.sentence == "No virtual machine runs on two nodes, under an assumption."
    assert answer.more == (f"This assumes that {condition}.",)
    [answer] = _asked(asked, [sure], lambda _: None)
    assert answer.sentence == "No virtual machine runs on two nodes."
    assert (answer.verdict, answer.outcome) == ("No", Outcome.AS_EXPECTED)


def test_an_unproved_condition_gives_no_yes():
    cluster = read_cluster(CLUSTERS / "hyper-v.toml").cluster
    back = _result("SQL", Outcome.AS_EXPECTED, "comes-back-after-crash")
    found = [back, with_claim(back, about="Files", provided=SideCondition("the cluster runs on"))]
    [answer] = _asked(_after_crash(cluster), found, lambda _: None)
    assert (answer.verdict, answer.outcome) == ("Yes, if the cluster runs on", Outcome.OPEN)
    assert answer.sentence == "That condition was not proved."


def answers_about(groups: str, claim: str) -> dict[str, Answer]:
    """The answers where this claim was proved of the group A."""
    text = f'nodes = ["N1", "N2"]\nquorum.mode = "node-majority"\ngroups = [{groups}]'
    cluster = parse_native(text, "c.toml").cluster
    held = _result("A", Outcome.AS_EXPECTED, claim)
    return {one.question: one for one in of_its_groups(cluster, [held], lambda _: None)}


A = '{ name = "A", resources = ["a"] }'


@pytest.mark.parametrize(
    ("other", "claim", "question", "verdict", "sentence"),
    [
        (
            "auto_start = false",
            "comes-back-after-crash",
            "Does every group come back by itself after a crash?",
            "Yes, for 1 of 2 groups",
            "B starts only by hand.",
        ),
        (
            "survives = { failure = false }",
            "comes-back-after-failure",
            "Does every group come back by itself after a resource fails?",
            "Yes, for 1 of 2 groups",
            "B is not asked to.",
        ),
        (
            "stateless = true",
            "no-dual-activity",
            "Can two nodes use the same data, or run the same virtual machine, at the same time?",
            "No, for 1 of 2 groups",
            "B is stateless, so it may run twice.",
        ),
    ],
)
def test_an_answer_names_the_groups_that_it_does_not_cover(
    other, claim, question, verdict, sentence
):
    left_out = f'{{ name = "B", resources = ["b"], {other} }}'
    answer = answers_about(f"{A}, {left_out}", claim)[question]
    assert (answer.verdict, answer.sentence) == (verdict, sentence)
    assert answer.outcome is Outcome.OPEN


def test_a_machine_that_is_turned_off_loses_what_its_guest_had_not_written():
    machine = '{ name = "vm", kind = "virtual-machine", offline_action = "turn-off" }'
    found = answers_about(f'{A}, {{ name = "B", resources = [{machine}] }}', "no-lost-write")
    answer = found["Can a planned move or stop lose data?"]
    assert answer.sentence == "B is turned off without a shutdown."
    assert answer.outcome is Outcome.OPEN


def test_where_the_table_is_missing_the_promises_are_answered_from_their_claims():
    """As of a cluster that runs the server of its own witness."""
    split = _result("", Outcome.AS_EXPECTED, "no-split-brain")
    crash = _result("", Outcome.NOT_AS_EXPECTED, "survives-witness-host", sentence="it runs on")
    answers = [*of_the_cluster([split, crash], None, lambda _: "run-1")]
    cards = completed(answers, [split, crash], lambda _: "run-1")
    assert [(card.verdict, card.mark) for card in cards] == [("No", Mark.FAIL), ("No", Mark.PASS)]


def test_where_no_sites_are_named_the_smallest_fault_may_be_the_loss_of_one():
    split = _result("", Outcome.AS_EXPECTED, "no-split-brain")
    harmless = matrix((ON, ON), ((ON, ON), (ON, ON)))
    answers = of_the_cluster([split], harmless, lambda _: None, "no sites are named")
    assert [(one.question, one.verdict, one.outcome) for one in answers][1:] == [
        (
            "What is the smallest thing that stops it?",
            "More than two faults, sites not counted",
            Outcome.OPEN,
        ),
        ("Does it survive the loss of a site?", "Not checked", Outcome.UNDECIDED),
    ]


def test_one_of_several_smallest_faults_is_called_an_example():
    answer = _stopped(matrix((MAY, STOPS), ((ON, ON), (STOPS, STOPS))))
    assert answer.sentence == "For example, a node crashes."


def test_an_answer_says_nothing_of_a_claim_that_was_not_asked():
    answer = answers_about(A, "planned-keeps-memory")[
        "Can a planned move lose the memory of a virtual machine?"
    ]
    assert (answer.sentence, answer.more) == (
        "A planned move keeps the memory of virtual machines.",
        (),
    )
    answer = answers_about(A, "acyclic")["Do resources depend on each other in a circle?"]
    assert (answer.sentence, answer.more) == ("No dependencies form a circle.", ())


def test_a_proof_about_one_of_two_groups_names_that_group():
    answers = answers_about(f'{A}, {{ name = "B", resources = ["b"] }}', "no-lost-write")
    assert answers["Can a planned move or stop lose data?"].sentence.endswith("to it (A).")


@pytest.mark.parametrize(
    ("outcome", "mark"), [(Outcome.OPEN, Mark.WARNING), (Outcome.NEVER_HAPPENS, Mark.UNDECIDED)]
)
def test_a_claim_that_is_neither_proved_nor_refuted_gives_no_answer(outcome, mark):
    [asked] = [question for question in OF_GROUPS if question.names is TWICE]
    [answer] = _asked(asked, [result("vm-runs-once", outcome, about="A")], lambda _: None)
    assert (answer.verdict, answer.mark) == ("Not decided", mark)


def test_a_refutation_is_told_in_the_words_of_its_claim():
    [asked] = [question for question in OF_GROUPS if question.names is LOST]
    lost = _result("A", Outcome.NOT_AS_EXPECTED, "planned-keeps-memory", violation="A restarts")
    [answer] = _asked(asked, [lost], lambda _: None)
    assert (answer.sentence, answer.mark) == ("A restarts.", Mark.FAIL)


def test_split_brain_is_not_excluded_under_forced_quorum_if_that_was_not_asked():
    split = _result("", Outcome.AS_EXPECTED, "no-split-brain")
    [answer] = of_the_cluster([split], None, lambda _: None)
    assert answer.sentence.endswith(", unless an operator forces quorum.")


@pytest.mark.parametrize(
    ("cell", "word"),
    [
        (PairCell(MatrixCell(ON), None), "runs"),
        (PairCell(MatrixCell(ON), MatrixCell(STOPS)), "timing"),
        (PairCell(MatrixCell(ON), MatrixCell(UNKNOWN)), "unknown"),
        (PairCell(MatrixCell(ON), None, without="Web"), "partly"),
        (PairCell(MatrixCell(ON), None, cut_off=True), "partly"),
        (PairCell(MatrixCell(MAY), MatrixCell(STOPS)), "depends"),
    ],
)
def test_a_cell_has_one_word_that_the_legend_explains(cell, word):
    row = MatrixRow("A", ("A crashes",), "A crashes", MatrixCell(ON), (), (cell,))
    assert cell.word == word
    assert set(Matrix("nothing runs", (row,)).legend) == {"runs", word}


def test_a_run_that_refutes_a_certain_stop_is_not_titled_as_survival():
    text = 'version = "2019"\nnodes = ["N1", "N2"]\nquorum.mode = "node-majority"'
    claim = stops_after(survives_in_a_row(parse_native(text, "c.toml").cluster, 1))
    [refuted] = run([Query(claim, QueryKind.CLAIM)], Limits(processes=1), certify=False)
    assert refuted.run.outline.conclusion[0].startswith("The cluster does not always stop: ")
