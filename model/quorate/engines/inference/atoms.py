"""What inferred lemmas can say: they are universally quantified clauses over these atoms."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache, cached_property
from itertools import combinations, permutations, product
from typing import NamedTuple

from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import (
    Domain,
    FirstOrderSystem,
    Labels,
    Maybe,
    Members,
    Numbers,
    Op,
    Symbol,
    Term,
    Truth,
    subterms,
)
from quorate.system.first_order.translation import within

_MOST_PARAMETERS = 4
"""Of an atom that is more than a variable of the system. Each multiplies its instances."""


@dataclass(frozen=True, eq=False)
class Atom:
    """A formula whose `parameters` are members of sorts or numbers. Of two clauses of one length,
    the one with the lower `cost` is tried first."""

    formula: Term
    parameters: tuple[Term, ...]
    cost: int = 0


class Literal(NamedTuple):
    """An atom about numbered variables, or its negation."""

    atom: Atom
    variables: tuple[int, ...]
    positive: bool


@dataclass(frozen=True, eq=False)
class Cube:
    """A conjunction. As a lemma, it says that no values of the variables satisfy it."""

    literals: tuple[Literal, ...]

    @cached_property
    def domains(self) -> Mapping[int, Domain]:
        """The domains of the variables, in the order of their first use."""
        return {
            variable: parameter.domain
            for literal in self.literals
            for variable, parameter in zip(literal.variables, literal.atom.parameters, strict=True)
        }

    @cached_property
    def stages(self) -> Sequence[Sequence[Literal]]:
        """The literals, grouped by how many of the first variables they need."""
        places = {variable: place + 1 for place, variable in enumerate(self.domains)}
        stages: list[list[Literal]] = [[] for _ in range(len(places) + 1)]
        for literal in self.literals:
            stages[max(map(places.__getitem__, literal.variables), default=0)].append(literal)
        return stages

    @property
    def cost(self) -> tuple[int, int]:
        atoms = sum(literal.atom.cost for literal in self.literals)
        return len(self.literals), atoms + len(self.domains)

    @cached_property
    def lemma(self) -> Term:
        variables = {number: fo.fresh(domain) for number, domain in self.domains.items()}
        disjuncts = []
        for atom, numbers, positive in self.literals:
            arguments = zip(atom.parameters, (variables[n] for n in numbers), strict=True)
            formula = fo.substituted(atom.formula, dict(arguments))
            disjuncts.append(fo.not_(formula) if positive else formula)
        clause = fo.or_(*disjuncts)
        for variable in reversed(variables.values()):
            clause = fo.bind(Op.FORALL, variable, clause)
        return clause


def as_atom(formula: Term, cost: int = 1) -> Atom:
    """The atom of a formula or its negation, with canonical names for the free variables."""
    formula = formula.arguments[0] if formula.op is Op.NOT else formula
    names = {v: fo.variable(f"#{n}", v.domain) for n, v in enumerate(fo.free_in_order(formula))}
    return Atom(fo.substituted(formula, names), tuple(names.values()), cost)


def violation(invariant: Term) -> Cube:
    """The cube whose lemma is the closed formula."""
    while invariant.op is Op.FORALL and isinstance(invariant.arguments[0].domain, Members):
        bound, body = invariant.arguments
        invariant = fo.substituted(body, {bound: fo.fresh(bound.domain)})
    atom = Atom(invariant, fo.free_in_order(invariant))
    return Cube((Literal(atom, tuple(range(len(atom.parameters))), False),))


def constants(roots: Iterable[Term]) -> list[Term]:
    """The numbers and members that the terms name, other than in the place of None."""
    parts = (part for term in subterms(roots) if not _is_unwrapped(term) for part in term.arguments)
    literals = (part for part in dict.fromkeys(parts) if part.op is Op.LITERAL)
    return [term for term in literals if isinstance(term.domain, Members | Numbers)]


def formulas(system: FirstOrderSystem) -> list[Term]:
    """The guards and updates of all actions."""
    return [term for action in system.actions for term in (action.guard, *action.updates.values())]


def formulas_of(properties: Iterable[fo.Invariant | fo.StepInvariant]) -> list[Term]:
    terms: list[Term] = []
    for claim in properties:
        terms += [claim.formula] if isinstance(claim, fo.Invariant) else claim.formulas.values()
    return terms


def rewritten[Claim: fo.Invariant | fo.StepInvariant](
    claim: Claim, rewrite: Callable[[Term], Term]
) -> Claim:
    if isinstance(claim, fo.Invariant):
        return replace(claim, formula=rewrite(claim.formula))
    return replace(claim, formulas={name: rewrite(own) for name, own in claim.formulas.items()})


def conjuncts(formula: Term) -> list[Term]:
    if formula.op is Op.AND:
        return [conjunct for part in formula.arguments for conjunct in conjuncts(part)]
    if formula.op is Op.FORALL:
        bound, body = formula.arguments
        return [fo.bind(Op.FORALL, bound, conjunct) for conjunct in conjuncts(body)]
    return [formula]


def axioms(system: FirstOrderSystem) -> list[Term]:
    """What the start says about the constants."""
    changing = {symbol for action in system.actions for symbol in action.updates}
    return [part for part in conjuncts(system.initial) if part.symbols.isdisjoint(changing)]


def total_orders(system: FirstOrderSystem) -> Iterator[Symbol]:
    """The relations of which an axiom says that they hold one way or the other, like `<=`."""
    for axiom in axioms(system):
        for symbol in axiom.symbols:
            if len(symbol.arguments) == 2 and len(set(symbol.arguments)) == 1:
                x, y = map(fo.fresh, symbol.arguments)
                if symbol.result == Truth() and axiom is fo.closed(
                    fo.or_(symbol(x, y), symbol(y, x))
                ):
                    yield symbol


class Vocabulary:
    """The atoms of a system and its properties, in `levels` that each extend the one before.

    The first has the variables, comparisons of their values, and the system's comparisons of sums,
    such as majorities, said of every set in the state. The second adds the quantified formulas of
    the system, and the third new ones. Solvers decide lemmas of the lower levels more reliably.
    """

    def __init__(self, system: FirstOrderSystem, properties: Sequence[Term]) -> None:
        self._system, self._state = system, frozenset(system.variables)
        self._changing = {symbol for action in system.actions for symbol in action.updates}
        self._terms = list(subterms([*properties, *formulas(system)]))
        self._lengths = _lengths(system)
        self._atoms: dict[Term, Atom] = {}
        self._levels: list[tuple[Atom, ...]] = []

    def level(self, number: int) -> tuple[Atom, ...]:
        makers = (self._add_quantifier_free, self._add_own_quantified, self._add_new_quantified)
        for add in makers[len(self._levels) : number + 1]:
            add()
            self._levels.append(tuple(self._atoms.values()))
        return self._levels[number]

    def _add(self, formula: Term, cost: int) -> None:
        """Adds the formula as an atom, with variables for the parameters of actions, and for each
        case of other variables."""
        inputs = [s for s in _symbols(formula) if s not in self._state]
        if any(symbol.arguments for symbol in inputs):
            return
        # The system reads the value of a Maybe only where it has one, so an atom must say that.
        unwrapped = (t.arguments[0] for t in subterms([formula]) if _is_unwrapped(t))
        absent = [_is_none(term) for term in unwrapped if term.free <= formula.free]
        formula = fo.and_(*map(fo.not_, absent[::-1]), formula)
        formula = fo.substituted(formula, {}, {s: fo.fresh(s.result) for s in inputs})
        formula = _over_all_integers(self._within_lists(formula))
        free = fo.free_in_order(formula)
        if len(free) > _MOST_PARAMETERS and cost:
            return
        for cases in product(*(_cases(variable.domain) for variable in free)):
            case = fo.substituted(formula, dict(zip(free, cases, strict=True)))
            if case.op is not Op.LITERAL:
                atom = as_atom(case, cost)
                self._atoms.setdefault(atom.formula, atom)

    def _within_lists(self, formula: Term) -> Term:
        """Add the condition that each list item which the formula reads exists."""
        conditions = []
        for item in subterms([formula]):
            if item.op is Op.APPLY and item.data in self._lengths and item.free <= formula.free:
                length = self._lengths[item.data]
                *keys, position = item.arguments[: len(length.arguments) + 1]
                conditions += [within(position, fo.POSITIONS), fo.less(position, length(*keys))]
        return fo.and_(*conditions, formula)

    def _add_quantifier_free(self) -> None:
        applied = [_applied(symbol) for symbol in self._system.variables]
        domains: dict[Domain, None] = dict.fromkeys(self._system.sorts)
        for symbol in self._system.variables:
            numbers = (inner(domain) for domain in symbol.arguments if _is_number(domain))
            domains |= dict.fromkeys(Numbers() if fo.is_infinite(d) else d for d in numbers)
        for term in applied:
            if isinstance(term.domain, Truth):
                self._add(term, 0)
                continue
            if isinstance(term.domain, Maybe):
                self._add(_is_none(term), 0)
            if not _is_number(term.domain):
                self._add(fo.equal(term, fo.fresh(term.domain)), 0)
        self._plain = tuple(self._atoms.values())
        for domain in domains:
            self._compare(fo.fresh(domain), fo.fresh(domain))
        values = [t for t in applied if isinstance(inner(t.domain), Members | Numbers)]
        literals = constants([*self._terms, self._system.initial])
        literals += [fo.number(0)] if Numbers() in domains else []
        variables = [fo.fresh(domain) for domain in domains]
        keys = _used_as_keys(self._terms, self._system)
        self._unlike_keys = [t for t in values if t.data not in keys and Numbers() in domains]
        for left, right in (
            *(
                (value, variable)
                for value, variable in product(values, variables)
                if variable.domain != Numbers() or value not in self._unlike_keys
            ),
            *combinations(values, 2),
            *((term, _applied(term.data)) for term in values if term.arguments),
            *((term, _at_other_position(term)) for term in values if term.data in self._lengths),
            *product([*values, *variables], literals),
        ):
            self._compare(left, right)
        for relation, value in product(applied, values):
            if isinstance(relation.domain, Truth) and len(value.arguments) <= 1:
                self._compose(relation, value)
        for term in self._terms:
            if self._is_atomic(term) and _is_simple(term):
                self._add(term, 1)
        for term in self._terms:
            if term.op in (Op.EQUAL, Op.LESS) and term.height:
                self._count_other_sets(term)

    def _is_atomic(self, term: Term) -> bool:
        is_formula = isinstance(term.domain, Truth) and not term.symbols.isdisjoint(self._state)
        return is_formula and term.op not in (Op.AND, Op.OR, Op.NOT, Op.IF)

    def _compare(self, left: Term, right: Term) -> None:
        domain = inner(left.domain)
        if domain != inner(right.domain) and not (_is_number(domain) and _is_number(right.domain)):
            return
        cost = int(bool(left.symbols and right.symbols))
        if left.data in self._lengths and right.op is Op.LITERAL and right.data:
            cost = 2  # Comparing each item with a number can imitate the order of a few items.
        if isinstance(left.domain, Maybe) or isinstance(right.domain, Maybe):
            self._add(fo.equal(_maybe(left), _maybe(right)), cost)
        else:
            # Excluding one of infinitely many keys or positions rarely helps, unlike a bound.
            is_key = any(t.op is Op.VARIABLE and t.domain == Numbers() for t in (left, right))
            self._add(fo.equal(left, right), cost + is_key)
        if isinstance(domain, Members) and not domain.ordered:
            return
        for low, high in ((left, right), (right, left)):
            below = _below(low, high)
            if below is not None:
                self._add(below, cost)

    def _compose(self, relation: Term, value: Term) -> None:
        """The relation with the value for one argument, and that of the value for another."""
        if isinstance(value.domain, Maybe):
            value = fo.or_else(value, fo.literal(0, value.domain.inner))
        for place in relation.arguments:
            if place.domain != value.domain or not isinstance(place.domain, Members):
                continue
            composed = fo.substituted(relation, {place: value})
            if not value.free:
                self._add(composed, 1)
            for key, other in product(value.free, relation.arguments):
                if other is not place and other.domain == key.domain:
                    self._add(fo.substituted(composed, {key: other}), 1)

    def _count_other_sets(self, comparison: Term) -> None:
        """The comparison with each set of the state in the place of one that it counts."""
        for total in subterms([comparison]):
            if total.op is not Op.SUM or total.arguments[1].op is not Op.IF:
                continue
            bound, body = total.arguments
            if body.arguments[0].symbols <= self._state - self._changing:
                continue
            for member, formula in self._sets(self._plain):
                if member.domain == bound.domain and formula.symbols & self._changing:
                    condition = fo.substituted(formula, {member: bound})
                    counted = fo.bind(Op.SUM, bound, fo.if_(condition, *body.arguments[1:]))
                    self._add(replaced(comparison, total, counted), 2)

    def _sets(self, atoms: Iterable[Atom]) -> Iterator[tuple[Term, Term]]:
        """Each atom as a condition on each of its parameters that is a member of a sort."""
        for atom in atoms:
            names = {parameter: fo.fresh(parameter.domain) for parameter in atom.parameters}
            formula = fo.substituted(atom.formula, names)
            yield from ((v, formula) for v in names.values() if isinstance(v.domain, Members))

    def _add_own_quantified(self) -> None:
        # An axiom such as "some node has the highest id" describes a member that lemmas may need.
        descriptions = (axiom for axiom in axioms(self._system) if axiom.op is Op.EXISTS)
        for term in (*self._terms, *subterms(descriptions)):
            if self._is_atomic(term) and not _is_simple(term):
                self._add(term, 2)
        for value in self._unlike_keys:
            self._compare(value, fo.fresh(Numbers()))
        for item in map(_applied, self._system.variables):
            if item.data.arguments[-1:] == (fo.POSITIONS,) and isinstance(item.domain, Maybe):
                has = fo.equal(item, fo.some(fo.fresh(item.domain.inner)))
                self._add(fo.bind(Op.EXISTS, item.arguments[-1], self._within_lists(has)), 2)

    def _add_new_quantified(self) -> None:
        sets = list(self._sets(a for a in self._plain if a.formula.op is Op.APPLY))
        for member, formula in sets:
            self._add(fo.bind(Op.EXISTS, member, formula), 3)
            self._add(fo.bind(Op.FORALL, member, formula), 3)
            for other in fo.free_in_order(formula):
                if other is not member and isinstance(other.domain, Members):
                    self._add(fo.bind(Op.EXISTS, member, fo.bind(Op.EXISTS, other, formula)), 3)
        for (member, formula), (other, second) in permutations(sets, 2):
            if member.domain == other.domain and formula is not second:
                shared = fo.substituted(second, {other: member})
                for both in (fo.and_(formula, shared), fo.and_(formula, fo.not_(shared))):
                    if both.symbols & self._changing and len(both.free) <= _MOST_PARAMETERS:
                        self._add(fo.bind(Op.EXISTS, member, both), 4)


def _used_as_keys(terms: Sequence[Term], system: FirstOrderSystem) -> set[Symbol | None]:
    """Return the symbols whose values may be copied to, or compared with, a key or a position.

    Comparing any other number with a position gives lemmas that hold only by accident.
    """

    @cache
    def sources(*parts: Term) -> set[Symbol | None]:
        """None stands for a key or a position."""
        found = set[Symbol | None]()
        for part in (part for part in parts if _is_number(part.domain)):
            if part.op in (Op.APPLY, Op.VARIABLE):
                found.add(part.data if part.op is Op.APPLY else None)
            else:
                found |= sources(*part.arguments[part.op in fo.BINDERS :])
        return found

    groups = [sources(*term.arguments) for term in terms if term.op in (Op.EQUAL, Op.LESS)]
    groups += ({None, *sources(*term.arguments)} for term in terms if term.op is Op.APPLY)
    groups += ({s, *sources(value)} for a in system.actions for s, value in a.updates.items())
    keys: set[Symbol | None] = {None}
    while joined := [group for group in groups if group & keys and group - keys]:
        keys.update(*joined)
    return keys


def _lengths(system: FirstOrderSystem) -> dict[Symbol, Symbol]:
    """Map each symbol for the items of a list to that for its length, as the lemmas relate them."""
    lengths: dict[Symbol, Symbol] = {}
    for binder in subterms(lemma.formula for lemma in system.lemmas):
        if binder.op is Op.FORALL and (position := binder.arguments[0]).domain == fo.POSITIONS:
            uses = [term for term in subterms([binder]) if position in term.arguments]
            limits = [term.arguments[1] for term in uses if term.op is Op.LESS]
            for item, limit in product(uses, limits):
                keys = (*limit.arguments, position)
                if item.op is limit.op is Op.APPLY and item.arguments[: len(keys)] == keys:
                    lengths.setdefault(item.data, limit.data)
    return lengths


def _over_all_integers(formula: Term) -> Term:
    """Let positions range over all integers, so that one variable can be a position and a key."""
    for variable in fo.free_in_order(formula):
        if isinstance(variable.domain, Numbers) and fo.is_infinite(variable.domain):
            number = fo.fresh(Numbers())
            renamed = fo.substituted(formula, {variable: number})
            formula = fo.and_(within(number, variable.domain), renamed)
    return formula


def _symbols(term: Term) -> Iterable[Symbol]:
    return dict.fromkeys(t.data for t in subterms([term]) if t.op is Op.APPLY)


def _is_simple(formula: Term) -> bool:
    """Whether all binders are sums, and none counts a set with a member added or removed."""
    for term in subterms([formula]):
        if term.op is Op.SUM:
            bound, body = term.arguments
            if any(t.op is Op.EQUAL and bound in t.arguments for t in subterms([body])):
                return False
        elif term.op in fo.BINDERS:
            return False
    return True


def _applied(symbol: Symbol) -> Term:
    return symbol(*map(fo.fresh, symbol.arguments))


def _at_other_position(item: Term) -> Term:
    return fo.substituted(item, {item.arguments[-1]: fo.fresh(item.arguments[-1].domain)})


def inner(domain: Domain) -> Domain:
    return domain.inner if isinstance(domain, Maybe) else domain


def _is_number(domain: Domain) -> bool:
    return isinstance(inner(domain), Numbers)


def _is_none(term: Term) -> Term:
    return fo.equal(term, fo.literal(None, term.domain))


def _is_unwrapped(term: Term) -> bool:
    return term.op is Op.OR_ELSE and term.arguments[1].op is Op.LITERAL


def _maybe(term: Term) -> Term:
    return term if isinstance(term.domain, Maybe) else fo.some(term)


def _below(low: Term, high: Term) -> Term | None:
    """A formula saying that both have a value and `low` is lower. Only one may be a `Maybe`."""
    match low.domain, high.domain:
        case Maybe(), Maybe():
            return None
        case Maybe(), _:
            return fo.less(fo.or_else(low, high), high)
        case _, Maybe():
            return fo.less(low, fo.or_else(high, low))
        case _:
            return fo.less(low, high)


def _cases(domain: Domain) -> list[Term]:
    """Terms that together have every value; members and numbers are a variable."""
    match domain:
        case Truth() | Labels():
            return [fo.literal(value, domain) for value in fo.values(domain, {})]
        case Maybe(inner):
            return [fo.literal(None, domain), *map(fo.some, _cases(inner))]
        case _:
            return [fo.fresh(domain)]


def replaced(term: Term, old: Term, new: Term) -> Term:
    """The term with `new` in the place of `old`, except under binders."""
    if term is old:
        return new
    if not term.height or term.op in fo.BINDERS:
        return term
    return fo.rebuilt(term, tuple(replaced(argument, old, new) for argument in term.arguments))
