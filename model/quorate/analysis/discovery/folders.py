"""Finds what a cluster's folder contains besides the cluster: settings and other clusters."""

import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

from quorate.checker.family import Family, Loaded
from quorate.checker.files import MOST_BYTES, first_bytes
from quorate.checker.installed import default_family, families
from quorate.checker.notes import Note, NoteKind
from quorate.checker.settings_files import settings_of, unused_note
from quorate.errors import InputError, Place
from quorate.families import BUILT_ON, RECOGNISERS
from quorate.families.corosync.recognition import texts_in
from quorate.families.kit.empty_files import empty_files
from quorate.families.kit.family import ClusterFamily
from quorate.families.kit.health.recognition import is_backup
from quorate.families.pacemaker.recognition import CIB_FORMS, forms_of
from quorate.text import enumerated

_QUORUM = re.compile(rb"""(?m)^\s*\[?\s*quorum\b|^[\w.]*mode *= *["'](?:node|disk)-""")
_SETTINGS = re.compile(
    rb"(?m)^[ \t\[]*+(?:survives|objectives|measured|sites|risks|failure_domains)[ \t]*+[\].=]"
)


def supplement_of(family: Family[Any], *paths: Path) -> Path | None:
    """Return the settings file of a cluster's paths. Some plugins take no such file."""
    takes_one = family.name == families().default_name or isinstance(family, ClusterFamily)
    return settings_of(*paths) if takes_one else None


def is_cluster_file(path: Path) -> bool:
    """Whether a TOML file has a quorum setting. A file for --with may list nodes too."""
    return path.suffix == ".toml" and bool(_QUORUM.search(_content(path)))


def misnamed_settings(folder: Path, loaded: Loaded[Any]) -> Iterator[Note]:
    """Warn about each file with sites or requirements whose name keeps it from being read."""
    if loaded.supplement is None and loaded.family.name in RECOGNISERS:
        for path in sorted((*folder.glob("[!.]*.toml"), *folder.glob("[!.]*.toml.txt"))):
            if _SETTINGS.search(_content(path)) and not is_cluster_file(path):
                yield unused_note(path)


def _content(path: Path) -> bytes:
    try:
        return first_bytes(path, MOST_BYTES) if path.is_file() else b""
    except InputError:
        return b""


def refuse_lone_backup(folder: Path, family: str) -> None:
    """Raise `InputError` if a folder has its CIB, corosync.conf or SBD settings only as a backup.

    The backup may be outdated, but skipping it would leave a part of the cluster unchecked.
    """
    if family not in {"pacemaker", "corosync"} or not any(map(is_backup, texts_in(folder))):
        return
    forms = forms_of(texts_in(folder))
    for alike in (CIB_FORMS, ("corosync",), ("sbd",)):
        paths = [path for path in forms if forms[path] in alike]
        if paths and all(map(is_backup, paths)):
            reason = "this backup has no current file beside it; restore its name or remove it"
            raise InputError(reason, Place.of(paths[0]))


def with_empty_files(loaded: Loaded[Any], *paths: Path) -> Loaded[Any]:
    """Add a warning for each empty file in the folders in which a cluster was found."""
    family, notes = loaded.family.name, [*loaded.notes]
    # The Proxmox VE reader looks for itself, because it must stay out of the folder priv.
    if family not in RECOGNISERS or family == "proxmox":
        return loaded
    for path in paths:
        found = empty_files(path, with_hosts=True) if path.is_dir() else empty_files(path.parent)
        notes += [note for note in found if note not in notes]
    return replace(loaded, notes=tuple(notes))


def other_clusters(folder: Path, checked: str) -> Iterator[Note]:
    """A warning if the folder also contains a cluster that the family `checked` does not read."""
    if checked not in RECOGNISERS:
        return
    others = [
        name
        for name, recogniser in families().recognisers(RECOGNISERS)
        if name not in {checked, BUILT_ON.get(checked)} and recogniser.recognises(folder, b"")
    ]
    # The default family is slow to import, so it is asked only about files that may be its own.
    files = [
        path
        for path in sorted(folder.glob("*"))
        if path.suffix in {".json", ".csv"} or is_cluster_file(path)
    ]
    if files and any(default_family().find(folder, files)):
        others.append(families().default_name)
    if others:
        text = (
            f"only the {checked} cluster was checked, but this folder also has files for "
            f"{enumerated(others)}; put each cluster in its own folder"
        )
        yield Note(NoteKind.WARNING, Place.of(folder), text, id="other-cluster")
