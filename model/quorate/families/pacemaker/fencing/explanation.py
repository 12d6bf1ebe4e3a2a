"""Explains a fencing counterexample, and names the setting that causes it."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from quorate.families.corosync.explanation import Standings, device_cell, listed, moments, side_of
from quorate.families.kit.runs import Cell, Look, Row
from quorate.families.pacemaker.fencing.rules import fencing_of, seconds
from quorate.families.pacemaker.fencing.settings import delay_settings
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.subsystems import Subsystem
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecRun, SpecState, SpecStep
from quorate.text import enumerated, written

_TRIGGERS = {
    "crash": "a node crashes",
    "isolation": "a node is isolated",
    "partition": "the network is partitioned",
}


@dataclass(frozen=True)
class Told:
    """A run with its conclusion, the columns in which it goes `wrong`, and the cause in each."""

    columns: Sequence[str]
    rows: Sequence[Row]
    conclusion: Iterable[str]
    wrong: Collection[str]
    causes: Mapping[str, str] = field(default_factory=dict)


def partitions(scenario: Subsystem, instance: SpecInstance, run: SpecRun) -> Told:
    config, is_race = scenario.subject, scenario.kind == "race"
    role = ""
    if not is_race:
        verb = "promoted" if scenario.resource.is_promotable else "runs"
        role = f"{written(scenario.about)} {verb}"
    states = [run.initial, *(step.state for step in run.steps)]
    rows = []
    for moment, state, step in zip(
        moments(config.corosync, instance, run), states, [None, *run.steps], strict=True
    ):
        own = _fencing_event(scenario, step) if step else ""
        cells = [_node_cell(name, moment.now, state, role) for name in config.names]
        device = device_cell(config.corosync, moment)
        rows.append(Row(own or moment.event, cells, "" if own else moment.counts, witness=device))
    if is_race:
        return Told(config.names, rows, _why_none_is_left(scenario, run), config.names, _stops(run))
    owners = {node.name for node in states[-1]["owners"]}
    return Told(config.names, rows, _why_twice(scenario, run), owners, _unfenced(scenario, run))


def _has(state: SpecState, attribute: str, node: str) -> bool:
    return any(member.name == node for member in state.get(attribute, ()))


def _node_cell(node: str, now: Standings, state: SpecState, role: str) -> Cell:
    standing = now.get(node)
    if standing is None:
        is_fenced = _has(state, "fenced", node) or _has(state, "ordered", node)
        return Cell(("fenced" if is_fenced else "down",), Look.DOWN)
    lines, look = ["re-forming"], Look.IDLE
    if standing.is_decided:
        lines = ["quorate" if standing.is_quorate else "no quorum"]
        look = Look.ACTIVE if standing.is_quorate else Look.WAITING
    if _has(state, "fenced", node):
        lines.append("considered fenced")
    if _has(state, "ordered", node):
        lines.append("to be fenced")
        look = Look.WAITING
    roles = (role,) if _has(state, "owners", node) else ()
    return Cell(tuple(lines), look, roles, side_of(now, node))


def _fencing_event(scenario: Subsystem, step: SpecStep) -> str:
    """The sentence that describes a fencing step, or an empty string for a corosync action."""
    config, fencing, name = scenario.subject, fencing_of(scenario.subject), written(scenario.about)
    if "node" not in step.arguments:
        return ""
    node = written(step.arguments["node"].name)
    target = step.arguments["target"].name if "target" in step.arguments else config.names[0]
    way = next(iter(fencing.ways[target]), ())
    if step.action == "fence":
        way = fencing.unreliable_way(target, step.arguments["node"].name) or way
    devices = [written(device.name) for device in way]
    is_promoted = scenario.kind == "takeover" and scenario.resource.is_promotable
    start, stop = ("promotes", "demotes") if is_promoted else ("starts", "stops")
    runs_on = ""
    if _has(step.state, "running", target):
        runs_on = f", which reports success although {written(target)} is still running"
    waited = f" ({seconds(fencing.wait)})" if fencing.wait else ""
    return {
        "activate": f"{node} {start} {name}.",
        "deactivate": f"{node} {stop} {name}.",
        "fence": f"{node} fences {written(target)} with {enumerated(devices or [''])}{runs_on}.",
        "wait_for_watchdog": f"{node} waits for stonith-watchdog-timeout{waited}, then considers "
        f"{written(target)} fenced.",
        "order_fencing": f"{node} tells {enumerated(devices or [''])} to fence {written(target)}.",
        "power_off": f"{node} is fenced.",
        "reset": f"{node} self-fences through SBD.",
    }.get(step.action, "")


def _unfenced(scenario: Subsystem, run: SpecRun) -> dict[str, str]:
    """`_why_twice` for the picture: why the last step did not wait for the earlier owner's end."""
    config, last = scenario.subject, run.steps[-1].state
    first = scenario.resource.members[0]
    if not config.stonith_enabled:
        cause = "not fenced: stonith-enabled=false"
    elif not scheduler_of(config).requires_fencing(first):
        cause = f"not fenced: requires={first.requires}"
    elif last["fenced"] & last["owners"]:
        return {node.name: "fencing has not stopped it" for node in last["fenced"] & last["owners"]}
    else:
        cause = "not fenced: startup-fencing=false"
    return {node.name: cause for node in last["owners"] - {run.steps[-1].arguments.get("node")}}


def _why_twice(scenario: Subsystem, run: SpecRun) -> Iterator[str]:
    config, fencing, last = scenario.subject, fencing_of(scenario.subject), run.steps[-1].state
    state = "be promoted" if scenario.resource.is_promotable else "run"
    yield (
        f"If nodes lose contact with each other, {written(scenario.about)} can {state} on "
        f"{listed(config.corosync, last['owners'])} at once."
    )
    first = scenario.resource.members[0]
    survivors = sorted(node.name for node in last["fenced"] & last["owners"])
    if not config.stonith_enabled:
        yield (
            "stonith-enabled is false, so Pacemaker assumes that an unreachable node has stopped "
            "its resources (rule F4)."
        )
    elif not scheduler_of(config).requires_fencing(first):
        yield (
            f"{written(first.name)} has requires={first.requires}, so it starts without waiting "
            "for fencing."
        )
    elif not survivors:
        yield (
            "startup-fencing is false, so Pacemaker assumes that a node it has not seen since "
            "startup runs no resources (rule F5)."
        )
        return
    else:
        fencings = (step.arguments for step in run.steps if step.action == "fence")
        fencers = {nodes["target"].name: nodes["node"].name for nodes in fencings}
        why = fencing.why_unreliable(survivors[0], fencers.get(survivors[0], ""))
        why = why or fencing.why_watchdog_is_late
        why = (
            why or "SBD resets a node only when it loses quorum, and this node has not lost quorum"
        )
        yield f"{written(survivors[0])} is considered fenced but is still running: {why}."
        if config.corosync.device and "sync_timeout" in why:
            longer = config.sync_timeout + 5000
            yield (
                f"Set SBD_WATCHDOG_TIMEOUT to {seconds(longer)}, and stonith-watchdog-timeout to "
                f"{seconds(2 * longer)}."
            )
        return
    policy = f"no-quorum-policy={config.no_quorum_policy}"
    if last["owners"] <= last["quorate"]:
        yield "Both sides are quorate, so both keep the resource until the network partition heals."
    elif config.no_quorum_policy in {"ignore", "freeze"} or first.requires == "nothing":
        yield (
            f"With {policy}, the side without quorum keeps the resource until the network "
            "partition heals."
        )
    else:
        yield (
            f"With {policy}, the side without quorum releases the resource, but the other side "
            "does not wait for it to finish."
        )


def _stops(run: SpecRun) -> dict[str, str]:
    """What has stopped each node that did not crash."""
    causes = {"power_off": "fenced by the other side", "reset": "self-fenced through SBD"}
    return {s.arguments["node"].name: causes[s.action] for s in run.steps if s.action in causes}


def _why_none_is_left(scenario: Subsystem, run: SpecRun) -> Iterator[str]:
    config, trigger = scenario.subject, _TRIGGERS[scenario.about]
    actions = {step.action for step in run.steps}
    if "reset" in actions:
        yield f"If {trigger}, SBD self-fencing can leave no node to run resources."
        why = (
            "that loses its peer in a two_node cluster"
            if config.corosync.is_two_node
            else "that loses quorum"
        )
        yield f"Diskless SBD resets a node {why}; add a QDevice or an SBD disk (rule B2)."
    elif "power_off" in actions:
        yield f"If {trigger}, the two sides can fence each other, leaving no node to run resources."
        parameter, has_priority_delay = delay_settings(config.version)
        alternative = ", or set priority-fencing-delay" if has_priority_delay else ""
        remedy = f"Set {parameter} for the node that should survive{alternative}."
        if (
            config.priority_fencing_delay
            and config.has_priorities
            and not fencing_of(config).stagger
        ):
            remedy = (
                "If the resources with the highest priority run on the node with the shorter "
                "delay, priority-fencing-delay makes the two delays equal."
            )
        yield f"Both sides are allowed to fence, and no delay decides the race (rule F8). {remedy}"
    else:
        yield f"If {trigger}, there may be no node left that is allowed to run resources."
