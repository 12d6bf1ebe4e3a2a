"""Transition systems in many-sorted first-order logic, with sums.

A spec is compiled to one. It says nothing about how many members a sort has, so it can be grounded
to a `System` of one size, proved for all sizes, or printed in another language.

The state is a tuple of symbols: constants, relations and functions over scalar domains. Terms are
interned and bound variables have canonical names, so terms that differ only in those names are the
same object.
"""

import enum
import itertools
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any, assert_never, cast
from weakref import WeakValueDictionary

from quorate.errors import UnsupportedTermError
from quorate.system.actions import ActionKind


def memoized[Function: Callable[..., Any]](function: Function) -> Function:
    """Keeps the latest results of a pure function of terms. Terms are interned, so looking one up
    is much faster than building it again."""
    return cast(Function, lru_cache(maxsize=4096)(function))


@dataclass(frozen=True)
class Truth:
    """The domain of False and True."""


@dataclass(frozen=True)
class Labels:
    """An enumeration. Its values are the `names`."""

    names: tuple[str, ...]


@dataclass(frozen=True)
class Members:
    """A sort: finite and not empty. Its values are the numbers of its members, from 0. They can be
    compared only if it is `ordered`."""

    name: str
    ordered: bool = False


@dataclass(frozen=True)
class Numbers:
    """The integers from `low` to `high`; None is no bound. Bounds restrict symbols and bound
    variables. Arithmetic is exact, and terms of different `Numbers` can be mixed."""

    low: int | None = None
    high: int | None = None


@dataclass(frozen=True)
class Maybe:
    """The values of `inner`, and None."""

    inner: Truth | Labels | Members | Numbers


type Domain = Truth | Labels | Members | Numbers | Maybe
type Scalar = bool | int | str | None
type Sizes = Mapping[str, int]
"""The number of members of each sort, by its name."""
type Window = Iterable[int] | None
"""Finitely many numbers that stand in for all integers. No proof may rest on a window."""

POSITIONS = Numbers(0)
"""The domain of the length of a list, and of the positions in it."""


@dataclass(frozen=True)
class Symbol:
    """A state variable or a parameter of an action: a total function, or a constant.

    A symbol that `is_sparse` has infinitely many arguments, but differs from the `default` of its
    result at only finitely many of them. A set of ints and the items of a list are sparse.
    """

    name: str
    arguments: tuple[Domain, ...]
    result: Domain
    is_sparse: bool = False

    def __hash__(self) -> int:
        return hash(self.name)

    def __call__(self, *arguments: Term) -> Term:
        return _term(Op.APPLY, self.result, arguments, self)

    @property
    def parameters(self) -> tuple[Term, ...]:
        """The variables that stand for the arguments in the new value of this symbol."""
        return tuple(variable(f"${n}", domain) for n, domain in enumerate(self.arguments))


type Interpretation = Mapping[Symbol, Mapping[tuple[Scalar, ...], Scalar]]
"""The value of each symbol for all its arguments. A sparse symbol need not list its defaults."""


class Op(enum.Enum):
    __hash__ = object.__hash__  # That of Enum is slow.

    LITERAL = "literal"
    VARIABLE = "variable"
    APPLY = "apply"
    NOT = "not"
    AND = "and"
    OR = "or"
    IF = "if"
    EQUAL = "="
    LESS = "<"
    ADD = "+"
    MULTIPLY = "*"
    DIVIDE = "//"
    """Rounds down, as in Python. Division by 0 gives 0."""
    SOME = "some"
    """A value as one of `Maybe` its domain."""
    OR_ELSE = "or else"
    """The value in the first argument, a `Maybe`; the second argument if that is None."""
    FORALL = "forall"
    EXISTS = "exists"
    SUM = "sum"
    MIN = "min"
    MAX = "max"
    """The body of MIN and MAX is a `Maybe`. None is left out, and is the result if all are."""


BINDERS = frozenset({Op.FORALL, Op.EXISTS, Op.SUM, Op.MIN, Op.MAX})
"""Their arguments are a variable and the body."""


@dataclass(frozen=True, eq=False, slots=True, weakref_slot=True)
class Term:
    """A first-order term, made by the functions below. `data` is the value of a literal, the name
    of a variable, or the symbol that is applied."""

    op: Op
    domain: Domain
    arguments: tuple[Term, ...]
    data: Any
    free: frozenset[Term] = field(init=False, repr=False)
    """The variables that no binder in it binds."""
    symbols: frozenset[Symbol] = field(init=False, repr=False)
    height: int = field(init=False, repr=False)
    """The deepest nesting of binders."""

    def __post_init__(self) -> None:
        # Computed now, from the arguments, so that a deep term needs no recursion later.
        free = frozenset({self}) if self.op is Op.VARIABLE else _EMPTY
        symbols = frozenset({self.data}) if self.op is Op.APPLY else _EMPTY
        height = 0
        for argument in self.arguments:
            # Most terms can share the sets of an argument.
            if not argument.free <= free:
                free = free | argument.free if free else argument.free
            if not argument.symbols <= symbols:
                symbols = symbols | argument.symbols if symbols else argument.symbols
            height = max(height, argument.height)
        if self.op in BINDERS:
            free, height = free - {self.arguments[0]}, height + 1
        object.__setattr__(self, "free", free)
        object.__setattr__(self, "symbols", symbols)
        object.__setattr__(self, "height", height)

    def __reduce__(self) -> tuple[Any, ...]:
        return _term, (self.op, self.domain, self.arguments, self.data)


_EMPTY = frozenset[Any]()
_TRUTH = Truth()
_TERMS: WeakValueDictionary[tuple[Any, ...], Term] = WeakValueDictionary()
_FRESH = itertools.count()


def _term(op: Op, domain: Domain, arguments: tuple[Term, ...] = (), data: Any = None) -> Term:
    key = (op, domain, arguments, data)
    term = _TERMS.get(key)
    if term is None:
        term = _TERMS[key] = Term(op, domain, arguments, data)
    return term


def literal(value: Scalar, domain: Domain) -> Term:
    """A literal of `Members` names one member, so the system is no longer about every size."""
    if isinstance(domain, Maybe) and value is not None:
        return some(literal(value, domain.inner))
    return _term(Op.LITERAL, Numbers() if isinstance(domain, Numbers) else domain, data=value)


def number(value: int) -> Term:
    return literal(value, Numbers())


TRUE, FALSE = literal(True, Truth()), literal(False, Truth())


@memoized
def default(domain: Domain) -> Term:
    """The value that stands in where there is none."""
    match domain:
        case Truth():
            return FALSE
        case Labels(names):
            return literal(names[0], domain)
        case Numbers(low, high):
            return number(min(high or 0, 0) if low is None else low)
        case Members():
            return literal(0, domain)
        case Maybe():
            return literal(None, domain)


def is_infinite(domain: Domain) -> bool:
    inner = domain.inner if isinstance(domain, Maybe) else domain
    return isinstance(inner, Numbers) and None in (inner.low, inner.high)


def variable(name: str, domain: Domain) -> Term:
    return _term(Op.VARIABLE, domain, data=name)


def fresh(domain: Domain) -> Term:
    """A variable that occurs nowhere yet. Bind it or replace it before a term is stored."""
    return variable(f"?{next(_FRESH)}", domain)


@memoized
def not_(term: Term) -> Term:
    if term.op is Op.LITERAL:
        return FALSE if term.data else TRUE
    return term.arguments[0] if term.op is Op.NOT else _term(Op.NOT, _TRUTH, (term,))


def _connective(op: Op, neutral: Term, absorbing: Term, terms: tuple[Term, ...]) -> Term:
    parts: dict[Term, None] = {}
    for term in terms:
        if term is absorbing:
            return absorbing
        if term.op is op:
            parts |= dict.fromkeys(term.arguments)
        elif term is not neutral:
            parts[term] = None
    if len(parts) < 2:
        return next(iter(parts), neutral)
    if any(part.op is Op.NOT and part.arguments[0] in parts for part in parts):
        return absorbing
    return _term(op, _TRUTH, tuple(parts))


@memoized
def and_(*terms: Term) -> Term:
    return _connective(Op.AND, TRUE, FALSE, terms)


@memoized
def or_(*terms: Term) -> Term:
    return _connective(Op.OR, FALSE, TRUE, terms)


def implies(premise: Term, conclusion: Term) -> Term:
    return or_(not_(premise), conclusion)


def unbounded(domain: Domain) -> Domain:
    """Terms can be mixed if this is the same for their domains."""
    match domain:
        case Numbers():
            return Numbers()
        case Maybe(Numbers()):
            return Maybe(Numbers())
        case _:
            return domain


def _common(left: Term, right: Term) -> Domain:
    if unbounded(left.domain) != unbounded(right.domain):
        raise TypeError(f"{left.domain} and {right.domain} cannot be mixed")
    return left.domain if left.domain == right.domain else unbounded(left.domain)


@memoized
def if_(condition: Term, then: Term, otherwise: Term) -> Term:
    domain = _common(then, otherwise)
    if condition is TRUE or then is otherwise:
        return then
    if condition is FALSE:
        return otherwise
    if then is TRUE or otherwise is FALSE:
        return or_(condition, otherwise) if then is TRUE else and_(condition, then)
    if then is FALSE or otherwise is TRUE:
        return and_(not_(condition), otherwise) if then is FALSE else implies(condition, then)
    return _term(Op.IF, domain, (condition, then, otherwise))


@memoized
def equal(left: Term, right: Term) -> Term:
    _common(left, right)
    if left is right:
        return TRUE
    if left.op is right.op is Op.SOME:
        return equal(left.arguments[0], right.arguments[0])
    if {left.op, right.op} <= {Op.LITERAL, Op.SOME}:
        return literal(left.op is right.op and left.data == right.data, Truth())
    for constant, other in ((left, right), (right, left)):
        if constant in (TRUE, FALSE):
            return other if constant is TRUE else not_(other)
    return _term(Op.EQUAL, Truth(), (left, right))


@memoized
def less(left: Term, right: Term) -> Term:
    """The formula `left < right`, for numbers or for members of an ordered sort."""
    _common(left, right)
    if left.op is right.op is Op.LITERAL:
        return literal(left.data < right.data, Truth())
    return FALSE if left is right else _term(Op.LESS, Truth(), (left, right))


def add(*terms: Term) -> Term:
    constant = sum(term.data for term in terms if term.op is Op.LITERAL)
    parts = [term for term in terms if term.op is not Op.LITERAL]
    if constant or not parts:
        parts.append(number(constant))
    return _term(Op.ADD, Numbers(), tuple(parts)) if len(parts) > 1 else parts[0]


def multiply(left: Term, right: Term) -> Term:
    if left.op is right.op is Op.LITERAL:
        return number(left.data * right.data)
    return _term(Op.MULTIPLY, Numbers(), (left, right))


def divide(left: Term, right: Term) -> Term:
    if left.op is right.op is Op.LITERAL:
        return number(left.data // right.data if right.data else 0)
    return _term(Op.DIVIDE, Numbers(), (left, right))


@memoized
def some(term: Term) -> Term:
    if isinstance(term.domain, Maybe):
        raise TypeError("a Maybe cannot hold a Maybe")
    return _term(Op.SOME, Maybe(term.domain), (term,))


@memoized
def or_else(maybe: Term, default: Term) -> Term:
    if maybe.op in (Op.SOME, Op.LITERAL):
        return maybe.arguments[0] if maybe.op is Op.SOME else default
    _common(maybe, some(default))
    return _term(Op.OR_ELSE, unbounded(default.domain), (maybe, default))


@memoized
def bind(op: Op, bound: Term, body: Term) -> Term:
    """The binder `op` of the variable `bound`, which gets a name that no binder in the body has."""
    if bound not in body.free and (op is not Op.SUM or body is number(0)):
        return body
    taken = {free.data for free in body.free - {bound}}
    names = (f"_{height}" for height in itertools.count(body.height + 1))
    canonical = variable(next(name for name in names if name not in taken), bound.domain)
    body = substituted(body, {bound: canonical})
    return _term(op, unbounded(body.domain), (canonical, body))


def _binder(op: Op) -> Callable[[Domain, Callable[[Term], Term]], Term]:
    def over(domain: Domain, body: Callable[[Term], Term]) -> Term:
        bound = fresh(domain)
        return bind(op, bound, body(bound))

    return over


forall, exists, sum_, min_, max_ = map(_binder, (Op.FORALL, Op.EXISTS, Op.SUM, Op.MIN, Op.MAX))


@memoized
def rebuilt(term: Term, arguments: tuple[Term, ...]) -> Term:
    """The same operation on other arguments."""
    match term.op:
        case Op.LITERAL | Op.VARIABLE:
            return term
        case Op.APPLY:
            return _term(Op.APPLY, term.domain, arguments, term.data)
        case Op.FORALL | Op.EXISTS | Op.SUM | Op.MIN | Op.MAX:
            return bind(term.op, *arguments)
        case _:
            return _MAKE[term.op](*arguments)


_MAKE: Mapping[Op, Callable[..., Term]] = {
    Op.NOT: not_,
    Op.AND: and_,
    Op.OR: or_,
    Op.IF: if_,
    Op.EQUAL: equal,
    Op.LESS: less,
    Op.ADD: add,
    Op.MULTIPLY: multiply,
    Op.DIVIDE: divide,
    Op.SOME: some,
    Op.OR_ELSE: or_else,
}


def unsimplified(op: Op, arguments: tuple[Term, ...], symbol: Symbol | None = None) -> Term:
    """Builds the term exactly as it was stored. Raises `TypeError` unless the sorts fit."""
    domain: Domain
    sorts = [unbounded(argument.domain) for argument in arguments]
    match op, sorts:
        case Op.APPLY, _ if symbol and sorts == [*map(unbounded, symbol.arguments)]:
            domain = symbol.result
        case (Op.NOT, [_]) | (Op.AND | Op.OR, [_, _, *_]) if {*sorts} == {Truth()}:
            domain = Truth()
        case (Op.MULTIPLY | Op.DIVIDE, [_, _]) | (Op.ADD, [_, _, *_]) if {*sorts} == {Numbers()}:
            domain = Numbers()
        case Op.IF, [Truth(), _, _]:
            domain = _common(*arguments[1:])
        case (Op.EQUAL, [left, right]) | (Op.LESS, [Numbers() | Members() as left, right]) if (
            left == right
        ):
            domain = Truth()
        case Op.SOME, [_]:
            return some(*arguments)
        case Op.OR_ELSE, [Maybe(inner), default] if inner == default:
            domain = default
        case (
            (Op.FORALL | Op.EXISTS, [_, Truth()])
            | (Op.SUM, [_, Numbers()])
            | (Op.MIN | Op.MAX, [_, Maybe(Numbers() | Members())])
        ) if arguments[0].op is Op.VARIABLE:
            domain = sorts[1]
        case _:
            raise TypeError(f"the arguments of {op.value} have the wrong sorts")
    return _term(op, domain, arguments, symbol)


def substituted(
    term: Term, variables: Mapping[Term, Term], symbols: Mapping[Symbol, Term] | None = None
) -> Term:
    """`term` with free variables replaced, and symbols replaced by terms over their `parameters`,
    all at once."""
    if term in variables:
        return variables[term]
    if not symbols and term.free.isdisjoint(variables):
        return term
    return _substituted(term, tuple(variables.items()), tuple(symbols.items()) if symbols else ())


@memoized
def _substituted(
    term: Term,
    new_variables: tuple[tuple[Term, Term], ...],
    new_symbols: tuple[tuple[Symbol, Term], ...],
) -> Term:
    return _Substitution(dict(new_variables), dict(new_symbols)).visit(term)


class _Substitution:
    def __init__(self, variables: Mapping[Term, Term], symbols: Mapping[Symbol, Term]) -> None:
        self._variables, self._symbols = variables, symbols
        self._replaced = frozenset(symbols)
        self._done = dict(variables)
        self._brought = _EMPTY.union(*[value.free for value in variables.values()])
        self._only_renames = not symbols and all(v.op is Op.VARIABLE for v in variables.values())

    def visit(self, term: Term) -> Term:
        if term in self._done:
            return self._done[term]
        variables, symbols = self._variables, self._symbols
        if term.free.isdisjoint(variables) and term.symbols.isdisjoint(self._replaced):
            return term
        if term.op in BINDERS:
            bound, body = term.arguments
            if self._only_renames and bound not in self._brought and bound not in variables:
                result = _term(term.op, term.domain, (bound, self.visit(body)))
            else:
                opened = fresh(bound.domain)
                result = bind(
                    term.op, opened, substituted(body, {**variables, bound: opened}, symbols)
                )
        elif symbols and term.op is Op.APPLY and term.data in symbols:
            arguments = zip(term.data.parameters, map(self.visit, term.arguments), strict=True)
            result = substituted(symbols[term.data], dict(arguments))
        else:
            result = rebuilt(term, tuple(map(self.visit, term.arguments)))
        self._done[term] = result
        return result


def subterms(roots: Iterable[Term]) -> Iterator[Term]:
    """Yields each subterm once, in the order of the text."""
    seen, stack = set[Term](), list(roots)[::-1]
    while stack:
        term = stack.pop()
        if term not in seen:
            seen.add(term)
            yield term
            stack += reversed(term.arguments)


@memoized
def free_in_order(term: Term) -> tuple[Term, ...]:
    """The free variables, in the order in which they first occur."""
    order, seen, waiting = list[Term](), set[Term](), [term]
    while waiting and len(order) < len(term.free):
        part = waiting.pop()
        if part not in seen and not part.free.isdisjoint(term.free):
            seen.add(part)
            if part.op is Op.VARIABLE:
                order.append(part)
            waiting += reversed(part.arguments)
    return tuple(order)


@memoized
def generalized(term: Term) -> Term:
    """The term with its free variables named $0, $1, ... in that order."""
    free = enumerate(free_in_order(term))
    return substituted(term, {old: variable(f"${n}", old.domain) for n, old in free})


def closed(formula: Term) -> Term:
    """The formula for all values of its free variables."""
    for free in reversed(free_in_order(formula)):
        formula = bind(Op.FORALL, free, formula)
    return formula


def values(domain: Domain, sizes: Sizes, window: Window = None) -> Iterator[Scalar]:
    """Yields every value of the domain. An infinite domain has only the numbers in the `window`,
    and raises `UnsupportedTermError` without one."""
    match domain:
        case Truth():
            yield from (False, True)
        case Labels(names):
            yield from names
        case Members(name):
            yield from range(sizes[name])
        case Numbers(int(low), int(high)):
            yield from range(low, high + 1)
        case Numbers(low, high):
            if window is None:
                raise UnsupportedTermError("unbounded integers cannot be enumerated")
            yield from (
                n for n in window if (low is None or low <= n) and (high is None or n <= high)
            )
        case Maybe(inner):
            yield None
            yield from values(inner, sizes, window)
        case _:
            assert_never(domain)


@dataclass(frozen=True)
class Transition:
    """An action. It is possible for every value of its `parameters` that satisfies the `guard`.
    `updates` has the new value of each symbol that changes, over that symbol's `parameters`; the
    guard keeps it within the symbol's bounds."""

    name: str
    parameters: tuple[Symbol, ...]
    guard: Term
    updates: Mapping[Symbol, Term]
    kind: ActionKind = ActionKind.CLUSTER

    def after(self, formula: Term) -> Term:
        """What the formula says about the next state, as one about this state."""
        return substituted(formula, {}, self.updates)

    def changes_state(self) -> Term:
        """Return the condition under which the next state differs from this one."""
        differences = []
        for symbol, value in self.updates.items():
            keys = {parameter: fresh(parameter.domain) for parameter in symbol.parameters}
            differs = not_(equal(symbol(*keys.values()), substituted(value, keys)))
            for key in keys.values():
                differs = bind(Op.EXISTS, key, differs)
            differences.append(differs)
        return or_(*differences)


@dataclass(frozen=True)
class Invariant:
    """A closed formula that holds in every reachable state."""

    name: str
    formula: Term


@dataclass(frozen=True)
class StepInvariant:
    """A property of every step. `formulas` has, for each action by name, a formula about the state
    before it and its parameters that holds whenever it is taken."""

    name: str
    formulas: Mapping[str, Term]


@dataclass(frozen=True)
class FirstOrderSystem:
    """A transition system in first-order logic. `initial` is a closed formula. `lemmas` are
    proposed, and are proved or dropped. Variables that no action updates are constants."""

    name: str
    sorts: tuple[Members, ...]
    variables: tuple[Symbol, ...]
    initial: Term
    actions: tuple[Transition, ...]
    lemmas: tuple[Invariant, ...] = ()
