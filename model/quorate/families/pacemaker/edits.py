"""The changes that `advise` tries, with the commands of pcs and crmsh that make and undo each."""

import shlex
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import count
from typing import Any, TypeAlias, TypeVar

from quorate.checker.family import ByHand, Command, Commands, Edit
from quorate.families.common.votequorum.edits import quorum_edits
from quorate.families.pacemaker.config import (
    Colocation,
    Config,
    Location,
    Order,
    Primitive,
    Resource,
)
from quorate.families.pacemaker.fencing.config import FenceDevice, FenceLevel
from quorate.families.pacemaker.fencing.rules import fencing_of, seconds
from quorate.families.pacemaker.listing import constraint_line, score_text
from quorate.families.pacemaker.ordering import Need, Operation, closure, ordering_of
from quorate.families.pacemaker.placement import Key, scheduler_of
from quorate.text import enumerated, written

_T = TypeVar("_T")
_Steps: TypeAlias = Sequence[Command | ByHand]
_Constraint: TypeAlias = Location | Colocation | Order

_DELAY = 15_000


def edits_of(config: Config) -> Iterator[Edit[Config]]:
    """Those that undo a plain mistake come first. `advise` combines two at most, so more of them
    are also offered as one, with those that they call for: fencing needs devices, and these a
    delay."""
    corrections = [*_corrections(config)]
    yield from corrections
    chain = corrections[:1]
    while 0 < len(chain) < 20 and (edit := next(_corrections(chain[-1].config), None)):
        chain.append(edit)
    if len(chain) > 1 and (max(len(chain), len(corrections)) > 2 or not config.stonith_enabled):
        # Fencing is switched on last: without its devices, Pacemaker would start nothing.
        typed = chain if config.stonith_enabled else [*chain[1:], chain[0]]
        make = tuple(step for edit in typed for step in edit.commands.make)
        undo = tuple(step for edit in reversed(typed) for step in edit.commands.undo)
        decision = ", then ".join(edit.decision for edit in typed)
        yield Edit(chain[-1].config, decision, Commands(make=make, undo=undo))
    yield from _loosened(config)
    for change in quorum_edits(config.corosync) if config.has_corosync_conf else ():
        if change.config.names == config.names:
            yield Edit(replace(config, corosync=change.config), change.decision, change.commands)


def _corrections(config: Config) -> Iterator[Edit[Config]]:
    for edits in (_options, _leftovers, _devices, _delay, _sbd_times, _missing_constraints):
        yield from edits(config)


def _edit(config: Config, decision: str, make: _Steps, undo: _Steps, **fields: Any) -> Edit[Config]:
    return Edit(replace(config, **fields), decision, Commands(make=tuple(make), undo=tuple(undo)))


def _either(pcs: str, crm: str) -> _Steps:
    """A line that is pasted must do the change once, so the one for crmsh is a comment."""
    return [Command(f"pcs {pcs}"), Command(f"# or: crm {crm}")]


def _property(name: str, value: str) -> _Steps:
    return _either(f"property set {name}={value}", f"configure property {name}={value}")


def _swapped(items: Iterable[_T], old: _T, *new: _T) -> tuple[_T, ...]:
    return tuple(kept for item in items for kept in (new if item == old else [item]))


def _with_member(config: Config, member: Primitive, **fields: Any) -> tuple[Resource, ...]:
    resource = config.resource[member.name]
    members = _swapped(resource.members, member, replace(member, **fields))
    return _swapped(config.resources, resource, replace(resource, members=members))


def _free_id(config: Config, wanted: str) -> str:
    constraints: Iterable[_Constraint] = (*config.locations, *config.colocations, *config.orders)
    taken = {*config.resource, *(constraint.id for constraint in constraints)}
    return next(name for n in count() if (name := f"{wanted}-{n}" if n else wanted) not in taken)


def _options(config: Config) -> Iterator[Edit[Config]]:
    for name, wanted in (
        ("stonith-enabled", True),
        ("startup-fencing", True),
        ("maintenance-mode", False),
        ("stop-all-resources", False),
    ):
        field, new, old = name.replace("-", "_"), str(wanted).lower(), str(not wanted).lower()
        if getattr(config, field) != wanted:
            make, undo = _property(name, new), _property(name, old)
            yield _edit(config, f"set {name} to {new}", make, undo, **{field: wanted})


def _leftovers(config: Config) -> Iterator[Edit[Config]]:
    for location in {c.id: c for c in config.locations if c.id.startswith("cli-")}.values():
        yield _without(config, location.id)
    for node in (node for node in config.nodes if node.standby):
        name, nodes = (
            shlex.quote(node.name),
            _swapped(config.nodes, node, replace(node, standby=False)),
        )
        make = _either(f"node unstandby {name}", f"node online {name}")
        undo = _either(f"node standby {name}", f"node standby {name}")
        yield _edit(config, f"take {written(node.name)} out of standby", make, undo, nodes=nodes)
    for member in config.primitive.values():
        name = shlex.quote(member.name)
        if any(0 < member.migration_threshold <= times for _, times in member.fail_counts):
            yield _edit(
                config,
                f"reset the fail count of {written(member.name)}",
                [
                    ByHand("Find out first why it failed"),
                    *_either(*[f"resource cleanup {name}"] * 2),
                ],
                [ByHand("A fail count cannot be put back")],
                resources=_with_member(config, member, fail_counts=()),
            )
        is_single = config.resource[member.name].clone is None and not member.is_fence_device
        if member.requires in {"nothing", "quorum"} and is_single:
            make, undo = (
                _either(
                    f"resource meta {name} requires={to}", f"resource meta {name} set requires {to}"
                )
                for to in ("fencing", member.requires)
            )
            resources = _with_member(config, member, requires="fencing")
            decision = f"let {written(member.name)} wait for fencing"
            yield _edit(config, decision, make, undo, resources=resources)


def _parameter(device: str, name: str, value: str) -> _Steps:
    """An empty value removes it."""
    device, crm = (
        shlex.quote(device),
        f"set {name} {shlex.quote(value)}" if value else f"delete {name}",
    )
    return _either(
        f"stonith update {device} {shlex.quote(f'{name}={value}')}",
        f"resource param {device} {crm}",
    )


def _devices(config: Config) -> Iterator[Edit[Config]]:
    fencing, known = fencing_of(replace(config, stonith_enabled=True)), config.names
    missing = [n for n in known if known[1:] and not fencing.can_fence(frozenset(known) - {n}, n)]
    folded = {node.casefold() for node in known}
    astray = [d for d in fencing.devices if any(h.casefold() not in folded for h in d.hosts or ())]
    if len(missing) == len(astray) == 1:
        (node,), (device,) = missing, astray
        hosts = (*(host for host in device.hosts or () if host.casefold() in folded), node)
        check = ByHand(
            f"Make sure that {device.name} really switches {node} off. If it has a pcmk_host_map, "
            "correct the name there instead"
        )
        yield _edit(
            config,
            f"let {written(device.name)} list {written(node)}",
            [check, *_parameter(device.name, "pcmk_host_list", " ".join(hosts))],
            _parameter(device.name, "pcmk_host_list", " ".join(device.hosts or ())),
            devices=_swapped(config.devices, device, replace(device, hosts=hosts)),
        )
    elif missing and not fencing.is_diskless:
        names = {node: _free_id(config, f"fence-{node}") for node in missing}
        make, undo, levels = list[Command | ByHand](), list[Command | ByHand](), [*config.levels]
        for node, name in names.items():
            own, listed = shlex.quote(name), shlex.quote(f"pcmk_host_list={node}")
            make += _either(
                f"stonith create {own} <agent> {listed} <parameters>",
                f"configure primitive {own} stonith:<agent> params {listed} <parameters>",
            )
            undo += _either(f"stonith delete {own}", f"configure delete {own}")
            if taken := [level.index for level in config.levels if level.node == node]:
                levels.append(FenceLevel(node, max(taken) + 1, (name,)))
                make.append(
                    Command(f"pcs stonith level add {max(taken) + 1} {shlex.quote(node)} {own}")
                )
        primitives = (Primitive(name, "stonith:<agent>") for name in names.values())
        yield _edit(
            config,
            f"add a fence device for {enumerated([*map(written, missing)])}",
            make,
            undo,
            resources=(*config.resources, *(Resource((primitive,)) for primitive in primitives)),
            devices=(
                *config.devices,
                *(FenceDevice(name, (node,)) for node, name in names.items()),
            ),
            levels=tuple(levels),
        )


def _delay(config: Config) -> Iterator[Edit[Config]]:
    fencing, (first, *others) = fencing_of(config), config.names
    is_race = config.corosync.is_two_node or config.no_quorum_policy == "ignore"
    is_open = not (fencing.stagger or any(map(fencing.sooner, config.names)))
    if not (is_race and is_open and len(others) == 1 and all(fencing.ways.values())):
        return
    devices, make, undo = config.devices, list[Command | ByHand](), list[Command | ByHand]()
    for device in (way[0] for way in fencing.ways[first][: 1 if config.levels else None]):
        delays = {**dict(device.delays), first: fencing.delay(others[0])[1] + _DELAY}
        devices = _swapped(devices, device, replace(device, delays=tuple(delays.items())))
        for steps, values in ((make, delays), (undo, dict(device.delays))):
            times = {node: f"{delay // 1000}s" for node, delay in values.items()}
            by_node = ";".join(f"{node}:{time}" for node, time in times.items())
            value = by_node if fencing.lists(device, others[0]) else times.get(first, "")
            steps.extend(_parameter(device.name, "pcmk_delay_base", value))
    decision = f"delay the fencing of {written(first)}, so that it wins a split"
    yield _edit(config, decision, make, undo, devices=devices)


def _sbd_times(config: Config) -> Iterator[Edit[Config]]:
    fencing, sbd = fencing_of(config), config.sbd
    if not (sbd and fencing.is_diskless and (fencing.why_watchdog_is_late or not fencing.wait)):
        return
    least = config.sync_timeout + 5000 if config.corosync.device else 0
    watchdog = max(least, sbd.watchdog_timeout)
    if (watchdog, 2 * watchdog) == (sbd.watchdog_timeout, config.watchdog_timeout):
        return

    def in_file(time: int) -> _Steps:
        line = f"SBD_WATCHDOG_TIMEOUT={time // 1000}"
        text = f"On every node, write {line} in /etc/sysconfig/sbd; then restart the cluster"
        return [ByHand(text)] * (watchdog != sbd.watchdog_timeout)

    def wait(time: int) -> _Steps:
        return _property("stonith-watchdog-timeout", str(time // 1000) if time >= 0 else "-1")

    # Pacemaker shuts down whenever its wait is shorter than the watchdog time.
    yield _edit(
        config,
        f"give the watchdog {seconds(watchdog)}, and wait {seconds(2 * watchdog)} for it",
        [*wait(2 * watchdog), *in_file(watchdog)],
        [*in_file(sbd.watchdog_timeout), *wait(config.watchdog_timeout)],
        sbd=replace(sbd, watchdog_timeout=watchdog),
        watchdog_timeout=2 * watchdog,
    )


def _adding(constraint: _Constraint) -> _Steps:
    name = shlex.quote(f"id={constraint.id}")
    match constraint:
        case Order(first=first, then=then):
            pcs = (
                f"order {constraint.first_action} {shlex.quote(first)} then "
                f"{constraint.then_action} {shlex.quote(then)} kind={constraint.kind} "
                f"symmetrical={str(constraint.symmetrical).lower()} {name}"
            )
        case Colocation(resource=resource, primary=primary):
            dependent, primary = (
                f"{role} " * (role != "Started") + shlex.quote(side)
                for role, side in ((constraint.role, resource), (constraint.primary_role, primary))
            )
            pcs = f"colocation add {dependent} with {primary} {score_text(constraint.score)} {name}"
        case Location(resource=resource, node=node):
            names = shlex.join((constraint.id, resource, node))
            pcs = f"location add {names} {score_text(constraint.score)}"
    crm = f"configure {shlex.join(constraint_line(constraint))}"
    if isinstance(constraint, Location) and constraint.role != "Started":
        return [Command(f"crm {crm}")]
    return _either(f"constraint {pcs}", crm)


def _deleting(name: str) -> _Steps:
    return _either(
        f"constraint delete {shlex.quote(name)}", f"configure delete {shlex.quote(name)}"
    )


def _parts(config: Config, name: str) -> list[_Constraint]:
    constraints: Iterable[_Constraint] = (*config.locations, *config.colocations, *config.orders)
    return [constraint for constraint in constraints if constraint.id == name]


def _without(config: Config, name: str) -> Edit[Config]:
    first, *others = _parts(config, name)
    has_rule = others or (isinstance(first, Location) and first.condition)
    undo = [ByHand(f"Add {name} again, as it is in the CIB now")] if has_rule else _adding(first)
    fields = {
        field: tuple(c for c in getattr(config, field) if c.id != name)
        for field in ("locations", "colocations", "orders")
    }
    return _edit(config, f"remove the constraint {written(name)}", _deleting(name), undo, **fields)


def _missing_constraints(config: Config) -> Iterator[Edit[Config]]:
    ordering, scheduler = ordering_of(config), scheduler_of(config)
    for need in ordering.needs:
        user, provider = config.resource[need.user], config.resource[need.provider.primitive]
        start, used = Operation(need.user, "start"), scheduler.key_of(need.provider)
        if user is provider:
            continue
        starts_after = need.provider in closure([start], ordering.before)
        if not (
            starts_after and start.inverse in closure([need.provider.inverse], ordering.before)
        ):
            yield _ordered(config, need, user, provider)
        if used not in closure([Key(need.user)], lambda key: scheduler.units[key].follows):
            is_everywhere = scheduler.units[used].instances == len(config.nodes)
            follows_user = Key(user.members[0].name) in scheduler.required([used])
            if not (is_everywhere or follows_user):
                name = _free_id(config, f"{user.name}-with-{provider.name}")
                role: Any = "Promoted" if used.is_promoted else "Started"
                new = Colocation(name, user.name, provider.name, primary_role=role)
                primary = "the promoted " * used.is_promoted + written(provider.name)
                decision = f"colocate {written(user.name)} with {primary}"
                colocations = (*config.colocations, new)
                yield _edit(
                    config, decision, _adding(new), _deleting(name), colocations=colocations
                )


def _ordered(config: Config, need: Need, user: Resource, provider: Resource) -> Edit[Config]:
    """An order between the two is replaced, unless it is part of one with sets."""
    action = need.provider.action
    same = (o for o in config.orders if (o.first, o.then) == (provider.name, user.name))
    old = next((order for order in same if len(_parts(config, order.id)) == 1), None)
    name = _free_id(config, f"{action}-{provider.name}-then-{user.name}")
    new = Order(name, provider.name, user.name, action)
    make = [_adding(new), _deleting(old.id) if old else ()]
    undo = [_adding(old) if old else (), _deleting(name)]
    # Adding first leaves no moment without an order, but pcs refuses two with the same actions.
    if old and (old.first_action, old.then_action) == (action, "start"):
        make, undo = make[::-1], undo[::-1]
    return _edit(
        config,
        f"order {written(user.name)} after {Operation(provider.name, action)}",
        [*make[0], *make[1]],
        [*undo[0], *undo[1]],
        orders=(*(order for order in config.orders if order != old), new),
    )


def _loosened(config: Config) -> Iterator[Edit[Config]]:
    """For resources that fewer than two nodes are open to, and for loops of orders."""
    scheduler, ordering, names = scheduler_of(config), ordering_of(config), dict[str, None]()
    for key, unit in scheduler.units.items():
        is_tight = len(scheduler.possible(key).difference(unit.doubts)) - len(unit.avoids) < 2
        if is_tight and not config.primitive[key.primitive].is_fence_device:
            bans = (c.id for c in unit.locations if c.score < 0 and not c.condition)
            names |= dict.fromkeys((*bans, *unit.avoids.values()))
    for then, waits in ordering.waits.items():
        loops = (w for w in waits if w.order and then in closure([w.first], ordering.before))
        names |= dict.fromkeys(wait.order.id for wait in loops if wait.order)
    yield from (_without(config, name) for name in names if not name.startswith("cli-"))
