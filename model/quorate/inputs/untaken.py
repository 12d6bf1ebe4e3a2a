"""Accounts for what no reader has taken: clusters that a search skips, and settings files."""

import glob
import os
import tomllib
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import chain, islice
from pathlib import Path
from typing import Any

from quorate.checker.candidates import (
    has_cluster_word,
    is_document,
    is_pipeline,
    is_private,
    is_unrelated_name,
)
from quorate.checker.family import Loaded
from quorate.checker.notes import Note, NoteKind
from quorate.checker.settings_files import (
    SUFFIXES,
    has_requirements,
    has_settings,
    is_cluster_file,
    is_settings_file,
    settings_near,
)
from quorate.errors import Place
from quorate.files.folder import peek
from quorate.inputs.found import Found, is_host
from quorate.inputs.paths import PROJECT_FILE, common_folder, is_in
from quorate.report.coverage import Gap
from quorate.text import written
lazy from quorate.families.deployment.recognition import all_below
lazy from quorate.families.kit.health.recognition import is_backup
lazy from quorate.inputs.influence import home_of, is_own
lazy from quorate.inputs.project import Project
lazy from quorate.inputs.search import Scan, found_among

_MOST_FILES = 2000
"""A hidden or ignored folder is not searched if it has more files, apart from source code."""
_UNUSED = (
    "its sites and requirements are not read; name it after its cluster, as in NAME.with.toml, or "
    "pass it with --with"
)
_NOT_FOR_CLUSTER_FILES = "a cluster file takes none; move its lines into the cluster file"


def untaken_in(scan: Scan, clusters: Sequence[Found], project: Project | None) -> Iterator[Gap]:
    gaps = (*skipped_clusters(scan, clusters, project), *_unused_settings(scan, clusters, project))
    return (gap for gap in gaps if not (project and project.accounts_for(gap.path)))


def skipped_clusters(
    scan: Scan, checked: Sequence[Found], project: Project | None
) -> Iterator[Gap]:
    """Yield a gap for each cluster that is hidden or that Git ignores, unless it is checked."""
    taken = {path for one in checked for path in one.files_read}
    is_strict = bool(project and not project.allows_unlisted)
    for path in sorted(set(scan.tree.skipped) - taken):
        why = "it is hidden" if path.name.startswith(".") else "Git ignores it"
        reason = f"this is a cluster, but {why}; name it, or list it in {PROJECT_FILE}"
        files = [*islice(filter(_may_have_cluster, _files_at(path)), _MOST_FILES + 1)]
        if files[_MOST_FILES:]:
            yield Gap(path, f"{why}, and it has too many files for a search")
            continue
        inner = Scan(path, scan.output, scan.is_excluded) if path.is_dir() else None
        if any(has_cluster_word(file) or file.suffix == ".zip" for file in files):
            found = inner.clusters if inner else found_among(path.parent, [path])
            for one in filter(_is_cluster, (one.innermost for one in found)):
                if is_in(one.path, path) and taken.isdisjoint(one.files_read):
                    yield Gap(one.path, reason, is_unlisted=bool(project), stops_check=is_strict)
        yield from skipped_clusters(inner, checked, project) if inner else ()


def _files_at(path: Path) -> Iterable[Path]:
    return all_below(path) if path.is_dir() else [path]


def _may_have_cluster(path: Path) -> bool:
    is_other = is_unrelated_name(path.name) or is_backup(path) or is_pipeline(path)
    return not (is_other or is_private(path) or path.name.startswith(".env"))


def _is_cluster(found: Found) -> bool:
    """A cluster counts even if it is damaged, but the files of a single host do not."""
    return found.stands_alone if found.loaded else bool(found.family) and not is_host(found)


def _unused_settings(
    scan: Scan, clusters: Sequence[Found], project: Project | None
) -> Iterator[Gap]:
    """Yield a gap for each settings file whose name keeps it from being read.

    Far from any cluster, only a file with requirements counts, because other programs have sites.
    """
    taken = {path for one in clusters for path in one.files_read}
    # With --with, or its key in quorate.toml, the user has chosen among the files.
    chosen = {home_of(one) for one in clusters if one.files.supplement}
    root = scan.root if scan.root.name not in {"", ".."} else scan.root.resolve()
    beside = root.parent.glob(f"{glob.escape(root.name)}.*")
    paths = {*scan.files_around(clusters), *scan.tree.skipped, *beside} - taken
    for path in sorted(path for path in paths if path.parent not in chosen):
        if not (is_private(path) or is_settings_file(path)) and has_settings(path):
            near = [one.loaded for one in clusters if is_own(path, one, clusters)]
            if sources := [loaded.source for loaded in near if loaded]:
                yield Gap(path, _UNUSED, stops_check=True, acts_on=(*sources,))
            elif has_requirements(path) and not near:
                yield Gap(path, _UNUSED, stops_check=not (project and project.allows_unlisted))


def settings_beside(named: Found) -> list[Gap]:
    """Return a gap for each unread settings file beside a file, unless it may be another's."""
    if named.files.supplement or not (named.loaded and os.path.isfile(named.path)):
        return []
    folder = common_folder(named.files.paths)
    if not (unused := [path for path in settings_near(folder) if path not in named.files_read]):
        return []
    files = [path for path in sorted(folder.glob("[!.]*")) if path not in named.files_read]
    stems = {path.stem for path in files if not is_document(path)}
    of_others = {f"{stem}{suffix}" for stem in stems for suffix in SUFFIXES}
    unused = [path for path in unused if path.name not in of_others]
    if unused and _has_neighbour(named, folder, files):
        unused = [path for path in unused if path.name.startswith(f"{named.path.stem}.")]
    return [Gap(path, _UNUSED, stops_check=True, acts_on=(named.loaded.source,)) for path in unused]


def _has_neighbour(named: Found, folder: Path, files: Sequence[Path]) -> bool:
    """A cluster file may have been converted from an export beside it, which has the same nodes."""
    others = found_among(folder, files)
    if not is_cluster_file(named.path):
        return any(one.stands_alone and one.nodes != named.nodes for one in others)
    below = (*found_among(path, sorted(path.glob("[!.]*"))) for path in files if path.is_dir())
    exports = (one for one in below if one.nodes == named.nodes)
    return any(one.stands_alone for one in chain(others, exports))


def settings_note(path: Path, cluster: Found) -> Note:
    why = _NOT_FOR_CLUSTER_FILES if is_cluster_file(cluster.path) else _UNUSED
    text = f"{written(path.name)} is a settings file, but {why}"
    return Note(NoteKind.WARNING, Place.of(path), text, id="unused-supplement")


def without_stray_requirements(loaded: Loaded[Any]) -> Loaded[Any]:
    """Drop the notes about unread settings files that cannot change the outcome of any step."""

    def only_requires(note: Note) -> bool:
        try:
            return tomllib.loads(peek(Path(note.place.source)).head).keys() == {"survives"}
        except tomllib.TOMLDecodeError:
            return False

    notes = (n for n in loaded.notes if not (n.id == "unused-supplement" and only_requires(n)))
    return replace(loaded, notes=tuple(notes))
