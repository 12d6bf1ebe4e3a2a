"""A small instance of a first-order system as a circuit, for a SAT solver and for simulation.

It is built straight from the terms, with one signal for each value of each of them: inference reads
thousands of atoms, which would take too long by way of z3.
"""

import operator
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import reduce
from itertools import product
from typing import Any

from quorate.engines.aig import FALSE, TRUE, Aig, Signal
from quorate.engines.inference.atoms import Atom, conjuncts, constants, formulas, total_orders
from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import (
    Domain,
    FirstOrderSystem,
    Maybe,
    Members,
    Numbers,
    Op,
    Scalar,
    Sizes,
    Symbol,
    Term,
    Truth,
)

type Cases = Mapping[Any, Signal]
"""For each value that a term can have, the signal that it has it."""
type Tables = Mapping[Symbol, Mapping[tuple[Scalar, ...], Cases]]
type State = frozenset[Signal]
"""The latches that are true."""

_WIDEST = 12
"""Of a wider range of numbers, an instance has only those near 0 and near the literals."""

_MOST_TERMS = 400_000
"""Of one state or step. So many take about 200 MB."""

_OPERATORS: Mapping[Op, Callable[[Any, Any], Any]] = {
    Op.ADD: operator.add,
    Op.SUM: operator.add,
    Op.MULTIPLY: operator.mul,
    Op.DIVIDE: lambda dividend, divisor: dividend // divisor if divisor else 0,
    Op.LESS: operator.lt,
    Op.OR_ELSE: lambda value, default: default if value is None else value,
    Op.MIN: lambda *pair: min((value for value in pair if value is not None), default=None),
    Op.MAX: lambda *pair: max((value for value in pair if value is not None), default=None),
}


def is_wide(domain: Domain) -> bool:
    """Whether an instance has only some of its values."""
    match domain:
        case Maybe(inner):
            return is_wide(inner)
        case Numbers(low, high):
            return low is None or high is None or high - low > _WIDEST
        case _:
            return False


class OutOfTime(Exception):
    """Raised by an instance's `spend`."""


class TooLarge(Exception):
    """An instance needs more than `_MOST_TERMS`."""


class Frame:
    """The signals of terms, given those of the symbols."""

    def __init__(self, instance: Instance, tables: Tables) -> None:
        self._graph, self._values, self._spend = instance.graph, instance.values, instance.spend
        self.tables = tables
        self._done: dict[tuple[Any, ...], Cases] = {}

    def holds(self, formula: Term, variables: Mapping[Term, Scalar]) -> Signal:
        if formula.op is Op.NOT:
            return self.holds(formula.arguments[0], variables) ^ 1
        return self.cases(formula, variables).get(True, FALSE)

    def cases(self, term: Term, variables: Mapping[Term, Scalar]) -> Cases:
        if term.op is Op.VARIABLE:
            return {variables[term]: TRUE}
        key = (term, *map(variables.__getitem__, term.free))
        cases = self._done.get(key)
        if cases is None:
            if not len(self._done) % 1024:
                self._spend()
                if len(self._done) > _MOST_TERMS:
                    raise TooLarge
            cases = self._done[key] = self._computed(term, variables)
        return cases

    def _computed(self, term: Term, variables: Mapping[Term, Scalar]) -> Cases:
        graph, op = self._graph, term.op
        if op is Op.LITERAL:
            return {term.data: TRUE}
        if op in fo.BINDERS:
            bound, body = term.arguments
            values = self._values(bound.domain)
            parts = (self.cases(body, {**variables, bound: value}) for value in values)
        else:
            parts = (self.cases(argument, variables) for argument in term.arguments)
        match op:
            case Op.APPLY:
                table, choices = self.tables[term.data], []
                first = self._values(term.domain)[0]
                outside = {fo.default(term.domain).data if term.data.is_sparse else first: TRUE}
                for row in product(*(part.items() for part in parts)):
                    chosen = graph.all(signal for _, signal in row)
                    choices.append((chosen, table.get(tuple(value for value, _ in row), outside)))
                return self.chosen(choices)
            case Op.NOT:
                return truth(next(parts).get(False, FALSE))
            case Op.AND | Op.FORALL | Op.OR | Op.EXISTS:
                neutral, signal = op in (Op.AND, Op.FORALL), TRUE
                for part in parts:
                    signal = graph.both(signal, part.get(neutral, FALSE))
                    if signal == FALSE:
                        break
                return truth(signal if neutral else signal ^ 1)
            case Op.IF:
                branches = next(parts).items()
                return self.chosen(
                    [(s, self.cases(term.arguments[2 - v], variables)) for v, s in branches]
                )
            case Op.EQUAL:
                left, right = parts
                same = (graph.both(signal, right.get(v, FALSE)) for v, signal in left.items())
                return truth(graph.any(same))
            case Op.SOME:
                return next(parts)
            case _:
                return reduce(lambda left, right: self._combined(op, left, right), parts)

    def _combined(self, op: Op, left: Cases, right: Cases) -> Cases:
        return self.chosen(
            [
                (self._graph.both(ours, theirs), {_OPERATORS[op](first, second): TRUE})
                for first, ours in left.items()
                for second, theirs in right.items()
            ]
        )

    def chosen(self, choices: Sequence[tuple[Signal, Cases]]) -> Cases:
        """Merges the choices. Exactly one of the signals is true, and selects its cases."""
        if len(choices) == 1:
            return choices[0][1]
        graph, merged = self._graph, dict[Any, Signal]()
        if isinstance(next(iter(choices[0][1])), bool) and not any(None in c for _, c in choices):
            return truth(graph.any(graph.both(s, cases.get(True, FALSE)) for s, cases in choices))
        for condition, cases in choices:
            for value, signal in cases.items():
                merged[value] = graph.either(merged.get(value, 0), graph.both(condition, signal))
        return {value: signal for value, signal in merged.items() if signal != FALSE}


def truth(signal: Signal) -> Cases:
    return {bool(signal): TRUE} if signal <= TRUE else {False: signal ^ 1, True: signal}


@dataclass(frozen=True)
class Step:
    """An action. Its inputs are `scalars` and the `entries` of tables. Each is a group of signals
    of which exactly one is true. `writes` has the new value of each latch that can change."""

    name: str
    frame: Frame
    scalars: tuple[tuple[Signal, ...], ...]
    entries: tuple[tuple[Signal, ...], ...]
    guard: Signal
    writes: Mapping[Signal, Signal]
    messages: Sequence[tuple[Signal, Sequence[Signal]]] = ()
    """If the action receives a message: for each one, whether it was sent, and its inputs."""


class Instance:
    """`system` with these `sizes`. Its elements, the members and numbers, are numbered. Unbounded
    numbers go a little beyond `reach`, and a step that leaves them is not possible. `spend` is
    called now and then, and raises if the time is over."""

    def __init__(
        self, system: FirstOrderSystem, sizes: Sizes, reach: int, spend: Callable[[], None]
    ) -> None:
        self.system, self.sizes, self.spend, self.graph = system, sizes, spend, Aig()
        literals = constants([system.initial, *formulas(system)])
        self._named = {term.domain for term in literals}
        values = (term for action in system.actions for term in action.updates.values())
        literals += (term for term in values if term.op is Op.LITERAL)
        numbers = [term.data for term in literals if isinstance(term.domain, Numbers)]
        self._numbers = {*range(-1, reach + 2), *(n + d for n in numbers for d in (-1, 0, 1))}
        self._values: dict[Domain, tuple[Scalar, ...]] = {fo.POSITIONS: (*range(reach + 2),)}
        self._elements: dict[Domain, range] = {}
        self.element_values: list[Scalar] = []
        self._signals: dict[Atom, Mapping[tuple[int, ...], Signal]] = {}
        orders = {order: self._natural(order) for order in total_orders(system)}
        self._named.update(order.arguments[0] for order in orders)
        tables = self.declared(symbol for symbol in system.variables if symbol not in orders)
        self.now, self.state = Frame(self, {**tables, **orders}), groups(tables)
        self.latches = [signal for group in self.state for signal in group if not signal & 1]
        self.initial = self.now.holds(system.initial, {})
        self.steps = [self._step(action) for action in system.actions]

    def values(self, domain: Domain) -> tuple[Scalar, ...]:
        if domain not in self._values:
            values: Iterable[Scalar]
            match domain:
                case Maybe(inner):
                    values = (None, *self.values(inner))
                case Numbers(low, high) if is_wide(domain):
                    bounds = {bound for bound in (low, high) if bound is not None}
                    values = sorted(
                        n
                        for n in self._numbers | bounds
                        if (low is None or low <= n) and (high is None or n <= high)
                    )
                case _:
                    values = fo.values(domain, self.sizes)
            self._values[domain] = tuple(values)
        return self._values[domain]

    def elements(self, domain: Domain) -> range:
        if domain not in self._elements:
            first = len(self.element_values)
            self.element_values += self.values(domain)
            self._elements[domain] = range(first, len(self.element_values))
        return self._elements[domain]

    def is_symmetric(self, domain: Domain) -> bool:
        return isinstance(domain, Members) and not domain.ordered and domain not in self._named

    def signals(self, atom: Atom) -> Mapping[tuple[int, ...], Signal]:
        """The atom's signals in the current state, for all elements."""
        if atom not in self._signals:
            rows = product(*(self.elements(parameter.domain) for parameter in atom.parameters))
            self._signals[atom] = {row: self.signal(atom, row, self.now) for row in rows}
        return self._signals[atom]

    def signal(self, atom: Atom, elements: Iterable[int], frame: Frame) -> Signal:
        values = map(self.element_values.__getitem__, elements)
        return frame.holds(atom.formula, dict(zip(atom.parameters, values, strict=True)))

    def _natural(self, order: Symbol) -> Mapping[tuple[Scalar, ...], Cases]:
        """Every total order is this one, apart from the names of the members."""
        pairs = product(enumerate(self.values(order.arguments[0])), repeat=2)
        return {(low, high): {i <= j: TRUE} for (i, low), (j, high) in pairs}

    def declared(self, symbols: Iterable[Symbol]) -> Tables:
        def cases(domain: Domain) -> Cases:
            if self.graph.size > _MOST_TERMS:
                raise TooLarge
            if isinstance(domain, Truth):
                return truth(self.graph.free())
            return {value: self.graph.free() for value in self.values(domain)}

        return {
            symbol: {r: cases(symbol.result) for r in product(*map(self.values, symbol.arguments))}
            for symbol in symbols
        }

    def _step(self, action: fo.Transition) -> Step:
        inputs = self.declared(action.parameters)
        frame = Frame(self, {**self.now.tables, **inputs})
        guard, writes = frame.holds(action.guard, {}), {}
        for symbol, update in action.updates.items():
            guard = self.graph.both(guard, self._stays_inside(symbol, update, frame))
            for row, latches in self.now.tables[symbol].items():
                cases = frame.cases(update, dict(zip(symbol.parameters, row, strict=True)))
                outside = self.graph.any(s for value, s in cases.items() if value not in latches)
                guard = self.graph.both(guard, outside ^ 1)
                for value, latch in latches.items():
                    if not latch & 1 and cases.get(value) != latch:
                        writes[latch] = cases.get(value, FALSE)
        scalars = {symbol: table for symbol, table in inputs.items() if not symbol.arguments}
        tables = {symbol: table for symbol, table in inputs.items() if symbol.arguments}
        messages = self._messages(action, scalars)
        return Step(action.name, frame, groups(scalars), groups(tables), guard, writes, messages)

    def _messages(self, action: fo.Transition, inputs: Tables) -> list[tuple[Signal, list[Signal]]]:
        """The rows of the widest relation in which the guard requires distinct parameters to be."""
        reads = [
            read
            for read in conjuncts(action.guard)
            if read.op is Op.APPLY and read.data in self.now.tables
            if 1 < len(read.arguments) == len({x.data for x in read.arguments} & inputs.keys())
        ]
        if not reads:
            return []
        read = max(reads, key=lambda read: len(read.arguments))
        fields = [inputs[field.data][()] for field in read.arguments]
        return [
            (is_sent.get(True, FALSE), [*map(operator.getitem, fields, row)])
            for row, is_sent in self.now.tables[read.data].items()
            if all(map(operator.contains, fields, row))
        ]

    def _stays_inside(self, symbol: Symbol, update: Term, frame: Frame) -> Signal:
        """Whether a step adds no item to a set that is just beyond the numbers of the instance."""
        if not (symbol.is_sparse and isinstance(symbol.result, Truth)):
            return TRUE
        margin = sorted({n + d for n in self._numbers for d in (-1, 1)} - self._numbers)
        added = []
        for place, domain in enumerate(symbol.arguments):
            if domain == Numbers():
                columns: list[Sequence[Scalar]] = [*map(self.values, symbol.arguments)]
                columns[place] = margin
                keys = (dict(zip(symbol.parameters, r, strict=True)) for r in product(*columns))
                added += [frame.holds(update, row) for row in keys]
        return self.graph.any(added) ^ 1


def groups(tables: Tables) -> tuple[tuple[Signal, ...], ...]:
    return tuple(tuple(cases.values()) for table in tables.values() for cases in table.values())
