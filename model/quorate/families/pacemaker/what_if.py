"""What Pacemaker makes of the rings that given steps leave, for `quorate what-if`."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial

from quorate.checker.family import Loaded
from quorate.families.common.votequorum.explanation import listed
from quorate.families.common.votequorum.steps import Nodes, Step, read_steps
from quorate.families.common.votequorum.what_if import what_if as quorum_what_if
from quorate.families.pacemaker.config import Config, Resource
from quorate.families.pacemaker.explanation import causes_of
from quorate.families.pacemaker.fencing.rules import fencing_of
from quorate.families.pacemaker.placement import Key, scheduler_of
from quorate.families.pacemaker.simulation import TooManyPlacements, placements, running
from quorate.families.pacemaker.table import Cell, Look, Row, drawn
from quorate.report.drawing.captions import titled
from quorate.report.text.what_if import WhatIf, WhatIfOutcome
from quorate.text import agreeing, written

_ASSUMED = (
    "the steps follow each other before Pacemaker acts",
    "fence devices work, a fenced node stays off, and a delay is longer than fencing takes",
    "an isolated node reaches no fence device but an SBD disk",
    "replicas are in sync, and every start and stop succeeds",
)


@dataclass(frozen=True)
class _Ending:
    """The rings that may act, the nodes that were fenced or reset, and those that stay unclean."""

    rings: tuple[Nodes, ...]
    fenced: Nodes = frozenset()
    reset: Nodes = frozenset()
    unclean: Nodes = frozenset()


def what_if(loaded: Loaded[Config], texts: Sequence[str], *, now: bool) -> WhatIf:
    config = loaded.config
    answer = quorum_what_if(loaded, config.corosync, texts, now=now)
    if answer.reason:
        return answer
    steps = read_steps(texts, config.corosync)
    reasons = [setting.reason for setting in config.unmodelled if not setting.resources]
    if config.stonith_enabled and any(step.after.rings[1:] for step in steps[:-1]):
        reasons.append("fencing ends a split at once, so quorate follows one only as the last step")
    if config.maintenance_mode:
        reasons.append("in maintenance-mode, Pacemaker neither fences nor recovers anything")
    if reasons:
        return WhatIf(loaded, texts, reason=reasons[0])
    outcomes = [
        _outcome(config, steps, quorum, ending)
        for quorum in answer.outcomes
        for ending in _endings(config, steps, [frozenset(ring) for ring in quorum.running])
    ]
    race = ["which side fences first"] * (len(outcomes) > len(answer.outcomes))
    return replace(
        answer,
        outcomes=outcomes,
        depends_on=[*answer.depends_on, *race],
        assumptions=[*answer.assumptions, *_ASSUMED],
        next_failure="",
    )


def _endings(config: Config, steps: Sequence[Step], quorate: Sequence[Nodes]) -> Iterator[_Ending]:
    fencing, last = fencing_of(config), steps[-1].after
    rings = last.rings if config.no_quorum_policy == "ignore" else quorate
    reset: Nodes = frozenset()
    if fencing.is_diskless:
        rings = [ring for ring in quorate if len(ring) > 1 or not config.corosync.is_two_node]
        reset = last.running.difference(*rings)
    missing, before = set[str](), frozenset(config.names)
    for step in steps:
        is_clean = step.kind in {"shutdown", "stop"}
        missing = (
            missing | (set() if is_clean else before - step.after.running)
        ) - step.after.running
        before = step.after.running
    if not (config.stonith_enabled and rings):
        yield _Ending(tuple(rings), reset=reset)
        return

    def victims(ring: Nodes) -> Nodes:
        lost = (last.running | missing) - ring
        is_cut_off = ring <= last.isolated
        reachable = (n for n in lost if not is_cut_off or fencing.by_disk(n))
        return frozenset(n for n in reachable if fencing.can_fence(ring, n))

    def delay(ring: Nodes) -> tuple[int, int]:
        """Until all other rings are gone."""
        delays = [fencing.delay(node) for other in rings if other != ring for node in other]
        return max((d[0] for d in delays), default=0), max((d[1] for d in delays), default=0)

    able = [r for r in rings if all(other == r or other <= victims(r) for other in rings)]
    winners = [ring for ring in able if not any(delay(o)[1] < delay(ring)[0] for o in able)]
    winners = able if fencing.stagger else winners
    for ring in winners:
        unclean = (last.running | missing) - ring - victims(ring)
        yield _Ending((ring,), victims(ring) - reset, reset, unclean)
    if not winners:
        yield _Ending(tuple(rings), reset=reset, unclean=last.running | missing)
    elif winners[1:] and not fencing.stagger:
        yield _Ending((), frozenset[str]().union(*map(victims, winners)), reset)


def _fate(
    config: Config, resource: Resource, goal: Key, ending: _Ending, up: Nodes
) -> tuple[str, Nodes]:
    """In words, and the nodes on which it may run."""
    scheduler, cluster = scheduler_of(config), config.corosync
    if reason := scheduler.why_unknown([goal]) or scheduler.units[goal].unmanaged:
        return f"unknown: {reason}", frozenset()
    stays = "runs on where it ran, if that node is up; it is not recovered"
    if ending.unclean and scheduler.requires_fencing(resource.members[0]):
        return f"{stays} while {listed(cluster, ending.unclean)} cannot be fenced", frozenset()
    if not ending.rings:
        is_frozen = config.no_quorum_policy == "freeze" and up
        return f"{stays} without quorum" if is_frozen else "stopped", frozenset()
    texts, everywhere = [], frozenset[str]()
    for ring in ending.rings:
        lost = set(config.names) - ring
        try:
            outcomes = placements(config, [goal], lost)
        except TooManyPlacements:
            return "unknown: scores leave too many placements open", frozenset()
        ends = [running(config, placed)[goal] for placed in outcomes]
        nodes = frozenset[str]().union(*ends)
        verb = "promoted" if goal.is_promoted else "runs"
        options = [f"{verb} on {listed(cluster, nodes, 'or' if len({*ends}) > 1 else 'and')}"]
        options *= bool(nodes)
        if not all(ends):
            causes = causes_of(config, [goal], outcomes[ends.index(frozenset())], lost)
            options.append(
                f"{'not promoted' if goal.is_promoted else 'stopped'}: {'; '.join(causes)}"
            )
        texts.append(", or ".join(options))
        everywhere |= nodes
    outside = up.difference(*ending.rings) & scheduler.possible(goal)
    if (outside and not resource.clone) or (outside and goal.is_promoted):
        until = "" if config.no_quorum_policy == "freeze" else " until it has stopped"
        texts.append(f"if it ran on {listed(cluster, outside, 'or')}, also there{until}")
    return "; and at the same time ".join(texts), everywhere


def _outcome(
    config: Config, steps: Sequence[Step], quorum: WhatIfOutcome, ending: _Ending
) -> WhatIfOutcome:
    cluster, scheduler = config.corosync, scheduler_of(config)
    up = steps[-1].after.running - ending.fenced - ending.reset
    fates = {
        resource.name: _fate(config, resource, goal, ending, up)
        for resource in config.resources
        if (goal := scheduler.goal(resource)) and not resource.members[0].is_fence_device
    }
    parts = [
        f"{listed(cluster, nodes)} {agreeing(nodes, 'is', 'are')} {what}"
        for nodes, what in (
            (ending.fenced, "fenced"),
            (ending.reset, "reset by SBD"),
            (ending.unclean, "UNCLEAN"),
        )
        if nodes
    ]
    sides = " | ".join(listed(cluster, ring) for ring in ending.rings)
    parts.append(
        f"{'split brain: ' * (len(ending.rings) > 1)}{sides or 'no node'} may run resources"
    )
    summary = "; ".join(parts)

    def cell(node: str) -> Cell:
        if node not in up:
            word = (
                "fenced" if node in ending.fenced else "reset" if node in ending.reset else "down"
            )
            return (
                Cell(("UNCLEAN",), Look.WAITING)
                if node in ending.unclean
                else Cell((word,), Look.DOWN)
            )
        names = [written(name) for name, (_, nodes) in fates.items() if node in nodes]
        return Cell(("may run:", *names), Look.ACTIVE) if names else Cell(("up",), Look.IDLE)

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
        [*quorum.details, *((written(name), text) for name, (text, _) in fates.items())],
        {
            **quorum.data,
            "fenced": sorted(ending.fenced | ending.reset),
            "resources": {name: {"text": t, "nodes": sorted(n)} for name, (t, n) in fates.items()},
        },
        partial(_picture, config, rows, summary),
    )


def _picture(config: Config, rows: Sequence[Row], summary: str) -> str:
    body = drawn(config.names, rows, is_refutation=False)
    return titled(
        body, [f"{written(config.name)}: {summary}"], [row.event for row in rows]
    ).source()
