"""What each kind of claim assumes, and its model."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, assert_never

from quorate.checker.claim import Claim
from quorate.checker.model import Context, Explanation
from quorate.checker.specs.claims import spec_claim
from quorate.families.kit.scenario import SpecScenario
from quorate.families.pacemaker.explanation import explain
from quorate.families.pacemaker.fencing import spec
from quorate.families.pacemaker.subsystems import Subsystem
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecRun


@dataclass(frozen=True)
class PacemakerScenario(Subsystem, SpecScenario):
    family = "pacemaker"

    def sentences(self) -> Iterator[str]:
        match self.kind:
            case "takeover":
                yield "nodes crash and start, and the network divides and joins them, in any way"
                yield "every partition schedules for itself, and stopping takes any time"
                yield "a fence device that reports success has stopped the node"
                yield "no partition takes a node for fenced that has started again since"
                yield "nobody starts a resource by hand, confirms a fencing, or changes votes"
            case "race":
                yield "at first, all nodes run in one ring; then there is one fault"
                yield "both sides of a split reach fence devices, unlike a node that is cut off"
                yield "a fence device carries out a command even if its sender has died since"
            case "crash" | "beside":
                yield "at first, all nodes run; then one crashes, and nothing else fails"
                yield "fence devices work, also for a node without power, and every action succeeds"
                yield "of the nodes that constraints leave open, scores may choose any"
            case "failure":
                yield "at first, all nodes run; then the resource fails, and every restart there"
                yield "it works on the other nodes, its stop succeeds, and nothing else fails"
                yield "of the nodes that constraints leave open, scores may choose any"
            case "failback":
                yield "the node of a resource crashes, is fenced and returns; nothing else fails"
            case "start" | "stop" | "all":
                yield "the resources all start, or all stop, in one transition"
                yield "an action takes any time, and all that wait for nothing may run at once"
            case _:
                assert_never(self.kind)

    def claim(self, method: str, topic: str, **parts: Any) -> Claim:
        """About the property `method` of the spec."""
        parts |= {"about": "" if self.kind == "race" else self.about, "topic": topic}
        shown = f"pacemaker: {self.kind}"
        return spec_claim(self, method, sources=("docs/linux/pacemaker.md",), shown=shown, **parts)

    @property
    def adders(self) -> bool:
        return spec.MajorityTakeover not in self.problem.specs

    def explanation(self, instance: SpecInstance, run: SpecRun, context: Context) -> Explanation:
        return explain(self, instance, run, context)
