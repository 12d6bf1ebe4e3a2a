"""Sums up a cluster's waits and data answers, and compares them with its objectives."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from quorate.checker.claim import Acceptance, Claim, Expectation
from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.checker.failures import Failed, attempted
from quorate.checker.family import Loaded
from quorate.checker.faults import Step
from quorate.checker.interruptions import UNCOUNTED, Interruption, Tolerance
from quorate.checker.property_types import Promised, fault_kind, promise_of, type_of
from quorate.checker.results import Mark, place_json
from quorate.checker.selection import Selection
from quorate.checker.takeovers import DATA_LOSS, RIDE_OUT, TAKEOVER, Objectives, Recovery, Takeover
from quorate.checker.waits import ESTIMATE, Part, Wait, duration
from quorate.errors import Place
from quorate.text import abridged, enumerated, escaped

_OF_CLUSTER = {Promised.QUORUM}
_OF_SERVICES = {Promised.SERVICE, Promised.SERVICE_GIVEN_QUORUM, Promised.COPY}
_DEFAULTS = "A timer that the files omit counts as its default"
_PROVISOS = {
    TAKEOVER: f", not counting start-up time or a second attempt. {_DEFAULTS}",
    RIDE_OUT: f", not counting {UNCOUNTED}",
}
_NOT_ESTIMATED = "quorate cannot estimate every fault of this kind for this cluster"
_NOTHING_MOVES = "no required fault makes a service fail over automatically"
_NO_FAULT = "the requirements name no single fault to survive; add one under [survives]"


@dataclass(frozen=True)
class ObjectiveResult:
    """Whether the objective with this `id` is met, in a sentence and further lines of `details`."""

    id: str
    mark: Mark
    text: str
    place: Place
    details: Sequence[str] = ()

    def to_json(self) -> dict[str, Any]:
        texts = {"id": self.id, "mark": self.mark.value, "text": self.text}
        return {**texts, "place": place_json(self.place)}


def takeovers_of(loaded: Loaded[Any], *, required_only: bool) -> list[Takeover]:
    """Ask the family. An error makes the answers unknown, so that the verdicts are not lost."""
    takeovers = attempted(lambda: [*loaded.family.takeovers(loaded, required_only=required_only)])
    if not isinstance(takeovers, Failed):
        return takeovers
    return [Takeover.of_step(Step("crash"), f"the estimate failed: {takeovers.why}")]


def tolerance_of(loaded: Loaded[Any], interruption: Interruption) -> Tolerance:
    """Ask the family, unless the files were not understood well enough to trust their timers."""
    if reason := loaded.why_survival_is_unknown or loaded.family.why_timers_are_unknown(
        loaded.config
    ):
        return Tolerance(unknown=reason)
    return loaded.family.tolerance(loaded.config, interruption).after(interruption)


@dataclass(frozen=True)
class Estimate:
    """The answers for the faults that a cluster must recover from, computed on first use."""

    loaded: Loaded[Any]

    @property
    def objectives(self) -> Objectives:
        return self.loaded.family.objectives(self.loaded.config)

    @cached_property
    def takeovers(self) -> list[Takeover]:
        takeovers = takeovers_of(self.loaded, required_only=True)
        if not self.objectives.are_about_faults:
            return takeovers
        automatic = [one for one in takeovers if one.recovery is Recovery.AUTOMATIC]
        # The isolated sites are only some of the partitions.
        kinds = {one.fault.kind for one in automatic} - {"partition"}
        covered = kinds.union(one.step for one in automatic)
        manual = {one.step for one in takeovers} - covered
        for kind in sorted(self._required_kinds() - covered):
            further = [*self.loaded.family.further_takeovers(self.loaded, kind)]
            unknown = Takeover.of_step(Step.from_text(kind), _NOT_ESTIMATED)
            further = further or [unknown]
            takeovers += (one for one in further if one.step == kind or one.step not in manual)
        return takeovers

    @cached_property
    def _claims(self) -> Sequence[Claim]:
        return Selection.of(self.loaded).claims()

    def _required_kinds(self) -> set[str]:
        """Return the kinds of steps in the requirements, so that no objective can overlook one."""
        family = self.loaded.family
        kinds = {*family.required_steps(self.loaded.config)}
        for claim in self._claims:
            declared, first = type_of(claim.name, family.property_types), claim.first_fault
            is_required = claim.expectation is Expectation.HOLDS
            if is_required and declared and declared.promises is Promised.QUORUM:
                kinds.add(first.kind if first and not first.targets else declared.fault or "")
        return kinds - {""}

    @cached_property
    def automatic(self) -> list[Takeover]:
        """The faults to survive, the slowest first, without the outages that the files accept."""
        entries = self.loaded.family.acceptances(self.loaded.config)
        takeovers = []
        for takeover in (one for one in self.takeovers if one.recovery is Recovery.AUTOMATIC):
            outages = (
                service
                for service in takeover.outages
                if not any(self._accepts(entry, takeover, service) for entry in entries)
            )
            takeovers.append(replace(takeover, outages=tuple(outages)))
        return sorted(takeovers, key=lambda one: (-one.wait.most, -one.wait.least))

    def _accepts(self, entry: Acceptance, takeover: Takeover, service: str) -> bool:
        """Whether the entry accepts that this fault stops the service, or with "" the cluster."""
        types, fault = self.loaded.family.property_types, takeover.fault
        if promise_of(entry.claim, types) not in (_OF_SERVICES if service else _OF_CLUSTER):
            return False
        if entry.group.casefold() not in {"", service.casefold()}:
            return False
        if fault.kind == "risk":
            return any(c.name == entry.claim and c.first_fault == fault for c in self._claims)
        kind = fault_kind(entry.claim, types)
        # A service that cannot leave a crashed node has no separate finding for an isolated one.
        if service and (fault.kind, kind) == ("isolate", "crash"):
            fault = replace(fault, kind="crash")
        return fault.kind == kind and entry.fault in {None, fault}

    @property
    def wait(self) -> Wait:
        """The longest wait, which is unknown if any is. Each end is that of its worst fault."""
        return replace(
            Wait.either(takeover.wait for takeover in self.automatic),
            shortest=max((takeover.wait.least for takeover in self.automatic), default=None),
        )

    @property
    def client_waits(self) -> Sequence[Part]:
        return Wait.either(takeover.wait for takeover in self.takeovers).clients

    @property
    def data(self) -> DataAnswer:
        return DataAnswer.worst(takeover.data for takeover in self.takeovers)

    @property
    def conditions(self) -> list[str]:
        texts = [text for takeover in self.takeovers for text in takeover.conditions]
        if self.objectives.ride_out is not None or (self.tolerance.time and not self.results):
            texts += self.tolerance.conditions
        return [*dict.fromkeys(texts)]

    @cached_property
    def tolerance(self) -> Tolerance:
        """The timers that react to the isolation of any one node."""
        return tolerance_of(self.loaded, Interruption())

    def part_lines(self) -> Iterator[str]:
        """Yield the timers behind the figures in the `summary`."""
        for title, lines in (
            ("The longest wait consists of:", [*self.wait.part_lines()]),
            ("These timers react to an isolation:", [*self.tolerance.part_lines()]),
        ):
            yield from (title, *(f"  {line}" for line in lines)) if lines else ()
        if self.tolerance.unknown:
            yield escaped(f"The ride-out time is unknown, because {self.tolerance.unknown}.")

    def summary(self, *, is_data_at_risk: bool = False) -> str:
        """The figures for the line `estimate`.

        A counterexample can put the data at risk in several steps, or in one that is not required.
        """
        time = self.tolerance.time
        ride_out = f" The cluster rides out {time} of isolation." if time else ""
        return (self._after_faults(is_data_at_risk=is_data_at_risk) + ride_out).strip()

    def _after_faults(self, *, is_data_at_risk: bool) -> str:
        """The longest wait and the worst data answer, or "" if no fault must be survived."""
        if not self.takeovers:
            return ""
        worst = max(self.takeovers, key=lambda takeover: takeover.data.loss.rank)
        if self.wait.unknown and self.wait.unknown == worst.data.why:
            is_reported = self.wait.unknown == self.loaded.why_survival_is_unknown
            why = "" if is_reported else f", because {self.wait.unknown}"
            return escaped(f"The wait and the data loss are unknown{why}.")
        clients = (f"Clients may wait {p.time} longer ({p.what})." for p in self.client_waits)
        is_lossless = worst.data.loss is DataLoss.NONE and not is_data_at_risk
        no_loss = ["No fault that must be survived loses data."] if is_lossless else []
        sentences = (*self._wait_sentences(), *self._loss_sentences(worst), *no_loss, *clients)
        return escaped(" ".join(sentences))

    def _loss_sentences(self, worst: Takeover) -> list[str]:
        """Describe the first fault that needs an operator, and the one that loses most data."""
        stranded = [takeover for takeover in self.takeovers if takeover.outages][:1]
        outages = [f"{_outage(takeover)}." for takeover in stranded]
        if worst.data.loss is DataLoss.NONE:
            return outages
        if worst.data.loss is DataLoss.UNKNOWN:
            return [*outages, f"Data loss is {worst.data.text}."]
        loss = worst.data.loss.text
        if worst.data.loss is DataLoss.ALL and "" not in worst.losses:
            # The proofs beside this sentence may be about other services.
            losers = [name for name, data in worst.losses.items() if data.loss is DataLoss.ALL]
            loss += f" for {enumerated(abridged(losers, 3))}"
        if [worst] == stranded:
            return [f"{_outage(worst)}, and {loss}."]
        return [*outages, f"If {worst.clause}, {loss}."]

    def _wait_sentences(self) -> Iterator[str]:
        wait = self.wait
        if wait.unknown:
            yield f"The wait for a takeover is {wait.text}."
        elif wait.most:
            slowest = self.automatic[0]
            when = "if" if slowest.wait.least == wait.least else "with the upper end if"
            yield f"The longest wait for a takeover is {wait.time}, {when} {slowest.clause}."
        elif not any(takeover.outages for takeover in self.takeovers):
            yield "No takeover waits for a timer."

    @cached_property
    def results(self) -> list[ObjectiveResult]:
        limit = self.objectives.takeover
        results = [] if limit is None else [self._takeover_result(limit)]
        if self.objectives.ride_out is not None:
            results.append(self._ride_out_result(self.objectives.ride_out))
        return results if self.objectives.data_loss else [*results, self._data_result()]

    def marked(self, mark: Mark) -> list[str]:
        return [result.id for result in self.results if result.mark is mark]

    def _takeover_result(self, limit: float) -> ObjectiveResult:
        objective, place = self.objectives.texts[TAKEOVER], self._place("takeover")
        late = [one for one in self.automatic if one.wait.most > limit]
        if stranded := [takeover for takeover in self.automatic if takeover.outages]:
            text = f"{_outage(stranded[0])}, but the objective is {objective}."
            return _failure(TAKEOVER, text, place, [*stranded, *late])
        if late and (largest := late[0].wait.largest):
            time = late[0].wait.known_time
            cause = f"The largest part comes from {largest.setting or 'a built-in timer'}"
            text = (
                f"If {late[0].clause}, the takeover waits {time}, but the objective "
                f"is {duration(limit)}. {cause}."
            )
            failure = _failure(TAKEOVER, text, largest.place or place, late)
            return replace(
                failure, details=[*late[0].wait.part_lines(), *failure.details, ESTIMATE]
            )
        reasons = [
            f"if {t.clause}, the wait is {t.wait.text}" for t in self.automatic if t.wait.unknown
        ]
        if not any(takeover.wait.parts for takeover in self.automatic):
            reasons.append(_NOTHING_MOVES if self.automatic else _NO_FAULT)
        return self._unless(reasons, TAKEOVER, place)

    def _ride_out_result(self, seconds: float) -> ObjectiveResult:
        tolerance, place = self.tolerance, self._place("ride_out")
        if not (trigger := tolerance.earliest) or seconds <= tolerance.least:
            return self._unless([*filter(None, [tolerance.unknown])], RIDE_OUT, place)
        text = (
            f"If a node is isolated for more than {duration(trigger.least, is_lower_end=True)}, "
            f"{trigger.what}, but the objective is to ride out {duration(seconds)}. The limit is "
            f"estimated from {trigger.setting or 'a built-in timer'}. "
            f"{tolerance.consolation(seconds)}"
        ).strip()
        place = (trigger.place or place).relative()
        return ObjectiveResult(RIDE_OUT, Mark.FAIL, text, place, [*tolerance.part_lines()])

    def _data_result(self) -> ObjectiveResult:
        place = self._place("data_loss")
        answers = [(one, answer) for one in self.takeovers for answer in one.losses.values()]
        for loss in (DataLoss.ALL, DataLoss.RECENT_WRITES):
            if losing := [(one, answer) for one, answer in answers if answer.loss is loss]:
                takeover, answer = losing[0]
                text = f"If {takeover.clause}, {answer.text}. The objective is no data loss."
                return _failure(DATA_LOSS, text, place, [one for one, _ in losing])
        reasons = [
            f"if {takeover.clause}, the loss is {answer.text}"
            for takeover, answer in answers
            if answer.loss is DataLoss.UNKNOWN
        ]
        return self._unless(reasons if self.takeovers else [_NO_FAULT], DATA_LOSS, place)

    def _unless(self, doubts: Sequence[str], name: str, place: Place) -> ObjectiveResult:
        """Return that an objective is met, unless there is a doubt."""
        subject = f"The objective of {self.objectives.texts[name]}"
        if doubts:
            text = escaped(f"{subject} cannot be checked: {doubts[0]}.")
            return ObjectiveResult(name, Mark.UNKNOWN, text, place)
        text = f"{subject} is met{_PROVISOS.get(name, '')}."
        return ObjectiveResult(name, Mark.PASS, text, place)

    def _place(self, key: str) -> Place:
        file = Place(self.loaded.supplement or self.loaded.source)
        return self.objectives.places.get(key, file).relative()


def _outage(takeover: Takeover) -> str:
    if takeover.recovery is Recovery.MANUAL:
        return f"If {takeover.clause}, the recovery is manual"
    if takeover.is_split_brain:
        return f"If {takeover.clause}, the cluster may have a split brain"
    return f"If {takeover.clause}, {takeover.stranded} may be down until an operator intervenes"


def _failure(name: str, text: str, place: Place, faults: Sequence[Takeover]) -> ObjectiveResult:
    _, *others = dict.fromkeys(takeover.step for takeover in faults)
    steps = enumerated(abridged([f'"{step}"' for step in others], 3))
    details = [escaped(f"The objective is also missed after {steps}.")] if others else []
    return ObjectiveResult(name, Mark.FAIL, escaped(text), place.relative(), details)
