"""What each resource's data loses if the lost nodes never come back (rules D)."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import lru_cache
from pathlib import PurePosixPath

from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.families.corosync.waits import MembershipChange
from quorate.families.kit.cluster import Nodes
from quorate.families.pacemaker.agents import (
    HELPERS,
    address_of,
    agent_of,
    data_directory,
    uses_locks,
)
from quorate.families.pacemaker.config import Config, Primitive
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.units import Key
from quorate.text import enumerated, written

_NETWORK_FILE_SYSTEMS = {"nfs", "nfs4", "cifs"}
_SHARED_FILE_SYSTEMS = {*_NETWORK_FILE_SYSTEMS, "gfs2", "ocfs2"}
_DISK_FILE_SYSTEMS = {"", "ext2", "ext3", "ext4", "xfs", "btrfs"}


@lru_cache(maxsize=4)
def stores_of(config: Config) -> Mapping[str, Sequence[Primitive]]:
    """Return the primitives that hold the data of each resource that has any (D1)."""
    scheduler, stores = scheduler_of(config), {}
    for resource in config.resources:
        goal = scheduler.goal(resource)
        members = [member for member in resource.members if _has_data(member)]
        if not members:
            continue
        keys = scheduler.required([goal]) if goal else ()
        required = (*members, *(config.primitive[key.primitive] for key in keys))
        needed = [*filter(_has_data, dict.fromkeys(required))]
        replicated = [
            m for m in needed if config.resource[m.name].is_promotable or "drbd" in m.type
        ]
        volumes = [member for member in needed if agent_of(member).kind == "volume"]
        outside = [m for m in members if m not in replicated and _is_outside(m, volumes)]
        if any(member.type == "drbd" for member in replicated):
            volumes = [volume for volume in volumes if not _may_be_on_drbd(volume, volumes)]
        stores[resource.name] = [*replicated, *volumes, *outside] or members
    return stores


def _is_outside(member: Primitive, volumes: Sequence[Primitive]) -> bool:
    """Whether the primitive names a data directory that is on none of the volumes."""
    path = data_directory(member)
    mounts = filter(None, (volume.parameter("directory") for volume in volumes))
    return bool(path) and not any(map(PurePosixPath(path).is_relative_to, mounts))


def _may_be_on_drbd(volume: Primitive, volumes: Sequence[Primitive]) -> bool:
    """A CIB does not show the disks of a volume group, so `data_conditions` has to ask."""
    groups = filter(None, (v.parameter("vgname") or v.parameter("volgrpname") for v in volumes))
    is_named = any(word in volume.parameter("device") for word in ("drbd", *groups))
    return is_named or volume.type.startswith("LVM")


def data_conditions(config: Config, losses: Mapping[str, DataAnswer]) -> Iterator[str]:
    """Yield what a CIB cannot show about the resources that lose nothing."""
    for name, stores in stores_of(config).items():
        if losses.get(name) != DataAnswer():
            continue
        members = filter(_has_data, config.resource[name].members)
        if any(member not in stores for member in members):
            names = enumerated([written(store.name) for store in stores])
            yield f"all data of {written(name)} is on {names}"
        for store in (store for store in stores if config.synchronous.get(store.name)):
            if _holds_writes(config, store) is None:
                yield "a primary that loses its replica holds its writes until fencing has ended"
            if store.name in config.drbd and config.drbd[store.name].is_protocol_assumed:
                yield "DRBD's common section does not set protocol A"


def _holds_writes(config: Config, store: Primitive) -> bool | None:
    """Whether a primary without its replica waits for fencing, or None if no file says (D3)."""
    if not (settings := config.drbd.get(store.name)):
        return None
    if settings.fencing == "resource-and-stonith":
        return True
    # With three instances, DRBD's own quorum may stop the primary.
    return None if scheduler_of(config).units[Key(store.name)].instances > 2 else False


def _has_data(member: Primitive) -> bool:
    return not member.is_fence_device and agent_of(member).kind not in {*HELPERS, "stateless"}


def is_shared(config: Config, store: Primitive) -> bool:
    """Whether the primitive is a volume on storage outside the nodes."""
    if agent_of(store).kind != "volume" or "drbd" in store.parameter("device"):
        return False
    device = store.parameter("device")
    server = device.strip("/").replace("/", ":").partition(":")[0]
    members = (a for node in config.corosync.nodes for a in (node.name, *node.addresses))
    is_file = device.startswith("/") and not device.startswith(("/dev/", "//"))
    virtual = map(address_of, config.primitive.values())
    if is_file or (server and server in {"localhost", *members, *virtual}):
        return False
    if uses_locks(store) or store.parameter("fstype") in _SHARED_FILE_SYSTEMS:
        return True
    nodes = scheduler_of(config).possible(Key(store.name))
    moves = len(nodes) > 1 and not config.resource[store.name].clone
    return moves and store.parameter("fstype") in _DISK_FILE_SYSTEMS


def losses_of(
    config: Config, change: MembershipChange, standby: Nodes = frozenset()
) -> dict[str, DataAnswer]:
    """Answer for each resource with data. Nodes in `standby` run no replica, like absent ones."""
    change = replace(change, absent=change.absent | standby)
    losses = {
        name: DataAnswer.worst(loss for store in stores for loss in _risks(config, change, store))
        for name, stores in stores_of(config).items()
    }
    return losses or {"": DataAnswer()}


def _risks(config: Config, change: MembershipChange, store: Primitive) -> Iterator[DataAnswer]:
    name, scheduler = written(store.name), scheduler_of(config)
    if not (change.lost or change.crashed) and change.kind != "lose-site":
        return
    if reason := scheduler.why_unknown([Key(store.name)]):
        yield _unknown(reason)
    elif config.resource[store.name].is_promotable:
        yield from _of_replica(config, change, store)
    elif not is_shared(config, store):
        yield _unknown(f"the files do not show where {name} keeps its data")
    elif change.kind == "lose-site":
        yield _unknown(f"the files do not show which site has the storage of {name}")
    if not config.stonith_enabled and (change.divides or change.kind in {"isolate", "freeze"}):
        yield _unknown(f"without fencing, two nodes may write to {name}")


def _of_replica(config: Config, change: MembershipChange, store: Primitive) -> Iterator[DataAnswer]:
    """Yield the risk to a primitive that replicates its own data (D2)."""
    name, scheduler, key = written(store.name), scheduler_of(config), Key(store.name)
    if not (nodes := scheduler.possible(key)):
        yield _unknown(f"{name} is stopped, so the files do not show where its copies are")
    instances, is_synchronous = scheduler.units[key].instances, config.synchronous.get(store.name)
    current = nodes - change.absent
    lost = len(current & change.lost)
    if nodes and lost + len(nodes & change.crashed) >= min(len(nodes), instances):
        yield DataAnswer(DataLoss.ALL, f"every instance of {name} may be on a lost node")
    elif not lost:
        return
    elif current <= change.lost:
        why = f"the remaining copy of {name} has missed the writes since its node was taken out"
        yield DataAnswer(DataLoss.RECENT_WRITES, why)
    elif is_synchronous is None:
        yield _unknown(f"the files do not show whether {name} replicates synchronously")
    elif not is_synchronous:
        yield DataAnswer(DataLoss.RECENT_WRITES, f"{name} replicates asynchronously")
    elif lost > 1:
        yield _unknown(f"the synchronous replica of {name} may be lost with its primary")
    elif (change.divides or change.kind == "isolate") and _holds_writes(config, store) is False:
        why = f"without fencing resource-and-stonith, {name} writes alone until its node is fenced"
        yield DataAnswer(DataLoss.RECENT_WRITES, why)


def _unknown(why: str) -> DataAnswer:
    return DataAnswer(DataLoss.UNKNOWN, why)
