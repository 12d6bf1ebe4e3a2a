"""The fix that a failing check names, and the shortcuts of the search for it."""

from dataclasses import replace
from pathlib import Path

import pytest
from click.testing import CliRunner

import quorate
from benchmarks.clusters import two_sites_file
from benchmarks.databases import sentinel_files, written
from quorate.checker import advice
from quorate.checker.budget import NO_WORK
from quorate.checker.comparison import by_title
from quorate.checker.deciding.solve import solve
from quorate.checker.parallel.run import Limits
from quorate.checker.results import Mark
from quorate.checker.selection import Selection
from quorate.cli import main
from quorate.inputs.loading import read_one
from tests.sweeping import more

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

DESIGNS = Path(__file__).parents[1] / "testdata" / "designs"
LIMITS = Limits(processes=1)


@pytest.fixture
def example(tmp_path, monkeypatch):
    def write(name):
        monkeypatch.chdir(tmp_path)
        assert CliRunner().invoke(main, ["init", name]).exit_code == 0
        [path] = tmp_path.glob("[!.]*")
        return path

    return write


def checked(path, limits=LIMITS, **options):
    [cluster] = quorate.check(path, limits=limits, **options).clusters
    return cluster


@pytest.mark.parametrize("name", ["sql-no-witness", "pacemaker-late-fencing", "etcd-two-zones"])
def test_the_fix_is_the_first_of_advise(example, name):
    path = example(name)
    [fix] = checked(path).advice.repairs
    assert fix.to_json() == quorate.advise(path, limits=LIMITS).repairs[0].to_json()


def test_independent_failures_of_a_database_get_their_own_decisions(tmp_path):
    files = {
        name: text.replace("appendonly yes", 'save ""').replace("6379 2", "6379 3")
        for name, text in sentinel_files().items()
        if name != "h3/redis.conf"
    }
    [fix] = checked(written(tmp_path, files)).advice.repairs
    assert fix.decisions_for("no-loss-on-restart") == ("set appendonly to yes",)
    assert fix.decisions_for("survives-crash(1)") == ("set quorum to 2",)


def test_promising_less_is_no_fix(tmp_path, monkeypatch):
    for decisions in ("decisions._witnesses", "search.more_nodes"):
        monkeypatch.setattr(f"quorate.families.windows.advice.{decisions}", lambda *_: ())
    path = two_sites_file(tmp_path)
    assert quorate.advise(path, limits=LIMITS).repairs[0].changes_promise
    found = checked(path).advice
    assert (found.repairs, found.not_finished) == ((), ())
    assert "manual failover" not in found.tried


@pytest.mark.parametrize("name", ["corosync-split-brain", "sql-no-witness"])
def test_a_search_that_runs_out_of_work_says_so(example, name):
    found = checked(example(name), replace(LIMITS, first_fix_within=1)).advice
    assert (found.repairs, found.tried, found.not_finished) == ((), NO_WORK, found.failing)


def test_an_error_in_the_search_does_not_cost_the_verdict(example, monkeypatch):
    monkeypatch.setattr("quorate.analysis.fixes.find_advice", lambda *_: 1 / 0)
    found = checked(example("corosync-split-brain")).advice
    assert found.not_finished == ("no-split-brain",)
    assert "ZeroDivisionError" in found.tried


@pytest.mark.parametrize("name", ["etcd-two-zones", *more(["patroni-same-site"])])
@pytest.mark.usefixtures("without_fixes")
def test_the_engines_refute_every_edit_that_the_replay_in_python_rules_out(example, name):
    title = "survives-site(1)"
    cluster = checked(example(name))
    family, old = cluster.loaded.family, by_title(cluster.results)[title]
    ruled_out = [
        Selection(family, edit.config, (title,))
        for edit in family.edits(cluster.loaded.config)
        for claim in family.claims(edit.config)
        if claim.title == title and advice._is_broken_again(claim, old)
    ]
    assert {by_title(solve(edit, LIMITS))[title].verdict for edit in ruled_out} == {"refuted"}


def test_an_unknown_result_that_the_fix_settles_is_part_of_the_failure(example):
    report = checked(example("pacemaker-late-fencing")).report
    [failure] = report.by_cause.findings
    assert failure.effects == report.marked(Mark.UNKNOWN) != []
    assert "unknown" not in report.tally


@pytest.mark.parametrize(
    ("name", "word"),
    [
        ("pacemaker-late-fencing", "150"),
        ("sql-no-witness", "share"),
    ],
)
def test_the_search_goes_on_after_a_fix_that_compare_rejects(example, monkeypatch, name, word):
    path = example(name)
    family = type(read_one([path], None).family)
    monkeypatch.setattr(family, "safeguards", lambda self, c: {"it": word not in self.dump(c)})
    found = checked(path).advice
    assert not found.not_helped
    assert word not in " ".join(found.repairs[0].decisions)


def test_a_defect_leaves_the_fix_for_another_mistake_unverified():
    report = checked(DESIGNS / "three-mistakes.sh").report.by_cause
    fencing, order = (finding for finding in report.findings if finding.fix)
    assert fencing.fix.text.startswith("Possible fix: add a fence device for n3")
    assert "comes-back-after-crash of fs" in fencing.also
    assert order.fix.is_verified


def test_an_objective_that_the_fix_leaves_unknown_stays_a_finding(tmp_path):
    (tmp_path / "with.toml").write_text("objectives.takeover = 30", encoding="utf-8")
    report = checked(DESIGNS / "banned-and-unfenced.crm", supplement=tmp_path / "with.toml").report
    [missed] = (finding for finding in report.by_cause.findings if finding.objective)
    assert missed.fix.text.startswith("Possible fix")
