"""Reads a folder that is laid out like /etc/pve. It opens only the files that it knows by name, and
saved outputs of commands."""

import os
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from quorate.checker.notes import Note, NoteKind
from quorate.errors import InputError, Place
from quorate.families.corosync.forms import (
    copies_on_nodes,
    is_conf,
    is_status,
    shows_votes,
    telling_text,
    texts_in,
)
from quorate.families.corosync.saved_statuses import saved_statuses
from quorate.families.kit.empty_files import empty_files
from quorate.families.kit.health.recognition import resembles_status
from quorate.families.proxmox.config import MOST_GUESTS, Config
from quorate.families.proxmox.readers.config import Sources, config_of
from quorate.families.proxmox.readers.layout import (
    FILES,
    GUEST_FILE,
    GUEST_FOLDERS,
    HA_FILES,
    KEY_OR_SETTINGS,
    SDN_FILES,
    absolute,
    head_of_conf,
    holds_pastes,
    is_cluster_folder,
    is_guest_file,
    owner_of,
    pasted_text,
    root_of,
    shows_state,
)
from quorate.families.proxmox.readers.pasted import Shown
from quorate.families.proxmox.readers.syntax import File, Report
from quorate.files.source import shown
from quorate.text import written
lazy from quorate.families.kit.supplement import Table


@dataclass
class _Paths:
    """The paths of the input files. `files` is keyed by name. `guests` is keyed by number, and also
    has each path with links resolved."""

    root: Path
    files: dict[str, Path] = field(default_factory=dict)
    guests: dict[int, tuple[Path, Path]] = field(default_factory=dict)
    statuses: dict[Path, Path] = field(default_factory=dict)
    is_whole: bool = True

    def add(self, path: Path) -> None:
        if is_guest_file(path):
            self.add_guest(path, absolute(path))
        elif _has_output(path) or (path.name not in FILES and resembles_status(path)):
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
            raise InputError(
                f"quorate checks at most {MOST_GUESTS} guests; leave some out", shown(path)
            )

    def add_folder(self) -> None:
        """The links qemu-server, lxc and local at the top, or copies of them, only repeat a part of
        nodes. A file that was named counts in place of the folder's own."""
        named = {*self.files}
        known = {self.root: FILES, self.root / "ha": HA_FILES, self.root / "sdn": SDN_FILES}
        for path in (path for folder in known for path in _entries(folder)):
            is_known = path.name in known[path.parent]
            if is_known or path == self.root / "corosync.conf":
                if path.name not in named:
                    self.add(self._checked(path))
            elif path == self.root / "fstab":
                self.files["fstab"] = self._checked(path)
        self.add_statuses(self.root)
        for node in _entries(self.root / "nodes"):
            for kind in GUEST_FOLDERS:
                real = Path(os.path.realpath(node / kind))
                if self._is_private(real):
                    continue
                for path in _entries(node / kind):
                    if GUEST_FILE.fullmatch(path.name) and real.name == kind:
                        self.add_guest(self._checked(path), real / path.name)

    def add_statuses(self, folder: Path) -> None:
        for path in saved_statuses(folder, self._is_status, is_cluster_folder):
            if path.name not in FILES:
                self.statuses.setdefault(absolute(path), path)

    def _is_status(self, path: Path) -> bool:
        is_candidate = path.suffix not in KEY_OR_SETTINGS
        return is_candidate and not self._is_private(path) and _has_output(path)

    def _is_private(self, path: Path) -> bool:
        real, root = Path(os.path.realpath(path)), Path(os.path.realpath(self.root))
        return "priv" in (real.relative_to(root) if real.is_relative_to(root) else real).parts

    def _checked(self, path: Path) -> Path:
        if not os.path.isfile(path) or (path.is_symlink() and self._is_private(path)):
            reason = (
                "this is not a regular file, or is a link into priv; put a copy of the file here"
            )
            raise InputError(reason, shown(path))
        return path


def _has_output(path: Path) -> bool:
    is_quorum = path.name not in FILES and is_status(telling_text(path))
    return is_quorum or bool(pasted_text(path)) or shows_state(path)


def _entries(folder: Path) -> list[Path]:
    try:
        return [
            folder / name for name in sorted(os.listdir(folder)) if name[0] != "." or name in FILES
        ]
    except FileNotFoundError, NotADirectoryError:
        return []
    except OSError as error:
        reason = "this folder cannot be read; check its permissions"
        raise InputError(reason, shown(folder)) from error


def _find(named: Sequence[Path], report: Report) -> _Paths:
    """A file that is named stands for its whole folder, since an answer without the others, such
    as the rules, would be about another cluster."""
    if folder := holds_pastes(named[0]) and named[0]:
        named = [*_pastes_in(folder, report), *named[1:]]
    pasted = [path for path in named if pasted_text(path)]
    others = [path for path in named if path not in pasted]
    if pasted and not any(is_cluster_folder(path) or _is_in_cluster(path) for path in others):
        paths = _Paths(pasted[0], is_whole=False)
        for path in named:
            paths.add(path)
        if folder:
            paths.add_statuses(folder)
        return paths
    roots = [*filter(is_cluster_folder, named), *map(root_of, others)]
    root = next((root for root in roots if os.path.exists(root / "corosync.conf")), roots[0])
    paths = _Paths(root)
    for path in (path for path in named if not is_cluster_folder(path)):
        if not os.path.exists(path):
            raise InputError("there is no such file; check the path", shown(path))
        is_in_folder = owner_of(path) and absolute(root_of(path) / "ha") == absolute(root / "ha")
        if (
            path in pasted
            or not is_in_folder
            or (path.parent == root and is_conf(path, head_of_conf(path)))
        ):
            paths.add(path)
    paths.add_folder()
    read = {*map(absolute, paths.files.values()), *(real for _, real in paths.guests.values())}
    if not any(map(is_cluster_folder, named)) and read - {*map(absolute, named)}:
        text = "the other files in this folder were also read"
        report.note(NoteKind.DEFAULTED, Place.of(paths.root), text, id="whole-folder")
    return paths


def _pastes_in(folder: Path, report: Report) -> Iterator[Path]:
    for path in texts_in(folder):
        if path.name in FILES or pasted_text(path) or shows_votes(path) or shows_state(path):
            yield path
        else:
            reason = f"quorate did not read {written(path.name)}; take it out of the folder"
            report.unknown(Place.of(path), reason, may_help="placement")


def _is_in_cluster(path: Path) -> bool:
    return os.path.isdir(root_of(path) / "nodes") and os.path.exists(
        root_of(path) / "corosync.conf"
    )


def files_of(folder: Path) -> tuple[Path, ...]:
    """The files that are read from a folder, up to the first input error."""
    paths = _Paths(folder)
    with suppress(InputError):
        paths.add_folder()
    guests = (path for path, _ in paths.guests.values())
    return (*paths.files.values(), *paths.statuses.values(), *guests)


def read_config(named: Sequence[Path], supplement: Path | None) -> tuple[Config, list[Note]]:
    """Read a cluster from the named files and folders. Raises `InputError`."""
    report = Report()
    paths = _find(named, report)
    given = Shown()
    if conf := paths.files.pop("corosync.conf", None):
        for copy in (conf, *copies_on_nodes(paths.root), *copies_on_nodes(paths.root / "nodes")):
            if absolute(copy) not in paths.statuses or copy == conf:
                given.corosync.add_file(copy)
    for path in paths.statuses.values():
        given.add_file(path)
    pasted_by_name = {shown(path) for path in named if pasted_text(path)}

    def counting(path: Path, pasted: File | None) -> File:
        """Choose between a file and pasted output. Like any file that the user names, a pasted text
        overrides the folder's own file."""
        if pasted and pasted.source in pasted_by_name and path not in named:
            return pasted
        if pasted:
            text = f"{shown(path)} is used instead of this output; remove the older one"
            report.note(
                NoteKind.WARNING,
                Place(pasted.source, pasted.first),
                text,
                id="file-replaces-output",
            )
        return File.read(path)

    for name, path in paths.files.items():
        given.files[name] = counting(path, given.files.get(name))
    for number, (path, real) in paths.guests.items():
        name = f"{GUEST_FOLDERS[real.parent.name]}:{number}"
        pasted = given.guests[name][1] if name in given.guests else None
        given.guests[name] = real.parent.parent.name, counting(path, pasted)
    sources = Sources(given, paths.root, conf or paths.root, paths.is_whole)
    config, notes = config_of(sources, Table.read(supplement) if supplement else None, report)
    return config, [*notes, *empty_files(paths.root if paths.is_whole else named[0])]
