"""`make verify` notices a broken rule, and its last screen says which property has failed."""

import os
import re
import shutil
import subprocess
import sys
from xml.etree import ElementTree

import pytest

from proofs.runner.quick import PROOFS
from tests.sweeping import more

ROOT = PROOFS.parent
FAMILIES = "model/quorate/families"

MISTAKES = {
    "witness without a vote": (
        "windows/membership/rules/quorum.py",
        ("holds = And(holds, self.in_force.witness)", "pass"),
        "no-split-brain",
    ),
    "failover threshold": (
        "windows/groups/rules/failover.py",
        ("group.may_fail_over,  # FailoverThreshold allows one more failover.", ""),
        "threshold-respected",
    ),
    "fencing delay": (
        "pacemaker/fencing/spec.py",
        ("q.require(not self.is_delayed(node, target))", ""),
        "survives-partition(1)",
    ),
    "lock expiry": (
        "proxmox/spec.py",
        ("q.require(lost and self.lock_expires(node))", "q.require(lost)"),
        "no-dual-activity",
    ),
    "leader key": (
        "patroni/spec.py",
        ("return node in self.unmanaged", "return False"),
        "no-dual-activity-if-patroni-dies",
    ),
    "wait_for_all": (
        "corosync/spec.py",
        ("return not self.wait_for_all or node in excused", "return True or node in excused"),
        "no-split-brain",
    ),
    "force-new-cluster": (
        "etcd/spec.py",
        ("self.alone |= nodes & self.forcing", ""),
        "no-split-brain",
    ),
    "fsync": (
        "sentinel/spec.py",
        ("self.has_write -= nodes - self.flushing  # R4", ""),
        "no-lost-write",
    ),
}
"""Each mistake's file, its old and new text, and a property that objects."""


@pytest.mark.parametrize("mistake", MISTAKES)
def test_each_mistake_applies_to_the_current_source(mistake):
    file, (old, _), _ = MISTAKES[mistake]
    assert (ROOT / FAMILIES / file).read_text(encoding="utf-8").count(old) == 1


def keep_only_corosync_settings(proofs):
    for file in (*proofs.glob("*.py"), *proofs.glob("specs/*.py")):
        if file.name != "settings.py":
            file.unlink()
    with (proofs / "settings.py").open("a", encoding="utf-8") as settings:
        settings.write("CLAIMS = tuple(corosync())\n")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("mistake", "target"),
    [("wait_for_all", "verify-all"), *more((mistake, "verify") for mistake in MISTAKES)],
)
def test_the_last_screen_names_the_failed_property(mistake, target, tmp_path):
    file, (old, new), name = MISTAKES[mistake]
    shutil.copytree(ROOT / "model", tmp_path / "model")
    shutil.copytree(ROOT / "diagrams", tmp_path / "diagrams")
    shutil.copytree(PROOFS, tmp_path / "proofs", ignore=shutil.ignore_patterns("certificates"))
    if target == "verify-all":
        keep_only_corosync_settings(tmp_path / "proofs")
    source = tmp_path / FAMILIES / file
    source.write_text(source.read_text(encoding="utf-8").replace(old, new), encoding="utf-8")

    run = subprocess.run(
        [sys.executable, "-m", "proofs.runner", target],
        cwd=tmp_path,
        env={**os.environ, "PYTHONPATH": str(tmp_path / "model")},
        capture_output=True,
        encoding="utf-8",
        check=False,
    )

    assert run.returncode == 1, run.stdout + run.stderr
    announced, _, last_screen = run.stdout.partition("\nWhat was proved")
    assert name in announced
    failed = re.findall(r"(?m)^(?:Refuted|Unexpected): (\S+) \(proofs/\S+\), on ", last_screen)
    assert failed.count(name) == 1
    diagrams = re.findall(r"(?m)^ +Diagram: (.*)", last_screen)
    assert len(diagrams) == last_screen.count("\nRefuted: ")
    assert all((tmp_path / diagram).is_file() for diagram in diagrams)
    assert last_screen.splitlines()[-1].startswith("FAIL: ")
    failures = ElementTree.parse(tmp_path / f"build/{target}.xml").iterfind(".//testcase[failure]")
    assert any(case.get("name").startswith(name) for case in failures)
