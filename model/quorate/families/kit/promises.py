"""Turns a cluster's survival requirements into property names, check lines and remedies."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from quorate.checker.claim import Acceptance, Claim, Expectation, Topic
from quorate.checker.family import Waiver
from quorate.checker.faults import Step, Steps, any_fault, steps_in
from quorate.errors import Place
from quorate.families.kit.cluster import (
    DEFAULT_PROMISES,
    FAULTS,
    MOST_FAULTS,
    Cluster,
    Fault,
    Risk,
)
from quorate.families.kit.stored import optional
from quorate.naming import slug
from quorate.text import enumerated, escaped, written
lazy from quorate.families.kit.accepted_faults import suggested_keys

_ONE: Mapping[Fault, str] = {
    "crash": "a node crash",
    "reboot": "a reboot",
    "planned-stop": "a planned stop",
    "isolation": "the isolation of a node",
    "partition": "any two-way network partition",
    "witness": "the loss of the {witness}",
    "path": "a node's loss of contact with the {witness}",
    "site": "the loss of a site",
}
_SEVERAL: Mapping[Fault, str] = {
    "crash": "{times} node crashes",
    "isolation": "the isolation of {times} nodes",
    "partition": "any {times} network partitions",
    "witness": "{times} losses of the {witness}",
    "site": "the loss of {times} sites",
}
_ORDERLY = {"reboot": "planned-stop"}

LINK_REMEDY = (
    "Add a second link, or make sure that a site that can run the service keeps quorum without it."
)


@dataclass(frozen=True)
class Faults:
    """The faults that a scenario allows.

    `kinds` lists the allowed kinds for each successive fault, and `steps` are what-if steps. With
    neither, any fault can happen at any time. If `different` is set, consecutive faults differ in
    kind. `risk` names the failure domain for the kind "risk".
    """

    kinds: tuple[tuple[str, ...], ...] = ()
    different: bool = False
    risk: str = ""
    steps: tuple[str, ...] = ()
    has_lag: bool = optional(default=False)
    """Whether a connected replica can also fall behind, if the family has rules for that."""

    given: Steps = field(default=(), compare=False, kw_only=True)
    """The `steps` as values, if some of them cannot be read from their text."""

    @property
    def sequence(self) -> Steps:
        return self.given or steps_in(self.steps)

    @property
    def spec_kinds(self) -> list[list[str]]:
        """The `kinds` for the kit's specs, which have one orderly stop that nothing refuses."""
        return [[_ORDERLY.get(kind, kind) for kind in turn] for turn in self.kinds]

    @property
    def are_any(self) -> bool:
        return not (self.kinds or self.steps)


DRAINS = Faults((("drain",),))
"""All the evictions that the disruption budgets allow."""


@dataclass(frozen=True)
class Promise:
    """A requirement that the cluster survives the `faults`, which `what` describes in words.

    The other fields are passed on to its `Claim`.
    """

    name: str
    what: str
    faults: Faults
    topic: str
    topic_rank: int = 10
    expectation: Expectation = Expectation.HOLDS
    first_fault: Step | None = None
    recovery_name: str = ""
    """The property that each service survives too, if those about one fault do not cover that."""

    @property
    def claim_parts(self) -> dict[str, Any]:
        """The keyword arguments for `spec_claim`."""
        return {
            "name": self.name,
            "label": "" if self.faults.steps else slug(self.name),
            "topic": self.topic,
            "topic_rank": self.topic_rank,
            "expectation": self.expectation,
            "first_fault": self.first_fault,
        }


def promised(cluster: Cluster) -> Iterator[Promise]:
    """Yield the cluster's requirements, the most important first.

    A network partition is checked even if it is not required, and then only produces a warning.
    """
    promises = cluster.promises
    for fault in DEFAULT_PROMISES:
        times, is_default = promises.times(fault), not promises.is_written(fault)
        if times and (can_happen(cluster, fault) or _is_asked_for(cluster, fault)):
            yield _repeated(cluster, fault, times)
        elif fault == "partition" and is_default and can_happen(cluster, fault):
            yield replace(_repeated(cluster, fault, 1), expectation=Expectation.OPEN)
    for faults in promises.in_order:
        what = ", then ".join(_in_words(cluster, fault) for fault in faults)
        kinds = tuple((fault,) for fault in faults)
        name = "-then-".join(faults)
        yield replace(
            _promise(cluster, f"survives-{name}", what, Faults(kinds)),
            first_fault=any_fault(faults[0]),
            recovery_name=f"comes-back-after-{name}{'' if faults[1:] else '(1)'}",
        )
    if promises.any_two:
        yield _any_two(cluster)
    others = promises.in_order or promises.any_two or promises.what_if
    if others or any(map(promises.times, DEFAULT_PROMISES)):
        yield from (_about_risk(cluster, risk) for risk in cluster.risks if not risk.accepted)
    for name, steps in promises.what_if:
        what, up = f"the steps {'; '.join(steps)}", f'up after the steps "{name}"'
        topic = Topic(f"Is the cluster {up}?", "The cluster", f"is {up}")
        promise = Promise(f"survives-steps({name})", what, Faults(steps=steps), topic, 11)
        yield replace(promise, recovery_name=f"comes-back-after-steps({name})")


def _is_asked_for(cluster: Cluster, fault: Fault) -> bool:
    """Whether the settings ask about a component. If it is missing, the verdict has to say so."""
    if fault == "site" and cluster.sites and not cluster.in_any_zone:
        has_no_node = all(node.site is None for node in cluster.nodes)
        return has_no_node or cluster.promises.is_written(fault)
    return fault in {"site", "witness"} and cluster.promises.is_written(fault)


def on_request(cluster: Cluster) -> Iterator[Promise]:
    """Yield the requirements for accepted failure domains, which are checked only on request."""
    return (_about_risk(cluster, risk) for risk in cluster.risks if risk.accepted)


def dividing_links(cluster: Cluster) -> Iterator[tuple[Risk, Expectation]]:
    """Yield the links whose loss partitions the nodes, and whether services must survive that."""
    promises = cluster.promises
    is_required = promises.times("partition") or promises.requires("survives-cut")
    if is_required or not promises.is_written("partition"):
        for link in cluster.single_links:
            outage = cluster.outage_of(link)
            if outage.is_modelled and outage.cuts_off:
                yield link, Expectation.HOLDS if is_required else Expectation.OPEN


def partial_links(cluster: Cluster) -> Iterator[Promise]:
    """Yield the loss of each link whose sites both still reach a third, unlike in a partition."""
    is_required = cluster.promises.requires("survives-cut")
    for link in cluster.single_links:
        if not cluster.outage_of(link).is_modelled:
            yield replace(
                _about_risk(cluster, link),
                name=f"survives-cut({link.links[0]})",
                first_fault=Step.of("lose-link", link.links),
                expectation=Expectation.HOLDS if is_required else Expectation.OPEN,
            )


def can_happen(cluster: Cluster, fault: Fault) -> bool:
    if fault == "site":
        is_asked = cluster.in_any_zone and (cluster.sites or cluster.promises.is_written(fault))
        if is_asked or (cluster.scheduling and cluster.scheduling.has_zones):
            return bool(cluster.in_any_zone or cluster.promised_sites)
        return len({node.site for node in cluster.nodes}) > 1 and bool(cluster.promised_sites)
    if fault == "witness":
        return cluster.witness is not None
    return fault == "crash" or cluster.machine_count > 1


def why_vacuous(cluster: Cluster, faults: Faults) -> str | None:
    """Return why a fault hits nothing in this cluster, so that surviving it would mean nothing."""
    if cluster.witness is None and {("witness",), ("path",)} & {*faults.kinds}:
        return f"this cluster has no {cluster.witness_name}; add one, or remove the requirement"
    occupied = cluster.occupied_sites
    links = {link.name for link in cluster.links if occupied.issuperset(link.sites)}
    for risk in (risk for risk in cluster.risks if risk.name == faults.risk):
        has_parts = risk.nodes or risk.paths or risk.witness
        if not (has_parts or occupied & {*risk.sites} or links & {*risk.links}):
            remedy = "list the nodes, sites or links that fail with it"
            if risk.sites or risk.links:
                remedy = "assign nodes to its sites, or list its nodes"
            return f"the failure domain {written(risk.name)} contains nothing; {remedy}"
    return None


def why_unmodelled(cluster: Cluster, risk: str) -> str | None:
    """Return why the loss of the named failure domain cannot be modelled, or None."""
    if not risk or all(
        cluster.outage_of(known).is_modelled for known in cluster.failure_domains(risk)
    ):
        return None
    return "link failures are supported only if they partition the sites into two sides"


def _in_words(cluster: Cluster, fault: Fault, times: int = 1) -> str:
    words = _ONE[fault] if times == 1 else f"{_SEVERAL[fault]}, one after another"
    if cluster.scheduling:
        words = words.replace("site", "zone")
    return words.format(times=times, witness=cluster.witness_name)


def _topic(cluster: Cluster, fault: str) -> Topic:
    return Topic(cluster.survival_question.format(fault), cluster.survival_answer, fault)


def _promise(cluster: Cluster, name: str, what: str, faults: Faults) -> Promise:
    return Promise(name, what, faults, _topic(cluster, what))


def _repeated(cluster: Cluster, fault: Fault, times: int) -> Promise:
    """Build the requirement for a repeated fault, capped at the number that can happen."""
    count, sites = cluster.machine_count, len(cluster.promised_sites) + len(cluster.in_any_zone)
    isolations = count if cluster.isolates_last_node else count - 1
    limits = {"crash": count, "isolation": isolations, "witness": 1, "site": sites}
    most = limits.get(fault, count - 1)
    faults = Faults(((fault,),) * max(1, min(times, most)))
    promise = _promise(
        cluster, f"survives-{fault}({times})", _in_words(cluster, fault, times), faults
    )
    topic, rank = promise.topic, 2 + [*DEFAULT_PROMISES].index(fault)
    manual = [written(site.name) for site in cluster.sites if site.manual_failover]
    has_both = cluster.promises.times("crash") == cluster.promises.times("isolation") == 1
    if fault == "site" and manual:
        exception = f"failover to {enumerated(manual)} is manual"
        topic = _topic(cluster, f"{promise.what} ({exception})")
    elif fault == "partition":
        # Other properties decide whether both sides run, and whether clients reach that side.
        topic = _topic(cluster, f"{promise.what}, on at least one side")
    elif fault in {"crash", "isolation"} and has_both and count > 1:
        question = cluster.survival_question.format(cluster.node_fault)
        topic, rank = Topic(question, cluster.survival_answer, "a node crash or isolation"), 1
    recovery_name = f"comes-back-after-{fault}({times})" if faults.kinds[1:] else ""
    return replace(promise, topic=topic, topic_rank=rank, recovery_name=recovery_name)


def _any_two(cluster: Cluster) -> Promise:
    asked = [f for f in DEFAULT_PROMISES if f != "partition" and cluster.promises.times(f)]
    kinds = [*(fault for fault in asked if can_happen(cluster, fault)), "planned-stop"]
    if cluster.witness:
        kinds.append("path")
    faults = Faults((tuple(kinds), tuple(kinds)), different=True)
    promise = _promise(cluster, "survives-any-two-faults", "any two faults", faults)
    return replace(promise, recovery_name="comes-back-after-any-two-faults")


def _about_risk(cluster: Cluster, risk: Risk) -> Promise:
    faults = Faults((("risk",),), risk=risk.name)
    promise = _promise(cluster, risk.property_name, f"the loss of {risk.name}", faults)
    return replace(promise, first_fault=risk.fault)


def promising[C: Cluster](cluster: C, name: str) -> C | None:
    """Add the requirement that the named property checks, or return None for other names."""
    promises = cluster.promises
    counted = re.fullmatch(r"survives-([a-z]+)\(([1-9][0-9]?)\)", name)
    faults: Any = tuple(name.removeprefix("survives-").split("-then-"))
    if counted and counted[1] in DEFAULT_PROMISES and int(counted[2]) <= MOST_FAULTS:
        fault: Any = counted[1]
        promises = promises.with_times(fault, int(counted[2]))
    elif name == "survives-any-two-faults":
        promises = replace(promises, any_two=True)
    elif name.startswith("survives-") and {*faults} <= {*FAULTS} and len(faults) <= MOST_FAULTS:
        promises = replace(promises, in_order=(*promises.in_order, faults))
    else:
        return None
    return replace(cluster, promises=promises)


def acceptances(cluster: Cluster) -> list[Acceptance]:
    return [
        Acceptance(
            entry.claim,
            entry.group,
            entry.reason,
            cluster.places.get(f"accept.{n}", Place("")),
            entry.note,
            entry.fault,
            entry.lines,
        )
        for n, entry in enumerate(cluster.accepted)
    ]


def remedies(
    cluster: Cluster, claims: Sequence[Claim], when: str = "To accept this failure"
) -> Iterator[str]:
    """Yield the ways to turn off or accept the refuted properties of one check.

    `when` opens the sentence about [[accept]].
    """
    names = [*dict.fromkeys(claim.name for claim in claims)]
    defaults = [
        f"{fault} = 0"
        for fault in DEFAULT_PROMISES
        if f"survives-{fault}(1)" in {*names} - {*cluster.promises.properties}
        and not cluster.promises.is_written(fault)
    ]
    if defaults:
        what = f"set {' and '.join(defaults)} under [survives] in a settings file (--with)"
        yield Waiver(f"This check is required by default. If you do not need it, {what}.")
    entry = f"with {suggested_keys(claims)}"
    yield Waiver(escaped(f"{when}, add [[accept]] to a settings file (--with), {entry}."))


def not_checked(cluster: Cluster) -> Iterator[str]:
    if cluster.in_any_zone and not can_happen(cluster, "site"):
        yield "the loss of a zone; to check it, set site = 1 under [survives] (--with)"
    for fault, times in cluster.promises.written:
        if not times and can_happen(cluster, fault):
            yield f"{_in_words(cluster, fault)}, because [survives] sets {fault} = 0"
        elif times and not (can_happen(cluster, fault) or _is_asked_for(cluster, fault)):
            yield f"{_in_words(cluster, fault)}, because that cannot happen in this cluster"
