"""The parts of a cluster and their states, as the map of a review shows them."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Protocol, runtime_checkable

from quorate.checker.faults import Step
from quorate.drawing.looks import Look
from quorate.errors import Place
from quorate.text import written


@dataclass(frozen=True)
class Fact:
    """Something that the input says at `place`. Without a place, it is an assumption."""

    text: str
    place: Place | None = None


@dataclass(frozen=True)
class Placed:
    """Where one program of a cluster runs, as the reader understood it."""

    node: str
    program: Fact
    machine: Fact
    zone: Fact | None
    storage: Fact | None

    @property
    def facts(self) -> dict[str, Fact | None]:
        return {key: getattr(self, key) for key in ("program", "machine", "zone", "storage")}


@dataclass(frozen=True)
class PlacedNode:
    name: str
    site: str | None = None
    votes: int = 1
    machine: str | None = None


@dataclass(frozen=True)
class PlacedWitness:
    """A witness and its location. `name` is the vendor's word for it. A witness on a node has that
    node's `site`."""

    name: str
    site: str | None = None
    on_node: str | None = None


@dataclass(frozen=True)
class PlacedCopy:
    """A copy of the data called `name`, on a `node` or on storage in a `site` or outside all.

    `kind` says how the copy is kept up to date, such as "asynchronous".
    """

    name: str
    kind: str
    site: str | None = None
    node: str | None = None


@dataclass(frozen=True)
class Layout:
    """The physical layout of a cluster. `links` have the sites that they join, and `storage` says
    in words where each one is."""

    nodes: Sequence[PlacedNode]
    sites: Sequence[str] = ()
    links: Mapping[str, Sequence[str]] = field(default_factory=dict)
    witness: PlacedWitness | None = None
    storage: Mapping[str, str] = field(default_factory=dict)
    caveat: str = ""
    """Sentences about the failures that the map cannot show."""
    service_noun: str = "service"
    """The vendor's term for a workload that the cluster keeps running."""
    vote_noun: str = "vote"
    """What a `VoteCount` counts, such as "etcd vote"."""
    partial_faults: Sequence[str] = ()
    """Which of the steps "freeze", "stall-disk", "cut" and "kill" the family models."""
    programs: Mapping[str, frozenset[str]] = field(default_factory=dict)
    """The nodes that run each program that the `kill` step accepts."""
    replication: Mapping[str, Sequence[Stream]] = field(default_factory=dict)
    """The streams of each replicated service, for every node on which the service can run."""
    manual_sites: Sequence[str] = ()
    """The sites that take over only when an administrator tells them to."""
    failure_domains: Sequence[str] = ()
    has_separate_witness_path: bool = False
    """Whether an isolated node may or may not still reach the witness, as over the internet."""
    copies: Sequence[PlacedCopy] = ()
    """The copies of the data, if `replication` and `storage` do not describe them well enough."""
    replica_nodes: Mapping[str, Mapping[str, Sequence[str]]] = field(default_factory=dict)
    """For each replicated service, the possible nodes of each host. Hosts must not share a node."""

    def nodes_in(self, site: str | None) -> list[str]:
        return [node.name for node in self.nodes if node.site == site]

    def copies_in(self, site: str) -> list[PlacedCopy]:
        """Return the copies that fail with the site, but not with any one of its nodes."""
        return [copy for copy in self.copies if copy.site == site and not copy.node]

    @property
    def storage_outside_sites(self) -> dict[str, str]:
        inside = {copy.name for site in self.sites for copy in self.copies_in(site)}
        return {name: text for name, text in self.storage.items() if written(name) not in inside}


@dataclass(frozen=True)
class VoteCount:
    """The votes that the `nodes` of one partition count, according to the family's model.

    `has_quorum` is the model's decision, which a tie-breaker or a forced start can make differ from
    `present >= needed`. `present` includes the votes `from_witness`.
    """

    nodes: frozenset[str]
    present: int
    total: int
    needed: int
    has_quorum: bool
    from_witness: int = 0


@dataclass(frozen=True)
class Stream:
    """A working replication connection between two nodes."""

    source: str
    target: str
    is_synchronous: bool = False


@dataclass(frozen=True)
class PartState:
    """How a node or the witness fares, and the `roles` that run on it. `cause` is what about it
    leads to the failure."""

    look: Look
    text: str
    roles: tuple[str, ...] = ()
    is_cut_off: bool = False
    cause: str = ""
    reaches: frozenset[str] = frozenset()
    """The nodes that this node reaches, including itself. Empty if that is not known."""


@dataclass(frozen=True)
class ClusterState:
    """The state of a cluster's parts at one moment. Parts with nothing to report are left out."""

    nodes: Mapping[str, PartState]
    witness: PartState | None = None
    votes: Sequence[VoteCount] = ()
    streams: Sequence[Stream] = ()
    fault: Step | None = None
    """The fault that leads to this state. It is needed only if the parts do not reveal it."""


@runtime_checkable
class Mappable(Protocol):
    """A family whose review has a map, if it also answers `what-if`."""

    def layout(self, config: Any) -> Layout: ...

    def states(self, explanation: object) -> Sequence[ClusterState]:
        """The state at the start and after each step of a counterexample; may be empty."""


@runtime_checkable
class Placing(Protocol):
    """A family that reports where each program runs, in `check -v` and in JSON."""

    def placement(self, config: Any) -> Sequence[Placed]: ...


def placement_of(family: object, config: object) -> Sequence[Placed]:
    return family.placement(config) if isinstance(family, Placing) else ()
