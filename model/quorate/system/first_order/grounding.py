"""Grounds a first-order system: with members for its sorts, it becomes a `System` of one size.

A relation is one `Bits` over its last argument for each value of the others. A member is a one-hot
`Single`, so renaming members permutes bits. Labels and bounded integers are `Enumeration`s.
Parameters are inputs. Formulas about all members work on whole bit-vectors where they can, and the
size or weight of a set is a `Definition`, so that proofs can use the laws of counting.
"""

import itertools
import math
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import reduce
from typing import Any, NamedTuple, assert_never

import z3

from quorate.errors import QuorateError
from quorate.system import numbers
from quorate.system.actions import Action
from quorate.system.builder import ActionBuilder
from quorate.system.connectives import If, equal, unequal
from quorate.system.counting.sets import has
from quorate.system.counting.votes import total, weighted
from quorate.system.definitions import Definition, expanded
from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import Domain, Interpretation, Op, Scalar, Symbol
from quorate.system.numbers import (
    Condition,
    Difference,
    Word,
    all_of,
    any_of,
    as_formula,
    bit_vector,
    negated,
    packed,
)
from quorate.system.systems import Bit, Lemma, State, System
from quorate.system.terms import identity
from quorate.system.variables import (
    Bits,
    Boolean,
    Enumeration,
    Formula,
    Integer,
    Single,
    Sort,
    Term,
    Value,
    Variable,
)

MOST_VALUES = 4096
"""Of an argument or a bound variable. An integer with more values is held as an `Integer`."""
MOST_VARIABLES = 4096
MOST_TERMS = 300_000
"""For one formula or action. Making them takes some seconds."""


class TooLarge(QuorateError):
    """The system cannot be grounded. `symbol` is the state variable or parameter to blame, if one
    is. The message has a way out."""

    def __init__(self, reason: str, symbol: Symbol | None = None) -> None:
        super().__init__(reason)
        self.symbol = symbol


class _Optional(NamedTuple):
    present: Condition
    value: Any


type _Grounded = Any
"""By the domain: a `Condition`; a `Number`, for labels their index; the index of a member, or a
one-hot bit-vector; an `_Optional`."""

type _Bindings = Mapping[fo.Term, Scalar]


@dataclass(frozen=True)
class _Cell:
    """Holds one value of a symbol, or one row of a relation. `flag` says that a `Maybe` is not
    None; members need none, since no bit is set then."""

    variable: Variable
    flag: Variable | None = None

    @property
    def variables(self) -> tuple[Variable, ...]:
        return (self.variable,) if self.flag is None else (self.flag, self.variable)


def _is_relation(symbol: Symbol) -> bool:
    return bool(symbol.arguments) and isinstance(symbol.result, fo.Truth)


def _inner(domain: Domain) -> Domain:
    return domain.inner if isinstance(domain, fo.Maybe) else domain


def _default(domain: Domain) -> Scalar:
    """What a cell holds beside the flag of None, so that None is one state."""
    match domain:
        case fo.Truth():
            return False
        case fo.Labels(names):
            return names[0]
        case fo.Numbers(low, high):
            return low if low is not None else high or 0
        case _:
            return 0


class Grounding:
    """A first-order system instantiated at fixed sizes. `system` is `source` with these `members`,
    by the name of their sort. Raises `TooLarge`."""

    def __init__(
        self,
        source: fo.FirstOrderSystem,
        members: Mapping[str, Sequence[str]],
        properties: Iterable[fo.Term] = (),
        *,
        symmetric: bool = False,
        adders: bool = False,
    ) -> None:
        self._adders = adders
        self.source = source
        self.members = {name: tuple(names) for name, names in members.items()}
        self.sizes = {name: len(names) for name, names in members.items()}
        self._names: set[str] = set()
        self._cells: dict[Symbol, dict[tuple[Scalar, ...], _Cell]] = {}
        self._known: dict[tuple[Any, ...], Any] = {}
        self._budget = MOST_TERMS
        self._named_sorts: set[str] = set()
        self._definitions: dict[tuple[str, tuple[int, ...]], Definition] = {}
        for symbol in (*source.variables, *(p for a in source.actions for p in a.parameters)):
            if symbol not in self._cells:
                self._cells[symbol] = self._laid_out(symbol)
        typing = {name: part for s in source.variables for name, part in self._typing(s)}
        initial = (*typing.values(), *self._conjuncts(source.initial))
        actions = tuple(map(self._action, source.actions))
        lemmas = [Lemma(f"the type of {name}", part) for name, part in typing.items()]
        lemmas += (Lemma(x.name, as_formula(self._closed(x.formula))) for x in source.lemmas)
        symmetries = tuple(self._symmetries(set() if symmetric else self._named_sorts))
        for term in properties:
            self._closed(term)
        variables = tuple(v for symbol in source.variables for v in self.variables(symbol))
        self.system = System(
            source.name,
            variables or (Variable("no state", Enumeration(("none",))),),
            initial,
            actions,
            tuple(lemmas),
            tuple(self._definitions.values()),
            symmetries,
        )

    def formula(self, term: fo.Term) -> Formula:
        """A closed formula about the state and the parameters of actions."""
        formula = as_formula(self._closed(term))
        return expanded([*self._definitions.values()][len(self.system.definitions) :], formula)

    def variables(self, symbol: Symbol) -> tuple[Variable, ...]:
        """The ground variables that hold a state variable or a parameter."""
        return tuple(v for cell in self._cells[symbol].values() for v in cell.variables)

    def decode(self, values: State, symbols: Iterable[Symbol] | None = None) -> Interpretation:
        """What a state says of all state variables, or inputs of the parameters `symbols`."""
        symbols = self.source.variables if symbols is None else symbols
        return {symbol: dict(self._table(symbol, values)) for symbol in symbols}

    def encode(self, interpretation: Interpretation) -> dict[str, Value]:
        """The state, or the inputs, that `decode` reads so."""
        values: dict[str, Value] = {}
        for symbol, table in interpretation.items():
            for row, cell in self._cells[symbol].items():
                if _is_relation(symbol):
                    last = enumerate(self._values(symbol.arguments[-1]))
                    values[cell.variable.name] = sum(1 << n for n, x in last if table[*row, x])
                    continue
                if cell.flag is not None:
                    values[cell.flag.name] = table[row] is not None
                values[cell.variable.name] = _encoded(table[row], symbol.result, cell.variable.sort)
        return values

    def _table(self, symbol: Symbol, values: State) -> Iterator[tuple[tuple[Scalar, ...], Scalar]]:
        for row, cell in self._cells[symbol].items():
            value = values[cell.variable.name]
            if _is_relation(symbol):
                last = enumerate(self._values(symbol.arguments[-1]))
                yield from (((*row, x), bool(value >> n & 1)) for n, x in last)
            elif cell.flag is not None and not values[cell.flag.name]:
                yield row, None
            else:
                yield row, _decoded(value, _inner(symbol.result), cell.variable.sort)

    # The variables

    def _count(self, domain: Domain) -> float:
        match domain:
            case fo.Maybe(inner):
                return 1 + self._count(inner)
            case fo.Numbers(low, high):
                return math.inf if low is None or high is None else high - low + 1
            case _:
                return len(self._values(domain))

    def _values(self, domain: Domain) -> Sequence[Scalar]:
        if (domain,) not in self._known:
            if isinstance(_inner(domain), fo.Numbers) and self._count(domain) > MOST_VALUES:
                raise TooLarge(
                    f"all values of an int would be tried; bound it to at most {MOST_VALUES} "
                    "values, as in Annotated[int, q.Range(0, 3)]"
                )
            self._known[domain,] = tuple(fo.values(domain, self.sizes))
        values: Sequence[Scalar] = self._known[domain,]
        return values

    def _spelt(self, value: Scalar, domain: Domain) -> str:
        inner = _inner(domain)
        if isinstance(inner, fo.Members) and isinstance(value, int):
            return self.members[inner.name][value]
        return str(value)

    def _all_spelt(self, domain: Domain) -> tuple[str, ...]:
        return tuple(self._spelt(value, domain) for value in self._values(domain))

    def _unique(self, name: str) -> str:
        while name in self._names:
            name += "_"
        self._names.add(name)
        return name

    def _laid_out(self, symbol: Symbol) -> dict[tuple[Scalar, ...], _Cell]:
        if any(self._count(domain) > MOST_VALUES for domain in symbol.arguments):
            raise TooLarge(
                f"{symbol.name} has an int as a key or member; bound it to at most {MOST_VALUES} "
                "values, as in Annotated[int, q.Range(0, 3)], or use a q.OrderedSort",
                symbol,
            )
        keys = symbol.arguments[: -1 if _is_relation(symbol) else None]
        if len(self._names) + math.prod(map(self._count, keys)) > MOST_VARIABLES:
            raise TooLarge(
                f"with {symbol.name}, the state has more than {MOST_VARIABLES} variables; use "
                "fewer members or smaller ranges",
                symbol,
            )
        sort = self._sort(symbol)
        has_flag = isinstance(symbol.result, fo.Maybe) and not isinstance(sort, Single)
        cells = {}
        for row in itertools.product(*map(self._values, keys)):
            name = symbol.name + "".join(f"[{key}]" for key in map(self._spelt, row, keys))
            flag = Variable(self._unique(f"{name} is set"), Boolean()) if has_flag else None
            cells[row] = _Cell(Variable(self._unique(name), sort), flag)
        return cells

    def _sort(self, symbol: Symbol) -> Sort:
        domain = _inner(symbol.result)
        if _is_relation(symbol):
            return Bits(self._all_spelt(symbol.arguments[-1]))
        if isinstance(domain, fo.Truth):
            return Boolean()
        if isinstance(domain, fo.Members):
            return Single(self._all_spelt(domain))
        if self._count(domain) > MOST_VALUES:
            return Integer()
        return Enumeration(self._all_spelt(domain))

    def _typing(self, symbol: Symbol) -> Iterator[tuple[str, Formula]]:
        """What the domain of a symbol says beyond the sorts of its variables."""
        domain = _inner(symbol.result)
        for cell in self._cells[symbol].values():
            term, parts = cell.variable.term, []
            if isinstance(symbol.result, fo.Members):
                parts.append(unequal(term, bit_vector(0, term.size())))
            if isinstance(domain, fo.Numbers) and isinstance(cell.variable.sort, Integer):
                parts += [] if domain.low is None else [term >= domain.low]
                parts += [] if domain.high is None else [term <= domain.high]
            if cell.flag is not None:
                default = _encoded(None, symbol.result, cell.variable.sort)
                parts.append(
                    any_of(cell.flag.term, equal(term, cell.variable.sort.literal(default)))
                )
            if parts:
                yield cell.variable.name, all_of(*parts)

    def _read(self, cell: _Cell, domain: Domain) -> _Grounded:
        term, sort = cell.variable.term, cell.variable.sort
        if isinstance(domain, fo.Maybe):
            present = cell.flag.term if cell.flag else unequal(term, bit_vector(0, term.size()))
            return _Optional(present, self._read(cell, domain.inner))
        if isinstance(sort, Enumeration):
            low = _lowest(domain)
            return Word(term, low, low + len(sort.names) - 1)
        return Difference(term) if isinstance(sort, Integer) else term

    def _written(self, value: _Grounded, cell: _Cell, domain: Domain) -> tuple[Term, ...]:
        """The terms for the variables of the cell."""
        match domain, cell.variable.sort:
            case fo.Maybe(inner), Single(names):
                member = self._one_hot(value.value, inner)
                return (_either(value.present, member, bit_vector(0, len(names))),)
            case fo.Maybe(inner), _:
                default = self._constant(_default(inner), inner)
                held = self._choice(value.present, value.value, default, inner)
                return (as_formula(value.present), *self._written(held, cell, inner))
            case _, Enumeration() as sort:
                return (numbers.as_bits(value, _lowest(domain), sort.width),)
            case _, Integer():
                return (numbers.as_integer(value),)
            case _, Single():
                return (self._one_hot(value, domain),)
        return (as_formula(value),)

    # Actions and symmetries

    def _conjuncts(self, term: fo.Term) -> list[Formula]:
        parts = map(self._closed, term.arguments if term.op is Op.AND else (term,))
        return [as_formula(part) for part in parts if part is not True]

    def _action(self, transition: fo.Transition) -> Action:
        step = ActionBuilder(transition.name, transition.kind)
        for parameter in transition.parameters:
            for variable in self.variables(parameter):
                step.choose(variable)
            step.require(*(part for _, part in self._typing(parameter)))
        step.require(*self._conjuncts(transition.guard))
        for symbol in self.source.variables:
            if symbol not in transition.updates:
                continue
            term = transition.updates[symbol]
            for row, cell in self._cells[symbol].items():
                bindings = dict(zip(symbol.parameters, row, strict=False))
                if _is_relation(symbol):
                    values: tuple[Term, ...] = (self._set(term, symbol.parameters[-1], bindings),)
                else:
                    values = self._written(self._value(term, bindings), cell, symbol.result)
                for variable, value in zip(cell.variables, values, strict=True):
                    if identity(value) != identity(variable.term):
                        step[variable] = value
        return step.build()

    def _symmetries(self, named: set[str]) -> Iterator[Mapping[Bit, Bit]]:
        """A swap and a rotation generate all permutations of a sort."""
        for sort in self.source.sorts:
            size = self.sizes[sort.name]
            if not sort.ordered and size > 1 and sort.name not in named:
                for order in dict.fromkeys([(1, 0, *range(2, size)), (*range(1, size), 0)]):
                    moved = {old: new for old, new in self._moved(sort, order) if old != new}
                    if moved:
                        yield moved

    def _moved(self, sort: fo.Members, order: Sequence[int]) -> Iterator[tuple[Bit, Bit]]:
        def renamed(value: Scalar, domain: Domain) -> Scalar:
            return order[value] if isinstance(value, int) and _inner(domain) == sort else value

        for symbol in self.source.variables:
            cells = self._cells[symbol]
            columns = symbol.arguments[-1] if _is_relation(symbol) else _inner(symbol.result)
            places: Sequence[int] = ()
            if _inner(columns) == sort:
                values = self._values(columns)
                places = [values.index(renamed(value, columns)) for value in values]
            for row, cell in cells.items():
                target = cells[tuple(map(renamed, row, symbol.arguments))]
                for old, new in zip(cell.variables, target.variables, strict=True):
                    if not isinstance(old.sort, Integer):
                        width = 1 if isinstance(old.sort, Boolean) else old.term.size()
                        for bit, place in enumerate(places or range(width)):
                            yield (old.name, bit), (new.name, place)

    # Terms

    def _closed(self, term: fo.Term) -> _Grounded:
        self._budget = len(self._known) + MOST_TERMS
        return self._value(term, {})

    def _remembered(self, key: tuple[Any, ...], make: Callable[[], Any]) -> Any:
        if key not in self._known:
            if len(self._known) > self._budget:
                raise TooLarge(
                    f"a formula has more than {MOST_TERMS:,} parts at this size; use fewer "
                    "members, smaller ranges or fewer nested loops"
                )
            self._known[key] = make()
        return self._known[key]

    def _value(self, term: fo.Term, bindings: _Bindings) -> _Grounded:
        key = (term, *(bindings[variable] for variable in term.free))
        return self._remembered(key, lambda: self._computed(term, bindings))

    def _computed(self, term: fo.Term, bindings: _Bindings) -> _Grounded:
        arguments = term.arguments
        parts = (self._value(argument, bindings) for argument in arguments)
        match term.op:
            case Op.LITERAL:
                if isinstance(term.domain, fo.Members):
                    self._named_sorts.add(term.domain.name)
                return self._constant(term.data, term.domain)
            case Op.VARIABLE:
                return self._constant(bindings[term], term.domain)
            case Op.APPLY:
                return self._applied(term, bindings)
            case Op.NOT:
                return negated(*parts)
            case Op.AND | Op.OR:
                return _connected(parts, is_and=term.op is Op.AND)
            case Op.IF:
                condition = next(parts)
                if isinstance(condition, bool):
                    return self._value(arguments[1 if condition else 2], bindings)
                return self._choice(condition, next(parts), next(parts), term.domain)
            case Op.EQUAL:
                return self._same(next(parts), next(parts), arguments[0].domain)
            case Op.LESS:
                return self._less(next(parts), next(parts), arguments[0].domain)
            case Op.ADD:
                return reduce(numbers.add, parts)
            case Op.MULTIPLY:
                return numbers.multiply(*parts)
            case Op.DIVIDE:
                return numbers.divide(*parts)
            case Op.SOME:
                return _Optional(present=True, value=next(parts))
            case Op.OR_ELSE:
                maybe, default = parts
                return self._choice(maybe.present, maybe.value, default, term.domain)
            case Op.FORALL | Op.EXISTS:
                return self._quantified(term, bindings)
            case Op.SUM:
                return self._sum(term, bindings)
            case Op.MIN | Op.MAX:
                return self._extreme(term, bindings)
            case _:
                assert_never(term.op)

    def _each(self, bound: fo.Term, body: fo.Term, bindings: _Bindings) -> Iterator[_Grounded]:
        return (self._value(body, {**bindings, bound: x}) for x in self._values(bound.domain))

    def _constant(self, value: Scalar, domain: Domain) -> _Grounded:
        match domain:
            case fo.Maybe(inner):
                held = _default(inner) if value is None else value
                return _Optional(value is not None, self._constant(held, inner))
            case fo.Labels(names):
                return names.index(str(value))
        return value

    def _one_hot(self, member: _Grounded, domain: Domain) -> Term:
        if isinstance(member, int):
            return bit_vector(1 << member, len(self._values(domain)))
        return member

    def _choice(self, condition: Condition, then: Any, otherwise: Any, domain: Domain) -> _Grounded:
        if isinstance(condition, bool) or then is otherwise:
            return otherwise if condition is False else then
        match domain:
            case fo.Truth() if isinstance(then, bool) or isinstance(otherwise, bool):
                return any_of(all_of(condition, then), all_of(negated(condition), otherwise))
            case fo.Truth():
                return If(condition, then, otherwise)
            case fo.Members():
                return If(condition, self._one_hot(then, domain), self._one_hot(otherwise, domain))
            case fo.Maybe(inner):
                present = self._choice(condition, then.present, otherwise.present, fo.Truth())
                first = then.present is not False and (otherwise.present is False or condition)
                return _Optional(present, self._choice(first, then.value, otherwise.value, inner))
        return numbers.choice(condition, then, otherwise)

    def _same(self, left: _Grounded, right: _Grounded, domain: Domain) -> Condition:
        match domain:
            case fo.Maybe(inner):
                both = all_of(
                    left.present, right.present, self._same(left.value, right.value, inner)
                )
                return any_of(both, all_of(negated(left.present), negated(right.present)))
            case fo.Labels() | fo.Numbers():
                return numbers.same(left, right)
        if isinstance(left, int):
            left, right = right, left
        if isinstance(left, int):
            return left == right
        if isinstance(right, bool):
            return left if right else negated(left)
        return has(left, right) if isinstance(right, int) else equal(left, right)

    def _less(self, left: _Grounded, right: _Grounded, domain: Domain) -> Condition:
        if isinstance(domain, fo.Members) and not (
            isinstance(left, int) and isinstance(right, int)
        ):
            return z3.ULT(self._one_hot(left, domain), self._one_hot(right, domain))
        return numbers.less(left, right)

    def _cases(self, key: fo.Term, domain: Domain, bindings: _Bindings) -> list[tuple[Scalar, Any]]:
        """The values of `domain` that `key` may have, each with the condition for it."""
        if key.op is Op.VARIABLE and key.domain == domain:
            return [(bindings[key], True)]

        def make() -> list[tuple[Scalar, Condition]]:
            value, every = self._value(key, bindings), self._values(domain)
            cases = ((x, self._same(value, self._constant(x, domain), domain)) for x in every)
            return [(x, condition) for x, condition in cases if condition is not False]

        cases: list[tuple[Scalar, Condition]] = self._remembered(
            ("cases", key, domain, *(bindings[variable] for variable in key.free)), make
        )
        return cases

    def _selected(self, term: fo.Term, bindings: _Bindings) -> _Grounded:
        """The value of an application, or the row that it reads of a relation. A key outside its
        domain reads some other entry."""
        symbol: Symbol = term.data
        keys = term.arguments[: -1 if _is_relation(symbol) else None]
        free = (bindings[variable] for key in keys for variable in key.free)
        return self._remembered(
            (symbol, keys, *free), lambda: self._entry(symbol, keys, (), bindings)
        )

    def _entry(
        self, symbol: Symbol, keys: Sequence[fo.Term], row: tuple[Scalar, ...], bindings: _Bindings
    ) -> _Grounded:
        """The symbol's value at the `keys`, of which the first have the values in `row`."""
        if len(row) == len(keys):
            return self._read(self._cells[symbol][row], symbol.result)
        domain = symbol.arguments[len(row)]
        cases = self._cases(keys[len(row)], domain, bindings)
        last = cases[-1][0] if cases else self._values(domain)[0]
        value = self._entry(symbol, keys, (*row, last), bindings)
        for key, condition in reversed(cases[:-1]):
            then = self._entry(symbol, keys, (*row, key), bindings)
            if _is_relation(symbol):
                value = _either(condition, then, value)
            else:
                value = self._choice(condition, then, value, symbol.result)
        return value

    def _applied(self, term: fo.Term, bindings: _Bindings) -> _Grounded:
        selected = self._selected(term, bindings)
        if not _is_relation(term.data):
            return selected
        key, domain = term.arguments[-1], term.data.arguments[-1]
        if isinstance(domain, fo.Members):
            member = self._value(key, bindings)
            if isinstance(member, int):
                return has(selected, member)
            return unequal(selected & member, bit_vector(0, self.sizes[domain.name]))
        place, cases = self._values(domain).index, self._cases(key, domain, bindings)
        return any_of(*(all_of(condition, has(selected, place(x))) for x, condition in cases))

    def _quantified(self, term: fo.Term, bindings: _Bindings) -> Condition:
        bound, body = term.arguments
        if not self._is_bitwise(body, bound):
            return _connected(self._each(bound, body, bindings), is_and=term.op is Op.FORALL)
        members = self._set(body, bound, bindings)
        if term.op is Op.FORALL:
            return equal(members, bit_vector(-1, members.size()))
        return unequal(members, bit_vector(0, members.size()))

    def _sum(self, term: fo.Term, bindings: _Bindings) -> _Grounded:
        bound, body = term.arguments
        condition, weight = fo.TRUE, body
        while weight.op is Op.IF and fo.number(0) in weight.arguments[1:]:
            test, then, otherwise = weight.arguments
            is_counted = otherwise is fo.number(0)
            condition = fo.and_(condition, test if is_counted else fo.not_(test))
            weight = then if is_counted else otherwise
        if isinstance(bound.domain, fo.Members) and condition.symbols and not self._adders:
            weights = tuple(self._each(bound, weight, bindings))
            if all(isinstance(w, int) and w >= 0 for w in weights):
                members = self._set(condition, bound, bindings)
                return Difference(self._counting(bound.domain.name, weights)(members))
        parts = list(self._each(bound, body, bindings))
        while len(parts) > 1:
            parts = [reduce(numbers.add, parts[n : n + 2]) for n in range(0, len(parts), 2)]
        return parts[0]

    def _counting(self, sort: str, weights: tuple[int, ...]) -> Definition:
        if (sort, weights) not in self._definitions:
            name = self._unique(f"size of {sort}" if set(weights) == {1} else f"weight of {sort}")
            members = Variable("members", Bits(self.members[sort]))
            parts = [weighted(w, has(members.term, n)) for n, w in enumerate(weights) if w]
            self._definitions[sort, weights] = Definition(name, members, Integer(), total(parts))
        return self._definitions[sort, weights]

    def _extreme(self, term: fo.Term, bindings: _Bindings) -> _Grounded:
        def better(best: _Optional, other: _Optional) -> _Grounded:
            low, high = (other, best) if term.op is Op.MIN else (best, other)
            beats = any_of(negated(best.present), self._less(low.value, high.value, domain))
            value = self._choice(all_of(other.present, beats), other.value, best.value, domain)
            return _Optional(any_of(best.present, other.present), value)

        domain = _inner(term.domain)
        return reduce(better, self._each(term.arguments[0], term.arguments[1], bindings))

    # Sets

    def _is_bitwise(self, term: fo.Term, bound: fo.Term) -> bool:
        """The set of the values of `bound` that satisfy `term` is made from whole bit-vectors."""

        def decide() -> bool:
            if term.op in (Op.NOT, Op.AND, Op.OR, Op.IF):
                return all(self._is_bitwise(part, bound) for part in term.arguments)
            with_bound = [part for part in term.arguments if bound in part.free]
            if term.op is Op.EQUAL:
                return with_bound == [bound] and isinstance(bound.domain, fo.Members)
            return (
                term.op is Op.APPLY
                and with_bound == [bound] == [term.arguments[-1]]
                and bound.domain == term.data.arguments[-1]
            )

        return bound not in term.free or bool(self._remembered(("bitwise", term, bound), decide))

    def _set(self, term: fo.Term, bound: fo.Term, bindings: _Bindings) -> Term:
        """The values of `bound` that satisfy `term`, as a bit-vector."""
        key = ("set", term, bound, *(bindings[v] for v in term.free if v is not bound))
        return self._remembered(key, lambda: self._computed_set(term, bound, bindings))

    def _computed_set(self, term: fo.Term, bound: fo.Term, bindings: _Bindings) -> Term:
        width = len(self._values(bound.domain))
        nothing, everything = bit_vector(0, width), bit_vector(-1, width)
        if bound not in term.free:
            return _either(self._value(term, bindings), everything, nothing)
        parts = (self._set(part, bound, bindings) for part in term.arguments)
        match term.op:
            case Op.NOT:
                return ~next(parts)
            case Op.AND:
                return reduce(lambda left, right: left & right, parts)
            case Op.OR:
                return reduce(lambda left, right: left | right, parts)
            case Op.IF if bound not in term.arguments[0].free:
                branches = (self._set(part, bound, bindings) for part in term.arguments[1:])
                return _either(self._value(term.arguments[0], bindings), *branches)
            case Op.IF:
                condition, then, otherwise = parts
                return condition & then | ~condition & otherwise
            case Op.APPLY if self._is_bitwise(term, bound):
                return self._selected(term, bindings)
            case Op.EQUAL if self._is_bitwise(term, bound):
                (other,) = (part for part in term.arguments if part is not bound)
                return self._one_hot(self._value(other, bindings), bound.domain)
        return packed(list(self._each(bound, term, bindings)))


def ground(
    system: fo.FirstOrderSystem,
    members: Mapping[str, Sequence[str]],
    properties: Iterable[fo.Term] = (),
    *,
    symmetric: bool = False,
    adders: bool = False,
) -> Grounding:
    """Instantiates a first-order system at fixed sizes. `members` has the names of the members of
    each sort. The system defines the counting functions of `properties` too; in other formulas,
    those that it lacks are written out. A sort with a literal has no symmetries, unless `symmetric`
    says that no such value matters.

    With `adders`, sums are added in bit-vectors. Searches are much faster where sums are stored in
    the state, but no proof can use the laws of counting."""
    return Grounding(system, members, properties, symmetric=symmetric, adders=adders)


def _either(condition: Condition, then: Term, otherwise: Term) -> Term:
    if isinstance(condition, bool):
        return then if condition else otherwise
    return If(condition, then, otherwise)


def _connected(parts: Iterable[Condition], *, is_and: bool) -> Condition:
    """Stops at the first part that decides it."""
    kept = []
    for part in parts:
        if part is (not is_and):
            return part
        kept.append(part)
    return all_of(*kept) if is_and else any_of(*kept)


def _lowest(domain: Domain) -> int:
    return (domain.low or 0) if isinstance(domain, fo.Numbers) else 0


def _encoded(value: Any, domain: Domain, sort: Sort) -> Value:
    if isinstance(sort, Single):
        return 0 if value is None else int(1 << value)
    held: Any = _default(_inner(domain)) if value is None else value
    if isinstance(sort, Enumeration):
        return sort.names.index(str(held))
    return bool(held) if isinstance(sort, Boolean) else int(held)


def _decoded(value: Value, domain: Domain, sort: Sort) -> Scalar:
    if isinstance(sort, Single):
        return value.bit_length() - 1 if value else None
    if isinstance(domain, fo.Labels):
        return domain.names[value]
    return value + _lowest(domain) if isinstance(sort, Enumeration) else value
