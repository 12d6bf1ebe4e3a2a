"""Every outcome of given steps, for `quorate what-if`."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from quorate.checker.family import Loaded
from quorate.checker.faults import Detail, Steps
from quorate.errors import InputError
from quorate.families.corosync.claims import COMPLETE_PARTITIONS, QuorumScenario
from quorate.families.corosync.config import Cluster
from quorate.families.corosync.explanation import (
    Moment,
    Standings,
    as_json,
    listed,
    quorate_rings,
    table_of,
    vote_counts,
)
from quorate.families.corosync.model import MOST_STATES, Simulation, TooManyStates, standings
from quorate.families.corosync.waits import membership_changes, takeover_wait
from quorate.families.corosync.what_if.course import QuorumCourse
from quorate.families.corosync.what_if.partial import (
    View,
    applied,
    faults_in_words,
    has_partial,
    kinds_of,
    partial_assumptions,
    partial_causes,
    votes_in_words,
    with_faults,
)
from quorate.families.corosync.what_if.steps import QuorumStep, read_step, read_steps, why_open
from quorate.families.kit.cluster import Risk
from quorate.families.kit.outcome_picture import pictured
from quorate.families.kit.runs import RunTable
from quorate.families.kit.situation import Situation
from quorate.families.kit.steps import OWN_KINDS, UnknownStep, count_past, titles_of
from quorate.families.kit.takeovers import NO_DATA
from quorate.families.kit.what_if import course_of, leaving_no_node, loss_step, losses_of, starting
from quorate.report.text.what_if import Violation, WhatIf, WhatIfOutcome
from quorate.spec.interpreter import key
from quorate.text import agreeing

ORDER_OF_MESSAGES = "the order in which nodes hear from each other"


def what_if(
    loaded: Loaded[Any], cluster: Cluster, given: Steps, detail: Detail, *, now: bool
) -> WhatIf:
    """Simulate the steps, raising `InputError` for an invalid or impossible one."""
    return starting(
        loaded, cluster, given, partial(_from_healthy, loaded, cluster), now=now, detail=detail
    )


def _from_healthy(loaded: Loaded[Any], cluster: Cluster, given: Steps) -> WhatIf:
    steps = read_steps(given, cluster, OWN_KINDS)
    if any(step.kind == "fail" for step in steps):
        raise InputError(
            "corosync runs no services; add your Pacemaker or Proxmox VE configuration"
        )
    if cluster.unmodelled:
        return WhatIf(loaded, given, reason=cluster.unmodelled[0].reason)
    if reason_open := why_open(cluster, steps):
        return WhatIf(loaded, given, reason=reason_open)
    return _answer(loaded, cluster, steps, given)


@dataclass(frozen=True)
class _Course(QuorumCourse):
    """A course with its violations, and the vote counts at the start and after each step."""

    stages: tuple[tuple[Standings, Situation, View], ...] = ()
    violations: tuple[Violation, ...] = ()


def _following(course: _Course, before: Situation, step: QuorumStep) -> Iterator[_Course]:
    after = applied(course.situation, before, step.after)
    for end in course.after_step(replace(step, after=after)):
        now = end.standings
        found = dict.fromkeys((*end.violations, *_violations(course.cluster, course, now)))
        yield replace(
            end, stages=(*end.stages, (now, end.situation, end.view)), violations=tuple(found)
        )


def _violations(cluster: Cluster, course: _Course, now: Standings) -> Iterator[Violation]:
    """Yield the split brains that the counts after a step no longer show."""
    rings = quorate_rings(course.stages[-1][0])
    others = tuple(name for ring in rings for name in ring)
    if rings[1:] and not quorate_rings(now)[1:]:
        sides = " | ".join(listed(cluster, ring) for ring in rings)
        text = f"several partitions were quorate at once after an earlier step ({sides})"
        yield Violation("split-brain", text, others)
    stale = sorted(
        name
        for name, old in course.view.memory.items()
        if name in now and any(node.name == name for node in old["quorate"])
    )
    if stale and others:
        text = (
            f"on waking, {listed(cluster, stale)} can briefly report quorum in its old membership, "
            f"while {listed(cluster, others)} {agreeing(others, 'is', 'are')} quorate in a new one"
        )
        yield Violation("split-brain", text, (*stale, *others))


def _answer(
    loaded: Loaded[Any], cluster: Cluster, steps: Sequence[QuorumStep], given: Steps
) -> WhatIf:
    simulation, last = Simulation.of(cluster), Situation.healthy(cluster)
    start = standings(simulation.instance, votes := simulation.initial())
    courses = [_Course(cluster, last, votes, ((start, last, View()),))]
    effects = [votes_in_words(cluster, start, last)]
    for step in steps:
        ends = (end for course in courses for end in _following(course, last, step))
        courses = [*{(key(c.votes), c.situation, c.view, c.violations): c for c in ends}.values()]
        if len(courses) > MOST_STATES:
            raise TooManyStates
        last = step.after
        counts = {votes_in_words(cluster, course.stages[-1][0], last) for course in courses}
        effects.append(counts.pop() if len(counts) == 1 else "The vote counts may differ.")
    titles = titles_of(given, "All nodes are up and connected.")
    kinds = set[str]().union(*map(kinds_of, steps))
    outcomes: dict[object, WhatIfOutcome] = {}
    for course in courses:
        outcome = _outcome(cluster, course, given, titles)
        settled = ((situation, quorate_rings(votes)) for votes, situation, _ in course.stages[1:])
        if change := [None, *membership_changes(cluster, steps, settled)][-1]:
            outcome = replace(outcome, wait=takeover_wait(cluster, change), losses=NO_DATA)
        outcomes.setdefault((repr(outcome.running), outcome.summary, course.violations), outcome)
    return WhatIf(
        loaded,
        given,
        [*outcomes.values()],
        course=course_of(given, titles, effects[count_past(given) :]),
        depends_on=tuple(partial_causes(kinds) or [ORDER_OF_MESSAGES]) if len(outcomes) > 1 else (),
        isolated=steps[-1].after.isolated if steps else (),
        assumptions=[*assumptions_of(cluster, kinds)],
        find_next_failure=None
        if has_partial(kinds)
        else partial(_next_failure, cluster, last, courses),
    )


def _outcome(
    cluster: Cluster, course: _Course, given: Steps, titles: Sequence[str]
) -> WhatIfOutcome:
    now, _, view = course.stages[-1]
    rings = quorate_rings(now)
    summary = "; ".join(
        [quorum_in_words(cluster, now), *faults_in_words(cluster, course.situation, view)]
    )

    def tabulate() -> RunTable:
        stages = course.stages[-len(titles) :]
        table = table_of(
            cluster, [Moment(t, "", s[0]) for t, s in zip(titles, stages, strict=True)]
        )
        rows = [
            replace(row, cells=with_faults(cluster, row.cells, *stage[1:]))
            for row, stage in zip(table.rows, stages, strict=True)
        ]
        return replace(table, rows=rows)

    votes = votes_in_words(cluster, now, course.situation)
    return WhatIfOutcome(
        rings,
        summary,
        [("votes", votes)] if now else [],
        {"nodes": as_json(now), **view.to_json()},
        pictured(tabulate, given, votes),
        votes=vote_counts(cluster, now),
        violations=course.violations,
    )


def quorum_in_words(cluster: Cluster, now: Standings) -> str:
    if not (rings := quorate_rings(now)):
        is_stable = all(own.is_decided for own in now.values())
        return "no node is quorate" if is_stable else "no node has a stable quorum"
    summary = f"quorate: {' | '.join(listed(cluster, ring) for ring in rings)}"
    return f"split brain, {summary}" if rings[1:] else summary


def assumptions_of(cluster: Cluster, kinds: Collection[str]) -> Iterator[str]:
    """Yield the assumptions for steps of these kinds."""
    for sentence in QuorumScenario(cluster, steps=("",)).sentences():
        if not ("cut" in kinds and sentence == COMPLETE_PARTITIONS):
            yield sentence
    yield from partial_assumptions(kinds)
    if cluster.device and "split" in kinds:
        yield (
            "every partition can reach the QDevice, unless the QDevice's site or host node "
            "prevents it"
        )
    if "standby" in kinds or "maintenance" in kinds:
        yield "corosync keeps running in standby and maintenance, so the node keeps its vote"


def _next_failure(cluster: Cluster, last: Situation, courses: Sequence[_Course]) -> str:
    """Describe which further crash, or loss of a site, a link or the QDevice, can end quorum."""
    if not all(course.votes["quorate"] for course in courses):
        return ""

    def can_stop(after: Situation) -> bool:
        ends = (c.after_change(applied(c.situation, last, after)) for c in courses)
        return not all(end.votes["quorate"] for some in ends for end in some)

    def can_loss_stop(what: str, risk: Risk) -> bool | None:
        try:
            step = read_step(loss_step(what, risk), cluster, last)
            return None if why_open(cluster, [step]) else can_stop(step.after)
        except UnknownStep, TooManyStates:
            return None

    try:
        needed = [n for n in last.running if can_stop(replace(last, running=last.running - {n}))]
    except UnknownStep, TooManyStates:
        return "the effect of a further failure is unknown"
    stops = {what: can_loss_stop(what, risk) for what, risk in losses_of(cluster).items()}
    return leaving_no_node("quorate", listed(cluster, needed, "or") if needed else "", stops)
