"""Adds the conditions that a spec imposes on its proofs without saying so."""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import lru_cache

from quorate.checker.deciding.inferred import Safety
from quorate.checker.results import Result
from quorate.checker.specs.files import WHOLE_TICKS, SpecScenario
from quorate.checker.specs.other_sizes import AnySizeSpecModel
from quorate.engines.arithmetic.steps import GaveUp
from quorate.engines.inference.atoms import rewritten
from quorate.errors import InputError
from quorate.spec.compiler import CompiledSpec
from quorate.spec.instance import SpecInstance
from quorate.spec.language import Role
from quorate.system.cpu_time import countdown
from quorate.system.first_order.grounding import TooLarge
from quorate.system.first_order.terms import TRUE
lazy from quorate.checker.specs.clock_end import ticks_of, timing_of
lazy from quorate.checker.specs.explicit_batch import method_of
lazy from quorate.checker.specs.size_limits import size_limit
lazy from quorate.checker.specs.slotted_model import race_model
lazy from quorate.engines.arithmetic.races import RaceSearch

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
            model = result.query.model()
            if isinstance(model, AnySizeSpecModel) and instance.with_role(Role.INIT):
                free = (sort for sort in model.first_order.sorts if sort.name in model.free)
                conditions += filter(None, (size_limit(model, sort) for sort in free))
            claim = replace(claim, unconfirmed=(*claim.unconfirmed, *conditions))
        yield replace(result, query=replace(result.query, claim=claim)) if conditions else result


@lru_cache(maxsize=64)
def _fails_with_finer_tick(instance: SpecInstance, method: str) -> bool:
    """Whether a short race violates the property once all durations are multiplied."""
    # The conditions that were solved for a clock already allow for a finer tick.
    if instance.free and instance.clock:
        return False
    with suppress(InputError, GaveUp, TooLarge):
        if ticks := ticks_of(instance):
            model = race_model(instance)
            claim, timing = model.compiled.properties.get(method), timing_of(model.compiled, ticks)
            if timing and isinstance(claim, Safety):
                claims = {method: rewritten(claim, timing.finer)}
                search = RaceSearch(timing.with_finer_tick(), claims, model.sizes, ())
                return search.has_race(TRUE, _depth(model.compiled, ticks), countdown(_SECONDS))
    return False


def _depth(spec: CompiledSpec, ticks: Sequence[str]) -> int:
    """A deep search is slow, and seldom pays unless an action waits for `now > deadline`."""
    guards = (guard.text for guard in spec.requirements if {*guard.actions} - {*ticks})
    return _LONG_RACE if any(re.search(r"[<>](?!=)", guard) for guard in guards) else _SHORT_RACE
