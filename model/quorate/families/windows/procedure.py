"""How a Windows node is taken out for maintenance (wsfc.md, rules F4 and SD4)."""

from collections.abc import Iterator

from quorate.checker.faults import Step, Steps
from quorate.checker.procedure import CatchUp, Procedure, on_each
from quorate.families.windows.config import Cluster
from quorate.text import written

_FAILOVER = (
    "ALTER AVAILABILITY GROUP <group> FAILOVER on a synchronous secondary, if the node has the "
    "primary replica"
)
_REJOIN = CatchUp("the node is Up, after Resume-ClusterNode", "Get-ClusterNode")
_REPAIR = CatchUp(
    "no storage job is running and every volume is Healthy", "Get-StorageJob; Get-VirtualDisk"
)
_SYNCHRONIZE = CatchUp(
    "each synchronous replica is SYNCHRONIZED",
    "SELECT synchronization_state_desc FROM sys.dm_hadr_database_replica_states",
)
_MIRROR = CatchUp(
    "the storage is replicating again", "(Get-SRGroup).Replicas, or the tool of your array"
)


def procedure(cluster: Cluster) -> Procedure:
    names, groups = cluster.node_names, [group for group in cluster.groups if group.has_replicas]
    waits = {
        _REJOIN: True,
        _REPAIR: cluster.pool,
        _SYNCHRONIZE: groups,
        _MIRROR: any(row.replication for row in cluster.storage),
    }
    commands = ["Suspend-ClusterNode -Name <node> -Drain -Wait"]
    if groups:
        commands.insert(0, _FAILOVER)
    drain: dict[str, Steps] = {
        name: (*_manual_failovers(cluster, name), Step.of("standby", [name])) for name in names
    }
    primaries = {group.name: f"the primary replica of {written(group.name)}" for group in groups}
    resume = on_each("end-standby", names)
    return Procedure([*filter(waits.get, waits)], commands, drain, resume, primaries)


def _manual_failovers(cluster: Cluster, node: str) -> Iterator[Step]:
    """A drain moves a primary replica only to a partner for automatic failover."""
    for group in cluster.groups:
        secondaries = [host for host in group.synchronous_hosts if host != node]
        if secondaries and cluster.can_run(group) == (node,):
            yield Step.from_text(f"move {group.name} to {secondaries[0]}")
