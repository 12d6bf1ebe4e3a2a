"""Pasted terminals and pvereport give the cluster of the folder, or say what is missing."""

import re
import textwrap

import pytest

from quorate.checker.faults import steps_in
from quorate.errors import InputError
from quorate.inputs.arguments import read_as_one
from quorate.inputs.loading import load, read_inputs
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
    return read_as_one([write(tmp_path, {"paste.txt": text}, {}) / "paste.txt"])


@pytest.mark.slow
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


@pytest.mark.slow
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
        "oak.txt": terminal(
            {
                "ha-manager status": f"{HA_STATUS}service vm:201 (pine, started)\n",
                "ha-manager config": "vm:200\n\nvm:201\n",
            }
        ),
        "pine.txt": f"root@pine:~# qm config 201\nscsi0: nas:a\n# pvecm status\n{STATUS}",
        "other.txt": terminal().replace("wood", "field"),
    }
    first, second = read_inputs([write(tmp_path, files, {}) / name for name in files]).loaded
    assert (first.config.guest["vm:201"].node, unknown(first)) == ("pine", {})
    assert second.config.name == "field"


def test_what_if_now_starts_without_the_node_that_the_status_lacks(tmp_path, golden):
    loaded = load(write(tmp_path, {"status.txt": STATUS}))
    answer = loaded.family.what_if(loaded, steps_in(["crash oak"]), now=True)
    outcome = answer.outcomes[0]
    golden(outcome.summary)
    golden([line.partition(".")[0] for line in answer.course])
    assert answer.steps == steps_in(["crash oak"])
    assert "Current state" in outcome.picture()
    with pytest.raises(InputError, match="step 1, 'crash yew'"):
        loaded.family.what_if(loaded, steps_in(["crash yew"]), now=True)


RULES = "cat /etc/pve/ha/rules.cfg"
RULE_TABLE = """\
┌─────────┬────────┬──────┬───────────────┬───────────┬─────────┐
│ enabled │ state  │ rule │ type          │ resources │ comment │
╞═════════╪════════╪══════╪═══════════════╪═══════════╪═════════╡
│ 1       │ in use │ home │ node-affinity │ vm:200    │         │
└─────────┴────────┴──────┴───────────────┴───────────┴─────────┘
"""
ON_CEPH = {
    "cat /etc/pve/storage.cfg": "rbd: vms\n\tpool vms\n",
    "cat /etc/pve/ceph.conf": "[global]\nmon_host = 192.0.2.1 192.0.2.2 192.0.2.3\n",
    "qm config 200": "scsi0: vms:vm-200-disk-0\n",
}
CONF = "cat /etc/pve/corosync.conf"
BY_NAME = {"cat /etc/pve/storage.cfg": STORAGE.replace("192.0.2.200", "files.example.org")}
TWINS = {
    "joined commands": ({"ls; qm set 200 --scsi1 thin:8": ""}, {"ls -l | head": "a\n"}, "chained"),
    "a command on another node": ({"ssh pine qm set 200": ""}, {"ssh pine": "Hi\n"}, "qm set"),
    "a copy of a file": (
        {"cat /root/old/storage.cfg": STORAGE},
        {"cat storage.cfg": STORAGE},
        "did not read",
    ),
    "a wrong path": (
        {RULES: None, "cat /etc/pve/rules.cfg 2>/dev/null": ""},
        {RULES: None, f"{RULES} 2>/dev/null": ""},
        "did not read",
    ),
    "filtered votes": (
        {CONF: None, f"{CONF} | grep -v two_node": FILES["corosync.conf"]},
        {CONF: None, f"{CONF} | grep -Ev '^\\s*(#|$)'": FILES["corosync.conf"]},
        "filtered",
    ),
    "lines left out": (
        {"cat /etc/pve/datacenter.cfg": "keyboard: de\n[...]\n"},
        {"ha-manager groupconfig": "cannot index groups: ha groups have been migrated to rules\n"},
        "omitted",
    ),
    "a rule that rules.cfg lacks": (
        {"ha-manager rules config": RULE_TABLE},
        {RULES: None, "ha-manager rules config": RULE_TABLE.replace("│ 1 ", "│ 0 ")},
        RULES,
    ),
    "a rule in a wrapped table": (
        {RULES: None, "ha-manager rules config": RULE_TABLE.replace("vm:200", "vm:   ")},
        {RULES: None, "ha-manager rules config": ""},
        RULES,
    ),
    "a server at an interface of the node": (
        {"ip a": "    inet 192.0.2.200/24 scope global vmbr1\n"},
        {"ip a": "    inet 192.0.2.20/24 brd 192.0.2.200\n    inet 127.0.0.1/8\n"},
        "a node serves",
    ),
    "a server in /etc/hosts": (
        {"cat /etc/hosts": "192.0.2.200 files erp.example.org\n"},
        {"cat /etc/hosts": "192.0.2.200 files\n192.0.2.1 oak\n"},
        "the guest vm:200 serves",
    ),
    "a server in the list of guests": (
        {"qm list": "VMID NAME STATUS\n 400 files running\n", **BY_NAME},
        {"qm list": "VMID NAME STATUS\n 400 mail running\n", **BY_NAME},
        "the guest vm:400 serves",
    ),
    "an inactive storage": (
        {"pvesm status": STORAGE_LIST.replace("nfs     active", "nfs inactive")},
        {"pvesm status": STORAGE_LIST},
        "not active",
    ),
    "a job that fails again": (
        ON_ZFS | {"pvesr status": JOB_STATUS.partition("200-1")[0].replace("0 OK", "9 SYNCING")},
        ON_ZFS | {"pvesr status": JOB_STATUS.partition("200-1")[0].replace("0 OK", "0 SYNCING")},
        "job fails",
    ),
    "a status of Ceph": (ON_CEPH | {"ceph -s": "osd: 2 osds\n"}, ON_CEPH, "ceph osd tree"),
}


@pytest.mark.slow
@pytest.mark.parametrize(("changes", "twin", "phrase"), TWINS.values(), ids=TWINS)
def test_a_half_read_terminal_is_unknown_and_its_twin_not(tmp_path, changes, twin, phrase):
    assert not unknown(pasted(tmp_path, terminal(twin)))
    assert phrase in unknown(pasted(tmp_path, terminal(changes)))[BACK]


def test_the_commands_of_reports_from_7_to_9_leave_nothing_unread(tmp_path):
    commands = (
        *("iptables-save", 'iptables-save -c | column -t -l4 -o" "', "multipath -v3", "zarcstat"),
        *("top -b -n 1  | head -n 15", 'apt-cache policy | grep -vP "^ +origin "', "df --human"),
        *("ls -l /dev/disk/by-*/", "ethtool 'eno1'", "cat /etc/pve/sdn/.running-config"),
        *("pvesh get /cluster/resources --type node --output-format=yaml", "head /proc/pressure/*"),
        *("ip -details -statistics address", "cat /etc/network/interfaces.d/sdn", "date -R"),
    )
    assert not unknown(pasted(tmp_path, terminal(dict.fromkeys(commands, "text\n"), prompt="# ")))


@pytest.mark.parametrize("command", ["sed -i s/nas/thin/ /etc/pve/storage.cfg", "pvesh set /a"])
def test_a_change_after_a_bare_prompt_is_no_comment(tmp_path, command):
    assert "did not read" in unknown(pasted(tmp_path, terminal({command: ""}, "# ")))[BACK]


def test_an_agent_that_does_not_answer_is_reported_as_the_state_now(tmp_path, golden):
    status = HA_STATUS.replace("yew (idle", "yew (old timestamp - dead?")
    notes = pasted(tmp_path, terminal({"ha-manager status": status})).notes
    golden([note.text for note in notes])


def test_rules_as_json_are_those_of_the_file(tmp_path):
    listed = (
        '[{"rule":"home","type":"node-affinity","resources":"vm:200","nodes":"oak","strict":1}]'
    )
    file = "node-affinity: home\n\tresources vm:200\n\tnodes oak\n\tstrict 1\n"
    as_json = {RULES: None, "ha-manager rules config --output-format json": listed}
    config = pasted(tmp_path, terminal(as_json)).config
    assert config == pasted(tmp_path, terminal({RULES: file})).config


def test_a_folder_of_pastes_is_one_cluster_and_names_what_it_does_not_read(tmp_path):
    files = {"corosync.conf": FILES["corosync.conf"], "ha.txt": terminal({CONF: None})}
    loaded = load(write(tmp_path / "one", {}, files))
    assert (loaded.config.guest["vm:200"].storages, unknown(loaded)) == (("nas",), {})
    loaded = load(write(tmp_path / "two", {}, {"a.txt": terminal(), "b.txt": "scsi1: thin:a\n"}))
    assert "b.txt" in unknown(loaded)[BACK]
    assert len(read_inputs([tmp_path / "one", tmp_path / "two"]).loaded) == 2


def test_a_paste_that_is_named_counts_in_place_of_the_file_of_the_folder(tmp_path):
    write(tmp_path, {"new.txt": "root@oak:~# qm config 200\nscsi0: thin:a\n"}, {})
    (loaded,) = read_inputs([write(tmp_path / "pve"), tmp_path / "new.txt"]).loaded
    assert loaded.config.guest["vm:200"].storages == ("thin",)
