"""Incidents: faults that hit named parts of a cluster, such as this site, that connection, or one
of these nodes.

Nodes are alike if the configuration makes no difference between them as far as quorum goes. An
incident that may hit one of them stands for all.
"""

import enum
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import combinations
from typing import assert_never

from quorate.families.windows.config import Cluster, Exposure, Risk
from quorate.families.windows.config.reach import disconnected_by_links, remote_storage_site
from quorate.text import enumerated, written


class NodeFault(enum.Enum):
    """A fault of a single node."""

    CRASH = "crashes"
    PLANNED_STOP = "is stopped cleanly"
    ISOLATION = "is isolated"
    PATH = "loses its path to the witness"


@dataclass(frozen=True)
class OneNode:
    """A fault on one of these interchangeable `nodes`."""

    fault: NodeFault
    nodes: tuple[str, ...]


@dataclass(frozen=True)
class OneConnection:
    """The loss of the connection between two nodes, which both still reach the rest."""


@dataclass(frozen=True)
class WitnessLost:
    """The failure of the witness."""


@dataclass(frozen=True)
class SiteLost:
    """The simultaneous failure of everything in `site`."""

    site: str


@dataclass(frozen=True)
class SitesApart:
    """The loss of the connection between two sites, which a third site still reaches."""

    site: str
    other: str


@dataclass(frozen=True)
class SiteCutOff:
    """The isolation of `site`."""

    site: str


@dataclass(frozen=True)
class NetworkInTwo:
    """Any network partition into two sides, in a cluster without sites."""


@dataclass(frozen=True)
class SharedRisk:
    """The loss of a failure domain, which takes down at once: `nodes`; everything in `sites`; the
    connections between sites that are then `apart`; the `paths` of some nodes to the witness; and
    the `witness`."""

    name: str
    nodes: tuple[str, ...]
    sites: tuple[str, ...]
    apart: tuple[SitesApart, ...]
    paths: tuple[str, ...]
    witness: bool

    @property
    def is_harmless(self) -> bool:
        """Whether everything that fails has a replacement, such as a second link."""
        return not (self.nodes or self.sites or self.apart or self.paths or self.witness)


type Incident = (
    OneNode
    | OneConnection
    | WitnessLost
    | SiteLost
    | SitesApart
    | SiteCutOff
    | NetworkInTwo
    | SharedRisk
)


class Kind(enum.Enum):
    """What incidents can hit."""

    NODES = "one node, or what connects it"
    WITNESS = "the witness"
    SITES = "sites, or what connects them"
    SHARED = "what several things share"


def kind_of(incident: Incident) -> Kind:
    match incident:
        case OneNode() | OneConnection():
            return Kind.NODES
        case WitnessLost():
            return Kind.WITNESS
        case SiteLost() | SitesApart() | SiteCutOff() | NetworkInTwo():
            return Kind.SITES
        case SharedRisk():
            return Kind.SHARED
        case _:
            assert_never(incident)


def alike(cluster: Cluster, exposure: Exposure) -> Mapping[str, int]:
    """A number for each node; those with the same number are alike for quorum. They have the same
    votes, site, path to the witness and shared risks, and none of them is the one that loses its
    vote first or hosts the witness."""
    witness = cluster.witness
    cabled = frozenset(witness.reached_by if witness is not None else ())
    kinds = [
        (
            node.votes,
            node.site,
            node.name in cabled,
            node.name == cluster.lower_priority,
            witness is not None and node.name == witness.on_node,
            *((node.name in risk.nodes, node.name in risk.paths) for risk in exposure.risks),
        )
        for node in cluster.nodes
    ]
    numbers = {kind: number for number, kind in enumerate(dict.fromkeys(kinds))}
    return {node.name: numbers[kind] for node, kind in zip(cluster.nodes, kinds, strict=True)}


def incidents(cluster: Cluster, exposure: Exposure) -> Iterator[Incident]:
    """Everything that can happen to `cluster`, once for nodes that are alike."""
    kinds = list(_kinds(cluster, exposure))
    several, witness = len(cluster.nodes) > 1, cluster.witness
    for fault in NodeFault:
        match fault:
            case NodeFault.CRASH:
                possible = kinds
            case NodeFault.PLANNED_STOP | NodeFault.ISOLATION:
                possible = kinds if several else []
            case NodeFault.PATH:
                cabled = frozenset(witness.reached_by if witness is not None else ())
                possible = [nodes for nodes in kinds if cabled.issuperset(nodes)]
            case _:
                assert_never(fault)
        yield from (OneNode(fault, nodes) for nodes in possible)
    if several:
        yield OneConnection()
    if witness is not None:
        yield WitnessLost()
    yield from (SiteLost(site.name) for site in cluster.sites)
    yield from _of_the_network(cluster, several=several)
    yield from (shared_risk(cluster, exposure, risk) for risk in exposure.risks)


def shared_risk(cluster: Cluster, exposure: Exposure, risk: Risk) -> SharedRisk:
    """The incident for `risk`. Two sites lose each other when the last link between them fails."""
    cut = disconnected_by_links(cluster, exposure, risk.links)
    lost = [link.sites for link in exposure.links if link.name in risk.links]
    apart = dict.fromkeys(SitesApart(*sites) for sites in lost if frozenset(sites) in cut)
    return SharedRisk(
        risk.name, risk.nodes, risk.sites, tuple(apart), risk.paths, witness=risk.witness
    )


def _kinds(cluster: Cluster, exposure: Exposure) -> Iterator[tuple[str, ...]]:
    numbers = alike(cluster, exposure)
    for kind in dict.fromkeys(numbers.values()):
        yield tuple(name for name, number in numbers.items() if number == kind)


def _of_the_network(cluster: Cluster, *, several: bool) -> Iterator[Incident]:
    """Failures between the sites that have nodes, storage or the witness."""
    inhabited = [site.name for site in cluster.sites if cluster.nodes_in(site.name)]
    remote = remote_storage_site(cluster)
    if len(inhabited) < 2:
        yield from (SitesApart(site, remote) for site in inhabited if remote)
        if several:
            yield NetworkInTwo()
        return
    places = [*dict.fromkeys(filter(None, (*inhabited, cluster.site_of_witness)))]
    yield from (SitesApart(site, other) for site, other in combinations(places, 2))
    if len(places) > 2 or any(node.site is None for node in cluster.nodes):
        yield from map(SiteCutOff, inhabited)


def in_words(incidents: Sequence[Incident], after: Sequence[str] = ()) -> tuple[str, ...]:
    """The incidents in words, one clause for each set of nodes and each other incident: "HV1 or HV2
    crashes or is stopped cleanly". `after` are the nodes one of which was hit before; the next one
    is then "another" node."""
    clauses = dict[tuple[str, ...], list[str]]()
    for fault in NodeFault:
        affected = [
            *incident.nodes
            for incident in incidents
            if isinstance(incident, OneNode) and incident.fault is fault
        ]
        if affected:
            clauses.setdefault(tuple(affected), []).append(fault.value)
    texts = [f"{next_of(nodes, after)} {enumerated(done, 'or')}" for nodes, done in clauses.items()]
    others = (incident for incident in incidents if not isinstance(incident, OneNode))
    return (*texts, *map(_clause, others))


def affected_nodes(incidents: Sequence[Incident]) -> tuple[str, ...]:
    """The nodes one of which is hit by each of these incidents; none if some incident hits
    something else."""
    of_nodes = [incident for incident in incidents if isinstance(incident, OneNode)]
    if len(of_nodes) < len(incidents):
        return ()
    return tuple(dict.fromkeys(name for node in of_nodes for name in node.nodes))


def next_of(nodes: Sequence[str], after: Sequence[str]) -> str:
    """A phrase for one of `nodes`, if one of `after` was hit before."""
    if len(after) < 2 or not {*after} <= {*nodes}:
        return one_of(nodes)
    if len(nodes) > len(after):
        return f"another of {among(nodes)}"
    return "the other one" if len(nodes) == 2 else "another of them"


def _clause(incident: Incident) -> str:
    match incident:
        case OneNode(fault, nodes):
            return f"{one_of(nodes)} {fault.value}"
        case OneConnection():
            return "the connection between two nodes fails"
        case WitnessLost():
            return "the witness fails"
        case SiteLost(site):
            return f"the site {written(site)} fails"
        case SitesApart(site, other):
            return f"the connection between {written(site)} and {written(other)} fails"
        case SiteCutOff(site):
            return f"{written(site)} is isolated"
        case NetworkInTwo():
            return "the network is partitioned"
        case SharedRisk(name=name):
            return f"{written(name)} fails"
        case _:
            assert_never(incident)


NAMED = 3
"""Of more nodes than this the first and the last are named."""


def one_of(nodes: Sequence[str]) -> str:
    """A phrase for any one of the nodes, such as "A or B" or "any of 12 nodes (A to L)"."""
    names = [written(name) for name in nodes]
    return enumerated(names, "or") if len(names) <= NAMED else f"any of {among(nodes)}"


def among(nodes: Sequence[str]) -> str:
    """A phrase for all the nodes, such as "A and B" or "12 nodes (A to L)"."""
    names = [written(name) for name in nodes]
    if len(names) <= NAMED:
        return enumerated(names)
    return f"{len(names)} nodes ({names[0]} to {names[-1]})"
