"""Reconciles the `replicas` of an availability group with their two short forms (rule L2)."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from quorate.checker.notes import Note, NoteKind
from quorate.families.kit.names import rejected
from quorate.families.kit.origin import Origin
from quorate.families.windows.config import Cluster
from quorate.families.windows.config.groups import MOST_BASIC_REPLICAS, Replica, Replication
from quorate.families.windows.config.replicas import failover_set
from quorate.families.windows.readers.checked import Table
from quorate.families.windows.readers.group_keys import AUTOMATIC, REQUIRED_SECONDARIES
from quorate.families.windows.readers.key import KeyPath, RefusedKeyError, shortened
from quorate.families.windows.readers.remarks import few_of, first_few, quoted

FAILOVER_SET, HOSTS = "automatic_failover_set", "hosted_by"


def with_replicas(values: Table) -> Table:
    """The document in which each group has its `replicas` as values, both short forms that follow
    from them, and only the possible owners that can take over. Raises `RefusedKeyError`.

    Only replicas in the automatic failover set take over, and only while they are synchronised. On
    any other node, the group stays in the state RESOLVING (Microsoft, *Failover and failover
    modes*). SQL Server makes these replicas possible owners (Microsoft, *SQL Server manages
    preferred and possible owner properties*, 2014), but nothing says that no other replica is one.
    """
    nodes, groups = tuple(row["name"] for row in values["nodes"]), values["groups"] or ()
    spellings = {name.casefold(): name for name in (*nodes, *(row["name"] for row in groups))}
    rows = []
    for index, row in enumerate(groups):
        where = ("groups", index)
        replicas = tuple(_replicas(row["replicas"] or (), spellings, nodes, where))
        hosts = row[HOSTS] and tuple(spellings.get(name.casefold(), name) for name in row[HOSTS])
        completed = _with_short_forms({**row, "replicas": replicas, HOSTS: hosts}, nodes, where)
        rows.append(_with_owners(completed, nodes, where))
    return {**values, "groups": tuple(rows)}


def _replicas(
    rows: Sequence[Table], spellings: Mapping[str, str], nodes: Sequence[str], where: KeyPath
) -> Iterator[Replica]:
    seen = set[str]()
    for index, row in enumerate(rows):
        here, host = (*where, "replicas", index), spellings.get(row["host"].casefold())
        if host is None:
            raise unknown_host(row["host"], (*here, "host"))
        if host in seen:
            reason = f"{shortened(host)} already hosts a replica; list each host once"
            raise RefusedKeyError((*here, "host"), reason)
        seen.add(host)
        commit, instance = row["commit"] and Replication(row["commit"]), row["instance"] or ""
        replica = Replica(host, commit, instance=instance, session_timeout=row["session_timeout"])
        if row["failover"] != AUTOMATIC:
            yield replica
        elif commit is Replication.ASYNCHRONOUS or host not in nodes:
            which = (
                "with asynchronous commit" if host in nodes else "on a failover cluster instance"
            )
            reason = f'a replica {which} cannot fail over automatically; write "manual"'
            raise RefusedKeyError((*here, "failover"), reason)
        else:
            yield replace(replica, commit=Replication.SYNCHRONOUS, is_automatic=True)


def unknown_host(name: str, where: KeyPath) -> RefusedKeyError:
    remedy = "leave out the name of the instance" if "\\" in name else "correct it"
    reason = f"{rejected(name)} is neither a node nor the role of an instance; {remedy}"
    return RefusedKeyError(where, reason)


def _with_short_forms(row: Table, nodes: Sequence[str], where: KeyPath) -> Table:
    if not (replicas := row["replicas"]):
        return row
    implied = {HOSTS: tuple(replica.host for replica in replicas)}
    if replicas[0].host in nodes:
        members = failover_set(replicas)
        implied[FAILOVER_SET] = tuple(node for node in nodes if node in members)
    for key, names in implied.items():
        if row[key] and {*row[key]} != {*names}:
            reason = f"the list of replicas gives {first_few(names)} instead; remove this key"
            raise RefusedKeyError((*where, key), reason)
    return {**row, **implied, FAILOVER_SET: row[FAILOVER_SET] or implied.get(FAILOVER_SET)}


def _with_owners(row: Table, nodes: tuple[str, ...], where: KeyPath) -> Table:
    members, resources = row[FAILOVER_SET], row["resources"]
    for place, name in enumerate(members or ()):
        if name not in nodes:
            reason = f"{rejected(name, nodes)} is not a node of this cluster; correct or remove it"
            raise RefusedKeyError((*where, FAILOVER_SET, place), reason)
    if members is not None:
        resources = tuple(_owned_by(resource, members, nodes) for resource in resources)
    if (hosts := row[HOSTS]) and hosts[0] in nodes:
        members = members and (tuple(name for name in members if name in hosts) or hosts[:1])
        owners = members or hosts
        # Earlier releases read a file whose possible owners contradict hosted_by.
        is_usable = {*owners}.intersection(
            nodes, *(r["possible_owners"] or nodes for r in resources)
        )
        reset = {} if is_usable else {"possible_owners": None}
        resources = tuple(_owned_by(resource | reset, owners, nodes) for resource in resources)
    return {**row, FAILOVER_SET: members, "resources": resources}


def _owned_by(resource: Table, members: Sequence[str], nodes: Sequence[str]) -> Table:
    possible = nodes if resource["possible_owners"] is None else resource["possible_owners"]
    left = tuple(name for name in possible if name in members)
    return resource if left == nodes else {**resource, "possible_owners": left}


def check_group_options(cluster: Cluster) -> None:
    """Raise `RefusedKeyError` for an option that does not fit the group's replicas."""
    for index, group in enumerate(cluster.groups):
        modes = [replica.commit for replica in group.known_replicas]
        if group.required_secondaries and (not modes or None in modes):
            reason = "this setting needs the commit mode of every replica; list them in replicas"
            raise RefusedKeyError(("groups", index, REQUIRED_SECONDARIES), reason)
        if group.is_basic and len(modes) > MOST_BASIC_REPLICAS:
            reason = "a basic group has at most two replicas; remove the others, or this key"
            raise RefusedKeyError(("groups", index, "basic"), reason)


def mode_notes(cluster: Cluster, document: Table, origin: Origin) -> Iterator[Note]:
    """Warn about nodes that the file means to take over, but that cannot."""
    for index, group in enumerate(cluster.groups):
        if not group.automatic_failover_set:
            continue
        name, members = quoted(group.name), {*map(str.casefold, group.automatic_failover_set)}
        listed = document["groups"][index].get(FAILOVER_SET, ())
        if strangers := [node for node in listed if node.casefold() not in members]:
            text = (
                f"{name} cannot fail over to {first_few(strangers)}, where {HOSTS} lists no "
                f"replica; add the replica to {HOSTS}, or correct {FAILOVER_SET}"
            )
            place = origin.place(("groups", index, FAILOVER_SET))
            yield Note(NoteKind.WARNING, place, text, id="target-without-replica")
        if group.hosted_by and group.hosted_by[0] not in group.automatic_failover_set:
            text = (
                f"{name} cannot fail over automatically if its primary is on "
                f"{quoted(group.hosted_by[0])}, which is first in {HOSTS} but not in "
                f"{FAILOVER_SET}; list the primary first, or correct the set"
            )
            place, about = origin.place(("groups", index, HOSTS)), (group.name,)
            yield Note(NoteKind.WARNING, place, text, id="primary-not-automatic", about=about)
        is_meant = any(replica.is_automatic for replica in group.replicas)
        if len(members) == 1 and is_meant and origin.is_cluster_file:
            manual = [f"{quoted(r.host)} is manual" for r in group.replicas if not r.is_automatic]
            text = (
                f"{name} cannot fail over automatically: "
                f"{few_of(manual) or 'it has only one replica'}; the primary, which is listed "
                "first, and a secondary both need automatic failover"
            )
            place = origin.place(("groups", index, "replicas"))
            yield Note(NoteKind.WARNING, place, text, id="no-automatic-failover")
