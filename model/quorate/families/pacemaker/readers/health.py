"""Checks that a saved status shows a healthy cluster, from which the proofs start."""

from collections.abc import Iterator, Sequence

from quorate.checker.notes import Note, NoteKind
from quorate.errors import Place
from quorate.families.pacemaker.config import Config, Resource
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.readers.cib import Cib
from quorate.families.pacemaker.readers.nodes import CibNode
from quorate.families.pacemaker.readers.status import Status
from quorate.families.pacemaker.units import Key
from quorate.families.pacemaker.value_types import TRUE
from quorate.text import number_of, written


def _not_shown(what: str) -> str:
    return f"the status does not show {what}; check again when it does"


def cluster_health(cib: Cib, status: Status | None) -> Iterator[Note]:
    """Yield a note if the `status`, or else the CIB's own, lacks a sign of health."""
    problems = dict(status.problems) if status else {}
    if status and not status.has_quorate_dc:
        problems["a DC in a partition with quorum"] = Place(status.source)
    if status and not status.states:
        problems["any node"] = Place(status.source)
    # Earlier exports omit have-quorum.
    if cib.root.all("status", "node_state") and cib.root.get("have-quorum", "1") not in TRUE:
        problems["a partition with quorum"] = cib.place(cib.root)
    for what, place in [*problems.items()][:1]:
        yield Note(NoteKind.NOW, place, _not_shown(what), id="cluster-not-ready")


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


def _nodes_with(resource: Resource, nodes: Sequence[CibNode], role: str = "") -> set[str]:
    """Return the nodes on which any part of a resource is active, optionally in one role."""
    names = (resource.group, *(member.name for member in resource.members))
    return {
        node.name
        for node in nodes
        if any(name in node.roles and role in {"", node.roles[name]} for name in names)
    }


def resource_health(config: Config, nodes: Sequence[CibNode], file: Place) -> Iterator[Note]:
    """Yield a note for each enabled resource that no node runs in its intended role."""
    active = {name for node in nodes for name in node.roles}
    promoted = {name for node in nodes for name, role in node.roles.items() if role == "Promoted"}
    for resource in config.resources:
        members = resource.members
        if any(
            m.target_role != "Started" or m.is_fence_device or m.agent == "bundle" for m in members
        ):
            continue
        names = {member.name for member in members}
        # The text of a status lists a cloned group by its own name.
        if resource.group not in active and not names <= active:
            state = "running"
        elif resource.is_promotable and promoted.isdisjoint({resource.group, *names}):
            state = "promoted"
        elif not (state := _clone_state(config, resource, nodes)):
            continue
        text, place = (
            _not_shown(f"that {written(resource.name)} is {state}"),
            resource.place or file,
        )
        yield Note(NoteKind.NOW, place, text, id="resource-not-running", about=(resource.name,))
