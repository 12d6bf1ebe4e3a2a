"""Finds out what the saved statuses among a cluster's files say about its present state."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Any

from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.family import Loaded
from quorate.checker.notes import NoteKind
from quorate.checker.snapshot import Snapshot
from quorate.errors import STANDARD_INPUT, InputError
from quorate.inputs.paths import AnyPath
lazy from quorate.inputs.lone_status import snapshot_among, snapshot_in

_NO_STATUS = {".py", ".vmt", ".toml", ".conf"}
_MISSING_MEMBER = {"node-down", "members-down", "witness-offline"}
"""These notes also come from exports, such as a CIB, in which the state is not a saved status."""


def snapshot_of(paths: Sequence[AnyPath], *, is_refused: bool = False) -> Snapshot | None:
    """Return what the paths show about a cluster's state, if they have only readable statuses."""
    files = [*map(Path, paths)]
    if any(file.suffix in _NO_STATUS for file in files):
        return None
    with suppress(InputError):
        return snapshot_in(files, is_refused=is_refused)
    return None


def with_snapshot(loaded: Loaded[Any]) -> Loaded[Any]:
    """Add the state of an input that consists only of statuses."""
    return replace(loaded, snapshot=loaded.snapshot or snapshot_of(_paths(loaded)))


def with_state(loaded: Loaded[Any]) -> Loaded[Any]:
    """Add the state that the verdict has to name, with or without a configuration."""
    if loaded.family is CLAIM_FILES:
        return loaded
    loaded = with_snapshot(loaded)
    shown = loaded.snapshot or _beside_configuration(loaded)
    is_well = shown.state in {"healthy", "no-fault-shown"}
    return loaded if is_well else replace(loaded, unhealthy_state=shown)


def _paths(loaded: Loaded[Any]) -> list[Path]:
    source = "-" if loaded.source == STANDARD_INPUT else loaded.source
    return [*map(Path, (source, *loaded.others))]


def _beside_configuration(loaded: Loaded[Any]) -> Snapshot:
    """Return the outages and the faults. A doubt counts only if the reader has one too."""
    family, paths = loaded.family.name, sorted(loaded.files_read) or _paths(loaded)
    notes = [note for note in loaded.notes if note.kind is NoteKind.NOW]
    outages = [note.text for note in notes if note.shows == "outage"]
    faults = [note.text for note in notes if note.id in _MISSING_MEMBER or note.shows == "fault"]
    candidates = [path for path in paths if path.suffix not in _NO_STATUS]
    if candidates and (shown := snapshot_among(candidates, loaded)):
        is_unwell = any(doubt.prevents_proof and doubt.note in notes for doubt in loaded.doubts)
        doubts = shown.doubts if is_unwell else []
        return Snapshot(shown.product, family, shown.outages, shown.faults or faults, doubts)
    return Snapshot(family, family, outages, faults)
