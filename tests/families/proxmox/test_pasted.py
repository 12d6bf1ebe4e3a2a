"""Pasted terminals and pvereport give the cluster of the folder, or say what is missing."""

import re
import textwrap

import pytest

from quorate.analysis.check import load, load_all
from tests.families.proxmox.folders import FILES, STATUS, STORAGE, read, unknown, write

BACK = "comes-back-after-crash of vm:200"
HA_STATUS = """\
quorum OK
master oak (active, Tue Mar  3 10:00:00 2026)
lrm oak (active, Tue Mar  3 10:00:00 2026)
lrm pine (active, Tue Mar  3 10:00:00 2026)
lrm yew (idle, Tue Mar  3 10:00:00 2026)
service vm:200 (oak, started)
"""
WHOLE_STATUS = (
    STATUS.replace("Nodes:            2", "Nodes:            3").replace(
        "votes:      2", "votes: 3"
    )
    + "0x00000003          1 192.0.2.3\n"
)
OUTPUTS = {
    "cat /etc/pve/corosync.conf": FILES["corosync.conf"],
    "ha-manager status": HA_STATUS,
    "ha-manager config": "vm:200\n\tstate started\n\n",
    "cat /etc/pve/ha/rules.cfg": "cat: /etc/pve/ha/rules.cfg: No such file or directory\n",
    "cat /etc/pve/datacenter.cfg": "keyboard: de\n",
    "cat /etc/pve/storage.cfg": STORAGE,
    "qm config 200": FILES["nodes/oak/qemu-server/200.conf"],
}
JOBS = """\
JobID                Target                 Schedule  Rate  Enabled
200-0                local/pine                 */15     -      yes
200-1                local/yew          mon..fri 2:00    -      yes
"""
JOB_STATUS = """\
JobID   Enabled  Target      LastSync  NextSync  Duration  FailCount State
200-0   Yes      local/pine  2026-03-03_10:00:00  pending  2.5  0 OK
200-1   Yes      local/yew   -  pending  -  3 no tunnel
"""
STORAGE_LIST = """\
Name   Type     Status  Total  Used  Available  %
nas     nfs     active    100    10         90  10.00%
thin lvmthin    active    100    10         90  10.00%
"""
ON_ZFS = {"qm config 200": "scsi0: zfs:vm-200-disk-0\n"}


def terminal(changes=None, prompt="root@oak:~# "):
    outputs = {**OUTPUTS, **(changes or {})}
    return "".join(
        f"{prompt}{typed}\n{text}" for typed, text in outputs.items() if text is not None
    )


def pasted(tmp_path, text):
    return load(write(tmp_path, {"paste.txt": text}, {}) / "paste.txt")


@pytest.mark.parametrize(
    "text",
    [
        terminal(),
        terminal(prompt="# "),
        terminal(prompt="admin@laptop:~$ sudo "),
        textwrap.indent(terminal(), "    ").replace("\n", " \r\n"),
        re.sub(r"(?m)^\s+", "", terminal()),
        "root@oak:~# journalctl -b\n" + "a line of the log\n" * 2000 + terminal(),
        terminal({"cat /etc/pve/corosync.conf": None, "pvecm status": WHOLE_STATUS}),
    ],
    ids=["plain", "bare prompt", "sudo", "indented", "no layout", "long", "only a status"],
)
def test_a_terminal_with_all_commands_is_the_cluster_of_the_folder(tmp_path, text):
    others = {name: None for name in FILES if "201" in name or "300" in name}
    folder = read(tmp_path / "pve", {**others, "ha/resources.cfg": "vm: 200\n"})
    assert pasted(tmp_path, text).config == folder.config


@pytest.mark.parametrize(
    ("changes", "remedy"),
    [
        ({"cat /etc/pve/ha/rules.cfg": None}, "cat /etc/pve/ha/rules.cfg"),
        ({"ha-manager config": None}, "ha-manager config"),
        ({"ha-manager config": None, "ha-manager status": None}, "ha-manager config"),
        ({"ha-manager config": "vm:200\n\tgroup east\n"}, "cat /etc/pve/ha/groups.cfg"),
        ({"qm config 200": None}, "qm config"),
        ({"qm config 200": "name: erp\n"}, "no disk"),
        ({"cat /etc/pve/storage.cfg": None}, "cat /etc/pve/storage.cfg"),
        ({"cat /etc/pve/storage.cfg": None, "pvesm status": STORAGE_LIST}, "which nodes"),
        (ON_ZFS, "pvesr list"),
        (ON_ZFS | {"pvesr status": JOB_STATUS}, "job fails"),
        ({"ha-manager status": HA_STATUS.replace("started", "error")}, "state error"),
        ({"qm set 200 --scsi1 thin:8 --cipassword SECRET": ""}, "did not read the command qm set"),
        ({"cat /etc/pve/storage.cfg | grep nfs": "nfs: nas\n"}, "did not read"),
        ({"cat /etc/pve/ha/rules.cfg": "cat: rules.cfg: Permission denied\n"}, "in no section"),
    ],
    ids=range(14),
)
def test_what_a_terminal_lacks_makes_recovery_unknown_with_a_remedy(tmp_path, changes, remedy):
    reason = unknown(pasted(tmp_path, terminal(changes)))[BACK]
    assert remedy in reason
    assert "SECRET" not in reason


@pytest.mark.parametrize(
    "changes",
    [
        ON_ZFS | {"pvesr list": JOBS},
        {"cat /etc/pve/ha/rules.cfg": None, "pveversion": "pve-manager/8.4.1/2a5f (running)\n"},
        {"cat /etc/pve/datacenter.cfg": None},
    ],
    ids=["replicated", "no rules before 9", "runs anywhere"],
)
def test_recovery_is_decided_if_what_is_missing_cannot_matter(tmp_path, changes):
    assert not unknown(pasted(tmp_path, terminal(changes)))


def test_a_report_decides_a_local_disk_and_not_the_guests_of_other_nodes(tmp_path):
    outputs = {
        "hostname": "oak\n",
        "pveversion --verbose": "pve-manager: 8.4.1\n\n==== info about virtual guests ====\n",
        "qm list": "VMID NAME\n# output '/etc/pve/qemu-server/\\d+\\.conf' file(s)\n",
        "cat /etc/pve/qemu-server/200.conf": "# top floor\nscsi0: thin:a\n",
        "ip -details -4 route show": "default via 192.0.2.254\n",
        "pvecm nodes": "    Nodeid      Votes Name\n  1  1 oak (local)\n",
        "pvecm status": STATUS,
        "cat /etc/pve/corosync.conf 2>/dev/null": FILES["corosync.conf"],
        "ha-manager status": f"{HA_STATUS}service ct:300 (yew, started)\n",
        "cat /etc/pve/storage.cfg": f"{STORAGE}\n==== info about hardware ====\n",
        "dmidecode -t bios": "BIOS\n",
    }
    text = "".join(f"\n# {command}\n{output}" for command, output in outputs.items())
    loaded = pasted(tmp_path, f"\n==== general system info ====\n{text}".replace("\n", "\r"))
    claims = {claim.title: claim for claim in loaded.family.claims(loaded.config)}
    assert loaded.family.why_unknown(loaded.config, claims[BACK]) is None
    assert "pct config" in unknown(loaded)["comes-back-after-crash of ct:300"]
    assert (loaded.config.guest["ct:300"].node, loaded.config.cluster.now.down) == ("yew", ("yew",))


def test_texts_of_two_nodes_are_one_cluster_and_another_name_is_another(tmp_path):
    files = {
        "oak.txt": terminal({"ha-manager config": "vm:200\n\nvm:201\n"}),
        "pine.txt": f"root@pine:~# qm config 201\nscsi0: nas:a\n# pvecm status\n{STATUS}",
        "other.txt": terminal().replace("wood", "field"),
    }
    first, second = load_all([write(tmp_path, files, {}) / name for name in files])
    assert (first.config.guest["vm:201"].node, unknown(first)) == ("pine", {})
    assert second.config.name == "field"


def test_what_if_now_starts_without_the_node_that_the_status_lacks(tmp_path):
    loaded = load(write(tmp_path, {"status.txt": STATUS}))
    (outcome,) = loaded.family.what_if(loaded, ["crash oak"], now=True).outcomes[:1]
    assert outcome.summary.startswith("no node is quorate")
