"""The complete output of the main commands, for one faulty input of each family.

Each query is solved once, and all commands render their text from the shared results.
"""

from pathlib import Path

import pytest

from quorate.cli import COMMANDS
from tests.cli.running import quorate

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

PROOFS = Path(__file__).parents[2] / "proofs"
CLUSTERS = {
    "windows": ("demo/flawed.toml", "SQL1"),
    "corosync": ("corosync/pair-plain.conf", "alder"),
    "proxmox": ("proxmox/one-replica", "pve1"),
    "pacemaker": ("pacemaker/early-mount.crm", "nfs1"),
    "etcd": ("databases/two-zones", "cp1"),
    "patroni": ("databases/strict-pair", "db1"),
    "sentinel": ("databases/two-sentinels", "cache1"),
}
each_family = pytest.mark.parametrize("family", CLUSTERS)


def printed(*arguments, exit_code=0):
    run = quorate(*arguments, cwd=PROOFS, env={"COLUMNS": "100"})
    assert (run.returncode, run.stderr) == (exit_code, "")
    return run.stdout.replace("\\", "/")


@each_family
def test_check(family, golden):
    path, _ = CLUSTERS[family]
    golden(printed("check", path, exit_code=1))


@each_family
def test_what_if(family, golden):
    path, node = CLUSTERS[family]
    golden(printed("what-if", path, f"crash {node}"))


@each_family
def test_advise(family, golden):
    path, _ = CLUSTERS[family]
    golden(printed("advise", path))


@each_family
def test_availability(family, golden):
    path, _ = CLUSTERS[family]
    golden(printed("availability", path))


def test_main_help(golden):
    golden(printed("--help"))


@pytest.mark.parametrize("command", COMMANDS)
def test_help(command, golden):
    golden(printed(command, "--help"))
