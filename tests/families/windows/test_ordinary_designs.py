"""Ordinary designs are decided, and each mistake gives one finding with a good fix."""

from pathlib import Path

import pytest

from quorate.analysis.check import check_each, ignore
from quorate.analysis.inputs import read_one
from quorate.checker.parallel.run import Limits
from quorate.checker.results import Mark
from tests.families.windows.ordinary_designs import design
from tests.sweeping import more

pytestmark = pytest.mark.slow

DESIGNS = Path(__file__).parents[2] / "testdata" / "designs"
QUICK_SEEDS = (4, 6, 36, 44)


def checked(path):
    [cluster] = check_each(
        [read_one([path], None)], (), None, Limits(processes=1), ignore, plain=True
    )
    return cluster


@pytest.mark.parametrize("seed", [*QUICK_SEEDS, *more(sorted({*range(200)} - {*QUICK_SEEDS}))])
def test_a_generated_design(tmp_path, seed):
    generated, path = design(seed), tmp_path / "design.toml"
    path.write_text(generated.text, encoding="utf-8")
    cluster = checked(path)
    report = cluster.report.by_cause
    assert [result.title for result in cluster.results if result.is_undecided] == []
    assert len(report.findings) <= 5
    failures = report.marked(Mark.FAIL)
    assert bool(generated.mistakes) <= len(failures) <= len(generated.mistakes)
    assert all(failure.fix.is_verified for failure in failures)
    for name, is_present in generated.mistakes.items():
        assert not is_present(cluster.advice.repairs[0].config.cluster), name


def test_a_missing_address_does_not_hide_the_missing_node():
    report = checked(DESIGNS / "one-subnet.toml").report
    quorum, address = report.by_cause.findings
    assert quorum.fix.changes[0] == "add the node N4 in Two"
    assert address.text == "If G2 moves to N3, its IP address cannot come online."
    assert "a new IP address in subnet 10.2.0.0/24" in address.fix.changes[0]
    assert all(name in address.also for name in ("can-run-without-site", "owner-without-subnet"))
    assert report.tally.startswith("2 failures")
    assert len(report.to_json()["findings"]) == 2 + len(address.effects) + len(quorum.effects)


def test_a_new_node_must_avoid_the_failure_domain():
    [failure] = checked(DESIGNS / "one-ups.toml").report.marked(Mark.FAIL)
    assert failure.fix.changes == ("add the node ERP-N4, but not on UPS A",)


def written(path, tables="", role="", server=""):
    (path / "c.toml").write_text(
        f"""version = "2022"
        nodes = ["A", "B", "C"]
        quorum.mode = "node-majority"
        {tables}
        [[groups]]
        name = "Files"
        {role}
        resources = [
          {{ name = "disk", kind = "disk" }},
          {{ name = "server", depends_on = "[disk]", writes_to = ["disk"], {server} }},
        ]""",
        encoding="utf-8",
    )
    return path / "c.toml"


def test_warnings_with_one_cause_are_one_finding_in_a_pass(tmp_path):
    role = 'preferred_owners = ["C", "A"]\nfailback = "immediate"'
    report = checked(written(tmp_path, role=role, server='possible_owners = ["A", "B"]')).report
    [merged] = (finding for finding in report.by_cause.findings if finding.effects)
    assert {*merged.ids, *merged.effects[0].ids} == {"preferred-owners-usable", "can-fail-back"}
    assert report.mark is Mark.PASS


@pytest.mark.parametrize(("seconds", "changes"), [(60, 1), (15, 2)])
def test_a_failure_does_not_hide_the_fix_for_an_objective(tmp_path, seconds, changes):
    path = written(tmp_path, f"objectives.takeover = {seconds}", server='possible_owners = ["A"]')
    cluster = checked(path)
    failures = cluster.report.by_cause.marked(Mark.FAIL)
    assert [len(failure.fix.changes) for failure in failures] == [1] * changes
    assert not cluster.advice.not_helped
