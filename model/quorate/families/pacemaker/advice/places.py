"""Finds the lines of a CIB or build script that a fix would change."""

from collections.abc import Iterator

from quorate.errors import Place
from quorate.families.corosync import fix_places as corosync
from quorate.families.kit.fix_places import changed_fields
from quorate.families.pacemaker.advice.commands import Constraint, constraints, old_name
from quorate.families.pacemaker.config import Config, Order


def changed_places(before: Config, after: Config) -> Iterator[Place | None]:
    """Yield the place of each changed element, and then where the new elements belong."""
    options = [f for f in changed_fields(before, after) if isinstance(getattr(after, f), int)]
    written = [before.places.get(old_name(option)) for option in options]
    yield from written
    old, new = constraints(before), constraints(after)
    yield from (constraint.place for constraint in old if constraint not in new)
    yield from (device.place for device in before.devices if device not in after.devices)
    yield from (node.place for node in before.nodes if node not in after.nodes)
    yield from (p.place for p in before.primitive.values() if p != after.primitive.get(p.name))
    if before.sbd and before.sbd != after.sbd:
        yield before.sbd.place
    yield from corosync.changed_places(before.corosync, after.corosync)
    if None in written:
        yield before.places.get("crm_config")
    if len(after.devices) > len(before.devices):
        yield from (device.place for device in before.devices)
    replaced = {_dependent(constraint) for constraint in old if constraint not in new}
    for name in (_dependent(constraint) for constraint in new if constraint not in old):
        if name not in replaced:
            yield before.resource[name].place or before.resource[name].members[0].place


def _dependent(constraint: Constraint) -> str:
    return constraint.then if isinstance(constraint, Order) else constraint.resource
