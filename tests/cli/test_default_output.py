"""A plain `check`: failures, what was proved, the verdict, and accepted findings."""

import json
import re
import textwrap
import xml.etree.ElementTree as ET
from dataclasses import replace

import jsonschema
import pytest

import quorate as api
from quorate.checker.results import Result
from quorate.checker.selection import Selection
from quorate.report.builder import questions
from quorate.report.formats.annotations import annotations
from quorate.report.formats.schema import results_schema
from quorate.report.reports import Checked, CheckReport
from quorate.report.text.summary import verdict_line
from quorate.system import Unknown
from tests.cli.running import CLUSTERS, quorate, refused
from tests.sweeping import more

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

THREE = 'version = "2008"\nnodes = ["A", "B", "C"]\n[quorum]\nmode = "node-majority"\n'
TWO_CRASHES = THREE + "[survives]\ncrash = 2\n"
ACCEPT = '[[accept]]\nclaim = "survives-crash(2)"\nreason = "a fourth node is ordered"\n'
ROLE = '[[groups]]\nname = "my group"\nresources = [{ name = "R", possible_owners = ["A"] }]\n'
JARGON = ("as expected", "open", "doubtful", "defaulted", "premise", "cover")


@pytest.fixture
def check(tmp_path):
    def run(text, *options):
        (tmp_path / "c.toml").write_text(text, encoding="utf-8")
        return quorate("check", "c.toml", "--jobs", 1, *options, cwd=tmp_path)

    return run


def height(text):
    return sum(len(textwrap.wrap(line, 100)) or 1 for line in text.splitlines())


def last_line(run):
    return run.stdout.splitlines()[-1]


def test_healthy_cluster_passes_in_16_lines_without_jargon(check, golden):
    run = check(THREE)
    assert run.returncode == 0
    assert last_line(run).startswith("PASS: ")
    golden(run.stdout)
    assert height(run.stdout) <= 24
    assert not [word for word in JARGON if re.search(rf"\b{word}", run.stdout)]


def test_role_with_one_owner_fails_first_and_v_adds_the_acceptance(check):
    run = check(THREE + ROLE)
    assert run.returncode == 1
    assert last_line(run).startswith("FAIL: ")
    assert run.stdout.splitlines()[2].startswith("fail ")
    assert "[comes-back-after-crash]\n  --> c.toml:" in run.stdout
    assert height(run.stdout) <= 40
    verbose = check(THREE + ROLE, "-v").stdout
    assert "A crashes." in verbose
    assert "If you do not need it, set survives.crash = 0 for this role" in verbose
    assert 'property = "comes-back-after-crash", group = "my group", fault = ' in verbose
    assert not [word for word in JARGON if re.search(rf"\b{word}", run.stdout)]


def test_promise_that_never_happens_is_undecided_with_exit_4(check, golden):
    run = check(THREE + "[survives]\nsite = 1\n", "--quiet")
    assert run.returncode == 4
    golden(last_line(run))
    assert "proved  " not in run.stdout


def test_two_files_end_in_one_verdict_that_names_the_failing_one(tmp_path, golden):
    (tmp_path / "good.toml").write_text(THREE)
    (tmp_path / "bad.toml").write_text(TWO_CRASHES)
    run = quorate("check", "bad.toml", "good.toml", "--jobs", 1, cwd=tmp_path)
    verdicts = [line for line in run.stdout.splitlines() if line.startswith(("PASS", "FAIL"))]
    assert verdicts == [last_line(run)]
    golden(last_line(run))


@pytest.mark.parametrize("name", ["two-nodes", *more(["small/one-home"])])
@pytest.mark.usefixtures("without_fixes")
def test_shipped_cluster_has_the_same_verdict_with_and_without_v(name):
    plain, verbose = (quorate("check", CLUSTERS / f"{name}.toml", *v) for v in ([], ["-v"]))
    assert plain.returncode == verbose.returncode
    assert last_line(plain).startswith(f"{last_line(verbose)} Add -v")
    assert "no-split-brain-if-forced" in verbose.stdout


@pytest.mark.parametrize("path", sorted(CLUSTERS.rglob("*.toml")), ids=lambda path: path.stem)
def test_undecided_claims_that_a_plain_check_leaves_out_fail_nothing(path):
    loaded = api.load(path)
    every = Selection(loaded.family, loaded.config)
    asked = {*replace(every, plain=True).queries()}
    left_out = [query for query in every.queries() if query not in asked]
    assert left_out
    assert all(query.claim.topic for query in every.queries())
    results = every.completed(Result(q, Unknown("no time", "test"), 0.0, {}) for q in left_out)
    results = [result for result in results if result.is_modelled]
    report = CheckReport([Checked(loaded, results)])
    assert (report.exit_code, questions(results)) == (0, [])
    assert verdict_line(report.reports).startswith("PASS")


@pytest.mark.parametrize(
    ("text", "claim", "code"),
    [
        (THREE, "survives-crash(2)", 1),
        (TWO_CRASHES, "survives-crash(1)", 0),
        (THREE, "survives-planned-stop-then-crash", 1),
        (THREE, "survives-any-two-faults", 1),
        (THREE + ROLE + "survives.drain = false\n", "can-be-drained of my group", 1),
    ],
)
@pytest.mark.usefixtures("without_fixes")
def test_claim_that_is_not_promised_is_decided_by_name(check, text, claim, code):
    run = check(text, "--property", claim)
    assert run.returncode == code
    assert claim in run.stdout
    assert last_line(run).startswith(("PASS", "FAIL")[code])


@pytest.mark.parametrize("claim", ["survives-witness(1)", "survives-crash(4)", "survives-x(1)"])
def test_claim_that_does_not_apply_is_refused(check, claim):
    assert "there is no property" in refused(check(THREE, "--property", claim))


def test_unpromised_claim_is_unknown_if_an_unmodelled_setting_touches_survival(check):
    setting = '[[unmodelled]]\nsetting = "X = 1"\ntouches = "survival"\nwhy = "it matters"\n'
    assert check(TWO_CRASHES + setting, "--property", "survives-crash(1)").returncode == 3


def test_accepted_finding_passes_and_is_shown_in_every_format(check, tmp_path):
    files = ("--junit", "j.xml", "--sarif", "s.json", "--markdown", "m.md")
    run = check(TWO_CRASHES + ACCEPT, *files)
    reason = "a fourth node is ordered"
    assert run.returncode == 0
    assert "1 accepted finding" in last_line(run)
    assert re.search(rf"(?m)^accepted .*{reason}", run.stdout)
    assert ET.parse(tmp_path / "j.xml").find(".//skipped").get("message") == f"accepted: {reason}"
    results = json.loads((tmp_path / "s.json").read_text())["runs"][0]["results"]
    assert "survives-crash(2)" not in [result["ruleId"] for result in results]
    assert f"Reason: {reason}" in (tmp_path / "m.md").read_text()
    report = api.check(tmp_path / "c.toml", claims=["survives-crash(2)"])
    finding = report.to_json()[0]["findings"][0]
    assert (finding["verdict"], finding["accepted"]) == ("refuted", reason)
    jsonschema.validate(report.to_json(), results_schema())
    assert any(
        line.startswith("::notice") and reason in line for line in annotations(report.reports)
    )


@pytest.mark.parametrize("command", [("review", "in/c.toml"), ("audit", "in")])
def test_accepted_finding_passes_and_is_marked_in_a_page(tmp_path, command):
    (tmp_path / "in").mkdir()
    (tmp_path / "in" / "c.toml").write_text(TWO_CRASHES + ACCEPT + ACCEPT.replace("(2)", "(9)"))
    run = quorate(*command, "-o", "out", "--jobs", 1, cwd=tmp_path)
    assert run.returncode == 0, run.stderr
    pages = "".join(page.read_text("utf-8") for page in (tmp_path / "out").rglob("*.html"))
    for text in ("1 accepted finding", "a fourth node is ordered", "matches no finding"):
        assert text in pages


@pytest.mark.usefixtures("without_fixes")
def test_acceptance_for_another_role_accepts_nothing_and_is_reported(check):
    accept = '[[accept]]\nclaim = "can-be-drained"\ngroup = "other"\nreason = "why not"\n'
    run = check(THREE + ROLE + accept, "--property", "can-be-drained")
    assert run.returncode == 1
    assert "'can-be-drained' for 'other' matches no finding" in run.stdout


def test_acceptance_of_a_proved_claim_is_reported_with_its_line(check, golden):
    run = check(THREE + ACCEPT.replace("(2)", "(1)"))
    assert run.returncode == 0
    golden(run.stdout)
    assert "warning" in last_line(run)


@pytest.mark.parametrize("reason", ["", 'reason = " "\n'])
def test_acceptance_without_a_reason_is_refused(check, reason):
    assert "reason" in refused(check(f'{THREE}[[accept]]\nclaim = "recovers"\n{reason}'))


def test_convert_keeps_the_acceptance_of_a_supplement(tmp_path, golden):
    (tmp_path / "export.txt").write_text(EXPORT)
    (tmp_path / "more.toml").write_text(ACCEPT)
    run = quorate("convert", "export.txt", "--with", "more.toml", "-o", "c.toml", cwd=tmp_path)
    assert run.returncode == 0, run.stderr
    [acceptance] = api.load(tmp_path / "c.toml").config.acceptances
    golden((acceptance.claim, acceptance.reason))


EXPORT = """\
PS C:\\> Get-ClusterNode

Name ID State
---- -- -----
A    1  Up
B    2  Up
C    3  Up

PS C:\\> Get-ClusterQuorum | Format-List *

Cluster        : Lab
QuorumResource :
QuorumType     : NodeMajority
"""


PAIR = 'version = "2022"\nnodes = ["A", "B"]\n[quorum]\nmode = "node-majority"\n'
RECOVERY = """\
version = "2022"
sites = ["Main", "Far"]
nodes = [
    { name = "A", site = "Main" },
    { name = "B", site = "Main" },
    { name = "C", site = "Far", votes = 0 },
]
quorum.mode = "node-and-cloud-majority"
witness.name = "account"
survives.site = 0
[[groups]]
name = "SalesAG"
automatic_failover_set = ["A", "B"]
resources = [{ name = "AG", kind = "SQL Server Availability Group" }]
"""


def test_each_failure_appears_once_and_the_last_line_counts_them(check):
    text = check(PAIR).stdout
    assert "Windows may choose either node, and in this trace it chose A" in text
    assert [text.count(part) for part in ("\nfail ", "  --> ", "Start:", "Fix:")] == [1, 1, 1, 1]
    assert text.splitlines()[-1].startswith("FAIL: 1 failure, ")


@pytest.mark.usefixtures("without_fixes")
def test_vote_that_a_setting_decides_is_not_called_a_choice(check):
    text = check(PAIR + 'lower_priority = "B"\n', "--property", "survives-crash(1)").stdout
    assert "only one node a vote; here, this was A." in text


def test_site_0_is_named_and_questions_are_in_order_on_one_screen(check, golden):
    text = check(RECOVERY).stdout
    golden(text)
    parts = ("split brain", "node crash", "of the witness", "patched", "in order", "recover")
    assert sorted(parts, key=" ".join(text.split()).index) == [*parts]
    assert height(text) <= 24, text


def test_only_switches_that_apply_are_named(tmp_path, golden):
    off = "[survives]\ncrash = 0\nsite = 0\nwitness = 0\n"
    (tmp_path / "c.toml").write_text(THREE + off + ROLE + "survives.drain = false\n")
    loaded = api.load(tmp_path / "c.toml")
    golden([*loaded.family.not_checked(loaded.config)])


def test_steps_say_that_roles_are_not_checked_and_what_if_names_manual_failover(tmp_path, golden):
    steps = ["lose-site Main", "force C"]
    promise = f'survives.what_if = [{{ name = "DR", steps = {json.dumps(steps)} }}]'
    (tmp_path / "c.toml").write_text(RECOVERY.replace("survives.site = 0", promise))
    loaded = api.load(tmp_path / "c.toml")
    topics = [claim.topic for claim in loaded.family.claims(loaded.config)]
    golden(topics)
    text = quorate("what-if", "c.toml", *steps, cwd=tmp_path).stdout
    assert "waits for a forced failover" in text


def test_named_claim_that_is_refuted_as_expected_is_in_the_last_line(check, golden):
    run = check(THREE, "--property", "no-split-brain-if-forced")
    assert run.returncode == 0
    golden(last_line(run))


def test_named_claim_that_is_proved_is_quoted(check, golden):
    run = check(THREE.replace('"C"', '"C", "D", "E"'), "--property", "survives-crash(2)")
    assert "proved    survives-crash(2): the cluster runs " in run.stdout
    assert "one after another" in run.stdout
    golden(last_line(run))
