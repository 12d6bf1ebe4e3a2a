"""The symmetry classes of claims about membership. If clusters differ only in names, an
answer about one of them is true of all."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Any

from quorate.checker.claim import Claim, Expectation
from quorate.checker.query import renaming_between
from quorate.families.windows.config import Cluster, Heartbeats, VersionSource
from quorate.families.windows.membership.assumptions import Assumptions
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.scenario import MembershipScenario
from quorate.system import Trace


@dataclass(frozen=True)
class MembershipClass:
    """Everything that a verdict depends on: the cluster as the model reads
    it, with places instead of names; the assumptions; and what is asked, and how."""

    cluster: Cluster
    assumptions: Assumptions
    make_property: Callable[[Any], Any]
    make_cover: Callable[[Any], Any] | None
    path: tuple[str, ...]
    shown_along: tuple[str, ...]
    expectation: Expectation
    depth_bound: int
    scenario: MembershipScenario = field(compare=False)

    def renamed(self, trace: Trace, of: MembershipClass) -> Trace:
        """The systems have the same variables and actions, in the same order."""
        old, new = of.scenario.cluster, self.scenario.cluster
        if (old.node_names, old.sites) == (new.node_names, new.sites):
            return trace
        return trace.renamed(renaming_between(of.scenario, self.scenario).names)


def membership_class(claim: Claim, scenario: MembershipScenario) -> MembershipClass:
    """The symmetry class of a claim with this scenario."""
    return MembershipClass(
        at_places(scenario.cluster),
        _at_places(scenario.assumptions, scenario.cluster),
        claim.make_property,
        claim.make_cover,
        claim.path,
        claim.shown_along,
        claim.expectation,
        claim.depth_bound,
        scenario,
    )


def _at_places(assumptions: Assumptions, cluster: Cluster) -> Assumptions:
    """The assumptions with places instead of the names of nodes and sites, and without the name of
    a shared risk."""
    if not assumptions.whom and not assumptions.lasting_sites:
        return assumptions
    node = numbered("node", cluster.node_names)
    site = numbered("site", (site.name for site in cluster.sites))
    lasting = tuple(site[name] for name in assumptions.lasting_sites)
    if not assumptions.whom:
        return replace(assumptions, lasting_sites=lasting)
    whom = tuple(
        tuple(
            tuple((site if fault is ActionLabel.SITE_FAILURE else node)[name] for name in names)
            for names in affected
        )
        for fault, affected in zip(assumptions.in_order, assumptions.whom, strict=True)
    )
    return replace(assumptions, whom=whom, risk="risk", lasting_sites=lasting)


@lru_cache(maxsize=64)
def at_places(cluster: Cluster) -> Cluster:
    """The cluster with its first node called `node 1`, and so on. Leaves out what the model of
    membership does not read: what the cluster runs, and whether its version was named. Everything
    else stays. So if something is forgotten here, claims that could share an answer are asked
    separately, and never the other way round."""
    node = numbered("node", cluster.node_names)
    site = {None: None} | numbered("site", (site.name for site in cluster.sites))
    nodes = (replace(n, name=node[n.name], site=site[n.site], subnets=()) for n in cluster.nodes)
    witness, first = cluster.witness, cluster.lower_priority
    if witness is not None:
        reached = tuple(node[name] for name in witness.reached_by)
        witness = replace(
            witness,
            name="witness",
            reached_by=reached,
            site=site[witness.site],
            on_node=None if witness.on_node is None else node[witness.on_node],
        )
    return interned(
        replace(
            cluster,
            name="places",
            nodes=tuple(nodes),
            sites=tuple(
                replace(named, name=str(site[named.name]), manual_failover=False)
                for named in cluster.sites
            ),
            witness=witness,
            lower_priority=None if first is None else node[first],
            preferred_site=site[cluster.preferred_site],
            groups=(),
            volumes=(),
            virtual_disks=tuple(cluster.storage_pool.disks) if cluster.storage_pool else (),
            fencing=False,
            enforced_anti_affinity=False,
            storage=(),
            group_sets=(),
            heartbeats=Heartbeats(),
            version_source=VersionSource.NAMED,
        )
    )


@lru_cache(maxsize=4096)
def interned(cluster: Cluster) -> Cluster:
    """The canonical object for equal clusters, which makes comparing their claims cheap."""
    return cluster


def numbered(what: str, names: Iterable[str]) -> dict[str, str]:
    """A mapping from each distinct name to its position, such as "node 1"."""
    return {name: f"{what} {place}" for place, name in enumerate(dict.fromkeys(names), start=1)}
