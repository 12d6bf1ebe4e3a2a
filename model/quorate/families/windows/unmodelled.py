"""Finds claims that are not asked, because an unmodelled setting may affect them."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache
from typing import assert_never

from quorate.checker.claim import Claim, Expectation
from quorate.checker.property_types import Promised, is_covered, type_of
from quorate.families.windows.claims import claims_about, claims_if_rules_yield
from quorate.families.windows.config import Cluster, Fault, Group, Requirements
from quorate.families.windows.membership.claims.names import OF_ROLES
from quorate.families.windows.membership.claims.steps import StepsScenario
from quorate.families.windows.membership.claims.survival import (
    WITNESS_HOST,
    hosted,
    survivability,
    survives_witness_host,
)
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.scenario import MembershipScenario
from quorate.families.windows.names import MISTAKES, YIELDING
from quorate.families.windows.property_types import PROPERTIES
from quorate.families.windows.readers import Imported, Touches, Unmodelled
from quorate.families.windows.readers.affinity_rules import is_open_rule
from quorate.families.windows.readers.hosted_witness import is_on_what_runs
from quorate.families.windows.readers.unmodelled import (
    NO_DEPENDENCIES,
    UNLOCATED_DATABASES,
    UNREAD_LOGS,
)
lazy from quorate.families.windows.groups.claims.names import WITHOUT_VOTES


@dataclass(frozen=True)
class Lacking:
    """The settings of a cluster that the models ignore."""

    cluster: Cluster
    requirements: Requirements
    unmodelled: Sequence[Unmodelled]
    _looked_at: dict[str, frozenset[str]] = field(default_factory=dict, compare=False)

    def of(self, claim: Claim) -> Unmodelled | None:
        """The first setting that may affect the claim; None if the claim can be asked."""
        return next((setting for setting in self.unmodelled if self._touched(setting, claim)), None)

    def in_one_reading(self, about: str | None = None) -> Iterator[Claim]:
        """Claims that can be asked although a setting is not modelled. If affinity rules leave the
        placement of groups open, these ask about the reading in which the rules keep no group
        offline; with `about`, only for that group. If the witness is on something that the cluster
        runs, one asks what happens when both are lost with one node."""
        held = hosted(self.cluster) if self._on_what_runs else None
        if held is not None and self.requirements.crash and not about:
            yield survives_witness_host(held)
        rules = [*filter(is_open_rule, self.unmodelled)]
        every = any(not rule.about for rule in rules)
        groups = [g.name for g in self.cluster.groups if any(g.name in r.about for r in rules)]
        bound = self.cluster.group_names if every else groups
        asked = [name for name in bound if about in {None, name}]
        if asked:
            yield from claims_if_rules_yield(self.cluster, asked)

    def _touched(self, unmodelled: Unmodelled, claim: Claim) -> bool:
        if claim.name.endswith(YIELDING) and is_open_rule(unmodelled):
            return False
        if claim.name == WITNESS_HOST and unmodelled.setting in self._on_what_runs:
            return False
        if isinstance(claim.scenario, StepsScenario):
            return unmodelled.affects_membership
        about = not unmodelled.about or not self._looked_at_for(claim.about).isdisjoint(
            unmodelled.about
        )
        if not about or type_of(claim.name, PROPERTIES) is None:
            return about
        if not unmodelled.claims:
            return self._is_of(unmodelled.touches, claim)
        if claim.name in MISTAKES and is_open_rule(unmodelled):
            # An affinity rule chooses among usable owners, so it cannot explain a mistake away.
            return claim.name in unmodelled.claims
        return is_covered(claim.name, unmodelled.claims, PROPERTIES)

    def _looked_at_for(self, group: str) -> frozenset[str]:
        """The group, and those that it starts after: whether they start decides whether it does."""
        if group not in self._looked_at:
            own = self.cluster.groups_named([group])
            names = (other.name for other in self.cluster.with_providers(own))
            self._looked_at[group] = frozenset((group, *names))
        return self._looked_at[group]

    def _is_of(self, kind: Touches, claim: Claim) -> bool:
        """Whether the claim belongs to this area. Claims about membership name no group."""
        match kind:
            case Touches.VOTES:
                return not claim.about or claim.name not in WITHOUT_VOTES
            case Touches.MEMBERSHIP:
                return not claim.about or is_covered(claim.name, [OF_ROLES], PROPERTIES)
            case Touches.SURVIVAL:
                # A drained node is then shut down, which the cluster and its pool must survive.
                return is_covered(
                    claim.name, ("survives-*", OF_ROLES, "can-be-drained"), PROPERTIES
                )
            case Touches.GROUPS:
                return bool(claim.about)
            case _:
                assert_never(kind)

    @cached_property
    def _on_what_runs(self) -> frozenset[str]:
        """The settings that put the witness on something that the cluster runs."""
        return frozenset(entry.setting for entry in self.unmodelled if is_on_what_runs(entry))


@lru_cache(maxsize=64)
def _lacking(
    cluster: Cluster, requirements: Requirements, unmodelled: tuple[Unmodelled, ...]
) -> Lacking:
    return Lacking(cluster, requirements, unmodelled)


def lacking(config: Imported) -> Lacking:
    """Shared, since it is asked about every claim."""
    return _lacking(config.cluster, config.requirements, config.unmodelled)


def applicable_claims(
    config: Imported, about: str | None = None, original: Cluster | None = None
) -> tuple[Claim, ...]:
    """The claims that apply to a cluster. With `about`, only the claims about the group with this
    name, or those about no group if it is empty. For a change of an `original`, also the claims
    that the change makes needless."""
    usual = claims_about(config.cluster, config.requirements, about, original)
    if any(note.id == "default-dependencies" for note in config.notes):
        # The dependency may be missing only from the export, so the finding is not certain.
        usual = tuple(
            replace(c, expectation=Expectation.OPEN) if c.name == "required-dependencies" else c
            for c in usual
        )
    return (*usual, *lacking(config).in_one_reading(about))


def only_site(cluster: Cluster, requirements: Requirements) -> Sequence[Claim]:
    """The claim about the loss of the only site, unless the file promises it."""
    if not cluster.is_in_one_site:
        return ()
    usual = set(survivability(cluster, requirements))
    promised = replace(requirements, repeated=requirements.repeated | {Fault.SITE})
    return [claim for claim in survivability(cluster, promised) if claim not in usual]


def left_out(config: Imported, claim: Claim) -> Iterator[str]:
    """Name what else the claim's role needs to be online. Other claims cover most of this."""
    cluster = config.cluster
    for role in cluster.groups_named([claim.about]):
        if role.required_secondaries:
            yield "the synchronous secondaries that commits require"
        if cluster.groups_named(role.hosted_by):
            yield "the instance that hosts the primary replica"
        if cluster.pool:
            yield "the storage pool"
        declared = type_of(claim.name, PROPERTIES)
        if not declared or declared.promises is not Promised.SERVICE_GIVEN_QUORUM:
            return
        # These claims say that a suitable node remains, but do not move the role there.
        owners = role.possible_owners(cluster.may_belong)
        applies = {
            "the role's storage": declared.fault == "lose-site" and cluster.storage_of(role),
            "anti-affinity": cluster.enforced_anti_affinity and cluster.rivals(role),
            "the other roles that it needs": cluster.start_conditions(role.name)
            or cluster.keepers(role),
            "owners on which the role cannot start": len(cluster.runs_whole(role)) < len(owners),
            "a manual start": not role.auto_start,
            # An acceptance would turn this omission into a proof that excepts its only fault.
            "a dropped site that keeps quorum by itself": _drops_nodes_singly(claim)
            and not config.acceptances,
        }
        yield from (need for need in applies if applies[need])


def _drops_nodes_singly(claim: Claim) -> bool:
    """Whether the claim separates two sites that both reach a third, one connection at a time."""
    return (
        isinstance(claim.scenario, MembershipScenario)
        and ActionLabel.LINK_FAILURE in claim.scenario.assumptions.in_order
    )


def settings_about(config: Imported, group: Group) -> Iterator[Unmodelled]:
    """Yield the unmodelled settings that may move the role or keep it offline."""
    cluster = config.cluster
    has_no_volume = config.origin.is_cluster_file and not (cluster.volumes or cluster.pool)
    for setting in config.unmodelled:
        if setting.setting == NO_DEPENDENCIES and not any(r.subnet for r in group.resources):
            continue  # Dependencies restrict the owners only through subnets.
        if setting.setting == UNREAD_LOGS:
            continue  # The note output-not-read states the assumption.
        if setting.setting == UNLOCATED_DATABASES and has_no_volume:
            continue  # The data is outside the cluster, so only its protection is in doubt.
        is_about = not setting.about or group.name in setting.about
        if is_about and setting.touches in {Touches.GROUPS, Touches.VOTES}:
            yield setting
