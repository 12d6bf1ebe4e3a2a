"""Translates first-order terms to SMT-LIB, with a free sort for each sort that has no fixed size.

Every finite model of a formula is a model of its translation, so `unsat` holds for every size. With
all sizes fixed and no sum over the integers, the translation is exact.

- Labels and the members of a fixed sort are enumerations, and binders over them are written out.
- A `Maybe` is a Boolean and a value, which keeps formulas in or near EPR.
- The order of a sort is a relation with the axioms of a total order.
- MIN and MAX are functions of their free variables, with axioms that hold since sorts are finite.
- A sum over a free sort is such a function without axioms; `counting.laws` has what is true of it.
- The same goes for MIN, MAX and sums over the integers, if they have finitely many terms.

Names in the text are made here. Nothing that a user or a certificate wrote reaches a solver.
"""

import re
from collections.abc import Iterable, Sequence
from functools import cache
from itertools import count
from typing import NamedTuple, assert_never

from quorate.system.counting.laws import split
from quorate.system.first_order import terms as fo
from quorate.system.first_order.finiteness import has_finite_support
from quorate.system.first_order.small_counts import without_counting
from quorate.system.first_order.terms import (
    Domain,
    Labels,
    Maybe,
    Members,
    Numbers,
    Op,
    Sizes,
    Symbol,
    Term,
    Truth,
)

RESERVED = "!"
"""What the names of symbols begin with that proofs introduce."""

_FEW = 16
"""Quantifiers over at most this many numbers are written out."""

_MOST_SUMMANDS = 4096
_LONG = 160
"""A longer text is given a name, so that shared terms are written once."""


class UntranslatableError(ValueError):
    """A term has no meaning for every size. The message says why."""


def skolemized(formulas: Iterable[Term]) -> list[Term]:
    """The formulas with a new constant for each existential quantifier outside all others. They
    are satisfiable in the same sizes, and more of their sums have no free variable."""
    results, constants = [], 0
    for formula in formulas:
        result, constants = skolemized_from(formula, RESERVED, constants)
        results.append(result)
    return results


@fo.memoized
def skolemized_from(formula: Term, prefix: str, first: int) -> tuple[Term, int]:
    """Returns the formula with constants that are numbered from `first`, and the next number."""
    numbers = count(first)

    def visit(term: Term, is_positive: bool) -> Term:
        if not term.height:
            return term
        if term.op is Op.NOT:
            return fo.not_(visit(term.arguments[0], not is_positive))
        if term.op in (Op.AND, Op.OR):
            return fo.rebuilt(term, tuple(visit(part, is_positive) for part in term.arguments))
        if term.op is (Op.EXISTS if is_positive else Op.FORALL):
            bound, body = term.arguments
            witness = Symbol(f"{prefix}{next(numbers)}", (), bound.domain)
            return visit(fo.substituted(body, {bound: witness()}), is_positive)
        return term

    return visit(formula, True), next(numbers)


@fo.memoized
def within_bounds(symbol: Symbol) -> Term:
    """A formula saying that all values of the symbol are within its bounds."""
    return fo.closed(within(symbol(*symbol.parameters), symbol.result))


def within(term: Term, domain: Domain) -> Term:
    match domain:
        case Numbers(low, high):
            return fo.and_(
                fo.TRUE if low is None else fo.not_(fo.less(term, fo.number(low))),
                fo.TRUE if high is None else fo.not_(fo.less(fo.number(high), term)),
            )
        case Maybe(Numbers(low, high) as inner):
            return within(fo.or_else(term, fo.number((high or 0) if low is None else low)), inner)
        case _:
            return fo.TRUE


class Text(NamedTuple):
    """The text of a term. `present` is that of the formula that it is not None."""

    value: str
    present: str = "true"


class Translation:
    """Writes closed formulas. Their texts need the `declarations`, which only grow."""

    def __init__(self, fixed: Sizes) -> None:
        self.fixed = fixed
        self.declarations: list[str] = []
        self._names: dict[object, str] = {}
        self._expanded: dict[Term, Term] = {}
        self._texts: dict[Term, Text] = {}
        self._needs: dict[Term, tuple[list[Term], list[Term]]] = {}

    def restarted(self) -> Translation:
        """Returns a translation without declarations that shares this one's analysis of terms."""
        other = Translation(self.fixed)
        other._expanded, other._needs = self._expanded, self._needs
        return other

    def script(self, formulas: Sequence[Term], remarks: Iterable[str] = ()) -> str:
        """What asks a solver whether the formulas can all be true."""
        texts = [self.formula(term) for term in (*self.needs(formulas)[0], *formulas) or [fo.TRUE]]
        lines = [
            *(f"; {_plain(remark, ' ')}" for remark in remarks),
            "(set-logic ALL)",
            *self.declarations,
            *(f"(assert {text})" for text in texts),
            "(check-sat)",
        ]
        return "\n".join(lines) + "\n"

    def formula(self, term: Term) -> str:
        return self.text(self.expanded(term)).value

    def needs(self, formulas: Iterable[Term]) -> tuple[list[Term], list[Term]]:
        """The axioms of the formulas, and the sums in both, as `fo.generalized` writes them."""
        waiting, axioms, sums = [*formulas], dict[Term, None](), dict[Term, None]()
        for formula in waiting:
            if formula not in self._needs:
                self._needs[formula] = self._own_needs(formula)
            own_axioms, own_sums = self._needs[formula]
            waiting += (axiom for axiom in own_axioms if axiom not in axioms)
            axioms |= dict.fromkeys(own_axioms)
            sums |= dict.fromkeys(own_sums)
        return [*axioms], [*sums]

    def _own_needs(self, formula: Term) -> tuple[list[Term], list[Term]]:
        axioms, sums = list[Term](), list[Term]()
        waiting, seen = [self.expanded(formula)], set[object]()
        while waiting:
            term = waiting.pop()
            if term in seen:
                continue
            seen.add(term)
            if term.op in (Op.SUM, Op.MIN, Op.MAX) and not has_finite_support(term):
                raise UntranslatableError(f"a {term.op.value} runs over infinitely many numbers")
            if term.op is Op.SUM:
                sums.append(fo.generalized(term))
            elif term.op in (Op.MIN, Op.MAX):
                axioms.append(_extremum(fo.generalized(term)))
            else:
                waiting += term.arguments
                if term.op is Op.APPLY and term.data not in seen:
                    seen.add(term.data)
                    axioms.append(within_bounds(term.data))
                elif term.op is Op.LITERAL and self.is_free(term.domain):
                    axioms.append(_is_least(term))
                elif term.op is Op.LESS and self.is_free(term.arguments[0].domain):
                    axioms += _total_order(term.arguments[0].domain)
        return [axiom for axiom in dict.fromkeys(axioms) if axiom is not fo.TRUE], sums

    def is_free(self, domain: Domain) -> bool:
        return isinstance(domain, Members) and domain.name not in self.fixed

    def expanded(self, term: Term) -> Term:
        """The same without binders over small domains or a `Maybe`, and with simple sums."""
        if not term.height or term.op in (Op.MIN, Op.MAX):
            return term
        if term not in self._expanded:
            if term.op in fo.BINDERS:
                self._expanded[term] = self._expanded_binder(term.op, *term.arguments)
            elif quantified := without_counting(term):
                self._expanded[term] = self.expanded(quantified)
            else:
                self._expanded[term] = fo.rebuilt(term, tuple(map(self.expanded, term.arguments)))
        return self._expanded[term]

    def _expanded_binder(self, op: Op, bound: Term, body: Term) -> Term:
        domain = bound.domain
        join = {Op.FORALL: fo.and_, Op.EXISTS: fo.or_, Op.SUM: fo.add}[op]
        if isinstance(domain, Maybe):
            inner = fo.fresh(domain.inner)
            absent = fo.substituted(body, {bound: fo.literal(None, domain)})
            present = fo.bind(op, inner, fo.substituted(body, {bound: fo.some(inner)}))
            return join(self.expanded(absent), self.expanded(present))
        if self.is_free(domain):
            body = self.expanded(body)
            return split(bound, body) if op is Op.SUM else fo.bind(op, bound, body)
        if op is Op.SUM and fo.is_infinite(domain):
            # The laws compare only sums over one domain, so its bounds become a condition.
            number = fo.fresh(Numbers())
            summand = self.expanded(fo.substituted(body, {bound: number}))
            return split(number, fo.if_(within(number, domain), summand, fo.number(0)))
        if isinstance(domain, Numbers):
            most = _MOST_SUMMANDS if op is Op.SUM else _FEW
            if domain.low is None or domain.high is None or domain.high - domain.low >= most:
                if op is Op.SUM:
                    raise UntranslatableError(f"a sum runs over more than {most} numbers")
                return fo.bind(op, bound, self.expanded(body))
        literals = (fo.literal(value, domain) for value in fo.values(domain, self.fixed))
        return join(*(self.expanded(fo.substituted(body, {bound: value})) for value in literals))

    def text(self, term: Term) -> Text:
        """The SMT-LIB text of a term that is `expanded`."""
        if term not in self._texts:
            value, present = self._written(term)
            self._texts[term] = Text(
                self._shared(term, value, term.domain), self._shared(term, present, Truth())
            )
        return self._texts[term]

    def _written(self, term: Term) -> Text:
        if term.op is Op.SUM:
            return self._sum(term)
        if term.op in (Op.MIN, Op.MAX):
            general, free = fo.generalized(term), fo.free_in_order(term)
            domains = [variable.domain for variable in free]
            return self._applied(general, term.op.value, domains, term.domain, free)
        texts = [self.text(argument) for argument in term.arguments]
        values = [text.value for text in texts]
        match term.op:
            case Op.LITERAL:
                return self._literal(term)
            case Op.VARIABLE:
                return Text(self._name(term, "x"))
            case Op.APPLY:
                symbol = term.data
                return self._applied(
                    symbol, symbol.name, symbol.arguments, symbol.result, term.arguments
                )
            case Op.NOT | Op.AND | Op.OR | Op.ADD | Op.MULTIPLY:
                return Text(_call(term.op.value, *values))
            case Op.IF:
                return Text(_if(*values), _if(values[0], texts[1].present, texts[2].present))
            case Op.EQUAL:
                return Text(_equal(*texts))
            case Op.LESS:
                return Text(self._less(term.arguments[0].domain, *values))
            case Op.DIVIDE:
                left, right = values
                negative = f"(ite (< {right} 0) (div (- {left}) (- {right})) 0)"
                if term.arguments[1].op is Op.LITERAL and term.arguments[1].data > 0:
                    return Text(f"(div {left} {right})")
                return Text(f"(ite (< 0 {right}) (div {left} {right}) {negative})")
            case Op.SOME:
                return Text(values[0])
            case Op.OR_ELSE:
                return Text(_if(texts[0].present, *values))
            case Op.FORALL | Op.EXISTS:
                bound = term.arguments[0]
                guard = within(bound, bound.domain)
                body = values[1]
                if guard is not fo.TRUE:
                    body = _call(
                        "=>" if term.op is Op.FORALL else "and", self.text(guard).value, body
                    )
                return Text(f"({term.op.value} (({values[0]} {self.sort(bound.domain)})) {body})")
            case _:
                assert_never(term.op)

    def _sum(self, term: Term) -> Text:
        """Translates a sum to a function application. Constant members are arguments too, so
        `votes[c]` and `votes[x]` share a function."""
        members = [
            part
            for part in leaves(term)
            if part in term.free or (part.op is Op.APPLY and self.is_free(part.domain))
        ]
        named = {part: fo.variable(f"${n}", part.domain) for n, part in enumerate(members)}
        general = fo.substituted(
            term,
            {part: new for part, new in named.items() if part.op is Op.VARIABLE},
            {part.data: new for part, new in named.items() if part.op is Op.APPLY},
        )
        domains = tuple(part.domain for part in members)
        return self._applied((general, domains), "sum", domains, term.domain, members)

    def _literal(self, term: Term) -> Text:
        match term.domain:
            case Truth():
                return Text("true" if term.data else "false")
            case Numbers():
                return Text(f"{term.data:d}" if term.data >= 0 else f"(- {-term.data:d})")
            case Labels(names):
                return Text(f"{self.sort(term.domain)}_{names.index(term.data)}")
            case Members(name):
                if self.is_free(term.domain) and term.data == 0:
                    return Text(self.filler(term.domain))
                if term.data not in range(self.fixed.get(name, 0)):
                    raise UntranslatableError(f"it names a member of {name}")
                return Text(f"{self.sort(term.domain)}_{term.data:d}")
            case Maybe(inner):
                return Text(self.filler(inner), "false")
            case _:
                assert_never(term.domain)

    def filler(self, domain: Domain) -> str:
        """The value that goes with None. Of a free sort it is member 0, which every size has."""
        return self.function(("none", self.sort(domain)), "none", (), domain)

    def _less(self, domain: Domain, left: str, right: str) -> str:
        if self.is_free(domain):
            return _call(
                self.function(("<", domain), "less", (domain, domain), Truth()), left, right
            )
        if not isinstance(domain, Members):
            return f"(< {left} {right})"
        members = [f"{self.sort(domain)}_{index}" for index in range(self.fixed[domain.name])]
        cases = (
            f"(and (= {left} {low}) (= {right} {high}))"
            for index, low in enumerate(members)
            for high in members[index + 1 :]
        )
        return _call("or", "false", "false", *cases)

    def _applied(
        self,
        key: object,
        hint: str,
        domains: Sequence[Domain],
        result: Domain,
        arguments: Sequence[Term],
    ) -> Text:
        sorts, texts = list[Domain](), list[str]()
        for domain, (value, present) in zip(domains, map(self.text, arguments), strict=True):
            if isinstance(domain, Maybe):
                sorts += (Truth(), domain.inner)
                texts += (present, _if(present, value, self.filler(domain.inner)))
            else:
                sorts.append(domain)
                texts.append(value)
        value = _call(self.function(key, hint, sorts, result), *texts)
        if not isinstance(result, Maybe):
            return Text(value)
        return Text(
            value, _call(self.function(("has", key), f"has {hint}", sorts, Truth()), *texts)
        )

    def function(self, key: object, hint: str, arguments: Sequence[Domain], result: Domain) -> str:
        if key not in self._names:
            signature = f"({' '.join(map(self.sort, arguments))}) {self.sort(result)}"
            self.declarations.append(f"(declare-fun {self._name(key, hint)} {signature})")
        return self._names[key]

    def sort(self, domain: Domain) -> str:
        match domain:
            case Truth():
                return "Bool"
            case Numbers():
                return "Int"
            case Maybe(inner):
                return self.sort(inner)
            case Labels() | Members() if domain in self._names:
                return self._names[domain]
            case Labels() | Members():
                name = self._name(domain, domain.name if isinstance(domain, Members) else "Label")
                if self.is_free(domain):
                    self.declarations.append(f"(declare-sort {name} 0)")
                else:
                    values = enumerate(fo.values(domain, self.fixed))
                    cases = " ".join(f"({name}_{index})" for index, _ in values)
                    self.declarations.append(f"(declare-datatypes (({name} 0)) (({cases})))")
                return name
            case _:
                assert_never(domain)

    def _name(self, key: object, hint: str) -> str:
        """The number after the sign makes it unique, and no solver has a name with that sign."""
        return self._names.setdefault(key, f"{_plain(hint, '_')}!{len(self._names)}")

    def _shared(self, term: Term, text: str, domain: Domain) -> str:
        if len(text) <= _LONG:
            return text
        free = [(self.text(x).value, self.sort(x.domain)) for x in fo.free_in_order(term)]
        parameters = " ".join(f"({name} {sort})" for name, sort in free)
        sort, name = self.sort(domain), self._name(object(), "part")
        self.declarations.append(f"(define-fun {name} ({parameters}) {sort} {text})")
        return _call(name, *(name for name, _ in free))


def leaves(*terms: Term) -> list[Term]:
    """The parts without arguments, in the order in which they first occur."""
    return [term for term in fo.subterms(terms) if not term.arguments]


def _plain(text: str, gap: str) -> str:
    return gap.join(re.findall(r"[A-Za-z][A-Za-z0-9]*", text))[:80] or "c"


def _call(function: str, *arguments: str) -> str:
    return f"({function} {' '.join(arguments)})" if arguments else function


def _if(condition: str, then: str, otherwise: str) -> str:
    if condition == "true" or then == otherwise:
        return then
    return otherwise if condition == "false" else f"(ite {condition} {then} {otherwise})"


def _equal(left: Text, right: Text) -> str:
    same = f"(= {left.value} {right.value})"
    if left.present == right.present == "true":
        return same
    if "false" in (left.present, right.present):
        return f"(= {left.present} {right.present})"
    if "true" in (left.present, right.present):
        return f"(and {left.present} {right.present} {same})"
    return f"(and (= {left.present} {right.present}) (=> {left.present} {same}))"


@cache
def _total_order(domain: Domain) -> tuple[Term, ...]:
    x, y, z = (fo.variable(name, domain) for name in ("$0", "$1", "$2"))
    return (
        fo.closed(fo.not_(fo.and_(fo.less(x, y), fo.less(y, x)))),
        fo.closed(fo.implies(fo.and_(fo.less(x, y), fo.less(y, z)), fo.less(x, z))),
        fo.closed(fo.or_(fo.less(x, y), fo.equal(x, y), fo.less(y, x))),
    )


def _is_least(member: Term) -> Term:
    if not (isinstance(member.domain, Members) and member.domain.ordered):
        return fo.TRUE
    return fo.forall(member.domain, lambda x: fo.not_(fo.less(x, member)))


def _extremum(term: Term) -> Term:
    """The axiom that a minimum or maximum is None or one of the values, with no value beyond it."""
    bound, body = term.arguments
    assert isinstance(term.domain, Maybe)
    none = fo.literal(None, term.domain)
    unused = Symbol(f"{RESERVED}unused", (), term.domain.inner)()
    value, best = fo.or_else(body, unused), fo.or_else(term, unused)
    beyond = fo.less(value, best) if term.op is Op.MIN else fo.less(best, value)
    bounded = fo.or_(fo.equal(body, none), fo.not_(fo.or_(fo.equal(term, none), beyond)))
    attained = fo.or_(fo.equal(term, none), fo.bind(Op.EXISTS, bound, fo.equal(body, term)))
    return fo.closed(fo.and_(attained, fo.bind(Op.FORALL, bound, bounded)))
