"""Follows given steps: after each, corosync counts the votes, and fencing runs in every order."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from itertools import product
from typing import NamedTuple, Self

from quorate.checker.faults import Step, Steps
from quorate.families.corosync.explanation import Standings, quorate_rings
from quorate.families.corosync.model import Simulation
from quorate.families.corosync.what_if.answer import ORDER_OF_MESSAGES
from quorate.families.corosync.what_if.course import QuorumCourse
from quorate.families.corosync.what_if.partial import View, applied, kinds_of
from quorate.families.corosync.what_if.steps import QuorumStep, events_between, read_step, why_open
from quorate.families.kit.cluster import Nodes
from quorate.families.kit.names import StepError, bare
from quorate.families.kit.situation import Situation
from quorate.families.kit.steps import (
    OWN_KINDS,
    Undecided,
    UnknownStep,
    count_past,
    follow,
    service_in,
    word_and_rest,
)
from quorate.families.pacemaker.config import Config, Primitive
from quorate.families.pacemaker.failures import Reaction, reaction
from quorate.families.pacemaker.fencing.doubts import doubt_about
from quorate.families.pacemaker.fencing.rules import STOPPING, fencing_of
from quorate.families.pacemaker.fencing.settings import Kind
from quorate.families.pacemaker.fencing.simulation import Ending, endings
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.units import Key
from quorate.families.pacemaker.what_if.silent import (
    fault_support,
    reset_by_watchdog,
    silent_nodes,
    with_silent,
)
from quorate.families.pacemaker.what_if.simulation import Placed, placements, running
from quorate.spec.interpreter import SpecState
from quorate.text import enumerated, written

WHO_FENCES_FIRST = "which side fences first"
_LOCKED = (
    "with shutdown-lock, the resources of a cleanly shut down node stay stopped, which quorate "
    "does not simulate"
)
_MOST_COURSES = 128
_NONE: Nodes = frozenset()


class Failure(NamedTuple):
    """A primitive that keeps failing on a node."""

    primitive: str
    node: str
    reaction: Reaction


@dataclass(frozen=True)
class Stage:
    """The votes just after a step, and how fencing then ends."""

    votes: Standings
    ending: Ending
    situation: Situation
    view: View
    standby: Nodes


@dataclass(frozen=True)
class Course(QuorumCourse):
    """One way in which the steps can go. The `cleared` nodes are down and need no fencing. `fenced`
    and `reset` have not been started since, nor have those `in_lost_site`. `causes` are what was
    open on the way. `overlaps` has the nodes that were active although others had taken over,
    each time with those others."""

    standby: Nodes
    cleared: Nodes = _NONE
    fenced: Nodes = _NONE
    reset: Nodes = _NONE
    in_lost_site: Nodes = _NONE
    failures: tuple[Failure, ...] = ()
    causes: tuple[str, ...] = ()
    stages: tuple[Stage, ...] = ()
    overlaps: tuple[tuple[Nodes, Nodes], ...] = ()
    steps: tuple[QuorumStep, ...] = ()
    devices_respond: bool = False
    """Whether fence devices in a lost or isolated site are assumed to respond."""

    @property
    def silent(self) -> Nodes:
        return silent_nodes(self.situation, self.view)

    @property
    def responsive(self) -> Situation:
        """The situation that Pacemaker sees, in which the silent nodes have crashed."""
        return replace(
            self.view.seen or self.situation, running=self.situation.running - self.silent
        )

    @property
    def ending(self) -> Ending:
        return self.stages[-1].ending

    def fencing_themselves(self, config: Config) -> Nodes:
        """Return the nodes that count as running, although they may have self-fenced (N6)."""
        if not (config.stonith_enabled and config.no_quorum_policy == "suicide"):
            return _NONE
        return self.responsive.running.difference(*self.ending.rings)

    def configured(self, config: Config) -> Config:
        """Return the configuration with the standby modes and fail counts after the steps."""
        return _configured(config, self.standby, self.failures)

    def _branches(self, after: Situation, ends: Sequence[tuple[SpecState, View]]) -> list[Self]:
        """The courses that continue this one. Also record why the votes can differ, and drop the
        fail counts of nodes that are down."""
        is_open = len(ends) > len({view for _, view in ends})
        causes = (*self.causes, ORDER_OF_MESSAGES) if is_open else self.causes
        failures = tuple(f for f in self.failures if f.node in after.running)
        courses = super()._branches(after, ends)
        return [replace(course, causes=causes, failures=failures) for course in courses]


@lru_cache(maxsize=64)
def _configured(config: Config, standby: Nodes, failures: tuple[Failure, ...]) -> Config:
    standby |= {f.node for f in failures if f.reaction.effect == "empties_node"}
    if not failures and standby == _in_standby(config):
        return config

    def counted(member: Primitive) -> Primitive:
        own = (f for f in failures if f.primitive == member.name and f.reaction.effect == "moves")
        counts = dict(member.fail_counts) | {f.node: member.migration_threshold for f in own}
        return replace(member, fail_counts=tuple(counts.items()))

    return replace(
        config,
        nodes=tuple(replace(node, standby=node.name in standby) for node in config.nodes),
        resources=tuple(
            replace(resource, members=tuple(map(counted, resource.members)))
            for resource in config.resources
        ),
    )


def _in_standby(config: Config) -> Nodes:
    return frozenset(node.name for node in config.nodes if node.standby)


@lru_cache(maxsize=4096)
def placed_without(config: Config, goal: Key, lost: Nodes, *others: Key) -> list[Placed]:
    """Return every placement of the goals without the `lost` nodes, or raise `Undecided`."""
    return placements(config, [goal, *others], lost)


def courses_of(
    config: Config, steps: Steps, *, devices_respond: bool = False
) -> tuple[list[Course], set[str]]:
    """Return every course of the steps, and their kinds. Raises `StepError` or `Undecided`."""
    cluster, now = config.corosync, config.corosync.now
    if config.shutdown_lock and count_past(steps) and now and now.down:
        raise Undecided(f"a node is down now; {_LOCKED}")
    healthy, kinds = Situation.healthy(cluster), set[str]()
    start = Course(cluster, healthy, Simulation.of(cluster).initial(), _in_standby(config))
    start = replace(start, devices_respond=devices_respond)
    # The nodes that no step has taken down, although fencing may have.
    said, ordered = healthy.running, healthy

    def take(courses: list[Course], given: Step) -> list[Course]:
        nonlocal said, ordered
        word, rest = word_and_rest(given.text)
        is_start = bare(word) == "start" and " on " not in rest.lower() and not given.parts
        up = frozenset.intersection(*(c.situation.running for c in courses)) if is_start else said
        before = replace(ordered, running=up)
        step = read_step(given, cluster, before, OWN_KINDS, fault_support(config))
        gone, back = up - step.after.running, step.after.running - up
        said = (said - gone) | back
        earlier, ordered = ordered, replace(step.after, running=said)
        if is_start:
            # The nodes that only some outcomes have fenced keep their faults in the others.
            ordered = replace(
                ordered,
                frozen=earlier.frozen - back,
                killed=frozenset(pair for pair in earlier.killed if pair[1] not in back),
            )
        kinds.update(kinds_of(step))
        following = []
        for course in courses:
            after = applied(course.situation, earlier, ordered)
            after = replace(after, running=(course.situation.running - gone) | back)
            following += _following(
                config, replace(course, steps=(*course.steps, step)), step, after
            )
        if len(following) > _MOST_COURSES:
            raise Undecided("these steps have too many possible outcomes")
        return following

    first = [*_fenced(config, start)]
    return [first, *follow(steps, first, take)][-1], kinds


def _following(config: Config, course: Course, step: QuorumStep, after: Situation) -> list[Course]:
    cluster, before = config.corosync, course.situation
    started = after.running - before.running
    if reason := next(_reasons(config, course, step, after), ""):
        raise UnknownStep(reason)
    if step.kind == "fail":
        return [*_failed(config, course, step.service)]
    if step.kind in OWN_KINDS:
        is_entering = step.kind == "standby"
        standby = course.standby | step.nodes if is_entering else course.standby - step.nodes
        if standby == course.standby:
            raise StepError("this changes nothing; leave the step out")
        course = replace(course, standby=standby)
    if step.kind == "force":
        events = step.events if step.nodes <= after.running else ()
    else:
        events = (
            tuple(events_between(cluster, before, after))
            if after != before and not step.is_partial
            else ()
        )
    if reason_open := why_open(cluster, [replace(step, after=after, events=events)]):
        raise Undecided(reason_open)
    cleared = course.cleared
    if step.kind in {"shutdown", "stop"}:
        # Across a split, nobody hears that a node leaves in order.
        hearing = course.ending.rings if len(before.partitions) > 1 else before.partitions
        cleared = cleared.union(*(ring - after.running for ring in hearing if ring & after.running))
    if started and not before.running:
        # F5: the first nodes to start know nothing of the others.
        cleared = _NONE if config.startup_fencing else frozenset(config.names)
    with_site = step.nodes if step.kind == "lose-site" else _NONE
    with_site |= cluster.nodes_in(*step.given.hit_by("lose-site"))
    course = replace(
        course,
        in_lost_site=(course.in_lost_site | with_site) - started,
        cleared=cleared - after.running,
        fenced=course.fenced - started,
        reset=course.reset - started,
    )
    # A node that wakes finds out that it was fenced, and SBD resets it (G4).
    waking = (before.frozen - after.frozen) & after.running
    course = _with_overlap(course, waking)
    if fencing_of(config).has_watchdog and (late := waking & course.ending.surviving):
        course = replace(course, reset=course.reset | late, cleared=course.cleared | late)
        after = replace(after, running=after.running - late)
    counted = course.after_step(replace(step, after=after, events=events))
    courses = [fenced for one in counted for fenced in _fenced(config, one)]
    if any(started & one.ending.reset for one in courses):
        raise UnknownStep("quorate does not simulate SBD on a node that starts without quorum")
    return courses


def _with_overlap(course: Course, active: Nodes) -> Course:
    """Record that these nodes still run their resources, if other nodes have taken over."""
    active -= course.ending.unclean
    if not (active and course.ending.rings):
        return course
    return replace(course, overlaps=(*course.overlaps, (active, _NONE.union(*course.ending.rings))))


def _reasons(config: Config, course: Course, step: QuorumStep, after: Situation) -> Iterator[str]:
    """Why the model does not say what follows."""
    ending, is_split = course.ending, len(after.partitions) > 1 or bool(after.cuts)
    if step.kind in {"maintenance", "end-maintenance"}:
        yield (
            "in Pacemaker, node maintenance leaves resources in place and unmanaged, which "
            'quorate does not simulate; use "standby" to move them away'
        )
    if step.kind in OWN_KINDS and (is_split or ending.unclean or not ending.rings):
        yield "quorate simulates this step only in a quorate cluster with no pending fencing"
    if any(failure.reaction.effect == "stays" for failure in course.failures):
        yield "quorate does not simulate steps after a resource has failed and was not recovered"
    gone = course.situation.running - after.running
    if config.shutdown_lock and step.kind in {"shutdown", "stop"} and gone - course.standby:
        yield _LOCKED
    stays_down = step.kind in {"crash", "lose-site", "lose-witness"} and not ending.rings
    if course.fencing_themselves(config) and (len(after.networks) > 1 or not stays_down):
        yield (
            "under this no-quorum-policy, nodes without quorum may have self-fenced, and quorate "
            "does not simulate further steps"
        )
    if not config.stonith_enabled:
        return
    if course.view.unstable & course.situation.running:
        yield (
            "an unstable membership can cause any node to be fenced, so quorate does not simulate "
            "further steps"
        )
    if ending.surviving - course.situation.frozen or ending.rings[1:]:
        yield "quorate does not simulate steps after fencing has left two partitions running"
    if is_split and after.running - course.situation.running:
        yield (
            "quorate does not simulate a node that starts during a network partition; add a "
            '"heal" step first'
        )


def _fenced(config: Config, course: Course) -> Iterator[Course]:
    """Each way in which fencing and SBD end, as a further stage."""
    situation = course.situation
    if reset := reset_by_watchdog(config, situation, course.view):
        for one in replace(course, reset=course.reset | reset).after_fencing(reset):
            yield from _fenced(config, one)
        return
    votes = course.standings
    silent = course.silent
    rings = tuple(tuple(n for n in ring if n not in silent) for ring in quorate_rings(votes))
    rings = tuple(filter(None, rings))
    if reason := next(
        filter(None, _doubts(config, replace(course, situation=course.responsive), rings)), ""
    ):
        raise Undecided(reason)
    ends = [
        with_silent(config, ending, silent, situation.frozen)
        for ending in _endings(config, course.responsive, rings, course.cleared)
    ]
    for ending in ends:
        off = ending.fenced | ending.reset
        after = replace(situation, running=situation.running - off)
        is_cleared = ending.rings and not ending.unclean
        ended = replace(
            course,
            cleared=frozenset(config.names) - after.running
            if is_cleared
            else course.cleared | ending.fenced,
            fenced=course.fenced | (ending.fenced - course.reset),
            reset=course.reset | ending.reset,
            causes=(*course.causes, WHO_FENCES_FIRST) if ends[1:] else course.causes,
            stages=(*course.stages, Stage(votes, ending, situation, course.view, course.standby)),
        )
        ended = _with_overlap(ended, silent - off - situation.frozen)
        for one in ended.after_fencing(off):
            if off & silent & votes.keys():
                # A node without Pacemaker votes until it is fenced, so the others count again.
                yield from _fenced(config, replace(one, stages=course.stages))
            else:
                yield one


_endings = lru_cache(maxsize=1024)(endings)


def _doubts(config: Config, course: Course, quorate: Sequence[Sequence[str]]) -> Iterator[str]:
    if not config.stonith_enabled:
        return
    is_split = len(course.situation.partitions) > 1
    if is_split or set(config.names) - course.situation.running - course.cleared:
        devices = {device.name for device in config.devices}
        yield from (s.reason for s in config.unmodelled if devices.intersection(s.resources))
        yield doubt_about(config, "crash")
    if is_split:
        yield from (doubt_about(config, "takeover"), doubt_about(config, "race"))
    if course.devices_respond:
        return
    acting = course.situation.partitions if config.no_quorum_policy == "ignore" else quorate
    for ring in acting:
        yield from _out_of_reach(config, course, frozenset(ring))


def _out_of_reach(config: Config, course: Course, ring: Nodes) -> Iterator[str]:
    """Yield a doubt for each node whose fence device may be lost or isolated with its site."""
    fencing, situation, local = fencing_of(config), course.situation, STOPPING - {Kind.DISK}
    reached = _NONE.union(*(network for network in situation.networks if network & ring))
    for node in config.corosync.nodes:
        name, site = node.name, node.site
        if site is None or name in ring | course.cleared or fencing.by_watchdog(name):
            continue
        # To isolate the only node of a site leaves the site connected.
        may_be_cut = situation.failed_links or name not in situation.isolated
        is_cut = may_be_cut and not reached & config.corosync.nodes_in(site)
        if not (is_cut or name in course.in_lost_site) or not fencing.fencers(name, ring):
            continue
        needed = [[d.name for d in way if fencing.kind(d) in local] for way in fencing.ways[name]]
        if all(needed):
            devices = enumerated([*dict.fromkeys(written(way[0]) for way in needed)], "or")
            fate = "lost" if name in course.in_lost_site else "isolated"
            yield (
                f"fencing {written(name)} needs {devices}, which may be {fate} with the site "
                f"{written(site)}; then {written(name)} stays UNCLEAN and nothing is recovered "
                "(quorate check assumes that fence devices respond)"
            )


def _failed(config: Config, course: Course, text: str) -> Iterator[Course]:
    """Yield a course for each member of the resource and each node where it can fail (R1, R2)."""
    names = [name for name, r in config.resource.items() if not r.members[0].is_fence_device]
    name, now = service_in(text, names, "resource"), course.configured(config)
    resource, scheduler = now.resource[name], scheduler_of(now)
    members = [
        replace(member, is_monitored=False) if member.name in config.unmonitored else member
        for member in now.members(name)
        if member.target_role != "Stopped"
    ]
    if not (members and (goal := scheduler.goal(resource))):
        raise StepError(f"{written(name)} is disabled; leave the step out")
    reasons = [s.reason for s in now.unmodelled if resource in map(now.resource.get, s.resources)]
    if resource.clone and resource.clone.is_unique:
        reasons.append("quorate does not model the failure of a globally unique clone")
    if reason := next(iter(reasons), scheduler.why_unknown([goal])):
        raise UnknownStep(reason)
    lost = frozenset(config.names) - course.ending.rings[0]
    places = _NONE.union(*(running(now, p)[goal] for p in placed_without(now, goal, lost)))
    if not places:
        raise UnknownStep(f"{written(name)} is not running at that step")
    # Of the members with one effect, the ban of the last must reach all before it.
    failing = {reaction(now, member).effect: member for member in members}
    causes = [*course.causes]
    if len(places) > 1:
        causes.append(f"where {written(name)} runs")
    if len(failing) > 1:
        causes.append(f"which member of {written(name)} fails")
    for node, member in product(filter(places.__contains__, config.names), failing.values()):
        failure = Failure(member.name, node, reaction(now, member))
        after = course.situation
        if failure.reaction.effect == "fences_node":
            if not fencing_of(config).can_fence(course.ending.rings[0] - {node}, node):
                raise UnknownStep(
                    f"{failure.reaction.reason}, and no other node can fence its node"
                )
            after = replace(after, running=after.running - {node})
        failed = replace(course, failures=(*course.failures, failure), causes=tuple(causes))
        for one in failed.after_change(after):
            off = course.situation.running - after.running
            yield from _fenced(config, replace(one, fenced=one.fenced | off))
