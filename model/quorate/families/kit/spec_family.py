"""The base class for families that consist of a reader, a spec, properties and explanations."""

from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial
from pathlib import Path
from typing import Any, ClassVar, NamedTuple

from quorate.checker.claim import Claim, Expectation, SideCondition, Topic
from quorate.checker.data_loss import DataAnswer
from quorate.checker.family import Loaded
from quorate.checker.fault_scope import FaultAction, Restrictable
from quorate.checker.faults import Detail, Steps
from quorate.checker.model import Context
from quorate.checker.notes import Note, NoteKind
from quorate.checker.property_types import PropertyTypes, is_covered
from quorate.checker.specs.claims import spec_claim
from quorate.checker.waits import Wait
from quorate.errors import InputError, Place
from quorate.families.kit import promises, stored
from quorate.families.kit.cluster import MOST_FAULTS, MOST_NODES, Cluster
from quorate.families.kit.delays import Delays
from quorate.families.kit.doubt_scope import NO_LOST_WRITE, is_among
from quorate.families.kit.family import ClusterFamily
from quorate.families.kit.fault_actions import actions_for
from quorate.families.kit.incident import Incident
from quorate.families.kit.mutants import as_clause, mutant_of
from quorate.families.kit.narration import Diagnosis, Narrator
from quorate.families.kit.partial import wording as partial_wording
from quorate.families.kit.partial.problem import (
    MOST_TARGETS,
    ROLLING_RESTART,
    counted_kind,
    partial_kinds,
    possible_machines,
    steps_of,
    with_faults,
)
from quorate.families.kit.partial.spec import PartialFaults
from quorate.families.kit.placement import wording
from quorate.families.kit.placement.wording import open_placement
from quorate.families.kit.promises import DRAINS, Faults, Promise
from quorate.families.kit.runs import Cell, Counterexample, RunTable, Style
from quorate.families.kit.scenario import SpecProblem, SpecScenario, ask, built
from quorate.families.kit.simulation import Simulation, Undecided, WaitAndLoss
from quorate.families.kit.spec import ClusterSpec, NeedsEveryNode, Node
from quorate.families.kit.spec_model import (
    MODELLED_FAULTS,
    SETTLES,
    ClusterModel,
    HoldsOnceSettled,
    ReachedOnceSettled,
    problem_of,
    settles,
)
from quorate.families.kit.steps import read_steps
from quorate.families.kit.supplement import KEYS, Table, supplemented
from quorate.families.kit.what_if import starting
from quorate.files.source import shown
from quorate.report.text.what_if import Violation, WhatIf
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecRun, SpecState, SpecStep
from quorate.spec.language import Role
from quorate.text import capital

_IT_SETTLES = SideCondition("the cluster settles", SETTLES)
OPEN_DOMAIN = "the files do not show which pods the scheduler places in this failure domain"
_DELAYED = "these steps can cause an outage, depending on their timing; quorate what-if shows how"
_NO_PARTIAL_SPEC = "quorate does not model partial faults for this configuration"
_OF_MACHINES = ("freeze", "stall-disk", "cut")
_LAST = 100
"""The rank that places a check after all survival requirements."""


class Shown(NamedTuple):
    """The key for `Claim.shown`, which gives each property one diagram in the gallery."""

    family: str
    method: str


class SpecFamily[C: Cluster](ClusterFamily[C]):
    """A cluster family whose model is a `ClusterSpec`.

    Set `name`, `config_type` and `spec`, and write `recognises`, `parse`, `constants`, `cell`,
    `describe` and `dump`. The family needs no arguments to be made, and keeps no state.
    """

    config_type: ClassVar[type[Cluster]]
    spec: ClassVar[type[ClusterSpec]]
    service: ClassVar[str] = "in service"
    """The phrase for nodes in `ClusterSpec.serving`, which completes "some node is"."""
    survival: ClassVar[str] = "some node is {service} after {faults}"
    """The sentence template for a survival requirement."""
    style: ClassVar[Style] = Style()

    def parse(self, paths: Sequence[Path]) -> tuple[C, Iterable[Note]]:
        """Read the configuration and its notes from the input files.

        Raises `InputError`, with the place and a remedy, for input that cannot be used. What is
        `unmodelled` gets its notes from the kit.
        """
        raise NotImplementedError

    def constants(self, config: C) -> Mapping[str, Any]:
        """Return the spec's constants, with nodes given by name."""
        raise NotImplementedError

    def spec_for(self, config: C) -> type[ClusterSpec]:
        """Return the spec for one configuration, which may be a subclass of `spec`."""
        return self.spec

    def partial_spec_for(self, config: C) -> type[PartialFaults] | None:
        """Return the spec for the faults in `Cluster.fault_support`, or None if there is none."""
        return None

    def partial_constants(self, config: C) -> Mapping[str, Any]:
        """Return the constants that `partial_spec_for` adds, with programs given by name."""
        return {}

    def assumptions_despite(self, config: C, kinds: Collection[str]) -> Iterable[str]:
        """Return `assumptions` as they apply with partial faults of these kinds, if any."""
        return self.assumptions(config)

    def partial_assumptions(self, config: C, kinds: Collection[str]) -> Iterable[str]:
        """Return further assumptions for these `FaultSupport.kinds`, as clauses."""
        return ()

    def _problem(self, config: C, faults: Faults, present: Mapping[str, Any]) -> SpecProblem:
        if partial_kinds(config, faults) and self.partial_spec_for(config):
            return self._partial_problem(config, faults, present)
        own, constants = self.spec_for(config), {**self.constants(config), **present}
        if counted_kind(faults) == ROLLING_RESTART:
            return with_faults(SpecProblem((own,), self.sizes(config), constants), config, faults)
        return problem_of(own, config, faults, self.sizes(config), constants)

    def _partial_problem(
        self, config: C, faults: Faults, present: Mapping[str, Any]
    ) -> SpecProblem:
        constants = {**self.constants(config), **self.partial_constants(config), **present}
        own = SpecProblem((self.partial_spec_for(config),), self.sizes(config), constants)
        return with_faults(own, config, faults)

    def present(self, config: C, *, now: bool) -> tuple[Mapping[str, Any], Sequence[str]]:
        """Return the constants and assumptions that start `what-if` from the current roles.

        Properties, in contrast, are checked from every possible assignment of roles.
        """
        return {}, ()

    def _configured_leader(self, config: C) -> str:
        """Return the node that the files name for the spec's open constant `first`, if any."""
        return ""

    def _assumed_by_trace(self, config: C, assuming: str) -> str:
        """Return the part of a property's assumptions that a counterexample relies on."""
        # Only a proof needs the cluster to settle: a counterexample has settled.
        return "" if assuming.startswith(_IT_SETTLES.sentence.removesuffix(")")) else assuming

    def _delays(self, config: C) -> tuple[type[Delays], ...]:
        """Return the mixins with which `what-if` lets timers expire around the steps."""
        return ()

    def _with_delays(self, config: C, problem: SpecProblem) -> SpecInstance:
        return built(replace(problem, specs=(*self._delays(config), *problem.specs)))

    def _survival_doubt(self, config: C, faults: Faults) -> str:
        """Return why a proof would not count. Proofs leave out the `_delays` of given steps."""
        if faults.steps and self._delays(config):
            answer = self._from_healthy(Loaded(self, config, ""), faults.sequence)
            if not all(outcome.running for outcome in answer.outcomes):
                return _DELAYED
        return OPEN_DOMAIN if faults.risk and config.unplaced else ""

    def _hypothesis(self, config: C, rules: Any) -> str:
        """Return a clause if the roles in a settled start state differ from those in the files."""
        return ""

    def sizes(self, config: C) -> Mapping[str, Sequence[str]]:
        """Return the members of each sort other than `Node`."""
        return {}

    def assumptions(self, config: C) -> Iterable[str]:
        """Return the spec's assumptions, as clauses."""
        return ()

    def cell(self, rules: Any, node: Node) -> Cell:
        """Describe a running node for tables and diagrams. `rules` is the spec in one state."""
        raise NotImplementedError

    def reasons(self, config: C, rules: Any) -> Iterable[str]:
        """Sentences that say why a counterexample ends as it does."""
        return ()

    def diagnosis(self, config: C, rules: Any, method: str) -> Diagnosis | None:
        """Explain a violation of the property `method`, replacing the default and `reasons`."""
        return None

    def _explained(self, config: C, rules: Any, method: str) -> Diagnosis | None:
        """Return the `diagnosis`. A base class that adds faults explains them here."""
        return self.diagnosis(config, rules, method)

    def claims(self, config: C) -> Iterator[Claim]:
        """Yield the survival requirements, and the property that the cluster settles.

        Extend this method with properties built by `claim`.
        """
        for promise in promises.promised(config):
            yield from self.with_settling(self._survives(config, promise))
        yield from self._link_claims(config, by_default=True)
        if self._has_actions:
            yield self._settles(config)

    def _link_claims(self, config: C, *, by_default: bool) -> Iterator[Claim]:
        """Yield the properties about site links that are checked `by_default`, or the others.

        Their proofs are slow, so the default is those that are required or likely to be refuted.
        """
        if "cut" not in config.fault_support.kinds or config.unplaced:
            return
        for promise in promises.partial_links(config):
            is_required = promise.expectation is Expectation.HOLDS
            if by_default == (is_required or self._warns_of(config, promise.faults)):
                remedy = "Add a second link between these sites."
                yield from self.with_settling(
                    replace(self._survives(config, promise), remedy=remedy)
                )

    def _warns_of(self, config: C, link: Faults) -> bool:
        if dict(config.promises.partial).get("cut") == 0:
            return False
        answer = self._from_healthy(Loaded(self, config, ""), steps_of(config, link))
        return not all(outcome.running for outcome in answer.outcomes)

    @property
    def _has_actions(self) -> bool:
        return bool(SpecInstance(self.spec).with_role(Role.ACTION))

    def _settles(self, config: C) -> Claim:
        return Claim(
            SETTLES,
            "once faults stop, the cluster settles",
            "the properties of a settled cluster say nothing about a cluster that never settles",
            "the cluster keeps changing state forever",
            ClusterScenario(type(self), config, Faults()),
            settles,
            None,
            is_liveness=True,
            topic=Topic(
                "Does the cluster reach a stable state once faults stop?",
                "The cluster",
                "settles once faults stop",
            ),
            topic_rank=_LAST,
        )

    def with_settling(self, claim: Claim) -> Iterator[Claim]:
        """Yield a survival property and, for partial faults, the property that the cluster settles.

        The usual `settles` is about a spec without these faults, so it cannot stand in.
        """
        scenario: Any = claim.scenario
        if not partial_kinds(scenario.subject, scenario.faults):
            yield claim
            return
        name = claim.name.replace("survives", f"{SETTLES}-after", 1)
        if claim.provided in {None, _IT_SETTLES}:
            claim = replace(claim, provided=replace(_IT_SETTLES, decided_by=name))
        yield replace(claim, selected_with=(name,))
        yield replace(
            self._settles(scenario.subject),
            name=name,
            scenario=scenario,
            expectation=claim.expectation,
            is_required_if_named=claim.is_required_if_named,
            topic=claim.topic,
            topic_rank=claim.topic_rank,
        )

    def claim(
        self,
        config: C,
        method: str,
        *,
        cover: str = "has_fault",
        once_settled: bool = False,
        mutants: Sequence[type] = (),
        faults: Faults | None = None,
        conditions: Sequence[str] = (),
        **parts: Any,
    ) -> Claim:
        """Build the `Claim` for a property of the spec, under any faults unless `faults` is given.

        The method's docstring becomes the claim's sentence. `mutants` are subclasses of the spec
        whose docstrings say what they break. A proof depends on the `conditions` as well as the
        configuration's conditions. `parts` are passed to `Claim`.
        """
        scenario = ClusterScenario(type(self), config, faults or Faults())
        broken = tuple(mutant_of(scenario, rule) for rule in mutants)
        parts = {"shown": Shown(self.name, method), **parts}
        claim = spec_claim(scenario, method, cover, mutants=broken, **parts)
        if is_covered(claim.name, (NO_LOST_WRITE,), self.property_types):
            claim = replace(claim, doubt=next(self._unmodelled_losses(config), claim.doubt))
        covers = partial(
            is_among, claim, cluster=config, faults=scenario.faults, types=self.property_types
        )
        doubts = (s.reason for s in config.unmodelled if s.only_spoils and covers(s.claims))
        claim = replace(claim, sentence=as_clause(claim.sentence), doubt=next(doubts, claim.doubt))
        conditions = [
            *conditions,
            *(c.what for c in config.conditions if covers(c.claims)),
        ]
        if conditions:
            own = claim.provided.clauses if claim.provided else ()
            every = (*own, *conditions)
            is_prescribed = {*every} <= {c.what for c in config.conditions if c.is_prescribed}
            provided = replace(SideCondition.all_of(every), is_prescribed=is_prescribed)
            claim = replace(claim, provided=provided)
        if not once_settled:
            return claim
        return replace(
            claim,
            sentence=f"once the cluster has settled, {claim.sentence}",
            make_property=HoldsOnceSettled(method),
            make_cover=ReachedOnceSettled(cover),
            provided=claim.provided or (_IT_SETTLES if self._has_actions else None),
        )

    def _survives(self, config: C, promise: Promise) -> Claim:
        faults = promise.faults
        starts_with_crash = faults.kinds[:1] == (("crash",),)
        return self.claim(
            config,
            "survives",
            cover="all_faults",
            once_settled=True,
            mutants=[NeedsEveryNode] if starts_with_crash else [],
            faults=faults,
            sentence=self.survival.format(service=self.service, faults=promise.what),
            why="otherwise the service is down until the fault ends or an operator intervenes"
            if partial_kinds(config, faults)
            else "otherwise the service is down until an operator intervenes",
            violation=_outage(self),
            doubt=self._survival_doubt(config, faults),
            depth_bound=12 * len(faults.kinds or faults.steps),
            **promise.claim_parts,
        )

    def claims_on_request(self, config: C) -> Iterable[Claim]:
        yield from self._link_claims(config, by_default=False)
        for promise in promises.on_request(config):
            yield from self.with_settling(self._survives(config, promise))

    def why_unknown(self, config: C, claim: Claim) -> str | None:
        faults = claim.scenario.faults if isinstance(claim.scenario, ClusterScenario) else None
        for setting in config.unmodelled:
            names = setting.claims
            is_touched = names and is_among(claim, names, config, faults, self.property_types)
            if (is_touched or setting.affects(claim)) and not setting.only_spoils:
                return setting.reason
        if faults is None:
            return None
        is_partial = bool(partial_kinds(config, faults))
        if is_partial and not self.partial_spec_for(config):
            return _NO_PARTIAL_SPEC
        if missing := partial_kinds(config, faults).difference(config.fault_support.kinds):
            return f'the fault "{min(missing)}" is not modelled for this kind of cluster'
        if counted_kind(faults) in _OF_MACHINES and len(possible_machines(config)) > MOST_TARGETS:
            return "the pods can share machines in too many ways to check this fault"
        if is_partial or counted_kind(faults):
            return None
        for kind in (kind for kinds in faults.spec_kinds for kind in kinds):
            if kind not in MODELLED_FAULTS and faults != DRAINS:
                return f'the fault "{kind}" is not modelled for {self.name}'
        return promises.why_vacuous(config, faults) or promises.why_unmodelled(config, faults.risk)

    def read_files(self, paths: Sequence[Path], supplement: Path | None) -> tuple[C, list[Note]]:
        return self.completed(*self.parse(paths), Place(shown(paths[0])), supplement)

    def completed(
        self, config: C, own: Iterable[Note], source: Place, supplement: Path | None
    ) -> tuple[C, list[Note]]:
        """Apply the settings file to a parsed configuration, and add the kit's notes."""
        notes = [*own]
        if reason := _why_unusable(config):
            raise InputError(reason, source)
        for setting in config.unmodelled:
            place = setting.place or source
            notes.append(
                Note(NoteKind.UNSUPPORTED, place, setting.reason, is_reason=True, id="not-modelled")
            )
        if supplement is not None:
            table = Table.read(supplement).only(*KEYS, "availability")
            config, more = supplemented(config, table, property_types=self.property_types)
            notes += more
        return config.with_sites_of_machines(source), notes

    def encode(self, scenario: Any) -> Mapping[str, Any]:
        return stored.stored(self.name, (scenario.subject, scenario.faults))

    def decode(self, data: Mapping[str, Any]) -> ClusterScenario:
        pair: Any = tuple[self.config_type, Faults]  # type: ignore[name-defined]
        config, faults = stored.read(self.name, pair, data)
        if _why_unusable(config) or len(faults.kinds) > MOST_FAULTS:
            raise ValueError("no cluster has these nodes or faults")
        scenario = ClusterScenario(type(self), config, faults)
        scenario.validate()
        return scenario

    def what_if(
        self, loaded: Loaded[Any], steps: Steps, *, now: bool = False, detail: Detail = Detail.FULL
    ) -> WhatIf:
        answer = partial(self._from_healthy, loaded, now=now, detail=detail)
        return starting(loaded, loaded.config, steps, answer, now=now, detail=detail)

    def wait(self, config: C, incident: Incident) -> Wait | None:
        """Return how long the timers delay the service after a fault that the cluster survives."""
        return None

    def data_loss(self, config: C, incident: Incident) -> DataAnswer | None:
        """Return what is lost if the failed nodes never come back."""
        return None

    def _traits(self, config: C, node: str) -> Hashable:
        """Return a value that is equal for nodes that the spec and the estimates treat alike."""
        return node

    def _estimate(self, loaded: Loaded[C], incident: Incident) -> WaitAndLoss:
        wait = self.wait(loaded.config, incident) if incident.serving else Wait()
        return wait, self.data_loss(loaded.config, incident)

    def _why_down(self, config: C, rules: ClusterSpec) -> str:
        diagnosis = self.diagnosis(config, rules, "survives")
        return " ".join(diagnosis.sentences) if diagnosis else ""

    def _watcher(self) -> Callable[[Any], Sequence[Violation]] | None:
        """Return the function for `Simulation.violations`, if the spec models writes."""
        return None

    def _is_asynchronous(self, config: C) -> bool:
        """Return whether a write can be acknowledged before a connected replica has it."""
        return False

    def _unmodelled_losses(self, config: C) -> Iterator[str]:
        """Yield the reasons why a write may be lost in a way that the spec does not show."""
        return (s.reason for s in config.unmodelled if s.only_spoils and NO_LOST_WRITE in s.claims)

    def _why_unsimulated(self, config: C, steps: Steps) -> str | None:
        """Return why the spec cannot tell what these steps do, if it cannot."""
        return next((s.told() for s in config.unmodelled if not s.only_spoils), None)

    def _with_own_assumptions(self, config: C, answer: WhatIf) -> WhatIf:
        """Adapt the assumptions of the proofs to the steps of an answer."""
        return answer

    def _from_healthy(
        self, loaded: Loaded[C], steps: Steps, *, now: bool = False, detail: Detail = Detail.FULL
    ) -> WhatIf:
        config = loaded.config
        read_steps(steps, config)
        if reason := self._why_unsimulated(config, steps):
            return WhatIf(loaded, steps, reason=reason)
        faults = Faults(steps=tuple(step.text for step in steps), given=steps)
        scenario = ClusterScenario(type(self), config, faults)
        is_any_start = detail is Detail.ESTIMATE and len(steps) == 1
        present, roles = ({}, ()) if is_any_start else self.present(config, now=now)

        def with_partial_faults() -> SpecInstance:
            return self._with_delays(config, self._partial_problem(config, Faults(), present))

        has_spec = self.partial_spec_for(config) is not None
        if not partial_kinds(config, scenario.faults):
            instance = self._with_delays(config, self._problem(config, Faults(), present))
        elif has_spec:
            instance = with_partial_faults()
        else:
            return WhatIf(loaded, steps, reason=_NO_PARTIAL_SPEC)
        simulation = Simulation(
            instance,
            self.service,
            partial(scenario.table, instance),
            partial(self._why_down, config),
            self._watcher(),
            with_partial_faults if has_spec else None,
            partial(self._hypothesis, config),
            self._is_asynchronous(config),
            partial(self._estimate, loaded),
        )
        assumptions = [*roles, *(c.what for c in config.conditions), *scenario.settling()]
        try:
            if is_any_start:
                answer = simulation.estimates(loaded, steps[0], partial(self._traits, config))
            else:
                answer = simulation.answer(loaded, steps)
        except Undecided as error:
            return WhatIf(loaded, steps, reason=str(error))
        answer = replace(answer, assumptions=[*answer.assumptions, *assumptions])
        answer = answer.provided(*(condition.what for condition in config.conditions))
        if steps and self._watcher() and (reason := next(self._unmodelled_losses(config), "")):
            line = f"A lost write cannot be ruled out: {reason}."
            answer = replace(answer, course=[*answer.course, line])
            answer = answer.provided("no setting that quorate does not model loses a write")
        if clause := open_placement(config):
            line = f"These steps affect only the pods that they name, but {clause}."
            answer = replace(answer, course=[line, *answer.course], find_next_failure=None)
        return self._with_own_assumptions(config, answer)


@dataclass(frozen=True)
class ClusterScenario(SpecScenario, Restrictable):
    family_type: type[SpecFamily[Any]]
    subject: Cluster
    faults: Faults

    @property
    def family(self) -> str:  # type: ignore[override]
        return self._family.name

    @property
    def property_types(self) -> PropertyTypes | None:
        return self._family.property_types

    @property
    def _family(self) -> SpecFamily[Any]:
        return self.family_type()

    def sentences(self) -> Iterator[str]:
        yield "initially, all nodes are up and can reach each other"
        if self.faults.are_any:
            yield (
                "nodes can crash and restart, and the network can partition and heal, in any order"
            )
            yield from self._always()
        else:
            yield from self.settling()

    def settling(self) -> Iterator[str]:
        """Yield the assumptions of a scenario with counted faults or given steps."""
        kinds, steps = self.faults.kinds, read_steps(self.faults.sequence, self.subject)
        counted, partial = counted_kind(self.faults), partial_kinds(self.subject, self.faults)
        if counted == ROLLING_RESTART:
            yield "the cluster settles after each shutdown and each start, and nothing else fails"
        elif counted:
            yield "each fault hits a settled cluster and may end at any time; nothing else fails"
        else:
            yield "the cluster settles after each fault, and nothing else fails or is repaired"
        if partial:
            yield from partial_wording.assumptions(partial, has_steps=not kinds)
            yield from self._family.partial_assumptions(self.subject, partial)
        stops = {"planned-stop", "reboot", ROLLING_RESTART}
        has_stop = self.faults == DRAINS or any(stops.intersection(turn) for turn in kinds)
        if has_stop or any(step.kind in {"shutdown", "stop"} for step in steps):
            yield "a node that is shut down stops as if it had crashed"
        if any("partition" in turn for turn in kinds[1:]):
            yield "a further network partition divides only one side of the earlier partition"
        yield from wording.assumptions(self.subject, has_steps=not kinds)
        yield from self._always()

    def _always(self) -> Iterator[str]:
        kinds = partial_kinds(self.subject, self.faults)
        if "cut" not in kinds:
            yield "all nodes on the same side of a network partition can reach each other"
        yield from self._family.assumptions_despite(self.subject, kinds)

    @cached_property
    def problem(self) -> SpecProblem:
        return self._family._problem(self.subject, self.faults, {})

    @property
    def configured_leader(self) -> str:
        return self._family._configured_leader(self.subject)

    @property
    def restrictions(self) -> int | None:
        leader = self.configured_leader
        return self.subject.names.index(leader) if leader else None

    def fault_actions(self) -> Sequence[FaultAction]:
        return actions_for(self.subject, self.faults.kinds)

    def model(self) -> ClusterModel:
        return ClusterModel(self.instance, adders=self.adders, scenario=self)

    @property
    def _narrator(self) -> Narrator:
        family = self._family
        return Narrator(
            self.subject,
            self.faults,
            family.service,
            family.style,
            family.cell,
            self.configured_leader,
        )

    def explanation(self, instance: SpecInstance, run: SpecRun, context: Context) -> Counterexample:
        last = run.steps[-1].state if run.steps else run.initial
        diagnosis = ask(instance, last, partial(self._diagnosis, context))
        assuming = self._family._assumed_by_trace(self.subject, context.assuming)
        context = replace(context, assuming=assuming)
        return self._narrator.counterexample(instance, run, diagnosis, context)

    def _diagnosis(self, context: Context, rules: ClusterSpec) -> Diagnosis:
        family, config, shown = self._family, self.subject, context.shown
        # A family blames its settings, which are not at fault if a rule is broken.
        method = shown.method if isinstance(shown, Shown) and not context.mutant else ""
        if method and (own := family._explained(config, rules, method)):
            return own
        sentences = (f"{capital(context.violation)}.", *family.reasons(config, rules))
        is_outage = context.violation == _outage(family)
        wrong = rules.up - rules.isolated if is_outage else ()
        return Diagnosis(sentences, wrong, consequence=f"it is possible that {context.violation}")

    def table(
        self, instance: SpecInstance, events: Sequence[str], states: Sequence[SpecState]
    ) -> RunTable:
        return self._narrator.table(instance, events, states)

    def event(self, instance: SpecInstance, step: SpecStep) -> str:
        return self._narrator.event(instance, step)


def _outage(family: SpecFamily[Any]) -> str:
    return f"no node that clients can reach is {family.service}"


def _why_unusable(cluster: Cluster) -> str | None:
    if not 1 <= len(cluster.nodes) <= MOST_NODES:
        return f"there are {len(cluster.nodes)} nodes; quorate checks 1 to {MOST_NODES}"
    if len({name.casefold() for name in cluster.names}) < len(cluster.nodes):
        return "two nodes have the same name; give each node a unique name"
    return None
