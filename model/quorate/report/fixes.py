"""Gives each failure in a report its fix, and points it at the line that the fix would change."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from typing import Any

from quorate.checker.advice import Advice, Adviser, Repair
from quorate.checker.claim import Claim
from quorate.checker.family import Edit, Loaded
from quorate.checker.qualifiers import Effect
from quorate.checker.results import Mark
from quorate.errors import Place
from quorate.report.findings import Finding, Fix, Report
from quorate.report.text.results import listed, some
from quorate.text import agreeing, escaped


def with_fixes(report: Report, advice: Advice) -> Report:
    findings = [
        _with_fix(f, advice, report.conditions) if f.mark is Mark.FAIL else f
        for f in report.findings
    ]
    return replace(report, findings=findings)


def _with_fix(failure: Finding, advice: Advice, stated: Collection[str]) -> Finding:
    loaded = advice.loaded
    failing = {r.title: r.claim for r in failure.results if r.title in advice.failing}
    if not failing:
        return failure
    repair = max(advice.repairs, key=lambda own: len(own.repaired & {*failing}), default=None)
    if repair is None or repair.repaired.isdisjoint(failing):
        # An adviser also offers to relax the requirements, which `check` never does.
        has_more = failing.keys() & advice.not_finished or isinstance(loaded.family, Adviser)
        fix = Fix(escaped(f"No fix was found. {advice.tried}"))
        return replace(failure, fix=fix, advise=failure.advise if has_more else "")
    needed = {decision for title in failing for decision in repair.decisions_for(title)}
    decisions = tuple(decision for decision in repair.decisions if decision in needed)
    conditions = [*dict.fromkeys(_conditions(loaded, [*failing.values()]))]
    fix = _described(replace(repair, decisions=decisions), failing, _verified(conditions, stated))
    claim = next(claim for title, claim in failing.items() if title in repair.repaired)
    places = [place.relative() for place in _places(loaded, repair, claim) if place]
    is_at_fix = not places or failure.place in places
    return replace(failure, fix=fix, place=failure.place if is_at_fix else places[0])


def _described(repair: Repair, titles: Collection[str], verified: str) -> Fix:
    left = [title for title in titles if title not in repair.repaired]
    is_unknown = any(title in repair.unsettled for title in titles)
    if left:
        label, status = "Partial fix", f"{some(left)} still {agreeing(left, 'fails', 'fail')}"
    elif is_unknown:
        label, status = "Possible fix", "not verified, because the result would be unknown"
    else:
        label, status = "Fix", verified
    cost = " This relaxes the requirements." if repair.changes_promise else ""
    sentence = escaped(f"{label}: {listed(repair.phrases)} ({status}).{cost}")
    return Fix(sentence, repair.decisions, is_verified=not (left or is_unknown))


def _verified(conditions: Sequence[str], stated: Collection[str]) -> str:
    """Qualify "verified", without repeating the conditions that the report has `stated`."""
    new = [text for text in conditions if text not in stated]
    clauses = ["the report's conditions hold", *new] if new != conditions else new
    return f"verified if {', and if '.join(clauses)}" if clauses else "verified"


def _conditions(loaded: Loaded[Any], claims: Sequence[Claim]) -> Iterator[str]:
    """Yield what proofs of the claims assume, except for what another property decides."""
    for claim in claims:
        for limit in loaded.qualifiers(claim):
            if limit.effect is Effect.CONDITION and not limit.decided_by:
                yield loaded.family.wording(loaded.config, escaped(limit.text)).rstrip(".")


def _places(loaded: Loaded[Any], repair: Repair, claim: Claim) -> Iterator[Place | None]:
    """Yield the place of each decision that repairs the claim."""
    configs = [loaded.config, *(edit.config for edit in repair.edits)]
    for index, decision in enumerate(repair.decisions):
        if decision in repair.needs.get(claim.title, repair.decisions):
            before, after = (
                configs[index : index + 2] if repair.edits else (*configs, repair.config)
            )
            yield loaded.family.place_of_fix(before, Edit(after, decision), claim)
