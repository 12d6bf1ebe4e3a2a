"""Rewrites a comparison such as `log.count(entry) <= 1` with quantifiers instead of a sum.

Finding the laws of counting that a proof needs takes models, and z3 rarely finds a model for a sum
over the integers.
"""

from itertools import combinations

from quorate.system.first_order import terms as fo
from quorate.system.first_order.finiteness import has_finite_support
from quorate.system.first_order.terms import Op, Term

_LARGEST = 2


def without_counting(term: Term, *, over_sorts: bool = False) -> Term | None:
    """Return an equivalent formula if the term compares such a count with a small number."""
    if term.op not in (Op.LESS, Op.EQUAL):
        return None
    for total, number in (term.arguments, term.arguments[::-1]):
        if (
            number.op is Op.LITERAL
            and (counted := _counted(total, over_sorts=over_sorts))
            and 0 <= number.data <= _LARGEST
        ):
            reaches, exceeds = (_at_least(number.data + more, *counted) for more in (0, 1))
            if term.op is Op.EQUAL:
                return fo.and_(reaches, fo.not_(exceeds))
            return fo.not_(reaches) if total is term.arguments[0] else exceeds
    return None


def uncounted(formula: Term) -> Term:
    """Say `len(leaders) <= 1` with quantifiers, a form that z3 can use for any size."""
    if not formula.height:
        return formula
    rewritten = without_counting(formula, over_sorts=True)
    return rewritten or fo.rebuilt(formula, tuple(map(uncounted, formula.arguments)))


def _counted(term: Term, *, over_sorts: bool) -> tuple[list[Term], Term] | None:
    """Return the variables and the condition of a finite count, usually over the integers."""
    variables = []
    while term.op is Op.SUM and has_finite_support(term):
        variable, term = term.arguments
        variables.append(variable)
    is_count = term.op is Op.IF and term.arguments[1:] == (fo.number(1), fo.number(0))
    is_wanted = over_sorts or any(fo.is_infinite(variable.domain) for variable in variables)
    are_distinct = len({*variables}) == len(variables)
    return (variables, term.arguments[0]) if is_count and is_wanted and are_distinct else None


def _at_least(count: int, variables: list[Term], condition: Term) -> Term:
    rows = [[fo.fresh(variable.domain) for variable in variables] for _ in range(count)]
    formula = fo.and_(
        *(fo.substituted(condition, dict(zip(variables, row, strict=True))) for row in rows),
        *(fo.not_(fo.and_(*map(fo.equal, *pair))) for pair in combinations(rows, 2)),
    )
    for variable in (variable for row in rows for variable in row):
        formula = fo.bind(Op.EXISTS, variable, formula)
    return formula
