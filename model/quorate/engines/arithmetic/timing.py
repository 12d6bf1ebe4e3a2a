"""Finds the numbers of a system that measure time, from how they meet its clock."""

from collections.abc import Container, Hashable, Iterable, Iterator
from dataclasses import dataclass, replace
from functools import cached_property

from quorate.engines.inference.atoms import conjuncts, formulas
from quorate.system.first_order import terms as fo
from quorate.system.first_order.linear import is_number
from quorate.system.first_order.terms import Op, Term

type _Meeting = tuple[str, tuple[Term, ...]]
"""Terms that have the same unit, after the part of the system that they occur in."""
_START, _PROPERTIES = "the initial state", "the properties"
_FINER = 10
"""Each strict comparison in a race gains one tick, and together they must gain less than this."""


@dataclass(frozen=True)
class Timing:
    """A system with its `clock` and the formulas of its `properties`.

    Two numbers have the same unit if they are added, compared or assigned to each other. All
    numbers that a tick changes measure time.
    """

    system: fo.FirstOrderSystem
    clock: fo.Symbol
    properties: tuple[Term, ...]
    preferred: frozenset[str] = frozenset()
    """Either factor of `misses * interval` can be the duration, and these names come first."""
    tick_names: Container[str] = ()

    @cached_property
    def ticks(self) -> list[fo.Transition]:
        return [
            a for a in self.system.actions if self.clock in a.updates or a.name in self.tick_names
        ]

    @cached_property
    def constants(self) -> list[fo.Symbol]:
        """The single numbers that no action changes."""
        changing = {symbol for action in self.system.actions for symbol in action.updates}
        fixed = (symbol for symbol in self.system.variables if symbol not in changing)
        return [s for s in fixed if isinstance(s.result, fo.Numbers) and not s.arguments]

    @cached_property
    def tick_counters(self) -> list[fo.Symbol]:
        """The single numbers besides the clock that only ticks change."""
        others = (action for action in self.system.actions if action not in self.ticks)
        excluded = {self.clock, *self.constants, *(s for action in others for s in action.updates)}
        candidates = (symbol for symbol in self.system.variables if symbol not in excluded)
        return [s for s in candidates if isinstance(s.result, fo.Numbers) and not s.arguments]

    @cached_property
    def durations(self) -> list[fo.Symbol]:
        return [constant for constant in self.constants if constant in self._times]

    @cached_property
    def literals(self) -> set[tuple[int, str]]:
        """The durations that are written as numbers, each with its action or other place."""
        ticks, found = {tick.name: tick for tick in self.ticks}, set()
        for place, terms in self._timed_meetings:
            counted = ticks[place].updates if place in ticks else {}
            # Alone, -1 usually stands for "never".
            for term in (term for term in terms if term is not fo.number(-1)):
                leaves = self._leaves(_without_counting(term, counted), self._times)
                numbers = (leaf.data for leaf in leaves if leaf.op is Op.LITERAL)
                found |= {(abs(number), place) for number in numbers if number}
        return found

    @cached_property
    def counts_from_zero(self) -> bool:
        """Whether some timer runs from the start, so that `now <= limit` is a deadline too."""
        limits = {part for action in self.system.actions for part in self.limits_of(action)}
        comparisons = {limit.arguments[0] if limit.op is Op.NOT else limit for limit in limits}
        roots = [*formulas(self.system), *self.properties]
        return any(
            self._is_absolute(term)
            and term not in comparisons
            and fo.number(0) not in term.arguments
            for term in fo.subterms(roots)
        )

    def limits_of(self, action: fo.Transition) -> list[Term]:
        """Return the parts of a guard that are false from some fixed time on."""
        limits = []
        for part in conjuncts(action.guard):
            comparison = part.arguments[0] if part.op is Op.NOT else part
            if comparison.op is Op.LESS and self._is_absolute(comparison):
                earlier = comparison.arguments[part.op is Op.NOT]
                limits += [part] if self.clock in earlier.symbols else []
        return limits

    def _is_absolute(self, term: Term) -> bool:
        """Whether a term compares the clock with nothing but constants."""
        is_comparison = term.op in (Op.LESS, Op.EQUAL) and not term.free
        return is_comparison and term.symbols - {*self.constants} == {self.clock}

    @cached_property
    def can_be_scaled(self) -> bool:
        """Whether the `durations` are all that a finer tick would multiply."""
        bounded = (s for s in self.system.variables if s in self._times and _has_limit(s.result))
        if self.literals or any(bounded):
            return False
        for _, terms in self._timed_meetings:
            for term in fo.subterms(terms):
                # The divisor in `now % 10` is a duration too.
                if term.op is Op.DIVIDE and not term.symbols <= {*self.constants}:
                    return False
                if term.op is Op.MULTIPLY and all(map(self._mentions_time, term.arguments)):
                    return False
        return True

    def with_finer_tick(self) -> fo.FirstOrderSystem:
        """Multiply every duration, so that each tick stands for a fraction of the time."""
        actions = []
        for action in self.system.actions:
            counters = action.updates if action in self.ticks else {}
            updates = {
                self._widened(symbol): self.finer(value, symbol in self._times, counters)
                for symbol, value in action.updates.items()
            }
            guard = self.finer(action.guard, counters=counters)
            actions.append(replace(action, guard=guard, updates=updates))
        return replace(
            self.system,
            variables=tuple(map(self._widened, self.system.variables)),
            initial=self.finer(self.system.initial),
            actions=tuple(actions),
        )

    def finer(self, term: Term, is_time: bool = False, counters: Container[fo.Symbol] = ()) -> Term:
        """Return the term for a finer tick. A tick still changes its `counters` by one."""
        is_duration = is_time and term.op is Op.LITERAL and type(term.data) is int
        if is_duration or (term.op is Op.APPLY and term.data in self.durations):
            return fo.multiply(fo.number(_FINER), term)
        if term.op in (Op.LESS, Op.EQUAL):
            is_time = bool(self._times & self._units(("", term.arguments), self._times))
        elif term.op in (Op.APPLY, Op.MULTIPLY, Op.DIVIDE) or _is_step(term, counters):
            is_time = False
        parts = tuple(self.finer(part, is_time, counters) for part in term.arguments)
        return self._widened(term.data)(*parts) if term.op is Op.APPLY else fo.rebuilt(term, parts)

    def _widened(self, symbol: fo.Symbol) -> fo.Symbol:
        is_timer = symbol in self._times and symbol in self.system.variables
        if is_timer and symbol not in self.durations:
            return replace(symbol, result=fo.unbounded(symbol.result))
        return symbol

    def _mentions_time(self, term: Term) -> bool:
        return not self._times.isdisjoint(term.symbols)

    @cached_property
    def _timed_meetings(self) -> list[_Meeting]:
        return [
            meeting for meeting in self._meetings if self._times & self._units(meeting, self._times)
        ]

    @cached_property
    def _times(self) -> set[Hashable]:
        """The symbols, bound variables and argument positions that measure time."""
        changed = (symbol for tick in self.ticks for symbol in tick.updates)
        times: set[Hashable] = {symbol for symbol in changed if is_number(symbol.result)}
        # A product belongs to the factor that is a time elsewhere, so products are left to the end.
        for meetings in ([m for m in self._meetings if not _has_product(m)], self._meetings):
            known = 0
            while known < len(times):
                known = len(times)
                for units in (self._units(meeting, times) for meeting in meetings):
                    times |= units if units & times else set()
        return times

    def _units(self, meeting: _Meeting, times: set[Hashable]) -> set[Hashable]:
        place, terms = meeting
        leaves = [leaf for term in terms for leaf in self._leaves(term, times)]
        symbols = {leaf.data for leaf in leaves if leaf.op is Op.APPLY}
        return symbols | {(place, leaf) for leaf in leaves if leaf.op is Op.VARIABLE}

    def _leaves(self, term: Term, times: set[Hashable]) -> Iterator[Term]:
        """Yield the literals, variables and symbols that have the same unit as the term."""
        parts = term.arguments
        match term.op:
            case Op.LITERAL | Op.VARIABLE | Op.APPLY:
                yield term
                return
            case Op.IF | Op.SUM | Op.MIN | Op.MAX:
                parts = parts[1:]
            case Op.DIVIDE:
                parts = parts[:1]
            case Op.MULTIPLY:
                factors = [part for part in parts if part.op is not Op.LITERAL]
                timed = [part for part in factors if not times.isdisjoint(part.symbols)]
                chosen = [
                    part for part in factors if self.preferred & {s.name for s in part.symbols}
                ]
                parts = (*timed, *chosen, *factors)[:1]
        for part in parts:
            yield from self._leaves(part, times)

    @cached_property
    def _meetings(self) -> list[_Meeting]:
        meetings = [*_meetings_in(_PROPERTIES, self.properties)]
        meetings += _meetings_in(_START, filter(self._limits_time, conjuncts(self.system.initial)))
        for action in self.system.actions:
            # The size of a tick is not a duration of the protocol.
            steps = {*action.parameters} if action in self.ticks else set()
            guards = (part for part in conjuncts(action.guard) if not part.symbols <= steps)
            meetings += _meetings_in(action.name, [*guards, *action.updates.values()])
            for symbol, value in action.updates.items():
                applied = symbol(*symbol.parameters)
                meetings += _meetings_in(action.name, [applied])
                meetings += [(action.name, (applied, value))] if is_number(symbol.result) else []
        return meetings

    def _limits_time(self, requirement: Term) -> bool:
        """Neither the start of the clock nor a constant's minimum matters for a finer tick."""
        if requirement.symbols == {self.clock}:
            return False
        is_negated = requirement.op is Op.NOT
        comparison = requirement.arguments[0] if is_negated else requirement
        if comparison.op is not Op.LESS:
            return True
        minimum, bounded = comparison.arguments[:: -1 if is_negated else 1]
        return not (minimum.op is Op.LITERAL and minimum.data >= 0 and bounded.op is Op.APPLY)


def _meetings_in(place: str, roots: Iterable[Term]) -> Iterator[_Meeting]:
    for term in fo.subterms(roots):
        if term.op in (Op.LESS, Op.EQUAL) and is_number(term.arguments[0].domain):
            yield place, term.arguments
        elif term.op is Op.APPLY:
            # A set of timestamps has them as its arguments.
            for position, argument in enumerate(term.arguments):
                if is_number(argument.domain):
                    yield (
                        place,
                        (fo.Symbol(f"{term.data.name} {position}", (), fo.Numbers())(), argument),
                    )


def _is_step(term: Term, counters: Container[fo.Symbol]) -> bool:
    adds_one = term.op is Op.ADD and term.arguments[1:] in ((fo.number(1),), (fo.number(-1),))
    return adds_one and any(symbol in counters for symbol in term.arguments[0].symbols)


def _without_counting(term: Term, counters: Container[fo.Symbol]) -> Term:
    """Leave out the 1 by which a tick counts up or down, which is not a duration."""
    if _is_step(term, counters):
        return term.arguments[0]
    if not is_number(term.domain) or term.op in fo.BINDERS:
        return term
    return fo.rebuilt(term, tuple(_without_counting(part, counters) for part in term.arguments))


def _has_product(meeting: _Meeting) -> bool:
    products = (term for term in fo.subterms(meeting[1]) if term.op is Op.MULTIPLY)
    return any(all(factor.symbols for factor in term.arguments) for term in products)


def _has_limit(domain: fo.Domain) -> bool:
    inner = domain.inner if isinstance(domain, fo.Maybe) else domain
    return isinstance(inner, fo.Numbers) and inner.high is not None
