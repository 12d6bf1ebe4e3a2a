"""Chooses the claims that say something about a group with its configuration."""

from collections.abc import Collection, Iterator
from dataclasses import replace

from quorate.checker.claim import Expectation
from quorate.families.windows.config import (
    Cluster,
    Group,
    OfflineAction,
    ResourceKind,
    RestartAction,
)
from quorate.families.windows.config.groups import MOVES_ON
from quorate.families.windows.config.replicas import primary_instance
from quorate.families.windows.groups.claims import (
    availability,
    availability_properties,
    covers,
    memory,
    mistakes,
    ownership,
    paths,
    templates,
)
from quorate.families.windows.groups.claims.templates import ClaimTemplate
from quorate.families.windows.groups.labels import ActionLabel


def templates_about(
    cluster: Cluster, group: Group, bundle: tuple[Group, ...]
) -> Iterator[ClaimTemplate]:
    """The claims that say something about the group."""
    places = group.possible_owners(cluster.may_belong)
    disks = {disk.name for member in bundle for disk in member.of_kind(ResourceKind.DISK)}
    ordered = any(resource.depends_on.clauses for resource in group.resources)
    above = replace(
        templates.ACYCLIC, make_cover=templates.ONLINE.make_cover, path=templates.ONLINE.path
    )
    yield above if ordered else templates.ACYCLIC
    if ordered:
        yield from (templates.ONLINE, templates.OFFLINE)
    if any(set(resource.writes_to) & disks for resource in group.resources):
        yield replace(templates.LOST_WRITE, path=paths.stop_with_data(group))
    yield from mistakes.mistake_templates(cluster, group)
    yield templates.PENDING
    alone = replace(templates.RIGHT_OWNER, make_cover=covers.comes_up, path=templates.PENDING.path)
    placed = templates.RIGHT_OWNER if len(places) > 1 else alone
    yield templates.but_isolated(placed) if _may_be_isolated(cluster, group) else placed
    if len(places) > 1:
        fails_over = any(r.restart is RestartAction.FAIL_OVER for r in group.resources)
        if fails_over and group.failover_threshold != 0:
            yield from _threshold_templates(
                cluster, group, crowded=_is_crowded(cluster, group, bundle)
            )
            yield _CAUSE_WITH_SUBNETS if group.passed_over(cluster.nodes) else templates.CAUSE
        yield _next_owner_template(cluster, group)
        yield from (templates.ARRIVES, templates.DRAIN)
    if cluster.start_conditions(group.name):
        yield ownership.starts_in_turn(cluster, group)
    yield replace(templates.RESTARTS, path=paths.failures(group))
    yield templates.PAUSED if len(places) > 2 else _PAUSED_OWNER
    yield availability.completes(cluster, group)
    yield from recovery_templates(cluster, group)
    if _goes_back(cluster, group):
        yield availability.failback_happens(cluster, group)
        yield from (templates.FAILBACK_POLICY, templates.RETURNS)
    if any(group.avoids(other) for other in bundle if other != group):
        yield _KEPT_APART if cluster.enforced_anti_affinity else templates.ANTI_AFFINITY
    yield from _machine_templates(group, several=len(places) > 1)
    if group.of_kind(ResourceKind.NETWORK_NAME):
        yield availability.served(cluster, group)
    yield from _memory_templates(cluster, group)
    apart = tuple(ownership_templates_about(cluster, group))
    if apart and _may_be_isolated(cluster, group):
        if not group.stateless:
            apart = (ownership.ISOLATED_RUNS_ONCE, *apart)
        apart = tuple(map(ownership.while_isolated, apart))
    if _may_be_copied(cluster, group):
        yield from map(ownership.where_copied, apart)
    else:
        yield from apart
    if apart:
        yield memory.STALE_REMEMBERED


def recovery_templates(cluster: Cluster, group: Group) -> Iterator[ClaimTemplate]:
    inferred = (MOVES_ON,) if group.passed_over(cluster.nodes) else ()
    # Only its instance can take an availability group off a faulty node (rule S3).
    stays = primary_instance(cluster.groups, group) and not group.promises.is_written("node_fault")
    for template in availability.availability_templates(cluster, group):
        if not (stays and template.name == "not-left-failed"):
            yield replace(template, assumptions=(*template.assumptions, *inferred))


def templates_after_freeze(cluster: Cluster, group: Group) -> Iterator[ClaimTemplate]:
    """Yield the counterpart of `no-dual-activity` for a freeze, if the group has that property."""
    for template in ownership_templates_about(cluster, group):
        if template.name == ownership.DUAL_ACTIVITY.name:
            frozen = replace(ownership.AFTER_FREEZE, make_cover=template.make_cover)
            relies_on_storage = group.disks or group.data or cluster.start_conditions(group.name)
            if relies_on_storage and not cluster.fencing:
                # A thawed process runs on without its disk, and can still write anywhere else.
                stored = "the role keeps its data only on reserved disks or in locked files"
                frozen = replace(frozen, assuming=stored, assumptions=(stored,))
            yield ownership.where_copied(frozen) if _may_be_copied(cluster, group) else frozen


def _may_be_isolated(cluster: Cluster, group: Group) -> bool:
    """A node that was cut off may keep virtual machines of the group (rule M4)."""
    return cluster.isolates_nodes and bool(group.of_kind(ResourceKind.VIRTUAL_MACHINE))


def _may_be_copied(cluster: Cluster, group: Group) -> bool:
    """Nodes in several places write to data of the group. So there may be a copy in each place, and
    nothing confirms that lost nodes are off. A pool over the nodes has its own quorum, so it is
    excluded. If the file only says which nodes have a path to the data, that says nothing about
    copies."""
    everyone = set(cluster.node_names)
    stands = {
        storage.name: storage.sites
        for storage in cluster.storage
        if storage.sites or everyone <= {*storage.reached_by}
    }
    places = _places(cluster, group.possible_owners(cluster.may_belong))
    pooled = frozenset(cluster.volumes) if cluster.pool is not None else frozenset()
    return not cluster.fencing and any(
        len(places & set(stands.get(name, places))) > 1
        for name in (group.disks | group.data) - pooled
    )


def _places(cluster: Cluster, owners: Collection[str]) -> frozenset[str]:
    """The sites of these nodes. If the file gives no sites, nodes without a common subnet count as
    being in different ones, because an export seldom contains the sites of a stretched cluster."""
    nodes = [node for node in cluster.nodes if node.name in owners]
    if cluster.sites:
        return frozenset(node.site for node in nodes if node.site is not None)
    apart: list[tuple[str, ...]] = []
    for node in nodes:
        if node.subnets and all(set(node.subnets).isdisjoint(other) for other in apart):
            apart.append(node.subnets)
    return frozenset(first for first, *_ in apart)


def _next_owner_template(cluster: Cluster, group: Group) -> ClaimTemplate:
    if cluster.places_by_site:
        return templates.NEXT_BY_SITE
    return templates.NEXT_OWNER if group.preferred_owners else templates.NEXT_OR_ANY


def ownership_templates_about(cluster: Cluster, group: Group) -> Iterator[ClaimTemplate]:
    """The claims about what only one node may have, if several nodes may own the group. A
    `stateless` group may run twice, but its addresses and names must still be unique."""
    if len(group.possible_owners(cluster.may_belong)) < 2:
        return
    naming = {ResourceKind.ADDRESS, ResourceKind.NETWORK_NAME}
    kinds = {resource.kind for resource in group.resources}
    keeps = not group.stateless
    if keeps and ResourceKind.VIRTUAL_MACHINE in kinds:
        yield ownership.RUNS_ONCE
    if keeps and any(kind.is_harmful_twice for kind in kinds):
        dual_activity = _GOES_ON if paths.others_go_on(cluster) else ownership.DUAL_ACTIVITY
        if group.may_be_stateless and not cluster.fencing:
            dual_activity = replace(dual_activity, expectation=Expectation.OPEN)
        yield ownership.with_leases(dual_activity, cluster, group)
    if kinds & naming:
        yield from (ownership.ONE_ANSWERS, ownership.FROM_OWNER)
    if keeps or kinds & naming:
        yield ownership.ONE_OWNER


_CAUSE_WITH_SUBNETS = replace(
    templates.CAUSE,
    sentence=f"{templates.CAUSE.sentence}; an IP address counts as failed outside its subnet",
)
_PAUSED_OWNER = replace(
    templates.PAUSED,
    make_cover=covers.would_start_if_awake,
    path=(ActionLabel.PAUSE, ActionLabel.FAIL),
)
"""For clusters without a third node that could be free."""
_KEPT_APART = replace(
    templates.ANTI_AFFINITY, make_cover=availability_properties.rivals_run, path=()
)
"""If two groups that avoid each other are never on the same node, the claim is about the situation
in which both run."""
_GOES_ON = replace(ownership.DUAL_ACTIVITY, make_cover=covers.others_go_on_meanwhile)
"""If the others do not need the node that was cut off, they run the cluster meanwhile."""


def _threshold_templates(
    cluster: Cluster, group: Group, *, crowded: bool
) -> Iterator[ClaimTemplate]:
    """The failover threshold templates, with all failovers that a period allows. They use only one
    failover if the path to all of them is long or few nodes are free."""
    few = 0 < paths.failovers_allowed(cluster, group) <= paths.MOST_FOLLOWED and group.auto_start
    for template in (templates.THRESHOLD, templates.PING_PONG):
        if few and not crowded:
            yield replace(template, path=paths.all_failovers(cluster, group))
        else:
            yield replace(template, make_cover=covers.fails_over)


def _is_crowded(cluster: Cluster, group: Group, bundle: tuple[Group, ...]) -> bool:
    """Enforced anti-affinity leaves the group no node to move to, even while all nodes work."""
    rivals = [other for other in bundle if other != group and other.avoids(group)]
    places = group.possible_owners(cluster.may_belong)
    return cluster.enforced_anti_affinity and len(places) <= len(rivals) + 1


def _memory_templates(cluster: Cluster, group: Group) -> Iterator[ClaimTemplate]:
    """The claims about counters and memory."""
    yield from (memory.FAILURES_COUNTED, memory.COMMANDS, memory.PAUSE_LASTS)
    if not group.auto_start:
        yield memory.BY_HAND
    fails_over = any(r.restart is RestartAction.FAIL_OVER for r in group.resources)
    places = group.possible_owners(cluster.may_belong)
    if len(places) > 1 and fails_over and group.failover_threshold != 0:
        yield replace(memory.FAILOVER_HAPPENS, path=paths.due_failover(group))
    if _goes_back(cluster, group):
        yield memory.FAILBACK_CAUSE
    machines = group.of_kind(ResourceKind.VIRTUAL_MACHINE)
    if any(machine.offline_action is OfflineAction.SAVE for machine in machines):
        yield memory.SAVED


def _goes_back(cluster: Cluster, group: Group) -> bool:
    """Whether the group is set to fail back, and can. Otherwise `can-fail-back` says why not."""
    places = group.possible_owners(cluster.may_belong)
    preferred = not set(group.preferred_owners).isdisjoint(places)
    return group.failback.goes_back and preferred and mistakes.has_spare_node(cluster, group)


def _machine_templates(group: Group, *, several: bool) -> Iterator[ClaimTemplate]:
    """The claims about virtual machines. `several` says that several nodes may own the group."""
    machines = group.of_kind(ResourceKind.VIRTUAL_MACHINE)
    if any(machine.writes_to for machine in machines):
        on_volume = any(set(machine.writes_to) - group.disks for machine in machines)
        lost = (ActionLabel.VOLUME_FAILURE,) if on_volume else (ActionLabel.FAIL,)
        yield replace(templates.HAS_DISK, path=lost)
    saved = all(machine.offline_action is OfflineAction.SAVE for machine in machines)
    if machines and several and saved:
        yield templates.MEMORY
