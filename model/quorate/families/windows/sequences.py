"""The claims that each role survives the sequences of faults that the cluster must survive.

The membership model shows that a node is left which can run the role. If the role may not get to
that node, the group model decides whether it does, or else the answer is UNKNOWN.
"""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, replace

from quorate.checker.claim import Claim, Expectation
from quorate.families.windows.config import Cluster, Fault, Group, Requirements
from quorate.families.windows.config.reach import needs_in_any_partition
from quorate.families.windows.membership.assumptions import Assumptions
from quorate.families.windows.membership.claims.roles import is_in_manual_site, of_role
from quorate.families.windows.membership.claims.survival import of_sequences, survives_often
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.role_needs import fatal_sites
from quorate.families.windows.membership.scenario import MembershipScenario
lazy from quorate.families.windows.groups.claims.catalogue import claim_after_crashes

_OF_ONE_NODE = (
    ActionLabel.CRASH,
    ActionLabel.PLANNED_STOP,
    ActionLabel.ISOLATION,
    ActionLabel.LINK_FAILURE,
)
_CROWDED = "anti-affinity may leave no node for it"
_UNDECIDED = (
    "quorate cannot decide whether the role passes {}, because {}; try these faults with quorate "
    "what-if, or give the role its own survives.crash or survives.site"
)


@dataclass(frozen=True)
class RequiredSequence:
    """Faults that the cluster must survive, with the claim that it keeps quorum."""

    of_quorum: Claim
    cluster: Cluster
    assumed: Assumptions

    @property
    def nodes(self) -> int:
        """The most nodes that are lost one by one, as opposed to with a site or in a partition."""
        count = sum(self.assumed.budgets[fault] or 0 for fault in _OF_ONE_NODE)
        if self.cluster.rule.needs_witness_to_belong:
            count += self.assumed.faults.path or 0
        return min(count, self.assumed.at_most or count, len(self.cluster.may_belong))

    @property
    def sites(self) -> int:
        return self.assumed.faults.site or 0

    @property
    def is_of_single_nodes(self) -> bool:
        """Whether the faults do to a role what as many crashes would do."""
        return not (self.sites or self.assumed.faults.partition)

    def owners_left(self, role: Group) -> int:
        """A lower bound on the number of remaining nodes that can run the role."""
        if self.assumed.faults.partition:
            return 0
        owners = self.cluster.can_run(role)
        by_site = Counter(node.site for node in self.cluster.nodes if node.name in owners)
        return len(owners) - self.nodes - sum(count for _, count in by_site.most_common(self.sites))

    @property
    def roles(self) -> tuple[Group, ...]:
        """The roles that must survive the sequence."""
        if self.is_of_single_nodes and not self.nodes:
            return self.cluster.groups
        return roles_to_survive(self.cluster, self.nodes, loses_site=self.sites > 0)


def required_sequences(cluster: Cluster, requirements: Requirements) -> Iterator[RequiredSequence]:
    for claim in of_sequences(cluster, requirements) if cluster.groups else ():
        assert isinstance(claim.scenario, MembershipScenario)
        yield RequiredSequence(claim, cluster, claim.scenario.assumptions)


def roles_to_survive(cluster: Cluster, nodes: int, *, loses_site: bool) -> tuple[Group, ...]:
    """The roles that must survive a sequence of faults, because none has a weaker requirement.

    The sequence takes out at most this many `nodes`, not counting those of a lost site.
    """

    def is_exempt(role: Group) -> bool:
        if not role.crashes_to_survive:
            return True
        if role.promises.is_written("crash") and role.promises.crash < nodes:
            return True
        return loses_site and (not role.promises.site or is_in_manual_site(cluster, role))

    return tuple(role for role in cluster.groups if not is_exempt(role))


def sequence_claims(
    cluster: Cluster,
    requirements: Requirements,
    about: str | None = None,
    original: Cluster | None = None,
) -> Iterator[Claim]:
    """Yield the claims about all roles, or `about` one of them.

    A role keeps the claims that it has in the `original` cluster, so that a fix can be proved.
    """
    placed = set[tuple[str, int]]()
    for sequence in required_sequences(cluster, requirements):
        roles = sequence.roles
        exempt = {*cluster.group_names} - {role.name for role in roles}
        for role in (role for role in roles if about in {None, role.name}):
            has_own_claim = sequence.nodes <= role.crashes_to_survive
            if has_own_claim and sequence.is_of_single_nodes:
                continue
            can_run = of_role(sequence.of_quorum, role)
            reason = next(_doubts(sequence, role, exempt), "")
            yield replace(can_run, doubt=reason and _UNDECIDED.format(can_run.name, reason))
            versions = (c for c in (cluster, original) if c and role.name in c.group_names)
            may_strand = any(_hindrance(version, role.name, exempt) for version in versions)
            if may_strand and not has_own_claim and (role.name, sequence.nodes) not in placed:
                placed.add((role.name, sequence.nodes))
                comes_back = claim_after_crashes(cluster, role, sequence.nodes)
                yield replace(comes_back, topic=can_run.topic)


def side_conditions(cluster: Cluster, requirements: Requirements) -> Iterator[Claim]:
    """Yield the claims that decide the conditions of the group model's claims."""
    claims = sequence_claims(cluster, requirements)
    needed = {claim.provided.decided_by for claim in claims if claim.provided}
    for crashes in range(2, len(cluster.nodes)) if needed else ():
        claim = survives_often(cluster, Fault.CRASH, crashes)
        if claim.name in needed:
            yield replace(claim, expectation=Expectation.OPEN)


def _hindrance(cluster: Cluster, name: str, exempt: set[str]) -> str:
    """What may keep the role off the nodes that can run it. The group model covers all of this."""
    [role] = cluster.groups_named([name])
    if len(cluster.runs_whole(role)) < len(role.possible_owners(cluster.may_belong)):
        return "it cannot start on some of its possible owners"
    if cluster.keepers(role):
        return "it needs a disk of another role"
    if not role.auto_start:
        return "it has to be started by hand"
    # If the other roles must survive too, their own claims report what stops them.
    if any(exempt.intersection(first.groups) for first in cluster.start_conditions(name)):
        return "it starts after a role with a weaker requirement"
    return _CROWDED if cluster.enforced_anti_affinity and cluster.rivals(role) else ""


def _doubts(sequence: RequiredSequence, role: Group, exempt: set[str]) -> Iterator[str]:
    """Yield what may stop the role, and neither model decides."""
    cluster, assumed = sequence.cluster, sequence.assumed
    hindrance = _hindrance(cluster, role.name, exempt)
    is_crowded = sequence.owners_left(role) <= len(cluster.rivals(role))
    if hindrance == _CROWDED and not is_crowded:
        hindrance = ""
    if hindrance and not sequence.is_of_single_nodes:
        yield hindrance
    has_rule = any(map(role.is_ruled_apart_from, cluster.rivals(role)))
    if has_rule and is_crowded and not cluster.enforced_anti_affinity:
        yield "an affinity rule may leave no node for it"
    secondaries = role.synchronous_hosts if role.required_secondaries else ()
    if exempt.intersection((*role.hosted_by[:1], *secondaries)):
        yield "it needs a replica on an instance with a weaker requirement"
    if assumed.faults.partition:
        needs = needs_in_any_partition(cluster, role, is_first=False)
        if not all({*need.nodes}.issuperset(cluster.can_run(role)) for need in needs):
            yield "a partition may cut it off from its storage"
    # After other faults, the state may not show which of the sites without members has failed.
    has_other_faults = sum(filter(None, assumed.budgets.values())) > sequence.sites
    if has_other_faults and fatal_sites(cluster, role, assumed):
        yield "its storage may fail with a site"
