"""Every outcome of given steps, for `quorate what-if`."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from itertools import product

from quorate.checker.data_loss import in_the_end
from quorate.checker.family import Loaded
from quorate.checker.faults import Detail, Step, Steps
from quorate.checker.waits import Wait
from quorate.families.corosync.explanation import as_json, listed, side_of, vote_counts
from quorate.families.corosync.waits import membership_changes
from quorate.families.corosync.what_if.answer import assumptions_of
from quorate.families.corosync.what_if.partial import (
    faults_in_words,
    has_partial,
    partial_causes,
    votes_in_words,
    watchdog_assumption,
    with_faults,
)
from quorate.families.kit.outcome_picture import pictured
from quorate.families.kit.runs import Cell, Look, Row, RunTable
from quorate.families.kit.steps import OWN_KINDS, Undecided, count_past, titles_of
from quorate.families.kit.what_if import course_of, next_failure, starting
from quorate.families.pacemaker.agents import is_address
from quorate.families.pacemaker.claims import DEVICES_RESPOND, standbys_among
from quorate.families.pacemaker.config import Config, Resource
from quorate.families.pacemaker.explanation import STYLE, causes_of
from quorate.families.pacemaker.fencing.claims import DISK_IS_LOST
from quorate.families.pacemaker.fencing.lead import condition_for_winner
from quorate.families.pacemaker.fencing.partial import always_taken
from quorate.families.pacemaker.fencing.rules import BY_PRIORITY, fencing_of
from quorate.families.pacemaker.fencing.simulation import Ending
from quorate.families.pacemaker.losses import data_conditions, losses_of
from quorate.families.pacemaker.outages import assumed_courses
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.start_risks import start_risks
from quorate.families.pacemaker.units import Key
from quorate.families.pacemaker.waits import takeover_wait
from quorate.families.pacemaker.what_if.simulation import running
from quorate.families.pacemaker.what_if.steps import (
    WHO_FENCES_FIRST,
    Course,
    Stage,
    courses_of,
    placed_without,
)
from quorate.report.text.what_if import Service, Violation, WhatIf, WhatIfOutcome
from quorate.text import LISTED, abridged, agreeing, enumerated, written

_ASSUMED = (
    "Pacemaker completes fencing and recovery after each step",
    "fence devices work, a fenced node stays off, and any fencing delay is longer than fencing "
    "takes",
    "every lost node is fenced, although Pacemaker may spare an idle one that is lost with the DC",
    "an isolated node cannot reach any fence device except an SBD disk",
    "replicas are in sync, every stop succeeds, and every start succeeds if its dependencies are "
    "met",
)
_DISK_REMAINS = "an SBD disk stays reachable when a site is lost or isolated"
_ASSUMED_FOR = {
    "standby": "standby mode persists across a reboot",
    "stall-disk": "the stalled disk is the node's own, and not an SBD disk",
    "fail": "the resource keeps failing on that node only; no failure expires or is cleaned up; "
    "colocated resources that are placed by scores may or may not move with it",
}
_UP = Cell(("up",), Look.ACTIVE)


def what_if(loaded: Loaded[Config], steps: Steps, detail: Detail, *, now: bool) -> WhatIf:
    answer = partial(_answer, loaded, detail)
    return starting(loaded, loaded.config.corosync, steps, answer, now=now, detail=detail)


def _answer(loaded: Loaded[Config], detail: Detail, steps: Steps) -> WhatIf:
    config = loaded.config
    reasons = [*_reasons(config)]
    try:
        courses, kinds, conditions = _courses(config, steps, detail)
    except Undecided as error:
        reasons.append(str(error))
    if reasons:
        return WhatIf(loaded, steps, reason=reasons[0])
    titles, effects = titles_of(steps, "All nodes are up and connected."), []
    for number in range(count_past(steps), len(steps) + 1):
        stages = [course.stages[number] for course in courses]
        effects.append(_effects(config, stages, is_last=number == len(steps)))
    outcomes: dict[str, WhatIfOutcome] = {}
    for course in courses:
        outcome = _with_takeover(config, course, _outcome(config, course, steps, titles, kinds))
        is_whole = course.ending.rings == (frozenset(config.names),)
        if not (is_whole or detail is Detail.ESTIMATE):
            conditions += data_conditions(config, outcome.losses)
        outcomes.setdefault(repr((outcome.summary, outcome.services, outcome.violations)), outcome)
    causes = [*dict.fromkeys(cause for course in courses for cause in course.causes)]
    assumptions = [*_assumptions(config, kinds, causes)]
    return WhatIf(
        loaded,
        steps,
        [*outcomes.values()],
        depends_on=[*partial_causes(kinds), *causes] if len(outcomes) > 1 else [],
        course=course_of(steps, titles, effects),
        isolated={node for course in courses for node in course.situation.isolated},
        assumptions=assumptions,
        conditions=[text for text in assumptions if text in {_DISK_REMAINS, BY_PRIORITY}],
        find_next_failure=None
        if has_partial(kinds)
        else partial(next_failure, config.corosync, steps, partial(_answer, loaded, detail)),
    ).provided(*conditions)


def _courses(
    config: Config, steps: Steps, detail: Detail
) -> tuple[list[Course], set[str], list[str]]:
    """Follow the steps. Objectives are judged on the conditions that the properties state."""
    if detail is not Detail.ESTIMATE:
        return *courses_of(config, steps), []
    courses, kinds, is_remote = assumed_courses(config, steps)
    isolated = courses[0].situation.isolated
    if isolated and fencing_of(config).has_disk and any(c.fenced - isolated for c in courses):
        crashes = (Step("crash", s.targets) if s.kind == "isolate" else s for s in steps)
        return *courses_of(config, tuple(crashes), devices_respond=is_remote), [DISK_IS_LOST]
    return courses, kinds, [DEVICES_RESPOND] if is_remote else []


def _with_takeover(config: Config, course: Course, outcome: WhatIfOutcome) -> WhatIfOutcome:
    """Add the wait after the last step, and the data that survives it."""
    ends = ((stage.situation, stage.ending.rings) for stage in course.stages[1:])
    changes = [*membership_changes(config.corosync, course.steps, ends)]
    if not changes:
        return outcome
    losses = [
        losses_of(config, one, before.standby)
        if one and one.kind and not outcome.violations
        else {}
        for one, before in zip(changes, course.stages[:-1], strict=True)
    ]
    outcome = replace(outcome, losses=in_the_end(losses))
    if not (change := changes[-1]):
        return outcome
    services = outcome.services
    if any(one and one.kind in {"lose-site", "split", "lose-link"} for one in changes):
        standbys = standbys_among(config, [config.resource[service.name] for service in services])
        services = [replace(s, must_recover=False) if s.name in standbys else s for s in services]
    is_stuck = outcome.outages and not any(service.nodes for service in services)
    wait = Wait() if is_stuck else takeover_wait(config, change)
    return replace(outcome, services=services, wait=wait)


def _reasons(config: Config) -> Iterator[str]:
    """Why there is no answer, whatever the steps."""
    yield from (setting.reason for setting in config.corosync.unmodelled)
    yield from (setting.reason for setting in config.unmodelled if not setting.resources)
    if config.maintenance_mode:
        yield "in maintenance-mode, Pacemaker neither fences nor recovers anything"


def _assumptions(config: Config, kinds: Collection[str], causes: Sequence[str]) -> Iterator[str]:
    yield from assumptions_of(config.corosync, kinds)
    yield from _ASSUMED
    if "freeze" in kinds and fencing_of(config).has_watchdog:
        yield watchdog_assumption(config.corosync)
    if config.corosync.sites and fencing_of(config).has_disk:
        yield _DISK_REMAINS
    yield from (text for kind, text in _ASSUMED_FOR.items() if kind in kinds)
    if WHO_FENCES_FIRST in causes and condition_for_winner(config) == BY_PRIORITY:
        yield BY_PRIORITY


def _effects(config: Config, stages: Sequence[Stage], *, is_last: bool) -> str:
    """Describe the votes after a step, and the fencing unless the outcomes describe it."""
    counts = {votes_in_words(config.corosync, stage.votes, stage.situation) for stage in stages}
    votes = counts.pop() if len(counts) == 1 else "The vote counts depend on the outcome."
    results = sorted({"; ".join(_fencing(config, stage.ending)) for stage in stages})
    if is_last or not any(results):
        return votes
    return f"{votes} Then {', or '.join(text or 'nobody is fenced' for text in results)}."


def _fencing(config: Config, ending: Ending) -> list[str]:
    return [
        f"{listed(config.corosync, nodes)} {agreeing(nodes, 'is', 'are')} {what}"
        for nodes, what in (
            (ending.fenced, "fenced"),
            (ending.reset, "reset by SBD"),
            (ending.late, "possibly considered fenced too early"),
            (ending.surviving, "considered fenced, but still running"),
            (ending.unclean, "UNCLEAN"),
        )
        if nodes
    ]


def _services(config: Config, course: Course, kinds: Collection[str]) -> Iterator[Service]:
    # What runs at first needs no start as long as all nodes stay as they are.
    is_whole = all(stage.ending.rings == (frozenset(config.names),) for stage in course.stages)
    may_start = not is_whole or any(kind in OWN_KINDS for kind in kinds)
    # The cached configuration may come from an equal cluster with other acceptances.
    acceptances, config = config.corosync.accepted, course.configured(config)
    losses = [frozenset(config.names) - ring for ring in course.ending.rings]
    scheduler = scheduler_of(config)
    stuck = [failure for failure in course.failures if failure.reaction.effect == "stays"]
    for resource in config.resources:
        if not (goal := scheduler.goal(resource)) or resource.members[0].is_fence_device:
            continue
        for primitive, node, (_, reason) in stuck:
            if (failed := config.resource[primitive]) is resource:
                text = f"has failed on {written(node)}, and is not moved: {reason}"
                # Other instances of a clone run on, and another may be promoted.
                yield Service(resource.name, (), text, None if resource.clone else False)
                break
            if any(config.resource[key.primitive] is failed for key in scheduler.cone([goal])):
                text = f"unknown: it depends on {written(failed.name)}, which has failed"
                yield Service(resource.name, (), text, None)
                break
        else:
            service = _service(config, resource, goal, course)
            if may_start and service.nodes and service.runs is not False:
                service = _with_risks(service, dict(start_risks(config, goal, losses, acceptances)))
            if service.runs and (stalled := course.situation.stalled.intersection(service.nodes)):
                where = listed(config.corosync, stalled, "or")
                risk = f"it may hang or fail on {where}, whose disk is stalled"
                service = replace(
                    service, text=f"{service.text}; but {risk}", runs=None, has_instance=False
                )
            yield service


def _stranded(config: Config, course: Course, services: Sequence[Service]) -> Iterator[str]:
    """Describe the IP addresses that may stay on a node where a clone's instance has failed."""
    for service, failure in product(services, course.failures):
        members, failed = config.resource[service.name].members, config.resource[failure.primitive]
        if all(map(is_address, members)) and failed.clone and failure.node in service.nodes:
            where = f"{written(failure.node)} without {written(failure.primitive)}"
            yield f"{written(service.name)} may stay on {where}"


def _with_risks(service: Service, risks: Mapping[str, bool]) -> Service:
    if not risks:
        return service
    is_tolerated = service.has_instance and all(risks.values())
    risk = next(iter(risks))
    return replace(
        service,
        text=f"{service.text}; but {risk}",
        runs=None,
        has_instance=False,
        must_recover=not is_tolerated,
        risk=risk if service.has_instance else "",
    )


def _is_undisturbed(config: Config, goal: Key, course: Course) -> bool:
    """Whether the goal and its dependencies are confined to one node that was always usable."""
    scheduler = scheduler_of(config)
    nodes = frozenset[str]().union(*map(scheduler.ever_possible, scheduler.cone([goal])))
    if len(nodes) != 1 or any(node.capacity for node in config.nodes):
        return False
    return all(any(nodes <= ring for ring in stage.ending.rings) for stage in course.stages)


def _service(config: Config, resource: Resource, goal: Key, course: Course) -> Service:
    ending, up = course.ending, course.situation.running - course.situation.frozen
    scheduler, cluster, name = scheduler_of(config), config.corosync, resource.name
    if reason := scheduler.why_unknown([goal]) or scheduler.units[goal].unmanaged:
        return Service(name, (), f"unknown: {reason}", None, doubt=reason)
    stays = "keeps running if its node is unaffected; it is not recovered"
    waits = scheduler.requires_fencing(resource.members[0])
    if ending.unclean and waits and not _is_undisturbed(config, goal, course):
        text = f"{stays} while {listed(cluster, ending.unclean)} cannot be fenced"
        return Service(name, (), text, None)
    if not ending.rings:
        if course.view.unstable & up:
            return Service(name, (), "may stop or restart at any change of membership", None)
        if unmanaged := course.silent & up & scheduler.ever_possible(goal):
            text = f"stopped, unless it was running on {listed(cluster, unmanaged, 'or')}"
            return Service(name, (), text, None)
        if config.no_quorum_policy == "freeze" and up:
            return Service(name, (), f"{stays} without quorum", None)
        return Service(name, (), "stopped", False)
    texts, everywhere = [], frozenset[str]()
    least = most = 0
    for ring in ending.rings:
        lost = frozenset(config.names) - ring
        try:
            outcomes = placed_without(config, goal, lost)
        except Undecided as error:
            return Service(name, (), f"unknown: {error}", None, doubt=str(error))
        ends = [running(config, placed)[goal] for placed in outcomes]
        nodes = frozenset[str]().union(*ends)
        verb = "promoted" if goal.is_promoted else "runs"
        options = []
        if nodes:
            last = "or" if len({*ends}) > 1 else "and"
            options.append(f"{verb} on {listed(cluster, nodes, last)}")
        if not all(ends):
            causes = causes_of(config, [goal], outcomes[ends.index(frozenset())], {*lost})
            options.append(
                f"{'not promoted' if goal.is_promoted else 'stopped'}: {'; '.join(causes)}"
            )
        texts.append(", or ".join(options))
        everywhere |= nodes
        least, most = least + all(ends), most + any(ends)
    # A takeover that waits for no fencing may come before any node of the step has stopped.
    alive = up | ending.late if waits else up.union(course.stages[-1].votes)
    outside = alive.difference(*ending.rings) & scheduler.ever_possible(goal)
    is_single = _is_single(resource, goal)
    if outside and is_single:
        is_kept = config.no_quorum_policy == "freeze" or resource.members[0].requires == "nothing"
        stays_on = bool(outside & (up if is_kept else course.silent))
        until = "" if stays_on else " until it has stopped"
        twice = ", so it may run twice" if most else ""
        texts.append(
            f"if it was running on {listed(cluster, outside, 'or')}, it remains active "
            f"there{until}{twice}"
        )
        most += stays_on or most > 0
    possible = {count == 1 if is_single else count > 0 for count in range(least, most + 1)}
    runs = possible.pop() if len(possible) == 1 else None
    places = [node for node in config.names if node in everywhere]
    text = "; and at the same time ".join(texts)
    return Service(name, places, text, runs, has_instance=least > 0, is_cloned=not is_single)


def _is_single(resource: Resource, goal: Key) -> bool:
    clone = resource.clone
    return goal.is_promoted or not clone or clone.is_unique or clone.clone_max == 1


def _violations(config: Config, course: Course) -> Iterator[Violation]:
    scheduler, cluster = scheduler_of(config), config.corosync

    def hosts(goal: Key) -> frozenset[str]:
        # A failed resource may have freed its node.
        taken = () if course.failures else always_taken(config, goal)
        return scheduler.ever_possible(goal).difference(taken)

    for old, new in dict.fromkeys(course.overlaps):
        names = [
            written(resource.name)
            for resource in config.resources
            if (goal := scheduler.goal(resource))
            and _is_single(resource, goal)
            and not resource.members[0].is_fence_device
            and all(nodes & hosts(goal) for nodes in (old, new))
        ]
        if names:
            text = (
                f"{enumerated(abridged(names, LISTED))} can be active on "
                f"{listed(cluster, old, 'or')} and on {listed(cluster, new, 'or')} at once, "
                f"because nothing stopped {listed(cluster, old)} before the takeover"
            )
            yield Violation("dual-activity", text, sorted(old | new))


def _outcome(
    config: Config,
    course: Course,
    steps: Steps,
    titles: Sequence[str],
    kinds: Collection[str],
) -> WhatIfOutcome:
    cluster, votes = config.corosync, course.stages[-1].votes
    ending = replace(course.ending, fenced=course.fenced, reset=course.reset)
    services, parts = [*_services(config, course, kinds)], _fencing(config, ending)
    parts[:0] = faults_in_words(cluster, course.situation, course.view)
    parts += (f"{written(f.primitive)} has failed on {written(f.node)}" for f in course.failures)
    stranded = [*_stranded(config, course, services)]
    parts += stranded
    if doomed := course.fencing_themselves(config):
        parts.append(f"{listed(cluster, doomed)} may self-fence after losing quorum")
    sides = [[node for node in config.names if node in ring] for ring in ending.rings]
    resting = {node.name for node in course.configured(config).nodes if node.standby}
    if resting := resting & frozenset[str]().union(*ending.rings):
        parts.append(f"{listed(cluster, resting)} {agreeing(resting, 'is', 'are')} in standby")
    hosts = " | ".join(listed(cluster, ring - resting) for ring in ending.rings if ring - resting)
    acting = f"{hosts or 'no node'} may run resources"
    if course.view.unstable & course.situation.running and not hosts:
        fences = ", and any node may be fenced" if config.stonith_enabled else ""
        acting = f"no node runs resources reliably{fences}"
    parts.append(f"split brain: {acting}" if len(ending.rings) > 1 else acting)
    summary, off = "; ".join(parts), ending.fenced | ending.reset

    scheduler = scheduler_of(config)
    goals = (scheduler.goal(config.resource[s.name]) for s in services if s.runs is False and sides)
    stopped = {config.resource[g.primitive].name: scheduler.ever_possible(g) for g in goals if g}

    def cell(node: str) -> Cell:
        if node not in course.responsive.running:
            return _cell_of_lost(node, ending)
        names = tuple(written(service.name) for service in services if node in service.nodes)
        failed = [written(failure.primitive) for failure in course.failures if failure.node == node]
        side = side_of(votes, node) if node in votes and not off else frozenset()
        status = "no quorum" if node in votes and not votes[node].is_quorate else "up"
        lines = ("may run:" if names else "standby" if node in resting else status,)
        barred = [written(name) for name, nodes in stopped.items() if node not in nodes]
        cause = f"cannot run {enumerated(abridged(barred, 2))}" if barred else ""
        cause = f"{enumerated(failed)} failed" if failed else cause
        return Cell(lines, Look.ACTIVE if names else Look.IDLE, names, side, cause)

    def tabulate() -> RunTable:
        rows = [
            Row(
                title,
                with_faults(
                    cluster,
                    [_cell_in(stage, node) for node in config.names],
                    stage.situation,
                    stage.view,
                ),
            )
            for title, stage in zip(titles, course.stages[-len(titles) :], strict=True)
        ]
        last = with_faults(cluster, [*map(cell, config.names)], course.situation, course.view)
        rows.append(Row("Pacemaker responds.", last))
        return RunTable(config.names, rows, STYLE, cluster)

    counts = [("votes", votes_in_words(cluster, votes, course.situation))] if votes else []
    cause = [text for _, text in counts if len(sides) != 1]
    return WhatIfOutcome(
        sides,
        summary,
        [*counts, *((written(service.name), service.text) for service in services)],
        {
            "nodes": as_json(votes),
            **course.view.to_json(),
            "fenced": sorted(off),
            "resources": {s.name: {"text": s.text, "nodes": sorted(s.nodes)} for s in services},
        },
        pictured(tabulate, steps, " ".join([*cause, f"In the end, {summary}."])),
        services,
        [node for node in config.names if node in off],
        votes=vote_counts(cluster, votes),
        violations=[*_violations(config, course)],
        is_degraded=bool(stranded),
        tolerates_split=bool(services)
        and all(service.runs is not None and len(service.nodes) <= 1 for service in services),
    )


def _cell_in(stage: Stage, node: str) -> Cell:
    if node not in stage.votes:
        return Cell(("down",), Look.DOWN)
    cell = _UP if stage.votes[node].is_quorate else Cell(("no quorum",), Look.WAITING)
    return replace(cell, partition=side_of(stage.votes, node))


def _cell_of_lost(node: str, ending: Ending) -> Cell:
    if node in ending.unclean:
        return Cell(("UNCLEAN",), Look.WAITING)
    if node in ending.fenced:
        return Cell(("fenced",), Look.DOWN)
    return Cell(("reset" if node in ending.reset else "down",), Look.DOWN)
