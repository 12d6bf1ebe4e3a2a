"""Folds routine steps, so that a move takes one line of a report and one row of a diagram."""

from collections.abc import Iterator, Sequence

from quorate.families.windows.groups.explanation.facts import Fact, Kind, not_online
from quorate.families.windows.groups.explanation.names import GroupNames
from quorate.families.windows.groups.explanation.run import Run, Transition
from quorate.families.windows.groups.explanation.step_text import sentence_of, who_goes_with_it
from quorate.families.windows.groups.explanation.violations import Topic, Violation
from quorate.families.windows.groups.labels import ActionLabel
from quorate.text import enumerated

_VERBS = {
    ActionLabel.START: "starts",
    ActionLabel.COME_ONLINE: "starts",
    ActionLabel.STOP: "stops",
    ActionLabel.GO_OFFLINE: "stops",
}
_ARRIVALS = {ActionLabel.TRANSFER, ActionLabel.TAKE_OVER}
_DEPARTURES = {ActionLabel.BEGIN_FAILOVER, ActionLabel.STOP, ActionLabel.TRANSFER}
_MOST_NAMED = 2


def stretches(run: Run, wrong: Fact | None) -> list[list[Transition]]:
    """Divide the steps into series of crashes, routine work with at most one move of each role,
    and single steps."""

    def continues(stretch: Sequence[Transition], step: Transition) -> bool:
        previous = stretch[-1]
        if previous.number == run.loop_start:
            return False
        if previous.label is step.label is ActionLabel.CRASH:
            return True
        if not (_is_routine(run, wrong, previous) and _is_routine(run, wrong, step)):
            return False
        arrived = {earlier.group for earlier in stretch if earlier.label in _ARRIVALS}
        return not (step.label in _DEPARTURES and step.group in arrived)

    folded: list[list[Transition]] = []
    for step in run.transitions:
        if folded and continues(folded[-1], step):
            folded[-1].append(step)
        else:
            folded.append([step])
    return folded


def _is_routine(run: Run, wrong: Fact | None, step: Transition) -> bool:
    is_decisive = step.number == run.steps and run.loop_start is None
    if is_decisive or step.number in run.against_rules:
        return False
    violation = run.context.shown
    is_about_order = isinstance(violation, Violation) and violation.topic is Topic.ORDER
    if wrong and is_about_order and step.event.resource in (*wrong.things, *wrong.needs):
        return False
    if step.label in _ARRIVALS:
        return not step.stays and step.old.owner not in step.before.stale
    if step.label is ActionLabel.ASK_AGAIN:
        return wrong is not None and wrong.kind is not Kind.UNKNOWN_ADDRESS
    return step.label in {*_VERBS, ActionLabel.BEGIN_FAILOVER}


def summary(names: GroupNames, stretch: Sequence[Transition]) -> str:
    """Describe a stretch of several steps."""
    last = stretch[-1]
    if last.label is ActionLabel.CRASH:
        crashes = f"{names.listed({step.node for step in stretch})} crash."
        return " ".join([crashes, *who_goes_with_it(names, last)])
    groups = dict.fromkeys(step.group for step in stretch)
    return " ".join(_of_role(names, [s for s in stretch if s.group == group]) for group in groups)


def _of_role(names: GroupNames, steps: Sequence[Transition]) -> str:
    last = steps[-1]
    failover = next((step for step in steps if step.label is ActionLabel.BEGIN_FAILOVER), None)
    arrival = next((step for step in steps if step.label in _ARRIVALS), None)
    owner = names.node(last.new.owner)
    if arrival is None:
        work = [*_work(names, steps)]
        if failover or not work:
            return sentence_of(names, failover or last)
        return f"{owner} {enumerated(work)}."
    verb = "fails over" if failover or arrival.label is ActionLabel.TAKE_OVER else "moves"
    move = f"Role {names.group(last.group)} {verb} from {names.node(arrival.old.owner)} to {owner}"
    if not not_online(names.cluster, last.new):
        return f"{move}, and comes online there."
    return f"{move}, and comes partly online." if last.new.active else f"{move}."


def _work(names: GroupNames, steps: Sequence[Transition]) -> Iterator[str]:
    for verb in dict.fromkeys(_VERBS[step.label] for step in steps if step.label in _VERBS):
        resources = {step.resource for step in steps if _VERBS.get(step.label) == verb}
        if len(resources) > _MOST_NAMED:
            yield f"{verb} {len(resources)} resources"
        else:
            yield f"{verb} {names.things_listed(resources)}"
