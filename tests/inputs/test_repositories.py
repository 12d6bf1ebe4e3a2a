"""A folder with many clusters is an input, and every command finds the same clusters in it."""

import json
import shutil
from itertools import combinations
from pathlib import Path

import pytest

import quorate as api
from quorate.inputs.loading import read_inputs
from tests.cli.running import posix_only, quorate
from tests.cli.test_pytest_plugin import PLUGIN
from tests.sweeping import one_in

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]
pytest_plugins = ("pytester",)

ROOT = Path(__file__).parents[2]
EXAMPLES = {path.name: path for path in ROOT.glob("model/quorate/families/*/examples/*")}
EXAMPLES["export.json"] = ROOT / "tests/testdata/windows/two-node-hyper-v.json"
EXAMPLES["three.toml"] = ROOT / "proofs/clusters/three-nodes.toml"
KINDS = (
    *("etcd-kubernetes.yaml", "patroni-same-site", "patroni-synchronous", "etcd-three-zones"),
    *("etcd-two-zones", "sentinel-three-hosts", "sentinel-no-persistence", "proxmox-pair"),
    *("pacemaker-drbd.crm", "pacemaker-late-fencing.crm", "export.json", "three.toml"),
)
TWO_CRASHES = "survives.crash = 2\n"


def add(example, target):
    target.parent.mkdir(parents=True, exist_ok=True)
    (shutil.copytree if EXAMPLES[example].is_dir() else shutil.copy)(EXAMPLES[example], target)
    return target


def contents(loaded):
    return loaded.family.dump(loaded.config), loaded.supplement, [note.id for note in loaded.notes]


@pytest.fixture
def clusters(pytester):
    folder = pytester.mkdir("clusters").relative_to(pytester.path)
    add("corosync-three-nodes.conf", folder / "lab" / "corosync.conf")
    add("etcd-three-zones", folder / "etcd")
    add("three.toml", folder / "sql.toml")
    (folder / "deploy.py").write_text("raise SystemExit('this must not run')\n")
    return folder


@pytest.mark.parametrize(
    ("first", "second"),
    [
        *one_in(5, [*combinations(KINDS, 2)]),
        *((name, name) for name in ("etcd-two-zones", "sentinel-three-hosts", "patroni-same-site")),
    ],
)
def test_each_cluster_is_read_as_if_it_were_alone(tmp_path, first, second):
    paths = add(first, tmp_path / f"a-{first}"), add(second, tmp_path / f"b-{second}")
    inputs = read_inputs([tmp_path])
    assert not inputs.unreadable
    assert [*map(contents, inputs.loaded)] == [contents(api.load(path)) for path in paths]


@pytest.mark.parametrize("name", [name for name in KINDS if "." not in name])
def test_the_only_cluster_in_a_repository_keeps_its_settings(tmp_path, name):
    path = add(name, tmp_path / name)
    [loaded] = read_inputs([tmp_path]).loaded
    assert loaded.supplement == api.load(path).supplement


def test_failures_come_first_and_then_one_line_for_each_cluster(clusters, golden):
    (clusters / "lab.with.toml").write_text(TWO_CRASHES)
    run = quorate("check", clusters)
    assert run.returncode == 1
    golden(run.stdout)


def test_an_unreadable_cluster_fails_the_run_without_hiding_the_others(clusters):
    (clusters / "typo.toml").write_text('node = ["A"]\nquorum.mode = "node-majority"\n')
    run = quorate("check", clusters, "--json", "--junit", "out.xml")
    assert (run.returncode, len(json.loads(run.stdout))) == (2, 3)
    assert "typo.toml:1" in run.stderr
    assert 'failures="1"' in Path("out.xml").read_text().splitlines()[1]


def test_a_settings_file_without_a_cluster_is_an_error(clusters):
    (clusters / "old-name.with.toml").write_text(TWO_CRASHES)
    inputs = read_inputs([clusters])
    assert ([*map(str, inputs.unreadable)], len(inputs.loaded)) == (
        ["clusters/old-name.with.toml"],
        3,
    )


def test_hosts_that_contradict_each_other_are_not_checked_separately(clusters):
    file = min(add("patroni-synchronous", clusters / "pg").rglob("patroni.yml"))
    file.write_text(file.read_text().replace("scope: ", "scope: other-"))
    inputs = read_inputs([clusters])
    assert ([*map(str, inputs.unreadable)], len(inputs.loaded)) == (["clusters/pg"], 3)


def test_the_copies_of_corosync_conf_on_each_node_must_agree(clusters):
    for node in ("node1", "node2", "node3"):
        file = add("corosync-three-nodes.conf", clusters / "nfs" / node / "corosync.conf")
    assert len(read_inputs([clusters]).loaded) == 4
    file.write_text(file.read_text().replace("three-nodes", "other"))
    notes = (note for loaded in read_inputs([clusters]).loaded for note in loaded.notes)
    assert [note.place.source for note in notes if note.id == "members-conflict"] == [str(file)]


def test_a_settings_file_deep_in_a_cluster_is_not_ignored(clusters):
    (add("proxmox-pair", clusters / "pve") / "ha/pve.with.toml").write_text(TWO_CRASHES)
    assert [*map(str, read_inputs([clusters]).unreadable)] == ["clusters/pve/ha/pve.with.toml"]


def statuses(before, after):
    report = api.compare(before, after)
    return report.exit_code, {c.place.source: c.status.value for c in report.clusters}


def test_compare_pairs_a_renamed_cluster_and_skips_the_unchanged_ones(clusters):
    shutil.copytree(clusters, "base")
    shutil.rmtree(clusters / "etcd")
    add("etcd-two-zones", clusters / "kv")
    report = api.compare("base", clusters)
    assert (report.exit_code, report.worse) == (1, ["clusters/kv: survives-site(1)"])
    assert [change.verdicts is None for change in report.clusters] == [False, True, True]
    assert statuses(clusters, "base")[1]["base/etcd"] == "better"


@pytest.mark.parametrize("text", ['quorum.mode = "typo"\n', "# Nothing is left.\n"])
def test_a_broken_cluster_is_not_removed_and_its_repair_passes(clusters, text):
    shutil.copytree(clusters, "base")
    (clusters / "sql.toml").write_text(text)
    code, found = statuses("base", clusters)
    assert (code, found["clusters/sql.toml"], len(found)) == (2, "invalid", 3)
    assert statuses(clusters, "base")[0] == 0


def test_a_retired_cluster_may_leave_its_documentation(clusters):
    shutil.copytree(clusters, "base")
    (clusters / "lab/corosync.conf").unlink()
    (clusters / "lab/README").write_text("This cluster was retired.\n")
    code, found = statuses("base", clusters)
    assert (code, sorted(found.values())) == (0, ["removed", "same", "same"])


def test_deleting_the_sites_drops_a_guarantee(clusters):
    shutil.copytree(clusters, "base")
    (clusters / "etcd/nodes.txt").unlink()
    lost = api.compare("base", clusters).clusters[0].regressions[0]
    assert (lost.title, Path(lost.place.source)) == (
        "survives-site(1)",
        clusters / "etcd/nodes.txt",
    )


def test_taking_a_guest_out_of_ha_is_worse(tmp_path):
    base, head = (add("proxmox-pair", tmp_path / name) for name in ("base", "head"))
    (head / "ha/resources.cfg").write_text("vm: 101\n\tstate ignored\n")
    assert "comes-back-after-crash of vm:101" in api.compare(base, head).worse


def test_an_accepted_site_failure_hides_neither_renamed_nor_deleted_sites(tmp_path):
    base, head = (add("etcd-two-zones", tmp_path / name) for name in ("base", "head"))
    for folder in (base, head):
        entry = '[[accept]]\nclaim = "survives-site(1)"\nreason = "known"\n'
        (folder / "etcd.with.toml").write_text(entry)
    nodes = head / "nodes.txt"
    nodes.write_text(nodes.read_text().replace("zone-", "room-"))
    assert api.compare(base, head).exit_code == 0
    nodes.write_text("room-b".join(nodes.read_text().rsplit("room-a", 1)))
    assert api.compare(base, head).exit_code == 1
    nodes.unlink()
    report = api.compare(base, head)
    assert report.exit_code == 1
    assert report.clusters[0].regressions[0].title == "nodes in more than one site"


def test_compare_writes_the_ci_formats(clusters, golden):
    shutil.copytree(clusters, "base")
    nodes = clusters / "etcd/nodes.txt"
    nodes.write_text(nodes.read_text().replace("zone-c", "zone-a"))
    formats = ("--junit", "out.xml", "--sarif", "out.sarif", "--markdown", "out.md")
    golden(quorate("compare", "base", clusters, *formats).stdout + Path("out.md").read_text())
    assert 'tests="3" failures="1"' in Path("out.xml").read_text().splitlines()[1]
    [alert] = json.loads(Path("out.sarif").read_text())["runs"][0]["results"]
    location = alert["locations"][0]["physicalLocation"]
    assert (alert["level"], location["artifactLocation"]["uri"]) == ("error", nodes.as_posix())


def test_every_command_finds_the_same_clusters(clusters, pytester):
    (clusters / "deploy.py").unlink()
    names = {one.config.name for one in read_inputs([clusters]).loaded}
    assert len(names) == 3
    assert {one.name for one in api.audit(clusters, output="audit").clusters} == names
    assert {one.name for one in api.review(clusters, output="review").clusters} == names
    items, _ = pytester.inline_genitems(*PLUGIN, "clusters")
    assert {item.parent.loaded.config.name for item in items} == names


@pytest.mark.parametrize("suffix", [".with.toml", ".more.toml"])
@pytest.mark.usefixtures("without_fixes")
@pytest.mark.sampled
def test_the_settings_of_a_windows_export_are_never_ignored_silently(pytester, suffix):
    export, settings = add("export.json", Path("hv/hv.json")), Path(f"hv/hv{suffix}")
    settings.write_text(TWO_CRASHES)
    assert api.load(export).supplement == str(settings)
    for arguments in (["."], ["hv"], [settings, export]):
        assert [one.supplement for one in read_inputs(arguments).loaded] == [str(settings)]
    assert api.audit(".", output="out").exit_code == 1
    for arguments in (["hv"], [export], [export, settings]):
        items, _ = pytester.inline_genitems(*PLUGIN, *arguments)
        assert [item.name for item in items].count("survives-crash(2)") == 1


@pytest.mark.parametrize(
    ("outer", "inner", "name"),
    [
        ("etcd-two-zones", "etcd-three-zones", "staging"),
        ("sentinel-no-persistence", "sentinel-three-hosts", "staging"),
        ("proxmox-pair", "corosync-split-brain.conf", "lab.conf"),
    ],
)
def test_a_cluster_in_the_folder_of_another_changes_neither(tmp_path, outer, inner, name):
    folder = add(outer, tmp_path / "prod")
    alone = [api.load(folder), api.load(add(inner, folder / name))]
    found = read_inputs([folder]).loaded
    assert [one.family.layout(one.config) for one in found] == [
        one.family.layout(one.config) for one in alone
    ]


def test_configuration_and_status_in_two_folders_are_one_cluster(tmp_path):
    hosts, status = add("etcd-three-zones", tmp_path / "c/hosts"), tmp_path / "c/status"
    status.mkdir()
    for file in [*hosts.glob("*.txt")]:
        shutil.move(file, status)
    audit = api.audit(tmp_path / "c", output=tmp_path / "out")
    assert (len(audit.clusters), audit.exit_code) == (1, 0)


def test_a_backup_is_not_a_second_cluster(clusters):
    add("corosync-split-brain.conf", clusters / "lab/corosync.conf.bak")
    assert len(read_inputs([clusters]).loaded) == 3


def test_the_settings_file_next_to_a_repository_is_not_ignored(clusters):
    Path("clusters.with.toml").write_text(TWO_CRASHES)
    assert [*map(str, read_inputs([clusters]).unreadable)] == ["clusters.with.toml"]


@posix_only
def test_links_are_followed_unless_they_loop_and_a_broken_one_is_an_error(clusters):
    add("three.toml", clusters / ".releases/cluster.toml")
    for name, target in {"prod": ".releases", "loop": "..", "gone": "nowhere"}.items():
        (clusters / name).symlink_to(target)
    inputs = read_inputs([clusters])
    assert ([*map(str, inputs.unreadable)], len(inputs.loaded)) == (["clusters/gone"], 4)


@pytest.mark.slow
@pytest.mark.parametrize("pattern", ["*", "*/*.conf"])
def test_pytest_reads_the_parts_of_a_folder_as_check_does(pytester, pattern):
    folder = add("sentinel-three-hosts", pytester.path / "kv")
    paths = sorted(folder.glob(pattern))
    assert len({item.parent for item in pytester.inline_genitems(*PLUGIN, *paths)[0]}) == 1
    assert pytester.inline_run(*PLUGIN, *paths).ret == pytest.ExitCode.OK
    (folder / "settings.toml").write_text(TWO_CRASHES, encoding="utf-8")
    assert pytester.inline_run(*PLUGIN, *paths).ret == pytest.ExitCode.TESTS_FAILED
