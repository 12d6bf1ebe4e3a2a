"""Results as JUnit, SARIF, Markdown and annotations: each format shows every outcome, and no name
can inject markup."""

import json
import re
import xml.etree.ElementTree as ET
from dataclasses import replace
from pathlib import Path

import pytest
from hypothesis import given, strategies as st
from markdown_it import MarkdownIt

from quorate import __version__
from quorate.checker.claim import Expectation
from quorate.checker.claim_files import CLAIM_FILES, ClaimFiles
from quorate.checker.family import Loaded
from quorate.checker.results import Outcome
from quorate.errors import Place
from quorate.report.formats.annotations import annotations
from quorate.report.formats.junit import junit_text as junit
from quorate.report.formats.markdown import markdown_text as markdown
from quorate.report.formats.sarif import sarif_text as sarif
from quorate.report.reports import VerifyReport, Written
from tests.handmade import with_claim
from tests.report.formats.reports import HOSTILE, RUN, SEVERITIES, report, report_of, result

JUNIT = {
    Outcome.AS_EXPECTED: [],
    Outcome.OPEN: ["system-out"],
    Outcome.ACCEPTED: ["skipped"],
    Outcome.NOT_AS_EXPECTED: ["failure"],
    Outcome.UNDECIDED: ["error"],
    Outcome.NEVER_HAPPENS: ["skipped"],
}

SARIF = {
    Outcome.OPEN: ("fail", "note"),
    Outcome.NOT_AS_EXPECTED: ("fail", "error"),
    Outcome.UNDECIDED: ("fail", "warning"),
    Outcome.NEVER_HAPPENS: ("fail", "warning"),
}

ANNOTATED = {
    Outcome.AS_EXPECTED: None,
    Outcome.OPEN: "notice",
    Outcome.ACCEPTED: "notice",
    Outcome.NOT_AS_EXPECTED: "error",
    Outcome.UNDECIDED: "warning",
    Outcome.NEVER_HAPPENS: "warning",
}


def only(outcome: Outcome):
    """The report with only the result of one outcome."""
    [subject] = report()
    return [report_of([one for one in subject.results if one.outcome is outcome])]


@pytest.mark.parametrize("outcome", Outcome)
def test_junit_distinguishes_failures_from_undecided_claims(outcome):
    root = ET.fromstring(junit(only(outcome)))
    [case] = root.iter("testcase")
    assert [child.tag for child in case] == JUNIT[outcome]
    assert case.get("file") == "sites/my cluster.toml"
    assert case.get("line") == "7"
    counted = {tag: int(root.get(tag, "")) for tag in ("tests", "failures", "errors", "skipped")}
    assert counted == {
        "tests": 1,
        "failures": JUNIT[outcome] == ["failure"],
        "errors": JUNIT[outcome] == ["error"],
        "skipped": JUNIT[outcome] == ["skipped"],
    }


def test_junit_has_the_run_and_the_line_that_replays_it():
    [case] = ET.fromstring(junit(only(Outcome.NOT_AS_EXPECTED))).iter("testcase")
    told = case.findtext("failure") or ""
    assert "Nothing runs." in told
    assert "Start: All run.\n1. N1 crashes." in told
    assert 'Replay: quorate show "quorate1:abc"' in told
    assert "Diagram: out/one.svg" in told


@pytest.mark.parametrize("outcome", SARIF)
def test_sarif_has_a_kind_and_a_level_for_each_outcome(outcome):
    [run] = json.loads(sarif(only(outcome)))["runs"]
    [found] = run["results"]
    assert (found["kind"], found["level"]) == SARIF[outcome]
    assert run["tool"]["driver"]["rules"][found["ruleIndex"]]["id"] == found["ruleId"]
    where = found["locations"][0]["physicalLocation"]
    assert where["artifactLocation"]["uri"] == "sites/my%20cluster.toml"
    assert where["region"] == {"startLine": 7}


def test_sarif_leaves_out_an_accepted_finding():
    assert sarif_run(*only(Outcome.ACCEPTED))["results"] == []


def sarif_run(*subjects):
    return json.loads(sarif(subjects))["runs"][0]


def test_sarif_has_the_version_in_both_notations():
    driver = sarif_run(*report())["tool"]["driver"]
    assert driver["version"] == __version__
    assert re.fullmatch(r"\d+\.\d+\.\d+(-dev\.\d+)?", driver["semanticVersion"])


def test_proofs_limits_and_expected_refutations_raise_no_alert():
    limit = with_claim(result(Outcome.OPEN, run=RUN), limit="Any pair can stop.")
    clean = report_of([result(Outcome.AS_EXPECTED), result(Outcome.AS_EXPECTED, "B", RUN), limit])
    assert clean.verdict == "PASS: 1 check proved, 1 limit, 1 expected result"
    assert sarif_run(clean)["results"] == [*annotations([clean])] == []


def test_a_limit_that_is_required_is_a_failure():
    limit = with_claim(result(Outcome.NOT_AS_EXPECTED, run=RUN), limit="Any pair can stop.")
    assert report_of([limit]).verdict == "FAIL: 1 failure"


@pytest.mark.parametrize("place", [None, Place(""), Place("export.json")])
def test_sarif_without_lines_or_sources_still_has_regions_and_help(place):
    bare = with_claim(replace(result(Outcome.NOT_AS_EXPECTED), place=place), sources=(), why="")
    run = sarif_run(report_of([bare], source=place.source if place else ""))
    where = run["results"][0]["locations"][0]["physicalLocation"]
    assert where["region"] == {"startLine": 1}
    assert where["artifactLocation"]["uri"]
    for rule in run["tool"]["driver"]["rules"]:
        assert rule["fullDescription"]["text"]
        assert rule["help"]["text"]


def test_sarif_messages_have_no_placeholders_or_links():
    for found in sarif_run(*report("{0} [a](b)"))["results"]:
        assert found["message"]["text"].startswith("{{0}} [a] (b): ")


@pytest.mark.parametrize(
    ("name", "source"), [("a.b", "other.toml"), ("a_b", "other.toml"), ("a.b", "one.toml")]
)
def test_clusters_of_one_name_have_different_test_names_and_fingerprints(name, source):
    [subject] = report("a.b")
    first = replace(subject, place=Place("one.toml"))
    second = replace(subject, name=name, place=Place(source))
    cases = list(ET.fromstring(junit([first, second])).iter("testcase"))
    assert len({(case.get("classname"), case.get("name")) for case in cases}) == len(cases)
    prints = [str(found["partialFingerprints"]) for found in sarif_run(first, second)["results"]]
    assert len(set(prints)) == len(prints)


def test_a_fingerprint_does_not_depend_on_the_other_files():
    [subject] = report()
    other = replace(subject, place=Place("other.toml"))
    alone, together = sarif_run(subject)["results"], sarif_run(other, subject)["results"]
    assert alone[-1]["partialFingerprints"] == together[-1]["partialFingerprints"]


def test_sarif_steps_through_a_run_that_is_news():
    [run] = json.loads(sarif(only(Outcome.OPEN)))["runs"]
    [flow] = run["results"][0]["codeFlows"]
    steps = flow["threadFlows"][0]["locations"]
    assert [step["location"]["message"]["text"] for step in steps] == ["All run.", "N1 crashes."]


def test_sarif_says_the_same_query_with_the_same_fingerprint_whatever_was_found():
    def fingerprints(outcome: Outcome) -> object:
        changed = with_claim(result(outcome), name="no-split-brain")
        one = [report_of([changed])]
        return json.loads(sarif(one))["runs"][0]["results"][0]["partialFingerprints"]

    assert fingerprints(Outcome.UNDECIDED) == fingerprints(Outcome.NOT_AS_EXPECTED)


def test_an_absolute_path_is_a_file_address():
    root = Path.cwd().anchor
    place = Place(str(Path(root, "srv", "c.toml")), 1)
    moved = report_of([replace(result(Outcome.NOT_AS_EXPECTED), place=place)])
    [found] = json.loads(sarif([moved]))["runs"][0]["results"]
    uri = found["locations"][0]["physicalLocation"]["artifactLocation"]["uri"]
    assert uri == f"{Path(root).as_uri()}srv/c.toml"


@pytest.mark.parametrize("outcome", Outcome)
def test_annotations_stand_at_the_line_of_the_file(outcome):
    said = list(annotations(only(outcome)))
    level = ANNOTATED[outcome]
    if level is None:
        assert said == []
        return
    [line] = said
    assert line.startswith(f"::{level} file=sites/my cluster.toml,line=7,title=Berlin%3A ")


def test_only_the_notes_that_the_terminal_shows_appear_in_each_format():
    whole = report()
    for text in (markdown(whole), junit(whole), sarif(whole)):
        shown = [kind.value for kind in SEVERITIES if f"Berlin is {kind.value}" in text]
        assert shown == ["warning", "now"]
    assert sum("Berlin is" in line for line in annotations(whole)) == 1
    notes = [one for one in sarif_run(*whole)["results"] if one["ruleId"].startswith("note-")]
    assert [(one["ruleId"], one["level"]) for one in notes] == [("note-warning", "warning")]


@pytest.mark.parametrize(
    ("code", "word"), [(0, "PASS"), (1, "FAIL"), (2, "FAIL"), (3, "UNKNOWN"), (4, "UNKNOWN")]
)
def test_the_comment_opens_with_what_the_exit_code_says(code, word):
    assert markdown([replace(report()[0], exit_code=code)]).startswith(f"## {word}: ")


def test_the_comment_has_the_failures_first_and_folds_the_rest(golden):
    golden(markdown(report()))


def test_a_long_comment_loses_its_folded_parts_first_and_always_fits():
    [subject] = report()
    many = [replace(subject, findings=subject.findings[:1] * 50)]
    full = markdown(many)
    short, shortest = markdown(many, len(full) - 1), markdown(many, 1000)
    assert (full.count("N1 crashes"), short.count("N1 crashes")) == (50, 0)
    assert short.count("**Fail:**") == 50
    assert len(shortest) <= 1000
    assert all("was shortened" in text for text in (short, shortest))


def test_one_failure_of_many_roles_is_reported_once_and_keeps_an_alert_for_each_role():
    many = [report_of([result(Outcome.NOT_AS_EXPECTED, f"G{n}", RUN) for n in range(9)])]
    assert markdown(many).count("**Fail:**") == len([*annotations(many)]) == 1
    assert "The same applies to G1, G2, G3 and 5 others." in markdown(many)
    assert len({str(one["partialFingerprints"]) for one in sarif_run(*many)["results"]}) == 9


def test_no_name_is_more_than_a_name():
    hostile = report(HOSTILE, HOSTILE)
    root = ET.fromstring(junit(hostile))
    assert [case.tag for case in root.iter("testcase")] == ["testcase"] * len(Outcome)
    assert all(line.isprintable() for line in annotations(hostile))
    assert all(line.split("::")[1].count("=") == 3 for line in annotations(hostile))
    text = markdown(hostile)
    assert "<script>" not in MarkdownIt().render(text)
    assert "\x1b" not in text
    json.loads(sarif(hostile))


@pytest.mark.slow
@given(st.text(), st.text())
def test_every_name_can_be_written(name, title):
    any_report = report(name, title)
    ET.fromstring(junit(any_report).encode("utf-8"))
    json.loads(sarif(any_report))
    assert all("\n" not in line for line in annotations(any_report))
    markdown(any_report).encode("utf-8")


def test_an_undecided_open_claim_is_an_error_for_verify(tmp_path):
    [undecided] = only(Outcome.UNDECIDED)[0].results
    results = [with_claim(undecided, expectation=Expectation.OPEN)]
    loaded = Loaded(CLAIM_FILES, ClaimFiles(tmp_path, {results[0].claim: tmp_path}), "claims.py")
    verified = VerifyReport(results, Written(), loaded)
    assert verified.exit_code == 3
    assert ET.fromstring(junit([verified.report])).get("errors") == "1"
