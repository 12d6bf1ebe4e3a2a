"""Finds the part of a cluster file that a claim is about, so that other tools can show the answer
there."""

from collections.abc import Collection, Iterator, Sequence

from quorate.checker.claim import Claim
from quorate.errors import Place
from quorate.families.kit.origin import KeyPath, Origin
from quorate.families.windows.config import COUNTED, Attribute, Cluster, Element, Item, Requirements
from quorate.families.windows.config.best_design import rightful_voters
from quorate.families.windows.config.groups import Group
from quorate.families.windows.config.missing_dependencies import (
    missing_data_dependencies,
    missing_dependencies,
)
from quorate.families.windows.config.needs import (
    blocking_rivals,
    needed_for_quorum,
    single_paths,
    unusable_owners,
)
from quorate.families.windows.config.obstacles import (
    Obstacle,
    manual_starters,
    obstacles,
    role_key,
)
from quorate.families.windows.config.requirements import OPTIONAL_PROPERTIES
from quorate.families.windows.membership.claims.steps import StepsScenario
from quorate.families.windows.membership.claims.survival import ONE_CRASH, promised_under
from quorate.families.windows.membership.role_needs import fatal_sites
from quorate.families.windows.membership.scenario import MembershipScenario
from quorate.families.windows.names import in_any_reading
from quorate.families.windows.readers import Imported, key_path
from quorate.families.windows.required_steps import RoleInSteps

_OF_NODES = {"can-fail-over", "comes-back-after-crash", "can-be-drained"}
_OF_SITES = {"can-run-without-site", "data-in-reach", "can-run-after-cut"}
_OF_VOTES = {
    "survives-site",
    "survives-crash",
    "survives-isolation",
    "survives-witness",
    "can-be-drained",
}
_OF_RESOURCES = {"served-again", "comes-back-after-failure", "completes"}


def claim_places(imported: Imported, claims: Sequence[Claim]) -> Sequence[Place]:
    """The place of each claim: the setting that is most likely to blame if it fails."""
    paths = [next(_suspects(imported, claim)) for claim in claims]
    distinct = list(dict.fromkeys([key_path((Attribute.RULE,)), *paths]))
    written = written_places(imported.origin, distinct)
    places = dict(zip(distinct, written, strict=True))
    # A promise that is made by default is not in the file.
    quorum = written[0] or Place(imported.origin.source)
    return [places[path] or quorum for path in paths]


def risk_of(claim: Claim) -> str:
    """The name of the failure domain or link whose loss the claim is about, or ""."""
    scenario = claim.scenario
    return scenario.assumptions.risk if isinstance(scenario, MembershipScenario) else ""


def written_places(origin: Origin, paths: Sequence[KeyPath]) -> list[Place | None]:
    """Return the place of each key or of its table, or None if the user's files have neither."""
    exported = {*origin.elsewhere.values()}
    return [place if place.line or place in exported else None for place in origin.places(paths)]


def _suspects(imported: Imported, claim: Claim) -> Iterator[KeyPath]:
    """Yield at least one key, starting with the most likely cause."""
    cluster, name = imported.cluster, in_any_reading(claim.name).partition("(")[0]
    for role in cluster.groups_named([claim.about]):
        yield from _missing_dependencies(cluster, role, name)
        if name in _OF_NODES | _OF_SITES | _OF_RESOURCES:
            yield from _placement(cluster, role, name)
        elif name in {"preferred-owners-usable", "can-fail-back"}:
            yield from (one.key for one in obstacles(cluster, role, role.preferred_owners))
        for index, risk in enumerate(imported.exposure.risks):
            if risk.name == risk_of(claim):
                if not role.automatic_failover_set[1:]:
                    yield from _without(cluster, role, risk.nodes)
                yield "risks", index
        if isinstance(claim.scenario, MembershipScenario) and not risk_of(claim):
            fatal = fatal_sites(cluster, role, claim.scenario.assumptions)
            rows = (row for row in cluster.storage_of(role) if row.sites in fatal)
            yield from (("storage", cluster.storage.index(row), "sites") for row in rows)
            yield from _without(cluster, role, cluster.can_run(role))
        if isinstance(claim.scenario, RoleInSteps):
            yield from _without(cluster, role, cluster.can_run(role))
        if name == "can-be-drained" and needed_for_quorum(cluster):
            yield from _quorum_settings(cluster, name)
        yield role_key(cluster, role)
    if name in {"survives-site", "survives-cut"}:
        yield from _lost_volumes(cluster, [cluster.nodes_in(s) for s in _promised_sites(cluster)])
    elif claim.name in {ONE_CRASH, "survives-isolation(1)", "survives-reboot"}:
        yield from _lost_volumes(cluster, [[node] for node in cluster.node_names])
    yield from _quorum_settings(cluster, name)
    yield key_path(_element(claim, imported.requirements))


def _quorum_settings(cluster: Cluster, name: str) -> Iterator[KeyPath]:
    if cluster.witness is None or name not in _OF_VOTES:
        return
    site = cluster.witness.site
    if name == "survives-site" and site in _promised_sites(cluster) and cluster.nodes_in(site):
        yield "witness", "site"
    voters = {voter for names in rightful_voters(cluster).values() for voter in names}
    for index, node in enumerate(cluster.nodes):
        if node.name in voters and not node.votes:
            yield "nodes", index, "votes"


def _promised_sites(cluster: Cluster) -> list[str]:
    return [site.name for site in cluster.sites if site.name not in cluster.sites_not_promised]


def _lost_volumes(cluster: Cluster, losses: Sequence[Collection[str]]) -> Iterator[KeyPath]:
    if (pool := cluster.storage_pool) is None:
        return
    rows = [row.name for row in cluster.storage]
    for lost in losses:
        for disk in pool.offline({*cluster.node_names}.difference(lost)):
            if pool.is_per_site and disk.name in rows:
                yield "storage", rows.index(disk.name)
            yield ("virtual_disks", pool.listed.index(disk)) if disk.is_listed else ("pool",)


def _missing_dependencies(cluster: Cluster, role: Group, name: str) -> Iterator[KeyPath]:
    if name in {"no-lost-write", "no-dual-activity"}:
        lacking = [*missing_data_dependencies(role)]
    elif name in {"required-dependencies", "usual-dependencies"}:
        lacking = [*missing_dependencies(role, required=name.startswith("required"))]
    else:
        return
    for missing in lacking:
        index = role.resource_names.index(missing.resource)
        yield *role_key(cluster, role), "resources", index, "depends_on"


def _placement(cluster: Cluster, role: Group, name: str) -> Iterator[KeyPath]:
    """Yield the settings that keep the role, or one that it waits for, from running elsewhere."""
    for group in dict.fromkeys((role, *cluster.needed_to_start(role))):
        owners = group.possible_owners(cluster.may_belong)
        if name in _OF_NODES:
            for node in (*owners[:1], *single_paths(cluster, group).values()):
                yield from _without(cluster, group, [node])
        for site in _promised_sites(cluster) if name in _OF_SITES else ():
            yield from _without(cluster, group, cluster.nodes_in(site))
            rows = (row for row in cluster.storage_of(group) if row.sites == (site,))
            yield from (("storage", cluster.storage.index(row), "sites") for row in rows)
        unusable = unusable_owners(cluster, group, owners)
        yield from (obstacle.key for obstacle in obstacles(cluster, group, unusable))
        if name not in _OF_RESOURCES and blocking_rivals(cluster, group):
            yield key_path((Attribute.ENFORCED_ANTI_AFFINITY,))
    for group in manual_starters(cluster, role):
        yield *role_key(cluster, group), "auto_start"


def _without(cluster: Cluster, role: Group, lost: Collection[str]) -> Iterator[KeyPath]:
    """If no node can run the role without the `lost` ones, yield the obstacles on the best one."""
    by_node = dict[str, list[Obstacle]]({n: [] for n in cluster.node_names if n not in lost})
    if not cluster.storage and by_node.keys() & cluster.can_run(role):
        return
    for obstacle in obstacles(cluster, role, by_node, alone=True):
        for node in obstacle.nodes:
            by_node[node].append(obstacle)
    fewest = min(by_node.values(), key=lambda own: [o.kind.value for o in own[::-1]], default=[])
    yield from (obstacle.key for obstacle in fewest)


def _element(claim: Claim, requirements: Requirements) -> Element:
    if claim.name.partition("(")[0] in OPTIONAL_PROPERTIES:
        return (Attribute.REQUIREMENTS,)
    match claim.scenario:
        case StepsScenario(name=name):
            index = [name for name, _ in requirements.what_if].index(name)
            return (Attribute.REQUIREMENTS, Item(Attribute.WHAT_IF, index, name))
        case MembershipScenario(assumptions=assumptions) if assumptions.risk:
            names = [risk.name for risk in requirements.exposure.risks]
            return (Item(Attribute.RISKS, names.index(assumptions.risk), assumptions.risk),)
        case MembershipScenario(assumptions=assumptions):
            return _promise(promised_under(assumptions), requirements)
        case _:
            return (Attribute.RULE,)


def _promise(asked: Requirements, written: Requirements) -> Element:
    """Where the promise that is `asked` about is in the file, which has those that are
    `written`."""
    if asked.in_order:
        [faults] = asked.in_order
        if faults in written.in_order:
            index = written.in_order.index(faults)
            return (Attribute.REQUIREMENTS, Item(Attribute.IN_ORDER, index, ""))
        return (Attribute.REQUIREMENTS,)
    if asked.any_two:
        return (Attribute.REQUIREMENTS,)
    for fault in COUNTED:
        if asked.times(fault):
            return (Attribute.REQUIREMENTS, Attribute(fault.value))
    return (Attribute.RULE,)
