"""The texts that describe one cluster, and what a reader finds worth saying about them."""

import os
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import islice
from pathlib import Path
from typing import TypeAlias, TypeVar

from quorate.checker.files import exported_text, read_bytes, shown
from quorate.checker.notes import Note, NoteKind
from quorate.errors import InputError, Place
from quorate.families.kit.cluster import MOST_NODES, Cluster
from quorate.families.kit.databases.hosts import TOP, Process, host_names, is_number
from quorate.families.kit.databases.recognition import (
    MOST_BYTES,
    MOST_FILES,
    PASTED,
    DatabaseFiles,
    files_below,
    text_of,
)
from quorate.families.kit.databases.values import Value
from quorate.families.kit.runs import named
from quorate.families.kit.settings import Condition, SettingsTable, Unmodelled, unmodelled
from quorate.families.kit.terminal import outputs_in

Claims: TypeAlias = tuple[str, ...]

ALL: Claims = ()
SURVIVAL: Claims = tuple(
    f"survives-{f}" for f in ("crash", "isolation", "partition", "planned-stop")
)
"""With `comes-back-after-crash`, and every promise that has such a fault."""
DATA: Claims = ("no-lost-write", "no-loss-on-restart")
"""A setting that touches just these can only spoil them."""
WRITES: Claims = (*SURVIVAL, *DATA, "no-dual-activity", "no-dual-activity-if-patroni-dies")
"""All that do not depend on the election alone."""

_MOST_PROCESSES = 6 * MOST_NODES
_COMMANDS = re.compile(r"(?:cat|etcdctl|patronictl|kubectl|docker|(?:redis|valkey)-cli) ")
_FILTER = re.compile(r"(?:^|\| ?)(?:head|tail|awk|sed|cut|[jy]q|e?grep(?! -\w*v\w* \S*#))\b")
_C = TypeVar("_C", bound=Cluster)


@dataclass(frozen=True)
class Text:
    """A file, or what one command has printed, with the numbers of its lines kept."""

    kind: str
    text: str
    path: Path
    home: str

    @property
    def source(self) -> str:
        return shown(self.path)


class Reading:
    """A reader takes the texts of each kind. Those that nobody takes get a warning."""

    def __init__(self, family: DatabaseFiles, paths: Sequence[Path]) -> None:
        self.place = Place.of(paths[0])
        self.processes: list[Process] = []
        self._notes: list[Note] = []
        self._unmodelled: dict[str, Unmodelled] = {}
        self._conditions: list[Condition] = []
        files = [*paths]
        if paths[0].is_dir():
            root, files = paths[0].absolute(), [*islice(files_below(paths[0]), MOST_FILES + 1)]
        else:
            root = Path(os.path.commonpath([os.path.abspath(path.parent) for path in paths]))
        if len(files) > MOST_FILES:
            reason = f"this has over {MOST_FILES} files; copy those of the cluster to a folder"
            raise InputError(reason, self.place)
        self.name = Path(os.path.abspath(root)).name or "cluster"
        self._left = [text for path in files for text in _texts(family, path, root)]

    def take(self, *kinds: str) -> list[Text]:
        taken = [text for text in self._left if text.kind in kinds]
        self._left = [text for text in self._left if text.kind not in kinds]
        return taken

    def take_file(self, path: Path) -> Text:
        """One that another file names."""
        self._left = [text for text in self._left if text.path.resolve() != path.resolve()]
        return Text("", _read(path), path, "")

    def note(self, kind: NoteKind, place: Place, text: str, *, id: str) -> None:
        if all(note.text != text for note in self._notes):
            self._notes.append(Note(kind, place, text, id=id))

    def unknown(self, claims: Claims, place: Place, reason: str) -> None:
        setting = Unmodelled(reason, claims=claims, only_spoils=claims == DATA, place=place)
        self._unmodelled.setdefault(reason, setting)

    def condition(self, claims: Claims, what: str) -> None:
        self._conditions.append(Condition(what, claims))

    def look_up(self, table: SettingsTable[Claims], settings: Iterable[tuple[str, Value]]) -> None:
        for name, value in settings:
            text = "..." if isinstance(value.data, dict | list) else value.text
            if found := unmodelled(table, name, text, value.place):
                self.unknown(found.claims, value.place, found.reason)

    def add(self, process: Process) -> Process:
        if len(self.processes) == _MOST_PROCESSES:
            reason = f"this names over {_MOST_PROCESSES} processes; give the files of one cluster"
            raise InputError(reason, self.place)
        self.processes.append(process)
        return process

    def hosts(self, running: Iterable[Process]) -> dict[Process, str]:
        """That of each process. Nothing is looked up, so a name and a number may be one host."""
        names = host_names(self.processes)
        forms: dict[str, set[bool]] = {names[process]: set() for process in running}
        kinds = {name: {p.kind for p in names if names[p] == name} for name in forms}
        for process in (process for process in names if names[process] in forms):
            forms[names[process]].update(map(is_number, process.addresses))
        homes = {names[process] for process in names if process.home not in {"", TOP}}
        for one in (name for name in forms if True not in forms[name]):
            unlike = (
                name
                for name in forms
                if forms[name] and name != one and (True in forms[name] or not forms[one])
            )
            others = [n for n in unlike if not kinds[n] & kinds[one] and not {n, one} <= homes]
            if others:
                self.unknown(
                    SURVIVAL,
                    self.place,
                    f"the files do not show whether {named([one])} is the same host as "
                    f"{named(others, 'or')}; give each host's files in a subfolder of its own",
                )
                break
        return names

    def finished(self, config: _C) -> tuple[_C, list[Note]]:
        if unread := [*dict.fromkeys(text.source for text in self._left)]:
            text = f"not read, in whole or in part: {named(unread)}"
            self.note(NoteKind.WARNING, self.place, text, id="not-read")
        conditions = tuple(dict.fromkeys(self._conditions))
        settings = tuple(self._unmodelled.values())
        return replace(config, unmodelled=settings, conditions=conditions), self._notes


def _read(path: Path) -> str:
    return exported_text(read_bytes(path, MOST_BYTES), shown(path)).replace("\r\n", "\n")


def _texts(family: DatabaseFiles, path: Path, root: Path) -> Iterator[Text]:
    *folders, _ = Path(os.path.relpath(path, root)).parts
    home = folders[0] if folders else TOP
    if not family.kind_of(text_of(path)) and os.access(path, os.R_OK):
        if path.suffix:
            yield Text("", "", path, home)
        return
    text = _read(path)
    if path.suffix.lower() not in PASTED:
        yield Text(family.kind_of(text), text, path, home)
        return
    for output in outputs_in(text, _COMMANDS):
        kind = family.kind_of(output.text)
        if kind and _FILTER.search(output.command):
            reason = "this output was filtered, so settings may be missing; save all of it"
            raise InputError(reason, Place(shown(path), output.line - 1))
        if kind or (output.text.strip() and _COMMANDS.match(output.command)):
            own = TOP if output.command.startswith(("ssh", "docker", "kubectl")) else output.host
            yield Text(kind, output.in_place, path, own or home)
