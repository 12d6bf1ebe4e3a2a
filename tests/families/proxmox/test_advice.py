"""The changes that `advise` offers."""

import pytest

import quorate
from quorate.families.proxmox.advice import edits
from tests.cli import running

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]


def test_three_guests_that_three_rules_tie_to_a_node_get_a_change_each(tmp_path):
    running.quorate("init", "corosync-three-nodes", "-o", "corosync.conf", cwd=tmp_path)
    first, *_ = quorate.load(tmp_path / "corosync.conf").config.names
    guests = (100, 101, 102)
    files = {
        "storage.cfg": "nfs: tank\n\tserver nas\n\texport /vm\n\tcontent images\n",
        "ha/resources.cfg": "".join(f"vm: {n}\n\tstate started\n\n" for n in guests),
        "ha/rules.cfg": "".join(
            f"node-affinity: r{n}\n\tresources vm:{n}\n\tnodes {first}\n\tstrict 1\n\n"
            for n in guests
        ),
    }
    for n in guests:
        files[f"nodes/{first}/qemu-server/{n}.conf"] = (
            f"scsi0: tank:{n}/vm-{n}-disk-0.raw,size=1G\n"
        )
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, encoding="utf-8")
    advice = quorate.advise(tmp_path, limits=quorate.Limits(processes=1))
    assert advice.failing == tuple(f"comes-back-after-crash of vm:{n}" for n in guests)
    assert (advice.not_helped, advice.exit_code) == ([], 0)
    assert [len(repair.decisions) for repair in advice.repairs] == [3]
    assert "(not your file)" in advice.repairs[0].diff.splitlines()[0]


@pytest.mark.parametrize(
    ("server", "content", "is_offered"),
    [("nas", "images", True), ("nas", "backup", False), ("a node", "images", False)],
)
def test_a_local_disk_may_move_to_an_unused_shared_storage(tmp_path, server, content, is_offered):
    running.quorate("init", "corosync-three-nodes", "-o", "corosync.conf", cwd=tmp_path)
    first, *_ = quorate.load(tmp_path / "corosync.conf").config.names
    server = server.replace("a node", first)
    files = {
        "storage.cfg": f"nfs: tank\n\tserver {server}\n\texport /vm\n\tcontent {content}\n",
        "ha/resources.cfg": "vm: 100\n\tstate started\n",
        f"nodes/{first}/qemu-server/100.conf": "scsi0: local:100/vm-100-disk-0.raw,size=1G\n",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, encoding="utf-8")
    changes = edits(quorate.load(tmp_path).config)
    assert any("to the storage tank" in edit.decision for edit in changes) == is_offered
