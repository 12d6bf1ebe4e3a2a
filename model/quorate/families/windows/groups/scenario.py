"""Groups of a cluster and what is assumed of them: what a claim about groups is made under."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial

from quorate.checker.claim import Claim
from quorate.checker.fault_scope import FaultAction, Restrictable
from quorate.checker.model import Relaxation
from quorate.errors import QuorateError
from quorate.families.windows.config import (
    Cluster,
    Dependency,
    FailbackPolicy,
    Group,
    Resource,
    ResourceKind,
)
from quorate.families.windows.config.needs import needed_for_pool, needed_for_quorum
from quorate.families.windows.groups.assumption_text import assumed
from quorate.families.windows.groups.assumptions import (
    Assumptions,
    Crashes,
    Detection,
    OneDrain,
    read_strictly,
    words_of,
)
from quorate.families.windows.groups.explanation.facts import Fact, Kind
from quorate.families.windows.groups.explanation.violations import Violation
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.groups.positions import Places
from quorate.families.windows.groups.state import CHOSEN_NODE
from quorate.families.windows.groups.symmetry import GroupClass, OwnNames
from quorate.families.windows.property_types import PROPERTIES
from quorate.naming import slug_among
from quorate.system import action_name


@dataclass(frozen=True)
class GroupsScenario(Restrictable):
    """A cluster with the assumptions under which its groups are checked. Satisfies
    `quorate.checker.model.Scenario`, `Relaxable` and `HasEffort`."""

    family = "windows"
    property_types = PROPERTIES

    cluster: Cluster
    assumptions: Assumptions

    @property
    def subject(self) -> Cluster:
        return self.cluster

    @property
    def label(self) -> str:
        """A label that names the groups, when a lost node is noticed, and the only incident."""
        match self.assumptions.detection:
            case Detection.INSTANT:
                late = ""
            case Detection.EVENTUAL:
                late = " frozen" if self.assumptions.freezes else " noticed late"
        incident = self.assumptions.incident
        fault = f" {words_of(incident)}" if incident is not None else ""
        groups = self.assumptions.groups
        strictly = " strictly" if self.assumptions.strict else ""
        anywhere = " anywhere" if self.assumptions.anywhere else ""
        of = f"{' '.join(groups)}{late}{fault}{strictly}{anywhere}"
        return slug_among(of, groups[0], self.cluster.group_names)

    def sentences(self) -> Iterator[str]:
        return assumed(self.cluster, self.assumptions)

    @property
    def effort(self) -> int:
        """A model with stale nodes has variables for each resource on each node. With a single
        incident, the system is small."""
        if self.assumptions.detection.leaves_stale_nodes:
            return 3
        return 1 if self.assumptions.incident is not None else 2

    def fault_actions(self) -> Sequence[FaultAction]:
        incident = self.assumptions.incident
        if incident == Crashes(1):
            return [FaultAction("crash", action_name(ActionLabel.CRASH), (CHOSEN_NODE,))]
        if isinstance(incident, OneDrain):
            return [FaultAction("drain", action_name(ActionLabel.DRAIN), (CHOSEN_NODE,))]
        if incident is not None or self.assumptions.freezes:
            return ()
        # The loss of a site is not an action here. Its properties have a clause for each site.
        return [FaultAction("lose-site", "", given=(site.name,)) for site in self.cluster.sites]

    def model(self) -> Groups:
        cluster = read_strictly(self.cluster) if self.assumptions.strict else self.cluster
        return Groups(cluster, self.assumptions, scope=self if self.fault_scope else None)

    def symmetry_class(self, claim: Claim) -> GroupClass | None:
        """The symmetry class of a claim that has this scenario. None if the claim is about sites,
        dynamic votes or the storage pool, which symmetry classes leave out."""
        if claim.shown in (Violation.DATA_OUT_OF_REACH, Violation.NO_OWNER_LEFT):
            return None
        if isinstance(self.assumptions.incident, OneDrain) and (
            (self.cluster.votes_change and needed_for_quorum(self.cluster))
            or any(
                needed_for_pool(self.cluster, g) for g in self.cluster.groups_named([claim.about])
            )
        ):
            return None
        return self._names.symmetry_class(claim)

    def relaxations(self, about: str) -> Iterator[Relaxation]:
        """Facts about the group without which a run might not refute a claim about it."""
        group = next((group for group in self.cluster.groups if group.name == about), None)
        if group is not None:
            for fact, change in _facts(self.cluster, group):
                yield Relaxation(fact, partial(_without, change=change))

    @cached_property
    def _names(self) -> OwnNames:
        return OwnNames(Places(self.cluster, self.assumptions))


# Facts about the configuration of a group, each with the scenario without it. These differ as
# little as possible from the original.


_Changed = Callable[[Cluster], Cluster]

_MOST_OF_A_KIND = 3


def _without(scenario: GroupsScenario, change: _Changed) -> GroupsScenario | None:
    """The relaxed scenario, or None if such a cluster is impossible."""
    try:
        return replace(scenario, cluster=change(scenario.cluster))
    except QuorateError:
        return None


def _facts(cluster: Cluster, group: Group) -> Iterator[tuple[Fact, _Changed]]:
    name, nodes = group.name, cluster.node_names
    possible = group.possible_owners(nodes)
    if possible != nodes:
        yield Fact(Kind.OWNERS, name, nodes=possible), partial(_each, name, possible_owners=None)
    if group.preferred_owners:
        fact = Fact(Kind.PREFERS, name, nodes=group.preferred_owners)
        yield (
            fact,
            partial(_group, name, preferred_owners=(), failback=FailbackPolicy.NEVER, window=None),
        )
    if group.window is not None and group.failback.needs_window:
        fact = Fact(Kind.WINDOW, name, count=group.window.start, most=group.window.end)
        yield fact, partial(_group, name, failback=FailbackPolicy.IMMEDIATE, window=None)
    rivals = tuple(o.name for o in cluster.groups if o != group and o.avoids(group))
    if rivals:
        apart_from_none = partial(_group, name, anti_affinity=(), apart_by_rule=())
        yield Fact(Kind.AVOIDS, name, groups=rivals), apart_from_none
    yield from _storage(cluster, group)
    diskless = _first_without_disk(group)
    for resource in group.resources:
        yield from _of_resource(cluster, group, resource, diskless)
    if not cluster.fencing:
        yield Fact(Kind.NOT_FENCED, name), lambda c: replace(c, fencing=True)


def _storage(cluster: Cluster, group: Group) -> Iterator[tuple[Fact, _Changed]]:
    for row in cluster.storage:
        if row.name not in group.disks | group.data:
            continue
        if row.standby_sites:
            fact = Fact(Kind.STANDBY, group.name, things=(row.name,), sites=row.standby_sites)
            yield fact, partial(_row, row.name, sites=(), reached_by=cluster.node_names)
            continue
        if set(row.reached_by) != set(cluster.node_names):
            fact = Fact(Kind.PATHS, group.name, things=(row.name,), nodes=row.reached_by)
            yield fact, partial(_row, row.name, reached_by=cluster.node_names)
        if row.sites:
            fact = Fact(Kind.COPIES, group.name, things=(row.name,), sites=row.sites)
            yield fact, partial(_row, row.name, sites=())


def _first_without_disk(group: Group) -> set[str]:
    """Resources that depend on none of the group's disks: of each kind, the few with the fewest
    providers, which short runs are about. Each fact costs a model of the whole group."""
    by_kind = defaultdict[ResourceKind, list[str]](list)
    below = {name: group.below(name) for name in group.resource_names}
    for resource in sorted(group.resources, key=lambda r: len(below[r.name])):
        if group.disks and group.disks.isdisjoint({resource.name, *below[resource.name]}):
            by_kind[resource.kind].append(resource.name)
    return {name for names in by_kind.values() for name in names[:_MOST_OF_A_KIND]}


def _of_resource(
    cluster: Cluster, group: Group, resource: Resource, diskless: Collection[str]
) -> Iterator[tuple[Fact, _Changed]]:
    name, below = group.name, group.below(resource.name)
    if resource.subnet is not None:
        out = tuple(n.name for n in cluster.nodes if n.subnets and resource.subnet not in n.subnets)
        if out:
            fact = Fact(Kind.SUBNET, name, things=(resource.name,), nodes=out)
            yield fact, partial(_resource, name, resource.name, subnet=None)
    kept = tuple(disk for disk in resource.writes_to if disk in group.disks - below)
    if kept:
        fact = Fact(Kind.NO_DEPENDENCY, name, things=(resource.name,), needs=kept)
        yield fact, partial(_needs, name, resource.name, kept)
    elif resource.name in diskless:
        disk = next(d for d in group.resource_names if d in group.disks)
        fact = Fact(Kind.NO_DISK, name, things=(resource.name,))
        yield fact, partial(_needs, name, resource.name, (disk,))


def _group(name: str, cluster: Cluster, **changes: object) -> Cluster:
    groups = (replace(g, **changes) if g.name == name else g for g in cluster.groups)  # type: ignore[arg-type]
    return replace(cluster, groups=tuple(groups))


def _resources(name: str, change: Callable[[Resource], Resource], cluster: Cluster) -> Cluster:
    group = next(group for group in cluster.groups if group.name == name)
    return _group(name, cluster, resources=tuple(map(change, group.resources)))


def _each(name: str, cluster: Cluster, **changes: object) -> Cluster:
    return _resources(name, lambda r: replace(r, **changes), cluster)  # type: ignore[arg-type]


def _resource(name: str, resource: str, cluster: Cluster, **changes: object) -> Cluster:
    def changed(r: Resource) -> Resource:
        return replace(r, **changes) if r.name == resource else r  # type: ignore[arg-type]

    return _resources(name, changed, cluster)


def _needs(name: str, resource: str, disks: tuple[str, ...], cluster: Cluster) -> Cluster:
    """The group with a dependency on each of the disks."""

    def changed(r: Resource) -> Resource:
        clauses = (*r.depends_on.clauses, *((disk,) for disk in disks))
        return replace(r, depends_on=Dependency(clauses)) if r.name == resource else r

    return _resources(name, changed, cluster)


def _row(name: str, cluster: Cluster, **changes: object) -> Cluster:
    rows = (replace(r, **changes) if r.name == name else r for r in cluster.storage)  # type: ignore[arg-type]
    return replace(cluster, storage=tuple(rows))
