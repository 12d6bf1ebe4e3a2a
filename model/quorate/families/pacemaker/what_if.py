"""What Pacemaker makes of the rings that given steps leave, for `quorate what-if`."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import lru_cache, partial

from quorate.checker.family import Loaded
from quorate.families.corosync.explanation import listed
from quorate.families.corosync.steps import read_steps
from quorate.families.corosync.what_if import what_if as quorum_what_if
from quorate.families.kit.cluster import Nodes, Now
from quorate.families.kit.runs import Cell, Look, Row, RunTable
from quorate.families.kit.steps import Situation, Step
from quorate.families.kit.what_if import starting
from quorate.families.pacemaker.config import Config, Resource
from quorate.families.pacemaker.explanation import causes_of
from quorate.families.pacemaker.fencing.doubts import doubt_about
from quorate.families.pacemaker.fencing.rules import BY_PRIORITY, fencing_of
from quorate.families.pacemaker.fencing.simulation import (
    MOST_IN_RACE,
    Ending,
    RaceTooLarge,
    endings,
)
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.simulation import Placed, TooManyPlacements, placements, running
from quorate.families.pacemaker.units import Key
from quorate.report.text.what_if import Service, WhatIf, WhatIfOutcome
from quorate.text import agreeing, written

_ASSUMED = (
    "the steps follow each other before Pacemaker acts",
    "fence devices work, a fenced node stays off, and a delay is longer than fencing takes",
    "every lost node is fenced, although Pacemaker may spare an idle one that is lost with the DC",
    "an isolated node reaches no fence device but an SBD disk",
    "replicas are in sync, and every start and stop succeeds",
)


def what_if(loaded: Loaded[Config], texts: Sequence[str], *, now: bool) -> WhatIf:
    return starting(loaded, loaded.config.corosync, texts, partial(_answer, loaded), now=now)


def _answer(loaded: Loaded[Config], texts: Sequence[str]) -> WhatIf:
    config = loaded.config
    # The steps begin with those to the status, if that is asked for, and there may be none.
    answer = quorum_what_if(loaded, replace(config.corosync, now=Now()), texts, now=True)
    if answer.reason:
        return answer
    steps = read_steps(texts, config.corosync)
    last, stopped = _last(config, steps), _stopped(config, steps)
    if reason := next(filter(None, _reasons(config, steps)), ""):
        return WhatIf(loaded, texts, reason=reason)
    try:
        outcomes = [
            _outcome(config, steps, quorum, ending)
            for quorum in answer.outcomes
            for ending in endings(config, last, quorum.running, stopped)
        ]
    except RaceTooLarge:
        reason = f"the sides can fence each other, which quorate follows for {MOST_IN_RACE} nodes"
        return WhatIf(loaded, texts, reason=f"{reason} at most")
    depends_on, assumptions = [*answer.depends_on], [*answer.assumptions, *_ASSUMED]
    if len(outcomes) > len(answer.outcomes):
        depends_on.append("which side fences first")
        if fencing_of(config).stagger == BY_PRIORITY:
            assumptions.append(BY_PRIORITY)
    return replace(
        answer, outcomes=outcomes, depends_on=depends_on, assumptions=assumptions, next_failure=""
    )


def _last(config: Config, steps: Sequence[Step]) -> Situation:
    return steps[-1].after if steps else Situation.healthy(config.corosync)


def _stopped(config: Config, steps: Sequence[Step]) -> Nodes:
    """The nodes that are down after leaving in order, and so need no fencing."""
    stopped, before = frozenset[str](), frozenset(config.names)
    for step in steps:
        if step.kind in {"shutdown", "stop"}:
            stopped |= before - step.after.running
        before = step.after.running
        stopped -= before
    return stopped


def _reasons(config: Config, steps: Sequence[Step]) -> Iterator[str]:
    """Why there is no answer."""
    yield from (setting.reason for setting in config.unmodelled if not setting.resources)
    if config.maintenance_mode:
        yield "in maintenance-mode, Pacemaker neither fences nor recovers anything"
    if not config.stonith_enabled:
        return
    if any(step.after.partitions[1:] for step in steps[:-1]):
        yield "fencing ends a split at once, so quorate follows one only as the last step"
    last = _last(config, steps)
    is_split = len(last.partitions) > 1
    if is_split or set(config.names) - last.running - _stopped(config, steps):
        devices = {device.name for device in config.devices}
        yield from (s.reason for s in config.unmodelled if devices.intersection(s.resources))
        yield doubt_about(config, "crash")
    if is_split:
        yield from (doubt_about(config, "takeover"), doubt_about(config, "race"))


def _fate(config: Config, resource: Resource, goal: Key, ending: Ending, up: Nodes) -> Service:
    scheduler, cluster, name = scheduler_of(config), config.corosync, resource.name
    if reason := scheduler.why_unknown([goal]) or scheduler.units[goal].unmanaged:
        return Service(name, (), f"unknown: {reason}", None)
    stays = "runs on where it ran, if that node is up; it is not recovered"
    if ending.unclean and scheduler.requires_fencing(resource.members[0]):
        text = f"{stays} while {listed(cluster, ending.unclean)} cannot be fenced"
        return Service(name, (), text, None)
    if not ending.rings:
        if config.no_quorum_policy == "freeze" and up:
            return Service(name, (), f"{stays} without quorum", None)
        return Service(name, (), "stopped", False)
    texts, everywhere = [], frozenset[str]()
    least = most = 0
    for ring in ending.rings:
        lost = frozenset(config.names) - ring
        try:
            outcomes = _placements(config, goal, lost)
        except TooManyPlacements:
            return Service(name, (), "unknown: scores leave too many placements open", None)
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
    outside = up.difference(*ending.rings) & scheduler.ever_possible(goal)
    is_single = goal.is_promoted or not resource.clone
    if outside and is_single:
        until = "" if config.no_quorum_policy == "freeze" else " until it has stopped"
        texts.append(f"if it ran on {listed(cluster, outside, 'or')}, also there{until}")
        most += config.no_quorum_policy == "freeze"
    possible = {count == 1 if is_single else count > 0 for count in range(least, most + 1)}
    runs = possible.pop() if len(possible) == 1 else None
    places = [node for node in config.names if node in everywhere]
    return Service(name, places, "; and at the same time ".join(texts), runs)


@lru_cache(maxsize=4096)
def _placements(config: Config, goal: Key, lost: Nodes) -> list[Placed]:
    return placements(config, [goal], lost)


def _outcome(
    config: Config, steps: Sequence[Step], quorum: WhatIfOutcome, ending: Ending
) -> WhatIfOutcome:
    cluster, scheduler = config.corosync, scheduler_of(config)
    up = _last(config, steps).running - ending.fenced - ending.reset
    services = [
        _fate(config, resource, goal, ending, up)
        for resource in config.resources
        if (goal := scheduler.goal(resource)) and not resource.members[0].is_fence_device
    ]
    parts = [
        f"{listed(cluster, nodes)} {agreeing(nodes, 'is', 'are')} {what}"
        for nodes, what in (
            (ending.fenced, "fenced"),
            (ending.reset, "reset by SBD"),
            (ending.surviving, "taken for fenced, but not stopped"),
            (ending.unclean, "UNCLEAN"),
        )
        if nodes
    ]
    sides = " | ".join(listed(cluster, ring) for ring in ending.rings)
    acting = f"{sides or 'no node'} may run resources"
    parts.append(f"split brain: {acting}" if len(ending.rings) > 1 else acting)
    summary = "; ".join(parts)

    def cell(node: str) -> Cell:
        if node not in up:
            return _cell_of_lost(node, ending)
        names = tuple(written(service.name) for service in services if node in service.nodes)
        return Cell(("may run:",), Look.ACTIVE, names) if names else Cell(("up",), Look.IDLE)

    rows = [
        Row(
            f"{written(step.text)}.",
            [
                Cell(("up",), Look.IDLE)
                if node in step.after.running
                else Cell(("down",), Look.DOWN)
                for node in config.names
            ],
        )
        for step in steps
    ]
    start = Row("All nodes are online.", [Cell(("up",), Look.IDLE)] * len(config.nodes))
    rows = [start, *rows, Row("Pacemaker acts.", [*map(cell, config.names)])]
    return WhatIfOutcome(
        [[node for node in config.names if node in ring] for ring in ending.rings],
        summary,
        [*quorum.details, *((written(s.name), s.text) for s in services)],
        {
            **quorum.data,
            "fenced": sorted(ending.fenced | ending.reset),
            "resources": {s.name: {"text": s.text, "nodes": sorted(s.nodes)} for s in services},
        },
        partial(RunTable(config.names, rows).picture, f"{written(config.name)}: {summary}"),
        services,
        [node for node in config.names if node in ending.fenced | ending.reset],
    )


def _cell_of_lost(node: str, ending: Ending) -> Cell:
    if node in ending.unclean:
        return Cell(("UNCLEAN",), Look.WAITING)
    if node in ending.fenced:
        return Cell(("fenced",), Look.DOWN)
    return Cell(("reset" if node in ending.reset else "down",), Look.DOWN)
