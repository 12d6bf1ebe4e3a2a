"""Runs the spec in Python through given steps, with every choice of the manager.

Guests that no rule connects affect each other only through the watchdogs that they arm. So the
votes are run once, and each set of related guests by itself.
"""

import itertools
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial
from typing import Any

from quorate.checker.faults import Step, steps_in
from quorate.families.corosync.config import Cluster
from quorate.families.corosync.explanation import Standings, quorate_rings
from quorate.families.corosync.model import MOST_STATES, Simulation
from quorate.families.corosync.spec import Node
from quorate.families.corosync.what_if import steps as quorum
from quorate.families.corosync.what_if.course import QuorumCourse
from quorate.families.corosync.what_if.partial import View, applied, kinds_of, without
from quorate.families.kit.cluster import Nodes
from quorate.families.kit.names import StepError
from quorate.families.kit.scenario import ask, names_of
from quorate.families.kit.situation import Situation
from quorate.families.kit.steps import (
    OWN_KINDS,
    START_PROGRAM,
    Undecided,
    UnknownStep,
    follow,
    service_in,
)
from quorate.families.proxmox import spec
from quorate.families.proxmox.config import CRM, LRM, PMXCFS, WATCHDOG_MUX, Config, fault_support
from quorate.families.proxmox.model import Cut, Rules
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import Interpreter, SpecState, key
from quorate.text import written

_MOST_COURSES = 128
_NONE: Nodes = frozenset()
type States = tuple[SpecState, ...]


@dataclass(frozen=True)
class GuestStatus:
    """An HA guest's assigned node and state, and the nodes that really run it.

    `state` is started, stopped, recovery, freeze or error. A started guest may run on no node, or
    on two.
    """

    node: str
    state: str
    runs_on: Nodes


@dataclass(frozen=True)
class Stage:
    """The cluster at rest after a step, the nodes that reset themselves on the way, and the states
    that each set of related guests can be in."""

    now: Standings
    reset: Nodes
    states: tuple[States, ...]
    situation: Situation
    view: View


@dataclass(frozen=True)
class Course(QuorumCourse):
    """One way in which the nodes fare. The guests can still fare in several. `perhaps` are nodes
    that may be armed for a disabled guest. `draining` are in maintenance mode for a shutdown,
    `waiting` cannot finish one, and `restarted` have been down. `dormant` nodes froze with an armed
    software watchdog, and `woken` has the guests that ran twice after a thaw, with their old and
    new nodes. `ordered` is the situation according to the steps, before any reset or restart."""

    states: tuple[States, ...]
    maintenance: Nodes
    perhaps: Nodes
    draining: Nodes = _NONE
    waiting: Nodes = _NONE
    restarted: Nodes = _NONE
    reset: Nodes = _NONE
    stages: tuple[Stage, ...] = ()
    dormant: Nodes = _NONE
    woken: tuple[tuple[str, Nodes, Nodes], ...] = ()
    ordered: Situation | None = None
    steps: tuple[quorum.QuorumStep, ...] = ()

    @property
    def kinds(self) -> set[str]:
        return set[str]().union(*map(kinds_of, self.steps))


@dataclass(frozen=True)
class _Part:
    """The spec for one set of related guests. `follow` copies votequorum's state into it."""

    instance: SpecInstance

    @cached_property
    def python(self) -> Interpreter:
        return Interpreter(self.instance)

    def do(self, state: SpecState, action: str, **arguments: Any) -> SpecState | None:
        method = next(method for method in self.instance.actions if method.name == action)
        return self.python.step(method, state, arguments)

    def follow(self, state: SpecState, votes: SpecState) -> SpecState:
        if down := state["running"] - votes["running"]:
            state = self.do(state, "go_down", nodes=down) or state
        return {**state, **{name: votes[name] for name in ("running", "ring", "quorate")}}

    def at_rest(self, state: SpecState) -> Iterator[SpecState]:
        """Yield the states in which the guests settle. Two managers do not see each other."""
        managers = {frozenset(state["ring"][node]): node for node in sorted(state["quorate"])}
        ends = [self._ends({**state, "manager": node}) for node in managers.values()] or [[state]]
        for first, *others in itertools.product(*ends):
            every = first, *others
            runs = {g: set().union(*(end["runs"][g] for end in every)) for g in state["runs"]}
            yield {**first, "runs": runs, "watched": set().union(*(e["watched"] for e in every))}

    def _ends(self, start: SpecState) -> list[SpecState]:
        states, seen, ends = [start], {key(start)}, []
        for state in states:
            certain, chosen, is_at_rest = ask(self.instance, state, _next_steps)
            following = (self.do(state, action, **arguments) for action, arguments in certain)
            forced = next(filter(None, following), None)
            if is_at_rest and not forced:
                ends.append(state)
            options = (self.do(state, action, **arguments) for action, arguments in chosen)
            for after in [forced] if forced else filter(None, options):
                if key(after) not in seen:
                    seen.add(key(after))
                    states.append(after)
            if len(states) > MOST_STATES:
                raise Undecided(
                    "the HA manager has too many ways to place guests that share affinity rules"
                )
        if not ends:
            raise Undecided("the rules may make the HA manager move guests forever")
        return ends


def _next_steps(rules: Any) -> tuple[list[Any], list[Any], bool]:
    """Return the steps whose order is irrelevant, the other steps, and whether none is needed."""
    certain: list[Any] = [("go_idle", {"node": n}) for n in rules.maintenance & rules.watched]
    chosen = []
    for guest, node in rules.located.items():
        if rules.is_lost(guest):
            certain.append(("fence", {"node": node}))
        if rules.is_due(guest):
            certain.append(("start_guest", {"guest": guest}))
        if rules.status[guest] == "freeze":
            certain.append(("thaw", {"guest": guest}))
        action = "recover" if rules.status[guest] == "recovery" else "move"
        if action == "recover" or (rules.can_move(guest) and rules.may_move(guest)):
            targets = rules.choices(guest)
            chosen += [(action, {"guest": guest, "node": target}) for target in sorted(targets)]
        if isinstance(rules, spec.Rebalancing):
            targets = rules.targets(guest)
            chosen += [("rebalance", {"guest": guest, "node": to}) for to in sorted(targets)]
    return certain, chosen, not any(map(rules.is_pending, rules.located))


def _distinct(states: Iterable[SpecState | None]) -> States:
    return tuple({key(state): state for state in states if state}.values())


def _certainly_armed(state: SpecState) -> Nodes:
    """Return the armed nodes that have guests, and so cannot have gone idle (W5)."""
    return names_of(
        state["watched"] & set(state["located"].values()).union(*state["runs"].values())
    )


def _without_watchdogs(idle: set[Node], _: _Part, state: SpecState) -> Iterator[SpecState]:
    """The state in which these nodes have gone idle, if they can."""
    if _certainly_armed(state).isdisjoint(names_of(idle)):
        yield {**state, "watched": state["watched"] - idle}


def _refuse_change_of_mode(course: Course, nodes: Nodes, *, is_entering: bool) -> None:
    if blocked := nodes - names_of(course.votes["quorate"]):
        name = written(min(blocked))
        raise StepError(f"{name} is not quorate, so ha-manager cannot change its mode")
    changing = nodes - course.maintenance if is_entering else nodes & course.maintenance
    if not changing:
        raise StepError("this changes nothing; leave the step out")


class Simulator:
    """Simulates the watchdogs and the HA manager through what-if steps.

    Unless a node `boots_after_reset`, it stays off, as in Proxmox's own simulator.
    """

    def __init__(self, config: Config, *, boots_after_reset: bool = True) -> None:
        self.config, self.boots_after_reset = config, boots_after_reset
        self.votes = Simulation.of(config.cluster)
        self.node = {node.name: node for node in self.votes.instance.members[Node]}
        self.guests: dict[str, tuple[int, spec.Guest]] = {}
        """The part of each HA guest, and the member that stands for it there."""
        rules, cuts = Rules.of(config), dict[Cut, int]()
        self._copies = Counter[int]()
        plain = Cluster("", config.cluster.nodes, has_provider=False)
        for guest in config.guests:
            if guest.state in {"started", "stopped"} and guest.id not in self.guests:
                cut = replace(rules.cut([guest.id]), cluster=plain)
                number = cuts.setdefault(cut.with_numbered_guests(), len(cuts))
                self._copies[number] += 1
                members = {
                    rules.likeness(name): spec.Guest(index, f"guest{index + 1}")
                    for index, (name, _) in enumerate(cut.guests)
                }
                for name in rules.related([guest.id]):
                    self.guests[name] = number, members[rules.likeness(name)]
        constants = {"shutdown_policy": config.shutdown_policy, "manager": config.cluster.names[0]}
        self.parts = [_Part(cut.instance(spec.Operations, constants=constants)) for cut in cuts]

    def statuses(self, stage: Stage, guest: str) -> list[GuestStatus]:
        """Return the guest's status in each state of its part, in order."""
        number, member = self.guests[guest]
        wanted = self.config.guest[guest].state or ""
        return [
            GuestStatus(
                state["located"][member].name,
                state["status"][member].replace("placed", wanted),
                names_of(state["runs"][member]) - stage.situation.frozen,
            )
            for state in stage.states[number]
        ]

    def armed(self, states: Sequence[States]) -> Nodes:
        """The nodes that are armed, whatever the manager has chosen."""
        return _NONE.union(*(frozenset.intersection(*map(_certainly_armed, s)) for s in states))

    def run(self, steps: Iterable[Step | str]) -> list[Course]:
        """Return every course of the steps, or raise `StepError` or `Undecided`."""
        config, votes = self.config, self.votes.initial()
        states = tuple((next(part.python.initial_states()),) for part in self.parts)
        course = Course(
            config.cluster,
            Situation.healthy(config.cluster),
            votes,
            states,
            frozenset(config.maintenance),
            Rules.of(config).perhaps_armed,
        )
        start = self._staged(self._settled(self._synced(course)))
        return [start, *follow(steps_in(steps), start, self._all_step)][-1]

    def _all_step(self, courses: list[Course], given: Step) -> list[Course]:
        if self.parts and any(quorate_rings(c.stages[-1].now)[1:] for c in courses):
            raise Undecided(
                "quorate cannot simulate further steps after a split brain creates two HA managers"
            )
        return self._staged(after for one in courses for after in self._step(one, given))

    def _staged(self, courses: Iterable[Course]) -> list[Course]:
        staged = []
        for course in courses:
            now = course.standings
            stage = Stage(now, course.reset, course.states, course.situation, course.view)
            staged.append(replace(course, reset=_NONE, stages=(*course.stages, stage)))
            if len(staged) > _MOST_COURSES:
                raise Undecided("too many sets of nodes may self-fence")
        return staged

    def _step(self, course: Course, given: Step) -> Iterator[Course]:
        cluster, own = self.config.cluster, course.situation
        ordered = course.ordered or own
        before = replace(own, frozen=ordered.frozen, killed=ordered.killed)
        step = quorum.read_step(given, cluster, before, OWN_KINDS, fault_support(cluster))
        course = replace(course, ordered=step.after, steps=(*course.steps, step))
        step = replace(step, after=applied(own, before, step.after))
        dead = without(own, PMXCFS, LRM, CRM, WATCHDOG_MUX) & step.after.running
        if dead and step.kind != START_PROGRAM:
            raise UnknownStep(
                f"{written(min(dead))} may still be up with a dead HA service, and quorate does "
                "not simulate further steps until you start that service"
            )
        for taken in self._taken(course, step):
            for after in self._settled(taken):
                for name in sorted(course.waiting & after.waiting):
                    if not self._is_held(after, name):
                        raise UnknownStep(
                            f"the shutdown of {written(name)} had to wait for a guest, and "
                            "quorate cannot simulate the rest of that shutdown"
                        )
                yield after

    def _is_held(self, course: Course, name: str) -> bool:
        """Whether the node is in maintenance mode and runs a guest, whatever the manager chose."""
        return name in course.maintenance and any(
            all(any(self.node[name] in runs for runs in s["runs"].values()) for s in states)
            for states in course.states
        )

    def _taken(self, course: Course, step: quorum.QuorumStep) -> Iterable[Course]:
        """Return the courses just after the step, before watchdogs and the manager have acted."""
        cluster = self.config.cluster
        if step.kind == "kill" and step.service in {PMXCFS, LRM, CRM} and len(step.nodes) > 1:
            raise UnknownStep("quorate simulates the death of this service on one node at a time")
        if step.kind == "reboot":
            return self._rebooted(course, step.nodes)
        if step.kind == "fail":
            service_in(step.service, [*self.guests], "HA guest")
            raise UnknownStep(
                "quorate does not model a guest that fails by itself, which Proxmox VE restarts "
                "and relocates as often as max_restart and max_relocate allow"
            )
        if step.kind in OWN_KINDS:
            is_entering = step.kind in {"standby", "maintenance"}
            _refuse_change_of_mode(course, step.nodes, is_entering=is_entering)
            return [self._in_mode(course, step.nodes, is_entering=is_entering)]
        if reason := quorum.why_open(cluster, [step]):
            raise Undecided(reason)
        if step.kind == "shutdown":
            return self._shut_down(course, step.nodes, reboot=False)
        effects = {"freeze": self._frozen, "thaw": self._thawed, "kill": self._killed}
        if effect := effects.get(step.kind):
            ends = [after for one in self._after(course, step.after) for after in effect(one, step)]
            return [*ends, *map(self._synced, course.after_quick_restart(step))]
        return map(self._synced, course.after_step(step))

    def _frozen(self, course: Course, step: quorum.QuorumStep) -> Iterable[Course]:
        """Reset frozen nodes that have a hardware watchdog, and pause software watchdogs (G1)."""
        if self.config.disarmed:
            return [course]
        reset = step.nodes.intersection(self.config.cluster.hardware_watchdogs)
        dormant = (step.nodes - reset) & self._watched(course)
        members = {*map(self.node.get, dormant)}
        course = self._each(course, lambda _, s: [{**s, "watched": s["watched"] - members}])
        return self._reset(replace(course, dormant=course.dormant | dormant), reset)

    def _thawed(self, course: Course, step: quorum.QuorumStep) -> Iterator[Course]:
        """Resume the guests of thawed nodes, whose LRM may regain its lock before a reset (G2)."""
        waking, woken = step.nodes & course.dormant, []
        for guest, (number, member) in self.guests.items():
            places = (names_of(state["runs"][member]) for state in course.states[number])
            if nodes := _NONE.union(*(p for p in places if len(p) > 1 and p & waking)):
                woken.append((guest, nodes & waking, nodes - waking))
        members = {*map(self.node.get, waking)}
        course = self._each(course, lambda _, s: [{**s, "watched": s["watched"] | members}])
        course = replace(course, dormant=course.dormant - waking, woken=(*course.woken, *woken))
        for size in range(len(waking), -1, -1):
            for some in itertools.combinations(sorted(waking), size):
                yield from self._reset(course, frozenset(some))

    def _killed(self, course: Course, step: quorum.QuorumStep) -> Iterator[Course]:
        """Apply the effects of a killed program (G3, G4). `_fired` handles a blocked LRM."""
        if step.service == WATCHDOG_MUX and not self.config.disarmed:
            yield from self._reset(course, step.nodes)
            return
        yield course
        if step.service == CRM and not self.config.disarmed:
            for manager in sorted(step.nodes & names_of(course.votes["quorate"])):
                yield from self._reset(course, frozenset({manager}))
        yield from map(self._synced, course.after_restart(step))

    def _reset(self, course: Course, nodes: Nodes) -> Iterator[Course]:
        return map(self._synced, replace(course, reset=course.reset | nodes).after_fencing(nodes))

    def _rebooted(self, course: Course, nodes: Nodes) -> Iterator[Course]:
        for down in self._shut_down(course, nodes, reboot=True):
            # The node may be back before anybody acts on its absence.
            for slow in (down, *self._settled(down)):
                yield from self._started(slow, nodes)

    def _each(
        self, course: Course, step: Callable[[_Part, SpecState], Iterable[SpecState | None]]
    ) -> Course:
        states = (
            _distinct(after for state in states for after in step(part, state))
            for part, states in zip(self.parts, course.states, strict=True)
        )
        return replace(course, states=tuple(states))

    def _in_mode(self, course: Course, nodes: Nodes, *, is_entering: bool) -> Course:
        action = "enter_maintenance" if is_entering else "leave_maintenance"
        for node in map(self.node.__getitem__, nodes):
            course = self._each(course, lambda part, s, n=node: [part.do(s, action, node=n) or s])  # type: ignore[misc]
        maintenance = course.maintenance | nodes if is_entering else course.maintenance - nodes
        return replace(course, maintenance=maintenance, perhaps=course.perhaps - maintenance)

    def _synced(self, course: Course) -> Course:
        """Copy the course's new membership into the states of its guests."""
        votes, down = course.votes, frozenset(self.node) - course.situation.running
        course = replace(course, perhaps=course.perhaps - down, restarted=course.restarted | down)
        course = replace(course, waiting=course.waiting - down, dormant=course.dormant - down)
        # A node whose corosync is silent keeps its guests, like a node without quorum.
        up = {self.node[name] for name in course.situation.running}
        rings = {**votes["ring"], **{node: {node} for node in up - votes["running"]}}
        hosts = {**votes, "running": up, "ring": rings}
        return self._each(course, lambda part, s: [part.follow(s, hosts)])

    def _after(self, course: Course, after: Situation) -> Iterator[Course]:
        return map(self._synced, course.after_change(after))

    def _started(
        self, course: Course, nodes: Nodes, *, keeps_sides: bool = False
    ) -> Iterator[Course]:
        after = replace(course.situation, running=course.situation.running | nodes)
        return map(self._synced, course.after_change(after, keeps_sides=keeps_sides))

    def _shut_down(self, course: Course, nodes: Nodes, *, reboot: bool) -> Iterator[Course]:
        """Shut the nodes down, except those in maintenance mode that cannot be emptied (M1)."""
        if self.config.shutdown_policy == "migrate":
            draining = (nodes & names_of(course.votes["quorate"])) - course.maintenance
            course = self._in_mode(course, draining, is_entering=True)
            course = self._each(replace(course, draining=course.draining | draining), _Part.at_rest)
        courses = [(course, _NONE)]
        for name in sorted(nodes):
            node, following = self.node[name], []
            for one, down in courses:
                stopped = self._each(
                    one,
                    lambda part, s, n=node: [part.do(s, "shut_down", node=n, reboot=reboot)],  # type: ignore[misc]
                )
                if all(stopped.states):
                    following.append((stopped, down | {name}))
                is_held = any(
                    node in runs for ss in one.states for s in ss for runs in s["runs"].values()
                )
                if is_held and name in one.maintenance:
                    following.append((replace(one, waiting=one.waiting | {name}), down))
            courses = following
        for one, down in courses:
            yield from self._after(
                one, replace(one.situation, running=one.situation.running - down)
            )

    def _settled(self, course: Course) -> Iterator[Course]:
        """Yield the courses after watchdogs fire, guests are recovered and reset nodes boot."""
        back = course.draining & course.restarted & names_of(course.votes["quorate"])
        back -= {
            n for n in back if any(self.node[n] in s["watched"] for ss in course.states for s in ss)
        }
        course = self._in_mode(
            replace(course, draining=course.draining - back), back, is_entering=False
        )
        for fired in self._fired(course):
            rested = self._each(fired, _Part.at_rest)
            down = fired.reset - fired.situation.running
            if down and self.boots_after_reset:
                # A node that was dropped because of a cut stays outside the membership.
                keeps_sides = down.isdisjoint(course.reset)
                for up in self._started(rested, down, keeps_sides=keeps_sides):
                    yield self._each(up, _Part.at_rest)
            else:
                yield rested

    def _fired(self, course: Course) -> Iterator[Course]:
        """Fire the watchdogs of blocked nodes, for each set of nodes that may be armed (W2)."""
        situation = course.situation
        working = names_of(course.votes["quorate"]) - without(situation, PMXCFS, LRM)
        blocked = situation.running - situation.frozen - working
        blocked = _NONE if self.config.disarmed else blocked
        certain = self.armed(course.states) & blocked
        unsure = sorted((self._watched(course) & blocked) - certain)
        for size in range(len(unsure) + 1):
            for some in itertools.combinations(unsure, size):
                reset = certain.union(some)
                idle = {self.node[name] for name in blocked - reset}
                fitting = self._each(course, partial(_without_watchdogs, idle))
                fitting = replace(fitting, perhaps=fitting.perhaps - names_of(idle))
                if not (all(fitting.states) and self._may_arm(fitting, reset)):
                    continue
                if reset:
                    for stopped in self._reset(fitting, reset):
                        yield from self._fired(stopped)
                else:
                    yield fitting

    def _may_arm(self, course: Course, nodes: Nodes) -> bool:
        """Whether there are enough guests to arm all these nodes at once."""
        needed = nodes - course.perhaps
        most = sum(
            self._copies[number] * max(len(names_of(state["watched"]) & needed) for state in states)
            for number, states in enumerate(course.states)
        )
        return nodes <= self._watched(course) and len(needed) <= most

    @staticmethod
    def _watched(course: Course) -> Nodes:
        watched = (names_of(state["watched"]) for states in course.states for state in states)
        return course.perhaps.union(*watched)

    def allows(self, course: Course, seen: Mapping[str, GuestStatus]) -> bool:
        """Whether these statuses of all HA guests are among those at the end of the course."""
        rules, stage = Rules.of(self.config), course.stages[-1]
        for guest in seen:
            related = rules.related([guest])
            rows = zip(*(self.statuses(stage, other) for other in related), strict=True)
            if tuple(seen[other] for other in related) not in rows:
                return False
        return True
