"""The claims about partial faults, and the settings that would satisfy them."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from quorate.checker.claim import Claim, Expectation, SideCondition, Topic
from quorate.checker.family import ByHand, Commands, Edit
from quorate.checker.fault_scope import FaultAction, Restrictable
from quorate.checker.faults import FAULT_STEPS, step_kind
from quorate.checker.model import Context, Explanation
from quorate.checker.property_types import fault_kind, promise_of
from quorate.checker.specs.claims import spec_claim
from quorate.families.corosync import proof
from quorate.families.corosync.advice import another_link
from quorate.families.corosync.claims import MOST_FOR_ADDERS, QuorumModel
from quorate.families.corosync.config import COROSYNC, QDEVICE, Cluster
from quorate.families.corosync.model import QuorumProblem, has_plain_votes
from quorate.families.corosync.partial import spec
from quorate.families.corosync.partial.config import Failover, PartialFault
from quorate.families.corosync.property_types import PROPERTIES
from quorate.families.corosync.what_if.steps import why_rings_are_open
from quorate.families.kit.cluster import MOST_FAULTS
from quorate.families.kit.scenario import SpecScenario
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecRun
lazy from quorate.families.corosync.explanation import listed
lazy from quorate.families.corosync.partial.explanation import explain

SURVIVES_CUT, AFTER_FREEZE = "survives-cut", "no-dual-activity-after-freeze"
_SOURCES = ("docs/faults.md",)
_NOT_PROVED = (
    "quorate has no proof model for services after this fault; try it with quorate what-if"
)
_HANGS = (
    "a service can hang on a stalled disk while its node stays quorate, and the files do not show "
    'whether anything notices; try quorate what-if with "stall-disk NODE"'
)
_FAULTS = {
    "freeze": ("a node freezes", "{} nodes freeze"),
    "cut": (
        "one corosync link fails between two nodes",
        "{} corosync links fail between two nodes",
    ),
    "kill": ("a cluster process dies", "{} cluster processes die"),
    "stalled-disk": ("a node's disk stalls", "the disks of {} nodes stall"),
}


@dataclass(frozen=True)
class PartialScenario(PartialFault, SpecScenario, Restrictable):
    family = "corosync"
    property_types = PROPERTIES

    def sentences(self) -> Iterator[str]:
        yield "initially, all nodes are up and connected, and have the same corosync.conf"
        yield "the cluster settles after each fault, and nothing else fails"
        if self.fault == "cut":
            yield "corosync's links fail independently, unless the files show a shared bond"
            yield 'the other links keep working; the what-if step "disconnect A B" fails them all'
        if self.failover:
            yield "a freeze stops the whole machine, including a software watchdog"
            yield "hardware watchdogs and fence devices stop a frozen node in time"

    @property
    def effort(self) -> int:
        return len(self.subject.nodes) * self.times

    @property
    def adders(self) -> bool:
        return len(self.subject.nodes) <= MOST_FOR_ADDERS

    @cached_property
    def problem(self) -> QuorumProblem:
        cluster, constants = self.subject, dict[str, Any](faults=self.times)
        own: type = spec.DeadDevice if self.fault == "kill" and cluster.device else spec.Silence
        if failover := self.failover:
            own = spec.Thaw
            constants |= {
                "successors": {node: {*others} for node, others in failover.successors},
                "stoppable": {*failover.stoppable},
                "needs_quorum": failover.needs_quorum,
            }
        elif self.fault == "cut":
            own, bonds = spec.CutRing if cluster.nodes[2:] else spec.CutPair, dict(self.bonds)
            constants["links"] = {n: 1 if n in bonds else self.links for n in cluster.names}
        return QuorumProblem((own,), {}, constants, cluster, counts=False)

    def fault_actions(self) -> Sequence[FaultAction]:
        if self.times > 1:
            return ()
        if self.fault == "cut":
            return [FaultAction("disconnect", "cut_link", ("cut_link.one", "cut_link.other"))]
        silence = FaultAction(step_kind(self.fault), "fall_silent", ("fall_silent.node",))
        if self.fault != "kill":
            return [silence]
        device = FaultAction("kill", "kill_qdevice", ("kill_qdevice.node",), given=(QDEVICE,))
        return [replace(silence, given=(COROSYNC,)), device]

    def model(self) -> QuorumModel:
        return QuorumModel(self.instance, adders=self.adders, scenario=self)

    def explanation(self, instance: SpecInstance, run: SpecRun, context: Context) -> Explanation:
        return explain(self, instance, run, context)

    def validate(self) -> None:
        if self.fault not in _FAULTS or not 1 <= self.times <= MOST_FAULTS:
            raise ValueError("there is no such fault")
        super().validate()

    def claim(self) -> Claim:
        return _runs_once(self, self.failover) if self.failover else _survives(self)


def _claim(scenario: PartialScenario, method: str, name: str, **parts: Any) -> Claim:
    is_required = scenario.subject.promises.requires(name)
    return spec_claim(
        scenario,
        method,
        cover="all_faults",
        name=name,
        expectation=Expectation.HOLDS if is_required else Expectation.OPEN,
        is_required_if_named=True,
        sources=_SOURCES,
        depth_bound=max(12, 3 * scenario.times),
        shown="corosync: partial fault",
        topic_rank=20,
        **parts,
    )


def _survives(scenario: PartialScenario) -> Claim:
    what, mutants = _FAULTS[scenario.fault][scenario.times > 1].format(scenario.times), []
    has_spare_link = scenario.links > scenario.times and not is_severed_pair(scenario.subject)
    if scenario.fault != "cut":
        mutants.append(
            scenario.mutant("NEEDS_ALL", "quorum needs every vote", proof.NeedsEveryVote)
        )
    elif scenario.subject.nodes[2:]:
        sentence = "corosync does not switch to another link"
        mutants.append(scenario.mutant("NO_LINK_FAILOVER", sentence, spec.NoLinkFailover))
    return _claim(
        scenario,
        "survives",
        f"survives-{scenario.fault}",
        sentence=f"some node stays quorate in a stable membership if {what}",
        why="no service can run without quorum",
        violation="no node has kept a stable quorum",
        is_milder_than_step=scenario.fault == "cut" and has_spare_link,
        remedy=_link_remedy(scenario.subject) if scenario.fault == "cut" else "",
        mutants=tuple(mutants),
        topic=Topic(
            f"Does the cluster keep quorum if {what}?", "The cluster keeps quorum", f"if {what}"
        ),
    )


def _link_remedy(cluster: Cluster) -> str:
    which = "a second" if cluster.link_count == 1 else "another"
    return f"Add {which} corosync link on a separate network."


def _runs_once(scenario: PartialScenario, failover: Failover) -> Claim:
    mutants = []
    if has_plain_votes(scenario.subject) and _replaceable(scenario.subject, failover):
        mutants.append(scenario.mutant("NO_RESET", "nothing stops a frozen node", spec.NoReset))
    return _claim(
        scenario,
        "runs_once",
        AFTER_FREEZE,
        sentence=f"{failover.service} never runs on two nodes if its node freezes and then thaws",
        why="both copies would write to the same data",
        violation=f"{failover.service} runs on two nodes",
        provided=SideCondition(failover.provided) if failover.provided else None,
        doubt=failover.doubt,
        mutants=tuple(mutants),
        topic=Topic(
            f"Does {failover.service} run on at most one node after a frozen node thaws?",
            "After a frozen node thaws,",
            f"{failover.service} runs on at most one node",
        ),
    )


def _replaceable(cluster: Cluster, failover: Failover) -> set[str]:
    """Return the nodes that have a successor, and without which the others may have quorum."""
    spare = cluster.node_votes + cluster.device_votes - cluster.quorum
    is_free = cluster.tie_breaker or not (failover.needs_quorum and cluster.has_provider)
    successors = dict(failover.successors)
    return {n.name for n in cluster.nodes if successors[n.name] and (is_free or n.votes <= spare)}


def partial_claim(cluster: Cluster, name: str, failover: Failover | None) -> Claim:
    """Return the claim for one of `Cluster.partial_properties`."""
    if name == AFTER_FREEZE and failover:
        return PartialScenario(cluster, "freeze", failover=failover).claim()
    fault = next(own for own in _FAULTS if FAULT_STEPS[own] == fault_kind(name, PROPERTIES))
    if promise_of(name, PROPERTIES):
        times = dict(cluster.promises.partial).get(fault) or 1
        if fault == "cut":
            return PartialScenario(cluster, fault, times, cluster.link_count, cluster.bonds).claim()
        return PartialScenario(cluster, fault, min(times, len(cluster.nodes))).claim()
    # `why_undecidable` keeps this claim from the engines, so its model is never used.
    return _claim(
        PartialScenario(cluster, fault),
        "survives",
        name,
        sentence=f"no service runs on two nodes if {_FAULTS[fault][0]}",
        topic=Topic(
            f"Does every service run on at most one node if {_FAULTS[fault][0]}?",
            "Every service",
            f"runs on at most one node if {_FAULTS[fault][0]}",
        ),
        doubt=_NOT_PROVED,
    )


def why_undecidable(cluster: Cluster, name: str, *, has_services: bool) -> str | None:
    """Return why the specs cannot decide the named property for this cluster, or None."""
    is_safety, is_cut = not promise_of(name, PROPERTIES), name == SURVIVES_CUT
    divides = is_cut and is_severed_pair(cluster)
    reasons: dict[str | None, object] = {
        "corosync runs no services; add your Pacemaker or Proxmox VE configuration": (
            is_safety and not has_services
        ),
        _NOT_PROVED: is_safety and name != AFTER_FREEZE,
        _HANGS: name == "survives-stalled-disk" and has_services,
        "a single node has no link to cut": is_cut and len(cluster.nodes) == 1,
        "the files do not show corosync's links; add corosync.conf": is_cut
        and not cluster.link_count,
        "quorate does not model this fault on the node that hosts the QDevice": (
            (divides or name in {"survives-kill", "survives-stalled-disk"})
            and cluster.device
            and cluster.device.on_node
        ),
        why_rings_are_open(cluster): divides,
        **{setting.reason: True for setting in cluster.unmodelled},
    }
    return next((reason for reason, applies in reasons.items() if reason and applies), None)


def is_severed_pair(cluster: Cluster) -> bool:
    """Return whether the cuts that are checked can separate the two nodes of a two-node cluster."""
    times = dict(cluster.promises.partial).get("cut") or 1
    return len(cluster.nodes) == 2 and (bool(cluster.bonds) or cluster.link_count <= times)


def remedies(
    cluster: Cluster, failover: Failover | None, watchdog_setup: str
) -> Iterator[tuple[str, Edit[Cluster], str]]:
    """Yield each property that a setting would satisfy, with that setting and the reason for it."""
    is_accepted = any(entry.note == "one-link" for entry in cluster.accepted)
    matters = cluster.promises.requires(SURVIVES_CUT) or (cluster.nodes[2:] and not is_accepted)
    if matters and (cluster.link_count == 1 or cluster.bonds):
        why = "one broken link between two nodes can destabilise the whole cluster"
        yield SURVIVES_CUT, another_link(cluster), why
    # A setting that is not modelled may already prevent the takeover.
    if failover is None or failover.doubt:
        return
    if _replaceable(cluster, failover).intersection(failover.with_software_watchdog):
        nodes = failover.with_software_watchdog
        record = 'watchdog = "hardware" for these nodes under [[nodes]] in the settings file'
        edit = Edit(
            replace(
                cluster, hardware_watchdogs=tuple(sorted({*cluster.hardware_watchdogs, *nodes}))
            ),
            f"use a hardware watchdog on {listed(cluster, nodes)}",
            Commands(
                make=(ByHand(watchdog_setup), ByHand(f"Set {record}")),
                undo=(ByHand(f"Restore the previous watchdog, and remove {record}"),),
            ),
        )
        yield AFTER_FREEZE, edit, f"{failover.service} can run twice after a frozen node thaws"
