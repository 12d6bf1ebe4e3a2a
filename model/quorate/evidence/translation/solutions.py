"""Asks z3 for the states and arguments that random samples do not reach."""

import math
from collections.abc import Iterable, Iterator, Mapping
from functools import partial
from itertools import product
from typing import Any

from quorate.evidence.translation.expectations import (
    SOLVER_SECONDS,
    TooMuchWork,
    applications,
    is_in,
    is_wide,
    values_in,
)
from quorate.evidence.translation.samples import Samples
from quorate.spec.compiler.layout import Layout, Row
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import SparseTable
from quorate.system.first_order.solver import Model
from quorate.system.first_order.translation import leaves, skolemized, within
from quorate.system.first_order.windows import confined, is_unbounded, narrowed

_LONGEST_LIST = 20_000
_MOST_ITEMS, _MOST_ROWS = 300, 2000
"""Limits on the candidates for the items of a set, and on the rows that are read of one table."""


def solutions(
    python: Samples, formula: fo.Term, layouts: Mapping[str, Layout], *, insists: bool
) -> Iterator[dict[str, Any]]:
    """Yield values of the layouts that a formula reads, beginning with small collections."""
    layouts, encodes = read_by(formula, layouts), encodes_values(formula, layouts)
    symbols = [symbol for layout in layouts.values() for symbol in layout.symbols]
    for asked, window in _attempts(fo.and_(formula, encodes), insists=insists):
        model = python.solver.check([asked], SOLVER_SECONDS, attempts=3 if insists else 1)
        if isinstance(model, Model):
            tables = {s: _ModelTable(s, model, _rows(s, asked, model, window)) for s in symbols}
            # A finite part of z3's model need not be well-typed.
            if python.is_well_typed(values := python.decoded(layouts, tables)):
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
    read = read_by(formula, layouts).values()
    return fo.and_(*(layout.is_canonical((), fo.TRUE) for layout in read))


def read_by(formula: fo.Term, layouts: Mapping[str, Layout]) -> Mapping[str, Layout]:
    return {n: own for n, own in layouts.items() if not formula.symbols.isdisjoint(own.symbols)}


def _rows(symbol: fo.Symbol, formula: fo.Term, model: Model, window: range | None) -> list[Row]:
    """List the rows of a relation that a formula names, and all others unless they are many."""
    if symbol.result != fo.Truth() or symbol not in formula.symbols:
        return []
    columns = [values_in(own, model.sizes, window or model.window) for own in symbol.arguments]
    rows = [*product(*columns)] if math.prod(map(len, columns)) <= _MOST_ROWS else []
    if rows and not any(map(is_wide, symbol.arguments)):
        return rows
    atoms = (atom for atom in applications(*skolemized([formula])) if atom.data == symbol)
    named = (tuple(map(model.value, atom.arguments)) for atom in atoms if not atom.free)
    rows += (row for row in named if all(map(is_in, row, symbol.arguments)))
    # The formula says nothing about the rows outside its window.
    unbounded = [n for n, domain in enumerate(symbol.arguments) if fo.is_infinite(domain)]
    return [row for row in rows if not window or all(row[n] in (None, *window) for n in unbounded)]


class _ModelTable(SparseTable):
    """Lists some rows of a symbol in z3's model, and reads the others on demand."""

    def __init__(self, symbol: fo.Symbol, model: Model, rows: Iterable[Row]) -> None:
        self._read = partial(model.read, symbol(*symbol.parameters))
        self._reads, self._is_sparse = 0, symbol.is_sparse
        super().__init__(symbol, ((row, self._read(row)) for row in rows))

    def __missing__(self, row: Row) -> fo.Scalar:
        self._reads += 1
        if self._reads > _LONGEST_LIST:
            raise TooMuchWork
        # Reading is slow, so the rest of a long list repeats one item.
        if not (self._is_sparse and self._reads > _MOST_ITEMS):
            self._last = self._read(row)
        return self._last
