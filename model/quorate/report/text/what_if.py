"""The outcomes of given steps, and the text that `quorate what-if` prints."""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from math import inf
from typing import Any, Protocol, runtime_checkable

from quorate.checker.data_loss import DataAnswer, in_words
from quorate.checker.family import Loaded
from quorate.checker.faults import Detail, Step, Steps
from quorate.checker.interruptions import UNCOUNTED, Reaction, Tolerance
from quorate.checker.layout import PartState, Stream, VoteCount
from quorate.checker.waits import ESTIMATE, Wait, duration, stranded, time_range
from quorate.errors import ALL_AS_EXPECTED, NOT_USABLE, UNDECIDED, InputError, Place
from quorate.report.reports import Diagram, Written
from quorate.report.text.notes import brief_caveat, warnings
from quorate.report.text.table import flowing, labelled
from quorate.text import capital, enumerated, number_of


@dataclass(frozen=True)
class Service:
    """A role, guest or resource. It may run on `nodes`, and `text` is its fate in words. `runs` is
    True if it surely runs as it should, False if it is surely down or runs twice, and None if it
    may be either or that is not known."""

    name: str
    nodes: Sequence[str]
    text: str
    runs: bool | None
    doubt: str = ""
    """Why `runs` is None, if quorate does not understand the service."""
    must_recover: bool = True
    """False if the configuration deliberately leaves the service down after these steps."""
    has_instance: bool = False
    """Whether one instance certainly runs, so that the only doubt is about a second."""
    is_cloned: bool = False
    """Whether it runs on all its `nodes` at once, so that no instance moves."""
    risk: str = ""
    """Why `runs` is None, if the service has a node but the files leave its start in doubt."""

    @property
    def why_unknown(self) -> str:
        return (self.doubt or self.risk) if self.must_recover else ""

    @property
    def may_stop(self) -> bool:
        """Whether some course of events is known to leave it down, although it should run."""
        return self.must_recover and not (self.runs or self.has_instance or self.why_unknown)


@dataclass(frozen=True)
class Violation:
    """A safety violation that can occur on the way to an outcome, even if the cluster recovers.

    `kind` is "dual-activity", "split-brain" or "lost-write". `text` is a clause that says when it
    occurs and to which `nodes`.
    """

    kind: str
    text: str
    nodes: Sequence[str] = ()

    def to_json(self) -> dict[str, Any]:
        return {"kind": self.kind, "text": self.text, "nodes": [*self.nodes]}


@dataclass(frozen=True)
class OutcomePicture:
    """A `WhatIfOutcome.picture` that also draws on the answer in which its outcome ends up."""

    draw: Callable[[WhatIf, int], str]
    answer: WhatIf | None = field(default=None, compare=False, repr=False)
    index: int = 0

    def __call__(self) -> str:
        assert self.answer is not None
        return self.draw(self.answer, self.index)


@dataclass(frozen=True)
class WhatIfOutcome:
    """One way in which the steps can end. `running` has the nodes of each cluster that runs then,
    and `summary` says so in words, without a full stop. `details` are labels with their texts,
    `data` more keys for JSON, and `picture` makes DOT source. `services` are those that are meant
    to run, and `fenced` the nodes that were fenced or reset themselves, which may be up again.
    With `states`, a map shows the nodes so, and not by whether they have quorum."""

    running: Sequence[Sequence[str]]
    summary: str
    details: Sequence[tuple[str, str]] = ()
    data: Mapping[str, Any] = field(default_factory=dict)
    picture: Callable[[], str] | None = None
    services: Sequence[Service] = ()
    fenced: Sequence[str] = ()
    states: Mapping[str, PartState] = field(default_factory=dict)
    violations: Sequence[Violation] = ()

    def to_json(self) -> dict[str, Any]:
        found = {"violations": [v.to_json() for v in self.violations]} if self.violations else {}
        wait = self.wait and (Wait() if "" in self.outages else self.wait).including(self.outages)
        return {
            "running": [*map(list, self.running)],
            "needs_operator": bool(self.outages),
            "wait": wait and wait.to_json(),
            "data": DataAnswer.worst(self.losses.values()).to_json() if self.losses else None,
            **self.data,
            **found,
        }

    votes: Sequence[VoteCount] = ()
    """The count of each partition. Several counts for the same nodes are alternatives."""
    streams: Sequence[Stream] = ()
    hypothesis: str = ""
    """A clause that describes the start, if only a start other than the files' leads here."""
    is_degraded: bool = False
    """Whether the `details` report the loss of something that is not among the `services`."""
    has_storage: bool | None = True
    """Whether every volume in the cluster's own pool is online, or None if that is open."""
    tolerates_split: bool = False
    """Whether several partitions can run without harm, because no service can run twice."""
    wait: Wait | None = None
    """The wait of the services that run again, if the last step is a fault."""
    losses: Mapping[str, DataAnswer] = field(default_factory=dict)
    """What each service with data loses, or under "" what all of them lose."""
    is_cut_off: bool = False
    """Whether only isolated nodes run, which clients cannot reach. `WhatIf` sets this."""

    @property
    def outages(self) -> tuple[str, ...]:
        """The services that may need an operator, or "" if the whole cluster does."""
        is_split = self.running[1:] and not self.tolerates_split
        # A file need not list the roles that use its pool.
        lacks_storage = not (self.has_storage or self.services)
        if not self.running or self.is_cut_off or is_split or lacks_storage:
            return ("",)
        down = (s for s in self.services if not (s.runs or s.has_instance or s.doubt))
        return tuple(service.name for service in down if service.must_recover)

    def takeover_lines(self) -> Iterator[str]:
        """Yield the wait, its indented parts, and the data that is lost."""
        if self.wait and self.outages and ("" in self.outages or not self.wait.parts):
            yield "Wait: until the fault is repaired or an operator intervenes"
        elif self.wait:
            down = self.outages or [s.name for s in self.services if s.runs is False]
            exception = f"{stranded(down)} may need an operator; otherwise " if down else ""
            yield f"Wait: {exception}{self.wait.text}"
            yield from (f"  {line}" for line in self.wait.part_lines())
        for services, text in in_words(self.losses):
            yield f"Data of {services}: {text}" if services else f"Data: {text}"


@dataclass(frozen=True)
class TimedFault:
    """A fault that has a duration.

    `during` is the answer before the repair, if the cluster has the time to react in full.
    """

    fault: Step
    tolerance: Tolerance
    during: WhatIf | None = None

    @property
    def seconds(self) -> float:
        return self.fault.seconds

    @property
    def reaction(self) -> Reaction:
        return self.tolerance.reaction(self.seconds)

    @property
    def pause(self) -> tuple[float, float] | None:
        """The least and most seconds between a node's eviction and its return, if services that
        it keeps can stand still for that time."""
        tolerance = self.tolerance
        grace, can_evict = tolerance.grace, self.reaction in {Reaction.POSSIBLE, Reaction.CERTAIN}
        if not (tolerance.paused and grace and can_evict):
            return None
        # After the grace period, the services are restarted elsewhere.
        earliest, latest = (min(self.seconds, end) for end in (grace.least or inf, grace.most))
        return max(0, min(earliest, latest) - tolerance.most), max(0, latest - tolerance.least)

    def lines(self) -> Iterator[str]:
        verbs = {Reaction.NONE: "is too brief for", Reaction.CERTAIN: "outlasts"}
        verb = verbs.get(self.reaction, "may or may not outlast")
        yield f"An interruption of {duration(self.seconds)} {verb} the fault detection (estimate)."
        yield from (f"  {line}" for line in self.tolerance.part_lines())
        if self.pause:
            services = stranded(self.tolerance.paused)
            yield (
                f"Paused for {time_range(*self.pause)}: {services}, if running on an evicted node, "
                "which loses its shared storage."
            )

    def to_json(self) -> dict[str, Any]:
        outcomes = self.during.outcomes if self.during else ()
        paused = self.pause and {
            "services": [*self.tolerance.paused],
            "least_seconds": round(self.pause[0], 6),
            "most_seconds": round(self.pause[1], 6),
        }
        return {
            "seconds": self.seconds,
            "reaction": self.reaction.value,
            **self.tolerance.to_json(),
            "paused": paused,
            "before_repair": [outcome.to_json() for outcome in outcomes],
        }


@dataclass(frozen=True)
class WhatIf:
    """Every outcome of `steps`, or the `reason` why they are not known. `course` has a line for the
    start and for each step, and `next_failure` is the last sentence. That takes further questions,
    so the kit calls `find_next_failure` for it only where it is shown."""

    loaded: Loaded[Any]
    steps: Steps
    outcomes: Sequence[WhatIfOutcome] = ()
    depends_on: Sequence[str] = ()
    course: Sequence[str] = ()
    assumptions: Sequence[str] = ()
    next_failure: str = ""
    reason: str | None = None
    written: Written = field(default_factory=Written)
    find_next_failure: Callable[[], str] | None = field(default=None, compare=False, repr=False)
    conditions: Sequence[str] = ()
    """The `assumptions` that are about this cluster rather than the model, and are never hidden."""
    isolated: Collection[str] = ()
    """The nodes that the steps leave isolated."""
    diagram: Diagram | None = None
    interruption: TimedFault | None = None
    """The step with a duration, if there is one. The `outcomes` are those after its repair."""

    def __post_init__(self) -> None:
        if self.outcomes:
            outcomes = [self._linked(outcome, index) for index, outcome in enumerate(self.outcomes)]
            object.__setattr__(self, "outcomes", outcomes)

    def _linked(self, outcome: WhatIfOutcome, index: int) -> WhatIfOutcome:
        """Return the outcome with what it needs to know about the whole answer."""
        running = {node for side in outcome.running for node in side}
        if running and running.issubset(self.isolated):
            outcome = replace(outcome, is_cut_off=True)
        # Conditions are added to copies of an answer, and the diagrams must show them all.
        if isinstance(outcome.picture, OutcomePicture):
            outcome = replace(outcome, picture=OutcomePicture(outcome.picture.draw, self, index))
        return outcome

    @property
    def errors(self) -> list[InputError]:
        """The errors that prevented output files from being written."""
        return [*filter(None, (self.written.error, self.diagram.error if self.diagram else None))]

    @property
    def certain(self) -> bool:
        return len(self.outcomes) == 1

    @property
    def has_harm(self) -> bool:
        return any(self._label(outcome) != "UP" for outcome in self.outcomes)

    @property
    def exit_code(self) -> int:
        if self.errors:
            return NOT_USABLE
        return ALL_AS_EXPECTED if self.reason is None else UNDECIDED

    def with_doubts(self, *, now: bool = False) -> WhatIf:
        """The answer as far as the notes about the input allow it."""
        if self.reason is None and (reason := self.loaded.why_survival_is_unknown):
            return WhatIf(self.loaded, self.steps, reason=reason)
        # With `now`, the steps start with the dead nodes down, and do not assume their return.
        doubts = (d for d in self.loaded.doubts if not (now and d.note.id == "node-down"))
        return self.provided(*(doubt.condition for doubt in doubts))

    def provided(self, *conditions: str) -> WhatIf:
        """Return the answer with further conditions."""
        return replace(
            self,
            assumptions=[*dict.fromkeys((*self.assumptions, *conditions))],
            conditions=[*dict.fromkeys((*self.conditions, *conditions))],
        )

    def to_json(self) -> dict[str, Any]:
        return {
            "cluster": self.loaded.config.name,
            "steps": [step.text for step in self.steps],
            "outcomes": [outcome.to_json() for outcome in self.outcomes],
            "certain": self.certain,
            "depends_on": list(self.depends_on),
            "assumptions": list(self.assumptions),
            "warnings": [line for line in warnings(self.loaded) if line],
            "reason": self.reason,
            **({"interruption": self.interruption.to_json()} if self.interruption else {}),
        }

    def lines(self, *, verbose: bool = True) -> Iterator[str]:
        """Yield the outcomes and then the steps. `verbose` adds the model's assumptions."""
        family = self.loaded.family
        if self.reason is not None:
            yield flowing(f"UNKNOWN: {self.reason}.")
            yield from warnings(self.loaded)
            return
        yield from map(flowing, self._interruption_lines())
        yield from map(flowing, self._outcome_lines())
        if self.next_failure:
            yield flowing(f"{capital(self.next_failure)}.")
        yield ""
        if verbose:
            yield flowing(family.describe(self.loaded.config))
        if self.interruption and self.interruption.during:
            yield "Step by step, if the cluster completes its reaction:"
        yield from map(flowing, self.course)
        yield from warnings(self.loaded)
        yield from (flowing(labelled("only if", text)) for text in self.conditions)
        yield from (f"Diagram: {Place.of(path)}" for path in self.written.drawn)
        if any(outcome.wait and outcome.wait.most for outcome in self.outcomes):
            yield flowing(ESTIMATE)
        if self.interruption:
            yield flowing(f"The estimate does not count {UNCOUNTED}.")
        if family.caveat and (verbose or brief_caveat(family.caveat)):
            yield flowing(family.caveat)
        standing = [text for text in self.assumptions if text not in self.conditions]
        if verbose:
            yield from (flowing(labelled("assumed", text)) for text in standing)
        elif standing:
            yield f"Add -v for the model's {number_of(len(standing), 'assumption')}."

    def _interruption_lines(self) -> Iterator[str]:
        if fault := self.interruption:
            yield from fault.lines()
            if fault.during:
                yield from ("", "If the cluster completes its reaction before the repair:")
                yield from fault.during._outcome_lines()
                yield from ("", "After the repair:")

    def _outcome_lines(self) -> Iterator[str]:
        labels = [*map(self._label, self.outcomes)]
        if not self.certain:
            either = enumerated(sorted({*labels}), "or")
            why = f", depending on {enumerated(self.depends_on)}" if self.depends_on else ""
            yield f"{either}: there are {len(labels)} possible outcomes{why}."
        for number, (label, outcome) in enumerate(zip(labels, self.outcomes, strict=True), 1):
            title = label if self.certain else f"Outcome {number} ({label})"
            yield f"{title}: {outcome.summary}."
            yield from (f"  Violation: {found.text}." for found in outcome.violations)
            yield from (f"  {line}" for line in outcome.takeover_lines())
            yield from (f"  {name}: {text}" for name, text in outcome.details)

    def _label(self, outcome: WhatIfOutcome) -> str:
        """Sum up an outcome by its worst feature."""
        runs = {service.runs for service in outcome.services}
        if len(outcome.running) != 1:
            return "SPLIT BRAIN" if outcome.running else "DOWN"
        if outcome.violations:
            return "UNSAFE"
        if outcome.is_cut_off:
            return "UNREACHABLE"
        if False in runs or outcome.is_degraded:
            return "DEGRADED"
        return "AT RISK" if None in runs else "UP"


@runtime_checkable
class Simulator(Protocol):
    """A family that answers `quorate what-if`."""

    def what_if(
        self, loaded: Loaded[Any], steps: Steps, *, now: bool = False, detail: Detail = Detail.FULL
    ) -> WhatIf:
        """With `now`, the steps start from the state that the file records. Without steps, the
        answer is about the start. Raises `InputError` for a step that cannot be read or is
        impossible."""


def what_if_schema() -> dict[str, Any]:
    """A family may add keys to an outcome."""
    texts = {"type": "array", "items": {"type": "string"}}
    running = {"running": {"type": "array", "items": texts}}
    parts = {"kind": {"type": "string"}, "text": {"type": "string"}, "nodes": texts}
    violation = {"type": "object", "required": [*parts], "properties": parts}
    optional = {
        "violations": {"type": "array", "items": violation},
        "needs_operator": {"type": "boolean"},
    }
    outcome = {"type": "object", "required": [*running], "properties": {**running, **optional}}
    keys = {
        "cluster": {"type": "string"},
        "outcomes": {"type": "array", "items": outcome},
        "certain": {"type": "boolean"},
        "reason": {"type": ["string", "null"]},
        **dict.fromkeys(("steps", "depends_on", "assumptions", "warnings"), texts),
    }
    timing = {
        "seconds": {"type": "number"},
        "reaction": {"enum": [reaction.value for reaction in Reaction]},
        "before_repair": {"type": "array", "items": outcome},
    }
    interruption = {"type": "object", "required": [*timing], "properties": timing}
    properties = {**keys, "interruption": interruption}
    return {"type": "object", "required": [*keys], "properties": properties}
