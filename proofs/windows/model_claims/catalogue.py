"""Claims that the models take the steps that their rules name, all of them and no others.

They are about the models, not about a design, so `quorate check` does not ask them. They notice a
slip in a rule, but not a rule that Windows does not have.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any, NamedTuple

from quorate.checker.claim import Claim, SideCondition
from quorate.families.windows import groups, membership
from quorate.families.windows.config import Cluster
from quorate.families.windows.groups.assumptions import (
    Crashes,
    Detection,
    Incident,
    OneDrain,
    OneFailure,
    words_of,
)
from quorate.families.windows.groups.claims import covers as group_covers
from quorate.families.windows.groups.claims.catalogue import claim_of_template
from quorate.families.windows.groups.claims.claimed_place import claimed
from quorate.families.windows.groups.claims.templates import ClaimTemplate
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.groups.situation import Phase
from quorate.families.windows.membership.claims import covers
from quorate.naming import slug
from quorate.system import Property, Sometimes

from . import (
    fault_limits,
    group_conditions,
    group_effects,
    membership_steps,
    membership_votes,
)

_SOURCE = (
    "the rules of docs/sources/wsfc.md, "
    "as docs/extending/windows-membership.md and docs/extending/windows-groups.md read them"
)


class _AboutSteps(NamedTuple):
    name: str
    sentence: str
    why: str
    violation: str
    of_partitions: Callable[[Any], Property]
    of_group: Callable[[Any, str], Property]


_CLAIMED = (
    _AboutSteps(
        "steps-have-causes",
        "a step for which a condition is stated happens only under that condition",
        "a step without a cause would refute properties that are true",
        "the last step happens although its condition does not hold",
        membership_steps.steps_have_causes,
        group_conditions.steps_have_causes,
    ),
    _AboutSteps(
        "steps-are-possible",
        "a step for which a condition is stated can happen whenever that condition holds",
        "a model that lacks a step would prove properties that are false",
        "a step cannot happen although its condition holds",
        membership_steps.steps_are_possible,
        group_conditions.steps_are_possible,
    ),
    _AboutSteps(
        "steps-take-effect",
        "a step for which an effect is stated has that effect",
        "a model in which a fault or a command does nothing would prove properties that are false",
        "the last step does not do what its rule says",
        membership_steps.steps_take_effect,
        group_effects.steps_take_effect,
    ),
)

_ORDERED = SideCondition("versions of the configuration are ordered", "versions-are-ordered")


def claims_about_steps_of_partitions(cluster: Cluster) -> Iterator[Claim]:
    """Yield the claims that test the membership steps, with forced quorum and with counted faults.

    The cluster must be small, and have at least two nodes.
    """
    forcing = membership.MembershipScenario(cluster, membership.Assumptions(force=True))
    once = membership.Assumptions(membership.Faults(crash=1, isolation=1))
    counting = membership.MembershipScenario(cluster, once)
    for about_steps in _CLAIMED:
        claim = Claim(
            about_steps.name,
            about_steps.sentence,
            about_steps.why,
            about_steps.violation,
            forcing,
            about_steps.of_partitions,
            covers.two_sides_are_up,
            sources=(_SOURCE,),
        )
        yield replace(claim, provided=_ORDERED) if cluster.votes_change else claim
        if about_steps.of_partitions is not membership_steps.steps_are_possible:
            yield replace(claim, name=f"{about_steps.name}-if-counted", scenario=counting)
        if cluster.votes_change:
            # Without force, the model keeps one old version instead of that of each node.
            plain = membership.MembershipScenario(cluster)
            yield replace(claim, name=f"{about_steps.name}-without-force", scenario=plain)
    if cluster.votes_change:
        yield Claim(
            _ORDERED.decided_by,
            "of two versions of the configuration one is newer, and equal ones have equal votes",
            "the properties about steps assume this",
            "versions are not ordered, or a version has ambiguous votes or no votes",
            forcing,
            membership_votes.versions_are_ordered,
            covers.an_outdated_node_is_up,
            sources=(_SOURCE,),
        )


def claims_about_limits(promise: Claim) -> Iterator[Claim]:
    """That the faults in the model of a claim are those that it assumes; nothing if it limits none.
    requires: the cluster is small."""
    scenario = promise.scenario
    if not isinstance(scenario, membership.MembershipScenario):
        return
    if not any(scenario.assumptions.budgets.values()):
        return
    kept = Claim(
        f"faults-keep-limits({promise.name})",
        "faults happen no more often than the claim assumes, in its order, and to whom it says",
        "a fault beyond the limits would refute a requirement that is met",
        "the last fault is beyond the limits, or is not counted",
        scenario,
        fault_limits.faults_keep_limits,
        promise.make_cover,
        path=promise.path,
        depth_bound=promise.depth_bound,
        sources=(_SOURCE,),
    )
    yield kept
    yield replace(
        kept,
        name=f"limits-allow-the-rest({promise.name})",
        sentence="every fault that is within the limits of the claim can happen",
        why="a model that lacks a fault would prove a requirement that is not met",
        violation="a fault cannot happen although it is within the limits",
        make_property=fault_limits.limits_allow_the_rest,
    )


def claims_about_steps_of_groups(cluster: Cluster) -> Iterator[Claim]:
    """The claims about each group's steps. requires: the cluster is small, several nodes may own
    each group, and the witness is on none of the nodes."""
    crashes = map(Crashes, sorted({1, len(cluster.nodes) - 1}))
    incidents: tuple[Incident, ...] = (*crashes, OneFailure(), OneDrain())
    for template in (
        *_templates(),
        *(template for incident in incidents for template in _templates_about(cluster, incident)),
    ):
        yield from (claim_of_template(cluster, group, template) for group in cluster.groups)


def _templates() -> Iterator[ClaimTemplate]:
    """Each of these assumptions gives a model with other guards."""
    late = [
        ClaimTemplate(
            about_steps.name,
            about_steps.sentence,
            about_steps.why,
            about_steps.violation,
            about_steps.of_group,
            group_covers.something_failed,
            _SOURCE,
            path=(groups.ActionLabel.FAIL,),
            detection=Detection.EVENTUAL,
        )
        for about_steps in _CLAIMED
    ]
    at_once = [
        replace(template, name=f"{template.name}-if-noticed-at-once", detection=Detection.INSTANT)
        for template in late
    ]
    yield from (*late, *at_once)
    yield replace(at_once[0], name=f"{late[0].name}-without-operator", operator=False)


def _templates_about(cluster: Cluster, incident: Incident) -> Iterator[ClaimTemplate]:
    words = words_of(incident)
    last = ClaimTemplate(
        f"incident-comes-last({slug(words)})",
        f"a claim about {words} allows no more than that, and the operator moves {{group}} only "
        "before it",
        "an operator who acts afterwards would hide whether the group recovers by itself",
        "something happens after the incident that may happen only before it",
        group_conditions.incident_comes_last,
        _is_on_its_way,
        _SOURCE,
        path=(groups.ActionLabel.MOVE,),
        incident=incident,
    )
    yield last
    if isinstance(incident, OneDrain) and cluster.places_by_site:
        # Such a drain also chooses where each group goes, for which no condition is stated.
        return
    yield replace(
        last,
        name=f"incident-can-happen({slug(words)})",
        sentence=f"a claim about {words} allows all of that, wherever {{group}} is",
        why="a model that lacks the incident would prove a requirement that is not met",
        violation="the incident cannot happen although it is due",
        make_property=group_conditions.incident_can_happen,
        make_cover=group_conditions.incident_is_due,
        path=(),
    )


def _is_on_its_way(model: Groups, name: str) -> Sometimes:
    return Sometimes("the group is moved", claimed(model, name).group.is_in(Phase.MOVING))
