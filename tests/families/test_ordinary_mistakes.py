"""Mistyped or copied addresses and unhealthy statuses are reported, unlike their healthy twins."""

import shutil
from importlib import resources

import pytest

import quorate
from quorate.report.text.notes import as_sentence
from tests.families import note_cases
from tests.families.corosync.editing import conf, device
from tests.families.pacemaker.test_claims import text

ENDPOINTS = """+---+
| ENDPOINT | ID | IS LEADER |
+---+
| http://192.0.2.11:2379 | 3a57933972cb5131 | true |
| http://192.0.2.12:2379 | 74af2672e596a262 | false |
| http://192.0.2.13:2379 | af06b9ac5861f393 | false |
+---+
"""
CLONES = """Cluster Summary:
  * Current DC: a (version 2.1.5) - partition with quorum
Node List:
  * Online: [ a b ]
Full List of Resources:
  * Clone Set: dbs [db] (promotable):
    * Promoted: [ a ]
    * %s
  * Clone Set: webs [web]:
    * Started: [ a ]
"""
CEPH = "  cluster:\n    id:     1f\n    health: HEALTH_OK\n\n  services:\n    mon: 3 daemons\n"
STORAGES = "Name Type Status Total Used Available %\nceph rbd active 9 1 8 11%\n"


def notes(folder):
    return "\n".join(note.text for note in quorate.load(folder).notes)


def example(folder, name):
    family = resources.files(f"quorate.families.{name.partition('-')[0]}")
    return shutil.copytree(str(family / "examples" / name), folder / name)


def assert_reported(folder, name, good, bad, expected):
    path = folder / name
    assert expected not in notes(folder)
    path.write_text(path.read_text(encoding="utf-8").replace(good, bad, 1), encoding="utf-8")
    assert expected in notes(folder)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("good", "bad", "expected"),
    [
        ("192.0.2.2", "192.0.2.1", "an earlier node's"),
        ("192.0.2.2", "239.255.1.1", "multicast"),
        *(
            ("192.0.2.2", bad, "invalid value")
            for bad in ("192.0..2.2", "192.0.2.2.", "192.O.2.2", "192.0.2.2 192.0.3.2")
        ),
        ("nodeid: 2", "nodeid: 0", "no nodeid"),
        ("cluster_name", "# cluster_name", "without a cluster name"),
        ("192.0.2.9", "0.0.0.0", "loopback"),
    ],
)
def test_a_slip_in_corosync_conf(tmp_path, good, bad, expected):
    content = conf(2, "transport: knet", device(host="192.0.2.9")).replace("127.0.0.", "192.0.2.")
    (tmp_path / "corosync.conf").write_text(content, encoding="utf-8")
    assert_reported(tmp_path, "corosync.conf", good, bad, expected)


@pytest.mark.parametrize(("address", "is_defect"), [("x.x.x.x", False), ("n1", True)])
def test_only_a_mask_may_be_the_address_of_two_nodes(tmp_path, address, is_defect):
    content = conf(2).replace("127.0.0.1", address).replace("127.0.0.2", address)
    (tmp_path / "corosync.conf").write_text(content, encoding="utf-8")
    assert bool(quorate.load(tmp_path).defects) is is_defect


@pytest.mark.slow
@pytest.mark.parametrize(
    ("key", "bad", "expected"),
    [
        ("initial-advertise-peer-urls", "0.0.0.0", "first start fails"),
        ("initial-advertise-peer-urls", "192.0.2.21", "first start fails"),
        ("listen-client-urls", "192.0.2.11", "another member's address"),
        ("advertise-client-urls", "192.0.2.312", "neither an IP address nor a name"),
    ],
)
def test_a_wrong_address_of_an_etcd_member(tmp_path, key, bad, expected):
    folder, start = example(tmp_path, "etcd-three-zones"), f"{key}: http://"
    (folder / "member-list.txt").unlink()
    assert_reported(folder, "cp2/etcd.yml", f"{start}192.0.2.12", f"{start}{bad}", expected)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "file", "line", "good", "bad", "expected"),
    [
        ("etcd-three-zones", "status.txt", ENDPOINTS, "false", "true", "separate clusters"),
        ("etcd-three-zones", "status.txt", ENDPOINTS, "74af", "8e9e", "separate clusters"),
        ("patroni-synchronous", "db2/patroni.yml", "", "12:5432", "11:5432", "another member's"),
        ("patroni-synchronous", "show-config.yml", "maximum_lag_on_failover: 0", ": 0", ": -1",
         "negative"),
        ("sentinel-three-hosts", "cache2/redis.conf", "bind 192.0.2.30", ".30", ".300",
         "invalid address"),
        ("sentinel-three-hosts", "cache2/sentinel.conf", "", "cache2", "192.0.2.300", "not a host"),
        ("proxmox-ceph", "ceph-status.txt", CEPH, "OK", "ERR", "HEALTH_OK"),
        ("proxmox-ceph", "log.txt", f"root@pve1:~# ceph -s\n{CEPH}", "OK", "WARN", "HEALTH_OK"),
        ("proxmox-ceph", "storages.txt", STORAGES, "active", "inactive", "not active"),
        ("proxmox-ceph", "pvecm-status.txt", "Initialize CMAP service", "I", "Cannot i",
         "only an error message"),
    ],
    ids=lambda value: value[:20],
)  # fmt: skip
def test_a_slip_in_an_example(tmp_path, *, name, file, line, good, bad, expected):
    folder = example(tmp_path, name)
    with (folder / file).open("a", encoding="utf-8") as stream:
        stream.write(line)
    assert_reported(folder, file, good, bad, expected)


@pytest.mark.parametrize("bad", ["192.0.2.1020", "https://192.0.2.102"])
def test_a_fence_device_needs_a_valid_address(tmp_path, bad):
    line = "primitive bmc stonith:fence_ipmilan params ip=192.0.2.102 pcmk_host_list=a"
    (tmp_path / "lab.crm").write_text(text("ab", line), encoding="utf-8")
    assert_reported(tmp_path, "lab.crm", "192.0.2.102", bad, "not a host name")


@pytest.mark.parametrize(
    ("state", "more", "expected"),
    [
        ("Unpromoted: [ b ]", "", ""),
        ("Stopped: [ b ]", "", "dbs is running on b"),
        ("Stopped: [ b ]", "clone-max=1", ""),
        ("Stopped: [ b ]", "\nlocation l dbs -inf: b", ""),
        ("Promoted: [ b ]", "", "dbs is promoted on at most 1 node"),
    ],
)
def test_a_status_must_show_every_instance_of_a_clone(tmp_path, state, more, expected):
    lines = (
        "property stonith-enabled=false",
        "primitive db ocf:pacemaker:Stateful",
        f"clone dbs db meta promotable=true {more}",
        "primitive web Dummy\nclone webs web\ncolocation c inf: webs dbs:Promoted",
    )
    (tmp_path / "lab.crm").write_text(text("ab", *lines), encoding="utf-8")
    (tmp_path / "status.txt").write_text(CLONES % state, encoding="utf-8")
    found = [n.text for n in quorate.load(tmp_path).notes if n.id == "resource-not-running"]
    assert bool(found) == bool(expected)
    assert expected in "".join(found)


HA_STATUS = """quorum OK
master pve1 (active, Mon Jan  1 10:00:00 2024)
lrm pve1 (active, Mon Jan  1 10:00:00 2024)
lrm pve2 (active, Mon Jan  1 10:00:00 2024)
lrm pve3 (idle, Mon Jan  1 10:00:00 2024)
service vm:101 (pve1, started)
service vm:102 (pve2, started)
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "file", "line", "good", "bad", "expected"),
    [
        ("proxmox-ceph", "ha.txt", HA_STATUS, "".join(HA_STATUS.splitlines(True)[2:5]), "",
         "no working HA agent"),
        ("proxmox-ceph", "ha.txt", HA_STATUS, "(pve1,", "(pve9,", "pve9, which is not"),
        ("proxmox-ceph", "ceph.conf", "[mon.pve4]\npublic_addr = 192.0.2.4\n", "192.0.2.4",
         "127.0.0.1", "loopback"),
        ("patroni-synchronous", "db2/patroni.yml", "tags:\n  nofailover: true\n", "nofailover",
         "nofailovr", "did you mean tags.nofailover?"),
        ("patroni-synchronous", "patronictl-list.txt", "", "streaming |  1", "streaming |  2",
         "db2"),
        ("sentinel-three-hosts", "cache2/redis.conf", "", "appendonly", "apendonly",
         "did you mean appendonly?"),
        ("sentinel-three-hosts", "cache2/sentinel.conf",
         "sentinel down-after-milliseconds sessions 7001", "7001", "5s", "write 5000"),
    ],
    ids=lambda value: value[:20],
)  # fmt: skip
def test_a_slip_names_its_cause(tmp_path, *, name, file, line, good, bad, expected):
    folder = example(tmp_path, name)
    with (folder / file).open("a", encoding="utf-8") as stream:
        stream.write(line)
    assert_reported(folder, file, good, bad, expected)


@pytest.mark.slow
@pytest.mark.parametrize("has_run", [False, True])
@pytest.mark.parametrize(
    ("good", "bad"), [("name: cp2", "name: pc2"), ("name:", "initial-cluster-token: x\nname:")]
)
def test_a_wrong_name_or_token_fails_only_a_new_etcd_cluster(tmp_path, good, bad, has_run):
    folder = example(tmp_path, "etcd-three-zones")
    if not has_run:
        (folder / "member-list.txt").unlink()
    assert_reported(folder, "cp2/etcd.yml", good, bad, "rebuilt" if has_run else ", so th")
    loaded = quorate.load(folder)
    assert [("cp2" in note.place.source) for note in loaded.defects] == [True] * (not has_run)
    assert "first started" not in notes(folder)


def test_a_fencing_level_needs_its_devices(tmp_path):
    line = "primitive bmc stonith:fence_ipmilan params ip=192.0.2.102 pcmk_host_list=a"
    (tmp_path / "lab.crm").write_text(text("ab", line, "fencing_topology a: bmc"), encoding="utf-8")
    assert_reported(tmp_path, "lab.crm", "a: bmc", "a: bcm", "bcm is not a fence device")


def test_a_mistyped_master_name_is_the_only_failure(tmp_path):
    folder = example(tmp_path, "sentinel-three-hosts")
    for host in folder.glob("cache*"):
        lines = {"redis.conf": "requirepass pw\nmasterauth pw"}
        lines["sentinel.conf"] = "sentinel auth-pass sessions pw"
        for name, line in lines.items():
            with (host / name).open("a", encoding="utf-8") as stream:
                stream.write(f"{line}\n")
    assert_reported(folder, "cache2/sentinel.conf", "pass sessions", "pass sesions", "not monitor")
    assert [note.id for note in quorate.load(folder).defects] == ["redis-startup"]


@pytest.mark.parametrize("clause", ["ttl is 5", "save has an invalid value", "initial-cluster is"])
def test_a_setting_keeps_its_case_in_a_sentence(clause):
    assert as_sentence(clause) == f"{clause}."


@pytest.mark.slow
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("newline", ["\n", "\r\n", "\r"])
@pytest.mark.parametrize(
    ("lines", "is_doubted"),
    [
        (["  cluster:", "    id:     abc", "    health: HEALTH_OK"], False),
        (["  cluster:", "    id:     abc", "    health: HEALTH_ERR"], True),
        (["HEALTH_ERR 1 full osd(s)"], True),
        (["# ceph health", "HEALTH_OK", "# ceph health", "HEALTH_ERR 1 full osd(s)"], True),
    ],
)
def test_a_ceph_status_counts_however_it_is_saved(tmp_path, lines, is_doubted, newline, encoding):
    folder = note_cases.CEPH.save(tmp_path)
    (folder / "ceph-status.txt").write_bytes(newline.join([*lines, ""]).encode(encoding))
    assert ("storage-not-ready" in {note.id for note in quorate.load(folder).notes}) == is_doubted
