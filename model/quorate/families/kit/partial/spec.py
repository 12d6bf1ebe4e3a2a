"""The state that partial faults add to a cluster's spec, and the hooks for a family's rules."""

import quorate as q
from quorate.families.kit.spec import ClusterSpec, Node


class Program(q.Sort):
    """A key of `FaultSupport.programs`."""


class PartialFaults(ClusterSpec):
    """The mixin for a spec that models partial faults.

    A family derives a class from its usual spec and this one, and extends the `on_` methods. Each
    `@q.fault` of that class, and `write`, is an optional event: it can happen at any time, and the
    cluster counts as settled without it.
    """

    frozen: set[Node] = set()
    """The nodes that take no step and answer nobody. They remain in `up`."""
    stalled: set[Node] = set()
    """The nodes whose disk completes no write."""
    cut_from: dict[Node, set[Node]] = q.each(set())
    """The nodes to which each node has lost its link. The relation is symmetric."""
    killed: dict[Program, set[Node]] = q.each(set())
    """The running nodes on which each program is dead."""

    def awake(self) -> set[Node]:
        return self.up - self.frozen

    def reaches(self, node: Node) -> set[Node]:
        """Return the nodes that a node reaches directly. A frozen node does not reach itself."""
        if node in self.frozen:
            return set()
        return super().reaches(node) - self.frozen - self.cut_from[node]

    def is_available(self) -> bool:
        return bool((self.serving() & self.awake()) - self.isolated)

    def halt(self, nodes: set[Node]) -> None:
        super().halt(nodes)
        self.frozen -= nodes
        for program in Program:
            self.killed[program] = self.killed[program] - nodes

    def on_freeze(self, nodes: set[Node]) -> None:
        self.frozen |= nodes

    def on_thaw(self, nodes: set[Node]) -> None:
        self.frozen -= nodes

    def on_stall(self, nodes: set[Node]) -> None:
        self.stalled |= nodes

    def on_disk_repair(self, nodes: set[Node]) -> None:
        self.stalled -= nodes

    def on_kill(self, program: Program, nodes: set[Node]) -> None:
        self.killed[program] = self.killed[program] | nodes

    def on_start(self, program: Program, nodes: set[Node]) -> None:
        self.killed[program] = self.killed[program] - nodes

    def on_network_change(self) -> None:
        """React to a cut or a what-if step, after which other nodes may be in reach."""

    def can_switch_over(self, target: Node) -> bool:
        """Return whether the cluster accepts a request to make this node its leader."""
        return False

    def on_switchover(self, target: Node) -> None:
        """Begin an accepted switchover, which the spec's actions may complete."""

    def on_drain(self, target: Node) -> None:
        """Begin the switchover with which an operator frees the primary's node for maintenance."""
        self.on_switchover(target)

    def nodes_to_drain(self) -> set[Node]:
        """Return the nodes that have to hand something over before their maintenance."""
        return self.serving()

    # A what-if step changes a set from `old` to `new`. The spec may have made part of that change.

    def change_hosts(self, old: set[Node], new: set[Node]) -> None:
        if stopping := self.up - new:
            self.halt(stopping)
        if starting := new - old - self.up:
            self.resume(starting)

    def change_frozen(self, old: set[Node], new: set[Node]) -> None:
        if freezing := (new - old) & self.up:
            self.on_freeze(freezing)
        if thawing := self.frozen - new:
            self.on_thaw(thawing)

    def change_stalled(self, old: set[Node], new: set[Node]) -> None:
        if stalling := new - old:
            self.on_stall(stalling)
        if repaired := self.stalled - new:
            self.on_disk_repair(repaired)

    def change_killed(self, program: Program, old: set[Node], new: set[Node]) -> None:
        if dying := ((new - old) & self.up) - self.killed[program]:
            self.on_kill(program, dying)
        if starting := (old - new) & self.killed[program]:
            self.on_start(program, starting)
