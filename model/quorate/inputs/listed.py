"""Reads the entries of quorate.toml, and finds what they leave out."""

import os
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from quorate.checker.candidates import has_cluster_word
from quorate.checker.family import ConfigFile, Loaded
from quorate.checker.settings_files import is_settings_file
from quorate.errors import InputError, Place
from quorate.families.deployment.compose.recognition import variants_among
from quorate.families.deployment.footprint import companions_of
from quorate.inputs.arguments import clusters_named, read_as_one
from quorate.inputs.found import Found, database_of
from quorate.inputs.paths import is_in
from quorate.inputs.project import Entry, Project
from quorate.inputs.search import Scan
from quorate.inputs.unclaimed import why_unchecked

ADD_IT = "this file belongs to a listed cluster; add it to that cluster's files"


class MissingFileError(InputError):
    """Raised for a listed file that does not exist."""


def listed(entry: Entry) -> Found:
    first, *others = entry.files
    files = ConfigFile(first, entry.supplement, (*others,))
    return Found("", files, partial(_read_listed, entry), entry=entry)


def _read_listed(entry: Entry) -> Loaded[Any]:
    for path in (path for path in entry.paths if not os.path.exists(path)):
        remedy = "create it, or correct or remove this entry"
        raise MissingFileError(f"{Place.of(path).relative()} does not exist; {remedy}", entry.place)
    first, *others = entry.files
    if len(clusters_named(entry.files)) > 1:
        reason = "these files do not describe one cluster; give each cluster its own entry"
        raise InputError(reason, entry.place)
    try:
        loaded = read_as_one(entry.files, entry.supplement)
    except InputError:
        # As on the command line, the cluster may lie deeper in its folder.
        found = Scan(first).clusters if first.is_dir() and not (others or entry.supplement) else []
        if len(found) != 1:
            raise
        loaded = found[0].require()
    return replace(loaded, listed_as=entry.name, is_baseline=entry.is_baseline)


def unlisted(scan: Scan, clusters: Sequence[Found]) -> list[Found]:
    """Return what the search finds and the listed `clusters` leave out.

    A file that is no cluster by itself is returned as an unreadable one, with the reason.
    """
    named = {os.path.abspath(path) for one in clusters for path in one.files_read}
    named.update(os.path.abspath(one.loaded.source) for one in clusters if one.loaded)

    def is_named(path: Path) -> bool:
        return os.path.abspath(path) in named

    def left_out(found: Found) -> Iterator[Found]:
        if is_named((found.whole or found).path) and (found.whole or not found.files.others):
            variants = variants_among([part.path for part in found.parts if part.is_compose])
            yield from (p for p in found.parts if p.path in variants and not is_named(p.path))
        elif found.parts:
            yield from (one for part in found.parts for one in left_out(part))
        elif not any(_is_part_of(found, cluster) for cluster in clusters):
            inside = [*filter(has_cluster_word, found.files.inside)]
            files = inside or [found.path, *found.files.others]
            if not any(map(is_named, files)):
                yield found
            else:
                files = [p for p in files if not is_named(p) and (not inside or _is_read(found, p))]
                yield from (Found.refused(path, ADD_IT) for path in files)

    others = [one for found in scan.clusters for one in left_out(found)]
    companions = (p for one in clusters if one.loaded for p in companions_of(one.path))
    others += (Found.refused(path, ADD_IT) for path in companions if not is_named(path))
    others = [one for one in others if not scan.tree.skips(one.path)]
    known, paths = [*clusters, *others], {one.path for one in others}
    for path in sorted(path for path in scan.files_around(clusters) - paths if not is_named(path)):
        is_unused = is_settings_file(path) and not any(one.uses(path) for one in others)
        reason = (
            'no listed cluster has this settings file; add it as with = "PATH"'
            if is_unused
            else None
        )
        if reason := reason or why_unchecked(path, known):
            others.append(Found.refused(path, reason))
    return others


def _is_read(found: Found, path: Path) -> bool:
    recogniser = database_of(found)
    return not recogniser or recogniser.reads(path)


def _is_part_of(found: Found, cluster: Found) -> bool:
    """Whether something in the folder of a listed cluster is one of that cluster's hosts."""
    is_inside = cluster.path.is_dir() and is_in(found.path, cluster.path)
    is_host = bool(found.loaded) and not found.stands_alone and found.nodes <= cluster.nodes
    return is_inside and (is_host or not cluster.loaded)


def anchor_of(found: Found, root: Path) -> Path:
    """Return the path that stands for a cluster: its only file, its chart or its folder."""
    files = [*filter(has_cluster_word, found.files.inside)]
    if isinstance(found.outcome, InputError) and found.path.is_dir():
        path = Path(found.outcome.place.source)
        is_chart = path != root and path in found.path.parents
        if is_chart or (found.path == root != path and path.exists()):
            return path
    own = [path for path in files if _is_read(found, path)] or files or found.files.inside
    return own[0] if len(files) == 1 or (own and found.path == root) else found.path


def is_declared_unchecked(found: Found, project: Project) -> bool:
    return any(map(project.leaves_unchecked, (found.path, anchor_of(found, project.root))))
