"""Tells a family's files by what is in them. A cluster is a folder, with a subfolder for each host.
Every command loads this module, so it imports no reader."""

import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import islice
from pathlib import Path
from typing import ClassVar

from quorate.checker.family import ConfigFile, Recogniser
from quorate.checker.files import beginning

MOST_FILES, MOST_LEVELS, MOST_BYTES = 500, 4, 1024 * 1024
COMPOSE = "compose"
PASTED = {"", ".txt", ".log", ".out"}
"""The suffixes of files that may be a terminal."""

_SUFFIXES = {*PASTED, ".yml", ".yaml", ".json", ".conf", ".cfg", ".env", ".service"}
"""Of files in folders. Others are backups, templates or documents."""
_NEVER = {".toml", ".py", ".md", ".csv", ".xml", ".html", ".vmt"}
_SERVICES = re.compile(r"(?m)^services:")


def files_below(folder: Path, levels: int = MOST_LEVELS) -> Iterator[Path]:
    """Those at its top come first."""
    with suppress(OSError):
        entries = sorted(path for path in folder.iterdir() if path.name[0] != ".")
        yield from (p for p in entries if p.suffix.lower() in _SUFFIXES and os.path.isfile(p))
        if levels > 1:
            for subfolder in islice(filter(os.path.isdir, entries), MOST_FILES):
                yield from files_below(subfolder, levels - 1)


def text_of(path: Path) -> str:
    """Never fails. The telling line may come late, after pages of comments."""
    if path.suffix.lower() not in _NEVER and os.path.isfile(path):
        with suppress(OSError), path.open("rb") as file:
            return beginning(file.read(MOST_BYTES // 4), MOST_BYTES)
    return ""


class DatabaseFiles(Recogniser):
    """The patterns match at the start of a line, after its indentation."""

    signs: ClassVar[Mapping[str, str]]
    """Of each kind of text that the family reads. The first that matches counts."""
    telling: ClassVar[Sequence[str]]
    """The kinds that show a cluster of this family, and are not just read beside others."""
    in_compose: ClassVar[str]
    """A word in a Compose file that does."""
    identity: ClassVar[str]
    """Its first group is the same in all files of one cluster."""

    def kind_of(self, text: str) -> str:
        if _SERVICES.search(text):
            return COMPOSE
        return next((kind for kind, sign in self.signs.items() if _line(sign, text)), "")

    def _tells(self, path: Path) -> bool:
        text = text_of(path)
        if _SERVICES.search(text):
            return bool(re.search(self.in_compose, re.sub("#.*", "", text), re.IGNORECASE))
        return any(_line(self.signs[kind], text) for kind in self.telling)

    def _are_of_one(self, paths: Sequence[Path]) -> bool:
        texts = [*map(text_of, paths)]
        names = {found[1] for text in texts if (found := _line(self.identity, text))}
        return len(names) <= 1 and sum(self.kind_of(text) == COMPOSE for text in texts) <= 1

    def recognises(self, path: Path, head: bytes) -> bool:
        files = islice(files_below(path), MOST_FILES) if os.path.isdir(path) else [path]
        return any(map(self._tells, files))

    def together(self, paths: Sequence[Path]) -> Iterable[Sequence[Path]]:
        own = [path for path in paths if self.kind_of(text_of(path))]
        is_cluster = len(own) > 1 and any(map(self._tells, own)) and self._are_of_one(own)
        return [own] if is_cluster else []

    def find(self, folder: Path, files: Sequence[Path]) -> Iterable[ConfigFile]:
        """A folder without such files at its top is a cluster if several of its subfolders look
        like the hosts of one."""
        at_top = [path for path in files if path.suffix.lower() in _SUFFIXES and self._tells(path)]
        if not self._are_of_one(at_top):
            return [ConfigFile(path) for path in at_top]
        below = [p for p in islice(files_below(folder, 3), MOST_FILES) if p.parent != folder]
        below = [path for path in below if self.kind_of(text_of(path))]
        if not at_top:
            are_hosts = all(
                p.parent.parent == folder and self.kind_of(text_of(p)) != COMPOSE for p in below
            )
            are_several = len({path.parent for path in below}) > 1
            if not (are_hosts and are_several and any(map(self._tells, below))):
                return []
        if not self._are_of_one([*at_top, *below]):
            return [ConfigFile(path) for path in at_top]
        supplements = [*folder.glob("*.with.toml"), Path(f"{folder}.with.toml")]
        supplement = next(filter(os.path.isfile, supplements), None)
        inside = (
            *islice(files_below(folder), MOST_FILES),
            *filter(os.path.isfile, [folder / ".env"]),
        )
        hosts = {folder / path.relative_to(folder).parts[0] for path in below}
        return [ConfigFile(folder, supplement, inside=inside, subfolders=tuple(sorted(hosts)))]


def _line(pattern: str, text: str) -> re.Match[str] | None:
    return re.search(rf"(?m)^[ \t]*+(?:{pattern})", text)
