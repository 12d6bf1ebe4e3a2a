"""Says which settings file belongs to a cluster's file or folder."""

import os
import re
from pathlib import Path

from quorate.errors import InputError, Place
from quorate.files.folder import peek
from quorate.text import enumerated, written

SUFFIXES = (".with.toml", ".more.toml")
"""Earlier releases used the second suffix for Windows."""
_OTHER_SUFFIXES = {"", ".txt", ".tml", ".with", ".settings", ".ini", ".cfg", ".conf"}
_QUORUM = re.compile(r"""(?m)^\s*\[?\s*quorum\b|^[\w.]*mode *= *["'](?:node|disk)-""")
_SETTINGS = re.compile(
    r"(?m)^[ \t\[]*+(?:survives|objectives|measured|sites?|risks|failure_domains)[ \t]*+[\].=]"
)
_REQUIREMENTS = re.compile(r"(?m)^[ \t]*+(?:\[(?:survives|objectives)\]|survives[ .=]++[\w{])")


def is_settings_file(path: Path) -> bool:
    return path.name.lower().endswith(SUFFIXES)


def named_after(path: Path) -> list[Path]:
    """Return the settings files that have the name of a file or folder, or lie in the folder."""
    if os.path.isdir(path):
        stem = path if path.name not in {"", ".."} else path.resolve()
        inside = sorted(filter(is_settings_file, path.glob("*")))
    else:
        stem, inside = path.parent / path.stem, []
    found = [*filter(os.path.isfile, (*inside, *(Path(f"{stem}{suffix}") for suffix in SUFFIXES)))]
    is_link = os.path.islink(path) and os.path.exists(path)
    return named_after(path.resolve()) if is_link and not found else found


def settings_of(*paths: Path) -> Path | None:
    """Return the settings file of one cluster's paths. Raises `InputError` if there are several."""
    found = [*dict.fromkeys(file for path in paths for file in named_after(path))]
    if len(found) > 1:
        names = enumerated([written(path.name) for path in found])
        reason = f"there are several settings files ({names}); choose one with --with"
        raise InputError(reason, Place.of(paths[0]))
    return next(iter(found), None)


def settings_near(folder: Path) -> list[Path]:
    """Return what may be the settings of a file in a folder. Few of the other files are opened."""
    likely = (path for path in folder.glob("*") if re.search(r"(?i)\.toml|\.with\.", path.name))
    beside = (path for path in named_after(folder) if path.parent != folder)
    return sorted({*beside, *filter(has_settings, likely)})


def is_cluster_file(path: Path) -> bool:
    """Whether a TOML file has a quorum setting. A settings file may list nodes too."""
    return path.suffix == ".toml" and bool(_QUORUM.search(peek(path).skimmed))


def has_settings(path: Path) -> bool:
    """Whether a file has sites or requirements, whatever its name."""
    if path.name.lower().endswith((".toml", ".toml.txt")):
        return bool(_SETTINGS.search(peek(path).head)) and not is_cluster_file(path)
    if path.name.lower().endswith((".with.yaml", ".with.yml", ".with.json")):
        return True
    return path.suffix.lower() in _OTHER_SUFFIXES and has_requirements(path)


def has_requirements(path: Path) -> bool:
    """Whether a file has a section that no other program is likely to have."""
    text = peek(path).head
    return bool(_REQUIREMENTS.search(text)) and not _QUORUM.search(text)
