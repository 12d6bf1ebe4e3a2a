"""Reads clusters from files of several formats, with notes about what was unclear."""

import os
import pathlib
from collections.abc import Sequence
from dataclasses import replace

from quorate.checker.notes import Note as Note, NoteKind as NoteKind
from quorate.checker.settings_files import is_cluster_file
from quorate.errors import InputError
from quorate.families.windows.readers.detect import (
    EXPORT_FORMATS,
    Format,
    format_of,
    is_zip_file,
    not_read,
)
from quorate.families.windows.readers.document import document as document
from quorate.families.windows.readers.imported import Imported as Imported
from quorate.families.windows.readers.key import Touches as Touches, key_path as key_path
from quorate.families.windows.readers.native import (
    parse_native as parse_native,
    read_document as read_document,
)
from quorate.families.windows.readers.remarks import encoding_notes
from quorate.families.windows.readers.schema import json_schema as json_schema
from quorate.families.windows.readers.supplement import Supplement, read_supplement
from quorate.families.windows.readers.unmodelled import Unmodelled as Unmodelled
from quorate.families.windows.readers.writing import native_text as native_text
from quorate.files.folder import sharing_files, take
from quorate.files.source import EXPORT, MOST_BYTES, SourceFile, is_standard_input, shown
lazy from quorate.families.windows.readers.archive import read_archive
lazy from quorate.families.windows.readers.exports.reading import read_export
lazy from quorate.families.windows.readers.folder import EXPORT_SUFFIXES, entries_of, read_folder
lazy from quorate.families.windows.readers.scripts.reading import (
    is_build_script,
    is_exported,
    read_script,
    read_scripts,
)
lazy from quorate.families.windows.readers.sql_server.alone import read_alone
lazy from quorate.families.windows.readers.sql_server.files import (
    group_files,
    is_about_groups,
    texts_of,
    unused_files,
)
lazy from quorate.families.windows.readers.sql_server.roles import lists_replicas
lazy from quorate.families.windows.readers.unrecognised import (
    other_archive,
    other_file,
    other_folder,
)

_TAKES_NO_SETTINGS = (
    "a settings file (--with) can only be added to an export; put its settings into this cluster "
    "file instead"
)


@sharing_files()
def read_cluster(
    path: pathlib.Path, beside: pathlib.Path | None = None, of_groups: Sequence[pathlib.Path] = ()
) -> Imported:
    """The cluster in a file of any supported format, in an export's folder or ZIP file, or in
    the standard input if the path is `-`. `beside` is a supplement, which adds what an export does
    not contain. `of_groups` are SQL Server's scripts and query results about availability groups.
    Raises only `InputError`."""
    supplement = None if beside is None else read_supplement(beside)
    if not is_standard_input(path) and os.path.isdir(path):
        imported = _read_folder(path, beside, supplement, of_groups)
    elif is_zip_file(path):
        imported = _read_archive(path, supplement, of_groups)
    else:
        imported = _read_file(path, supplement, of_groups)
    if not imported.origin.is_cluster_file:
        unused = unused_files(path, of_groups, imported, supplement)
        imported = replace(imported, notes=(*imported.notes, *unused))
    others = imported.others or (*map(shown, of_groups),)
    return replace(imported, beside=shown(beside) if beside else None, others=others)


def _group_texts(
    paths: Sequence[pathlib.Path], supplement: Supplement | None
) -> list[tuple[str, str]]:
    return [] if lists_replicas(supplement) else texts_of(paths)


def _read_file(
    path: pathlib.Path, supplement: Supplement | None, of_groups: Sequence[pathlib.Path]
) -> Imported:
    file = take(path)
    # A long file of SQL Server is refused before any reader has parsed it.
    if file.size > MOST_BYTES and is_about_groups(file):
        texts_of([path])
    try:
        return _read_content(file, supplement, of_groups)
    except InputError as error:
        source, text = file.source, file.skimmed[:MOST_BYTES]
        if is_build_script(source, text):
            return read_script(file, supplement, of_groups=of_groups)
        if is_about_groups(file):
            return read_alone(texts_of([path, *of_groups]), source, supplement)
        suffix = path.suffix.lower()
        is_damaged = suffix == ".json" and text.strip() and isinstance(error.__cause__, ValueError)
        is_long = suffix in EXPORT_SUFFIXES and file.size > EXPORT.size
        is_unreadable = file.size and not text
        if suffix == ".toml" or is_damaged or is_long or is_unreadable:
            raise
        if error.place.source != source:
            raise
        raise other_file(path, text) or error from error.__cause__


def _read_content(
    file: SourceFile, supplement: Supplement | None, of_groups: Sequence[pathlib.Path]
) -> Imported:
    source, file_format = file.source, format_of(file.source, file.head)
    if file_format is Format.NATIVE:
        if supplement is not None:
            raise InputError(_TAKES_NO_SETTINGS, source)
        imported = parse_native(file.text(), source)
    elif file_format in EXPORT_FORMATS:
        files = [(source, file.text(EXPORT))]
        imported = read_export(files, source, supplement, (), _group_texts(of_groups, supplement))
    else:
        raise not_read(file_format, source)
    return replace(imported, notes=(*imported.notes, *encoding_notes(file)))


def _read_folder(
    path: pathlib.Path,
    beside: pathlib.Path | None,
    supplement: Supplement | None,
    named: Sequence[pathlib.Path],
) -> Imported:
    entries = entries_of(path)
    of_groups = group_files(entries)
    try:
        texts = _group_texts([*of_groups, *named], supplement)
        folder = read_folder(path, beside, of_groups if texts else ())
        imported = read_export(folder.files, shown(path), supplement, folder.skipped, texts)
    except InputError as error:
        if built := read_scripts(path, supplement, named):
            return built
        if of_groups and not any(map(is_exported, entries)):
            return read_alone(texts_of([*of_groups, *named]), shown(path), supplement)
        if supplement and (own := next(filter(is_cluster_file, entries), None)):
            raise InputError(_TAKES_NO_SETTINGS, shown(own)) from None
        raise other_folder(path) or error from error.__cause__
    # Beside a build script, the same files would count as unread.
    for file in folder.paths:
        take(file)
    return replace(imported, notes=(*imported.notes, *folder.notes))


def _read_archive(
    path: pathlib.Path, supplement: Supplement | None, of_groups: Sequence[pathlib.Path]
) -> Imported:
    folder = read_archive(path)
    texts = [*folder.group_scripts, *_group_texts(of_groups, supplement)]
    try:
        imported = read_export(folder.files, shown(path), supplement, folder.skipped, texts)
    except InputError as error:
        raise other_archive(path, folder.files) or error from error.__cause__
    return replace(imported, notes=(*imported.notes, *folder.notes))


def read_clusters(folder: pathlib.Path) -> tuple[Imported, ...]:
    """The clusters in the files of a folder, sorted by file name. Raises only `InputError`."""
    return tuple(read_cluster(path) for path in sorted(folder.glob("*.toml")))
