"""The candidates for lemmas about numbers, and which of them hold in all sampled states.

A candidate has up to three premises and a conclusion, about one or two members of each sort:

    if node is renewing, then renewed[node] + ttl <= expires

A premise is a flag or one of the spec's own comparisons. A conclusion can also bound the difference
of two numbers by a sum of the spec's durations, or compare the size of a set with a quorum.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property, lru_cache
from itertools import combinations, combinations_with_replacement, product

from quorate.engines.arithmetic.slots import NUMBER, SLOT
from quorate.engines.inference.atoms import formulas, formulas_of
from quorate.engines.inference.instance import is_wide
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import Scope
from quorate.system.first_order.linear import Linear, as_number, cases, is_number, total
from quorate.system.first_order.terms import Op, Term

MOST_PREMISES = 3

_MOST_DURATIONS = 8
_MANY_ATOMS = 30
"""With more atoms to choose from, a lemma has one premise less."""


class NumericVocabulary:
    """The flags, numbers, comparisons and durations of a system. Members are free variables."""

    def __init__(
        self, system: fo.FirstOrderSystem, properties: Iterable[fo.Invariant | fo.StepInvariant]
    ) -> None:
        self._system, self._properties = system, formulas_of(properties)
        changing = {symbol for action in system.actions for symbol in action.updates}
        self._constants = frozenset(system.variables) - changing
        self._cells = [symbol(*map(fo.fresh, symbol.arguments)) for symbol in system.variables]
        numbers = (cell for cell in self._cells if is_number(cell.domain))
        self.numbers = [as_number(n) for n in numbers if self.varies(n) and not _counts_copies(n)]

    def varies(self, term: Term) -> bool:
        return bool(term.free) or not term.symbols <= self._constants

    @cached_property
    def are_needed(self) -> bool:
        """Whether the numbers matter in a way that the few values of ordinary inference miss."""
        wide = {symbol for symbol in self._system.variables if is_wide(symbol.result)}
        if not wide:
            return False
        has_timers = len(self.numbers) > 1 and bool(self.durations)
        return has_timers or not wide.isdisjoint(self._constants)

    @cached_property
    def flags(self) -> list[Term]:
        flags = []
        for cell in filter(lambda cell: not isinstance(cell.domain, fo.Numbers), self._cells):
            match cell.domain:
                case fo.Truth():
                    flags.append(cell)
                case fo.Maybe(inner):
                    flags.append(fo.equal(cell, fo.literal(None, cell.domain)))
                    flags += [] if is_number(inner) else [fo.equal(cell, fo.some(fo.fresh(inner)))]
                case _:
                    flags.append(fo.equal(cell, fo.fresh(cell.domain)))
        return flags

    @cached_property
    def comparisons(self) -> list[Linear]:
        """The left side minus the right side of each `<`. An `==` counts in both directions."""
        found = list[Linear]()
        for term in fo.subterms([*self._properties, *formulas(self._system)]):
            if term.op in (Op.LESS, Op.EQUAL) and is_number(term.arguments[0].domain):
                for left, right in product(*map(self._cases, term.arguments)):
                    found += [left - right, right - left][: 1 if term.op is Op.LESS else 2]
        if SLOT in self._system.sorts:
            found.append(Linear({NUMBER(fo.fresh(SLOT)): 1, NUMBER(fo.fresh(SLOT)): -1}))
        useful = (each for each in found if each.factors and not _counts_copies(each.term))
        return [*dict.fromkeys(useful)]

    @cached_property
    def durations(self) -> list[Linear]:
        """The constants that the system adds to its numbers, or compares them with."""
        updates = (value for action in self._system.actions for value in action.updates.values())
        sums = [case for value in updates if is_number(value.domain) for case in self._cases(value)]
        sums += (each for each in self.comparisons if not self._counts_in(each))
        found = list[Linear]()
        for each in sums:
            constant = each - each.part(self.varies)
            found += (Linear({term: abs(factor)}) for term, factor in constant.factors.items())
            found += [Linear({}, abs(constant.constant))] if abs(constant.constant) > 1 else []
        return [*dict.fromkeys(found)][:_MOST_DURATIONS]

    def quorums(self) -> Iterator[Term]:
        """Yield the comparisons of a count, with other sets in place of the one that is counted."""
        of_actions = set(fo.subterms(map(self._without_parameters, formulas(self._system))))
        for comparison in self.comparisons:
            for count in filter(of_actions.__contains__, self._counts_in(comparison)):
                (bound, summand), factor = count.arguments, comparison.factors[count]
                member = fo.fresh(bound.domain)
                weight = summand.arguments[1] if summand.op is Op.IF else fo.number(1)
                weight = fo.substituted(weight, {bound: member})
                for condition in self._sets(member):
                    other = fo.bind(Op.SUM, member, fo.if_(condition, weight, fo.number(0)))
                    replaced = comparison - Linear({count: factor}) + Linear({other: factor})
                    yield replaced.is_negative

    def _sets(self, member: Term) -> Iterator[Term]:
        def about_member(terms: Iterable[Term]) -> Iterator[Term]:
            for term in terms:
                places = (free for free in fo.free_in_order(term) if free.domain == member.domain)
                yield from (fo.substituted(term, {place: member}) for place in places)

        orders = [
            fo.not_(fo.less(*pair))
            for own, other in product(about_member(self.numbers), self.numbers)
            for pair in ((own, other), (other, own))
        ]
        for flag, order in product([fo.TRUE, *about_member(self.flags)], [fo.TRUE, *orders]):
            yield fo.and_(flag, order)

    def _counts_in(self, comparison: Linear) -> list[Term]:
        return [term for term in comparison.factors if term.op is Op.SUM and self.varies(term)]

    def _cases(self, number: Term) -> list[Linear]:
        return cases(self._without_parameters(number))

    def _without_parameters(self, term: Term) -> Term:
        """Replace the scalar parameters of actions: a number with 0, and others with variables."""
        values = {
            symbol: fo.literal(0, symbol.result)
            if is_number(symbol.result)
            else fo.variable(symbol.name, symbol.result)
            for symbol in term.symbols.difference(self._system.variables)
            if not symbol.arguments
        }
        return fo.substituted(term, {}, values)

    def instances(self, terms: Iterable[Term], members: Sequence[Term]) -> list[Term]:
        """Return the terms about the state, for these members and for all labels."""

        def options(domain: fo.Domain) -> list[Term]:
            if isinstance(domain, fo.Truth | fo.Labels | fo.Numbers) and not is_wide(domain):
                return [fo.literal(value, domain) for value in fo.values(domain, {})]
            return [member for member in members if member.domain == domain]

        found = list[Term]()
        for term in (term for term in terms if term.symbols.issubset(self._system.variables)):
            free = fo.free_in_order(term)
            rows = product(*(options(variable.domain) for variable in free))
            found += (fo.substituted(term, dict(zip(free, row, strict=True))) for row in rows)
        return [term for term in dict.fromkeys(found) if term.symbols]


def _counts_copies(term: Term) -> bool:
    """Whether the term reads a small number in a slot, such as how often a message is in flight."""
    numbers = (symbol for symbol in term.symbols if is_number(symbol.result))
    return any(SLOT in symbol.arguments and not is_wide(symbol.result) for symbol in numbers)


class Candidates:
    """The candidate lemmas about some distinct `members`, with sums of up to `length` durations.

    Literals are numbered from the simplest upwards: `2 * n` says that atom n is false, and
    `2 * n + 1` that it is true. A *view* has a bit for each literal that holds for some members in
    some state. A lemma says that a few literals never hold together.
    """

    def __init__(self, vocabulary: NumericVocabulary, members: Sequence[Term], length: int) -> None:
        self._members = members
        self._pairs = [(a, b) for a, b in combinations(members, 2) if a.domain == b.domain]
        own = (comparison.is_negative for comparison in vocabulary.comparisons)
        premises = vocabulary.instances([*vocabulary.flags, *own], members)
        quorums = [] if self._pairs else vocabulary.instances(vocabulary.quorums(), members)
        self._atoms, self._premises = [*premises, *quorums], len(premises)
        self._most_premises = MOST_PREMISES - (len(premises) > _MANY_ATOMS)

        numbers = [Linear({n: 1}) for n in vocabulary.instances(vocabulary.numbers, members)]
        differences = [left - right for left, right in combinations([*numbers, Linear()], 2)]
        compared = (each.part(vocabulary.varies).term for each in vocabulary.comparisons)
        for term in vocabulary.instances(compared, members):
            new = (d for d in cases(term) if d not in differences and -d not in differences)
            differences += [] if term.height else [*new]
        self._differences = differences
        signed = [duration * sign for duration in vocabulary.durations for sign in (1, -1)]
        sums = (s for n in range(length + 1) for s in combinations_with_replacement(signed, n))
        self._bounds = [*dict.fromkeys(total(each) - less for each in sums for less in (0, 1))]
        self._constants = [term for each in vocabulary.durations for term in each.factors]
        self._compared = lru_cache(maxsize=4096)(self._compared_with_bounds)
        self._proposed: dict[int, Term] = {}
        self._seen = defaultdict[tuple[int, ...], int](int)
        """For some premises, the literals that hold together with them in a sample."""

    def views(self, state: Scope) -> Iterator[int]:
        constants = tuple(state[term] for term in self._constants)
        sizes = state.evaluation.sizes
        for row in product(*(fo.values(member.domain, sizes) for member in self._members)):
            scope = Scope(state.evaluation, dict(zip(self._members, row, strict=True)), state)
            if all(scope[one] != scope[other] for one, other in self._pairs):
                view = sum(1 << 2 * n + scope[atom] for n, atom in enumerate(self._atoms))
                for n, difference in enumerate(self._differences, len(self._atoms)):
                    view |= self._compared(difference.value(scope.__getitem__), constants) << 2 * n
                yield view

    def _compared_with_bounds(self, value: int, constants: tuple[int, ...]) -> int:
        value_of = dict(zip(self._constants, constants, strict=True)).__getitem__
        stride = 2 * len(self._differences)
        return sum(
            1 << stride * n + (value <= bound.value(value_of))
            for n, bound in enumerate(self._bounds)
        )

    def _premises_in(self, view: int) -> tuple[int, ...]:
        return tuple(literal for literal in range(2 * self._premises) if view >> literal & 1)

    def add_sample(self, state: Scope) -> list[Term]:
        """Return the lemmas that the state breaks, among those that `excluding` has returned."""
        broken = list[Term]()
        for view in self.views(state):
            premises = self._premises_in(view)
            if view & ~self._seen[premises]:
                self._seen[premises] |= view
                for count in range(self._most_premises + 1):
                    for some in combinations(premises, count):
                        self._seen[some] |= view
            for cube in [cube for cube in self._proposed if view & cube == cube]:
                broken.append(self._proposed.pop(cube))
        return broken

    def excluding(self, views: Sequence[int], count: int) -> Term | None:
        """Return the simplest lemma with `count` premises that only the samples satisfy."""
        if count > self._most_premises:
            return None
        cubes = [
            ((unseen & -unseen).bit_length() - 1, *premises[::-1])
            for view in views
            for premises in combinations(self._premises_in(view), count)
            if (unseen := view & ~self._seen[premises])
        ]
        if not cubes:
            return None
        denials = (self._formula(literal ^ 1) for literal in reversed(min(cubes)))
        lemma = fo.closed(fo.or_(*(fo.equal(*pair) for pair in self._pairs), *denials))
        self._proposed[sum(1 << literal for literal in set(min(cubes)))] = lemma
        return lemma

    def _formula(self, literal: int) -> Term:
        atom, is_true = divmod(literal, 2)
        if atom < len(self._atoms):
            return self._atoms[atom] if is_true else fo.not_(self._atoms[atom])
        bound, difference = divmod(atom - len(self._atoms), len(self._differences))
        inequality = self._differences[difference] - self._bounds[bound]
        return (inequality if is_true else inequality.opposite).formula
