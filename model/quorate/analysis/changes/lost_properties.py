"""Judges each property by its standing before and after a change.

docs/reference/comparison.md shows `RESULTS` and `EXCEPTIONS`.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Literal, get_args

from quorate.analysis.changes.revision import Revision, RevisionPair, holds
from quorate.checker.claim import Expectation
from quorate.checker.comparison import is_comparable
from quorate.checker.data_loss import DataAnswer
from quorate.checker.property_types import Promised, is_guarantee, promise_of, type_of
from quorate.checker.results import Mark, Result
from quorate.checker.single_faults import fault_in
from quorate.checker.takeovers import Recovery
from quorate.errors import Place
from quorate.report.builder import ending
lazy from quorate.report.comparison import Regression

type Before = Literal["met", "unknown", "accepted", "holds", "limit", "warning", "fails", "absent"]
After = Literal["holds", "limit", "warning", "accepted", "fails", "unknown", "absent"]

PASS, WARN, FAIL = Mark.PASS, Mark.WARNING, Mark.FAIL

# fmt: off
RESULTS: Mapping[Before, Sequence[Mark]] = {
    # After:     holds  limit  warning  accepted  fails  unknown  absent
    "met":      (PASS,  FAIL,  FAIL,    FAIL,     FAIL,  FAIL,    FAIL),
    "unknown":  (PASS,  FAIL,  FAIL,    FAIL,     FAIL,  PASS,    FAIL),
    "accepted": (PASS,  FAIL,  FAIL,    PASS,     FAIL,  FAIL,    PASS),
    "holds":    (PASS,  PASS,  WARN,    WARN,     FAIL,  FAIL,    PASS),
    "limit":    (PASS,  PASS,  WARN,    PASS,     FAIL,  FAIL,    PASS),
    "warning":  (PASS,  PASS,  PASS,    PASS,     FAIL,  FAIL,    PASS),
    "fails":    (PASS,  PASS,  PASS,    PASS,     PASS,  PASS,    PASS),
    "absent":   (PASS,  PASS,  WARN,    WARN,     WARN,  WARN,    PASS),
}
"""The first three rows are for requirements, and the next three for optional properties."""
# fmt: on


def tabled_mark(before: Before, after: After) -> Mark:
    return RESULTS[before][get_args(After).index(after)]


@dataclass(frozen=True)
class PropertyChange:
    """The `old` and `new` result of a property.

    If the new files drop a requirement that still applies, it is checked `on_request`.
    """

    pair: RevisionPair
    title: str
    old: Result | None
    new: Result | None
    on_request: Result | None = None

    @classmethod
    def of(cls, pair: RevisionPair, title: str) -> PropertyChange:
        old, new = pair.verdicts.before.get(title), pair.verdicts.after.get(title)
        if old and not new and (name := pair.renamed.get(old.claim.about)):
            new = pair.verdicts.after.get(name.join(title.rsplit(old.claim.about, 1)))
        is_dropped = not new and _standing_before(old) in {"met", "unknown"}
        if not (old and is_dropped and old.claim.about in pair.after.subjects):
            return cls(pair, title, old, new)
        asked = pair.after.on_request(title)
        if asked and (asked.counterexample is not None or (holds(old) and asked.is_undecided)):
            return cls(pair, title, old, asked, asked)
        return cls(pair, title, old, None, asked)

    @property
    def usual_mark(self) -> Mark:
        return tabled_mark(_standing_before(self.old), _standing_after(self.new))

    @property
    def mark(self) -> Mark:
        if self.usual_mark is PASS:
            return PASS
        return next((mark for applies, mark in EXCEPTIONS if applies(self)), self.usual_mark)

    @property
    def dropped(self) -> Result | None:
        """The old result, if the property is no longer checked."""
        return None if self.new else self.old

    @property
    def was_guarantee(self) -> bool:
        types = self.pair.before.loaded.family.property_types
        return bool(self.old and is_guarantee(self.old.claim.name, types))


def _standing_before(result: Result | None) -> Before:
    if result is None:
        return "absent"
    is_required = result.claim.expectation is Expectation.HOLDS
    if is_required and result.counterexample is None:
        return "met" if result.as_expected else "unknown"
    if not result.as_expected:
        return "fails"
    if is_required:
        return "accepted"
    if holds(result):
        return "holds"
    return "limit" if result.mark is Mark.LIMIT else "warning"


def _standing_after(result: Result | None) -> After:
    if result is None:
        return "absent"
    if result.accepted:
        return "accepted"
    if not result.as_expected:
        return "unknown" if result.as_expected is None else "fails"
    if result.counterexample is None:
        return "holds"
    return "warning" if result.mark is Mark.WARNING else "limit"


def _new_defect(change: PropertyChange) -> bool:
    """A new defect leaves the property unknown. The defect itself fails the comparison."""
    return bool(change.new and change.new.reason in change.pair.new_defects)


def _unavoidable_isolation(change: PropertyChange) -> bool:
    """An isolated node refutes the property in every design of this kind, and the change only
    describes a separate path to the witness, or removes the votes of a manual site."""
    new = change.new
    if not new or change.on_request or new.is_promised or not new.claim.limit:
        return False
    fault = None if new.counterexample is None else fault_in(new.claim, new.counterexample)
    return bool(fault and fault.kind == "isolate" and change.pair.excuses_isolation)


def _inherited_requirement(change: PropertyChange) -> bool:
    """A new property fails, but held for a service that the change removes, or for a spec with
    another name or size."""
    pair, new = change.pair, change.new
    if change.old or not new:
        return False
    passed_on = (
        old.claim.name
        for title, old in pair.verdicts.before.items()
        if holds(old) and title not in pair.verdicts.after
        if old.claim.about and old.claim.about not in pair.renamed
    )
    return change.title in pair.verdicts.worse or (new.mark is FAIL and new.claim.name in passed_on)


def _nothing_to_compare(change: PropertyChange) -> bool:
    """The table gives a warning, but `check` gives none, or the optional property now asks
    another question."""
    old, new = change.old, change.new
    if change.usual_mark is not WARN or not new:
        return False
    asks_anew = old and holds(old) and not is_comparable(old.query, new.query)
    return new.mark is Mark.NOTE or bool(asks_anew)


def _accepted_risk(change: PropertyChange) -> bool:
    """The failure is accepted, and the property is not a guarantee."""
    return bool(change.new and change.new.accepted) and not change.was_guarantee


def _manual_site(change: PropertyChange) -> bool:
    """The property applies only while every node votes, and a manual site gives up its votes."""
    old, pair = change.dropped, change.pair
    if not old or old.claim.about or not pair.drops_manual_votes:
        return False
    declared = type_of(old.claim.name, pair.before.loaded.family.property_types)
    return bool(declared and not (declared.is_guarantee or declared.fault))


def _no_proof_lost(change: PropertyChange) -> bool:
    """The absent property is not a guarantee, and either still holds or was never proved."""
    old = change.dropped
    return bool(old and not change.was_guarantee and (change.on_request or not holds(old)))


def _copy_in_every_site(change: PropertyChange) -> bool:
    """The absent property promised a copy after the loss of a site, and no such loss takes the
    service or its data, as when its volume has moved into a campus pool."""
    old, after = change.dropped, change.pair.after
    if (
        not old
        or promise_of(old.claim.name, after.loaded.family.property_types) is not Promised.COPY
    ):
        return False
    service = old.claim.about
    losses = [one for one in after.takeovers if one.fault.kind == "lose-site"]
    return len(losses) > 1 and all(
        one.recovery is Recovery.AUTOMATIC
        and one.losses.get(service) == DataAnswer()
        and not {"", service} & {*one.outages}
        for one in losses
    )


def _dropped_requirement(change: PropertyChange) -> bool:
    """The absent property is not a guarantee, or is a guarantee that still holds."""
    still_holds = change.on_request and holds(change.on_request)
    return bool(change.dropped and (still_holds or not change.was_guarantee))


def _retired_service(change: PropertyChange) -> bool:
    """The property's service was removed, rather than left without protection."""
    old, pair = change.dropped, change.pair
    return bool(old and old.claim.about not in pair.after.subjects and not pair.skips_more)


EXCEPTIONS: Sequence[tuple[Callable[[PropertyChange], bool], Mark]] = (
    (_new_defect, PASS),
    (_unavoidable_isolation, PASS),
    (_inherited_requirement, FAIL),
    (_nothing_to_compare, PASS),
    (_accepted_risk, WARN),
    (_manual_site, PASS),
    (_no_proof_lost, PASS),
    (_copy_in_every_site, PASS),
    (_dropped_requirement, WARN),
    (_retired_service, WARN),
)
"""Where the table warns or fails, the first exception that applies gives the result instead."""


def lost_properties(pair: RevisionPair) -> Iterator[Regression]:
    for title in pair.verdicts.verdicts:
        change = PropertyChange.of(pair, title)
        if (mark := change.mark) is PASS:
            continue
        if change.new:
            yield regression_of(mark, title, change.new, pair.after)
        elif change.old:
            text, place = f"{title} is no longer checked.", Place(pair.after.loaded.source)
            yield Regression(mark, change.old.claim.name, title, text, place)


def regression_of(mark: Mark, title: str, result: Result, after: Revision) -> Regression:
    family, config = after.loaded.family, after.loaded.config
    if result.counterexample is not None:
        text = family.wording(config, ending(result, family))
    else:
        text = f"{title} is now {result.verdict_text}"
        text += f": {result.reason}." if result.reason else "."
    place = result.place or Place(after.loaded.source)
    return Regression(mark, result.claim.name, title, text, place)
