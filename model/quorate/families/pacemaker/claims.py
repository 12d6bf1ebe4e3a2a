"""The claims about a Pacemaker cluster: those about quorum, and those that fencing, placement and
order add or change."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import lru_cache
from itertools import chain
from typing import Any

from quorate.checker.claim import Claim, Expectation, SideCondition
from quorate.checker.specs import SpecMutant
from quorate.errors import Place
from quorate.families.common.votequorum import claims as quorum
from quorate.families.pacemaker import spec
from quorate.families.pacemaker.config import Config, Resource, Unmodelled
from quorate.families.pacemaker.failures import is_asked
from quorate.families.pacemaker.fencing.claims import (
    is_taken_for_stopped,
    no_dual_activity,
    why_race_is_unknown,
    with_doubt,
    with_fencing,
)
from quorate.families.pacemaker.fencing.rules import fencing_of
from quorate.families.pacemaker.notes import sets_pingd
from quorate.families.pacemaker.ordering import closure, ordering_of
from quorate.families.pacemaker.placement import Key, scheduler_of
from quorate.families.pacemaker.scenarios import PacemakerScenario
from quorate.text import enumerated, written

_BACK = "Do resources come back if a node crashes?"
_FAILS = "Do resources leave a node on which they keep failing?"
_ORDER = "Do resources start and stop in the right order, beside what they use?"
_STAYS = "Do resources stay where they are when a crashed node returns?"
_RANKS = {_BACK: -2, _FAILS: 19, _ORDER: 20, _STAYS: 21}


@lru_cache(maxsize=4)
def claims_of(config: Config) -> tuple[Claim, ...]:
    """The most important first."""
    scheduler = scheduler_of(config)
    services = [
        resource
        for resource in config.resources
        if scheduler.goal(resource) and not any(m.is_fence_device for m in resource.members)
    ]
    single = [r for r in services if len(config.nodes) > 1 and _has_one_owner(config, r)]
    recovering = [
        resource
        for resource in services
        if len(config.nodes) > 1
        and (_moves(config, resource) or any(map(scheduler.shares_a_disk, resource.members)))
    ]
    claims = (
        *(_comes_back(config, resource) for resource in recovering),
        *(no_dual_activity(config, resource) for resource in single),
        *(_runs_once(config, r) for r in services if r not in single and _is_unique(config, r)),
        *(with_fencing(config, claim) for claim in quorum.quorum_claims(config.corosync)),
        *(_leaves(config, resource) for resource in single if is_asked(config, resource)),
        *_acyclic(config),
        *(claim for resource in services for claim in _order_claims(config, resource)),
        *(_stays(config, resource) for resource in single if scheduler.preferences(resource)),
    )
    return tuple(with_doubt(config, claim) for claim in claims)


def _moves(config: Config, resource: Resource) -> bool:
    """A clone with an instance for each node does not fail over."""
    goal, clone = scheduler_of(config).goal(resource), resource.clone
    if clone and _is_unique(config, resource) and (clone.clone_max or clone.node_max > 1):
        return True
    return bool(goal and (goal.is_promoted or scheduler_of(config).units[goal].instances == 1))


def _is_unique(config: Config, resource: Resource) -> bool:
    """Its instances are services of their own."""
    clone = resource.clone
    is_unique = clone is not None and clone.is_unique and clone.clone_max != 0
    return is_unique and not resource.is_promotable and len(config.nodes) > 1


def _runs_once(config: Config, resource: Resource) -> Claim:
    name = written(resource.name)
    return replace(
        no_dual_activity(config, resource),
        sentence=f"no instance of {name} runs on two nodes at once",
        violation=f"an instance of {name} runs on two nodes",
    )


def _has_one_owner(config: Config, resource: Resource) -> bool:
    scheduler = scheduler_of(config)
    goal = scheduler.goal(resource)
    return bool(goal and scheduler.units[goal].instances == 1 and _moves(config, resource))


def _claim(scenario: PacemakerScenario, method: str, topic: str, **parts: Any) -> Claim:
    return scenario.claim(method, topic, topic_rank=_RANKS[topic], **parts)


def _assumed(config: Config, cone: Sequence[Key]) -> str:
    """What agents and other sites are taken to do."""
    units = scheduler_of(config).units
    rules = (c for key in cone for c in units[key].locations if c.score < 0 and c.condition)
    assumptions = sorted(
        {f"the rule {written(c.condition)} bans no node" for c in rules if not c.now}
    )
    if any(c.now for key in cone for c in units[key].locations if c.score < 0):
        assumptions = [f"{text} but those that it bans now" for text in assumptions]
    if any(key.is_promoted for key in cone):
        assumptions.insert(0, "replicas are in sync, so that their agent lets each be promoted")
    resources = {config.resource[key.primitive].name for key in cone}
    tickets = (t for t in config.tickets if config.resource[t.resource].name in resources)
    assumptions += sorted({f"this site has the ticket {written(t.name)}" for t in tickets})
    return ", and that ".join(assumptions)


def _conditions(config: Config, cone: Sequence[Key]) -> Iterator[str]:
    """The assumptions that the files do not bear out, although they may come true in time."""
    units = scheduler_of(config).units
    has_ping = any(map(sets_pingd, config.primitive.values()))
    for key in cone:
        for rule in (location for location in units[key].locations if location.score < 0):
            if rule.now == "holds until a takeover":
                what = f"the rule of {written(rule.id)} ceases to hold on {written(rule.node)}"
                yield f"{what} in a takeover"
            elif "not_defined pingd" in rule.condition and not has_ping and not rule.now:
                yield "something other than a ping resource sets pingd"
        member = config.primitive[key.primitive]
        if key.is_promoted and (scored := dict(member.promotion_scores)):
            for node in (node for node in member.running_on if node not in scored):
                yield f"{written(member.name)} gets a promotion score on {written(node)}"


def _provided(conditions: Iterator[str]) -> SideCondition | None:
    distinct = [*dict.fromkeys(conditions)]
    return SideCondition(enumerated(distinct)) if distinct else None


def _comes_back(config: Config, resource: Resource) -> Claim:
    scenario, scheduler = PacemakerScenario(config, "crash", resource.name), scheduler_of(config)
    cone, name = scheduler.cone(scenario.goals), written(resource.name)
    state = "is promoted" if resource.is_promotable else "runs"
    can_start = scenario.cut.constants["can_start"]
    if _is_unique(config, resource):
        state = "runs all its instances"
    return _claim(
        scenario,
        "comes_back",
        _BACK,
        cover="has_crashed" if can_start else "",
        path=("schedule", "crash"),
        name="comes-back-after-crash",
        sentence=f"after the crash of any one node, {name} {state} again",
        why="that is what the cluster is for",
        violation=f"{name} stays down",
        assuming=_assumed(config, cone),
        provided=_provided(_conditions(config, cone)),
        mutants=(_leaves_stopped(scenario),) if scenario.cut.constants["can_be_fenced"] else (),
        depth_bound=5,
    )


def _leaves_stopped(scenario: PacemakerScenario) -> SpecMutant:
    broken = spec.may_leave_stopped(scenario.problem.specs[0])
    return SpecMutant("LEAVES_STOPPED", "the scheduler may use no node", broken)


def _leaves(config: Config, resource: Resource) -> Claim:
    scenario, name = PacemakerScenario(config, "failure", resource.name), written(resource.name)
    cone, constants = scheduler_of(config).cone(scenario.goals), scenario.cut.constants
    moving = (
        f"{'the promoted ' * key.is_promoted}{written(config.resource[key.primitive].name)} "
        "leaves the node too, as its scores decide"
        for key in scenario.failures.assumed_to_move
    )
    can_fail = constants["can_start"] and not constants["has_rivals"]
    state = "is promoted" if resource.is_promotable else "runs"
    return _claim(
        scenario,
        "runs_elsewhere",
        _FAILS,
        cover="has_failed" if can_fail else "",
        name="moves-after-failure",
        sentence=f"if {name} keeps failing on its node, it {state} on another",
        why="a node can be up and still unable to run it",
        violation=f"{name} stays down",
        assuming=_assumed(config, cone),
        provided=_provided(chain(_conditions(config, cone), moving)),
        # To block or stop after a failure is a choice that vendors recommend for some designs.
        expectation=Expectation.OPEN,
        mutants=(_leaves_stopped(scenario),) if can_fail else (),
        depth_bound=4,
    )


def _acyclic(config: Config) -> Iterator[Claim]:
    scenario = PacemakerScenario(config, "all")
    if scenario.tasks:
        yield _claim(
            scenario,
            "goes_on",
            _ORDER,
            name="acyclic",
            sentence="no action waits for itself",
            why="the scheduler drops a transition with such a loop",
            violation="actions wait for each other",
            depth_bound=len(scenario.tasks) + 1,
        )


def _order_claims(config: Config, resource: Resource) -> Iterator[Claim]:
    name = written(resource.name)
    skips = SpecMutant("SKIPS_ORDERS", "no action waits for another", spec.SkipsOrders)
    for scenario, parts in (
        (
            PacemakerScenario(config, "start", resource.name),
            {
                "name": "online-needs-dependencies",
                "sentence": f"nothing of {name} starts before what it needs is started or promoted",
                "why": "the start fails, or uses an empty mount point",
                "violation": "a resource starts before what it needs",
            },
        ),
        (
            PacemakerScenario(config, "stop", resource.name),
            {
                "name": "offline-in-reverse",
                "sentence": f"nothing that {name} needs is stopped or demoted while it is in use",
                "why": "the stop fails, and a failed stop gets the node fenced",
                "violation": "a resource is taken from another that still uses it",
            },
        ),
    ):
        if scenario.demands:
            more = {"mutants": (skips,), "depth_bound": len(scenario.tasks) + 1}
            yield _claim(scenario, "needs_come_first", _ORDER, cover="has_begun", **parts, **more)
    scenario = PacemakerScenario(config, "beside", resource.name)
    if scenario.uses:
        yield _claim(
            scenario,
            "runs_with_dependencies",
            _ORDER,
            cover="is_running" if scenario.cut.constants["can_start"] else "",
            sentence=f"{name} is placed only where the devices and file systems that it uses are",
            why="an order says nothing about nodes",
            violation=f"{name} is placed apart from what it uses",
            depth_bound=5,
        )


def _stays(config: Config, resource: Resource) -> Claim:
    name = written(resource.name)
    return _claim(
        PacemakerScenario(config, "failback", resource.name),
        "stays",
        _STAYS,
        cover="has_failed_over",
        name="stays-after-failover",
        sentence=f"{name} does not move back when its crashed node returns",
        why="moving back is a second outage, at a time that nobody chose",
        violation=f"{name} moves back",
        expectation=Expectation.OPEN,
        depth_bound=4,
    )


def why_unknown(config: Config, claim: Claim) -> str | None:
    scenario = claim.scenario
    if not isinstance(scenario, PacemakerScenario):
        return quorum.why_unknown(config.corosync, claim)
    settings = [*_touching(scenario)]
    reason = None
    scheduler = scheduler_of(config)
    if scenario.kind in {"crash", "failure", "beside", "failback"}:
        reason = scheduler.why_unknown(scenario.placed)
    if scenario.kind == "failback" and not reason:
        moving = scheduler.companions(scenario.resource)
        if any(scheduler.crowding(Key(other.members[0].name)) for other in moving):
            reason = (
                f"quorate does not model the failback of {written(scenario.about)} among full nodes"
            )
    reason = reason or next((setting.reason for setting in settings), None)
    if scenario.kind == "race":
        reason = reason or why_race_is_unknown(config)
    if _involves_fencing(scenario) and config.corosync.unmodelled:
        reason = config.corosync.unmodelled[0].reason
    return None if reason and _fails_anyway(scenario, settings) else reason


def _involves_fencing(scenario: PacemakerScenario) -> bool:
    if scenario.kind == "failure":
        return "fences_node" in scenario.failures.failing
    return scenario.kind in {"takeover", "race", "crash"}


def _touching(scenario: PacemakerScenario) -> Iterator[Unmodelled]:
    """The settings that are not modelled, and can affect the claim."""
    config = scenario.subject
    primitives: list[str] = []
    reaches = {"all"}
    match scenario.kind:
        case "crash" | "failure" | "beside" | "failback":
            primitives = [key.primitive for key in scheduler_of(config).cone(scenario.placed)]
            reaches.add("placement")
        case "takeover":
            primitives = [scenario.about]
        case "start" | "stop":
            primitives = [operation.primitive for operation in scenario.tasks]
        case "all":
            primitives = [then.primitive for then in ordering_of(config).waits]
    if scenario.kind == "failure":
        reaches.add("failure")
    if _involves_fencing(scenario) and config.stonith_enabled:
        primitives += (device.name for device in config.devices)
    names = _resources(config, primitives)
    for setting in (setting for setting in config.unmodelled if setting.reach in reaches):
        if not setting.resources or names & _resources(config, setting.resources):
            yield setting


def _resources(config: Config, names: Sequence[str]) -> set[str]:
    return {config.resource[name].name for name in names if name in config.resource}


def _fails_anyway(scenario: PacemakerScenario, settings: Sequence[Unmodelled]) -> bool:
    """Whether the spec is sure to refute the claim, for a cause apart from the `settings`."""
    config, ordering = scenario.subject, ordering_of(scenario.subject)
    known = [setting for setting in settings if not setting.repairs_nothing]
    match scenario.kind:
        case "takeover":
            return _runs_twice_anyway(scenario) or (not known and is_taken_for_stopped(scenario))
        case "race":
            return not (known or config.corosync.unmodelled) and _race_is_lost(scenario)
        case "crash":
            own = {scenario.about, *_resources(config, [device.name for device in config.devices])}
            if any(not s.resources or own & _resources(config, s.resources) for s in known):
                return False
            return _stays_down_anyway(scenario, settings)
        case "start" | "stop":
            pairs = scenario.demands
            return not known and any(a not in closure([b], ordering.before) for a, b in pairs)
        case "all":
            return not known and bool(ordering.stuck)
        case _:
            return False


def _runs_twice_anyway(scenario: PacemakerScenario) -> bool:
    """Without fencing, the others start it while a node that is cut off still stops it."""
    config, resource = scenario.subject, scenario.resource
    if config.stonith_enabled or resource.members[0].agent == "bundle":
        return False
    hosts = scheduler_of(config).ever_possible(scenario.goals[0])
    ignores = config.no_quorum_policy == "ignore"
    return len(hosts) > 1 and (ignores or hosts <= fencing_of(config).quorate_after_crash)


def _race_is_lost(scenario: PacemakerScenario) -> bool:
    """Two nodes can fence each other, and nothing delays either."""
    config, fencing = scenario.subject, fencing_of(scenario.subject)
    if scenario.about != "partition" or len(config.nodes) != 2 or not config.stonith_enabled:
        return False
    devices = {device.name for device in config.devices}
    return (
        not any(devices & _resources(config, setting.resources) for setting in config.unmodelled)
        and not any(device.doubts for device in config.devices)
        and not (fencing.uses_sbd or fencing.stagger or any(map(fencing.sooner, config.names)))
        and all(fencing.can_fence(frozenset(config.names) - {n}, n) for n in config.names)
    )


def _stays_down_anyway(scenario: PacemakerScenario, settings: Sequence[Unmodelled]) -> bool:
    """It has at most one node, or may be on one whose crash nobody recovers from."""
    config, scheduler, (goal,) = scenario.subject, scheduler_of(scenario.subject), scenario.goals
    is_understood = all(setting.repairs_nothing for setting in settings)
    reasons = {*scheduler.reasons_unknown([goal])}
    is_understood &= reasons <= {setting.reason for setting in settings}
    if len(scheduler.possible(goal) if is_understood else scheduler.allowed(goal)) <= 1:
        return True
    if config.corosync.unmodelled:
        return False
    devices = {device.name for device in config.devices}
    constants = scenario.cut.constants
    if (
        len(constants["instances"]) > 1
        or scenario.cut.is_limited
        or any(devices & _resources(config, s.resources) for s in settings)
    ):
        return False
    (unit,) = constants["instances"]
    chosen = constants["preferred" if constants["suits_all"][unit] else "certain"][unit]
    return bool(chosen - (constants["keeps_quorum"] & constants["can_be_fenced"]))


def place_of(config: Config, claim: Claim) -> Place | None:
    """The line that is most likely to blame."""
    scenario = claim.scenario
    if not isinstance(scenario, PacemakerScenario):
        return quorum.place_of(config.corosync, claim)
    if scenario.kind == "race":
        return next((device.place for device in config.devices), None)
    if scenario.kind == "all":
        return next((order.place for order in config.orders), None)
    resource = scenario.resource
    places = [resource.place, resource.members[0].place]
    shares = any(map(scheduler_of(config).shares_a_disk, resource.members))
    if (scenario.kind == "takeover" or shares) and not config.stonith_enabled:
        places.insert(0, config.places.get("stonith-enabled"))
    if scenario.kind == "crash":
        locations = scheduler_of(config).units[Key(resource.members[0].name)].locations
        places[:0] = (location.place for location in locations if location.score < 0)
    return next(filter(None, places), None)
