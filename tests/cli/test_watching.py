"""quorate check --watch: checks again after each save, and reports changes first."""

import os
import signal
import subprocess
import sys

import pytest

from quorate.cli.watch import wait_for_change, watch
from quorate.errors import Ended
from quorate.files.folder import SourceFolder, stamp_of
from quorate.inputs.loading import read_inputs
from tests.cli.running import CLUSTERS, posix_only, quorate
from tests.inputs.test_repositories import add

CLUSTER = """\
name = "Three"
version = "2008"
nodes = ["A", "B", "C"]
quorum.mode = "node-majority"
survives.crash = {crash}
"""


def pauses_until_change(monkeypatch, path, *events, outputs=()):
    """Read a cluster, let one event happen in each pause, and return the number of pauses."""
    folder = SourceFolder(stamps={path: stamp_of(path)})
    with folder.in_use():
        read_inputs([path])
    pauses = []

    def sleep(seconds):
        assert len(pauses) < len(events) + 3, "the change was not seen"
        pauses.append(seconds)
        if len(pauses) <= len(events):
            events[len(pauses) - 1]()

    monkeypatch.setattr("time.sleep", sleep)
    wait_for_change(folder, [path], outputs)
    return len(pauses)


def test_a_file_is_read_when_it_is_there_and_whole(tmp_path, monkeypatch):
    """An editor may remove the file, put half of it in its place, and then write the rest."""
    file = tmp_path / "c.toml"
    file.write_text(CLUSTER.format(crash=1))
    events = [
        file.unlink,
        lambda: None,
        lambda: file.write_text("a"),
        lambda: file.write_text("ab"),
    ]
    assert pauses_until_change(monkeypatch, file, *events) == len(events) + 1


@pytest.mark.parametrize(
    ("example", "edited"),
    [
        ("patroni-synchronous", "patroni-synchronous/db1/patroni.yml"),
        ("patroni-synchronous", "patroni-synchronous/db2/new.txt"),
        ("proxmox-ceph", "proxmox-ceph/ha/resources.cfg"),
        ("corosync-three-nodes.conf", "corosync-three-nodes.with.toml"),
    ],
)
def test_a_change_to_any_file_of_a_cluster_is_seen(tmp_path, monkeypatch, example, edited):
    path = add(example, tmp_path / example)
    assert pauses_until_change(monkeypatch, path, lambda: (tmp_path / edited).write_text("#")) == 2


@pytest.mark.parametrize("named", ["prod", "prod/corosync.conf"])
def test_a_new_settings_file_beside_a_folder_starts_another_check(tmp_path, monkeypatch, named):
    add("corosync-three-nodes.conf", tmp_path / "prod" / "corosync.conf")
    path, settings = tmp_path / named, tmp_path / "prod.with.toml"
    supplements, pauses = [], iter(range(5))

    def check(_):
        supplements.append(read_inputs([path]).loaded[0].supplement)
        if supplements[1:]:
            raise Ended(signal.SIGINT)
        return 0

    def sleep(_):
        if next(pauses) == 0:
            settings.write_text("[survives]\ncrash = 1\n")

    monkeypatch.setattr("time.sleep", sleep)
    watch(check, [path], [])
    assert supplements == [None, str(settings)]


def test_a_change_to_a_module_of_a_spec_is_seen(tmp_path, monkeypatch):
    module, spec = tmp_path / "watched_rules.py", tmp_path / "spec.py"
    module.write_text((CLUSTERS.parent / "specs" / "two_phase.py").read_text("utf-8"), "utf-8")
    spec.write_text("import watched_rules\n\nclass Own(watched_rules.TwoPhase):\n    pass\n")
    assert pauses_until_change(monkeypatch, spec, lambda: module.write_text("")) == 2


def test_an_output_in_the_folder_does_not_start_another_check(tmp_path, monkeypatch):
    path = add("etcd-three-zones", tmp_path / "etcd")
    (report := path / "report.txt").write_text("old")
    events = [lambda: report.write_text("newer"), lambda: None, (path / "nodes.txt").unlink]
    assert pauses_until_change(monkeypatch, path, *events, outputs=[report]) == len(events) + 1


@pytest.mark.slow
@posix_only
def test_changes_come_first_and_an_interrupt_ends_with_the_last_code(tmp_path):
    file = tmp_path / "c.toml"
    file.write_text(CLUSTER.format(crash=1))
    words = [
        "check",
        file,
        "--watch",
        "--property",
        "survives-crash(1)",
        "--property",
        "no-split-brain",
    ]
    process = subprocess.Popen(
        [sys.executable, "-m", "quorate", *map(str, words), "--no-fixes"],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        env={**os.environ, "TMPDIR": str(tmp_path)},
    )

    def until(word):
        said = []
        for line in process.stdout:
            said.append(line)
            if word in line:
                return said
        pytest.fail("".join(said))

    try:
        assert any("no-split-brain" in line for line in until("PASS: "))
        assert any(tmp_path.glob("quorate-hints-*/*.json.gz"))
        file.write_text("nodes = [")
        until("quorate: ")
        file.write_text(CLUSTER.format(crash=1).replace('"C"]', '{ name = "C", votes = 0 }]'))
        changed = until("FAIL: 1 failure")
        assert changed[1].startswith("survives-crash(1): REFUTED in 1 step, was PROVED")
        assert any("1 verdict unchanged" in line for line in changed)
        process.send_signal(signal.SIGINT)
        assert process.wait(timeout=60) == 1
        assert not any(tmp_path.glob("quorate-hints-*"))
    finally:
        process.kill()
        process.communicate()


def test_watch_with_json_is_refused(tmp_path):
    run = quorate("check", tmp_path / "c.toml", "--watch", "--json")
    assert run.returncode == 2


def test_a_cluster_in_the_folder_for_the_outputs_is_still_watched(tmp_path, monkeypatch):
    path = add("corosync-three-nodes.conf", tmp_path / "corosync.conf")
    events = [lambda: path.write_text("#")]
    assert pauses_until_change(monkeypatch, path, *events, outputs=[tmp_path]) == 2
