"""The part of a cluster that a claim depends on, and the spec of that part."""

import inspect
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, lru_cache
from typing import Any

from quorate.families.corosync.config import Cluster
from quorate.families.corosync.model import instance_of
from quorate.families.kit.cluster import Nodes, Promises
from quorate.families.proxmox import spec
from quorate.families.proxmox.config import Config, Guest, NodeRule, Pool, Zone
from quorate.spec.instance import SpecInstance

_NONE: frozenset[str] = frozenset()


@dataclass(frozen=True)
class Needs:
    """A guest as the spec sees it. `tiers` are the nodes that it may go to, the highest priority
    first. `spare_copies` is None unless it is on Ceph, and `zoned` are its pools with zones. If it
    `is_accompanied`, it stands for its partners too."""

    node: str
    tiers: tuple[Nodes, ...]
    disks: Nodes
    movable: Nodes
    spare_copies: int | None = None
    is_wanted: bool = True
    failback: bool = True
    apart: frozenset[str] = _NONE
    together: frozenset[str] = _NONE
    is_rebalanced: bool = False
    is_accompanied: bool = False
    zoned: tuple[Pool, ...] = ()


class Rules:
    """What the rules that the manager keeps mean for each guest (R4)."""

    def __init__(self, config: Config) -> None:
        self.config = config
        self.started = frozenset(guest.id for guest in config.guests if guest.state == "started")
        self.bundle = {guest.id: frozenset({guest.id}) for guest in config.guests}
        self._written_apart = defaultdict[str, set[str]](set)
        for rule in (rule for rule in config.resource_rules if not rule.dropped):
            if rule.together:
                merged = _NONE.union(*(self.bundle[guest] for guest in rule.guests))
                self.bundle |= dict.fromkeys(merged, merged)
            else:
                for guest in rule.guests:
                    self._written_apart[guest] |= set(rule.guests) - {guest}
        kept = [rule for rule in config.node_rules if not rule.dropped]
        own = {guest: rule for rule in kept for guest in rule.guests}
        shared = {self.bundle[guest]: rule for guest, rule in own.items()}
        self.node_rule: Mapping[str, NodeRule] = {
            guest: rule for bundle, rule in shared.items() for guest in bundle
        } | own
        self.replicas = defaultdict[str, set[str]](set)
        for job in config.replications:
            self.replicas[job.guest] |= {job.target} & set(config.cluster.names)
        self._needs: dict[str, Needs] = {}

    @staticmethod
    def of(config: Config) -> Rules:
        return _rules_of_copy(id(config), config)

    def needs(self, name: str) -> Needs:
        """A guest's placement requirements. Only guests that are to be started hold a node for a
        resource affinity rule."""
        if name not in self._needs:
            guest = self.config.guest[name]
            started = self.started if name in self.started else _NONE
            apart = _NONE.union(
                *(self._written_apart.get(partner, ()) for partner in self.bundle[name]),
                *(self.bundle[rival] for rival in self._written_apart.get(name, ())),
            )
            pools, movable = self.pools(guest), self._with_storages(guest)
            is_local = not all(self.config.storage[s].shared for s in guest.storages)
            self._needs[name] = Needs(
                guest.node,
                self._tiers(name),
                movable & {guest.node, *self._copies(guest)} if is_local else movable,
                _NONE if guest.held_by or guest.has_local_media else movable,
                min(map(self.spare_copies, pools), default=None),
                name in self.started,
                guest.failback,
                (apart & started) - {name},
                (self.bundle[name] & started) - {name},
                is_rebalanced=guest.rebalanced and name in self.started,
                zoned=tuple(dict.fromkeys(pool for pool in pools if pool.zones)),
            )
        return self._needs[name]

    def _tiers(self, guest: str) -> tuple[Nodes, ...]:
        nodes, rule = self.config.cluster.names, self.node_rule.get(guest)
        if rule is None:
            return (frozenset(nodes),)
        priority = {} if rule.strict else dict.fromkeys(nodes, -1)
        priority |= {node: number for node, number in rule.nodes if node in nodes}
        return tuple(
            frozenset(node for node in priority if priority[node] == number)
            for number in sorted(set(priority.values()), reverse=True)
        )

    def _with_storages(self, guest: Guest) -> Nodes:
        nodes = frozenset({guest.node} if guest.tied_by else self.config.cluster.names)
        limits = [self.config.storage[name].nodes for name in guest.storages]
        limits += (having for _, having in guest.networks)
        return nodes.intersection(*(limit for limit in limits if limit is not None))

    def _copies(self, guest: Guest) -> Iterable[str]:
        return () if self.not_replicated(guest) else self.replicas.get(guest.id, ())

    def not_replicated(self, guest: Guest) -> list[str]:
        """The guest's local storages that replication cannot copy (S4)."""
        storages = (self.config.storage[name] for name in guest.storages)
        return [s.name for s in storages if not s.shared and s.type != "zfspool"]

    def pools(self, guest: Guest) -> list[Pool]:
        return [pool for name in guest.storages if (pool := self.config.storage[name].pool)]

    @cached_property
    def osd_hosts(self) -> Nodes:
        hosts = self.config.ceph.osd_hosts if self.config.ceph else None
        return frozenset(self.config.cluster.names if hosts is None else hosts)

    def spare_copies(self, pool: Pool) -> int:
        """How many of `osd_hosts` may be missing. The zones of a pool say that by themselves."""
        if pool.zones:
            return len(self.osd_hosts)
        return min(pool.size, len(self.osd_hosts)) - pool.min_size

    @cached_property
    def armed(self) -> Nodes:
        """W2"""
        return frozenset(self.config.guest[guest].node for guest in self.started)

    @cached_property
    def perhaps_armed(self) -> Nodes:
        """W5: a stopped HA guest keeps a watchdog armed, if it ever was."""
        idle = (
            guest.node for guest in self.config.guests if guest.state in {"stopped", "disabled"}
        )
        return frozenset(idle) - self.armed

    @cached_property
    def armed_by_load(self) -> Nodes:
        """R10: the nodes to which guests may have been moved."""
        needs = (self.needs(guest) for guest in self.started if self.config.guest[guest].rebalanced)
        return _NONE.union(*(one.tiers[0] & one.movable for one in needs if one.tiers))

    def related(self, guests: Sequence[str]) -> list[str]:
        """These guests, and all that resource affinity rules connect to them."""
        related, known = [*guests], set(guests)
        for guest in related:
            needs = self.needs(guest)
            related += sorted((needs.apart | needs.together) - known)
            known |= needs.apart | needs.together
        return related

    def likeness(self, guest: str) -> object:
        """Equal for guests that are kept together on one node and have the same needs. They follow
        the first of them, so one stands for all."""
        needs = self.needs(guest)
        if not needs.together or any(
            self.config.guest[g].node != needs.node for g in needs.together
        ):
            return guest
        return self.bundle[guest], replace(needs, together=_NONE)

    def cut(self, asked: Sequence[str]) -> Cut:
        """The guests that these depend on."""
        kinds = {self.likeness(guest): guest for guest in asked}
        others = [
            guest
            for guest in self.related(asked)[len(asked) :]
            if kinds.setdefault(self.likeness(guest), guest) == guest
        ]
        kept = frozenset({*asked, *others})

        def within(needs: Needs) -> Needs:
            return replace(
                needs,
                apart=needs.apart & kept,
                together=needs.together & kept,
                is_accompanied=bool(needs.together) and needs.together.isdisjoint(kept),
            )

        guests = tuple((guest, within(self.needs(guest))) for guest in (*asked, *others))
        config = self.config
        cut = Cut(config.cluster, guests, len(asked), not config.disarmed)
        cut = replace(cut, maintenance=frozenset(config.maintenance))
        if config.ceph and any(needs.spare_copies is not None for _, needs in guests):
            monitors, elsewhere = frozenset(config.ceph.monitors), config.ceph.other_monitors
            return replace(
                cut, monitors=monitors, other_monitors=elsewhere, osd_hosts=self.osd_hosts
            )
        return cut


@dataclass(frozen=True)
class Cut:
    """Everything that a system is made of. The properties are about the first `asked` guests.
    `watched` are nodes that are armed for other guests, and `named` those of a strict rule. If it
    `starts_anywhere`, the guests' nodes are not read."""

    cluster: Cluster
    guests: tuple[tuple[str, Needs], ...] = ()
    asked: int = 0
    fencing: bool = True
    maintenance: Nodes = _NONE
    monitors: Nodes = _NONE
    other_monitors: int = 0
    osd_hosts: Nodes = _NONE
    watched: Nodes = _NONE
    named: Nodes = _NONE
    starts_anywhere: bool = False

    def instance(
        self, *own: type[spec.Watchdogs], sizes: Any = None, constants: Any = None
    ) -> SpecInstance:
        """The classes `own`, with those of the features that the guests use."""
        values: dict[str, Any] = {"fencing": self.fencing, "watched": set(self.watched)}
        guests = dict(self.guests)
        if guests:
            values |= self._constants(guests)
            sizes = {"Guest": [*guests], **(sizes or {})}
        if pools := [*dict.fromkeys(pool for needs in guests.values() for pool in needs.zoned)]:
            values |= _pool_constants(pools, guests)
            sizes |= {"Pool": [*values["zones"]], "Zone": [*values["zone_hosts"]]}
        everywhere, every = (frozenset(self.cluster.names),), guests.values()
        features: Mapping[type[spec.Watchdogs], bool] = {
            spec.CrushRules: bool(pools),
            spec.Rebalancing: any(needs.is_rebalanced for needs in every),
            spec.Ceph: any(needs.spare_copies is not None for needs in every),
            spec.ResourceAffinity: any(needs.apart or needs.together for needs in every),
            # Without it a guest stays, and is not drawn back after maintenance.
            spec.NodeAffinity: any(needs.tiers != everywhere for needs in every)
            or any(issubclass(part, spec.Maintenance) for part in own),
        }
        parts = (*own, *(part for part, is_used in features.items() if is_used))
        declared = {name for p in parts for b in p.__mro__ for name in inspect.get_annotations(b)}
        values = {name: value for name, value in values.items() if name in declared}
        values |= constants or {}
        counts = any(issubclass(part, spec.AnyFaults | spec.Placement) for part in own)
        return instance_of(self.cluster, *parts, sizes=sizes, constants=values, counts=counts)

    def _constants(self, guests: Mapping[str, Needs]) -> dict[str, Any]:
        def priority(needs: Needs, node: str) -> int:
            return next((len(needs.tiers) - n for n, t in enumerate(needs.tiers) if node in t), 0)

        located = {name: needs.node for name, needs in guests.items()}
        return {
            **({} if self.starts_anywhere else {"located": located}),
            **{
                field: {name: set(getattr(needs, field)) for name, needs in guests.items()}
                for field in ("movable", "disks", "apart", "together")
            },
            **{f: set(getattr(self, f)) for f in ("maintenance", "monitors", "osd_hosts", "named")},
            "asked": set([*guests][: self.asked]),
            "wanted": {name for name, needs in guests.items() if needs.is_wanted},
            "rebalanced": {name for name, needs in guests.items() if needs.is_rebalanced},
            "accompanied": {name for name, needs in guests.items() if needs.is_accompanied},
            "failback": {name for name, needs in guests.items() if needs.failback},
            "priority": {
                (name, node): priority(needs, node)
                for name, needs in guests.items()
                for node in self.cluster.names
            },
            "other_monitors": self.other_monitors,
            "on_ceph": {name for name, needs in guests.items() if needs.spare_copies is not None},
            "spare_copies": {name: needs.spare_copies or 0 for name, needs in guests.items()},
        }

    def _sets(self) -> Iterator[Nodes]:
        for _, needs in self.guests:
            if not self.starts_anywhere:
                yield frozenset({needs.node})
            yield from (*needs.tiers, needs.disks, needs.movable)
            yield from (frozenset(zone.hosts) for pool in needs.zoned for zone in pool.zones)
        yield from (self.maintenance, self.monitors, self.osd_hosts, self.watched, self.named)

    def in_order(self) -> Cut:
        """A copy with the nodes sorted by the parts that they play, unless their ids matter."""
        cluster, device = self.cluster, self.cluster.device
        if cluster.auto_tie_breaker or (device and device.algorithm != "ffsplit"):
            return self
        sets = [*self._sets()]
        if device:
            nodes = cluster.nodes[::-1] if device.tie_breaker == "highest" else cluster.nodes
            named = (node for node in nodes if str(node.id) == device.tie_breaker)
            preferred = next(named, nodes[0]).name
            sets += map(frozenset, ([preferred], [device.on_node or ""], device.reached_by or ()))
        order = sorted(
            cluster.nodes, key=lambda n: ([n.name not in s for s in sets], n.votes, n.site or "")
        )
        if device:
            device = replace(device, tie_breaker=str([n.name for n in order].index(preferred) + 1))
        nodes = tuple(replace(node, id=number) for number, node in enumerate(order, 1))
        return replace(self, cluster=replace(cluster, nodes=nodes, device=device))

    def with_numbered_guests(self) -> Cut:
        guest = {name: f"guest{number}" for number, (name, _) in enumerate(self.guests, 1)}

        def renamed(needs: Needs) -> Needs:
            apart, together = ({guest[g] for g in names} for names in (needs.apart, needs.together))
            return replace(needs, apart=frozenset(apart), together=frozenset(together))

        return replace(self, guests=tuple((guest[g], renamed(needs)) for g, needs in self.guests))

    def anonymous(self) -> Cut:
        """A copy with numbers for names, so that cuts that differ only in names are equal."""
        cluster, device = self.cluster, self.cluster.device
        node = {name: f"node{number}" for number, name in enumerate(cluster.names, 1)}

        def nodes(names: Iterable[str]) -> Nodes:
            return frozenset(node[name] for name in names)

        def listed(names: Iterable[str]) -> tuple[str, ...]:
            return tuple(sorted(nodes(names)))

        def pool_of(pool: Pool) -> Pool:
            zones = (Zone(listed(z.hosts), z.copies, listed(z.monitors)) for z in pool.zones)
            return replace(pool, zones=tuple(zones))

        if device:
            paths = None if device.reached_by is None else listed(device.reached_by)
            device = replace(device, on_node=node.get(device.on_node or ""), reached_by=paths)
        cluster = replace(
            cluster,
            name="",
            nodes=tuple(replace(n, name=node[n.name]) for n in cluster.nodes),
            device=device,
            risks=tuple(
                replace(r, nodes=listed(r.nodes), paths=listed(r.paths)) for r in cluster.risks
            ),
            promises=Promises(),
        )
        guests = tuple(
            (
                name,
                replace(
                    needs,
                    node="" if self.starts_anywhere else node[needs.node],
                    tiers=tuple(map(nodes, needs.tiers)),
                    disks=nodes(needs.disks),
                    movable=nodes(needs.movable),
                    zoned=tuple(map(pool_of, needs.zoned)),
                    is_accompanied=False,  # Only simulations read it.
                ),
            )
            for name, needs in self.with_numbered_guests().guests
        )
        fields = ("maintenance", "monitors", "osd_hosts", "watched", "named")
        renamed: dict[str, Any] = {field: nodes(getattr(self, field)) for field in fields}
        return replace(self, cluster=cluster, guests=guests, **renamed)


def _pool_constants(pools: Sequence[Pool], guests: Mapping[str, Needs]) -> dict[str, Any]:
    name = {pool: f"pool{number}" for number, pool in enumerate(pools, 1)}
    zones_of = {p: {f"{name[p]}zone{n}": zone for n, zone in enumerate(p.zones, 1)} for p in pools}
    zones = {key: zone for some in zones_of.values() for key, zone in some.items()}
    return {
        "pools": {guest: {name[pool] for pool in needs.zoned} for guest, needs in guests.items()},
        "stretched": {name[pool] for pool in pools if pool.is_stretched},
        "copies": {name[p]: min(p.size, sum(zone.copies for zone in p.zones)) for p in pools},
        "min_size": {name[pool]: pool.min_size for pool in pools},
        "zones": {name[pool]: set(zones_of[pool]) for pool in pools},
        "zone_copies": {key: zone.copies for key, zone in zones.items()},
        "zone_hosts": {key: set(zone.hosts) for key, zone in zones.items()},
        "zone_monitors": {key: set(zone.monitors) for key, zone in zones.items()},
    }


_shared_rules = lru_cache(maxsize=4)(Rules)


@lru_cache(maxsize=4)
def _rules_of_copy(_identity: int, config: Config) -> Rules:
    """Look up each copy of a configuration only once, because that compares all its guests."""
    return _shared_rules(config)
