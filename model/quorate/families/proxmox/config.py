"""A Proxmox VE cluster as immutable values. The rules that comments cite are listed in
docs/sources/proxmox.md."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any, Literal

from quorate.errors import Place
from quorate.families.corosync.config import Cluster, Refused
from quorate.families.kit.cluster import FaultSupport
from quorate.families.kit.settings import Unmodelled
from quorate.families.kit.stored import optional

MOST_GUESTS = 5000
UNLISTED = "any guest"
"""The id of a guest that stands for all, if a pasted text does not list them."""

State = Literal["started", "stopped", "disabled", "ignored"]
type Help = Literal["no", "placement", "yes"]
ShutdownPolicy = Literal["conditional", "freeze", "failover", "migrate"]

PMXCFS, LRM, CRM, WATCHDOG_MUX = "pve-cluster", "pve-ha-lrm", "pve-ha-crm", "watchdog-mux"


def fault_support(cluster: Cluster) -> FaultSupport:
    return cluster.support_with(PMXCFS, unsupervised=(LRM, CRM, WATCHDOG_MUX))


@dataclass(frozen=True)
class Guest:
    """A virtual machine or container. `id` is vm:100 or ct:101, and `name` its name or hostname, if
    it has one. `state` is the requested one, and None outside HA. `storages` hold its disks, with
    any ISO image that it needs to start. `tied_by` names what exists only on its node, such as
    hostpci0 or a bind mount. `failback` is false also if its group has nofailback. Unless it
    `has_file`, its `node` is made up, or its disks are missing, and an `Unmodelled` says so.
    `held_by` names what keeps it from migrating, but not from starting elsewhere (S5). If it is
    `rebalanced`, the manager moves it by load (R10)."""

    id: str
    node: str
    name: str = ""
    state: State | None = "started"
    storages: tuple[str, ...] = ()
    tied_by: tuple[str, ...] = ()
    max_restart: int = 1
    max_relocate: int = 1
    failback: bool = True
    has_file: bool = True
    held_by: tuple[str, ...] = ()
    rebalanced: bool = False
    networks: tuple[tuple[str, tuple[str, ...]], ...] = optional(())
    """Its bridges and VNets that some nodes lack, each with the nodes that have it (S7)."""
    has_local_media: bool = optional(default=False)
    """Whether it needs an ISO image or snippet on a local storage, and so cannot migrate (S5)."""
    media_storages: frozenset[str] = field(default=frozenset(), compare=False, kw_only=True)
    """The `storages` that hold no disk of the guest, but only its ISO images or snippets."""
    data_doubt: str = field(default="", compare=False, kw_only=True)
    """Why the `storages` do not show what a crash of the guest's node loses."""
    excluded_disks: tuple[str, ...] = field(default=(), compare=False, kw_only=True)
    """Its disks with replicate=0, if nothing else ties it to its node or hinders replication."""


@dataclass(frozen=True)
class NodeRule:
    """A node affinity rule, or an HA group. `nodes` has the priority of each; a name that is no
    node of the cluster may be among them. `dropped` says why the manager runs without the rule
    (R5), as a clause that can follow "because". `absent` are the ids that it names beside
    `guests`, and that no guest has. Disabled rules are left out. A negative rule has the nodes that
    it names in `avoided`, and all others in `nodes` (R9)."""

    name: str
    guests: tuple[str, ...]
    nodes: tuple[tuple[str, int], ...]
    strict: bool = False
    is_group: bool = False
    dropped: str = ""
    absent: tuple[str, ...] = ()
    avoided: tuple[tuple[str, int], ...] = ()

    @property
    def key(self) -> str:
        """The rule's key in `Config.places`."""
        return f"group.{self.name}" if self.is_group else f"rule.{self.name}"


@dataclass(frozen=True)
class ResourceRule:
    """A resource affinity rule as it is written, not merged with others (R4). It is positive if
    `together`."""

    name: str
    guests: tuple[str, ...]
    together: bool = False
    dropped: str = ""
    absent: tuple[str, ...] = ()

    @property
    def key(self) -> str:
        return f"rule.{self.name}"


@dataclass(frozen=True)
class Zone:
    """A CRUSH bucket in which a pool keeps at most so many `copies`, each on another of the
    `hosts`. `monitors` are the nodes whose monitors have it as their location."""

    hosts: tuple[str, ...]
    copies: int
    monitors: tuple[str, ...] = ()


@dataclass(frozen=True)
class Pool:
    """The defaults are Ceph's. Without `zones`, copies are on any different hosts of `Ceph`."""

    size: int = 3
    min_size: int = 2
    zones: tuple[Zone, ...] = ()
    is_stretched: bool = False


@dataclass(frozen=True)
class Storage:
    """A Proxmox VE storage. `shared` is what is in effect (S1). `nodes` have the storage: None for
    all, and empty if it is disabled. `pool` is set only for a pool of the cluster's own Ceph.
    `path` is where its files are on a node, if it has any. `content` is empty if it is not
    written."""

    name: str
    type: str
    shared: bool = False
    nodes: tuple[str, ...] | None = None
    pool: Pool | None = None
    path: str = field(default="", compare=False)
    content: tuple[str, ...] = field(default=(), compare=False)
    is_modelled: bool = field(default=True, compare=False)
    """If not, claims about the guests on it are UNKNOWN."""
    zfs_pool: str = field(default="", compare=False)
    limits: tuple[tuple[str, tuple[str, ...]], ...] = field(default=(), compare=False)
    """The storages that restrict `nodes`, which are this one or its base, each with its nodes."""


@dataclass(frozen=True)
class Replication:
    """A replication job. `guest` is an id such as vm:100."""

    guest: str
    target: str
    schedule: str = "*/15"


@dataclass(frozen=True)
class Ceph:
    """The layout of the cluster's own Ceph. `monitors` are nodes, and `other_monitors` counts those
    that run elsewhere. `osd_hosts` is None if the files do not say which nodes have OSDs; then all
    are assumed to."""

    monitors: tuple[str, ...]
    other_monitors: int = 0
    osd_hosts: tuple[str, ...] | None = None


@dataclass(frozen=True)
class UnmodelledForGuests(Unmodelled):
    """A Proxmox VE setting that is not modelled. It affects the claims about these `guests`, or
    about all guests and watchdogs if it names none. With `only_recovery`, it affects only whether
    they come back. Settings that affect quorum are in `Cluster.unmodelled`.

    `spared` are the settings of scenarios that it does not affect. `may_help` says whether it could
    undo a failure of the model: not at all, by changing where guests go, or in any way. `places`
    are by guest, or by "" for all."""

    guests: tuple[str, ...] = ()
    only_recovery: bool = False
    spared: tuple[str, ...] = ()
    may_help: Help = field(default="yes", compare=False)
    places: Mapping[str, Place] = field(default_factory=dict, compare=False, repr=False)
    is_defect: bool = field(default=False, compare=False)
    """Whether a note reports the setting as a failure, and so already prevents the proofs."""

    @cached_property
    def guest_set(self) -> frozenset[str]:
        return frozenset(self.guests)

    def told_for(self, guest: str = "") -> str:
        """The reason, with the line that has the setting for this guest, or else for the first."""
        place = self.places.get(guest) or next(iter(self.places.values()), None)
        return Unmodelled(self.reason, place=place).told()


@dataclass(frozen=True)
class Config:
    """The configuration of a Proxmox VE cluster. `cluster` has the name, the nodes, and what a
    supplement adds. `maintenance` has the nodes in maintenance mode, and `disarmed` is the effect
    of disarm-ha (W6).

    `places` has the line of each guest by its id (in ha/resources.cfg, or else its own file), and
    of "rule.NAME", "group.NAME", "storage.NAME", "nodes.STORAGE", "replication.ID", "ceph" and
    "shutdown_policy".
    "excluded.ID" is a guest's first disk with replicate=0, and "disabled.NAME" disables a job.
    Raises `Refused`, with such a key, if a name refers to nothing."""

    cluster: Cluster
    guests: tuple[Guest, ...] = ()
    node_rules: tuple[NodeRule, ...] = ()
    resource_rules: tuple[ResourceRule, ...] = ()
    storages: tuple[Storage, ...] = ()
    replications: tuple[Replication, ...] = ()
    ceph: Ceph | None = None
    shutdown_policy: ShutdownPolicy = "conditional"
    maintenance: tuple[str, ...] = ()
    disarmed: bool = False
    unmodelled: tuple[UnmodelledForGuests, ...] = ()
    places: Mapping[str, Place] = field(default_factory=dict, compare=False, repr=False)
    disabled_jobs: Mapping[str, Replication] = field(default_factory=dict, compare=False)
    """The jobs that would be among the `replications` if they were enabled, by name."""
    version: tuple[int, ...] = field(default=(), compare=False, repr=False)
    """The version of Proxmox VE, if the input shows it."""

    def __post_init__(self) -> None:
        for key, reason in self._mistakes():
            raise Refused(key, reason)

    def __hash__(self) -> int:
        """Each claim is hashed with its configuration, which may have thousands of guests."""
        return hash((self.cluster.name, len(self.guests), len(self.node_rules)))

    def _mistakes(self) -> Iterator[tuple[str, str]]:
        nodes = set(self.cluster.names)
        if len(self.guests) > MOST_GUESTS:
            yield (
                "guests",
                f"there are {len(self.guests)} guests; quorate checks at most {MOST_GUESTS}",
            )
        if len(self.guest) < len(self.guests):
            yield "guests", "two guests have the same id; make the ids unique"
        for guest in self.guests:
            if guest.node not in nodes:
                yield guest.id, "the node of this guest is not in corosync.conf; move the guest"
            if not set(guest.storages) <= self.storage.keys():
                yield guest.id, "a storage of this guest is not in storage.cfg; add it"
        for rule in self.rules:
            if not set(rule.guests) <= self.guest.keys():
                yield f"rule.{rule.name}", "this rule names a guest that does not exist; remove it"
        pools = [storage.pool for storage in self.storages if storage.pool]
        if pools and not (self.ceph and (self.ceph.monitors or self.ceph.other_monitors)):
            yield "ceph", "a storage is on Ceph, which has no monitors; add ceph.conf"
        if not all(1 <= pool.min_size <= pool.size for pool in pools):
            yield "ceph", "min_size must be between 1 and size; correct it"
        if self.ceph and not {*self.ceph.monitors, *(self.ceph.osd_hosts or ())} <= nodes:
            yield "ceph", "a Ceph host is not in corosync.conf; correct its name"
        if any(not {*z.hosts, *z.monitors} <= nodes for pool in pools for z in pool.zones):
            yield "ceph", "a Ceph host is not in corosync.conf; correct its name"
        if not set(self.maintenance) <= nodes:
            yield "maintenance", "a node in maintenance is not in corosync.conf; correct its name"

    @property
    def name(self) -> str:
        return self.cluster.name

    @property
    def rules(self) -> tuple[NodeRule | ResourceRule, ...]:
        return (*self.node_rules, *self.resource_rules)

    @cached_property
    def guest(self) -> Mapping[str, Guest]:
        return {guest.id: guest for guest in self.guests}

    @cached_property
    def storage(self) -> Mapping[str, Storage]:
        return {storage.name: storage for storage in self.storages}

    @cached_property
    def rule(self) -> Mapping[str, NodeRule | ResourceRule]:
        """Each node rule and resource rule, by its key."""
        return {rule.key: rule for rule in self.rules}

    def only(self, guests: Iterable[str]) -> Config:
        """A copy with only these guests and all that resource affinity rules connect to them."""
        kept, new = set[str](), set(guests)
        while new:
            kept |= new
            new = {g for rule in self._naming("resource_rules", new) for g in rule.guests} - kept
        node_rules = (
            replace(rule, guests=tuple(filter(kept.__contains__, rule.guests)))
            for rule in self._naming("node_rules", kept)
        )
        return replace(
            self,
            guests=self._naming("guests", kept),
            node_rules=tuple(node_rules),
            resource_rules=self._naming("resource_rules", kept),
            replications=self._naming("replications", kept),
            unmodelled=tuple(s for s in self.unmodelled if not s.guests or kept & s.guest_set),
        )

    def _naming(self, part: str, guests: Iterable[str]) -> tuple[Any, ...]:
        """The items of this field that name one of the guests, in their order."""
        positions = {n for guest in guests for n in self._positions.get((part, guest), ())}
        return tuple(getattr(self, part)[position] for position in sorted(positions))

    @cached_property
    def _positions(self) -> Mapping[tuple[str, str], list[int]]:
        named: dict[str, list[tuple[str, ...]]] = {
            "guests": [(guest.id,) for guest in self.guests],
            "node_rules": [rule.guests for rule in self.node_rules],
            "resource_rules": [rule.guests for rule in self.resource_rules],
            "replications": [(job.guest,) for job in self.replications],
        }
        positions = defaultdict(list)
        for part, items in named.items():
            for position, guests in enumerate(items):
                for guest in guests:
                    positions[part, guest].append(position)
        return positions
