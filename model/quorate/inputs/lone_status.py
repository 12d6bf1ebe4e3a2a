"""Recognises saved statuses, and asks their family what they show without a configuration.

A search does not come here, so it never takes such a file for a cluster.
"""

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from importlib import import_module
from itertools import islice
from pathlib import Path
from typing import Any

from quorate.checker.candidates import is_document, is_private
from quorate.checker.family import Loaded
from quorate.checker.installed import families
from quorate.checker.snapshot import Snapshot, combined
from quorate.errors import InputError, Place
from quorate.families import BUILT_IN, BUILT_ON
from quorate.families.deployment.recognition import (
    MOST_FILES,
    STATUS_PAGES,
    DatabaseFiles,
    all_below,
)
from quorate.families.kit.health.recognition import may_be_output
from quorate.families.kit.recognition import recogniser_of
from quorate.families.kit.terminal import Output, outputs_in, without_ssh
from quorate.files.folder import peek
from quorate.files.source import is_standard_input, shown
lazy from quorate.families.deployment.relevance import TRIVIAL_COMMAND

_MOST_FILES, _MOST_OUTPUTS = 50, 200
_DATABASES = [own for own in map(recogniser_of, BUILT_IN) if isinstance(own, DatabaseFiles)][::-1]
_LINUX = {name: recogniser_of(name) for name in BUILT_IN if recogniser_of(name).shows_votes}
_PROGRAMS = r"(?:pcs|crm|crm_mon|pvecm|ha-manager|ceph|corosync-[\w-]+tool)"
_COMMANDS = re.compile(rf"(?:{_PROGRAMS}|cat|systemctl|\w+ctl|\w+-cli)(?: |$)")
_BARE_COMMAND = re.compile(rf"(?m)^(?=(?:sudo )?{_PROGRAMS}(?: status| nodes| -|$))")


def snapshot_in(paths: Sequence[Path], *, is_refused: bool) -> Snapshot | None:
    """Return what the files or folders show, unless they have anything besides statuses.

    `is_refused` tells whether the families failed to read them. Raises `InputError`.
    """
    files = [*islice((file for path in paths for file in files_in(path)), _MOST_FILES + 1)]
    if not files or files[_MOST_FILES:] or not all(map(_may_be_status, files)):
        return None
    texts = {shown(file): peek(file).text() for file in files}
    if any(map(_has_configuration, texts.values())):
        return None
    outputs = {source: _outputs(text) for source, text in texts.items()}
    if any(own[_MOST_OUTPUTS:] for own in outputs.values()):
        return None
    for database in _DATABASES:
        # A family that builds on this one knows its kinds too.
        above = (own for own in _DATABASES if BUILT_ON.get(own.product) == database.product)
        recogniser = next(above, database)
        kinds = [{recogniser.kind_of(one.text) for one in own} - {""} for own in outputs.values()]
        every = {kind for own in kinds for kind in own} - {"etcd version", "patroni version"}
        if every and all(kinds) and every <= {*database.statuses} - {"postgresql state"}:
            return _ask(database.product, files) if all(map(database.reads, files)) else None
    if snapshot := _linux_snapshot(outputs):
        return snapshot
    if not is_refused or files[1:]:
        return None
    [(source, text)] = texts.items()
    return _ask(families().default_name, text, source)


def snapshot_among(paths: Sequence[Path], loaded: Loaded[Any]) -> Snapshot | None:
    """Return what the statuses among the files of a cluster show, ignoring all other text."""
    family = loaded.family.name
    # The same sentinels often monitor other masters too.
    scope = (loaded.config.group,) if family == "sentinel" else ()
    database = next((own for own in _DATABASES if own.product == family), None)
    if not database and family not in _LINUX:
        return None
    files = [file for path in paths for file in files_in(path) if _may_be_status(file)]
    statuses, parts = list[Path](), list[Snapshot]()
    for file in files[:MOST_FILES]:
        with suppress(InputError):
            outputs = _outputs(peek(file).text())
            if not database:
                parts += filter(None, (_linux_part(output, shown(file)) for output in outputs))
            elif any(database.is_status(output.text) for output in outputs):
                statuses.append(file)
    with suppress(InputError):
        return _ask(family, statuses, *scope) if statuses else _joined(parts)
    return None


def files_in(path: Path) -> Iterator[Path]:
    if not os.path.isdir(path):
        return iter([path])
    return (file for file in all_below(path) if file.name in STATUS_PAGES or not is_document(file))


def _may_be_status(path: Path) -> bool:
    has_name = may_be_output(path) or path.suffix == ".csv" or path.name in STATUS_PAGES
    return is_standard_input(path) or (has_name and os.path.isfile(path) and not is_private(path))


def _has_configuration(text: str) -> bool:
    return text.startswith("#!") or any(own.has_configuration(text) for own in _LINUX.values())


def _outputs(text: str) -> list[Output]:
    outputs = outputs_in(_BARE_COMMAND.sub("$ ", text), _COMMANDS)
    return [*map(without_ssh, islice(outputs, _MOST_OUTPUTS + 1))]


def _ask(family: str, *arguments: object) -> Snapshot | None:
    """Import a family's readers only once its status has been found."""
    module = import_module(f"quorate.families.{family}.readers.snapshot")
    snapshot: Snapshot | None = module.snapshot_of(*arguments)
    return snapshot


def _linux_snapshot(outputs: Mapping[str, Sequence[Output]]) -> Snapshot | None:
    parts, unread = [], []
    for source, own in outputs.items():
        for output in own:
            is_remark = not output.command and len(own) > 1
            if part := _linux_part(output, source):
                parts.append(part)
                if re.search(r"\|(?! ?(?:less|more|cat|tee)\b)", output.command):
                    part.doubts.append("a filter may have removed lines")
            elif is_remark or output.command.startswith(("journalctl", "dmesg")):
                unread.append(Place(source, output.line))
            elif not TRIVIAL_COMMAND.match(output.command):
                return None
    if snapshot := _joined(parts):
        snapshot.add_unread(unread)
    return snapshot


def _joined(parts: Sequence[Snapshot]) -> Snapshot | None:
    members = [part for part in parts if part.family]
    if not members:
        return None
    first = min(members, key=lambda part: (part.product == "Ceph", [*BUILT_IN].index(part.family)))
    return combined(sorted(parts, key=lambda part: part is not first))


def _linux_part(output: Output, source: str) -> Snapshot | None:
    """Judge one output. The result has no family if the output shows no members."""
    family = next(name for name, own in _LINUX.items() if own.is_status(output.text))
    return _ask(family, output, source)
