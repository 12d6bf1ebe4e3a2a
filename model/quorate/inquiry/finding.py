"""Questions about claims and what was found, as plain values that can leave the process."""

import enum
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from functools import cached_property, lru_cache
from typing import TypeAlias, assert_never

from quorate.inquiry.claim import Claim, Expectation, Proviso
from quorate.inquiry.seam import Account, Because, Circumstances, Deviation, Model, Subject
from quorate.system import (
    HoldsTo,
    Property,
    Proved,
    Refuted,
    Sometimes,
    Trace,
    Unknown,
    Verdict,
)
from quorate.values import dataclass

FAIR = "what can go on is not put off for ever: no step that stays possible is ignored (fairness)"
"""The assumption of every claim about runs without end."""

PREMISE = ", premise"
"""What the title of a premise adds to that of its claim."""

MOST_KEPT = 256
"""How many models are cached. Many claims share their circumstances, and the run that refutes one
is read several times: as text, as data and as a picture."""


class Asked(enum.Enum):
    """What is asked about a claim."""

    CLAIM = "claim"
    """Does it hold?"""
    TOOTH = "tooth"
    """Is it refuted when a rule is broken?"""
    PREMISE = "premise"
    """Can the situation that it is about happen?"""


@dataclass(frozen=True)
class Question:
    """A claim and what is asked about it. `deviation` is the broken rule of a tooth."""

    claim: Claim
    asked: Asked
    deviation: Deviation | None = None

    @property
    def expectation(self) -> Expectation:
        """A tooth has to refute the claim, and a premise has to be reached."""
        match self.asked:
            case Asked.CLAIM:
                return self.claim.expectation
            case Asked.TOOTH:
                return Expectation.REFUTED
            case Asked.PREMISE:
                never = self.claim.expectation is Expectation.NEVER_HAPPENS
                return Expectation.NEVER_HAPPENS if never else Expectation.REFUTED

    @property
    def title(self) -> str:
        match self.asked:
            case Asked.CLAIM:
                return self.claim.title
            case Asked.TOOTH:
                broken = self.deviation.sentence if self.deviation is not None else "nothing"
                return f"{self.claim.title}, if {broken}"
            case Asked.PREMISE:
                return f"{self.claim.title}{PREMISE}"

    @property
    def assumptions(self) -> tuple[str, ...]:
        """All assumptions in words, including a broken rule."""
        static = self.claim.static and self.asked is not Asked.PREMISE
        said = () if static else tuple(self.claim.circumstances.sentences())
        if self.claim.in_the_end and self.asked is not Asked.PREMISE:
            said = (*said, FAIR)
        if self.claim.given and self.claim.given not in said:
            said = (*said, self.claim.given)
        if self.deviation is None:
            return said
        return (*said, f"broken on purpose: {self.deviation.sentence}")

    @property
    def sentence(self) -> str:
        """What a proof of the question shows, in words."""
        match self.asked:
            case Asked.CLAIM | Asked.TOOTH:
                return self.claim.sentence
            case Asked.PREMISE:
                return f"what this speaks of never happens: {self.claim.sentence}"

    @cached_property
    def refused(self) -> str:
        """The steps that the claim is about but the system refuses. Empty if there are none. An
        error in finding them must not cost the verdict."""
        if self.asked is not Asked.CLAIM or self.claim.refused is None:
            return ""
        try:
            return self.claim.refused(self.claim)
        except Exception as error:
            return f"some steps may be refused, which could not be found out: {error!r}"

    @property
    def qualifications(self) -> tuple[str, ...]:
        """What a proof does not show although the title suggests it: a condition, and steps that
        are refused."""
        provided = self.claim.provided if self.asked is Asked.CLAIM else None
        condition = f"only if {provided.sentence}" if provided is not None else ""
        return tuple(filter(None, (condition, self.refused)))

    def model(self) -> Model:
        """The model that the question is about."""
        return _model(self.claim.circumstances, self.deviation)

    def asks(self, model: Model) -> Property:
        """The property that a proof of the question proves: the claim, or that its premise is never
        reached."""
        match self.asked:
            case Asked.CLAIM | Asked.TOOTH:
                return self.claim.make_property(model)
            case Asked.PREMISE:
                return self.claim.make_premise(model).never


@lru_cache(maxsize=MOST_KEPT)
def _model(circumstances: Circumstances, deviation: Deviation | None) -> Model:
    model = circumstances.model()
    return model if deviation is None else deviation.twin(model)


def questions_about(claim: Claim, *, thorough: bool) -> tuple[Question, ...]:
    """The claim itself and its premise, and with `thorough` its teeth."""
    teeth = claim.teeth if thorough else ()
    # The trace of a refuted claim already shows that its situation can happen.
    premise = claim.expectation is not Expectation.REFUTED
    return (
        Question(claim, Asked.CLAIM),
        *(Question(claim, Asked.TOOTH, deviation) for deviation in teeth),
        *((Question(claim, Asked.PREMISE),) if premise else ()),
    )


@dataclass(frozen=True)
class ProofFound:
    """A proof without its formulas: the names of the lemmas that it uses."""

    lemmas: tuple[str, ...]
    engine: str


@dataclass(frozen=True)
class NeverHappens:
    """A proof that no run reaches the situation that a claim is about."""

    situation: str
    lemmas: tuple[str, ...]
    engine: str


Answer: TypeAlias = ProofFound | NeverHappens | Refuted | HoldsTo | Unknown
"""A verdict without formulas, which can be sent to another process and stored."""


def answer(verdict: Verdict, premise: Sometimes | None = None) -> Answer:
    """`verdict` as plain values. `premise` is the premise that was asked for, if it was one."""
    match verdict:
        case Proved(invariant, engine) if premise is not None:
            return NeverHappens(premise.name, tuple(lemma.name for lemma in invariant), engine)
        case Proved(invariant, engine):
            return ProofFound(tuple(lemma.name for lemma in invariant), engine)
        case Refuted() | HoldsTo() | Unknown():
            return verdict


@dataclass(frozen=True)
class Finding:
    """A question, its answer, and the `seconds` that it took.

    `certificate` has the files of a proof: their texts by their paths below the folder for
    certificates. `decided_as` is the question that was asked instead, if the two differ only in
    names; the certificate belongs to it. `because` says which facts make a run a counterexample,
    and is None if that was not examined. `situation` describes the situation of a premise. `is_met`
    says whether the condition of the claim was proved too.
    """

    question: Question
    answer: Answer
    seconds: float
    certificate: Mapping[str, str]
    decided_as: Question | None = None
    because: Because | None = None
    situation: str = ""
    is_met: bool = False

    @property
    def condition(self) -> str:
        """The condition of a proof that was not proved itself, in the form that follows "if"; empty
        if there is none."""
        match self.answer, self.question.claim.provided:
            case ProofFound(), Proviso(what=what) if not self.is_met:
                return what if self.question.asked is Asked.CLAIM else ""
            case _:
                return ""

    @property
    def refused(self) -> str:
        """For a proof: the steps that the claim is about but the system refuses. Empty if there are
        none."""
        return self.question.refused if isinstance(self.answer, ProofFound) else ""

    @property
    def sentence(self) -> str:
        """What is claimed, with the steps that are not allowed."""
        claimed = self.question.sentence
        return f"{claimed}; {self.refused}" if self.refused else claimed

    @property
    def as_expected(self) -> bool | None:
        """None if the answer neither meets the expectation nor contradicts it."""
        wanted = self.question.expectation
        match self.answer:
            case ProofFound():
                return wanted in {Expectation.HOLDS, Expectation.OPEN}
            case Refuted():
                return wanted in {Expectation.REFUTED, Expectation.OPEN}
            case NeverHappens():
                claimed = self.question.claim.expectation
                return True if claimed in {Expectation.NEVER_HAPPENS, Expectation.OPEN} else None
            case HoldsTo() | Unknown():
                return None
            case _:
                assert_never(self.answer)

    @property
    def trace(self) -> Trace | None:
        """The run that was found."""
        match self.answer:
            case Refuted(trace=trace):
                return trace
            case ProofFound() | NeverHappens() | HoldsTo() | Unknown():
                return None

    @property
    def counterexample(self) -> Trace | None:
        """The run that refutes the claim or its broken twin. A run that reaches a premise is no
        counterexample."""
        match self.question.asked:
            case Asked.CLAIM | Asked.TOOTH:
                return self.trace
            case Asked.PREMISE:
                return None

    def account(self, because: Because | None = None) -> Account | None:
        """The run that refutes the claim, explained to people; None if there is none. `because`
        says which facts make it a counterexample."""
        trace, question = self.counterexample, self.question
        if trace is None:
            return None
        frame = question.claim.frame(question.deviation, because)
        return question.model().account(trace, frame)


def with_premises(findings: Sequence[Finding]) -> list[Finding]:
    """The findings, in order. If no run reaches the premise of a claim, that is also the answer to
    the claim: that it holds would say nothing, so only the premise keeps its certificate. The
    condition of a claim is met if the claim that decides it was proved for the same subject."""
    never = {
        finding.question.claim: finding.answer
        for finding in findings
        if finding.question.asked is Asked.PREMISE and isinstance(finding.answer, NeverHappens)
    }
    told = [_with_premise(finding, never) for finding in findings]
    proved = {
        (finding.question.claim.subject, name)
        for finding in told
        if finding.question.asked is Asked.CLAIM and isinstance(finding.answer, ProofFound)
        for name in (finding.question.claim.name, *finding.question.claim.implies)
    }
    return [_with_condition(finding, proved) for finding in told]


def _with_condition(finding: Finding, proved: Collection[tuple[Subject, str]]) -> Finding:
    claim = finding.question.claim
    if claim.provided is None or (claim.subject, claim.provided.said_by) not in proved:
        return finding
    return replace(finding, is_met=True)


def _with_premise(finding: Finding, never: Mapping[Claim, NeverHappens]) -> Finding:
    question = finding.question
    match finding.answer:
        case ProofFound() | HoldsTo() if question.asked is Asked.CLAIM and question.claim in never:
            return replace(finding, answer=never[question.claim], certificate={})
        case _:
            return finding
