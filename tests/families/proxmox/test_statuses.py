"""A saved status allows a proof of recovery only if it shows health."""

import pytest

from quorate.checker.faults import steps_in
from tests.families.corosync.test_defaults import limits
from tests.families.proxmox.folders import STORAGE, manager_status
from tests.families.proxmox.test_pasted import (
    BACK,
    HA_STATUS,
    JOB_STATUS,
    STORAGE_LIST,
    pasted,
    terminal,
)
from tests.families.proxmox.test_readers import CEPH, OSDS, POOLS

HA, MANAGER = "ha-manager status", "cat /etc/pve/ha/manager_status"
HEALTHY = {
    HA: f"{HA_STATUS}fencing armed (CRM watchdog active)\n",
    MANAGER: manager_status(),
    "qm config 200": "scsi0: nas:a\nscsi1: zfs:vm-200-disk-0\nscsi2: ceph:a\n",
    "cat /etc/pve/storage.cfg": f"{STORAGE}\nrbd: ceph\n",
    "pvesm status": f"{STORAGE_LIST}zfs zfspool active 9 1 8 11%\nceph rbd active 9 1 8 11%\n",
    "cat /etc/pve/replication.cfg": "local: 200-0\n\ttarget pine\n",
    "pvesr status": JOB_STATUS.partition("200-1")[0],
    "cat /etc/pve/ceph.conf": CEPH,
    "ceph osd tree": OSDS,
    "ceph osd pool ls detail": POOLS,
    "ceph health": "HEALTH_OK\n",
}


def obstacle(folder, changes):
    return limits(pasted(folder, terminal(HEALTHY | changes)), BACK)[0]


def test_healthy_statuses_allow_the_proof(tmp_path):
    assert not obstacle(tmp_path, {})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "good", "bad"),
    [
        (HA, "quorum OK", "quorum No quorum on node 'oak'!"),
        (HA, "master oak (active", "master oak (idle"),
        (HA, "master oak (active", "master oak (detected time drift!"),
        (HA, "lrm oak (active", "lrm oak (idle"),
        (HA, "started", "stopped"),
        (MANAGER, "started", "stopped"),
        ("ceph osd pool ls detail", "pg_num 128", "flags hashpspool,full"),
        (HA, "armed", "standby"),
        *((HA, "idle", state) for state in ("wait_for_agent_lock", "restart mode", "new")),
        *((HA, "started", state) for state in ("queued", "fence", "recovery", "ignored", "new")),
        *((HA, line, "") for line in HA_STATUS.splitlines()),
        (MANAGER, "master_node", "other"),
        (MANAGER, "online", "new"),
        (MANAGER, "yew", "elm"),
        (MANAGER, "started", "recovery"),
        (MANAGER, "vm:200", "vm:900"),
        ("pvesm status", "rbd active", "rbd disabled"),
        ("pvesm status", "zfspool active", "zfspool inactive"),
        ("pvesm status", "nas", "other"),
        ("pvesr status", "200-0", "900-0"),
        ("pvesr status", "Yes", "No"),
        ("ceph health", "HEALTH_OK", "HEALTH_WARN 1/3 mons down"),
        ("ceph health", "HEALTH_OK", "timed out"),
    ],
)
def test_any_other_word_or_a_missing_line_prevents_the_proof(tmp_path, command, good, bad):
    assert obstacle(tmp_path, {command: HEALTHY[command].replace(good, bad)})


@pytest.mark.parametrize(("end", "flag"), [("pg_num 128\n", "nearfull"), ("pg_num 1\n", "full")])
def test_a_pool_that_is_nearly_full_or_unused_allows_the_proof(tmp_path, end, flag):
    assert not obstacle(
        tmp_path, {"ceph osd pool ls detail": POOLS.replace(end, f"flags {flag}\n")}
    )


def test_ha_may_be_idle_without_guests(tmp_path):
    assert not pasted(tmp_path, terminal({HA: "quorum OK\n", "ha-manager config": ""})).doubts


def test_what_if_has_no_answer_without_a_manager(tmp_path):
    loaded = pasted(tmp_path, terminal({HA: "quorum OK\nservice vm:200 (oak, queued)\n"}))
    assert "HA manager" in loaded.family.what_if(loaded, steps_in(["crash oak"])).reason
