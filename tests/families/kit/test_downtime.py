"""Unknown time and partial faults in availability estimates."""

from dataclasses import replace

import jsonschema
import pytest

import quorate
from benchmarks.databases import patroni_files, written
from quorate.errors import InputError
from quorate.families.windows.availability.figures import schema
from quorate.report.text.availability import MINUTES
from tests.cli import running
from tests.families.test_steps_everywhere import CEPH, DRBD, ROOT, THREE

pytestmark = pytest.mark.slow

EXPORT = ROOT / "docs" / "cluster.json"
PATRONI = ROOT / "proofs" / "databases" / "asynchronous"
ZONES = """sites = ["A", "B", "C"]
nodes = [{ name = "h1", site = "A" }, { name = "h2", site = "B" }, { name = "h3", site = "C" }]
"""
RATES = "availability = { not_frozen = 99.9, disks = 99.9, node_links = 99.9, processes = 99.9 }"


@pytest.fixture
def settings(tmp_path):
    def write(text):
        (tmp_path / "with.toml").write_text(text, encoding="utf-8")
        return tmp_path / "with.toml"

    return write


def down_and_unknown(figures):
    jsonschema.validate(figures.data, schema())
    share = figures.data["strengths"][0]["shares"][0]
    pair = share["minutes_a_year_down"], share["minutes_a_year_unknown"]
    assert share["minutes_a_year_without"] == pytest.approx(sum(pair))
    return pair


def test_lost_links_between_three_zones_are_decided(tmp_path, settings):
    cluster = written(tmp_path / "cluster", patroni_files(3, "synchronous_mode: true"))
    down, unknown = down_and_unknown(quorate.availability(cluster, supplement=settings(ZONES)))
    assert 0 < down < 6
    assert unknown == 0


def test_an_unknown_outcome_is_not_downtime(settings, monkeypatch):
    family = type(quorate.load(THREE).family)
    answer = family.what_if

    def what_if(self, loaded, steps, **options):
        found = answer(self, loaded, steps, **options)
        is_chosen = [step.text for step in steps] == ["the loss of node1"]
        return replace(found, reason="not modelled") if is_chosen else found

    monkeypatch.setattr(family, "what_if", what_if)
    figures = quorate.availability(THREE, supplement=settings("availability.nodes = 90"))
    assert down_and_unknown(figures) == pytest.approx((0.028 * MINUTES, 0.081 * MINUTES))
    summary, stopping, unknown = figures.tables
    assert summary.rows == (("the cluster", "89.10 % to 97.20 %", "14717", "42574"),)
    assert {row[1] for row in stopping.rows} == {"stops"}
    assert unknown.rows == (("node1", "unknown", "1"),)


def test_only_the_primarys_stalled_disk_is_downtime_and_overlaps_are_unknown(settings):
    rates = settings("availability = { nodes = 100, disks = 90 }")
    figures = quorate.availability(PATRONI, supplement=rates)
    assert down_and_unknown(figures) == pytest.approx((0.081 * MINUTES, 0.028 * MINUTES))


@pytest.mark.parametrize(("percent", "unknown"), [(0, MINUTES), (100, 0)])
def test_extreme_rates(settings, percent, unknown):
    rates = settings(f"availability = {{ nodes = 100, not_frozen = {percent} }}")
    assert down_and_unknown(quorate.availability(THREE, supplement=rates)) == (0, unknown)


def test_faults_beyond_the_limit_are_unknown(settings, monkeypatch):
    monkeypatch.setattr("quorate.families.kit.partial_downtime.MOST_QUERIES", 1)
    figures = quorate.availability(THREE, supplement=settings("availability.not_frozen = 99"))
    assert [f["cluster"] for f in figures.data["partial_faults"]] == ["runs", "unknown", "unknown"]


@pytest.mark.parametrize("cluster", [THREE, CEPH, DRBD, EXPORT, PATRONI], ids=lambda p: p.stem)
def test_each_family_decides_each_kind_of_fault(settings, cluster):
    figures = quorate.availability(cluster, supplement=settings(RATES))
    assert down_and_unknown(figures)[1] > 0
    decided = [f["step"] for f in figures.data["partial_faults"] if f["cluster"] != "unknown"]
    assert {step.split()[0] for step in decided} == {"freeze", "stall-disk", "cut", "kill"}


def test_convert_keeps_the_rates(settings):
    converted = running.quorate("convert", EXPORT, "--with", settings(RATES))
    assert "node_links = 99.9" in converted.stdout


@pytest.mark.parametrize("cluster", [THREE, EXPORT], ids=lambda p: p.stem)
def test_a_rate_is_a_percentage(settings, cluster):
    with pytest.raises(InputError, match="100"):
        quorate.availability(cluster, supplement=settings("availability.disks = 101"))
