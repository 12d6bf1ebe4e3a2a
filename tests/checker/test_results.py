"""What a result says: the verdict in words, and whether it was expected."""

from dataclasses import replace

import pytest

from quorate.checker.claim import Expectation, SideCondition
from quorate.checker.deciding.completion import complete_results
from quorate.checker.family import Loaded
from quorate.checker.query import NeverHappens, ProofFound, Query, QueryKind, queries_about
from quorate.checker.results import Outcome, Result, exit_code
from quorate.families.windows.membership import Mutant
from quorate.families.windows.membership.claims.catalogue import split_brain
from quorate.naming import slug
from quorate.report.reports import Checked, CheckReport
from quorate.system import HoldsTo, Refuted, Step, Trace, Unknown
from tests.corpus.cases import cluster
from tests.report.formats.reports import Plain

CLAIM = replace(split_brain(cluster(2)), depth_bound=6, mutants=(Mutant.HALF_IS_ENOUGH,))
REFUTABLE = replace(CLAIM, expectation=Expectation.REFUTED)

SILENT = replace(CLAIM, expectation=Expectation.NEVER_HAPPENS)

PROVED, NO_IDEA = ProofFound((), "e"), Unknown("no time", "e")

NEVER = NeverHappens("two sides are up", (), "e")


def refuted(steps: int) -> Refuted:
    return Refuted(Trace({}, (Step("crash", {}, {}),) * steps), "e", shortest=True)


def holds(depth: int) -> HoldsTo:
    return HoldsTo(depth, "e")


TABLE = [
    # what is asked, of which claim, the answer; as expected?, in words, and for programs
    (QueryKind.CLAIM, CLAIM, PROVED, True, "PROVED", "proved"),
    (QueryKind.CLAIM, CLAIM, refuted(1), False, "REFUTED in 1 step", "refuted"),
    (QueryKind.CLAIM, CLAIM, refuted(0), False, "REFUTED in 0 steps", "refuted"),
    (QueryKind.CLAIM, CLAIM, holds(6), None, "HOLDS TO 6", "holds"),
    (QueryKind.CLAIM, CLAIM, NO_IDEA, None, "UNKNOWN", "unknown"),
    (QueryKind.CLAIM, CLAIM, NEVER, None, "NEVER HAPPENS", "never happens"),
    (QueryKind.CLAIM, SILENT, NEVER, True, "NEVER HAPPENS", "never happens"),
    (QueryKind.CLAIM, SILENT, PROVED, False, "PROVED", "proved"),
    (QueryKind.CLAIM, REFUTABLE, NEVER, None, "NEVER HAPPENS", "never happens"),
    (QueryKind.CLAIM, REFUTABLE, refuted(2), True, "REFUTED in 2 steps", "refuted"),
    (QueryKind.CLAIM, REFUTABLE, PROVED, False, "PROVED", "proved"),
    (QueryKind.CLAIM, REFUTABLE, holds(6), None, "HOLDS TO 6", "holds"),
    (QueryKind.MUTANT, CLAIM, refuted(1), True, "REFUTED in 1 step", "refuted"),
    (QueryKind.MUTANT, CLAIM, PROVED, False, "PROVED", "proved"),
    (QueryKind.MUTANT, CLAIM, holds(6), None, "HOLDS TO 6", "holds"),
    (QueryKind.MUTANT, CLAIM, NO_IDEA, None, "UNKNOWN", "unknown"),
    (QueryKind.COVER, CLAIM, refuted(1), True, "REACHED in 1 step", "reached"),
    (QueryKind.COVER, CLAIM, holds(6), None, "NOT REACHED in 6 steps", "not reached"),
    # An unreachable cover must not count as good.
    (QueryKind.COVER, CLAIM, NEVER, None, "NEVER REACHED", "never reached"),
    (QueryKind.COVER, SILENT, NEVER, True, "NEVER REACHED", "never reached"),
    (QueryKind.COVER, SILENT, refuted(1), False, "REACHED in 1 step", "reached"),
    (QueryKind.COVER, CLAIM, NO_IDEA, None, "UNKNOWN", "unknown"),
]


@pytest.mark.parametrize("row", TABLE)
def test_a_result_says_its_verdict_and_whether_it_was_expected(row):
    asked, claim, answered, expected, text, word = row
    broken = Mutant.HALF_IS_ENOUGH if asked is QueryKind.MUTANT else None
    result = Result(Query(claim, asked, broken), answered, 0.0, {})
    assert result.as_expected is expected
    assert result.verdict_text == text
    assert result.verdict == word


def test_a_run_that_loops_is_refuted_for_ever(golden):
    round_trip = replace(refuted(2), trace=replace(refuted(2).trace, loop_start=0))
    result = Result(Query(CLAIM, QueryKind.CLAIM), round_trip, 0.0, {})
    golden(result.verdict_text)


def test_a_claim_is_asked_with_its_cover_and_thoroughly_with_its_mutants():
    plain = queries_about(CLAIM, thorough=False)
    assert [query.kind for query in plain] == [QueryKind.CLAIM, QueryKind.COVER]
    thorough = queries_about(CLAIM, thorough=True)
    mutants = [query for query in thorough if query.kind is QueryKind.MUTANT]
    assert [query.mutant for query in mutants] == list(CLAIM.mutants)
    for query in mutants:
        assert query.expectation is Expectation.REFUTED
        assert query.assumptions[-1] == "broken on purpose: half of the votes is enough"
        assert query.title == "no-split-brain, if half of the votes is enough"


def test_only_a_run_that_refutes_is_a_counterexample():
    shown = Result(Query(CLAIM, QueryKind.CLAIM), refuted(1), 0.0, {})
    reached = Result(Query(CLAIM, QueryKind.COVER), refuted(1), 0.0, {})
    assert shown.counterexample == shown.trace == reached.trace
    assert reached.counterexample is None
    assert reached.explanation() is None


def found(asked: QueryKind, answered: object, claim=CLAIM) -> Result:
    return Result(Query(claim, asked), answered, 0.0, {})


@pytest.mark.parametrize("answered", [PROVED, holds(6)])
def test_a_claim_about_what_never_happens_is_neither_proved_nor_held(answered):
    other = replace(CLAIM, name="another claim")
    told = complete_results(
        [
            found(QueryKind.COVER, NEVER),
            found(QueryKind.CLAIM, answered),
            found(QueryKind.CLAIM, PROVED, other),
        ]
    )
    assert [one.answer for one in told] == [NEVER, NEVER, PROVED]
    assert exit_code(told) == 4


PROVIDED = replace(CLAIM, name="comes-back", provided=SideCondition("it runs on", "runs-on"))
RUNS_ON = replace(CLAIM, name="runs-on")
ELSEWHERE = replace(split_brain(cluster(3)), name="runs-on")


@pytest.mark.parametrize(
    ("beside", "text", "word"),
    [
        ([], "PROVED if it runs on", "proved on condition"),
        ([found(QueryKind.CLAIM, PROVED, RUNS_ON)], "PROVED", "proved"),
        (
            [found(QueryKind.CLAIM, refuted(1), RUNS_ON)],
            "PROVED if it runs on",
            "proved on condition",
        ),
        (
            [found(QueryKind.CLAIM, holds(6), RUNS_ON)],
            "PROVED if it runs on",
            "proved on condition",
        ),
        ([found(QueryKind.COVER, PROVED, RUNS_ON)], "PROVED if it runs on", "proved on condition"),
        (
            [found(QueryKind.CLAIM, PROVED, ELSEWHERE)],
            "PROVED if it runs on",
            "proved on condition",
        ),
        (
            [found(QueryKind.CLAIM, PROVED, RUNS_ON), found(QueryKind.COVER, NEVER, RUNS_ON)],
            "PROVED if it runs on",
            "proved on condition",
        ),
    ],
)
def test_a_condition_is_said_unless_it_was_proved_of_the_same_cluster(beside, text, word):
    [told, *_] = complete_results([found(QueryKind.CLAIM, PROVED, PROVIDED), *beside])
    assert (told.verdict_text, told.verdict) == (text, word)
    assert told.as_expected


def test_no_condition_weakens_a_run():
    for answered in (refuted(1), holds(6), NO_IDEA):
        assert not found(QueryKind.CLAIM, answered, PROVIDED).condition
    assert not found(QueryKind.COVER, PROVED, PROVIDED).condition


@pytest.mark.parametrize("answered", [refuted(1), NO_IDEA])
def test_what_was_refuted_or_is_not_known_stays_so(answered):
    told = complete_results([found(QueryKind.CLAIM, answered), found(QueryKind.COVER, NEVER)])
    assert told[0].answer == answered
    assert exit_code(told) != 4


@pytest.mark.parametrize("answered", [holds(6), NO_IDEA])
@pytest.mark.parametrize("asked", [QueryKind.CLAIM, QueryKind.COVER])
def test_what_nobody_promised_need_not_be_decided(asked, answered):
    nobodys = replace(CLAIM, expectation=Expectation.OPEN)
    for claim, code, outcome in [(CLAIM, 3, Outcome.UNDECIDED), (nobodys, 0, Outcome.OPEN)]:
        result = found(asked, answered, claim)
        checked = Checked(Loaded(Plain(), None, ""), [result, found(QueryKind.CLAIM, PROVED)])
        assert CheckReport([checked]).exit_code == code
        assert result.outcome is outcome
        # The authors of a catalogue want to know.
        assert exit_code([result]) == 3


def test_a_claim_that_is_to_be_refuted_needs_no_cover():
    asked = {query.kind for query in queries_about(REFUTABLE, thorough=True)}
    assert QueryKind.COVER not in asked


SLUGS = [
    ("no-split-brain", "no-split-brain"),
    ("Berlin Hyper-V", "berlin-hyper-v"),
    ("survives-crash(2)", "survives-crash-2"),
    ("  a / b \\ c ", "a-b-c"),
    ("../../etc/passwd", "etc-passwd"),
]


@pytest.mark.parametrize(("name", "expected"), SLUGS)
def test_a_plain_name_makes_a_plain_file_name(name, expected):
    assert slug(name) == expected


@pytest.mark.parametrize(
    "name", ["東京", "Ä", "!!!", "", " ", "a" * 200, "\ud800", "CON\0", "é" * 90]
)
def test_every_name_makes_a_file_name_that_any_file_system_keeps(name):
    said = slug(name)
    assert said
    assert len(said) <= 60
    assert set(said) <= set("abcdefghijklmnopqrstuvwxyz0123456789-")


def test_long_and_foreign_names_that_differ_are_told_apart():
    names = ["a" * 200, "a" * 201, "東京", "大阪", "Köln", "Kiln", "K ln"]
    assert len({slug(name) for name in names}) == len(names)
