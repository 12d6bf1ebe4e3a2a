"""Offers inferred lemmas to the proof checkers, for any size and for one size."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any, TypeAlias

from quorate.checker.portfolio import Engines
from quorate.engines import induction
from quorate.engines.contract import Remaining
from quorate.engines.inference.atoms import constants, formulas
from quorate.engines.inference.search import ENGINE, Inference
from quorate.engines.inference.sets import reading_everything
from quorate.system import Always, EachStep, Lemma, Property, Proved, System, Unknown
from quorate.system.first_order import FirstOrderSystem, Invariant, Members, Sizes, StepInvariant
from quorate.system.grounding import Grounding, TooLarge
from quorate.system.spec.compiler import CompiledSpec
from quorate.system.spec.printing import lemma_source

Safety: TypeAlias = Invariant | StepInvariant

_SMALL = 4
"""A sort with more members is studied with fewer."""

_REMEMBERED = 2
_INFERENCES: dict[tuple[Any, ...], Inference] = {}


@dataclass(frozen=True)
class InferredInvariant(Invariant):
    """`source` is the lemma as a method of the spec; empty if there is none."""

    source: str = ""


@dataclass(frozen=True)
class InferredLemma(Lemma):
    source: str = ""


def sources(lemmas: Sequence[Lemma | Invariant]) -> tuple[str, ...]:
    """The methods that make inference unnecessary if they are pasted into the spec."""
    inferred = (x for x in lemmas if isinstance(x, InferredInvariant | InferredLemma))
    return tuple(lemma.source for lemma in inferred if lemma.source)


@dataclass(frozen=True)
class LemmaFinder:
    """For the `properties` of a system, by name, which may be that of a `spec`."""

    system: FirstOrderSystem
    properties: Mapping[str, Safety]
    spec: CompiledSpec | None = None

    def proposals(
        self, claim: Safety, fixed: Sizes, remaining_seconds: Remaining, **limits: int
    ) -> Iterator[list[InferredInvariant]]:
        """See `Inference.proposals`."""
        offered = {lemma.formula: lemma.name for lemma in self.system.lemmas}
        for lemmas in self._inference.proposals(claim, fixed, remaining_seconds, **limits):
            proposal = []
            for number, formula in enumerate(lemmas, 1):
                name, source = offered.get(formula, f"lemma {number} for {claim.name}"), ""
                if self.spec is not None and formula not in offered:
                    with suppress(TypeError):
                        name, source = lemma_source(self.spec, formula)
                proposal.append(InferredInvariant(name, formula, source))
            yield proposal

    @property
    def _inference(self) -> Inference:
        """A spec is compiled to the same system at every size, so its lemmas are found once."""
        system = self.system
        key = (system.variables, system.initial, system.lemmas, *formulas(system))
        earlier = _INFERENCES.pop(key, None)
        _INFERENCES[key] = earlier or Inference(system, self.properties.values())
        if len(_INFERENCES) > _REMEMBERED:
            del _INFERENCES[next(iter(_INFERENCES))]
        return _INFERENCES[key]


@dataclass(frozen=True)
class OneSize:
    """Finds lemmas for the `grounding` of a system, on smaller instances where it can."""

    finder: LemmaFinder
    grounding: Grounding

    def engines(self, default: Engines) -> Engines:
        """In a small instance, IC3 comes first. In a large one it is often slow, or fails."""
        if self._free:
            return replace(default, provers=(*default.provers, self._prove))
        unbounded = default.unbounded and replace(default.unbounded, guessers=(self._guess,))
        return replace(default, unbounded=unbounded)

    @property
    def _free(self) -> set[str]:
        """The sorts that are made smaller."""
        system = self.finder.system
        domains = {term.domain for term in constants([system.initial, *formulas(system)])}
        named = {domain.name for domain in domains if isinstance(domain, Members)}
        return {name for name, size in self.grounding.sizes.items() if size > _SMALL} - named

    def _prove(
        self, system: System, claim: Always, known: Sequence[Lemma], remaining_seconds: Remaining
    ) -> Proved | Unknown:
        kept = remaining_seconds() / 3
        for lemmas in self._candidates(claim.name, known, lambda: remaining_seconds() - kept):
            offered = replace(system, lemmas=(*system.lemmas, *lemmas))
            proof = induction.prove(offered, claim, known, lambda: remaining_seconds() - kept)
            if isinstance(proof, Proved):
                return replace(proof, engine=ENGINE)
        return Unknown("no lemmas were found that make the property inductive", ENGINE)

    def _guess(
        self, system: System, claim: Property, known: Sequence[Lemma], remaining_seconds: Remaining
    ) -> Sequence[Lemma]:
        lemmas = next(self._candidates(claim.name, known, remaining_seconds), [])
        if lemmas and isinstance(claim, Always):
            return [*lemmas, replace(lemmas[-1], name=claim.name, formula=claim.formula)]
        return lemmas if isinstance(claim, EachStep) else ()

    def _candidates(
        self, name: str, known: Sequence[Lemma], remaining_seconds: Remaining
    ) -> Iterator[list[Lemma]]:
        """In one stage after those of `known`."""
        if name not in self.finder.properties:
            return
        system, free = self.grounding.system, self._free
        fixed = {sort: size for sort, size in self.grounding.sizes.items() if sort not in free}
        everything, taken = reading_everything(system, known), {lemma.name for lemma in known}
        claim = self.finder.properties[name]
        with suppress(TooLarge):
            for lemmas in self.finder.proposals(
                claim, fixed, remaining_seconds, smallest=3, turns=2
            ):
                grounded = (
                    InferredLemma(
                        f"{lemma.name} (inferred)",
                        self.grounding.formula(lemma.formula),
                        everything.stage,
                        source=lemma.source,
                    )
                    for lemma in lemmas
                    if lemma.name not in taken
                )
                yield [*grounded, everything]
