"""Solves for constants that are compared with counts of members, for all sizes at once."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import product

from quorate.checker.deciding.clock import Clock
from quorate.checker.specs.solving import Solver, near_miss, places_outside, search_of
from quorate.engines.arithmetic.conditions import condition_text, pruned
from quorate.engines.arithmetic.races import RaceSearch, outside
from quorate.engines.arithmetic.regions import Region
from quorate.engines.arithmetic.steps import GaveUp
from quorate.engines.arithmetic.weights import NotWeighable, WeightedSearch, length_of
from quorate.engines.contract import Remaining
from quorate.spec.free_constants import NearMiss
from quorate.spec.instance import SpecInstance
from quorate.system.first_order import terms as fo
from quorate.system.first_order.linear import Linear

_ROLES = (2, 3, 4)
"""The numbers of weighted members. A race seldom needs more kinds of member."""
_TESTED_SIZES = (7, 8, 9, 10, 13)
"""A boundary such as `3 * f == n` has values only at some sizes."""
_MARGIN = 20


class ThresholdSolver(Solver):
    """A solver that searches members with weights. It raises `NotWeighable` if its races do not
    give a formula that the real spec confirms at larger sizes."""

    def _new_searches(self) -> dict[RaceSearch, SpecInstance]:
        if len(self._counted) != 1:
            raise NotWeighable
        (self._sort,) = self._counted
        self._misses: dict[Region, NearMiss | None] = {}
        instances = map(self._with_size, _ROLES)
        weighted = partial(WeightedSearch, sort=self._sort)
        return {search_of(own, self._methods, weighted): own for own in instances}

    def _with_size(self, size: int) -> SpecInstance:
        first = self._listed[0]
        return replace(first, sizes={**first.sizes, self._sort.name: size})

    def _has_size(self, size: int) -> fo.Term:
        return fo.equal(length_of(self._sort), fo.number(size))

    def find(self, clock: Clock) -> list[Region]:
        regions = super().find(clock)
        if not regions or not all(
            self._near_miss(r, regions, clock.counting(1 / 2)) for r in regions
        ):
            raise NotWeighable
        return regions

    def _forget_other_sizes(self) -> None:
        """The regions are about all sizes."""

    def _head_start(self, instance: SpecInstance) -> int:
        """Few races need the most members, whose search is the slowest."""
        return 2 if instance.sizes[self._sort.name] == _ROLES[-1] else 0

    def _regions(self) -> list[Region]:
        return [region for search in self._searches for region in search.unsafe]

    def _without_safe_values(self) -> list[RaceSearch]:
        """Only real races can show that no values are safe."""
        safe = outside(self._regions())
        for size in self._listed_sizes(self._sort.name):
            if not any(s.allows(fo.and_(safe, self._has_size(size))) for s in self._searches):
                raise NotWeighable
        return []

    def _simplified(self, remaining: Remaining) -> list[Region]:
        """Keep the sides that matter in a large cluster, and drop those of degenerate cases.

        For example, no quorum is formed if it is larger than the cluster, whatever else holds.
        """
        regions, length = self._regions(), length_of(self._sort)
        counts = [side for region in regions for side in region if length in side.factors]
        thresholds = {term: None for side in counts for term in side.factors if term is not length}
        grown = [tuple(side - _MARGIN * (side in counts) for side in region) for region in regions]
        for threshold in (Linear({term: 1}) for term in thresholds):
            grown += [(threshold - _MARGIN,), (Linear({length: 1}) - threshold - _MARGIN,)]
        example = partial(self.example, remaining=remaining)
        try:
            if example(outside(grown)) is None:
                raise NotWeighable
            return pruned(regions, outside(grown), example)
        except GaveUp:
            return []

    def _near_miss(
        self, region: Region, regions: Sequence[Region], remaining: Remaining
    ) -> NearMiss | None:
        """Return the first counterexample just outside the inequality, if each size has one."""
        if region not in self._misses:
            misses = list[NearMiss | None]()
            with suppress(GaveUp):
                misses = [*self._tests(region, regions, remaining)]
            self._misses[region] = misses[0] if misses and all(misses) else None
        return self._misses[region]

    def _tests(
        self, region: Region, regions: Sequence[Region], remaining: Remaining
    ) -> Iterator[NearMiss | None]:
        """Yield the result of replaying a race at each tested size that has a boundary."""
        length = length_of(self._sort)
        # A race in which all members are faulty, or none is, teaches little.
        constants = (term for side in region for term in side.factors if term is not length)
        is_usual = fo.and_(
            *(fo.and_(fo.less(fo.number(0), c), fo.less(c, length)) for c in constants)
        )
        boundary = places_outside(region, regions)[:-1]
        for size in _TESTED_SIZES:
            wishes = product((is_usual, fo.TRUE), boundary)
            places = (fo.and_(self._has_size(size), *wish) for wish in wishes)
            edges = [place for place in places if self.example(place, remaining) is not None]
            if edges:
                yield next(self._misses_at(edges, size, region, remaining), None)

    def _misses_at(
        self, places: Sequence[fo.Term], size: int, region: Region, remaining: Remaining
    ) -> Iterator[NearMiss]:
        text = condition_text([region], self.names)
        for place, search in product(places, self._searches):
            assert isinstance(search, WeightedSearch)
            for race in search.unsafe.values():
                variant = search.variant(race, place, remaining)
                miss = variant and near_miss(self._with_size(size), search.lifted(variant), text)
                if miss:
                    yield miss

    def racing(self) -> Mapping[SpecInstance, list[str]]:
        """A weighted member takes one step for many, so the actions are tried at a real size."""
        return {self._listed[0]: [name for names in super().racing().values() for name in names]}
