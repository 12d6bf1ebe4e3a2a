"""Asks z3 for the states and arguments that random samples do not reach."""

import math
from collections.abc import Iterable, Iterator, Mapping
from functools import partial
from itertools import islice, product
from typing import Any

from quorate.evidence.translation.expectations import (
    PATIENT,
    Expectation,
    Fact,
    TooMuchWork,
    applications,
    is_wide,
    values_in,
)
from quorate.evidence.translation.samples import Samples
from quorate.spec.compiler.layout import Layout, Row
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import SparseTable
from quorate.system.first_order.solver import Model
from quorate.system.first_order.translation import leaves, within
from quorate.system.first_order.windows import confined, is_unbounded, narrowed

_LONGEST_LIST = 20_000
_MOST_ITEMS, _MOST_ROWS = 300, 5000
"""Limits on the candidates for the items of a set, and on the rows that are read of one table."""


def solutions(
    python: Samples, formula: fo.Term, layouts: Mapping[str, Layout], *, insists: bool
) -> Iterator[dict[str, Any]]:
    """Yield values of the layouts that a formula reads, beginning with small collections."""
    layouts, encodes = _read_by(formula, layouts), encodes_values(formula, layouts)
    symbols = [symbol for layout in layouts.values() for symbol in layout.symbols]
    has_wide_keys = any(is_wide(domain) for symbol in symbols for domain in symbol.arguments)
    for asked, window in _attempts(fo.and_(formula, encodes), insists=insists):
        model = python.solver.check([asked], math.inf, attempts=3 if insists else 1)
        if isinstance(model, Model):
            keys = window or (_numbers_of(model, formula) if has_wide_keys else ())
            tables = {s: _ModelTable(s, model, keys if s in asked.symbols else ()) for s in symbols}
            values = python.decoded(layouts, tables)
            # A finite part of z3's model need not be well-typed.
            typing = Expectation([Fact(encodes)], python.encoded(layouts, values), python.sizes)
            if not has_wide_keys or typing.is_met(PATIENT, lambda: python.solver):
                yield values


def _attempts(formula: fo.Term, *, insists: bool) -> Iterator[tuple[fo.Term, range | None]]:
    """Yield restrictions of a formula, each with the window that has its positions and items.

    Left to itself, z3 makes lists of thousands of items, and rarely finds a large set.
    """
    if not is_unbounded([formula]):
        yield formula, None
        return
    large = [abs(number) for number in numbers_in(formula) if abs(number) > 3]
    symbols = sorted(formula.symbols, key=lambda symbol: symbol.name)
    width = max(sum(map(fo.is_infinite, symbol.arguments)) for symbol in symbols)

    def within_windows(*windows: range) -> Iterator[tuple[fo.Term, range]]:
        for window in windows:
            if (window.stop - window.start) ** width <= _MOST_ITEMS:
                yield narrowed(confined(formula, window), window), window

    yield from within_windows(range(2), range(-1, 4))
    if large or insists:
        lengths = [s(*s.parameters) for s in symbols if s.result == fo.POSITIONS]
        for longest in (8, 8 + max(large, default=56)) if lengths else (0,):
            are_short = (fo.closed(within(length, fo.Numbers(0, longest))) for length in lengths)
            yield fo.and_(formula, *are_short), None
    yield from within_windows(*(range(number + 2) for number in large if insists or number < 12))


def numbers_in(*formulas: fo.Term) -> list[int]:
    return sorted({part.data for part in leaves(*formulas) if type(part.data) is int})


def encodes_values(formula: fo.Term, layouts: Mapping[str, Layout]) -> fo.Term:
    """Return the condition that the formula's symbols encode Python values."""
    read = _read_by(formula, layouts).values()
    return fo.and_(*(layout.is_canonical((), fo.TRUE) for layout in read))


def _read_by(formula: fo.Term, layouts: Mapping[str, Layout]) -> Mapping[str, Layout]:
    return {n: own for n, own in layouts.items() if not formula.symbols.isdisjoint(own.symbols)}


def _numbers_of(model: Model, formula: fo.Term) -> list[int]:
    """List the ints that may be keys in a model, beginning with those that the formula uses."""
    atoms = (term for term in applications(formula) if term.arguments)
    used = (model.value(key) for atom in atoms for key in atom.arguments if not key.free)
    return [*dict.fromkeys(n for n in (*used, *model.window) if type(n) is int)]


class _ModelTable(SparseTable):
    """Lists a relation of z3's model within some `keys`, and reads other rows on demand."""

    def __init__(self, symbol: fo.Symbol, model: Model, keys: Iterable[int]) -> None:
        self._read = partial(model.read, symbol(*symbol.parameters))
        self._reads, self._is_sparse = 0, symbol.is_sparse
        rows = product(*(values_in(domain, model.sizes, keys) for domain in symbol.arguments))
        listed = islice(rows, _MOST_ROWS if symbol.result == fo.Truth() else 0)
        super().__init__(symbol, ((row, self._read(row)) for row in listed))

    def __missing__(self, row: Row) -> fo.Scalar:
        self._reads += 1
        if self._reads > _LONGEST_LIST:
            raise TooMuchWork
        # Reading is slow, so the rest of a long list repeats one item.
        if not (self._is_sparse and self._reads > _MOST_ITEMS):
            self._last = self._read(row)
        return self._last
