"""Reads what a virtual machine or a container needs in order to start."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace

from quorate.checker.notes import NoteKind
from quorate.errors import Place
from quorate.families.proxmox.config import Guest, Storage
from quorate.families.proxmox.readers.syntax import (
    STORAGE,
    File,
    Report,
    is_true,
    items,
    properties,
)

_SETTING = re.compile(r"([a-z][a-z0-9_-]*+):\s*+(.*)|(lxc\.[a-z0-9_.-]++)\s*+[:=]\s*+(.*)")
_DISK = re.compile(r"(?:ide|sata|scsi|virtio|efidisk|tpmstate|mp)[0-9]{1,3}|rootfs|vmstate")
_DEVICE = re.compile(r"(hostpci|usb|serial|parallel|dev|virtiofs)[0-9]{1,3}")
_VOLUME = re.compile(rf"({STORAGE}):(.+)", re.ASCII)
_ON_EVERY_NODE = {"/dev/net", "/dev/net/tun", "/dev/fuse", "/dev/kmsg", "/dev/null"}


@dataclass
class _Needs:
    """`unknown` has the reasons why nothing can be said about the guest's start. `local_files` are
    the settings that need a local storage for something other than a disk."""

    known: Mapping[str, Storage]
    storages: list[str] = field(default_factory=list)
    tied_by: list[str] = field(default_factory=list)
    unknown: list[tuple[Place, str]] = field(default_factory=list)
    local_files: list[tuple[Place, str]] = field(default_factory=list)
    cloud_init: list[tuple[Place, str]] = field(default_factory=list)

    def add(self, key: str, value: str, place: Place) -> None:
        if _DISK.fullmatch(key):
            self._disk(key, properties(value), place)
        elif device := _DEVICE.fullmatch(key):
            options = properties(value)
            path = options.get("") or options.get("host") or options.get("path", "")
            if "mapping" in options or device[1] == "virtiofs":
                self.unknown.append((place, "quorate does not model resource mappings"))
            elif path.lower() not in {"spice", "socket", *_ON_EVERY_NODE}:
                self.tied_by.append(key)
        elif key in {"hookscript", "cicustom"}:
            for volume in properties(value).values():
                if (storage := self._storage(volume, place)) and not storage.shared:
                    self.local_files.append((place, f"the snippet of {key} on {storage.name}"))
        elif key == "args" or (
            key.startswith(("lxc.mount", "lxc.hook", "lxc.rootfs"))
            and key != "lxc.mount.auto"
            and value.partition(" ")[0] not in _ON_EVERY_NODE
        ):
            what = "args" if key == "args" else "the mounts and hooks of lxc. lines"
            self.unknown.append((place, f"quorate does not model {what}, which may need one node"))
        elif key == "template" and is_true(value):
            self.unknown.append((place, "a template cannot be started; take it out of HA"))

    def _disk(self, key: str, options: Mapping[str, str], place: Place) -> None:
        volume = options.get("") or options.get("file") or options.get("volume", "")
        if volume == "none":
            return
        if volume == "cdrom" or volume.startswith("/"):
            if not is_true(options.get("shared", "")):
                self.tied_by.append(key)
        elif re.search(r"[:/]vm-[0-9]+-cloudinit(\.\w+)?$", volume):
            self.cloud_init.append((place, volume))
        elif storage := self._storage(volume, place):
            if options.get("media") == "cdrom" and not storage.shared:
                self.local_files.append((place, f"the ISO image of {key} on {storage.name}"))
            is_left_out = not is_true(options.get("replicate", "1"))
            if is_left_out and storage.type == "zfspool":
                self.tied_by.append(f"{key} (replicate=0)")

    def _storage(self, volume: str, place: Place) -> Storage | None:
        match = _VOLUME.fullmatch(volume)
        if match and match[1] in self.known:
            self.storages.append(match[1])
            return self.known[match[1]]
        reason = "a volume of a guest is not written as STORAGE:NAME; correct it"
        if match:
            reason = f"the storage {match[1]} is not in storage.cfg; add it"
        self.unknown.append((place, reason))
        return None

    def add_cloud_init(self) -> None:
        """The drive is written anew at each start, which may or may not work on another node."""
        for place, volume in self.cloud_init:
            others = len(self.storages)
            storage = self._storage(volume, place)
            if storage and not storage.shared and storage.name not in self.storages[:others]:
                self.storages.pop()
                reason = "quorate does not model a cloud-init drive on a local storage of its own"
                self.unknown.append((place, reason))


def read_guest(
    guest: Guest, file: File, storages: Mapping[str, Storage], report: Report
) -> Guest | None:
    """Adds what the file says. Only for a guest that HA may start is anything reported. None for a
    template outside HA, which never runs."""
    needs, name = _Needs(storages), ""
    report = report if guest.state in {"started", "stopped"} else Report()
    settings = [*_settings(guest, file, report)]
    for key, value, place in settings:
        if key == "template" and is_true(value) and guest.state is None:
            return None
        needs.add(key, value, place)
        if key in {"name", "hostname"} and re.fullmatch(r"[\w.-]{1,255}", value, re.ASCII):
            name = value
    needs.add_cloud_init()
    if not settings:
        needs.unknown.append((Place(file.source), "the file of a guest is empty; copy it again"))
    for place, reason in needs.unknown:
        report.unknown(place, reason, guest.id, recovery=True)
    for place, what in needs.local_files[:1]:
        text = f"{guest.id} needs {what} to start, and other nodes are taken to lack it"
        report.note(NoteKind.WARNING, place, f"{text}; remove it, or put it on shared storage")
    used = tuple(sorted(set(needs.storages)))
    return replace(guest, name=name, storages=used, tied_by=tuple(sorted(needs.tied_by)))


def _settings(guest: Guest, file: File, report: Report) -> Iterator[tuple[str, str, Place]]:
    """The settings of the next start, at which pending changes are applied. Snapshots and unused
    disks play no part in it."""
    settings, section, is_changed = dict[str, tuple[str, Place]](), "", False
    for place, written in file.lines():
        line = written.rstrip()
        if re.fullmatch(r"\[[a-zA-Z][\w:-]++\]", line):
            section = line[1:-1].lower().removeprefix("pve:")
        elif not line or section not in {"", "pending"}:
            continue
        elif match := _SETTING.fullmatch(line):
            key, value = match[1] or match[3], match[2] or match[4] or ""
            changed = [key]
            if section and key == "delete":
                changed = [name.removeprefix("!") for name in items(value)]
                for name in changed:
                    settings.pop(name, None)
            elif match[3]:
                yield key, value, place
            else:
                settings[key] = value, place
            matters = section and any(_DISK.fullmatch(k) or _DEVICE.fullmatch(k) for k in changed)
            if matters and not is_changed:
                is_changed = True
                text = f"{guest.id} is checked with its pending changes, which a recovery applies"
                report.note(NoteKind.NOW, place, text)
        else:
            reason = "Proxmox VE skips a line of a guest that is not key: value; correct it"
            report.unknown(place, reason, guest.id, recovery=True)
    yield from ((key, value, place) for key, (value, place) in settings.items())
