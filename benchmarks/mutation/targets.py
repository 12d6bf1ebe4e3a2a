"""The targets where mutants are tried: systems of the claims about small clusters."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cache

from benchmarks.mutation.small_clusters import REFUTED, for_groups, for_membership
from proofs.windows.model_claims.catalogue import (
    claims_about_limits,
    claims_about_steps_of_groups,
    claims_about_steps_of_partitions,
)
from quorate.checker.claim import Claim, Expectation
from quorate.checker.model import Scenario
from quorate.families.windows.claims import claims_about
from quorate.families.windows.config import Cluster, Requirements
from quorate.families.windows.groups import GroupsScenario
from quorate.families.windows.groups.claims.catalogue import noticed_at_once
from quorate.families.windows.membership import MembershipScenario

MODELS: dict[str, type] = {"membership": MembershipScenario, "groups": GroupsScenario}
"""The models that are broken, with their names in the score, and the scenario of their
claims."""


@dataclass(frozen=True)
class Target:
    """Claims with the same scenario, which are about the same system of a model."""

    model_name: str
    title: str
    claims: tuple[Claim, ...]

    @property
    def scenario(self) -> Scenario:
        return self.claims[0].scenario

    @property
    def rank(self) -> tuple[bool, int]:
        """Targets are tried in this order, since one that kills a mutant is enough. If quorum may
        be forced, proofs take long, and if something is refuted, few claims are left."""
        match self.scenario:
            case MembershipScenario(cluster, assumptions) if assumptions.force:
                return cluster.votes_change, len(cluster.nodes)
            case _:
                return False, any(claim.expectation is Expectation.REFUTED for claim in self.claims)


@cache
def targets() -> tuple[Target, ...]:
    return (*_membership_targets(), *_group_targets())


def targets_of(
    model_name: str, title: str, cluster: Cluster, requirements: Requirements
) -> Iterator[Target]:
    """The systems of a model that claims about the cluster are about. They are numbered together
    with those of the other model. Only claims with a known result are included."""
    systems: dict[Scenario, list[Claim]] = {}
    for claim in (
        *claims_about(cluster, requirements),
        *(claim for group in cluster.groups for claim in noticed_at_once(cluster, group)),
        *claims_about_steps_of_partitions(cluster),
        *claims_about_steps_of_groups(cluster),
    ):
        is_known = claim.expectation in {Expectation.HOLDS, Expectation.REFUTED}
        if is_known and claim.name not in REFUTED.get(title, ()):
            systems.setdefault(claim.scenario, []).append(claim)
    for number, (scenario, claims) in enumerate(systems.items(), 1):
        if isinstance(scenario, MODELS[model_name]):
            yield Target(
                model_name, f"{title} {number}", (*claims, *claims_about_limits(claims[0]))
            )


def _membership_targets() -> Iterator[Target]:
    for title, imported in for_membership().items():
        yield from targets_of("membership", title, imported.cluster, imported.requirements)


def _group_targets() -> Iterator[Target]:
    for title, cluster in for_groups().items():
        for target in targets_of("groups", title, cluster, Requirements()):
            # With enforced anti-affinity it is refuted: two groups make way for each other, and one
            # spends its call home on the second best node.
            lost = "failback-happens" if cluster.enforced_anti_affinity else ""
            yield replace(target, claims=tuple(c for c in target.claims if c.name != lost))
