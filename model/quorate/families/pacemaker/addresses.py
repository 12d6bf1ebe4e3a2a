"""Finds the virtual IP addresses that need not run where their service runs (rule P12)."""

from collections import defaultdict
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from quorate.families.pacemaker.agents import NETWORK, agent_of, is_address
from quorate.families.pacemaker.config import (
    Action,
    Colocation,
    Config,
    Order,
    Primitive,
    Resource,
    Role,
)
from quorate.families.pacemaker.ordering import closure
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.units import Key


class _Placed(NamedTuple):
    """A top-level resource. For a promotable clone, each role is placed separately."""

    name: str
    role: Role = "Started"


class StrayAddress(NamedTuple):
    address: Primitive
    service: Resource
    needs_promoted: bool
    order: Order


def stray_addresses(config: Config) -> Iterator[StrayAddress]:
    """Yield each address that is ordered with a service, and colocated with none."""
    neighbours, reported = _colocated(config), set[str]()
    for order in config.orders:
        ends = (order.first, order.first_action), (order.then, order.then_action)
        for (name, _), (other, action) in (ends, ends[::-1]):
            address = next(filter(is_address, config.members(name)), None)
            if address is None or address.name in reported or order.kind == "Serialize":
                continue
            service = config.resource[other]
            needs_promoted = _is_about_promotion(service, action)
            companions = _companions(config, neighbours, config.resource[name])
            roles = {role for companion, role in companions if companion == service.name}
            has_service = any(_is_service(config, companion) for companion in companions)
            if has_service or roles - ({"Started"} if needs_promoted else set()):
                continue
            if _may_part(config, address, service):
                reported.add(address.name)
                yield StrayAddress(address, service, needs_promoted, order)


def has_address_on_any_instance(config: Config, colocation: Colocation) -> bool:
    """Whether an address follows a promotable clone, and no other constraint picks the role."""
    clone = config.resource[colocation.primary].name
    companions = _companions(config, _colocated(config), config.resource[colocation.resource])
    singles = (config.resource[name] for name, _ in companions if not config.resource[name].clone)
    has_address = any(is_address(m) for resource in singles for m in resource.members)
    return has_address and all(role == "Started" for name, role in companions if name == clone)


def _is_about_promotion(service: Resource, action: Action) -> bool:
    return service.is_promotable and action in {"promote", "demote"}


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


def _companions(
    config: Config, neighbours: Mapping[_Placed, list[_Placed]], resource: Resource
) -> list[_Placed]:
    """A resource and all that run on its node. Two followers of a clone need not share a node."""

    def onward(placed: _Placed) -> list[_Placed]:
        clone = config.resource[placed.name].clone
        is_single = not clone or clone.clone_max == 1 or placed.role == "Promoted"
        return neighbours.get(placed, []) if is_single else []

    return closure([_Placed(resource.name)], onward)


def _is_service(config: Config, placed: _Placed) -> bool:
    """Whether clients may connect to this. Any instance of a promotable clone will not do."""
    resource = config.resource[placed.name]
    if resource.is_promotable and placed.role == "Started":
        return False
    return any(agent_of(member).kind in {"service", "stateless"} for member in resource.members)


def _may_part(config: Config, address: Primitive, service: Resource) -> bool:
    """Whether the address may run without the service, although nothing asks for that."""
    scheduler, resource = scheduler_of(config), config.resource[address.name]
    is_service = any(
        agent_of(m).kind not in NETWORK and not m.is_fence_device for m in service.members
    )
    if resource.clone or not is_service or not scheduler.goal(resource):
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
    is_on_all = len(nodes) <= (1 if service.is_promotable else scheduler.units[key].instances)
    return not (is_on_all and scheduler.possible(Key(address.name)) <= nodes)
