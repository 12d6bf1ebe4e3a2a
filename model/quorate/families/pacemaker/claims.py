"""The claims about a Pacemaker cluster: those about quorum, and those that fencing, placement and
order add or change."""

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import lru_cache
from itertools import chain, combinations, pairwise
from typing import Any

from quorate.checker.claim import Claim, Expectation, SideCondition, StatedDoubt, Topic
from quorate.checker.faults import Step
from quorate.checker.specs.claims import SpecMutant
from quorate.errors import Place
from quorate.families.corosync import claims as quorum
from quorate.families.kit.promises import LINK_REMEDY, can_happen, dividing_links, promised
from quorate.families.pacemaker import spec
from quorate.families.pacemaker.config import Config, Location, Resource, UnmodelledForResources
from quorate.families.pacemaker.failures import is_asked
from quorate.families.pacemaker.fencing.claims import (
    no_dual_activity,
    why_race_is_unknown,
    with_doubt,
    with_fencing,
)
from quorate.families.pacemaker.fencing.host_lists import meant_for
from quorate.families.pacemaker.fencing.lead import priorities_differ
from quorate.families.pacemaker.fencing.rules import fencing_of
from quorate.families.pacemaker.followers import follower_of
from quorate.families.pacemaker.ordering import ordering_of
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.scenarios import PacemakerScenario, ResourceInSteps
from quorate.families.pacemaker.start_risks import start_risks
from quorate.families.pacemaker.units import Key
from quorate.text import enumerated, written

_IN_SYNC = "replicas are in sync, so the resource agent allows any of them to be promoted"
DEVICES_RESPOND = "fence devices still respond when a site is lost or isolated"
_STARTS_ANYWAY = "resources start although an order or colocation constraint is missing"
_BACK = Topic("Do resources recover if a node crashes?", "Resources", "recover from a node crash")
_FAILS = Topic(
    "Do resources move away from a node where they keep failing?",
    "Resources",
    "leave a node where they keep failing",
)
_ORDER = Topic(
    "Do resources start and stop in the right order, on the same node as their storage?",
    "Resources start and stop",
    "in order, on the same node as their storage",
)
_STAYS = Topic(
    "Do resources stay where they are when a crashed node returns?",
    "Resources",
    "stay in place when a crashed node returns",
)
_FOLLOWS = Topic(
    "Do resources follow their primary after a takeover?",
    "Resources",
    "follow their primary after a takeover",
)
_RANKS: dict[str, int] = {_BACK: -2, _FAILS: 19, _ORDER: 20, _STAYS: 21, _FOLLOWS: 22}
_MOST_TASKS = 200
"""The time to compile a transition grows with the square of its tasks, and at some 300 its formula
is nested too deeply. A lower limit would change the systems of more released certificates."""


def claims_of(config: Config) -> tuple[Claim, ...]:
    """Return the cluster's claims, the most important first."""
    # Equality ignores priorities and acceptances, because certificates do not store them.
    return _cached_claims(config, priorities_differ(config), config.corosync.accepted)


@lru_cache(maxsize=4)
def _cached_claims(config: Config, *_ignored_by_equality: object) -> tuple[Claim, ...]:
    scheduler = scheduler_of(config)
    services = services_of(config)
    single = [r for r in services if _has_one_owner(config, r)]
    unique = [r for r in services if _is_unique(config, r) and not _has_one_owner(config, r)]
    recovering = [
        resource
        for resource in services
        if len(config.nodes) > 1
        and (
            _moves(config, resource)
            or _is_confined(config, resource)
            or any(map(scheduler.shares_a_disk, resource.members))
        )
    ]
    claims = (
        *(_comes_back(config, resource) for resource in recovering),
        *(_runs_alone(config, resource) for resource in single),
        *(_runs_once(config, resource) for resource in unique),
        *(with_fencing(config, claim) for claim in quorum.quorum_claims(config.corosync)),
        *_outage_claims(config, services),
        *(_leaves(config, resource) for resource in single if is_asked(config, resource)),
        *_acyclic(config),
        *(claim for resource in services for claim in _order_claims(config, resource)),
        *(_stays(config, resource) for resource in single if scheduler.preferences(resource)),
        *(_follows(config, resource) for resource in single if follower_of(config, resource)),
    )
    return tuple(doubted(_with_start_risks(with_doubt(config, claim))) for claim in claims)


def services_of(config: Config) -> list[Resource]:
    """Return the resources that should be running, apart from fence devices."""
    wanted = filter(scheduler_of(config).goal, config.resources)
    return [r for r in wanted if not any(member.is_fence_device for member in r.members)]


def with_conditions_of_rules(config: Config, claim: Claim) -> Claim:
    """Add what every claim about a resource's recovery assumes of its rules and its agent."""
    scheduler = scheduler_of(config)
    goals = [*filter(None, [scheduler.goal(config.resource[claim.about])])]
    cone = scheduler.cone(goals)
    assumed = (text for text in _assumed(config, cone) if text != _IN_SYNC)
    return replace(
        claim,
        unconfirmed=(*claim.unconfirmed, *assumed),
        provided=_provided(_conditions(config, cone)),
        doubt=claim.doubt or next(_short_of_pings(config, cone), ""),
    )


def _moves(config: Config, resource: Resource) -> bool:
    """A clone with an instance for each node does not fail over."""
    goal, clone = scheduler_of(config).goal(resource), resource.clone
    if clone and _is_unique(config, resource) and (clone.clone_max or clone.node_max > 1):
        return True
    return bool(goal and (goal.is_promoted or scheduler_of(config).units[goal].instances == 1))


def _is_confined(config: Config, resource: Resource) -> bool:
    """Whether at most one node can run a clone, so that no other instance outlives a crash."""
    scheduler = scheduler_of(config)
    goal = scheduler.goal(resource)
    return goal is not None and len(scheduler.possible(goal)) <= 1


def _is_unique(config: Config, resource: Resource) -> bool:
    """Whether a resource is a clone whose instances are separate services."""
    clone = resource.clone
    is_unique = clone is not None and clone.is_unique and clone.clone_max != 0
    return is_unique and not resource.is_promotable and len(config.nodes) > 1


def _runs_alone(config: Config, resource: Resource) -> Claim:
    """Fencing cannot prevent dual activity if another resource has the same disk or address."""
    usual = no_dual_activity(config, resource)
    scenario = PacemakerScenario(config, "rivals", resource.name)
    if not scenario.rivalries:
        return usual
    rivalry = scenario.rivalries[0]
    return replace(
        usual,
        scenario=scenario,
        make_property=scenario.claim("runs_with_dependencies", usual.topic).make_property,
        make_cover=None,
        violation=f"{rivalry.owned.thing} is in use on two nodes",
        mutants=(),
        depth_bound=5,
        # The placement alone can refute this claim, but cannot prove it.
        doubt=f"{written(rivalry.first.primitive)} also uses {rivalry.owned.thing}",
    )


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
    is_single = goal is not None and scheduler.units[goal].instances == 1
    return is_single and len(config.nodes) > 1


def _claim(scenario: PacemakerScenario, method: str, topic: str, **parts: Any) -> Claim:
    return scenario.claim(method, topic, topic_rank=_RANKS[topic], **parts)


def _assumed(config: Config, cone: Sequence[Key]) -> tuple[str, ...]:
    """What agents and other sites are taken to do."""
    units = scheduler_of(config).units
    rules = (c for key in cone for c in units[key].locations if c.score < 0 and c.condition)
    assumptions = sorted(
        {f"the rule {written(c.condition)} bans no node" for c in rules if not c.now}
    )
    if any(c.now for key in cone for c in units[key].locations if c.score < 0):
        assumptions = [f"{text} other than those it currently bans" for text in assumptions]
    if any(key.is_promoted for key in cone):
        assumptions.insert(0, _IN_SYNC)
    resources = {config.resource[key.primitive].name for key in cone}
    tickets = (t for t in config.tickets if config.resource[t.resource].name in resources)
    assumptions += sorted({f"this site has the ticket {written(t.name)}" for t in tickets})
    return tuple(assumptions)


def _conditions(config: Config, cone: Sequence[Key]) -> Iterator[str]:
    """The assumptions that the files do not bear out, although they may come true in time."""
    units = scheduler_of(config).units
    for key in cone:
        lacking = dict[str, set[str]]()
        for rule in (location for location in units[key].locations if location.score < 0):
            if rule.now == "holds until a takeover":
                what = f"the rule of {written(rule.id)} stops matching {written(rule.node)}"
                yield f"{what} during a takeover"
            elif "not_defined pingd" in rule.condition and not config.sets_pingd and not rule.now:
                yield "something other than a ping resource sets pingd"
            elif rule.condition and not rule.now and rule.node not in units[key].bans:
                for name in _lacking_ping(config, rule):
                    lacking.setdefault(name, set()).add(written(rule.node))
        for name, nodes in lacking.items():
            where = enumerated(sorted(nodes))
            yield f"{written(name)} gets set on {where} (where its agent may not run)"
        member = config.primitive[key.primitive]
        if key.is_promoted and (scored := dict(member.promotion_scores)):
            for node in (node for node in member.running_on if node not in scored):
                yield f"{written(member.name)} gets a promotion score on {written(node)}"


def _short_of_pings(config: Config, cone: Sequence[Key]) -> Iterator[str]:
    """Yield why a unit has only one node on which the ping resource of its rule runs."""
    scheduler = scheduler_of(config)
    for key in cone:
        rules = (c for c in scheduler.units[key].locations if c.score < 0 and not c.now)
        lacking = {rule.node for rule in rules if any(_lacking_ping(config, rule))}
        nodes = scheduler.possible(key)
        if len(nodes - lacking) == 1 < len(nodes):
            name, node = written(key.primitive), written(min(nodes & lacking))
            yield f"a rule bans {name} from {node}, where its ping resource cannot run"


def _lacking_ping(config: Config, rule: Location) -> Iterator[str]:
    """The attributes that the rule's node may lack, which makes `not_defined` and `ne` hold."""
    words = re.findall(r"[^\s()]+", rule.condition)
    for first, second in pairwise(words):
        name = second if first == "not_defined" else first if second == "ne" else ""
        if rule.node not in _pinged(config).get(name, config.names):
            yield name


@lru_cache(maxsize=4)
def _pinged(config: Config) -> Mapping[str, set[str]]:
    """By the attribute of each ping resource, the nodes on which one is sure to run and set it."""
    scheduler, nodes = scheduler_of(config), dict[str, set[str]]()
    for member in (member for member in config.primitive.values() if member.ping_attribute):
        possible = scheduler.possible(key := Key(member.name))
        has_enough = len(possible) <= scheduler.units[key].instances
        nodes.setdefault(member.ping_attribute, set()).update(possible if has_enough else ())
    return nodes


def _provided(conditions: Iterator[str]) -> SideCondition | None:
    distinct = [*dict.fromkeys(conditions)]
    return SideCondition(enumerated(distinct), parts=(*distinct,)) if distinct else None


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
        sentence=f"after any single node crashes, {name} {state} again",
        why="otherwise that node is a single point of failure",
        violation=f"{name} stays down",
        assuming=", and that ".join(_assumed(config, cone)),
        assumptions=_assumed(config, cone),
        unconfirmed=tuple(text for text in _assumed(config, cone) if text != _IN_SYNC),
        provided=_provided(_conditions(config, cone)),
        doubt=next(_short_of_pings(config, cone), ""),
        mutants=(_leaves_stopped(scenario),) if scenario.cut.constants["can_be_fenced"] else (),
        depth_bound=5,
    )


def _outage_claims(config: Config, services: Sequence[Resource]) -> Iterator[Claim]:
    """Yield the claims about sites, failure domains and the network. Quorum is not enough there."""
    cluster = config.corosync
    declared = {node.site for node in cluster.nodes}.difference(cluster.promised_sites)
    required = {promise.faults.risk for promise in promised(cluster)}
    risks = [
        risk for risk in cluster.risks if risk.name in required and declared.isdisjoint(risk.sites)
    ]
    standbys = standbys_among(config, services)
    for resource in services:
        for risk in risks:
            for claim in _after_outage(config, resource, f"risk({risk.name})", risk.name):
                yield replace(claim, first_fault=risk.fault)
        if resource.name in standbys:
            continue  # A standby in a recovery site need not outlive that site.
        if cluster.promises.times("site") and can_happen(cluster, "site"):
            yield from _after_outage(config, resource, "site", "")
        for link, expectation in dividing_links(cluster):
            loss = Step.of("lose-link", link.links)
            for claim in _after_outage(config, resource, f"link({link.links[0]})", link.name):
                yield replace(claim, first_fault=loss, expectation=expectation, remedy=LINK_REMEDY)
        if cluster.promises.times("partition") and cluster.nodes[1:]:
            yield from _after_outage(config, resource, "partition", "")


def standbys_among(config: Config, services: Sequence[Resource]) -> set[str]:
    """Name the resources that can run only in manual sites, if another service runs elsewhere."""
    cluster, scheduler = config.corosync, scheduler_of(config)
    manual = cluster.nodes_in(*(site.name for site in cluster.sites if site.manual_failover))
    confined, has_primary = set[str](), False
    for resource in services:
        if not (manual and (goal := scheduler.goal(resource))):
            continue
        # A replica in the main site makes a promotable clone more than a standby.
        if scheduler.possible(Key(goal.primitive)) <= manual:
            confined.add(resource.name)
        elif (nodes := scheduler.possible(goal)) - manual:
            # A clone that runs in both sites, such as ping, has no standby.
            has_primary |= _moves(config, resource) or nodes.isdisjoint(manual)
    return confined if has_primary else set()


def _after_outage(config: Config, resource: Resource, fault: str, domain: str) -> Iterator[Claim]:
    """Yield the claim, unless quorum never outlasts the fault."""
    scenario = PacemakerScenario(
        config, "outage", resource.name, domain=domain, is_partition=fault == "partition"
    )
    if not (scenario.losses.outcomes or scenario.losses.doubt):
        return
    cone, name = scheduler_of(config).cone(scenario.goals), written(resource.name)
    assumed = _assumed(config, cone)
    uses_disk = config.corosync.sites and fencing_of(config).has_disk
    if scenario.losses.needs_remote_device or uses_disk:
        assumed += (DEVICES_RESPOND,)
    loss = f"the loss of {domain or 'a site'}"
    if scenario.is_partition:
        loss = "a two-way network partition"
    elif not domain and any(site.manual_failover for site in config.corosync.sites):
        loss += " (unless failover is manual)"
    ending = f"recover from {loss} if quorum remains"
    state = "is promoted" if resource.is_promotable else "runs"
    yield scenario.claim(
        "comes_back",
        Topic(f"Do resources {ending}?", "Resources", ending),
        topic_rank=12,
        cover="is_lost",
        name=f"comes-back-after-{fault}",
        sentence=f"if one partition keeps quorum after {loss}, {name} {state} again",
        why="quorum is of no use if none of the remaining nodes can run the resource",
        violation=f"{name} stays down",
        assuming=", and that ".join(assumed),
        assumptions=assumed,
        unconfirmed=tuple(text for text in assumed if text != _IN_SYNC),
        provided=_provided(_conditions(config, cone)),
        mutants=(_leaves_stopped(scenario),),
        depth_bound=4,
    )


def _leaves_stopped(scenario: PacemakerScenario) -> SpecMutant:
    return scenario.mutant(
        "LEAVES_STOPPED", "the scheduler may leave any resource stopped", spec.MayLeaveStopped
    )


def _resource_name(config: Config, key: Key) -> str:
    name = written(config.resource[key.primitive].name)
    return f"the promoted {name}" if key.is_promoted else name


def _leaves(config: Config, resource: Resource) -> Claim:
    scenario, name = PacemakerScenario(config, "failure", resource.name), written(resource.name)
    cone, constants = scheduler_of(config).cone(scenario.goals), scenario.cut.constants
    moving = (
        f"node scores also move {_resource_name(config, key)} off the node"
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
        sentence=f"if {name} keeps failing on its node, it {state} on another node",
        why="a node can be up and still unable to run the resource",
        violation=f"{name} stays down",
        assuming=", and that ".join(_assumed(config, cone)),
        assumptions=_assumed(config, cone),
        unconfirmed=tuple(text for text in _assumed(config, cone) if text != _IN_SYNC),
        provided=_provided(chain(_conditions(config, cone), moving)),
        # To block or stop after a failure is a choice that vendors recommend for some designs.
        expectation=Expectation.OPEN,
        mutants=(_leaves_stopped(scenario),) if can_fail else (),
        depth_bound=4,
    )


def _acyclic(config: Config) -> Iterator[Claim]:
    scenario = PacemakerScenario(config, "all")
    if len(scenario.tasks) > _MOST_TASKS and not ordering_of(config).stuck:
        scenario = replace(scenario, by_depth=True)
    if scenario.tasks:
        yield no_loop(scenario)


def no_loop(scenario: PacemakerScenario) -> Claim:
    return _claim(
        scenario,
        "goes_on",
        _ORDER,
        name="acyclic",
        sentence="the ordering of actions has no cycle",
        why="Pacemaker cannot complete a transition that contains a cycle",
        violation="actions wait for each other",
        depth_bound=len({*scenario.tasks.values()}) + 1,
    )


def _order_claims(config: Config, resource: Resource) -> Iterator[Claim]:
    name = written(resource.name)
    skips = SpecMutant("SKIPS_ORDERS", "no action waits for another", spec.SkipsOrders)
    for scenario, parts in (
        (
            PacemakerScenario(config, "start", resource.name).with_all_needs(),
            {
                "name": "online-needs-dependencies",
                "sentence": f"{name} starts only after its dependencies are started or promoted",
                "why": "otherwise the start fails, or uses an empty mount point",
                "violation": "a resource starts before its dependency",
            },
        ),
        (
            PacemakerScenario(config, "stop", resource.name).with_all_needs(),
            {
                "name": "offline-in-reverse",
                "sentence": f"no dependency of {name} is stopped or demoted while it is in use",
                "why": "otherwise the stop fails, and a failed stop gets the node fenced",
                "violation": "a resource is stopped or demoted while another still uses it",
            },
        ),
    ):
        if scenario.demands:
            more = {"mutants": (skips,), "depth_bound": len(scenario.tasks) + 1}
            yield _claim(scenario, "needs_come_first", _ORDER, cover="has_begun", **parts, **more)
    scenario = PacemakerScenario(config, "beside", resource.name).with_all_needs()
    if scenario.uses:
        yield _claim(
            scenario,
            "runs_with_dependencies",
            _ORDER,
            cover="is_running" if scenario.cut.constants["can_start"] else "",
            sentence=f"{name} is placed on the node with the devices and file systems that it uses",
            why="an order constraint does not keep resources on the same node",
            violation=f"{name} is placed on a different node from its storage",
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
        why="failback causes a second, unplanned outage",
        violation=f"{name} moves back",
        expectation=Expectation.OPEN,
        depth_bound=4,
    )


def _follows(config: Config, resource: Resource) -> Claim:
    scenario, name = PacemakerScenario(config, "follow", resource.name), written(resource.name)
    primary = _resource_name(config, scenario.follower.primary)
    return _claim(
        scenario,
        "follows",
        _FOLLOWS,
        cover="has_taken_over",
        remedy=scenario.follower.remedy,
        doubt=scenario.follower.doubt,
        name="follows-after-takeover",
        sentence=f"when {primary} moves to another node, {name} follows it",
        why="otherwise clients still reach the old node",
        violation=f"{name} runs without {primary}",
        expectation=Expectation.OPEN,
        depth_bound=3,
    )


def why_unknown(config: Config, claim: Claim) -> str | None:
    """Why not even a refutation would count. Other reasons are the `doubt` of the claim."""
    scenario = claim.scenario
    if not isinstance(scenario, PacemakerScenario):
        return quorum.why_unknown(config.corosync, claim)
    reason = next(_obstacles(scenario), None)
    return None if reason and _has_own_fault(scenario) else reason


def _with_start_risks(claim: Claim) -> Claim:
    """Limit a proof of recovery by what may go wrong after the resource has been placed."""
    scenario = claim.scenario
    if not isinstance(scenario, PacemakerScenario) or scenario.kind not in {"crash", "outage"}:
        return claim
    config = scenario.subject
    if scenario.kind == "crash":
        losses = [frozenset({name}) for name in config.names]
    else:
        losses = [frozenset(config.names) - outcome.left for outcome in scenario.losses.outcomes]
    risks = dict(start_risks(config, scenario.goals[0], losses, config.corosync.accepted))
    if any(isinstance(reason, StatedDoubt) for reason in risks):
        claim = replace(claim, unconfirmed=(*claim.unconfirmed, _STARTS_ANYWAY))
    doubts = (reason for reason, is_accepted in risks.items() if not is_accepted)
    gravest = min(doubts, key=lambda reason: isinstance(reason, StatedDoubt), default="")
    return replace(claim, doubt=claim.doubt or gravest)


def doubted(claim: Claim) -> Claim:
    scenario = claim.scenario
    if not isinstance(scenario, PacemakerScenario):
        return claim
    reasons = chain(_obstacles(scenario), (setting.reason for setting in _touching(scenario)))
    return replace(claim, doubt=next(reasons, claim.doubt))


def _obstacles(scenario: PacemakerScenario) -> Iterator[str]:
    """What is not modelled, and may as well repair the claim as break it."""
    config, scheduler = scenario.subject, scheduler_of(scenario.subject)
    if _involves_fencing(scenario):
        yield from (setting.reason for setting in config.corosync.unmodelled)
    if scenario.kind in {"crash", "outage", "failure", "beside", "rivals", "failback", "follow"}:
        yield from scheduler.obstacles(scenario.placed)
    if scenario.kind == "outage" and scenario.losses.doubt:
        yield scenario.losses.doubt
    if scenario.kind == "failback":
        moving = scheduler.companions(scenario.resource)
        if any(scheduler.crowding(Key(other.members[0].name)) for other in moving):
            name = written(scenario.about)
            yield f"quorate does not model the failback of {name} when nodes may lack capacity"
    yield from (setting.reason for setting in _touching(scenario) if not setting.repairs_nothing)
    if scenario.kind == "race" and (reason := why_race_is_unknown(config)):
        yield reason


def _involves_fencing(scenario: PacemakerScenario) -> bool:
    if scenario.kind == "failure":
        return "fences_node" in scenario.failures.failing
    return scenario.kind in {"takeover", "race", "crash", "outage"}


def _touching(scenario: PacemakerScenario) -> Iterator[UnmodelledForResources]:
    """The settings that are not modelled, and can affect the claim."""
    config = scenario.subject
    primitives: list[str] = []
    reaches = {"all"}
    match scenario.kind:
        case "crash" | "outage" | "failure" | "beside" | "rivals" | "failback" | "follow":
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
    by_resource = _settings_by_resource(config)
    numbers = {n for name in (None, *_resources(config, primitives)) for n in by_resource[name]}
    settings = (config.unmodelled[number] for number in sorted(numbers))
    yield from (setting for setting in settings if setting.reach in reaches)


@lru_cache(maxsize=4)
def _settings_by_resource(config: Config) -> Mapping[str | None, list[int]]:
    """The positions in `config.unmodelled` of each resource's settings. The key None has the
    settings that affect all resources."""
    numbers = defaultdict[str | None, list[int]](list)
    for number, setting in enumerate(config.unmodelled):
        if not setting.resources:
            numbers[None].append(number)
        for name in _resources(config, setting.resources):
            numbers[name].append(number)
    return numbers


def _resources(config: Config, names: Sequence[str]) -> set[str]:
    return {config.resource[name].name for name in names if name in config.resource}


def _has_own_fault(scenario: PacemakerScenario) -> bool:
    """Fencing is off, or bans leave the resource one node. Nothing about others repairs that."""
    config = scenario.subject
    if scenario.kind == "takeover":
        return not config.stonith_enabled and scenario.resource.members[0].agent != "bundle"
    if scenario.kind != "crash":
        return False
    settings = (setting for setting in _touching(scenario) if not setting.repairs_nothing)
    if any(not s.resources or scenario.about in _resources(config, s.resources) for s in settings):
        return False
    return len(scheduler_of(config).allowed(scenario.goals[0])) <= 1


def place_of(config: Config, claim: Claim) -> Place | None:
    """The line that is most likely to blame."""
    scenario = claim.scenario
    if isinstance(scenario, ResourceInSteps):
        scenario = PacemakerScenario(config, "outage", claim.about)
    if not isinstance(scenario, PacemakerScenario):
        return quorum.place_of(config.corosync, claim)
    if scenario.kind == "race":
        return next((device.place for device in config.devices), None)
    if scenario.kind == "all":
        return next((order.place for order in config.orders), None)
    if scenario.kind == "rivals":
        return config.primitive[scenario.rivalries[0].second.primitive].place
    if scenario.kind == "follow":
        return scenario.follower.colocation.place
    resource = scenario.resource
    places = [resource.place, resource.members[0].place]
    shares = any(map(scheduler_of(config).shares_a_disk, resource.members))
    if (scenario.kind == "takeover" or shares) and not config.stonith_enabled:
        places.insert(0, config.places.get("stonith-enabled"))
    if scenario.kind in {"crash", "outage"}:
        locations = scheduler_of(config).units[Key(resource.members[0].name)].locations
        places[:0] = (location.place for location in locations if location.score < 0)
    if scenario.kind in {"crash", "takeover"} and config.stonith_enabled:
        faulty = _faulty_devices(config, scenario.kind)
        places[:0] = (device.place for device in config.devices if device.name in faulty)
    return next(filter(None, places), None)


@lru_cache(maxsize=4)
def _faulty_devices(config: Config, kind: str) -> Sequence[str]:
    """Name the fence devices that block recovery from a crash, or make a takeover unsafe."""
    fencing = fencing_of(config)
    for node in config.names:
        can_fence = fencing.can_fence(frozenset(config.names) - {node}, node)
        if fencing.why_unreliable(node) if kind == "takeover" else not can_fence:
            if kind == "crash" and (mistyped := meant_for(config, node)):
                return [mistyped.name]
            meant = [device for device in fencing.devices if fencing.lists(device, node)]
            unused = [
                d for d in fencing.devices if not any(fencing.lists(d, n) for n in config.names)
            ]
            copies = [b for a, b in combinations(fencing.devices, 2) if a.hosts == b.hosts]
            return [device.name for device in meant or unused or copies or fencing.devices]
    return ()
