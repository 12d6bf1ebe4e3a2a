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
    assert address.ids == ["comes-back-after-crash"]
    assert "a new IP address in 10.2.0.0/24" in address.fix.changes[0]
    assert all(name in address.also for name in ("can-be-drained", "owner-without-subnet"))
    assert report.tally.startswith("2 failures")
    assert len(report.to_json()["findings"]) == 2 + len(address.effects) + len(quorum.effects)


def test_a_new_node_must_avoid_the_failure_domain():
    [failure] = checked(DESIGNS / "one-ups.toml").report.marked(Mark.FAIL)
    assert failure.fix.changes == ("add the node ERP-N4, but not on UPS A",)
