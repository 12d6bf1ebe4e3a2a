"""The laws of counting (`laws`) as theorems about weighted sums over bit-vectors.

They serve lemmas for which the author of a model has written no instances. Like every `Theorem`,
they are proved from the definitions before they are used, so nothing here needs trust.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property, lru_cache, reduce
from itertools import combinations, islice
from operator import and_, or_
from typing import Any, NamedTuple, assert_never

import z3

from quorate.system import (
    Bits,
    Boolean,
    Definition,
    Formula,
    Instance,
    Integer,
    Lemma,
    System,
    Term,
    Theorem,
    Variable,
    expanded,
)
from quorate.system.connectives import And, Not, Or
from quorate.system.counting.laws import Observed, Rule, violations
from quorate.system.counting.sets import at_most_one, empty, has, some
from quorate.system.cpu_time import solved
from quorate.system.terms import TermNode
lazy from quorate.system.counting.votes import number, total

_AT_ONCE = 16
_MOST_SETS = 5


class Use(NamedTuple):
    """A law for the function with this index among the definitions. The sets that are `added` and
    `subtracted` are indices into `Counts.sets`."""

    definition: int
    rule: Rule
    added: tuple[int, ...]
    subtracted: tuple[int, ...]


def needs_laws(system: System, lemmas: Iterable[Lemma]) -> bool:
    """A model that has instances has those that its own lemmas need."""
    offered = {lemma.name for lemma in system.offered}
    return bool(system.definitions) and (
        not any(action.instances for action in system.actions)
        or any(lemma.name not in offered for lemma in lemmas)
    )


@dataclass(frozen=True, eq=False)
class Counts:
    """The sets that some formulas count."""

    definitions: Sequence[Definition]
    formulas: Sequence[Formula]

    @cached_property
    def sets(self) -> Sequence[Sequence[Term]]:
        """For each definition, the full set and then its arguments in the formulas. Empty if it is
        no weighted sum."""
        arguments: dict[str, list[Term]] = {}
        seen = set[TermNode]()
        for formula in self.formulas:
            for node in TermNode.of(formula).parts(seen):
                seen.add(node)
                if node.head.is_function:
                    arguments.setdefault(node.head.name, []).append(node.children[0].term)
        return [
            [_bits(-1, d), *arguments[d.name]] if d.name in arguments and _weights(d) else []
            for d in self.definitions
        ]

    def instances(self, uses: Iterable[Use]) -> list[Instance]:
        """The law instances for the uses. Raises `IndexError` or `ValueError` for a bad use."""
        instances = [_all(d)() for d, sets in zip(self.definitions, self.sets, strict=True) if sets]
        for index, rule, added, subtracted in uses:
            sets = [self.sets[index][place] for place in (*added, *subtracted)]
            if not 1 <= len(sets) <= _MOST_SETS:
                raise ValueError(f"a law is about 1 to {_MOST_SETS} sets")
            instances.append(
                _law(self.definitions[index], rule, len(added), len(subtracted))(*sets)
            )
        return instances

    def check(self, solver: Any, remaining_seconds: Callable[[], float]) -> tuple[Any, list[Use]]:
        """The answer of a solver that has the formulas, after it was given each law that one of its
        models violated; and these laws."""
        uses, new = list[Use](), list[Use]()
        while True:
            solver.add(*(instance.formula for instance in self.instances(new)))
            answer = solved(solver, remaining_seconds())
            new = [*self._violated(solver.model(), {*uses})] if answer == z3.sat else []
            if not new:
                return answer, uses
            if remaining_seconds() <= 0:
                return z3.unknown, uses
            uses += new

    def _violated(self, model: Any, known: set[Use]) -> Iterator[Use]:
        def value(term: Term) -> Any:
            return model.eval(term, model_completion=True)

        if z3.is_true(value(self._written_out)):
            return
        for index, (definition, sets) in enumerate(zip(self.definitions, self.sets, strict=True)):
            observed = [
                Observed(
                    tuple(
                        weight * (bits >> n & 1) for n, weight in enumerate(_weights(definition))
                    ),
                    value(definition(members)).as_long(),
                )
                for members in sets
                for bits in [value(members).as_long()]
            ]
            if not observed:
                continue
            for violated in violations(observed):
                uses = (
                    Use(index, rule, *(tuple(i for s, i in parts if s == sign) for sign in (1, -1)))
                    for rule, parts in violated
                )
                if new := [*islice((use for use in uses if use not in known), _AT_ONCE)]:
                    yield from new
                    break

    @cached_property
    def _written_out(self) -> Formula:
        return expanded(self.definitions, And(*self.formulas))


def _bits(value: int, definition: Definition) -> Term:
    return z3.BitVecVal(value, definition.parameter.term.size())


@lru_cache(maxsize=64)
def _weights(definition: Definition) -> tuple[int, ...]:
    """The definition's value for each member alone; empty unless these could be a sum's weights."""
    sort = definition.parameter.sort
    if not isinstance(sort, Bits) or not isinstance(definition.result, Integer):
        return ()
    alone = (definition(_bits(1 << n, definition)) for n in range(len(sort.names)))
    weights = tuple(z3.simplify(expanded([definition], term)).as_long() for term in alone)
    return weights if min(weights) >= 0 < max(weights) else ()


@lru_cache(maxsize=64)
def _all(definition: Definition) -> Theorem:
    statement = definition(_bits(-1, definition)) == sum(_weights(definition))
    return Theorem(f"{definition.name} of all members", (), statement)


@lru_cache(maxsize=256)
def _law(definition: Definition, rule: Rule, added: int, subtracted: int) -> Theorem:
    weights = _weights(definition)
    sort = definition.parameter.sort
    variables = tuple(Variable(f"set {n}", sort) for n in range(added + subtracted))
    sets = [variable.term for variable in variables]
    counted = _bits(sum(1 << n for n, weight in enumerate(weights) if weight), definition)
    more, less = (total([*map(definition, side)]) for side in (sets[:added], sets[added:]))

    def exceeding(left: Sequence[Term], right: Sequence[Term], by: int = 1) -> Term:
        return counted & _exceeding(left, right, by, _bits(0, definition))

    negative = exceeding(sets[added:], sets[:added])
    match rule:
        case Rule.NOT_NEGATIVE:
            statement = Or(some(negative), less <= more)
        case Rule.AT_LEAST_EACH:
            positive, least = exceeding(sets[:added], sets[added:]), min(filter(None, weights))
            statement = Or(some(negative), empty(positive), less + least <= more)
        case Rule.ONE_EXCEPTION:
            is_small = And(at_most_one(negative), empty(exceeding(sets[added:], sets[:added], 2)))
            statement = Or(Not(is_small), less <= more + max(weights))
        case _:
            assert_never(rule)
    summand = _summand(added, subtracted)
    return Theorem(
        f"{rule.value} for {definition.name} of {added} less {subtracted} sets",
        variables,
        statement,
        tuple(summand(*(has(s, n) for s in sets)) for n, weight in enumerate(weights) if weight),
    )


@lru_cache(maxsize=64)
def _summand(added: int, subtracted: int) -> Theorem:
    """What one member adds to the difference."""
    variables = tuple(Variable(f"in {n}", Boolean()) for n in range(added + subtracted))
    plus, minus = [v.term for v in variables[:added]], [v.term for v in variables[added:]]
    more, less = (total([*map(number, side)]) for side in (plus, minus))
    false = z3.BoolVal(False)
    statement = And(
        Or(_exceeding(minus, plus, 1, false), less <= more),
        Or(_exceeding(minus, plus, 2, false), less <= more + 1),
        Or(Not(_exceeding(plus, minus, 1, false)), less < more),
    )
    return Theorem(f"one member in {added} less {subtracted} sets", variables, statement)


def _exceeding(left: Sequence[Term], right: Sequence[Term], by: int, nothing: Term) -> Term:
    """The members that are in at least `by` more of the `left` sets than of the `right` ones. For
    Booleans, whether that many more hold."""

    def in_at_least(count: int, sets: Sequence[Term]) -> Term:
        return reduce(or_, (reduce(and_, chosen) for chosen in combinations(sets, count)), nothing)

    cases = (
        in_at_least(count + by, left) & ~in_at_least(count + 1, right) for count in range(len(left))
    )
    return reduce(or_, cases, nothing)
