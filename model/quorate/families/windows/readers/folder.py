"""Sorts the files of a folder into those that are read as one export and those that are not."""

import os
import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field
from itertools import islice
from pathlib import Path, PurePath

from quorate.checker.notes import Note
from quorate.errors import InputError
from quorate.families.kit.unread_text import is_own_text
from quorate.families.windows.readers.detect import (
    CLUSTER_WORDS,
    EXPORT_FORMATS,
    Format,
    format_of,
)
from quorate.families.windows.readers.remarks import encoding_notes, few_of, quoted
from quorate.files.folder import peek
from quorate.files.source import EXPORT, LOOKED_AT, SourceFile, shown

MOST_FILES = 10_000
"""A collector may write a file for each resource."""

EXPORT_SUFFIXES = frozenset({".json", ".csv", ".tsv", ".xml", ".clixml", ".txt", ".log", ".out"})
"""A file with such a suffix is meant to be read, so the export is refused if it cannot be."""

SETTING_WORDS = re.compile(
    r"weight|\bvot(?:e|ing)|_vot|quorum|witness|owner|affinity", re.IGNORECASE
)
_BACKUP = re.compile(r"\A(?:\.|~\$|README)|(?:~|\.bak|\.old|\.orig)\Z", re.IGNORECASE)
_LOOKED_BELOW = 100
_OF_CAPTURES = {"getcluster.xml", "getclusternode.xml"}
_NEEDED_IN_CAPTURES = re.compile(r"(?i)Get(?:Cluster|VirtualDisk|StorageTier|StoragePool)")
"""Get-SddcDiagnosticInfo also collects logs and listings that can be far over the size limit."""


@dataclass(frozen=True)
class Skipped:
    """A file that is not read. `what` says what it is. `may_have_settings` is false only if nothing
    suggests that it says how the cluster is configured."""

    source: str
    what: str
    may_have_settings: bool

    @property
    def name(self) -> str:
        return PurePath(self.source).name

    def __str__(self) -> str:
        return f"{quoted(self.name)} ({self.what})"


def skipped_text(source: str, what: str, text: str) -> Skipped:
    """A text that is not read. Its name and its words tell whether it may have settings."""
    name = PurePath(source).name
    return Skipped(source, what, bool(SETTING_WORDS.search(name) or SETTING_WORDS.search(text)))


@dataclass
class ExportFolder:
    """The contents of an export folder. `files` has the name and text of each of the `paths`."""

    files: list[tuple[str, str]] = field(default_factory=list)
    paths: list[Path] = field(default_factory=list)
    skipped: list[Skipped] = field(default_factory=list)
    group_scripts: list[tuple[str, str]] = field(default_factory=list)
    notes: list[Note] = field(default_factory=list)


def entries_of(path: Path) -> list[Path]:
    """Return a folder's entries, sorted by name. Raises `InputError` if there are too many."""
    try:
        entries = sorted(islice(path.iterdir(), MOST_FILES + 1))
    except OSError as error:
        raise InputError("this folder cannot be read", shown(path)) from error
    refuse_many_files(len(entries), shown(path))
    return entries


def read_folder(
    path: Path, supplement: Path | None = None, others: Collection[Path] = ()
) -> ExportFolder:
    """Everything in the folder but the `supplement` and the `others`, which have their own readers.
    Raises `InputError` if no file is part of an export, or if one that is cannot be read."""
    excluded = supplement and os.path.realpath(supplement)
    entries = (entry for entry in entries_of(path) if entry not in others)
    folder = export_in([_entry(e) for e in entries if os.path.realpath(e) != excluded])
    if not folder.files:
        only = f", only {few_of([*map(str, folder.skipped)])}" if folder.skipped else ""
        raise InputError(
            f"this folder contains no export files{only}; pass a cluster file, or run the script "
            "that quorate export-script prints",
            shown(path),
        )
    return folder


def refuse_many_files(count: int, source: str) -> None:
    if count > MOST_FILES:
        raise InputError(
            f"this folder has more than {MOST_FILES:,} files; pass a folder that holds a single "
            "export",
            source,
        )


def _entry(path: Path) -> SourceFile | Skipped:
    if os.path.isdir(path):
        below = (Path(place, name) for place, _, names in os.walk(path) for name in sorted(names))
        return skipped_folder(path, map(peek, filter(os.path.isfile, below)))
    if not os.path.isfile(path):
        return Skipped(shown(path), "not a regular file", path.suffix.lower() in EXPORT_SUFFIXES)
    return peek(path)


def export_in(entries: Sequence[SourceFile | Skipped]) -> ExportFolder:
    """Read those entries of a folder or an archive that are part of an export."""
    folder, rest = ExportFolder(), EXPORT.size
    is_capture = {e.path.name.lower() for e in entries if isinstance(e, SourceFile)} >= _OF_CAPTURES
    for entry in entries:
        if isinstance(entry, Skipped):
            folder.skipped.append(entry)
        elif skipped := _skipped(entry, is_in_capture=is_capture):
            folder.skipped.append(skipped)
        else:
            if (rest := rest - entry.size) < 0:
                reason = f"this export is longer than {EXPORT.size >> 20} MiB; {EXPORT.remedy}"
                raise InputError(reason, entry.source)
            folder.paths.append(entry.path)
            folder.files.append((entry.source, entry.text(EXPORT)))
            folder.notes += encoding_notes(entry)
    return folder


def _skipped(file: SourceFile, *, is_in_capture: bool) -> Skipped | None:
    """Why a file is skipped, or None if it is read."""
    path, source, text = file.path, file.source, file.head
    file_format = format_of(source, text)
    if not text.strip():
        file.text(EXPORT)  # The head of an unreadable file is empty too.
        return Skipped(source, "empty", may_have_settings=False)
    if is_own_text(path, text) and path.suffix.lower() == ".ps1":
        return Skipped(source, "the export script", may_have_settings=False)
    if file_format is Format.NATIVE:
        what = (
            "a settings file is read only with --with"
            if path.suffix == ".toml"
            else "not an export"
        )
        return skipped_text(source, what, "" if path.suffix == ".toml" else text)
    if file_format not in EXPORT_FORMATS:
        return Skipped(source, file_format.value, file_format is not Format.SCRIPT)
    if "\0" in text and path.suffix.lower() not in EXPORT_SUFFIXES:
        return skipped_text(source, "a binary file", "")
    if is_backup(path):
        has_output = re.search(CLUSTER_WORDS, text) is not None
        return Skipped(source, "a hidden file, a backup or a README", has_output)
    is_large = is_in_capture and file.size >= LOOKED_AT and not _NEEDED_IN_CAPTURES.match(path.name)
    is_bulk = is_large and (path.suffix.lower() == ".log" or not re.search(CLUSTER_WORDS, text))
    return Skipped(source, "a large diagnostic file", may_have_settings=True) if is_bulk else None


def is_backup(path: Path) -> bool:
    """Whether a file is hidden, a backup or a README."""
    return _BACKUP.search(path.name) is not None


def skipped_folder(path: Path, files: Iterable[SourceFile]) -> Skipped:
    """Describe a subfolder, which may have settings if its first files look like cmdlet output."""
    has_export = any(
        re.search(CLUSTER_WORDS, file.head) or (file.size and not file.head)
        for file in islice(files, _LOOKED_BELOW)
        if file.path.suffix.lower() in EXPORT_SUFFIXES
    )
    return Skipped(shown(path), "a folder", has_export)
