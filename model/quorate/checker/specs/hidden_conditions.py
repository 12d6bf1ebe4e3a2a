"""Adds the conditions that a spec imposes on its proofs without saying so."""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import lru_cache

from quorate.checker.deciding.inferred import Safety
from quorate.checker.results import Result
from quorate.checker.specs.clock_end import ticks_of, timing_of
from quorate.checker.specs.explicit_batch import method_of
from quorate.checker.specs.files import WHOLE_TICKS, SpecScenario
from quorate.checker.specs.other_sizes import AnySizeSpecModel
from quorate.checker.specs.slotted_model import race_model
from quorate.engines.arithmetic.races import RaceSearch
from quorate.engines.arithmetic.steps import GaveUp
from quorate.engines.inference.atoms import formulas_of
from quorate.errors import InputError
from quorate.spec.debugger import SAFETY
from quorate.spec.instance import SpecInstance
from quorate.system.cpu_time import countdown
from quorate.system.first_order.grounding import TooLarge
from quorate.system.first_order.terms import TRUE, Invariant

_SHORT_RACE, _LONG_RACE, _SECONDS = 5, 8, 4.0
_FACTOR = 10
"""Each strict comparison in a race gains one tick, and together they must gain less than this."""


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
    """Whether a short race violates the property once all durations are multiplied."""
    is_safety = any(own.name == method for own in instance.with_role(*SAFETY))
    # The conditions that were solved for a clock already allow for a finer tick.
    if not is_safety or (instance.free and instance.clock):
        return False
    with suppress(InputError, GaveUp, TooLarge, KeyError):
        if ticks := ticks_of(instance):
            model = race_model(instance)
            spec, claim = model.compiled, model.compiled.properties[method]
            timing = timing_of(spec, ticks)
            assert timing is not None
            assert isinstance(claim, Safety)
            finer = replace(timing, properties=(*formulas_of([claim]),)).with_finer_tick(_FACTOR)
            if isinstance(claim, Invariant):
                claim = replace(claim, formula=finer.properties[0])
            else:
                claim = replace(
                    claim, formulas=dict(zip(claim.formulas, finer.properties, strict=True))
                )
            # A deep search is slow, and seldom pays unless an action waits for `now > deadline`.
            guards = (guard.text for guard in spec.requirements if {*guard.actions} - {*ticks})
            is_strict = any(re.search(r"[<>](?!=)", guard) for guard in guards)
            search = RaceSearch(finer.system, {method: claim}, model.sizes, ())
            return search.has_race(
                TRUE, _LONG_RACE if is_strict else _SHORT_RACE, countdown(_SECONDS)
            )
    return False
