"""Offers inferred lemmas to the proof checkers, for any size and for one size."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property, partial
from itertools import chain, islice
from typing import Any
from weakref import WeakKeyDictionary

from quorate.checker.deciding.portfolio import Engines
from quorate.engines import induction
from quorate.engines.arithmetic.lemmas import LemmaSearch
from quorate.engines.arithmetic.slots import Slots
from quorate.engines.contract import Houdini, Remaining
from quorate.engines.inference.atoms import axioms, constants, formulas
from quorate.engines.inference.search import ENGINE, Inference
from quorate.engines.inference.sets import reading_everything
from quorate.errors import UnsupportedTermError
from quorate.spec.compiler import CompiledSpec
from quorate.spec.language import Role
from quorate.spec.reading import is_built_in
from quorate.system import Always, EachStep, Lemma, Property, Proved, System, Unknown
from quorate.system.cpu_time import countdown
from quorate.system.first_order.grounding import Grounding, TooLarge
from quorate.system.first_order.terms import (
    TRUE,
    FirstOrderSystem,
    Invariant,
    Numbers,
    Op,
    Sizes,
    StepInvariant,
    Term,
    subterms,
)
from quorate.workers.race import announce
lazy from quorate.engines.arithmetic.templates import NumericVocabulary
lazy from quorate.spec.printing import lemma_source

Safety = Invariant | StepInvariant

_SMALL = 4
"""A sort with more members is studied with fewer."""
_LARGEST = 9
"""If that is not possible, the most members that are studied."""

_REMEMBERED = 2
_INFERENCES: dict[tuple[Any, ...], Inference] = {}
_SEARCHES = WeakKeyDictionary[Inference, dict[object, LemmaSearch]]()


@dataclass(frozen=True)
class InferredInvariant(Invariant):
    """An inferred lemma. `source` is its code as a spec method, or empty if it has none."""

    source: str = ""


@dataclass(frozen=True)
class InferredLemma(Lemma):
    source: str = ""


def sources(lemmas: Sequence[Lemma | Invariant]) -> tuple[str, ...]:
    """The methods that make inference unnecessary if they are pasted into the spec."""
    inferred = (x for x in lemmas if isinstance(x, InferredInvariant | InferredLemma))
    return tuple(lemma.source for lemma in inferred if lemma.source)


def required_of_constants(spec: CompiledSpec, system: FirstOrderSystem) -> list[Invariant]:
    """What `init` requires of the constants, which the author of a spec need not repeat."""
    layouts = (spec.layouts.get(a.name) for a in spec.instance.declared if a.is_constant)
    symbols = {symbol for layout in layouts if layout for symbol in layout.symbols}
    required = (axiom for axiom in axioms(system) if axiom.symbols <= symbols)
    return [Invariant(f"requirement {n} of init", axiom) for n, axiom in enumerate(required, 1)]


@dataclass(frozen=True)
class LemmaFinder:
    """Infers lemmas for the named `properties` of a system, which may come from a `spec`."""

    system: FirstOrderSystem
    properties: Mapping[str, Safety]
    spec: CompiledSpec | None = None

    def proposals(
        self, claim: Safety, fixed: Sizes, remaining_seconds: Remaining, turns: int | None = None
    ) -> Iterator[list[InferredInvariant]]:
        """Yields the lemmas of `Inference.proposals`, with their names and source code."""
        announce("lemma inference")
        offered = {lemma.formula: lemma.name for lemma in self.system.lemmas}
        reduced = self.reducible(fixed)
        kept = {sort: size for sort, size in fixed.items() if sort not in reduced}
        # A claim about many members may well be false of one or two.
        smallest = 3 if reduced else 1
        # Quorum sizes rarely need more than the few numbers of ordinary inference, which is faster.
        is_solving = self.spec and self.spec.instance.free
        is_quick = self.needs_arithmetic and not (self.numbers.durations or is_solving)
        briefly = countdown(remaining_seconds() * 2 / 3)
        for lemmas in chain(
            islice(self._inference.proposals(claim, kept, briefly, smallest, 1), int(is_quick)),
            self.about_numbers(claim, kept, remaining_seconds),
            self._inference.proposals(claim, kept, remaining_seconds, smallest, turns),
        ):
            proposal = []
            for number, formula in enumerate(lemmas, 1):
                name, source = offered.get(formula, f"lemma {number} for {claim.name}"), ""
                if self.spec is not None and formula not in offered:
                    with suppress(UnsupportedTermError):
                        name, source = lemma_source(self.spec, formula)
                proposal.append(InferredInvariant(name, formula, source))
            yield proposal

    @cached_property
    def _slots(self) -> Slots:
        return Slots(self.system)

    @cached_property
    def numbers(self) -> NumericVocabulary:
        return NumericVocabulary(
            self._slots.system, map(self._slots.claim, self.properties.values())
        )

    @property
    def needs_arithmetic(self) -> bool:
        """Whether there may be timers or free quorum sizes, which no built-in family has."""
        instance = self.spec.instance if self.spec else None
        if instance and is_built_in(instance.spec):
            return False
        is_sparse = any(symbol.is_sparse for symbol in self.system.variables)
        if is_sparse and not (instance and (instance.free or instance.clock)):
            return False  # The ints in its collections are more likely to be terms than times.
        try:
            return self.numbers.are_needed or bool(instance and instance.free)
        except TooLarge:
            return False

    def about_numbers(
        self, claim: Safety, fixed: Sizes, remaining_seconds: Remaining
    ) -> Iterator[tuple[Term, ...]]:
        """Yield lemmas about timers and quorum sizes, if the system has any."""
        if self.needs_arithmetic:
            searches = _SEARCHES.setdefault(self._inference, {})
            stated = (claim.formula,) if isinstance(claim, Invariant) else claim.formulas.items()
            search = searches.get(tuple(stated))
            if search and search.latest is not None and search.fixed.items() <= fixed.items():
                yield self._without_slots(search.latest)
            # The samples of one size also serve a proof for any size.
            if search is None or not fixed.items() <= search.fixed.items():
                search = LemmaSearch(
                    self._slots.system, self.numbers, self._slots.claim(claim), fixed
                )
            search.fixed, search.latest = fixed, None
            searches[tuple(stated)] = search
            kept = remaining_seconds() / 4
            for lemmas in search.proposals(lambda: remaining_seconds() - kept):
                yield self._without_slots(lemmas)

    def _without_slots(self, lemmas: Sequence[Term]) -> tuple[Term, ...]:
        originals = map(self._slots.original_lemma, lemmas)
        return tuple(lemma for lemma in originals if lemma is not TRUE)

    def reducible(self, sizes: Sizes) -> set[str]:
        """The sorts that are studied with fewer members. That is not possible if the system names
        a member, or compares a count with a number, such as a quorum, that suits one size."""
        terms = [self.system.initial, *formulas(self.system)]
        tied = {term.domain for term in constants(terms)}
        for term in subterms(terms):
            if term.op in (Op.LESS, Op.EQUAL) and term.height:
                numbers = (x.data for x in constants([term]) if isinstance(x.domain, Numbers))
                if any(abs(number) > 2 for number in numbers):
                    tied.update(t.arguments[0].domain for t in subterms([term]) if t.op is Op.SUM)
        sorts = (sort.name for sort in self.system.sorts if sort not in tied)
        return {name for name in sorts if sizes.get(name, 0) > _SMALL}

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


def _with_all_guards(system: System, lemmas: Sequence[Lemma]) -> tuple[Lemma, ...]:
    """Proofs leave out guards about variables that no lemma reads, which the author of a spec
    need not know. A tautology in the first stage reads them all."""
    read = frozenset[str]().union(*(lemma.reads for lemma in lemmas))
    if all(variable.name in read for variable in system.variables):
        return tuple(lemmas)
    return (*lemmas, replace(reading_everything(system, ()), name="lemmas may use all guards"))


def _invariants_with_all_guards(
    houdini: Houdini, system: System, offered: Sequence[Lemma], remaining_seconds: Remaining
) -> tuple[Lemma, ...]:
    """Tries again if a lemma was dropped."""
    kept, more = houdini(system, offered, remaining_seconds), _with_all_guards(system, offered)
    if len(kept) == len(offered) or len(more) == len(offered):
        return kept
    again = houdini(system, more, remaining_seconds)
    return again if len(again) > len(kept) + 1 else kept


def _induction_with_all_guards(
    system: System, claim: Always, known: Sequence[Lemma], remaining_seconds: Remaining
) -> Proved | Unknown:
    return induction.prove(system, claim, _with_all_guards(system, known), remaining_seconds)


@dataclass(frozen=True)
class OneSize:
    """Finds lemmas for the `grounding` of a system, on smaller instances where it can."""

    finder: LemmaFinder
    grounding: Grounding

    def engines(self, default: Engines) -> Engines:
        """The default engines, with lemma inference added where it helps. In a small instance, IC3
        comes first. In a large one, or with timers, it is often slow or fails."""
        if self.finder.system.lemmas:
            default = replace(
                default,
                invariants=partial(_invariants_with_all_guards, default.invariants),
                provers=(*default.provers, _induction_with_all_guards),
            )
        sizes = self.grounding.sizes
        free = self.finder.reducible(sizes)
        largest = max((size for sort, size in sizes.items() if sort not in free), default=0)
        spec = self.finder.spec
        has_lemmas = spec is not None and spec.instance.with_role(Role.LEMMA)
        if largest > (_SMALL if has_lemmas and not free else _LARGEST):
            return default
        if free or self.finder.needs_arithmetic:
            return replace(default, provers=(*default.provers, self._prove))
        unbounded = default.unbounded and replace(default.unbounded, guessers=(self._guess,))
        return replace(default, unbounded=unbounded)

    def _prove(
        self, system: System, claim: Always, known: Sequence[Lemma], remaining_seconds: Remaining
    ) -> Proved | Unknown:
        kept = remaining_seconds() / 3
        candidates = self._candidates(claim.name, known, lambda: remaining_seconds() - kept)
        for lemmas in islice(candidates, 3):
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
        """Yields lists of inferred lemmas for a property, all in one stage after `known`."""
        if name not in self.finder.properties:
            return
        system, fixed = self.grounding.system, self.grounding.sizes
        turns = 2 if self.finder.reducible(fixed) else 1
        everything, taken = reading_everything(system, known), {lemma.name for lemma in known}
        claim = self.finder.properties[name]
        with suppress(TooLarge):
            for lemmas in self.finder.proposals(claim, fixed, remaining_seconds, turns):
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
