"""Searches for the condition under which a spec's constants are safe, for `--solve-for`.

Nothing here is trusted. The condition becomes part of the spec's `init`, and the properties are
then checked like any others.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import count, product

from quorate.checker.deciding.any_size import AnySizeProver
from quorate.checker.deciding.inferred import LemmaFinder, Safety
from quorate.checker.specs.claims import claim_name
from quorate.checker.specs.files import Settings, SpecScenario, sizes_in_words
from quorate.checker.specs.long_waits import replayed
from quorate.checker.specs.model import SpecModel, compiled
from quorate.engines.arithmetic.conditions import condition_text, extrapolated, simplified
from quorate.engines.arithmetic.races import Race, RaceSearch, outside
from quorate.engines.arithmetic.regions import Region
from quorate.engines.arithmetic.steps import GaveUp
from quorate.engines.contract import Remaining
from quorate.engines.inference.atoms import formulas, subterms
from quorate.errors import InputError
from quorate.spec.debugger import NO_ERRORS
from quorate.spec.free_constants import FreeConstants, Need
from quorate.spec.instance import MISSING, SpecInstance, place_of
from quorate.spec.language import ANY, Spec
from quorate.spec.types import IntType
from quorate.system import Unknown
from quorate.system.cpu_time import countdown
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import Scope, value_at
from quorate.system.first_order.grounding import TooLarge
from quorate.system.first_order.linear import Linear
from quorate.text import enumerated

_FAR_BELOW_ZERO = -(10**9)
_ONLY_LISTED = "No condition could be proved for all sizes at once."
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
    spec = compiled(instance, ())
    properties = {
        n: p for n, p in spec.properties.items() if n in methods and isinstance(p, Safety)
    }
    system = spec.errors.system if spec.errors else spec.system
    properties |= {NO_ERRORS: spec.errors.invariant} if spec.errors else {}
    symbols = {symbol.name: symbol for symbol in system.variables}
    constants = [symbols[name]() for name in instance.free.names]
    return RaceSearch(system, properties, SpecScenario(instance).sizes, constants)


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
            return self._never_safe(hopeless)
        regions = self._simplified(countdown(seconds / 8))
        if not self._is_general(regions, countdown(seconds / 4)):
            self._keep_listed_sizes()
            regions = self._simplified(countdown(seconds / 8))
        return replace(self._settings, free=self._explained(regions, countdown(seconds / 8)))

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

    def _never_safe(self, searches: Sequence[RaceSearch]) -> Settings:
        """Return the settings under which the check shows a counterexample."""
        free, last = self._free, searches[-1]
        if all(self._replayed(own, race, "") for own in searches for race in own.unsafe.values()):
            sizes = " and ".join(sizes_in_words(search.sizes) for search in searches)
            sentence = f"No values of {enumerated(free.names)} are safe"
            sentence += f" for {sizes}{' at once' if searches[1:] else ''}" if sizes else ""
            sentence += f", if {enumerated(free.clauses)}" if free.clauses else ""
            if others := [name for name in self._valueless if name not in free.names]:
                sentence += f", unless you limit {enumerated(others)} or solve for that too"
            free = replace(free, never_safe=f"{sentence}.")
            return replace(self._settings, sizes=last.sizes, free=free)
        return replace(self._settings, free=free)

    @property
    def _valueless(self) -> list[str]:
        constants = (a for a in self._listed[0].attributes if a.is_constant and a.start is MISSING)
        return [constant.name for constant in constants if isinstance(constant.type, IntType)]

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
        if compiled(scenario.instance, ()).errors:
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

    def _keep_listed_sizes(self) -> None:
        listed = self._listed
        self._searches = {s: own for s, own in self._searches.items() if own in listed}
        sizes = {
            sort: [SpecScenario(own).sizes[sort] for own in listed] for sort in listed[0].sizes
        }
        self._settings = replace(self._settings, sizes=sizes)
        only_sizes = [f"len({sort}) in {numbers}" for sort, numbers in sizes.items()]
        remarks = [*self._free.remarks, _ONLY_LISTED]
        self._free = replace(self._free, remarks=remarks, only_sizes=only_sizes)
        if len(listed) == 1:
            self._names = {t: n for t, n in self._names.items() if t not in self._lengths.values()}
            self._lengths = {}

    def _explained(self, regions: Sequence[Region], remaining: Remaining) -> FreeConstants:
        """Return the condition, with a counterexample just outside each of its inequalities."""
        races = [(search, race) for search in self._searches for race in search.unsafe.values()]
        needs, remarks = list[Need](), [*self._free.remarks]
        for region in regions:
            others = outside(other for other in regions if other != region)
            only_here = fo.and_(others, *(side.formula for side in region))
            text = condition_text([region], self._names)
            edges = [(-side).formula for side in region]
            places = [fo.and_(only_here, edge) for edge in (fo.and_(*edges), *edges, fo.TRUE)]
            if need := self._need(text, [*dict.fromkeys(places)], remaining):
                needs.append(need)
            else:
                remarks.append(f"{text} may be stricter than necessary.")
        remarks += self._about_defaults(regions)
        actions = {action.name for _, race in races for action, _ in race.calls}
        return replace(
            self._free,
            condition=condition_text(regions, self._names),
            needs=needs,
            remarks=remarks,
            racing_actions=frozenset({*actions, *(race.last_action for _, race in races)}),
        )

    def _about_defaults(self, regions: Sequence[Region]) -> Iterator[str]:
        search = next(iter(self._searches))
        defaults = {term: getattr(self._spec, term.data.name, None) for term in search.constants}
        equations = [fo.equal(term, fo.number(n)) for term, n in defaults.items() if n is not None]
        if not search.allows(fo.and_(outside(regions), *equations)):
            yield "The values in the spec itself do not meet the condition."

    def _need(self, text: str, places: Sequence[fo.Term], remaining: Remaining) -> Need | None:
        with suppress(GaveUp):
            for place, search in product(places, self._searches):
                race = search.simplest_race(place, remaining)
                if race and (need := self._replayed(search, race, text)):
                    return need
        return None

    def _replayed(self, search: RaceSearch, race: Race, inequality: str) -> Need | None:
        model = SpecModel(self._searches[search], errors=race.violated == NO_ERRORS)
        if (trace := replayed(model, race)) is None:
            return None
        values = {
            s.name: value_at(race.start, s, ()) for s in race.start if s.name in self._valueless
        }
        return Need(inequality, values, search.sizes, claim_name(race.violated), len(trace))


def _counted_sorts(instance: SpecInstance) -> list[fo.Members]:
    """Return the sorts whose members the actions or `init` count."""
    system = compiled(instance, ()).system
    sums = (term for term in subterms([system.initial, *formulas(system)]) if term.op is fo.Op.SUM)
    counted = {total.arguments[0].domain for total in sums}
    return [sort for sort in system.sorts if sort in counted]
