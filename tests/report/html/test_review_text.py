"""The review page does not contradict itself."""

import re
from dataclasses import replace

import pytest

from quorate.checker.advice import Advice, Repair
from quorate.checker.claim import SideCondition
from quorate.checker.family import Commands, Family, Loaded
from quorate.checker.notes import Note, NoteKind
from quorate.checker.results import Mark, Outcome
from quorate.errors import InputError, Place
from quorate.families.windows.family import Windows
from quorate.families.windows.readers import parse_native
from quorate.report.findings import Finding
from quorate.report.fixes import with_fixes
from quorate.report.html.answers import Answer
from quorate.report.html.audit import AuditedCluster, FleetAudit, cluster_page, fleet_page
from quorate.report.html.pages import today
from quorate.report.html.review import page
from quorate.report.reports import Checked
from quorate.report.text.notes import LABELS
from tests.handmade import WrittenRun, result
from tests.report.html.ready_review import REVIEW


def test_notes_have_the_labels_of_the_terminal_and_are_not_called_mistakes():
    kinds = [kind for kind in NoteKind if kind is not NoteKind.WARNING]
    text = page(replace(REVIEW, notes=[Note(kind, Place("a"), kind.name) for kind in kinds]))
    for kind in kinds:
        assert f">{LABELS[kind]}</span> {kind.name}." in text
    assert not re.search("misconfigured|unintended", text)


@pytest.mark.parametrize(
    ("code", "word"), [(0, "PASS"), (1, "FAIL"), (3, "UNKNOWN"), (4, "UNKNOWN")]
)
def test_the_exit_code_and_the_date_stand_before_the_answers(code, word):
    top = page(replace(REVIEW, report=replace(REVIEW.report, exit_code=code))).partition(
        'id="answers"'
    )[0]
    assert f"<strong>{word}</strong>" in top
    assert "2024-02-29" in top


def test_source_date_epoch_sets_the_date(monkeypatch):
    monkeypatch.setenv("SOURCE_DATE_EPOCH", "86399")
    assert today().isoformat() == "1970-01-01"


@pytest.mark.parametrize("value", ["yesterday", "1.5", "9" * 30])
def test_a_source_date_epoch_that_is_no_time_is_refused(monkeypatch, value):
    monkeypatch.setenv("SOURCE_DATE_EPOCH", value)
    with pytest.raises(InputError, match="seconds since 1970"):
        today()


def header_and_body(*results):
    text = 'name = "node-majority of 2"\nnodes = ["A", "B"]\nquorum.mode = "node-majority"'
    loaded = Windows().loaded(parse_native(text, "c.toml"))
    report = Checked(replace(loaded, notes=()), results).report
    review = replace(REVIEW, report=report, advice=Advice(loaded, ()))
    return page(review).split("</header>")


def test_every_failure_and_unknown_is_in_the_header():
    failed = [
        result(n, Outcome.NOT_AS_EXPECTED, WrittenRun(), violation=f"{n} fails") for n in "ab"
    ]
    header, _ = header_and_body(result("c", Outcome.UNDECIDED, topic="Back?"), *failed)
    assert re.findall('"headline">(.*?)<', header) == ["A fails.", "B fails.", "Nobody knows."]
    assert "has not been validated against a real cluster" in header


@pytest.mark.parametrize("outcome", [Outcome.NOT_AS_EXPECTED, Outcome.UNDECIDED])
def test_bad_news_without_a_failing_claim_is_a_warning(outcome):
    assert Answer("Wrong?", "Yes", outcome, "A setting.", None).mark is Mark.WARNING


def test_a_conditional_proof_is_a_pass_with_its_condition_in_the_header():
    header, _ = header_and_body(
        result("a", Outcome.AS_EXPECTED, provided=SideCondition("it rains"))
    )
    assert "<strong>PASS</strong> 1 check proved on 1 condition." in header
    assert "only if</span> it rains" in header


def test_an_accepted_finding_is_shown_with_its_reason():
    refuted = result("site", Outcome.NOT_AS_EXPECTED, WrittenRun())
    header, body = header_and_body(replace(refuted, accepted="<b>the site closes"))
    assert "1 accepted finding." in header
    assert "Reason: &lt;b&gt;the site closes" in body


class WithoutClaims(Family):
    def claims(self, config):
        return ()


@pytest.mark.parametrize(
    ("titles", "text"),
    [
        ("a", "Fix: add a witness (verified)."),
        ("ac", "Partial fix: add a witness (c still fails)."),
        ("b", "Fix: require less (verified). This relaxes the requirements."),
        ("c", "No fix was found. Time is up."),
    ],
)
def test_a_fix_promises_no_more_than_was_verified(titles, text):
    repairs = (
        Repair(None, ("add a witness",), frozenset("a"), {}, Commands(), ""),
        Repair(None, ("require less",), frozenset("b"), {}, Commands(), "", changes_promise=True),
    )
    loaded = Loaded(WithoutClaims(), None, "c.toml")
    advice = Advice(loaded, (*"abc",), repairs=repairs, tried="Time is up.")
    results = [result(title, Outcome.NOT_AS_EXPECTED) for title in titles]
    report = replace(REVIEW.report, findings=[Finding(Mark.FAIL, "", Place(""), results)])
    assert with_fixes(report, advice).findings[0].fix.text == text


@pytest.mark.parametrize(("family", "count"), [("windows", 1), ("corosync", 0), ("gone", 0)])
def test_audit_pages_state_the_caveat_of_the_family_once(family, count):
    cluster = AuditedCluster("x", "X", "", (), (), family=family)
    for text in (cluster_page(cluster, "1"), fleet_page(FleetAudit("1", "", (cluster,) * 2, 0))):
        assert text.count("has not been validated") == count


def test_the_audit_has_the_fixes_in_its_table_and_a_shared_caveat_once_below():
    finding = {"mark": "fail", "text": "Down.", "ids": [], "fix": {"text": "Fix: add a node."}}
    report = {"findings": [finding]}
    clusters = tuple(
        AuditedCluster("x", "X", "", (), (), family=family, report=report)
        for family in ("etcd", "patroni")
    )
    table, below = fleet_page(FleetAudit("1", "", clusters, 0)).split("</table>")
    assert (table.count("Fix: add a node."), table.count("not validated")) == (2, 0)
    assert below.count("etcd, patroni: ") == below.count("not validated") == 1
