"""Finds the warnings and unknown results that go away with a fix, or with one another."""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any, TypeAlias

from quorate.checker.family import Loaded
from quorate.checker.notes import Note
from quorate.checker.parallel.run import Limits
from quorate.checker.results import Mark, Result
from quorate.checker.selection import Selection, solve
from quorate.errors import Place

if TYPE_CHECKING:
    from quorate.checker.advice import Repair

SharedCauses: TypeAlias = Mapping[str | Note, tuple[str, ...]]
"""For a note or the title of a claim, the decisions that remove it from the report."""

_MOST_SERVICES = 5
"""If more services have several warnings, trying their edits would slow down a passing check."""


def shared_causes(
    loaded: Loaded[Any], results: Sequence[Result], repairs: Sequence["Repair"], limits: Limits
) -> SharedCauses:
    causes: dict[str | Note, tuple[str, ...]] = {}
    unproved = [result for result in results if result.mark in {Mark.WARNING, Mark.UNKNOWN}]
    for repair in repairs:
        parts = {**repair.parts, repair.decisions: repair.config}
        for decisions in sorted(parts, key=len):
            changed = with_config(loaded, parts[decisions])
            repaired = (r for r in results if {*decisions} & {*repair.decisions_for(r.title)})
            services = {result.claim.about for result in repaired}
            titles = {r.claim.title for r in unproved if services & {"", r.claim.about}}
            proved = _proved(changed, titles.difference(causes, repair.unsettled), limits)
            causes = dict.fromkeys((*proved, *_gone(loaded, changed, unproved)), decisions) | causes
    for service in _with_several_warnings(loaded, unproved, causes):
        removed = {
            edit.decision: [*_gone(loaded, with_config(loaded, edit.config), unproved)]
            for edit in loaded.family.service_edits(loaded.config, service)
        }
        for decision in sorted(removed, key=lambda text: -len(removed[text])):
            causes = dict.fromkeys(removed[decision], (decision,)) | causes
    return causes


def with_config(loaded: Loaded[Any], config: Any) -> Loaded[Any]:
    """Return the changed cluster, with new versions of the notes that follow from its settings."""
    notes_on, place = loaded.family.notes_on, Place(loaded.source)
    outdated = {*map(_topic, notes_on(loaded.config, place))}
    unreported = outdated.difference(map(_topic, loaded.notes))
    notes = [note for note in loaded.notes if _topic(note) not in outdated]
    notes += (note for note in notes_on(config, place) if _topic(note) not in unreported)
    return replace(loaded, config=config, notes=tuple(notes))


def _topic(note: Note) -> tuple[str, ...]:
    return note.id, *note.about


def _gone(
    loaded: Loaded[Any], changed: Loaded[Any], unproved: Sequence[Result]
) -> Iterator[str | Note]:
    """Yield the warnings that do not arise after a change. An unknown result needs a proof."""
    for note in (note for note in loaded.notes if note.is_warning):
        namesakes = (new for new in changed.notes if new.id == note.id)
        if all(note.about and {*note.about}.isdisjoint(new.about) for new in namesakes):
            yield note
    if titles := {r.title for r in unproved if r.mark is Mark.WARNING and r.trace is not None}:
        yield from titles - _titles(changed)


def _titles(loaded: Loaded[Any]) -> set[str]:
    on_request = loaded.family.claims_on_request(loaded.config)
    return {claim.title for claim in (*Selection.of(loaded).claims(), *on_request)}


def _proved(loaded: Loaded[Any], titles: set[str], limits: Limits) -> set[str]:
    if not (titles := titles and titles & _titles(loaded)):
        return set()
    selection = Selection(loaded.family, loaded.config, (*sorted(titles),), doubts=loaded.doubts)
    results = solve(selection, replace(limits, hints=None, render=False))
    unproved = {result.claim.title for result in results if result.mark is not Mark.PASS}
    return titles.intersection(result.title for result in results) - unproved


def _with_several_warnings(
    loaded: Loaded[Any], unproved: Sequence[Result], explained: Collection[str | Note]
) -> list[str]:
    warnings = (r for r in unproved if r.mark is Mark.WARNING and r.title not in explained)
    counts = Counter(result.claim.about for result in warnings)
    notes = (note for note in loaded.notes if note.is_warning and note not in explained)
    counts.update(service for note in notes for service in note.about)
    services = [service for service, count in counts.items() if service and count > 1]
    return services if len(services) <= _MOST_SERVICES else []
