"""Finds out whether a spec's clock ends, because a range, a guard or a constraint bounds it."""

import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import lru_cache
from itertools import product

from quorate.checker.deciding.inferred import Safety
from quorate.checker.specs.model import compiled, sliced
from quorate.engines.arithmetic.timing import Timing
from quorate.engines.inference.atoms import formulas_of
from quorate.errors import InputError
from quorate.spec.compiler import CompiledSpec
from quorate.spec.instance import SpecInstance
from quorate.spec.language import Role
from quorate.spec.types import IntType
from quorate.system.first_order import terms as fo
from quorate.system.first_order.solver import Solver, Unsatisfiable
from quorate.system.first_order.translation import UntranslatableError
from quorate.text import enumerated

_SECONDS, _FAR = 2.0, 10**15


@dataclass(frozen=True)
class ClockEnd:
    """The `clock` never passes the time `last`, which is None if that depends on a constant."""

    clock: str
    last: int | None
    bounds: tuple[str, ...]
    """What sets the end, in words."""
    may_cut_a_timer: bool
    """Whether the timers may not all fit, one after another, before the end."""

    @property
    def text(self) -> str:
        at = "" if self.last is None else f" at {self.last}"
        return f"the end of the clock {self.clock}{at}"

    @property
    def remedy(self) -> str:
        return f"remove {enumerated(self.bounds or ['its bound'])}"


def compiled_part(instance: SpecInstance) -> CompiledSpec:
    slice_ = sliced(instance)
    return slice_.spec if slice_ else compiled(instance, ())


def timing_of(spec: CompiledSpec) -> Timing | None:
    """Return None if the spec has no clock, or the compiler has left it out."""
    clocks = [symbol for symbol in spec.system.variables if symbol.name == spec.instance.clock]
    lemmas = {method.name for method in spec.instance.with_role(Role.LEMMA)}
    safety = (p for n, p in spec.properties.items() if isinstance(p, Safety) and n not in lemmas)
    return Timing(spec.system, clocks[0], tuple(formulas_of(safety))) if clocks else None


@lru_cache(maxsize=8)
def clock_end(instance: SpecInstance) -> ClockEnd | None:
    """Return the end of the clock, if there is a time beyond which no tick leads in any state."""
    if instance.clock is None:
        return None
    with suppress(InputError, UntranslatableError):
        spec = compiled_part(instance)
        if (timing := timing_of(spec)) and timing.ticks:
            return _end_of(spec, timing)
    high = _high(instance)
    return None if high is None else ClockEnd(instance.clock, high, (), may_cut_a_timer=True)


def _high(instance: SpecInstance) -> int | None:
    (declared,) = (each.type for each in instance.attributes if each.name == instance.clock)
    return declared.high if isinstance(declared, IntType) else None


def _end_of(spec: CompiledSpec, timing: Timing) -> ClockEnd | None:
    solver, now = Solver(spec.system.sorts), timing.clock()

    def can_tick(condition: Callable[[fo.Transition], fo.Term]) -> bool:
        ticks = ([t.guard, fo.less(now, t.after(now)), condition(t)] for t in timing.ticks)
        return any(not isinstance(solver.check(t, _SECONDS), Unsatisfiable) for t in ticks)

    def passes(*times: fo.Term, counter: fo.Term = now) -> bool:
        return can_tick(lambda tick: fo.and_(*(fo.less(t, tick.after(counter)) for t in times)))

    def always_grows(counter: fo.Term) -> bool:
        return not can_tick(lambda tick: fo.not_(fo.less(counter, tick.after(counter))))

    multiples = (fo.multiply(fo.number(1000), constant()) for constant in timing.constants)
    far = fo.number(_FAR), *multiples
    if passes(*far):
        # A count of the ticks so far, or of those that are left, can end the clock too.
        for counter, sign in product(timing.tick_counters, (1, -1)):
            signed = fo.multiply(fo.number(sign), counter())
            if always_grows(signed) and not passes(*far, counter=signed):
                bound = f"the limit on {counter.name}"
                return ClockEnd(timing.clock.name, None, (bound,), may_cut_a_timer=True)
        return None
    end = ClockEnd(timing.clock.name, None, tuple(_bounds(spec, timing)), may_cut_a_timer=True)
    if passes(fo.number(_FAR)):
        return end
    # A constraint ends the clock one tick after the number that it names.
    high = _high(spec.instance)
    numbers = {*(number for number, _ in timing.literals), _FAR if high is None else high}
    times = sorted({number + step for number in numbers for step in (-1, 0, 1)})
    if (last := next((time for time in times if not passes(fo.number(time))), _FAR)) >= _FAR - 1:
        return end
    timers = {number for number, in_tick in timing.literals if not (in_tick and number >= last - 1)}
    start = getattr(spec.instance.spec, end.clock, 0)
    fit = isinstance(start, int) and start + sum(timers) < last and not timing.durations
    return replace(end, last=last, may_cut_a_timer=not fit)


def _bounds(spec: CompiledSpec, timing: Timing) -> Iterator[str]:
    instance, clock = spec.instance, timing.clock.name
    if _high(instance) is not None:
        yield "its q.Range"
    ticks = {tick.name for tick in timing.ticks}
    constants = {attribute.name for attribute in instance.attributes if attribute.is_constant}
    for guard in spec.requirements:
        names = {*re.findall(r"\bself\.(\w+)", guard.text)}
        if ticks.intersection(guard.actions) and names - constants == {clock}:
            yield f"the guard {guard.text}"
    for constraint in instance.with_role(Role.CONSTRAINT):
        if timing.clock in spec.conditions.get(constraint.name, fo.TRUE).symbols:
            yield f"the constraint {constraint.name}"
