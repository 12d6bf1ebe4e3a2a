"""All claims about Windows failover clusters."""

from collections.abc import Collection, Iterator
from dataclasses import replace
from itertools import chain

from quorate.checker.claim import Claim, Expectation
from quorate.checker.model import Scenario
from quorate.families.windows.config import Cluster, Fault, Requirements
from quorate.families.windows.config.requirements import AFTER_FREEZE
from quorate.families.windows.membership.claims import catalogue
from quorate.families.windows.membership.claims.crashes import about_crashes
from quorate.families.windows.membership.claims.impact_analysis import runs_on
from quorate.families.windows.membership.claims.partial_faults import (
    partial_fault_claims,
    partial_fault_claims_under,
)
from quorate.families.windows.membership.claims.roles import role_claims, role_claims_under
from quorate.families.windows.membership.claims.shared_risks import survives_risk
from quorate.families.windows.membership.claims.steps import (
    StepsScenario,
    survives_promised_steps,
    survives_steps,
)
from quorate.families.windows.membership.claims.survival import (
    empty_promises,
    promised_under,
    survivability,
    survives_witness_host,
    with_abrupt_reboots,
)
from quorate.families.windows.membership.scenario import MembershipScenario
from quorate.families.windows.recovery.claims import (
    claims_about_copies,
    drills_on_request,
    recovery_claims_under,
)
from quorate.families.windows.required_steps import RoleInSteps, step_claims
from quorate.families.windows.sequences import sequence_claims, side_conditions
lazy from quorate.families.windows.groups.assumptions import Crashes
lazy from quorate.families.windows.groups.claims import (
    catalogue as group_catalogue,
    sites as site_catalogue,
)
lazy from quorate.families.windows.groups.scenario import GroupsScenario
lazy from quorate.families.windows.recovery.model import RecoveryScenario


def claims_about(
    cluster: Cluster,
    requirements: Requirements,
    about: str | None = None,
    original: Cluster | None = None,
) -> tuple[Claim, ...]:
    """Every claim that applies to `cluster`: safety first, and claims about groups last. With
    `about`, only those about the group with this name, or those about no group if it is empty.
    `original` is the cluster that this one is a change of."""
    if about == "":
        return _of_membership(cluster, requirements, original)
    of_groups = (
        *claims_about_groups(cluster, about),
        *claims_about_sites(cluster, original, by_default=requirements.times(Fault.SITE) > 0),
        *role_claims(cluster, requirements, about),
        *sequence_claims(cluster, requirements, about, original),
        *step_claims(cluster, requirements),
        *claims_about_copies(cluster, requirements, about),
        *(after_freeze(cluster) if AFTER_FREEZE in requirements.properties else ()),
    )
    if about is not None:
        return tuple(claim for claim in of_groups if claim.about == about)
    return (*_of_membership(cluster, requirements, original), *of_groups)


def _of_membership(
    cluster: Cluster, requirements: Requirements, original: Cluster | None
) -> tuple[Claim, ...]:
    """A change may take away what a promise is about, such as the witness. That keeps no promise
    and breaks none."""
    before = {claim.name for claim in empty_promises(original or cluster, requirements)}
    empty = (claim for claim in empty_promises(cluster, requirements) if claim.name in before)
    usual = [*catalogue.claims_about_membership(cluster, requirements)]
    names = {claim.name for claim in usual}
    return (
        *usual,
        *(c for c in side_conditions(cluster, requirements) if c.name not in names),
        *empty,
        *survives_promised_steps(cluster, requirements),
    )


def optional_claims(cluster: Cluster, requirements: Requirements) -> Iterator[Claim]:
    """Yield the properties about partial faults and drills that the user has not required."""
    yield from partial_fault_claims(cluster, requirements, required=False)
    yield from drills_on_request(cluster)
    if AFTER_FREEZE not in requirements.properties:
        for claim in after_freeze(cluster):
            yield replace(claim, expectation=Expectation.OPEN, is_required_if_named=True)


def after_freeze(cluster: Cluster) -> Iterator[Claim]:
    if cluster.groups:
        yield from group_catalogue.claims_after_freeze(cluster)


def claims_about_groups(cluster: Cluster, about: str | None = None) -> Iterator[Claim]:
    """Every claim about a group of `cluster`. With `about`, at least those about this one."""
    if cluster.groups:
        yield from group_catalogue.claims_about_groups(cluster, about)


def claims_if_rules_yield(cluster: Cluster, about: Collection[str]) -> Iterator[Claim]:
    """Claims that affinity rules leave open, asked under the assumption that these rules keep no
    group offline. They are about the groups in `about`."""
    if cluster.groups:
        yield from group_catalogue.if_rules_yield(cluster, about)


def claims_about_sites(
    cluster: Cluster,
    original: Cluster | None = None,
    *,
    by_default: bool = True,
    standbys: bool = False,
) -> Iterator[Claim]:
    """What happens to each group and its data if a site is lost. Without `by_default`, only to the
    groups for which the file promises it."""
    if cluster.groups:
        yield from site_catalogue.claims_about_sites(
            cluster, original, by_default=by_default, standbys=standbys
        )


def claims_under(scenario: Scenario) -> Iterator[Claim]:
    """The claims with this scenario; none for those of another family. Includes claims that
    only claim files ask, to show what others need. Survival claims are included if a promise asks
    for exactly these faults."""
    match scenario:
        case MembershipScenario(cluster, assumptions):
            promised = promised_under(assumptions)
            variants = (replace(promised, any_two=None),) if promised.any_two else ()
            claims: Iterator[Claim] = chain(
                catalogue.claims_about_membership(cluster, promised),
                *(survivability(cluster, requirements) for requirements in variants),
                empty_promises(cluster, promised),
                with_abrupt_reboots(cluster, promised),
                catalogue.asked_by_name(cluster),
                about_crashes(cluster, assumptions.faults.crash or 0),
                (survives_risk(cluster, assumptions),) if assumptions.whom else (),
                (runs_on(cluster, risk=assumptions.risk),),
                _of_witness_host(cluster),
                partial_fault_claims_under(cluster, assumptions),
            )
        case StepsScenario():
            claims = iter([survives_steps(scenario)])
        case RoleInSteps():
            claims = iter([scenario.claim()])
        case RecoveryScenario():
            claims = recovery_claims_under(scenario)
        case GroupsScenario(cluster):
            claims = chain(
                claims_about_groups(cluster),
                claims_about_sites(cluster, standbys=True),
                claims_if_rules_yield(cluster, ()),
                _weaker(cluster),
                _of_sequences(scenario),
                after_freeze(cluster),
            )
        case _:
            claims = iter(())
    matching = []
    for claim in claims:
        if claim.scenario == scenario:
            matching.append(claim)
            yield claim
    if isinstance(scenario, MembershipScenario):
        yield from role_claims_under(scenario, matching)


def _of_witness_host(cluster: Cluster) -> Iterator[Claim]:
    if cluster.witness is not None and cluster.witness.on_node is not None:
        yield survives_witness_host(cluster)


def _of_sequences(scenario: GroupsScenario) -> Iterator[Claim]:
    """The claims about more crashes than a role itself is required to survive."""
    cluster, incident = scenario.cluster, scenario.assumptions.incident
    for group in cluster.groups_named(scenario.assumptions.groups):
        if isinstance(incident, Crashes) and incident.most > group.crashes_to_survive > 0:
            yield group_catalogue.claim_after_crashes(cluster, group, incident.most)


def _weaker(cluster: Cluster) -> Iterator[Claim]:
    """Claims about each group that show what another claim needs."""
    for group in cluster.groups:
        yield from group_catalogue.unfair(cluster, group)
        yield from group_catalogue.noticed_at_once(cluster, group)
        yield group_catalogue.dual_activity_unreserved(cluster, group)
