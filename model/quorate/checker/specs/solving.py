"""Searches for the condition under which a spec's constants are safe, for `--solve-for`.

Nothing here is trusted. The condition becomes part of the spec's `init`, and the properties are
then checked like any others.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import count, product

from quorate.checker.deciding.any_size import AnySizeProver
from quorate.checker.deciding.inferred import LemmaFinder, Safety
from quorate.checker.specs.claims import claim_name
from quorate.checker.specs.files import Settings, SpecScenario, sizes_in_words
from quorate.checker.specs.long_waits import refuted_after_waiting, replayed
from quorate.checker.specs.slotted_model import needs_slots, race_model
from quorate.engines.arithmetic.conditions import (
    condition_text,
    extrapolated,
    is_covered,
    simplified,
)
from quorate.engines.arithmetic.races import Race, RaceSearch, outside
from quorate.engines.arithmetic.regions import Region
from quorate.engines.arithmetic.slots import SLOT
from quorate.engines.arithmetic.steps import GaveUp
from quorate.engines.contract import Remaining
from quorate.engines.inference.atoms import formulas, subterms
from quorate.errors import InputError
from quorate.spec.compiler.system import RAISES
from quorate.spec.debugger import NO_ERRORS
from quorate.spec.free_constants import FreeConstants, NearMiss
from quorate.spec.instance import MISSING, SpecInstance, place_of
from quorate.spec.language import ANY, Spec
from quorate.spec.types import IntType
from quorate.system import Unknown
from quorate.system.cpu_time import countdown
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import Scope, value_at
from quorate.system.first_order.grounding import TooLarge
from quorate.system.first_order.linear import Linear, is_number
from quorate.text import enumerated

_FAR_BELOW_ZERO = -(10**9)
_ONLY_LISTED = "No condition was proved for any size, so only the listed sizes were tried."
_HEAD_START = 3
"""The listed sizes are searched this many steps deeper than a size that stands for the others."""
_USUAL_DEPTH, _SHORTEST_TURN = 8, 1.0
"""A proof is tried from this depth on, or earlier once it would get this many seconds."""


def solved(
    spec: type[Spec],
    settings: Settings,
    free: FreeConstants,
    methods: Sequence[str],
    seconds: float,
) -> Settings:
    """Return the settings with the best condition for these `methods` that was found in time."""
    try:
        free = replace(free, minimums=_minimums(spec, replace(settings, free=free)))
        return _Solver(spec, settings, free, methods).solve(seconds)
    except TooLarge as error:
        raise InputError(str(error), place_of(spec)) from None


def _minimums(spec: type[Spec], settings: Settings) -> tuple[tuple[str, int], ...]:
    """Assume that a constant is positive, unless the spec bounds it or gives it a smaller value."""
    search, minimums, assumed = _search_of(settings.instance(spec), ()), [], fo.TRUE
    for constant in search.constants:
        least = min(1, getattr(spec, constant.data.name, 1))
        bounded = fo.and_(assumed, fo.less(fo.number(least - 1), constant))
        is_very_low = fo.less(constant, fo.number(_FAR_BELOW_ZERO))
        if search.allows(is_very_low) and search.allows(bounded):
            minimums.append((constant.data.name, least))
            assumed = bounded
    return tuple(minimums)


def _search_of(instance: SpecInstance, methods: Sequence[str]) -> RaceSearch:
    assert instance.free is not None
    spec = race_model(instance).compiled
    properties = {
        n: p for n, p in spec.properties.items() if n in methods and isinstance(p, Safety)
    }
    system = spec.errors.system if spec.errors else spec.system
    properties |= {NO_ERRORS: spec.errors.invariant} if spec.errors else {}
    symbols = {symbol.name: symbol for symbol in system.variables}
    constants = [symbols[name]() for name in instance.free.names]
    return RaceSearch(system, properties, race_model(instance).sizes, constants)


class _Solver:
    """Collects the unsafe values at a few sizes of one spec, and describes the rest."""

    def __init__(
        self, spec: type[Spec], settings: Settings, free: FreeConstants, methods: Sequence[str]
    ) -> None:
        self._spec, self._settings, self._free, self._methods = spec, settings, free, methods
        instances = replace(settings, free=free).instances(spec)
        general = instances[-1]
        self._listed = [instance for instance in instances if ANY not in instance.sizes.values()]
        counted = _counted_sorts(general) if len(instances) > 1 else []
        self._lengths = {sort.name: fo.sum_(sort, lambda _: fo.number(1)) for sort in counted}
        """The sizes that the condition may mention."""
        only_listed = [sort for sort in self._lengths if general.sizes[sort] is not ANY]
        remarks = [*free.remarks, *dict.fromkeys(_nonlinear(instances[0]))]
        self._free = replace(free, remarks=remarks, only_sizes=self._with_listed_sizes(only_listed))
        searched = {str(instance.sizes): instance for instance in self._listed}
        for sort in (sort for sort, size in general.sizes.items() if size is ANY):
            for size in (2, 3, 4) if sort in self._lengths else (3,):
                sizes = {**instances[0].sizes, sort: size}
                searched.setdefault(str(sizes), replace(general, sizes=sizes))
        self._searches = {_search_of(own, methods): own for own in searched.values()}
        self._limits = list[Region]()
        """The regions that an endless series of counterexamples approaches."""
        self._names = {term: term.data.name for term in next(iter(self._searches)).constants}
        self._names |= {length: f"len({sort})" for sort, length in self._lengths.items()}

    def solve(self, seconds: float) -> Settings:
        with suppress(GaveUp):
            self._search(countdown(seconds / 2))
        if hopeless := self._without_safe_values():
            return self._never_safe(hopeless, countdown(seconds / 2))
        regions = self._simplified(countdown(seconds / 8))
        if not self._is_general(regions, countdown(seconds / 4)):
            self._keep_listed_sizes()
            regions = self._simplified(countdown(seconds / 8))
        free = self._explained(regions, countdown(seconds / 8))
        free = replace(free, minimums=self._needed_minimums(regions))
        example = self._example(next(iter(self._searches)), outside(regions), self._has_defaults)
        stopped = self._stopped_action(free, countdown(seconds / 4))
        return replace(self._settings, free=replace(free, example=example, stopped=stopped))

    def _search(self, remaining: Remaining) -> None:
        """Search ever deeper, in turns with the attempt to prove that the other values are safe."""
        earlier = list[Region]()
        for depth in count():
            before = remaining()
            for search, instance in self._searches.items():
                # Another size seldom matters unless members are counted, and is slower to search.
                if self._lengths or instance in self._listed or depth >= _HEAD_START:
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

    def _without_safe_values(self) -> list[RaceSearch]:
        """Return the searches whose counterexamples leave no values for one of the listed sizes."""
        safe = outside(self._regions())
        listed = (search for search, own in self._searches.items() if own in self._listed)
        if hopeless := [search for search in listed if not search.allows(safe)]:
            return hopeless[:1] if self._lengths else [s for s in self._searches if s.unsafe]
        return []

    def _never_safe(self, searches: Sequence[RaceSearch], remaining: Remaining) -> Settings:
        """Return the settings under which the check shows a counterexample."""
        last = searches[-1]
        in_a_region = fo.not_(outside(last.unsafe))
        free = replace(self._free, example=self._example(last, in_a_region))
        if not self._leave_no_values(searches, remaining):
            return replace(self._settings, free=free)
        sizes = " and ".join(sizes_in_words(self._sizes(search)) for search in searches)
        sentence = f"No values of {enumerated(free.names)} are safe"
        sentence += f" for {sizes}{' at once' if searches[1:] else ''}" if sizes else ""
        sentence += f", if {enumerated(free.clauses)}" if free.clauses else ""
        if others := [name for name in self._valueless if name not in free.names]:
            sentence += f", unless you limit {enumerated(others)} or solve for that too"
        free = replace(free, never_safe=f"{sentence}.")
        return replace(self._settings, sizes=self._sizes(last), free=free)

    def _leave_no_values(self, searches: Sequence[RaceSearch], remaining: Remaining) -> bool:
        """Replay each race, and have z3 confirm that the races cover all values."""
        races = ((search, race) for search in searches for race in search.unsafe.values())
        listed = (search for search, own in self._searches.items() if own in self._listed)
        with suppress(GaveUp):
            return all(self._replayed(search, race, "") for search, race in races) and not all(
                search.has_values_besides(searches, remaining) for search in listed
            )
        return False

    def _example(self, search: RaceSearch, *wishes: fo.Term) -> tuple[tuple[str, int], ...]:
        """Return small values that meet the wishes, if CPython has to search for the traces."""
        if not needs_slots(self._searches[search]):
            return ()
        start = search.small_start(*wishes)
        return tuple(self._constants_in(start).items())

    @property
    def _has_defaults(self) -> fo.Term:
        defaults = {term: getattr(self._spec, name, None) for term, name in self._names.items()}
        return fo.and_(*(fo.equal(t, fo.number(n)) for t, n in defaults.items() if n is not None))

    def _constants_in(self, state: fo.Interpretation) -> dict[str, int]:
        return {s.name: value_at(state, s, ()) for s in state if s.name in self._valueless}

    @property
    def _valueless(self) -> list[str]:
        constants = (a for a in self._listed[0].attributes if a.is_constant and a.start is MISSING)
        return [constant.name for constant in constants if isinstance(constant.type, IntType)]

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
        def example(condition: fo.Term) -> Scope | None:
            starts = (search.start_with(condition, remaining) for search in self._searches)
            return next((start for start in starts if start is not None), None)

        try:
            return simplified(self._regions(), [*self._names], example, remaining)
        except GaveUp:
            return []  # Without a condition, the check ends as UNKNOWN.

    def _scenario(self, regions: Sequence[Region]) -> SpecScenario:
        free = replace(self._free, condition=condition_text(regions, self._names))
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

    def _is_general(self, regions: Sequence[Region], remaining: Remaining) -> bool:
        scenario = self._scenario(regions)
        if not scenario.is_for_any_size:
            return True
        prover = AnySizeProver(scenario.first_order_model(), remaining)
        proofs = (prover.prove(prover.model.properties[name]) for name in self._methods)
        return not any(isinstance(proof, Unknown) for proof in proofs)

    def _listed_sizes(self, sort: str) -> list[int]:
        return [SpecScenario(instance).sizes[sort] for instance in self._listed]

    def _with_listed_sizes(self, sorts: Iterable[str]) -> list[str]:
        return [f"len({sort}) in {self._listed_sizes(sort)}" for sort in sorts]

    def _keep_listed_sizes(self) -> None:
        listed = self._listed
        self._searches = {s: own for s, own in self._searches.items() if own in listed}
        sizes = {sort: self._listed_sizes(sort) for sort in listed[0].sizes}
        self._settings = replace(self._settings, sizes=sizes)
        only_sizes = self._with_listed_sizes(sizes)
        remarks = [*self._free.remarks, _ONLY_LISTED]
        self._free = replace(self._free, remarks=remarks, only_sizes=only_sizes)
        if len(listed) == 1:
            self._names = {t: n for t, n in self._names.items() if t not in self._lengths.values()}
            self._lengths = {}

    def _explained(self, regions: Sequence[Region], remaining: Remaining) -> FreeConstants:
        """Return the condition, with a counterexample just outside each of its inequalities."""
        misses, remarks = list[NearMiss](), [*self._free.remarks]
        for region in regions:
            others = outside(other for other in regions if other != region)
            only_here = fo.and_(others, *(side.formula for side in region))
            text = condition_text([region], self._names)
            edges = [(-side).formula for side in region]
            places = [fo.and_(only_here, edge) for edge in (fo.and_(*edges), *edges, fo.TRUE)]
            if miss := self._near_miss(text, [*dict.fromkeys(places)], remaining):
                misses.append(miss)
            else:
                remarks.append(f"{text} may be stricter than necessary.")
        condition = condition_text(regions, self._names)
        return replace(self._free, condition=condition, near_misses=misses, remarks=remarks)

    def _needed_minimums(self, regions: Sequence[Region]) -> tuple[tuple[str, int], ...]:
        """Leave out each assumed minimum that the condition implies, at any size."""
        terms = {name: term for term, name in self._names.items()}
        too_small = {
            (name, least): (Linear({terms[name]: 1}, 1 - least),)
            for name, least in self._free.minimums
        }
        for minimum, region in [*too_small.items()]:
            others = (other for other in too_small.values() if other != region)
            if is_covered(region, [*regions, *others]):
                del too_small[minimum]
        return tuple(too_small)

    def _stopped_action(self, free: FreeConstants, remaining: Remaining) -> str:
        """Return an action of a race that the condition seems to prevent at the race's size."""
        for search, instance in self._searches.items():
            model, seen = race_model(replace(instance, free=free)), set[str]()
            racing = [
                name.removesuffix(RAISES)
                for race in search.unsafe.values()
                for name in race.actions
            ]
            # A trace to the last action usually contains the others.
            for name in (name for name in reversed(racing) if name not in seen):
                if (reached := refuted_after_waiting(model, name, remaining)) is None:
                    sizes = sizes_in_words(self._sizes(search))
                    return f"{name} with {sizes}" if sizes else name
                seen.update(step.action for step in reached.trace.steps)
        return ""

    def _near_miss(
        self, text: str, places: Sequence[fo.Term], remaining: Remaining
    ) -> NearMiss | None:
        with suppress(GaveUp):
            for place, search in product(places, self._searches):
                race = search.simplest_race(place, remaining)
                if race and (miss := self._replayed(search, race, text)):
                    return miss
        return None

    def _replayed(self, search: RaceSearch, race: Race, inequality: str) -> NearMiss | None:
        model = race_model(self._searches[search], errors=race.violated == NO_ERRORS)
        if (trace := replayed(model, race)) is None:
            return None
        values = self._constants_in(race.start)
        return NearMiss(
            inequality, values, self._sizes(search), claim_name(race.violated), len(trace)
        )


def _counted_sorts(instance: SpecInstance) -> list[fo.Members]:
    """Return the sorts whose members are counted or weighed in a comparison with a constant."""
    assert instance.free is not None
    system = race_model(instance).compiled.system
    comparisons = [
        term
        for term in subterms([system.initial, *formulas(system)])
        if term.op in (fo.Op.LESS, fo.Op.EQUAL)
        and any(symbol.name in instance.free.names for symbol in term.symbols)
    ]
    stored = [value for action in system.actions for value in action.updates.values()]
    numbers = (value for value in stored if is_number(value.domain))
    sums = (term for term in subterms([*comparisons, *numbers]) if term.op is fo.Op.SUM)
    counted = {total.arguments[0].domain for total in sums}
    return [sort for sort in system.sorts if sort in counted and sort != SLOT]


def _nonlinear(instance: SpecInstance) -> Iterator[str]:
    """Yield a remark for each product of two free constants."""
    assert instance.free is not None
    for term in subterms(formulas(race_model(instance).compiled.system)):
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
