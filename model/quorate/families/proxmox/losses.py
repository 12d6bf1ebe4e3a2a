"""What each guest's disks lose if the lost nodes never come back."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.families.corosync.waits import MembershipChange
from quorate.families.kit.cluster import Nodes
from quorate.families.proxmox.config import Config, Guest, Pool, Zone
from quorate.families.proxmox.model import Rules
from quorate.families.proxmox.waits import migrates
from quorate.text import enumerated, written


def losses_of(
    config: Config, change: MembershipChange, hosts: Mapping[str, Nodes]
) -> dict[str, DataAnswer]:
    """Answer for the guests in `hosts`, which has the nodes that each may have run on."""
    rules, schedules = Rules.of(config), dict[str, set[str]]()
    for job in config.replications:
        schedules.setdefault(job.guest, set()).add(written(job.schedule))
    doubts = {
        guest: DataAnswer(DataLoss.UNKNOWN, setting.told_for(guest))
        for setting in config.unmodelled
        for guest in setting.guests
    }
    shared, losses = dict(_on_shared_storage(rules, change)), dict.fromkeys(hosts, DataAnswer())
    exposed = {*shared, *(storage.name for storage in config.storages if not storage.shared)}
    for name, nodes in hosts.items():
        guest = config.guest[name]
        if exposed.isdisjoint(guest.storages) and not (
            guest.tied_by or guest.data_doubt or name in doubts
        ):
            continue
        answers = [shared[storage] for storage in guest.storages if storage in shared]
        has_left = migrates(config, change) and name in rules.started
        lost = change.crashed if has_left else change.crashed | change.lost
        if not nodes.isdisjoint(lost):
            answers += _on_lost_node(rules, guest, lost, schedules.get(name, set()))
        losses[name] = doubts.get(name) or DataAnswer.worst(answers)
    return losses


def _on_shared_storage(rules: Rules, change: MembershipChange) -> Iterator[tuple[str, DataAnswer]]:
    for storage in rules.config.storages:
        name = written(storage.name)
        pool = storage.pool
        if pool and _loses_every_copy(rules, pool, change.lost | change.crashed):
            why = f"Ceph may keep every copy of some data in {name} on the lost nodes"
            yield storage.name, DataAnswer(DataLoss.ALL, why)
        elif pool and len(change.lost) >= pool.min_size:
            if _loses_every_copy(rules, pool, change.lost | change.absent):
                why = f"the remaining copies in {name} may have missed writes"
                yield storage.name, DataAnswer(DataLoss.RECENT_WRITES, why)
        elif storage.shared and not pool and change.kind == "lose-site":
            why = f"the files do not show which site has the storage {name}"
            yield storage.name, DataAnswer(DataLoss.UNKNOWN, why)


def _loses_every_copy(rules: Rules, pool: Pool, lost: Nodes) -> bool:
    zones = pool.zones or [Zone(tuple(rules.osd_hosts), pool.size)]
    copies = min(pool.size, sum(min(zone.copies, len(zone.hosts)) for zone in zones))
    return sum(min(zone.copies, len(lost.intersection(zone.hosts))) for zone in zones) >= copies


def _on_lost_node(
    rules: Rules, guest: Guest, lost: Nodes, schedules: set[str]
) -> Iterator[DataAnswer]:
    name = written(guest.id)
    if guest.data_doubt:
        yield DataAnswer(DataLoss.UNKNOWN, guest.data_doubt)
    if guest.excluded_disks:
        yield DataAnswer(DataLoss.ALL, f"{guest.excluded_disks[0]} of {name} has replicate=0")
    elif guest.tied_by:
        yield DataAnswer(DataLoss.UNKNOWN, f"{guest.tied_by[0]} of {name} may hold local data")
    guest = replace(guest, storages=tuple(sorted({*guest.storages} - guest.media_storages)))
    if all(rules.config.storage[storage].shared for storage in guest.storages):
        return
    copies = rules.needs(guest.id).disks
    if guest.media_storages:  # A local ISO image ties the guest to its node, but not the data.
        copies |= {job.target for job in rules.config.replications if job.guest == guest.id}
    if not schedules or rules.not_replicated(guest) or (copies <= lost and not guest.tied_by):
        yield DataAnswer(DataLoss.ALL, f"no remaining node has all local disks of {name}")
    else:
        why = f"{name} is replicated only on the schedule {enumerated(sorted(schedules), 'or')}"
        yield DataAnswer(DataLoss.RECENT_WRITES, why)
