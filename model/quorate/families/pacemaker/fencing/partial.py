"""How fencing affects the properties about partial faults (rules G1 to G3)."""

from collections.abc import Iterable

from quorate.checker.claim import Claim
from quorate.checker.property_types import promise_of
from quorate.families.corosync.partial.claims import SURVIVES_CUT, is_severed_pair
from quorate.families.corosync.partial.config import Failover
from quorate.families.pacemaker.config import Config
from quorate.families.pacemaker.fencing.doubts import doubt_about
from quorate.families.pacemaker.fencing.rules import fencing_of
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.property_types import PROPERTIES
from quorate.families.pacemaker.units import Key


def failover_of(config: Config, claims: Iterable[Claim]) -> Failover:
    """Describe the failover of the resources that have a no-dual-activity claim among `claims`."""
    fencing, scheduler, names = fencing_of(config), scheduler_of(config), config.names
    own = [claim for claim in claims if claim.name == "no-dual-activity"]
    fenced = {node for node in names if fencing.can_fence(frozenset(names) - {node}, node)}
    stopped = {node for node in fenced if not fencing.why_unreliable(node)}
    if fencing.is_diskless and not fencing.why_watchdog_is_late:
        fenced = {n for n in fenced if fencing.ways[n] or not fencing.resets_after_crash(n)}
    successors = {node: set[str]() for node in names}
    needs_quorum = config.no_quorum_policy != "ignore"
    for resource in (config.resource[claim.about] for claim in own):
        first = resource.members[0]
        key = (resource.is_promotable and scheduler.goal(resource)) or Key(first.name)
        hosts, waits = scheduler.ever_possible(key), scheduler.requires_fencing(first)
        hosts -= always_taken(config, key)
        for node in hosts & fenced if waits else hosts:
            successors[node] |= hosts - {node}
        if not waits and len(hosts) > 1:
            stopped -= hosts
            needs_quorum &= first.requires != "nothing"
    by_watchdog = {*filter(fencing.relies_on_watchdog, stopped)}
    software = by_watchdog - {*config.corosync.hardware_watchdogs}
    doubts = [claim.doubt for claim in own]
    if any(not fencing.ways[node] for node in by_watchdog):
        doubts.append(fencing.why_watchdog_is_late)
    conditions = dict.fromkeys(claim.provided.what for claim in own if claim.provided)
    return Failover(
        "a resource",
        tuple((node, tuple(sorted(others))) for node, others in successors.items()),
        tuple(sorted(stopped - software)),
        tuple(sorted(software)),
        needs_quorum,
        ", and ".join(conditions),
        next(filter(None, doubts), ""),
    )


def always_taken(config: Config, key: Key) -> set[str]:
    """Return the nodes that the unit avoids because of a resource that can run only there."""
    scheduler, taken = scheduler_of(config), set[str]()
    if scheduler.why_unknown([key]) or any(node.capacity for node in config.nodes):
        return taken
    for other in scheduler.units[key].avoids:
        hosts = scheduler.ever_possible(other)
        is_free = scheduler.cone([other]) == [other] and not scheduler.units[other].unmanaged
        if is_free and len(hosts) == 1 and hosts == scheduler.certain(other):
            taken |= hosts
    return taken


def why_quorum_is_not_enough(config: Config, name: str) -> str | None:
    """Return why fencing, rather than quorum, decides the named survival property, or None."""
    cluster = config.corosync
    if not promise_of(name, PROPERTIES) or (name == SURVIVES_CUT and not is_severed_pair(cluster)):
        return None
    is_ignored = config.no_quorum_policy == "ignore" or not cluster.has_provider
    if is_ignored or (
        cluster.is_two_node and (name == SURVIVES_CUT or fencing_of(config).is_diskless)
    ):
        other = "survives-partition" if name == SURVIVES_CUT else "survives-crash"
        return f"fencing rather than quorum decides which nodes stay up here; see {other}"
    return doubt_about(config, "quorum") or None
