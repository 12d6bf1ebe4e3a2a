"""Searches one size after another for a counterexample to a claim about any size."""

import math
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import product, takewhile

from quorate.checker.claim import Expectation
from quorate.checker.deciding.clock import Clock
from quorate.checker.deciding.portfolio import searched
from quorate.checker.query import Query, SizesSearched
from quorate.checker.results import Result
from quorate.checker.specs.explicit_batch import MOST, SHARE, is_open, method_of, with_failed_step
from quorate.checker.specs.model import SpecModel
from quorate.checker.specs.other_sizes import SMALL_SIZES, AnySizeSpecModel, with_sizes
from quorate.checker.specs.python_checker import Exhausted, PythonChecker
from quorate.checker.specs.python_model import PythonModel
from quorate.checker.specs.translations import Withdrawn
from quorate.engines import bmc, random_walks
from quorate.engines.contract import Remaining
from quorate.errors import EvidenceError, InputError, Place
from quorate.spec.debugger import NO_ERRORS
from quorate.spec.interpreter import Interpreter, SpecError
from quorate.spec.order.watching import separate_doubts
from quorate.spec.types import UnsupportedType
from quorate.system import Always, EachStep, Refuted
from quorate.system.cpu_time import countdown

_LARGER_SIZES = range(7, 17)
_BRIEFLY, _PROBING, _MOST_CALLS = 1000, 6000, 30_000
"""The budgets of calls for the search at one size."""
_FOR_PROOF = 2 / 3
_SHARE_PER_CALL = 1 / 200_000
"""The part of the time limit that a probe may take for each call in its budget."""
_Row = tuple[int, ...]
"""A size for each sort that may have any size."""


class SizeSearch:
    """The searches that a batch of queries shares."""

    def __init__(self, model: AnySizeSpecModel, queries: Sequence[Query], clock: Clock) -> None:
        self._model, self._clock = model, clock
        self._methods = [*filter(None, map(method_of, queries))]
        self._checkers: dict[_Row, PythonChecker] = {}
        self._budgets: dict[_Row, int] = {}
        self._probed_rows: set[_Row] = set()
        self._solved_rows: set[tuple[str, _Row]] = set()
        self._doubts: dict[Place, str] = {}
        free = model.free
        rows = sorted(product(SMALL_SIZES, repeat=len(free[:4])), key=sum)
        self._small_rows = [row + row[-1:] * len(free[4:]) for row in rows]

    def decide(self, query: Query, prove: Callable[[float], Result]) -> Result:
        """Refute the claim at a size, `prove` it within some seconds, or say what was searched."""
        method = method_of(query)
        if not method or query.expectation is not Expectation.HOLDS:
            return prove(math.inf)
        with separate_doubts(self._model.instance, self._doubts):
            return self._decided(query, method, prove)

    def _decided(self, query: Query, method: str, prove: Callable[[float], Result]) -> Result:
        model, clock = self._model, self._clock
        assert model.spec is not None
        # The comparison with CPython cannot aim at the branches of omitted code.
        for row in map(self._row, () if model.whole_spec else SMALL_SIZES):
            remaining = clock.counting(1 / 8 / len(SMALL_SIZES))
            if found := self._searched(method, row, remaining, _BRIEFLY):
                return self._refuted(query, row, found)
        # If another claim needs the longer search, then this one gets its benefit too.
        is_needed = not model.refusals.keys().isdisjoint(self._methods)
        if is_needed and (refuted := self._refutation(query, {}, SHARE)):
            return refuted
        result = prove(clock.share(_FOR_PROOF))
        if is_open(result):
            with clock.turn(clock.share(SHARE)):
                result = with_failed_step(result, model.spec, model.fixed, clock)
        elif not (method in model.refusals or isinstance(result.answer, Withdrawn)):
            return result
        hint = result.induction.data["sizes"] if result.induction else {}
        refuted = self._refutation(query, hint, MOST)
        return refuted or replace(result, answer=self._coverage(result, method))

    def _refutation(self, query: Query, hint: Mapping[str, int], share: float) -> Result | None:
        for search, row, remaining in self._attempts(hint, self._clock.share(share)):
            if found := search(method_of(query), row, remaining):
                return self._refuted(query, row, found)
        return None

    def _attempts(
        self, hint: Mapping[str, int], seconds: float
    ) -> Iterator[tuple[Callable[[str, _Row, Remaining], Refuted | None], _Row, Remaining]]:
        """Yield the searches to make, from the smallest size upwards.

        `hint` has the sizes of a counterexample to induction, if one is known. A large hint comes
        first, because the proof works for fewer members.
        """
        is_sliced = self._model.slice is not None
        remaining, first_half = countdown(seconds), countdown(seconds / 2)
        small = self._probed if is_sliced else self._searched
        larger = self._probed if is_sliced else self._solved
        if max(hinted := tuple(hint.get(sort, 0) for sort in self._model.free)) > SMALL_SIZES[-1]:
            yield larger, hinted, first_half
        yield from ((small, row, first_half) for row in self._small_rows)
        yield from ((larger, self._row(size), remaining) for size in _LARGER_SIZES)

    def _row(self, size: int) -> _Row:
        return (size,) * len(self._model.free)

    def _sizes(self, row: _Row) -> dict[str, int]:
        return dict(zip(self._model.free, row, strict=True))

    def _refuted(self, query: Query, row: _Row, found: Refuted) -> Result:
        trace = with_sizes(found.trace, self._sizes(row))
        # A larger size may have a shorter counterexample.
        return Result(query, replace(found, trace=trace, shortest=not trace.steps), 0.0, {})

    def _searched(
        self, method: str, row: _Row, remaining: Remaining, calls: int = _MOST_CALLS
    ) -> Refuted | None:
        if row not in self._checkers:
            self._checkers[row] = PythonChecker(self._model.at(self._sizes(row)), self._methods, ())
        if self._budgets.get(row, 0) < calls and remaining() > 0:
            self._budgets[row] = calls
            if _has_few_starts(self._checkers[row].model, calls, remaining):
                self._checkers[row].search(remaining, calls)
        found = self._checkers[row].verdict(method)
        return found if isinstance(found, Refuted) else None

    def _probed(self, method: str, row: _Row, remaining: Remaining) -> Refuted | None:
        """Search a spec that is not compiled, for which calls are slow and no solver can help."""
        is_small, is_uniform = max(row) in SMALL_SIZES, len({*row}) == 1
        calls = _PROBING if is_small and is_uniform else _BRIEFLY
        seconds = self._clock.share(SHARE, self._clock.limit * calls * _SHARE_PER_CALL)
        if row not in self._probed_rows and remaining() > 0:
            self._probed_rows.add(row)
            self._searched(method, row, countdown(seconds / 2), calls)
            self._checkers[row].walk_briefly(countdown(seconds / (2 if is_small else 1)))
            if is_small:  # With many members, symmetry costs more time than it saves.
                self._checkers[row].guess_briefly(countdown(seconds / 2), calls)
        return self._searched(method, row, remaining, 0)

    def _solved(self, method: str, row: _Row, remaining: Remaining) -> Refuted | None:
        """Ask the symbolic engines, since a brief search of a large size stays too shallow."""
        if remaining() <= 0:
            return None
        python = self._model.at(self._sizes(row))
        model = SpecModel(python.source, errors=method == NO_ERRORS)
        with suppress(InputError, EvidenceError, SpecError, UnsupportedType):
            python.refuse_unlisted()
            system, claim = model.system, model.property_of(method)
            assert isinstance(claim, Always | EachStep)
            search = partial(bmc.find_shortest, patience=remaining() / 8)
            found = random_walks.search(system, claim, model.start, remaining) or searched(
                search, system, claim, 4 * max(row), remaining
            )
            if isinstance(found, Refuted):
                trace = python.trace_of(model.run_before_error(found.trace))
                python.confirm(trace, method)
                return replace(found, trace=trace)
            self._solved_rows.add((method, row))
        return None

    def _coverage(self, result: Result, method: str) -> SizesSearched:
        def is_complete(row: _Row) -> bool:
            checker = self._checkers.get(row)
            if checker is None or checker.model.tried:
                return False
            return isinstance(checker.verdict(method), Exhausted)

        def is_complete_to(size: int) -> bool:
            return all(map(is_complete, product(range(1, size + 1), repeat=len(free))))

        def was_searched(row: _Row) -> bool:
            checker = self._checkers.get(row)
            return (method, row) in self._solved_rows or bool(checker and checker.has_searched)

        free, sizes = tuple(self._model.free), (*SMALL_SIZES, *_LARGER_SIZES)
        complete_to = max(takewhile(is_complete_to, sizes), default=0)
        brief = tuple(size for size in sizes[complete_to:] if was_searched(self._row(size)))
        return SizesSearched(result.reason, result.answer.engine, free, complete_to, brief)


def _has_few_starts(python: PythonModel, most: int, remaining: Remaining) -> bool:
    """A search lists all initial states at once, and `q.choose` can give exponentially many."""
    if python.ways_to_start > most:
        return False
    with suppress(InputError, SpecError, UnsupportedType):  # The search reports these.
        starts = enumerate(Interpreter(python.instance).initial_states())
        return all(number < most and remaining() > 0 for number, _ in starts)
    return True
