"""Finds what each [[accept]] entry covers: which faults, which notes, or nothing at all."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import islice
from typing import Any

from quorate.checker.claim import Acceptance
from quorate.checker.deciding.completion import complete_results
from quorate.checker.family import Loaded
from quorate.checker.fault_scope import FaultScope
from quorate.checker.faults import Step, quoted
from quorate.checker.notes import Note, NoteKind
from quorate.checker.parallel.run import Limits, run
from quorate.checker.query import Query, QueryKind
from quorate.checker.results import Result
from quorate.checker.selection import Selection
from quorate.checker.single_faults import divided, fault_actions, fault_in, restricted

MOST_LISTED = 8
"""How many accepted properties get a list of their faults, and how long each list can be. Every
fault in a list costs one more query."""


@dataclass(frozen=True)
class _OtherFaults:
    """Asks whether claims, given by title, have a counterexample without the `excluded` faults."""

    selection: Selection
    excluded: Mapping[str, tuple[Step, ...]]

    def queries(self) -> Sequence[Query]:
        return [
            Query(restricted(claim, FaultScope(faults, excludes=True)), QueryKind.CLAIM)
            for claim in self.selection.claims()
            if (faults := self.excluded.get(claim.title))
        ]


def with_accepted_faults(
    selection: Selection, results: list[Result], limits: Limits
) -> list[Result]:
    """List the faults that each entry without a `fault` covers, by excluding one after another."""
    broad = (r for r in results if r.accepted and not r.claim.fault and fault_actions(r.claim))
    listed = {result.title: result for result in islice(broad, MOST_LISTED)}
    latest = [*listed.values()]
    while latest:
        excluded = {}
        for result in latest:
            title, scope = result.title, result.claim.fault_scope
            known, trace = listed[title].accepted_faults, result.counterexample
            if trace is None:
                listed[title] = replace(listed[title], lists_all_faults=not result.is_undecided)
            elif len(known) < MOST_LISTED and (fault := fault_in(result.claim, trace)):
                listed[title] = replace(listed[title], accepted_faults=(*sorted({*known, fault}),))
                if scope is None or scope.allows(fault):
                    excluded[title] = (*(scope.faults if scope else ()), fault)
        source = _OtherFaults(selection, excluded)
        answers = run(source.queries(), limits, certify=False, source=source) if excluded else ()
        latest = complete_results([*answers], selection.doubts)
    return [listed.get(result.title, result) for result in results] if listed else results


def with_accepted_notes(
    selection: Selection, loaded: Loaded[Any], results: Sequence[Result]
) -> Loaded[Any]:
    """`loaded` with its notes accepted, and a warning for each acceptance that matches no note
    or refutation. There is none if one of its claims was not selected."""
    acceptances = selection.family.acceptances(selection.config)
    decided = {result.claim.title for result in results}
    skipped = [c for c in selection.applicable() if c.title not in decided] if acceptances else []
    # An undecided fault may still cause a failure.
    unknown = (r.claim for r in results if r.claim.fault and r.is_undecided)
    accepted = (r.claim for r in results if r.accepted)
    matched = [*divided(skipped, acceptances), *unknown, *accepted]
    notes = loaded.notes_as_accepted()
    used = {a for a in acceptances for note in loaded.notes if loaded.accepts(a, note)}
    notes += [
        _unused(acceptance, loaded.notes)
        for acceptance in acceptances
        if acceptance not in used and not any(map(acceptance.matches, matched))
    ]
    return replace(loaded, notes=tuple(notes))


def _unused(acceptance: Acceptance, notes: Sequence[Note]) -> Note:
    if not acceptance.note:
        group = f" for {acceptance.group!r}" if acceptance.group else ""
        fault = f" with the fault {quoted([acceptance.fault])}" if acceptance.fault else ""
        text = (
            f"the [[accept]] entry for {acceptance.claim!r}{group}{fault} matches no finding; "
            "correct it or"
        )
    elif not acceptance.lines and any(note.id == acceptance.note for note in notes):
        text = f"the note {acceptance.note!r} cannot be accepted, so this entry does nothing;"
    else:
        text = f"the [[accept]] entry for {acceptance.note!r} matches no note; correct it or"
    return Note(NoteKind.WARNING, acceptance.place, f"{text} remove it", id="unused-acceptance")
