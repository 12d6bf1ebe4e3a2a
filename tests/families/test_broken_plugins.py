"""A plugin that cannot be loaded stops a command only if the input may belong to the plugin."""

import shutil
from pathlib import Path

import pytest

from quorate.inputs.loading import read_inputs
from tests.cli.running import in_a_process, quorate, refused

ROOT = Path(__file__).parents[2]
WINDOWS = ROOT / "proofs" / "clusters" / "three-nodes.toml"


@pytest.fixture(autouse=True)
def _broken(install):
    install("other = plugin:Other", plugin="raise SystemExit(0)")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("pattern", "family"),
    [
        ("proofs/clusters/three-nodes.toml", "windows"),
        ("docs/cluster.json", "windows"),
        ("proofs/corosync/pair-plain.conf", "corosync"),
        ("proofs/pacemaker/unfenced.crm", "pacemaker"),
        ("proofs/proxmox/one-replica", "proxmox"),
        ("proofs/databases/strict-pair", "patroni"),
        ("proofs/databases/two-sentinels", "sentinel"),
        ("proofs/databases/two-zones/*.txt", "etcd"),
    ],
)
def test_input_of_a_built_in_family_is_read_with_one_warning(caplog, pattern, family):
    [loaded] = read_inputs(sorted(ROOT.glob(pattern))).loaded
    [warning] = caplog.messages
    assert loaded.family.name == family
    assert "the family 'other' cannot be loaded" in warning


def test_two_plugins_with_one_name_cause_a_warning(install, caplog):
    install("other = store:StoreFamily")
    read_inputs([WINDOWS])
    assert "2 packages provide the family 'other'" in caplog.text


def test_an_unrecognised_file_is_neither_misread_nor_skipped(tmp_path):
    shutil.copy(WINDOWS, tmp_path)
    (tmp_path / "own.toml").write_text("replicas = 3", encoding="utf-8")
    assert "cannot be loaded" in refused(quorate("check", tmp_path / "own.toml"))
    assert "cannot be loaded" in refused(quorate("audit", tmp_path, "-o", tmp_path / "out"))


@pytest.mark.slow
@pytest.mark.parametrize(
    "command", ["check three-nodes.toml --property no-split-brain", "audit . -o out", "init"]
)
def test_a_command_succeeds_and_warns_on_stderr(tmp_path, command):
    shutil.copy(WINDOWS, tmp_path)
    run = in_a_process(*command.split(), cwd=tmp_path)
    assert (run.returncode, run.stderr.count("\n")) == (0, 1), run.stderr
    assert run.stderr.startswith("quorate: warning: the family 'other' cannot be loaded")
