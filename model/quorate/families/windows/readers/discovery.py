"""Finds the files of a folder that describe clusters.

If a file looks like one and cannot be read, it is included, so that the reader can say why. All
other files are only counted.
"""

import enum
import os
import re
import tomllib
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import assert_never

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


class _Sign(enum.Enum):
    """What the content of a file looks like."""

    CLUSTER = "a cluster"
    PART = "a part of an export"
    PERHAPS_PART = "objects with properties that other programs have too"
    NOTHING = "nothing that is known"


def configs_in(folder: Path, paths: Sequence[Path]) -> Iterator[ConfigFile]:
    """The clusters that the files of one folder describe."""
    clusters, parts, has_parts = list[Path](), set[Kind](), False
    for path in paths:
        sign, kinds = _sign(path)
        match sign:
            case _Sign.CLUSTER:
                clusters.append(path)
            case _Sign.PART | _Sign.PERHAPS_PART:
                parts |= kinds
                has_parts |= sign is _Sign.PART
            case _Sign.NOTHING:
                pass
            case _:
                assert_never(sign)
    exports = [path for path in clusters if path.suffix.lower() != ".toml"]
    # Beside an export, a text with commands is more likely to be somebody's notes.
    scripts = [path for path in paths if path.suffix.lower() == ".ps1" or not (exports or parts)]
    others = [p for p in paths if _is_zipped_export(p) or (p in scripts and _builds(p))]
    if (has_parts and len(exports) == 1) or (not exports and are_a_cluster(parts)):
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


def _sign(path: Path) -> tuple[_Sign, frozenset[Kind]]:
    suffix, nothing = path.suffix.lower(), frozenset[Kind]()
    is_readme = path.name.upper().startswith("README")
    if suffix not in _SUFFIXES or is_readme or is_settings_file(path) or path.is_fifo():
        return _Sign.NOTHING, nothing
    file = peek(path)
    file_format = format_of(path.name, file.head)
    has_words = bool(re.search(CLUSTER_WORDS, file.head))
    if suffix != ".toml" and file_format not in EXPORT_FORMATS:
        return _Sign.NOTHING, nothing
    try:
        text = current_folder().file(path).text(EXPORT)
    except InputError:
        # Its reader will say why it cannot be read.
        return (_Sign.CLUSTER if suffix == ".toml" or has_words else _Sign.NOTHING), nothing
    if suffix == ".toml":
        return (_Sign.CLUSTER if _has_cluster_keys(text) else _Sign.NOTHING), nothing
    kinds = kinds_in(text, shown(path))
    if not kinds:
        return _Sign.NOTHING, kinds
    if are_a_cluster(kinds):
        return _Sign.CLUSTER, kinds
    return (
        _Sign.PART if has_words or file_format is not Format.JSON else _Sign.PERHAPS_PART
    ), kinds


def _has_cluster_keys(text: str) -> bool:
    """Whether a file has nodes or a quorum, so that a mistake in either key cannot hide it."""
    try:
        return not {"nodes", "quorum"}.isdisjoint(tomllib.loads(text))
    except ValueError, RecursionError:
        return _NODES.search(text) is not None
