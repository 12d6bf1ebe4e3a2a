"""What `make test` must cover, so nothing here is marked `slow`: every command, every family, and
proofs and counterexamples of split brain, ordering and failover."""

import json
import re

import pytest

import quorate as api
from quorate.cli import COMMANDS
from quorate.families import BUILT_IN
from tests.cli.running import CLUSTERS, quorate, refused
from tests.cli.small_inputs import RESULTS, run

pytestmark = pytest.mark.usefixtures("asked_once", "without_fixes")

OTHER_INPUTS = {
    **dict.fromkeys(("advise", "audit", "review"), "pair"),
    "convert": "export.json",
    **dict.fromkeys(("export", "graph", "replay", "simulate", "verify"), "lamp.py"),
}
"""For the commands that refuse corosync.conf, or would take seconds to repair it."""
WITHOUT_INPUT = {
    "completion": ("bash", "_QUORATE_COMPLETE"),
    "explain": ("no-split-brain", "quorum"),
    "export-script": ("windows", "Get-ClusterNode"),
    "init": ("hyper-v", "quorate check"),
    "schema": ("cluster", '"nodes"'),
}
FAMILY_INPUTS = {
    "corosync": ("corosync.conf", "refuted"),
    "etcd": ("pair", "proved"),
    "pacemaker": ("pair.crm", "proved"),
    "patroni": ("patroni", "proved"),
    "proxmox": ("pve", "refuted"),
    "sentinel": ("sentinel", "proved"),
    "windows": ("windows.toml", "refuted"),
}
"""An input of each family, with its verdict on surviving a crash."""


@pytest.mark.parametrize("command", sorted({*COMMANDS} - {*WITHOUT_INPUT, "show", "reproduce"}))
def test_a_command_answers_for_its_input(command, tmp_path):
    finished = run(command, OTHER_INPUTS.get(command, "corosync.conf"), tmp_path)
    assert (finished.returncode in {0, 1}, finished.stderr) == (True, "")
    assert re.search(RESULTS[command], finished.stdout), finished.stdout


@pytest.mark.parametrize("command", WITHOUT_INPUT)
def test_a_command_without_input_answers(command, tmp_path):
    argument, expected = WITHOUT_INPUT[command]
    finished = quorate(command, argument, cwd=tmp_path)
    assert finished.returncode == 0
    assert expected in finished.stdout


def test_a_windows_counterexample_is_shown_but_not_reproduced():
    [result] = api.check(CLUSTERS / "badly-ordered.toml", claims=["no-lost-write"]).results
    assert "every step is valid" in quorate("show", result.run.line).stdout
    assert "only corosync quorum" in refused(quorate("reproduce", result.run.line))


@pytest.mark.parametrize("family", sorted(BUILT_IN))
def test_a_family_decides_whether_a_crash_is_survived(family, tmp_path):
    name, verdict = FAMILY_INPUTS[family]
    finished = run("check", name, tmp_path, "--property", "survives-crash(1)", "--json")
    [cluster] = json.loads(finished.stdout)
    assert api.load(tmp_path / "in" / name).family.name == family
    assert cluster["findings"][0]["verdict"].removesuffix(" on condition") == verdict


@pytest.mark.parametrize(
    ("name", "verdict"),
    [
        ("no-split-brain", "proved"),
        ("no-split-brain-if-forced", "refuted"),
        ("online-needs-dependencies", "proved"),
        ("offline-in-reverse", "proved"),
        ("no-lost-write", "refuted"),
        ("right-owner", "proved"),
        ("failover-happens", "proved"),
        ("no-dual-activity", "refuted"),
    ],
)
def test_split_brain_ordering_and_failover_are_decided(name, verdict):
    [result] = api.check(CLUSTERS / "badly-ordered.toml", claims=[name]).results
    assert result.verdict == verdict
