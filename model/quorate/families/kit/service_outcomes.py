"""The claims that each service survives a required sequence of steps, as `what-if` simulates it.

The simulation finds every outcome of every sequence. Its results are the transitions of a small
system, which gives the claims their counterexamples, trace lines and certificates.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache
from typing import Any, ClassVar

from quorate.checker.claim import Claim, Topic
from quorate.checker.family import Loaded
from quorate.checker.faults import Detail, Step, Steps
from quorate.checker.installed import family_named
from quorate.checker.model import Context
from quorate.errors import InputError
from quorate.system import (
    Action,
    ActionKind,
    Always,
    Enumeration,
    Formula,
    Sometimes,
    System,
    Trace,
    Variable,
)
from quorate.system.connectives import And, Not, Or
from quorate.text import written
lazy from quorate.checker.explanation import Outline, OutlineStep, heading, outline_data
lazy from quorate.families.kit.outcome_picture import event_of
lazy from quorate.report.text.what_if import Service, Simulator, WhatIf, WhatIfOutcome

MOST_SEQUENCES = 1200
_TOO_MANY = (
    f"the faults can happen in more than {MOST_SEQUENCES} ways, so quorate cannot check each "
    "service; require particular steps with what_if"
)


@dataclass(frozen=True)
class SimulatedScenario:
    """One `service` of the `subject` in some sequences of steps. A family derives its own class."""

    family: ClassVar[str]
    label = ""

    subject: Any
    service: str

    def choices(self, earlier: Steps) -> Iterable[Step]:
        """Return the steps that can come next."""
        raise NotImplementedError

    @property
    def loaded(self) -> Loaded[Any]:
        return Loaded(family_named(self.family), self.subject, "")

    def answer(self, steps: Steps) -> WhatIf:
        loaded = self.loaded
        assert isinstance(loaded.family, Simulator)
        return loaded.family.what_if(loaded, steps, detail=Detail.ESTIMATE)

    @property
    def has_given_steps(self) -> bool:
        """Whether the user chose each step. Otherwise, those that are impossible are skipped."""
        return True

    def counts(self, steps: Steps) -> bool:
        """Whether the services have to run after these steps."""
        return True

    @property
    def doubt(self) -> str:
        """Why the `choices` may leave out a harmful step, if they do."""
        return ""

    @property
    def conditions(self) -> tuple[str, ...]:
        return tuple(self.simulated.conditions)

    def sentences(self) -> Iterator[str]:
        yield "the outcomes of the steps are those that quorate what-if simulates"
        yield from self.simulated.assumptions

    @property
    def simulated(self) -> _Simulated:
        # Equal subjects can differ in what is not stored, such as their acceptances.
        return _simulated(replace(self, service=""), id(self.subject))

    @property
    def stops(self) -> Sequence[Steps]:
        return self.simulated.stops.get(self.service, ())

    def model(self) -> _Model:
        return _Model(self)

    def symmetry_class(self, _: Claim) -> _Table:
        return _Table((*self.simulated.sequences,), (*self.stops,))


@dataclass
class _Simulated:
    """The possible `sequences` and their beginnings, shortest first.

    `stops` has those after which each service is down. `doubts` says why a service, or under ""
    any of them, may stop after others too.
    """

    sequences: list[Steps] = field(default_factory=lambda: [()])
    stops: dict[str, list[Steps]] = field(default_factory=dict)
    doubts: dict[str, str] = field(default_factory=dict)
    assumptions: dict[str, None] = field(default_factory=dict)
    conditions: dict[str, None] = field(default_factory=dict)

    def add(self, answer: WhatIf) -> None:
        self.assumptions |= dict.fromkeys(answer.assumptions)
        self.conditions |= dict.fromkeys(answer.conditions)
        if answer.reason:
            self.doubts.setdefault("", answer.reason)
        for _, service in _services_with_quorum(answer):
            if service.may_stop:
                self.stops.setdefault(service.name, []).append(answer.steps)
            elif service.why_unknown:
                self.doubts.setdefault(service.name, service.why_unknown)


@lru_cache(maxsize=16)
def _simulated(scenario: SimulatedScenario, _identity: int) -> _Simulated:
    simulated = _Simulated()
    for earlier in simulated.sequences:
        for step in scenario.choices(earlier):
            if len(simulated.sequences) > MOST_SEQUENCES:
                simulated.doubts[""] = _TOO_MANY
                return simulated
            try:
                answer = scenario.answer((*earlier, step))
            except InputError as error:
                if scenario.has_given_steps:
                    simulated.doubts[""] = error.reason
                continue
            simulated.sequences.append(answer.steps)
            if scenario.counts(answer.steps):
                simulated.add(answer)
    return simulated


def _services_with_quorum(answer: WhatIf) -> Iterator[tuple[WhatIfOutcome, Service]]:
    """Leave out the outcomes that refute the cluster's own property, which is one finding."""
    for outcome in answer.outcomes:
        has_quorum = outcome.running or any(count.has_quorum for count in outcome.votes)
        if has_quorum and not (outcome.is_cut_off or outcome.running[1:]):
            yield from ((outcome, service) for service in outcome.services)


@dataclass(frozen=True)
class _Table:
    """All that a model depends on, so that services with the same fate share one answer."""

    sequences: tuple[Steps, ...]
    stops: tuple[Steps, ...]

    def renamed(self, trace: Trace, of: object) -> Trace:
        if of != self:
            raise ValueError("the traces belong to different systems")
        return trace


@dataclass(frozen=True)
class _Model:
    """The state is the number of the sequence that has happened so far."""

    scenario: SimulatedScenario

    @cached_property
    def _numbers(self) -> Mapping[Steps, int]:
        return {steps: number for number, steps in enumerate(self.scenario.simulated.sequences)}

    @cached_property
    def _taken(self) -> Variable:
        count = len(self.scenario.simulated.sequences)
        return Variable("sequence", Enumeration(tuple(map(str, range(count)))))

    def is_among(self, sequences: Iterable[Steps]) -> Formula:
        return Or(*(self._taken.term == self._numbers[steps] for steps in sequences))

    @cached_property
    def system(self) -> System:
        taken, longer = self._taken, Variable("longer", self._taken.sort)
        pairs = ((steps[:-1], number) for steps, number in self._numbers.items() if steps)
        follows = Or(*(And(self.is_among([last]), longer.term == n) for last, n in pairs))
        step = Action("step", ActionKind.FAULT, (follows,), {taken.name: longer.term}, (longer,))
        return System("steps", (taken,), (self.is_among([()]),), (step,))

    def explanation(self, trace: Trace, context: Context) -> _Explanation:
        steps = self.scenario.simulated.sequences[trace.final[self._taken.name]]
        return _Explanation(self.scenario, steps, context)


@dataclass(frozen=True)
class _Explanation:
    scenario: SimulatedScenario
    steps: Steps
    context: Context

    @cached_property
    def _stop(self) -> tuple[WhatIfOutcome, Service]:
        found = _services_with_quorum(self.scenario.answer(self.steps))
        return next((o, s) for o, s in found if s.name == self.scenario.service and s.may_stop)

    def outline(self) -> Outline:
        (_, service), count = self._stop, len(self.steps)
        name, verb = written(service.name), "stops" if service.runs is False else "can stop"
        listed = ", then ".join(f'"{written(step.text)}"' for step in self.steps)
        events = (f"{s.text}." if s.parts else event_of(s.text, "witness") for s in self.steps)
        conclusion = (
            f"{name} {verb} after step {count} of {listed}.",
            f"{name}: {service.text}.",
        )
        title = heading(self.context, self.scenario.subject.name, count, None)
        return Outline(title, tuple(map(OutlineStep, ("All nodes are up.", *events))), conclusion)

    def text(self) -> str:
        return self.outline().text().removesuffix("\n")

    def data(self) -> dict[str, Any]:
        return outline_data(self.outline(), self.context, [None, *(s.text for s in self.steps)])

    def picture(self) -> str:
        outcome, _ = self._stop
        assert outcome.picture
        return outcome.picture()


def _keeps_running(model: _Model) -> Always:
    return Always("comes-back", Not(model.is_among(model.scenario.stops)))


def _all_steps_happened(model: _Model) -> Sometimes:
    longest = model.scenario.simulated.sequences[-1]
    return Sometimes("all steps have happened", model.is_among([longest]))


def service_claim(scenario: SimulatedScenario, name: str, what: str, noun: str) -> Claim:
    """Build the property `name`, that a service survives `what`. `noun` is the family's term."""
    simulated, service = scenario.simulated, written(scenario.service)
    ending = f"survive {what} if quorum remains"
    return Claim(
        name,
        f"if one partition keeps quorum, {service} runs after {what}, and between the steps",
        f"quorum is of no use if none of the remaining nodes can run the {noun}",
        f"{service} stays down",
        scenario,
        _keeps_running,
        _all_steps_happened if simulated.sequences[-1] else None,
        about=scenario.service,
        topic=Topic(f"Do all {noun}s {ending}?", f"All {noun}s", ending),
        topic_rank=12,
        unconfirmed=scenario.conditions,
        doubt=simulated.doubts.get(scenario.service) or simulated.doubts.get("", scenario.doubt),
        is_milder_than_step=True,
        depth_bound=len(simulated.sequences[-1]) or 1,
    )
