"""The benchmarks and the pages that they write into fit together. Nothing is measured here."""

import sys

import pytest

import quorate as q
from benchmarks import run, timing
from benchmarks.workloads import CLUSTERS
from quorate.cli import COMMANDS


def labels(text):
    return [row.split("|")[1] for row in text.splitlines() if row.startswith("|")]


def test_the_table_has_the_rows_and_columns_of_the_page(tmp_path, monkeypatch):
    monkeypatch.setattr(run, "timed", lambda _: timing.Cost(2.0, 4.0, 0.0))
    table = run.figures(tmp_path, "", 0)
    page = timing.PAGE.read_text(encoding="utf-8").split("<!-- times -->\n")[1].split("<!--")[0]
    assert "| `check` | 2.0 / 2.0 |" in table
    assert labels(table) == labels(page)
    assert table.splitlines()[0] == page.splitlines()[0]
    # Only the real programs can reproduce a counterexample.
    assert [name for name in COMMANDS if f"`{name}`" not in table] == ["reproduce"]


@pytest.mark.parametrize("family", CLUSTERS)
def test_a_workload_is_a_cluster_of_its_family_that_the_change_alters(tmp_path, family):
    workload = CLUSTERS[family]
    before, after = map(q.load, workload.revisions(tmp_path, workload.sizes[0], 0))
    assert family.lower().startswith(before.family.name)
    assert before.family.dump(before.config) != after.family.dump(after.config)
    assert workload.node in [node.name for node in before.family.layout(before.config).nodes]


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="Windows has no wait4")
def test_a_command_that_gives_no_verdict_is_not_timed(tmp_path):
    with pytest.raises(RuntimeError, match="ended with 2"):
        timing.timed(timing.quorate("check", tmp_path / "missing.toml"))
