"""Decides whether quorate understood everything that changed in a cluster's files.

Equal results mean nothing if the change lies in a part that no reader understood. Such a change is
unknown, unless the readers' tables show that it is harmless.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import chain, islice
from pathlib import Path
from typing import Any

from quorate.analysis.changes.harmless_changes import Inventory, reading
from quorate.analysis.changes.hunks import MOST_READINGS, hunks, without
from quorate.analysis.changes.revision import Revision
from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.family import Loaded
from quorate.checker.note_types import (
    COMMON_NOTES,
    Conditional,
    Defect,
    InConfig,
    NoteType,
    Undecided,
)
from quorate.checker.notes import Note, NoteKind
from quorate.checker.results import Mark
from quorate.errors import Place
from quorate.families.kit.settings import Lookup
from quorate.inputs.footprint import cluster_contents
from quorate.inputs.found import settings_text
from quorate.report.comparison import Regression
from quorate.report.text.results import some


def with_unread_changes(
    found: Sequence[Regression], before: Revision, after: Revision
) -> list[Regression]:
    """Return the regressions that were `found`, with an UNKNOWN one exactly if there is doubt."""
    old, new = before.loaded, after.loaded
    certain = [one for one in found if one.mark is not Mark.UNKNOWN]
    if is_unchanged(old, new):
        return certain
    if new.family is CLAIM_FILES or any(one.mark is Mark.FAIL for one in found):
        return [*found]
    doubts = [one for one in found if one.mark is Mark.UNKNOWN] or [*_undecided(after)][:1]
    old_inventory, new_inventory = Inventory.of(old), Inventory.of(new)
    if (files := old_inventory.significant_changes(new_inventory)) is not None:
        if doubts:
            return [*certain, *(_blaming(doubt, files, new) for doubt in doubts)]
        unread = chain(
            _unread_lines(old, new, new_inventory),
            _skipped_parts(old_inventory.lookups, new_inventory.lookups, new),
        )
        return [*certain, *islice(unread, 1)]
    if doubts:
        text = "Only passwords or harmless settings have changed, but the cluster is still UNKNOWN."
        certain.append(Regression(Mark.WARNING, "", "still unknown", text, Place(new.source)))
    return certain


def is_unchanged(old: Loaded[Any], new: Loaded[Any]) -> bool:
    """Whether the files are the same for the cluster, and so is what they include."""
    return reading(old) == reading(new) and cluster_contents(old) == cluster_contents(new)


def modelled(loaded: Loaded[Any]) -> list[str]:
    """Return the settings that the model reads. The comments name those that it does not."""
    return [line for line in settings_text(loaded).split("\n") if not line.startswith("#")]


def _undecided(revision: Revision) -> Iterator[Regression]:
    for result in revision.parts:
        if result.mark is Mark.UNKNOWN and result.is_undecided:
            text = f"The effect of the change is unknown: {result.reason or result.verdict_text}."
            yield _unknown(text, result.place or Place(revision.loaded.source))


def _unread_notes(loaded: Loaded[Any]) -> list[Note]:
    types = {**COMMON_NOTES, **loaded.family.note_types}
    # If lines are accepted one by one, then a change to any of them has a note of its own.
    lines = {line for entry in loaded.family.acceptances(loaded.config) for line in entry.lines}
    notes = (n for n in loaded.notes if not n.lines or {x.fingerprint for x in n.lines} - lines)
    return [note for note in notes if note.id in types and _reports_unread(note, types[note.id])]


def _reports_unread(note: Note, declared: NoteType) -> bool:
    """Whether a part of the files may matter, but was not understood."""
    match declared.effect:
        case Defect():
            return False
        case Undecided():
            return note.kind is not NoteKind.NOW
        case InConfig("unknown") | Conditional(is_about_unread=True):
            return True
    return False


def _blaming(doubt: Regression, files: Sequence[Path], new: Loaded[Any]) -> Regression:
    names = some([str(Place.of(file).relative()) for file in files or [Path(new.source)]])
    return replace(doubt, text=f"{doubt.text} The change to {names} is not known to be harmless.")


def _skipped_parts(
    old: Counter[Lookup], new: Counter[Lookup], cluster: Loaded[Any]
) -> Iterator[Regression]:
    yield from (_not_understood(s.place) for s in new if s.outcome == "skipped" and s not in old)
    removed = [s for s in old if s.outcome == "skipped" and s not in new]
    # The cluster may have needed a command. Any other part was only a condition of the proofs.
    yield from (_not_understood(command.place) for command in removed if command.name)
    for place in (part.place for part in removed):
        text = f"The change removes {place.relative()}, whose effect quorate does not know."
        yield Regression(Mark.WARNING, "", "removed unread part", text, Place(cluster.source))


def _not_understood(place: Place) -> Regression:
    text = (
        f"quorate does not know what the change at {place.relative()} does. Keep it out of the "
        "cluster's files, check an export instead, or review it and override this check."
    )
    return replace(_unknown(text, place), kind="unread part")


def _unread_lines(old: Loaded[Any], new: Loaded[Any], inventory: Inventory) -> Iterator[Regression]:
    """Yield the changed lines that are neither harmless nor make a difference to the model.

    A cluster can be decided although parts of it are unread, as when the user accepts that note.
    """
    if not (notes := _unread_notes(new)):
        return
    noted_lines = {(at.source, at.line) for n in notes for at in (n.place, *n.other_places)}
    for count, hunk in enumerate(hunks(old, new)):
        if count == MOST_READINGS:
            text = f"The change has more than {MOST_READINGS} edits, and {notes[0].text}."
            yield _unknown(text, Place(new.source))
        with without(hunk, new) as undone:
            if undone is None or Inventory.of(undone).significant_changes(inventory) is None:
                continue
            is_noted = not hunk.is_deletion and (hunk.place.source, hunk.place.line) in noted_lines
            is_read = modelled(undone) != modelled(new) and not is_noted
        if not is_read and hunk.place.source != new.supplement:
            text = f"The change at {hunk.place.relative()} may not have been read: {notes[0].text}."
            yield _unknown(text, hunk.place)


def _unknown(text: str, place: Place) -> Regression:
    return Regression(Mark.UNKNOWN, "", "unread change", text, place)
