"""Checks that a saved status shows a healthy cluster, from which the proofs start."""

import re
from collections.abc import Iterator, Sequence
from itertools import product

from quorate.checker.notes import Note, NoteKind
from quorate.errors import Place
from quorate.families.corosync.readers.health import Users
from quorate.families.kit.health.attributes import REPLICATION
from quorate.families.kit.health.configured import Configured
from quorate.families.kit.health.forms import Component
from quorate.families.kit.health.symptoms import not_shown
from quorate.families.pacemaker.config import HANA_AGENTS, Config, Resource
from quorate.families.pacemaker.fencing.rules import Fencing
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.readers.cib import Cib
from quorate.families.pacemaker.readers.nodes import CibNode, node_in
from quorate.families.pacemaker.readers.status import Status
from quorate.families.pacemaker.units import Key
from quorate.families.pacemaker.value_types import TRUE, is_masked
from quorate.text import number_of, written

_AGENTS: dict[Component, tuple[str, ...]] = {
    "drbd": ("drbd", "drbd.sh", "drbddisk"),
    "hana": HANA_AGENTS,
}


def cluster_health(cib: Cib, status: Status | None) -> Iterator[Note]:
    """Yield a note if the `status`, or else the CIB's own, lacks a sign of health."""
    problems = dict(status.problems) if status else {}
    if status and not status.states:
        problems["any node"] = Place(status.source)
    # Earlier exports omit have-quorum.
    if cib.root.all("status", "node_state") and cib.root.get("have-quorum", "1") not in TRUE:
        problems["a partition with quorum"] = cib.place(cib.root)
    for what, place in [*problems.items()][:1]:
        yield Note(NoteKind.NOW, place, not_shown(what, place), id="cluster-not-ready")


def other_status_health(cib: Cib, config: Config, status: Status) -> Iterator[Note]:
    """Judge a status that the model does not start from, such as that of another node."""
    yield from cluster_health(cib, status)
    nodes = [node_in(cib, state) for state in status.states.values()]
    resting = {node.name for node in config.nodes if node.standby or node.maintenance}
    for node in nodes:
        modes = (node.transient.get(mode) for mode in ("standby", "maintenance"))
        if node.name not in resting and any(mode and mode.value in TRUE for mode in modes):
            place = cib.place(node.element)
            text = not_shown(f"that {written(node.name)} can run resources", place)
            yield Note(NoteKind.NOW, place, text, id="cluster-not-ready")
    if status.lists_resources:
        yield from resource_health(config, nodes, Place(status.source), status)
    yield from replication_health(cib, config, nodes)


def component_users(config: Config) -> Users:
    """The resources that depend on each component that the configuration shows."""
    users: dict[Component, list[str]] = {"sbd": []} if Fencing(config).uses_sbd else {}
    for component, agents in _AGENTS.items():
        if names := [member.name for member in config.primitive.values() if member.type in agents]:
            users[component] = names
    return users


def configured_storage(config: Config) -> Configured:
    """What DRBD's status must show for the enabled resources that manage it."""
    managers = [
        (resource, member)
        for resource in config.resources
        for member in resource.members
        if member.type == "drbd" and member.target_role != "Stopped"
    ]
    names = (member.parameter("drbd_resource") for _, member in managers)
    most_promoted = {resource.clone.promoted_max for resource, _ in managers if resource.clone}
    return Configured(
        drbd_resources=[name for name in names if name and not is_masked(name)],
        has_one_drbd_primary=most_promoted == {1},
    )


def replication_health(cib: Cib, config: Config, nodes: Sequence[CibNode]) -> Iterator[Note]:
    """Yield a note if an agent has recorded that a replica is not in sync."""
    options = cib.settings(cib.configuration.all("crm_config"), "cluster_property_set")
    replicated = tuple(resource.name for resource in config.resources if resource.is_promotable)
    for settings in (options, *(node.permanent | node.transient for node in nodes)):
        for (name, setting), (pattern, healthy) in product(settings.items(), REPLICATION.items()):
            is_state = replicated and re.fullmatch(pattern, name) and not is_masked(setting.value)
            if is_state and not re.fullmatch(healthy, setting.value):
                place = cib.place(setting.element)
                text = not_shown("that every replica is in sync", place)
                yield Note(NoteKind.NOW, place, text, id="storage-not-ready", about=replicated)
                return


def _clone_state(config: Config, resource: Resource, nodes: Sequence[CibNode]) -> str:
    """Return the intended state of a clone's instances, if the status shows another."""
    if not (clone := resource.clone):
        return ""
    promoted = _nodes_with(resource, nodes, "Promoted")
    if len(promoted) > clone.promoted_max:
        return f"promoted on at most {number_of(clone.promoted_max, 'node')}"
    scheduler, running = scheduler_of(config), _nodes_with(resource, nodes)
    keys = [Key(member.name) for member in resource.members]
    idle = {*config.names} - running
    for key in keys:
        unit = scheduler.units[key]
        if unit.unknown or unit.avoids or scheduler.crowding(key):
            return ""
        idle &= scheduler.certain(key)
        for needed in (*unit.follows, *unit.after):
            if (other := config.resource[needed.primitive]) is not resource:
                idle &= _nodes_with(other, nodes, "Promoted" if needed.is_promoted else "")
    is_full = clone.is_unique or (clone.clone_max is not None and len(running) >= clone.clone_max)
    return f"running on {written(min(idle))}" if idle and not is_full else ""


def _should_run(config: Config, device: Resource) -> bool:
    """Whether a fence device is in use and has a node to run on. Only a fault then stops it."""
    is_held = config.maintenance_mode or config.stop_all_resources
    nodes = scheduler_of(config).certain(Key(device.members[0].name))
    return config.stonith_enabled and not is_held and bool(nodes)


def _nodes_with(resource: Resource, nodes: Sequence[CibNode], role: str = "") -> set[str]:
    """Return the nodes on which any part of a resource is active, optionally in one role."""
    names = (resource.group, *(member.name for member in resource.members))
    return {
        node.name
        for node in nodes
        if any(name in node.roles and role in {"", node.roles[name]} for name in names)
    }


def resource_health(
    config: Config, nodes: Sequence[CibNode], file: Place, status: Status | None
) -> Iterator[Note]:
    """Yield a note for each enabled resource that no node runs in its intended role."""
    active = {name for node in nodes for name in node.roles}
    promoted = {name for node in nodes for name, role in node.roles.items() if role == "Promoted"}
    for resource in config.resources:
        members = resource.members
        if any(m.target_role != "Started" or m.agent == "bundle" for m in members):
            continue
        is_device = any(member.is_fence_device for member in members)
        if is_device and not _should_run(config, resource):
            continue
        names = {member.name for member in members}
        # The text of a status lists a cloned group by its own name.
        if resource.group not in active and not names <= active:
            state = "running"
        elif resource.is_promotable and promoted.isdisjoint({resource.group, *names}):
            state = "promoted"
        elif is_device or not (state := _clone_state(config, resource, nodes)):
            continue
        listed = status.agents.get(min(names - active or names)) if status else None
        place = Place(listed.source, listed.line) if listed else resource.place or file
        text = not_shown(f"that {written(resource.name)} is {state}", place)
        if is_device:
            yield Note(NoteKind.NOW, place, text, id="fence-device-stopped")
            continue
        yield Note(NoteKind.NOW, place, text, id="resource-not-running", about=(resource.name,))
