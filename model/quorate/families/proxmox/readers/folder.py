"""Reads a folder that is laid out like /etc/pve. It opens only the files that it knows by name, and
saved outputs of `pvecm status`."""

import os
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path

from quorate.checker.family import head_of
from quorate.checker.files import read_text, shown
from quorate.checker.notes import Note, NoteKind
from quorate.errors import InputError, Place
from quorate.families.common.votequorum import is_conf, is_status
from quorate.families.common.votequorum.cluster import Refused
from quorate.families.common.votequorum.conf_file import parse
from quorate.families.common.votequorum.reading import read_cluster
from quorate.families.common.votequorum.supplement import Table
from quorate.families.proxmox.config import MOST_GUESTS, Config, Guest, NodeRule, ResourceRule
from quorate.families.proxmox.readers import (
    FILES,
    GUEST_FILE,
    GUEST_FOLDERS,
    HA_FILES,
    KEY_OR_SETTINGS,
    absolute,
    ha,
    head_of_conf,
    is_cluster_folder,
    is_guest_file,
    owner_of,
    root_of,
)
from quorate.families.proxmox.readers.guests import read_guest
from quorate.families.proxmox.readers.storage import read_ceph, read_replications, read_storages
from quorate.families.proxmox.readers.syntax import File, Report, Section
from quorate.families.proxmox.rules import with_dropped
from quorate.text import written


@dataclass
class _Paths:
    """`files` are by their name, and `guests` by their number, each with its path without links."""

    root: Path
    files: dict[str, Path] = field(default_factory=dict)
    guests: dict[int, tuple[Path, Path]] = field(default_factory=dict)
    statuses: dict[Path, Path] = field(default_factory=dict)

    def read(self, name: str) -> File:
        return File.read(self.files[name]) if name in self.files else File(shown(self.root))

    def add(self, path: Path) -> None:
        if is_guest_file(path):
            self.add_guest(path, absolute(path))
        elif path.name not in FILES and is_status(head_of(path)):
            self.statuses[absolute(path)] = path
        else:
            name = path.name if path.name in FILES else "corosync.conf"
            if absolute(earlier := self.files.setdefault(name, path)) != absolute(path):
                reason = f"{shown(earlier)} is already this cluster's {name}; keep one of them"
                raise InputError(reason, shown(path))

    def add_guest(self, path: Path, real: Path) -> None:
        earlier, earlier_real = self.guests.setdefault(int(path.stem), (path, real))
        if earlier_real != real:
            reason = f"{shown(earlier)} has the same id, which /etc/pve does not allow; remove one"
            raise InputError(reason, shown(path))
        if len(self.guests) > MOST_GUESTS:
            raise InputError(f"quorate checks {MOST_GUESTS} guests; leave some out", shown(path))

    def add_folder(self) -> None:
        """The links qemu-server, lxc and local at the top, or copies of them, only repeat a part of
        nodes. A file that was named counts in place of the folder's own."""
        named = {*self.files}
        for path in (*_entries(self.root), *_entries(self.root / "ha")):
            is_known = path.name in (HA_FILES if path.parent != self.root else FILES)
            if is_known or path == self.root / "corosync.conf":
                if path.name not in named:
                    self.add(self._checked(path))
            elif self._is_status(path):
                self.add(path)
        for node in _entries(self.root / "nodes"):
            for kind in GUEST_FOLDERS:
                real = Path(os.path.realpath(node / kind))
                for path in _entries(node / kind) if not self._is_private(real) else ():
                    if GUEST_FILE.fullmatch(path.name) and real.name == kind:
                        self.add_guest(self._checked(path), real / path.name)

    def _is_status(self, path: Path) -> bool:
        is_candidate = path.parent == self.root and path.suffix not in KEY_OR_SETTINGS
        return is_candidate and not self._is_private(path) and is_status(head_of(path))

    def _is_private(self, path: Path) -> bool:
        real, root = Path(os.path.realpath(path)), Path(os.path.realpath(self.root))
        return "priv" in (real.relative_to(root) if real.is_relative_to(root) else real).parts

    def _checked(self, path: Path) -> Path:
        if not os.path.isfile(path) or (path.is_symlink() and self._is_private(path)):
            reason = "this is no regular file, or a link into priv; put a copy of the file here"
            raise InputError(reason, shown(path))
        return path


def _entries(folder: Path) -> list[Path]:
    try:
        return [folder / name for name in sorted(os.listdir(folder)) if name[0] != "."]
    except (FileNotFoundError, NotADirectoryError):
        return []
    except OSError as error:
        reason = "this folder cannot be read; check its permissions"
        raise InputError(reason, shown(folder)) from error


def _find(named: Sequence[Path], report: Report) -> _Paths:
    """A file that is named stands for its whole folder, since an answer without the others, such
    as the rules, would be about another cluster."""
    roots = [*filter(is_cluster_folder, named), *map(root_of, named)]
    root = next((root for root in roots if os.path.exists(root / "corosync.conf")), roots[0])
    paths = _Paths(root)
    for path in (path for path in named if not is_cluster_folder(path)):
        if not os.path.exists(path):
            raise InputError("there is no such file; check the path", shown(path))
        is_in_folder = owner_of(path) and absolute(root_of(path) / "ha") == absolute(root / "ha")
        if not is_in_folder or (path.parent == root and is_conf(path, head_of_conf(path))):
            paths.add(path)
    paths.add_folder()
    read = {*map(absolute, paths.files.values()), *(real for _, real in paths.guests.values())}
    if not any(map(is_cluster_folder, named)) and read - {*map(absolute, named)}:
        text = "the files of this folder that were not named are read too"
        report.note(NoteKind.DEFAULTED, Place.of(paths.root), text)
    if "corosync.conf" not in paths.files:
        reason = "corosync.conf is missing; copy it from /etc/pve of a node that is in a cluster"
        raise InputError(reason, shown(paths.root))
    return paths


def files_of(folder: Path) -> tuple[Path, ...]:
    """Those that are read, as far as the folder is in order."""
    paths = _Paths(folder)
    with suppress(InputError):
        paths.add_folder()
    guests = (path for path, _ in paths.guests.values())
    return (*paths.files.values(), *paths.statuses.values(), *guests)


def read_config(named: Sequence[Path], supplement: Path | None) -> tuple[Config, list[Note]]:
    """Raises `InputError`."""
    report = Report()
    paths = _find(named, report)
    conf, table = paths.files["corosync.conf"], Table.read(supplement) if supplement else None
    cluster, notes = read_cluster([conf, *paths.statuses.values()], table)
    node_at = {name.lower(): name for name in cluster.names}
    for node in parse(read_text(conf), shown(conf)).nodes:
        addresses = [value for key, value in sorted(node.values.items()) if key.endswith("_addr")]
        node_at |= {a.lower(): node.values.get("name") or addresses[0] for a in addresses}

    pools, osds = paths.read("ceph-pools.txt"), paths.read("ceph-osds.txt")
    ceph = read_ceph(paths.read("ceph.conf"), pools, osds, node_at, report)
    storages, remarks = read_storages(paths.read("storage.cfg"), ceph, node_at, report)
    resources = ha.read_resources(paths.read("resources.cfg"), report)
    groups = ha.read_groups(paths.read("groups.cfg"), report)
    guests = {}
    for bare, file in _guest_files(paths, cluster.names, report):
        guest = ha.managed(bare, resources.get(bare.id), groups)
        if complete := read_guest(guest, file, storages, report):
            guests[guest.id] = complete
            report.places.setdefault(guest.id, Place(file.source))
    _report_missing(paths, resources, guests, report)
    # Without these guests there would be no claim about them, and so none that is UNKNOWN.
    for name in [name for name in resources if name not in guests]:
        bare = Guest(name, cluster.names[0], has_file=False)
        guests[name] = ha.managed(bare, resources[name], groups)
    _report_storages(remarks, guests, report)
    rules = [
        replace(
            rule,
            guests=tuple(guest for guest in rule.guests if guest in guests),
            absent=tuple(guest for guest in rule.guests if guest not in guests),
        )
        for rule in ha.read_rules(paths.read("rules.cfg"), resources, groups, report)
    ]
    jobs = read_replications(paths.read("replication.cfg"), guests, cluster.names, report)
    try:
        config = Config(
            cluster,
            tuple(guests.values()),
            tuple(rule for rule in rules if isinstance(rule, NodeRule)),
            tuple(rule for rule in rules if isinstance(rule, ResourceRule)),
            tuple(storages.values()),
            tuple(jobs),
            ceph.ceph,
            ha.read_datacenter(paths.read("datacenter.cfg"), report),
            *ha.read_status(paths.read("manager_status"), cluster.names, guests, report),
        )
    except Refused as error:
        raise InputError(str(error), report.places.get(error.key, shown(paths.root))) from None
    config = with_dropped(config)
    ha.report_rules(config, report)
    return replace(config, unmodelled=report.unmodelled, places=report.places), notes + report.notes


def _guest_files(
    paths: _Paths, nodes: Sequence[str], report: Report
) -> Iterator[tuple[Guest, File]]:
    strangers = set()
    for number, (path, real) in sorted(paths.guests.items()):
        node = real.parent.parent.name
        if node in nodes:
            yield Guest(f"{GUEST_FOLDERS[real.parent.name]}:{number}", node), File.read(path)
        elif node not in strangers:
            strangers.add(node)
            text = f"{written(node)} is no node of corosync.conf, so its guests are left out"
            report.note(NoteKind.WARNING, Place.of(path.parent), text)


def _report_missing(
    paths: _Paths, resources: Mapping[str, Section], guests: Mapping[str, Guest], report: Report
) -> None:
    if missing := [guest for guest in resources if guest not in guests]:
        more = f" and {len(missing) - 1} more" if missing[1:] else ""
        what = f"no folder of a node has the file of {written(missing[0])}{more}"
        reason = f"{what}; copy /etc/pve/nodes too, or remove the resource"
        report.unknown(resources[missing[0]].place, reason)
    if "resources.cfg" not in paths.files:
        text = "there is no ha/resources.cfg, so HA is taken to manage no guest"
        report.note(NoteKind.ASSUMED, Place.of(paths.root), text)


def _report_storages(
    remarks: Mapping[str, tuple[NoteKind, str]], guests: Mapping[str, Guest], report: Report
) -> None:
    users: dict[str, list[str]] = {}
    for guest in guests.values():
        for name in guest.storages if guest.state in {"started", "stopped"} else ():
            users.setdefault(name, []).append(guest.id)
    for name, (kind, text) in remarks.items():
        place = replace(report.places[f"storage.{name}"], key=name)
        if name in users and kind is NoteKind.UNSUPPORTED:
            report.unknown(place, text, *users[name], recovery=True)
        elif name in users:
            report.note(kind, place, text)
