"""A small input of each kind, and the arguments with which each command takes it."""

import json
import re

from benchmarks.databases import member_list, patroni_files, sentinel_files
from tests.cli.running import quorate

COROSYNC = """\
totem {
    version: 2
    cluster_name: pair
}
nodelist {
    node {
        name: oak
        nodeid: 1
        ring0_addr: 192.0.2.1
    }
    node {
        name: elm
        nodeid: 2
        ring0_addr: 192.0.2.2
    }
}
quorum {
    provider: corosync_votequorum
    two_node: 1
}
"""
PAIR = COROSYNC.replace("two_node: 1", "auto_tie_breaker: 1")
FILES = {
    "windows.toml": 'name = "pair"\nnodes = ["oak"]\n[quorum]\nmode = "node-majority"\n',
    "export.json": json.dumps(
        {
            "Cluster": {"Name": "pair"},
            "Nodes": [{"Name": "oak", "Id": "1", "State": "Up"}],
            "Quorum": {"QuorumType": "Majority", "QuorumResource": None},
        }
    ),
    "corosync.conf": PAIR,
    "pve/corosync.conf": PAIR,
    "pve/storage.cfg": "dir: local\n\tpath /var/lib/vz\n",
    "pve/ha/resources.cfg": "",
    "pair.crm": "node 1: oak\nnode 2: elm\nprimitive f stonith:fence_apc params "
    "ip=pdu username=u password=p "
    "pcmk_host_list='oak elm' pcmk_delay_base='oak:0s;elm:15s'\n",
    "lamp.py": """import quorate as q

class Lamp(q.Spec):
    on: bool = False

    @q.action
    def switch(self) -> None:
        self.on = not self.on

    @q.always
    def works(self) -> bool:
        return self.on or not self.on
""",
    "lamp.vmt": """(declare-fun on () Bool)
(declare-fun later () Bool)
(define-fun .on () Bool (! on :next later))
(define-fun .init () Bool (! on :init true))
(define-fun .trans () Bool (! (= later on) :trans true))
(define-fun .works () Bool (! on :invar-property 0))
""",
}
DATABASES = {
    "pair": {"members.txt": member_list(3)},
    "patroni": patroni_files(running="synchronous_mode: true"),
    "sentinel": sentinel_files(server="min-replicas-to-write 1"),
}
FILES |= {
    f"{folder}/{name}": re.sub(r"h1|192\.0\.2\.1", "oak", text).replace("shop", "pair")
    for folder, files in DATABASES.items()
    for name, text in files.items()
}
for path in (path for path in FILES if path.endswith("sentinel.conf")):
    FILES[path] += "sentinel resolve-hostnames yes\n"
WINDOWS = ("windows.toml", "export.json")
LINUX = ("corosync.conf", "pve", "pair.crm", *DATABASES)
INPUTS = (*WINDOWS, *LINUX, "lamp.py", "lamp.vmt")

ARGUMENTS = {
    "advise": ("FILE",),
    "audit": ("in", "-o", "out"),
    "availability": ("FILE",),
    "check": ("FILE",),
    "compare": ("FILE", "FILE"),
    "convert": ("FILE",),
    "maintenance": ("FILE",),
    "export": ("FILE", "-o", "out"),
    "graph": ("FILE",),
    "recheck": ("out/certificates", "--against", "FILE"),
    "replay": ("FILE", "log.jsonl"),
    "review": ("FILE", "-o", "out"),
    "simulate": ("FILE",),
    "verify": ("FILE",),
    "what-if": ("FILE", "crash oak"),
}
RESULTS = {
    "advise": r"(?m)^\w+: (no failure was found|it is unknown whether|these properties fail)",
    "audit": r"(PASS|FAIL) +pair +(windows|corosync|proxmox|pacemaker|etcd|patroni|sentinel) ",
    "availability": "Estimated availability",
    "check": r"(?m)^(PASS|FAIL): ",
    "compare": "PASS: 1 same",
    "convert": 'name = "pair"',
    "maintenance": r"(?m)^(PASS|FAIL): ",
    "export": r"Lamp\.tla",
    "graph": "2 distinct states",
    "recheck": r"(?i)(?<!not )confirmed",
    "replay": "1 step",
    "review": r"\.html",
    "simulate": "switch",
    "verify": "PROVED",
    "what-if": "^(UP|DOWN): ",
}


def run(command, name, folder, *options):
    for path, text in FILES.items():
        if path.partition("/")[0] == name:
            (folder / "in" / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / "in" / path).write_text(text, encoding="utf-8")
    (folder / "log.jsonl").write_text('{"action": "switch"}\n', encoding="utf-8")
    if command == "recheck":
        claim = {"lamp.py": "works", "lamp.vmt": "property-0"}.get(name, "no-split-brain")
        claim = "survives-crash(1)" if name == "pair.crm" else claim
        quorate("check", f"in/{name}", "--property", claim, "-o", "out", cwd=folder)
    words = (w.replace("FILE", f"in/{name}") for w in ARGUMENTS[command])
    return quorate(command, *words, *options, cwd=folder)
