"""How long the HA manager waits, and which disks survive."""

from dataclasses import replace

import pytest

from quorate.checker.family import Loaded
from quorate.families.proxmox.config import Ceph, Replication
from quorate.families.proxmox.family import Proxmox
from tests.families.corosync.clusters import cluster
from tests.families.corosync.waiting import load, loss, required, span
from tests.families.proxmox.configs import apart, config, on_ceph, prefers, vm
from tests.families.proxmox.folders import write

CEPH = Ceph(("a", "b", "c"))
TO_B = {"replications": (Replication("vm:1", "b"),)}


def loaded(*parts, token=3650, **more):
    nodes = replace(cluster(3), token_ms=token, consensus_ms=token * 6 // 5)
    return Loaded(Proxmox(), config(nodes, *parts, **more), "pve")


@pytest.mark.parametrize(
    ("step", "more", "expected"),
    [
        ("crash a", {}, (110, 221)),
        ("crash b", {}, (0, 0)),
        ("crash a", {"token": 30000}, None),
        ("crash a", {"token": 0}, None),
        ("shutdown a", {}, (50, 80)),
        ("shutdown a", {"shutdown_policy": "migrate"}, (0, 0)),
    ],
)
def test_the_wait(step, more, expected):
    assert span(loaded(vm(1, "a"), **more), step) == expected


@pytest.mark.slow
@pytest.mark.parametrize(
    ("storage", "more", "step", "expected"),
    [
        ("nas", {}, "crash a", "none"),
        ("lvm", {}, "crash a", "all"),
        ("zfs", TO_B, "crash a", "recent-writes"),
        ("zfs", TO_B, "crash b", "none"),
        ("zfs", TO_B, "crash a,b", "all"),
        ("ceph", {"storages": on_ceph(), "ceph": CEPH}, "crash a,b", "none"),
        ("ceph", {"storages": on_ceph(2), "ceph": CEPH}, "crash b,c", "all"),
    ],
)
def test_the_data(storage, more, step, expected):
    pve = loaded(vm(1, "a", storage), **more)
    assert loss(pve, step) == expected
    assert required(pve)


def test_objectives_cover_every_node_that_a_guest_can_move_to():
    takeovers = required(loaded(vm(1, "a", "zfs"), prefers(1, a=1, b=1, strict=True), **TO_B))
    assert [takeovers[f"crash {node}"].wait.most for node in "abc"] == [221, 221, 0]
    assert "*/15" in takeovers["crash b"].data.why


def test_a_guest_without_a_free_node_is_an_outage():
    pve = loaded(vm(1, "a"), vm(2, "b"), vm(3, "c"), apart(1, 2, 3))
    assert required(pve)["crash a"].outages == ("vm:1",)


def test_external_storage_can_be_lost():
    pve = loaded(vm(1, "a"))
    *_, last = pve.family.takeovers(pve, required_only=False)
    assert (last.step, last.outages) == ("lose-storage nas", ("vm:1",))


def test_objectives_are_read(tmp_path):
    write(tmp_path / "lab", {})
    assert load(tmp_path, {}).family.name == "proxmox"


def test_the_data_of_a_stopped_guest_counts():
    pve = loaded(vm(1, "a"), replace(vm(2, "a", "lvm"), state="stopped"))
    assert required(pve)["crash a"].data.loss.value == "all"
