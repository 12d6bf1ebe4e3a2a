"""Reads storage.cfg, replication.cfg, and what is known of the cluster's own Ceph."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from quorate.checker.notes import NoteKind
from quorate.errors import InputError, Place
from quorate.families.proxmox.config import Ceph, Guest, Pool, Replication, Storage
from quorate.families.proxmox.readers.syntax import (
    NODE,
    STORAGE,
    SWITCH,
    File,
    Key,
    Report,
    Section,
    items,
    list_of,
    matching,
    sections,
)

_SHARED = "iscsi", "iscsidirect", "nfs", "cifs", "rbd", "cephfs", "zfs", "drbd", "pbs", "glusterfs"
_NEVER_SHARED = "zfspool", "lvmthin"
_MODELLED = {*_SHARED, *_NEVER_SHARED, "dir", "lvm", "btrfs"} - {"drbd"}
_SERVERS = "server", "server2", "portal", "monhost"
_KEYS = {
    "nodes": list_of(NODE, "ash,birch"),
    "shared": SWITCH,
    "disable": SWITCH,
    **dict.fromkeys((*_SERVERS, "pool", "data-pool", "base", "fs-name"), Key()),
    # These are not read, but would pass for misspellings of the others.
    **dict.fromkeys(("share", "port", "export"), Key()),
}
_NODE = matching(NODE, "write the name of one node")
_JOB = {
    "target": Key(_NODE.accepts, _NODE.remedy, required=True),
    "source": _NODE,
    "schedule": matching(r"[\w*/:.,~ -]{1,128}", "write a schedule such as */15"),
    "disable": SWITCH,
    **dict.fromkeys(("comment", "rate", "remove_job"), Key()),
}


def hosts_in(text: str) -> list[str]:
    """The hosts of a list of addresses, without ports. [v2:...,v1:...] is one host."""
    hosts = []
    for entry in items(text):
        address = re.sub(r"^\[?v[12]:", "", entry).partition("/")[0]
        if address.startswith("["):
            address = address[1:].partition("]")[0]
        elif address.count(":") == 1:
            address = address.partition(":")[0]
        hosts.append(address.rstrip("]").lower())
    return [*dict.fromkeys(hosts)]


@dataclass
class CephFiles:
    """`addresses` are those of the monitors. `pools` has the listed pools, and None for those that
    are not modelled. `doubt` is why no guest on this Ceph can be checked, if so. With
    `has_metadata_servers`, every majority of the monitors has a node with one."""

    ceph: Ceph | None = None
    addresses: set[str] = field(default_factory=set)
    default: Pool = field(default_factory=Pool)
    pools: dict[str, Pool | None] = field(default_factory=dict)
    doubt: str = ""
    has_metadata_servers: bool = False


def read_ceph(
    conf: File, pools: File, osds: File, node_at: Mapping[str, str], report: Report
) -> CephFiles:
    """`node_at` has the node of each name and address in corosync.conf."""
    settings = _ini(conf)
    common = {**settings.get("global", {}), **settings.get("mon", {})}
    listed = hosts_in(common["mon_host"][0]) if "mon_host" in common else []
    unplaced, hosts, files = dict.fromkeys(listed), [], CephFiles(addresses=set(listed))
    for name, values in settings.items():
        if not name.startswith("mon."):
            continue
        host = values["host"][0] if "host" in values else name.removeprefix("mon.")
        own = [
            a for k in ("public_addr", "mon_addr") if k in values for a in hosts_in(values[k][0])
        ]
        if own and listed and not files.addresses.intersection(own):
            files.doubt = "a monitor has a section in ceph.conf, but is not in mon_host; correct it"
        hosts.append(next((node_at[n] for n in (host.lower(), *own) if n in node_at), None))
        for address in (*own, host.lower()):
            unplaced.pop(address, None)
    placed = [node_at.get(address) for address in unplaced]
    if None in placed:
        files.doubt = "ceph.conf does not say on which node each address of mon_host is"
    elif None in hosts:
        text = "a monitor that is not named after a node is taken to run outside the cluster"
        report.note(NoteKind.ASSUMED, Place(conf.source), text)
    monitors = sorted(node for node in hosts + [n for n in placed if n not in hosts] if node)
    if len(set(monitors)) < len(monitors):
        files.doubt = "quorate does not model two monitors on one node"
    if "osd_crush_chooseleaf_type" in common and common["osd_crush_chooseleaf_type"][0] != "1":
        files.doubt = "quorate models only a Ceph that keeps each copy on another host"
    osd_hosts = [node_at.get(host.lower(), "") for host in _osd_hosts(osds)]
    if "" in osd_hosts:
        files.doubt = "quorate does not model OSDs outside the nodes of the cluster"
    if hosts or placed:
        with_osds = tuple(sorted(set(osd_hosts) - {""})) or None
        others = [*hosts, *placed].count(None)
        files.ceph = Ceph(tuple(dict.fromkeys(monitors)), others, with_osds)
        serving = {
            node_at.get((values["host"][0] if "host" in values else name[4:]).lower())
            for name, values in settings.items()
            if name.startswith("mds.")
        }
        # To fewer than three monitors, advise may add some that have no metadata server.
        every, covered = len(monitors) + others, len(serving.intersection(monitors))
        files.has_metadata_servers = every >= 3 and 2 * covered >= every
        report.places["ceph"] = common["mon_host"][1] if listed else Place(conf.source)
    files.default, files.pools = _default_pool(common), dict(_pools(pools))
    return files


def _ini(file: File) -> dict[str, dict[str, tuple[str, Place]]]:
    """Ceph takes a blank or a hyphen in a key for an underscore."""
    settings: dict[str, dict[str, tuple[str, Place]]] = {}
    section, before = settings.setdefault("global", {}), ""
    for place, written in file.lines():
        line = before + re.split(r"(?<!\\)[#;]", written, maxsplit=1)[0].strip()
        before = line[:-1] if line.endswith("\\") and len(line) < 10_000 else ""
        key, sign, value = line.partition("=")
        if before or not line:
            continue
        if line[0] == "[" and line[-1] == "]":
            section = settings.setdefault(line[1:-1].strip(), {})
        elif sign:
            section["_".join(key.replace("-", " ").split())] = value.strip().strip("\"'"), place
        else:
            raise InputError("Ceph cannot read this line; write key = value or [section]", place)
    return settings


def _default_pool(settings: Mapping[str, tuple[str, Place]]) -> Pool:
    def number(key: str, least: int, default: int) -> int:
        if key not in settings:
            return default
        text, place = settings[key]
        if not re.fullmatch(r"[0-9]{1,2}", text) or not least <= int(text) <= 10:
            raise InputError(f"{key} is a number from {least} to 10; correct it", place)
        return int(text)

    size = number("osd_pool_default_size", 1, 3)
    return Pool(size, min(size, number("osd_pool_default_min_size", 0, 0) or size - size // 2))


def _pools(file: File) -> Iterator[tuple[str, Pool | None]]:
    """From the output of `ceph osd pool ls detail`."""
    for place, line in file.lines():
        if not line.startswith("pool "):
            continue
        match = re.match(
            r"pool \d+ '([^']*)' (\w+) (?:profile \S+ )?size (\d\d?) min_size (\d\d?) "
            r"crush_rule (\d+)",
            line,
        )
        if not match or not 1 <= int(match[4]) <= int(match[3]):
            raise InputError("this is not a line of ceph osd pool ls detail; save it again", place)
        is_plain = match[2] == "replicated" and match[5] == "0"
        yield match[1], Pool(int(match[3]), int(match[4])) if is_plain else None


def _osd_hosts(file: File) -> Iterator[str]:
    """From the output of `ceph osd tree`: the host of each OSD that is up and holds data."""
    host = ""
    for _, line in file.lines():
        match line.split():
            case [_, _, "host", name]:
                host = name
            case [*_, weight, osd, "up", reweight, _] if osd.startswith("osd."):
                if weight.strip("0.") and reweight.strip("0."):
                    yield host


def read_storages(
    file: File, ceph: CephFiles, node_at: Mapping[str, str], report: Report
) -> tuple[dict[str, Storage], dict[str, tuple[NoteKind, str]]]:
    """The storages, and for some a note that matters if a guest of HA uses them. One of the kind
    UNSUPPORTED says that the storage is not modelled."""
    storages, remarks = {"local": Storage("local", "dir")}, {}
    name = matching(STORAGE, "a name has two or more letters, digits, dots, - or _")
    read = {section.name: section for section in sections(file, report, {"*": _KEYS}, name)}
    file_systems = {_file_system(section) for section in read.values() if section.type == "cephfs"}
    for section in read.values():
        kind, values = section.type, section.values
        if section.name == "local" and kind != "dir":
            report.skipped(section.place, "this section", "the storage local is always a dir")
            continue
        if section.is_on("shared") and kind in _NEVER_SHARED:
            why = f"a storage of the type {kind} is never shared (rule S1)"
            report.skipped(section.place, f"the line shared of {section.name}", why)
        shared = kind in _SHARED or (section.is_on("shared") and kind not in _NEVER_SHARED)
        nodes = None
        if section.is_on("disable"):
            nodes = tuple[str, ...]()
        elif "nodes" in values and section.name != "local":
            nodes = tuple(sorted(set(items(values["nodes"])) & set(node_at.values())))
        base = read.get(values.get("base", "").partition(":")[0], section)
        servers = {host for key in _SERVERS for host in hosts_in(base.values.get(key, ""))}
        pool, remark = None, None
        if kind in {"rbd", "cephfs"} and (not servers or servers & ceph.addresses):
            pool, remark = _pool_of(section, ceph, len(file_systems))
        elif kind not in _MODELLED:
            remark = NoteKind.UNSUPPORTED, "quorate does not model this type of storage"
        elif any(host in node_at or host in {"localhost", "127.0.0.1"} for host in servers):
            remark = NoteKind.UNSUPPORTED, "quorate does not model a storage that a node serves"
        elif shared and kind in {"dir", "btrfs"}:
            remark = NoteKind.ASSUMED, "every node is taken to mount the same files, as shared says"
        if remark:
            remarks[section.name] = remark
        kind = kind if kind in {*_MODELLED, "drbd"} else "other"
        storages[section.name] = Storage(section.name, kind, shared, nodes, pool)
        report.places[f"storage.{section.name}"] = section.place
    return storages, remarks


def _file_system(section: Section) -> str:
    return section.values.get("fs-name", "cephfs")


def _pool_of(
    section: Section, files: CephFiles, file_systems: int
) -> tuple[Pool | None, tuple[NoteKind, str] | None]:
    def unknown(reason: str) -> tuple[None, tuple[NoteKind, str]]:
        return None, (NoteKind.UNSUPPORTED, reason)

    if files.ceph is None:
        return unknown("no ceph.conf names the monitors of this storage; add that file")
    if files.doubt:
        return unknown(files.doubt)
    values, default = section.values, files.default
    names = [values.get("pool", "rbd"), *filter(None, [values.get("data-pool")])]
    assumed = []
    if section.type == "cephfs":
        if file_systems > 1 or not files.has_metadata_servers:
            return unknown(
                f"an ISO image or other file is on {section.name}, and quorate models only one "
                "CephFS, with metadata servers beside at least half of three or more monitors"
            )
        names = [f"{_file_system(section)}_{part}" for part in ("data", "metadata")]
        assumed.append(f"{section.name} is taken to need one metadata server, and any will do")
    pools = {files.pools.get(name) for name in names}
    if not files.pools and "data-pool" not in values:
        sizes = f"size {default.size} and min_size {default.min_size}, the defaults of ceph.conf"
        assumed.append(f"the pool of {section.name} is taken to have {sizes}")
        pools = {default}
    if None in pools or len(pools) > 1:
        return unknown("quorate models only listed, replicated pools with the default CRUSH rule")
    return pools.pop(), (NoteKind.ASSUMED, "; ".join(assumed)) if assumed else None


def read_replications(
    file: File, guests: Mapping[str, Guest], nodes: tuple[str, ...], report: Report
) -> Iterator[Replication]:
    name = matching(r"[1-9][0-9]{2,8}-[0-9]{1,9}", "the name of a job is such as 100-0")
    for job in sections(file, report, {"local": _JOB}, name):
        if job.type != "local":
            report.skipped(job.place, "this section", "its type is not local")
            continue
        for place in job.strange:
            report.skipped(place, "this line", "a job has no such key")
        number, target = job.name.partition("-")[0], job.values["target"]
        guest = guests.get(f"vm:{number}") or guests.get(f"ct:{number}")
        if guest is None or not guest.has_file:
            continue
        if target == guest.node:
            # A recovery has moved the guest, and the next run turns the job round (S4).
            target = job.values.get("source", target)
        if job.is_on("disable") or "remove_job" in job.values:
            text = f"the job {job.name} is disabled or being removed, so its replica is not counted"
            report.note(NoteKind.DOUBTFUL, job.place, text)
        elif target == guest.node or target not in nodes:
            text = f"the job {job.name} makes no replica, because {target} is no other node"
            report.note(NoteKind.WARNING, job.place, text)
        else:
            report.places.setdefault(f"replication.{guest.id}", job.place)
            yield Replication(guest.id, target, job.values.get("schedule", "*/15"))
