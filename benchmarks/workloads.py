"""Generates a small and a large input of each family from a seed."""

import json
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from random import Random

from benchmarks.clusters import services_file
from benchmarks.databases import member_list, patroni_files, sentinel_files, written
from benchmarks.proxmox import proxmox_folder


@dataclass(frozen=True)
class Workload:
    """Writes a cluster of some size into a folder. `change` is a text to replace once, and what
    replaces it, to make a second revision."""

    write: Callable[[Path, int, Random], Path]
    sizes: tuple[int, int]
    unit: str
    node: str
    change: tuple[str, str]

    def revisions(self, folder: Path, size: int, seed: int) -> tuple[Path, Path]:
        """Write the cluster before and after the change."""
        for side in ("before", "after"):
            (folder / side).mkdir(parents=True)
        before, after = (self.write(folder / s, size, Random(seed)) for s in ("before", "after"))
        files = sorted(filter(Path.is_file, (folder / "after").rglob("*")))
        texts = {file: file.read_text(encoding="utf-8") for file in files}
        changed = next(file for file, text in texts.items() if self.change[0] in text)
        changed.write_text(texts[changed].replace(*self.change, 1), encoding="utf-8")
        return before, after


def _corosync_conf(nodes: int, random: Random) -> str:
    members = "".join(
        f"node {{\nname: n{number}\nnodeid: {number}\nring0_addr: 192.0.2.{number}\n}}\n"
        for number in range(1, nodes + 1)
    )
    return (
        f"totem {{\nversion: 2\ncluster_name: lab\ntoken: {random.randrange(30, 90)}00\n}}\n"
        f"nodelist {{\n{members}}}\nquorum {{\nprovider: corosync_votequorum\n}}\n"
    )


def _corosync(folder: Path, nodes: int, random: Random) -> Path:
    return written(folder, {"corosync.conf": _corosync_conf(nodes, random)})


def _proxmox(folder: Path, guests: int, random: Random) -> Path:
    root = proxmox_folder(folder, 3, guests)
    resources = "".join(
        f"vm: {guest}\n\tstate started\n\tmax_restart {random.randrange(1, 4)}\n\n"
        for guest in range(100, 100 + guests)
    )
    return written(root, {"ha/resources.cfg": resources})


def _pacemaker(folder: Path, groups: int, random: Random) -> Path:
    lines = []
    for n in (1, 2, 3):
        fence = f"primitive fence{n} stonith:fence_ipmilan"
        lines += [f"node {n}: n{n}", f"{fence} params ip=198.51.100.{n} pcmk_host_list=n{n}"]
    for n in range(groups):
        lines += [
            f"primitive address{n} IPaddr2 params ip=192.0.2.{100 + n} op monitor interval=10s",
            f"primitive web{n} apache op monitor interval={random.randrange(10, 60)}s",
            f"group site{n} address{n} web{n}",
            f"location home{n} site{n} {random.randrange(10, 200)}: n{random.randrange(1, 4)}",
        ]
    lines.append("property cib-bootstrap-options: cluster-name=lab stonith-enabled=true\n")
    return written(
        folder, {"cib.crm": "\n".join(lines), "corosync.conf": _corosync_conf(3, random)}
    )


def _etcd(folder: Path, hosts: int, _: Random) -> Path:
    return written(folder, {"member-list.txt": member_list(hosts)})


def _patroni(folder: Path, hosts: int, random: Random) -> Path:
    settings = f"synchronous_mode: true\nttl: {random.randrange(30, 60)}"
    return written(folder, patroni_files(hosts, settings))


def _sentinel(folder: Path, hosts: int, random: Random) -> Path:
    settings = f"min-replicas-to-write {hosts // 2}\nmin-replicas-max-lag {random.randrange(5, 15)}"
    return written(folder, sentinel_files(hosts, settings))


THRESHOLD = ("failover_threshold = ", "failover_threshold = 1")

CLUSTERS = {
    "Windows": Workload(services_file, (3, 30), "roles", "N1", THRESHOLD),
    "corosync": Workload(_corosync, (3, 30), "nodes", "n1", ("token: ", "token: 1")),
    "Proxmox VE": Workload(_proxmox, (4, 40), "guests", "pve1", ("restart ", "restart 1")),
    "Pacemaker": Workload(_pacemaker, (2, 20), "groups", "n1", ("home0 site0 ", "home0 site0 -")),
    "etcd": Workload(_etcd, (3, 7), "hosts", "h1", ("2379, false", "2379, true")),
    "Patroni": Workload(_patroni, (3, 5), "hosts", "h1", ("loop_wait: 10", "loop_wait: 5")),
    "Sentinel": Workload(_sentinel, (3, 7), "hosts", "192.0.2.1", ("max-lag ", "max-lag 1")),
}

_SHIPPING = """\
import quorate as q

class Node(q.Sort):
    sizes = (3,)

class Shipping(q.Spec):
    log: {kind} = {kind}()
    acked: dict[Node, int] = q.each(0)

    @q.action
    def append(self, value: int) -> None:
        self.log += {added}

    @q.action
    def ack(self, node: Node) -> None:
        q.require(self.acked[node] < {length})
        self.acked[node] += 1

    @q.always
    def behind(self, node: Node) -> bool:
        return self.acked[node] <= {length}
"""


def shipping_files(folder: Path, steps: int, random: Random) -> Path:
    """Write a log, and two specs that allow it: one keeps the values, and one only counts them."""
    entries = (
        {"action": "ack", "arguments": {"node": f"n{step % 4}"}}
        if step % 4
        else {"action": "append", "arguments": {"value": random.randrange(10**6)}}
        for step in range(steps)
    )
    files = {
        "log.jsonl": "".join(f"{json.dumps(entry)}\n" for entry in entries),
        "with_list.py": _SHIPPING.format(kind="list[int]", added="[value]", length="len(self.log)"),
        "with_counter.py": _SHIPPING.format(kind="int", added="1", length="self.log"),
    }
    return written(folder, files)
