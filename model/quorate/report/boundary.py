"""Says what a passing report about a cluster does not cover."""

import os
from itertools import chain, islice
from pathlib import Path
from typing import Any

from quorate.checker.candidates import is_named_after_other_program, is_unrelated_name
from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.family import Loaded

OUT_OF_SCOPE = "Out of scope: capacity, name resolution, cabling, probes and client routing."

_MOST_LISTED = 1000
_OWN_OR_PROSE = {".toml", ".md", ".dot", ".sarif", ".smt2", ".vmt"}


def unread_files(loaded: Loaded[Any]) -> list[str]:
    """Return the unread files in a cluster's folder, or other programs' files beside its own."""
    source = Path(loaded.source)
    if loaded.family is CLAIM_FILES or not os.path.exists(source):
        return []
    own = {*map(os.path.abspath, (loaded.source, *loaded.others))}
    folder = Path(os.path.abspath(source if source.is_dir() else source.parent))
    if all(Path(path).is_relative_to(folder.parent) for path in own):
        folder = Path(os.path.commonpath([folder, *own]))  # Each node may have its own subfolder.
    read = {*map(os.path.abspath, loaded.files_read)}

    def is_unread(path: Path) -> bool:
        if str(path) in own or not os.path.isfile(path):
            return False
        # The Windows reader takes every text in its folder, even that of another program.
        if is_named_after_other_program(path):
            return True
        is_inert = is_unrelated_name(path.name) or path.suffix in _OWN_OR_PROSE
        return (source.is_dir() or path.suffix == ".res") and not (is_inert or str(path) in read)

    nearby = islice(chain(folder.glob("[!.]*"), folder.glob("[!.]*/[!.]*")), _MOST_LISTED)
    names = (path.relative_to(folder).as_posix() for path in nearby if is_unread(path))
    return sorted(names, key=lambda name: ("/" in name, name))
