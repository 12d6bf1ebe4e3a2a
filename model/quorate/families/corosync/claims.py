"""The claims about quorum, and the scenario that they are made under."""

from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any, get_args

from quorate.checker.claim import Claim, Expectation, Topic
from quorate.checker.deciding.portfolio import Engines
from quorate.checker.fault_scope import FaultAction, Restrictable
from quorate.checker.model import Context, Explanation
from quorate.checker.specs.claims import spec_claim
from quorate.errors import Place
from quorate.evidence.replay import first_state
from quorate.families.corosync import model, proof, spec
from quorate.families.corosync.config import Cluster
from quorate.families.corosync.model import QuorumProblem
from quorate.families.corosync.property_types import PROPERTIES
from quorate.families.corosync.what_if.steps import Event, read_steps, why_open, why_rings_are_open
from quorate.families.kit import promises
from quorate.families.kit.cluster import MOST_FAULTS
from quorate.families.kit.promises import Promise
from quorate.families.kit.scenario import ScenarioModel, SpecScenario
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecRun
from quorate.system import Always, Property, Refuted, Step, System, Trace, Unknown
from quorate.system.evaluate import evaluator
from quorate.system.interpreter import Interpreter
lazy from quorate.families.corosync.explanation import explain

SPLIT_BRAIN = Topic(
    "Is split brain ruled out, unless an operator lowers expected votes?",
    "There is no split brain",
    "unless an operator lowers expected votes",
)
COMPLETE_PARTITIONS = (
    "nodes that can reach each other form one partition, and membership changes do not overlap"
)

MOST_FOR_ADDERS = 10
"""With more nodes, a proof about all splits needs the laws of counting."""


@dataclass(frozen=True, eq=False)
class QuorumModel(ScenarioModel):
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
        is_large_with_device = self.scenario.subject.device and not self.adders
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
        return Unknown("the candidate trace does not violate the property", "explicit")

    @cached_property
    def _likely_trace(self) -> Trace:
        """The trace of the `likely` steps, up to the first impossible one."""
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


@dataclass(frozen=True)
class QuorumScenario(SpecScenario, Restrictable):
    """The events that a quorum claim allows. With `faults`, which lists the possible kinds of each
    fault, or with what-if `steps`, only these happen. Otherwise everything does, and an operator
    steps in if it `is_forced`."""

    subject: Cluster
    faults: tuple[tuple[str, ...], ...] = ()
    different: bool = False
    risk: str = ""
    steps: tuple[str, ...] = ()
    is_forced: bool = False

    family = "corosync"
    property_types = PROPERTIES

    def sentences(self) -> Iterator[str]:
        cluster = self.subject
        yield "initially, all nodes are up and connected, and have the same corosync.conf"
        if self.faults or self.steps:
            yield "the cluster settles after each fault, and nothing else fails or is repaired"
        else:
            yield (
                "nodes can crash and restart, and the network can partition and heal, in any order"
            )
            if _has_lowest_counts(cluster) and not self.is_forced:
                yield (
                    "as a worst case for split brain, nodes never raise their quorum or apply "
                    "wait_for_all"
                )
        yield (
            "a node does nothing during a membership change (a real node stays quorate for a few "
            "seconds)"
        )
        yield COMPLETE_PARTITIONS
        if cluster.stands_last:
            yield (
                "last_man_standing_window expires on all nodes of a partition at once, between "
                "membership changes"
            )
        if cluster.device:
            yield (
                "a node that loses the QDevice stops counting its vote before another partition "
                "gets that vote"
            )
        if self.is_forced:
            yield "an operator may lower expected votes in any partition"
        elif not self.steps:
            yield "nobody changes votes or expected votes, or cancels wait_for_all"

    @property
    def effort(self) -> int:
        return len(self.subject.nodes) * (len(self.faults) or 10)

    @cached_property
    def problem(self) -> QuorumProblem:
        cluster = self.subject
        if self.faults:
            return self._survival_problem()
        if self.steps:
            steps = read_steps(self.steps, cluster)
            own: list[type] = [spec.Scripted]
            if cluster.has_provider and any(step.kind == "force" for step in steps):
                own.append(spec.Operator)
            return QuorumProblem(tuple(own), {}, model.script_constants(steps), cluster)
        if self.is_forced:
            return QuorumProblem((spec.Operator,), {}, {}, cluster)
        with_lemmas = proof.membership_with_lemmas(cluster)
        if _has_lowest_counts(cluster):
            lowest = {"most_votes": cluster.starting_votes, "wait_for_all": False}
            own = [part for part in with_lemmas if part is not proof.MajorityWithCounts]
            return QuorumProblem(tuple(own), {}, lowest, cluster, counts=False)
        if proof.has_one_winner(cluster):
            return QuorumProblem((proof.OneWinner,), {}, {}, cluster)
        return QuorumProblem(tuple(with_lemmas), {}, {}, cluster)

    def _survival_problem(self) -> QuorumProblem:
        cluster, every_kind = self.subject, [get_args(spec.Kind)] * len(self.faults)
        sizes, constants = model.survival_constants(cluster, every_kind, self.risk)
        constants["different"] = self.different
        own: list[type] = [spec.Survival]
        if cluster.device and proof.has_at_most_two_rings(self.faults):
            own.append(proof.AtMostTwoRings)
        return QuorumProblem(tuple(own), sizes, constants, cluster, counts=False)

    @property
    def adders(self) -> bool:
        is_large = bool(self.faults) and len(self.subject.nodes) > MOST_FOR_ADDERS
        return not (is_large or issubclass(self.instance.spec, proof.Majority))

    def fault_actions(self) -> Sequence[FaultAction]:
        return model.survival_actions(self.faults)

    def model(self) -> QuorumModel:
        likely: Sequence[Event] = ()
        if not (self.faults or self.steps or self.is_forced):
            likely = proof.likely_run(self.subject)
        return QuorumModel(
            self.instance,
            adders=self.adders,
            scenario=self,
            faults=self.faults,
            likely=tuple(likely),
        )

    @property
    def restrictions(self) -> Hashable:
        return self.faults, self.subject.device is None

    def explanation(self, instance: SpecInstance, run: SpecRun, context: Context) -> Explanation:
        return explain(self.subject, instance, run, context)

    def validate(self) -> None:
        if len(self.faults) > MOST_FAULTS:
            raise ValueError("there are too many faults")
        super().validate()


def _has_lowest_counts(cluster: Cluster) -> bool:
    """Whether no-split-brain is proved for the lowest counts, since the real ones are too slow."""
    is_large = len(cluster.nodes) > MOST_FOR_ADDERS and not cluster.tie_breaker
    return is_large and proof.MajorityWithCounts in proof.membership_with_lemmas(cluster)


def quorum_claims(cluster: Cluster) -> Iterator[Claim]:
    """Every claim that applies, the most important first."""
    yield _no_split_brain(cluster)
    for promise in promises.promised(cluster):
        yield _survives(cluster, promise)


def claims_on_request(cluster: Cluster) -> Iterator[Claim]:
    """A forced split is no promise, or `advise` could not offer a QDevice, which prevents it."""
    if _can_be_forced_apart(cluster):
        yield _if_forced(cluster)
    for promise in promises.on_request(cluster):
        yield _survives(cluster, promise)


def _can_be_forced_apart(cluster: Cluster) -> bool:
    has_voters = sum(node.votes > 0 for node in cluster.nodes) > 1
    return cluster.has_provider and cluster.device is None and has_voters


def _no_split_brain(cluster: Cluster) -> Claim:
    scenario, has_several = QuorumScenario(cluster), len(cluster.nodes) > 1
    mutants = []
    if has_several:
        sentence = "a quorate node stays quorate"
        mutants.append(scenario.mutant("STAYS_QUORATE", sentence, proof.StaysQuorate))
    return spec_claim(
        scenario,
        "no_split_brain",
        cover="divided" if has_several else "stopped",
        sentence="two partitions are never quorate at once",
        why="both would start the same services and write to the same data",
        violation="two partitions are quorate at once",
        shown=f"corosync: {_first_option(cluster)}",
        mutants=tuple(mutants),
        sources=("docs/guides/corosync.md",),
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


def _survives(cluster: Cluster, promise: Promise) -> Claim:
    faults = promise.faults
    if faults.steps:
        return _survives_steps(cluster, promise)
    scenario = QuorumScenario(cluster, faults.kinds, faults.different, faults.risk)
    counts_on_device = cluster.device_votes > 0 and not cluster.waits_for_all
    mutants = []
    if faults.kinds[0] == ("crash",) or (faults.kinds[0] == ("witness",) and counts_on_device):
        sentence = "quorum needs every vote"
        mutants.append(scenario.mutant("NEEDS_ALL", sentence, proof.NeedsEveryVote))
    return spec_claim(
        scenario,
        "survives",
        cover="all_faults",
        sentence=f"some node stays quorate, without interruption, through {promise.what}",
        why="no service can run without quorum",
        violation="no node has stayed quorate",
        mutants=tuple(mutants),
        sources=("docs/guides/corosync.md",),
        depth_bound=max(12, 3 * len(faults.kinds)),
        shown="corosync: no quorum",
        **promise.claim_parts,
    )


def _survives_steps(cluster: Cluster, promise: Promise) -> Claim:
    scenario = QuorumScenario(cluster, steps=promise.faults.steps)
    return spec_claim(
        scenario,
        "one_ring_serves",
        cover="all_steps",
        sentence=f"exactly one partition is quorate through {promise.what}",
        why="no service can run without quorum, and two quorate partitions would both run it",
        violation="no partition is quorate, or two are",
        depth_bound=scenario.instance.constants["length"] + 2 * len(scenario.steps),
        shown="corosync: no quorum",
        **promise.claim_parts,
    )


def why_unknown(cluster: Cluster, claim: Claim) -> str | None:
    """Why a claim that rests on quorum is UNKNOWN, or None. It may belong to another family."""
    scenario = claim.scenario
    has_no_repairs = isinstance(scenario, QuorumScenario) and bool(scenario.faults)
    for setting in cluster.unmodelled:
        if not (setting.only_with_repairs and has_no_repairs):
            return setting.reason
    if not isinstance(scenario, QuorumScenario):
        return None
    if scenario.steps:
        steps = read_steps(scenario.steps, cluster)
        if any(step.is_partial for step in steps):
            return "only quorate what-if follows a freeze, a cut, a kill or a stalled disk in steps"
        return why_open(cluster, steps)
    may_divide = any(proof.DIVIDING.intersection(kinds) for kinds in scenario.faults)
    if may_divide and (reason := why_rings_are_open(cluster)):
        return reason
    faults = promises.Faults(scenario.faults, risk=scenario.risk)
    return promises.why_vacuous(cluster, faults) or promises.why_unmodelled(cluster, scenario.risk)


def remedies(cluster: Cluster, claims: Sequence[Claim]) -> Iterator[str]:
    """What to do about these refuted claims of one question."""
    can_split = any(claim.name == "no-split-brain" for claim in claims)
    if can_split and (way := _way_to_prevent_split(cluster)):
        yield (
            f"To prevent split brain, {way}. Until then, only fencing keeps a service from "
            "running twice."
        )
    if can_split and cluster.is_two_node:
        # With two_node, accepting the failure is the usual fix rather than a waiver.
        yield from map(
            str,
            promises.remedies(
                cluster, claims, "To accept this failure because fencing is in place"
            ),
        )
    else:
        yield from promises.remedies(cluster, claims)


def _way_to_prevent_split(cluster: Cluster) -> str:
    is_even = cluster.node_votes % 2 == 0
    if cluster.is_two_node or not cluster.has_provider:
        return ""
    if cluster.starting_votes < cluster.node_votes:
        return "remove expected_votes, and check again"
    if cluster.stands_last:
        also = " and auto_tie_breaker" if cluster.tie_breaker else ""
        return f"remove last_man_standing{also}"
    if cluster.tie_breaker:
        one_id = "set auto_tie_breaker_node to one node id, or use a QDevice instead"
        return one_id if is_even else "remove auto_tie_breaker"
    if cluster.device and cluster.device.algorithm == "lms":
        without = "remove the QDevice, since an odd number of votes cannot tie"
        return "give the QDevice votes: 1 and algorithm: ffsplit" if is_even else without
    return ""


def place_of(cluster: Cluster, claim: Claim) -> Place | None:
    """The setting that is most likely to blame."""
    options = ("two_node", "last_man_standing", "auto_tie_breaker", "expected_votes", "device")
    if claim.topic == SPLIT_BRAIN:
        for option in options:
            if place := cluster.places.get(f"quorum.{option}"):
                return place
    return cluster.places.get(claim.name) or cluster.places.get("nodelist")
