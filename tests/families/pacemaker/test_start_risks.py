"""Recovery is not proved if a resource has a node, but may fail to start or lack its data there."""

from pathlib import Path

import pytest

import quorate
from quorate.checker.objectives import Estimate
from quorate.families import pacemaker

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once", "without_fixes")]

SOUND = (Path(pacemaker.__file__).parent / "examples" / "pacemaker-drbd.crm").read_text("utf-8")
EARLY_MOUNT = "drbd-clone:promote nfs:start", "drbd-clone nfs"


def recovery(folder, old, new, settings="survives.crash = 1"):
    assert old in SOUND
    (folder / "nfs.crm").write_text(SOUND.replace(old, new), "utf-8")
    (folder / "nfs.with.toml").write_text(settings, "utf-8")
    names = ["comes-back-after-crash of nfs"]
    report = quorate.check(folder / "nfs.crm", supplement=folder / "nfs.with.toml", claims=names)
    return report.results[0]


@pytest.mark.parametrize(
    ("old", "new", "reason"),
    [
        ("clone-max=2", "clone-max=1", "no current copy"),
        (*EARLY_MOUNT, "does not wait for the promotion"),
    ],
)
def test_a_risk_prevents_the_proof(tmp_path, old, new, reason):
    result = recovery(tmp_path, old, new)
    assert result.verdict == "unknown"
    assert reason in result.reason
    [outcome] = quorate.what_if(tmp_path / "nfs.crm", ["crash nfs1"]).outcomes
    assert "nfs" in outcome.outages
    assert Estimate(quorate.load(tmp_path / "nfs.crm")).takeovers[0].outages == outcome.outages


@pytest.mark.parametrize(("nodes", "is_proved"), [("ab", True), ("abc", False)])
def test_a_missing_colocation_matters_if_two_nodes_remain(tmp_path, nodes, is_proved):
    lines = [
        *(f"node {number}: {name}" for number, name in enumerate(nodes, 1)),
        "primitive pdu stonith:fence_apc params ip=pdu username=u password=p",
        "primitive drbd ocf:linbit:drbd params drbd_resource=r0",
        "clone mirror drbd meta promotable=true notify=true",
        "primitive fs Filesystem params device=/dev/drbd0 directory=/srv fstype=xfs",
        "order o Mandatory: mirror:promote fs:start",
    ]
    (tmp_path / "lab.crm").write_text("\n".join(lines), "utf-8")
    [result] = quorate.check(tmp_path / "lab.crm", claims=["comes-back-after-crash of fs"]).results
    assert result.verdict.startswith("proved") == is_proved
    assert is_proved or "where drbd is not promoted" in result.reason


def test_an_instance_for_each_node_is_enough(tmp_path):
    assert recovery(tmp_path, "clone-max=2 ", "").is_proved


def test_an_accepted_risk_becomes_a_condition(tmp_path):
    entry = 'accept = [{claim = "online-needs-dependencies", reason = "the agent waits"}]'
    assert "constraint is missing" in recovery(tmp_path, *EARLY_MOUNT, entry).condition
