"""Finds the size beyond which `init` allows no start, so that "any number" means less."""

from bisect import bisect_left
from collections.abc import Iterator
from functools import lru_cache
from itertools import islice

from quorate.checker.deciding.any_size import AnySizeModel
from quorate.engines.arithmetic.weights import length_of
from quorate.engines.inference.atoms import conjuncts, inner
from quorate.system.first_order import terms as fo
from quorate.system.first_order.solver import Model, Solver, Unsatisfiable

_HUGE, _MOST_VALUES, _SECONDS = 4096, 64, 2.0


@lru_cache(maxsize=16)
def size_limit(model: AnySizeModel, sort: fo.Members) -> str:
    """Return the limit as a condition, or an empty string if none was found."""
    system = model.first_order

    def ends_at(size: int) -> bool:
        formulas = [system.initial, fo.less(fo.number(size), length_of(sort))]
        answer = Solver(system.sorts, model.fixed).check(formulas, _SECONDS, attempts=1)
        return isinstance(answer, Unsatisfiable)

    def has_start(size: int) -> bool:
        solver = Solver(system.sorts, {**model.fixed, sort.name: size})
        return isinstance(solver.check([system.initial], _SECONDS, attempts=4), Model)

    if ends_at(_HUGE):
        largest = bisect_left(range(_HUGE), True, key=ends_at)
        return f"len({sort.name}) <= {largest} (init allows no more)"
    # z3 cannot prove that distinct values run out, but it finds a start wherever they do not.
    for count in sorted(set(_numbers_of_values(model, sort))):
        if 2 < count <= _MOST_VALUES and not has_start(count + 1) and has_start(count):
            return f"len({sort.name}) <= {count} (no larger start was found)"
    return ""


def _numbers_of_values(model: AnySizeModel, sort: fo.Members) -> Iterator[int]:
    """Yield the number of values of each attribute that `init` may compare between members."""
    pairwise = (part for part in conjuncts(model.first_order.initial) if part.height > 1)
    for symbol in (own for part in pairwise for own in part.symbols if sort in own.arguments):
        domain = inner(symbol.result)
        is_free = isinstance(domain, fo.Members) and domain.name not in model.fixed
        if not (is_free or fo.is_infinite(domain)):
            yield len([*islice(fo.values(domain, model.fixed), _MOST_VALUES + 1)])
