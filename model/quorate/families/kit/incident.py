"""One fault, from which a `SpecFamily` estimates the wait and the loss."""

from dataclasses import dataclass

from quorate.families.kit.cluster import Nodes
from quorate.families.kit.scenario import names_of
from quorate.families.kit.steps import TakenStep
from quorate.spec.interpreter import SpecState


@dataclass(frozen=True)
class Incident:
    """A `step`, with the spec's settled states `before` and `after` it.

    `served` are the nodes that served before. `serving` are those that serve afterwards, and that
    clients can reach. The nodes that had `crashed` in earlier steps are still down.
    """

    step: TakenStep
    before: SpecState
    after: SpecState
    served: Nodes
    serving: Nodes
    crashed: Nodes = frozenset()

    @property
    def successors(self) -> Nodes:
        return self.serving - self.served

    @property
    def down(self) -> Nodes:
        return names_of(self.before["up"]) - self.step.after.running

    def destroys(self, copies: Nodes) -> bool:
        """Whether all these nodes are lost, in this step or by an earlier crash."""
        return copies <= self.down | self.crashed

    @property
    def is_planned(self) -> bool:
        return self.step.kind in {"shutdown", "stop"}

    def survivors(self, program: str) -> Nodes:
        """Return the nodes beside the service on which the fault has left the program working."""
        situation, servers = self.step.after, self.successors or self.serving
        near = frozenset[str]().union(*(side for side in situation.partitions if side & servers))
        return near - situation.frozen - situation.stalled - situation.without(program)
