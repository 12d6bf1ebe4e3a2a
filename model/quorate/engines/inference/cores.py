"""Guesses which hypotheses a proof obligation needs, and for which members.

z3 handles a hypothesis such as "in every ballot, a majority ..." badly, because it knows a count
only by the laws that it is given. In a small instance, a SAT solver knows the true counts. It gets
the other hypotheses first, and an instance of a hard one whenever its model violates that. The few
formulas that it needs in the end are usually enough for every size, which z3 then has to show.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from itertools import islice, product
from typing import NamedTuple, cast

from quorate.engines.aig import TRUE, dimacs
from quorate.engines.contract import Remaining
from quorate.engines.inference.instance import Frame, Instance, OutOfTime, TooLarge, groups, is_wide
from quorate.engines.inference.quorums import Quorums
from quorate.engines.inference.solver import Sat
from quorate.system.cpu_time import countdown
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import Evaluation, Scope
from quorate.system.first_order.instantiation import Instantiation, instances, instantiated
from quorate.system.first_order.solver import Advice, Lazy, Undecided, Unsatisfiable
from quorate.system.first_order.terms import Domain, FirstOrderSystem, Op, Scalar, Sizes, Term
from quorate.system.first_order.translation import skolemized

_SHAPE, _REACH, _LARGEST_FIXED_SIZE = (4, 4, 2), 3, 5
_MOST_INSTANCES, _MOST_ROWS = 60, 500

type _Names = dict[Domain, dict[Scalar, Term]]
"""A term for some members of a model."""


class CoreFinder:
    """Advises the proof checker about the obligations of one system."""

    def __init__(self, system: FirstOrderSystem, fixed: Sizes) -> None:
        self._system, self._fixed, self._quorums = system, fixed, Quorums(system)
        self._remaining: Remaining = float

    def core(self, formulas: Sequence[Term], seconds: float) -> Advice:
        """Returns a guess, unless z3 needs none or the instance would be too large."""
        has_lists = any(fo.POSITIONS in symbol.arguments for symbol in self._system.variables)
        if has_lists or max(self._fixed.values(), default=0) > _LARGEST_FIXED_SIZE:
            return None
        self._remaining = countdown(seconds / 2)
        parts = (_as_hard(formula, self._quorums.voters) for formula in formulas)
        if hard := {part.hypothesis: part for part in parts if part}:
            with suppress(OutOfTime, TooLarge):
                return self._solver.core(formulas, hard)
        return None

    @cached_property
    def _solver(self) -> _CoreSolver:
        sizes = {**self._quorums.sizes(_SHAPE), **self._fixed}
        return _CoreSolver(Instance(replace(self._system, actions=()), sizes, _REACH, self._spend))

    def _spend(self) -> None:
        if self._remaining() <= 0:
            vars(self).pop("_solver", None)  # It may be interrupted halfway through a formula.
            raise OutOfTime


class _CoreSolver(Sat):
    """Decides formulas in one size. It declares each symbol when it is first read."""

    def __init__(self, instance: Instance) -> None:
        super().__init__(instance)
        tables = Lazy(self._table)
        tables.update(instance.now.tables)
        self._frame = Frame(instance, tables)

    def core(self, formulas: Sequence[Term], hard: Mapping[Term, _Hard]) -> Advice:
        """The formulas and instances that have no model together, or the sizes of a model."""
        easy = {index: self._assumption(x) for index, x in enumerate(formulas) if x not in hard}
        chosen, terms = dict[int, Instantiation](), [*fo.subterms(formulas)]
        for number in range(_MOST_INSTANCES):
            if not self._solve([*easy.values(), *chosen]):
                needed = {dimacs(TRUE), *(self._sat.get_core() or ())}
                core = tuple(index for index, literal in easy.items() if literal in needed)
                return Unsatisfiable(core, (), tuple(x for n, x in chosen.items() if n in needed))
            missing = next(self._missing([*hard.values()], chosen.values(), terms), None)
            if missing is None:
                return self._counterexample(formulas, terms)
            instantiation = Instantiation(number, *missing)
            [instance] = instances(formulas, [instantiation])
            chosen[self._assumption(instance)] = instantiation
            terms += fo.subterms([instance])
        return None

    def _counterexample(self, formulas: Sequence[Term], terms: Sequence[Term]) -> Undecided | None:
        is_exact = not any(is_wide(term.domain) for term in terms if term.op is Op.VARIABLE)
        if is_exact and self._solve([*map(self._assumption, formulas)]):
            return Undecided("it fails in a small instance", self._instance.sizes)
        return None

    def _missing(
        self, hard: Sequence[_Hard], chosen: Iterable[Instantiation], terms: Sequence[Term]
    ) -> Iterator[tuple[Term, tuple[Term | None, ...]]]:
        """Yields the instances that the model violates, and then those that would name a witness,
        about which it may violate others."""
        evaluation = self._evaluation()
        model = Scope(evaluation, {})
        known = {(x.hypothesis, *(model[term] for term in x.terms if term)) for x in chosen}
        for names in _names(model, terms):
            with_witness = []
            for hypothesis, variables, body in hard:
                own = [*filter(None, variables)]
                for row in islice(product(*(names.get(x.domain, ()) for x in own)), _MOST_ROWS):
                    self._instance.spend()
                    values = dict(zip(own, row, strict=True))
                    named = tuple(x and names[x.domain][values[x]] for x in variables)
                    if not Scope(evaluation, values)[body]:
                        yield hypothesis, named
                    elif skolemized([body]) != [body] and (hypothesis, *row) not in known:
                        with_witness.append((hypothesis, named))
            yield from with_witness

    def _evaluation(self) -> Evaluation:
        """The solver's model. A symbol that the solver has not seen has its first value."""
        true = {signal for signal in self._model if signal > 0}

        def values(symbol: fo.Symbol) -> dict[tuple[Scalar, ...], Scalar]:
            return {
                row: next((v for v, x in cases.items() if dimacs(x) in true), next(iter(cases)))
                for row, cases in self._frame.tables[symbol].items()
            }

        window = cast(fo.Window, self._instance.values(fo.Numbers()))
        return Evaluation(Lazy(values), self._instance.sizes, window)

    def _assumption(self, formula: Term) -> int:
        return self._literal(self._frame.holds(formula, {}))

    def _table(self, symbol: fo.Symbol) -> object:
        tables = self._instance.declared([symbol])
        for group in groups(tables):
            self._exactly_one(group)
        return tables[symbol]


class _Hard(NamedTuple):
    """A hypothesis, and its `body` with the `variables` in the place of its hard quantifiers."""

    hypothesis: Term
    variables: tuple[Term | None, ...]
    body: Term


@fo.memoized
def _as_hard(formula: Term, voters: frozenset[Domain]) -> _Hard | None:
    universal = [*_universal(formula, True)]

    def is_hard(binder: Term) -> bool:
        """Whether its variable selects what is counted, or a witness."""
        bound = binder.arguments[0]
        inner = [part for part in fo.subterms([binder]) if part not in universal]
        sums = [part for part in inner if part.op is Op.SUM]
        has_witness = any(part.op in (Op.FORALL, Op.EXISTS) for part in inner)
        # A voter is often found by a law of counting, and then has no name.
        selects_witness = has_witness and (bool(sums) or bound.domain not in voters)
        is_nameable = isinstance(bound.domain, fo.Members) or bound.domain == fo.Numbers()
        return is_nameable and (selects_witness or any(bound in total.free for total in sums))

    variables = tuple(fo.fresh(x.arguments[0].domain) if is_hard(x) else None for x in universal)
    return _Hard(formula, variables, instantiated(formula, variables)) if any(variables) else None


def _universal(part: Term, is_positive: bool) -> Iterator[Term]:
    """The quantifiers that `instantiated` can replace, in its order."""
    if part.op in (Op.NOT, Op.AND, Op.OR):
        for argument in part.arguments:
            yield from _universal(argument, is_positive != (part.op is Op.NOT))
    elif part.op is (Op.FORALL if is_positive else Op.EXISTS):
        yield part
        yield from _universal(part.arguments[1], is_positive)


def _names(model: Scope, terms: Sequence[Term]) -> Iterator[_Names]:
    """Yields the members that constants name, and then also those that functions of these do."""
    names: _Names = {}

    def add(term: Term) -> None:
        if isinstance(term.domain, fo.Maybe):
            term = fo.or_else(term, fo.default(term.domain.inner))
        if isinstance(term.domain, fo.Members | fo.Numbers):
            names.setdefault(term.domain, {}).setdefault(model[term], term)

    symbols = dict.fromkeys(term.data for term in terms if term.op is Op.APPLY)
    for symbol in symbols:
        if not symbol.arguments:
            add(symbol())
    yield names
    constants = {domain: [*named.values()] for domain, named in names.items()}
    for term in terms:
        if term.op in (Op.MIN, Op.MAX) and not term.free:
            add(term)
    for symbol in symbols:
        if symbol.result != fo.Truth():
            for arguments in product(*(constants.get(domain, ()) for domain in symbol.arguments)):
                add(symbol(*arguments))
    yield names
