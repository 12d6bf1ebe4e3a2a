"""Says what a passing report about a cluster does not cover."""

import os
from itertools import chain, islice
from pathlib import Path
from typing import Any

from quorate.checker.candidates import TOOLS, is_unrelated_name
from quorate.checker.family import Loaded

OUT_OF_SCOPE = "Out of scope: capacity, name resolution, cabling, probes and client routing."

_MOST_LISTED = 1000
_SETTINGS = {".cfg", ".conf", ".ini", ".res", ".yml", ".yaml"}
_OWN_OR_PROSE = {".toml", ".md", ".dot", ".sarif", ".smt2", ".vmt"}


def unread_files(loaded: Loaded[Any]) -> list[str]:
    """Return the unread files in a cluster's folder, or other programs' files beside its own."""
    source = Path(loaded.source)
    if not os.path.exists(source):
        return []
    folder = source if source.is_dir() else source.parent
    own = {*map(os.path.abspath, (loaded.source, *loaded.others))}
    read = {*map(os.path.abspath, loaded.files_read)}

    def is_unread(path: Path) -> bool:
        if os.path.abspath(path) in own or not os.path.isfile(path):
            return False
        # A reader may open another program's file, only to find out what it is.
        if path.suffix == ".res" or (path.suffix in _SETTINGS and TOOLS.fullmatch(path.stem)):
            return True
        is_inert = is_unrelated_name(path.name) or path.suffix in _OWN_OR_PROSE
        return bool(read) and source == folder and not (is_inert or os.path.abspath(path) in read)

    nearby = islice(chain(folder.glob("[!.]*"), folder.glob("[!.]*/[!.]*")), _MOST_LISTED)
    return sorted(path.relative_to(folder).as_posix() for path in nearby if is_unread(path))
