"""A spec for any size, and the small sizes that tell more about it than a proof or its failure."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import product

from quorate.checker.any_size import AnySizeModel
from quorate.checker.model import Context, Explanation
from quorate.checker.specs.python_model import PythonChecker, PythonModel
from quorate.spec.instance import SpecInstance
from quorate.system import Refuted, Trace
from quorate.system.cpu_time import countdown
from quorate.system.first_order.solver import Solver, Unsatisfiable

SMALL_SIZES = range(1, 7)
_MOST_CALLS = 30_000
"""Of the search at one size."""
_SIZE = "size of "
"""In the first state of a trace, before the name of a sort."""


def sizes_of(trace: Trace) -> Mapping[str, int]:
    """Those of a run that refutes a claim about any size."""
    return {n.removeprefix(_SIZE): size for n, size in trace.initial.items() if n.startswith(_SIZE)}


@dataclass(frozen=True, eq=False)
class AnySizeSpecModel(AnySizeModel):
    @property
    def _instance(self) -> SpecInstance:
        assert self.spec is not None
        return self.spec.instance

    @property
    def _free(self) -> list[str]:
        return [sort.__name__ for sort in self._instance.sorts if sort.__name__ not in self.fixed]

    def at(self, sizes: Mapping[str, int]) -> PythonModel:
        """Raises `ValueError` unless these are small sizes of the sorts that have none."""
        if sizes.keys() != {*self._free} or not {*sizes.values()} <= {*SMALL_SIZES}:
            raise ValueError("its sizes are not those of the spec")
        instance = replace(self._instance, sizes={**self._instance.sizes, **sizes})
        return PythonModel(instance, is_compiled=True)

    def refutation(self, method: str, seconds: float) -> Refuted | None:
        """By a brief search of each small size, the smallest first."""
        remaining = countdown(seconds)
        for row in sorted(product(SMALL_SIZES, repeat=len(self._free[:4])), key=sum):
            if remaining() <= 0:
                break
            sizes = dict.fromkeys(self._free, row[-1]) | dict(zip(self._free, row, strict=False))
            checker = PythonChecker(self.at(sizes), [method], [method])
            checker.search(remaining, _MOST_CALLS)
            if isinstance(found := checker.verdict(method), Refuted):
                initial = {**found.trace.initial, **{_SIZE + n: size for n, size in sizes.items()}}
                # A larger size may have a shorter run.
                return replace(found, trace=replace(found.trace, initial=initial), shortest=False)
        return None

    def explanation(self, trace: Trace, context: Context) -> Explanation:
        return self.at(sizes_of(trace)).explanation(trace, context)

    @cached_property
    def sizes_without_start(self) -> list[tuple[str, list[int]]]:
        """The small sizes of each sort at which a proof says nothing."""
        system = self.first_order

        def cannot_start(sort: str, size: int) -> bool:
            solver = Solver(system.sorts, {**self.fixed, sort: size})
            return isinstance(solver.check([system.initial], 1.0, attempts=1), Unsatisfiable)

        found = ((sort, [n for n in SMALL_SIZES if cannot_start(sort, n)]) for sort in self._free)
        return [(sort, sizes) for sort, sizes in found if sizes]
