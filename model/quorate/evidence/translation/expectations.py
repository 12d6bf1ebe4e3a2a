"""Decides whether terms have their expected values in one concrete state.

A symbol without a table is a hidden input, such as a pick of `q.choose`, and may have any value.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from itertools import combinations
from typing import NamedTuple

from quorate.spec.compiler.layout import Row
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import Evaluation, Scope, SparseTable
from quorate.system.first_order.solver import Solver, Undecided, Unsatisfiable
from quorate.system.first_order.terms import Domain, Op, Scalar, Symbol, Term
from quorate.system.first_order.translation import UntranslatableError

Tables = Mapping[Symbol, SparseTable]

QUICK, PATIENT = 10_000, 300_000
"""Limits on the terms that one expectation may compute."""
SOLVER_WORK = 4000
"""A call of z3 counts as much as computing this many terms."""
SOLVER_SECONDS = 30
"""z3's resource limit ends a call much sooner, except in a rare query whose work it undercounts."""
_WIDE = 40
"""A range with more numbers is enumerated only within a window, like all integers."""


class Fact(NamedTuple):
    """A term and its expected value. If the term updates a `symbol`, this is about one `row`."""

    term: Term
    value: Scalar = True
    symbol: Symbol | None = None
    row: Row = ()

    @property
    def variables(self) -> Mapping[Term, Scalar]:
        return dict(zip(_parameters(self.symbol), self.row, strict=True))


@fo.memoized
def _parameters(symbol: Symbol | None) -> Sequence[Term]:
    return symbol.parameters if symbol else ()


class TooMuchWork(Exception):
    """Raised to abandon one sample."""


@dataclass
class Expectation:
    """Facts that must hold together for some values of the hidden inputs."""

    facts: Sequence[Fact]
    tables: Tables
    sizes: fo.Sizes
    work: int = 0
    picks: dict[Symbol, SparseTable] = field(default_factory=dict)
    """The hidden inputs with which the facts hold, if the expectation `is_evaluated`."""
    is_evaluated: bool = False

    def is_met(self, most_work: int, solver: Callable[[], Solver]) -> bool:
        """Evaluate the facts. Raises `TooMuchWork` if that does not give a certain answer."""
        narrow = _Search(self, None, most_work)
        if narrow.succeeds():
            return True
        if not narrow.has_used_window:
            return False
        # The window may have caused the mismatch, so a wider window and z3 get a say.
        reach = max(narrow.largest, *map(abs, self.window)) + 2
        is_too_wide = reach > most_work
        try:
            if not is_too_wide and _Search(self, range(-reach, reach), most_work).succeeds():
                return True
        except TooMuchWork:
            is_too_wide = True
        answer = self.is_met_in_smt(solver())
        if answer is None and is_too_wide:
            raise TooMuchWork
        return bool(answer)

    def seems_met(self, most_work: int) -> bool:
        """Evaluate the facts once, for a caller that can do without a certain answer."""
        with suppress(TooMuchWork):
            return _Search(self, None, most_work).succeeds()
        return False

    @cached_property
    def window(self) -> list[int]:
        """The numbers and the list positions in the state and the facts, with their neighbours."""
        scalars = [*scalars_in(self.tables)]
        for fact in self.facts:
            scalars += scalars_in({fact.symbol: {fact.row: fact.value}} if fact.symbol else {})
        numbers = {0}
        for scalar, domain in scalars:
            if type(scalar) is int and not isinstance(domain, fo.Members):
                numbers.update((scalar - 1, scalar, scalar + 1), range(min(scalar, 8)))
        return sorted(numbers)

    def is_met_in_smt(self, solver: Solver) -> bool | None:
        """Ask z3, which may not know. The solver's free sorts get exactly the state's members."""
        fixed = solver.translation.fixed

        def constant(value: Scalar, domain: Domain) -> Term:
            if isinstance(domain, fo.Maybe) and value is not None:
                return fo.some(constant(value, domain.inner))
            if isinstance(domain, fo.Members) and domain.name not in fixed and value:
                return Symbol(f"member {value}", (), domain)()
            return fo.literal(value, domain)

        def definition(symbol: Symbol) -> Term:
            term = fo.default(symbol.result)
            for row, value in sorted(self.tables[symbol].items(), key=repr):
                keys = map(constant, row, symbol.arguments)
                is_row = fo.and_(*map(fo.equal, symbol.parameters, keys))
                term = fo.if_(is_row, constant(value, symbol.result), term)
            return fo.closed(fo.equal(symbol(*symbol.parameters), term))

        def equation(fact: Fact) -> Term:
            keys = {key: constant(value, key.domain) for key, value in fact.variables.items()}
            return fo.equal(fo.substituted(fact.term, keys), constant(fact.value, fact.term.domain))

        facts = fo.and_(*map(equation, self.facts))
        formulas = [facts, *(definition(s) for s in self.tables if s in facts.symbols)]
        for sort in (sort for sort in solver.sorts if sort.name not in fixed):
            members = [constant(number, sort) for number in range(self.sizes[sort.name])]
            formulas += _has_only(sort, members)
        self.work += SOLVER_WORK
        with suppress(UntranslatableError, RecursionError):
            answer = solver.check([fo.and_(*formulas)], SOLVER_SECONDS, attempts=1)
            if not isinstance(answer, Undecided):
                return not isinstance(answer, Unsatisfiable)
        return None


def _has_only(sort: fo.Members, members: Sequence[Term]) -> Iterator[Term]:
    yield fo.forall(sort, lambda other: fo.or_(*(fo.equal(other, member) for member in members)))
    for pair in combinations(members, 2):
        yield fo.less(*pair) if sort.ordered else fo.not_(fo.equal(*pair))


def is_wide(domain: Domain) -> bool:
    match domain:
        case fo.Maybe(inner):
            return is_wide(inner)
        case fo.Numbers(low, high):
            return low is None or high is None or high - low > _WIDE
    return False


def scalars_in(tables: fo.Interpretation) -> Iterator[tuple[Scalar, Domain]]:
    """Yield every key and value in the tables, with its domain."""
    for symbol, table in tables.items():
        for row, value in table.items():
            yield from zip((*row, value), (*symbol.arguments, symbol.result), strict=True)


def is_in(value: Scalar, domain: Domain) -> bool:
    match domain, value:
        case fo.Maybe(inner), _:
            return value is None or is_in(value, inner)
        case fo.Numbers(low, high), int(number):
            return (low is None or low <= number) and (high is None or number <= high)
        case fo.Labels(names), _:
            return value in names
    return value is not None


def values_in(domain: Domain, sizes: fo.Sizes, window: Iterable[int]) -> list[Scalar]:
    """List the values of a domain, or only those in the window if the domain is wide."""
    if not is_wide(domain):
        return [*fo.values(domain, sizes)]
    candidates = dict.fromkeys((fo.default(domain).data, *window))
    return [value for value in candidates if is_in(value, domain)]


class _Search(Evaluation):
    """Evaluates the facts, and backtracks over the rows of the hidden inputs that they read."""

    def __init__(self, expectation: Expectation, window: fo.Window, most_work: int) -> None:
        symbols = set[Symbol]().union(*(fact.term.symbols for fact in expectation.facts))
        self._picks = {s: _Picks(s, self) for s in symbols.difference(expectation.tables)}
        super().__init__({**expectation.tables, **self._picks}, expectation.sizes, window)
        self._expectation, self._most_work = expectation, most_work
        self._domains: dict[Domain, Sequence[Scalar]] = {}
        self.untried: list[tuple[_Picks, Row, list[Scalar]]] = []
        """The other values for each row that has been picked, in the order of the picks."""
        self.has_used_window = False

    def succeeds(self) -> bool:
        expectation = self._expectation
        try:
            while not self._all_hold(expectation.facts):
                if not self._backtrack():
                    return False
        finally:
            expectation.work += self.work
        expectation.is_evaluated = True
        expectation.picks = {s: SparseTable(s, rows.items()) for s, rows in self._picks.items()}
        return True

    def _all_hold(self, facts: Iterable[Fact]) -> bool:
        self._check_work()
        outer = Scope(self, {})
        return all(Scope(self, fact.variables, outer)[fact.term] == fact.value for fact in facts)

    def _backtrack(self) -> bool:
        while self.untried:
            table, row, others = self.untried[-1]
            if others:
                table[row] = others.pop(0)
                return True
            del table[row], self.untried[-1]
        return False

    def _check_work(self) -> None:
        if self.work > self._most_work:
            raise TooMuchWork

    def values_of(self, domain: Domain) -> Sequence[Scalar]:
        if domain not in self._domains:
            self.has_used_window |= is_wide(domain)
            window = (self.window or self._expectation.window) if is_wide(domain) else ()
            self._domains[domain] = values_in(domain, self.sizes, window)
        return self._domains[domain]

    def options_for(self, pick: Symbol) -> Sequence[Scalar]:
        """An int that is looked up in a set is at first taken to be in that set."""
        tables = self._expectation.tables
        columns = [c for c in _columns(self._expectation.facts[0].term, pick) if c[0] in tables]
        if self.window or not (columns and is_wide(pick.result)):
            return self.values_of(pick.result)
        self.has_used_window = True
        keys = {row[column] for relation, column in columns for row in tables[relation]}
        return values_in(pick.result, self.sizes, sorted(key for key in keys if type(key) is int))

    def bound_values(self, binder: Term, scope: Scope) -> Iterable[Scalar]:
        """A binder over the items of a set skips the other values, of which there can be many."""
        self._check_work()
        variable = binder.arguments[0]
        for relation, column, keys in _ranges(binder):
            if (table := self._expectation.tables.get(relation)) is not None:
                rows: Iterable[Row] = table
                for position, key in keys:
                    rows = [row for row in rows if row[position] == scope[key]]
                present = sorted({row[column] for row in rows}, key=repr)
                return [value for value in present if is_in(value, variable.domain)]
        return self.values_of(variable.domain)


class _Picks(dict[Row, Scalar]):
    def __init__(self, symbol: Symbol, search: _Search) -> None:
        self._symbol, self._search = symbol, search

    def __missing__(self, row: Row) -> Scalar:
        self[row], *others = self._search.options_for(self._symbol)
        self._search.untried.append((self, row, others))
        return self[row]


@fo.memoized
def applications(term: Term) -> tuple[Term, ...]:
    """List the parts of a term that apply a symbol."""
    inner = (own for part in term.arguments if part.symbols for own in applications(part))
    return tuple(dict.fromkeys((term, *inner) if term.op is Op.APPLY else inner))


@fo.memoized
def _columns(term: Term, constant: Symbol) -> list[tuple[Symbol, int]]:
    atoms = (atom for atom in applications(term) if atom.domain == fo.Truth())
    return [(a.data, n) for a in atoms for n, key in enumerate(a.arguments) if key.data == constant]


@fo.memoized
def _ranges(binder: Term) -> list[tuple[Symbol, int, list[tuple[int, Term]]]]:
    """List the relations that contain every value of the bound variable that matters.

    Each relation comes with the variable's column, and the columns that are known already.
    """
    variable, body = binder.arguments
    ranges = []
    for atom, inner in _required_atoms(body, binder.op is not Op.FORALL, frozenset()):
        if variable in atom.arguments and variable not in inner:
            columns = enumerate(atom.arguments)
            keys = [(n, key) for n, key in columns if key.free.isdisjoint({variable, *inner})]
            ranges.append((atom.data, atom.arguments.index(variable), keys))
    return ranges


def _required_atoms(
    term: Term, wanted: bool, bound: frozenset[Term]
) -> Iterator[tuple[Term, frozenset[Term]]]:
    """Yield the atoms that hold if the term is as `wanted`, with the variables that are bound
    around them. The term counts as false if it is False, a summand of 0, or None."""
    parts = term.arguments
    match term.op, wanted:
        case Op.APPLY, True if term.domain == fo.Truth():
            yield term, bound
        case Op.NOT, _:
            yield from _required_atoms(parts[0], not wanted, bound)
        case (Op.AND, True) | (Op.OR, False):
            for part in parts:
                yield from _required_atoms(part, wanted, bound)
        case Op.IF, True if parts[2].op is Op.LITERAL and not parts[2].data:
            yield from _required_atoms(parts[0], wanted, bound)
        case (Op.EXISTS | Op.SUM | Op.MIN | Op.MAX, True) | (Op.FORALL, False):
            yield from _required_atoms(parts[1], wanted, bound | {parts[0]})
