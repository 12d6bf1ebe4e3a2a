"""Searches for the condition under which a spec's constants are safe, for `--solve-for`.

Nothing here is trusted. The condition becomes part of the spec's `init`, and the properties are
then checked like any others.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import count, product

from quorate.checker.deciding.any_size import AnySizeProver
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.deciding.clock import Clock
from quorate.checker.deciding.inferred import LemmaFinder, Safety
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.checker.specs.claims import claim_name
from quorate.checker.specs.files import Settings, SpecScenario, claims_of, sizes_in_words
from quorate.checker.specs.long_waits import refuted_after_waiting, replayed
from quorate.checker.specs.slotted_model import needs_slots, race_model
from quorate.engines.arithmetic.conditions import (
    condition_text,
    extrapolated,
    is_covered,
    pruned,
    simplified,
)
from quorate.engines.arithmetic.races import Race, RaceSearch, outside
from quorate.engines.arithmetic.regions import Region
from quorate.engines.arithmetic.slots import SLOT
from quorate.engines.arithmetic.steps import GaveUp
from quorate.engines.arithmetic.weights import length_of
from quorate.engines.contract import Remaining
from quorate.engines.inference.atoms import formulas
from quorate.spec.compiler.system import RAISES
from quorate.spec.debugger import NO_ERRORS
from quorate.spec.free_constants import FreeConstants, NearMiss
from quorate.spec.instance import MISSING, SpecInstance
from quorate.spec.language import ANY, Spec
from quorate.spec.types import IntType
from quorate.system import Unknown
from quorate.system.cpu_time import countdown
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import Scope, value_at
from quorate.system.first_order.linear import Linear, is_number
from quorate.text import enumerated

_FAR_BELOW_ZERO = -(10**9)
_ONLY_LISTED = "The condition was not proved for any size, so only the listed sizes were checked."
_HEAD_START = 3
"""The listed sizes are searched this many steps deeper than a size that stands for the others."""
_USUAL_DEPTH, _SHORTEST_TURN = 8, 1.0
"""A proof is tried from this depth on, or earlier once it would get this many seconds."""


def _minimums(instance: SpecInstance, values: Mapping[str, int]) -> tuple[tuple[str, int], ...]:
    """Assume that a constant is positive, unless the spec bounds it or gives it a smaller value."""
    search, minimums, assumed = search_of(instance, ()), [], fo.TRUE
    for constant in search.constants:
        least = min(1, values.get(constant.data.name, 1))
        bounded = fo.and_(assumed, fo.less(fo.number(least - 1), constant))
        is_very_low = fo.less(constant, fo.number(_FAR_BELOW_ZERO))
        if search.allows(is_very_low) and search.allows(bounded):
            minimums.append((constant.data.name, least))
            assumed = bounded
    return tuple(minimums)


def search_of(
    instance: SpecInstance, methods: Sequence[str], kind: Callable[..., RaceSearch] = RaceSearch
) -> RaceSearch:
    assert instance.free is not None
    spec = race_model(instance).compiled
    properties = {
        n: p for n, p in spec.properties.items() if n in methods and isinstance(p, Safety)
    }
    system = spec.errors.system if spec.errors else spec.system
    properties |= {NO_ERRORS: spec.errors.invariant} if spec.errors else {}
    symbols = {symbol.name: symbol for symbol in system.variables}
    constants = [symbols[name]() for name in instance.free.names]
    return kind(system, properties, race_model(instance).sizes, constants)


def near_miss(instance: SpecInstance, race: Race, inequality: str) -> NearMiss | None:
    """Replay a race in the system and in CPython, and return None if that fails."""
    if (trace := replayed(race_model(instance, errors=race.violated == NO_ERRORS), race)) is None:
        return None
    values, sizes = _constants_in(instance, race.start), SpecScenario(instance).sizes
    return NearMiss(inequality, values, sizes, claim_name(race.violated), len(trace))


def places_outside(region: Region, regions: Sequence[Region]) -> list[fo.Term]:
    """Return formulas for the values that only this region excludes: first those on its boundary,
    and last all of them."""
    others = outside(other for other in regions if other != region)
    only_here = fo.and_(others, *(side.formula for side in region))
    edges = [(-side).formula for side in region]
    return [*{fo.and_(only_here, edge): None for edge in (fo.and_(*edges), *edges, fo.TRUE)}]


def _valueless(instance: SpecInstance) -> list[str]:
    constants = (a for a in instance.attributes if a.is_constant and a.start is MISSING)
    return [constant.name for constant in constants if isinstance(constant.type, IntType)]


def _constants_in(instance: SpecInstance, state: fo.Interpretation) -> dict[str, int]:
    return {s.name: value_at(state, s, ()) for s in state if s.name in _valueless(instance)}


class Solver:
    """Collects the unsafe values at a few sizes of one spec, and describes the rest.

    `values` are those of the constants in the spec, including the ones that are now free.
    """

    def __init__(
        self,
        spec: type[Spec],
        settings: Settings,
        methods: Sequence[str],
        values: Mapping[str, int],
    ) -> None:
        assert settings.free is not None
        free = replace(settings.free, minimums=_minimums(settings.instance(spec), values))
        self._spec, self._settings, self._methods, self._values = spec, settings, methods, values
        instances = replace(settings, free=free).instances(spec)
        self._general = instances[-1]
        self._listed = [instance for instance in instances if ANY not in instance.sizes.values()]
        self._counted = _counted_sorts(self._general) if len(instances) > 1 else []
        self._lengths = {sort.name: length_of(sort) for sort in self._counted}
        """The sizes that the condition may mention."""
        only_listed = [sort for sort in self._lengths if self._general.sizes[sort] is not ANY]
        remarks = [*free.remarks, *dict.fromkeys(_nonlinear(instances[0]))]
        self.free = replace(free, remarks=remarks, only_sizes=self._with_listed_sizes(only_listed))
        self._searches = self._new_searches()
        self._limits = list[Region]()
        """The regions that an endless series of counterexamples approaches."""
        constants = next(iter(self._searches)).constants
        self.names = {term: term.data.name for term in constants if term.data.name in free.names}
        self.names |= {length: f"len({sort})" for sort, length in self._lengths.items()}

    def _new_searches(self) -> dict[RaceSearch, SpecInstance]:
        searched = {str(instance.sizes): instance for instance in self._listed}
        for sort in (sort for sort, size in self._general.sizes.items() if size is ANY):
            for size in (2, 3, 4) if sort in self._lengths else (3,):
                sizes = {**self._listed[0].sizes, sort: size}
                searched.setdefault(str(sizes), replace(self._general, sizes=sizes))
        return {search_of(own, self._methods): own for own in searched.values()}

    def find(self, clock: Clock) -> list[Region]:
        """Return the regions of unsafe values that were found in time."""
        with suppress(GaveUp):
            self._search(clock.counting(1 / 2))
        if self._without_safe_values():
            return [()]
        regions = self._simplified(clock.counting(1 / 4))
        is_general = ANY in self._general.sizes.values()
        if is_general and not self._is_general(regions, clock.counting(1 / 2)):
            self._keep_listed_sizes()
            is_formula = self._lengths and all(len(region) == 1 for region in regions)
            if not is_formula:
                self._forget_other_sizes()
                regions = self._simplified(clock.counting(1 / 4))
        return regions

    def settings_for(self, regions: Sequence[Region], clock: Clock) -> Settings:
        """Return the settings under which the check proves the condition."""
        free = self._explained(regions, clock.counting(1 / 3))
        free = replace(free, minimums=self._needed_minimums(regions))
        example = self._example(self._listed[0], outside(regions), self._has_defaults)
        stopped = self._stopped_action(free, clock.remaining)
        return replace(self._settings, free=replace(free, example=example, stopped=stopped))

    def example(self, condition: fo.Term, remaining: Remaining) -> Scope | None:
        """Return an initial state that satisfies the condition, or raise `GaveUp`."""
        starts = (search.start_with(condition, remaining) for search in self._searches)
        return next((start for start in starts if start is not None), None)

    def has_values(self, safe_from: Sequence[Region], within: Sequence[Region] = ((),)) -> bool:
        """Whether some values may lie outside the first regions, and in one of the second."""
        condition = fo.and_(outside(safe_from), fo.not_(outside(within)))
        return any(search.allows(condition) for search in self._searches)

    def pruned(self, regions: Sequence[Region], remaining: Remaining) -> list[Region]:
        with suppress(GaveUp):
            return pruned(regions, outside(regions), partial(self.example, remaining=remaining))
        return [*regions]

    def racing(self) -> Mapping[SpecInstance, list[str]]:
        """Return the actions of the races at each size."""
        return {
            instance: [
                a.removesuffix(RAISES) for race in search.unsafe.values() for a in race.actions
            ]
            for search, instance in self._searches.items()
        }

    @property
    def longest_race(self) -> int:
        races = (race for search in self._searches for race in search.unsafe.values())
        return max((race.depth for race in races), default=0)

    def _search(self, remaining: Remaining) -> None:
        """Search ever deeper, in turns with the attempt to prove that the other values are safe."""
        earlier = list[Region]()
        for depth in count():
            before = remaining()
            for search, instance in self._searches.items():
                if depth >= self._head_start(instance):
                    search.deepen(self._regions(), remaining)
            if self._without_safe_values():
                return
            # The next depth takes about three times as long. An unfinished proof resumes later.
            turn = min(3 * (before - remaining()), remaining())
            if turn > _SHORTEST_TURN or depth >= _USUAL_DEPTH:
                regions = self._simplified(remaining)
                guessed = [] if self._lengths else extrapolated(earlier, regions)
                can_start = all(own.allows(outside([*regions, *guessed])) for own in self._searches)
                for limits in ([], guessed) if guessed and can_start else ([],):
                    proving = countdown(max(turn, _SHORTEST_TURN))
                    if self._has_lemmas([*regions, *limits], proving):
                        self._limits += limits
                        return
                earlier = regions

    def _head_start(self, instance: SpecInstance) -> int:
        """Another size seldom matters unless members are counted, and is slower to search."""
        return 0 if self._lengths or instance in self._listed else _HEAD_START

    def _without_safe_values(self) -> list[RaceSearch]:
        """Return the searches whose counterexamples leave no values for one of the listed sizes."""
        safe = outside(self._regions())
        listed = (search for search, own in self._searches.items() if own in self._listed)
        if hopeless := [search for search in listed if not search.allows(safe)]:
            return hopeless[:1] if self._lengths else [s for s in self._searches if s.unsafe]
        return []

    def never_safe(self, remaining: Remaining) -> Settings | None:
        """If no values are left, return the settings under which the check shows a race."""
        if not (searches := self._without_safe_values()):
            return None
        last = searches[-1]
        in_a_region = fo.not_(outside(last.unsafe))
        free = replace(self.free, example=self._example(self._searches[last], in_a_region))
        if not self._leave_no_values(searches, remaining):
            return replace(self._settings, free=free)
        sizes = " and ".join(sizes_in_words(self._sizes(search)) for search in searches)
        sentence = f"No values of {enumerated(free.names)} are safe"
        sentence += f" for {sizes}{' at once' if searches[1:] else ''}" if sizes else ""
        sentence += f", if {enumerated(free.clauses)}" if free.clauses else ""
        if others := [name for name in _valueless(self._listed[0]) if name not in free.names]:
            sentence += f", unless you limit {enumerated(others)} or solve for that too"
        free = replace(free, never_safe=f"{sentence}.")
        return replace(self._settings, sizes=self._sizes(last), free=free)

    def _leave_no_values(self, searches: Sequence[RaceSearch], remaining: Remaining) -> bool:
        """Replay each race, and have z3 confirm that the races cover all values."""
        races = ((search, race) for search in searches for race in search.unsafe.values())
        listed = (search for search, own in self._searches.items() if own in self._listed)
        with suppress(GaveUp):
            return all(near_miss(self._searches[s], race, "") for s, race in races) and not all(
                search.has_values_besides(searches, remaining) for search in listed
            )
        return False

    def _example(self, instance: SpecInstance, *wishes: fo.Term) -> tuple[tuple[str, int], ...]:
        """Return small values that meet the wishes, if CPython has to search for the traces."""
        if not needs_slots(instance):
            return ()
        start = search_of(instance, ()).small_start(*wishes)
        return tuple(_constants_in(instance, start).items())

    @property
    def _has_defaults(self) -> fo.Term:
        defaults = {term: self._values.get(name) for term, name in self.names.items()}
        return fo.and_(*(fo.equal(t, fo.number(n)) for t, n in defaults.items() if n is not None))

    def _sizes(self, search: RaceSearch) -> Mapping[str, int]:
        return SpecScenario(self._searches[search]).sizes

    def _regions(self) -> list[Region]:
        regions = [*self._limits]
        for search in self._searches:
            sizes = (Linear({n: 1}) - search.sizes[sort] for sort, n in self._lengths.items())
            is_this_size = [side for size in sizes for side in (size, -size)]
            regions += ((*is_this_size, *region) for region in search.unsafe)
        return regions

    def _simplified(self, remaining: Remaining) -> list[Region]:
        example = partial(self.example, remaining=remaining)
        try:
            return simplified(self._regions(), [*self.names], example, remaining)
        except GaveUp:
            return []  # Without a condition, the check ends as UNKNOWN.

    def _scenario(self, regions: Sequence[Region]) -> SpecScenario:
        free = replace(self.free, condition=condition_text(regions, self.names))
        return SpecScenario(replace(self._settings, free=free).instances(self._spec)[-1])

    def _has_lemmas(self, regions: Sequence[Region], remaining: Remaining) -> bool:
        """Whether some lemmas show that the small instances are safe at every depth."""
        scenario = self._scenario(regions)
        goals = [(scenario.first_order_model(), name) for name in self._methods]
        if race_model(scenario.instance).compiled.errors:
            goals.append((scenario.ungrounded_model, NO_ERRORS))
        for model, name in goals:
            finder = LemmaFinder(model.first_order, model.properties, model.spec)
            lemmas = finder.about_numbers(model.properties[name], model.fixed, remaining)
            if next(lemmas, None) is None:
                return False
        return True

    def proves(self, regions: Sequence[Region], remaining: Remaining) -> bool:
        """Whether a check would prove the properties for the values outside the regions."""
        example = self._example(self._listed[0], outside(regions), self._has_defaults)
        free = replace(self.free, condition=condition_text(regions, self.names), example=example)
        instances = replace(self._settings, free=free).instances(self._spec)
        general = [instance for instance in instances if ANY in instance.sizes.values()]
        claims = (claim for instance in general or instances for claim in claims_of(instance))
        names = {NO_ERRORS, *map(claim_name, self._methods)}
        queries = ([Query(claim, QueryKind.CLAIM)] for claim in claims if claim.name in names)
        results = (next(decide_batch(query, remaining(), certify=False)) for query in queries)
        answers = (result.answer for result in results)
        return all(isinstance(answer, ProofFound) and not answer.bounds for answer in answers)

    def _is_general(self, regions: Sequence[Region], remaining: Remaining) -> bool:
        prover = AnySizeProver(self._scenario(regions).first_order_model(), remaining)
        proofs = (prover.prove(prover.model.properties[name]) for name in self._methods)
        return not any(isinstance(proof, Unknown) for proof in proofs)

    def _listed_sizes(self, sort: str) -> list[int]:
        return [SpecScenario(instance).sizes[sort] for instance in self._listed]

    def _with_listed_sizes(self, sorts: Iterable[str]) -> list[str]:
        return [f"len({sort}) in {self._listed_sizes(sort)}" for sort in sorts]

    def _keep_listed_sizes(self) -> None:
        sizes = {sort: self._listed_sizes(sort) for sort in self._listed[0].sizes}
        self._settings = replace(self._settings, sizes=sizes)
        only_sizes = self._with_listed_sizes(sizes)
        remarks = [*self.free.remarks, _ONLY_LISTED]
        self.free = replace(self.free, remarks=remarks, only_sizes=only_sizes)

    def _forget_other_sizes(self) -> None:
        self._searches = {s: own for s, own in self._searches.items() if own in self._listed}
        if len(self._listed) == 1:
            self.names = {t: n for t, n in self.names.items() if t not in self._lengths.values()}
            self._lengths = {}

    def _explained(self, regions: Sequence[Region], remaining: Remaining) -> FreeConstants:
        """Return the condition, with a counterexample just outside each of its inequalities."""
        misses, remarks = list[NearMiss](), [*self.free.remarks]
        for region in regions:
            if miss := self._near_miss(region, regions, remaining):
                misses.append(miss)
            else:
                remarks.append(
                    f"{condition_text([region], self.names)} may be stricter than necessary."
                )
        condition = condition_text(regions, self.names)
        return replace(self.free, condition=condition, near_misses=misses, remarks=remarks)

    def _needed_minimums(self, regions: Sequence[Region]) -> tuple[tuple[str, int], ...]:
        """Leave out each assumed minimum that the condition implies, at any size."""
        terms = {name: term for term, name in self.names.items()}
        too_small = {
            (name, least): (Linear({terms[name]: 1}, 1 - least),)
            for name, least in self.free.minimums
        }
        for minimum, region in [*too_small.items()]:
            others = (other for other in too_small.values() if other != region)
            if is_covered(region, [*regions, *others]):
                del too_small[minimum]
        return tuple(too_small)

    def _stopped_action(self, free: FreeConstants, remaining: Remaining) -> str:
        """Return an action of a race that the condition seems to prevent at the race's size."""
        for instance, racing in self.racing().items():
            model, seen = race_model(replace(instance, free=free)), set[str]()
            # A trace to the last action usually contains the others.
            for name in (name for name in reversed(racing) if name not in seen):
                if (reached := refuted_after_waiting(model, name, remaining)) is None:
                    sizes = sizes_in_words(SpecScenario(instance).sizes)
                    return f"{name} with {sizes}" if sizes else name
                seen.update(step.action for step in reached.trace.steps)
        return ""

    def _near_miss(
        self, region: Region, regions: Sequence[Region], remaining: Remaining
    ) -> NearMiss | None:
        text = condition_text([region], self.names)
        is_fitted = any(term.op is fo.Op.SUM for side in region for term in side.factors)
        with suppress(GaveUp):
            for place, search in product(places_outside(region, regions), self._searches):
                race = search.simplest_race(place, remaining)
                if race and (miss := near_miss(self._searches[search], race, text)):
                    return replace(miss, is_only_for_small_sizes=is_fitted)
        return None


def _counted_sorts(instance: SpecInstance) -> list[fo.Members]:
    """Return the sorts whose members are counted or weighed in a comparison with a constant."""
    assert instance.free is not None
    system = race_model(instance).compiled.system
    comparisons = [
        term
        for term in fo.subterms([system.initial, *formulas(system)])
        if term.op in (fo.Op.LESS, fo.Op.EQUAL)
        and any(symbol.name in instance.free.names for symbol in term.symbols)
    ]
    stored = [value for action in system.actions for value in action.updates.values()]
    numbers = (value for value in stored if is_number(value.domain))
    sums = (term for term in fo.subterms([*comparisons, *numbers]) if term.op is fo.Op.SUM)
    counted = {total.arguments[0].domain for total in sums}
    return [sort for sort in system.sorts if sort in counted and sort != SLOT]


def _nonlinear(instance: SpecInstance) -> Iterator[str]:
    """Yield a remark for each product of two free constants."""
    assert instance.free is not None
    for term in fo.subterms(formulas(race_model(instance).compiled.system)):
        if term.op in (fo.Op.MULTIPLY, fo.Op.DIVIDE):
            sides = [
                {s.name for s in side.symbols} & {*instance.free.names} for side in term.arguments
            ]
            if all(sides):
                one, other = map(min, sides)
                yield (
                    f"A condition is linear, so it cannot contain {one} {term.op.value} {other}. "
                    "Leave one of these constants out of --solve-for."
                )
