"""The opening of a headline: the faults and operator commands that lead to a violation."""

from quorate.families.windows.groups.explanation.names import GroupNames
from quorate.families.windows.groups.explanation.run import Run, Transition
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.situation import Event
from quorate.text import agreeing, enumerated

_OF_NODES = {
    ActionLabel.CRASH: ("crashes", "crash"),
    ActionLabel.PAUSE: ("is paused", "are paused"),
    ActionLabel.DRAIN: ("is drained", "are drained"),
}
"""These events share one clause if they happen to several nodes."""


def trigger(run: Run, names: GroupNames) -> str:
    """The trace's faults and commands as an opening clause, such as "if N1 crashes, ".

    The rest of the headline should say "can", because a counterexample shows only one of the
    trigger's possible outcomes.
    """
    events: dict[str, list[Event]] = {}
    for step in run.transitions:
        if text := _event(run, names, step):
            events.setdefault(text, []).append(step.event)
    clauses = [
        f"{text} repeatedly" if len(alike) > len({event.node for event in alike}) else text
        for text, alike in events.items()
    ]
    return f"if {enumerated(clauses)}, " if clauses else ""


def on_return(run: Run, names: GroupNames) -> str:
    """The last return of a node as an opening clause, or the `trigger` if no node returns."""
    verbs = {ActionLabel.RETURN: "rejoins", ActionLabel.RESUME: "is resumed"}
    step = next((step for step in reversed(run.transitions) if step.label in verbs), None)
    return f"when {names.node(step.node)} {verbs[step.label]}, " if step else trigger(run, names)


def _event(run: Run, names: GroupNames, step: Transition) -> str | None:
    """Describe a fault or a disruptive command. Return None for any other step."""
    if step.label in _OF_NODES:
        nodes = {other.node for other in run.transitions if other.label is step.label}
        return f"{names.listed(nodes)} {agreeing(nodes, *_OF_NODES[step.label])}"
    match step.label:
        case ActionLabel.CUT_OFF if step.node in step.after.frozen:
            return f"{names.node(step.node)} freezes and then thaws"
        case ActionLabel.CUT_OFF:
            return f"{names.node(step.node)} is isolated"
        case ActionLabel.OUTAGE:
            return "the cluster loses quorum"
        case ActionLabel.FAIL:
            return f"{names.thing(step.resource)} fails"
        case ActionLabel.VOLUME_FAILURE:
            return f"{names.thing(step.volume)} fails"
        case ActionLabel.MOVE | ActionLabel.MIGRATE:
            return f"{names.group(step.group)} is moved to {names.node(step.node)}"
        case ActionLabel.TAKE_OFFLINE:
            return f"{names.thing(step.resource)} is taken offline"
        case _:
            return None
