"""Gives each argument one spelling, and finds the quorate.toml that governs it."""

import os
from collections.abc import Sequence
from os import PathLike
from pathlib import Path

from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.settings_files import is_cluster_file, settings_near

type AnyPath = str | PathLike[str]

PROJECT_FILE = "quorate.toml"


def optional_path(path: AnyPath | None) -> Path | None:
    return None if path is None else Path(path)


def normalised(argument: AnyPath) -> Path:
    """Return a path without detours. A link stays, unless it would hide its target's settings."""
    path = Path(argument)
    if not os.path.exists(path):
        return path
    short, real = Path(os.path.normpath(path)), path.resolve()
    if not (os.path.exists(short) and os.path.samefile(short, path)):
        return real  # After a link, .. leads to the parent of its target.
    if real == Path(os.path.abspath(short)) or project_file_for(short):
        return short
    is_link_to_file = short.is_symlink() and real.is_file()
    has_settings = is_link_to_file and settings_near(real.parent)
    hides_settings = has_settings and not settings_near(short.parent)
    return real if hides_settings or project_file_for(real) else short


def project_file_for(path: Path) -> Path | None:
    """Return the nearest quorate.toml in or above a path, within the same Git repository."""
    if not os.path.exists(path) or CLAIM_FILES.recognises(path, b""):
        return None
    start = path if path.is_dir() else path.parent
    absolute = Path(os.path.abspath(start))
    for level, folder in enumerate((absolute, *absolute.parents)):
        file = Path(os.path.normpath(Path(start, *[".."] * level, PROJECT_FILE)))
        # Earlier releases let a cluster file have this name.
        if os.path.lexists(file) and not is_cluster_file(file):
            return file
        if os.path.exists(folder / ".git"):
            break
    return None


def common_folder(paths: Sequence[Path]) -> Path:
    """Return the innermost folder that has all paths, or the only path if that is a folder."""
    common = Path(os.path.commonpath([*map(os.path.abspath, paths)]))
    common = common if common.is_dir() else common.parent
    return common if paths[0].is_absolute() else Path(os.path.relpath(common))


def is_in(path: Path, folder: Path) -> bool:
    return Path(os.path.abspath(path)).is_relative_to(os.path.abspath(folder))
