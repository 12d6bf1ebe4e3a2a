"""Queries about claims, and their answers as plain values that can leave the process."""

import enum
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property, lru_cache

from quorate.checker.claim import Claim, Expectation
from quorate.checker.failures import attempted
from quorate.checker.model import Model, Mutant, Scenario
from quorate.system import HoldsTo, Property, Refuted, Unknown
from quorate.system.renaming import Renaming
lazy from quorate.evidence.certificates.manifest import COVER

FAIR = "a step that stays possible is eventually taken (fairness)"
"""The fairness assumption of every liveness claim."""

SHOWN_COVER = ", cover"
"""What the title of a cover adds to that of its claim."""


MOST_KEPT = 64
"""How many models are cached. Many claims share their scenario, and the run that refutes one
is read several times: as text, as data and as a picture."""


class QueryKind(enum.Enum):
    """What is asked about a claim."""

    CLAIM = "claim"
    """Does it hold?"""
    MUTANT = "tooth"
    """Is it refuted when a rule is broken?"""
    COVER = "premise"
    """Can the situation that it is about happen?"""


@dataclass(frozen=True)
class Query:
    """A claim and what is asked about it. `mutant` is the broken rule of a mutant."""

    claim: Claim
    kind: QueryKind
    mutant: Mutant | None = None
    disagreement: str = field(default="", compare=False, kw_only=True)
    """How the compiled spec is already known to differ from CPython, if it is."""
    share: float = field(default=1.0, compare=False, kw_only=True)
    """The part of the time limit for this query. The sizes of a spec's property share one limit."""
    follows_failure: bool = field(default=False, compare=False, kw_only=True)
    """Whether another property of the same spec is already known to fail."""

    @property
    def expectation(self) -> Expectation:
        """A mutant has to refute the claim, and a cover has to be reached."""
        match self.kind:
            case QueryKind.CLAIM:
                return self.claim.expectation
            case QueryKind.MUTANT:
                return Expectation.REFUTED
            case QueryKind.COVER:
                never = self.claim.expectation is Expectation.NEVER_HAPPENS
                return Expectation.NEVER_HAPPENS if never else Expectation.REFUTED

    @property
    def is_about_reaching(self) -> bool:
        """A run that answers it shows that a situation can arise, and is no counterexample."""
        return self.kind is QueryKind.COVER or self.claim.is_sometimes

    @property
    def title(self) -> str:
        match self.kind:
            case QueryKind.CLAIM:
                return self.claim.title
            case QueryKind.MUTANT:
                broken = self.mutant.sentence if self.mutant is not None else "nothing"
                return f"{self.claim.title}, if {broken}"
            case QueryKind.COVER:
                return f"{self.claim.title}{SHOWN_COVER}"

    @property
    def stored_title(self) -> str:
        """The title in certificates and JSON."""
        return self.claim.title + COVER if self.kind is QueryKind.COVER else self.title

    @property
    def assumptions(self) -> tuple[str, ...]:
        """All assumptions in words, including a broken rule."""
        static = self.claim.static and self.kind is not QueryKind.COVER
        texts = () if static else tuple(self.claim.scenario.sentences())
        if self.claim.is_liveness and self.kind is not QueryKind.COVER:
            texts = (*texts, FAIR)
        if self.claim.given and self.claim.given not in texts:
            texts = (*texts, self.claim.given)
        if scope := self.claim.fault_scope:
            texts = (*texts, scope.clause)
        if self.mutant is None:
            return texts
        return (*texts, f"broken on purpose: {self.mutant.sentence}")

    @property
    def sentence(self) -> str:
        """What a proof of the query shows, in words."""
        match self.kind:
            case QueryKind.CLAIM if self.claim.is_sometimes:
                return f"this is false: {self.claim.sentence}"
            case QueryKind.CLAIM | QueryKind.MUTANT:
                return self.claim.sentence
            case QueryKind.COVER:
                return f"what this speaks of never happens: {self.claim.sentence}"

    @cached_property
    def refused(self) -> str:
        """The steps that the claim is about but the system refuses. Empty if there are none. An
        error in finding them must not cost the verdict."""
        if self.kind is not QueryKind.CLAIM or self.claim.refused is None:
            return ""
        try:
            return self.claim.refused(self.claim)
        except Exception as error:
            return (
                "the cluster may refuse some steps, but quorate could not determine which: "
                f"{error!r}"
            )

    @property
    def why_never(self) -> str:
        """Why the situation of the claim cannot arise, if the claim knows that."""
        why = attempted(self.claim.why_never, self.claim) if self.claim.why_never else None
        return why if isinstance(why, str) else ""

    @property
    def qualifications(self) -> tuple[str, ...]:
        """What a proof does not show although the title suggests it: a condition, excluded faults,
        a spec's bounds, and steps that are refused."""
        provided = self.claim.provided if self.kind is QueryKind.CLAIM else None
        condition = f"only if {provided.sentence}" if provided is not None else ""
        bounds = (f"only within {bound}" for bound in getattr(self.claim.scenario, "bounds", ()))
        scope = self.claim.fault_scope
        faults = f"only if {scope.clause}" if scope else ""
        return tuple(filter(None, (condition, faults, *bounds, self.refused)))

    def model(self) -> Model:
        """The model that the query is about."""
        return _model(self.claim.scenario, self.mutant)

    def asks(self, model: Model) -> Property:
        """The property that a proof of the query proves: the claim, or that its cover is never
        reached."""
        match self.kind:
            case QueryKind.CLAIM | QueryKind.MUTANT:
                return self.claim.make_property(model)
            case QueryKind.COVER:
                return self.claim.cover(model).never


@lru_cache(maxsize=MOST_KEPT)
def _model(scenario: Scenario, mutant: Mutant | None) -> Model:
    model = scenario.model()
    return model if mutant is None else mutant.mutate(model)


@lru_cache(maxsize=MOST_KEPT)
def renaming_between(old: Scenario, new: Scenario) -> Renaming:
    return Renaming(_model(old, None).system, _model(new, None).system)


def queries_about(claim: Claim, *, thorough: bool) -> tuple[Query, ...]:
    """The claim itself and its cover, and with `thorough` its mutants."""
    queries = [Query(claim, QueryKind.CLAIM)]
    if thorough:
        queries += (Query(claim, QueryKind.MUTANT, mutant) for mutant in claim.mutants)
    # The trace of a refuted claim already shows that its situation can happen.
    if claim.expectation is not Expectation.REFUTED and claim.make_cover is not None:
        queries.append(Query(claim, QueryKind.COVER))
    return tuple(queries)


@dataclass(frozen=True)
class ProofFound:
    """A proof without its formulas: the names of the lemmas that it uses. Those that were
    `inferred` for a spec are there as the text of methods too. An explicit search has no
    lemmas, but has seen all `states`; with `symmetry`, one of those that differ only in names.
    It says in words which values it has `tried` for ints without bounds."""

    lemmas: tuple[str, ...]
    engine: str
    inferred: tuple[str, ...] = ()
    states: int | None = None
    symmetry: bool = False
    tried: tuple[str, ...] = ()
    bounds: tuple[str, ...] = ()
    """The constraints, default capacity and list lengths beyond which nothing was proved."""
    counterexamples: Mapping[str, Refuted] = field(default_factory=dict, compare=False, repr=False)
    """The violations that a search for errors has seen on its way, by the name of the claim."""
    relies_on_compiler: bool = True
    """This is false only for a search that has checked the spec's use of order by itself."""


@dataclass(frozen=True)
class SizesSearched(Unknown):
    """No proof for any size was found, and no counterexample at the sizes that were searched.

    The search was complete wherever none of the `sorts` has more than `complete_to` members. It was
    brief where all of them have one of the `brief` sizes.
    """

    sorts: tuple[str, ...]
    complete_to: int
    brief: tuple[int, ...]


@dataclass(frozen=True)
class LeftUndecided(Unknown):
    """The answer for a property of a spec that got little time, because another one fails."""

    reason: str = (
        "left undecided, because another property fails; fix that failure first, or select this "
        "property with --property"
    )
    engine: str = "portfolio"


@dataclass(frozen=True)
class NeverHappens:
    """A proof that no run reaches the situation that a claim is about."""

    situation: str
    lemmas: tuple[str, ...]
    engine: str


type Answer = ProofFound | NeverHappens | Refuted | HoldsTo | Unknown
"""A verdict without formulas, which can be sent to another process and stored."""


def forget_models() -> None:
    _model.cache_clear()
    renaming_between.cache_clear()
