"""Warns about availability groups that would not behave as their owner expects (T6, T8)."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from quorate.checker.notes import Note, NoteKind, Sql
from quorate.errors import Place
from quorate.families.kit.origin import Origin
from quorate.families.windows.config import Cluster, Group, ResourceKind
from quorate.families.windows.config.groups import Replication
from quorate.families.windows.config.recovery_sites import manual_sites
from quorate.families.windows.config.replicas import (
    alter_statement,
    most_synchronous,
    primary_instance,
    replica_statements,
    required_statement,
)
from quorate.families.windows.readers.group_keys import REQUIRED_SECONDARIES
from quorate.families.windows.readers.imported import Imported
from quorate.families.windows.readers.key import Touches
from quorate.families.windows.readers.remarks import first_few, quoted
from quorate.text import number_of


def policy_notes(cluster: Cluster, origin: Origin) -> Iterator[Note]:
    manual = manual_sites(cluster)
    for index, group in enumerate(cluster.groups):
        count, limit = len(group.synchronous_hosts), most_synchronous(cluster.version)
        if count > limit:
            text = (
                f"{quoted(group.name)} has {count} synchronous replicas, but SQL Server allows at "
                f"most {limit} on this version of Windows; make the others asynchronous"
            )
            place, about = origin.place(("groups", index, "replicas")), (group.name,)
            yield Note(NoteKind.WARNING, place, text, id="too-many-synchronous", about=about)
        if group.db_failover is False and group.automatic_failover_set[1:]:
            yield _no_database_failover(group, origin.place(("groups", index, "db_failover")))
        if not group.has_replicas or primary_instance(cluster.groups, group):
            continue
        name, about, owners = quoted(group.name), (group.name,), cluster.can_run(group)
        automatic = {*owners}.intersection(group.automatic_failover_set)
        partners = [node for node in cluster.nodes if node.name in automatic]
        remote = [node.name for node in partners if node.site in manual]
        if remote and len({node.site for node in partners}) > 1:
            text = (
                f"a crash can move {name} to {first_few(remote)} automatically, although failover "
                "to that site is declared manual; keep the automatic failover partners in the "
                "main site, or remove manual_failover from the site"
            )
            hosts = [replica.host for replica in group.replicas]
            place = origin.place(("groups", index, "automatic_failover_set"))
            if remote[0] in hosts:
                place = origin.place(("groups", index, "replicas", hosts.index(remote[0])))
            yield Note(NoteKind.WARNING, place, text, id="partner-in-manual-site", about=about)
        if group.failback.goes_back and len(owners) > 1:
            text = (
                f"the availability group {name} can fail back automatically, which causes a second "
                "outage. SQL Server manages this role's owners; turn failback off, and move the "
                "group back with a planned failover in SQL Server"
            )
            place = origin.place(("groups", index, "failback"))
            yield Note(NoteKind.WARNING, place, text, id="replica-failback", about=about)


def _no_database_failover(group: Group, place: Place) -> Note:
    text = (
        f"{quoted(group.name)} does not fail over when one of its databases fails, as after the "
        "loss of a log disk, because DB_FAILOVER is OFF; from SQL Server 2016 on, set it to ON"
    )
    sql = _on_primary(group, [alter_statement(group.name, "SET (DB_FAILOVER = ON)")])
    about = (group.name,)
    return Note(NoteKind.WARNING, place, text, id="no-database-failover", about=about, sql=sql)


def _on_primary(group: Group, statements: Iterable[str]) -> Sql:
    server = group.replicas[0].instance if group.replicas else ""
    return tuple((server, statement) for statement in statements)


def certain_defects(read: Imported) -> Iterator[Note]:
    """Yield the faults in SQL Server's own settings that an unmodelled setting would hide.

    Nothing in the cluster can make up for them, although the role's properties are UNKNOWN.
    """
    hiding = [s for s in read.unmodelled if s.touches is Touches.GROUPS and not s.claims]
    for index, group in enumerate(read.cluster.groups):
        is_hidden = any(group.name in (setting.about or [group.name]) for setting in hiding)
        is_standalone = any(
            r.instance and r.host in read.cluster.node_names for r in group.replicas[:1]
        )
        if is_hidden and is_standalone and group.promises.crash:
            yield from _defects(read, index)


def _defects(read: Imported, index: int) -> Iterator[Note]:
    group, origin = read.cluster.groups[index], read.origin
    name, path, about = quoted(group.name), ("groups", index), (group.name,)
    primary, *secondaries = group.replicas
    synchronous = [r for r in secondaries if r.commit is primary.commit is Replication.SYNCHRONOUS]
    if len(group.automatic_failover_set) < 2:
        nearest = [r for r in secondaries if r.is_automatic] or synchronous or secondaries
        manual = [replica for replica in (primary, *nearest[:1]) if not replica.is_automatic]
        statements = [
            statement
            for old in manual
            for statement in replica_statements(
                group.name, old, replace(old, commit=Replication.SYNCHRONOUS, is_automatic=True)
            )
        ]
        remedy = "give two replicas automatic failover" if secondaries else "add a replica"
        text = f"no replica of {name} can take over automatically; {remedy}"
        sql = _on_primary(group, statements if secondaries else ())
        blamed = group.replicas.index(manual[0]) if manual else 0
        place = origin.place((*path, "replicas", blamed, "failover"))
        yield Note(NoteKind.WARNING, place, text, id="no-takeover", about=about, sql=sql)
    if group.required_secondaries >= max(len(synchronous), 1):
        when = "once one is down" if group.required_secondaries == len(synchronous) else "at all"
        sql = _on_primary(group, [required_statement(group.name, max(len(synchronous) - 1, 0))])
        other_remedy = ", or add such a replica" if group.has_room_for_replica else ""
        text = (
            f"{name} requires {group.required_secondaries} of its "
            f"{number_of(len(synchronous), 'synchronous replica')} besides the primary, so it "
            f"cannot commit {when}; require fewer{other_remedy}"
        )
        place = origin.place((*path, REQUIRED_SECONDARIES))
        yield Note(NoteKind.WARNING, place, text, id="no-spare-secondary", about=about, sql=sql)
    subnets = {address.subnet for address in group.of_kind(ResourceKind.ADDRESS)}
    partners = (node for node in read.cluster.nodes if node.name in group.automatic_failover_set)
    outside = [node.name for node in partners if node.subnets and subnets.isdisjoint(node.subnets)]
    if outside and subnets and None not in subnets:
        text = (
            f"the listener of {name} cannot come online on {first_few(outside)}, because it has no "
            "IP address there; add one in that subnet"
        )
        yield Note(NoteKind.WARNING, origin.place(path), text, id="no-takeover", about=about)
