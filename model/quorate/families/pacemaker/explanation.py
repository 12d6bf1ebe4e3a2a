"""Tells a run of the specs in Pacemaker's words, with the setting that is to blame."""

import shlex
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from quorate.checker.model import Context
from quorate.families.common.votequorum.explanation import listed, moments
from quorate.families.common.votequorum.model import Standing
from quorate.families.pacemaker.config import Config
from quorate.families.pacemaker.fencing import fencing_of, seconds
from quorate.families.pacemaker.listing import score_text
from quorate.families.pacemaker.ordering import RISING, Operation, closure, ordering_of
from quorate.families.pacemaker.placement import Key, scheduler_of
from quorate.families.pacemaker.simulation import Placed, running
from quorate.families.pacemaker.subsystems import Subsystem
from quorate.families.pacemaker.table import Cell, Look, Row, RunTable
from quorate.system.spec.instance import SpecInstance
from quorate.system.spec.interpreter import SpecRun, SpecState, SpecStep
from quorate.text import capital, enumerated, written

_Told = tuple[Sequence[str], Sequence[Row], Iterable[str]]
"""The columns, the rows and the conclusion."""

_MOST_CAUSES = 3


def explain(
    scenario: Subsystem, instance: SpecInstance, run: SpecRun, context: Context
) -> RunTable:
    match scenario.kind:
        case "takeover" | "race":
            columns, rows, conclusion = _partitions(scenario, instance, run)
        case "crash" | "beside":
            columns, rows, conclusion = _placements(scenario, run)
        case "failback":
            columns, rows, conclusion = _failback(scenario, run)
        case "start" | "stop" | "all":
            columns, rows, conclusion = _transition(scenario, run)
    sentences = iter(conclusion)
    # The configuration is not to blame for what a broken rule does.
    ending = (next(sentences), *(() if context.mutant else sentences))
    actions = [None, *(step.action for step in run.steps)]
    rows = [replace(row, action=action) for row, action in zip(rows, actions, strict=True)]
    return RunTable(scenario.subject.name, columns, rows, ending, context)


def _partitions(scenario: Subsystem, instance: SpecInstance, run: SpecRun) -> _Told:
    config, is_race = scenario.subject, scenario.kind == "race"
    role = "" if is_race else "promoted" if scenario.resource.is_promotable else "runs"
    states = [run.initial, *(step.state for step in run.steps)]
    rows = []
    for moment, state, step in zip(
        moments(config.corosync, instance, run), states, [None, *run.steps], strict=True
    ):
        own = _fencing_event(scenario, step) if step else ""
        cells = [_node_cell(config, n, moment.now.get(n), state, role) for n in config.names]
        rows.append(Row(own or moment.event, cells, "" if own else moment.counts))
    return (
        config.names,
        rows,
        _why_none_is_left(config, run) if is_race else _why_twice(scenario, run),
    )


def _has(state: SpecState, attribute: str, node: str) -> bool:
    return any(member.name == node for member in state.get(attribute, ()))


def _node_cell(
    config: Config, node: str, standing: Standing | None, state: SpecState, role: str
) -> Cell:
    if standing is None:
        is_fenced = _has(state, "fenced", node) or _has(state, "ordered", node)
        return Cell(("fenced" if is_fenced else "down",), Look.DOWN)
    lines = ["quorate" if standing.is_quorate else "no quorum"] * standing.is_decided
    if standing.is_decided and len(standing.ring) < len(config.nodes):
        others = standing.ring - {node}
        lines.append(f"with {listed(config.corosync, others)}" if others else "alone")
    lines = lines or ["has not noticed"]
    lines += ["taken for fenced"] * _has(state, "fenced", node)
    lines += ["to be fenced"] * _has(state, "ordered", node)
    if _has(state, "owners", node):
        return Cell((role, *lines), Look.ACTIVE)
    return Cell(tuple(lines), Look.WAITING if _has(state, "ordered", node) else Look.IDLE)


def _fencing_event(scenario: Subsystem, step: SpecStep) -> str:
    """Empty for an action of corosync."""
    config, fencing, name = scenario.subject, fencing_of(scenario.subject), written(scenario.about)
    if "node" not in step.arguments:
        return ""
    node = written(step.arguments["node"].name)
    target = step.arguments["target"].name if "target" in step.arguments else config.names[0]
    devices = [written(device.name) for way in fencing.ways[target][:1] for device in way]
    is_promoted = scenario.kind == "takeover" and scenario.resource.is_promotable
    start, stop = ("promotes", "demotes") if is_promoted else ("starts", "stops")
    runs_on = f", which reports success although {written(target)} still runs"
    waited = f" ({seconds(fencing.wait)})" if fencing.wait else ""
    return {
        "activate": f"{node} {start} {name}.",
        "deactivate": f"{node} {stop} {name}.",
        "fence": f"{node} fences {written(target)} with {enumerated(devices or [''])}"
        f"{runs_on * _has(step.state, 'running', target)}.",
        "wait_for_watchdog": f"{node} waits for stonith-watchdog-timeout{waited}, and then takes "
        f"{written(target)} for fenced.",
        "order_fencing": f"{node} tells {enumerated(devices or [''])} to fence {written(target)}.",
        "power_off": f"{node} is fenced.",
        "reset": f"SBD resets {node}.",
    }.get(step.action, "")


def _why_twice(scenario: Subsystem, run: SpecRun) -> Iterator[str]:
    config, fencing, last = scenario.subject, fencing_of(scenario.subject), run.steps[-1].state
    state = "is promoted" if scenario.resource.is_promotable else "runs"
    yield f"{written(scenario.about)} {state} on {listed(config.corosync, last['owners'])} at once."
    first = scenario.resource.members[0]
    survivors = sorted(node.name for node in last["fenced"] & last["owners"])
    if not config.stonith_enabled:
        yield "stonith-enabled is false, so a lost node is assumed to run nothing (rule F4)."
    elif not scheduler_of(config).requires_fencing(first):
        yield f"{written(first.name)} has requires={first.requires}, so it waits for no fencing."
    elif not survivors:
        yield "startup-fencing is false, so a node never seen is assumed to run nothing (rule F5)."
        return
    else:
        why = fencing.why_unreliable(survivors[0]) or fencing.why_watchdog_is_late
        why = why or "SBD resets a node only when it loses quorum, and this one has not"
        yield f"{written(survivors[0])} has not been stopped: {why}."
        if config.corosync.device and "sync_timeout" in why:
            longer = config.sync_timeout + 5000
            yield (
                f"Set SBD_WATCHDOG_TIMEOUT to {seconds(longer)}, and stonith-watchdog-timeout to "
                f"{seconds(2 * longer)}."
            )
        return
    policy = f"no-quorum-policy={config.no_quorum_policy}"
    if last["owners"] <= last["quorate"]:
        yield "Both sides are quorate, so this lasts as long as the split."
    elif config.no_quorum_policy in {"ignore", "freeze"} or first.requires == "nothing":
        yield f"With {policy}, the side without quorum keeps it as long as the split lasts."
    else:
        yield f"With {policy}, the side without quorum gives it up, but nobody waits for that."


def _why_none_is_left(config: Config, run: SpecRun) -> Iterator[str]:
    actions = {step.action for step in run.steps}
    if "reset" in actions:
        yield "No node is left to run resources."
        why = "with two_node, when it is alone" if config.corosync.is_two_node else "without quorum"
        yield f"SBD without a disk resets a node {why}; add a QDevice or an SBD disk (rule B2)."
    elif "power_off" in actions:
        yield "The two sides have fenced each other, and no node is left to run resources."
        yield (
            "Both may fence, and neither waits longer than the other (rule F8). Set "
            "pcmk_delay_base for the node that should survive, or priority-fencing-delay."
        )
    else:
        yield "No node is left that may run resources."


def _unit_name(config: Config, key: Key) -> str:
    resource = config.resource[key.primitive]
    return f"the promoted {written(resource.name)}" if key.is_promoted else written(key.primitive)


def _placed(scenario: Subsystem, state: SpecState) -> Placed:
    cut = scenario.cut
    hosts = {u.name: frozenset(cut.nodes[h.name] for h in hs) for u, hs in state["placed"].items()}
    return {key: hosts[unit] for key, unit in cut.unit.items()}


def _shown(scenario: Subsystem, placed: Placed) -> dict[str, frozenset[str]]:
    """The nodes of each resource, and of the promoted role; the one in question comes first."""
    config, shown = scenario.subject, dict[str, frozenset[str]]()
    for key, nodes in placed.items():
        resource = config.resource[key.primitive]
        name = written(resource.name) + " (promoted)" * key.is_promoted
        shown[name] = shown.get(name, nodes) & nodes
    return shown


def _placements(scenario: Subsystem, run: SpecRun) -> _Told:
    config, cluster = scenario.subject, scenario.subject.corosync
    idle = [Cell(("online",), Look.IDLE)] * len(config.nodes)
    rows, lost = [Row("All nodes are online.", idle)], ""
    for step in run.steps:
        placed, phase = _placed(scenario, step.state), step.state["phase"]
        lost = next((scenario.cut.nodes[host.name] for host in step.state["lost"]), "")
        shown = {} if phase == "stopped" else _shown(scenario, running(config, placed))
        rest = {
            name: nodes - shown.get(f"{name} (promoted)", set()) for name, nodes in shown.items()
        }
        where = [f"{name} on {listed(cluster, nodes)}" for name, nodes in rest.items() if nodes]
        where[4:] = [f"{len(where) - 4} more"] * (len(where) > 4)
        fenced = "is fenced" if config.stonith_enabled else "is assumed to be off"
        fenced = "is not fenced in maintenance-mode" if config.maintenance_mode else fenced
        event = {"crash": f"{written(lost)} crashes.", "fence": f"{written(lost)} {fenced}."}.get(
            step.action,
            f"Pacemaker runs {enumerated(where)}." if where else "Pacemaker starts nothing.",
        )
        cells = []
        for node in config.names:
            names = [name for name, nodes in rest.items() if node in nodes]
            if node == lost:
                is_clean = phase in {"clean", "recovered"} and not config.maintenance_mode
                cells.append(
                    Cell(("offline",), Look.DOWN) if is_clean else Cell(("UNCLEAN",), Look.WAITING)
                )
            else:
                cells.append(Cell(tuple(names), Look.ACTIVE) if names else idle[0])
        rows.append(Row(event, cells))
    placed = _placed(scenario, run.steps[-1].state)
    if scenario.kind == "beside":
        return config.names, rows, _why_apart(scenario, placed)
    return config.names, rows, _why_down(scenario, placed, lost, run.steps[-1].state["phase"])


def _why_apart(scenario: Subsystem, placed: Placed) -> Iterator[str]:
    config = scenario.subject
    user, used = next((a, b) for a, b in scenario.uses if placed[b] and placed[a] - placed[b])
    there = listed(config.corosync, placed[user] - placed[used])
    yield f"{_unit_name(config, user)} is placed on {there}, without {_unit_name(config, used)}."
    need = next(
        need
        for need in ordering_of(config).needs
        if (Key(need.user), scheduler_of(config).key_of(need.provider)) == (user, used)
    )
    role = "the Promoted role of " * used.is_promoted
    yield (
        f"{written(need.user)} {need.reason}. Colocate {written(scenario.about)} with {role}"
        f"{written(config.resource[used.primitive].name)}, with the score INFINITY."
    )


def _why_down(scenario: Subsystem, placed: Placed, lost: str, phase: str) -> Iterator[str]:
    config, fencing = scenario.subject, fencing_of(scenario.subject)
    name, node = written(scenario.about), written(lost)
    down = "is not promoted" if scenario.resource.is_promotable else "stays stopped"
    has_quorum = lost in fencing.quorate_after_crash or config.no_quorum_policy == "ignore"
    if phase in {"running", "recovered"}:
        causes = [*causes_of(config, scenario.goals, placed, {lost} - {""})] or ["no node is used"]
        when = f"After the crash of {node}, {name} {down}" if lost else f"{name} cannot run at all"
        more = "; and more" * (len(causes) > _MOST_CAUSES)
        yield f"{when}: {'; '.join(causes[:_MOST_CAUSES])}{more}."
        yield from [*dict.fromkeys(_remedies(config, placed, lost))][:_MOST_CAUSES]
        scheduler = scheduler_of(config)
        if all(len(scheduler.possible(key) - {lost}) > 1 for key in placed):
            yield "Only scores choose among these nodes, and quorate allows every choice (rule P1)."
    elif fencing.resets_after_crash(lost):
        yield f"After the crash of {node}, {name} {down}: SBD resets the nodes that are left."
        yield "Without a disk, SBD needs quorum, and with two_node both nodes (rules B1 and B2)."
    elif has_quorum:
        why = fencing.why_not_fenced(lost)
        yield f"After the crash of {node}, {name} {down}: no device can fence {node} ({why})."
        yield f"{node} stays UNCLEAN, and every start waits for its fencing (rule F3)."
    else:
        yield f"After the crash of {node}, {name} {down}: the other nodes have no quorum."
        yield f"With no-quorum-policy={config.no_quorum_policy}, they start nothing (rules N2, N3)."


def causes_of(
    config: Config, goals: Sequence[Key], placed: Placed, lost: set[str]
) -> Iterator[str]:
    """Why something that the goals require has no node, although all that it follows have one."""
    scheduler = scheduler_of(config)
    for key in scheduler.required(goals):
        unit, name = scheduler.units[key], _unit_name(config, key)
        if placed[key] or not all(placed[primary] for primary in unit.follows):
            continue
        reasons = [unit.unmanaged] if unit.unmanaged and lost else []
        reasons += ["its clone-max or promoted-max is 0"] * (not unit.instances)
        hosts = [node for node in config.names if node not in lost]
        is_banned = all(node in unit.bans for node in hosts)
        for node in () if reasons else hosts:
            apart = [primary for primary in unit.follows if node not in placed[primary]]
            near = [primary for primary in unit.avoids if node in placed[primary]]
            if apart and not (is_banned and node in unit.bans):
                primary, by = apart[0], unit.follows[apart[0]]
                where = listed(config.corosync, placed[primary])
                by = f" ({written(by)})" if by else ""
                reasons.append(f"{name} must be with {_unit_name(config, primary)}{by}, on {where}")
            elif node in unit.bans or node in unit.doubts:
                reasons.append(unit.bans.get(node) or unit.doubts[node])
            elif near:
                other, by = _unit_name(config, near[0]), written(unit.avoids[near[0]])
                reasons.append(f"{by} keeps {name} away from {other}, on {written(node)}")
        resource, reasons = config.resource[key.primitive], [*dict.fromkeys(reasons)]
        if reasons and resource is not config.resource[goals[0].primitive]:
            reasons[0] = f"it needs {written(resource.name)}, and {reasons[0]}"
        yield from reasons
        return


def _remedies(config: Config, placed: Placed, lost: str) -> Iterator[str]:
    scheduler = scheduler_of(config)
    for key in (key for key, nodes in placed.items() if not nodes):
        member = config.primitive[key.primitive]
        for ban in scheduler.units[key].locations:
            if ban.id.startswith("cli-ban-") and ban.score < 0 and ban.node != lost:
                name = written(shlex.quote(ban.resource))
                yield (
                    f"A move or ban left {written(ban.id)} behind. To clear it: pcs resource clear "
                    f"{name} (or crm resource clear {name})."
                )
        if any(0 < member.migration_threshold <= count for _, count in member.fail_counts):
            name = written(shlex.quote(member.name))
            yield f"To reset the fail count: pcs resource cleanup {name} (or crm resource cleanup)."


def _failback(scenario: Subsystem, run: SpecRun) -> _Told:
    (scores, stickiness), name = scenario.preferences, written(scenario.about)
    nodes, texts = [*scores], {node: score_text(score) for node, score in scores.items()}
    first, second, third = (nodes[step.state["owner"].index] for step in run.steps)

    def row(event: str, owner: str, down: str = "") -> Row:
        cells = {node: Cell((f"score {text}",), Look.IDLE) for node, text in texts.items()}
        cells |= {owner: Cell((name,), Look.ACTIVE), down: Cell(("offline",), Look.DOWN)}
        return Row(event, [cells[node] for node in nodes])

    rows = [
        row("All nodes are online.", ""),
        row(f"{name} starts on {written(first)}.", first),
        row(f"{written(first)} crashes, and {name} starts on {written(second)}.", second, first),
        row(f"{written(first)} returns, and {name} moves to {written(third)}.", third),
    ]
    keys = (
        Key(m.name)
        for r in scheduler_of(scenario.subject).companions(scenario.resource)
        for m in r.members
    )
    units = scheduler_of(scenario.subject).units
    ids = sorted({c.id for key in keys for c in units[key].locations if c.node == third})
    moved = [f"A move left {written(i)} behind; clear it." for i in ids if i.startswith("cli-")]
    return (
        nodes,
        rows,
        [
            f"{name} moves back to {written(third)}: its score there is {texts[third]} "
            f"({enumerated([*map(written, ids or ['no constraint'])])}), against "
            f"{texts[second]} and a stickiness of {score_text(stickiness)} on {written(second)}.",
            *moved,
        ],
    )


def _transition(scenario: Subsystem, run: SpecRun) -> _Told:
    operations = {task: operation for operation, task in scenario.tasks.items()}
    done = [operations[step.arguments["task"].name] for step in run.steps]
    primitives = [*dict.fromkeys(operation.primitive for operation in scenario.tasks)]
    states = dict.fromkeys(primitives, "Started" if scenario.kind == "stop" else "Stopped")
    for primitive, action in scenario.tasks:
        states |= {primitive: "Promoted"} if action == "demote" else {}
        if action == "promote" and Operation(primitive, "start") not in scenario.tasks:
            states[primitive] = "Unpromoted"

    def row(event: str) -> Row:
        looks = {"Stopped": Look.IDLE, "Unpromoted": Look.WAITING}
        return Row(event, [Cell((s,), looks.get(s, Look.ACTIVE)) for s in states.values()])

    what = {"start": "Resources are to start", "stop": "Resources are to stop"}
    rows = [row(f"{what.get(scenario.kind, 'A transition begins')}, as in a failover.")]
    for primitive, action in done:
        started = "Unpromoted" if scenario.subject.resource[primitive].is_promotable else "Started"
        after = {"start": started, "stop": "Stopped", "promote": "Promoted", "demote": "Unpromoted"}
        states[primitive] = after[action]
        rows.append(row(f"Pacemaker {action}s {written(primitive)}."))
    if scenario.kind == "all":
        return primitives, rows, _why_stuck(scenario, done)
    return primitives, rows, _why_too_early(scenario, done)


def _why_stuck(scenario: Subsystem, done: Sequence[Operation]) -> Iterator[str]:
    ordering = ordering_of(scenario.subject)
    waiting = [operation for operation in scenario.tasks if operation not in done]
    first = next(o for o in waiting if o in closure(ordering.before(o), ordering.before))
    loop = [o for o in closure([first], ordering.before) if first in closure([o], ordering.before)]
    waits = (wait for o in loop for wait in ordering.waits[o] if wait.first in loop)
    ids = sorted({written(wait.order.id) for wait in waits if wait.order})
    yield f"{capital(str(first))} waits for itself, through {enumerated(ids)}."
    yield "Remove or reverse one of these." if ids[1:] else "Remove or reverse it."


def _why_too_early(scenario: Subsystem, done: Sequence[Operation]) -> Iterator[str]:
    config = scenario.subject
    first, then = next((a, b) for a, b in scenario.demands if b in done and a not in done)
    yield f"Nothing makes {then} wait for {first}."
    provider, user = (first, then) if then.action in RISING else (then.inverse, first.inverse)
    for need in ordering_of(config).needs:
        if (need.user, need.provider) == (user.primitive, provider):
            yield f"{written(need.user)} {need.reason}."
    ends = config.resource[provider.primitive], config.resource[user.primitive]
    orders = [
        o for o in config.orders if (config.resource[o.first], config.resource[o.then]) == ends
    ]
    wanted = f"first-action={provider.action} and then-action=start"
    if ends[0] is ends[1]:
        names = written(provider.primitive), written(user.primitive)
        yield f"In the group {written(ends[0].name)}, put {names[0]} before {names[1]}."
    elif not orders:
        names = written(ends[0].name), written(ends[1].name)
        yield f"Add an order of {names[0]}, then {names[1]}, with {wanted}."
    else:
        meaning = f"{orders[0].first_action}, then {orders[0].then_action}"
        meaning += ", and is not symmetrical" * (not orders[0].symmetrical)
        yield f"The order {written(orders[0].id)} means {meaning}; it needs {wanted}, symmetrical."
