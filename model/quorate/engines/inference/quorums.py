"""How a system uses quorums: who votes, how many votes are enough, and what orders the ballots."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial

from quorate.engines.inference.atoms import axioms, conjuncts, formulas, replaced, total_orders
from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import Domain, FirstOrderSystem, Op, Term, subterms

type Shape = tuple[int, int, int]
"""How many voters and ballots an instance has, and how many members of each other sort."""

QUORUM = "$quorum"
"""The name of the variable for a quorum that is a member of a sort."""


@dataclass(frozen=True)
class Quorums:
    """Quorums are either counted, or the members of a sort with an axiom that any two meet."""

    system: FirstOrderSystem
    properties: Sequence[Term] = ()

    @cached_property
    def voters(self) -> frozenset[Domain]:
        counts = (term for term in subterms(formulas(self.system)) if term.op is Op.SUM)
        shared = (term for term in subterms(self._intersections) if term.op is Op.EXISTS)
        domains = (binder.arguments[0].domain for binder in (*counts, *shared))
        return frozenset(domain for domain in domains if isinstance(domain, fo.Members))

    @cached_property
    def orders(self) -> dict[Domain, Callable[[Term, Term], Term]]:
        """For each domain that may number the ballots, the formula that one is below another."""
        orders: dict[Domain, Callable[[Term, Term], Term]] = {}
        keys = {domain for symbol in self.system.variables for domain in symbol.arguments}
        for term in subterms(formulas(self.system)):
            if term.op is Op.LESS and (domain := term.arguments[0].domain) in keys - self.voters:
                orders[domain] = fo.less
        for at_most in total_orders(self.system):
            orders[at_most.arguments[0]] = partial(_is_below, at_most)
        return orders

    def sizes(self, shape: Shape) -> dict[str, int]:
        """A size for each sort. A constant such as "no value" gets a member of its own."""
        voters, ballots, others = shape
        named = {symbol.result for symbol in self.system.variables if not symbol.arguments}
        return {
            sort.name: voters
            if sort in self.voters
            else (ballots if sort in self.orders else others) + (sort in named)
            for sort in self.system.sorts
        }

    def tests(self, member: Term, condition: Term) -> list[Term]:
        """Each of the system's tests for a quorum, applied to the members with the condition."""
        tests = []
        for test in filter(_compares_counts, subterms([*formulas(self.system), *self.properties])):
            for count in subterms([test]):
                if count.op is Op.SUM and self._counts_voters(test, count, member.domain):
                    bound, summand = count.arguments
                    counted = fo.substituted(condition, {member: bound})
                    weighted = fo.if_(counted, *summand.arguments[1:])
                    tests.append(replaced(test, count, fo.bind(Op.SUM, bound, weighted)))
        for term in subterms(self._intersections):
            if term.op is Op.APPLY and member.domain in term.data.arguments:
                places = {x: fo.variable(QUORUM, x.domain) for x in term.free}
                places |= {x: member for x in term.free if x.domain == member.domain}
                is_member = fo.substituted(term, places)
                tests.append(fo.bind(Op.FORALL, member, fo.implies(is_member, condition)))
        return [*dict.fromkeys(tests)]

    def _counts_voters(self, test: Term, count: Term, voter: Domain) -> bool:
        """Whether the test compares a changing set of voters with a threshold that is constant."""
        bound, summand = count.arguments
        changing = {symbol for action in self.system.actions for symbol in action.updates}
        constants = set(self.system.variables) - changing
        is_set = bound.domain == voter and summand.op is Op.IF and not count.symbols <= constants
        return is_set and replaced(test, count, fo.number(0)).symbols <= constants

    @cached_property
    def counted(self) -> frozenset[fo.Symbol]:
        """The symbols of the sets that the system counts, or tests all members of."""
        binders = (t for t in subterms(formulas(self.system)) if t.op in (Op.SUM, Op.FORALL))
        counted = {symbol for term in binders if term.height == 1 for symbol in term.symbols}
        for action in self.system.actions:
            given = {x for x in action.parameters if x.arguments and x in counted}
            counted.update(x for x, value in action.updates.items() if value.symbols & given)
        return frozenset(counted)

    @cached_property
    def relaxed(self) -> FirstOrderSystem:
        """The system in which any set may pass for a quorum."""
        kept = (part for part in conjuncts(self.system.initial) if part not in self._intersections)
        actions = tuple(map(_with_free_counts, self.system.actions))
        return replace(self.system, initial=fo.and_(*kept), actions=actions)

    @cached_property
    def _intersections(self) -> list[Term]:
        return [axiom for axiom in axioms(self.system) if _says_that_two_meet(axiom)]


def _says_that_two_meet(axiom: Term) -> bool:
    binders = [term.op for term in subterms([axiom]) if term.op in fo.BINDERS]
    return binders == [Op.FORALL, Op.FORALL, Op.EXISTS]


def _is_below(at_most: fo.Symbol, low: Term, high: Term) -> Term:
    return fo.not_(at_most(high, low))


def _compares_counts(term: Term) -> bool:
    is_comparison = term.op is Op.LESS and term.height > 0
    return is_comparison and any(part.op is Op.SUM for part in subterms([term]))


def _with_free_counts(action: fo.Transition) -> fo.Transition:
    """The action with a Boolean parameter in the place of each comparison of counts."""
    terms, parameters = [action.guard, *action.updates.values()], [*action.parameters]
    for test in filter(_compares_counts, [*subterms(terms)]):
        parameters.append(fo.Symbol(f"{action.name} passes {len(parameters)}", (), fo.Truth()))
        terms = [replaced(term, test, parameters[-1]()) for term in terms]
    updates = dict(zip(action.updates, terms[1:], strict=True))
    return replace(action, parameters=tuple(parameters), guard=terms[0], updates=updates)
