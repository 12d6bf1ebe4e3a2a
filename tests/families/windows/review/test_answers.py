"""The first answers of a review claim no more than the matrix does."""

import pytest

from quorate.checker.parallel.run import Limits, run
from quorate.checker.query import Query, QueryKind
from quorate.checker.results import Mark, Outcome, Result
from quorate.families.windows.family import Windows
from quorate.families.windows.membership.claims.crashes import stops_after, survives_in_a_row
from quorate.families.windows.membership.simulation.fault_simulator import Impact
from quorate.families.windows.readers import parse_native
from quorate.families.windows.review.answers import (
    _stopped,
    of_faults,
    of_two_owners,
    of_uncovered_roles,
)
from quorate.families.windows.review.matrix import Matrix, MatrixCell, MatrixRow, PairCell
from quorate.report.builder import questions
from tests.handmade import WrittenRun, result

ON, STOPS, MAY, UNKNOWN = Impact.RUNS_ON, Impact.STOPS, Impact.MAY_STOP, Impact.UNKNOWN


def matrix(alone: tuple[Impact, Impact], pairs: tuple[tuple[Impact, Impact], ...]) -> Matrix:
    rows = zip("AB", ("a node crashes", "the witness fails"), alone, pairs, strict=True)
    return Matrix(
        "nothing runs",
        tuple(
            MatrixRow(
                key,
                (happens,),
                happens,
                MatrixCell(impact),
                (),
                tuple(PairCell(MatrixCell(one), None) for one in after),
            )
            for key, happens, impact, after in rows
        ),
    )


@pytest.mark.parametrize(
    ("alone", "pairs", "verdict", "outcome"),
    [
        ((ON, STOPS), ((ON, ON), (STOPS, STOPS)), "One fault", Outcome.OPEN),
        ((MAY, ON), ((ON, ON), (STOPS, STOPS)), "One fault", Outcome.OPEN),
        ((ON, ON), ((ON, STOPS), (ON, ON)), "Two faults", Outcome.OPEN),
        ((ON, UNKNOWN), ((ON, STOPS), (ON, ON)), "Two faults at most", Outcome.UNDECIDED),
        ((ON, ON), ((ON, UNKNOWN), (ON, ON)), "Unknown", Outcome.UNDECIDED),
        ((ON, ON), ((ON, ON), (ON, ON)), "More than two faults", Outcome.AS_EXPECTED),
    ],
)
def test_the_smallest_fault_is_called_so_only_where_smaller_ones_are_decided(
    alone, pairs, verdict, outcome
):
    answer = _stopped(matrix(alone, pairs))
    assert (answer.verdict, answer.outcome) == (verdict, outcome)


def test_two_faults_are_reported_once_whichever_comes_first(golden):
    answer = _stopped(matrix((ON, ON), ((ON, STOPS), (STOPS, ON))))
    golden(answer.sentence)


def _result(about: str, outcome: Outcome, name: str = "one-owner", **claim) -> Result:
    run = None if outcome is Outcome.AS_EXPECTED else WrittenRun()
    return result(name, outcome, run, about=about, **claim)


def test_two_owners_for_seconds_are_a_note_that_names_the_roles(golden):
    roles = ("SQL", "Files", "Print", "Mail", "Web")
    [answer] = of_two_owners([_result(name, Outcome.OPEN) for name in roles], lambda _: "run-1")
    assert (answer.verdict, answer.mark) == ("For seconds", Mark.NOTE)
    golden(answer.sentence)


@pytest.mark.parametrize("other", ["auto_start = false", "survives = { failure = false }"])
def test_the_questions_of_check_name_the_roles_left_out(other):
    roles = f'{{ name = "A", resources = ["a"] }}, {{ name = "B", resources = ["b"], {other} }}'
    text = f'nodes = ["N1", "N2"]\nquorum.mode = "node-majority"\ngroups = [{roles}]'
    results = [
        result(claim.name, Outcome.AS_EXPECTED, topic=claim.topic, is_generic=claim.is_generic)
        for claim in Windows().claims(parse_native(text, "c.toml"))
    ]
    asked = [question.text for question in questions(results)]
    assert "Do the cluster and its roles recover automatically (not checked for B)?" in asked


@pytest.mark.parametrize(
    ("action", "said"), [("turn-off", ["B is turned off without a shutdown."]), ("save", [])]
)
def test_only_a_machine_that_is_turned_off_gets_a_warning_about_its_data(action, said):
    machine = f'{{ name = "vm", kind = "virtual-machine", offline_action = "{action}" }}'
    role = f'{{ name = "B", resources = [{machine}] }}'
    text = f'nodes = ["N1", "N2"]\nquorum.mode = "node-majority"\ngroups = [{role}]'
    answers = of_uncovered_roles(parse_native(text, "c.toml").cluster)
    assert [answer.sentence for answer in answers if answer.mark is Mark.WARNING] == said


def test_where_no_sites_are_named_the_smallest_fault_may_be_the_loss_of_one():
    harmless = matrix((ON, ON), ((ON, ON), (ON, ON)))
    answers = of_faults(harmless, "no sites are named")
    assert [(one.question, one.verdict, one.outcome) for one in answers] == [
        (
            "How many faults does it take to stop the cluster?",
            "More than two faults, sites not counted",
            Outcome.OPEN,
        ),
        ("Does the cluster survive the loss of a site?", "Not checked", Outcome.UNDECIDED),
    ]


def test_one_of_several_smallest_faults_is_called_an_example(golden):
    answer = _stopped(matrix((MAY, STOPS), ((ON, ON), (STOPS, STOPS))))
    golden(answer.sentence)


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


@pytest.mark.slow
def test_a_run_that_refutes_a_certain_stop_is_not_titled_as_survival(golden):
    text = 'version = "2019"\nnodes = ["N1", "N2"]\nquorum.mode = "node-majority"'
    claim = stops_after(survives_in_a_row(parse_native(text, "c.toml").cluster, 1))
    [refuted] = run([Query(claim, QueryKind.CLAIM)], Limits(processes=1), certify=False)
    golden(refuted.run.outline.conclusion[0])


@pytest.mark.parametrize(
    ("keys", "said"),
    [
        ('stateless = true, resources = ["b"]', "B is stateless, so that is not ruled out."),
        (
            'resources = [{ name = "d", kind = "disk" }]',
            "The file does not say what writes to a disk of B.",
        ),
    ],
)
def test_a_role_that_the_claims_about_data_leave_out_gets_a_warning(keys, said):
    role = f'{{ name = "B", {keys} }}'
    text = f'nodes = ["N1", "N2"]\nquorum.mode = "node-majority"\ngroups = [{role}]'
    answers = of_uncovered_roles(parse_native(text, "c.toml").cluster)
    assert [(answer.sentence, answer.mark) for answer in answers] == [(said, Mark.WARNING)]
