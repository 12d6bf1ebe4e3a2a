"""A status counts wherever it is saved in a Linux cluster's folder, and under any name."""

import pytest

import quorate
from benchmarks.databases import written
from quorate.inputs.loading import read_inputs
from tests.families.health_outputs import (
    CONF,
    CRM,
    FAMILIES,
    LINKS_3_1,
    PROMPT,
    STATUS,
    complaints,
    service,
)

DEAD_LINK = LINKS_3_1.replace("\tconnected", "\tdisconnected")
QUORUM = """\
Nodes:            2
Quorate:          Yes

Votequorum information
----------------------
Expected votes:   2
Highest expected: 2
Total votes:      2
Quorum:           1
Flags:            2Node Quorate WaitForAll

Membership information
----------------------
    Nodeid      Votes Name
         1          1 a (local)
         2          1 b
"""
ALONE = QUORUM.replace("         2          1 b\n", "").replace(
    "Total votes:      2", "Total votes: 1"
)
ALONE = ALONE.replace("Nodes:            2", "Nodes: 1")
CEPH = '{"fsid":"1f","health":{"status":"HEALTH_OK","checks":{},"mutes":[]}}\n'
PROSE = "One\nTwo\nThree\nFour\nFive\n"
every_family = pytest.mark.parametrize("family", FAMILIES)


def note_ids(folder, family, files):
    """The complaints about the folder's only cluster, on which `check` and `load` must agree."""
    written(folder, {**FAMILIES[family], **files})
    [checked] = read_inputs([folder]).all_loaded()
    ids = [note.id for note in complaints(checked)]
    assert ids == [note.id for note in complaints(quorate.load(folder))]
    return ids


@pytest.mark.slow
@every_family
@pytest.mark.parametrize("name", ["x.json", "x.2026-03-02", "b/x.txt", "saved/b/x"])
def test_a_status_is_found_under_any_name(tmp_path, family, name):
    for sick, healthy, note_id in (
        (DEAD_LINK, LINKS_3_1, "corosync-not-ready"),
        (ALONE, QUORUM, "node-down"),
    ):
        assert note_ids(tmp_path, family, {name: sick}) == [note_id]
        assert note_ids(tmp_path, family, {name: healthy}) == []


@pytest.mark.slow
@every_family
@pytest.mark.parametrize(
    ("name", "text", "note_id"),
    [
        ("status.txt", PROSE, "not-modelled"),
        ("b/cluster-health.md", PROSE, "not-modelled"),
        ("drbd.json", '[{"name": "data"}]', "storage-not-ready"),
        ("x.txt", "".join(f"b: {line}\n" for line in DEAD_LINK.splitlines()), "not-modelled"),
        ("x.txt", service("corosync") + DEAD_LINK, "not-modelled"),
        ("x.txt", f"{PROMPT}ceph health\nHEALTH_OK\n{DEAD_LINK}", "not-modelled"),
        ("x.txt", f"{PROMPT}pvecm status\n{QUORUM}{PROMPT}uptime\n1\n{DEAD_LINK}", "not-modelled"),
        ("notes.txt", PROSE, ""),
        ("README.md", f"{PROMPT}corosync-cfgtool -s\n{DEAD_LINK}", ""),
        ("links.txt.old", DEAD_LINK, ""),
        ("bin/status", f"#!/bin/sh\n{PROSE}", ""),
        ("status.png", "\x89PNG\r\n\x1a\n\0\0\0\rIHDR", ""),
        ("ceph.json", CEPH, ""),
        ("saved/a/lrm_status", '{"state": "active", "mode": "active"}', ""),
        ("etc/default/corosync-qdevice", '# Options\nCOROSYNC_QDEVICE_OPTIONS=""\n', ""),
    ],
)
def test_a_file_that_resembles_a_status_is_not_passed_over(tmp_path, family, name, text, note_id):
    assert note_ids(tmp_path, family, {name: text}) == note_id.split()


@pytest.mark.slow
@every_family
@pytest.mark.parametrize(
    "before",
    [
        "[me@a ~]$ sudo -u root corosync-cfgtool -s\n[sudo] password for me: \n",
        f"{PROMPT}ssh -p 22 me@b 'sudo corosync-cfgtool -s'\n",
        "\x1b]0;root@a: ~\x07\x1b[01;32mroot@a\x1b[00m:~# corosync-cfgtool -s\n",
        "# The second node\n",
        f"{PROMPT}cat /etc/corosync/corosync.conf\n{CONF}{PROMPT}corosync-cfgtool -s\n",
    ],
    ids=["sudo", "ssh", "colours", "caption", "configuration"],
)
def test_a_status_is_judged_however_it_was_obtained(tmp_path, family, before):
    assert note_ids(tmp_path, family, {"x.txt": before + LINKS_3_1}) == []
    assert note_ids(tmp_path, family, {"x.txt": before + DEAD_LINK}) == ["corosync-not-ready"]


def test_the_status_of_one_remote_node_does_not_replace_that_of_another(tmp_path):
    sick = STATUS.replace("with quorum", "WITHOUT quorum")
    session = f"{PROMPT}ssh b pcs status\n{sick}{PROMPT}pcs status\n{STATUS}"
    assert note_ids(tmp_path, "pacemaker", {"x.txt": session}) == ["cluster-not-ready"]


def test_a_transcript_beside_the_cib_is_read_for_its_status(tmp_path):
    session = f"{PROMPT}crm configure show\n{CRM}{PROMPT}corosync-cfgtool -s\n{DEAD_LINK}"
    files = {"corosync.conf": CONF, "cib.xml": CRM, "x.txt": session}
    written(tmp_path, files)
    assert [note.id for note in complaints(quorate.load(tmp_path))] == ["corosync-not-ready"]


def test_ceph_is_judged_in_json(tmp_path):
    files = {"saved.json": CEPH.replace("_OK", "_ERR")}
    assert note_ids(tmp_path, "corosync", files) == ["storage-not-ready"]


@pytest.mark.slow
@every_family
def test_a_status_stays_with_its_cluster_in_a_repository(tmp_path, family):
    other = {"other/corosync.conf": CONF.replace("name: a", "name: c")}
    for place, expected in (("b", [True, False]), ("other", [False, True])):
        written(tmp_path / place, {**FAMILIES[family], **other, f"{place}/x.txt": DEAD_LINK})
        clusters = read_inputs([tmp_path / place]).all_loaded()
        clusters = sorted(clusters, key=lambda loaded: loaded.source.endswith(*other))
        assert [bool(complaints(loaded)) for loaded in clusters] == expected


def test_a_status_beside_a_cib_is_not_taken_by_the_corosync_cluster_above(tmp_path):
    written(tmp_path, {"corosync.conf": CONF, "x/lab.crm": CRM, "x/status.txt": STATUS})
    clusters = read_inputs([tmp_path]).all_loaded()
    assert [complaints(loaded) for loaded in clusters] == [[], []]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("remark", "note_id"),
    [
        ("(Monitoring)", ""),
        ("(failure ignored)", "cluster-not-ready"),
        ("(UNCLEAN)", "cluster-not-ready"),
        ("(Monitoring, hunter2)", "cluster-not-ready"),
        ("hunter2", "cluster-not-ready"),
    ],
)
def test_a_remark_after_a_role_must_be_known(tmp_path, remark, note_id):
    files = {"saved.txt": STATUS.replace("Started b", f"Started b {remark}")}
    assert note_ids(tmp_path, "pacemaker", files) == note_id.split()


INTERFACES = """\
1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 qdisc noqueue state UNKNOWN group default qlen 1000
    inet 127.0.0.1/8 scope host lo
2: eno1: <BROADCAST,UP,LOWER_UP> mtu 1500 qdisc mq master vmbr0 state UP group default
3: eno2: <BROADCAST,MULTICAST> mtu 1500 qdisc noop state DOWN group default
4: vmbr0: <BROADCAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP group default
    link/ether 00:00:5e:00:53:01 brd ff:ff:ff:ff:ff:ff
    inet 192.0.2.1/24 scope global vmbr0
5: tap100i0: <NO-CARRIER,BROADCAST,UP> mtu 1500 qdisc fq master vmbr0 state DOWN group default
6: docker0: <NO-CARRIER,BROADCAST,UP> mtu 1500 qdisc noqueue state DOWN group default
    inet 172.17.0.1/16 scope global docker0
"""
BRIEF = "lo    UNKNOWN  127.0.0.1/8\neno1  UP  192.0.2.1/24\neno2  DOWN\n"


@pytest.mark.slow
@every_family
@pytest.mark.parametrize(
    ("text", "good", "bad"),
    [
        (INTERFACES, "vmbr0: <BROADCAST,UP,LOWER_UP>", "vmbr0: <NO-CARRIER,BROADCAST,UP>"),
        (f"{PROMPT}ip a\n{INTERFACES}", "vmbr0 state UP", "vmbr0 state DOWN"),
        (f"{PROMPT}sudo ip addr show\n{INTERFACES}", "inet 192.0.2.1/24", ""),
        (f"{PROMPT}ip -br a\n{BRIEF}", "UP", "LOWERLAYERDOWN"),
        (BRIEF, "UP", "DOWN"),
    ],
    ids=["no carrier", "port", "no address", "brief", "brief without a prompt"],
)
def test_the_interface_of_a_link_must_be_up(tmp_path, family, text, good, bad):
    assert note_ids(tmp_path, family, {"x.txt": text}) == []
    assert note_ids(tmp_path, family, {"x.txt": text.replace(good, bad)}) == ["corosync-not-ready"]


@pytest.mark.parametrize(
    ("conf", "text"),
    [
        (CONF.replace("192.0.2.", "ring"), INTERFACES),
        (CONF, f'{PROMPT}ip -j a\n[{{"ifname": "eno1", "operstate": "DOWN"}}]\n'),
    ],
    ids=["unresolved links", "JSON"],
)
def test_interfaces_that_cannot_be_judged_make_proofs_conditional(tmp_path, conf, text):
    written(tmp_path, {"corosync.conf": conf, "x.txt": text})
    assert [doubt.note.id for doubt in quorate.load(tmp_path).doubts] == ["log-not-read"]
