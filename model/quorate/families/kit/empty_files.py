"""Finds the files that failed commands leave in an export: empty, or with only an error message.

Readers recognise most files by their content, so they would skip these without a word.
"""

import os
import re
from collections.abc import Iterator
from pathlib import Path

from quorate.checker.notes import Note, NoteKind
from quorate.errors import Place
from quorate.files.folder import peek
from quorate.text import written

_NEVER_EMPTY = re.compile(
    r"(?:.*[-_])?(?:status|health|members|member-list|nodes|cib|crm_mon|quorumtool)\.(?:txt|json|xml)"
    r"|(?!.*alarm)(?:ceph|crm|etcd|etcdctl|ha-manager|patronictl|pcs|pvecm|sbd|status)"
    r"(?:[-_].*)?\.txt"
    r"|.+\.(?:cib|crm|pcs)|(?:corosync|etcd|sentinel)\.conf"
    r"|(?:etcd(?:\.conf)?|patroni|show-config|kubernetes)\.ya?ml"
)
_ERRORS = re.compile(
    r"(?i)(?!(?s:.*)(?:crm_mon|cluster is not|the CIB|connect to \w+ at ))"
    r"(?:\S*@.*[#$] .*\s*+)?(?:(?:[\w./\[\] -]{1,40}: )*(?:error|cannot|can't|could not|unable"
    r"|connection refused|permission denied|command not found).*\s*+)++"
)
"""The errors that the Pacemaker and Sentinel readers interpret themselves are left out."""


def empty_files(folder: Path, *, with_hosts: bool = False) -> Iterator[Note]:
    """Warn about each empty status or configuration file, optionally in the hosts' folders too."""
    for path in sorted(folder.glob("[!.]*")):
        if is_failed_output(path):
            problem = "has only an error message"
            if _is_blank(path):
                problem = "is empty, so the command that wrote it may have failed"
            text = f"{written(path.name)} {problem}; save it again, or remove it"
            yield Note(NoteKind.WARNING, Place.of(path), text, id="empty-file")
        elif with_hosts and os.path.isdir(path):
            yield from empty_files(path)


def is_failed_output(path: Path) -> bool:
    """Whether `empty_files` warns about this file."""
    is_named = _NEVER_EMPTY.fullmatch(path.name)
    return bool(is_named and (_is_blank(path) or _ERRORS.fullmatch(peek(path).head.strip())))


def _is_blank(path: Path) -> bool:
    return os.path.isfile(path) and os.access(path, os.R_OK) and not peek(path).head.strip()
