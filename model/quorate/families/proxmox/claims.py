"""The claims about guests and watchdogs."""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from typing import Any

from quorate.checker.claim import Claim, Expectation, Topic
from quorate.checker.faults import Step
from quorate.checker.property_types import promise_of
from quorate.checker.specs.claims import spec_claim
from quorate.errors import Place
from quorate.families.corosync import claims as quorum, model as votes, proof as quorum_proof
from quorate.families.kit.promises import LINK_REMEDY, dividing_links, promised
from quorate.families.proxmox import proof
from quorate.families.proxmox.config import Config, ResourceRule
from quorate.families.proxmox.model import Rules
from quorate.families.proxmox.property_types import PROPERTIES
from quorate.families.proxmox.scenarios import GuestInSteps, GuestScenario
from quorate.naming import slug

_SOURCES = ("docs/guides/proxmox.md",)
_RECOVERY = ("fail", "fence", "recover", "start_guest")
_RESETS = Topic(
    "Do nodes self-fence only when another partition has quorum?",
    "Nodes",
    "self-fence only when another partition has quorum",
)


def _started(config: Config) -> list[str]:
    return [guest.id for guest in config.guests if guest.state == "started"]


def guest_claims(config: Config, exempt: Collection[str] = ()) -> Iterator[Claim]:
    """Every claim that applies besides those about quorum, the most important first.

    The `exempt` guests are asked about only one crash.
    """
    cluster, started, rules = config.cluster, _started(config), Rules.of(config)
    if len(cluster.nodes) > 1:
        yield from (_no_dual_activity(config, guest) for guest in started)
    if times := cluster.promises.times("crash"):
        yield from (_after_crashes(config, g, 1 if g in exempt else times) for g in started)
    has_sites = len({node.site for node in cluster.nodes}) > 1 and cluster.promised_sites
    if has_sites and cluster.promises.times("site"):
        yield from (_after_sites(config, guest) for guest in started)
    for risk in filter(None, (promise.faults.risk for promise in promised(cluster))):
        yield from (_after_risk(config, guest, risk) for guest in started)
    if times := min(cluster.promises.times("partition"), len(cluster.nodes) - 1):
        yield from (_after_partitions(config, guest, times) for guest in started)
    for link, expectation in dividing_links(cluster):
        name, what = f"link({link.links[0]})", f"the loss of {link.name}"
        loss = Step.of("lose-link", link.links)
        for guest in started:
            claim = _comes_back(config, guest, name, what, faults=(("risk",),), risk=link.name)
            yield replace(claim, first_fault=loss, expectation=expectation, remedy=LINK_REMEDY)
    for rule in config.resource_rules:
        if not rule.together and len(rules.started.intersection(rule.guests)) > 1:
            yield _never_together(config, rule)
    yield from _strict_rules(config, entangled=True)
    has_watchdogs = (rules.armed or rules.perhaps_armed) and not config.disarmed
    if len(cluster.nodes) > 1 and has_watchdogs:
        yield from _resets(config)


def claims_on_request(config: Config) -> Iterator[Claim]:
    cluster = config.cluster
    yield from _strict_rules(config, entangled=False)
    if len(cluster.nodes) == 1:
        return
    for guest in _started(config):
        what = "a node is isolated"
        yield _comes_back(config, guest, "isolation", what, faults=(("isolation",),))
        if cluster.has_provider:
            yield _if_forced(config, guest)


def _claim(scenario: GuestScenario, method: str, name: str, about: str, **parts: Any) -> Claim:
    label = slug(f"{name} of {about}" if about else name)
    parts["shown"] = f"proxmox: {method}"
    return spec_claim(
        scenario, method, name=name, about=about, label=label, sources=_SOURCES, **parts
    )


def _no_dual_activity(config: Config, guest: str) -> Claim:
    scenario, cluster = GuestScenario(config, "anything", (guest,)), config.cluster
    is_general = scenario.problem.cut.starts_anywhere
    can_fail_over = cluster.all_votes - min(node.votes for node in cluster.nodes) >= cluster.quorum
    mutants = []
    if is_general and can_fail_over and votes.has_plain_votes(cluster):
        mutants.append(scenario.mutant("NO_WATCHDOG", "no watchdog fires", proof.NoWatchdog))
    split = () if is_general else quorum_proof.likely_split(cluster)
    return _claim(
        scenario,
        "runs_once",
        "no-dual-activity",
        guest,
        cover="divided",
        sentence="the guest never runs on two nodes at once",
        why="both copies would write to its disks",
        violation="the guest runs on two nodes",
        assuming="every armed watchdog fires in time",
        mutants=tuple(mutants),
        shown_along=(*split, *_RECOVERY[1:]) if split else (),
        depth_bound=16,
        topic=Topic(
            "Does every HA guest run on at most one node?", "HA guests", "run on at most one node"
        ),
    )


def _if_forced(config: Config, guest: str) -> Claim:
    name = "no-dual-activity-if-forced"
    return replace(
        _no_dual_activity(config, guest),
        name=name,
        label=slug(f"{name} of {guest}"),
        scenario=GuestScenario(config, "forced", (guest,)),
        assuming="an operator runs pvecm expected",
        expectation=Expectation.OPEN,
        mutants=(),
        shown_along=("form", "form", "set_expected", *_RECOVERY[1:]),
        topic="Does every HA guest run on at most one node, even after pvecm expected?",
    )


def _comes_back(config: Config, guest: str, name: str, what: str, **scenario: Any) -> Claim:
    return _claim(
        GuestScenario(config, "faults", (guest,), **scenario),
        "comes_back",
        f"comes-back-after-{name}",
        guest,
        cover="all_faults",
        sentence=(
            f"after {what}, the guest is running with access to its disks once HA recovery has "
            "finished"
        ),
        why="otherwise the guest is down until an operator intervenes",
        violation="the guest stays down",
        depth_bound=8 + 6 * len(scenario["faults"]),
        topic=Topic(
            f"Does every HA guest recover after {what}?", "HA guests", f"recover after {what}"
        ),
        topic_rank=12,
    )


def _after_crashes(config: Config, guest: str, times: int) -> Claim:
    name, what = (
        ("crash", "a node crashes") if times == 1 else (f"crash({times})", f"{times} nodes crash")
    )
    faults = (("crash",),) * min(times, len(config.cluster.nodes))
    claim = _comes_back(config, guest, name, what, faults=faults)
    assert isinstance(claim.scenario, GuestScenario)
    sentence = "the HA manager recovers nothing"
    return claim.with_mutants(claim.scenario.mutant("NO_RECOVERY", sentence, proof.NoRecovery))


def _after_sites(config: Config, guest: str) -> Claim:
    times = config.cluster.promises.times("site")
    name, what = (
        ("site", "a site fails") if times == 1 else (f"site({times})", f"{times} sites fail")
    )
    faults = (("site",),) * min(times, len(config.cluster.promised_sites))
    return _comes_back(config, guest, name, what, faults=faults)


def _after_partitions(config: Config, guest: str, times: int) -> Claim:
    name = "partition" if times == 1 else f"partition({times})"
    what = "a network partition" if times == 1 else f"{times} network partitions"
    return _comes_back(config, guest, name, what, faults=(("partition",),) * times)


def _after_risk(config: Config, guest: str, risk: str) -> Claim:
    what = f"the loss of {risk}"
    claim = _comes_back(config, guest, f"risk({risk})", what, faults=(("risk",),), risk=risk)
    return replace(claim, first_fault=Step.of("risk", [risk]))


def _never_together(config: Config, rule: ResourceRule) -> Claim:
    """The claim that a rule's guests never share a node. With more guests than nodes, two share a
    node whichever guests are checked."""
    started = [guest for guest in rule.guests if guest in Rules.of(config).started]
    guests = tuple(started[: len(config.cluster.nodes) + 1])
    return _claim(
        GuestScenario(config, "placement", guests, rule=rule.key),
        "never_together",
        "never-together",
        rule.name,
        cover="disturbed",
        sentence="no two guests of this negative resource affinity rule ever run on one node",
        why="one crash would stop both",
        violation="two of the guests run on one node",
        shown_along=_RECOVERY if rule.dropped else (),
        topic=Topic(
            "Do guests with negative affinity always run on different nodes?",
            "HA guests",
            "obey negative affinity",
        ),
        topic_rank=13,
    )


def _strict_rules(config: Config, *, entangled: bool) -> Iterator[Claim]:
    """A rule is `entangled` if the manager drops it, or if another rule could make it do so."""
    started = Rules.of(config).started
    in_others = {guest for rule in config.resource_rules for guest in rule.guests}
    strict = [rule for rule in config.node_rules if rule.strict]
    count = Counter(guest for rule in strict for guest in set(rule.guests))
    for rule in strict:
        for guest in filter(started.__contains__, rule.guests):
            if entangled == bool(rule.dropped or guest in in_others):
                is_only = not rule.dropped or count[guest] == 1
                yield _claim(
                    GuestScenario(config, "placement", (guest,), rule=rule.key),
                    "stays_on_its_nodes",
                    "stays-on-its-nodes" if is_only else f"stays-on-its-nodes({rule.name})",
                    guest,
                    cover="disturbed",
                    sentence="the guest runs only on the nodes of its strict rule",
                    why="other nodes may lack its network, its devices or its licence",
                    violation="the guest runs on another node",
                    shown_along=_RECOVERY if rule.dropped else (),
                    topic=Topic(
                        "Do guests stay on the nodes that their strict rules allow?",
                        "HA guests",
                        "obey their strict node rules",
                    ),
                    topic_rank=14,
                )


def _resets(config: Config) -> Iterator[Claim]:
    scenario = GuestScenario(config, "faults", faults=(("crash", "partition"),))
    sentences = {
        "no_reset_after_crash": "after a node crashes, no other node self-fences",
        "reset_needs_quorate_side": (
            "after a two-way network partition, a node self-fences only if the other side is "
            "quorate"
        ),
    }
    for method, sentence in sentences.items():
        yield _claim(
            scenario,
            method,
            method.replace("_", "-"),
            "",
            cover="all_faults",
            sentence=sentence,
            why="self-fencing stops all guests on the node, including those outside HA",
            violation="a node self-fences, and no other node takes over",
            expectation=Expectation.OPEN,
            topic=_RESETS,
            topic_rank=15,
        )


def why_unknown(config: Config, claim: Claim) -> str | None:
    scenario = claim.scenario
    if not isinstance(scenario, GuestScenario):
        return quorum.why_unknown(config.cluster, claim)
    return next((reason for reason, may_help in _doubts(config, claim) if may_help), None)


def with_doubt(config: Config, claim: Claim) -> Claim:
    """A setting that cannot have caused a failure leaves it a failure, and only voids a proof."""
    reason = next((reason for reason, _ in _doubts(config, claim)), None)
    return replace(claim, doubt=reason) if reason else claim


def _doubts(config: Config, claim: Claim) -> Iterator[tuple[str, bool]]:
    """Each reason against a proof, and whether its setting could also undo a failure."""
    scenario, cluster = claim.scenario, config.cluster
    assert isinstance(scenario, GuestScenario)
    is_recovery = scenario.setting == "faults" and bool(scenario.guests)
    votes_only = quorum.QuorumScenario(cluster, scenario.faults, risk=scenario.risk)
    if reason := quorum.why_unknown(cluster, replace(claim, scenario=votes_only)):
        keeps_quorum = cluster.all_votes - max(n.votes for n in cluster.nodes) >= cluster.quorum
        is_one_crash = is_recovery and scenario.faults == (("crash",),)
        yield reason, not (is_one_crash and keeps_quorum and _is_pinned(config, scenario.guests[0]))
    guests = {*Rules.of(config).related(scenario.guests)} if config.unmodelled else set()
    for setting in config.unmodelled:
        # Where a related guest fails to start, it still takes the same node.
        touched = scenario.guests if setting.only_recovery else guests
        is_touched = not setting.guests or not setting.guest_set.isdisjoint(touched)
        is_spared = scenario.setting in setting.spared or (
            setting.only_recovery and not is_recovery
        )
        if not is_touched or is_spared or setting.is_defect:
            continue
        may_help = setting.may_help != "no"
        if setting.may_help == "placement" and is_recovery:
            guest = scenario.guests[0]
            may_help = not (_is_pinned(config, guest) or _is_free(config, guest))
        yield setting.told_for(*scenario.guests[:1]), may_help
    cuts_links = any(risk.links for risk in cluster.failure_domains(scenario.risk))
    if is_recovery and cuts_links and scenario.problem.cut.other_monitors:
        yield (
            (
                "a Ceph monitor outside the cluster could end up on either side of a network "
                "partition"
            ),
            False,
        )


def _is_pinned(config: Config, name: str) -> bool:
    """No other node has its disks, so no rule could save it."""
    guest = config.guest[name]
    return guest.has_file and Rules.of(config).needs(name).disks <= {guest.node}


def _is_free(config: Config, name: str) -> bool:
    """Every node has its disks and may take it, so a rule could only harm it."""
    needs, nodes = Rules.of(config).needs(name), frozenset(config.cluster.names)
    is_anywhere = needs.tiers == (nodes,) and needs.disks == nodes
    return config.guest[name].has_file and is_anywhere and not (needs.apart or needs.together)


def place_of(config: Config, claim: Claim) -> Place | None:
    """Return the line that is most likely to blame."""
    scenario = claim.scenario
    if isinstance(scenario, GuestInSteps):
        return next(filter(None, _recovery_places(config, claim.about)), None)
    if not isinstance(scenario, GuestScenario) or not (scenario.rule or scenario.guests):
        return quorum.place_of(config.cluster, claim)
    if scenario.setting in {"anything", "forced"}:
        return quorum.place_of(config.cluster, replace(claim, topic=quorum.SPLIT_BRAIN))
    if scenario.rule:
        return config.places.get(scenario.rule)
    return next(filter(None, _recovery_places(config, scenario.guests[0])), None)


def _recovery_places(config: Config, name: str) -> Iterator[Place | None]:
    """Yield the settings that limit a guest's recovery, and last its HA resource."""
    cluster, rules, guest = config.cluster, Rules.of(config), config.guest[name]
    allowed = frozenset[str]().union(*rules.needs(name).tiers)
    if cluster.all_votes - max(node.votes for node in cluster.nodes) < cluster.quorum:
        yield cluster.places.get("nodelist")
    if not allowed <= rules.needs(name).disks:
        yield config.places.get(f"excluded.{name}")
        for job_name, job in config.disabled_jobs.items():
            if job.guest == name and job.target in allowed:
                yield config.places.get(f"disabled.{job_name}")
        storages = [config.storage[own] for own in guest.storages]
        limited = (own for s in storages for own, nodes in s.limits if not allowed <= {*nodes})
        yield from (config.places.get(f"nodes.{own}") for own in limited)
        if allowed <= rules.needs(name).movable:
            yield config.places.get(f"replication.{name}")
            yield from (config.places.get(f"storage.{s.name}") for s in storages if not s.shared)
    elif len(allowed) < len(cluster.nodes):
        yield from (config.places.get(r.key) for r in config.node_rules if name in r.guests)
    elif len(rules.needs(name).apart) >= len(allowed) - 1:
        yield from (config.places.get(r.key) for r in config.resource_rules if name in r.guests)
    elif rules.pools(guest):
        yield config.places.get("unused-osd") or config.places.get("ceph")
    yield config.places.get(name)


def remedies(config: Config, claims: Sequence[Claim]) -> Iterator[str]:
    rules = Rules.of(config)
    guests = (config.guest[c.about] for c in claims if c.about and promise_of(c.name, PROPERTIES))
    is_on_ceph = any(map(rules.pools, guests))
    if is_on_ceph and (osd := config.places.get("unused-osd")):
        yield (
            f"{osd.key} is out or has no weight, so its node holds no copy. Repair it, and run "
            f"ceph osd in {osd.key} or restore its CRUSH weight."
        )
    elif is_on_ceph and len(rules.osd_hosts) < 3:
        yield (
            "Ceph needs pool size 3 and three nodes, each with a monitor and OSDs. A QDevice "
            "does not count."
        )
    if any(claim.name == "no-dual-activity" for claim in claims):
        yield (
            "Proxmox VE fences only nodes that lose quorum, so configure the votes to allow only "
            "one quorate partition."
        )
    elif not (config.cluster.is_two_node and any(c.name == "no-split-brain" for c in claims)):
        yield from quorum.remedies(config.cluster, claims)
