"""The diagram of one what-if outcome, with its worst harm as the title."""

from collections.abc import Callable, Sequence
from dataclasses import replace

from quorate.checker.faults import Steps
from quorate.families.kit.cluster import Cluster
from quorate.families.kit.names import StepError
from quorate.families.kit.runs import RunTable
from quorate.families.kit.steps import count_past, kind_and_rest, numbers_of
from quorate.report.faults import Fate, fate_of, isolation_in
from quorate.report.text.what_if import OutcomePicture, WhatIf, WhatIfOutcome
from quorate.text import abridged, agreeing, enumerated, escaped, written

_MOST_HARMS, _MOST_CONDITIONS = 4, 3
_EVENTS = {
    "lose-storage": "Shared storage fails: {typed}.",
    "crash": "{names} crash{es}.",
    **dict.fromkeys(("shutdown", "stop"), "{names} {be} shut down."),
    "start": "{names} start{s}.",
    "reboot": "{names} reboot{s}.",
    "isolate": "{names} {be} isolated.",
    "split": "The network partitions.",
    "cut": "A connection fails ({typed}).",
    "heal": "The network heals.",
    **dict.fromkeys(("lose-site", "lose-link", "fail"), "{names} fail{s}."),
    "repair-link": "{names} {be} repaired.",
    "lose-witness": "The {witness} fails.",
    "repair-witness": "The {witness} returns.",
    "freeze": "{names} freeze{s}.",
    "thaw": "{names} thaw{s}.",
    "stall-disk": "The disk stalls on {names}.",
    "repair-disk": "The disk recovers on {names}.",
    "kill": "A process dies: {typed}.",
    "force": "An operator forces quorum on {names}.",
    "standby": "{names} {be} drained.",
}


def pictured(
    table: Callable[[], RunTable], steps: Steps, why: str, notes: Sequence[str] = ()
) -> OutcomePicture:
    """Return the diagram of a table with a row for the start and for each of the user's steps.

    `why` explains which nodes are active in the end.
    """
    own = steps[count_past(steps) :]
    return OutcomePicture(
        lambda answer, index: _draw(_with_events(table(), own), why, notes, answer, index)
    )


def _draw(table: RunTable, why: str, notes: Sequence[str], answer: WhatIf, index: int) -> str:
    outcome = answer.outcomes[index]
    fate = fate_of(outcome, isolation_in(answer))
    violations = sorted(outcome.violations, key=lambda found: found.kind != "lost-write")
    harms = [f"Violation: {found.text}." for found in violations]
    for service in sorted(outcome.services, key=lambda service: service.runs is None):
        # A database is its own only service, which `why` covers.
        if not service.runs and service.text != outcome.summary:
            harms.append(f"{written(service.name)}: {service.text}.")
    harms = abridged(harms, _MOST_HARMS, "more are in the report.")
    harms.insert(0 if fate.rank <= Fate.CUT_OFF.rank else len(harms), why)
    title, notes = _title(outcome, fate), [*harms[1:], *notes]
    if violations:
        notes.append("The rows show settled states, and a violation can occur between them.")
    if not answer.certain:
        title += f" (outcome {index + 1} of {len(answer.outcomes)})"
    if answer.depends_on:
        notes.append(f"The outcome depends on {enumerated(answer.depends_on)}.")
    if outcome.hypothesis:
        notes.append(f"In this outcome, {outcome.hypothesis}.")
    if fate is Fate.SPLIT_BRAIN:
        table = table.marked({node for side in outcome.running for node in side})
    is_harmful = fate is not Fate.RUNS or outcome.is_degraded
    return table.picture(*qualified(answer, index, title, harms[0], notes), is_harmful=is_harmful)


def qualified(
    answer: WhatIf, index: int, title: str, why: str, notes: Sequence[str]
) -> tuple[str, str, Sequence[str]]:
    """Add conditions and worse outcomes to a diagram's text, so that it cannot look too good."""
    fates = [fate_of(outcome, isolation_in(answer)) for outcome in answer.outcomes]
    if any(fate.rank < fates[index].rank for fate in fates):
        why += " Another outcome is worse."
    if conditions := [*map(escaped, answer.conditions)]:
        listed = "; ".join(abridged(conditions, _MOST_CONDITIONS, "more (see the report)"))
        notes = [*notes, f"The result holds only if: {listed}."]
        if fates[index] is Fate.RUNS:
            title += ", if the conditions below hold"
    return title, why, notes


def _title(outcome: WhatIfOutcome, fate: Fate) -> str:
    runs = False if fate is Fate.ROLE_FAILS else None
    names = [written(service.name) for service in outcome.services if service.runs is runs]
    services = enumerated(abridged(names, 2)) if names else "A service"
    return {
        Fate.SPLIT_BRAIN: f"Split brain: {len(outcome.running)} partitions are active at once",
        Fate.STOPS: "The cluster goes down",
        Fate.CUT_OFF: "The cluster is up only on an isolated node",
        Fate.LOST_WRITE: "An acknowledged write can be lost",
        Fate.DUAL_ACTIVITY: "A service can be active on two nodes at once",
        Fate.BRIEF_SPLIT_BRAIN: "A temporary split brain is possible",
        Fate.ROLE_FAILS: f"{services} {agreeing(names, 'fails', 'fail')}",
        Fate.ROLE_MAY_FAIL: f"{services} {agreeing(names, 'is', 'are')} at risk",
        Fate.RUNS: f"The cluster is {'degraded' if outcome.is_degraded else 'up in the end'}",
    }[fate]


def event_of(step: str, witness: str) -> str:
    """Return a what-if step as a sentence. `witness` is the family's word for its witness."""
    try:
        kind, rest = kind_and_rest(step, [*_EVENTS], "", witness)
    except StepError:
        kind, rest = "", ""
    names = [written(name.strip()) for name in rest.split(",")]
    return _EVENTS.get(kind, 'An operator requests "{step}".').format(
        step=written(step),
        typed=written(rest),
        names=enumerated(abridged(names, 4)),
        witness=witness,
        be=agreeing(names, "is", "are"),
        s=agreeing(names, "s", ""),
        es=agreeing(names, "es", ""),
    )


def _with_events(table: RunTable, steps: Steps) -> RunTable:
    """Return the table with the user's steps as sentences."""
    witness, rows = (table.cluster or Cluster).witness_name, [*table.rows]
    for index, (number, step) in enumerate(zip(numbers_of(steps), steps, strict=True), 1):
        event = f"{written(step.text)}." if step.parts else event_of(step.text, witness)
        if number != index:  # A reboot takes two rows.
            event = f"{event.removesuffix('.')} (step {number})."
        rows[index] = replace(rows[index], event=event)
    return replace(table, rows=rows)
