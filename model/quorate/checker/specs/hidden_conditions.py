"""Adds the conditions that a spec imposes on its proofs without saying so."""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import lru_cache
from itertools import combinations

from quorate.checker.deciding.inferred import Safety
from quorate.checker.results import Result
from quorate.checker.specs.clock_end import compiled_part, ticks_of, timing_of
from quorate.checker.specs.explicit_batch import method_of
from quorate.checker.specs.files import WHOLE_TICKS, SpecScenario
from quorate.checker.specs.long_waits import replayed
from quorate.checker.specs.other_sizes import AnySizeSpecModel
from quorate.checker.specs.slotted_model import race_model
from quorate.engines.arithmetic.races import RaceSearch
from quorate.engines.arithmetic.steps import GaveUp
from quorate.errors import InputError
from quorate.spec.debugger import SAFETY
from quorate.spec.instance import SpecInstance
from quorate.system.cpu_time import countdown
from quorate.system.first_order.grounding import TooLarge

_SHORT_RACE, _LONG_RACE, _SECONDS = 5, 8, 4.0


def with_hidden_conditions(results: Sequence[Result]) -> Iterator[Result]:
    """Yield the results. A finer tick is tried only at the first size of each spec."""
    first: dict[type, SpecInstance] = {}
    for result in results:
        claim, scenario, conditions = result.claim, result.claim.scenario, list[str]()
        if isinstance(scenario, SpecScenario) and result.verdict.startswith("proved"):
            instance = first.setdefault(scenario.instance.spec, scenario.instance)
            if _fails_with_finer_tick(instance, method_of(result.query)):
                conditions.append(WHOLE_TICKS)
            if isinstance(model := result.query.model(), AnySizeSpecModel):
                conditions += model.size_limits
            claim = replace(claim, unconfirmed=(*claim.unconfirmed, *conditions))
        yield replace(result, query=replace(result.query, claim=claim)) if conditions else result


@lru_cache(maxsize=64)
def _fails_with_finer_tick(instance: SpecInstance, method: str) -> bool:
    """Whether a replayed trace violates the property once all durations are multiplied."""
    is_safety = any(own.name == method for own in instance.with_role(*SAFETY))
    with suppress(InputError, GaveUp, TooLarge, KeyError):
        if is_safety and not instance.free and ticks_of(instance) and (finer := _finer(instance)):
            model, remaining = race_model(finer), countdown(_SECONDS)
            spec, claim = model.compiled, model.compiled.properties[method]
            assert isinstance(claim, Safety)
            search = RaceSearch(spec.system, {method: claim}, model.sizes, ())
            # A deep search is slow, and seldom pays unless an action waits for `now > deadline`.
            guards = (g.text for g in spec.requirements if {*g.actions} - {*ticks_of(instance)})
            is_strict = any(re.search(r"[<>](?!=)", guard) for guard in guards)
            for _ in range(1 + (_LONG_RACE if is_strict else _SHORT_RACE)):
                search.deepen((), remaining)
                if any(replayed(model, race) is not None for race in search.unsafe.values()):
                    return True
    return False


@lru_cache(maxsize=8)
def _finer(instance: SpecInstance) -> SpecInstance | None:
    """Multiply the constants that are durations. Return None if there are other durations."""

    def durations(of: SpecInstance) -> set[int]:
        timing = timing_of(compiled_part(of), ticks_of(instance))
        return {number for number, _ in timing.literals} if timing else set()

    def multiplied(*names: str) -> SpecInstance:
        longer = {name: factor * values[name] for name in names}
        return replace(instance, constants={**instance.constants, **longer})

    usual = durations(instance)
    # Each strict comparison in a race gains one tick, but a very long trace cannot be replayed.
    factor = 10 if max(usual, default=0) <= 100 else 2
    values = {a.name: a.start for a in instance.declared if a.is_constant and type(a.start) is int}
    timers = [name for name in values if durations(multiplied(name)) != usual]
    # In `misses * interval`, both factors affect a duration, but only one may be multiplied.
    choices = [timers, *combinations(timers, len(timers) - 1)] if timers else []
    candidates = (multiplied(*names) for names in choices)
    return next((c for c in candidates if durations(c) == {factor * n for n in usual}), None)
