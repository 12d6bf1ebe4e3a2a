"""The decisions that give data more copies, or change how a copy is kept up to date."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial

from quorate.families.windows.advice import guidance
from quorate.families.windows.advice.decisions import Decision, Make, changing
from quorate.families.windows.config import Cluster, Group, Resource, Storage
from quorate.families.windows.config.best_design import stronger_volumes
from quorate.families.windows.config.groups import Replica, Replication
from quorate.families.windows.config.recovery_sites import manual_sites
from quorate.families.windows.config.replicas import hosts_replica, replica_nodes, with_replica
from quorate.text import enumerated

MOST_REPLICAS = 5
"""Replicas with synchronous commit, from SQL Server 2019 on."""


def replica_decisions(cluster: Cluster, group: Group, taken: Collection[str]) -> Iterator[Decision]:
    """Changes to the replicas without automatic failover. The `taken` nodes run other instances."""
    hosting = set[str]().union(*replica_nodes(cluster.groups, group, cluster.node_names).values())
    free = {node.site: node.name for node in cluster.nodes if node.name not in {*hosting, *taken}}

    def changed(new: Group) -> Make:
        return changing(cluster, groups=tuple(new if g is group else g for g in cluster.groups))

    for site in sorted(manual_sites(cluster)) if group.hosted_by else ():
        if site in free and hosting.isdisjoint(cluster.nodes_in(site)):
            yield Decision(
                f"give {group.name} an asynchronous replica on {free[site]}",
                changed(with_replica(group, Replica(free[site], Replication.ASYNCHRONOUS))),
                guidance.RECOVERY_COPY,
            )
    if not group.required_secondaries:
        return
    lagging = [r.host for r in group.replicas if r.commit is Replication.ASYNCHRONOUS]
    for host in (*lagging, *free.values()) if len(group.synchronous_hosts) < MOST_REPLICAS else ():
        yield Decision(
            f"switch the replica of {group.name} on {host} to synchronous commit"
            if host in lagging
            else f"give {group.name} a synchronous replica on {host}",
            changed(with_replica(group, Replica(host, Replication.SYNCHRONOUS))),
            guidance.SPARE_SECONDARY,
        )
    for fewer in reversed(range(group.required_secondaries)):
        yield Decision(
            f"lower REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT of {group.name} to {fewer}",
            changed(replace(group, required_secondaries=fewer)),
            guidance.FEWER_SECONDARIES,
        )


def storage_decisions(cluster: Cluster) -> Iterator[Decision]:
    """The changes to a pool's volumes, which the cluster needs even without a role."""
    for text, fields in stronger_volumes(cluster):
        yield Decision(text, changing(cluster, **fields), guidance.RESILIENCY)
    in_sites = {disk.name for disk in cluster.virtual_disks if disk.pools}
    yield from _replicating(cluster, [row for row in cluster.storage if row.name in in_sites])


def storage_replication(cluster: Cluster, group: Group) -> Iterator[Decision]:
    """Copy all of the role's storage to another site, because the role needs all of it there.

    An instance that may host a replica must stay away from the other replicas (rule S3).
    """
    pool, groups = cluster.storage_pool, cluster.groups
    may_host = group.is_sql_instance and any(g.has_replicas and not g.hosted_by for g in groups)
    if not (may_host or hosts_replica(groups, group) or (pool and not pool.is_per_site)):
        yield from _replicating(cluster, cluster.storage_of(group))


def _replicating(cluster: Cluster, storage: Sequence[Storage]) -> Iterator[Decision]:
    """For each site, give it the copies that it lacks. Only a manual site can do with a lag."""
    for site in (site.name for site in cluster.sites if cluster.nodes_in(site.name)):
        # The copies in one site must not mix the modes (rule SR3).
        has_synchronous_copy = any(site in row.sites and row.sites[1:] for row in storage)
        nodes = cluster.nodes_in(site)
        may_lag = site in manual_sites(cluster) and not has_synchronous_copy
        mode = Replication.ASYNCHRONOUS if may_lag else Replication.SYNCHRONOUS
        single = (r for r in storage if len(r.sites) == 1 and (may_lag or not r.standby_sites))
        new = [row.name for row in single if site not in row.all_sites]
        lagging = [row.name for row in storage if row.standby_sites == (site,) and not may_lag]
        present = (row for row in storage if site in row.all_sites)
        unused = [r.name for r in present if {*r.reached_by, *r.standby_nodes}.isdisjoint(nodes)]
        changes = {}
        if new:
            rationale = guidance.RECOVERY_COPY if may_lag else guidance.REPLICATION
            changes[f"replicate {enumerated(new)} {mode.value}ly to {site}"] = rationale
        if lagging:
            text = f"switch the replication of {enumerated(lagging)} to synchronous"
            changes[text] = guidance.SYNCHRONOUS_COPY
        if unused:
            changes[f"let {enumerated(nodes)} reach and own {enumerated(unused)}"] = guidance.OWNERS
        if changes:
            make = partial(with_copies, cluster, {*new, *lagging, *unused}, site, mode)
            yield Decision(", and ".join(changes), make, next(iter(changes.values())))


def with_copies(cluster: Cluster, names: Collection[str], site: str, mode: Replication) -> Cluster:
    """The cluster in which the site has a copy of each named store, and its nodes can use it."""
    remote, is_automatic = {*cluster.nodes_in(site)}, mode is Replication.SYNCHRONOUS

    def in_order(nodes: Collection[str]) -> tuple[str, ...]:
        return tuple(name for name in cluster.node_names if name in nodes)

    def copied(row: Storage) -> Storage:
        paths = in_order({*row.reached_by} | remote)
        if site in row.sites:
            return replace(row, reached_by=paths)
        if is_automatic:
            return Storage(row.name, paths, (*row.sites, site), mode)
        sites = tuple(dict.fromkeys((*row.standby_sites, site)))
        standbys = in_order({*row.standby_nodes} | remote)
        return Storage(row.name, in_order({*paths} - remote), row.sites, mode, sites, standbys)

    storage = {row.name: copied(row) if row.name in names else row for row in cluster.storage}

    def owned(disk: Resource) -> Resource:
        if disk.name not in names:
            return disk
        owners = remote.union(disk.possible_owners or cluster.node_names)
        return replace(disk, possible_owners=in_order(owners & {*storage[disk.name].reached_by}))

    # A stretched cluster has two sites, so a synchronous copy puts the volume into both pools.
    disks = (
        replace(disk, pools=(0, 1)) if disk.pools and disk.name in names and is_automatic else disk
        for disk in cluster.virtual_disks
    )
    return replace(
        cluster,
        storage=tuple(storage.values()),
        groups=tuple(replace(g, resources=(*map(owned, g.resources),)) for g in cluster.groups),
        virtual_disks=tuple(disks),
    )
