"""The changes that shorten a wait, ride out an interruption or protect data."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from itertools import chain
from math import ceil, inf

from quorate.checker.family import ByHand, Edit
from quorate.families.windows.advice import guidance
from quorate.families.windows.advice.answers import changed_to
from quorate.families.windows.advice.commands import commands_for, steps_between
from quorate.families.windows.advice.decisions import Option, more_nodes, more_votes
from quorate.families.windows.advice.settings import ClusterProperty, GroupProperty
from quorate.families.windows.advice.storage_decisions import with_copies
from quorate.families.windows.config import LEASE_TIMEOUT, Cluster, Group, Lease, property_name
from quorate.families.windows.config.groups import Replication
from quorate.families.windows.config.leases import (
    CROSS_SITE,
    CROSS_SUBNET,
    DELAY,
    MOST_DELAY,
    SAME_SUBNET,
    most_missed,
)
from quorate.families.windows.config.replicas import (
    most_synchronous,
    synchronous_proviso,
    with_replica,
)
from quorate.families.windows.config.timers import PROPERTY_KEYS, SESSION_TIMEOUT
from quorate.families.windows.readers import Imported
from quorate.families.windows.timers import AZURE_THRESHOLD, Settings
from quorate.text import enumerated, written

type _Offer = tuple[Edit[Imported], str]

# 11 is the least that the default lease allows, and 5 the lowest default of any version.
_THRESHOLDS = (40, 30, 20, 18, 15, 13, 11, 10, 5)
_PERIODS = (240, 120, 60, 30, 10, 0)


def objective_edits(config: Imported) -> Iterator[_Offer]:
    cluster, settings = config.cluster, Settings(config)
    yield from _more_voters(config)
    if cluster.version.isolates_nodes and settings.has_machines:
        periods = [key for key in settings.given if key[0] == "ResiliencyPeriod"]
        cost = "A network fault that outlasts the period restarts the node's virtual machines."
        for period in _PERIODS:
            limits = dict.fromkeys((("ResiliencyDefaultPeriod", ""), *periods), period)
            yield from ((edit, cost) for edit in _lowered(config, settings, limits))
    yield from _heartbeats(config, settings)
    for decision, changed, cost in chain(_shorter_sessions(config), _data_changes(cluster)):
        yield (
            Edit(replace(config, cluster=changed), decision, steps_between(cluster, changed)),
            cost,
        )


def _more_voters(config: Imported) -> Iterator[_Offer]:
    """Survivors with a majority of their own need not arbitrate for the witness (T2)."""
    cluster = config.cluster
    if not cluster.witness or config.objectives.takeover is None:
        return
    decisions = (*more_votes(cluster), *more_nodes(cluster, config.exposure.risks))
    for option in Option(cluster).then(decisions):
        [decision], commands = option.decisions, steps_between(cluster, option.cluster)
        text = f"{decision.text}, so that a takeover need not wait for the witness"
        yield Edit(changed_to(config, option.cluster), text, commands), decision.rationale.cost


def _shorter_sessions(config: Imported) -> Iterator[tuple[str, Cluster, str]]:
    """Restore the default of each synchronous replica whose timeout exceeds the objective (T10)."""
    cluster, limit = config.cluster, max(config.objectives.takeover or inf, SESSION_TIMEOUT)

    def shortened(group: Group) -> Group:
        replicas = (
            replace(replica, session_timeout=SESSION_TIMEOUT)
            if (replica.session_timeout or 0) > limit and replica.host in group.synchronous_hosts
            else replica
            for replica in group.replicas
        )
        return replace(group, replicas=tuple(replicas))

    if (groups := tuple(map(shortened, cluster.groups))) != cluster.groups:
        cost = f"A secondary that is silent for {SESSION_TIMEOUT} s then has to catch up."
        yield f"lower SESSION_TIMEOUT to {SESSION_TIMEOUT}", replace(cluster, groups=groups), cost


def _heartbeats(config: Imported, settings: Settings) -> Iterator[_Offer]:
    """One limit for all routes keeps the cross-subnet values at or above the same-subnet ones."""
    cluster = config.cluster
    routes = [SAME_SUBNET, CROSS_SUBNET, *([CROSS_SITE] if cluster.places_by_site else [])]
    floor = settings.get("SameSubnetThreshold").default
    if settings.is_tuned_for_azure:
        floor = AZURE_THRESHOLD
    for seconds in _THRESHOLDS:
        if not floor <= seconds <= most_missed(cluster.version):
            continue
        limits = {}
        for route in map(property_name, routes):
            threshold, delay = settings.get(f"{route}Threshold"), settings.get(f"{route}Delay")
            # Their product must not fall below the default, even if one factor is unusually low.
            silence = max(seconds, threshold.default) * DELAY
            limits[threshold.name, ""] = ceil(silence / min(delay.value or DELAY, DELAY))
            limits[delay.name, ""] = max(DELAY, ceil(silence / (threshold.value or 1)))
        cost = f"A network fault or a pause of {seconds} s then causes a failover."
        if seconds < AZURE_THRESHOLD:
            cost += f" On Azure virtual machines, Microsoft recommends {AZURE_THRESHOLD} s instead."
        for lowered in _lowered(config, settings, limits):
            edit = _with_timely_leases(lowered)
            if all(lease.ends_in_time for lease in _leases(edit.config.cluster)):
                yield edit, cost


def ride_out_edits(config: Imported, seconds: float) -> Iterator[Edit[Imported]]:
    for may_lower in (False, True):
        values = _patient_heartbeats(config, seconds, may_lower=may_lower)
        edit = _timer_edit(config, "set", values)
        edit = _with_timely_leases(edit) if may_lower and values else edit
        if edit.decision:
            yield edit


def _patient_heartbeats(
    config: Imported, seconds: float, *, may_lower: bool
) -> dict[tuple[str, str], int]:
    """Return the properties to change. As in Azure's guide, the delay keeps its default."""
    cluster, settings = config.cluster, Settings(config)
    most = most_missed(cluster.version)
    delay = DELAY if ceil(seconds) < most else MOST_DELAY
    needed = min(most, ceil(1000 * seconds / delay) + 1)
    values = {}
    for route in ("SameSubnet", "CrossSubnet", *(["CrossSite"] if cluster.places_by_site else [])):
        old_threshold, old_delay = settings.get(f"{route}Threshold"), settings.get(f"{route}Delay")
        is_enough = (old_threshold.lowest - 1) * old_delay.value >= 1000 * seconds
        if is_enough and not may_lower:
            continue
        floor = AZURE_THRESHOLD if settings.is_tuned_for_azure else old_threshold.default
        for old, new in ((old_threshold, max(floor, needed)), (old_delay, delay)):
            if new != old.lowest and not old.is_unknown:
                values[old.name, ""] = new
    return values


def _with_timely_leases(edit: Edit[Imported]) -> Edit[Imported]:
    """Restore the default LeaseTimeout wherever a longer lease would outlast the new heartbeats.

    A lease must end within the heartbeats throughout, so it is lowered first.
    """
    cluster, make, undo = edit.config.cluster, [*edit.commands.make], [*edit.commands.undo]
    late = {lease.timeout for lease in _leases(cluster) if not lease.ends_in_time}
    groups = []
    for group in cluster.groups:
        resources = [*group.resources]
        for index, resource in enumerate(group.resources):
            old = resource.lease_timeout
            if old in late and old > LEASE_TIMEOUT:
                resources[index] = replace(resource, lease_timeout=LEASE_TIMEOUT)
                make.insert(0, _lease_step(resource.name, LEASE_TIMEOUT))
                undo.append(_lease_step(resource.name, old))
        groups.append(replace(group, resources=(*resources,)))
    if (*groups,) == cluster.groups:
        return edit
    return Edit(
        replace(edit.config, cluster=replace(cluster, groups=(*groups,))),
        f"{edit.decision}, with a LeaseTimeout of {LEASE_TIMEOUT}",
        replace(edit.commands, make=(*make,), undo=(*undo,)),
    )


def _lease_step(resource: str, timeout: int) -> ByHand:
    return ByHand(
        f"Set LeaseTimeout of {written(resource)} to {timeout}, and restart that resource"
    )


def _leases(cluster: Cluster) -> list[Lease]:
    return [lease for group in cluster.groups for lease in cluster.leases(group).values()]


def _lowered(
    config: Imported, settings: Settings, limits: Mapping[tuple[str, str], int]
) -> Iterator[Edit[Imported]]:
    """Yield the edit that lowers timers to their limits, which are given by property and role."""
    timers = {key: settings.get(*key) for key in limits}
    new = {
        k: limits[k] for k, old in timers.items() if old.value > limits[k] and not old.is_unknown
    }
    if new:
        yield _timer_edit(config, "lower", new)


def _timer_edit(config: Imported, verb: str, new: Mapping[tuple[str, str], int]) -> Edit[Imported]:
    settings = Settings(config)
    old = {key: settings.get(*key).value for key in new}
    for (name, role), value in new.items():
        config = _with_timer(config, name, role, value)
    changes = dict.fromkeys(f"{name} to {value}" for (name, _), value in new.items())
    commands = commands_for(config.cluster, _properties(new), _properties(old))
    return Edit(config, f"{verb} {enumerated([*changes])}" if new else "", commands)


def _properties(values: Mapping[tuple[str, str], int]) -> Iterator[ClusterProperty | GroupProperty]:
    for (name, role), value in values.items():
        yield GroupProperty(role, name, value) if role else ClusterProperty(name, value)


def _with_timer(config: Imported, name: str, role: str, value: int) -> Imported:
    cluster, timers, (table, key) = config.cluster, config.timers, PROPERTY_KEYS[name]
    if table == "heartbeats":
        cluster = replace(cluster, heartbeats=replace(cluster.heartbeats, **{key: value}))
    elif table == "failover":
        cluster = replace(cluster, resiliency_period=value)
    else:
        of_role = {**timers.of_roles[role], key: value}
        timers = replace(timers, of_roles={**timers.of_roles, role: of_role})
    return replace(config, cluster=cluster, timers=timers)


def _data_changes(cluster: Cluster) -> Iterator[tuple[str, Cluster, str]]:
    lease = max(_leases(cluster), key=lambda lease: lease.timeout, default=None)
    if lease and not lease.ends_in_time and lease.fix:
        changes = [f"{property_name(key)} to {value}" for key, value in lease.fix.items()]
        changed = replace(cluster, heartbeats=replace(cluster.heartbeats, **lease.fix))
        yield f"raise {enumerated(changes)}", changed, guidance.HEARTBEATS.cost
    for host in dict.fromkeys(r.host for group in cluster.groups for r in group.replicas[1:]):
        groups = tuple(_synchronous_with(group, host) for group in cluster.groups)
        counts = [len(group.synchronous_hosts) for group in groups if group not in cluster.groups]
        if counts and max(counts) <= most_synchronous(cluster.version):
            decision = f"use synchronous commit between the primary replica and {written(host)}"
            cost = f"Every commit then waits for {written(host)}."
            yield decision + synchronous_proviso(max(counts)), replace(cluster, groups=groups), cost
    for site in cluster.sites:
        if names := [row.name for row in cluster.storage if row.standby_sites == (site.name,)]:
            decision = (
                f"switch the replication of {enumerated([*map(written, names)])} to synchronous"
            )
            changed = with_copies(cluster, names, site.name, Replication.SYNCHRONOUS)
            yield decision, changed, guidance.SYNCHRONOUS_COPY.cost


def _synchronous_with(group: Group, host: str) -> Group:
    """Both ends need the mode, because an asynchronous primary waits for no replica."""
    changed = group
    for replica in (replica for replica in group.replicas if replica.host == host):
        for end in (group.replicas[0], replica):
            changed = with_replica(changed, replace(end, commit=Replication.SYNCHRONOUS))
    return changed
