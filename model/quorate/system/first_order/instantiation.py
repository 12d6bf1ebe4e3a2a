"""Instances of hypotheses, which a proof may add to them.

A hypothesis that holds for all members holds for any chosen one, so a wrong choice can only leave
an obligation undecided. The code that chooses is therefore not trusted.
"""

from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from quorate.errors import EvidenceError
from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import Op, Symbol, Term
from quorate.system.first_order.translation import RESERVED, skolemized_from, within


class Instantiation(NamedTuple):
    """A term for each universal quantifier of the hypothesis, in the order of the text. None
    leaves a quantifier in place. The `number` is in the names of the instance's witnesses."""

    number: int
    hypothesis: Term
    terms: tuple[Term | None, ...]


def instances(hypotheses: Sequence[Term], instantiations: Iterable[Instantiation]) -> list[Term]:
    """The instances, with a new constant for each outer existential quantifier. Raises
    `EvidenceError` for one that need not follow from the hypotheses."""
    results, mentioned = list[Term](), set[Symbol]()
    for number, hypothesis, terms in instantiations:
        prefix = f"{RESERVED}{number:d}."
        mentioned.update(symbol for term in filter(None, terms) for symbol in term.symbols)
        if hypothesis not in hypotheses:
            raise EvidenceError("a hint instantiates a formula that is not a hypothesis")
        if any(term.free for term in filter(None, terms)):
            raise EvidenceError("a hint instantiates a hypothesis with a variable")
        if any(symbol.name.startswith(prefix) for symbol in mentioned):
            raise EvidenceError("a hint has a witness that is not new")
        results.append(skolemized_from(instantiated(hypothesis, terms), prefix, 0)[0])
        mentioned |= results[-1].symbols
    return results


def instantiated(formula: Term, terms: Iterable[Term | None]) -> Term:
    """The formula with the terms in the place of its universal quantifiers. These are those that
    only connectives and other universal quantifiers enclose."""
    remaining = iter(terms)

    def visit(part: Term, is_positive: bool, values: Mapping[Term, Term]) -> Term:
        if part.op is Op.NOT:
            return fo.not_(visit(part.arguments[0], not is_positive, values))
        if part.op in (Op.AND, Op.OR):
            return fo.rebuilt(part, tuple(visit(x, is_positive, values) for x in part.arguments))
        if part.op is not (Op.FORALL if is_positive else Op.EXISTS):
            return fo.substituted(part, values)
        (bound, body), term = part.arguments, next(remaining, None)
        value = term or fo.fresh(bound.domain)
        if fo.unbounded(value.domain) != fo.unbounded(bound.domain):
            raise EvidenceError("a hint instantiates a hypothesis with a term of another sort")
        body = visit(body, is_positive, {**values, bound: value})
        if term is None:
            return fo.bind(part.op, value, body)
        return (fo.implies if is_positive else fo.and_)(within(term, bound.domain), body)

    return visit(formula, True, {})
