"""Writes reports as JUnit XML, which build servers show as tests.

Each cluster is a test suite, and each query a test case. Jenkins, GitLab and the Maven Surefire
plugin share this dialect.
"""

import xml.etree.ElementTree as ET
from collections import Counter
from collections.abc import Sequence

from quorate.checker.results import Mark, Result
from quorate.errors import NOT_USABLE, Place
from quorate.report.findings import Report
from quorate.report.formats.cases import numbered, subjects
from quorate.report.text.summary import case_text, details, overview
from quorate.text import escaped, without_log_commands

_TAGS = {Mark.FAIL: "failure", Mark.UNKNOWN: "error"}


def junit_text(reports: Sequence[Report]) -> str:
    """Return the text of the file."""
    root = ET.Element("testsuites", name="quorate")
    every = [subject for report in reports for subject in subjects(report)]
    uses = Counter(_class_name(name) for name, _, _ in every)
    names = numbered(
        f"{name} ({place.source})" if place and uses[_class_name(name)] > 1 else name
        for name, place, _ in every
    )
    for report in reports:
        suites = [_suite(next(names), report, results) for _, _, results in subjects(report)]
        ET.SubElement(suites[0], "system-out").text = overview(report)
        root.extend(suites)
    _add_counts(root)
    ET.indent(root)
    text = without_log_commands(ET.tostring(root, encoding="unicode"))
    return f"<?xml version='1.0' encoding='utf-8'?>\n{text}\n"


def _class_name(name: str) -> str:
    """Build servers group by the part before a dot, and a name may contain one."""
    return escaped(f"quorate.{name.replace('.', '_')}")


def _suite(name: str, report: Report, results: Sequence[Result]) -> ET.Element:
    suite = ET.Element("testsuite", name=escaped(name))

    def add_case(title: str, place: Place | None, seconds: float) -> ET.Element:
        case = ET.SubElement(suite, "testcase", classname=_class_name(name), name=escaped(title))
        case.set("time", f"{seconds:.3f}")
        if place:
            case.set("file", escaped(place.source))
        if place and place.line:
            case.set("line", str(place.line))
        return case

    for result, title in zip(results, numbered(r.title for r in results), strict=True):
        case = add_case(title, report.place_of(result), result.seconds)
        if result.mark is not Mark.PASS or result.qualifiers:
            ET.SubElement(case, *_status(report, result)).text = case_text(report, result)
    for objective in report.objectives:
        case = add_case(objective.id, objective.place, 0.0)
        for finding in (one for one in report.findings if one.objective == objective.id):
            attributes = {"message": finding.text, "type": "objective"}
            ET.SubElement(case, _TAGS[finding.mark], attributes).text = details(report, finding)
    for change in report.changes:
        worst = min(change.findings, key=lambda finding: finding.mark.rank, default=None)
        case = add_case(str(change.place), worst.place if worst else change.place, 0.0)
        if worst:
            tag = _TAGS.get(worst.mark)
            attributes = {"message": worst.text, "type": change.label} if tag else {}
            text = "\n\n".join(details(report, finding) for finding in change.findings)
            ET.SubElement(case, tag or "system-out", attributes).text = text
    of_clusters = [finding for change in report.changes for finding in change.findings]
    for gap in (f for f in report.marked(Mark.UNKNOWN) if f.regression and f not in of_clusters):
        case = add_case(str(gap.place), gap.place, 0.0)
        ET.SubElement(case, "error", message=gap.text, type="unlisted").text = details(report, gap)
    for finding in filter(None, [report.status_finding]):
        case = add_case("status", finding.place, 0.0)
        attributes = {"message": (*report.opening, finding.text)[0], "type": "undecided"}
        ET.SubElement(case, "error", attributes).text = details(report, finding)
    is_unusable = report.exit_code == NOT_USABLE and not report.changes
    errors = report.findings if is_unusable else report.defects
    titles = numbered(error.note.id if error.note else str(error.place) for error in errors)
    for error, title in zip(errors, titles, strict=True):
        case = add_case(title, error.place, 0.0)
        failure = ET.SubElement(case, "failure", message=error.text, type="verdict")
        failure.text = details(report, error)
    for outcome in suite.iterfind("testcase/*") if report.is_baseline else ():
        if outcome.tag in {"failure", "error"}:
            outcome.tag, outcome.attrib = (
                "skipped",
                {"message": f"baseline: {outcome.get('message')}"},
            )
    _add_counts(suite)
    return suite


def _status(report: Report, result: Result) -> tuple[str, dict[str, str]]:
    """Return the tag and the attributes of the element that holds the text of a test case."""
    finding = report.finding_of(result)
    message = escaped(finding.text if finding else result.verdict_text)
    match result.mark:
        case Mark.FAIL:
            return "failure", {"message": message, "type": "verdict"}
        case Mark.UNKNOWN if result.is_undecided:
            return "error", {"message": message, "type": "undecided"}
        case Mark.UNKNOWN:
            return "skipped", {"message": message}
        case Mark.ACCEPTED:
            return "skipped", {"message": escaped(f"accepted: {result.accepted}")}
        case Mark.WARNING | Mark.LIMIT | Mark.NOTE | Mark.PASS:
            return "system-out", {}


def _add_counts(element: ET.Element) -> None:
    tags = {"tests": "testcase", "failures": "failure", "errors": "error", "skipped": "skipped"}
    for attribute, tag in tags.items():
        element.set(attribute, str(len([*element.iter(tag)])))
    seconds = sum(float(case.attrib["time"]) for case in element.iter("testcase"))
    element.set("time", f"{seconds:.3f}")
