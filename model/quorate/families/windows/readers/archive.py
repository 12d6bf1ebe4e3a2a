"""Reads a ZIP file, such as a Get-SddcDiagnosticInfo capture, as a folder without unpacking it."""

import zlib
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from itertools import takewhile
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZIP_STORED, BadZipFile, ZipFile, ZipInfo

from quorate.errors import InputError
from quorate.families.windows.readers.folder import (
    ExportFolder,
    Skipped,
    export_in,
    refuse_many_files,
    skipped_folder,
)
from quorate.families.windows.readers.sql_server.script import SQL_LIMIT, is_setup_script
from quorate.files.source import MOST_EXPORTED_BYTES, SourceFile, shown
from quorate.text import escaped

MOST_MEMBERS = 100_000
MOST_UNPACKED_BYTES = 4 * MOST_EXPORTED_BYTES
"""This covers the export itself, and the beginnings of the files that are skipped."""

_ENCRYPTED = 1
_UNPACK = "unpack it and pass the folder"


def read_archive(path: Path) -> ExportFolder:
    """Return the export files in a ZIP file. Raises only `InputError`."""
    try:
        with ZipFile(path) as opened:
            entries = [*_Archive(opened, path).entries()]
            scripts = {entry: text for entry in entries if (text := _group_script(entry))}
            folder = export_in([entry for entry in entries if entry not in scripts])
            return replace(folder, group_scripts=[*scripts.values()])
    except InputError:
        raise
    except (BadZipFile, zlib.error, EOFError, OSError, ValueError, NotImplementedError) as error:
        reason = "this ZIP file is damaged or incomplete; copy it again, or collect a new one"
        raise InputError(reason, shown(path)) from error


def _group_script(entry: SourceFile | Skipped) -> tuple[str, str] | None:
    """Return the name and the text of a T-SQL script about availability groups."""
    if isinstance(entry, Skipped) or entry.path.suffix.lower() != ".sql":
        return None
    is_script = is_setup_script(entry.source, entry.skimmed)
    return (entry.source, entry.text(SQL_LIMIT)) if is_script else None


class _Archive:
    def __init__(self, opened: ZipFile, path: Path) -> None:
        self._opened, self._path, self._unpacked = opened, path, 0

    def entries(self) -> Iterator[SourceFile | Skipped]:
        """Yield the top-level files and folders, below any folders that enclose everything."""
        if len(self._opened.infolist()) > MOST_MEMBERS:
            raise self._refused(f"has more than {MOST_MEMBERS:,} entries")
        members = [(parts, info) for info in self._opened.infolist() if (parts := _parts(info))]
        folders = [parts[:-1] for parts, _ in members]
        levels = map(set, zip(*folders, strict=False))
        depth = len([*takewhile(lambda names: len(names) == 1, levels)])
        by_entry = defaultdict[tuple[Path, bool], list[SourceFile]](list)
        for parts, info in sorted(members, key=lambda member: (member[0][:-1], member[0][-1])):
            self._refuse_unusable(info)
            read = partial(self._first_bytes, info)
            file = SourceFile(self._path.joinpath(*parts), info.file_size, read)
            by_entry[self._path.joinpath(*parts[: depth + 1]), len(parts) > depth + 1].append(file)
        refuse_many_files(len(by_entry), shown(self._path))
        for (path, is_folder), files in sorted(by_entry.items()):
            yield from [skipped_folder(path, files)] if is_folder else files

    def _refuse_unusable(self, info: ZipInfo) -> None:
        if info.flag_bits & _ENCRYPTED:
            raise self._refused("is encrypted")
        # With other methods, zipfile does not limit how much one read decompresses.
        if info.compress_type not in {ZIP_STORED, ZIP_DEFLATED}:
            raise self._refused("uses a compression method other than Deflate")

    def _first_bytes(self, info: ZipInfo, count: int) -> bytes:
        self._unpacked += min(count, info.file_size)
        if self._unpacked > MOST_UNPACKED_BYTES:
            raise self._refused(f"has more than {MOST_UNPACKED_BYTES >> 20} MiB to read")
        with self._opened.open(info) as member:
            return member.read(count)

    def _refused(self, why: str) -> InputError:
        return InputError(f"this ZIP file {why}; {_UNPACK}", shown(self._path))


def _parts(info: ZipInfo) -> list[str]:
    """Split a file's path. Folders and the metadata that macOS adds give an empty list."""
    # Older versions of .NET separate folders with backslashes.
    parts = info.filename.replace("\\", "/").split("/")
    if not parts[-1] or parts[0] == "__MACOSX":
        return []
    return [escaped(part) for part in parts if part not in {"", "."}]
