"""The list of claims about groups, made from the templates that apply to each group."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import combinations
from typing import Any

from quorate.checker.claim import Claim, Expectation, Illustration
from quorate.families.windows.config import Cluster, Group, bundles
from quorate.families.windows.groups.assumptions import Assumptions, read_strictly
from quorate.families.windows.groups.claims import mistakes, ownership, paths, templates
from quorate.families.windows.groups.claims.applicable import (
    ownership_templates_about,
    recovery_templates,
    templates_about,
    templates_after_freeze,
)
from quorate.families.windows.groups.claims.templates import ClaimTemplate
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.model import situation
from quorate.families.windows.groups.scenario import GroupsScenario
from quorate.families.windows.groups.state import group_keys
from quorate.families.windows.groups.symmetry import OfGroup
from quorate.families.windows.names import STRICT, YIELDING
from quorate.naming import slug_among
from quorate.system import Trace, action_name
lazy from quorate.families.windows.groups.picture.dependency_graph import dependency_graph


def claims_about_groups(cluster: Cluster, about: str | None = None) -> Iterator[Claim]:
    """Every claim about a group of `cluster`, group by group. With `about`, only the claims about
    this group and those that have to be examined together with it."""
    strict = strict_reading(cluster)
    for bundle in bundles(cluster.groups):
        if about is not None and all(group.name != about for group in bundle):
            continue
        together = _Together(cluster, cluster.with_providers(bundle))
        for group in bundle:
            for template in templates_about(cluster, group, bundle):
                yield together.claim(group, template)
            if not mistakes.keeps_replicas_apart(cluster, group):
                yield _with_hosts(cluster, group).claim(group, mistakes.REPLICAS_APART)
        if strict is not None:
            yield from _if_strict(cluster, strict, bundle)


def claims_after_freeze(cluster: Cluster) -> Iterator[Claim]:
    for bundle in bundles(cluster.groups):
        together = _Together(cluster, cluster.with_providers(bundle), freezes=True)
        for group in bundle:
            for template in templates_after_freeze(cluster, group):
                yield together.claim(group, template)


def strict_reading(cluster: Cluster) -> Cluster | None:
    """The cluster with strict affinity rules. None if there is only one reading, because no rule
    keeps groups apart, or because names are enforced. It is made once for all groups, because a new
    cluster is checked completely."""
    if cluster.enforced_anti_affinity or not any(group.apart_by_rule for group in cluster.groups):
        return None
    return read_strictly(cluster)


def _if_strict(cluster: Cluster, strict: Cluster, bundle: tuple[Group, ...]) -> Iterator[Claim]:
    """Claims that affinity rules may change. Microsoft does not document whether a rule keeps a
    group offline rather than beside another one, so both readings are asked."""
    named = strict.groups_named(group.name for group in bundle)
    together = _Together(cluster, cluster.with_providers(bundle), strict=True)
    for group, as_named in zip(bundle, named, strict=True):
        if is_bound_by_rule(cluster, group):
            for template in templates_about(strict, as_named, named):
                if template.about_placement:
                    yield together.claim(group, _strictly(template, together.bundle))


def is_bound_by_rule(cluster: Cluster, group: Group) -> bool:
    """An affinity rule keeps it apart from another group, or one that it waits for at its start."""
    bound = cluster.needed_to_start(group)
    return any(
        needed.is_ruled_apart_from(other) for needed in bound for other in cluster.rivals(needed)
    )


def claim_if_strict(cluster: Cluster, group: Group, template: ClaimTemplate) -> Claim:
    """The claim that a template makes about a group, if affinity rules are strict."""
    together = _Together(cluster, _together(cluster, group).bundle, strict=True)
    return together.claim(group, _strictly(template, together.bundle))


def _strictly(template: ClaimTemplate, together: Sequence[Group]) -> ClaimTemplate:
    """The model has one switch for rules and names, so names become strict too."""
    named = any(group.anti_affinity for group in together)
    what = "an affinity rule or an anti-affinity class name" if named else "an affinity rule"
    kept = f"{what} keeps a role offline rather than let two roles share a node"
    return replace(
        template,
        name=f"{template.name}{STRICT}",
        expectation=Expectation.OPEN,
        assuming=_besides(kept, template),
        assumptions=(
            f"{what} keeps a role offline rather than let two share a node",
            *template.assumptions,
        ),
        unfair=(),
    )


def _besides(assumed: str, template: ClaimTemplate) -> str:
    """The assumption, joined with those of the template."""
    return f"{assumed}, and {template.assuming}" if template.assuming else assumed


def if_rules_yield(cluster: Cluster, about: Collection[str]) -> Iterator[Claim]:
    """Claims about where these groups go and why, and whether they are online in the end, provided
    that affinity rules keep none of them offline. Then a rule may only choose between the possible
    nodes. There are no claims about groups that avoid another one, because it is not documented
    which of the two gives way."""
    for bundle in bundles(cluster.groups):
        if about and not any(group.name in about for group in bundle):
            continue
        together = cluster.with_providers(bundle)
        if any(first.avoids(other) for first, other in combinations(together, 2)):
            continue
        claims = _Together(cluster, together, anywhere=True)
        for group in bundle:
            if not about or group.name in about:
                for template in templates_about(cluster, group, bundle):
                    if template.about_placement or template.about_cause:
                        yield claims.claim(group, _yielding(template))


def _yielding(template: ClaimTemplate) -> ClaimTemplate:
    kept = "affinity rules keep no role offline (whether they do is not documented)"
    sent = templates.NEXT_BY_RULE if template.name == templates.NEXT_OWNER.name else template
    return replace(
        sent,
        name=f"{template.name}{YIELDING}",
        assuming=_besides(kept, template),
        assumptions=(
            "affinity rules keep no role offline (which is not documented)",
            *template.assumptions,
        ),
        unfair=(),
    )


def claim_of_template(cluster: Cluster, group: Group, template: ClaimTemplate) -> Claim:
    """The claim that a template makes about a group, with its usual assumptions."""
    return _together(cluster, group).claim(group, template)


def claim_after_crashes(cluster: Cluster, group: Group, crashes: int) -> Claim:
    """The claim that the group would have if it were itself required to survive these crashes."""
    required = replace(group, promises=replace(group.promises, crash=crashes))
    return claim_of_template(cluster, group, next(recovery_templates(cluster, required)))


def noticed_at_once(cluster: Cluster, group: Group) -> Iterator[Claim]:
    """The claims about what only one node may have, if a lost node stops in the same step."""
    together = _together(cluster, group)
    for late in ownership_templates_about(cluster, group):
        yield together.claim(group, ownership.noticed_at_once(late))


def dual_activity_unreserved(cluster: Cluster, group: Group) -> Claim:
    """`no-dual-activity` without reserved disks. It is refuted, so the reservation is needed."""
    template = replace(
        ownership.DUAL_ACTIVITY,
        name="no-dual-activity-without-reservation",
        expectation=Expectation.REFUTED,
        assuming="disks are not reserved",
    )
    return _together(cluster, group).claim(group, template, reservation=False)


def unfair(cluster: Cluster, group: Group) -> Iterator[Claim]:
    """The claims about what happens in the end, without the fairness that they need. Each is
    refuted by a loop that shows why."""
    together = _together(cluster, group)
    for template in templates_about(cluster, group, together.bundle):
        for without in template.unfair:
            if without.is_needed(cluster, group):
                weaker = replace(
                    template,
                    name=f"{template.name}-{without.suffix}",
                    make_property=without.make_property,
                    expectation=Expectation.REFUTED,
                    assuming=without.assuming,
                    assumptions=(),
                )
                yield together.claim(group, weaker, operator=False)


def _with_hosts(cluster: Cluster, group: Group) -> _Together:
    related = cluster.groups_named((group.name, *group.hosted_by))
    names = (other.name for role in related for other in _together(cluster, role).bundle)
    return _Together(cluster, cluster.groups_named(names))


def _together(cluster: Cluster, group: Group) -> _Together:
    bundle = next(groups for groups in bundles(cluster.groups) if group in groups)
    return _Together(cluster, cluster.with_providers(bundle))


@dataclass(frozen=True)
class _Together:
    """The groups of a `bundle`, and what their claims share."""

    cluster: Cluster
    bundle: tuple[Group, ...]
    strict: bool = False
    anywhere: bool = False
    freezes: bool = False
    _made: dict[Assumptions, GroupsScenario] = field(default_factory=dict)

    def claim(
        self,
        group: Group,
        template: ClaimTemplate,
        *,
        operator: bool = True,
        reservation: bool = True,
    ) -> Claim:
        """What the template claims about one of the groups."""
        title = f"{template.name} of {group.name}"
        drawn = Illustration("dependencies", _Dependencies(group))
        shown_along = template.shown_along or [
            (label, group.name) for label in paths.to_violation(group, template.shown)
        ]
        return Claim(
            name=template.name,
            sentence=template.sentence.replace("{group}", group.name),
            why=template.why,
            violation=template.violation.replace("{group}", group.name),
            scenario=self._under(
                Assumptions(
                    self._names,
                    template.detection,
                    operator=operator and template.operator,
                    reservation=reservation,
                    incident=template.incident,
                    strict=self.strict,
                    anywhere=self.anywhere,
                    freezes=self.freezes,
                )
            ),
            make_property=OfGroup(template.make_property, group.name),
            make_cover=OfGroup(template.make_cover, group.name),
            path=tuple(_action(label, self._keys[group.name]) for label in _path(group, template)),
            expectation=template.expectation,
            sources=(template.source,),
            depth_bound=template.depth_bound,
            about=group.name,
            label=slug_among(title, group.name, self.cluster.group_names),
            illustration=drawn if template.about_order else None,
            shown_by=template.shown_by,
            shown_along=tuple(_action(label, self._keys[name]) for label, name in shown_along),
            mirrors=template.mirrors,
            shown=template.shown,
            assuming=template.assuming,
            assumptions=template.assumptions,
            provided=template.provided,
            is_liveness=template.is_liveness,
            static=template.static,
        )

    @cached_property
    def _names(self) -> tuple[str, ...]:
        return tuple(group.name for group in self.bundle)

    @cached_property
    def _keys(self) -> Mapping[str, str]:
        """The keys of the groups in the names of actions."""
        return {group.name: key for group, key in group_keys(self.bundle).items()}

    def _under(self, assumptions: Assumptions) -> GroupsScenario:
        """The same object for all claims with the same assumptions."""
        return self._made.setdefault(assumptions, GroupsScenario(self.cluster, assumptions))


@dataclass(frozen=True)
class _Dependencies:
    """Draws the dependencies of a group, and marks the resources that lost unwritten data."""

    group: Group

    def __call__(self, model: Any, trace: Trace) -> str:
        lost = situation(model, trace.final).group(self.group.name).lost
        return dependency_graph(self.group, marked=lost, inferred=True)


def _action(label: ActionLabel, key: str) -> str:
    return action_name(label, key if label.is_about_a_group else "")


def _path(group: Group, template: ClaimTemplate) -> tuple[ActionLabel, ...]:
    """The path to the cover. A failover starts after as many failures as are tolerated."""
    path = (
        paths.one_failover(group)
        if template.path == (ActionLabel.BEGIN_FAILOVER,)
        else template.path
    )
    return path if group.auto_start else paths.by_hand(path)
