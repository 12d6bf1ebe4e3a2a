"""Reads where disks and shared volumes are, and which of their copies the cluster can use."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import islice, product

from quorate.checker.data_loss import DataLoss
from quorate.checker.notes import Note, NoteKind
from quorate.families.kit.names import rejected
from quorate.families.kit.origin import Origin
from quorate.families.windows.config import (
    Cluster,
    Fault,
    Group,
    Node,
    Requirements,
    Resource,
    ResourceKind,
    Storage,
)
from quorate.families.windows.config.copies import (
    Damage,
    loss_of,
    mixed_replication,
    shared_stores,
    stores_of,
)
from quorate.families.windows.config.groups import Replication
from quorate.families.windows.config.needs import left_without
from quorate.families.windows.config.recovery_sites import disasters
from quorate.families.windows.readers.checked import Table
from quorate.families.windows.readers.imported import Imported
from quorate.families.windows.readers.key import RefusedKeyError, Touches
from quorate.families.windows.readers.remarks import few_of, first_few, quoted
from quorate.families.windows.readers.unmodelled import Unmodelled


def read_storage(values: Table, nodes: Sequence[Node]) -> Iterator[Storage]:
    """Yield the entries of a checked document. `Cluster` checks whether their names exist."""
    everyone = tuple(node.name for node in nodes)
    for index, row in enumerate(values["storage"] or ()):
        storage = Storage(
            name=row["name"],
            reached_by=everyone if row["reached_by"] is None else row["reached_by"],
            sites=row["sites"] or (),
            replication=row["replication"] and Replication(row["replication"]),
        )
        if storage.replication and len(storage.sites) < 2:
            reason = "replication needs two sites; list the sites of all copies, or remove this key"
            raise RefusedKeyError(("storage", index, "replication"), reason)
        if row["source"] not in {None, *storage.sites}:
            reason = f"{rejected(row['source'])} has no copy; name one of this entry's sites"
            raise RefusedKeyError(("storage", index, "source"), reason)
        if storage.replication is Replication.ASYNCHRONOUS:
            source = row["source"] or _usual_source(storage, values, nodes)
            storage = _with_standbys(storage, source, values, nodes)
        yield storage


def _usual_source(storage: Storage, values: Table, nodes: Sequence[Node]) -> str:
    """The first site without manual failover, unless the disk's role cannot run there."""
    manual = {site["name"] for site in values["sites"] or () if site["manual_failover"]}
    owners = {*storage.reached_by}
    for resources in (group["resources"] for group in values["groups"] or ()):
        if any(row["name"] == storage.name for row in resources):
            owners.intersection_update(*filter(None, (row["possible_owners"] for row in resources)))
    usable = {node.site for node in nodes if node.name in owners}
    return min(storage.sites, key=lambda site: (site not in usable, site in manual))


def _with_standbys(storage: Storage, source: str, values: Table, nodes: Sequence[Node]) -> Storage:
    others = [*storage.sites]
    others.remove(source)
    remote = {node.name for node in nodes if node.site in others}
    resources = (row for group in values["groups"] or () for row in group["resources"])
    owners = next((row["possible_owners"] for row in resources if row["name"] == storage.name), ())
    standbys = remote.intersection(owners or remote)
    return replace(
        storage,
        sites=(source,),
        reached_by=tuple(name for name in storage.reached_by if name not in remote),
        standby_sites=tuple(others),
        standby_nodes=tuple(name for name in storage.reached_by if name in standbys),
    )


def with_disk_owners(
    groups: Sequence[Group], storage: Sequence[Storage], nodes: Sequence[Node]
) -> tuple[Group, ...]:
    """The groups, with a disk owned only by nodes that have a path to it, unless the file gives its
    possible owners. No disk moves to an asynchronous copy by itself."""
    names = tuple(node.name for node in nodes)
    # An invalid list is not copied, so that `Cluster` reports it where it was written.
    entries = {row.name: row for row in storage if set() < {*row.reached_by} <= {*names}}
    changed = []
    for group in groups:
        limited = replace(group, resources=tuple(_with_owners(r, entries) for r in group.resources))
        is_valid = group.possible_owners(names) and all(
            r.possible_owners != () for r in limited.resources
        )
        if is_valid and not limited.possible_owners(names):
            raise _scattered(group, limited, storage, {*names})
        changed.append(limited)
    return tuple(changed)


def _scattered(
    group: Group, limited: Group, storage: Sequence[Storage], nodes: set[str]
) -> RefusedKeyError:
    """The error for a role that has no node left once its storage has `limited` it."""
    limits = {r.name: r.possible_owners for r in limited.resources if r.possible_owners is not None}
    owners = {name: own for name, own in limits.items() if {*own} != nodes}
    narrowed = {r.name for r in limited.resources if r not in group.resources} & owners.keys()
    row = min((row for row in storage if row.name in narrowed), key=lambda row: len(row.reached_by))
    key, remedy = "reached_by", "present its disks to all of its nodes, and update reached_by"
    if row.standby_nodes:
        key, remedy = "source", "replicate all its disks from the site where it runs"
    facts = [
        f"{quoted(name)} is available only on {first_few(own)}" for name, own in owners.items()
    ]
    reason = f"no node can run role {quoted(group.name)}: {few_of(facts, ', and ')}; {remedy}"
    return RefusedKeyError(("storage", storage.index(row), key), reason)


def _with_owners(resource: Resource, entries: Mapping[str, Storage]) -> Resource:
    storage = entries.get(resource.name)
    if storage is None or resource.kind is not ResourceKind.DISK:
        return resource
    owners = storage.reached_by if resource.possible_owners is None else resource.possible_owners
    automatic = tuple(name for name in owners if name not in storage.standby_nodes)
    return replace(resource, possible_owners=automatic)


def replication_notes(cluster: Cluster, values: Table, origin: Origin) -> Iterator[Note]:
    """Note what is assumed about the direction and the mode of replication."""
    for index, (row, written) in enumerate(
        zip(cluster.storage, values["storage"] or (), strict=True)
    ):
        if row.standby_sites and not written["source"] and row.sites[0] != written["sites"][0]:
            fact = f"{quoted(row.name)} is replicated from {quoted(row.sites[0])}"
            text = f"it is assumed that {fact}, although another site is listed first; set source"
            place = origin.place(("storage", index))
            yield Note(NoteKind.ASSUMED, place, text, id="replication-source", condition=fact)
    rows = [row for row in cluster.storage if row.sites[1:] and row.replication is None]
    roles = [g.name for g in cluster.groups if any(row in rows for row in cluster.storage_of(g))]
    pool = cluster.storage_pool
    if rows and (pool.is_per_site if pool else roles):
        text = (
            f"the copies of {first_few([row.name for row in rows])} are assumed to be synchronous; "
            "state the mode in replication"
        )
        place = origin.place(("storage", cluster.storage.index(rows[0])))
        yield Note(NoteKind.ASSUMED, place, text, id="replication-mode", about=tuple(roles))


def mixed_replication_notes(cluster: Cluster, origin: Origin) -> Iterator[Note]:
    """Report each role whose copies can be from different moments (rule SR3)."""
    for group in cluster.groups:
        for resource, ahead, behind in islice(mixed_replication(cluster, group), 1):
            text = (
                f"{quoted(resource.name)} keeps data on {quoted(ahead)} and {quoted(behind)}, and "
                f"the asynchronous copy of {quoted(behind)} can lag behind {quoted(ahead)}. After "
                "a failover, a data file can be ahead of its log or behind it, so a database may "
                "not recover; replicate both in the same mode and consistency group"
            )
            index = [row.name for row in cluster.storage].index(behind)
            place = origin.place(("storage", index, "replication"))
            guests = (other.name for other in cluster.groups if group.name in other.hosted_by)
            roles = (group.name, *guests)
            yield Note(NoteKind.WARNING, place, text, id="mixed-replication", about=roles)


def _lost_volumes(cluster: Cluster, requirements: Requirements) -> Iterator[tuple[str, str]]:
    """Yield each shared volume with a site that it needs, although that site may be lost."""
    if cluster.is_in_one_site or not requirements.times(Fault.SITE):
        return
    for site in (s.name for s in cluster.sites if s.name not in cluster.sites_not_promised):
        for row in cluster.storage:
            if row.name in cluster.volumes and row.is_lost_with(site, left_without(cluster, site)):
                yield row.name, site


def unnamed_volumes(read: Imported) -> Iterator[Unmodelled]:
    """Find the roles that name no storage, if it matters which volume they are on."""
    cluster = read.cluster
    examples = {site: volume for volume, site in _lost_volumes(cluster, read.requirements)}
    for site, volume in examples.items():
        movable = (g for g in cluster.groups if g.possible_owners(left_without(cluster, site)))
        unplaced = (g for g in movable if g.promises.site and not g.disks | g.data)
        if roles := [g.name for g in unplaced if any(s.suspects for s in stores_of(cluster, g))]:
            yield Unmodelled(
                "which shared volume holds a role's data",
                Touches.GROUPS,
                f"{volume} goes offline if {site} fails; name the role's volume in writes_to",
                tuple(roles),
                ("comes-back-after-crash", "can-run-without-site"),
                read.origin.place(("groups", cluster.group_names.index(roles[0]))),
            )


def unused_volume_notes(read: Imported) -> Iterator[Note]:
    """Warn about volumes that a site takes with it, if there is no role whose check would fail."""
    cluster = read.cluster
    if cluster.groups or not read.requirements.times(Fault.SITE):
        return
    # The volumes of a pool are part of the cluster's own survival.
    offline = () if cluster.pool else _lost_volumes(cluster, read.requirements)
    harms = [f"{quoted(volume)} goes offline if {quoted(site)} fails" for volume, site in offline]
    for sites, store in product(disasters(cluster), shared_stores(cluster)):
        if loss_of(store, Damage.of_sites(cluster, sites)).loss is DataLoss.ALL:
            harms.append(f"no copy of {store.name} survives the loss of {first_few(sites)}")
    if harms:
        text = f"{few_of(harms, '; ')}; replicate the data, and list the roles that use it"
        yield Note(NoteKind.WARNING, read.origin.place(("storage",)), text, id="volume-in-one-site")
