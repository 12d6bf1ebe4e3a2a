"""The checks in a Windows cluster report, and the properties that decide each check."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from quorate.checker.claim import Claim, Expectation, Topic
from quorate.checker.family import OnRequest, Waiver
from quorate.errors import Place
from quorate.families.kit.accepted_faults import (
    suggested_keys,
)
from quorate.families.windows.config import COUNTED, Cluster, Fault
from quorate.families.windows.config.missing_dependencies import (
    missing_data_dependencies,
    missing_dependencies,
)
from quorate.families.windows.config.recovery_sites import disasters
from quorate.families.windows.config.requirements import AFTER_FREEZE
from quorate.families.windows.membership.claims.limits import limit_of
from quorate.families.windows.membership.claims.names import CAN_RUN_AFTER, SURVIVES
from quorate.families.windows.membership.claims.partial_faults import LINK_QUORUM
from quorate.families.windows.membership.claims.properties import survives_together
from quorate.families.windows.membership.claims.roles import faults_of, is_in_manual_site
from quorate.families.windows.membership.claims.steps import promised_steps
from quorate.families.windows.names import BY_HAND, in_any_reading
from quorate.families.windows.readers import Imported
from quorate.families.windows.required_steps import roles_in
from quorate.families.windows.sequences import required_sequences
from quorate.families.windows.unpromised import GROUP_PROMISES
from quorate.report.text.results import some
from quorate.text import agreeing, escaped
lazy from quorate.families.windows.advice.commands import adding

_SPLIT = Topic(
    "Is split brain ruled out, unless quorum is forced?",
    "There is no split brain",
    "unless quorum is forced",
)
_CRASH = Topic.survival("a node crash")
_CUT_OFF = Topic(
    "Does the cluster survive if a node is isolated?",
    "The cluster survives",
    "an isolated node",
)
SITE = Topic.survival("the loss of a site")
_LINK = Topic(
    "Can roles still run if the link between two sites fails?",
    "Roles",
    "can still run if the link between two sites fails",
)
_NODE = Topic(
    "Does the cluster survive if a node crashes or is isolated?",
    "The cluster survives",
    "a node crash or isolation",
)
_LAST = Topic(
    "Does the last node keep running if the others crash one by one?",
    "The last node",
    "keeps running if the others crash one by one",
)
PATCHING = Topic("Can each node be taken out for patching?", "Each node", "can be patched")
DATA_LOSS = frozenset({"no-lost-write", "planned-keeps-memory"})
"""The claims that a planned move loses no data."""
_ORDER = Topic(
    "Do resources start and stop in the right order?", "Roles", "start and stop in order"
)
_RESTARTS = Topic(
    "Does the cluster restart automatically after an outage?",
    "The cluster",
    "restarts after an outage",
)
_BACK = Topic("Do roles recover automatically?", "Roles", "recover automatically")
_ALL_BACK = Topic(
    "Do the cluster and its roles recover automatically?", "Roles", "recover automatically"
)
_APART = Topic(
    "Do roles with anti-affinity stay apart through a node crash?",
    "Roles",
    "keep their anti-affinity through a crash",
)
_PLACED = Topic(
    "Are roles placed according to their anti-affinity rules?",
    "Roles",
    "are placed by their anti-affinity rules",
)

_CLAIMS = {
    _SPLIT: "no-split-brain no-split-brain-if-forced no-minority-rule no-partition-in-time "
    "no-partition-in-time-if-taken-unread commits-build-on-latest changes-are-given "
    "joiner-is-current witness-remembers members-connected only-with-disk faults-take-effect "
    "force-ends force-outranks overruled-side-gives-way forced-side-wins "
    "forced-side-wins-if-nobody-is-prevented",
    _CRASH: "survives-crash(1) survives-witness-host",
    _CUT_OFF: "survives-isolation(1)",
    _LAST: "last-man-stands",
    Topic.survival("the loss of the witness"): "survives-witness(1)",
    SITE: "survives-site(1)",
    Topic(
        "Does exactly one site keep quorum if the link between the sites fails?",
        "Exactly one site",
        "keeps quorum if the link between the sites fails",
    ): "tie-is-broken",
    LINK_QUORUM: "",
    Topic(
        "Can roles run elsewhere if a site is lost?", "Roles", "can leave a lost site"
    ): "can-run-without-site data-in-reach can-commit-without-site",
    Topic.survival("any two faults"): "survives-any-two-faults",
    Topic.survival(
        "a combination of two faults that it survives separately"
    ): "survives-two-harmless-faults",
    Topic.survival(
        "a combination of two faults that it survives separately, excluding site failures"
    ): ("survives-two-harmless-faults-but-of-sites"),
    PATCHING: "planned-stop-keeps-quorum planned-stop-keeps-quorum-if-votes-alone-are-asked "
    "last-man-stands-by-plan can-be-drained drain-empties moves-arrive paused-takes-nothing "
    "survives-reboot pause-lasts planned-keeps-memory saved-is-restored can-commit-while-patching",
    _ORDER: "acyclic online-needs-dependencies offline-in-reverse starts-in-turn no-lost-write "
    "vm-has-disk required-dependencies usual-dependencies",
    Topic(
        "Do roles fail over to the right node?", "Roles", "fail over to the right node"
    ): "right-owner next-owner can-fail-over preferred-owners-usable replicas-apart",
    Topic(
        "Do roles fail back as configured?", "Roles", "fail back as configured"
    ): "failback-happens failback-by-policy failback-needs-cause returns-remembered can-fail-back",
    _RESTARTS: "recovers all-join witness-is-taken",
    _BACK: "",
    Topic(
        "Is each role's data in use on one node at a time?",
        "Roles",
        "use their data on one node at a time",
    ): "no-dual-activity vm-runs-once "
    "isolated-machine-runs-once one-answers answers-from-owner one-owner stale-remembered",
    Topic(
        "Is each role's data in use on one node at a time after a freeze?",
        "After a freeze,",
        "each role's data is in use on one node at a time",
    ): AFTER_FREEZE,
    _APART: "never-together",
    _PLACED: "anti-affinity",
}
"""The property names for each check, in report order. Any other role property belongs to `_BACK`.
Other requirements define their own checks, which are listed after these."""

_RANKS: dict[str, int] = {topic: rank for rank, topic in enumerate(_CLAIMS)}

_TOPICS = {name: topic for topic, names in _CLAIMS.items() for name in names.split()}

_FORCED = "force-ends force-outranks overruled-side-gives-way forced-side-wins"
UNNOTICED = frozenset({"one-answers", "answers-from-owner", "one-owner"})
"""The claims that are refuted until a node that was cut off notices it."""

_RULES = (
    "changes-are-given joiner-is-current witness-remembers members-connected faults-take-effect "
    "threshold-respected failover-needs-cause next-owner moves-arrive drain-empties "
    "restarts-limited paused-takes-nothing failures-counted commands-remembered pause-lasts "
    "stale-remembered returns-remembered failback-needs-cause failback-by-policy"
)
"""These claims restate a rule of the model, which no setting can break."""

_GENERIC = UNNOTICED.union(_FORCED.split(), _RULES.split())


def with_topics(cluster: Cluster, claims: Iterable[Claim]) -> tuple[Claim, ...]:
    """Assign each claim to a check, worded to cover only what its claims verify."""
    every = [(claim, _topic(claim)) for claim in claims]
    asked = {topic for _, topic in every}
    # A warning about a node that is cut off must not hide that crashes are survived.
    promised = {topic for claim, topic in every if claim.expectation is Expectation.HOLDS}
    joined: dict[str, Topic] = (
        {_CRASH: _NODE, _CUT_OFF: _NODE} if {_CRASH, _CUT_OFF} <= promised else {}
    )
    if _CRASH in asked:
        joined[_LAST] = joined.get(_CRASH, _CRASH)
    if cluster.sites_not_promised:
        excepted = f" (not checked for {some(cluster.sites_not_promised)}: failover is manual)"
        for name in ("survives-site(1)", "can-run-without-site", "survives-any-two-faults"):
            joined[_TOPICS[name]] = _TOPICS[name].qualified(excepted)
    if any(claim.about and topic == LINK_QUORUM for claim, topic in every):
        joined[LINK_QUORUM] = _LINK.qualified(_without(cluster, every, f"{CAN_RUN_AFTER}cut"))
    for claim in [claim for claim, _ in every if claim.name == BY_HAND][:1]:
        assert isinstance(claim.topic, Topic)
        joined[claim.topic] = claim.topic.qualified(_without(cluster, every, BY_HAND))
    if _APART in asked:
        joined[_PLACED] = _APART
    if _BACK in asked:
        back = _without(cluster, every, "comes-back-after-crash", "comes-back-after-failure")
        joined[_BACK] = _ALL_BACK.qualified(back)
        joined[_RESTARTS] = joined[_BACK]
        drained = _without(cluster, every, "can-be-drained")
        joined[PATCHING] = PATCHING.qualified(drained)
    return tuple(
        replace(
            claim,
            topic=joined.get(topic, topic),
            topic_rank=_rank(claim, topic),
            data_loss_claims=DATA_LOSS if topic == PATCHING else frozenset(),
            is_generic=_is_generic(claim),
            limit=limit_of(claim, cluster),
        )
        for claim, topic in every
    )


def _rank(claim: Claim, topic: str) -> int:
    """Rank a claim's question. Warnings that even a healthy two-node cluster gets come last."""
    if claim.name == BY_HAND:
        return _RANKS[_TOPICS["data-in-reach"]]
    is_routine = topic == _CUT_OFF or claim.make_property is survives_together
    if is_routine and claim.expectation is Expectation.OPEN:
        return len(_RANKS) + _RANKS[topic]
    return _RANKS.get(topic, len(_RANKS))


def _topic(claim: Claim) -> str:
    name = in_any_reading(claim.name)
    if name in _TOPICS:
        return _TOPICS[name]
    if claim.topic:
        return claim.topic
    return _BACK if claim.about else f"Is it true that {claim.sentence}?"


def _is_generic(claim: Claim) -> bool:
    return claim.expectation is Expectation.REFUTED or in_any_reading(claim.name) in _GENERIC


def _without(cluster: Cluster, claims: Sequence[tuple[Claim, str]], *names: str) -> str:
    """Return a suffix that lists the roles for which one of the named claims is not checked."""
    asked = {(in_any_reading(c.name).partition("(")[0], c.about) for c, _ in claims}
    left = [role for role in cluster.group_names if any((n, role) not in asked for n in names)]
    return f" (not checked for {some(left)})" if left else ""


def remedies(config: Imported, claims: Sequence[Claim]) -> Iterator[str]:
    """Explain how to fix, disable or accept a failed check, given its refuted claims."""
    first = claims[0]
    if _topic(first) == _ORDER:
        yield from _dependency_fix(config.cluster, first.about)
    where = "a settings file (--with)"
    if config.origin.is_cluster_file:
        where = escaped(str(Place(config.origin.source).relative()))
    switches = [_switch(config, claim) for claim in claims if claim.about == first.about]
    if settings := " and ".join(dict.fromkeys(filter(None, switches))):
        settings = settings.replace(" under [survives] and ", " and ")
        what = "This" if switches[0] else "Part of this"
        yield Waiver(
            f"{what} is required by default. If you do not need it, set {settings} in {where}."
        )
    entry = suggested_keys(claims)
    yield Waiver(escaped(f"To accept this failure, add [[accept]] to {where}, with {entry}."))


def _dependency_fix(cluster: Cluster, role: str) -> Iterator[str]:
    """The commands that add the dependencies that the role certainly lacks."""
    [group] = cluster.groups_named([role])
    if missing := (*missing_dependencies(group, required=True), *missing_data_dependencies(group)):
        yield "To fix the dependencies, run:"
        yield from (f"  {line}" for line in adding(cluster, group, missing))


def _switch(config: Imported, claim: Claim) -> str:
    """Return the setting that disables a default requirement, or "" if there is none."""
    if {claim.name, claim.title} & {*config.requirements.properties}:
        return ""
    for fault in COUNTED:
        if claim.name == f"{SURVIVES}{fault.value}(1)" and not config.requirements.is_written(
            fault
        ):
            return f"{fault.value} = 0 under [survives]"
    promise = GROUP_PROMISES.get(in_any_reading(claim.name), "")
    if promise in {"", "apart"}:
        return ""
    for group in config.cluster.groups_named([claim.about]):
        if not group.promises.is_written(promise):
            return f"survives.{promise} = {'0' if promise == 'crash' else 'false'} for this role"
    return ""


def not_checked(config: Imported) -> Iterator[str]:
    """The default questions that apply to the cluster, but that the file switches off."""
    cluster, requirements = config.cluster, config.requirements
    faults = (
        (Fault.CRASH, "a node crash", True),
        (Fault.ISOLATION, "node isolation", True),
        (Fault.WITNESS, "the loss of the witness", cluster.witness is not None),
        (Fault.SITE, "the loss of a site", len({node.site for node in cluster.nodes}) > 1),
    )
    for fault, what, applies in faults:
        if applies and not requirements.times(fault):
            yield f"{what}, because [survives] sets {fault.value} = 0"
    if disasters(cluster) and requirements.times(Fault.SITE) and not cluster.groups:
        yield f"recovery in {some(sorted(cluster.manual_sites))}, because no role is listed"
    if requirements.any_two is False:
        yield "two faults, because [survives] sets any_two = false"
    if len(cluster.nodes) > len(cluster.may_belong) == 1:
        yield "stopping a node for patching, because only one node has a path to the quorum disk"
    leased = [group.name for group in cluster.groups if cluster.leases(group)]
    if leased and not cluster.fencing and AFTER_FREEZE not in requirements.properties:
        yield OnRequest.of(f"a frozen primary replica of {some(leased)}", AFTER_FREEZE)
    if unsaved := [
        group.name
        for group in cluster.groups
        if any(r.kind.opens_files and not r.offline_action.keeps_memory for r in group.resources)
    ]:
        yield f"keeping the memory of {some(unsaved)} in a move, because of offline_action"
    if standbys := [
        group.name
        for group in cluster.groups
        if is_in_manual_site(cluster, group) and not group.promises.is_written("site")
    ]:
        yield f"site and link failures for {some(standbys)}, which can run only in a manual site"
    sequences = {
        faults_of(sequence.of_quorum): sequence.roles
        for sequence in required_sequences(cluster, requirements)
    }
    for scenario in promised_steps(cluster, requirements):
        sequences[f'the steps "{scenario.name}"'] = (*roles_in(scenario),)
    for words, required in sequences.items():
        if exempt := sorted({*cluster.group_names} - {role.name for role in required}):
            whose = agreeing(exempt, "its own requirement is", "their own requirements are")
            yield f"{words} for {some(exempt)}, because {whose} weaker"
    promises = (
        ("crash = 0", "failover after a crash"),
        ("failure = false", "recovery from a resource failure"),
        ("node_fault = false", "failover from a faulty node"),
        ("drain = false", "draining"),
        ("apart = false", "anti-affinity"),
        ("site = false", "failover to another site"),
    )
    for setting, what in promises:
        key = setting.partition(" ")[0]
        if roles := [group.name for group in cluster.groups if getattr(group.promises, key) == 0]:
            yield f"{what} for {some(roles)}, because of survives.{setting}"
