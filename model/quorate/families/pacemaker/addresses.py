"""Finds the virtual IP addresses that need not run where their service runs (rule P12)."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from functools import lru_cache, partial
from itertools import chain
from typing import NamedTuple

from quorate.checker.notes import NoteKind
from quorate.families.pacemaker.agents import (
    HELPERS,
    NETWORK,
    agent_of,
    data_directory,
    is_address,
    is_service,
    usual_directories,
)
from quorate.families.pacemaker.config import (
    HANA_AGENTS,
    Colocation,
    Config,
    Primitive,
    Resource,
    Role,
)
from quorate.families.pacemaker.fencing.notes import Remark
from quorate.families.pacemaker.ordering import closure
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.settings import promoted_role
from quorate.families.pacemaker.units import Key, key_named
from quorate.text import written

_APART = "so they may run on different nodes; add a colocation constraint"
_SERVER = re.compile(
    "(?i)nfsserver|exportfs|smb|samba|haproxy|iscsitarget|named|postfix|squid|tomcat|jboss|slapd"
    "|[a-z-]*ftpd|oracle|oralsnr|db2"
)


class _Placed(NamedTuple):
    """A top-level resource. For a promotable clone, each role is placed separately."""

    name: str
    role: Role = "Started"


type _Mistake = tuple[Primitive | Colocation, Remark]


def on_addresses(config: Config) -> Iterator[Remark]:
    """Yield the first mistake that is found about each address or constraint."""
    first = dict[Primitive | Colocation, Remark]()
    for subject, remark in chain(_any_instance(config), _only_ordered(config), _unattached(config)):
        first.setdefault(subject, remark)
    yield from first.values()
    if any(isinstance(subject, Primitive) for subject in first):
        return  # The misplaced address may be the one that SAP HANA lacks.
    followed = {config.resource[c.primary].name for c in config.colocations if c.score > 0}
    for member in config.primitive.values():
        if member.type in HANA_AGENTS and config.resource[member.name].name not in followed:
            text = (
                f"no IP address is colocated with the promoted {written(member.name)}, so no "
                "address moves to the new primary after a takeover"
            )
            yield Remark(NoteKind.DOUBTFUL, member.place, text, id="hana-without-address")


def _any_instance(config: Config) -> Iterator[_Mistake]:
    """Find the resources that follow a promotable clone without naming a role."""
    for colocation in config.colocations:
        clone, follower = config.resource[colocation.primary], config.resource[colocation.resource]
        is_for_any = colocation.primary_role == "Started" and colocation.score > 0
        if not (is_for_any and clone.is_promotable) or follower.clone:
            continue
        text = (
            f"the constraint {written(colocation.id)} places {written(colocation.resource)} "
            f"with any instance of {written(colocation.primary)}; to follow the primary, "
            f"specify the {promoted_role(config.version)} role"
        )
        others = [one.name for one in _companions(config, follower) if one != _Placed(clone.name)]
        singles = (config.resource[name] for name in others if not config.resource[name].clone)
        addresses = [m for resource in singles for m in resource.members if is_address(m)]
        stray = [address for address in addresses if _may_part(config, address, clone)]
        remark = partial(Remark, place=colocation.place, text=text)
        if stray and _are_helpers(config, others):
            yield stray[0], remark(NoteKind.WARNING, id="address-on-standby")
        else:
            # Another constraint may pick the role.
            kind = NoteKind.WARNING if addresses and clone.name not in others else NoteKind.DOUBTFUL
            yield colocation, remark(kind, id="colocation-without-role")


def _only_ordered(config: Config) -> Iterator[_Mistake]:
    """Find the addresses that are ordered with a service, and colocated with none."""
    for order in config.orders:
        ends = (order.first, order.first_action), (order.then, order.then_action)
        for (name, _), (other, action) in (ends, ends[::-1]):
            address = next(filter(is_address, config.members(name)), None)
            if address is None or order.kind == "Serialize":
                continue
            service, companions = config.resource[other], _companions(config, address)
            needs_promoted = service.is_promotable and action in {"promote", "demote"}
            roles = {role for companion, role in companions if companion == service.name}
            has_service = any(_is_service(config, companion) for companion in companions)
            if has_service or roles - ({"Started"} if needs_promoted else set()):
                continue
            if _may_part(config, address, service):
                text = (
                    f"the address {written(address.name)} is ordered with "
                    f"{'the promoted ' if needs_promoted else ''}{written(service.name)} but not "
                    f"colocated with it, {_APART}"
                )
                remark = Remark(NoteKind.WARNING, order.place, text, id="address-not-colocated")
                yield address, remark


def _unattached(config: Config) -> Iterator[_Mistake]:
    """Find the addresses that are tied to nothing while a database or server has no address."""
    top = config.resource
    ordered = {top[name].name for order in config.orders for name in (order.first, order.then)}
    companions = {
        address: {name for name, _ in _companions(config, address)}
        for address in filter(is_address, config.primitive.values())
    }
    served = set[str]().union(*companions.values())
    services = (top[name] for name, m in config.primitive.items() if _has_clients(config, m))
    unserved = [service for service in services if service.name not in served]
    for address, names in companions.items():
        is_free = names.isdisjoint(ordered) and _are_helpers(config, names)
        candidates = (one for one in unserved if is_free and _may_part(config, address, one))
        if service := next(candidates, None):
            text = (
                f"the address {written(address.name)} is colocated with no service, and "
                f"{'the promoted ' if service.is_promotable else ''}{written(service.name)} has no "
                f"address, {_APART}"
            )
            remark = Remark(NoteKind.WARNING, address.place, text, id="unattached-address")
            # The guides for SAP HANA always have an address, but no order that would identify it.
            is_hana = any(member.type in HANA_AGENTS for member in service.members)
            yield address, remark._replace(id="address-not-colocated") if is_hana else remark


def _has_clients(config: Config, member: Primitive) -> bool:
    is_database = config.resource[member.name].is_promotable or data_directory(member)
    is_server = usual_directories(member) or _SERVER.match(member.type)
    is_enabled = member.target_role != "Stopped"
    return bool((is_database and is_service(member)) or (is_server and is_enabled))


def _are_helpers(config: Config, names: Iterable[str]) -> bool:
    members = (member for name in names for member in config.members(name))
    return all(agent_of(member).kind in HELPERS for member in members)


@lru_cache(maxsize=1)
def _colocated(config: Config) -> Mapping[_Placed, list[_Placed]]:
    """The resources that a positive score draws together, whichever follows the other."""

    def placed(name: str, role: Role) -> _Placed:
        resource = config.resource[name]
        return _Placed(resource.name, role if resource.is_promotable else "Started")

    neighbours = defaultdict(list)
    for colocation in (c for c in config.colocations if c.score > 0):
        dependent = placed(colocation.resource, colocation.role)
        primary = placed(colocation.primary, colocation.primary_role)
        neighbours[dependent].append(primary)
        neighbours[primary].append(dependent)
    return neighbours


def _companions(config: Config, resource: Resource | Primitive) -> list[_Placed]:
    """A resource and all that run on its node. Two followers of a clone need not share a node."""
    neighbours = _colocated(config)

    def onward(placed: _Placed) -> list[_Placed]:
        clone = config.resource[placed.name].clone
        is_single = not clone or clone.clone_max == 1 or placed.role == "Promoted"
        return neighbours.get(placed, []) if is_single else []

    return closure([_Placed(config.resource[resource.name].name)], onward)


def _is_service(config: Config, placed: _Placed) -> bool:
    """Whether clients may connect to this. Any instance of a promotable clone will not do."""
    resource = config.resource[placed.name]
    if resource.is_promotable and placed.role == "Started":
        return False
    return any(agent_of(member).kind in {"service", "stateless"} for member in resource.members)


def _may_part(config: Config, address: Primitive, service: Resource) -> bool:
    """Whether the address may run without the service, although nothing asks for that."""
    scheduler, resource = scheduler_of(config), config.resource[address.name]
    has_service = any(
        agent_of(m).kind not in NETWORK and not m.is_fence_device for m in service.members
    )
    if resource.clone or not has_service or not scheduler.goal(resource):
        return False
    avoiding = (c for c in config.colocations if c.score < 0)
    pairs = ({config.resource[name].name for name in (c.resource, c.primary)} for c in avoiding)
    pings = {member.ping_attribute for member in config.primitive.values()}
    conditions = (c.condition for c in scheduler.units[Key(address.name)].locations if c.condition)
    # Some agents, such as pgsql, steer an address through a node attribute.
    follows_attribute = any(pings.isdisjoint(condition.split()) for condition in conditions)
    if {resource.name, service.name} in pairs or follows_attribute:
        return False
    key = Key(service.members[0].name)
    nodes = scheduler.possible(key)
    serving = scheduler.units[key_named(config, service.name, "Promoted")].instances
    is_on_all = len(nodes) <= serving
    return not (is_on_all and scheduler.possible(Key(address.name)) <= nodes)
