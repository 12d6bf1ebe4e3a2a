"""Finds the statuses that were saved in or below the folder of a Linux cluster."""

import os
import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import cache
from pathlib import Path

from quorate.checker.candidates import is_candidate, is_unrelated_name
from quorate.checker.listing import own_names
from quorate.families.corosync.forms import (
    is_conf,
    is_status,
    shows_state,
    telling_text,
    texts_in,
)
from quorate.families.kit.health.recognition import may_be_output, resembles_status
from quorate.families.kit.recognition import recogniser_of

_MOST_LEVELS = 3
_DATABASES = ("patroni", "sentinel", "etcd")
_WORD = re.compile(r"[\w.:-]++")
_MEMBER = re.compile(
    r"(?m)^[ \t]*+(?:(?:name|ring\d_addr):"
    r"|(?:0x)?0*+[1-9a-f]\w*+[ \t]++\d++(?:[ \t]++[ANRVMW,]++)?)"
    r"[ \t]++([\w.:-]++)(?: \(local\))?[ \t\r]*+$"
)
"""A node's name or address in corosync.conf or in a quorum status."""


def _has_managed_cluster(folder: Path) -> bool:
    return any(recogniser_of(name).recognises(folder, b"") for name in ("pacemaker", "proxmox"))


def saved_statuses(
    folder: Path,
    is_known: Callable[[Path], bool] = shows_state,
    is_separate: Callable[[Path], bool] = _has_managed_cluster,
) -> list[Path]:
    """Return each status that the family knows, and each other file that resembles one.

    The reader then has to judge the file, or to say that it cannot. Subfolders are searched too,
    unless they list other nodes or the family says that they are separate.
    """

    @cache
    def words() -> set[str]:
        found = {word for path in texts_in(folder) for word in _WORD.findall(_text(path))}
        return found | {word.partition(".")[0] for word in found}

    @cache
    def is_foreign(subfolder: Path) -> bool:
        if subfolder == folder:
            return False
        members = {member for path in texts_in(subfolder) for member in _members(path)}
        return is_foreign(subfolder.parent) or is_separate(subfolder) or not members <= words()

    def is_saved_status(path: Path) -> bool:
        return path.name != "corosync.conf" and (is_known(path) or _is_unknown_status(path))

    statuses, level = [*filter(is_saved_status, texts_in(folder))], [folder]
    for _ in range(_MOST_LEVELS):
        level = [subfolder for path in level for subfolder in _subfolders(path, folder)]
        files = (file for subfolder in level for file in _possible_output(subfolder))
        # A configuration is no status: the search for clusters decides what it belongs to.
        statuses += (
            p for p in files if is_saved_status(p) and not (is_foreign(p.parent) or _has_conf(p))
        )
    return statuses


def _possible_output(subfolder: Path) -> Iterator[Path]:
    """Leave out an application's files, of which a repository may have tens of thousands."""
    with suppress(OSError):
        for name, entry in own_names(subfolder, is_top=False).items():
            is_bulk = is_unrelated_name(name) or name.endswith((".json", ".md", ".yml", ".yaml"))
            if not is_bulk or is_candidate(entry.path):
                path = subfolder / name
                yield from [path] if path.suffix != ".toml" and os.path.isfile(path) else ()


def _subfolders(folder: Path, top: Path) -> Iterator[Path]:
    """Proxmox VE keeps its keys in priv, and an sos report has thousands of unrelated statuses."""
    if not os.path.isdir(folder / "sos_commands"):
        with suppress(OSError):
            for name, entry in own_names(folder, is_top=folder == top).items():
                if name != "priv" and entry.is_dir(follow_symlinks=False):
                    yield folder / name


def _text(path: Path) -> str:
    is_read = may_be_output(path) or path.name == "corosync.conf"
    return telling_text(path) if is_read and not _leads_to_keys(path) else ""


def _leads_to_keys(path: Path) -> bool:
    return path.is_symlink() and "priv" in path.resolve().parts


def _has_conf(path: Path) -> bool:
    return is_conf(path, _text(path))


def _members(path: Path) -> list[str]:
    text = _text(path)
    return _MEMBER.findall(text) if is_conf(path, text) or is_status(text) else []


def _is_unknown_status(path: Path) -> bool:
    """A database's status is left to its own family, and a failed command has its own note."""
    if _leads_to_keys(path) or not resembles_status(path):
        return False
    return not any(recogniser_of(name).recognises(path.parent, b"") for name in _DATABASES)
