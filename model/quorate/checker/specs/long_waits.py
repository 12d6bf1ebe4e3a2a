"""Finds and replays the traces of a spec in which a clock ticks thousands of times."""

from contextlib import suppress
from dataclasses import replace
from itertools import islice

from quorate.checker.deciding.inferred import Safety
from quorate.checker.specs.model import SpecModel
from quorate.checker.specs.python_model import PythonModel
from quorate.checker.specs.slotted_model import SlottedModel, needs_slots
from quorate.engines.arithmetic.races import Race, RaceSearch
from quorate.engines.arithmetic.steps import GaveUp
from quorate.engines.contract import Remaining
from quorate.errors import EvidenceError, InputError
from quorate.evidence.replay import first_state, prefixes, replay_refutation
from quorate.spec.compiler import Reachable
from quorate.spec.interpreter import SpecError
from quorate.system import Refuted, Trace
from quorate.system.first_order import terms as fo
from quorate.system.first_order.grounding import TooLarge

ENGINE = "accelerated search"

_MOST_STEPS = 100_000


def refuted_after_waiting(model: SpecModel, method: str, remaining: Remaining) -> Refuted | None:
    """Return a replayed trace that violates a property, or reaches a `sometimes` or an action."""
    system, claim = model.compiled.system, model.compiled.properties.get(method)
    if isinstance(claim, Reachable):
        claim = fo.Invariant(method, fo.not_(claim.formula))
    elif any(action.name == method for action in system.actions):
        claim = fo.StepInvariant(method, {method: fo.FALSE})
    if isinstance(claim, Safety):
        with suppress(GaveUp, TooLarge):
            search = RaceSearch(system, {method: claim}, model.grounding.sizes, ())
            while not search.unsafe:
                search.deepen((), remaining)
            race = search.simplest_race(fo.TRUE, remaining)
            if race and (trace := replayed(model, race)) is not None:
                return Refuted(trace, ENGINE, shortest=False)
    return None


def refuted_in_slots(python: PythonModel, method: str, remaining: Remaining) -> Refuted | None:
    """Do the same for a spec that runs in CPython, because its collections contain times."""
    instance = replace(python.instance, free=None, lists_parameters=False, listed={})
    with suppress(InputError, EvidenceError, SpecError):
        model = SlottedModel(instance)
        if needs_slots(instance) and (found := refuted_after_waiting(model, method, remaining)):
            trace = python.trace_of(model.run(found.trace))
            python.confirm(trace, method)
            return replace(found, trace=trace)
    return None


def replayed(model: SpecModel, race: Race) -> Trace | None:
    """Return the trace of a race, if each of its steps is valid in the system and in CPython."""
    system, grounding, claim = model.system, model.grounding, model.property_of(race.violated)
    start = {s: table for s, table in race.start.items() if s in grounding.source.variables}
    steps = [(name, grounding.encode(inputs)) for name, inputs in islice(race.steps, _MOST_STEPS)]
    if len(steps) == _MOST_STEPS:
        return None
    try:
        trace = next(prefixes(system, first_state(system, grounding.encode(start)), steps))
        replay_refutation(system, trace, claim)
        model.confirm(trace, claim)
    except EvidenceError:
        return None
    return trace
