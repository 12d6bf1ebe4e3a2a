"""Converts a CIB and the corosync cluster below it into a configuration."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from quorate.checker.notes import NoteKind
from quorate.errors import InputError
from quorate.families.corosync.config import Cluster, Refused
from quorate.families.pacemaker.config import (
    INFINITY,
    Config,
    Location,
    Policy,
    Resource,
    UnmodelledForResources,
)
from quorate.families.pacemaker.readers import timers
from quorate.families.pacemaker.readers.cib import Cib, Options
from quorate.families.pacemaker.readers.constraints import ConstraintReader
from quorate.families.pacemaker.readers.nodes import CibNode, contexts
from quorate.families.pacemaker.readers.replication import replication_modes
from quorate.families.pacemaker.readers.resources import ResourceReader
from quorate.families.pacemaker.settings import (
    CLUSTER_OPTIONS,
    NODE_ATTRIBUTES,
    OLD_NAMES,
    VALUES,
    names_read,
)
from quorate.families.pacemaker.value_types import is_placeholder
from quorate.text import written


def cluster_options(cib: Cib) -> Options:
    """The cluster options, under the names used before Pacemaker 3.0.2."""
    settings = cib.settings(cib.configuration.all("crm_config"), "cluster_property_set")
    settings = dict(cib.known(CLUSTER_OPTIONS, settings).settings)
    for new, old in OLD_NAMES.items():
        if new not in settings:
            continue
        if not cib.version and old in settings and settings[old].value != settings[new].value:
            settings[old] = replace(settings[old], doubt=f"differs from {new}")
        else:
            settings[old] = settings[new]
    return Options(cib, settings, table=CLUSTER_OPTIONS)


def convert(
    cib: Cib, options: Options, nodes: list[CibNode], corosync: Cluster, statuses: str = ""
) -> Config:
    """Convert a CIB to a `Config`. `nodes` must include the nodes of `corosync`. Notes are left in
    `cib`. `statuses` is the output of the health commands."""
    by_name = {node.name: node for node in nodes}
    members = [by_name[name] for name in corosync.names]
    cib.check_xml(cib.configuration)
    version = cib.version
    reader = ResourceReader(cib, members, options)
    resources = reader.read()
    for remote in reader.remote_nodes:
        by_name.setdefault(remote.name, remote).kind = remote.kind
    named = {name: resource for resource in resources for name in _names(resource)}
    tags = {name: [bundle] for name, bundle in reader.aliases.items()} | reader.derived
    for tag in cib.configuration.all("tags", "tag"):
        tags[tag.id] = [reader.aliases.get(ref.id, ref.id) for ref in tag.all("obj_ref")]
    rule_contexts = contexts(cib, list(by_name.values()), options.text("cluster-name"))
    is_symmetric = options.flag("symmetric-cluster")
    constraints = ConstraintReader(cib, named, tags, rule_contexts, is_symmetric, reader.attributes)
    constraints.read()
    for remote in reader.remote_nodes:
        cib.spend(len(resources) + len(constraints.locations) // 8)
        if guests := [*_allowed_on(remote.name, resources, constraints.locations, is_symmetric)]:
            cib.leave_out(
                f"resources on the remote node {written(remote.name)}", remote.element, guests
            )
    _check_options(cib, options, members)
    levels = [level for level in constraints.levels() if level.node in corosync.names]
    devices = reader.devices.located(corosync)
    _check_levels(cib, {device.name for device in devices})
    locations = [*_exclusive(cib, constraints.locations, named, corosync.names)]
    lock = options.settings.get("shutdown-lock")
    may_lock = bool(lock and (lock.doubt or is_placeholder(lock.value)))
    last_option = next(reversed([*options.settings.values()]), None)
    try:
        config = Config(
            corosync.name,
            corosync,
            tuple(node.node(cib, has_capacity=reader.uses_utilization) for node in members),
            tuple(resources),
            tuple(sorted(locations, key=lambda c: (c.id, c.resource, c.node, c.score, c.role))),
            tuple(sorted(constraints.colocations, key=lambda c: (c.id, c.resource, c.primary))),
            tuple(sorted(constraints.orders, key=lambda c: (c.id, c.first, c.then))),
            devices,
            tuple(sorted(levels, key=lambda level: (level.node, level.index))),
            stonith_enabled=options.flag("stonith-enabled"),
            stonith_timeout=options.value("stonith-timeout", 0),
            have_watchdog=options.flag("have-watchdog"),
            sbd_is_absent=not options.flag("have-watchdog", True),
            watchdog_timeout=options.value("stonith-watchdog-timeout", 0),
            priority_fencing_delay=options.value("priority-fencing-delay", 0),
            has_priorities=any(priority > 0 for priority in reader.priorities.values()),
            priorities=reader.priorities,
            unmonitored=frozenset(reader.unmonitored),
            shutdown_lock=may_lock or options.flag("shutdown-lock"),
            concurrent_fencing=timers.fences_concurrently(options),
            unbounded_delay=timers.unbounded_delay(cib, options),
            operation_timeouts=tuple(timers.operation_timeouts(cib)),
            synchronous=dict(replication_modes(resources, reader.rep_modes, members, statuses)),
            startup_fencing=options.flag("startup-fencing"),
            no_quorum_policy=_quorum_policy(cib, options),
            symmetric_cluster=is_symmetric,
            maintenance_mode=options.flag("maintenance-mode"),
            stop_all_resources=options.flag("stop-all-resources"),
            start_failure_is_fatal=options.flag("start-failure-is-fatal"),
            version=version,
            tickets=tuple(sorted(constraints.tickets, key=lambda c: (c.id, c.resource))),
            spellings=tuple(
                (old, new) for new, old in OLD_NAMES.items() if new in options.settings
            ),
            places={
                key: cib.place(s.element)
                for key, s in options.settings.items()
                if key in names_read(CLUSTER_OPTIONS)
            }
            | ({"crm_config": cib.place(last_option.element)} if last_option else {}),
        )
    except Refused as error:
        raise InputError(str(error), cib.source) from None
    unmodelled = {_scoped(setting, named): None for setting in cib.unmodelled}
    in_order = sorted(filter(None, unmodelled), key=lambda u: (u.reason, u.resources))
    return replace(config, unmodelled=tuple(in_order))


def _check_levels(cib: Cib, devices: set[str]) -> None:
    for level in cib.configuration.all("fencing-topology", "fencing-level"):
        if missing := sorted({*level.get("devices").replace(",", " ").split()} - devices):
            text = (
                f"a fencing level always fails, because {written(missing[0])} is not a fence "
                "device; correct the name, or remove the level"
            )
            cib.note(NoteKind.WARNING, level, text, id="no-such-device")


def _quorum_policy(cib: Cib, options: Options) -> Policy:
    name = "no-quorum-policy"
    policy: Policy = options.value(name)
    is_fence = options.value(name) == "fence"
    if not cib.has(VALUES, policy):
        remedy = "use suicide" if is_fence else "use stop or freeze"
        text = f"this version of Pacemaker treats {name}={policy} as stop; {remedy}"
        cib.note(NoteKind.WARNING, options.settings[name].element, text, id="fallback-value")
        return "stop"
    if is_fence and cib.version < (2,):
        options.leave_out(name)
        return "stop"
    return "suicide" if is_fence else policy


def _names(resource: Resource) -> list[str]:
    return [*filter(None, (resource.name, resource.group)), *(m.name for m in resource.members)]


def _scoped(
    setting: UnmodelledForResources, named: Mapping[str, Resource]
) -> UnmodelledForResources | None:
    """The setting restricted to the `named` resources, or None if it concerns only empty groups."""
    names = tuple(name for name in setting.resources if name in named)
    return replace(setting, resources=names) if names or not setting.resources else None


def _allowed_on(
    node: str, resources: Sequence[Resource], locations: Sequence[Location], is_symmetric: bool
) -> Iterator[str]:
    here = [c for c in locations if c.node == node and c.role == "Started"]
    banned = {c.resource for c in here if c.score <= -INFINITY and not c.condition}
    invited = {c.resource for c in here if c.score >= 0}
    for resource in resources:
        first = resource.members[0]
        if first.is_fence_device or first.agent in {"bundle", "ocf:pacemaker:remote"}:
            continue
        if resource.name not in banned and (is_symmetric or invited.intersection(_names(resource))):
            yield resource.name


def _exclusive(
    cib: Cib, locations: Sequence[Location], named: Mapping[str, Resource], nodes: Sequence[str]
) -> Iterator[Location]:
    """The locations on cluster nodes. With resource-discovery=exclusive, a resource is banned from
    every node that no such constraint names."""
    yield from (location for location in locations if location.node in nodes)
    elements = {
        element.id: element
        for element in cib.configuration.all("constraints", "rsc_location")
        if cib.attributes(element, element.id, ()).value("resource-discovery") == "exclusive"
    }
    by_resource: dict[str, list[Location]] = {}
    for location in (location for location in locations if location.id in elements):
        by_resource.setdefault(named[location.resource].name, []).append(location)
    for key in sorted(elements.keys() - {c.id for own in by_resource.values() for c in own}):
        cib.leave_out(f"resource-discovery=exclusive for no node in {written(key)}", elements[key])
    for name, own in by_resource.items():
        first = min(own, key=lambda location: location.id)
        if any(c.condition or c.resource != name or c.role != "Started" for c in own):
            what = f"resource-discovery=exclusive in the constraint {written(first.id)}"
            cib.leave_out(what, elements[first.id], [name])
            continue
        for node in set(nodes) - {location.node for location in own}:
            yield replace(first, node=node, score=-INFINITY)


def _check_options(cib: Cib, options: Options, nodes: list[CibNode]) -> None:
    if options.value("node-health-strategy") == "none":
        return
    options.expect("node-health-base", 0)
    options.expect("node-health-green", 0)
    text = "every node is assumed to stay healthy, so node-health-strategy moves no resources"
    cib.note(
        NoteKind.ASSUMED, options.settings["node-health-strategy"].element, text, id="node-health"
    )
    for node in nodes:
        health = Options(cib, node.permanent | node.transient, node.name, table=NODE_ATTRIBUTES)
        for name in (name for name in health.settings if name.startswith("#health")):
            health.expect(name, "green", 0)
