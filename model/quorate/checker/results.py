"""The result of a query. Every report, in every format, is made from these."""

import enum
import json
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from typing import Any, assert_never

from quorate.checker.claim import Claim, Expectation
from quorate.checker.deciding.accept import by_equivalence
from quorate.checker.failures import Failed, attempted
from quorate.checker.faults import Step
from quorate.checker.model import Causes, Context, Explanation
from quorate.checker.note_types import Doubt
from quorate.checker.qualifiers import Effect, Qualifier, qualifiers
from quorate.checker.query import Answer, NeverHappens, ProofFound, Query, QueryKind, SizesSearched
from quorate.errors import (
    ALL_AS_EXPECTED,
    NOT_AS_EXPECTED,
    SAYS_NOTHING,
    UNDECIDED,
    Place,
    worst_exit_code,
)
from quorate.system import HoldsTo, Refuted, Trace, Unknown
from quorate.text import enumerated, number_of
lazy from quorate.checker.causes import causes, relax, replay_query
lazy from quorate.checker.explanation import Outline, explanation_of, outline_of
lazy from quorate.checker.trace_lines import trace_line

IMPORTER = "importer"
"""The engine that is named for claims that are not decided because of an unmodelled setting."""

MODEL = "model"
"""The same for a fault of the model, which no other proof may hide."""

MORE_TIME = "raise --timeout to allow more time"
TIMED_OUT = f"the search for a proof or a counterexample timed out; {MORE_TIME}"

_METHODS = {
    "abc": "invariant search",
    "bmc": "bounded search",
    "explicit": "state search",
    "ic3": "invariant search",
    "ic3 over counts": "invariant search",
    "judge": "proof check",
    "settling": "simulation",
    "spacer": "invariant search",
}
"""Plain words for the engines whose names only specialists know."""


class Outcome(enum.Enum):
    """How a result compares with the expected verdict, which determines the exit code."""

    AS_EXPECTED = "as expected"
    OPEN = "open"
    """The claim is refuted or unknown, but it is not required, so the check still passes."""
    ACCEPTED = "accepted"
    """The claim is refuted, but an `[[accept]]` entry covers it, so the check still passes."""
    NOT_AS_EXPECTED = "not as expected"
    UNDECIDED = "not decided"
    NEVER_HAPPENS = "never happens"
    """The claim is vacuous: the situation that it describes is unreachable."""


class Mark(enum.Enum):
    """The label of a result or a finding, worst first. Only the first two affect the exit code."""

    FAIL = "fail"
    UNKNOWN = "unknown"
    WARNING = "warning"
    ACCEPTED = "accepted"
    LIMIT = "limit"
    """Every design of this kind and size has the weakness."""
    NOTE = "note"
    """The result is not a proof, but needs no action, such as an expected refutation."""
    PASS = "pass"

    @classmethod
    def of_exit_code(cls, code: int) -> Mark:
        marks = {ALL_AS_EXPECTED: cls.PASS, UNDECIDED: cls.UNKNOWN, SAYS_NOTHING: cls.UNKNOWN}
        return marks.get(code, cls.FAIL)

    @classmethod
    def of(cls, outcome: Outcome) -> Mark:
        """Return the usual mark of an outcome, which `Result.mark` refines."""
        return {
            Outcome.AS_EXPECTED: cls.PASS,
            Outcome.OPEN: cls.WARNING,
            Outcome.ACCEPTED: cls.ACCEPTED,
            Outcome.NOT_AS_EXPECTED: cls.FAIL,
        }.get(outcome, cls.UNKNOWN)

    @staticmethod
    def worst(results: Iterable[Result]) -> Mark:
        return min((result.mark for result in results), key=lambda mark: mark.rank)

    @property
    def rank(self) -> int:
        """A sort key that puts the worst first."""
        return list(Mark).index(self)


@dataclass(frozen=True)
class InductionCounterexample:
    """A step that breaks an inductive proof, from a state that may be unreachable.

    `violated` names the property or lemma that the step violates, and `dot` is the diagram.
    """

    violated: str
    text: str
    data: Mapping[str, Any]
    dot: str

    def picture(self) -> str:
        """Return the diagram as DOT source."""
        return self.dot


@dataclass(frozen=True)
class Rendered:
    """The text, diagram and conclusion of a counterexample, as a worker sends them."""

    text: str
    dot: str
    conclusion: Sequence[str]


@dataclass(frozen=True)
class Result:
    """A query, its answer, and the `seconds` that it took.

    `certificate` has the texts of the files of a proof, by their paths. `decided_as` is the query
    that was decided instead, if the two differ only in names; the certificate belongs to it.
    `situation` is what a cover reaches. `is_met` says that the side condition of the claim was
    proved too. `refused` names the steps that a proved claim is about but the system refuses, and
    `why_never` says why its situation cannot arise. `because` has the causes of a counterexample,
    if they were looked for. `place` is the part of the user's file that the claim is about, and
    `picture` the file in which the counterexample was drawn. `accepted` is the reason for which the
    file accepts the counterexample. A result `is_optional` if a plain `check` does not decide it;
    that it is undecided, or never happens, then fails nothing. `doubts` are the notes that affect
    the claim. `induction` explains why a safety property of a spec is undecided.

    The last fields are about accepted faults. A part of a property `has_no_fault` if every fault
    that can happen belongs to another part. The part for the remaining faults `is_whole` if the
    accepted ones were proved harmless too. `accepted_faults` are the single faults that cause a
    failure which an entry without a `fault` accepts; there are no others if it `lists_all_faults`.
    """

    query: Query
    answer: Answer
    seconds: float
    certificate: Mapping[str, str]
    decided_as: Query | None = None
    because: Causes | None = None
    situation: str = ""
    is_met: bool = False
    refused: str = ""
    why_never: str = ""
    place: Place | None = None
    picture: Path | None = None
    accepted: str = ""
    is_optional: bool = False
    doubts: tuple[Doubt, ...] = ()
    induction: InductionCounterexample | None = None
    rendered: Rendered | None = None
    has_no_fault: bool = False
    is_whole: bool = False
    accepted_faults: tuple[Step, ...] = ()
    lists_all_faults: bool = False
    disagreement: str = ""
    """How the compiled form of the claim's spec differs from CPython, if it does."""
    cpu_seconds: float = 0.0
    """The part of its property's time limit that the query has used."""

    @property
    def claim(self) -> Claim:
        return self.query.claim

    @property
    def title(self) -> str:
        return self.query.title

    @property
    def is_claim(self) -> bool:
        """Whether the result is about the claim itself, not its cover or a mutant."""
        return self.query.kind is QueryKind.CLAIM

    @property
    def is_promised(self) -> bool:
        return self.claim.expectation is not Expectation.OPEN

    @property
    def is_modelled(self) -> bool:
        """Whether the claim could be checked, because no unmodelled setting prevented it."""
        return self.answer.engine != IMPORTER

    @property
    def is_proved(self) -> bool:
        """Whether the claim is proved with no conditions and no refused steps."""
        return self.verdict == "proved" and not self.refused

    @property
    def is_undecided(self) -> bool:
        return isinstance(self.answer, HoldsTo | Unknown)

    @property
    def is_implied(self) -> bool:
        """Whether this is a cover result that the claim's own verdict already implies."""
        is_known = self.as_expected is True or isinstance(self.answer, NeverHappens)
        return self.query.kind is QueryKind.COVER and is_known

    @property
    def condition(self) -> str:
        """All `conditions` as one clause that follows "if"."""
        return enumerated(self.conditions)

    @property
    def conditions(self) -> list[str]:
        """The texts of the `qualifiers`, with the clauses of a side condition joined."""
        texts = (q.side_condition.text if q.side_condition else q.text for q in self.qualifiers)
        return [*dict.fromkeys(texts)]

    @cached_property
    def qualifiers(self) -> tuple[Qualifier, ...]:
        """The conditions on which the proof depends, if the result is a proof.

        A condition can be the bounds of a search, a side condition that was not proved itself, or
        something that the files leave in doubt.
        """
        if not (self.is_claim and isinstance(self.answer, ProofFound)):
            return ()
        bounds = [*self.answer.tried]
        if self.answer.bounds:
            bounds.append(f"executions stay within {enumerated(self.answer.bounds)}")
        stated = qualifiers(self.claim, self.doubts)
        return (
            *(Qualifier(Effect.CONDITION, text) for text in bounds),
            *(q for q in stated if not (q.side_condition and self.is_met)),
            *([self.restriction] if self.restriction else []),
        )

    @property
    def restriction(self) -> Qualifier | None:
        """The condition that limits the result to some faults, if there is one."""
        scope = self.claim.fault_scope
        return Qualifier(Effect.CONDITION, scope.clause) if scope and not self.is_whole else None

    @property
    def sentence(self) -> str:
        """The claim's statement, followed by any steps that the system refuses."""
        claimed = self.claim.sentence if self.claim.is_sometimes else self.query.sentence
        return f"{claimed}; {self.refused}" if self.refused else claimed

    @property
    def verdict(self) -> str:
        """The machine-readable verdict, such as "proved", or "reached" for a cover."""
        is_cover = self.query.is_about_reaching
        match self.answer:
            case ProofFound() if is_cover:
                return "never reached"
            case ProofFound():
                return "proved on condition" if self.condition else "proved"
            case NeverHappens():
                return "never reached" if is_cover else "never happens"
            case Refuted():
                return "reached" if is_cover else "refuted"
            case HoldsTo():
                return "not reached" if is_cover else "holds"
            case Unknown():
                return "unknown"
            case _:
                assert_never(self.answer)

    @property
    def verdict_text(self) -> str:
        """The verdict as reports print it, such as "REFUTED in 3 steps"."""
        is_cover = self.query.is_about_reaching
        match self.answer:
            case ProofFound() if is_cover:
                return "NEVER REACHED"
            case ProofFound():
                proved = f"PROVED if {self.condition}" if self.condition else "PROVED"
                return f"{proved}, but the cluster refuses some steps" if self.refused else proved
            case Refuted(trace=trace):
                for_ever = (
                    ", then loops forever" if trace.loop_start is not None and not is_cover else ""
                )
                steps = sum(step.action not in self.claim.unnumbered for step in trace.steps)
                return f"{self.verdict.upper()} in {number_of(steps, 'step')}{for_ever}"
            case HoldsTo(depth=depth) if is_cover:
                return f"NOT REACHED in {number_of(depth, 'step')}"
            case HoldsTo(depth=depth):
                return f"HOLDS TO {depth}"
            case NeverHappens() | Unknown():
                return self.verdict.upper()
            case _:
                assert_never(self.answer)

    @property
    def method(self) -> str:
        """How the answer was found, in plain words. JSON has the engine's own name."""
        engine = self.answer.engine.removesuffix(" of lassos")
        return _METHODS.get(engine, engine)

    @property
    def reason(self) -> str:
        """Why the claim is neither proved nor refuted; empty if it is."""
        match self.answer:
            case Unknown(reason=reason):
                return reason
            case NeverHappens() if self.has_no_fault:
                if self.claim.fault:
                    return "the property does not include this fault"
                return "every fault has its own [[accept]] entry"
            case NeverHappens(situation=situation):
                return self.why_never or f"this situation is proved to be unreachable: {situation}"
            case HoldsTo(obstacle=obstacle):
                return obstacle or TIMED_OUT
            case ProofFound() | Refuted():
                return ""
            case _:
                assert_never(self.answer)

    @property
    def depth(self) -> int | None:
        """The length of the trace that was found, or up to which none was found."""
        if isinstance(self.answer, HoldsTo):
            return self.answer.depth
        return None if self.trace is None else len(self.trace)

    @property
    def as_expected(self) -> bool | None:
        """Whether the verdict is the expected one, or None if the answer is inconclusive."""
        wanted = self.query.expectation
        match self.answer:
            case ProofFound():
                return wanted in {Expectation.HOLDS, Expectation.OPEN}
            case Refuted():
                return bool(self.accepted) or wanted in {Expectation.REFUTED, Expectation.OPEN}
            case NeverHappens() if self.has_no_fault:
                return True
            case NeverHappens():
                claimed = self.claim.expectation
                return True if claimed in {Expectation.NEVER_HAPPENS, Expectation.OPEN} else None
            case HoldsTo() | Unknown():
                return self.claim.is_warning or None
            case _:
                assert_never(self.answer)

    @property
    def outcome(self) -> Outcome:
        if self.accepted:
            return Outcome.ACCEPTED
        if self.as_expected is False:
            return Outcome.NOT_AS_EXPECTED
        if self.is_optional and self.as_expected is None:
            return Outcome.OPEN
        if not self.is_promised and (self.is_undecided or self.counterexample is not None):
            return Outcome.OPEN
        if self.as_expected:
            return Outcome.AS_EXPECTED
        return Outcome.UNDECIDED if self.is_undecided else Outcome.NEVER_HAPPENS

    @cached_property
    def mark(self) -> Mark:
        """The label that every report gives to the result. A conditional proof is a pass."""
        usual, claim = Mark.of(self.outcome), self.claim
        if usual not in {Mark.PASS, Mark.WARNING} or (usual is Mark.PASS and not self.is_claim):
            return usual
        if self.counterexample is not None:
            if claim.limit:
                return Mark.LIMIT
            return Mark.NOTE if self.is_promised or claim.is_generic else Mark.WARNING
        if self.verdict not in {"proved", "proved on condition", "reached"}:
            # A claim file may expect a vacuous claim, but a cluster's check would promise nothing.
            is_intended = self.has_no_fault or (self.is_promised and not claim.topic)
            return Mark.NOTE if self.is_optional or is_intended else Mark.WARNING
        is_weak = self.refused or (claim.provided and claim.provided.is_chance)
        return Mark.WARNING if is_weak and not self.is_optional else Mark.PASS

    @property
    def trace(self) -> Trace | None:
        return self.answer.trace if isinstance(self.answer, Refuted) else None

    @property
    def counterexample(self) -> Trace | None:
        """The trace that refutes the claim or its mutant, if any. Covers have no counterexample."""
        return None if self.query.is_about_reaching else self.trace

    @cached_property
    def run(self) -> Run | None:
        """The counterexample, explained; None if there is none."""
        trace = self.counterexample
        return None if trace is None else Run(self, trace)

    def explanation(self, because: Causes | None = None) -> Explanation | None:
        """The model's explanation of the counterexample, with only the causes that are given."""
        trace, context = self.counterexample, self.claim.context(self.query.mutant, because)
        if trace is None:
            return None
        return explanation_of(self.query.model(), self.claim.subject.name, trace, context)

    def answering(self, query: Query) -> Result:
        """Return this result for an equivalent query that differs only in names."""
        if query == self.query:
            return self
        answer = by_equivalence(query, self.query, self.answer)
        return replace(
            self, query=query, answer=answer, seconds=0.0, decided_as=self.query, rendered=None
        )

    def trace_line(self) -> str:
        """The trace as one line for `quorate show`. Raises `ValueError` if there is no trace."""
        if self.trace is None:
            raise ValueError("the result has no trace")
        return trace_line(self.query, self.trace, self.situation)

    def to_json(self) -> dict[str, Any]:
        """Return the result as `--json` prints it.

        A value that cannot be computed is null, and `not_told` gives the reason.
        """
        data, failures = dict[str, Any](), list[str]()
        for key in JSON_KEYS:
            if key.present is None or key.present(self):
                value = attempted(key.value, self)
                if isinstance(value, Failed):
                    failures.append(value.why)
                data[key.name] = None if isinstance(value, Failed) else value
        return {**data, "not_told": failures} if failures else data


@dataclass(frozen=True)
class Run:
    """A counterexample as text, data and a diagram.

    Each form is built on first use, because a large cluster has thousands of counterexamples that
    nobody reads. A failure to build one does not change the verdict.
    """

    result: Result
    trace: Trace
    with_causes: bool = True
    fix: str = ""
    """A sentence with a verified fix, for the last line of the diagram."""

    @cached_property
    def context(self) -> Context:
        """The claim details that the explanation needs.

        Raises `EvidenceError` if the trace came from a symmetric claim and is invalid for this one.
        """
        query, because = self.result.query, self.result.because
        if because is None and self.with_causes:
            if self.result.decided_as is not None:
                replay_query(query, self.trace)
            because = causes(query, relax(query, self.trace))
        return replace(query.claim.context(query.mutant, because), fix=self.fix)

    @cached_property
    def explanation(self) -> Explanation:
        """The model's explanation of the trace. Exceptions from the model propagate."""
        query = self.result.query
        return explanation_of(query.model(), query.claim.subject.name, self.trace, self.context)

    @cached_property
    def outline(self) -> Outline | None:
        query = self.result.query
        subject = query.claim.subject.name
        return _or_none(lambda: outline_of(query.model(), subject, self.trace, self.context))

    @property
    def conclusion(self) -> Sequence[str]:
        """Who violates the claim, how and why, or only the violation if there is no explanation."""
        if self.result.rendered:
            return self.result.rendered.conclusion
        return self.outline.conclusion if self.outline else [f"{self.result.claim.violation}."]

    def rendered(self) -> Rendered | None:
        return _or_none(lambda: Rendered(self.text, self.picture(), self.conclusion))

    @cached_property
    def text(self) -> str:
        if self.result.rendered:
            return self.result.rendered.text
        text = attempted(lambda: str(self.explanation.text()))
        if isinstance(text, Failed):
            verdict = f"{self.result.title}: {self.result.verdict_text}"
            return f"{verdict}\nThis counterexample cannot be explained: {text.why}"
        return text.rstrip("\n")

    def picture(self) -> str:
        """The diagram as DOT source. Exceptions from the model propagate."""
        rendered = self.result.rendered
        return rendered.dot if rendered and not self.fix else self.explanation.picture()

    @cached_property
    def line(self) -> str | None:
        return _or_none(self.result.trace_line)

    @property
    def replay(self) -> list[str]:
        """A line that says how to replay the run. The quotation marks let people paste the command
        even if a mail has wrapped it."""
        return [f'Replay: quorate show "{self.line}"'] if self.line else []


def _or_none[T](make: Callable[[], T]) -> T | None:
    value = attempted(make)
    return None if isinstance(value, Failed) else value


def exit_code(results: Iterable[Result]) -> int:
    """Return the exit code for these results.

    In order of precedence, it is 1 for an unexpected verdict, 3 for an unknown result, 4 for a
    vacuous claim, and otherwise 0.
    """

    def code(result: Result) -> int:
        if result.as_expected is not None:
            return ALL_AS_EXPECTED if result.as_expected else NOT_AS_EXPECTED
        if result.is_undecided:
            return UNDECIDED
        return SAYS_NOTHING if result.is_claim else ALL_AS_EXPECTED

    return worst_exit_code(map(code, results))


@dataclass(frozen=True)
class JsonKey:
    """A key of a result in JSON. `present` says which results have it; None means all."""

    name: str
    schema: Mapping[str, Any]
    value: Callable[[Result], object]
    description: str = ""
    present: Callable[[Result], bool] | None = None


TEXT, MAYBE_TEXT = {"type": "string"}, {"type": ["string", "null"]}
TEXTS = {"type": "array", "items": TEXT}
_MAYBE_COUNT = {"type": ["integer", "null"], "minimum": 0}
_STATE = {"type": "object", "additionalProperties": {"type": ["integer", "boolean", "string"]}}
_VERDICTS = ["proved", "proved on condition", "refuted", "holds", "never happens", "unknown"]


def object_schema(required: Mapping[str, Any], **optional: Any) -> dict[str, Any]:
    return {
        "type": "object",
        "properties": {**required, **optional},
        "required": list(required),
        "additionalProperties": False,
    }


def place_json(place: Place) -> dict[str, Any]:
    return {"file": place.source, "line": place.line, "key": place.key}


MARK: dict[str, Any] = {"enum": [mark.value for mark in Mark]}
PLACE = object_schema({"file": TEXT, "line": _MAYBE_COUNT, "key": TEXT})
_STEP = object_schema({"action": TEXT, "inputs": _STATE, "state": _STATE})
TRACE = object_schema(
    {"initial": _STATE, "steps": {"type": "array", "items": _STEP}, "loop_start": _MAYBE_COUNT}
)

JSON_KEYS = (
    JsonKey("cluster", TEXT, lambda r: r.claim.subject.name),
    JsonKey("claim", TEXT, lambda r: r.claim.name),
    JsonKey(
        "group",
        MAYBE_TEXT,
        lambda r: r.claim.about or None,
        "The group that the property is about, or null for the whole cluster.",
    ),
    JsonKey(
        "as",
        MAYBE_TEXT,
        lambda r: r.decided_as and r.decided_as.stored_title,
        "The equivalent property that was checked instead; the two differ only in names.",
    ),
    JsonKey(
        "kind",
        {"enum": [kind.value for kind in QueryKind]},
        lambda r: r.query.kind.value,
        "What was checked: the property itself (claim), a mutant (tooth) or its cover (premise).",
    ),
    JsonKey(
        "deviation",
        MAYBE_TEXT,
        lambda r: r.query.mutant and r.query.mutant.sentence,
        "The rule that a mutant breaks.",
    ),
    JsonKey("sentence", TEXT, lambda r: r.claim.sentence),
    JsonKey("why", TEXT, lambda r: r.claim.why),
    JsonKey("sources", TEXTS, lambda r: list(r.claim.sources)),
    JsonKey("assumptions", TEXTS | {"type": ["array", "null"]}, lambda r: [*r.query.assumptions]),
    JsonKey(
        "verdict",
        {"enum": [*_VERDICTS, "reached", "not reached", "never reached"]},
        lambda r: r.verdict,
    ),
    JsonKey("verdict_text", TEXT, lambda r: r.verdict_text),
    JsonKey("condition", MAYBE_TEXT, lambda r: r.condition or None, "An unproved side condition."),
    # Results of earlier releases lack these three keys, so the schema must not require them.
    JsonKey(
        "conditions",
        TEXTS,
        lambda r: [*dict.fromkeys(q.text for q in r.qualifiers)],
        present=lambda _: True,
    ),
    JsonKey("mark", MARK, lambda r: r.mark.value, "The label in reports.", lambda _: True),
    JsonKey(
        "place", PLACE, lambda r: r.place and place_json(r.place), present=lambda r: bool(r.place)
    ),
    JsonKey("refused", MAYBE_TEXT, lambda r: r.refused or None, "Steps that the cluster refuses."),
    JsonKey(
        "expected",
        {"enum": [expectation.value for expectation in Expectation]},
        lambda r: (r.query if r.query.mutant else r.claim).expectation.value,
    ),
    JsonKey(
        "as_expected",
        {"type": ["boolean", "null"]},
        lambda r: r.as_expected,
        "Whether the verdict is the expected one, or null if that is unknown.",
    ),
    JsonKey(
        "accepted",
        TEXT,
        lambda r: r.accepted,
        "Why the file accepts this refutation, which then counts as expected.",
        lambda r: bool(r.accepted),
    ),
    JsonKey(
        "fault",
        TEXT,
        lambda r: str(r.claim.fault),
        "The accepted fault, as a what-if step, if the result is about this fault alone.",
        lambda r: r.claim.fault is not None,
    ),
    JsonKey(
        "except_faults",
        TEXTS,
        lambda r: r.claim.fault_scope and [*map(str, r.claim.fault_scope.faults)],
        "The accepted faults that this result leaves out. Each has a result of its own.",
        lambda r: bool(r.claim.fault_scope and r.claim.fault_scope.excludes),
    ),
    JsonKey(
        "accepted_faults",
        object_schema({"faults": TEXTS, "complete": {"type": "boolean"}}),
        lambda r: {"faults": [*map(str, r.accepted_faults)], "complete": r.lists_all_faults},
        "The single faults that refute the property, if an entry without a fault accepts it.",
        lambda r: bool(r.accepted_faults),
    ),
    JsonKey("engine", TEXT, lambda r: r.answer.engine),
    JsonKey(
        "depth",
        _MAYBE_COUNT,
        lambda r: r.depth,
        "The length of the trace, or the depth searched without finding one.",
    ),
    JsonKey("shortest", {"type": "boolean"}, lambda r: getattr(r.answer, "shortest", False)),
    JsonKey(
        "reason",
        MAYBE_TEXT,
        lambda r: r.reason or None,
        "Why the property is neither proved nor refuted.",
    ),
    JsonKey(
        "disagreement",
        TEXT,
        lambda r: r.disagreement,
        "How the compiled spec differs from Python. Only an explicit search can then prove it.",
        lambda r: bool(r.disagreement),
    ),
    JsonKey(
        "lemmas",
        TEXTS,
        lambda r: list(getattr(r.answer, "lemmas", ())),
        "The lemmas of the proof, unless it was found for another cluster or revision.",
    ),
    JsonKey(
        "inferred_lemmas",
        TEXTS,
        lambda r: list(getattr(r.answer, "inferred", ())),
        "The lemmas that were inferred for a spec, as methods to paste into it.",
        lambda r: bool(getattr(r.answer, "inferred", ())),
    ),
    JsonKey(
        "states",
        {"type": "integer", "minimum": 1},
        lambda r: getattr(r.answer, "states", None),
        "The number of states that an explicit search visited; symmetric states count once.",
        lambda r: getattr(r.answer, "states", None) is not None,
    ),
    JsonKey(
        "tried",
        {"type": "array", "items": {"type": "string"}},
        lambda r: [*getattr(r.answer, "tried", ())],
        "The values that the explicit search tried for unbounded ints.",
        lambda r: bool(getattr(r.answer, "tried", ())),
    ),
    JsonKey(
        "counterexample_to_induction",
        object_schema(
            {
                "violated": TEXT,
                "assumed": TEXTS,
                "possibly_unreachable": {"const": True},
                "sizes": {"type": "object", "additionalProperties": {"type": "integer"}},
                "before": {"type": "object"},
                "action": TEXT,
                "arguments": {"type": "object"},
                "after": {"type": ["object", "null"]},
            }
        ),
        lambda r: r.induction and dict(r.induction.data),
        "A step that breaks the proof of an undecided property. Its states may be unreachable.",
        lambda r: r.induction is not None,
    ),
    JsonKey(
        "bounds",
        TEXTS,
        lambda r: [*getattr(r.answer, "bounds", ())],
        "The constraints, default network capacity and list lengths within which a proof holds.",
        lambda r: bool(getattr(r.answer, "bounds", ())),
    ),
    JsonKey(
        "searched_sizes",
        object_schema(
            {
                "sorts": TEXTS,
                "complete_to": {"type": "integer"},
                "brief": {"type": "array", "items": {"type": "integer"}},
            }
        ),
        lambda r: (
            isinstance(r.answer, SizesSearched)
            and {
                "sorts": [*r.answer.sorts],
                "complete_to": r.answer.complete_to,
                "brief": [*r.answer.brief],
            }
        ),
        "The sizes that were searched, completely or briefly, if there is no proof for any size.",
        lambda r: isinstance(r.answer, SizesSearched),
    ),
    JsonKey("seconds", {"type": "number", "minimum": 0}, lambda r: round(r.seconds, 3)),
    JsonKey(
        "trace",
        {"$ref": "#/$defs/trace"},
        lambda r: None if r.trace is None else r.trace.to_json(),
        present=lambda r: r.trace is not None,
    ),
    JsonKey(
        "trace_line",
        MAYBE_TEXT,
        Result.trace_line,
        "The trace line that `quorate show` replays.",
        lambda r: r.trace is not None,
    ),
    JsonKey(
        "story",
        {"type": ["object", "null"]},
        # Through text, so that data that JSON cannot hold fails here and not in the whole report.
        lambda r: r.run and json.loads(json.dumps(r.run.explanation.data())),
        "The counterexample, as explained by the cluster's family.",
        lambda r: r.counterexample is not None,
    ),
)


def result_schema() -> dict[str, Any]:
    """The JSON Schema of `to_json`."""

    def schemas(*, always: bool) -> dict[str, Any]:
        return {
            key.name: {
                **key.schema,
                **({"description": key.description} if key.description else {}),
            }
            for key in JSON_KEYS
            if (key.present is None) == always
        }

    return object_schema(schemas(always=True), **schemas(always=False), not_told=TEXTS)
