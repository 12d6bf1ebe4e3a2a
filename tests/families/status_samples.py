"""A healthy sample of each status that has a reader of its own, with its cluster's files."""

import re
from dataclasses import dataclass

from tests.families import health_outputs as linux
from tests.families.databases.inputs import PATRONI, SENTINEL, added
from tests.families.edited import TESTS, Input, example


@dataclass(frozen=True)
class Status:
    cluster: Input
    command: str
    text: str

    def save(self, folder, text):
        # A reply to ROLE is recognised only at the start of a file, or beside other replies.
        prompt = "root@pve1:~#" if self.cluster is PROXMOX else "$"
        saved = text if self.command.endswith(" role") else f"{prompt} {self.command}\n{text}"
        return self.cluster.add("saved.txt", saved).save(folder)


def recorded(cluster, program, *endings):
    """Yield the first output of each command with such an ending, from a real program's session."""
    session = (TESTS / "testdata" / "statuses" / f"{program}.txt").read_text(encoding="utf-8")
    for ending in endings:
        yield Status(cluster, *re.search(rf"\$ (.*{ending})\n([^$]*)", session).groups())


NOTHING = Input(dict)
[MEMBERS] = recorded(NOTHING, "etcd-3.4", "member list -w simple")
ETCD = NOTHING.add("members.txt", MEMBERS.text)
REDIS = Input(lambda: added(SENTINEL, "appendonly yes", "redis.conf"))
POSTGRES = Input(lambda: PATRONI)
SYNCHRONOUS = example("patroni-synchronous")
PACEMAKER = Input(lambda: linux.FAMILIES["pacemaker"])
COROSYNC = Input(lambda: linux.FAMILIES["corosync"])
PROXMOX, CEPH = example("proxmox-pair"), example("proxmox-ceph")
ETCD_3_6 = (
    "| ENDPOINT | ID | VERSION | STORAGE VERSION | DB SIZE | IN USE | PERCENTAGE NOT IN USE "
    "| QUOTA | IS LEADER | IS LEARNER | RAFT TERM | RAFT INDEX | RAFT APPLIED INDEX | ERRORS "
    "| DOWNGRADE TARGET VERSION | DOWNGRADE ENABLED |\n"
    "| 192.0.2.1:2379 | 73d638b7eb6a6724 | 3.6.4 | 3.6.0 | 3 GB | 2 GB | 33% "
    "| 8.6 GB | true | false | 2 | 9000 | 9000 | | | false |\n"
    "| 192.0.2.2:2379 | d82c2b34901f5bff | 3.6.4 | 3.6.0 | 3 GB | 2 GB | 33% "
    "| 8.6 GB | false | false | 2 | 9000 | 9000 | | | false |\n"
)
QUORUM = """\
Config Version:   3
Quorum information
------------------
Date:             Tue Mar  3 10:00:00 2026
Nodes:            2
Node ID:          1
Ring ID:          1.20
Quorate:          Yes
Expected votes:   2
Highest expected: 2
Total votes:      2
Quorum:           1
Flags:            2Node Quorate WaitForAll
    Nodeid      Votes Name
         1          1 a (local)
         2          1 b
"""
HA = """\
quorum OK
master pve1 (active, Tue Mar  3 10:00:00 2026)
lrm pve1 (active, Tue Mar  3 10:00:00 2026)
lrm pve2 (active, Tue Mar  3 10:00:00 2026)
service vm:101 (pve1, started)
"""
JOBS = Status(
    PROXMOX,
    "pvesr status",
    "JobID Enabled Target LastSync NextSync Duration FailCount State\n"
    "101-0 Yes local/pve2 2026-03-03_10:00:01 2026-03-03_10:05:00 3.1 0 OK\n",
)
STORAGES = "Name Type Status Total Used Available %\nrpool zfspool active 900 90 810 10.00%\n"
MASTER_ADDRESS = Status(
    REDIS, "redis-cli -p 26379 sentinel get-master-addr-by-name shop", '1) "192.0.2.1"\n2) "6379"\n'
)
UNIT = Status(ETCD, "systemctl status etcd", linux.service("etcd"))


def busy(status):
    """Give a new cluster's log a length at which a member can fall behind."""
    text = re.sub(r'(Index":|offset[=:\n]|6379\n|master\n)(?=\d)', r"\g<1>9000000", status.text)
    return Status(status.cluster, status.command, text)


[ENDPOINTS] = map(busy, recorded(ETCD, "etcd-3.4", "status --cluster -w json"))
STATUSES = [
    MEMBERS,
    ENDPOINTS,
    UNIT,
    Status(ETCD, "etcdctl endpoint status -w table", f"+---+\n{ETCD_3_6}+---+\n"),
    *recorded(ETCD, "etcd-3.4", "health --cluster -w table"),
    *recorded(POSTGRES, "patroni-4.1", "json"),
    Status(
        SYNCHRONOUS.without("patronictl-list.txt"),
        "patronictl list",
        SYNCHRONOUS.files()["patronictl-list.txt"],
    ),
    *map(
        busy,
        recorded(REDIS, "redis-6.2", "1 -p 6379 info", "2 -p 6379 info", "role", "replicas shop"),
    ),
    *recorded(REDIS, "redis-6.2", "masters", "sentinels shop", "ckquorum shop"),
    MASTER_ADDRESS,
    Status(COROSYNC.sub("version: 2", "version: 2\nconfig_version: 3"), "pvecm status", QUORUM),
    Status(PACEMAKER, "pcs status", linux.STATUS),
    Status(PROXMOX, "ha-manager status", HA),
    Status(PROXMOX, "pvesm status", STORAGES),
    Status(PROXMOX, "pveversion", "pve-manager/8.4.1/2a5f\n"),
    JOBS,
    Status(CEPH.without("ceph-osds.txt"), "ceph osd tree", CEPH.files()["ceph-osds.txt"]),
    Status(
        CEPH.without("ceph-pools.txt"), "ceph osd pool ls detail", CEPH.files()["ceph-pools.txt"]
    ),
]
