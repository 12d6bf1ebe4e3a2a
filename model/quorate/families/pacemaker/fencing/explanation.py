"""Tells a run of the specs of fencing, with the setting that is to blame."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from quorate.families.corosync.explanation import Standings, device_cell, listed, moments, side_of
from quorate.families.kit.runs import Cell, Look, Row
from quorate.families.pacemaker.config import Config
from quorate.families.pacemaker.fencing.rules import fencing_of, seconds
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.subsystems import Subsystem
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecRun, SpecState, SpecStep
from quorate.text import enumerated, written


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
        return Told(config.names, rows, _why_none_is_left(config, run), config.names, _stops(run))
    owners = {node.name for node in states[-1]["owners"]}
    return Told(config.names, rows, _why_twice(scenario, run), owners, _unfenced(scenario, run))


def _has(state: SpecState, attribute: str, node: str) -> bool:
    return any(member.name == node for member in state.get(attribute, ()))


def _node_cell(node: str, now: Standings, state: SpecState, role: str) -> Cell:
    standing = now.get(node)
    if standing is None:
        is_fenced = _has(state, "fenced", node) or _has(state, "ordered", node)
        return Cell(("fenced" if is_fenced else "down",), Look.DOWN)
    lines, look = ["undecided"], Look.IDLE
    if standing.is_decided:
        lines = ["quorate" if standing.is_quorate else "no quorum"]
        look = Look.ACTIVE if standing.is_quorate else Look.WAITING
    if _has(state, "fenced", node):
        lines.append("taken for fenced")
    if _has(state, "ordered", node):
        lines.append("to be fenced")
        look = Look.WAITING
    roles = (role,) if _has(state, "owners", node) else ()
    return Cell(tuple(lines), look, roles, side_of(now, node))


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
    runs_on = ""
    if _has(step.state, "running", target):
        runs_on = f", which reports success although {written(target)} still runs"
    waited = f" ({seconds(fencing.wait)})" if fencing.wait else ""
    return {
        "activate": f"{node} {start} {name}.",
        "deactivate": f"{node} {stop} {name}.",
        "fence": f"{node} fences {written(target)} with {enumerated(devices or [''])}{runs_on}.",
        "wait_for_watchdog": f"{node} waits for stonith-watchdog-timeout{waited}, and then takes "
        f"{written(target)} for fenced.",
        "order_fencing": f"{node} tells {enumerated(devices or [''])} to fence {written(target)}.",
        "power_off": f"{node} is fenced.",
        "reset": f"SBD resets {node}.",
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


def _stops(run: SpecRun) -> dict[str, str]:
    """What has stopped each node that did not crash."""
    causes = {"power_off": "fenced by the other side", "reset": "SBD has reset it"}
    return {s.arguments["node"].name: causes[s.action] for s in run.steps if s.action in causes}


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
