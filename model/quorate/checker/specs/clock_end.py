"""Finds out whether a spec's clock ends, because a range, a guard or a constraint bounds it."""

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property, lru_cache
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
_NO_CLOCK = fo.Symbol("no clock", (), fo.Numbers())
_TICK = re.compile(r"(\w+_)?(ticks?|elapses?|passes)(_\w+)?|(advance|pass)_(time|clock)|advance")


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
        at = "" if self.last is None else f" at {self.clock} = {self.last}"
        return f"the end of the clock{at}"

    @property
    def remedy(self) -> str:
        return f"remove {enumerated(self.bounds or ['the bound on the time in its action'])}"


def compiled_part(instance: SpecInstance) -> CompiledSpec:
    slice_ = sliced(instance)
    return slice_.spec if slice_ else compiled(instance, ())


def timing_of(spec: CompiledSpec, ticks: Sequence[str] = ()) -> Timing | None:
    """Return None if the spec has neither a compiled clock nor `ticks` that can stand for one."""
    clocks = [symbol for symbol in spec.system.variables if symbol.name == spec.instance.clock]
    lemmas = {method.name for method in spec.instance.with_role(Role.LEMMA)}
    safety = (p for n, p in spec.properties.items() if isinstance(p, Safety) and n not in lemmas)
    timing = Timing(spec.system, next(iter(clocks), _NO_CLOCK), tuple(formulas_of(safety)))
    return replace(timing, tick_names=ticks) if clocks or ticks else None


def ticks_of(instance: SpecInstance) -> list[str]:
    """Return the actions that advance the clock. Without a clock, only their names can tell."""
    if instance.clock and (timing := timing_of(compiled_part(instance))):
        return [tick.name for tick in timing.ticks]
    return [a.name for a in instance.actions if _TICK.fullmatch(a.name) and not a.fair_per]


@lru_cache(maxsize=8)
def clock_end(instance: SpecInstance) -> ClockEnd | None:
    """Return the end of the clock, if a tick or another action is impossible beyond some time."""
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


@dataclass(frozen=True)
class _Steps:
    """Asks whether some `actions` are possible in any state. Ticks count only if time passes."""

    timing: Timing
    actions: Sequence[fo.Transition]

    @cached_property
    def _solver(self) -> Solver:
        return Solver(self.timing.system.sorts)

    def _allow(self, condition: Callable[[fo.Transition], fo.Term]) -> bool:
        now = self.timing.clock()
        for action in self.actions:
            advances = [fo.less(now, action.after(now))] if action in self.timing.ticks else []
            answer = self._solver.check([action.guard, *advances, condition(action)], _SECONDS)
            if not isinstance(answer, Unsatisfiable):
                return True
        return False

    def lead_beyond(self, counter: fo.Term, *times: fo.Term) -> bool:
        return self._allow(lambda step: fo.and_(*(fo.less(t, step.after(counter)) for t in times)))

    def always_raise(self, counter: fo.Term) -> bool:
        return not self._allow(lambda step: fo.not_(fo.less(counter, step.after(counter))))


def _end_of(spec: CompiledSpec, timing: Timing) -> ClockEnd | None:
    ticks, now = _Steps(timing, timing.ticks), timing.clock()
    multiples = (fo.multiply(fo.number(1000), constant()) for constant in timing.constants)
    far = fo.number(_FAR), *multiples
    if not ticks.lead_beyond(now, *far):
        return _described(spec, ticks)
    # A count of the ticks so far, or of those that are left, can end the clock too.
    for counter, sign in product(timing.tick_counters, (1, -1)):
        signed = fo.multiply(fo.number(sign), counter())
        if ticks.always_raise(signed) and not ticks.lead_beyond(signed, *far):
            bound = f"the limit on {counter.name}"
            return ClockEnd(timing.clock.name, None, (bound,), may_cut_a_timer=True)
    # So can a horizon after which another action is no longer taken.
    for action in timing.system.actions:
        if not all(_is_deadline(spec, timing, limit) for limit in timing.limits_of(action)):
            return _described(spec, _Steps(timing, [action]))
    return None


def _is_deadline(spec: CompiledSpec, timing: Timing, limit: fo.Term) -> bool:
    """A fixed number may be a horizon in any spec, so no solved condition may rest on one."""
    numbers = (term.data for term in fo.subterms([limit]) if term.op is fo.Op.LITERAL)
    is_fixed = any(isinstance(number, int) and abs(number) > 1 for number in numbers)
    return timing.counts_from_zero and not (spec.instance.free and is_fixed)


def _described(spec: CompiledSpec, steps: _Steps) -> ClockEnd:
    timing, now = steps.timing, steps.timing.clock()
    end = ClockEnd(timing.clock.name, None, tuple(_bounds(spec, steps)), may_cut_a_timer=True)
    symbols = (timing.clock, *(p for action in steps.actions for p in action.parameters))
    highs = (symbol.result.high for symbol in symbols if isinstance(symbol.result, fo.Numbers))
    numbers = {*(number for number, _ in timing.literals), *filter(None, highs)}
    # A constraint ends the clock one tick after the number that it names.
    times = sorted({number + step for number in numbers for step in (-1, 0, 1)})
    last = next((time for time in times if not steps.lead_beyond(now, fo.number(time))), None)
    if last is None:
        return end
    ending = {action.name for action in steps.actions}
    timers = {n for n, place in timing.literals if not (place in ending and abs(n - last) <= 1)}
    start = getattr(spec.instance.spec, end.clock, 0)
    fit = isinstance(start, int) and start + sum(timers) < last and not timing.durations
    return replace(end, last=last, may_cut_a_timer=not fit)


def _bounds(spec: CompiledSpec, steps: _Steps) -> Iterator[str]:
    instance, clock = spec.instance, steps.timing.clock
    if _high(instance) is not None:
        yield "its q.Range"
    actions = {action.name for action in steps.actions}
    constants = {attribute.name for attribute in instance.attributes if attribute.is_constant}
    for guard in spec.requirements:
        names = {*re.findall(r"(?<![\w.])[^\W\d][\w.]*", guard.text)}
        others = names - {f"self.{name}" for name in constants}
        is_limit = {name for name in others if not name.isupper()} == {f"self.{clock.name}"}
        if is_limit and actions.intersection(guard.actions):
            yield f"the guard {guard.text}"
    for constraint in instance.with_role(Role.CONSTRAINT):
        if clock in spec.conditions.get(constraint.name, fo.TRUE).symbols:
            yield f"the constraint {constraint.name}"
