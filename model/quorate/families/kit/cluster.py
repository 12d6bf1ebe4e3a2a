"""Immutable values that describe any cluster: nodes, sites, failure domains and requirements."""

import enum
from collections.abc import Collection, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field, replace
from decimal import Decimal
from functools import cached_property, partial
from itertools import combinations
from typing import ClassVar, Literal, Self, assert_never, get_args

from quorate.checker.faults import Step
from quorate.checker.takeovers import Objectives
from quorate.errors import InputError, Place
from quorate.families.kit.scheduling import Budget, Scheduling
from quorate.families.kit.settings import Condition, Unmodelled
from quorate.families.kit.stored import optional
from quorate.text import enumerated, written

MOST_NODES = 64
MOST_FAULTS = 64

type Nodes = frozenset[str]

Fault = Literal[
    "crash", "reboot", "planned-stop", "isolation", "partition", "witness", "path", "site"
]
FAULTS: tuple[Fault, ...] = get_args(Fault)
DEFAULT_PROMISES: Mapping[Fault, int] = {
    "crash": 1,
    "isolation": 1,
    "partition": 0,
    "witness": 1,
    "site": 1,
}
PARTIAL_PROMISES = ("freeze", "stalled-disk", "cut", "kill", "rolling-restart")
"""The faults that a cluster has to survive only if the user requires it."""


@dataclass(frozen=True)
class FaultSupport:
    """The partial faults that a family models.

    `kinds` are among "freeze", "stall-disk", "cut", "kill" and "switchover". `programs` has the
    nodes that run each program, and `aliases` maps other names to these programs. A supervisor may
    restart any program that is not `unsupervised`.
    """

    kinds: tuple[str, ...] = ()
    programs: Mapping[str, Nodes] = field(default_factory=dict)
    aliases: Mapping[str, str] = field(default_factory=dict)
    unsupervised: tuple[str, ...] = ()


@dataclass(frozen=True)
class Host:
    """Where a node runs: a host, a container or a pod.

    Nodes with the same `machine` fail together. A node without one is a machine of its own, unless
    it is among `Scheduling.unplaced`. `volatile` names the programs whose files do not outlast the
    pod or container: "etcd", "patroni", "redis" or "sentinel".
    """

    name: str
    _: KW_ONLY
    site: str | None = None
    machine: str | None = optional(None)
    volatile: tuple[str, ...] = optional(())


@dataclass(frozen=True, kw_only=True)
class Witness:
    """A voter that is not a node. `reached_by` is None if all nodes reach it."""

    site: str | None = None
    on_node: str | None = None
    reached_by: tuple[str, ...] | None = None


@dataclass(frozen=True)
class Site:
    name: str
    manual_failover: bool = False


@dataclass(frozen=True)
class Link:
    name: str
    sites: tuple[str, ...]


@dataclass(frozen=True)
class Risk:
    """A failure domain, such as a rack or a power feed. `paths` are the nodes that lose contact
    with the witness. An `accepted` risk may stop the cluster.
    """

    name: str
    nodes: tuple[str, ...] = ()
    sites: tuple[str, ...] = ()
    links: tuple[str, ...] = ()
    paths: tuple[str, ...] = ()
    witness: bool = False
    accepted: bool = False

    @property
    def property_name(self) -> str:
        """The property about its loss, which is also its key in `Cluster.places`."""
        return f"survives-risk({self.name})"

    @property
    def fault(self) -> Step:
        """The step in which all of it fails at once."""
        parts = (
            Step.of("crash", self.nodes),
            Step.of("lose-site", self.sites),
            Step.of("lose-link", self.links),
            Step.of("lose-path", self.paths),
            *([Step("lose-witness")] if self.witness else []),
        )
        return Step("risk", ((self.name,),), spelling=self.name, parts=parts)


class Failing(enum.Enum):
    """A kind of component that fails as a whole."""

    NODE = "node"
    WITNESS = "witness"
    PATH = "path"
    """The path of one node to the witness."""
    LINK = "link"
    """A link between two sites."""
    SITE = "site"
    RISK = "risk"

    @property
    def assumed(self) -> Decimal:
        """The availability in per cent that is assumed if the file gives none. These are round
        numbers to start with and not measurements. Users should replace them."""
        match self:
            case Failing.NODE | Failing.WITNESS | Failing.LINK:
                return Decimal("99.9")
            case Failing.PATH | Failing.SITE | Failing.RISK:
                return Decimal("99.99")
            case _:
                assert_never(self)


@dataclass(frozen=True)
class Availability:
    """The percentage of time that a component is up.

    Without a `name`, it is the default for all components of its kind.
    """

    of: Failing
    percent: Decimal
    name: str | None = None


RATES = {
    "not_frozen": "a node is not frozen",
    "disks": "a node's disk is not stalled",
    "node_links": "the link between two nodes is not cut",
    "processes": "a cluster process is running on a node that is up",
}
"""The keys of [availability] for partial faults. Each gives the percentage of time in which its
clause is true."""
type Rates = tuple[tuple[str, Decimal], ...]


@dataclass(frozen=True)
class Promises:
    """The requirements under [survives]. `written` has the explicitly set fault counts."""

    written: tuple[tuple[Fault, int], ...] = ()
    in_order: tuple[tuple[Fault, ...], ...] = ()
    any_two: bool | None = None
    what_if: tuple[tuple[str, tuple[str, ...]], ...] = ()
    partial: tuple[tuple[str, int], ...] = optional(())
    """The counts that are set for `PARTIAL_PROMISES`."""
    properties: tuple[str, ...] = optional(())
    """The properties that are required by name."""

    def requires(self, name: str) -> bool:
        """Return whether the user requires this property about a partial fault."""
        counted = (f"survives-{fault}" for fault, times in self.partial if times)
        return name in {*counted, *self.properties}

    def times(self, fault: Fault) -> int:
        return dict(self.written).get(fault, DEFAULT_PROMISES.get(fault, 0))

    def is_written(self, fault: Fault) -> bool:
        return fault in dict(self.written)

    def with_times(self, fault: Fault, times: int) -> Self:
        return replace(self, written=tuple(sorted({**dict(self.written), fault: times}.items())))


@dataclass(frozen=True)
class Accepted:
    """An entry of [[accept]]."""

    claim: str
    reason: str
    group: str = ""
    note: str = ""
    fault: Step | None = None
    lines: tuple[str, ...] = ()


@dataclass(frozen=True)
class Now:
    """The current state according to a status output: the nodes and witness that are down.

    `doubt` says why the model cannot start from this state.
    """

    down: tuple[str, ...] = ()
    witness_is_down: bool = False
    doubt: str = ""


@dataclass(frozen=True)
class Outage:
    """The effect of losing a site or failure domain.

    `is_modelled` is false if the remaining sites form more than two partitions, or overlapping
    ones.
    """

    takes_down: Nodes
    cuts_off: Nodes = frozenset()
    hides_witness: Nodes = frozenset()
    is_modelled: bool = True


@dataclass(frozen=True)
class Cluster:
    """The base class of a family's configuration, which adds its settings as fields.

    `places` has the source location of each setting, under a key that the family chooses. `now` is
    None without a status output. Fields with `compare=False` are not stored.
    """

    witness_name: ClassVar[str] = "witness"
    node_keys: ClassVar[tuple[str, ...]] = ("name", "site")
    """The keys of [[nodes]] in a settings file."""
    isolates_last_node: ClassVar[bool] = True
    """Whether isolating a node that has already lost all its peers counts as a fault."""
    status_name: ClassVar[str] = "the cluster's status output"
    """The input that users must supply for `--now`, as error messages name it."""
    survival_question: ClassVar[str] = "Does the cluster survive {}?"
    survival_answer: ClassVar[str] = "The cluster survives"
    node_fault: ClassVar[str] = "if a node crashes or is isolated"
    """Completes `survival_question` for the check that covers both a crash and an isolation."""

    name: str
    nodes: tuple[Host, ...]
    _: KW_ONLY
    sites: tuple[Site, ...] = ()
    links: tuple[Link, ...] = ()
    risks: tuple[Risk, ...] = ()
    promises: Promises = Promises()
    unmodelled: tuple[Unmodelled, ...] = ()
    conditions: tuple[Condition, ...] = optional(())
    scheduling: Scheduling | None = optional(None)
    accepted: tuple[Accepted, ...] = field(default=(), compare=False)
    availabilities: tuple[Availability, ...] = field(default=(), compare=False)
    fault_rates: Rates = field(default=(), compare=False, kw_only=True)
    places: Mapping[str, Place] = field(default_factory=dict, compare=False, repr=False)
    now: Now | None = field(default=None, compare=False)
    objectives: Objectives = field(default=Objectives(), compare=False)

    @property
    def absent_members(self) -> Sequence[str]:
        """The members that count towards quorum, but do not run even if every node is up."""
        return ()

    @cached_property
    def names(self) -> tuple[str, ...]:
        return tuple(node.name for node in self.nodes)

    @property
    def fault_support(self) -> FaultSupport:
        """The partial faults that the family models. The effect of any other is unknown."""
        return FaultSupport()

    @property
    def partial_properties(self) -> tuple[str, ...]:
        """The properties about partial faults that the cluster has."""
        return ()

    def nodes_in(self, *sites: str) -> Nodes:
        return frozenset(node.name for node in self.nodes if node.site in sites)

    @cached_property
    def machines(self) -> Mapping[str, Nodes]:
        """The nodes on each machine that has a name, which may be the name of a node."""
        names = filter(None, (node.machine for node in self.nodes))
        return {
            m: frozenset(n.name for n in self.nodes if (n.machine or n.name) == m) for m in names
        }

    def on_machine_of(self, name: str) -> Nodes:
        """Return the nodes that are known to fail with this node's machine, including itself."""
        return next((own for own in self.machines.values() if name in own), frozenset({name}))

    def with_sites_of_machines(self, place: Place) -> Self:
        """Put every node in the site of its machine. Raises `InputError` if that is ambiguous."""
        nodes = []
        for node in self.nodes:
            beside = self.on_machine_of(node.name)
            sites = sorted({n.site for n in self.nodes if n.site and n.name in beside})
            if sites[1:]:
                reason = (
                    f"the nodes on {written(node.machine or node.name)} are in different sites "
                    f"({enumerated([*map(written, sites)])}); give them the same site"
                )
                raise InputError(reason, place)
            nodes.append(replace(node, site=sites[0]) if sites else node)
        return replace(self, nodes=tuple(nodes))

    @property
    def machine_count(self) -> int:
        """The largest number of machines that the nodes can be on."""
        return len({*map(self.on_machine_of, self.names)})

    @cached_property
    def unplaced(self) -> Nodes:
        """The nodes whose machine the scheduler chooses."""
        names = self.scheduling.unplaced if self.scheduling else ()
        return frozenset(n.name for n in self.nodes if n.name in names and not n.machine)

    @cached_property
    def pods(self) -> Nodes:
        """The nodes that run on a machine, rather than being one."""
        return self.unplaced.union(*self.machines.values())

    @cached_property
    def in_any_zone(self) -> Nodes:
        """The nodes whose zone is left open."""
        return frozenset(
            n.name for n in self.nodes if self.unplaced and n.name in self.pods and not n.site
        )

    @cached_property
    def has_placement(self) -> bool:
        """Whether nodes share a machine, or a scheduler has yet to place some."""
        return bool(self.unplaced) or self.machine_count < len(self.nodes)

    def may_share_machine(self, one: Host, other: Host) -> bool:
        names = {one.name, other.name}
        if one == other or not (self.scheduling and names & self.unplaced):
            return names <= self.on_machine_of(one.name)
        is_near = names <= self.pods and len({one.site, other.site} - {None}) <= 1
        return is_near and self.scheduling.allows(dict.fromkeys(names, ""))

    @property
    def budgets(self) -> tuple[Budget, ...]:
        return (self.scheduling.budgets or ()) if self.scheduling else ()

    def volatile(self, program: str) -> Nodes:
        """Return the nodes on which the program's files do not outlast the pod."""
        return frozenset(node.name for node in self.nodes if program in node.volatile)

    @cached_property
    def all_links(self) -> tuple[Link, ...]:
        """The declared links, and one between any two sites without one."""
        joined = {frozenset(link.sites) for link in self.links}
        pairs = combinations((site.name for site in self.sites), 2)
        others = (Link(" - ".join(pair), pair) for pair in pairs if frozenset(pair) not in joined)
        return (*self.links, *others)

    @property
    def witness(self) -> Witness | None:
        """The witness, if any. A family with witnesses overrides this and `with_witness`."""
        return None

    def with_witness(self, witness: Witness) -> Self:
        raise NotImplementedError

    @property
    def witness_site(self) -> str | None:
        if self.witness is None:
            return None
        hosts = (node.site for node in self.nodes if node.name == self.witness.on_node)
        return next(hosts, self.witness.site)

    @property
    def nodes_beside_witness(self) -> Nodes:
        if self.witness and self.witness.on_node:
            return frozenset({self.witness.on_node})
        return self.nodes_in(self.witness_site) if self.witness_site else frozenset()

    @property
    def occupied_sites(self) -> set[str]:
        """The sites that have a node or the witness, or that may get a pod."""
        if self.in_any_zone:
            return {site.name for site in self.sites}
        return {site for site in (*(n.site for n in self.nodes), self.witness_site) if site}

    @property
    def promised_sites(self) -> list[str]:
        """The sites whose loss the cluster must survive.

        These are all sites with a node or witness, unless the loss leaves only sites with manual
        failover.
        """
        manual = {site.name for site in self.sites if site.manual_failover}
        with_nodes = {node.site for node in self.nodes}
        promised = []
        for site in self.sites:
            holds_something = site.name in with_nodes or site.name == self.witness_site
            others = with_nodes - {site.name}
            leaves_only_manual = bool(others) and others <= manual
            if holds_something and not leaves_only_manual:
                promised.append(site.name)
        return promised

    def are_linked(self, one: str | None, other: str | None, failed: Collection[str]) -> bool:
        """Return whether two sites are still connected without the `failed` links."""
        links = {link.name for link in self.all_links if set(link.sites) == {one, other}}
        return not links or not links <= set(failed)

    def outage_of(self, risk: Risk) -> Outage:
        are_linked = partial(self.are_linked, failed=risk.links)
        down = self.nodes_in(*risk.sites).union(risk.nodes)
        left = [node for node in self.nodes if node.name not in down]
        parts = {frozenset(b.name for b in left if are_linked(a.site, b.site)) for a in left}
        site = self.witness_site
        is_lost = risk.witness or site in risk.sites
        hidden = {node.name for node in self.nodes if is_lost or not are_linked(node.site, site)}
        return Outage(
            down,
            min(parts, key=sorted) if len(parts) > 1 else frozenset(),
            frozenset(hidden.union(risk.paths)),
            len(parts) <= 2 and sum(map(len, parts)) == len(left),
        )

    @cached_property
    def single_links(self) -> tuple[Risk, ...]:
        """A failure domain for each link that has no spare, unless its loss is accepted."""
        accepted = {name for risk in self.risks if risk.accepted for name in risk.links}
        return tuple(
            Risk(f"the link {link.name}", links=(link.name,))
            for link in self.all_links
            if link.name not in accepted
            and not self.are_linked(link.sites[0], link.sites[1], [link.name])
        )

    def failure_domains(self, name: str = "") -> list[Risk]:
        """Return the named failure domain or single link, or else each of `promised_sites`."""
        named = [risk for risk in (*self.risks, *self.single_links) if risk.name == name]
        return named[:1] or [Risk(site, sites=(site,)) for site in self.promised_sites]

    def outages(self, risk: str = "") -> dict[str, Outage]:
        """Return the outage of the named failure domain, or else of each of `promised_sites`."""
        return {known.name: self.outage_of(known) for known in self.failure_domains(risk)}
