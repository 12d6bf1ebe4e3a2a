"""The claims that a role can be recovered by hand, and that an availability group can commit."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.checker.claim import Claim, Expectation, SideCondition, Topic
from quorate.families.windows.config import Cluster, Fault, Group, Requirements
from quorate.families.windows.config.copies import Copy, Damage, Store, stores_of
from quorate.families.windows.config.needs import needs_of
from quorate.families.windows.config.reach import needed_to_commit
from quorate.families.windows.config.recovery_sites import disasters, each_site
from quorate.families.windows.config.steps import stranding_nodes
from quorate.families.windows.names import (
    BY_HAND,
    COMMITS_AFTER_CRASH,
    COMMITS_WHILE_PATCHING,
    COMMITS_WITHOUT_SITE,
)
from quorate.families.windows.recovery.state import PHASE, Phase
from quorate.system import Always, Formula, Sometimes
from quorate.system.connectives import And, Or
from quorate.system.counting.sets import meets, some
from quorate.text import enumerated, number_of, written
lazy from quorate.families.windows.recovery.model import Recovery, RecoveryScenario, at_least

_UNFAILED = (Phase.HEALTHY, Phase.SITE_LOST, Phase.FORCED, Phase.MOVED, Phase.ONLINE)


def drill_succeeds(_: Recovery) -> Always:
    return Always(BY_HAND, Or(*(PHASE.term == phase.term for phase in _UNFAILED)))


def role_is_moved(_: Recovery) -> Sometimes:
    return Sometimes("the operator moves the role", PHASE.term == Phase.MOVED.term)


def can_commit(model: Recovery) -> Always:
    """A primary and its required secondaries are up, all with synchronous commit (rule L8)."""
    cluster, group = model.cluster, model.scenario.group
    databases, *_ = stores_of(cluster, group)

    def runs(replica: Copy) -> Formula:
        instances = () if replica.drives else cluster.groups_named([replica.host])
        needed = needs_of(cluster, instances[0]).nodes if instances else (replica.nodes,)
        has_nodes = (meets(model.up.term, model.nodes.of(nodes)) for nodes in needed)
        has_storage = (
            Or(*(model.is_usable(store, copy) for copy in store.copies if not copy.needs_operator))
            for store in replica.stores
            if store.copies
        )
        return And(model.is_usable(databases, replica), *has_nodes, *has_storage)

    working = [runs(copy) for copy in databases.copies if copy.host in group.synchronous_hosts]
    return Always("can-commit", at_least(group.required_secondaries + 1, working))


def fault_happens(model: Recovery) -> Sometimes:
    has_failed = Or(some(~model.up.term), PHASE.term == Phase.SITE_LOST.term)
    return Sometimes("a node or a site is down", has_failed)


def claims_about_copies(
    cluster: Cluster, requirements: Requirements, about: str | None = None
) -> Iterator[Claim]:
    """Yield the required claims about all roles, or `about` one of them."""
    lost = disasters(cluster)
    for group in cluster.groups if about is None else cluster.groups_named([about]):
        insists = group.promises.insists_on("site")
        outlives_site = insists or (group.promises.site and requirements.times(Fault.SITE) > 0)
        if lost and outlives_site and (insists or not _is_covered(cluster, group)):
            yield drill(RecoveryScenario(cluster, group.name, lost, drill=True))
        if group.required_secondaries:
            yield from _about_commits(cluster, group, outlives_site=outlives_site)


def _is_covered(cluster: Cluster, group: Group) -> bool:
    """Whether the role is an instance whose databases another role's drill recovers."""
    return group.name in {host for g in cluster.groups if g.promises.site for host in g.hosted_by}


def drills_on_request(cluster: Cluster) -> Iterator[Claim]:
    """Yield a drill for the loss of each site, in a cluster whose failover is automatic."""
    if not disasters(cluster) and (lost := each_site(cluster)):
        for group in cluster.groups:
            if group.promises.site and not _is_covered(cluster, group):
                claim = drill(RecoveryScenario(cluster, group.name, lost, drill=True))
                yield replace(claim, expectation=Expectation.OPEN, is_required_if_named=True)


def recovery_claims_under(scenario: RecoveryScenario) -> Iterator[Claim]:
    """Yield the claims to which a stored trace or certificate may belong."""
    if scenario.drill:
        yield drill(scenario)
    else:
        yield from _about_commits(scenario.cluster, scenario.group, outlives_site=True)


def drill(scenario: RecoveryScenario) -> Claim:
    role = written(scenario.role)
    sites = enumerated([enumerated([*map(written, lost)]) for lost in scenario.disasters], "or")
    damages = [Damage.of_sites(scenario.cluster, lost) for lost in scenario.disasters]
    conditions = [*dict.fromkeys(c for damage in damages for c in _conditions(scenario, damage))]
    return Claim(
        BY_HAND,
        f"after the loss of {sites}, an operator can force quorum and bring {role} online on a "
        "node that may own it, has an address for it and reaches a copy of its data",
        "a recovery site is of no use to a role that cannot run there",
        f"{role} cannot be recovered after the loss of {sites}",
        scenario,
        drill_succeeds,
        role_is_moved,
        about=scenario.role,
        provided=SideCondition.all_of(conditions) if conditions else None,
        doubt=next((doubt for damage in damages for doubt in _doubts(scenario, damage)), ""),
        sources=("Q15, L7 and SR2: forced quorum, and manual failover to another copy",),
        depth_bound=len(_UNFAILED) - 1,
        topic=Topic(
            f"Can an operator recover the roles after the loss of {sites}?",
            "Roles",
            f"can be recovered by hand after the loss of {sites}",
        ),
    )


def _needed_stores(scenario: RecoveryScenario, damage: Damage) -> Iterator[tuple[Group, Store]]:
    """Yield the stores on which the drill may rely, each with its role."""
    for group in scenario.involved:
        if not damage.nodes.issuperset(scenario.cluster.manual_owners(group)):
            yield from ((group, store) for store in stores_of(scenario.cluster, group))


def _conditions(scenario: RecoveryScenario, damage: Damage) -> Iterator[str]:
    """Yield what the model assumes because the files do not say."""
    cluster, role = scenario.cluster, scenario.group
    sites = enumerated([*map(written, sorted(damage.sites))])
    for group, store in _needed_stores(scenario, damage):
        if store.missing and store.is_replicated_by_sql:
            unable = damage.nodes | stranding_nodes(cluster, group)
            targets = [node.name for node in cluster.nodes if node.site and node.name not in unable]
            if targets and not any(copy.host in targets for copy in store.copies):
                hosts = enumerated([*map(written, targets)], "or")
                yield f"{hosts} hosts a replica of {store.name} ({store.missing})"
        elif store.missing:
            data = store.name if store.copies else "the data of each role without known storage"
            yield f"{data} has a usable copy outside {sites} ({store.missing})"
    for instance in cluster.groups_named(role.hosted_by):
        if not damage.nodes.isdisjoint(cluster.can_run(instance)):
            yield all_databases_replicated(instance)
    if any(damage.nodes.issuperset(nodes) for nodes in needed_to_commit(cluster, role)):
        yield (
            f"the operator lowers REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT for "
            f"{written(role.name)} after the loss of {sites}"
        )
    rivals = cluster.rivals(role)
    overlap = cluster.enforced_anti_affinity and any(r.anti_affinity[1:] for r in (role, *rivals))
    if rivals and (overlap or role.apart_by_rule):
        yield f"anti-affinity leaves each role a node outside {sites}"


def all_databases_replicated(instance: Group) -> str:
    return f"every database on {written(instance.name)} that you need is in an availability group"


def _doubts(scenario: RecoveryScenario, damage: Damage) -> Iterator[str]:
    """Yield the reasons why the files make one of the model's assumptions unlikely."""
    cluster, pool = scenario.cluster, scenario.cluster.storage_pool
    sites = enumerated([*map(written, sorted(damage.sites))])
    left, witness = {*cluster.node_names} - damage.nodes, cluster.witness
    has_witness = (
        witness and cluster.site_of_witness not in damage.sites and left & {*witness.reached_by}
    )
    lacks_quorum = pool and len(left) < pool.quorum(witness=bool(has_witness))
    for _, store in _needed_stores(scenario, damage):
        candidates = (copy for other in store.suspects for copy in other.copies)
        is_usable = (left & {*c.nodes} and not c.is_destroyed_by(damage) for c in candidates)
        if store.suspects and not any(is_usable):
            yield (
                f"the files do not say where {store.name} is kept, and none of the cluster's "
                f"volumes is usable after the loss of {sites}; {store.missing}"
            )
        copies = (copy for candidate in (store, *store.suspects) for copy in candidate.copies)
        if lacks_quorum and any(copy.drives and not copy.host for copy in copies):
            yield (
                f"the storage pool has no quorum without {sites}, and it is not documented whether "
                "an operator can then bring its volumes online; keep the witness and half of the "
                "nodes elsewhere"
            )


def _about_commits(cluster: Cluster, group: Group, *, outlives_site: bool) -> Iterator[Claim]:
    scenario = RecoveryScenario(cluster, group.name)
    if crashes := group.crashes_to_survive:
        when = f"after the crash of any {number_of(crashes, 'node')}"
        yield _commits(COMMITS_AFTER_CRASH, replace(scenario, crashes=crashes), when)
    if group.promises.drain:
        when = "while any one node is down for patching"
        yield _commits(COMMITS_WHILE_PATCHING, replace(scenario, crashes=1), when)
    sites = [(s.name,) for s in cluster.sites if s.name not in cluster.sites_not_promised]
    if outlives_site and sites and not cluster.is_in_one_site:
        when = "after the loss of any site that the cluster must survive"
        yield _commits(COMMITS_WITHOUT_SITE, replace(scenario, disasters=(*sites,)), when)


def _commits(name: str, scenario: RecoveryScenario, when: str) -> Claim:
    role = written(scenario.role)
    return Claim(
        name,
        f"{role} has the synchronous secondaries that it needs to commit {when}",
        "a primary replica with too few synchronized secondaries accepts no writes",
        f"{role} cannot commit",
        scenario,
        can_commit,
        fault_happens,
        about=scenario.role,
        sources=("L8: REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT",),
        depth_bound=scenario.crashes + 1,
    )
