"""Every format reports the same failures, conditions, places and counts as the terminal."""

import html
import json
import re
import xml.etree.ElementTree as ET
from functools import cache
from pathlib import Path
from urllib.parse import unquote

import jsonschema
import pytest
from markdown_it import MarkdownIt

import quorate as api
from quorate.analysis.examples import cluster_examples, spec_examples
from quorate.checker import claim_files
from quorate.checker.advice import without_search
from quorate.checker.failures import Parts
from quorate.checker.results import Mark
from quorate.report.formats.annotations import annotations
from quorate.report.formats.junit import junit_text
from quorate.report.formats.markdown import markdown_text
from quorate.report.formats.sarif import sarif_text
from quorate.report.formats.schema import results_schema
from quorate.report.html.review import ReviewBuilder, page
from quorate.report.html.spec_review import spec_page, spec_review
from quorate.report.text import check as check_text
from quorate.report.text.summary import verdict_line
from tests.cli.running import quorate
from tests.cli.test_pytest_plugin import PLUGIN
from tests.sweeping import more

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

pytest_plugins = ("pytester",)

REPRESENTATIVES = (
    "availability-group",
    "corosync-qdevice",
    "etcd-kubernetes",
    "pacemaker-drbd",
    "patroni-synchronous",
    "proxmox-one-replica",
    "sentinel-three-hosts",
    "two-phase",
)
EXAMPLES = [
    *REPRESENTATIVES,
    *more(name for name in (*cluster_examples(), *spec_examples()) if name not in REPRESENTATIVES),
]


@pytest.fixture(autouse=True)
def _loaded_once(monkeypatch):
    """Let all formats share a spec's results. In separate runs, a warning can depend on whether
    the search or a solver answers first."""
    run = cache(claim_files._run)
    monkeypatch.setattr(claim_files, "_run", lambda file: run(file.resolve()))


def example(name):
    before = {*Path().iterdir()}
    quorate("init", name)
    [path] = {*Path().glob("[!.]*")} - before
    return path


def visible(markup):
    return html.unescape(re.sub("<[^>]*>", "", markup))


def strings(data):
    """Return the text in JSON data, with each place as the terminal writes it."""
    if isinstance(data, dict):
        return "{file}:{line}".format(**data) if "line" in data else strings([*data.values()])
    return "\n".join(map(strings, data)) if isinstance(data, list) else str(data)


class SummaryOnly(ReviewBuilder):
    """Leaves out the slow parts of a review, which do not show the report."""

    def sections(self):
        return ()

    def _map(self, review):
        return None


@pytest.mark.parametrize("name", EXAMPLES)
def test_every_format_agrees_with_the_terminal(name, pytester):
    path = example(name)
    terminal = quorate("check", path)
    [checked] = api.check(path).clusters
    report, data = checked.report, checked.to_json()
    jsonschema.validate(data["report"], results_schema()["$defs"]["report"])
    junit = ET.fromstring(junit_text([report]))
    [sarif] = json.loads(sarif_text([report]))["runs"]
    annotated = [*annotations([report])]
    tested = pytester.runpytest_inprocess(*PLUGIN, path)
    texts = {
        "Markdown": visible(MarkdownIt().render(markdown_text([report]))),
        "JUnit": "\n".join(junit.itertext()),
        "SARIF": strings(sarif),
        "JSON": strings(data["report"]),
        "pytest": tested.stdout.str(),
    }
    if path.suffix == ".py":
        review = spec_page(spec_review(checked, str, Parts([])))
    else:
        advice = checked.advice or without_search(checked.loaded, checked.results)
        review = page(SummaryOnly(checked, advice, str, 60, Parts([])).review())
        texts["-v"] = "\n".join((*check_text.lines(checked), verdict_line([report])))
        [audited] = api.audit(".", output="out").clusters
        texts["audit"] = visible(Path(f"out/clusters/{audited.file}.html").read_text("utf-8"))
    texts["page"] = visible(review)

    def printed(pattern):
        return re.findall(pattern, terminal.stdout, re.MULTILINE)

    def labelled(labels):
        return printed(rf"^(?:{labels}) +(.*?)(?: \(\S+:\d+\))?(?: \[[^\[]*\])?$")

    failures, conditions = labelled("fail"), labelled("only if")
    warnings = labelled("unknown|warning|  Warning:")
    places, fixes = (
        printed(r"^  --> ([^:]+:\d+)"),
        printed(r"Fix: .*|options: quorate advise|Add-Cl.*"),
    )
    [counts] = printed(r"^(?:PASS|FAIL): (.*?)\.(?: Add -v.*)?$")
    caveat = re.findall("not been validated against a real|were not validated", report.caveat)
    assert printed("not been validated against a real|were not validated") == [
        text for text in caveat if text != "were not validated"
    ]
    assert len(places) == len(printed(r"^  Fix: .*\(verified")) == len(printed(r"^ +\d+ \| "))
    assert len(places) == len(report.by_cause.marked(Mark.FAIL))
    assert bool(failures) == terminal.returncode == tested.ret
    assert len(caveat) == (path.suffix != ".py")

    alerted = [*failures, *warnings, *conditions, *places, *fixes]
    for kind, text in texts.items():
        wanted = [*alerted, *labelled("limit"), *caveat, counts]
        # The page has its own section for commands, and -v skips fewer checks.
        commands = [part for part in fixes if not part.startswith("Fix")]
        wanted = [part for part in wanted if not (kind == "page" and part in commands)]
        wanted += labelled("skipped") if kind != "-v" else []
        assert [part for part in wanted if part not in text] == [], kind
    assert [part for part in alerted if part not in unquote("\n".join(annotated))] == []
    is_cluster = name in cluster_examples()
    assert len(annotated) == len(failures) + len(warnings) + bool(conditions or is_cluster)
    assert ("estimate" in "".join(annotated)) == is_cluster
    # SARIF and JUnit keep an entry for each finding that the terminal lists under another.
    effects = [effect for finding in report.by_cause.findings for effect in finding.effects]
    alerts = {one["message"]["text"] for one in sarif["results"]}
    assert len(alerts) == len(failures + warnings + effects)
    failures += (effect.text for effect in effects if effect.mark is Mark.FAIL)
    assert {one.get("message") for one in junit.iter("failure")} == {*failures}
    # JUnit reports an unknown requirement as an error, and pytest reports it as a failure.
    unmet = int(junit.get("failures")) + int(junit.get("errors"))
    assert tested.parseoutcomes().get("failed", 0) == unmet
    for failure in report.marked(Mark.FAIL):
        chosen = quorate("check", path, "--property", failure.results[0].title).stdout
        assert all(
            part in chosen for part in (failure.text, str(failure.place), *failure.fix.changes)
        )


@pytest.mark.usefixtures("without_fixes")
def test_a_proof_whose_condition_has_failed_is_not_reported(pytester):
    [report] = api.check(pytester.path / example("sql-no-witness")).reports
    assert "the cluster keeps running" in [result.condition for result in report.results]
    assert not report.conditions
    assert "Roles recover automatically." not in report.proved


@pytest.mark.usefixtures("pytester")
@pytest.mark.parametrize(
    ("name", "title", "count"),
    [
        ("etcd-kubernetes", "survives-crash(1)", 2),
        ("pacemaker-sap-hana", "survives-isolation(1)", 1),
    ],
)
def test_json_and_certificates_state_every_condition(name, title, count):
    path = example(name)
    checked = api.check(path, claims=[title], output="out")
    [data] = (result.to_json() for result in checked.results if result.title == title)
    assert (data["verdict"], len(data["conditions"])) == ("proved on condition", count)
    for against in ([], [path]):
        results = api.recheck("out/certificates", against=against).results
        own = next(result for result in results if result.claim == title)
        assert own.is_confirmed
        stated = "\n".join(own.qualifications)
        assert [stated.count(text) for text in data["conditions"]] == [1] * count
    assert {*data["conditions"]} <= {*without_search(api.load(path), checked.results).conditions}


@pytest.mark.usefixtures("pytester")
@pytest.mark.parametrize(
    ("name", "title", "mark"),
    [
        ("failover-cluster-instance", "survives-two-harmless-faults", Mark.LIMIT),
        ("sql-no-witness", "last-man-stands", Mark.NOTE),
    ],
)
def test_only_a_weakness_of_every_such_design_is_a_limit(name, title, mark):
    assert [result.mark for result in api.check(example(name), claims=[title]).results] == [mark]


@pytest.mark.usefixtures("pytester")
def test_each_unknown_requirement_keeps_its_alert():
    path = example("corosync-three-nodes")
    path.write_text(path.read_text("utf-8").replace("provider:", "new: 1\nprovider:"), "utf-8")
    reports = api.check(path).reports
    assert "survives-crash(1)" in markdown_text(reports)
    [run] = json.loads(sarif_text(reports))["runs"]
    assert {"no-split-brain", "survives-crash(1)"} <= {alert["ruleId"] for alert in run["results"]}


@pytest.mark.usefixtures("pytester")
def test_an_unneeded_guard_is_a_warning():
    quorate("check", example("two-phase"), "--mutants", "--markdown", "m", "--sarif", "s")
    assert all("[unneeded-guard]" in Path(name).read_text("utf-8") for name in "ms")
