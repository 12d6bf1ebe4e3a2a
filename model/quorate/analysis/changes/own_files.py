"""Finds the changed files that belong to a cluster, but that no reader has taken.

Such a file may configure DRBD or a proxy, so it counts whatever words it has.
"""

import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from quorate.checker.candidates import is_document, is_inert, is_private, is_unrelated_name
from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.family import Loaded
from quorate.families.deployment.footprint import mounts_of
from quorate.families.deployment.recognition import all_below
from quorate.inputs.footprint import contents, folder_of, named_by
from quorate.inputs.paths import PROJECT_FILE
from quorate.inputs.survey import Survey


def changed_unread_files(
    base: Survey, old: Loaded[Any], head: Survey, new: Loaded[Any]
) -> Iterator[Path]:
    """Yield the path in the head of each file that was added, edited or removed."""

    def moved(path: Path, source: Loaded[Any], target: Loaded[Any]) -> Path:
        return Path(os.path.normpath(folder_of(target) / os.path.relpath(path, folder_of(source))))

    if new.family is CLAIM_FILES:
        return
    is_top = any(os.path.exists(folder_of(new) / name) for name in (PROJECT_FILE, ".git"))
    earlier = (moved(path, old, new) for path in _unread(base, old, is_top=is_top))
    removed = (path for path in earlier if not os.path.lexists(path))
    for path in sorted({*_unread(head, new, is_top=is_top), *removed}):
        is_skipped = head.scan and any(map(head.scan.tree.skips, (path, *path.parents)))
        if not is_skipped and (contents(path) or "") != (contents(moved(path, new, old)) or ""):
            yield path


def _unread(survey: Survey, loaded: Loaded[Any], *, is_top: bool) -> set[Path]:
    mounted = (path for file in loaded.files_read for path in mounts_of(file))
    files = {*mounted, *named_by(loaded), *_in_folder(survey, loaded, is_top=is_top)}
    taken = {path for cluster in survey.clusters for path in cluster.files_read}
    # Changes to these two files have rules of their own.
    others = (p for p in files - taken if p.name != PROJECT_FILE and p.stem != "kustomization")
    return {path for path in others if not (_is_prose(path) or is_private(path))}


def _in_folder(survey: Survey, loaded: Loaded[Any], *, is_top: bool) -> list[Path]:
    """The top of a repository also has its makefile, its applications and all other folders."""
    if not survey.scan:
        return []
    folder = folder_of(loaded)
    homes = {folder_of(one.loaded) for one in survey.clusters if one.loaded}
    if is_top or any(folder in home.parents for home in homes):
        hosts = {path.parent for path in loaded.files_read if folder in path.parents}
        paths = [*(*own.glob("[!.]*"), *own.glob(".env*")) for own in {folder, *hosts}]
    else:
        paths = [*all_below(folder), *folder.glob(".env*"), *folder.glob("*/.env*")]
    return [path for path in paths if not (is_top and _is_of_application(path))]


def _is_prose(path: Path) -> bool:
    return is_document(path) or path.stem.lower() == "notes"


def _is_of_application(path: Path) -> bool:
    return is_unrelated_name(path.name) or is_inert(path) or path.name == "package.json"
