"""Lists the entries of a folder that may be the user's own files."""

import os
from pathlib import Path

from quorate.errors import EvidenceError
from quorate.evidence.certificates import contents
from quorate.evidence.certificates.texts import file_text

_DEPENDENCIES = {"node_modules", "site-packages", "__pycache__"}


def own_names(folder: Path, *, is_top: bool) -> dict[str, os.DirEntry[str]]:
    """List a folder without hidden files, dependencies, keys and certificates. Raises `OSError`."""
    with os.scandir(folder) as listing:
        entries = {entry.name: entry for entry in listing if entry.name[0] != "."}
    if not is_top and ("pyvenv.cfg" in entries or _holds_certificates(folder)):
        return {}
    has_vendor = "go.mod" in entries or "composer.json" in entries
    ignored = _DEPENDENCIES | ({"vendor"} if has_vendor else set())
    if "storage.cfg" in entries or "corosync.conf" in entries:
        ignored |= {"priv"}  # Proxmox VE keeps its keys there.
    return {name: entries[name] for name in sorted(entries) if name not in ignored}


def _holds_certificates(folder: Path) -> bool:
    """Whether quorate wrote all files in the folder. A certificate quotes a cluster's settings."""
    if not os.path.isfile(folder / contents.NAME):
        return False
    try:
        listed = contents.contents_of(file_text(folder / contents.NAME)).files
    except EvidenceError, OSError, UnicodeDecodeError:
        return False
    files = (path.relative_to(folder) for path in folder.rglob("[!.]*") if not path.is_dir())
    return {path.as_posix() for path in files} <= {contents.NAME, *listed}
