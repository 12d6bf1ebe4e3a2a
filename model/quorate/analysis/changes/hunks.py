"""Finds the lines that differ between two revisions of a cluster, and undoes them one at a time."""

import difflib
import os
import re
import shutil
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from quorate.checker.family import Loaded
from quorate.errors import InputError, Place
from quorate.files.folder import SourceFolder, read_text
from quorate.inputs.arguments import read_as_one
from quorate.inputs.footprint import files_of, folder_of

MOST_READINGS = 60
"""A cluster is read again without at most this many of its changes."""
_MOST_LINES_PAIRED = 200
"""Finding the most similar old line for each new line takes quadratic time."""
_WORD = re.compile(r"\w[\w.-]*")
type _Block = tuple[range, range]
"""The indexes of some old lines, and of the new lines that replaced them."""


@dataclass(frozen=True)
class Hunk:
    """A change at `place` that replaced the line `old`, if any.

    Without the change, the `file` would have the text `undone`, or not exist if that is empty.
    """

    place: Place
    old: Place | None
    file: Path
    undone: Sequence[str]
    is_deletion: bool = False


def hunks(
    before: Loaded[Any], after: Loaded[Any], renamed: Mapping[str, str] = frozendict()
) -> Iterator[Hunk]:
    """Yield the changes other than comments and the `renamed` words.

    In each file, single lines come before blocks.
    """
    new, rename = files_of(after), partial(with_new_names, renamed=renamed)
    old = {
        key if key in new or isinstance(key, str) else Path(rename(str(key))): file
        for key, file in files_of(before).items()
    }
    for key in {**new, **old}:
        if key in new:
            yield from _in_file(old.get(key), new[key], rename)
        elif lines := _lines(old[key]):
            # A settings file may lie beside the cluster's folder or above it.
            relative = os.path.relpath(old[key], folder_of(before))
            file = Path(os.path.normpath(folder_of(after) / relative))
            yield Hunk(Place.of(file), None, file, lines, is_deletion=True)


def with_new_names(text: str, renamed: Mapping[str, str]) -> str:
    names = "|".join(map(re.escape, sorted(renamed, key=len, reverse=True))) or "(?!)"
    return re.sub(rf"(?<!\w)(?:{names})(?!\w)", lambda name: renamed[name[0]], text)


@contextmanager
def without(hunk: Hunk, after: Loaded[Any]) -> Iterator[Loaded[Any] | None]:
    """Read a copy of the cluster without one change. Yield None if the copy is not valid."""
    with TemporaryDirectory() as folder, SourceFolder().in_use():

        def copy_of(path: str | Path) -> Path:
            return Path(folder, *Path(os.path.abspath(path)).parts[1:])

        loaded = None
        with suppress(InputError, OSError):
            for file in (*files_of(after).values(), hunk.file):
                copy_of(file).parent.mkdir(parents=True, exist_ok=True)
                if file != hunk.file:
                    shutil.copyfile(file, copy_of(file))
                elif hunk.undone:
                    copy_of(file).write_text("\n".join(hunk.undone), encoding="utf-8")
            settings = copy_of(after.supplement) if after.supplement else None
            paths = [*map(copy_of, (after.source, *after.others))]
            loaded = read_as_one(paths, settings if settings and settings.exists() else None)
        yield loaded


def _lines(path: Path | None) -> list[str]:
    with suppress(InputError):
        return [line.rstrip() for line in read_text(path).split("\n")] if path else []
    return []


def _in_file(old_file: Path | None, file: Path, rename: Callable[[str], str]) -> Iterator[Hunk]:
    old, new = _lines(old_file), _lines(file)
    kept_lines = {*new}
    old = [line if line in kept_lines else rename(line) for line in old]
    if old == new:
        return

    def hunk(removed: range, added: range) -> Hunk:
        was, now = _settings(old, removed), _settings(new, added)
        kept = {_bare(old[n]) for n in was} & {_bare(new[n]) for n in now}
        if changed := [n for n in now if _bare(new[n]) not in kept]:
            was, now = [n for n in was if _bare(old[n]) not in kept], changed
        is_related = was and (not now or _similarity(old[was[0]], new[now[0]]))
        return Hunk(
            Place(Place.of(file).source, now[0] + 1 if now else max(added.start, 1)),
            Place(str(old_file), was[0] + 1) if is_related else None,
            file,
            [*new[: added.start], *old[removed.start : removed.stop], *new[added.stop :]],
            is_deletion=not now,
        )

    blocks = [
        (range(a, b), range(c, d))
        for tag, a, b, c, d in difflib.SequenceMatcher(None, old, new).get_opcodes()
        if tag != "equal" and (_settings(old, range(a, b)) or _settings(new, range(c, d)))
    ]
    yield from (hunk(*b) for b in dict.fromkeys((*_single_lines(old, new, blocks), *blocks)))


def _single_lines(
    old: Sequence[str], new: Sequence[str], blocks: Sequence[_Block]
) -> Iterator[_Block]:
    """Split changed blocks into edited, added and deleted lines, without those that only moved."""
    lost = {n: added.start for removed, added in blocks for n in _settings(old, removed)}
    gained = [n for _, added in blocks for n in _settings(new, added)]
    if len(lost) + len(gained) > _MOST_LINES_PAIRED:
        return
    old, new = [*map(_bare, old)], [*map(_bare, new)]
    moved = {old[n] for n in lost} & {new[n] for n in gained}
    lost = {n: position for n, position in lost.items() if old[n] not in moved}
    # A line may have been moved as well as edited, so its old form can be in any block.
    pairs = [
        (-_similarity(old[o], new[n]), abs(lost[o] - n), o, n)
        for o in lost
        for n in gained
        if new[n] not in moved
    ]
    sources: dict[int, range] = {}
    for similarity, _, o, n in sorted(pairs):
        if similarity and o in lost and n not in sources:
            sources[n] = range(o, o + 1)
            del lost[o]
    yield from ((sources.get(n, range(0)), range(n, n + 1)) for n in gained if new[n] not in moved)
    yield from ((range(o, o + 1), range(position, position)) for o, position in lost.items())


def _bare(line: str) -> str:
    """A line without the backslash or comma that it gains when another is added below it."""
    return line.rstrip("\\, ")


def _similarity(old: str, new: str) -> float:
    """Return how alike two lines are, or 0 if they seem to be different settings."""
    ratio = difflib.SequenceMatcher(None, old.strip(), new.strip()).ratio()
    has_same_key = _WORD.findall(old)[:1] == _WORD.findall(new)[:1]
    return ratio if has_same_key or ratio > 0.8 else 0


def _settings(lines: Sequence[str], block: range) -> list[int]:
    """Return the indexes in a block that are neither blank lines nor comments."""
    return [n for n in block if lines[n] and not lines[n].lstrip().startswith("#")]
