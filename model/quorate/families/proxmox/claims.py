"""The claims about guests and watchdogs, and the scenario that they are made under."""

from collections.abc import Hashable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, lru_cache
from typing import Any, Literal, TypeAlias

from quorate.checker.claim import Claim, Expectation
from quorate.checker.model import Context, Explanation
from quorate.checker.portfolio import Engines
from quorate.checker.specs.claims import SpecMutant, spec_claim
from quorate.checker.specs.model import SpecModel
from quorate.errors import Place
from quorate.families.corosync import claims as quorum
from quorate.families.corosync import model as votes
from quorate.families.corosync import proof as quorum_proof
from quorate.families.corosync.cluster import Cluster, Node
from quorate.families.corosync.spec import Membership, Operator
from quorate.families.kit import promises, stored
from quorate.families.kit.cluster import MOST_FAULTS
from quorate.families.kit.scenario import combined
from quorate.families.proxmox import proof, spec
from quorate.families.proxmox.config import Config, NodeRule, ResourceRule
from quorate.families.proxmox.explanation import explain
from quorate.families.proxmox.model import Cut, Needs, Rules
from quorate.naming import slug
from quorate.spec.instance import SpecInstance
from quorate.system import System, Trace
from quorate.system.first_order.grounding import Grounding
from quorate.text import enumerated, written

Setting: TypeAlias = Literal["faults", "anything", "forced", "placement"]

_SOURCES = ("docs/linux/proxmox.md",)
_RECOVERY = ("fail", "fence", "recover", "start_guest")
_MOST_FOR_ADDERS = 10
_RESETS = "Which nodes reset themselves: only those that are cut off from a quorate side?"


@dataclass(frozen=True)
class _System:
    """A scenario without its names. Claims about equal ones are decided once."""

    cut: Cut
    own: tuple[Any, ...]
    faults: tuple[tuple[str, ...], ...]
    risk: str

    def build(self) -> SpecInstance:
        if not self.faults:
            return self.cut.instance(*self.own)
        sizes, constants = votes.survival_constants(self.cut.cluster, self.faults, self.risk)
        return self.cut.instance(*self.own, sizes=sizes, constants=constants)


_instance = lru_cache(maxsize=256)(_System.build)


@lru_cache(maxsize=16)
def _grounding(instance: SpecInstance, *, adders: bool) -> Grounding:
    return SpecModel(instance, adders=adders).grounding


@dataclass(frozen=True)
class _Class:
    system: _System
    claim: Hashable

    def renamed(self, trace: Trace, of: Any) -> Trace:
        """Traces have no names."""
        if of != self:
            raise ValueError("the claims are not alike")
        return trace


@dataclass(frozen=True, eq=False)
class GuestModel(SpecModel):
    scenario: "GuestScenario | None" = None

    @cached_property
    def grounding(self) -> Grounding:
        if self.errors:
            return SpecModel(self.instance, errors=True, adders=self.adders).grounding
        return _grounding(self.instance, adders=self.adders)

    @cached_property
    def system(self) -> System:
        system = self.grounding.system
        if self.scenario and issubclass(self.instance.spec, proof.AfterFaults):
            return quorum_proof.with_faults(system, self.scenario.faults)
        return system

    def engines(self, default: Engines) -> Engines:
        """No lemmas are inferred from a smaller cluster, since the constants name these nodes."""
        return default

    def explanation(self, trace: Trace, context: Context) -> Explanation:
        assert self.scenario is not None
        named = self.scenario.named
        instance = replace(named.build(), spec=self.instance.spec)
        return explain(self.scenario.subject, instance, self.run(trace), context)


@dataclass(frozen=True)
class GuestScenario:
    """What may happen to the `guests`: the given `faults`; anything, also with a `forced` quorum;
    or anything that changes their placement, which is asked about a `rule`."""

    subject: Config
    setting: Setting
    guests: tuple[str, ...] = ()
    faults: tuple[tuple[str, ...], ...] = ()
    risk: str = ""
    rule: str = ""

    family = "proxmox"
    label = ""

    def sentences(self) -> Iterator[str]:
        cluster = self.subject.cluster
        if self.setting in {"anything", "forced"}:
            yield from quorum.QuorumScenario(
                cluster, is_forced=self.setting == "forced"
            ).sentences()
            yield "an operator may migrate guests"
        else:
            yield "at first, all nodes run in one ring, and the guests are where their files are"
        if self.setting == "placement":
            yield "nodes crash, return, and enter and leave maintenance mode, in any order"
        elif self.faults:
            yield "a fault may come while the manager is at work; nothing else fails or is repaired"
        yield "an armed node without quorum is reset before its lock expires"
        if self.guests:
            yield "the manager may choose any node that the rules leave"
            yield "a guest starts wherever its disks are; storage outside the cluster never fails"
        if self.named.cut.osd_hosts:
            yield "Ceph's network divides as corosync's does, and Ceph makes no new copies in time"

    @cached_property
    def named(self) -> _System:
        rules, cluster = Rules.of(self.subject), self.subject.cluster
        cut, faults = rules.cut(self.guests), self.faults
        own: tuple[type[Any], ...]
        if self.setting == "faults":
            recovery = proof.AfterCrashes if {*faults} == {("crash",)} else spec.Recovery
            own = (recovery if self.guests else proof.AfterFaults,)
            if not self.guests or _can_disagree(cluster):
                cut = replace(cut, watched=rules.armed | rules.perhaps_armed | rules.armed_by_load)
        elif self.setting == "placement":
            own, faults, cut = (proof.OneRing,), (("crash",),), self._for_placement(cut)
        elif self.setting == "forced":
            own = (spec.AnyFaults, Operator)
        elif (lemmas := quorum_proof.membership_with_lemmas(cluster)) == [Membership]:
            own = (spec.AnyFaults,)
        else:
            # With one quorate ring at most, nothing about the guest matters.
            every = frozenset(cluster.names)
            anywhere = ((self.guests[0], Needs("", (every,), every, every)),)
            own, cut = (proof.OneManager, *lemmas), Cut(cluster, anywhere, 1, starts_anywhere=True)
        if not any({"site", "risk", "partition"} & {*kinds} for kinds in faults):
            cut = replace(cut, cluster=_without_sites(cut.cluster))
        return _System(cut.in_order(), own, faults, self.risk)

    def _for_placement(self, cut: Cut) -> Cut:
        """If the manager keeps the rule, it holds even if every node is quorate."""
        rule, cluster = self.asked_rule, cut.cluster
        if isinstance(rule, NodeRule):
            cut = replace(cut, named=frozenset(dict(rule.nodes)) & frozenset(cluster.names))
        if not rule.dropped:
            nodes = tuple(Node(node.name, node.id) for node in cluster.nodes)
            return replace(cut, cluster=Cluster(cluster.name, nodes, has_provider=False))
        device = cluster.device and replace(cluster.device, on_node=None)
        return replace(cut, cluster=replace(cluster, device=device))

    @property
    def asked_rule(self) -> NodeRule | ResourceRule:
        return {_key(rule): rule for rule in self.subject.rules}[self.rule]

    @cached_property
    def _anonymous(self) -> _System:
        return replace(self.named, cut=self.named.cut.anonymous())

    @property
    def instance(self) -> SpecInstance:
        return _instance(self._anonymous)

    @property
    def effort(self) -> int:
        cut = self.named.cut
        return len(cut.cluster.nodes) * (len(self.faults) or 11) * max(1, len(cut.guests))

    def model(self) -> GuestModel:
        is_large = bool(self.faults) and len(self.subject.cluster.nodes) > _MOST_FOR_ADDERS
        is_by_laws = is_large or proof.OneManager in self.named.own
        return GuestModel(self.instance, adders=not is_by_laws, scenario=self)

    def symmetry_class(self, claim: Claim) -> _Class:
        parts = claim.make_property, claim.make_cover, claim.expectation, claim.shown_along
        return _Class(self._anonymous, (claim.name, *parts))

    def to_json(self) -> dict[str, Any]:
        """Of a large cluster, only the guests that matter."""
        smaller = replace(self, subject=_only(self.subject, self.guests))
        scenario = smaller if self.guests and smaller.named == self.named else self
        return stored.stored("proxmox", scenario)

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> "GuestScenario":
        scenario = stored.read("proxmox", cls, data)
        if len(scenario.faults) > MOST_FAULTS or not (scenario.guests or scenario.faults):
            raise ValueError("there are too many faults, or no guests")
        _ = scenario.instance.attributes
        return scenario


def _key(rule: NodeRule | ResourceRule) -> str:
    """As in `Config.places`."""
    return f"{'group' if isinstance(rule, NodeRule) and rule.is_group else 'rule'}.{rule.name}"


def _can_disagree(cluster: Cluster) -> bool:
    """Whether some members of a ring may reset themselves while others are quorate."""
    device = cluster.device
    has_paths = device and (device.reached_by is not None or cluster.risks or cluster.links)
    is_lms = device and device.algorithm != "ffsplit"
    return bool(has_paths or is_lms or cluster.stands_last or cluster.tie_breaker)


def _without_sites(cluster: Cluster) -> Cluster:
    nodes = tuple(replace(node, site=None) for node in cluster.nodes)
    device = cluster.device and replace(cluster.device, site=None)
    return replace(cluster, nodes=nodes, device=device, sites=(), links=(), risks=())


def _only(config: Config, guests: tuple[str, ...]) -> Config:
    """These guests, with all that share a resource affinity rule with them."""
    kept, size = set(guests), 0
    while size < (size := len(kept)):
        kept.update(*(r.guests for r in config.resource_rules if not kept.isdisjoint(r.guests)))
    node_rules = (
        replace(rule, guests=tuple(filter(kept.__contains__, rule.guests)))
        for rule in config.node_rules
    )
    return replace(
        config,
        guests=tuple(guest for guest in config.guests if guest.id in kept),
        node_rules=tuple(rule for rule in node_rules if rule.guests),
        resource_rules=tuple(r for r in config.resource_rules if not kept.isdisjoint(r.guests)),
        replications=tuple(job for job in config.replications if job.guest in kept),
        unmodelled=tuple(s for s in config.unmodelled if not s.guests or kept & {*s.guests}),
    )


def _started(config: Config) -> list[str]:
    return [guest.id for guest in config.guests if guest.state == "started"]


def guest_claims(config: Config) -> Iterator[Claim]:
    """Every claim that applies besides those about quorum, the most important first."""
    cluster, started, rules = config.cluster, _started(config), Rules.of(config)
    if len(cluster.nodes) > 1:
        yield from (_no_dual_activity(config, guest) for guest in started)
    if times := cluster.promises.times("crash"):
        yield from (_after_crashes(config, guest, times) for guest in started)
    has_sites = len({node.site for node in cluster.nodes}) > 1 and cluster.promised_sites
    if has_sites and cluster.promises.times("site"):
        yield from (_after_sites(config, guest) for guest in started)
    for risk in cluster.risks if times else ():
        if not risk.accepted:
            yield from (_after_risk(config, guest, risk.name) for guest in started)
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
    for guest in _started(config) if len(cluster.nodes) > 1 else ():
        what = "a node is cut off"
        yield _comes_back(config, guest, "isolation", what, faults=(("isolation",),))
        if cluster.has_provider:
            yield _if_forced(config, guest)


def _claim(scenario: GuestScenario, method: str, name: str, about: str, **parts: Any) -> Claim:
    label = slug(f"{name} of {about}" if about else name)
    parts["shown"] = f"proxmox: {method}"
    return spec_claim(
        scenario, method, name=name, about=about, label=label, sources=_SOURCES, **parts
    )


def _mutant(scenario: GuestScenario, name: str, sentence: str, rule: type) -> SpecMutant:
    whole: type = scenario.instance.spec
    return SpecMutant(name, sentence, combined(rule, whole))


def _no_dual_activity(config: Config, guest: str) -> Claim:
    scenario, cluster = GuestScenario(config, "anything", (guest,)), config.cluster
    is_general = scenario.named.cut.starts_anywhere
    can_fail_over = cluster.all_votes - min(node.votes for node in cluster.nodes) >= cluster.quorum
    mutants = []
    if is_general and can_fail_over and votes.has_plain_votes(cluster):
        mutants.append(_mutant(scenario, "NO_WATCHDOG", "no watchdog fires", proof.NoWatchdog))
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
        topic="Does every HA guest run only once?",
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
        topic="Does every HA guest run only once, even after pvecm expected?",
    )


def _comes_back(config: Config, guest: str, name: str, what: str, **scenario: Any) -> Claim:
    return _claim(
        GuestScenario(config, "faults", (guest,), **scenario),
        "comes_back",
        f"comes-back-after-{name}",
        guest,
        cover="all_faults",
        sentence=f"after {what}, the guest runs with its disks once the manager has done its work",
        why="otherwise it is down until an operator steps in",
        violation="the guest stays down",
        depth_bound=8 + 6 * len(scenario["faults"]),
        topic=f"Does every HA guest come back after {what}?",
        topic_rank=12,
    )


def _after_crashes(config: Config, guest: str, times: int) -> Claim:
    name, what = (
        ("crash", "a node crashes") if times == 1 else (f"crash({times})", f"{times} nodes crash")
    )
    faults = (("crash",),) * min(times, len(config.cluster.nodes))
    claim = _comes_back(config, guest, name, what, faults=faults)
    assert isinstance(claim.scenario, GuestScenario)
    sentence = "the manager recovers nothing"
    return claim.with_mutants(_mutant(claim.scenario, "NO_RECOVERY", sentence, proof.NoRecovery))


def _after_sites(config: Config, guest: str) -> Claim:
    times = config.cluster.promises.times("site")
    name, what = (
        ("site", "a site fails") if times == 1 else (f"site({times})", f"{times} sites fail")
    )
    faults = (("site",),) * min(times, len(config.cluster.promised_sites))
    return _comes_back(config, guest, name, what, faults=faults)


def _after_risk(config: Config, guest: str, risk: str) -> Claim:
    what = f"the loss of {risk}"
    return _comes_back(config, guest, f"risk({risk})", what, faults=(("risk",),), risk=risk)


def _never_together(config: Config, rule: ResourceRule) -> Claim:
    """Of more guests than nodes, two share a node, whichever are asked about."""
    started = [guest for guest in rule.guests if guest in Rules.of(config).started]
    guests = tuple(started[: len(config.cluster.nodes) + 1])
    return _claim(
        GuestScenario(config, "placement", guests, rule=_key(rule)),
        "never_together",
        "never-together",
        rule.name,
        cover="disturbed",
        sentence="no two guests of this negative resource affinity rule ever run on one node",
        why="one crash would stop both",
        violation="two of them run on one node",
        shown_along=_RECOVERY if rule.dropped else (),
        topic="Do guests that are to be kept apart never share a node?",
        topic_rank=13,
    )


def _strict_rules(config: Config, *, entangled: bool) -> Iterator[Claim]:
    """A rule is `entangled` if the manager drops it, or if another rule could make it do so."""
    started = Rules.of(config).started
    in_others = {guest for rule in config.resource_rules for guest in rule.guests}
    strict = [rule for rule in config.node_rules if rule.strict]
    for rule in strict:
        for guest in filter(started.__contains__, rule.guests):
            if entangled == bool(rule.dropped or guest in in_others):
                is_only = not rule.dropped or sum(guest in other.guests for other in strict) == 1
                yield _claim(
                    GuestScenario(config, "placement", (guest,), rule=_key(rule)),
                    "stays_on_its_nodes",
                    "stays-on-its-nodes" if is_only else f"stays-on-its-nodes({rule.name})",
                    guest,
                    cover="disturbed",
                    sentence="the guest runs only on the nodes of its strict rule",
                    why="other nodes may lack its network, its devices or its licence",
                    violation="the guest runs on another node",
                    shown_along=_RECOVERY if rule.dropped else (),
                    topic="Do guests stay on the nodes of their strict rules?",
                    topic_rank=14,
                )


def _resets(config: Config) -> Iterator[Claim]:
    scenario = GuestScenario(config, "faults", faults=(("crash", "partition"),))
    sentences = {
        "no_reset_after_crash": "after the crash of a node, no other resets itself",
        "reset_needs_quorate_side": "after a split of the network in two, a node resets itself "
        "only if the other side is quorate",
    }
    for method, sentence in sentences.items():
        yield _claim(
            scenario,
            method,
            method.replace("_", "-"),
            "",
            cover="all_faults",
            sentence=sentence,
            why="a reset stops all guests of the node, also those outside HA",
            violation="a node resets itself, and no other takes over",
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
        is_touched = not setting.guests or any(guest in setting.guests for guest in touched)
        is_spared = scenario.setting in setting.spared or (
            setting.only_recovery and not is_recovery
        )
        if not is_touched or is_spared:
            continue
        may_help = setting.may_help != "no"
        if setting.may_help == "placement" and is_recovery:
            guest = scenario.guests[0]
            may_help = not (_is_pinned(config, guest) or _is_free(config, guest))
        yield setting.told(*scenario.guests[:1]), may_help
    cuts_links = any(risk.links for risk in cluster.risks if risk.name == scenario.risk)
    if is_recovery and cuts_links and scenario.named.cut.other_monitors:
        yield "a Ceph monitor outside the cluster may side with either part of a network", False


def _is_pinned(config: Config, name: str) -> bool:
    """No other node has its disks, so no rule could save it."""
    guest = config.guest[name]
    return guest.has_file and Rules.of(config).needs(name).disks <= {guest.node}


def _is_free(config: Config, name: str) -> bool:
    """Every node has its disks and may take it, so a rule could only harm it."""
    needs, nodes = Rules.of(config).needs(name), frozenset(config.cluster.names)
    is_anywhere = needs.tiers == (nodes,) and needs.disks == nodes
    return config.guest[name].has_file and is_anywhere and not (needs.apart or needs.together)


def promising(config: Config, name: str) -> Config | None:
    """The configuration with the promise that a claim of this name checks."""
    name = name.partition(" of ")[0].replace("comes-back-after-", "survives-")
    cluster = promises.promising(config.cluster, name) or promises.promising(
        config.cluster, f"{name}(1)"
    )
    return replace(config, cluster=cluster) if cluster else None


def place_of(config: Config, claim: Claim) -> Place | None:
    scenario = claim.scenario
    if isinstance(scenario, GuestScenario) and (scenario.rule or scenario.guests):
        return config.places.get(scenario.rule or scenario.guests[0])
    return quorum.place_of(config.cluster, claim)


def not_checked(config: Config) -> Iterator[str]:
    yield from promises.not_checked(config.cluster)
    if outside := [written(g.id) for g in config.guests if g.state in {None, "ignored"}]:
        names = outside if len(outside) <= 3 else [*outside[:2], f"{len(outside) - 2} others"]
        yield f"{enumerated(names)}, since nothing outside HA is recovered"


def remedies(config: Config, claims: Sequence[Claim]) -> Iterator[str]:
    rules = Rules.of(config)
    guests = (config.guest[c.about] for c in claims if c.name.startswith("comes-back-after-"))
    if len(rules.osd_hosts) < 3 and any(map(rules.pools, guests)):
        yield "Ceph needs three nodes with a monitor and OSDs each, and size 3; a QDevice is none."
    if any(claim.name == "no-dual-activity" for claim in claims):
        yield "Proxmox VE has no other fencing, so only votes that allow one quorate ring help."
    elif not (config.cluster.is_two_node and any(c.name == "no-split-brain" for c in claims)):
        yield from quorum.remedies(config.cluster, claims)
