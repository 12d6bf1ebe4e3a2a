"""What each kind of claim assumes, its model, and how it is stored."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any, assert_never

from quorate.checker.claim import Claim
from quorate.checker.model import Context, Explanation
from quorate.checker.specs.claims import spec_claim
from quorate.checker.specs.model import SpecModel
from quorate.families.kit import stored
from quorate.families.pacemaker.explanation import explain
from quorate.families.pacemaker.fencing import spec
from quorate.families.pacemaker.problem import Problem, instance_of
from quorate.families.pacemaker.subsystems import Subsystem
from quorate.spec.instance import SpecInstance
from quorate.system import Trace


@dataclass(frozen=True)
class _SymmetryClass:
    problem: Problem
    parts: tuple[object, ...]

    def renamed(self, trace: Trace, of: object) -> Trace:
        if of != self:
            raise ValueError("the runs are of different systems")
        return trace


@dataclass(frozen=True, eq=False)
class PacemakerModel(SpecModel):
    scenario: Any = None

    def explanation(self, trace: Trace, context: Context) -> Explanation:
        return explain(self.scenario, self.instance, self.run(trace), context)


@dataclass(frozen=True)
class PacemakerScenario(Subsystem):
    family = "pacemaker"
    label = ""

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

    @property
    def instance(self) -> SpecInstance:
        return instance_of(self.problem)

    def claim(self, method: str, topic: str, **parts: Any) -> Claim:
        """About the property `method` of the spec."""
        parts |= {"about": "" if self.kind == "race" else self.about, "topic": topic}
        shown = f"pacemaker: {self.kind}"
        return spec_claim(self, method, sources=("docs/linux/pacemaker.md",), shown=shown, **parts)

    def model(self) -> PacemakerModel:
        counts_by_laws = spec.MajorityTakeover in self.problem.specs
        return PacemakerModel(self.instance, adders=not counts_by_laws, scenario=self)

    def symmetry_class(self, claim: Claim) -> _SymmetryClass:
        parts = (claim.make_property, claim.make_cover, claim.depth_bound)
        return _SymmetryClass(self.problem, parts)

    def to_json(self) -> dict[str, Any]:
        return stored.stored("pacemaker", self)

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> "PacemakerScenario":
        return stored.read("pacemaker", cls, data)
