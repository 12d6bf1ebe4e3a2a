"""The base of a family's spec: which nodes are up and reach each other, and the faults.

A family derives its spec from `ClusterSpec`. Each scenario combines that with one of the other
classes. Except with `AnyFaults`, the model lets a fault happen only once the cluster has settled,
which is when no `@q.action` is possible.
"""

from typing import Annotated, Literal

import quorate as q


class Node(q.Sort):
    pass


Partition = Annotated[int, q.Range(0, "most_splits")]


class ClusterSpec(q.Spec):
    most_splits: q.Const[int] = 2
    allows_repairs: q.Const[bool] = True
    """Whether nodes can restart and partitions can heal. If not, a spec can omit those rules."""

    up: set[Node] = set(Node)
    partition: dict[Node, Partition] = q.each(0)
    """The network partition of each node. Nodes with the same number are connected."""
    isolated: set[Node] = set()
    """The nodes that neither other nodes nor clients can reach."""

    def reaches(self, node: Node) -> set[Node]:
        """Return the running nodes that a node can reach, including itself; none if it is down."""
        return {n for n in self.up if node in self.up and self.partition[n] == self.partition[node]}

    def serving(self) -> set[Node]:
        """Return the nodes that provide the cluster's service. Every family overrides this."""
        return set()

    def halt(self, nodes: set[Node]) -> None:
        """Stop the nodes. Extend this method to clear their volatile state."""
        self.up = self.up - nodes

    def resume(self, nodes: set[Node]) -> None:
        """Restart the nodes. Extend this method to set their startup state."""
        self.up = self.up | nodes

    def is_available(self) -> bool:
        return bool((self.serving() & self.up) - self.isolated)


class _Splits(ClusterSpec):
    def can_divide(self, side: set[Node]) -> bool:
        """Return whether the nodes are a non-empty proper subset of one partition."""
        return bool(side) and any(
            all(self.partition[n] == self.partition[other] for n in side)
            for other in set(Node) - side
        )

    def divide(self, side: set[Node]) -> None:
        unused = max(self.partition[n] for n in Node) + 1
        for n in side:
            self.partition[n] = unused

    def cut_off(self, node: Node) -> None:
        self.isolated.add(node)
        if self.can_divide({node}):
            self.divide({node})


class AnyFaults(_Splits):
    """Allows any fault or repair at any time.

    Healing and partitioning again can turn any set of partitions into any other.
    """

    @q.fault
    def crash(self, node: Node) -> None:
        """{node} crashes."""
        q.require(node in self.up)
        self.halt({node})

    @q.fault
    def restart(self, node: Node) -> None:
        """{node} restarts."""
        q.require(node not in self.up)
        self.resume({node})

    @q.fault
    def split(self, side: set[Node]) -> None:
        """A network partition separates {side} from the other nodes."""
        q.require(self.can_divide(side))
        self.divide(side)

    @q.fault
    def isolate(self, node: Node) -> None:
        """{node} is isolated from the network."""
        q.require(node in self.up - self.isolated)
        self.cut_off(node)

    @q.fault
    def heal(self) -> None:
        """The network heals."""
        q.require(self.isolated or any(self.partition[n] > 0 for n in Node))
        self.isolated.clear()
        for n in Node:
            self.partition[n] = 0

    @q.sometimes
    def has_fault(self) -> bool:
        """A node is down, or the network is partitioned."""
        return any(n not in self.up or self.partition[n] > 0 for n in Node)


Turn = Annotated[int, q.Range(0, "turns")]


class InTurns(ClusterSpec):
    turns: q.Const[int] = 1

    turn: Turn = 0

    @q.sometimes
    def all_faults(self) -> bool:
        """All the faults have happened."""
        return self.turn == self.turns


Kind = Literal["crash", "planned-stop", "isolation", "partition", "site", "risk"]


class Outage(q.Sort):
    """A site or a failure domain."""


class CountedFaults(InTurns, _Splits):
    """Allows a fixed number of faults of given kinds, and no repairs."""

    allowed_faults: q.Const[set[tuple[Turn, Kind]]]
    faults_differ: q.Const[bool] = False
    takes_down: q.Const[dict[Outage, set[Node]]]
    cuts_off: q.Const[dict[Outage, set[Node]]]

    last_fault: Kind | None = None

    def count_fault(self, kind: Kind) -> None:
        q.require((self.turn, kind) in self.allowed_faults)
        q.require(not self.faults_differ or kind != self.last_fault)
        self.turn += 1
        self.last_fault = kind

    @q.fault
    def crash(self, node: Node) -> None:
        """{node} crashes."""
        q.require(node in self.up)
        self.count_fault("crash")
        self.halt({node})

    @q.fault
    def shut_down(self, node: Node) -> None:
        """{node} is shut down."""
        q.require(node in self.up)
        self.count_fault("planned-stop")
        self.halt({node})

    @q.fault
    def isolate(self, node: Node) -> None:
        """{node} is isolated from the network."""
        q.require(node in self.up - self.isolated)
        self.count_fault("isolation")
        self.cut_off(node)

    @q.fault
    def split(self, side: set[Node]) -> None:
        """A network partition separates {side} from the other nodes."""
        q.require(side <= self.up and self.can_divide(side))
        self.count_fault("partition")
        self.divide(side)

    @q.fault
    def lose_site(self, site: Outage) -> None:
        """Site {site} fails."""
        self.count_fault("site")
        self.halt(self.takes_down[site] & self.up)

    @q.fault
    def lose_risk(self, risk: Outage) -> None:
        """{risk} fails."""
        self.count_fault("risk")
        self.halt(self.takes_down[risk] & self.up)
        if self.can_divide(self.cuts_off[risk]):
            self.divide(self.cuts_off[risk])

    @q.always
    def survives(self) -> bool:
        return self.is_available()


class GivenSteps(InTurns):
    """Applies what-if steps, each given as the node and network state that it produces."""

    up_after: q.Const[dict[Turn, set[Node]]]
    isolated_after: q.Const[dict[Turn, set[Node]]]
    partition_after: q.Const[dict[tuple[Turn, Node], Partition]]

    @q.fault
    def take_step(self) -> None:
        q.require(self.turn < self.turns)
        self.turn += 1
        if stopping := self.up - self.up_after[self.turn]:
            self.halt(stopping)
        if starting := self.up_after[self.turn] - self.up:
            self.resume(starting)
        self.isolated = set(self.isolated_after[self.turn])
        for n in Node:
            self.partition[n] = self.partition_after[self.turn, n]

    @q.always
    def survives(self) -> bool:
        return self.turn < self.turns or self.is_available()


class NeedsEveryNode(ClusterSpec):
    """No node serves while one is down."""

    def serving(self) -> set[Node]:
        return super().serving() if self.up == set(Node) else set()
