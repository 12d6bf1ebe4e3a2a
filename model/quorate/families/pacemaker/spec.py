"""The scheduler of Pacemaker 2.1. The rules P, R and O are listed in docs/sources/pacemaker.md.

`Scheduling` is its choice of nodes, which `Placement` follows through the crash of a node and
`Failure` through that of a resource. `Failback` is its choice when a node returns, `Following` its
choice when a primary moves, and `Transition` the order of its actions.

The rules that read only the CIB, and no state, give the constants their values:

    units.py            P2, P3, P8, O1, O4   closed nodes, and what a unit follows or avoids
    placement.py        P4, P5, P7, P9       followers, scores, unique clones, shared disks
                        N2 to N7, F3         what the crash of a node means for a resource
    followers.py        P15                  the scores of a finite colocation
    capacity.py         P6                   how many nodes other resources can fill
    ordering.py         O1 to O4             which action waits for which
    agents.py           U1 to U4             what a resource uses, provides and owns
    failures.py         R1, R2               the effect of on-fail and migration-threshold
    fencing/rules.py    F2, F7 to F10, B     who can fence whom, when, and the times of SBD

They are not in the spec, because it gets neither names nor scores: resources that differ only in
those have the same constants, and are decided once.
"""

from typing import Literal

import quorate as q


class Host(q.Sort):
    """A cluster node in a spec that does not depend on node ids."""


class Unit(q.Sort):
    """What the scheduler places: a primitive with its instances, or the promoted role."""


class Scheduling(q.Spec):
    """Places each unit on any node that its constraints allow, whatever the scores (P1)."""

    instances: q.Const[dict[Unit, int]]
    allowed: q.Const[dict[Unit, set[Host]]]
    certain: q.Const[dict[Unit, set[Host]]]
    """The allowed nodes where the unit's finite scores cannot add up to less than 0."""
    suits_all: q.Const[dict[Unit, set[Host]]]
    """The nodes that also allow everything colocated with the unit (P4)."""
    preferred: q.Const[dict[Unit, set[Host]]]
    """The nodes that allow the colocated units that the scheduler is certain to consider."""
    follows: q.Const[dict[Unit, set[Unit]]]
    avoids: q.Const[dict[Unit, set[Unit]]]
    unmanaged: q.Const[set[Unit]]
    required: q.Const[set[Unit]]
    """The units that must all be placed for the checked resource to run (P3, O1)."""
    beside: q.Const[dict[Unit, set[Unit]]]
    """For each unit, the units that it needs on the same node."""
    can_start: q.Const[bool] = True
    has_rivals: q.Const[bool] = False
    """Whether anti-colocation may keep the resource stopped, so a crash need not wait for it to
    run."""
    sticky: q.Const[bool] = True
    freezes: q.Const[set[Host]]
    keeps_quorum: q.Const[set[Host]]
    can_be_fenced: q.Const[set[Host]]
    """The nodes that can be fenced after a crash. Likewise, `freezes` and `keeps_quorum` hold the
    nodes after whose crash the rest of the cluster freezes or keeps quorum."""

    placed: dict[Unit, set[Host]] = q.each(set())
    lost: set[Host] = set()
    phase: Literal["new", "running", "unclean", "clean", "recovered", "waiting", "stopped"] = "new"

    def open_to(self, unit: Unit, plan: dict[Unit, set[Host]]) -> set[Host]:
        """Return the nodes that location and colocation constraints allow for the unit (P2, P3)."""
        return {
            host
            for host in self.allowed[unit] - self.lost
            if all(host in plan[primary] for primary in self.follows[unit])
            and not any(host in plan[primary] for primary in self.avoids[unit])
        }

    def fits(self, unit: Unit, plan: dict[Unit, set[Host]]) -> bool:
        """Whether the plan places this unit as the scheduler might. Primaries are placed first, so
        each unit can be checked separately."""
        chosen, hosts = plan[unit], self.open_to(unit, plan)
        if unit in self.unmanaged and self.phase != "new":
            return chosen == self.placed[unit]
        return (
            chosen <= hosts
            and len(chosen) <= self.instances[unit]
            and (len(chosen) == self.instances[unit] or hosts & self.certain[unit] <= chosen)
            and self.suits_followers(unit, chosen, hosts)
        )

    def suits_followers(self, unit: Unit, chosen: set[Host], hosts: set[Host]) -> bool:
        """A unit prefers nodes where the units colocated with it can also run (P4)."""
        return chosen <= self.preferred[unit] or not hosts & self.suits_all[unit]

    def runs(self) -> bool:
        return all(self.placed[unit] for unit in self.required)

    @q.action
    def schedule(self, choice: set[tuple[Unit, Host]]) -> None:
        q.require(self.phase in {"new", "clean"})
        plan = {unit: {host for host in Host if (unit, host) in choice} for unit in Unit}
        q.require(all(self.fits(unit, plan) for unit in Unit))
        self.placed = {unit: set(plan[unit]) for unit in Unit}
        self.phase = "running" if self.phase == "new" else "recovered"


class Placement(Scheduling):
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
        """The resource runs again after a crash. The initial placement counts as a violation only
        if no placement can start the resource."""
        if self.phase == "recovered" or (self.phase == "running" and not self.can_start):
            return self.runs()
        return self.phase not in {"waiting", "stopped"}

    @q.always
    def runs_with_dependencies(self, unit: Unit, other: Unit) -> bool:
        """A unit runs on the same node as each unit that it uses. If the used unit runs nowhere,
        the ordering properties apply instead."""
        is_used = other in self.beside[unit] and bool(self.placed[other])
        return not is_used or self.placed[unit] <= self.placed[other]

    @q.sometimes
    def has_crashed(self) -> bool:
        return bool(self.lost)

    @q.sometimes
    def is_running(self) -> bool:
        return self.phase == "running" and self.runs()


class Domain(q.Sort):
    """A site, a failure domain or a link."""


class Outcome(q.Sort):
    """One way in which quorum and fencing end after a domain is lost."""


class Outages(Scheduling):
    outcomes: q.Const[dict[Domain, set[Outcome]]]
    loses: q.Const[dict[Outcome, set[Host]]]
    blocked: q.Const[set[Outcome]]
    """The outcomes in which the resource waits for a node that cannot be fenced (F3, P9)."""

    @q.fault
    def lose(self, domain: Domain, outcome: Outcome) -> None:
        q.require(self.phase == "running" and outcome in self.outcomes[domain])
        q.require(self.has_rivals or self.runs() or not self.can_start)
        self.lost = set(self.loses[outcome])
        must_act = not self.sticky or any(self.lost & self.placed[unit] for unit in self.required)
        self.placed = {unit: self.placed[unit] - self.lost for unit in Unit}
        if outcome in self.blocked:
            self.phase = "waiting" if must_act else "recovered"
        else:
            self.phase = "clean"

    @q.always
    def comes_back(self) -> bool:
        return self.runs() if self.phase == "recovered" else self.phase != "waiting"

    @q.sometimes
    def is_lost(self) -> bool:
        return self.phase not in {"new", "running"}


class Failure(Scheduling):
    """Models a unit that keeps failing on its node, with one of four effects (R1, R2)."""

    moves: q.Const[set[Unit]]
    stays: q.Const[set[Unit]]
    empties_node: q.Const[set[Unit]]
    fences_node: q.Const[set[Unit]]
    leaving: q.Const[set[Unit]]
    """The units that are banned from the node when the failing unit moves."""
    pulled: q.Const[set[Unit]]
    """The failing unit and its primaries, which then prefer other nodes (P4)."""

    closed: set[Host] = set()

    def open_to(self, unit: Unit, plan: dict[Unit, set[Host]]) -> set[Host]:
        hosts = super().open_to(unit, plan)
        return hosts - self.closed if unit in self.leaving else hosts

    def suits_followers(self, unit: Unit, chosen: set[Host], hosts: set[Host]) -> bool:
        if unit not in self.pulled:
            return super().suits_followers(unit, chosen, hosts)
        is_preferred = chosen <= self.preferred[unit] - self.closed
        return is_preferred or not (hosts - self.closed) & self.suits_all[unit]

    def is_on(self, units: set[Unit], host: Host) -> bool:
        return (
            self.phase == "running" and self.runs() and any(host in self.placed[u] for u in units)
        )

    def empty(self, host: Host) -> None:
        self.lost = {host}
        for unit in Unit:
            self.placed[unit].discard(host)

    @q.fault
    def fail_and_move(self, host: Host) -> None:
        q.require(self.is_on(self.moves, host))
        self.closed = {host}
        self.phase = "clean"

    @q.fault
    def fail_and_stay(self, host: Host) -> None:
        q.require(self.is_on(self.stays, host))
        self.closed = {host}
        self.phase = "stopped"

    @q.fault
    def fail_and_empty_node(self, host: Host) -> None:
        q.require(self.is_on(self.empties_node, host))
        self.empty(host)
        self.phase = "clean"

    @q.fault
    def fail_and_fence_node(self, host: Host) -> None:
        q.require(self.is_on(self.fences_node, host))
        self.empty(host)
        self.phase = "clean" if host in self.keeps_quorum & self.can_be_fenced else "waiting"

    @q.always
    def runs_elsewhere(self) -> bool:
        if self.phase == "recovered":
            return self.runs()
        return self.phase not in {"waiting", "stopped"}

    @q.sometimes
    def has_failed(self) -> bool:
        return bool(self.closed | self.lost)


class Limited(Scheduling):
    """Nodes may be full (P6), and the instances of a globally unique clone may share one (P7)."""

    crowded: q.Const[set[Unit]]
    first: q.Const[dict[Unit, Unit]]
    """The first member of each unit's group, which decides the whole group's placement."""
    room: q.Const[dict[Unit, set[Host]]]
    filled: q.Const[dict[Unit, int]]
    """For each unit, how many of its nodes in `room` other resources can fill."""
    stacked: q.Const[set[Unit]]
    fewest: q.Const[dict[Unit, int]]
    """The number of nodes needed to hold all instances of each unit."""
    whole: q.Const[set[Unit]]
    """The units that count as running only if all their instances run."""

    def with_room(self, unit: Unit, plan: dict[Unit, set[Host]]) -> set[Host]:
        return self.open_to(self.first[unit], plan) & self.room[unit]

    def fits(self, unit: Unit, plan: dict[Unit, set[Host]]) -> bool:
        if unit in self.unmanaged and self.phase != "new":
            return super().fits(unit, plan)
        count, most, filled = len(plan[unit]), self.instances[unit], self.filled[unit]
        roomy = len(self.with_room(unit, plan))
        lacks_room = unit in self.crowded and (
            roomy <= filled or (roomy <= filled + count and count < most)
        )
        shares_nodes = unit in self.stacked and count >= self.fewest[unit]
        is_allowed = plan[unit] <= self.open_to(unit, plan) and count <= most
        return super().fits(unit, plan) or (is_allowed and (lacks_room or shares_nodes))

    def runs(self) -> bool:
        return super().runs() and all(len(self.placed[u]) >= self.fewest[u] for u in self.whole)


class LimitedPlacement(Limited, Placement):
    pass


class LimitedOutages(Limited, Outages):
    pass


class LimitedFailure(Limited, Failure):
    def with_room(self, unit: Unit, plan: dict[Unit, set[Host]]) -> set[Host]:
        hosts = super().with_room(unit, plan)
        return hosts - self.closed if unit in self.pulled else hosts


class Failback(q.Spec):
    """Scores and stickiness decide whether colocated resources move back to a rejoined node
    (P5)."""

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


class Following(q.Spec):
    """Scores and stickiness decide whether a resource follows its primary to another node (P15)."""

    score: q.Const[dict[Host, int]]
    with_stickiness: q.Const[dict[Host, int]]
    with_primary: q.Const[dict[Host, int]]
    with_both: q.Const[dict[Host, int]]
    can_lead: q.Const[set[Host]]
    """The nodes that allow the primary."""

    primary: Host | None = None
    owner: Host | None = None
    moves: Literal["none", "started", "taken over"] = "none"

    def worth(self, host: Host, primary: Host) -> int:
        if host == primary:
            return self.with_both[host] if host == self.owner else self.with_primary[host]
        return self.with_stickiness[host] if host == self.owner else self.score[host]

    def place(self, primary: Host, host: Host) -> None:
        q.require(primary in self.can_lead and primary != self.primary)
        q.require(all(self.worth(host, primary) >= self.worth(other, primary) for other in Host))
        self.primary = primary
        self.owner = host

    @q.action
    def start(self, primary: Host, host: Host) -> None:
        q.require(self.moves == "none")
        self.place(primary, host)
        self.moves = "started"

    @q.fault
    def take_over(self, primary: Host, host: Host) -> None:
        q.require(self.moves == "started")
        self.place(primary, host)
        self.moves = "taken over"

    @q.always
    def follows(self) -> bool:
        return self.owner == self.primary

    @q.sometimes
    def has_taken_over(self) -> bool:
        return self.moves == "taken over"


class Task(q.Sort):
    """An action of a transition graph."""


class Transition(q.Spec):
    """Runs actions in any order that the ordering constraints allow (O1 to O4)."""

    waits_for: q.Const[dict[Task, set[Task]]]
    needs: q.Const[dict[Task, set[Task]]]
    """The tasks that each task depends on, whether or not a constraint says so."""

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


class MayLeaveStopped(Scheduling):
    def fits(self, unit: Unit, plan: dict[Unit, set[Host]]) -> bool:
        return not plan[unit] or super().fits(unit, plan)


class SkipsOrders(Transition):
    def is_ready(self, task: Task) -> bool:
        return task not in self.done
