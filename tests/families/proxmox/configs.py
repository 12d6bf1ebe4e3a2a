"""Small Proxmox VE clusters as values. Their nodes are called a, b, c and so on."""

from quorate.families.proxmox.config import Config, Guest, NodeRule, Pool, ResourceRule, Storage
from quorate.families.proxmox.rules import with_dropped
from tests.families.corosync.clusters import cluster

STORAGES = (
    Storage("nas", "nfs", shared=True),
    Storage("zfs", "zfspool"),
    Storage("lvm", "lvmthin"),
)


def vm(number, node, storage="nas", **more):
    return Guest(f"vm:{number}", node, storages=(storage,), **more)


def on_ceph(size=3, min_size=2):
    return (Storage("ceph", "rbd", shared=True, pool=Pool(size, min_size)),)


def _ids(numbers):
    return tuple(f"vm:{number}" for number in numbers)


def prefers(*numbers, strict=False, **priorities):
    return NodeRule("place", _ids(numbers), tuple(priorities.items()), strict)


def apart(*numbers):
    return ResourceRule("apart", _ids(numbers))


def together(*numbers):
    return ResourceRule(f"with-{numbers[0]}", _ids(numbers), together=True)


def config(nodes, *parts, storages=STORAGES, **more):
    """`nodes` is a number or a corosync cluster, and `parts` are guests and rules."""
    guests, node_rules, resource_rules = (
        tuple(part for part in parts if isinstance(part, kind))
        for kind in (Guest, NodeRule, ResourceRule)
    )
    nodes = cluster(nodes) if isinstance(nodes, int) else nodes
    return with_dropped(Config(nodes, guests, node_rules, resource_rules, storages, **more))
