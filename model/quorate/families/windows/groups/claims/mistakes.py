"""Claims about mistakes that would otherwise make other claims vacuous.

A missing dependency is never violated, and an impossible failback never goes wrong. These claims
are made only for a group that has such a mistake; the ordinary claims cover all other groups.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace

import z3

from quorate.checker.claim import Expectation
from quorate.families.windows.config import Cluster, Group
from quorate.families.windows.config.missing_dependencies import missing_dependencies
from quorate.families.windows.config.needs import barred_owners, blocking_rivals, unusable_owners
from quorate.families.windows.config.replicas import replica_conflicts
from quorate.families.windows.groups.claims import covers, paths, templates
from quorate.families.windows.groups.claims.claimed_place import claimed
from quorate.families.windows.groups.claims.templates import ClaimTemplate
from quorate.families.windows.groups.explanation.violations import Violation
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.model import Groups
from quorate.system import Always, EachStep
from quorate.system.connectives import And, Or
from quorate.system.counting.sets import disjoint, meets


@dataclass(frozen=True)
class _InOrder:
    """The property that resources start after their providers and stop before them.

    Resources are given by position, so groups that differ only in names share one answer.
    """

    needs: tuple[tuple[int, tuple[int, ...]], ...] = ()

    def __call__(self, model: Groups, name: str) -> EachStep:
        place = claimed(model, name)
        group, names = place.group, place.group.group.resource_names
        starts, stops = [], []
        for position, alternatives in self.needs:
            dependent = group.sets.of([names[position]])
            providers = group.sets.of(names[other] for other in alternatives)
            provided, stopped = meets(group.online, providers), disjoint(group.active, dependent)
            starts.append(Or(disjoint(group.resource, dependent), provided))
            stops.append(Or(disjoint(group.resource, providers), provided, stopped))
        rules = {ActionLabel.START: And(*starts), ActionLabel.GO_OFFLINE: And(*stops)}
        return place.each_step("inferred-dependencies", model, rules)


def has_spare_node(cluster: Cluster, group: Group) -> bool:
    """Whether possible owners and enforced anti-affinity leave the group a node to move to."""
    several = len(group.possible_owners(cluster.may_belong)) > 1
    return several and not blocking_rivals(cluster, group)


def can_fail_over(cluster: Cluster, group: Group) -> bool:
    owners = group.possible_owners(cluster.may_belong)
    return has_spare_node(cluster, group) and not unusable_owners(cluster, group, owners)


def _can_use_preferred(cluster: Cluster, group: Group) -> bool:
    """A node at an asynchronous copy may be listed for the day of a manual recovery."""
    standbys = {node for row in cluster.storage_of(group) for node in row.standby_nodes}
    return standbys.issuperset(barred_owners(cluster, group, group.preferred_owners))


def _can_fail_back(cluster: Cluster, group: Group) -> bool:
    home = group.preferred_owners[:1]
    is_usable = bool(home) and not barred_owners(cluster, group, home)
    return is_usable and has_spare_node(cluster, group)


def keeps_replicas_apart(cluster: Cluster, group: Group) -> bool:
    return not any(replica_conflicts(cluster.groups, group, cluster.node_names))


@dataclass(frozen=True)
class _Configured:
    """A property that the configuration decides, whatever happens in a run."""

    holds: Callable[[Cluster, Group], bool]

    def __call__(self, model: Groups, name: str) -> Always:
        [group] = model.cluster.groups_named([name])
        return Always("usable-owners", z3.BoolVal(self.holds(model.cluster, group)))


REQUIRED = ClaimTemplate(
    "required-dependencies",
    "each resource of {group} starts after and stops before the resources that Windows requires "
    "for its type",
    "a resource cannot work without its required providers",
    "a resource of {group} is active without a provider that its type requires",
    _InOrder(),
    covers.comes_up,
    "wsfc.md 4.2: required providers by type (MSCS, resource dependencies)",
    path=templates.PENDING.path,
    about_order=True,
    shown=Violation.LACKS_REQUIRED,
    needs_votes=False,
)
USUAL = replace(
    REQUIRED,
    name="usual-dependencies",
    sentence="each resource of {group} starts after and stops before the resources that its type "
    "usually depends on",
    why="the cluster orders resources only by their dependencies, so a forgotten one can lose data",
    violation="a resource of {group} is active without a provider that it probably needs",
    source="wsfc.md 4.2, 7, P19: the usual dependencies (KB 835185)",
    expectation=Expectation.OPEN,
    shown=Violation.LACKS_USUAL,
)
FAILOVER = ClaimTemplate(
    "can-fail-over",
    "{group} has a spare node to fail over to, and each of its possible owners can run all of "
    "its resources",
    "without a usable failover target, a fault on one node is an outage",
    "{group} has no failover target, or one that cannot run it",
    _Configured(can_fail_over),
    covers.comes_up,
    "G4 to G6: preferred owners, possible owners, anti-affinity (KB 299631)",
    path=templates.PENDING.path,
    # `comes-back-after-crash` reports the outage as a failure.
    expectation=Expectation.OPEN,
    shown=Violation.NO_TARGET,
    static=True,
    needs_votes=False,
)
PREFERRED = replace(
    FAILOVER,
    name="preferred-owners-usable",
    sentence="each preferred owner of {group} can run all of its resources",
    why="a role should run on the nodes that were planned for it",
    violation="a preferred owner of {group} cannot run it",
    make_property=_Configured(_can_use_preferred),
    shown=Violation.UNUSABLE_PREFERRED,
)
FAILBACK = replace(
    FAILOVER,
    name="can-fail-back",
    sentence="{group} has a first preferred owner that can run it, and a node to fail back from",
    why=templates.FAILBACK_HAPPENS.why,
    violation="{group} is set to fail back, but cannot",
    make_property=_Configured(_can_fail_back),
    source=templates.FAILBACK_HAPPENS.source,
    shown=Violation.NO_FAILBACK,
)
REPLICAS_APART = replace(
    FAILOVER,
    name="replicas-apart",
    sentence="no node is a possible host of two replicas of {group}",
    why="an instance that moves to a node with another replica can lose its own replica",
    violation="two replicas of {group} can meet on one node",
    make_property=_Configured(keeps_replicas_apart),
    source="S3: replicas on failover cluster instances",
    expectation=Expectation.HOLDS,
    shown=Violation.REPLICAS_MEET,
)


def mistake_templates(cluster: Cluster, group: Group) -> Iterator[ClaimTemplate]:
    """The claims that show the mistakes in the dependencies and owners of a group."""
    position = group.resource_names.index
    for template in (REQUIRED, USUAL):
        if missing := missing_dependencies(group, required=template is REQUIRED):
            needs = tuple((position(m.resource), (*map(position, m.providers),)) for m in missing)
            run = tuple((step, group.name) for step in paths.without_provider(group, missing[0]))
            yield replace(template, make_property=_InOrder(needs), shown_along=run)
    if len(cluster.nodes) > 1 and group.promises.crash and not can_fail_over(cluster, group):
        yield FAILOVER
    unusable = unusable_owners(cluster, group, group.preferred_owners)
    none_is_usable = bool(unusable) and unusable == group.preferred_owners
    # SQL Server itself removes replicas with manual failover from the possible owners.
    has_replicas = group.automatic_failover_set or cluster.leases(group)
    if none_is_usable or not (has_replicas or _can_use_preferred(cluster, group)):
        yield PREFERRED
    if group.failback.goes_back and not _can_fail_back(cluster, group):
        yield replace(FAILBACK, expectation=Expectation.HOLDS) if none_is_usable else FAILBACK
