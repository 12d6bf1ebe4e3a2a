"""Restricts a solved condition to what is safe on a real clock, which neither stops nor has a
smallest step."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from quorate.checker.deciding.clock import Clock
from quorate.checker.specs.clock_end import timing_of
from quorate.checker.specs.slotted_model import race_model
from quorate.checker.specs.solving import Solver
from quorate.engines.arithmetic.races import RaceSearch, outside
from quorate.engines.arithmetic.regions import Region
from quorate.engines.arithmetic.steps import GaveUp
from quorate.spec.instance import SpecInstance
from quorate.system.first_order import terms as fo
from quorate.system.first_order.linear import Linear

_SEEN = fo.Symbol("has happened", (), fo.Truth())
_SINCE = fo.Symbol("time of the action", (), fo.Numbers())
_WATCHED = fo.Symbol("watched action", (), fo.Numbers())
_SPARE_STEPS = 2


def scalable(regions: Sequence[Region], durations: Sequence[fo.Term]) -> list[Region] | None:
    """Return the regions with all values that some multiple of the durations would put into them.

    For example, `hold > ttl + 1` becomes `hold > ttl`. The result is None if an inequality
    compares a duration with a number of another kind.
    """
    timed = {side for region in regions for side in region if side.factors.keys() & {*durations}}
    if any(side.factors.keys() - {*durations} for side in timed):
        return None
    return [
        tuple(
            Linear(side.factors, min(side.constant, 1)) if side in timed else side
            for side in region
        )
        for region in regions
    ]


def with_values(regions: Sequence[Region], values: Mapping[fo.Term, int]) -> Iterator[Region]:
    """Yield what remains of the regions if some constants have these values."""
    for region in regions:
        sides = []
        for side in region:
            known = Linear(side.part(values.__contains__).factors, side.constant)
            sides.append((side - known + known.value(values.__getitem__)).reduced)
        if all(side.factors or side.constant <= 0 for side in sides):
            yield tuple(side for side in sides if side.factors)


class PassingTime:
    """Tests whether time can go on after each action of the races that a `solver` has found."""

    def __init__(self, solver: Solver, clock: Clock) -> None:
        racing, self._clock = solver.racing(), clock
        actions = [*{name: None for names in racing.values() for name in names}]
        self._search = _watching(next(iter(racing)), actions)
        self._most_steps = solver.longest_race + _SPARE_STEPS
        # An action that ends the time for all values does so on purpose.
        watched = (fo.equal(_WATCHED(), fo.number(number)) for number in range(len(actions)))
        self._watched = {
            name: is_watched
            for name, is_watched in zip(actions, watched, strict=True)
            if self._passes(is_watched, self._most_steps) is not False
        }

    def _passes(self, condition: fo.Term, steps: int) -> bool | None:
        """Return None if the search runs out of time."""
        with suppress(GaveUp):
            return self._search.has_race(condition, steps, self._clock.counting(1 / 4))
        return None

    def stops_after(self, condition: fo.Term) -> str:
        """Return an action after which time was not seen to pass under the condition, or ""."""
        for name, is_watched in self._watched.items() if self._search.allows(condition) else ():
            if not self._passes(fo.and_(condition, is_watched), 2 * self._most_steps):
                return name
        return ""

    def without_stopping_alternatives(self, regions: Sequence[Region]) -> list[Region]:
        """Drop each alternative of an `or` that seems to be safe only because it stops the time."""
        kept = [*regions]
        for number, region in enumerate(regions):
            for side in region if len(region) > 1 else ():
                others = tuple(other for other in kept[number] if other != side)
                only_this = fo.and_(outside(kept), *(other.formula for other in others))
                if others and self.stops_after(only_this):
                    kept[number] = others
        return kept


def _watching(instance: SpecInstance, actions: Sequence[str]) -> RaceSearch:
    """Return a search for a trace in which every timer can expire after the watched action."""
    model = race_model(instance)
    timing = timing_of(model.compiled)
    assert timing is not None
    system, now = timing.system, timing.clock()

    def watched(action: fo.Transition) -> fo.Transition:
        if action.name not in actions or action in timing.ticks:
            return action
        is_watched = fo.equal(_WATCHED(), fo.number(actions.index(action.name)))
        ghosts = {_SEEN: fo.or_(_SEEN(), is_watched), _SINCE: fo.if_(_SEEN(), _SINCE(), now)}
        return replace(action, updates={**action.updates, **ghosts})

    longest = fo.number(max((number for number, _ in timing.literals), default=0))
    timers = [longest, *(duration() for duration in timing.durations)]
    have_expired = fo.and_(_SEEN(), *(fo.less(fo.add(_SINCE(), timer), now) for timer in timers))
    system = replace(
        system,
        variables=(*system.variables, _SEEN, _SINCE, _WATCHED),
        initial=fo.and_(system.initial, fo.not_(_SEEN())),
        actions=tuple(map(watched, system.actions)),
    )
    return RaceSearch(system, {"": fo.Invariant("", fo.not_(have_expired))}, model.sizes, ())
