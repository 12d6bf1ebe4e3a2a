"""Where the replicas of an availability group run, and which of them take over (rules L2, S3)."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from ipaddress import IPv4Network
from itertools import combinations

from quorate.families.windows.config.groups import Group, Replica, Replication
from quorate.families.windows.config.resources import RestartAction
from quorate.families.windows.config.versions import QuorumRules, WindowsVersion

UNNAMED_GROUP = "unnamed AG"
"""The name of the role if a query does not name its group."""

_MOST_BEFORE_SQL_2019, _MOST_SYNCHRONOUS = 3, 5


def most_synchronous(version: WindowsVersion) -> int:
    """The limit on a group's synchronous replicas, including the primary (rule T6)."""
    can_run_sql_2019 = version.rules is QuorumRules.SITE_AWARE
    return _MOST_SYNCHRONOUS if can_run_sql_2019 else _MOST_BEFORE_SQL_2019


def synchronous_proviso(count: int) -> str:
    """The clause to append to a decision that leaves `count` synchronous replicas, if any."""
    return ", if SQL Server is 2019 or later" if count > _MOST_BEFORE_SQL_2019 else ""


def failover_set(replicas: Sequence[Replica]) -> tuple[str, ...]:
    """The hosts among which a group fails over automatically. The first replica is the primary."""
    if not replicas[0].is_automatic:
        return (replicas[0].host,)
    return tuple(replica.host for replica in replicas if replica.is_automatic)


def hosts_replica(groups: Sequence[Group], instance: Group) -> bool:
    """Whether the role is an instance whose databases an availability group replicates."""
    return any(instance.name in group.hosted_by for group in groups)


def primary_instance(groups: Sequence[Group], group: Group) -> Group | None:
    """The failover cluster instance that hosts the group's primary replica, if there is one."""
    return next((g for name in group.hosted_by[:1] for g in groups if g.name == name), None)


def replica_nodes(
    groups: Sequence[Group], group: Group, nodes: tuple[str, ...]
) -> dict[str, tuple[str, ...]]:
    """The nodes on which each known replica of the group may run, by the name of its host."""
    hosts = (*group.hosted_by, *group.automatic_failover_set)
    instances = {g.name: g for name in group.hosted_by for g in groups if g.name == name}
    return {h: instances[h].possible_owners(nodes) if h in instances else (h,) for h in hosts}


def replica_conflicts(
    groups: Sequence[Group], group: Group, nodes: tuple[str, ...]
) -> Iterator[tuple[str, str, str]]:
    """Yield each node on which two replicas of the group can meet, followed by their hosts."""
    places = replica_nodes(groups, group, nodes)
    for first, second in combinations(places, 2):
        yield from ((node, first, second) for node in places[first] if node in places[second])


def with_hosting(groups: tuple[Group, ...], nodes: tuple[str, ...]) -> tuple[Group, ...]:
    """The groups with the settings that follow from `hosted_by`."""
    return tuple(
        _following(group, host, nodes) if (host := primary_instance(groups, group)) else group
        for group in groups
    )


def _following(group: Group, instance: Group, nodes: tuple[str, ...]) -> Group:
    """The group with the placement of its instance. A failed resource never moves it."""
    owners = instance.possible_owners(nodes)
    resources = (
        replace(
            resource,
            possible_owners=None if owners == nodes else owners,
            restart=RestartAction.RESTART if resource.restart.restarts else resource.restart,
        )
        for resource in group.resources
    )
    return replace(
        group,
        resources=tuple(resources),
        preferred_owners=instance.preferred_owners,
        failback=instance.failback,
        window=instance.window,
        automatic_failover_set=(),
    )


def with_replica(group: Group, replica: Replica) -> Group:
    """The group with a new replica, or with other modes for one. The caller updates the automatic
    failover set and the possible owners. A short form stays short if it can say as much."""
    replicas = {known.host: known for known in group.known_replicas}
    old = replicas.get(replica.host, replica)
    replicas[replica.host] = replace(old, commit=replica.commit, is_automatic=replica.is_automatic)
    is_short = not group.replicas and replica.is_automatic
    if is_short:
        return replace(group, hosted_by=group.hosted_by and (*replicas,))
    return replace(group, hosted_by=(*replicas,), replicas=(*replicas.values(),))


def replica_statements(group: str, old: Replica, new: Replica) -> list[str]:
    """Return the T-SQL that changes a replica, in an order that SQL Server accepts."""
    is_asynchronous = new.commit is Replication.ASYNCHRONOUS
    options = []
    if old.commit is not new.commit:
        options.append(f"AVAILABILITY_MODE = {'A' if is_asynchronous else ''}SYNCHRONOUS_COMMIT")
    if old.is_automatic != new.is_automatic:
        options.append(f"FAILOVER_MODE = {'AUTOMATIC' if new.is_automatic else 'MANUAL'}")
    if old.session_timeout != new.session_timeout:
        options.append(f"SESSION_TIMEOUT = {new.session_timeout}")
    ordered = options[::-1] if is_asynchronous else options
    return [replica_statement(group, old.instance, option) for option in ordered]


def replica_statement(group: str, server: str, option: str) -> str:
    name = server.replace("'", "''")
    return alter_statement(group, f"MODIFY REPLICA ON N'{name}' WITH ({option})")


def required_statement(group: str, count: int) -> str:
    return alter_statement(group, f"SET (REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT = {count})")


def address_statement(group: str, listener: str, subnet: IPv4Network) -> str:
    name, address = listener.replace("'", "''"), f"<unused address in {subnet}>"
    action = f"MODIFY LISTENER N'{name}' (ADD IP (N'{address}', N'{subnet.netmask}'))"
    return alter_statement(group, action)


def alter_statement(group: str, action: str) -> str:
    name = "<group name>" if group == UNNAMED_GROUP else group
    return f"ALTER AVAILABILITY GROUP {bracketed(name)} {action};"


def bracketed(name: str) -> str:
    return f"[{name.replace(']', ']]')}]"
