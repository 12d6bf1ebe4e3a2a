"""The claims that fencing adds, and those about quorum that it changes."""

from dataclasses import replace

from quorate.checker.claim import Claim, Expectation, SideCondition, Topic
from quorate.checker.property_types import is_covered
from quorate.families.corosync.claims import QuorumScenario
from quorate.families.pacemaker.config import Config, Resource
from quorate.families.pacemaker.fencing import spec
from quorate.families.pacemaker.fencing.config import ALL, Concern, FenceDevice
from quorate.families.pacemaker.fencing.doubts import doubt_about, needed_timeout
from quorate.families.pacemaker.fencing.lead import condition_for_winner
from quorate.families.pacemaker.fencing.rules import BY_CHANCE, Fencing, fencing_of
from quorate.families.pacemaker.fencing.settings import delay_settings
from quorate.families.pacemaker.property_types import PROPERTIES
from quorate.families.pacemaker.scenarios import PacemakerScenario
from quorate.naming import slug
from quorate.text import written

_ONCE = Topic(
    "Does each resource run on at most one node at a time?", "Resources", "run on at most one node"
)


_FAULTS = {f"survives-{fault}(1)": fault for fault in ("crash", "isolation", "partition")}
DISK_IS_LOST = (
    "an isolated node also loses access to the SBD disk; otherwise it may fence the other nodes"
)
RECENT_GCE = (
    "fence_gce is from fence-agents 4.17.0 or later (without pcmk_host_list, an older one may "
    "reset the wrong machine)"
)
_FENCE_RACE = "the nodes can fence each other after a network partition"


def _fixed_delay(config: Config) -> str:
    parameter, has_priority_delay = delay_settings(config.version)
    remedy = f"Give one node a fixed delay ({parameter}) and remove any pcmk_delay_max"
    if has_priority_delay:
        remedy += (
            ", or use priority-fencing-delay with one resource whose priority exceeds the sum of "
            "the others"
        )
    return f"{remedy}."


def no_dual_activity(config: Config, resource: Resource) -> Claim:
    scenario, fencing = PacemakerScenario(config, "takeover", resource.name), fencing_of(config)
    state, name = "is promoted" if resource.is_promotable else "runs", written(resource.name)
    assuming = "the watchdog of every node works" if fencing.uses_sbd else ""
    unconfirmed: tuple[str, ...] = ()
    if fencing.has_disk and not (config.sbd and config.sbd.msgwait):
        unconfirmed = ("msgwait exceeds the SBD disk's watchdog timeout, as it does by default",)
    provided = None
    if config.sbd is None and any(map(fencing.by_watchdog, config.names)):
        provided = SideCondition(
            "SBD resets a node within stonith-watchdog-timeout; the watchdog timeout is unknown "
            "without /etc/sysconfig/sbd"
        )
    elif any(("stop", "ignore") in member.on_fail for member in resource.members):
        provided = SideCondition("every stop succeeds, since on-fail=ignore hides a failed stop")
    hosts = scenario.problem.constants["hosts"]
    mutants = []
    if hosts == set(config.names) and fencing.quorate_after_crash:
        sentence = "resources start without waiting for fencing"
        mutants.append(scenario.mutant("SKIPS_FENCING", sentence, spec.SkipsFencing))
    return scenario.claim(
        "no_dual_activity",
        _ONCE,
        topic_rank=-1,
        cover="owner_is_apart" if hosts else "",
        sentence=f"{name} {'is never promoted' if resource.is_promotable else 'never runs'} on two "
        "nodes at once",
        why="two instances would write to the same data, or use the same IP address",
        violation=f"{name} {state} on two nodes",
        assuming=", and that ".join((assuming, *unconfirmed)),
        unconfirmed=unconfirmed,
        provided=provided,
        mutants=tuple(mutants),
        depth_bound=16,
    )


def _hits_only_witness(scenario: object) -> bool:
    return isinstance(scenario, QuorumScenario) and {*scenario.faults} == {("witness",)}


def with_doubt(config: Config, claim: Claim) -> Claim:
    """The claim, with any doubt or condition that the files raise about its fencing assumptions."""
    scenario = claim.scenario
    concern: Concern | None = None
    if not isinstance(scenario, PacemakerScenario):
        # A device that switches off the wrong machine is a second fault.
        is_survival = is_covered(claim.name, ("survives-*",), PROPERTIES)
        if is_survival and not _hits_only_witness(scenario):
            concern = "quorum"
    elif scenario.kind in ("takeover", "race", "crash"):
        concern = scenario.kind
    elif scenario.kind == "failure" and "fences_node" in scenario.failures.failing:
        concern = "crash"
    if concern is None:
        return claim
    if fencing_of(config).needs_recent_gce:
        claim = replace(claim, unconfirmed=(*claim.unconfirmed, RECENT_GCE))
    doubt = doubt_about(config, concern)
    return replace(claim, doubt=doubt) if doubt else claim


def why_race_is_unknown(config: Config) -> str | None:
    """A parameter that is not modelled may be a delay, so even a lost race would not count."""
    fencing = fencing_of(config)
    devices = (device for tried in fencing.tried.values() for device in tried.values())
    doubts = (doubt for device in devices for doubt in device.doubts if doubt.concerns == ALL)
    return None if fencing.is_diskless else next((doubt.reason for doubt in doubts), None)


def has_quorate_halves(config: Config) -> bool:
    return config.corosync.is_two_node and len(config.nodes) == 2


def with_fencing(config: Config, claim: Claim) -> Claim:
    """A claim about quorum, as it stands where Pacemaker and SBD act on that."""
    fencing, fault = fencing_of(config), _FAULTS.get(claim.name)
    if claim.name == "no-split-brain" and has_quorate_halves(config):
        return replace(claim, expectation=Expectation.REFUTED, is_generic=True, mutants=())
    if not fault:
        return claim
    is_ignored = config.no_quorum_policy == "ignore"
    both_act = is_ignored or config.corosync.is_two_node or not config.corosync.has_provider
    differs = is_ignored or fencing.is_diskless or fault == "partition"
    if both_act and differs and len(config.nodes) > 1:
        claim = _about_race(config, claim, fault)
    by_disk = any(map(fencing.by_disk, config.names)) or any(
        map(fencing.msgwait, timing_out(fencing))
    )
    if fault == "isolation" and both_act and by_disk:
        return replace(claim, assuming=DISK_IS_LOST, unconfirmed=(DISK_IS_LOST,))
    return claim


def timing_out(fencing: Fencing) -> list[FenceDevice]:
    """Return the devices that may time out, once for each node that this affects.

    Claims keep their conditions, because `advise` rejects a longer timeout if it adds a condition.
    """
    return [
        device
        for node, tried in fencing.tried.items()
        for device in tried.values()
        if fencing.timeout(device, node) < needed_timeout(fencing, device, node)
    ]


def _about_race(config: Config, claim: Claim, fault: str) -> Claim:
    """The claim about quorum after this fault, but about what fencing and SBD leave running."""
    scenario, fencing = PacemakerScenario(config, "race", fault), fencing_of(config)
    sentence = claim.sentence
    if config.no_quorum_policy == "ignore":
        sentence = sentence.replace("stays quorate", "stays up")
    own = scenario.claim(
        "some_node_serves",
        claim.topic,
        cover="all_faults",
        name=claim.name,
        label=slug(claim.name),
        sentence=sentence,
        why="if all nodes fence each other or self-fence, no resource can run",
        violation="no node is left to run resources",
        expectation=claim.expectation,
        topic_rank=claim.topic_rank,
        depth_bound=2 + 2 * len(config.nodes),
    )
    if fault != "partition" or fencing.is_diskless:
        return own
    # The two sides fence each other, so delays decide.
    is_delayed = fencing.stagger or any(map(fencing.sooner, config.names))
    if is_delayed and all(fencing.ways.values()):
        skips = scenario.mutant("SKIPS_DELAYS", "fencing has no delay", spec.SkipsDelays)
        own = own.with_mutants(skips)
    # Random delays may be equal, and so may priorities. Such a proof stays a warning.
    chance = condition_for_winner(config)
    if not any(fencing.ways.values()) and any(d.random_delay for d in timing_out(fencing)):
        chance = chance or BY_CHANCE
    in_time = "any configured fencing delay is longer than the time needed to fence a node"
    return replace(
        own,
        assuming=in_time,
        violation=_FENCE_RACE if chance else own.violation,
        remedy=_fixed_delay(config) if chance else "",
        provided=SideCondition(chance, is_chance=True) if chance else None,
        expectation=Expectation.HOLDS if len(config.nodes) == 2 else claim.expectation,
    )
