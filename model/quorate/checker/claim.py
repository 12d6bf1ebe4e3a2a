"""Claims: properties of a model, with their expected verdicts and their text for reports."""

import enum
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Self

from quorate.checker.fault_scope import FaultScope, scope_of
from quorate.checker.faults import Step
from quorate.checker.model import Causes, Context, Mutant, Scenario, Subject
from quorate.errors import Place
from quorate.naming import digest, slug
from quorate.system import Property, Sometimes, Trace


class Expectation(enum.Enum):
    """What the author of a claim expects the answer to be."""

    HOLDS = "holds"
    REFUTED = "refuted"
    NEVER_HAPPENS = "never happens"
    """The situation that the claim is about cannot arise, so the claim holds but says nothing."""
    OPEN = "open"
    """The claim is informational, so either verdict is acceptable."""


@dataclass(frozen=True)
class Illustration:
    """A second picture for a refuted claim, in addition to that of the run. `suffix` is added to
    the names of its files. `draw` makes its DOT source from the model and the run."""

    suffix: str
    draw: Callable[[Any, Trace], str]


@dataclass(frozen=True)
class SideCondition:
    """A condition without which a claim says nothing. `what` follows "if" in a sentence.
    `decided_by` is the name of the claim about the same subject that decides it; empty if none
    does. If it `is_prescribed`, it follows from a design that the vendor recommends, so reports
    list it last. `parts` are the individual conditions, if `what` joins several."""

    what: str
    decided_by: str = ""
    is_prescribed: bool = field(default=False, compare=False)
    parts: tuple[str, ...] = field(default=(), compare=False)
    is_chance: bool = field(default=False, compare=False)
    """Whether only luck can meet the condition, so that a proof comes with a warning."""

    @classmethod
    def all_of(cls, parts: Sequence[str], joiner: str = ", and if ") -> SideCondition:
        """Join conditions. Certificates store the joined text, so it must not change."""
        return cls(joiner.join(parts), parts=tuple(parts))

    @property
    def clauses(self) -> tuple[str, ...]:
        return self.parts or (self.what,)

    @property
    def text(self) -> str:
        """The wording for reports. A single part may say more than the stored `what`."""
        return self.parts[0] if len(self.parts) == 1 else self.what

    @property
    def sentence(self) -> str:
        return f"{self.what} (see {self.decided_by})" if self.decided_by else self.what


class StatedDoubt(str):
    """A doubt that its claim also states as a condition, on which a stored proof stays valid."""

    __slots__ = ()


class Topic(str):
    """A check's question, together with the sentence that reports it as proved.

    That sentence has an `opening` and an `ending`, such as "The cluster survives" and "a node
    crash".
    """

    __slots__ = ("ending", "opening")
    opening: str
    ending: str

    def __new__(cls, question: str, opening: str = "", ending: str = "") -> Self:
        topic = super().__new__(cls, question)
        topic.opening, topic.ending = opening, ending
        return topic

    @classmethod
    def survival(cls, fault: str) -> Topic:
        return cls(f"Does the cluster survive {fault}?", "The cluster survives", fault)

    def qualified(self, remark: str) -> Topic:
        """Return the topic with a remark at the end of both sentences."""
        question = f"{self.removesuffix('?')}{remark}?"
        return Topic(question, self.opening, self.ending + remark)


@dataclass(frozen=True, kw_only=True)
class ClaimKind:
    """The fields of `Claim` that classify it."""

    expectation: Expectation = Expectation.HOLDS
    is_liveness: bool = False
    """Whether the claim is about infinite runs and assumes fairness."""
    static: bool = False
    """Whether the claim depends only on the configuration, and not on any behaviour."""
    is_sometimes: bool = False
    """Whether the claim states that a situation is reachable.

    Its property is the negation, so a trace that violates the property confirms the claim.
    """
    is_warning: bool = field(default=False, compare=False)
    """Whether the claim gets only a brief search, and is reported only if refuted."""
    is_required_if_named: bool = field(default=False, compare=False)
    """Whether an informational claim must hold once the user selects it by name."""
    is_generic: bool = field(default=False, compare=False)
    """Whether the result is the same for every subject of this kind, so `check` skips it by
    default."""
    first_fault: Step | None = field(default=None, compare=False)
    """The fault that a survival claim starts with, if its type does not say it all.

    Examples are the loss of a particular link, and the first of several kinds of fault in order.
    """
    is_milder_than_step: bool = field(default=False, compare=False)
    """Whether the outcomes of the claim's `what-if` step say nothing about it, as when only one of
    two links fails, or if the claim takes quorum for granted."""


@dataclass(frozen=True, kw_only=True)
class ClaimWording:
    """The text that reports show in addition to a claim's sentence."""

    about: str = ""
    """The part of the subject, such as one group; empty for the whole."""
    assuming: str = ""
    """An unusual assumption."""
    assumptions: tuple[str, ...] = field(default=(), compare=False)
    """The individual assumptions, if `assuming` joins several."""
    unconfirmed: tuple[str, ...] = field(default=(), compare=False)
    """The assumptions that are about this cluster, and so are conditions of a proof."""
    is_assumption_checked: bool = field(default=False, compare=False)
    """Whether the values in the files support the assumption, so that `advise` may suggest a change
    that relies on it."""
    limit: str = field(default="", compare=False)
    """A short sentence, if every design of this kind and size violates the claim.

    Unless the claim is required, reports then show its refutation as a limit, not as a warning.
    """
    remedy: str = field(default="", compare=False)
    """How to avoid the outage, if the claim is about a single point of failure.

    A warning with a remedy is listed before other warnings.
    """
    sources: tuple[str, ...] = ()
    """Where the rule comes from."""
    label: str = ""
    """The name to use for output files if the title is not unique."""
    topic: str = field(default="", compare=False)
    """The check that this claim belongs to, as a question whose good answer is yes."""
    topic_rank: int = field(default=0, compare=False)
    """The sort order of the check; lower ranks are listed first."""
    data_loss_claims: frozenset[str] = field(default=frozenset(), compare=False)
    """The names of claims whose refutation shows that what this check allows can lose data."""
    refused: Callable[[Claim], str] | None = None
    """A function that describes the relevant steps that the system refuses."""
    why_never: Callable[[Claim], str | None] | None = None
    """A function that explains why the claim's situation is unreachable, if it is."""


@dataclass(frozen=True, kw_only=True)
class ClaimSearch:
    """The fields of `Claim` that guide the search for traces."""

    depth_bound: int = 12
    """Limits the search for counterexamples, in steps."""
    path: tuple[str, ...] = ()
    """Actions that lead to the cover, so that no search is needed."""
    shown_along: tuple[str, ...] = ()
    """The actions of a known counterexample that would take long to find."""
    mutants: tuple[Mutant, ...] = ()
    """Rules to break. The claim must be refuted with each."""


@dataclass(frozen=True, kw_only=True)
class ClaimDependencies:
    """The fields of `Claim` that link its verdict to other claims."""

    provided: SideCondition | None = None
    selected_with: tuple[str, ...] = field(default=(), compare=False)
    """The names of further claims to check whenever this one is selected by name."""
    implies: tuple[str, ...] = ()
    """The names of weaker claims, which are conditions of others."""
    unless_refuted: Claim | None = field(default=None, compare=False, repr=False)
    """The same claim for a smaller system. If that claim is refuted, this one is skipped."""
    follows_from: Claim | None = field(default=None, compare=False, repr=False)
    """A more general claim whose proof also proves this one, which may then be skipped."""
    doubt: str = field(default="", compare=False)
    """Why a proof cannot be trusted, if the model treats some setting optimistically.

    The claim is then either REFUTED, or UNKNOWN for this reason. Any claim that follows from it
    needs the same doubt.
    """


@dataclass(frozen=True, kw_only=True)
class ClaimExplanation:
    """The fields of `Claim` that control how counterexamples are shown and deduplicated."""

    shown: object = None
    """Tells the explanation what to look for in a run. Without it, the run ends in `violation`."""
    unnumbered: tuple[str, ...] = ()
    """The actions that the explanation does not show as steps of their own."""
    illustration: Illustration | None = None
    shown_by: tuple[str, ...] = ()
    """A run that refutes one of these claims, under the same scenario, also refutes this one."""
    mirrors: str = ""
    """What another claim of this name is about, if both say the same from two sides. Only the
    second one has it."""


@dataclass(frozen=True)
class Claim(ClaimKind, ClaimWording, ClaimSearch, ClaimDependencies, ClaimExplanation):
    """A statement about all runs of the model that `scenario` describes. The fields of its base
    classes are optional keywords.

    `sentence` is the claim in words, `why` says why it matters, and `violation` what went wrong if
    it is refuted. `make_property` and `make_cover` make formulas from the model. The cover is the
    situation that the claim is about, which must be reachable; None if it has none.
    """

    name: str
    sentence: str
    why: str
    violation: str
    scenario: Scenario
    make_property: Callable[[Any], Property]
    make_cover: Callable[[Any], Sometimes] | None

    @property
    def subject(self) -> Subject:
        return self.scenario.subject

    @property
    def fault_scope(self) -> FaultScope | None:
        """The faults that the claim is restricted to, if it is one part of a property."""
        return scope_of(self.scenario)

    @property
    def fault(self) -> Step | None:
        """The accepted fault, if the claim is restricted to that alone."""
        scope = self.fault_scope
        return scope.faults[0] if scope and not scope.excludes else None

    @property
    def whole_title(self) -> str:
        """The title of the whole property, which all of its parts share."""
        return f"{self.name} of {self.about}" if self.about else self.name

    @property
    def title(self) -> str:
        """The claim's name in reports, including the part of the subject that it is about."""
        fault = self.fault
        return f"{self.whole_title} with {fault}" if fault else self.whole_title

    @property
    def given(self) -> str:
        """All special assumptions, in words; empty if there are none."""
        condition = self.provided.sentence if self.provided is not None else ""
        return ", and ".join(filter(None, (self.assuming, condition)))

    @property
    def file_name(self) -> str:
        """The base name of the claim's output files, which is unique within its subject."""
        name = self.label or slug(self.whole_title)
        # Different faults can have the same slug, as "partition a,b c" and "partition a b,c" do.
        return f"{name}-{self.fault.kind}-{digest(str(self.fault))}" if self.fault else name

    def cover(self, model: Any) -> Sometimes:
        """Return the claim's cover, or raise `ValueError` if it has none."""
        if self.make_cover is None:
            raise ValueError(f"{self.title} has no cover")
        return self.make_cover(model)

    def context(self, mutant: Mutant | None, because: Causes | None = None) -> Context:
        """Return the claim details that an explanation shows alongside a trace."""
        return Context(
            title=self.title,
            violation=self.violation,
            mutant=mutant.sentence if mutant is not None else None,
            about=self.about,
            sentence=self.sentence,
            why=self.why,
            shown=self.shown,
            assuming=self.given,
            because=because,
            fault_scope=self.fault_scope,
        )

    def with_mutants(self, *mutants: Mutant) -> Claim:
        """Return a copy of the claim that each of these mutants must refute."""
        return replace(self, mutants=mutants)


def named(claims: Iterable[Claim], *names: str) -> tuple[Claim, ...]:
    """Select claims by their name, with or without its arguments, or by the part they are about.

    Raises `LookupError` if a name matches nothing, so that a misspelling cannot drop a proof.
    """
    labelled = [(c, {c.name, c.name.partition("(")[0], c.about}) for c in claims]
    for name in names:
        if not any(name in labels for _, labels in labelled):
            raise LookupError(f"the name {name!r} matches no claim; correct it or remove it")
    return tuple(claim for claim, labels in labelled if not labels.isdisjoint(names))


@dataclass(frozen=True)
class Acceptance:
    """An `[[accept]]` entry, which records the `reason` for tolerating a failure or a note.

    It names either a `claim` or a `note` id. `group` limits a claim's entry to one group, and is
    empty for all groups. `place` is the entry's location in the file. With a `fault`, the entry
    accepts only the failures that this fault causes. With `lines`, it accepts a note only for the
    unread lines that have these fingerprints.
    """

    claim: str
    group: str
    reason: str
    place: Place
    note: str = ""
    fault: Step | None = None
    lines: tuple[str, ...] = ()

    def is_about(self, claim: Claim) -> bool:
        """Whether the entry names this property, for any fault."""
        return self.claim == claim.name and self.group.casefold() in {"", claim.about.casefold()}

    def matches(self, claim: Claim) -> bool:
        """Whether the entry accepts every counterexample to the claim."""
        return self.is_about(claim) and self.fault == claim.fault
