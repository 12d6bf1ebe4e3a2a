"""What the claims about guests and watchdogs assume, and their models.

A claim includes only the relevant guests. They are numbered instead of named, so claims that differ
only in names share one answer.
"""

from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, lru_cache
from typing import Any, Literal

from quorate.checker.deciding.portfolio import Engines
from quorate.checker.fault_scope import FaultAction, Restrictable
from quorate.checker.model import Context, Explanation
from quorate.families.corosync import claims as quorum, model as votes, proof as quorum_proof
from quorate.families.corosync.config import Cluster, Node
from quorate.families.corosync.service_claims import ServiceScenario
from quorate.families.corosync.spec import Membership, Operator
from quorate.families.kit import stored
from quorate.families.kit.cluster import MOST_FAULTS
from quorate.families.kit.scenario import ScenarioModel, SpecScenario
from quorate.families.proxmox import proof, spec
from quorate.families.proxmox.config import Config, NodeRule
from quorate.families.proxmox.explanation import explain
from quorate.families.proxmox.model import Cut, Needs, Rules
from quorate.families.proxmox.property_types import PROPERTIES
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecRun
from quorate.system import System

type Setting = Literal["faults", "anything", "forced", "placement"]

_MOST_FOR_ADDERS = 10


@dataclass(frozen=True)
class GuestProblem:
    """The classes `own` for a part of the cluster, with the `faults` that may happen."""

    cut: Cut
    own: tuple[Any, ...]
    faults: tuple[tuple[str, ...], ...]
    risk: str

    def build(self) -> SpecInstance:
        if not self.faults:
            return self.cut.instance(*self.own)
        sizes, constants = votes.survival_constants(self.cut.cluster, self.faults, self.risk)
        return self.cut.instance(*self.own, sizes=sizes, constants=constants)


@dataclass(frozen=True, eq=False)
class GuestModel(ScenarioModel):
    @cached_property
    def system(self) -> System:
        system = self.grounding.system
        if self.scenario and issubclass(self.instance.spec, proof.AfterFaults):
            return quorum_proof.with_faults(system, self.scenario.faults)
        return system

    def engines(self, default: Engines) -> Engines:
        """No lemmas are inferred from a smaller cluster, since the constants name these nodes."""
        return default


@dataclass(frozen=True)
class GuestScenario(SpecScenario, Restrictable):
    """What may happen to the `guests`: the given `faults`; anything, also with a `forced` quorum;
    or anything that changes their placement, which is asked about a `rule`."""

    subject: Config
    setting: Setting
    guests: tuple[str, ...] = ()
    faults: tuple[tuple[str, ...], ...] = ()
    risk: str = ""
    rule: str = ""

    family = "proxmox"
    property_types = PROPERTIES

    def sentences(self) -> Iterator[str]:
        cluster = self.subject.cluster
        if self.setting in {"anything", "forced"}:
            yield from quorum.QuorumScenario(
                cluster, is_forced=self.setting == "forced"
            ).sentences()
            yield "an operator may migrate guests"
        else:
            yield (
                "initially, all nodes are up and connected, and each guest is on the node that "
                "has its configuration file"
            )
        if self.setting == "placement":
            yield "nodes crash, return, and enter and leave maintenance mode, in any order"
        elif self.faults:
            yield "a fault can occur during a recovery; nothing else fails or is repaired"
        yield "a node with an armed watchdog and no quorum self-fences before its lock expires"
        if self.guests:
            yield "the HA manager may choose any node that the rules allow"
            yield (
                "a guest can start on any node that has its disks; storage outside the cluster "
                "never fails"
            )
        if self.problem.cut.osd_hosts:
            yield (
                "network partitions affect Ceph and corosync alike, and Ceph has no time to "
                "rebuild lost copies"
            )

    @cached_property
    def _named(self) -> GuestProblem:
        rules, cluster = Rules.of(self.subject), self.subject.cluster
        cut, faults = rules.cut(self.guests), self.faults
        own: tuple[type[Any], ...]
        if self.setting == "faults":
            recovery = proof.AfterCrashes if {*faults} == {("crash",)} else spec.Recovery
            own = (recovery if self.guests else proof.AfterFaults,)
            if not self.guests or _can_disagree(cluster):
                cut = replace(cut, watched=rules.armed | rules.perhaps_armed | rules.armed_by_load)
        elif self.setting == "placement":
            own, faults, cut = (proof.OneRing,), (("crash",),), self._for_placement(cut)
        elif self.setting == "forced":
            own = (spec.AnyFaults, Operator)
        elif (lemmas := quorum_proof.membership_with_lemmas(cluster)) == [Membership]:
            own = (spec.AnyFaults,)
        else:
            # With one quorate ring at most, nothing about the guest matters.
            every = frozenset(cluster.names)
            anywhere = ((self.guests[0], Needs("", (every,), every, every)),)
            own, cut = (proof.OneManager, *lemmas), Cut(cluster, anywhere, 1, starts_anywhere=True)
        if not any({"site", "risk", "partition"} & {*kinds} for kinds in faults):
            cut = replace(cut, cluster=_without_sites(cut.cluster))
        return GuestProblem(cut, own, faults, self.risk)

    def _for_placement(self, cut: Cut) -> Cut:
        """If the manager keeps the rule, it holds even if every node is quorate."""
        rule, cluster = self.subject.rule[self.rule], cut.cluster
        if isinstance(rule, NodeRule):
            cut = replace(cut, named=frozenset(dict(rule.nodes)) & frozenset(cluster.names))
        if not rule.dropped:
            nodes = tuple(Node(node.name, node.id) for node in cluster.nodes)
            return replace(cut, cluster=Cluster(cluster.name, nodes, has_provider=False))
        device = cluster.device and replace(cluster.device, on_node=None)
        return replace(cut, cluster=replace(cluster, device=device))

    @cached_property
    def problem(self) -> GuestProblem:
        """The anonymized problem, so that guests that differ only in name are decided once."""
        return replace(self._named, cut=_anonymous(self._named.cut.with_numbered_guests()))

    @property
    def effort(self) -> int:
        cut = self.problem.cut
        return len(cut.cluster.nodes) * (len(self.faults) or 11) * max(1, len(cut.guests))

    @property
    def adders(self) -> bool:
        is_large = bool(self.faults) and len(self.subject.cluster.nodes) > _MOST_FOR_ADDERS
        return not is_large and proof.OneManager not in self.problem.own

    def fault_actions(self) -> Sequence[FaultAction]:
        named = self._named.cut.with_numbered_guests().in_order()
        pairs = zip(named.cluster.names, self.problem.cut.cluster.names, strict=True)
        return votes.survival_actions(self.faults, {name: [number] for name, number in pairs})

    @property
    def restrictions(self) -> Hashable:
        return self.faults

    def model(self) -> GuestModel:
        return GuestModel(self.instance, adders=self.adders, scenario=self)

    def explanation(self, instance: SpecInstance, run: SpecRun, context: Context) -> Explanation:
        named = replace(self._named, cut=self._named.cut.in_order()).build()
        return explain(self.subject, replace(named, spec=instance.spec), run, context)

    def to_json(self) -> dict[str, Any]:
        """The scenario as JSON, keeping only the relevant guests of a large cluster."""
        if self.guests:
            smaller = replace(self, subject=self.subject.only(self.guests))
            if smaller._named == self._named:
                return stored.stored(self.family, smaller)
        return super().to_json()

    def validate(self) -> None:
        if len(self.faults) > MOST_FAULTS or not (self.guests or self.faults):
            raise ValueError("there are too many faults, or no guests")
        super().validate()


@dataclass(frozen=True)
class GuestInSteps(ServiceScenario):
    family = "proxmox"
    subject: Config

    @property
    def conditions(self) -> tuple[str, ...]:
        """A reboot is followed as a shutdown, which differs from it under one policy (M1)."""
        has_reboot = any("reboot" in kinds for kinds in self.faults.kinds)
        if has_reboot and self.subject.shutdown_policy == "conditional":
            return (*super().conditions, "you drain a node before you reboot it")
        return super().conditions


@lru_cache(maxsize=256)
def _anonymous(cut: Cut) -> Cut:
    return cut.in_order().anonymous()


def _can_disagree(cluster: Cluster) -> bool:
    """Whether some members of a ring may reset themselves while others are quorate."""
    device = cluster.device
    has_paths = device and (device.reached_by is not None or cluster.risks or cluster.links)
    is_lms = device and device.algorithm != "ffsplit"
    return bool(has_paths or is_lms or cluster.stands_last or cluster.tie_breaker)


@lru_cache(maxsize=8)
def _without_sites(cluster: Cluster) -> Cluster:
    nodes = tuple(replace(node, site=None) for node in cluster.nodes)
    device = cluster.device and replace(cluster.device, site=None)
    return replace(cluster, nodes=nodes, device=device, sites=(), links=(), risks=())
