"""Terms with others in the place of parts of them."""

from collections.abc import Iterable

import z3

from quorate.system.variables import Term


def replaced(term: Term, pairs: Iterable[tuple[Term, Term]]) -> Term:
    """`term` with each first element of a pair replaced by the second, all at the same time.

    z3's own Python function compares the sorts of each pair, and then its library does the same
    again. For the renamings of a step, this takes twenty times as long as everything else. Raises
    `z3.Z3Exception` if the sorts of a pair differ.
    """
    # The arrays hold only addresses, which do not keep the terms alive.
    kept = tuple(pairs)
    if not kept:
        return term
    array, context = z3.Ast * len(kept), term.ctx
    olds, news = array(*[old.ast for old, _ in kept]), array(*[new.ast for _, new in kept])
    found = z3.Z3_substitute(context.ref(), term.ast, len(kept), olds, news)
    if isinstance(term, z3.BoolRef):
        return z3.BoolRef(found, context)
    return z3.z3._to_expr_ref(found, context)
