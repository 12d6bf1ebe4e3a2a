"""Searches all sizes of a sort at once, by letting each of a few members stand for many.

A member with the weight 5 counts five times in every sum, as if five members always took the same
steps. Not every system allows that, so such a race counts only after it has been `lifted` to the
real number of members and replayed.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache
from itertools import islice, pairwise, product

from quorate.engines.arithmetic.races import Race, RaceSearch
from quorate.engines.arithmetic.regions import Call, Region
from quorate.engines.inference.atoms import rewritten
from quorate.system import Formula
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import rows, successor, value_at
from quorate.system.first_order.linear import Linear
from quorate.system.first_order.terms import Interpretation, Op, Scalar, Term

type _Claim = fo.Invariant | fo.StepInvariant

_SIZE = fo.Symbol("number of members", (), fo.Numbers())
_MOST_STEPS = 1000


class NotWeighable(Exception):
    """Members with weights do not describe this system."""


def length_of(sort: fo.Members) -> Term:
    return fo.sum_(sort, lambda _: fo.number(1))


class WeightedSearch(RaceSearch):
    """A search whose regions and conditions may mention the length of the `sort`."""

    def __init__(
        self,
        system: fo.FirstOrderSystem,
        properties: Mapping[str, _Claim],
        sizes: fo.Sizes,
        constants: Sequence[Term],
        sort: fo.Members,
    ) -> None:
        self._plain, self._sort = system, sort
        self._weight = fo.Symbol("weight of a member", (sort,), fo.Numbers(1))
        self._weighted = cache(self._with_weights)
        claims = {name: self._weighted_claim(claim) for name, claim in properties.items()}
        named = (s() for s in system.variables if s.result == sort and not s.arguments)
        initial = fo.and_(
            system.initial, fo.equal(_SIZE(), length_of(sort)), *map(self._is_one, named)
        )
        system = replace(
            system,
            variables=(*system.variables, self._weight, _SIZE),
            initial=self._weighted(initial),
            actions=tuple(map(self._weighted_action, system.actions)),
        )
        system = system if sort.ordered else _in_order_of_use(system, sort, sizes[sort.name])
        super().__init__(system, claims, sizes, [*constants, _SIZE()])

    def _is_one(self, member: Term) -> Term:
        return fo.equal(self._weight(member), fo.number(1))

    def _weighted_action(self, action: fo.Transition) -> fo.Transition:
        """A member whose name is stored, such as a candidate, can stand only for itself."""
        members = (p() for p in action.parameters if p.result == self._sort and not p.arguments)
        named = (m for m in members if any(_stores(v, m) for v in action.updates.values()))
        guard = fo.and_(self._weighted(action.guard), *map(self._is_one, named))
        updates = {symbol: self._weighted(value) for symbol, value in action.updates.items()}
        return replace(action, guard=guard, updates=updates)

    def _weighted_claim(self, claim: _Claim) -> _Claim:
        """To break `len(leaders) <= 1`, two leaders must each win for themselves."""

        @cache
        def weighted(term: Term) -> Term:
            if term.op in (Op.LESS, Op.EQUAL):
                is_about_two = {fo.number(1), fo.number(2)}.intersection(term.arguments)
                return term if is_about_two else self._weighted(term)
            return fo.rebuilt(term, tuple(map(weighted, term.arguments)))

        return rewritten(claim, weighted)

    def _with_weights(self, term: Term) -> Term:
        arguments = tuple(map(self._weighted, term.arguments))
        if term.op is Op.SUM and arguments[0].domain == self._sort:
            member, summand = arguments
            arguments = member, _times(summand, self._weight(member))
        return fo.rebuilt(term, arguments)

    def _holds(self, condition: Term) -> Formula:
        return super()._holds(self._weighted(condition))

    def _region(self, race: Race) -> Region:
        length, size = Linear({length_of(self._sort): 1}), Linear({_SIZE(): 1})
        sides = super()._region(race)
        return tuple(side + (length - size) * side.factors.get(_SIZE(), 0) for side in sides)

    def lifted(self, race: Race) -> Race:
        """Return the race for as many members as the weights add up to.

        Each step is offered to all members that its arguments stand for, and is left out for those
        that cannot take it.
        """
        weights = [
            value_at(race.start, self._weight, row) for row in rows(self._weight, self.sizes)
        ]
        originals = [member for member, weight in enumerate(weights) for _ in range(weight)]
        copies = _Copies(self._sort, originals, {**self.sizes, self._sort.name: len(originals)})
        start = state = next(copies.of({s: race.start[s] for s in self._plain.variables}))
        actions, calls = {action.name: action for action in self._plain.actions}, list[Call]()
        steps = replace(race, last_action="").steps
        for name, original in islice(steps, _MOST_STEPS):
            for arguments in copies.of(original):
                if after := successor(actions[name], state, arguments, copies.sizes):
                    state = after
                    calls.append((actions[name], arguments))
        test, arguments = race.calls[-1]
        return replace(race, start=start, calls=[*calls, (test, next(copies.of(arguments)))])


def _in_order_of_use(
    system: fo.FirstOrderSystem, sort: fo.Members, size: int
) -> fo.FirstOrderSystem:
    """Let steps name new members only in their order, which spares z3 the symmetric races."""
    is_used = fo.Symbol("has been named", (sort,), fo.Truth())
    (row,), members = is_used.parameters, [fo.literal(number, sort) for number in range(size)]

    def ordered(action: fo.Transition) -> fo.Transition:
        guard, used = action.guard, is_used(row)
        for chosen in (p() for p in action.parameters if p.result == sort and not p.arguments):
            for earlier, later in pairwise(members):
                is_allowed = fo.substituted(used, {row: earlier})
                guard = fo.and_(guard, fo.implies(fo.equal(chosen, later), is_allowed))
            used = fo.or_(used, fo.equal(chosen, row))
        return replace(action, guard=guard, updates={**action.updates, is_used: used})

    return replace(
        system,
        variables=(*system.variables, is_used),
        initial=fo.and_(system.initial, fo.forall(sort, lambda member: fo.not_(is_used(member)))),
        actions=tuple(map(ordered, system.actions)),
    )


def _stores(update: Term, member: Term) -> bool:
    """Whether an update has the member as a value, or in two positions, as in `votes[n] = {n}`."""
    users = [term for term in fo.subterms([update]) if member in term.arguments]
    positions = {term for term in users if term.op is Op.EQUAL and term.free}
    is_value = any(term.op not in (Op.APPLY, Op.EQUAL) for term in users)
    return update is member or is_value or len(positions) > 1


def _times(summand: Term, weight: Term) -> Term:
    """Multiply a count by a weight. Any other product would not be linear."""
    if summand.op is Op.IF:
        condition, then, otherwise = summand.arguments
        return fo.if_(condition, _times(then, weight), _times(otherwise, weight))
    if summand.op is not Op.LITERAL:
        raise NotWeighable
    return fo.multiply(summand, weight) if summand.data else summand


class _Copies:
    """The members of a large sort, each of which is a copy of one of the `originals`."""

    def __init__(self, sort: fo.Members, originals: Sequence[int], sizes: fo.Sizes) -> None:
        self._sort, self._originals, self.sizes = sort, originals, sizes

    def of(self, values: Interpretation) -> Iterator[Interpretation]:
        """Yield the values for the large sort, with every copy of each member that they name."""
        for tables in product(*(self._tables(symbol, values) for symbol in values)):
            yield dict(zip(values, tables, strict=True))

    def _tables(
        self, symbol: fo.Symbol, values: Interpretation
    ) -> list[dict[tuple[Scalar, ...], Scalar]]:
        options = {}
        for row in rows(symbol, self.sizes):
            original = tuple(map(self._original, symbol.arguments, row))
            options[row] = self._copies(symbol.result, value_at(values, symbol, original))
        if symbol.arguments:
            return [{row: copies[0] for row, copies in options.items()}]
        return [{(): copy} for copy in options[()]]

    def _is_member(self, domain: fo.Domain, value: Scalar) -> bool:
        return value is not None and domain in (self._sort, fo.Maybe(self._sort))

    def _original(self, domain: fo.Domain, value: Scalar) -> Scalar:
        if isinstance(value, int) and self._is_member(domain, value):
            return self._originals[value]
        return value

    def _copies(self, domain: fo.Domain, value: Scalar) -> list[Scalar]:
        if not self._is_member(domain, value):
            return [value]
        return [copy for copy, original in enumerate(self._originals) if original == value]
