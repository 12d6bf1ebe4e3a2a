"""The values of first-order terms in one interpretation, without a solver."""

from collections.abc import Iterator, Mapping
from itertools import product
from typing import Any, assert_never

from quorate.system.first_order.terms import (
    Interpretation,
    Op,
    Scalar,
    Sizes,
    Symbol,
    Term,
    Transition,
    Window,
    default,
    values,
)


def evaluate(
    term: Term,
    interpretation: Interpretation,
    sizes: Sizes,
    variables: Mapping[Term, Scalar] | None = None,
    window: Window = None,
) -> Any:
    """The value of a term under an interpretation. `variables` has the values of the free
    variables. A symbol that is applied outside its bounds has one of its other values: formulas do
    not depend on which."""
    variables = variables or {}
    done: dict[Term, Any] = dict(variables)

    def visit(term: Term) -> Any:
        if term not in done:
            done[term] = compute(term)
        return done[term]

    def instances(term: Term) -> Iterator[Any]:
        bound, body = term.arguments
        for value in values(bound.domain, sizes, window):
            yield evaluate(body, interpretation, sizes, {**variables, bound: value}, window)

    def compute(term: Term) -> Any:
        arguments = map(visit, term.arguments)
        match term.op:
            case Op.LITERAL:
                return term.data
            case Op.VARIABLE:
                raise KeyError(f"the variable {term.data} has no value")
            case Op.APPLY:
                return value_at(interpretation, term.data, tuple(arguments))
            case Op.NOT:
                return not next(arguments)
            case Op.AND:
                return all(arguments)
            case Op.OR:
                return any(arguments)
            case Op.IF:
                return visit(term.arguments[1 if next(arguments) else 2])
            case Op.EQUAL:
                return next(arguments) == next(arguments)
            case Op.LESS:
                return next(arguments) < next(arguments)
            case Op.ADD:
                return sum(arguments)
            case Op.MULTIPLY:
                return next(arguments) * next(arguments)
            case Op.DIVIDE:
                dividend, divisor = arguments
                return dividend // divisor if divisor else 0
            case Op.SOME:
                return next(arguments)
            case Op.OR_ELSE:
                return next((value for value in arguments if value is not None), None)
            case Op.FORALL:
                return all(instances(term))
            case Op.EXISTS:
                return any(instances(term))
            case Op.SUM:
                return sum(instances(term))
            case Op.MIN | Op.MAX:
                present = (value for value in instances(term) if value is not None)
                return (min if term.op is Op.MIN else max)(present, default=None)
            case _:
                assert_never(term.op)

    return visit(term)


def value_at(interpretation: Interpretation, symbol: Symbol, row: tuple[Scalar, ...]) -> Any:
    table = interpretation[symbol]
    try:
        # Not `row in table`: the table of a solver's model computes rows on demand.
        return table[row]
    except KeyError:
        return default(symbol.result).data if symbol.is_sparse else next(iter(table.values()))


def rows(symbol: Symbol, sizes: Sizes, window: Window = None) -> Iterator[tuple[Scalar, ...]]:
    """Yields every tuple of arguments for the symbol."""
    return product(*(values(domain, sizes, window) for domain in symbol.arguments))


def successor(
    action: Transition,
    state: Interpretation,
    arguments: Interpretation,
    sizes: Sizes,
    window: Window = None,
) -> Interpretation | None:
    """The state after the action; None if its guard is false."""
    before = {**state, **arguments}
    if not evaluate(action.guard, before, sizes, window=window):
        return None

    def table(symbol: Symbol, update: Term) -> Iterator[tuple[tuple[Scalar, ...], Scalar]]:
        for row in rows(symbol, sizes, window):
            keys = dict(zip(symbol.parameters, row, strict=True))
            value = evaluate(update, before, sizes, keys, window)
            if is_listed(symbol, value):
                yield row, value

    return dict(state) | {s: dict(table(s, update)) for s, update in action.updates.items()}


def is_listed(symbol: Symbol, value: Scalar) -> bool:
    """Whether the symbol's table needs a row for this value."""
    return not symbol.is_sparse or value != default(symbol.result).data
