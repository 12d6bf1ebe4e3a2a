"""How long Pacemaker waits for corosync and for fencing before it recovers resources (rules T)."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.checker.waits import Part, Wait
from quorate.errors import Place
from quorate.families.corosync.waits import NO_TOKEN, MembershipChange, membership_wait
from quorate.families.kit.timers import Timer
from quorate.families.pacemaker.config import MEASURED_FENCING, Config
from quorate.families.pacemaker.fencing.config import FenceDevice
from quorate.families.pacemaker.fencing.rules import WATCHDOG, fencing_of
from quorate.families.pacemaker.fencing.settings import Kind
from quorate.families.pacemaker.platforms import platform_of
from quorate.text import written

_LONGEST_USUAL_TIMEOUT = 2 * 3_600_000
_GIVES_UP = (
    "{} only says when Pacemaker gives up, so lowering it speeds up no takeover. Time a fencing "
    f"test, and state the result as {MEASURED_FENCING} in the settings file."
)
_SCHEDULING = Wait((Part("Pacemaker plans the recovery", 0, 4, "T5"),))


def takeover_wait(config: Config, change: MembershipChange) -> Wait:
    membership = membership_wait(config.corosync, change)
    if config.unbounded_delay and (change.lost or change.is_planned):
        return Wait(unknown=config.unbounded_delay)
    if not membership.parts:
        return membership
    if not config.has_corosync_conf:
        return NO_TOKEN
    if (cloud := platform_of(config)).name:
        token, *others = membership.parts
        floor = f"The guides for {cloud.name} prescribe a token of {cloud.token}."
        membership = replace(membership, parts=(replace(token, obstacle=floor), *others))
    if not config.stonith_enabled:
        return Wait.in_turn([membership, _SCHEDULING])
    targets, tried = sorted(change.lost), fencing_of(config).tried
    waits = [_fencing_wait(config, change, target) for target in targets]
    devices = [name for target in targets for name in tried[target]]
    is_parallel = config.concurrent_fencing and len({*devices}) == len(devices)
    fencing = Wait.either(waits) if is_parallel else Wait.in_turn(waits)
    parts = tuple(part for part in fencing.parts if part.most)
    fencing = replace(fencing, parts=parts, shortest=max(wait.least for wait in waits))
    return Wait.in_turn([membership, _SCHEDULING, fencing])


def _option(config: Config, what: str, name: str, least: int, most: int) -> Part:
    setting, place = config.option_name(name), config.places.get(name)
    return Part(what, least / 1000, most / 1000, "T1", setting, place)


def _fencing_wait(config: Config, change: MembershipChange, target: str) -> Wait:
    lacks_majority = 2 * len(change.lost | change.absent) >= len(config.nodes)
    delay = config.priority_fencing_delay if config.has_priorities and lacks_majority else 0
    what = f"the delay if {written(target)} has the highest priority"
    priority = Wait((_option(config, what, "priority-fencing-delay", 0, delay),))
    waits = [*_successes(config, change, target)]
    unfenced = Wait(unknown=f"no remaining node can fence {written(target)}")
    return Wait.in_turn([priority, Wait.either(waits or [unfenced])])


def _successes(config: Config, change: MembershipChange, target: str) -> Iterator[Wait]:
    """Yield the wait for each level or device that may be the first to succeed (T2)."""
    fencing, survivors = fencing_of(config), {*config.names} - change.lost - change.absent
    # The cached rules may belong to an equal configuration with other lines.
    usable = {
        device.name: device
        for device in config.devices
        if device.name in fencing.tried[target] and fencing.users[device.name] & survivors
    }
    working = {name for name in usable if not fencing.obstacle(usable[name], target)}
    working |= {WATCHDOG} if fencing.by_watchdog(target) else set()
    certain = working
    if config.corosync.sites and (change.kind == "lose-site" or change.divides):
        certain = working - {n for n in usable if fencing.kind(usable[n]) is not Kind.DISK}
    waits = {name: _device_wait(config, device, target) for name, device in usable.items()}
    waits[WATCHDOG] = _watchdog_wait(config, target)
    timed = (name for name, device in usable.items() if fencing.kind(device) is not Kind.DISK)
    successes = waits | {name: _success(config, waits[name]) for name in timed}
    if not (levels := fencing.levels(target)):
        # The devices are tried in any order, so the longest path has the failures first.
        yield from (successes[name] for name in usable if name in working)
        order = sorted(
            usable, key=lambda name: (name in certain, name in working, -waits[name].most)
        )
        levels = [(name,) for name in (*order, WATCHDOG)]
    failures: list[Wait] = []
    for level in levels:
        attempt = Wait.in_turn(waits[name] for name in level if name in waits)
        if working.issuperset(level):
            yield Wait.in_turn([*failures, *(successes[name] for name in level if name in waits)])
        if certain.issuperset(level):
            return
        failures.append(replace(attempt, shortest=0))


def _success(config: Config, attempt: Wait) -> Wait:
    """Replace a device's timeout with the measured time. A failure can still use it up (T6)."""
    *delays, limit = attempt.parts
    if not config.measured_fencing:
        return Wait((*delays, replace(limit, obstacle=_GIVES_UP.format(limit.setting))))
    seconds, place = config.measured_fencing / 1000, config.places.get(MEASURED_FENCING)
    wait = Wait((*delays, Part(limit.what, 0, seconds, "T6", MEASURED_FENCING, place)))
    if seconds > limit.most:
        reason = f"{MEASURED_FENCING} exceeds {limit.setting}, so fencing can time out"
        return replace(wait, unknown=reason)
    return wait


def _watchdog_wait(config: Config, target: str) -> Wait:
    if not (wait := fencing_of(config).wait):
        return Wait(unknown="the files lack /etc/sysconfig/sbd, which sets SBD_WATCHDOG_TIMEOUT")
    what = f"the watchdog resets {written(target)}"
    return Wait((_option(config, what, "stonith-watchdog-timeout", wait, wait),))


def _device_wait(config: Config, device: FenceDevice, target: str) -> Wait:
    def parameter(what: str, name: str, least: int, most: int) -> Part:
        place = device.places.get(name, device.place)
        return Part(what, least / 1000, most / 1000, "T1", name, place)

    fencing, name = fencing_of(config), written(device.name)
    least, most = device.delay_range(target)
    base = max(0, least - device.own_delay)
    delays = (
        parameter(f"the fixed delay of {name}", "pcmk_delay_base", base, base),
        parameter(f"the random delay of {name}", "pcmk_delay_max", 0, most - least),
        parameter(f"the agent's delay of {name}", "delay", device.own_delay, device.own_delay),
    )
    what = f"{name} fences {written(target)}"
    setting, timeout = fencing.timeout_parameter(device, target)
    if fencing.kind(device) is Kind.DISK:
        if not (config.sbd and (msgwaits := config.sbd.msgwaits)):
            return Wait(unknown="the files lack the output of sbd dump, which shows msgwait")
        least, most = min(msgwaits), max(msgwaits)
        action = Part(what, least / 1000, most / 1000, "T1", "msgwait", msgwaits[most])
    elif timeout:
        action = parameter(what, setting, 0, timeout)
    else:
        action = _option(config, what, "stonith-timeout", 0, config.stonith_timeout)
    return Wait((*delays, action))


def timer_values(config: Config) -> Iterator[Timer]:
    """Yield the timers that have a default other than 0."""

    def timer(
        name: str,
        value: int,
        default: int,
        place: Place | None,
        if_short: str = "fencing times out",
        *,
        gives_up: bool = True,
    ) -> Timer:
        effect = if_short if value < 1000 * default else "a recovery can wait that long"
        return Timer(name, value / 1000, default, "seconds", value / 1000, effect, place, gives_up)

    name = "stonith-timeout"
    yield timer(config.option_name(name), config.stonith_timeout, 60, config.places.get(name))
    for device in config.devices:
        timeouts = {device.timeout_name: device.timeout, "pcmk_off_timeout": device.off_timeout}
        for name, timeout in timeouts.items():
            yield timer(name, timeout or 0, 60, device.places.get(name))
    if (sbd := config.sbd) and fencing_of(config).uses_sbd:
        resets = "a brief pause resets a node"
        yield timer(
            "SBD_WATCHDOG_TIMEOUT", sbd.watchdog_timeout, 5, sbd.place, resets, gives_up=False
        )
        for time, place in sbd.msgwaits.items():
            yield timer("msgwait", time, 10, place, gives_up=False)
    for action, timeout, place in config.operation_timeouts:
        # Vendors prescribe an hour or two for large databases, which is over 100 times the default.
        if not 20_000 < timeout <= _LONGEST_USUAL_TIMEOUT:
            yield timer(f"the {action} timeout", timeout, 20, place, "the operation times out")
