"""Sorts the paths that a user names into clusters, each with its settings file."""

from collections.abc import Iterator, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from quorate.checker.family import ConfigFile, Loaded
from quorate.checker.installed import families
from quorate.checker.settings_files import has_settings, is_settings_file, named_after
from quorate.checker.specs.files import Settings
from quorate.errors import STANDARD_INPUT, InputError, Place
from quorate.files.folder import require_input
from quorate.files.source import is_standard_input
from quorate.inputs.found import Found
from quorate.inputs.paths import AnyPath, normalised
from quorate.inputs.reading import read_named


def clusters_named(
    paths: Sequence[AnyPath], supplement: AnyPath | None = None, settings: Settings | None = None
) -> list[Found]:
    """Return one entry for the paths of each cluster or spec. A folder is not searched."""
    if not paths:
        raise InputError("there is nothing to check; name a file")
    given = [*map(normalised, paths)]
    if sum(map(is_standard_input, map(Path, (*given, supplement or "")))) > 1:
        reason = "it can be read only once; name - once, and save the other input as a file"
        raise InputError(reason, STANDARD_INPUT)
    for pipe in (path for path in given if is_standard_input(path) or path.is_fifo()):
        require_input(pipe)
    files = [path for path in given if not (is_settings_file(path) or has_settings(path))] or given
    together = {} if settings else dict(_described_together(files))
    alone = [(path,) for path in files if not any(path in group for group in together)]
    groups = sorted([*together, *alone], key=lambda group: min(map(files.index, group)))
    if supplement is not None and len(groups) > 1:
        remedy = "check the other clusters separately"
        reason = f"a settings file (--with) applies to a single cluster; {remedy}"
        raise InputError(reason, str(supplement))
    beside = {} if supplement is None else {groups[0]: normalised(supplement)}
    for path in (path for path in given if path not in files):
        if beside.setdefault(_owner(path, groups), path) != path:
            reason = "this is a second settings file for one cluster; pass only one"
            raise InputError(reason, Place.of(path))

    def found(group: tuple[Path, ...]) -> Found:
        own = ConfigFile(group[0], beside.get(group), group[1:])
        return Found("", own, partial(read_named, own, together.get(group, ""), settings))

    return [*map(found, groups)]


def read_as_one(paths: Sequence[AnyPath], supplement: AnyPath | None = None) -> Loaded[Any]:
    """Read the paths of a cluster that has been found already. Raises `InputError`."""
    first, *others = (found.require() for found in clusters_named(paths, supplement))
    if others:
        reason = "this file describes a different cluster; specify one cluster at a time"
        raise InputError(reason, others[0].source)
    return first


def _owner(settings: Path, groups: Sequence[tuple[Path, ...]]) -> tuple[Path, ...]:
    """Return the cluster that a settings file is named after, or else the only one near it."""
    named = [group for group in groups if any(settings in named_after(path) for path in group)]
    near = [group for group in groups if settings.parent in group[0].parents]
    owner, *others = named or near or groups
    if others:
        reason = "this settings file may belong to several clusters; give it its cluster's name"
        raise InputError(reason, Place.of(settings))
    return owner


def _described_together(files: Sequence[Path]) -> Iterator[tuple[tuple[Path, ...], str]]:
    """Yield each set of several files that describe one cluster, with the name of its family."""
    for name in families():
        for group in [*families().recogniser(name).together(files)] if files[1:] else ():
            files = [file for file in files if file not in group]
            yield (*group,), name
