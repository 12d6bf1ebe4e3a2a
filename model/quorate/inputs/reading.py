"""Has a family read the files of one cluster, together with their settings file."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.family import ConfigFile, Loaded, head_of
from quorate.checker.installed import default_family, families
from quorate.checker.notes import Note, NoteKind
from quorate.checker.settings_files import is_cluster_file, settings_of
from quorate.checker.specs.files import Settings
from quorate.errors import InputError, Place
from quorate.files.folder import require_input
from quorate.text import enumerated
lazy from quorate.families import BUILT_ON, RECOGNISERS
lazy from quorate.families.deployment.sources import OtherFamilyError, sources
lazy from quorate.families.kit.empty_files import empty_files
lazy from quorate.families.kit.family import ClusterFamily
lazy from quorate.families.kit.recognition import recogniser_of


def read_named(
    files: ConfigFile, family: str = "", settings: Settings | None = None
) -> Loaded[Any]:
    """Read a spec, or a cluster of the first family that recognises it. Raises `InputError`."""
    path = require_input(files.path)
    if CLAIM_FILES.recognises(path, b""):
        return CLAIM_FILES.read(path, files.supplement, settings)
    if settings:
        reason = "sizes and constants apply only to specs; omit them for this file"
        raise InputError(reason, Place.of(path))
    if family:
        return _read(family, files)
    names = (n for n in families() if families().recogniser(n).recognises(path, head_of(path)))
    family = next(names, families().default_name)
    read = _read_whole_folder if path.is_dir() else _read
    try:
        return read(family, files)
    except OtherFamilyError as refusal:
        return read(refusal.family, files)
    except InputError:
        for source in sources():
            if error := source.why_unusable(path, is_recognised=family != families().default_name):
                raise error from None
        raise


def read_found(family: str, files: ConfigFile) -> Loaded[Any]:
    """Read a cluster that a family has found in a folder, which may have its failed outputs too."""
    _refuse_lone_backup(family, files.path.parent)
    return _with_empty_files(_read(family, files), files)


def _read(name: str, files: ConfigFile) -> Loaded[Any]:
    family = families()[name]
    # A cluster file has its own settings, and some plugins take none.
    is_export = name == families().default_name and files.path.suffix != ".toml"
    takes_settings = is_export or isinstance(family, ClusterFamily)
    supplement = files.supplement or (settings_of(*files.paths) if takes_settings else None)
    if files.others:
        return family.read_together(files.paths, supplement)
    return family.read(files.path, supplement)


def _read_whole_folder(family: str, files: ConfigFile) -> Loaded[Any]:
    _refuse_lone_backup(family, files.path)
    loaded = _with_empty_files(_read(family, files), files)
    return replace(loaded, notes=(*loaded.notes, *_other_clusters(files.path, family)))


def _refuse_lone_backup(family: str, folder: Path) -> None:
    """The backup may also be of a cluster manager that builds on the family."""
    for name in (name for name in RECOGNISERS if family in {name, BUILT_ON.get(name)}):
        recogniser_of(name).refuse_lone_backup(folder)


def _with_empty_files(loaded: Loaded[Any], files: ConfigFile) -> Loaded[Any]:
    """Add a warning for each empty file in the folders in which a cluster was found."""
    family, notes = loaded.family.name, [*loaded.notes]
    # The Proxmox VE reader looks for itself, because it must stay out of the folder priv.
    if family not in RECOGNISERS or family == "proxmox":
        return loaded
    for path in files.paths:
        found = empty_files(path, with_hosts=True) if path.is_dir() else empty_files(path.parent)
        notes += [note for note in found if note not in notes]
    return replace(loaded, notes=tuple(notes))


def _other_clusters(folder: Path, checked: str) -> Iterator[Note]:
    """A warning if the folder also contains a cluster that the family `checked` does not read."""
    if checked not in RECOGNISERS:
        return
    rivals = (name for name in RECOGNISERS if name not in {checked, BUILT_ON.get(checked)})
    others = [name for name in rivals if recogniser_of(name).recognises(folder, b"")]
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
