"""The claims that each role can still run after a failure domain, a partition or several faults.

Quorum is not enough: the nodes that keep it may include no owner of a role, or lack its data. Each
claim has the faults of a claim about quorum, which covers the runs in which the cluster stops.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace

import z3

from quorate.checker.claim import Claim, Expectation, SideCondition, Topic
from quorate.families.windows.config import Cluster, Fault, Group, Requirements, Risk, SiteLink
from quorate.families.windows.config.needs import needs_of
from quorate.families.windows.config.requirements import CUT
from quorate.families.windows.membership.claims import covers, properties
from quorate.families.windows.membership.claims.names import CAN_RUN_AFTER, SURVIVES
from quorate.families.windows.membership.claims.partial_faults import checked_links
from quorate.families.windows.membership.claims.shared_risks import (
    checked_risks,
    survives_risk,
)
from quorate.families.windows.membership.claims.survival import most, survives_often
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.model import Membership
from quorate.families.windows.membership.role_needs import fatal_sites, needs_under
from quorate.families.windows.membership.scenario import MembershipScenario
from quorate.families.windows.membership.simulation.incidents import shared_risk
from quorate.system import Always, Formula
from quorate.system.connectives import And, Not, Or
from quorate.system.counting.sets import empty, meets
from quorate.system.counting.unary import marks_are
from quorate.text import enumerated, number_of, written


@dataclass(frozen=True)
class CanRun:
    """The property that every running partition has a node from each set in `needed`.

    No partition may run after exactly the sites of an entry in `fatal` have failed. Nodes and sites
    are given by position, so that roles with the same needs share one answer.
    """

    needed: tuple[tuple[int, ...], ...]
    fatal: tuple[tuple[int, ...], ...] = ()

    def __call__(self, model: Membership) -> Always:
        state, names = model.state, model.cluster.node_names
        sets = [state.sets.of(names[index] for index in nodes) for nodes in self.needed]
        can_run = And(
            *(Or(empty(side), meets(side, nodes)) for side in state.partitions for nodes in sets)
        )
        if model.assumptions.risk:
            # These steps are one fault, so the states between them do not count.
            can_run = z3.Implies(covers.all_faults_happened(model).formula, can_run)
        if self.fatal:
            has_lost_data = Or(*(_have_failed(model, sites) for sites in self.fatal))
            can_run = And(can_run, Or(empty(state.running), Not(has_lost_data)))
        if model.assumptions.faults.isolation:
            # The claim about quorum reports a cluster that runs only on an isolated node.
            can_run = Or(empty(state.running & ~state.isolated), can_run)
        return Always("can-run", can_run)


def _have_failed(model: Membership, positions: tuple[int, ...]) -> Formula:
    """Whether exactly these sites are down, and as many sites have failed."""
    state = model.state
    assert state.spent is not None
    facts = [marks_are(state.spent.counters[ActionLabel.SITE_FAILURE].term, len(positions))]
    for position, site in enumerate(state.constants.sites):
        works = meets(state.up, site.nodes)
        if site.has_witness:
            works = Or(works, state.witness_up)
        facts.append(Not(works) if position in positions else works)
    return And(*facts)


def role_claims(
    cluster: Cluster, requirements: Requirements, about: str | None = None
) -> Iterator[Claim]:
    """Yield the claims about all roles that should fail over, or `about` one of them."""
    groups = cluster.groups if about is None else cluster.groups_named([about])
    if roles := [group for group in groups if group.crashes_to_survive]:
        automatic = [role for role in roles if not is_in_manual_site(cluster, role)]
        yield from _of_network(cluster, requirements, automatic)
        yield from _of_risks(cluster, requirements, roles)


def role_claims_under(scenario: MembershipScenario, of_quorum: Iterable[Claim]) -> Iterator[Claim]:
    """Yield the claims to which a stored trace or certificate may belong."""
    assumed = scenario.assumptions
    if assumed.sites_apart and not assumed.whom:
        of_quorum = (*of_quorum, survives_risk(scenario.cluster, assumed))
    for claim in of_quorum:
        is_survival = claim.make_property is properties.survives and isinstance(claim.topic, Topic)
        if assumed.risk or is_survival:
            yield from (of_role(claim, role) for role in scenario.cluster.groups)


def is_in_manual_site(cluster: Cluster, role: Group) -> bool:
    """Whether the role is a standby that can run only where failover is manual."""
    manual = {node.name for node in cluster.nodes if node.site in cluster.manual_sites}
    if not manual or role.has_replicas or not manual.issuperset(cluster.can_run(role)):
        return False
    return any(not manual.issuperset(cluster.can_run(other)) for other in cluster.groups)


def _of_network(
    cluster: Cluster, requirements: Requirements, roles: list[Group]
) -> Iterator[Claim]:
    is_required = requirements.partition or requirements.partial_times(CUT)
    expectation = Expectation.HOLDS if is_required else Expectation.OPEN
    for link, of_quorum in checked_links(cluster, requirements):
        for role, claim in _of_roles(of_quorum, roles, [link.sites]):
            remedy = _link_remedy(cluster, role, link)
            yield replace(claim, expectation=expectation, remedy=remedy)
    if times := min(requirements.partition, most(Fault.PARTITION, cluster)):
        of_quorum = survives_often(cluster, Fault.PARTITION, times)
        yield from (of_role(of_quorum, role) for role in roles)


def _of_risks(cluster: Cluster, requirements: Requirements, roles: list[Group]) -> Iterator[Claim]:
    for risk, of_quorum in checked_risks(cluster, requirements):
        apart = shared_risk(cluster, requirements.exposure, risk).apart
        pairs = [(pair.site, pair.other) for pair in apart]
        required = (role for role in roles if not is_exempt_from(cluster, risk, role))
        yield from (claim for _, claim in _of_roles(of_quorum, required, pairs))


def is_exempt_from(cluster: Cluster, risk: Risk, role: Group) -> bool:
    """Whether the design says that the role need not survive what the failure domain takes down."""
    owners = cluster.can_run(role)
    sites = {node.site for node in cluster.nodes if node.name in owners}
    takes_own_site = not sites.union(*needs_of(cluster, role).copies).isdisjoint(risk.sites)
    if is_in_manual_site(cluster, role):
        return bool(risk.sites or risk.links)
    if not role.promises.site:
        return takes_own_site
    return any(site in cluster.sites_not_promised for site in risk.sites)


def _of_roles(
    of_quorum: Claim, roles: Iterable[Group], sites_apart: Sequence[tuple[str, ...]]
) -> Iterator[tuple[Group, Claim]]:
    """Yield a claim for each role that the fault can affect, through quorum or its storage."""
    scenario = of_quorum.scenario
    assert isinstance(scenario, MembershipScenario)
    cluster, assumed = scenario.cluster, scenario.assumptions
    if cluster.storage:
        # A stored claim has only its scenario, so that must say what happens to the storage.
        assumed = replace(assumed, sites_apart=tuple(sites_apart))
        of_quorum = replace(of_quorum, scenario=replace(scenario, assumptions=assumed))
    affected = {site for pair in sites_apart for site in pair if not cluster.nodes_in(site)}
    for role in roles:
        if assumed.whom or any(affected & {*row.sites} for row in cluster.storage_of(role)):
            yield role, of_role(of_quorum, role)


def faults_of(of_quorum: Claim) -> str:
    """The faults of a claim about a sequence, in words."""
    assert isinstance(of_quorum.topic, Topic)
    return of_quorum.topic.ending


def _name(of_quorum: Claim) -> str:
    return CAN_RUN_AFTER + of_quorum.name.removeprefix(SURVIVES)


def of_role(of_quorum: Claim, role: Group) -> Claim:
    """The claim that the nodes which keep quorum after the same faults can run the role."""
    scenario = of_quorum.scenario
    assert isinstance(scenario, MembershipScenario)
    cluster, assumed = scenario.cluster, scenario.assumptions
    name = written(role.name)
    needed = [need.nodes for need in needs_under(cluster, role, assumed)]
    site_names = [site.name for site in cluster.sites]
    fatal = fatal_sites(cluster, role, assumed)
    conditions = [*_needs_of_other_roles(cluster, role)]
    if assumed.risk:
        fault = f"the loss of {written(assumed.risk)}"
    elif assumed.faults.partition and not assumed.in_order:
        fault = number_of(assumed.faults.partition, "network partition")
    else:
        # After a sequence, the needs of other roles are decided, or leave the claim UNKNOWN.
        conditions = []
        fault = faults_of(of_quorum)
    return replace(
        of_quorum,
        name=_name(of_quorum),
        about=role.name,
        sentence=f"the nodes that keep quorum after {fault} can run {name} and reach its data",
        why="a cluster that keeps quorum is of no use if none of its nodes can run the role",
        violation=f"the cluster keeps quorum, but cannot run {name}",
        make_property=CanRun(
            tuple(tuple(map(cluster.node_names.index, nodes)) for nodes in needed),
            tuple(tuple(map(site_names.index, sites)) for sites in fatal),
        ),
        provided=SideCondition.all_of(conditions) if conditions else None,
        sources=(*of_quorum.sources, "G5: a role runs on its possible owners only (wsfc.md 5.2)"),
        implies=(),
        refused=None,
    )


def _needs_of_other_roles(cluster: Cluster, role: Group) -> Iterator[str]:
    """Yield what the membership model cannot decide, because it does not place roles."""
    if cluster.enforced_anti_affinity and cluster.rivals(role):
        yield "anti-affinity leaves each role a node after a link or failure domain is lost"
    if any(
        not other.crashes_to_survive for other in cluster.needed_to_start(role) if other != role
    ):
        yield "the roles that others start after stay online when a link or failure domain is lost"


def _link_remedy(cluster: Cluster, role: Group, link: SiteLink) -> str:
    if not all(map(cluster.nodes_in, link.sites)):
        return (
            f"Keep a synchronous copy of the data of {written(role.name)} in the site of its "
            "owners, or add a second link."
        )
    if role.required_secondaries:
        return (
            f"Give {written(role.name)} enough synchronous replicas in each site that can keep "
            "quorum, or require fewer secondaries."
        )
    if voters := [
        written(n.name) for n in cluster.nodes if n.votes and n.site in cluster.manual_sites
    ]:
        return (
            f"Set NodeWeight = 0 for {enumerated(voters)}, and keep the witness out of the "
            "recovery site, so that the main site keeps quorum."
        )
    return (
        f"Give {written(role.name)} an owner and a synchronous copy of its data in each site, "
        "or give the site that can run it most of the votes."
    )
