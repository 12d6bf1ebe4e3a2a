"""Makes a configuration of the files, wherever they come from, and says what is missing."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path

from quorate.checker.notes import Note, NoteKind
from quorate.errors import InputError, Place
from quorate.families.corosync.config import Cluster, Refused
from quorate.families.corosync.readers.conf_file import qdevice_on
from quorate.families.corosync.readers.health import Users, with_present_faults
from quorate.families.kit.health.configured import Configured
from quorate.families.kit.health.forms import Component
from quorate.families.proxmox.config import UNLISTED, Config, Guest, NodeRule, ResourceRule, Storage
from quorate.families.proxmox.property_types import PROPERTIES
from quorate.families.proxmox.readers import ha
from quorate.families.proxmox.readers.bonds import with_bonds
from quorate.families.proxmox.readers.ceph import CephFiles, read_ceph
from quorate.families.proxmox.readers.guests import GuestFile
from quorate.families.proxmox.readers.ha_status import HaStatus
from quorate.families.proxmox.readers.machines import Machines
from quorate.families.proxmox.readers.missing import MissingInput
from quorate.families.proxmox.readers.mounts import MountTable
from quorate.families.proxmox.readers.networks import Networks
from quorate.families.proxmox.readers.pasted import Shown
from quorate.families.proxmox.readers.storage import (
    Remark,
    read_jobs,
    read_storages,
    replications,
)
from quorate.families.proxmox.readers.syntax import File, Report, Section
from quorate.families.proxmox.rules import members, with_dropped
from quorate.files.source import shown
from quorate.text import written
lazy from quorate.families.kit.supplement import Table

_GROWING = ("zfspool", "rbd", "cephfs", "nfs", "cifs", "glusterfs")
"""Replicas and thin disks need free space, whereas LVM or a LUN may be fully allocated."""


@dataclass(frozen=True)
class Sources:
    """The inputs that a cluster is read from. In a folder that `is_whole`, a file that is not there
    does not exist. Otherwise it was just not shown. Messages about the whole name the `root`, and
    the cluster may be named after `first`."""

    given: Shown
    root: Path
    first: Path
    is_whole: bool

    def file(self, name: str) -> File:
        return self.given.files.get(name, File(shown(self.root)))


def config_of(sources: Sources, table: Table | None, report: Report) -> tuple[Config, list[Note]]:
    """Build the configuration and its notes from the sources. Raises `InputError`."""
    given, root = sources.given, Place.of(sources.root)
    report.version = given.version
    if not given.name_members():
        reason = (
            "the input does not show the node names; add the output of cat /etc/pve/corosync.conf"
        )
        report.unknown(root, reason)
    resources = _resources(sources, report)
    missing = MissingInput(given, resources, is_folder=sources.is_whole)
    if not given.corosync.confs and (sources.is_whole or not given.corosync.statuses):
        raise InputError(missing.message, root)
    cluster, notes = given.corosync.cluster(sources.first, table, property_types=PROPERTIES)
    given.corosync.addresses.add_members(sources.file(".members").text)
    machines = Machines(cluster, root.source, given.corosync.addresses)
    groups = ha.read_groups(sources.file("groups.cfg"), report)
    policy, rebalances = ha.read_datacenter(sources.file("datacenter.cfg"), report)

    def managed(guest: Guest) -> Guest:
        return ha.managed(guest, resources.get(guest.id), groups, rebalances=rebalances)

    files = [GuestFile(managed(bare), file) for bare, file in _placed(sources, cluster, report)]
    machines.guests = [(host, file.guest) for file in files for host in file.hosts()]
    unshown = (guest for guest in given.listed.values() if guest.id not in given.guests)
    machines.guests += ((guest.name, guest) for guest in unshown if guest.node in cluster.names)
    ceph = read_ceph(given.files, machines, report)
    storages, remarks = _storages(sources, ceph, report)
    unsupported = {name for name, remark in remarks.items() if remark.kind is NoteKind.UNSUPPORTED}
    networks = Networks(given.files, given.interfaces, cluster.names, report)
    jobs = [*given.jobs.values()]
    if "replication.cfg" in given.files:
        jobs = read_jobs(given.files["replication.cfg"], report)
    replicated = {job.name.partition("-")[0] for job in jobs if not job.is_on("disable")}
    has_all = "storage.cfg" in given.files and not sources.file("storage.cfg").is_pasted
    guests = {
        guest.id: networks.attached(guest, file.bridges())
        for file in files
        if (guest := file.read(storages, replicated, report, has_all_storages=has_all))
    }
    networks.report_assumptions()
    # Without these guests there would be no claim about them, and so none that is UNKNOWN.
    for bare in [*_without_files(sources, resources, guests, cluster, report)]:
        guests[bare.id] = managed(bare)
    _report_storages(remarks, guests, report)
    rules = [
        replace(
            rule,
            guests=tuple(guest for guest in rule.guests if guest in guests),
            absent=tuple(guest for guest in rule.guests if guest not in guests),
        )
        for rule in ha.read_rules(sources.file("rules.cfg"), resources, groups, report)
    ]
    enabled, disabled = replications(
        jobs, given.job_statuses, guests, cluster.names, report, ages=given.replica_ages
    )
    try:
        config = Config(
            with_bonds(_with_device_placed(machines, report), given.interfaces),
            tuple(guests.values()),
            tuple(rule for rule in rules if isinstance(rule, NodeRule)),
            tuple(rule for rule in rules if isinstance(rule, ResourceRule)),
            tuple(replace(s, is_modelled=s.name not in unsupported) for s in storages.values()),
            tuple(enabled),
            ceph.ceph,
            policy,
            *_manager_status(sources, cluster, guests, report),
            disabled_jobs=disabled,
            version=given.version,
        )
    except Refused as error:
        raise InputError(str(error), report.places.get(error.key, root)) from None
    config = with_dropped(config)
    ha.report_rules(config, report)
    _report_listed_rules(sources, config, report)
    _report_not_shown(sources, config, resources, report)
    # If a single missing item matters, the reason for the UNKNOWN verdict already names it.
    if report.unmodelled and len(missing.items) > 1:
        notes.insert(0, Note(NoteKind.WARNING, root, missing.message, id="incomplete-input"))
    faults = given.corosync.health_notes(
        config.cluster, _storage_users(config), _configured_storage(config)
    )
    config = replace(config, cluster=with_present_faults(config.cluster, faults))
    notes += (*faults, *report.defects)
    return replace(config, unmodelled=report.unmodelled, places=report.places), notes + report.notes


def _storage_users(config: Config) -> Users:
    def guests_on(*types: str) -> list[str]:
        names = {storage.name for storage in config.storages if storage.type in types}
        managed = (guest for guest in config.guests if guest.state in {"started", "stopped"})
        return [g.id for g in managed if names.intersection(g.storages) or not g.has_file]

    users: dict[Component, list[str] | None] = {"ceph": guests_on("rbd", "cephfs") or None}
    # A pool that holds no guest may still hold the node's own system.
    if on_zfs := guests_on("zfspool"):
        users["zfs"] = on_zfs
    return users


def _configured_storage(config: Config) -> Configured:
    """A status does not always name its node, so only the pools that every node needs count."""
    used = {name for guest in config.guests if guest.state == "started" for name in guest.storages}
    pools = [
        storage.zfs_pool
        for storage in config.storages
        if storage.zfs_pool
        and storage.name in used
        and storage.nodes in {None, tuple(sorted(config.cluster.names))}
    ]
    ceph = config.ceph
    monitors = len(ceph.monitors) + ceph.other_monitors if ceph else 0
    return Configured(zfs_pools=pools, ceph_monitors=monitors)


def _storages(
    sources: Sources, ceph: CephFiles, report: Report
) -> tuple[dict[str, Storage], dict[str, Remark]]:
    given = sources.given
    if given.ceph_status and not (ceph.osds and ceph.pools):
        reason = "quorate does not read pools and OSDs from this Ceph status; add the output of"
        ceph.caveat = f"{reason} ceph osd tree; ceph osd pool ls detail", given.ceph_status
    is_list = "storage.cfg" not in given.files and "storage-list" in given.files
    storage_file = sources.file("storage-list" if is_list else "storage.cfg")
    mounts = [*given.mounts, MountTable(sources.file("fstab"))]
    storages, remarks = read_storages(storage_file, ceph, mounts, report, is_list=is_list)
    for name, remark in _inactive_storages(given, storages):
        if name not in remarks or remarks[name].kind is not NoteKind.UNSUPPORTED:
            remarks[name] = remark
    return storages, remarks


def _inactive_storages(
    given: Shown, storages: Mapping[str, Storage]
) -> Iterator[tuple[str, Remark]]:
    for (_, node), file in given.storage_statuses.items():
        rows = {words[0]: (words[2:], at) for at, line in file.lines() if (words := line.split())}
        for name, storage in storages.items():
            cells, place = rows.get(name, ([], Place(file.source, file.first)))
            state = cells[:1]
            is_expected = storage.nodes is None or node in storage.nodes
            is_fine = state == ["active"] or (not is_expected and state in ([], ["disabled"]))
            if not is_fine and (storage.shared or storage.type == "zfspool"):
                reason = f"the storage {name} is not active on a node; check again when it is"
                yield name, Remark(NoteKind.UNSUPPORTED, reason, place)
            elif state == ["active"] and storage.type in _GROWING and _is_full(cells[1:4]):
                reason = f"the storage {name} is full on a node, so writes to it fail; free space"
                yield name, Remark(NoteKind.UNSUPPORTED, reason, place)


def _is_full(sizes: list[str]) -> bool:
    """Whether the columns Total, Used and Available of pvesm status leave at most 1%."""
    if len(sizes) < 3 or not all(map(str.isdecimal, sizes)):
        return False
    total, used, available = map(float, sizes)
    return total > 0 and min(available, total - used) <= total / 100


def _resources(sources: Sources, report: Report) -> dict[str, Section]:
    given, root = sources.given, Place.of(sources.root)
    resources = ha.read_resources(sources.file("resources.cfg"), report)
    if "resources.cfg" not in given.files and given.services is None and not sources.is_whole:
        reason = "the input does not show the HA guests; add the output of ha-manager config"
        report.unknown(root, reason, may_help="yes")
        return {name: Section("", name, root) for name in (*given.guests, UNLISTED)}
    for name, (_, state, place) in (given.services or {}).items():
        if name not in resources and state != "deleting":
            resources[name] = Section("", name, place, {"state": ha.requested(state)})
            report.places[name] = place
            if "resources.cfg" in given.files:
                reason = "ha-manager status has a guest that the list of resources lacks"
                report.unknown(
                    place, f"{reason}; add the complete output of ha-manager config", name
                )
    return resources


def _node_in_status(name: str, sources: Sources) -> str:
    service = (sources.given.services or {}).get(name)
    return service[0] if service else ""


def _placed(sources: Sources, cluster: Cluster, report: Report) -> Iterator[tuple[Guest, File]]:
    strangers, guests = set(), sources.given.guests
    for name in sorted(guests, key=lambda name: int(name[3:])):
        node, file = guests[name]
        if file.is_pasted:  # A prompt may name the machine from which the user has logged in.
            node = _node_in_status(name, sources) or node
        if node in cluster.names:
            yield Guest(name, node), file
        elif node and node not in strangers:
            strangers.add(node)
            text = f"{written(node)} is not a node in corosync.conf, so its guests are left out"
            text += "; move them to a cluster node, or remove their files"
            report.note(NoteKind.WARNING, Place(file.source), text, id="unknown-node-folder")


def _without_files(
    sources: Sources,
    resources: Mapping[str, Section],
    guests: Mapping[str, Guest],
    cluster: Cluster,
    report: Report,
) -> Iterator[Guest]:
    unplaced = []
    for name in (name for name in resources if name not in guests):
        node = _node_in_status(name, sources)
        if node in cluster.names:
            tool = "qm" if name.startswith("vm") else "pct"
            reason = f"a guest's configuration is missing; add the output of {tool} config for it"
            report.unknown(resources[name].place, reason, name, scope="start", may_help="yes")
        elif name != UNLISTED:
            unplaced.append(name)
        yield Guest(name, node if node in cluster.names else cluster.names[0], has_file=False)
    if unplaced:
        first = written(unplaced[0]) + (f" and {len(unplaced) - 1} more" if unplaced[1:] else "")
        reason = (
            f"the configuration file is missing for {first}; copy /etc/pve/nodes too, or remove "
            "the resource"
            if sources.is_whole
            else (
                f"the input does not show the node of {first}; add the output of ha-manager "
                "status, of cat /etc/pve/corosync.conf, and of qm config or pct config"
            )
        )
        report.unknown(resources[unplaced[0]].place, reason)


def _manager_status(
    sources: Sources, cluster: Cluster, guests: Mapping[str, Guest], report: Report
) -> tuple[tuple[str, ...], bool]:
    given = sources.given
    statuses = [*given.ha_statuses.values()]
    if "manager_status" in given.files:
        statuses.append(HaStatus.from_json(given.files["manager_status"]))
    for status in statuses:
        status.report(cluster.names, guests.values(), report)
    resting = {node for status in statuses for node in status.maintenance}
    is_disarmed = any(status.is_disarmed for status in statuses)
    return tuple(node for node in cluster.names if node in resting), is_disarmed


def _with_device_placed(machines: Machines, report: Report) -> Cluster:
    """S6. corosync.conf alone shows only the addresses that corosync uses."""
    cluster, device = machines.cluster, machines.cluster.device
    if device is None or device.on_node or not device.host:
        return cluster
    node, what = machines.node_at(device.host), "node"
    if not node and (guest := machines.guest_at(device.host)):
        node, what = guest.node, f"{guest.id} on"
    if not node:
        return cluster
    text = qdevice_on(f"{what} {written(node)}")
    report.note(
        NoteKind.WARNING, cluster.places["quorum.device.net.host"], text, id="qdevice-on-node"
    )
    return replace(cluster, device=replace(device, on_node=node))


def _report_listed_rules(sources: Sources, config: Config, report: Report) -> None:
    """The table of ha-manager rules config has neither the nodes nor the affinity of a rule."""
    read = {guest for rule in config.rules for guest in members(rule)}
    reason = "the list of rules does not show their nodes or affinity; add the output of cat"
    reason += " /etc/pve/ha/rules.cfg"
    for guest, place in (sources.given.ruled or {}).items():
        if guest == UNLISTED and "rules.cfg" not in sources.given.files:
            report.unknown(place, reason, scope="start", may_help="placement")
        elif guest in config.guest and guest not in read:
            report.unknown(place, reason, guest, scope="start", may_help="placement")


def _report_storages(
    remarks: Mapping[str, Remark], guests: Mapping[str, Guest], report: Report
) -> None:
    users: dict[str, list[str]] = {}
    for guest in guests.values():
        if guest.state in {"started", "stopped"}:
            for name in guest.storages:
                users.setdefault(name, []).append(guest.id)
    for name, remark in remarks.items():
        place = remark.place or replace(report.places[f"storage.{name}"], key=name)
        if name in users and remark.is_defect:
            report.defect(place, remark.text, *users[name])
        elif name in users and remark.kind is NoteKind.UNSUPPORTED:
            report.unknown(place, remark.text, *users[name], scope="start")
        elif name in users:
            report.note(
                remark.kind,
                place,
                remark.text,
                id="storage-assumed",
                about=users[name],
                condition=remark.condition,
            )


def _report_not_shown(
    sources: Sources, config: Config, resources: Mapping[str, Section], report: Report
) -> None:
    given, root = sources.given, Place.of(sources.root)
    if sources.is_whole:
        if "resources.cfg" not in given.files and given.services is None:
            text = "there is no ha/resources.cfg, so HA is assumed to manage no guests"
            report.note(NoteKind.ASSUMED, root, text, id="no-ha-resources")
        return
    started = [guest for guest in config.guests if guest.state == "started"]
    if not started:
        return
    if not given.corosync.confs:
        text = (
            "token and consensus are assumed to have their defaults, which corosync.conf would show"
        )
        report.note(NoteKind.ASSUMED, root, text, id="default-timeouts")
    needed = {"resources.cfg": "ha-manager config"}
    if any("group" in resource.values for resource in resources.values()):
        needed["groups.cfg"] = "cat /etc/pve/ha/groups.cfg"
    if not given.has_no_rules and given.ruled is None:
        needed["rules.cfg"] = "cat /etc/pve/ha/rules.cfg"
    used = [config.storage[name] for guest in started for name in guest.storages]
    is_anywhere = all(storage.shared and storage.nodes is None for storage in used)
    if config.resource_rules or not is_anywhere:
        needed["datacenter.cfg"] = "cat /etc/pve/datacenter.cfg"
    elif "datacenter.cfg" not in given.files:
        text = "datacenter.cfg is assumed to have the defaults for fencing and shutdown_policy"
        report.note(
            NoteKind.ASSUMED,
            root,
            f"{text}; add the output of cat /etc/pve/datacenter.cfg",
            id="no-datacenter-cfg",
        )
    if commands := [command for name, command in needed.items() if name not in given.files]:
        reason = "the input does not show where HA may put guests; add the output of"
        report.unknown(root, f"{reason} {'; '.join(commands)}", scope="start", may_help="placement")
    if "replication.cfg" in given.files or "" in given.jobs_of:
        return
    for guest in started:
        local = {config.storage[s].type for s in guest.storages if not config.storage[s].shared}
        if local == {"zfspool"} and guest.node not in given.jobs_of:
            reason = "the input does not show the replication jobs; add the output of pvesr list"
            report.unknown(root, reason, guest.id, scope="start", may_help="yes")
