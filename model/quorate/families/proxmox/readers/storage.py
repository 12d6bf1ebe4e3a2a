"""Reads storage.cfg and replication.cfg."""

import posixpath
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta

from quorate.checker.notes import NoteKind
from quorate.errors import Place
from quorate.families.kit.machines import same_machine
from quorate.families.proxmox import settings
from quorate.families.proxmox.config import Guest, Pool, Replication, Storage
from quorate.families.proxmox.note_types import DEFAULT_CEPH
from quorate.families.proxmox.readers.ceph import BrokenStorage, CephFiles, NotModelled
from quorate.families.proxmox.readers.machines import Machines
from quorate.families.proxmox.readers.mounts import MountTable
from quorate.families.proxmox.readers.syntax import (
    File,
    Keys,
    Report,
    Section,
    sections,
    why_unknown,
)
from quorate.families.proxmox.readers.times import allowed_age
from quorate.families.proxmox.value_types import JOB_ID, STORAGE_NAME
from quorate.text import written

_SHARED = "iscsi", "iscsidirect", "nfs", "cifs", "rbd", "cephfs", "zfs", "drbd", "pbs", "glusterfs"
_NEVER_SHARED = "zfspool", "lvmthin"
_MOUNTED = "nfs", "cifs", "cephfs", "glusterfs"
_MOST_STORAGES = 1000
_SERVERS = "server", "server2", "portal", "monhost"
_LOCATION = {
    **dict.fromkeys(("dir", "btrfs"), "path"),
    **dict.fromkeys(("lvm", "lvmthin"), "vgname"),
    **dict.fromkeys(("nfs", "cifs", "pbs"), "server"),
    **dict.fromkeys(("iscsi", "iscsidirect", "zfs"), "portal"),
}
"""The key without which each type of storage cannot be found."""


@dataclass(frozen=True)
class JobStatus:
    """The output of pvesr status on one node. `jobs` says whether each listed job works."""

    place: Place
    jobs: dict[str, tuple[bool, Place]]
    last_runs: dict[str, datetime] = field(default_factory=dict)
    pauses: dict[str, timedelta] = field(default_factory=dict)
    """The time from the start of each job's last run until its next run can start."""


@dataclass(frozen=True)
class Remark:
    """A remark about a storage, which matters if an HA guest uses the storage. A remark of the kind
    UNSUPPORTED says that the storage is not modelled. Without a `place`, it is about the storage's
    first line."""

    kind: NoteKind
    text: str
    place: Place | None = None
    condition: str = ""
    is_defect: bool = False


def storage_at(path: str, storages: Iterable[Storage]) -> Storage | None:
    """The storage that holds this file or folder."""
    folder = f"{posixpath.normpath(path)}/"
    holding = [s for s in storages if s.path and folder.startswith(f"{s.path}/")]
    return max(holding, key=lambda storage: len(storage.path), default=None)


def read_storages(
    file: File, ceph: CephFiles, mounts: Sequence[MountTable], report: Report, *, is_list: bool
) -> tuple[dict[str, Storage], dict[str, Remark]]:
    """The file is storage.cfg, or if it `is_list`, the output of pvesm status. What is not modelled
    gets the benefit of the doubt, so that a failure of a guest has another cause."""
    if is_list:
        rows = (re.match(r"(\S+) +([a-z]+) +[a-z]+ ", line) for line in file.text.split("\n"))
        file = replace(file, text="\n".join(f"{row[2]}: {row[1]}" if row else "" for row in rows))
    read = {}
    table = settings.STORAGE_KEYS
    for section in sections(
        file, report, {"*": Keys()}, STORAGE_NAME, table=table, most=_MOST_STORAGES
    ):
        if section.name == "local" and section.type != "dir":
            report.skipped(section.place, "this section", "the storage local is always a dir")
        elif not report.lacks(settings.STORAGE_TYPES, section.type, section.place, "this section"):
            read[section.name], report.places[f"storage.{section.name}"] = section, section.place
    own = {"local": Storage("local", "dir", path="/var/lib/vz")}
    own |= {name: _storage(section, ceph.machines, report) for name, section in read.items()}
    storages, remarks = dict(own), {}
    file_systems = {_file_system(section) for section in read.values() if section.type == "cephfs"}
    for section in read.values():
        storage = own[section.name]
        try:
            if is_list:
                may_be_shared = storage.name != "local" and storage.type not in _NEVER_SHARED
                storages[storage.name] = replace(storage, shared=may_be_shared)
                what = "pvesm status does not show which nodes have a storage"
                raise NotModelled(f"{what}; add the output of cat /etc/pve/storage.cfg")
            base = read[_base_of(section, own)]
            if (limit := own[base.name].nodes) is not None:
                nodes = limit if storage.nodes is None else storage.nodes
                storage = replace(storage, nodes=tuple(node for node in nodes if node in limit))
                limits = dict.fromkeys((*storage.limits, (base.name, limit)))
                storage = replace(storage, limits=(*limits,))
            storages[storage.name] = storage
            assumed = list[str]()
            if _is_on_own_ceph(base, ceph):
                pool, assumed = _pool_of(base, ceph, len(file_systems))
                storages[storage.name] = replace(storage, pool=pool)
                if ceph.caveat:
                    raise NotModelled(*ceph.caveat)
            elif storage.shared and storage.type in {"dir", "btrfs"}:
                assumed = [
                    (
                        "every node is assumed to mount the same files, because the storage is "
                        "marked shared"
                    )
                ]
                for mounted in mounts if base is section else ():
                    mounted.check(storage, ceph.machines)
            _check_shared(section, read, own)
            _check(section, ceph)
            _check(base, ceph)
            if assumed:
                condition = (
                    f"Ceph has its default layout for {storage.name}"
                    if storages[storage.name].pool
                    else f"every node mounts the same file system for {storage.name}"
                )
                if storages[storage.name].pool and not ceph.osds:
                    condition = DEFAULT_CEPH
                remarks[storage.name] = Remark(
                    NoteKind.ASSUMED, "; ".join(assumed), None, condition
                )
        except NotModelled as why:
            remarks[storage.name] = Remark(
                NoteKind.UNSUPPORTED, str(why), why.place, is_defect=isinstance(why, BrokenStorage)
            )
    return storages, remarks


def _storage(section: Section, machines: Machines, report: Report) -> Storage:
    kind, values, name = section.type, section.values, section.name
    if section.is_on("shared") and kind in _NEVER_SHARED:
        why = f"a storage of the type {kind} is never shared (rule S1)"
        report.skipped(section.place, f"the line shared of {name}", why)
    if settings.STORAGE_TYPES.entry(kind) is None:
        kind = "other"
    shared = kind in {*_SHARED, "other"} or (section.is_on("shared") and kind not in _NEVER_SHARED)
    nodes = None
    if section.is_on("disable"):
        nodes = tuple[str, ...]()
    elif "nodes" in values and name != "local":
        nodes = tuple(sorted(set(values["nodes"]) & set(machines.cluster.names)))
    limits = () if nodes is None else ((name, nodes),)
    key = "disable" if section.is_on("disable") else "nodes"
    report.places[f"nodes.{name}"] = section.places.get(key, section.place)
    path = values.get("path") or values.get("mountpoint", "")
    if not path and kind in _MOUNTED:
        path = f"/mnt/pve/{name}"
    content = values.get("content", ())
    zfs_pool = values.get("pool", "").partition("/")[0] if kind == "zfspool" else ""
    path = path and posixpath.normpath(path)
    return Storage(name, kind, shared, nodes, None, path, content, zfs_pool=zfs_pool, limits=limits)


def _base_of(section: Section, storages: Mapping[str, Storage]) -> str:
    """S1: the storage that must be active before this one; its own name if there is none."""
    if base := section.values.get("base", "").partition(":")[0]:
        if base not in storages or base == "local":
            raise NotModelled("the base of a storage is not in storage.cfg; add it")
        return str(base)
    own = storages[section.name]
    if own.type == "dir" and own.shared and own.path:
        mounts = (storage for storage in storages.values() if storage.type in _MOUNTED)
        return (storage_at(own.path, mounts) or own).name
    return own.name


def _servers(section: Section) -> list[str]:
    return [host for key in _SERVERS for host in section.values.get(key, ())]


def _is_on_own_ceph(section: Section, ceph: CephFiles) -> bool:
    if section.type not in {"rbd", "cephfs"}:
        return False
    servers, monitors = _servers(section), ceph.ceph.monitors if ceph.ceph else ()
    is_monitor = any(same_machine(host, own) for host in servers for own in ceph.addresses)
    return not servers or is_monitor or ceph.machines.node_at(*servers) in monitors


def _check_shared(
    section: Section, sections: Mapping[str, Section], storages: Mapping[str, Storage]
) -> None:
    """Raises `NotModelled` if a storage that is called shared is a part of a local one."""
    own, group = storages[section.name], section.values.get("vgname")
    if not own.shared or own.type in _SHARED:
        return
    local = [storage for storage in storages.values() if not storage.shared]
    thin = {one.values.get("vgname") for one in sections.values() if one.type == "lvmthin"}
    is_local = own.type == "lvm" and group is not None and group in {"pve", *thin}
    is_mounted = section.value(settings.STORAGE_KEYS, "is_mountpoint")
    if own.type in {"dir", "btrfs"} and not is_mounted:
        # Another dir may be on the same shared mount, and just not say so.
        disks = [s for s in local if s.type == "zfspool" or s.name == "local"]
        is_local = (
            own.name == "local" or own.path == "/var/lib/vz" or bool(storage_at(own.path, disks))
        )
    if is_local:
        # The installer creates the group pve. The other signs also fit a SAN or a mount.
        problem = BrokenStorage if group == "pve" else NotModelled
        what = f"{section.name} is marked shared, but is on each node's own disk"
        raise problem(f"{what}; use shared storage or replication", section.places.get("shared"))


def _check(section: Section, ceph: CephFiles) -> None:
    """Raises `NotModelled` for what is unknown, or contradicts what the model assumes (S6)."""
    servers, machines = _servers(section), ceph.machines
    if settings.STORAGE_TYPES.touched(section.type, ""):
        raise NotModelled(why_unknown(settings.STORAGE_TYPES, section.type))
    if (key := _LOCATION.get(section.type, "")) in section.invalid.keys() - section.values.keys():
        what = f"the storage {section.name} has no valid {key}"
        accepted = settings.STORAGE_KEYS.type_of(key).accepted
        raise BrokenStorage(f"{what}; use {accepted}", section.invalid[key])
    for key, place in section.strange:
        raise NotModelled(why_unknown(settings.STORAGE_KEYS, key), place)
    if not servers:
        return
    if _is_on_own_ceph(section, ceph):
        # Half of them are enough, since every majority has one of these.
        if ceph.ceph and 2 * len(servers) < len(ceph.ceph.monitors) + ceph.ceph.other_monitors:
            raise NotModelled("monhost has fewer than half of the monitors; remove that line")
        return
    if machines.node_at(*servers) or any(map(machines.cluster.is_own_address, servers)):
        raise NotModelled("quorate does not model a storage that a node serves")
    if guest := machines.guest_at(*servers):
        raise NotModelled(f"quorate does not model a storage that the guest {guest.id} serves")


def _file_system(section: Section) -> str:
    return str(section.values.get("fs-name", "cephfs"))


def _pool_of(section: Section, files: CephFiles, file_systems: int) -> tuple[Pool, list[str]]:
    """The pool, and what is assumed of it. Raises `NotModelled`."""
    if files.ceph is None:
        what = "no ceph.conf names the monitors of this storage"
        raise NotModelled(f"{what}; add that file, or the output of ceph mon dump")
    if files.doubt:
        raise NotModelled(str(files.doubt), files.doubt.place)
    values, default = section.values, files.default
    names = [section.value(settings.STORAGE_KEYS, "pool"), *filter(None, [values.get("data-pool")])]
    assumed = []
    if section.type == "cephfs":
        if file_systems > 1 or not files.has_metadata_servers:
            raise NotModelled(
                f"an ISO image or other file is on {section.name}, and quorate models only one "
                "CephFS, with metadata servers on the same nodes as at least half of three or "
                "more monitors"
            )
        names = [f"{_file_system(section)}_{part}" for part in ("data", "metadata")]
        assumed.append(f"{section.name} is assumed to need one metadata server, and any will do")
    if flagged := [files.flagged_pools[name] for name in names if name in files.flagged_pools]:
        reason = (
            "a Ceph pool has a flag that may stop writes, such as full; clear it, and export again"
        )
        raise NotModelled(reason, flagged[0])
    listed = [files.pools.get(name, (default, "")) for name in names]
    if not files.pools and "data-pool" not in values:
        if len(files.rules) > 2 or files.is_stretched:  # Each rule is there by id and by name.
            what = "Ceph has custom CRUSH rules, and the pools are not shown"
            raise NotModelled(f"{what}; add the output of ceph osd pool ls detail")
        sizes = f"size {default.size} and min_size {default.min_size}, the defaults of ceph.conf"
        assumed.append(f"the pool of {section.name} is assumed to have {sizes}")
        listed = [(default, "0")]
    pool, *others = {files.placed(*one) for one in listed}
    if others:
        raise NotModelled("quorate does not model a storage on pools with different settings")
    if not files.osds:
        assumed.append("every node is assumed to have OSDs, which ceph osd tree would show")
    if not files.rules:
        assumed.append("the default CRUSH rule is assumed to be unchanged")
    if len(pool.zones) == 2 and files.is_stretched is None:
        assumed.append("Ceph is assumed not to be in stretch mode, which ceph mon dump would show")
    return pool, assumed


def read_jobs(file: File, report: Report) -> list[Section]:
    jobs = []
    for job in sections(file, report, {"local": Keys()}, JOB_ID, table=settings.JOB):
        if job.type == "local":
            jobs.append(job)
        else:
            report.skipped(job.place, "this section", "its type is not local")
    return jobs


def replications(
    jobs: Iterable[Section],
    statuses: Mapping[str, JobStatus],
    guests: Mapping[str, Guest],
    nodes: tuple[str, ...],
    report: Report,
    *,
    ages: Mapping[str, timedelta],
) -> tuple[list[Replication], dict[str, Replication]]:
    """The replications that the jobs set up, and those of the disabled jobs by name."""
    enabled, disabled = [], {}
    listed = {name: row for status in statuses.values() for name, row in status.jobs.items()}
    for job in jobs:
        number, target = job.name.partition("-")[0], job.values["target"]
        guest = guests.get(f"vm:{number}") or guests.get(f"ct:{number}")
        if guest is None or not guest.has_file:
            continue
        for key, place in job.strange:
            report.look_up(settings.JOB, key, "", place, guest.id)
        if re.match(r"0*\.0+[1-9]", job.values.get("rate", "")):
            reason = f"the job {job.name} is limited to under 0.1 MB/s, and may never finish"
            report.unknown(job.places["rate"], f"{reason}; raise its rate", guest.id, scope="start")
        # A node's status lists the jobs of all its guests.
        unlisted = (
            (False, statuses[guest.node].place) if guest.node in statuses else (True, job.place)
        )
        works, place = listed.get(job.name, unlisted)
        if not (works or job.is_on("disable") or "remove_job" in job.values):
            reason = "a replication job fails or has never run, so its replica may be missing"
            report.unknown(place, reason, guest.id, scope="start")
        elif works and not job.is_on("disable") and job.name in ages:
            _check_age(job, ages[job.name], guest, place, report)
        if target == guest.node:
            # A recovery has moved the guest, and the next run turns the job round (S4).
            target = job.values.get("source", target)
        replication = Replication(guest.id, target, job.value(settings.JOB, "schedule"))
        if job.is_on("disable") or "remove_job" in job.values:
            text = f"the job {job.name} is disabled or being removed, so its replica is not counted"
            report.note(NoteKind.DOUBTFUL, job.place, text, id="replication-disabled")
            if "remove_job" not in job.values and target != guest.node and target in nodes:
                disabled[job.name] = replication
                report.places[f"disabled.{job.name}"] = job.places.get("disable", job.place)
        elif target == guest.node or target not in nodes:
            text = (
                f"the job {job.name} makes no replica, because {written(target)} is not another "
                "cluster node; correct its target"
            )
            report.note(NoteKind.WARNING, job.place, text, id="replication-target")
        else:
            report.places.setdefault(f"replication.{guest.id}", job.place)
            enabled.append(replication)
    return enabled, disabled


def _check_age(job: Section, age: timedelta, guest: Guest, place: Place, report: Report) -> None:
    # Unlike replication.cfg, pvesr status does not omit the schedule because it is the default.
    schedule = "" if job.place == place else job.value(settings.JOB, "schedule")
    if age > allowed_age(schedule):
        span = f"{age.days} days" if age.days > 1 else f"{age // timedelta(hours=1)} hours"
        reason = f"the replication job {job.name} has a gap of {span}, so its replica is stale"
        remedy = "check pvescheduler, and save all statuses again"
        report.unknown(place, f"{reason}; {remedy}", guest.id, scope="start")
