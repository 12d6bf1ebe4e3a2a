"""The abstractions that the proof checker trusts. `recheck` does not use them.

If an obligation has a model in which the defined functions have their true values, then each
abstraction has a model too. An unsatisfiable abstraction therefore discharges the obligation.

Bit-vectors
    Each application of a defined function, such as the votes of a set, becomes a bit-vector that is
    wide enough for its true value. Give it that value, and every formula keeps its truth
    (`system.transforms.bits`). True values also satisfy congruence: equal sets have equal votes.
Free terms
    A term is replaced with a new constant. Give the constant the value of the term.
Few members
    Large sets are restricted to a few members, which are chosen so that different sets stay
    different (`system.transforms.small_sets`). Each instance of congruence gets a spare member of
    its own, in which its two sets can differ.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import combinations
from typing import Any

import z3

from quorate.errors import UnsupportedTermError
from quorate.system import Bits, Definition, Formula, Term
from quorate.system.connectives import And, Not, Or, equal, replaced
from quorate.system.cpu_time import solved
from quorate.system.transforms.bits import Application, Translation, together
lazy from quorate.system.transforms.small_sets import AmongFew


class BitEncoder:
    """Translates the obligations about one system, which share most of their terms."""

    def __init__(self, definitions: Sequence[Definition]) -> None:
        self.definitions = definitions
        counted = [definition.parameter.sort for definition in definitions]
        self.members = max((len(s.names) for s in counted if isinstance(s, Bits)), default=0)
        """The size of the largest sets that are counted."""
        self._translation = Translation(definitions)
        self._congruence: dict[tuple[Application, Application], Formula] = {}

    def encoding(self, formulas: Sequence[Formula]) -> Encoding:
        translated = [self._translation.formula(formula) for formula in formulas]
        in_bits = tuple(each.formula for each in translated)
        is_exact = all(new is old for new, old in zip(in_bits, formulas, strict=True))
        return Encoding(self, in_bits, together(translated), is_exact)

    def congruence(self, applications: Iterable[Application]) -> Iterator[Formula]:
        for first, other in combinations(applications, 2):
            if first.definition is other.definition:
                if (first, other) not in self._congruence:
                    differ = Not(equal(first.argument, other.argument))
                    self._congruence[first, other] = Or(differ, equal(first.number, other.number))
                yield self._congruence[first, other]


@dataclass(frozen=True, eq=False)
class Encoding:
    """An obligation in bit-vectors. It `is_exact` if there was nothing to translate."""

    encoder: BitEncoder
    formulas: tuple[Formula, ...]
    applications: tuple[Application, ...]
    is_exact: bool

    @cached_property
    def congruence(self) -> tuple[Formula, ...]:
        return tuple(self.encoder.congruence(self.applications))


def with_free_terms(bits: Encoding, terms: Sequence[Term]) -> Formula:
    return replaced(And(*bits.formulas), [(term, z3.FreshConst(term.sort())) for term in terms])


def is_unsatisfiable_among_few(bits: Encoding, seconds: float) -> bool:
    """Whether the formulas contradict each other for a few members of the largest sets.

    Congruence is added only where a model violates it, because most pairs never matter. Each round
    may take `seconds`.
    """
    arguments = [application.argument for application in bits.applications]
    try:
        few = AmongFew(bits.encoder.members, bits.formulas, arguments, spare=2 * len(arguments))
    except UnsupportedTermError:
        return False
    solver, places = z3.SolverFor("QF_FD"), iter(few.spare)
    constraints = few.formulas
    while constraints:
        solver.add(And(*constraints))
        answer = solved(solver, seconds)
        if answer != z3.sat:
            return bool(answer == z3.unsat)
        constraints = list(_violated_congruence(solver.model(), bits.applications, few, places))
    return False


def _violated_congruence(
    model: Any, applications: Sequence[Application], few: AmongFew, places: Iterator[int]
) -> Iterator[Formula]:
    first = dict[tuple[int, int], tuple[Term, Term]]()
    for application, members in zip(applications, few.sets, strict=True):
        value = model.eval(members, model_completion=True).as_long()
        argument = id(application.definition), value
        number, theirs = first.setdefault(argument, (application.number, members))
        same = number == application.number
        if z3.is_false(model.eval(same, model_completion=True)):
            place = next(places, None)
            if place is None:
                return
            yield Or(few.differ(theirs, members, place), same)
