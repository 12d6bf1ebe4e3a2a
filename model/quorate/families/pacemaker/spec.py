"""Pacemaker 2.1 and SBD. The rules N, F, B, P and O are listed in docs/pacemaker.md.

`Takeover` and `FenceRace` add fencing to corosync's rings. `Placement` is the scheduler's choice of
nodes, `Failback` its choice when a node returns, and `Transition` the order of its actions. The
constants come from fencing.py, placement.py and ordering.py.
"""

from typing import Literal

import quorate as q
from quorate.families.common.votequorum.proof import Majority
from quorate.families.common.votequorum.spec import Membership, Node, Survival, Votequorum


class Fencing(Votequorum):
    fencers: q.Const[dict[Node, set[Node]]]
    """For each node, those that have a device to fence it."""
    ignores_quorum: q.Const[bool] = False
    diskless: q.Const[bool] = False
    """SBD runs without a disk."""

    def may_act(self, node: Node) -> bool:
        """N4, F1"""
        return node in self.running and (self.ignores_quorum or node in self.quorate)

    def may_fence(self, node: Node, target: Node) -> bool:
        return self.may_act(node) and target not in self.ring[node]

    def starves_watchdog(self, node: Node) -> bool:
        """B1, B2"""
        is_alone = self.two_node and self.ring[node] == {node}
        return self.diskless and node in self.running and (node not in self.quorate or is_alone)


class Takeover(Fencing, Membership):
    """One resource, or the promoted role of one, through any faults. Every partition has a
    scheduler of its own, which sees only its members."""

    hosts: q.Const[set[Node]]
    requires_quorum: q.Const[bool] = True
    requires_fencing: q.Const[bool] = True
    startup_fencing: q.Const[bool] = True
    unreliable: q.Const[set[Node]]
    """Their device can report success while they still run."""
    by_watchdog: q.Const[set[Node]]
    """The others take them for fenced after stonith-watchdog-timeout."""
    watchdog_in_time: q.Const[bool] = True

    owners: set[Node] = set()
    fenced: set[Node] = set()
    """They are believed to be off."""
    fresh: set[Node] = set()
    """They have started again, and met no node that knows the cluster's state."""

    def halt(self, nodes: set[Node]) -> None:
        super().halt(nodes)
        self.owners = self.owners - nodes

    def regroup(self, members: set[Node]) -> None:
        super().regroup(members)
        if len(members) > 1:
            self.fenced = self.fenced - members
        if not members <= self.fresh:
            self.fresh = self.fresh - members

    def start(self, node: Node) -> None:
        self.fenced.discard(node)
        if self.ignores_quorum or not self.startup_fencing:
            self.fresh.add(node)
        super().start(node)

    def starves_watchdog(self, node: Node) -> bool:
        """B1: not before the node has had quorum."""
        return super().starves_watchdog(node) and not (self.ignores_quorum and node in self.fresh)

    def has_cleared(self, members: set[Node]) -> bool:
        """F3, F4, F5"""
        trusts = not self.startup_fencing and members <= self.fresh
        return not self.requires_fencing or trusts or set(Node) - members <= self.fenced

    @q.action
    def activate(self, node: Node) -> None:
        q.require(node in self.hosts & self.running and self.is_calm())
        q.require(self.may_act(node) or not self.requires_quorum)
        q.require(not self.ring[node] & self.owners and self.has_cleared(self.ring[node]))
        self.owners.add(node)

    @q.action
    def deactivate(self, node: Node) -> None:
        """For any reason. Under every no-quorum-policy, nothing bounds how long it takes (N2)."""
        q.require(node in self.owners)
        self.owners.discard(node)

    @q.action
    def fence(self, node: Node, target: Node) -> None:
        q.require(self.is_calm() and self.may_fence(node, target) and node in self.fencers[target])
        q.require(target not in self.fenced)
        self.fenced.add(target)
        if target not in self.unreliable:
            self.leave({target})
            self.halt({target})

    @q.action
    def wait_for_watchdog(self, node: Node, target: Node) -> None:
        """B3. If the times fit, both have reset themselves by now, if they ever do."""
        q.require(self.is_calm() and self.may_fence(node, target))
        q.require(target in self.by_watchdog - self.fenced)
        is_due = self.starves_watchdog(node) or self.starves_watchdog(target)
        q.require(not (self.watchdog_in_time and is_due))
        self.fenced.add(target)

    @q.always
    def no_dual_activity(self, one: Node, other: Node) -> bool:
        return one == other or one not in self.owners or other not in self.owners

    @q.sometimes
    def owner_is_apart(self, owner: Node, other: Node) -> bool:
        return owner in self.owners and other in self.running - self.ring[owner]

    @q.lemma
    def owners_run(self) -> bool:
        return self.owners <= self.running

    @q.lemma
    def fenced_nodes_are_off(self) -> bool:
        return not self.fenced & self.running


class MajorityTakeover(Takeover, Majority):
    """Waiting for a watchdog is safe because only one ring is quorate."""

    @q.lemma
    def members_agree_on_their_ring(self, node: Node) -> bool:
        ring = self.ring[node]
        if node not in self.running:
            return not ring and node not in self.quorate | self.gathering
        is_shared = not ring & self.gathering and all(self.ring[n] == ring for n in ring)
        return node in ring and (node in self.gathering or is_shared)

    @q.lemma
    def quorate_nodes_are_in_the_primary_ring(self, node: Node) -> bool:
        return node not in self.active() or self.ring[node] == self.primary


class FenceRace(Fencing, Survival):
    """What fencing and SBD leave of a cluster after a fault."""

    sooner: q.Const[dict[Node, set[Node]]]
    """For each node, those whose fencing has a shorter delay."""
    staggered: q.Const[bool] = False
    """Random delays or priorities keep two requests apart."""

    ordered: set[Node] = set()
    """Their device has the command, which outlives its sender (F8)."""

    def is_connected(self, node: Node) -> bool:
        """A node that is cut off reaches neither clients nor fence devices."""
        return self.last != "isolation" or node in self.main

    def can_order(self, node: Node, target: Node) -> bool:
        is_able = self.is_connected(node) and node in self.fencers[target]
        return is_able and self.may_fence(node, target)

    def is_delayed(self, node: Node, target: Node) -> bool:
        """F8"""
        is_outrun = node in self.sooner[target] and any(self.can_order(n, node) for n in Node)
        return is_outrun or (self.staggered and node in self.ordered)

    @q.action
    def order_fencing(self, node: Node, target: Node) -> None:
        q.require(self.can_order(node, target) and target in self.running - self.ordered)
        q.require(not self.is_delayed(node, target))
        self.ordered.add(target)

    @q.action
    def power_off(self, node: Node) -> None:
        q.require(node in self.ordered & self.running)
        self.halt({node})

    @q.action
    def reset(self, node: Node) -> None:
        q.require(self.starves_watchdog(node))
        self.halt({node})

    @q.always
    def some_node_serves(self) -> bool:
        return any(self.may_act(n) and self.is_connected(n) for n in Node)


class Host(q.Sort):
    """A node, where its id does not matter."""


class Unit(q.Sort):
    """What the scheduler places: a primitive with its instances, or the promoted role."""


class Placement(q.Spec):
    """Of the nodes that are open to a unit, scores may choose any (P1)."""

    instances: q.Const[dict[Unit, int]]
    allowed: q.Const[dict[Unit, set[Host]]]
    certain: q.Const[dict[Unit, set[Host]]]
    """On the other allowed nodes, finite scores may add up to less than 0."""
    suits_all: q.Const[dict[Unit, set[Host]]]
    """There, all that follows the unit is allowed too (P4)."""
    preferred: q.Const[dict[Unit, set[Host]]]
    """The same, for the followers that the scheduler is sure to look at."""
    follows: q.Const[dict[Unit, set[Unit]]]
    avoids: q.Const[dict[Unit, set[Unit]]]
    unmanaged: q.Const[set[Unit]]
    required: q.Const[set[Unit]]
    """The resource in question runs only if all these have a node (P3, O1)."""
    beside: q.Const[dict[Unit, set[Unit]]]
    """What each uses on its own node."""
    can_start: q.Const[bool] = True
    has_rivals: q.Const[bool] = False
    """Anti-colocation may keep it from ever running, so a crash does not wait for that."""
    sticky: q.Const[bool] = True
    freezes: q.Const[set[Host]]
    keeps_quorum: q.Const[set[Host]]
    can_be_fenced: q.Const[set[Host]]
    """These three have the nodes after whose crash it is so."""

    placed: dict[Unit, set[Host]] = q.each(set())
    lost: set[Host] = set()
    phase: Literal["new", "running", "unclean", "clean", "recovered", "waiting", "stopped"] = "new"

    def open_to(self, unit: Unit, plan: dict[Unit, set[Host]]) -> set[Host]:
        """P2, P3"""
        return {
            host
            for host in self.allowed[unit] - self.lost
            if all(host in plan[primary] for primary in self.follows[unit])
            and not any(host in plan[primary] for primary in self.avoids[unit])
        }

    def fits(self, unit: Unit, plan: dict[Unit, set[Host]]) -> bool:
        """Primaries are placed first, so the rule can be stated for each unit by itself."""
        chosen, hosts = plan[unit], self.open_to(unit, plan)
        if unit in self.unmanaged and self.phase != "new":
            return chosen == self.placed[unit]
        return (
            chosen <= hosts
            and len(chosen) <= self.instances[unit]
            and (len(chosen) == self.instances[unit] or hosts & self.certain[unit] <= chosen)
            and (chosen <= self.preferred[unit] or not hosts & self.suits_all[unit])
        )

    def runs(self) -> bool:
        return all(self.placed[unit] for unit in self.required)

    @q.action
    def schedule(self, choice: set[tuple[Unit, Host]]) -> None:
        q.require(self.phase in {"new", "clean"})
        plan = {unit: {host for host in Host if (unit, host) in choice} for unit in Unit}
        q.require(all(self.fits(unit, plan) for unit in Unit))
        self.placed = {unit: set(plan[unit]) for unit in Unit}
        self.phase = "running" if self.phase == "new" else "recovered"

    @q.fault
    def crash(self, host: Host) -> None:
        q.require(self.phase == "running" and (self.has_rivals or self.runs()))
        must_act = not self.sticky or any(host in self.placed[unit] for unit in self.required)
        self.lost = {host}
        for unit in Unit:
            self.placed[unit].discard(host)
        if host in self.keeps_quorum & self.can_be_fenced:
            self.phase = "unclean"
        elif host in self.keeps_quorum | self.freezes:
            self.phase = "waiting" if must_act else "recovered"  # F3, N3
        else:
            self.phase = "stopped"  # N2

    @q.action
    def fence(self) -> None:
        q.require(self.phase == "unclean")
        self.phase = "clean"

    @q.always
    def comes_back(self) -> bool:
        """Which of several starts the cluster makes is not asked, unless none can succeed."""
        if self.phase == "recovered" or (self.phase == "running" and not self.can_start):
            return self.runs()
        return self.phase not in {"waiting", "stopped"}

    @q.always
    def runs_with_dependencies(self, unit: Unit, other: Unit) -> bool:
        """If the other has no node at all, it is for an order to hold the unit back."""
        is_used = other in self.beside[unit] and bool(self.placed[other])
        return not is_used or self.placed[unit] <= self.placed[other]

    @q.sometimes
    def has_crashed(self) -> bool:
        return bool(self.lost)

    @q.sometimes
    def is_running(self) -> bool:
        return self.phase == "running" and self.runs()


class Failback(q.Spec):
    """P5, for resources that move as one."""

    score: q.Const[dict[Host, int]]
    with_stickiness: q.Const[dict[Host, int]]

    owner: Host | None = None
    moves: Literal["none", "started", "failed over", "stayed", "failed back"] = "none"

    def is_best(self, host: Host, among: set[Host]) -> bool:
        worth = {h: self.with_stickiness[h] if h == self.owner else self.score[h] for h in Host}
        return host in among and all(worth[host] >= worth[other] for other in among)

    @q.action
    def start_on(self, host: Host) -> None:
        q.require(self.moves == "none" and self.is_best(host, set(Host)))
        self.owner = host
        self.moves = "started"

    @q.fault
    def fail_over_to(self, host: Host) -> None:
        others = {h for h in Host if h != self.owner}
        q.require(self.moves == "started" and self.is_best(host, others))
        self.owner = host
        self.moves = "failed over"

    @q.action
    def rejoin(self, host: Host) -> None:
        q.require(self.moves == "failed over" and self.is_best(host, set(Host)))
        self.moves = "stayed" if host == self.owner else "failed back"
        self.owner = host

    @q.always
    def stays(self) -> bool:
        return self.moves != "failed back"

    @q.sometimes
    def has_failed_over(self) -> bool:
        return self.moves == "failed over"


class Task(q.Sort):
    """An action of a transition graph."""


class Transition(q.Spec):
    """O1 to O4: whatever waits for nothing more may come next."""

    waits_for: q.Const[dict[Task, set[Task]]]
    needs: q.Const[dict[Task, set[Task]]]
    """What must be done first, whether or not a constraint says so."""

    done: set[Task] = set()

    def is_ready(self, task: Task) -> bool:
        return task not in self.done and self.waits_for[task] <= self.done

    @q.action
    def execute(self, task: Task) -> None:
        q.require(self.is_ready(task))
        self.done.add(task)

    @q.always
    def needs_come_first(self, task: Task) -> bool:
        return task not in self.done or self.needs[task] <= self.done

    @q.always
    def goes_on(self) -> bool:
        return self.done == set(Task) or any(self.is_ready(task) for task in Task)

    @q.sometimes
    def has_begun(self) -> bool:
        return bool(self.done)

    @q.lemma
    def has_waited(self, task: Task) -> bool:
        return task not in self.done or self.waits_for[task] <= self.done


class SkipsFencing(Takeover):
    def has_cleared(self, members: set[Node]) -> bool:
        return True


class SkipsDelays(FenceRace):
    def is_delayed(self, node: Node, target: Node) -> bool:
        return False


class MayLeaveStopped(Placement):
    def fits(self, unit: Unit, plan: dict[Unit, set[Host]]) -> bool:
        return not plan[unit] or super().fits(unit, plan)


class SkipsOrders(Transition):
    def is_ready(self, task: Task) -> bool:
        return task not in self.done
