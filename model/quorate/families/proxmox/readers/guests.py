"""Reads what a virtual machine or a container needs in order to start."""

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from quorate.checker.notes import Note, NoteKind
from quorate.errors import Place
from quorate.families.corosync.readers.validation import PLACEHOLDER
from quorate.families.proxmox.config import Guest, Storage
from quorate.families.proxmox.readers.storage import storage_at
from quorate.families.proxmox.readers.syntax import MOST_NOTES, File, Report, why_unknown
from quorate.families.proxmox.settings import DISK_OPTION, GUEST, default
from quorate.families.proxmox.value_types import STORAGE

_SETTING = re.compile(r"([a-z][a-z0-9_-]*+):\s*+(.*)|(lxc\.[a-z0-9_.-]++)\s*+[:=]\s*+(.*)")
_DISK = re.compile(r"(?:ide|sata|scsi|virtio|efidisk|tpmstate|mp)[0-9]{1,3}|rootfs|vmstate|cdrom")
_DEVICE = re.compile(r"(hostpci|usb|serial|parallel|dev|virtiofs)[0-9]{1,3}")
_VOLUME = re.compile(rf"({STORAGE}):(.+)", re.ASCII)
_ON_EVERY_NODE = {"/dev/net", "/dev/net/tun", "/dev/fuse", "/dev/kmsg", "/dev/null"}


def _volume_of(options: Mapping[str, Any]) -> str:
    return str(options.get("") or options.get("file") or options.get("volume", ""))


def _is_replicated(options: Mapping[str, Any]) -> bool:
    is_wanted = bool(options.get("replicate", default(DISK_OPTION, "replicate")))
    return is_wanted and options.get("media") != "cdrom"


@dataclass
class _Needs:
    """What a guest needs according to its configuration file. `unknown` has the reasons why nothing
    can be said about the guest's start. `local_files` are the settings that need a local storage
    for something other than a disk. Those in `stops_replication` matter if the guest is
    `on_zfs`, and so do those that `may_stop_replication`."""

    number: str
    known: Mapping[str, Storage]
    has_all_storages: bool
    is_replicated: bool
    defects: list[tuple[Place, str]] = field(default_factory=list)
    held_by: list[str] = field(default_factory=list)
    usb: list[Place] = field(default_factory=list)
    storages: list[str] = field(default_factory=list)
    tied_by: list[str] = field(default_factory=list)
    unknown: list[tuple[Place, str]] = field(default_factory=list)
    local_files: list[tuple[Place, str]] = field(default_factory=list)
    cloud_init: list[tuple[Place, str]] = field(default_factory=list)
    excluded: dict[str, Place] = field(default_factory=dict)
    disk_storages: set[str] = field(default_factory=set)
    on_zfs: bool = False
    stops_replication: list[tuple[Place, str]] = field(default_factory=list)
    may_stop_replication: list[tuple[Place, str]] = field(default_factory=list)
    also_replicated: list[tuple[Place, Storage]] = field(default_factory=list)

    def add(self, key: str, value: Any, place: Place) -> None:
        if _DISK.fullmatch(key):
            self._disk(key, value, place)
        elif device := _DEVICE.fullmatch(key):
            path = value.get("") or value.get("host") or value.get("path", "")
            if "mapping" in value or device[1] == "virtiofs":
                self.unknown.append((place, "quorate does not model resource mappings"))
            elif path.lower() in {"spice", "socket", *_ON_EVERY_NODE}:
                return
            elif device[1] == "usb":
                self.held_by.append(key)
                self.usb.append(replace(place, key=key))
            else:
                self.tied_by.append(key)
        elif re.fullmatch(r"unused[0-9]{1,3}", key):
            storage = self.known.get(_volume_of(value).partition(":")[0])
            if storage and not storage.shared and storage.type != "zfspool":
                self.stops_replication.append((place, f"{key} is on {storage.name}; remove it"))
        elif key == "ivshmem":
            self.held_by.append(key)
        elif key in {"hookscript", "cicustom"}:
            for volume in [value] if key == "hookscript" else value.values():
                if (storage := self._storage(volume, place)) and not storage.shared:
                    self.local_files.append((place, f"the snippet of {key} on {storage.name}"))
        elif key == "lxc.mount.entry" and value.partition(" ")[0] not in _ON_EVERY_NODE:
            reason = "quorate does not model lxc.mount.entry, which may need one node"
            self.unknown.append((place, reason))
        elif GUEST.touched(key, value):
            self.unknown.append((place, why_unknown(GUEST, key)))
        elif key == "template" and value:
            self.defects.append((place, "a template cannot be started; take it out of HA"))

    def add_snapshot_volume(self, key: str, options: Mapping[str, Any], place: Place) -> None:
        """Replication also covers the volumes of snapshots, which no start needs (rule S4)."""
        volume = _volume_of(options)
        if key == "cdrom" or volume == "none" or not _is_replicated(options):
            return
        storage = self.known.get(volume.partition(":")[0])
        if storage is None or not (storage.shared or storage.type == "zfspool"):
            where = f"on {storage.name}" if storage else "on no known storage"
            why = f"{key} of a snapshot is {where}; delete that snapshot"
            (self.stops_replication if storage else self.may_stop_replication).append((place, why))
        elif not storage.shared:
            self.also_replicated.append((place, storage))

    def add_replicated_storages(self) -> None:
        """A replication target needs the storages that only snapshots use too."""
        limits = [self.known[name].nodes for name in self.storages]
        for place, storage in self.also_replicated:
            if storage.nodes is not None and not any(
                limit is not None and {*limit} <= {*storage.nodes} for limit in limits
            ):
                why = f"a snapshot has a volume on {storage.name}, which a target may lack"
                self.may_stop_replication.append((place, why))

    def _disk(self, key: str, options: Mapping[str, Any], place: Place) -> None:
        volume = _volume_of(options)
        for option in filter(None, options):
            if DISK_OPTION.touched(option, ""):
                self.unknown.append((place, why_unknown(DISK_OPTION, option)))
        is_left_out = not _is_replicated(options)
        if volume == "none":
            return
        if volume == "cdrom" or volume.startswith("/"):
            self._path(key, volume, place, is_shared=options.get("shared", False))
            if not is_left_out:
                self.stops_replication.append((place, f"{key} is a path; add replicate=0"))
        elif re.search(r"[:/]vm-[0-9]+-cloudinit(\.\w+)?$", volume):
            self.cloud_init.append((place, volume))
        elif storage := self._storage(volume, place):
            if options.get("media") == "cdrom" and not storage.shared:
                self.local_files.append((place, f"the ISO image of {key} on {storage.name}"))
            else:
                self.disk_storages.add(storage.name)
            content = "iso" if volume.partition(":")[2].startswith("iso/") else "images"
            is_of_vm = not key.startswith(("rootfs", "mp"))
            if is_of_vm and storage.content and content not in storage.content:
                reason = (
                    f"the guest cannot start unless {storage.name} has the content type "
                    f"{content}; add it"
                )
                (self.unknown if key == "vmstate" else self.defects).append((place, reason))
            if storage.type == "zfspool":
                self._zfs_disk(key, volume, place, is_left_out=is_left_out)
                if is_left_out and options.get("media") != "cdrom":
                    self.excluded[key] = place

    def _zfs_disk(self, key: str, volume: str, place: Place, *, is_left_out: bool) -> None:
        """S4"""
        self.on_zfs = True
        if is_left_out:
            self.tied_by.append(f"{key} (replicate=0)")
        owner = re.search(r"[:/](?:vm|base|subvol|basevol)-([0-9]+)-[^/]*$", volume)
        if owner and owner[1] != self.number:
            self.tied_by.append(f"{key} (not replicated, since guest {owner[1]} owns it)")
        elif "/" in volume:
            self.may_stop_replication.append((place, f"{key} is a linked clone; make a full clone"))

    def _path(self, key: str, path: str, place: Place, *, is_shared: bool) -> None:
        """S5: only a migration asks for shared=1."""
        storage = storage_at(path, self.known.values())
        if storage and storage.shared:
            self.storages.append(storage.name)
            self.disk_storages.add(storage.name)
            if not is_shared:
                self.held_by.append(key)
        elif not is_shared:
            self.tied_by.append(key)
        elif storage:
            reason = f"{key} has shared=1, but is on {storage.name}, which is not shared"
            self.unknown.append((place, reason))

    def _storage(self, volume: str, place: Place) -> Storage | None:
        match = _VOLUME.fullmatch(volume)
        if match and match[1] in self.known:
            self.storages.append(match[1])
            return self.known[match[1]]
        reason = "a volume of a guest is not written as STORAGE:NAME; correct it"
        if match:
            reason = f"the storage {match[1]} is not in storage.cfg; add it"
            if self.has_all_storages:
                self.defects.append((place, reason))
                return None
            reason += ", or the output of cat /etc/pve/storage.cfg"
        self.unknown.append((place, reason))
        return None

    def add_cloud_init(self) -> None:
        """The drive is written anew at each start, which may or may not work on another node."""
        for place, volume in self.cloud_init:
            others = len(self.storages)
            storage = self._storage(volume, place)
            if storage and not storage.shared and storage.name not in self.storages[:others]:
                self.storages.pop()
                reason = (
                    "quorate does not model a cloud-init drive on a local storage that the "
                    "guest's other disks do not use"
                )
                self.unknown.append((place, reason))


class GuestFile:
    """The file of a guest. Only for a guest that HA may start is anything reported."""

    def __init__(self, guest: Guest, file: File) -> None:
        self.guest, self._file = guest, file
        self._damaged, self._pending = list[Place](), list[Place]()
        self._snapshot_volumes = list[tuple[str, Any, Place]]()
        self._invalid = list[tuple[str, str, Note]]()
        self._settings = [
            (key, value, place)
            for key, text, place in self._of_next_start()
            if (value := self._parsed(key, text, place)) is not None
        ]
        self._is_template = any(k == "template" and v for k, v, _ in self._settings)

    def _parsed(self, key: str, text: str, place: Place) -> Any:
        return GUEST.parsed(key, text, place, lambda note: self._invalid.append((key, text, note)))

    def _report_problems(self, needs: _Needs, report: Report) -> None:
        for key, text, note in self._invalid:
            if key in {"name", "hostname"}:
                report.skipped(note.place, "this line", note.text)
            elif PLACEHOLDER.match(text):
                needs.unknown.append((note.place, note.text))
            else:
                needs.defects.append((note.place, note.text))
        for place in self._damaged:
            reason = "Proxmox VE skips a line of a guest that is not key: value; correct it"
            needs.unknown.append((place, reason))
        for place, reason in needs.unknown:
            report.unknown(place, reason, self.guest.id, scope="start")
        for place, reason in needs.defects[:MOST_NOTES]:
            report.defect(place, reason, self.guest.id)

    def hosts(self) -> Iterator[str]:
        """The guest's name, and the addresses that Proxmox VE gives it."""
        if self._is_template:
            return
        for key, value, _ in self._settings:
            if key in {"name", "hostname"}:
                yield value
            elif re.fullmatch(r"(?:net|ipconfig)[0-9]{1,2}", key):
                yield from (value[ip] for ip in ("ip", "ip6") if "/" in value.get(ip, ""))

    def bridges(self) -> Iterator[tuple[str, Place]]:
        for key, value, place in self._settings:
            if re.fullmatch(r"net[0-9]{1,3}", key) and (bridge := value.get("bridge")):
                yield bridge, place

    def _check_replication(self, needs: _Needs, report: Report) -> None:
        for key, value, place in self._snapshot_volumes:
            needs.add_snapshot_volume(key, value, place)
        needs.add_replicated_storages()
        for place, why in needs.stops_replication:
            found = needs.defects if needs.is_replicated else needs.unknown
            found.append((place, f"replication fails, because {why}"))
        for place, why in needs.may_stop_replication:
            needs.unknown.append((place, f"replication can fail, because {why}"))
        for key, _, place in self._settings:
            if key == "parent" and not self._snapshot_volumes:
                name = self.guest.id
                text = f"the snapshots of {name} can be replicated; its file in /etc/pve shows them"
                report.note(NoteKind.ASSUMED, place, text, id="snapshots-not-shown", about=[name])

    def _is_only_excluded(self, needs: _Needs) -> bool:
        """Whether removing replicate=0 would free the guest without raising a new doubt."""
        if not needs.excluded or len(needs.tied_by) > len(needs.excluded) or needs.usb:
            return False
        trial, report = replace(needs, unknown=[], defects=[]), Report()
        self._check_replication(trial, report)
        return not (trial.unknown or trial.defects or report.notes)

    def read(
        self,
        storages: Mapping[str, Storage],
        replicated: Collection[str],
        report: Report,
        *,
        has_all_storages: bool,
    ) -> Guest | None:
        """The guest with what the file says. None for a template outside HA, which never runs.

        `replicated` has the numbers of the guests with an enabled replication job.
        """
        guest, file = self.guest, self._file
        if self._is_template and guest.state is None:
            return None
        report.places.setdefault(
            guest.id, Place(file.source, file.first if file.is_pasted else None)
        )
        report = report if guest.state in {"started", "stopped"} else Report()
        needs, name = (
            _Needs(guest.id[3:], storages, has_all_storages, guest.id[3:] in replicated),
            "",
        )
        for key, value, place in self._settings:
            needs.add(key, value, place)
            if key in {"name", "hostname"}:
                name = value
        needs.add_cloud_init()
        if needs.on_zfs and not needs.tied_by:
            self._check_replication(needs, report)
        for place in needs.excluded.values():
            report.places.setdefault(f"excluded.{guest.id}", place)
        keys = [key for key, _, _ in (*self._settings, *self._invalid)]
        if not keys:
            needs.unknown.append(
                (Place(file.source), "a guest's configuration file is empty; copy it again")
            )
        elif file.is_pasted and not any(map(_DISK.fullmatch, keys)):
            reason = "the input shows no disk for a guest; add its complete configuration"
            needs.unknown.append((Place(file.source, file.first), reason))
        self._report_problems(needs, report)
        for place in self._pending[:1]:
            text = f"{guest.id} is checked with its pending changes, which a recovery applies"
            report.note(NoteKind.NOW, place, text, id="pending-changes")
        for place, what in needs.local_files[:1]:
            text = f"{guest.id} needs {what} to start, and other nodes are assumed to lack it"
            report.note(
                NoteKind.WARNING,
                place,
                f"{text}; remove it, or put it on shared storage",
                id="local-file",
            )
        if not needs.tied_by:
            for place in needs.usb[:1]:
                text = f"on another node, {guest.id} starts without the USB device of {place.key}"
                text += "; remove it if the guest does not need it"
                report.note(NoteKind.WARNING, place, text, id="usb-device", about=[guest.id])
            for key in needs.held_by[:1]:
                text = f"{key} keeps {guest.id} from migrating, so maintenance mode cannot move it"
                report.note(
                    NoteKind.DOUBTFUL,
                    report.places.get(guest.id, Place(file.source)),
                    text,
                    id="cannot-migrate",
                )
        return replace(
            guest,
            name=name,
            storages=tuple(sorted(set(needs.storages))),
            tied_by=tuple(sorted(needs.tied_by)),
            held_by=tuple(sorted(needs.held_by)),
            has_local_media=bool(needs.local_files),
            media_storages=frozenset(needs.storages) - needs.disk_storages,
            data_doubt=next(self._data_doubts(needs), ""),
            excluded_disks=tuple(needs.excluded) if self._is_only_excluded(needs) else (),
        )

    def _data_doubts(self, needs: _Needs) -> Iterator[str]:
        name = self.guest.id
        for key, value, _ in self._settings:
            if _DISK.fullmatch(key) and value.get("cache") == "unsafe":
                yield f"{key} of {name} has cache=unsafe, which ignores flushes"
        if needs.unknown or needs.defects:
            yield f"quorate does not understand the whole configuration of {name}"

    def _of_next_start(self) -> Iterator[tuple[str, Any, Place]]:
        """The settings of the next start, at which pending changes are applied. The volumes
        of snapshots are collected separately."""
        settings, section = dict[str, tuple[str, Place]](), ""
        for place, written in self._file.lines():
            line = written.rstrip()
            if re.fullmatch(r"\[[a-zA-Z][\w:-]++\]", line):
                section = line[1:-1].lower().removeprefix("pve:")
            elif not line or section not in {"", "pending"}:
                key, _, value = line.partition(":")
                is_volume = _DISK.fullmatch(key) and not section.startswith("special:")
                # Proxmox VE skips an invalid line of a snapshot, which no start needs.
                if is_volume and (options := GUEST.parsed(key, value, place, lambda _: None)):
                    self._snapshot_volumes.append((key, options, place))
            elif match := _SETTING.fullmatch(line):
                key, value = match[1] or match[3], match[2] or match[4] or ""
                changed = [key]
                if section and key == "delete":
                    changed = [name.removeprefix("!") for name in self._parsed(key, value, place)]
                    for name in changed:
                        settings.pop(name, None)
                elif match[3]:
                    yield key, value, place
                else:
                    settings[key] = value, place
                if section and any(_DISK.fullmatch(k) or _DEVICE.fullmatch(k) for k in changed):
                    self._pending.append(place)
            else:
                self._damaged.append(place)
        yield from ((key, value, place) for key, (value, place) in settings.items())
