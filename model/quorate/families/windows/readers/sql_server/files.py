"""Finds the scripts and query results about availability groups among a cluster's files."""

import os
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from quorate.checker.notes import Note, NoteKind
from quorate.errors import InputError, Place
from quorate.families.windows.readers.detect import CLUSTER_WORDS, REPLICA_QUERY
from quorate.families.windows.readers.exports.kinds import Kind
from quorate.families.windows.readers.exports.reading import content_of
from quorate.families.windows.readers.folder import EXPORT_SUFFIXES, is_backup
from quorate.families.windows.readers.imported import Imported
from quorate.families.windows.readers.sql_server.query import query_rows
from quorate.families.windows.readers.sql_server.roles import lists_replicas
from quorate.families.windows.readers.sql_server.script import (
    SQL_LIMIT,
    is_group_script,
    is_setup_script,
)
from quorate.families.windows.readers.supplement import Supplement
from quorate.families.windows.readers.unmodelled import NO_CLUSTER
from quorate.files.folder import peek, read_text
from quorate.files.source import SourceFile, shown
from quorate.text import written


def is_about_groups(file: SourceFile) -> bool:
    """Whether a file is such a script or result, and has no output of the cluster's cmdlets."""
    source, text = file.source, file.skimmed
    if is_group_script(source, text):
        return True
    if not re.search(REPLICA_QUERY, text):
        return False
    if file.size > SQL_LIMIT.size:
        return not re.search(CLUSTER_WORDS, text)  # Such a result is refused without being parsed.
    try:
        records = content_of(text, source).records
    except InputError:
        return False
    return bool(query_rows(records)) and all(record.kind is Kind.HEALTH for record in records)


def group_files(paths: Iterable[Path]) -> list[Path]:
    """The files about groups, and if there are any, the scripts that only set up servers."""
    candidates = (p for p in paths if p.suffix.lower() in {".sql", ".rpt", *EXPORT_SUFFIXES})
    files = [path for path in sorted(candidates) if os.path.isfile(path) and not is_backup(path)]
    of_groups = [path for path in files if is_about_groups(peek(path))]
    others = (path for path in files if path not in of_groups and path.suffix.lower() == ".sql")
    setups = (path for path in others if is_setup_script(path.name, peek(path).skimmed))
    return of_groups and [*of_groups, *setups]


def unused_files(
    path: Path, named: Sequence[Path], imported: Imported, supplement: Supplement | None
) -> Iterator[Note]:
    """Warn about SQL Server's files that were `named` or are beside the `path`, but not read."""
    has_groups = any(group.has_replicas for group in imported.cluster.groups)
    has_cluster = all(setting.setting != NO_CLUSTER for setting in imported.unmodelled)
    if named and lists_replicas(supplement):
        unused = named
        why = "because the settings file lists the replicas; remove that list, or omit the file"
    elif has_cluster and os.path.isfile(path) and not (named or has_groups):
        unused = group_files(path.parent.glob("*.[sS][qQ][lL]"))
        why = "unless you name that file too, or its folder"
    else:
        return
    for file in unused:
        text = f"the availability groups in {written(file.name)} are ignored {why}"
        note = Note(NoteKind.WARNING, Place.of(file), text, id="unused-group-script")
        yield replace(note, id="overridden-group-script") if named else note


def texts_of(paths: Sequence[Path]) -> list[tuple[str, str]]:
    """Return the name and the text of each file, which then counts as read."""
    return [(shown(path), read_text(path, SQL_LIMIT)) for path in paths]
