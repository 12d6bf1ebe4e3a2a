"""Terms with others in the place of parts of them."""

from collections.abc import Iterable

import z3

from quorate.system.variables import Term


class Replacement:
    """Replaces the first element of each pair by the second, all at the same time.

    z3's own Python function compares the sorts of each pair, and then its library does the same
    again. For the renamings of a step, this takes twenty times as long as everything else.
    """

    def __init__(self, pairs: Iterable[tuple[Term, Term]]) -> None:
        # The arrays hold only addresses, which do not keep the terms alive.
        self._pairs = tuple(pairs)
        array = z3.Ast * len(self._pairs)
        self._olds = array(*[old.ast for old, _ in self._pairs])
        self._news = array(*[new.ast for _, new in self._pairs])

    def __call__(self, term: Term) -> Term:
        """Raises `z3.Z3Exception` if the sorts of a pair differ."""
        if not self._pairs:
            return term
        context = term.ctx
        found = z3.Z3_substitute(context.ref(), term.ast, len(self._pairs), self._olds, self._news)
        if isinstance(term, z3.BoolRef):
            return z3.BoolRef(found, context)
        return z3.z3._to_expr_ref(found, context)


def replaced(term: Term, pairs: Iterable[tuple[Term, Term]]) -> Term:
    """As `Replacement`, for one term."""
    return Replacement(pairs)(term)
