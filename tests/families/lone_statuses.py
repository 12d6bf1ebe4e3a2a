"""Membership statuses, each with its state and with edits that make it sick."""

import re
from dataclasses import dataclass, field

from tests.families import health_outputs
from tests.families.edited import TESTS
from tests.families.proxmox import folders

HEALTHY, PARTIAL, UNCLEAR = "healthy", "no-fault-shown", "unclear"
DEGRADED, DOWN = "degraded", "down"


@dataclass(frozen=True)
class Case:
    """`edits` has the state that results from replacing the first occurrence of a text."""

    command: str
    text: str
    state: str
    spare_votes: int | None = None
    edits: dict[tuple[str, str], str] = field(default_factory=dict)
    prompt: str = health_outputs.PROMPT

    @property
    def pasted(self):
        return f"{self.prompt}{self.command}\n{self.text}"


def session(name):
    return (TESTS / "testdata" / "statuses" / f"{name}.txt").read_text(encoding="utf-8")


_DATABASE_EDITS = {
    ("is healthy: successfully committed", "is unhealthy: failed to commit"): DEGRADED,
    ('"health":true', '"health":false'): DEGRADED,
    ("streaming", "stopped  "): DEGRADED,
    ("Leader  |", "Replica |"): DOWN,
    ("20 kB", "2.1 GB"): DEGRADED,
    ("state=online", "state=wait_bgsave"): DEGRADED,
    ("link_status:up", "link_status:down"): DEGRADED,
    ("status=ok", "status=sdown"): DEGRADED,
    ("status=ok", "status=odown"): DOWN,
    ("flags\nmaster", "flags\ns_down,o_down,master"): DOWN,
    ("flags\nslave", "flags\ns_down,slave"): DEGRADED,
    ("flags\nsentinel", "flags\ns_down,sentinel"): DEGRADED,
    ("OK 3 usable", "NOQUORUM 1 usable"): DEGRADED,
}


def _commands_in(name):
    for command, text in re.findall(r"\$ (.*)\n([^$]*)", session(name)):
        if not re.search("alarm|version|ping", command):
            state = HEALTHY if "--cluster" in command else PARTIAL
            edits = {edit: sick for edit, sick in _DATABASE_EDITS.items() if edit[0] in text}
            yield Case(command, text, state, 1 if "endpoint status" in command else None, edits)


PCS = Case(
    "pcs status",
    health_outputs.STATUS,
    HEALTHY,
    edits={
        ("[ a b ]", "[ a ]\n  * OFFLINE: [ b ]"): DEGRADED,
        ("[ a b ]", "[ a ]\n  * Node b: UNCLEAN (online)"): DEGRADED,
        ("[ a b ]", "[ a ]\n  * Node b: standby"): DEGRADED,
        ("[ a b ]", "[ a b ]\n  * RemoteOFFLINE: [ c ]"): DEGRADED,
        ("with quorum", "WITHOUT quorum"): DEGRADED,
        ("Started a", "FAILED a"): DEGRADED,
        ("Started b", "Stopped"): DEGRADED,
        ("Started b", "Started b (unmanaged)"): DEGRADED,
        ("STREAMING|SYNC", "DISCONNECT"): DEGRADED,
        ("successful", "failed"): DEGRADED,
        ("Started b", "Stopped (disabled)"): HEALTHY,
        ("Started b", "Starting b"): UNCLEAR,
        ("Started b", "Started [ a b ]"): UNCLEAR,
        ("Unpromoted:", "Stopped:"): UNCLEAR,
        ("Promoted:", "Unpromoted:"): DOWN,
        ("Unpromoted:", "Promoted:"): UNCLEAR,
        ("Promoted: [ a ]\n    * Unpromoted: [", "Stopped: [ a"): DEGRADED,
        ("Started a", "Stopped (disabled)"): DEGRADED,
        ("data-data-status  \t: STREAMING|SYNC", "#health-disk : red"): DEGRADED,
        ("data-data-status  \t: STREAMING|SYNC", "#health-disk : green"): HEALTHY,
        ("data-data-status  \t: STREAMING|SYNC", "master-data : -INFINITY"): UNCLEAR,
        ("2 nodes", "3 nodes"): PARTIAL,
        ("Full List of", "Active"): PARTIAL,
    },
)
_HA = """\
quorum OK
master a (active, Mon Mar  2 10:00:01 2026)
lrm a (active, Mon Mar  2 10:00:01 2026)
lrm b (idle, Mon Mar  2 10:00:01 2026)
service vm:100 (a, started)
"""
_XML = """\
<crm_mon version="2.0.5">
<current_dc present="true" name="a" with_quorum="true"/>
<node name="a" id="1" online="true" standby="false" standby_onfail="false" maintenance="false" \
pending="false" unclean="false"/>
</crm_mon>
"""
VOTES = Case("pvecm status", folders.STATUS, DEGRADED, 0, {("Yes", "No"): DOWN})
CASES = [
    PCS,
    VOTES,
    Case("corosync-quorumtool", folders.STATUS.replace(" 3", " 2"), HEALTHY, 0),
    Case(
        "ha-manager status",
        _HA,
        HEALTHY,
        edits={
            ("idle", "old timestamp - dead?"): DEGRADED,
            ("started", "error"): DEGRADED,
            ("OK", "No quorum on node 'a'!"): DOWN,
        },
    ),
    Case("crm_mon -X", _XML, PARTIAL, edits={('online="true', 'online="false'): DEGRADED}),
    Case(
        "pcs status nodes",
        health_outputs.NODES,
        PARTIAL,
        edits={("ffline:", "ffline: c"): DEGRADED},
    ),
    Case("pvecm nodes", health_outputs.MEMBERS, PARTIAL, edits={("A,V,", "A,NV,"): DEGRADED}),
    Case(
        "corosync-cfgtool -s",
        health_outputs.LINKS_3_1,
        PARTIAL,
        edits={("conn", "disconn"): DEGRADED},
    ),
    Case("corosync-qdevice-tool -s", health_outputs.QDEVICE, PARTIAL),
    Case(
        "ceph -s",
        health_outputs.CEPH.replace(
            "daemons", "daemons, quorum a,b,c (age 2h)\npgs: 9 active+clean"
        ),
        HEALTHY,
        1,
        {
            ("OK", "WARN"): DEGRADED,
            ("clean", "clean+inconsistent"): DEGRADED,
            ("pgs", "io"): PARTIAL,
        },
    ),
    Case(
        "Get-ClusterNode",
        "\nName State Type\n---- ----- ----\nHV01 Up    Node\nHV02 Up    Node\n",
        PARTIAL,
        edits={("Up  ", "Down"): DEGRADED},
        prompt="PS C:\\> ",
    ),
    *(case for name in ("etcd-3.4", "patroni-4.1", "redis-8.8") for case in _commands_in(name)),
]
