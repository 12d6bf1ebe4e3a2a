"""The work that `compare` skips does not show in its text, its JSON or its page."""

from contextlib import nullcontext
from pathlib import Path

import pytest

from quorate import compare_designs
from tests.cli.running import quorate
from tests.sweeping import more

COROSYNC = ("corosync-split-brain", "corosync-three-nodes", "corosync-qdevice")
WINDOWS = ("sql-no-witness", "availability-group", "file-server")
MIXED = ("sentinel-no-persistence", "pacemaker-drbd", "proxmox-pair")
DATABASES = ("patroni-synchronous", "patroni-same-site")


def thorough_table(*paths, **options):
    return compare_designs(*paths, **options | {"plain": False})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("examples", "option"),
    [
        (COROSYNC, "-v"),
        *more((examples, "-v") for examples in (WINDOWS, WINDOWS[:2], MIXED, DATABASES)),
        *more((examples, "--json") for examples in (COROSYNC, COROSYNC[:2])),
    ],
)
def test_the_output_is_that_of_a_full_check_in_new_workers(examples, option, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("SOURCE_DATE_EPOCH", "0")
    for name in examples:
        assert quorate("init", name).returncode == 0
    paths = [next(Path().glob(f"{name}*")) for name in examples]

    def output():
        run = quorate("compare", *paths, option, "-o", "page.html", "--jobs", 1)
        return run.returncode, run.stdout, Path("page.html").read_bytes()

    with_shortcuts = output()
    monkeypatch.setattr("quorate.cli.cluster_commands.compare_designs", thorough_table)
    for module in ("designs", "compare"):
        monkeypatch.setattr(f"quorate.analysis.{module}.keeping_workers", nullcontext)
    assert output() == with_shortcuts
