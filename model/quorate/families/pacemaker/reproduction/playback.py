"""Plays a run about fencing on real daemons, with stand-ins for the resource and the devices."""

import math
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from functools import partial

from quorate.checker.trace_lines import Replayed
from quorate.errors import InputError
from quorate.families.corosync.explanation import Moment, listed, moments
from quorate.families.corosync.model import Standing
from quorate.families.corosync.reproduction.daemons import NEVER, DaemonError, Layout
from quorate.families.corosync.reproduction.playback import (
    Change,
    changes_of,
    layout_of,
    make,
    names,
    refuse_unplayable,
    window_for,
)
from quorate.families.kit.cluster import Nodes
from quorate.families.kit.machines import same_machine
from quorate.families.kit.namespaces import NotSettled, with_retries
from quorate.families.kit.runs import Counterexample
from quorate.families.kit.scenario import ScenarioModel
from quorate.families.pacemaker.config import Config
from quorate.families.pacemaker.fencing.config import FenceDevice
from quorate.families.pacemaker.fencing.rules import fencing_of
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.reproduction.daemons import (
    Order,
    Pacemakers,
    pacemakers,
    why_unavailable,
)
from quorate.families.pacemaker.reproduction.stand_ins import ATTEMPTS, Device, Level, StandIns
from quorate.families.pacemaker.scenarios import PacemakerScenario
from quorate.report.text.reproduction import Comparison, PlayedStep, Reproduction
from quorate.spec.interpreter import SpecRun, SpecState
from quorate.text import number_of, written

LONGEST_TIME = 600
"""Of the delays and time-outs that a run waits for, in seconds."""

_PATIENCES = (1, 2)
"""Of each attempt."""
_SWITCH, _SHORT_TIMEOUT, _REACTION = 3, 10, 30
"""In seconds: what the power switch takes in a race, the shortest time-out that the daemons get in
place of a longer one, and how long they may take to begin an action."""

type Machines = Mapping[str, str | None]
"""For each node, the one that its fencing switches off; None for no node of the cluster."""


@dataclass(frozen=True)
class _Node:
    """What is compared of a node. None stands for what does not matter in this run."""

    is_up: bool
    is_quorate: bool | None = None
    runs_resource: bool | None = None
    is_to_be_fenced: bool | None = None


@dataclass(frozen=True)
class _Step:
    """`take` makes it happen. One without is taken together with the next."""

    text: str
    model: Mapping[str, _Node]
    take: Callable[[Pacemakers], None] | None = None


@dataclass(frozen=True)
class _Plan:
    """`steps` begin with the start. `remarks` are sentences on how the run is played."""

    stand_ins: StandIns
    steps: Sequence[_Step]
    remarks: Sequence[str]
    window: float = NEVER


def prepared(replayed: Replayed) -> Callable[[Callable[[str], None]], Reproduction]:
    """A function that plays the run, and tells its argument how far it is. It needs no solver, so
    several can run in threads."""
    scenario, model = replayed.scenario, replayed.model
    if not (
        isinstance(scenario, PacemakerScenario) and scenario.kind in {"takeover", "race", "crash"}
    ):
        raise InputError(
            "this counterexample is about the scheduler, and quorate can reproduce only quorum "
            "and fencing failures; use quorate show or crm_simulate"
        )
    assert isinstance(model, ScenarioModel)
    config, run = scenario.subject, model.run(replayed.trace)
    if fencing_of(config).uses_sbd:
        raise InputError(
            "this cluster uses SBD, which quorate does not run, since it resets machines; use "
            "quorate show"
        )
    if scenario.kind == "crash":
        plan = _failover(scenario, run)
    else:
        told = replayed.explanation()
        assert isinstance(told, Counterexample)
        plan = _partitions(scenario, run, [row.event for row in told.table.rows])
    refuse_unplayable(config.corosync, len(run.steps))
    if reason := why_unavailable(with_device=bool(config.corosync.device)):
        raise DaemonError(reason)
    return partial(_play, replayed, scenario, plan)


def _times(config: Config) -> list[int]:
    """All delays and time-outs of fencing, in seconds."""
    times = [config.stonith_timeout, config.priority_fencing_delay]
    for device in config.devices:
        times += [device.timeout or 0, device.off_timeout or 0, *dict(device.delays).values()]
        times += [device.random_delay, device.max_delay, device.own_delay, device.power_wait]
    return [milliseconds // 1000 for milliseconds in times if milliseconds >= 1000]


def _speed(config: Config) -> int:
    """The largest divisor of all times that leaves them long enough."""
    times = _times(config) or [1]
    most = min(min(times) // _SHORT_TIMEOUT, LONGEST_TIME)
    return max((d for d in range(1, most + 1) if math.gcd(*times) % d == 0), default=1)


def _longest(config: Config, speed: int) -> int:
    """The longest delay or time-out, in seconds. Raises `InputError` if it is too long."""
    longest = max(_times(config), default=0)
    if longest > LONGEST_TIME * speed:
        raise InputError(
            f"this counterexample may wait for a delay or timeout of {longest} s, and quorate "
            f"waits at most {LONGEST_TIME} s; use quorate show"
        )
    return longest // speed


def _machines(config: Config, owners: Nodes = frozenset()) -> Machines:
    """The machine that fencing switches off for each target. If several wrong machines are
    possible, the run needs one outside `owners`."""
    fencing, machines = fencing_of(config), dict[str, str | None]()
    for target in config.names:
        if not fencing.why_unreliable(target):
            machines[target] = target
            continue
        devices = (device for way in fencing.ways[target] for device in way)
        wrong = (device for device in devices if fencing.why_wrong_machine(device, target))
        plugs = {plug for device in wrong for plug in fencing.plugs(device, target)}
        named = [n for n in config.names if n != target and any(same_machine(n, p) for p in plugs)]
        machines[target] = min(named, key=owners.__contains__, default=None)
    return machines


def _stand_ins(scenario: PacemakerScenario, machines: Machines, speed: int | None) -> StandIns:
    """All times are divided by `speed`. Without one, fencing has no delay and a short time-out."""
    config = scenario.subject
    options = {
        "stonith-enabled": str(config.stonith_enabled).lower(),
        "startup-fencing": str(config.startup_fencing).lower(),
        "no-quorum-policy": config.no_quorum_policy,
    }
    if speed is None:
        options |= {"stonith-timeout": f"{_SHORT_TIMEOUT}s", "stonith-max-attempts": "1000"}
    else:
        options["stonith-timeout"] = _time(config.stonith_timeout, speed)
        options["priority-fencing-delay"] = _time(config.priority_fencing_delay, speed)
    numbers = {device.name: number for number, device in enumerate(config.devices, 1)}
    unknown = len(numbers) + 1
    levels = [
        Level(
            config.names.index(level.node) + 1,
            level.index,
            [numbers.get(name, unknown) for name in level.devices],
        )
        for level in config.levels
        if level.node in config.names
    ]
    devices = [_device(config, device, machines, speed) for device in config.devices]
    meta = {"priority": str(int(config.has_priorities))}
    if scenario.kind == "race":
        return StandIns(len(config.nodes), devices, levels, options, meta, first_owner=1)
    if requires := scenario.resource.members[0].requires:
        meta["requires"] = "fencing" if requires == "unfencing" else requires
    return StandIns(len(config.nodes), devices, levels, options, meta)


def _time(milliseconds: int, speed: int) -> str:
    """A scaled duration in seconds, without a unit because agents accept none."""
    return str(milliseconds // 1000 // speed)


def _device(config: Config, device: FenceDevice, machines: Machines, speed: int | None) -> Device:
    fencing = fencing_of(config)
    numbers: Mapping[str | None, int] = {n: number for number, n in enumerate(config.names, 1)}
    # Some versions take the first entry that a node's name begins with, so n10 comes before n1.
    targets = [name for name in reversed(config.names) if fencing.lists(device, name)]
    entries = [f"n{numbers[name]}:n{numbers.get(machines[name], 0)}" for name in targets]
    parameters = {"pcmk_host_map": ";".join(entries) or "n0:n0"}
    if speed is not None:
        bases = {n: max(0, dict(device.delays).get(n, 0) - device.own_delay) for n in targets}
        if any(bases.values()):
            entries = [f"n{numbers[name]}:{_time(base, speed)}" for name, base in bases.items()]
            parameters["pcmk_delay_base"] = ";".join(entries)
        most = device.max_delay
        if device.random_delay:
            most = min(bases.values(), default=0) + device.random_delay
        times = {
            "pcmk_delay_max": most,
            "pcmk_reboot_timeout": device.timeout,
            "pcmk_off_timeout": device.off_timeout,
            "delay": device.own_delay,
            "power_wait": device.power_wait,
        }
        parameters |= {key: _time(value, speed) for key, value in times.items() if value}
    users = fencing.users.get(device.name, frozenset())
    return Device(parameters, [numbers[name] for name in config.names if name not in users])


def _quorum(config: Config, is_quorate: bool) -> bool | None:
    return None if config.no_quorum_policy == "ignore" else is_quorate


def _failover(scenario: PacemakerScenario, run: SpecRun) -> _Plan:
    """A resource stays down after a crash, for want of fencing or of quorum."""
    config, name, last = scenario.subject, written(scenario.about), run.steps[-1].state
    hosts = scheduler_of(config).possible(scenario.goals[0])
    lost = next((scenario.cut.nodes[host.name] for host in last["lost"]), "")
    if last["phase"] not in {"waiting", "stopped"} or lost not in hosts or config.maintenance_mode:
        raise InputError(
            f"in this counterexample the scheduler keeps {name} down, and quorate can reproduce "
            "only quorum and fencing failures; use quorate show or crm_simulate"
        )
    speed = _speed(config)
    longest = _longest(config, speed) * max(1, len(config.devices))
    rest = frozenset(config.names) - {lost}

    def start(real: Pacemakers) -> None:
        real.want(lost)
        real.wait(lambda: real.owners, _REACTION * real.patience)
        for node in sorted(rest & hosts):
            real.want(node)
        real.settle(_REACTION * real.patience)

    def crash(real: Pacemakers) -> None:
        real.cut_power(lost)
        if config.corosync.device and config.corosync.device.on_node == lost:
            real.corosync.change(Layout(frozenset({rest})))
        seconds = _REACTION * real.patience + 2 * ATTEMPTS * longest
        if not real.settle(seconds, partial(real.switch, 0)):
            raise NotSettled("Pacemaker does not settle")

    idle = _Node(True, _quorum(config, True), False)
    after = _Node(True, _quorum(config, lost in fencing_of(config).quorate_after_crash), False)
    steps = [
        _Step("All nodes are online.", {}),
        _Step(
            f"Pacemaker runs {name} on {written(lost)}.",
            dict.fromkeys(config.names, idle) | {lost: _Node(True, idle.is_quorate, True)},
            start,
        ),
        _Step(
            f"{written(lost)} crashes, and Pacemaker attempts recovery.",
            dict.fromkeys(config.names, after) | {lost: _Node(False)},
            crash,
        ),
    ]
    remarks = [f"A stand-in for {name} starts on the node that crashes."]
    if speed > 1 and config.stonith_enabled:
        remarks.append(f"All fencing delays and timeouts are divided by {speed}.")
    return _Plan(_stand_ins(scenario, _machines(config), speed), steps, remarks)


def _partitions(scenario: PacemakerScenario, run: SpecRun, texts: Sequence[str]) -> _Plan:
    """A resource runs twice, or nodes fence each other."""
    config, cluster, is_race = scenario.subject, scenario.subject.corosync, scenario.kind == "race"
    course, changes = moments(cluster, scenario.instance, run), changes_of(cluster, run)
    delay = 2 * _longest(config, 1) if is_race else 0
    machines = _machines(config, names(run.steps[-1].state, "owners") if run.steps else frozenset())
    steps, victims = [_Step(text, {}) for text in texts], set[str | None]()
    for change in changes:
        first, state = change.steps[0], change.steps[-1].state
        if first.action == "fence":
            target = first.arguments["target"].name
            victims |= {machines[target]} - {target}
        # In the model, a device that misses its target stops no other node either.
        spared = victims - names(state, "owners")
        model = _modelled(config, course[change.last], state)
        model = {name: node for name, node in model.items() if name not in spared}
        take = partial(_take, change, course[max(0, change.first - 1)], delay)
        steps[change.last] = _Step(texts[change.last], model, take)
    if is_race:
        remark = f"The simulated fence devices take up to {_SWITCH} s."
    else:
        role = "the promoted role of " if scenario.resource.is_promotable else ""
        name = written(scenario.about)
        remark = f"quorate controlled where and when a stand-in for {role}{name} could run."
    stand_ins = _stand_ins(scenario, machines, 1 if is_race else None)
    return _Plan(stand_ins, steps, [remark], window_for(changes))


def _modelled(config: Config, moment: Moment, state: SpecState) -> dict[str, _Node]:
    """The modelled state of the nodes that are down or have decided. The daemons may give an order
    before the model does, so only those of the model are compared."""
    nodes = {}
    for name in config.names:
        if name not in moment.now:
            nodes[name] = _Node(False)
        elif moment.now[name].is_decided:
            nodes[name] = _Node(
                True,
                _quorum(config, moment.now[name].is_quorate),
                name in names(state, "owners") if "owners" in state else None,
                name in names(state, "ordered") or None,
            )
    return nodes


def _take(change: Change, before: Moment, delay: int, real: Pacemakers) -> None:
    """Replay a change on the real daemons. `delay` is how long the daemons may wait before they
    fence."""
    step, seconds = change.steps[0], _REACTION * real.patience
    node, target = (getattr(step.arguments.get(key), "name", "") for key in ("node", "target"))
    match step.action:
        case "activate":
            _activate(real, node)
        case "deactivate":
            if node in real.running:
                real.release(node)
                real.wait(lambda: node not in real.owners, seconds)
        case "order_fencing":
            _await_order(real, target, seconds + delay)
        case "power_off":
            for order in [order for order in real.pending if order.machine == node]:
                real.carry_out(order)
        case "fence":
            _fence(real, before.now[node].ring, target)
            if (target in real.running) == (target in names(step.state, "running")):
                _regroup(change, before, real)
        case _:
            _regroup(change, before, real)


def _activate(real: Pacemakers, node: str) -> None:
    """The start may wait for the fencing of a node that a wrong device has switched off."""

    def is_decided() -> bool:
        victims = {order.machine for order in real.orders if order.machine != order.target}
        for order in [order for order in real.pending if order.target in victims - real.running]:
            real.carry_out(order)
        return node in real.owners or node not in real.running

    if node in real.running:
        real.want(node, holds=True)
        real.wait(is_decided, _REACTION * real.patience)


def _regroup(change: Change, before: Moment, real: Pacemakers) -> None:
    layout = layout_of(real.corosync.cluster, change.steps[-1].state)
    is_start = change.steps[0].action == "start"
    if not is_start and not layout.awake <= real.running:
        return  # A device has switched off a node that runs in the model.
    for node in real.running - layout.awake - layout.paused:
        real.cut_power(node)
    make(real.corosync, change, before)
    real.start(layout.awake)


def _await_order(real: Pacemakers, target: str, seconds: float) -> None:
    """Meanwhile, the switch takes its time for the orders that it has."""

    def is_ordered() -> bool:
        if any(order.machine == target for order in real.pending):
            return True
        real.switch(_SWITCH)
        return target not in real.running or len(real.running) < 2

    real.wait(is_ordered, seconds)


def _fence(real: Pacemakers, ring: Nodes, target: str) -> None:
    """Orders were held back so far. Those that have timed out are given again."""

    def is_due(order: Order) -> bool:
        is_recent = time.time() < order.given_at + _SHORT_TIMEOUT / 2
        return is_recent and order.sender in ring and order.target == target

    def is_fenced() -> bool:
        for order in [*filter(is_due, real.pending)]:
            real.carry_out(order)
        return not ring & real.running or any(target in real.fenced(n) for n in ring & real.running)

    real.wait(is_fenced, _REACTION * real.patience)


def _observed(real: Pacemakers, model: Mapping[str, _Node]) -> dict[str, _Node]:
    def agrees(reports: Mapping[str, Standing]) -> bool:
        asked = reports.keys() & model.keys()
        return all(model[name].is_quorate in {None, reports[name].is_quorate} for name in asked)

    reports, nodes = real.corosync.observe(agrees), {}
    for name, modelled in model.items():
        if name not in real.running:
            nodes[name] = _Node(False)
            continue
        is_quorate = name in reports and reports[name].is_quorate
        is_ordered = any(order.machine == name for order in real.pending)
        nodes[name] = _Node(
            True,
            None if modelled.is_quorate is None else is_quorate,
            None if modelled.runs_resource is None else name in real.owners,
            None if modelled.is_to_be_fenced is None else is_ordered,
        )
    return nodes


def _play(
    replayed: Replayed, scenario: PacemakerScenario, plan: _Plan, progress: Callable[[str], None]
) -> Reproduction:
    retries: list[str] = []

    def tell(text: str) -> None:
        progress(f"retry {len(retries)}, {text}" if retries else text)

    attempt = partial(_attempt, replayed, scenario, plan, tell)
    played = with_retries(attempt, _PATIENCES, retries.append)
    progress("")
    return replace(played, conclusion=(*played.conclusion, *retries))


def _attempt(
    replayed: Replayed,
    scenario: PacemakerScenario,
    plan: _Plan,
    progress: Callable[[str], None],
    patience: float,
) -> Reproduction:
    config, played, is_reproduced = scenario.subject, [], True
    progress("Pacemaker starts")
    window = min(NEVER, 2 * patience * plan.window)
    with pacemakers(config.corosync, plan.stand_ins, patience, window) as real:
        real.boot()
        for number, step in enumerate(plan.steps):
            progress(f"step {number} of {len(plan.steps) - 1}")
            if step.take:
                step.take(real)
            observed = _observed(real, step.model) if step.model else {}
            played.append(PlayedStep(step.text, _comparisons(scenario, step.model, observed)))
            if not (is_reproduced := observed == step.model):
                break
        seen = [*_seen(scenario, real)]
    if is_reproduced:
        end = f": {replayed.violation}" if replayed.judged else ""
        conclusion = [f"The daemons reproduce the whole trace{end}."]
    else:
        conclusion = [
            f"The daemons diverge from the trace at {f'step {number}' if number else 'the start'}."
        ]
        if replayed.mutant:
            conclusion.append(
                f"The trace depends on a deliberately broken rule: {replayed.mutant.sentence}."
            )
    title = f"{replayed.title} of {written(config.name)}, on real Pacemaker daemons"
    return Reproduction(title, tuple(played), is_reproduced, (*conclusion, *seen, *plan.remarks))


def _first_miss(real: Pacemakers) -> Order | None:
    done = (order for order in real.orders if order not in real.pending)
    return next((order for order in done if order.machine != order.target), None)


def _seen(scenario: PacemakerScenario, real: Pacemakers) -> Iterator[str]:
    """Sentences on what the daemons did beside what is compared."""
    cluster = scenario.subject.corosync
    if order := _first_miss(real):
        machine = "no node of the cluster"
        if order.machine:
            machine = f"{written(order.machine)} instead, which is not modelled"
        yield f"The device for {written(order.target)} switched off {machine}."
    if scenario.kind == "crash":
        if failures := max(map(real.failures, real.running), key=len, default=[]):
            yield (
                f"Pacemaker has given up fencing {listed(cluster, failures)} after "
                f"{number_of(len(failures), 'attempt')} (the limit in this replay is {ATTEMPTS})."
            )
    elif scenario.kind == "takeover":
        if waiting := {order.target for order in real.pending}:
            yield (
                f"Pacemaker requested the fencing of {listed(cluster, waiting)}, and quorate held "
                "it back."
            )
        if stopping := real.stopping:
            yield f"The stop on {listed(cluster, stopping)} had begun, and quorate held it back."


def _comparisons(
    scenario: PacemakerScenario, model: Mapping[str, _Node], real: Mapping[str, _Node]
) -> tuple[Comparison, ...]:
    def phrase(node: _Node) -> str:
        parts = ["up" if node.is_up else "off"]
        if node.is_quorate is not None:
            parts.append("quorate" if node.is_quorate else "no quorum")
        if node.runs_resource is not None:
            verb = "runs" if node.runs_resource else "does not run"
            role = " as promoted" if scenario.resource.is_promotable else ""
            parts.append(f"{verb} {written(scenario.about)}{role}")
        if node.is_to_be_fenced:
            parts.append("fencing is pending")
        return "; ".join(parts)

    alike: dict[tuple[_Node, _Node], list[str]] = {}
    for name, node in model.items():
        alike.setdefault((node, real[name]), []).append(name)
    return tuple(
        Comparison(
            tuple(nodes),
            listed(scenario.subject.corosync, nodes),
            *(phrase(modelled), phrase(observed)),
            *(asdict(modelled), asdict(observed)),
        )
        for (modelled, observed), nodes in alike.items()
    )
