"""A failure names its fix and the line to change, and a warning has a remedy that works."""

from dataclasses import replace
from pathlib import Path

import pytest

import quorate as api
from quorate.analysis.examples import cluster_examples
from quorate.analysis.explain import explain
from quorate.checker.results import Mark
from quorate.families.glossary.properties import Section
from quorate.report.formats.markdown import markdown_text
from tests.cli.running import quorate
from tests.sweeping import more

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

ROOT = Path(__file__).parents[2]


@pytest.fixture(autouse=True)
def _in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def example(name, changes=None):
    """Write an example, and replace some texts in all of its files."""
    quorate("init", name)
    [path] = Path().glob("[!.]*")
    for file in filter(Path.is_file, (path, *path.rglob("*"))):
        for old, new in (changes or {}).items():
            file.write_text(file.read_text("utf-8").replace(old, new), "utf-8")
    return path


def failures(*paths, **options):
    [report] = api.check(*paths, **options).reports
    return report.marked(Mark.FAIL)


@pytest.mark.parametrize(
    ("name", "changes", "line"),
    [
        ("corosync-split-brain", {}, "two_node: 1"),
        ("corosync-three-nodes", {"nodeid: 1": "nodeid: 1\nquorum_votes: 3"}, "quorum_votes: 3"),
        ("etcd-two-zones", {}, "cp2    Ready"),
        ("etcd-kubernetes", {"maxUnavailable: 1": "maxUnavailable: 2"}, "maxUnavailable: 2"),
        ("pacemaker-late-fencing", {}, "property cib-bootstrap-options"),
        ("pacemaker-drbd", {"enabled=true": "enabled=false"}, "stonith-enabled=false"),
        ("pacemaker-drbd", {"clone:promote": "clone:start"}, "order drbd-then-nfs"),
        ("patroni-same-site", {}, "synchronous_mode: true"),
        ("patroni-synchronous", {"ttl: 30": "ttl: 30\npause: true"}, "pause: true"),
        ("proxmox-one-replica", {}, "vm: 101"),
        ("proxmox-pair", {"size=32G": "replicate=0"}, "disk-0,replicate=0"),
        *more([("proxmox-pair", {"size=32G": "backup=0,replicate=0,size=32G"}, "replicate=0")]),
        ("proxmox-pair", {"target pve2": "target pve2\n\tdisable"}, "3 | disable"),
        ("sentinel-no-persistence", {}, 'save ""'),
        ("sentinel-three-hosts", {"6379 2": "6379 3"}, "6379 3"),
        ("sentinel-three-hosts", {"appendonly yes": 'save ""\nappendonly no'}, "appendonly no"),
        ("sql-no-witness", {}, "depends_on"),
        ("stretched-cluster", {'"West" }': '"West", votes = 0 }'}, "votes = 0"),
        (
            "etcd-kubernetes",
            {"replicas: 3": "replicas: 2", ",kv-2=http://kv-2.kv:2380": ""},
            "replicas: 2",
        ),
        (
            "stretched-cluster",
            {"-cloud-": "-file-share-", 'account"': 'account"\nsite = "East"'},
            '| site = "East"',
        ),
    ],
)
def test_a_failure_quotes_the_line_that_its_fix_changes(name, changes, line):
    found = failures(example(name, changes))
    assert all(failure.fix.is_verified for failure in found)
    assert line in "".join(text for failure in found for text in failure.excerpt)


def test_a_report_says_that_it_withholds_a_line():
    path = example("pacemaker-drbd", {"enabled=true": "enabled=false password=hunter2"})
    for text in (quorate("check", path).stdout, markdown_text(api.check(path).reports)):
        assert "The line is not shown" in text
        assert "hunter2" not in text


@pytest.mark.parametrize(
    ("name", "where"),
    [
        ("sql-no-witness", "sql-no-witness.toml,"),
        ("corosync-split-brain", "a new file corosync-split-brain.with.toml"),
        ("proxmox-one-replica", "a new file proxmox-one-replica/cluster.with.toml,"),
    ],
)
@pytest.mark.usefixtures("without_fixes")
def test_a_hint_names_the_file_for_an_accept_entry(name, where):
    assert f"add [[accept]] to {where}" in failures(example(name))[0].remedies[-1]


@pytest.mark.usefixtures("without_fixes")
def test_a_hint_names_an_existing_settings_file():
    path = example("corosync-split-brain")
    settings = path.with_suffix(".with.toml")
    settings.write_text("[survives]\ncrash = 1\n", "utf-8")
    assert f"to {settings}," in failures(path)[0].remedies[-1]
    assert f"to {settings}," in failures(path, supplement=settings)[0].remedies[-1]


def test_a_fix_can_be_in_a_settings_file():
    path = example("corosync-qdevice")
    node = api.load(path).config.names[0]
    Path("sites.toml").write_text(f'[witness]\non_node = "{node}"\n', "utf-8")
    places = {str(failure.place) for failure in failures(path, supplement="sites.toml")}
    assert places == {"sites.toml:2: witness.on_node"}


def test_a_failure_in_an_export_names_a_key_of_the_export():
    [checked] = api.check(ROOT / "docs" / "cluster.json").clusters
    for report in (checked.report, replace(checked, advice=None).report):
        assert {f.place.key for f in report.marked(Mark.FAIL)} == {"Quorum.QuorumType"}


def test_failures_with_one_fix_are_reported_together():
    path = example("sql-no-witness")
    commands = (["check"], ["check", "-q"], ["check", "-v"], ["review", "-o", "out"])
    texts = [quorate(*command, path).stdout for command in commands]
    for text in (*texts, markdown_text(api.check(path).reports)):
        assert text.count("Fix: add a file share witness (verified).") == 1
        assert text.count('9 | mode = "node-majority"') == 1
        assert "2 failures" in text


def test_only_a_proof_verifies_a_fix():
    [checked] = api.check(example("etcd-two-zones")).clusters
    advice = checked.advice

    def fix_with(*repairs):
        return replace(checked, advice=replace(advice, repairs=repairs)).report.findings[0].fix

    unproved, missing = fix_with(replace(advice.repairs[0], unsettled=advice.failing)), fix_with()
    assert unproved.text.endswith("(not verified, because the result would be unknown).")
    assert missing.text.startswith("No fix was found.")
    assert (unproved.is_verified, missing.is_verified) == (False, False)
    assert (unproved.caption, missing.caption) == ("", "")
    caption = "Fix: move etcd from cp2 to a new host in a new site."
    assert fix_with(*advice.repairs).caption == caption


def test_a_fix_states_the_conditions_of_its_proof():
    path = example("pacemaker-late-fencing")
    fix = failures(path)[0].fix
    assert fix.text.endswith("(verified on the report's conditions).")
    assert "(verified if corosync.conf has" in fix.caption
    [alone] = failures(path, claims=["comes-back-after-crash"])
    assert "(verified if corosync.conf has the usual quorum settings)" in alone.fix.text
    assert alone.fix.caption == alone.fix.text


REMEDIES = {
    "patroni-same-site": {"ttl: 30": "ttl: 30\nsynchronous_node_count: 2"},
    "sentinel-no-persistence": {
        'save ""': 'save ""\nmin-replicas-to-write 1\nmin-replicas-max-lag 2'
    },
}
"""The changes that `explain` recommends for the warnings of each example."""


@pytest.mark.usefixtures("without_fixes")
@pytest.mark.parametrize("name", [*REMEDIES, *more(sorted({*cluster_examples()} - {*REMEDIES}))])
def test_every_warning_has_a_remedy_that_removes_it(name, monkeypatch):
    [report] = api.check(example(name)).reports
    warned = {own for warning in report.marked(Mark.WARNING) for own in warning.ids}
    assert bool(warned) == (name in REMEDIES)
    for own in warned:
        text = "\n".join(explain(own))
        assert "Remedy: " in text
        assert not [part for part in ("advise", Section.remedy, str(ROOT)) if part in text]
    if warned:
        Path("changed").mkdir()
        monkeypatch.chdir("changed")
        [after] = api.check(example(name, REMEDIES[name])).reports
        left = after.marked(Mark.FAIL, Mark.UNKNOWN, Mark.WARNING)
        assert not [finding.text for finding in left if warned.intersection(finding.ids)]
