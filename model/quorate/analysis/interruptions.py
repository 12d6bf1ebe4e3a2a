"""Answers `what-if` for a fault that is repaired after a time, such as "isolate A for 25s"."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import partial
from itertools import product
from typing import Any

from quorate.checker.family import Loaded
from quorate.checker.faults import Step, Steps
from quorate.checker.interruptions import Interruption, Reaction, Tolerance, Trigger
from quorate.checker.layout import Mappable
from quorate.checker.objectives import tolerance_of
from quorate.checker.takeovers import takeover_seconds
from quorate.errors import InputError, Place
from quorate.families.kit.names import StepError
from quorate.families.kit.steps import STEP_KINDS, duration_in, has_time, kind_among, word_and_rest
from quorate.report.text.what_if import TimedFault, WhatIf, WhatIfOutcome
from quorate.text import written

_NOTHING, _REACTS = "nothing happens", "the cluster reacts"
_RESET, _PAUSE = "the watchdog fires", "services are paused, and the cluster reacts"
_REPAIRS = {
    **dict.fromkeys(("isolate", "split", "cut"), "heal"),
    "lose-link": "repair-link {}",
    "freeze": "thaw {}",
}
"""The step that ends each kind of interruption."""


@dataclass(frozen=True)
class TimedSteps:
    """The user's `steps`, of which the one at `index` is a `fault` with a duration."""

    steps: Steps
    index: int
    fault: Step
    """The step with its `seconds`, but spelled without them for the family to read."""
    kind: str

    def on_targets(self, template: str) -> Step:
        """Return another step for the names in the fault, as the user wrote them."""
        return Step.from_text(template.format(word_and_rest(self.fault.text)[1]))


def timed_steps(steps: Steps) -> TimedSteps | None:
    """Find the step with a duration, if there is one. Raises `InputError` if that is invalid."""
    timed = None
    for index, text in enumerate(step.text for step in steps):
        match, kind = duration_in(text), _kind(text)
        if not (match and kind and (kind in _REPAIRS or has_time(text))):
            continue
        where = f"step {index + 1}, {written(text[:200])!r}"
        if kind not in _REPAIRS:
            raise InputError(
                f"{where}: only isolate, partition, disconnect, lose-link and freeze take a "
                "duration; write the repair as a further step"
            )
        if timed:
            raise InputError(f"{where}: only one step can have a duration; ask about each in turn")
        try:
            seconds = takeover_seconds(match[1], Place(""))
        except InputError:
            raise InputError(f'{where}: write the duration as "for 25s" or "for 2min"') from None
        fault = replace(Step.from_text(text[: match.start()]), seconds=seconds)
        timed = TimedSteps(steps, index, fault, kind)
        if _REPAIRS[kind] == "heal" and _has_network_fault(steps[:index]):
            raise InputError(
                f"{where}: the repair would also end the earlier network fault; write heal before "
                "this step, or leave out the duration"
            )
    return timed


def _kind(step: str) -> str:
    try:
        return kind_among(word_and_rest(step)[0], STEP_KINDS)
    except StepError:
        return ""


def _has_network_fault(steps: Steps) -> bool:
    of_network = {*_REPAIRS, "heal"} - {"freeze"}
    kinds = [kind for step in steps if (kind := _kind(step.text)) in of_network]
    return bool(kinds) and kinds[-1] != "heal"


def timed_answer(
    loaded: Loaded[Any], timed: TimedSteps, ask: Callable[[Steps], WhatIf], *, now: bool
) -> WhatIf:
    """Combine the answers without the fault and with its repair, as far as the timers allow each.

    `ask` answers for steps without a duration.
    """
    earlier, later = timed.steps[: timed.index], timed.steps[timed.index + 1 :]
    during = ask((*earlier, timed.fault))
    tolerance = (
        Tolerance(unknown=during.reason) if during.reason else _tolerance(loaded, timed, now=now)
    )
    fault = TimedFault(timed.fault, tolerance)
    unknown = WhatIf(loaded, timed.steps, reason=tolerance.unknown, interruption=fault)
    if fault.reaction is Reaction.UNKNOWN:
        return unknown
    answers, outcomes = [], list[WhatIfOutcome]()
    if mild := [*_mild_courses(fault)]:
        answers.append(ask(earlier + later))
        for course, outcome in product(mild, answers[-1].outcomes):
            is_paused = fault.pause and tolerance.grace and course == tolerance.grace.what
            outcomes.append(_retold(_interrupted(outcome) if is_paused else outcome, course))
    # Later steps have to allow for a role that has moved, even if no node was evicted.
    outlasted = tolerance.outlasted(fault.seconds)
    can_fail_over = any(later or not one.outcome for one in outlasted)
    if outlasted and all(one.resets for one in outlasted):
        answers.append(ask((*earlier, timed.on_targets("crash {}"), *later)))
        outcomes += (_retold(one, _RESET) for one in answers[-1].outcomes)
    elif can_fail_over and not tolerance.consolation(fault.seconds):
        repair = timed.on_targets(_REPAIRS[timed.kind])
        answers.append(ask((*earlier, timed.fault, repair, *later)))
        reactions = (_interrupted(one) if fault.pause else one for one in answers[-1].outcomes)
        course = _PAUSE if fault.pause else _REACTS if mild else ""
        outcomes += (_retold(one, course) for one in reactions)
        fault = replace(fault, during=during)
    if reason := next((answer.reason for answer in answers if answer.reason), None):
        return replace(unknown, reason=reason)
    timing = ["the timing"] if answers[1:] or mild[1:] else []
    conditions = (condition for answer in (*answers, during) for condition in answer.conditions)
    return replace(
        answers[-1],
        steps=timed.steps,
        outcomes=outcomes,
        depends_on=[*timing, *answers[-1].depends_on],
        interruption=fault,
    ).provided(*conditions, *tolerance.conditions)


def _tolerance(loaded: Loaded[Any], timed: TimedSteps, *, now: bool) -> Tolerance:
    """Ask the family, whose formulas assume that the cluster was healthy."""
    family = loaded.family
    tolerance = tolerance_of(loaded, Interruption(timed.kind, timed.fault.text))
    if not (timed.index or now):
        return tolerance
    triggers, grace = tolerance.triggers, tolerance.grace
    if isinstance(family, Mappable) and family.layout(loaded.config).witness:
        what = "after other faults, quorum can depend on a witness that is missed at any moment"
        triggers += (Trigger(what, 0, timed.fault.seconds, "", is_certain=False),)
    return replace(tolerance, triggers=triggers, grace=grace and replace(grace, least=0))


def _mild_courses(fault: TimedFault) -> Iterator[str]:
    """Describe the ways in which the cluster can end up as if there had been no fault."""
    grace, outlasted = fault.tolerance.grace, fault.tolerance.outlasted(fault.seconds)
    if fault.reaction is not Reaction.CERTAIN:
        yield _NOTHING
        yield from (trigger.outcome for trigger in outlasted if trigger.outcome)
    can_evict = any(not trigger.outcome for trigger in outlasted)
    if can_evict and grace and fault.seconds <= grace.most:
        yield grace.what


def _interrupted(outcome: WhatIfOutcome) -> WhatIfOutcome:
    return replace(outcome, is_degraded=True, data={**outcome.data, "interrupted": True})


def _retold(outcome: WhatIfOutcome, course: str) -> WhatIfOutcome:
    # As a plain function, the picture stays with the answer whose steps it draws.
    picture = outcome.picture and partial(outcome.picture)
    if course not in {"", _NOTHING, _REACTS, _RESET, _PAUSE}:
        picture = None  # The models have no trace for a partial reaction.
    summary = f"{course}; {outcome.summary}" if course else outcome.summary
    return replace(outcome, summary=summary, picture=picture)
