"""The claims about a Pacemaker cluster: those about quorum, and those that fencing, placement and
order add or change."""

from collections.abc import Iterator
from functools import lru_cache
from typing import Any

from quorate.checker.claim import Claim, Expectation
from quorate.checker.specs import SpecMutant
from quorate.errors import Place
from quorate.families.common.votequorum import claims as quorum
from quorate.families.pacemaker import spec
from quorate.families.pacemaker.config import Config, Resource
from quorate.families.pacemaker.fencing.claims import no_dual_activity, with_fencing
from quorate.families.pacemaker.ordering import ordering_of
from quorate.families.pacemaker.placement import Key, scheduler_of
from quorate.families.pacemaker.scenarios import PacemakerScenario
from quorate.text import written

_BACK = "Do resources come back if a node crashes?"
_ORDER = "Do resources start and stop in the right order, beside what they use?"
_STAYS = "Do resources stay where they are when a crashed node returns?"
_RANKS = {_BACK: -2, _ORDER: 20, _STAYS: 21}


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
    return (
        *(_comes_back(config, r) for r in services if len(config.nodes) > 1 and _moves(config, r)),
        *(no_dual_activity(config, resource) for resource in single),
        *(with_fencing(config, claim) for claim in quorum.quorum_claims(config.corosync)),
        *_acyclic(config),
        *(claim for resource in services for claim in _order_claims(config, resource)),
        *(_stays(config, resource) for resource in single if scheduler.preferences(resource)),
    )


def _moves(config: Config, resource: Resource) -> bool:
    """Several instances of a plain clone do not fail over."""
    goal = scheduler_of(config).goal(resource)
    return bool(goal and (goal.is_promoted or scheduler_of(config).units[goal].instances == 1))


def _has_one_owner(config: Config, resource: Resource) -> bool:
    scheduler = scheduler_of(config)
    goal = scheduler.goal(resource)
    return bool(goal and scheduler.units[goal].instances == 1 and _moves(config, resource))


def _claim(scenario: PacemakerScenario, method: str, topic: str, **parts: Any) -> Claim:
    return scenario.claim(method, topic, topic_rank=_RANKS[topic], **parts)


def _comes_back(config: Config, resource: Resource) -> Claim:
    scenario, scheduler = PacemakerScenario(config, "crash", resource.name), scheduler_of(config)
    cone, name = scheduler.cone(scenario.goals), written(resource.name)
    rules = (c for key in cone for c in scheduler.units[key].locations if c.score < 0)
    conditions = sorted({written(location.condition) for location in rules if location.condition})
    assumptions = [f"the rule {condition} bans no node" for condition in conditions]
    if any(key.is_promoted for key in cone):
        assumptions.insert(0, "replicas are in sync, so that their agent lets each be promoted")
    state = "is promoted" if resource.is_promotable else "runs"
    can_start = scenario.cut.constants["can_start"]
    mutant = SpecMutant("LEAVES_STOPPED", "the scheduler may use no node", spec.MayLeaveStopped)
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
        assuming=", and that ".join(assumptions),
        mutants=(mutant,) if scenario.cut.constants["can_be_fenced"] else (),
        depth_bound=5,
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
    if scenario.kind in {"takeover", "race", "crash"} and config.corosync.unmodelled:
        return config.corosync.unmodelled[0].reason
    scheduler, top = scheduler_of(config), config.resource
    names: set[str] = set()
    match scenario.kind:
        case "crash" | "beside" | "failback":
            goals = [
                *scenario.goals,
                *(key for _, key in scenario.uses if scenario.kind == "beside"),
            ]
            if reason := scheduler.why_unknown(goals):
                return reason
        case "takeover":
            names = {scenario.about}
        case "start" | "stop":
            names = {top[operation.primitive].name for operation in scenario.tasks}
        case "all":
            names = {top[then.primitive].name for then in ordering_of(config).waits}
    if scenario.kind in {"takeover", "race", "crash"}:
        names |= {top[device.name].name for device in config.devices}
    for setting in config.unmodelled:
        if not setting.resources or names & {top[n].name for n in setting.resources if n in top}:
            return setting.reason
    return None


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
    if scenario.kind == "takeover" and not config.stonith_enabled:
        places.insert(0, config.places.get("stonith-enabled"))
    if scenario.kind == "crash":
        locations = scheduler_of(config).units[Key(resource.members[0].name)].locations
        places[:0] = (location.place for location in locations if location.score < 0)
    return next(filter(None, places), None)
