"""The claims about quorum, and the scenario that they are made under."""

import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, lru_cache
from typing import Any, get_args

from quorate.checker.claim import Acceptance, Claim, Expectation
from quorate.checker.model import Context
from quorate.checker.naming import slug
from quorate.checker.portfolio import Engines
from quorate.checker.specs.claims import SpecMutant, spec_claim
from quorate.checker.specs.model import SpecModel
from quorate.errors import Place
from quorate.evidence.replay import first_state
from quorate.families.corosync import model, proof, spec
from quorate.families.corosync.cluster import (
    DEFAULT_PROMISES,
    MOST_FAULTS,
    Cluster,
    Fault,
    Risk,
)
from quorate.families.corosync.explanation import QuorumExplanation
from quorate.families.corosync.steps import Event, read_steps, why_open, why_rings_are_open
from quorate.families.kit import stored
from quorate.spec.instance import SpecInstance
from quorate.system import Always, Property, Refuted, Step, System, Trace, Unknown
from quorate.system.evaluate import evaluator
from quorate.system.interpreter import Interpreter
from quorate.text import enumerated, escaped, written

SPLIT_BRAIN = "Is split brain ruled out, unless somebody lowers expected votes?"
_NODE = "Does the cluster survive a node that crashes or is cut off?"

_MOST_FOR_ADDERS = 10
"""With more nodes, a proof about all splits needs the laws of counting."""

_FAULTS: Mapping[str, tuple[str, str]] = {
    "crash": ("a node crash", "{} node crashes"),
    "reboot": ("a reboot", ""),
    "planned-stop": ("a planned stop", ""),
    "isolation": ("a node that is cut off", "{} nodes that are cut off"),
    "partition": ("any split of the network in two", "any {} splits of the network"),
    "witness": ("the loss of the QDevice", "{} losses of the QDevice"),
    "path": ("a node's loss of contact with the QDevice", ""),
    "site": ("the loss of a site", "the loss of {} sites"),
}
"""The words for one fault, and for several."""


@dataclass(frozen=True, eq=False)
class QuorumModel(SpecModel):
    cluster: Cluster | None = None
    faults: tuple[tuple[str, ...], ...] = ()
    """The instance allows every kind, so that one compilation serves all claims about faults."""
    likely: tuple[Event, ...] = ()
    """A run that is tried before any search."""

    @cached_property
    def system(self) -> System:
        system = self.grounding.system
        if not self.faults:
            return system
        system = proof.with_faults(system, self.faults)
        is_large_with_device = self.cluster and self.cluster.device and not self.adders
        if is_large_with_device and self.faults == (("partition",),):
            return proof.from_start(system, first_state(system, {}), "partition")
        return system

    def engines(self, default: Engines) -> Engines:
        """No lemmas are inferred from a smaller cluster, since the votes are those of this one."""
        if not self.likely:
            return default
        along: Any = self._along_likely
        engines = replace(default, searchers=(along, *default.searchers))
        if isinstance(along(self.system, self.property_of("no_split_brain")), Refuted):
            # Looking for a proof would only delay the answer.
            return replace(engines, invariants=lambda *_: (), provers=(), unbounded=None)
        return engines

    def _along_likely(self, _: System, claim: Property, *_limits: object) -> Refuted | Unknown:
        """The shortest beginning of the likely run that breaks the claim."""
        assert isinstance(claim, Always)
        trace, holds = self._likely_trace, evaluator([claim.formula], self.system.definitions)
        for length, state in enumerate(trace.states):
            if not holds(state)[0]:
                return Refuted(Trace(trace.initial, trace.steps[:length]), "explicit", False)
        return Unknown("the likely run does not break the claim", "explicit")

    @cached_property
    def _likely_trace(self) -> Trace:
        """As far as its steps are possible."""
        system, state, steps = self.system, self.start, list[Step]()
        interpreter, every = Interpreter(system), self.instance.members[spec.Node]
        for action, names in self.likely:
            nodes = {node for node in every if node.name in names}
            quorate = {node for n, node in enumerate(every) if state["quorate"] >> n & 1}
            order = spec.taught_by(min(nodes & quorate or nodes))
            arguments = {"members": nodes, "nodes": nodes, "node": min(nodes), "order": order}
            inputs = self.grounding.encode(self.compiled.encode_arguments(action, arguments))
            if interpreter.refusal(system.action[action], state, inputs) is not None:
                break
            state = interpreter.after(system.action[action], state, inputs)
            steps.append(Step(action, inputs, state))
        return Trace(self.start, tuple(steps))

    def explanation(self, trace: Trace, context: Context) -> QuorumExplanation:
        assert self.cluster is not None
        return QuorumExplanation(self.cluster, self.instance, self.run(trace), context)


@dataclass(frozen=True)
class QuorumScenario:
    """With `faults`, which has the kinds that each may have, or with what-if `steps`, only these
    happen. Otherwise everything does, and an operator steps in if it `is_forced`."""

    subject: Cluster
    faults: tuple[tuple[str, ...], ...] = ()
    different: bool = False
    risk: str = ""
    steps: tuple[str, ...] = ()
    is_forced: bool = False

    family = "corosync"
    label = ""

    def sentences(self) -> Iterator[str]:
        cluster = self.subject
        yield "at first, all nodes run in one ring, with the same corosync.conf"
        if self.faults or self.steps:
            yield "the cluster settles after each fault, and nothing else fails or is repaired"
        else:
            yield "nodes crash and start, and the network divides and joins them, in any way"
            if _has_lowest_counts(cluster) and not self.is_forced:
                yield "no node raises its quorum or waits for all, so that more rings are quorate"
        yield (
            "a node that has lost its ring does nothing until it has a new one; really it stays "
            "quorate for some seconds"
        )
        yield "nodes that reach each other form one ring, and one membership change follows another"
        if cluster.stands_last:
            yield "last_man_standing_window ends on all nodes of a ring at once, between changes"
        if cluster.device:
            yield "a node drops the vote of a QDevice that it has lost before another ring gets it"
        if self.is_forced:
            yield "an operator may lower expected votes in any ring"
        elif not self.steps:
            yield "nobody changes votes or expected votes, or cancels wait_for_all"

    @property
    def instance(self) -> SpecInstance:
        return _instance(self)

    @property
    def effort(self) -> int:
        return len(self.subject.nodes) * (len(self.faults) or 10)

    def model(self) -> QuorumModel:
        instance, cluster = self.instance, self.subject
        is_by_laws = issubclass(instance.spec, proof.Majority) or (
            bool(self.faults) and len(cluster.nodes) > _MOST_FOR_ADDERS
        )
        is_free = not (self.faults or self.steps or self.is_forced)
        likely = tuple(proof.likely_run(cluster)) if is_free else ()
        return QuorumModel(
            instance, adders=not is_by_laws, cluster=cluster, faults=self.faults, likely=likely
        )

    def to_json(self) -> dict[str, Any]:
        return stored.stored("corosync", self)

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> "QuorumScenario":
        scenario = stored.read("corosync", cls, data)
        if len(scenario.faults) > MOST_FAULTS:
            raise ValueError("there are too many faults")
        _ = scenario.instance.attributes
        return scenario


@lru_cache(maxsize=64)
def _instance(scenario: QuorumScenario) -> SpecInstance:
    cluster = scenario.subject
    if scenario.faults:
        return _survival_instance(
            cluster,
            len(scenario.faults),
            scenario.risk,
            different=scenario.different,
            has_two_rings=bool(cluster.device) and proof.has_at_most_two_rings(scenario.faults),
        )
    if scenario.steps:
        steps = read_steps(scenario.steps, cluster)
        is_forced = cluster.has_provider and any(step.kind == "force" for step in steps)
        own = [spec.Scripted, *[spec.Operator] * is_forced]
        return model.instance_of(cluster, *own, constants=model.script_constants(steps))
    if scenario.is_forced:
        return model.instance_of(cluster, spec.Operator)
    if _has_lowest_counts(cluster):
        lowest = {"most_votes": cluster.starting_votes, "wait_for_all": False}
        own = [
            part
            for part in proof.membership_with_lemmas(cluster)
            if part is not proof.MajorityWithCounts
        ]
        return model.instance_of(cluster, *own, constants=lowest, counts=False)
    if proof.has_one_winner(cluster):
        return model.instance_of(cluster, proof.OneWinner)
    return model.instance_of(cluster, *proof.membership_with_lemmas(cluster))


@lru_cache(maxsize=64)
def _survival_instance(
    cluster: Cluster, faults: int, risk: str, *, different: bool, has_two_rings: bool
) -> SpecInstance:
    sizes, constants = model.survival_constants(cluster, [get_args(spec.Kind)] * faults, risk)
    constants["different"] = different
    own = [spec.Survival, *[proof.AtMostTwoRings] * has_two_rings]
    return model.instance_of(cluster, *own, sizes=sizes, constants=constants, counts=False)


def _has_lowest_counts(cluster: Cluster) -> bool:
    """Whether no-split-brain is proved for the lowest counts, since the real ones are too slow."""
    is_large = len(cluster.nodes) > _MOST_FOR_ADDERS and not cluster.tie_breaker
    return is_large and proof.MajorityWithCounts in proof.membership_with_lemmas(cluster)


def _mutant(scenario: QuorumScenario, name: str, sentence: str, rule: type) -> SpecMutant:
    whole: type = scenario.instance.spec
    return SpecMutant(name, sentence, model.combined(rule, whole))


def quorum_claims(cluster: Cluster) -> Iterator[Claim]:
    """Every claim that applies, the most important first."""
    promises, count = cluster.promises, len(cluster.nodes)
    yield _no_split_brain(cluster)
    for fault in DEFAULT_PROMISES:
        times = promises.times(fault)
        is_default = not promises.is_written(fault)
        if times and (_can_happen(cluster, fault) or (fault == "site" and not is_default)):
            yield _survives(cluster, fault, times)
        elif fault == "partition" and is_default and count > 1:
            yield replace(_survives(cluster, fault, 1), expectation=Expectation.OPEN)
    for faults in promises.in_order:
        yield _survival(
            QuorumScenario(cluster, tuple((fault,) for fault in faults)),
            f"survives-{'-then-'.join(faults)}",
            ", then ".join(_FAULTS[fault][0] for fault in faults),
        )
    if promises.any_two:
        kinds = [f for f in DEFAULT_PROMISES if f != "partition" and promises.times(f)]
        kinds = [*(f for f in kinds if _can_happen(cluster, f)), "planned-stop"]
        kinds += ["path"] if cluster.device else []
        scenario = QuorumScenario(cluster, (tuple(kinds),) * 2, different=True)
        yield _survival(scenario, "survives-any-two-faults", "any two faults")
    is_promising = any(map(promises.times, DEFAULT_PROMISES)) or promises.in_order
    for risk in cluster.risks if is_promising or promises.any_two or promises.what_if else ():
        if not risk.accepted:
            yield _survives_risk(cluster, risk)
    for name, steps in promises.what_if:
        yield _survives_steps(cluster, name, steps)


def claims_on_request(cluster: Cluster) -> Iterator[Claim]:
    """A forced split is no promise, or `advise` could not offer a QDevice, which prevents it."""
    if _can_be_forced_apart(cluster):
        yield _if_forced(cluster)
    yield from (_survives_risk(cluster, risk) for risk in cluster.risks if risk.accepted)


def _can_be_forced_apart(cluster: Cluster) -> bool:
    has_voters = sum(node.votes > 0 for node in cluster.nodes) > 1
    return cluster.has_provider and cluster.device is None and has_voters


def _can_happen(cluster: Cluster, fault: Fault) -> bool:
    if fault == "site":
        return len({node.site for node in cluster.nodes}) > 1 and bool(
            model.promised_sites(cluster)
        )
    if fault == "witness":
        return cluster.device is not None
    return fault == "crash" or len(cluster.nodes) > 1


def _no_split_brain(cluster: Cluster) -> Claim:
    scenario, has_several = QuorumScenario(cluster), len(cluster.nodes) > 1
    stays = _mutant(scenario, "STAYS_QUORATE", "a quorate node stays quorate", proof.StaysQuorate)
    return spec_claim(
        scenario,
        "no_split_brain",
        cover="divided" if has_several else "stopped",
        sentence="two rings are never quorate at once",
        why="both would start the same services and write to the same data",
        violation="two rings are quorate at once",
        shown=f"corosync: {_first_option(cluster)}",
        mutants=(stays,) if has_several else (),
        sources=("docs/linux/corosync.md",),
        topic=SPLIT_BRAIN,
    )


def _first_option(cluster: Cluster) -> str:
    """The gallery has a picture of a split for each."""
    options = {
        "two_node": cluster.is_two_node,
        "last_man_standing": cluster.stands_last,
        "auto_tie_breaker": cluster.tie_breaker,
        "lms": cluster.device and cluster.device.algorithm == "lms",
    }
    return next((option for option, is_on in options.items() if is_on), "votes")


def _if_forced(cluster: Cluster) -> Claim:
    return replace(
        _no_split_brain(cluster),
        name="no-split-brain-if-forced",
        scenario=QuorumScenario(cluster, is_forced=True),
        assuming="an operator lowers expected votes",
        expectation=Expectation.REFUTED,
        shown_along=("form", "form", "set_expected", "set_expected"),
        mutants=(),
        shown="corosync: operator",
        is_generic=True,
    )


def _survives(cluster: Cluster, fault: Fault, times: int) -> Claim:
    """Of more faults than can happen, as many as possible are asked."""
    count, sites = len(cluster.nodes), len(model.promised_sites(cluster))
    most = {"crash": count, "witness": 1, "site": sites}.get(fault, count - 1)
    one, several = _FAULTS[fault]
    what = one if times == 1 else f"{several.format(times)}, one after another"
    scenario = QuorumScenario(cluster, ((fault,),) * max(1, min(times, most)))
    claim = _survival(scenario, f"survives-{fault}({times})", what)
    rank = 2 + [*DEFAULT_PROMISES].index(fault)
    if fault == "site" and (manual := [s.name for s in cluster.sites if s.manual_failover]):
        exception = f" (failover to {enumerated([*map(written, manual)])} is manual)?"
        claim = replace(claim, topic=claim.topic.removesuffix("?") + exception)
    both = cluster.promises.times("crash") == cluster.promises.times("isolation") == 1 < count
    if fault in {"crash", "isolation"} and both:
        return replace(claim, topic=_NODE, topic_rank=1)
    return replace(claim, topic_rank=rank)


def _survives_risk(cluster: Cluster, risk: Risk) -> Claim:
    scenario = QuorumScenario(cluster, (("risk",),), risk=risk.name)
    return _survival(scenario, f"survives-risk({risk.name})", f"the loss of {risk.name}")


def _survival(scenario: QuorumScenario, name: str, what: str) -> Claim:
    cluster, count = scenario.subject, len(scenario.faults)
    needs_all = _mutant(scenario, "NEEDS_ALL", "quorum needs every vote", proof.NeedsEveryVote)
    loses_votes = scenario.faults[0] == ("crash",) or (
        cluster.device_votes > 0
        and scenario.faults[0] == ("witness",)
        and not cluster.waits_for_all
    )
    return spec_claim(
        scenario,
        "survives",
        cover="all_faults",
        name=name,
        label=slug(name),
        sentence=f"some node stays quorate, without interruption, through {what}",
        why="without quorum, nothing may run",
        violation="no node has stayed quorate",
        mutants=(needs_all,) if loses_votes else (),
        sources=("docs/linux/corosync.md",),
        depth_bound=max(12, 3 * count),
        topic=f"Does the cluster survive {what}?",
        shown="corosync: no quorum",
        topic_rank=10,
    )


def _survives_steps(cluster: Cluster, name: str, steps: tuple[str, ...]) -> Claim:
    scenario = QuorumScenario(cluster, steps=steps)
    return spec_claim(
        scenario,
        "one_ring_serves",
        cover="all_steps",
        name=f"survives-steps({name})",
        sentence=f"one ring, and never two, is quorate through the steps {'; '.join(steps)}",
        why="without quorum nothing may run, and two quorate rings would run it twice",
        violation="no ring is quorate, or two are",
        depth_bound=scenario.instance.constants["length"] + 2 * len(steps),
        topic=f'Does the cluster run after the steps "{name}"?',
        shown="corosync: no quorum",
        topic_rank=11,
    )


def why_unknown(cluster: Cluster, claim: Claim) -> str | None:
    """For any claim that rests on quorum, also one of another family."""
    scenario = claim.scenario if isinstance(claim.scenario, QuorumScenario) else None
    for setting in cluster.unmodelled:
        if not (setting.only_with_repairs and scenario and scenario.faults):
            return setting.reason
    if scenario and scenario.steps:
        return why_open(cluster, read_steps(scenario.steps, cluster))
    may_divide = scenario and any(proof.DIVIDING.intersection(kinds) for kinds in scenario.faults)
    if may_divide and (reason := why_rings_are_open(cluster)):
        return reason
    for risk in cluster.risks:
        if (
            scenario
            and scenario.risk == risk.name
            and not model.outage_of(cluster, risk).is_modelled
        ):
            return "quorate models a loss of links only if it divides the sites into two parts"
    return None


def promising(cluster: Cluster, name: str) -> Cluster | None:
    """The cluster with the promise that a claim of this name checks."""
    promises = cluster.promises
    counted = re.fullmatch(r"survives-([a-z]+)\(([1-9][0-9]?)\)", name)
    faults: Any = tuple(name.removeprefix("survives-").split("-then-"))
    if counted and counted[1] in DEFAULT_PROMISES and int(counted[2]) <= MOST_FAULTS:
        fault: Any = counted[1]
        promises = promises.with_times(fault, int(counted[2]))
    elif name == "survives-any-two-faults":
        promises = replace(promises, any_two=True)
    elif name.startswith("survives-") and {*faults} <= {*_FAULTS} and len(faults) <= MOST_FAULTS:
        promises = replace(promises, in_order=(*promises.in_order, faults))
    else:
        return None
    return replace(cluster, promises=promises)


def acceptances(cluster: Cluster) -> list[Acceptance]:
    return [
        Acceptance(
            entry.claim, entry.group, entry.reason, cluster.places.get(f"accept.{n}", Place(""))
        )
        for n, entry in enumerate(cluster.accepted)
    ]


def remedies(cluster: Cluster, claims: Sequence[Claim]) -> Iterator[str]:
    """What to write if these refuted claims of one question are not wanted."""
    names = [*dict.fromkeys(claim.name for claim in claims)]
    if "no-split-brain" in names and (way := _way_to_prevent_split(cluster)):
        yield f"To rule it out, {way}. Until then, only fencing keeps a service from running twice."
    defaults = [
        f"{fault} = 0"
        for fault in DEFAULT_PROMISES
        if f"survives-{fault}(1)" in names and not cluster.promises.is_written(fault)
    ]
    if defaults:
        what = f"write {' and '.join(defaults)} below [survives] in a file for --with"
        yield f"This is asked by default. If you do not need it, {what}."
    first, *others = (json.dumps(name, ensure_ascii=False) for name in names)
    more = f"; the same for {enumerated(others)}" if others else ""
    when = (
        "If fencing works" if cluster.is_two_node and "no-split-brain" in names else "To accept it"
    )
    about = claims[0].about
    group = f", group = {json.dumps(about, ensure_ascii=False)}" if about else ""
    entry = f'with claim = {first}{group} and reason = "..."{more}'
    yield escaped(f"{when}, add [[accept]] to a file for --with, {entry}.")


def _way_to_prevent_split(cluster: Cluster) -> str:
    is_even = cluster.node_votes % 2 == 0
    if cluster.is_two_node or not cluster.has_provider:
        return ""
    if cluster.starting_votes < cluster.node_votes:
        return "remove expected_votes, and check again"
    if cluster.stands_last:
        return f"remove last_man_standing{' and auto_tie_breaker' * bool(cluster.tie_breaker)}"
    if cluster.tie_breaker:
        one_id = "set auto_tie_breaker_node to one node id, or use a QDevice instead"
        return one_id if is_even else "remove auto_tie_breaker"
    if cluster.device and cluster.device.algorithm == "lms":
        without = "remove the QDevice, since an odd number of votes has no tie"
        return "give the QDevice votes: 1 and algorithm: ffsplit" if is_even else without
    return ""


def not_checked(cluster: Cluster) -> Iterable[str]:
    return (
        f"{_FAULTS[fault][0]}, because of {fault} = 0"
        for fault, times in cluster.promises.written
        if not times and _can_happen(cluster, fault)
    )


def place_of(cluster: Cluster, claim: Claim) -> Place | None:
    """The setting that is most likely to blame."""
    options = ("two_node", "last_man_standing", "auto_tie_breaker", "expected_votes", "device")
    keys = [f"quorum.{option}" for option in options] if claim.topic == SPLIT_BRAIN else []
    return next((cluster.places[k] for k in (*keys, "nodelist") if k in cluster.places), None)
