"""The same terms as `z3.And`, `z3.If`, `==` and their like make, but faster.

z3's functions also take Python values, and so look up and compare the sort of every argument. These
take only terms, and leave the sorts to z3's library, which raises `z3.Z3Exception` if they do not
fit. They are for code that makes formulas by the thousand.
"""

from collections.abc import Iterable
from typing import Any

import z3

from quorate.system.variables import Formula, Term


def all_of(formulas: Iterable[Formula]) -> Formula:
    return _joined(z3.Z3_mk_and, tuple(formulas))


def any_of(formulas: Iterable[Formula]) -> Formula:
    return _joined(z3.Z3_mk_or, tuple(formulas))


def negated(formula: Formula) -> Formula:
    return z3.BoolRef(z3.Z3_mk_not(formula.ctx.ref(), formula.ast), formula.ctx)


def equal(one: Term, other: Term) -> Formula:
    return z3.BoolRef(z3.Z3_mk_eq(one.ctx.ref(), one.ast, other.ast), one.ctx)


def unequal(one: Term, other: Term) -> Formula:
    return _joined(z3.Z3_mk_distinct, (one, other))


def choice(condition: Formula, then: Term, otherwise: Term) -> Term:
    context = condition.ctx
    made = z3.Z3_mk_ite(context.ref(), condition.ast, then.ast, otherwise.ast)
    if isinstance(then, z3.BitVecRef):
        return z3.BitVecRef(made, context)
    return z3.z3._to_expr_ref(made, context)


def concatenated(high: Term, low: Term) -> Term:
    return z3.BitVecRef(z3.Z3_mk_concat(high.ctx.ref(), high.ast, low.ast), high.ctx)


def _joined(join: Any, formulas: tuple[Formula, ...]) -> Formula:
    context = formulas[0].ctx if formulas else z3.main_ctx()
    parts = (z3.Ast * len(formulas))(*[formula.ast for formula in formulas])
    return z3.BoolRef(join(context.ref(), len(formulas), parts), context)
