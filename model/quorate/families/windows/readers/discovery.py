"""Finds the files of a folder that describe clusters.

If a file looks like one and cannot be read, it is included, so that the reader can say why. All
other files are only counted.
"""

import os
import re
import tomllib
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from quorate.checker.candidates import is_document
from quorate.checker.family import ConfigFile
from quorate.checker.settings_files import is_settings_file
from quorate.errors import InputError
from quorate.families.windows.readers.archive import read_archive
from quorate.families.windows.readers.detect import (
    CLUSTER_WORDS,
    EXPORT_FORMATS,
    Format,
    format_of,
    is_zip_file,
)
from quorate.families.windows.readers.exports.kinds import Kind
from quorate.families.windows.readers.exports.reading import are_a_cluster, kinds_in
from quorate.families.windows.readers.folder import EXPORT_SUFFIXES
from quorate.families.windows.readers.scripts.reading import is_build_script
from quorate.families.windows.readers.sql_server.files import group_files
from quorate.files.folder import current_folder, peek
from quorate.files.source import EXPORT, shown

_NODES = re.compile(r"^\s*(nodes\s*=|\[\[\s*nodes\s*\]\]|\[quorum\]|quorum\.mode)", re.MULTILINE)
_SUFFIXES = frozenset({".toml", ".conf", ".md", "", *EXPORT_SUFFIXES})


def configs_in(folder: Path, paths: Sequence[Path]) -> Iterator[ConfigFile]:
    """The clusters that the files of one folder describe."""
    kinds = {path: _kinds_in(path) for path in paths if _may_be_read(path)}
    clusters = [path for path in kinds if _is_cluster(path, kinds[path])]
    listings = [path for path in kinds if kinds[path] and not are_a_cluster(kinds[path])]
    parts = {*kinds[path] for path in listings}
    exports = [path for path in clusters if path.suffix.lower() != ".toml"]
    # Beside an export, a text with commands is more likely to be somebody's notes.
    scripts = [path for path in paths if path.suffix.lower() == ".ps1" or not (exports or parts)]
    others = [p for p in paths if _is_zipped_export(p) or (p in scripts and _builds(p))]
    has_parts = len(exports) == 1 and any(map(_is_certainly_of_windows, listings))
    if has_parts or (not exports and are_a_cluster(parts)):
        clusters = [folder, *(path for path in clusters if path not in exports)]
    found = [*others, *clusters]
    is_single = len(found) == 1 and found[0] != folder and found[0].suffix.lower() != ".toml"
    of_groups = (*group_files(paths),) if is_single else ()
    yield from (ConfigFile(path, others=of_groups) for path in found)


def described_together(paths: Sequence[Path]) -> Iterator[Sequence[Path]]:
    """Yield SQL Server's files after the only export or build script among the paths, if any."""
    of_groups = group_files(paths)
    others = [path for path in paths if path not in of_groups]
    if of_groups and len(others) <= 1 and all(path.suffix.lower() != ".toml" for path in others):
        yield [*others, *of_groups]


def _builds(path: Path) -> bool:
    if path.suffix.lower() == ".ps1" and path.is_file() and not os.access(path, os.R_OK):
        return True
    return not is_document(path) and is_build_script(shown(path), peek(path).skimmed)


def _is_zipped_export(path: Path) -> bool:
    if not is_zip_file(path):
        return False
    try:
        files = read_archive(path).files
    except InputError:
        # The reader will say what is wrong with a file that is named like a capture.
        return path.name.lower().startswith("healthtest")
    return are_a_cluster({kind for source, text in files for kind in kinds_in(text, source)})


def _may_be_read(path: Path) -> bool:
    suffix, is_readme = path.suffix.lower(), path.name.upper().startswith("README")
    if suffix not in _SUFFIXES or is_readme or is_settings_file(path) or path.is_fifo():
        return False
    return suffix == ".toml" or format_of(path.name, peek(path).head) in EXPORT_FORMATS


def _kinds_in(path: Path) -> frozenset[Kind]:
    with suppress(InputError):
        if path.suffix.lower() != ".toml":
            return kinds_in(peek(path).text(EXPORT), shown(path))
    return frozenset()


def _is_cluster(path: Path, kinds: frozenset[Kind]) -> bool:
    is_toml = path.suffix.lower() == ".toml"
    try:
        text = current_folder().file(path).text(EXPORT)
    except InputError:
        # Its reader will say why it cannot be read.
        return is_toml or bool(re.search(CLUSTER_WORDS, peek(path).head))
    return _has_cluster_keys(text) if is_toml else are_a_cluster(kinds)


def _is_certainly_of_windows(listing: Path) -> bool:
    """The JSON of other programs has objects with the same properties."""
    head = peek(listing).head
    return bool(re.search(CLUSTER_WORDS, head)) or format_of(listing.name, head) is not Format.JSON


def _has_cluster_keys(text: str) -> bool:
    """Whether a file has nodes or a quorum, so that a mistake in either key cannot hide it."""
    try:
        return not {"nodes", "quorum"}.isdisjoint(tomllib.loads(text))
    except ValueError, RecursionError:
        return _NODES.search(text) is not None
