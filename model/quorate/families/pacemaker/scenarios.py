"""What each kind of claim assumes, and its model."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any, assert_never

from quorate.checker.claim import Claim
from quorate.checker.fault_scope import FaultAction, Restrictable
from quorate.checker.model import Context, Explanation
from quorate.checker.specs.claims import spec_claim
from quorate.families.corosync.model import survival_actions
from quorate.families.corosync.service_claims import ServiceScenario
from quorate.families.kit.scenario import SpecScenario
from quorate.families.pacemaker.config import Config
from quorate.families.pacemaker.explanation import explain
from quorate.families.pacemaker.fencing import spec
from quorate.families.pacemaker.property_types import PROPERTIES
from quorate.families.pacemaker.subsystems import Subsystem
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecRun

_PICTURED_AS = {"outage": "crash", "rivals": "beside", "follow": "failback"}


@dataclass(frozen=True)
class PacemakerScenario(Subsystem, SpecScenario, Restrictable):
    family = "pacemaker"
    property_types = PROPERTIES

    def sentences(self) -> Iterator[str]:
        match self.kind:
            case "takeover":
                yield "nodes crash and restart, and network partitions form and heal, in any order"
                yield (
                    "each partition schedules resources independently, and a stop can take any "
                    "length of time"
                )
                yield "a fence device that reports success has stopped the node"
                yield "no partition still considers a node fenced after that node has restarted"
                yield "no operator manually starts a resource, confirms fencing or changes votes"
            case "race":
                yield "initially all nodes are online and connected; then one fault occurs"
                yield (
                    "both sides of a network partition can reach the fence devices, but an "
                    "isolated node cannot"
                )
                yield "a fence device completes a command even if the node that sent it has died"
            case "crash" | "beside" | "rivals":
                yield "initially all nodes are online; then one crashes, and nothing else fails"
                yield "fence devices work, even for a node without power, and every action succeeds"
                yield "a resource may be placed on any node that the constraints allow"
            case "outage":
                fault = "one site, link or failure domain fails"
                if self.is_partition:
                    fault = "the network splits into two partitions"
                yield f"initially all nodes are online; then {fault}"
                yield "fence devices work, even for a node without power, and every action succeeds"
                yield "any fencing delay is longer than fencing takes"
                yield "a resource may be placed on any node that the constraints allow"
            case "failure":
                yield (
                    "initially all nodes are online; then the resource fails, as does every "
                    "restart on that node"
                )
                yield (
                    "the resource works on the other nodes, its stop succeeds, and nothing else "
                    "fails"
                )
                yield "a resource may be placed on any node that the constraints allow"
            case "failback":
                yield (
                    "the node that runs the resource crashes, is fenced and rejoins; nothing "
                    "else fails"
                )
            case "follow":
                yield "all nodes stay online, and the primary moves once, to any allowed node"
            case "start" | "stop" | "all":
                yield "the resources all start, or all stop, in one transition"
                yield (
                    "an action can take any length of time, and unordered actions may run in "
                    "parallel"
                )
            case _:
                assert_never(self.kind)

    def claim(self, method: str, topic: str, **parts: Any) -> Claim:
        """About the property `method` of the spec."""
        parts |= {"about": "" if self.kind == "race" else self.about, "topic": topic}
        shown = f"pacemaker: {_PICTURED_AS.get(self.kind, self.kind)}"
        return spec_claim(self, method, sources=("docs/guides/pacemaker.md",), shown=shown, **parts)

    @property
    def adders(self) -> bool:
        return spec.MajorityTakeover not in self.problem.specs

    def fault_actions(self) -> Sequence[FaultAction]:
        if self.kind == "crash":
            hosts = {node: [host] for host, node in self.cut.nodes.items()}
            return [FaultAction("crash", "crash", ("crash.host",), members=hosts)]
        if self.kind == "outage" and not (self.domain or self.is_partition):
            sites = {site: [f"d{number}"] for number, site in enumerate(self.losses.domains)}
            return [FaultAction("lose-site", "lose", ("lose.domain",), members=sites)]
        return survival_actions([[self.about]]) if self.kind == "race" else ()

    def explanation(self, instance: SpecInstance, run: SpecRun, context: Context) -> Explanation:
        return explain(self, instance, run, context)


@dataclass(frozen=True)
class ResourceInSteps(ServiceScenario):
    family = "pacemaker"
    subject: Config
