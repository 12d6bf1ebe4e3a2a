"""Every outcome of given steps, for `quorate what-if`."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import lru_cache, partial
from typing import Any

from quorate.checker.data_loss import in_the_end
from quorate.checker.family import Loaded
from quorate.checker.faults import Detail, Steps
from quorate.families.corosync.explanation import as_json, listed, quorate_rings, vote_counts
from quorate.families.corosync.waits import membership_changes
from quorate.families.corosync.what_if.answer import quorum_in_words
from quorate.families.corosync.what_if.partial import (
    faults_in_words,
    has_partial,
    partial_assumptions,
    partial_causes,
    votes_in_words,
    watchdog_assumption,
    with_faults,
)
from quorate.families.kit.cluster import Nodes
from quorate.families.kit.outcome_picture import pictured
from quorate.families.kit.runs import Row, RunTable
from quorate.families.kit.scenario import ask
from quorate.families.kit.steps import count_past, titles_of
from quorate.families.kit.what_if import course_of, next_failure, starting
from quorate.families.proxmox.config import Config
from quorate.families.proxmox.explanation import STYLE, called, cells, why_down
from quorate.families.proxmox.losses import losses_of
from quorate.families.proxmox.model import Rules
from quorate.families.proxmox.takeovers import possible_hosts
from quorate.families.proxmox.waits import takeover_wait
from quorate.families.proxmox.what_if.simulation import Course, Simulator, Stage
from quorate.report.text.what_if import Service, Violation, WhatIf, WhatIfOutcome
from quorate.text import agreeing, capital, number_of

_MOST_LINES = 12
_WORST_CASE = (
    "this is the worst case; a node that has stable quorum at least once a minute does not "
    "self-fence"
)
_ASSUMPTIONS = (
    "each guest starts out on the node that has its configuration file",
    "the cluster settles after each step, and nothing else fails",
    "every armed watchdog fires in time, and its node boots again",
    "the HA manager may choose any node that the rules allow",
)


def what_if(loaded: Loaded[Config], steps: Steps, detail: Detail, *, now: bool) -> WhatIf:
    """Simulate the steps, raising `InputError` for an invalid or impossible one."""
    cluster, answer = loaded.config.cluster, partial(_from_healthy, loaded, detail)
    return starting(loaded, cluster, steps, answer, now=now, detail=detail, follows_reboots=True)


@lru_cache(maxsize=4)
def _simulator(config: Config) -> Simulator:
    return Simulator(config)


def _from_healthy(loaded: Loaded[Config], detail: Detail, steps: Steps) -> WhatIf:
    config = loaded.config
    simulator = _simulator(config)
    courses = simulator.run(steps)
    reasons = [setting.reason for setting in config.cluster.unmodelled]
    reasons += [setting.told_for() for setting in config.unmodelled if not setting.guests]
    if reasons:
        return WhatIf(loaded, steps, reason=reasons[0])
    titles, effects = titles_of(steps, "All nodes are up."), []
    for number in range(count_past(steps), len(steps) + 1):
        possible = {_effects(config, course, number) for course in courses}
        effects.append(possible.pop() if len(possible) == 1 else "Several outcomes are possible.")
    lines = course_of(steps, titles, effects)
    endings = [[*_by_choice(simulator, course)] for course in courses]
    outcomes = [
        _with_takeover(config, course, detail, _outcome(simulator, course, steps, titles))
        for same in endings
        for course in same
    ]
    outcomes = [*{repr((o.summary, o.details, o.data, o.violations)): o for o in outcomes}.values()]
    further = partial(
        next_failure, config.cluster, steps, partial(_from_healthy, loaded, detail), "HA guest"
    )
    kinds = courses[0].kinds
    assumed = (*_ASSUMPTIONS, *partial_assumptions(kinds))
    if "freeze" in kinds:
        assumed = (*assumed, watchdog_assumption(config.cluster))
    if kinds & {"cut", "kill"} and config.ceph:
        assumed = (
            *assumed,
            "a node outside the corosync membership is also lost to Ceph",
        )
    answer = WhatIf(
        loaded,
        steps,
        outcomes,
        course=lines,
        isolated={node for course in courses for node in course.situation.isolated},
        assumptions=assumed,
        find_next_failure=None if has_partial(kinds) else further,
    )
    has_reboot = any("reboot" in step.text.casefold() for step in steps)
    causes = {
        "the nodes that the HA manager chooses": any(same[1:] for same in endings),
        "how long a reboot takes": has_reboot and courses[1:],
        "which watchdogs are armed by then": not (has_reboot or has_partial(kinds)) and courses[1:],
        **dict.fromkeys(partial_causes(kinds), True),
        "whether a thawed node regains its lock before its watchdog fires": "thaw" in kinds,
        "whether the program had armed the watchdog": "kill" in kinds and "restart" not in kinds,
    }
    return answer if answer.certain else replace(answer, depends_on=[*filter(causes.get, causes)])


def _with_takeover(
    config: Config, course: Course, detail: Detail, outcome: WhatIfOutcome
) -> WhatIfOutcome:
    """Add the wait after the last step, and the data that survives it."""
    ends = ((stage.situation, quorate_rings(stage.now)) for stage in course.stages[1:])
    changes = [*membership_changes(config.cluster, course.steps, ends)]
    if not any(changes):
        return outcome
    hosts = [_hosts(config, stage, detail) for stage in course.stages[:-1]]
    losses = [
        losses_of(config, one, before) if one and one.kind else {}
        for one, before in zip(changes, hosts, strict=True)
    ]
    outcome = replace(outcome, losses=in_the_end(losses))
    if not (change := changes[-1]):
        return outcome
    recovers_guest = any(
        service.runs is not False and hosts[-1][service.name] & change.lost
        for service in outcome.services
    )
    return replace(outcome, wait=takeover_wait(config, change, recovers_guest=recovers_guest))


def _hosts(config: Config, stage: Stage, detail: Detail) -> dict[str, Nodes]:
    """Return the nodes that each guest may be on."""
    simulator, rules = _simulator(config), Rules.of(config)
    hosts = {guest.id: frozenset({guest.node}) for guest in config.guests}
    for guest in rules.started:
        hosts[guest] = frozenset(status.node for status in simulator.statuses(stage, guest))
    if detail is Detail.ESTIMATE:
        hosts |= {guest: nodes | hosts[guest] for guest, nodes in possible_hosts(rules).items()}
    return hosts


def _by_choice(simulator: Simulator, course: Course) -> Iterator[Course]:
    """The course with the manager's best choices, and with all others if they leave more guests
    down."""

    def count_down(rules: Any) -> int:
        return sum(not rules.works(guest) for guest in rules.wanted)

    *earlier, last = course.stages
    best, others = [], []
    for part, states in zip(simulator.parts, last.states, strict=True):
        down = [(ask(part.instance, state, count_down), state) for state in states]
        least = min(count for count, _ in down)
        best.append(tuple(state for count, state in down if count == least))
        others.append(tuple(state for count, state in down if count > least) or best[-1])
    yield replace(course, stages=(*earlier, replace(last, states=tuple(best))))
    if others != best:
        yield replace(course, stages=(*earlier, replace(last, states=tuple(others))))


def _effects(config: Config, course: Course, number: int) -> str:
    stage = course.stages[number]
    counts = votes_in_words(config.cluster, stage.now, stage.situation)
    if not stage.reset:
        return counts
    verb = agreeing(stage.reset, "loses quorum and self-fences", "lose quorum and self-fence")
    if has_partial(course.kinds):
        verb = agreeing(stage.reset, "self-fences", "self-fence")
    return f"{listed(config.cluster, stage.reset)} {verb}. After that, {counts}"


def _outcome(
    simulator: Simulator, course: Course, steps: Steps, titles: Sequence[str]
) -> WhatIfOutcome:
    config, last = simulator.config, course.stages[-1]
    cluster, rings = config.cluster, quorate_rings(last.now)
    reset = frozenset[str]().union(*(stage.reset for stage in course.stages))
    unknown = {
        guest: setting.told_for(guest)
        for setting in config.unmodelled
        for guest in Rules.of(config).related([*filter(config.guest.get, setting.guests)])
    }
    fine, troubled = defaultdict[str, list[str]](list), defaultdict[str, list[str]](list)
    services, outside = [], []
    for guest in config.guests:
        if guest.id in unknown and guest.id in simulator.guests:
            text = f"unknown, because {unknown[guest.id]}"
            troubled[text].append(guest.id)
            if guest.state == "started":
                services.append(Service(guest.id, (), text, None, doubt=unknown[guest.id]))
        elif guest.state == "started":
            services.append(service := _service(simulator, course, guest.id))
            (fine if service.runs else troubled)[service.text].append(guest.id)
        elif guest.state in {None, "ignored"} and guest.node in course.restarted:
            text = f"outside HA: stopped with {listed(cluster, [guest.node])}, and not recovered"
            fine[text].append(guest.id)
            outside.append(guest.id)
    statuses = (*sorted(troubled.items()), *sorted(fine.items()))
    details = [(called(config, guests), text) for text, guests in statuses]
    if details[_MOST_LINES + 1 :]:
        details[_MOST_LINES:] = [("other guests", "see --json")]
    if last.view.unstable:
        details.append(("range", _WORST_CASE))
    parts = [
        quorum_in_words(cluster, last.now),
        *faults_in_words(cluster, last.situation, last.view),
    ]
    verb = agreeing(
        reset, "has self-fenced, stopping all its", "have self-fenced, stopping all their"
    )
    parts.append(f"{listed(cluster, reset)} {verb} guests" if reset else "no node has self-fenced")
    if waiting := course.waiting:
        parts.append(
            f"the shutdown of {listed(cluster, waiting)} waits for a guest that cannot move"
        )
    if down := sum(map(len, troubled.values())):
        parts.append(f"{number_of(down, 'HA guest')} down or at risk")
    summary = "; ".join(parts)
    data: dict[str, Any] = {
        "nodes": as_json(last.now),
        **last.view.to_json(),
        "reset": [name for name in cluster.names if name in reset],
        "guests": {
            guest: None
            if guest in unknown
            else [
                {"node": status.node, "state": status.state, "runs_on": sorted(status.runs_on)}
                for status in dict.fromkeys(simulator.statuses(last, guest))
            ]
            for guest in simulator.guests
        },
    }
    why = _effects(config, course, -1)
    if outside:
        why += f" Stopped and not managed by HA: {called(config, outside)}."
    notes = [f"{capital(_WORST_CASE)}."] if last.view.unstable else []
    return WhatIfOutcome(
        rings,
        summary,
        details,
        data,
        pictured(partial(_table, simulator, course, titles), steps, why, notes),
        services,
        data["reset"],
        votes=vote_counts(cluster, last.now),
        violations=[*_violations(config, course)],
        is_degraded=bool(outside),
    )


def _violations(config: Config, course: Course) -> Iterator[Violation]:
    cluster, alike = config.cluster, defaultdict[tuple[Nodes, Nodes], list[str]](list)
    for guest, old, new in dict.fromkeys(course.woken):
        alike[old, new].append(guest)
    for (old, new), guests in alike.items():
        text = (
            f"after the thaw, {called(config, guests)} can run on {listed(cluster, old)} and on "
            f"{listed(cluster, new or old, 'or')} at once, because a software watchdog cannot "
            "reset a frozen node"
        )
        yield Violation("dual-activity", text, sorted(old | new))


def _service(simulator: Simulator, course: Course, guest: str) -> Service:
    """Describe where the guest may run, and why it may be down."""
    config, (number, member) = simulator.config, simulator.guests[guest]
    instance, nodes, troubles = simulator.parts[number].instance, set(), dict[str, None]()
    stage, twice = course.stages[-1], set()
    for state in stage.states[number]:
        frozen = {node for node in state["runs"][member] if node.name in stage.situation.frozen}
        runs = state["runs"][member] - frozen
        awake = {**state, "runs": {**state["runs"], member: runs}}
        if frozen and not runs and state["located"][member] in frozen:
            troubles[f"is frozen with {listed(config.cluster, frozen)}, and not recovered"] = None
        elif not runs and state["located"][member].name in stage.view.unstable:
            troubles["stays down while the membership is unstable"] = None
        elif len(runs) > 1:
            twice |= runs
            troubles[f"runs twice, on {listed(config.cluster, runs)}"] = None
        elif ask(instance, awake, lambda rules: rules.works(member)):
            nodes |= runs
            if min(runs).name in stage.situation.stalled:
                troubles["hangs on the stalled disk, which HA does not notice"] = None
            elif min(runs).name in course.waiting:
                troubles["has to be stopped, so that the shutdown can finish"] = None
        else:
            troubles[why_down(config, instance, awake, member, guest)] = None
    texts = [f"runs on {listed(config.cluster, nodes, 'or')}"] if nodes else []
    texts += [*troubles][:1]
    if len(troubles) > 1:
        texts.append("has a similar problem on another node")
    names = [node.name for node in sorted(nodes | twice, key=lambda node: node.index)]
    return Service(guest, names, "; or ".join(texts), None if nodes and troubles else not troubles)


def _table(simulator: Simulator, course: Course, titles: Sequence[str]) -> RunTable:
    config, rows = simulator.config, []
    for event, stage in zip(titles, course.stages[-len(titles) :], strict=True):
        armed, roles = simulator.armed(stage.states), _roles(simulator, stage)
        plain = cells(config, stage.now, armed, stage.reset, roles)
        rows.append(Row(event, with_faults(config.cluster, plain, stage.situation, stage.view)))
    ends = (s for guest in simulator.guests for s in simulator.statuses(course.stages[-1], guest))
    failed = {end.node for end in ends if end.state == "error"} & course.situation.running
    return RunTable(config.cluster.names, rows, STYLE, config.cluster).marked(failed)


def _roles(simulator: Simulator, stage: Stage) -> dict[str, list[str]]:
    """Return the labels for each node's guests. An uncertain status ends with "?"."""
    roles = defaultdict[str, list[str]](list)
    for guest in simulator.guests:
        statuses = set(simulator.statuses(stage, guest))
        mark = "?" if len(statuses) > 1 else ""
        for status in sorted(statuses, key=repr):
            word = "runs" if status.runs_on else status.state.replace("started", "down")
            for node in status.runs_on or [status.node]:
                roles[node].append(f"{guest} {word}{mark}")
    return roles
