"""Detects a family's files from their content. A cluster is a folder, with a subfolder for each
host. Every command loads this module, so it imports no reader.
"""

import os
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache, lru_cache
from itertools import filterfalse, islice
from pathlib import Path
from typing import ClassVar

from quorate.checker.family import ConfigFile
from quorate.families.deployment.sources import MOST_TEXTS, Source, entry_points, source_of, sources
from quorate.families.kit.recognition import BuiltInFiles
from quorate.files.folder import peek
lazy from quorate.checker.listing import own_names

MOST_FILES, MOST_LEVELS = 500, 12
COMPOSE = "compose"
PASTED = {"", ".txt", ".log", ".out"}
"""The suffixes of files that may be terminal transcripts."""

STATUS_PAGES = frozenset({"status.md", "health.md"})
"""Unlike other documents, these are read if they contain the output of a health command."""
_SUFFIXES = {*PASTED, ".yml", ".yaml", ".json", ".conf", ".cfg", ".env", ".service"}
"""The suffixes of files that are read from folders. Others are backups, templates or documents."""
_NEVER = {".toml", ".py", ".md", ".csv", ".xml", ".html", ".vmt"}
_RECIPE = re.compile(r"(?i)(?:make|docker|vagrant|jenkins|just)file")
_ETCD_COMMAND = re.compile(r"(?m)^(?:exec )?(?:[\w/.-]{0,200}/)?etcd\s.*--initial-cluster.*")
_PLAYBOOK = re.compile(r"(?m)^- (?:name|hosts):")


def files_below(folder: Path) -> Iterator[Path]:
    """Like `all_below`, but only the files that may have settings or saved output."""
    suffixes = _SUFFIXES.union(*(source.suffixes for source in sources()))
    for path in all_below(folder):
        has_settings = path.suffix.lower() in suffixes or _starts_one_member(path)
        has_settings |= path.name in STATUS_PAGES
        if os.path.isdir(path) or (has_settings and os.path.isfile(path)):
            yield path


def _starts_one_member(path: Path) -> bool:
    """Whether a script starts one named etcd member, unlike an installer or an entrypoint."""
    text = text_of(path) if path.suffix == ".sh" else ""
    commands = _ETCD_COMMAND.findall(re.sub(r"\\\r?\n", " ", text))
    return len(commands) == 1 and bool(re.search(r"""--name[= ]["']?[\w.-]++(?!\$)""", commands[0]))


def all_below(folder: Path, levels: int = MOST_LEVELS) -> Iterator[Path]:
    """Yield all files except hidden ones and an application's dependencies.

    A folder that is not searched stands for its files.
    """
    try:
        entries = [folder / name for name in own_names(folder, is_top=levels == MOST_LEVELS)]
    except OSError:
        yield folder
        return
    yield from filterfalse(os.path.isdir, entries)
    for index, subfolder in enumerate(filter(os.path.isdir, entries)):
        # Links that lead upwards would multiply the work at each level.
        is_link_below = subfolder.is_symlink() and levels < MOST_LEVELS
        is_skipped = levels == 1 or is_link_below or index >= MOST_FILES
        yield from [subfolder] if is_skipped else all_below(subfolder, levels - 1)


def are_of_several_hosts(paths: Sequence[Path]) -> bool:
    """Return whether a file name repeats, which shows that the files come from several hosts."""
    return len({path.name for path in paths}) < len(paths)


def text_of(path: Path) -> str:
    """Return the beginning of a file, unless its kind is never part of a database."""
    return peek(path).head if path.suffix.lower() not in _NEVER or path.name in STATUS_PAGES else ""


class DatabaseFiles(BuiltInFiles):
    """Recognises a family's files by patterns that match after a line's indentation."""

    product: ClassVar[str] = ""
    """The name under which the sources know the family. It is empty for a plugin."""
    in_compose: ClassVar[str] = "(?!)"
    """A pattern that identifies a plugin's family in a Compose file."""
    programs: ClassVar[Sequence[str]] = ()
    """The programs that can be part of a cluster of this family."""
    signs: ClassVar[Mapping[str, str]]
    """The pattern for each kind of text that the family reads. The first match wins."""
    telling: ClassVar[Sequence[str]]
    """The kinds of text that are enough to identify a cluster of this family."""
    statuses: ClassVar[Sequence[str]] = ()
    """The kinds of text that only a health command prints."""
    configurations: ClassVar[Mapping[str, Sequence[str]]] = {}
    """For each program, the kinds of text that describe one of its processes on a host."""
    identities: ClassVar[Sequence[str]]
    """Patterns whose first group is the same in all files of one cluster."""
    has_separate_sites: ClassVar[bool] = False
    """Whether the sites of a cluster need not mention each other's members."""

    def kind_of(self, text: str) -> str:
        if (source := source_of(text)) and (self.product or source.kind == COMPOSE):
            return source.kind
        return _first_sign(type(self))(text)

    def is_status(self, text: str) -> bool:
        return self.kind_of(text) in self.statuses

    def reads(self, path: Path) -> bool:
        """Whether a file is an input, rather than a recipe or a script that quotes one."""
        text = text_of(path)
        kind, is_yaml = self.kind_of(text), path.suffix.lower() in {".yml", ".yaml"}
        if _RECIPE.fullmatch(path.name):
            return False
        if kind not in self.signs:
            return bool(kind)
        if text.startswith("#!"):
            return kind.endswith((" environment", " arguments"))
        return not (is_yaml and (kind.endswith(".conf") or _PLAYBOOK.search(text)))

    def are_of_one_host(self, paths: Sequence[Path]) -> bool:
        """Whether the files configure some of the programs, but none of them twice."""
        kinds = [self.kind_of(text_of(path)) for path in paths]
        counts = [kinds.count(kind) for own in self.configurations.values() for kind in own]
        return max(counts, default=0) == 1 and {*kinds} <= {"", *self.signs}

    def _tells(self, path: Path) -> bool:
        text = text_of(path)
        if self.product and (source := source_of(text)):
            return source.deploys(self.product, path, text)
        if not self.product and self.kind_of(text) == COMPOSE:
            return bool(re.search(self.in_compose, re.sub("#.*", "", text), re.IGNORECASE))
        has_sign = _first_sign(type(self))(text)
        return bool(has_sign) and any(_line(self.signs[kind], text) for kind in self.telling)

    def are_of_one(self, paths: Sequence[Path]) -> bool:
        texts = [*map(text_of, paths)]
        for identity in self.identities:
            if len({found[1] for text in texts if (found := _line(identity, text))}) > 1:
                return False
        # Each Compose file is a project, even if a folder has a default one.
        projects = [
            p for p, text in zip(paths, texts, strict=True) if self.kind_of(text) == COMPOSE
        ]
        [compose] = (source for source in sources() if source.kind == COMPOSE)
        is_one = all(compose.companions(first, projects) == projects for first in projects[:1])
        return is_one and len(self._deployments(paths)) <= 1

    def _deployments(self, paths: Sequence[Path]) -> list[Path]:
        """Return a file or folder for each deployment of this family among the files."""
        files: dict[Source, list[Path]] = {}
        for path in paths:
            if (source := source_of(text_of(path))) and self._tells(path):
                files.setdefault(source, []).append(path)
        return [own for source in files for own in source.alternatives(files[source])]

    def recognises(self, path: Path, head: bytes) -> bool:
        files = islice(files_below(path), MOST_FILES) if os.path.isdir(path) else [path]
        return any(map(self._tells, entry_points(path) or files))

    def together(self, paths: Sequence[Path]) -> Iterable[Sequence[Path]]:
        own = [path for path in paths if self.kind_of(text_of(path))]
        is_cluster = len(own) > 1 and any(map(self._tells, own)) and self.are_of_one(own)
        return [own] if is_cluster else []

    def find(self, folder: Path, files: Sequence[Path]) -> Iterable[ConfigFile]:
        """Find the clusters in a folder.

        A folder without such files at its top is a cluster if several of its subfolders look like
        the hosts of one.
        """
        inside = [*islice(files_below(folder), MOST_FILES)]
        own = [p for p in inside if (p in files or p.parent != folder) and self.kind_of(text_of(p))]
        at_top = [path for path in own if path.parent == folder]
        below: dict[Path, list[Path]] = {}
        for path in own[len(at_top) :]:
            below.setdefault(folder / path.relative_to(folder).parts[0], []).append(path)
        has_project = bool(self._deployments(own[len(at_top) :]))
        are_hosts = len(below) > 1 and not any(map(are_of_several_hosts, below.values()))
        is_one = (at_top or are_hosts) and not has_project and self.are_of_one(own)
        if not (is_one and any(map(self._tells, own))):
            return [ConfigFile(path) for path in at_top if self._tells(path)]
        read = tuple(filter(os.path.isfile, [*inside, folder / ".env"]))
        return [ConfigFile(folder, inside=read, subfolders=tuple(below))]


def _line(pattern: str, text: str) -> re.Match[str] | None:
    """Search at the start of each line. A pattern that begins with a line end is much faster."""
    first, later = _line_patterns(pattern)
    return first.match(text) or later.search(text)


@cache
def _line_patterns(pattern: str) -> tuple[re.Pattern[str], re.Pattern[str]]:
    indented = rf"[ \t]*+(?:{pattern})"
    return re.compile(indented, re.MULTILINE), re.compile(rf"\n{indented}", re.MULTILINE)


@cache
def _first_sign(recogniser: type[DatabaseFiles]) -> Callable[[str], str]:
    """Return a function that finds the kind of a text, or an empty string."""
    signs = recogniser.signs.items()
    return lru_cache(MOST_TEXTS)(lambda text: next((k for k, s in signs if _line(s, text)), ""))
