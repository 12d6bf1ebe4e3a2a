"""Every outcome of given steps, for `quorate what-if`."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from typing import Any, TypeAlias

from quorate.checker.family import Loaded
from quorate.checker.notes import NoteKind
from quorate.errors import InputError
from quorate.families.corosync.claims import QuorumScenario
from quorate.families.corosync.cluster import Cluster
from quorate.families.corosync.explanation import (
    Moment,
    as_json,
    counted,
    listed,
    picture_of,
    quorate_rings,
)
from quorate.families.corosync.model import Simulation, TooManyStates, standings
from quorate.families.corosync.steps import (
    Situation,
    Step,
    count_past,
    events_between,
    read_steps,
    steps_until_now,
    titles_of,
    why_open,
)
from quorate.families.kit.names import StepError
from quorate.report.text.what_if import WhatIf, WhatIfOutcome
from quorate.spec.interpreter import SpecState, SpecStep
from quorate.text import enumerated, written

Answer: TypeAlias = Callable[[Sequence[str]], WhatIf]


def what_if(loaded: Loaded[Any], cluster: Cluster, texts: Sequence[str], *, now: bool) -> WhatIf:
    """Raises `InputError` for a step that cannot be read or is impossible."""
    return starting(loaded, cluster, texts, partial(_from_healthy, loaded, cluster), now=now)


def starting(
    loaded: Loaded[Any], cluster: Cluster, texts: Sequence[str], answer: Answer, *, now: bool
) -> WhatIf:
    """`answer` follows steps from a healthy cluster. With `now`, it gets those first that lead to
    what the status shows. Without, the result says where the status differs."""
    if now and cluster.now is None:
        reason = (
            "no status says which nodes are down; add the output of corosync-quorumtool -s or "
            "pvecm status, or leave out --now"
        )
        raise InputError(reason, loaded.source)
    if not texts and not now:
        raise InputError(f'name a step, such as "crash {written(cluster.names[0])}"')
    first = steps_until_now(cluster)
    if not now:
        result = answer(texts)
        if not first or result.reason:
            return result
        shown = "; ".join(note.text for note in loaded.notes if note.kind is NoteKind.NOW)
        line = f"Now: {shown}. The steps start with all nodes up; --now starts from the status."
        return replace(result, course=[line, *result.course])
    if cluster.now and cluster.now.doubt:
        return WhatIf(loaded, texts, reason=cluster.now.doubt)
    result = answer([*first, *texts])
    if not first:
        return result
    result = replace(result, steps=result.steps[len(first) :])
    if result.reason:
        return result
    steps = enumerated([f'"{written(step)}"' for step in first])
    assumed = f"what the status lacks is down, and not just cut off, as after {steps}"
    return replace(result, assumptions=[assumed, *result.assumptions])


def course_of(titles: Sequence[str], effects: Sequence[str]) -> list[str]:
    """A line for the start, and for each of the user's steps."""
    labels = ["Start:", *(f"{number}." for number in range(1, len(titles)))]
    return [" ".join(parts) for parts in zip(labels, titles, effects, strict=True)]


def _from_healthy(loaded: Loaded[Any], cluster: Cluster, texts: Sequence[str]) -> WhatIf:
    try:
        steps = read_steps(texts, cluster)
    except StepError as error:
        raise InputError(str(error)) from None
    if cluster.unmodelled:
        return WhatIf(loaded, texts, reason=cluster.unmodelled[0].reason)
    if reason_open := why_open(cluster, steps):
        return WhatIf(loaded, texts, reason=reason_open)
    if not cluster.has_provider and any(step.kind == "force" for step in steps):
        raise InputError("without a quorum provider there is nothing to force; leave the step out")
    try:
        return _answer(loaded, cluster, steps, texts)
    except TooManyStates:
        return WhatIf(loaded, texts, reason="the order of messages leaves too many states open")


def _answer(
    loaded: Loaded[Any], cluster: Cluster, steps: Sequence[Step], texts: Sequence[str]
) -> WhatIf:
    simulation = Simulation.of(cluster)
    # A step without an action marks where each of the user's steps ends.
    runs: list[tuple[SpecStep, ...]] = [(simulation.at(simulation.initial()),)]
    effects = [counted(cluster, standings(simulation.instance, runs[0][0].state))]
    for step in steps:
        runs = [(*run, simulation.at(run[-1].state)) for run in simulation.runs(runs, step.events)]
        counts = {counted(cluster, standings(simulation.instance, run[-1].state)) for run in runs}
        after = (counts.pop() or "No node runs.") if len(counts) == 1 else "The counts may differ."
        effects.append(after)
    titles, past = titles_of(texts, "All nodes run in one ring."), count_past(texts)
    course = course_of(titles, effects[past:])
    outcomes: dict[str, WhatIfOutcome] = {}
    for run in runs:
        views = [standings(simulation.instance, step.state) for step in run if not step.action]
        rings = quorate_rings(views[-1])
        summary = f"quorate: {' | '.join(listed(cluster, ring) for ring in rings)}"
        summary = (
            f"split brain, {summary}" if rings[1:] else summary if rings else "no node is quorate"
        )
        moments = [
            Moment(title, "", view) for title, view in zip(titles, views[past:], strict=True)
        ]
        outcome = WhatIfOutcome(
            rings,
            summary,
            [("votes", counted(cluster, views[-1]))] if views[-1] else [],
            {"nodes": as_json(views[-1])},
            partial(picture_of, cluster, moments, [f"{written(cluster.name)}: {summary}"]),
        )
        outcomes.setdefault(repr(rings), outcome)
    assumptions = [*QuorumScenario(cluster, steps=("",)).sentences()]
    if cluster.device and any(step.kind == "split" for step in steps):
        assumptions.append(
            "all sides of a split reach the QDevice, unless its site or node says no"
        )
    answer = WhatIf(loaded, [step.text for step in steps], [*outcomes.values()], course=course)
    return replace(
        answer,
        depends_on=() if answer.certain else ("the order in which nodes hear from each other",),
        assumptions=assumptions,
        next_failure=_next_failure(cluster, steps, [run[-1].state for run in runs])
        if all(outcome.running for outcome in answer.outcomes)
        else "",
    )


def _next_failure(cluster: Cluster, steps: Sequence[Step], states: Sequence[SpecState]) -> str:
    """Tries each single crash, and the loss of the QDevice."""
    simulation, last = Simulation.of(cluster), Situation.healthy(cluster)
    last = steps[-1].after if steps else last
    stopping = []
    for name in (*sorted(last.running), *[None] * bool(cluster.device and not last.device_is_down)):
        after = replace(
            last, running=last.running - {name}, device_is_down=last.device_is_down or not name
        )
        ends = simulation.after(states, events_between(cluster, last, after))
        stopping += [name] if not all(state["quorate"] for state in ends) else []
    failures = [f"a crash of {listed(cluster, stopping, 'or')}"] if any(stopping) else []
    failures += ["the loss of the QDevice"] if None in stopping else []
    if not failures:
        return "some node stays quorate after any one more crash"
    return f"after that, {', or '.join(failures)} can leave no node quorate"
