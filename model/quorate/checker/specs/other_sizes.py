"""A spec for any size, and the small sizes that tell more about it than a proof or its failure."""

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property, partial
from itertools import product

from quorate.checker.any_size import AnySizeModel
from quorate.checker.model import Context, Explanation
from quorate.checker.portfolio import searched
from quorate.checker.specs.induction import LARGEST_SIZE
from quorate.checker.specs.model import SpecModel
from quorate.checker.specs.python_checker import PythonChecker
from quorate.checker.specs.python_model import PythonModel
from quorate.engines import bmc, random_walks
from quorate.engines.spec_search.search import Found
from quorate.errors import EvidenceError, InputError
from quorate.spec.debugger import NO_ERRORS
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import Interpreter, SpecError, SpecRun
from quorate.spec.language import OrderedSort
from quorate.spec.types import UnsupportedType
from quorate.system import Always, EachStep, Refuted, Trace
from quorate.system.cpu_time import countdown
from quorate.system.first_order.solver import Solver, Unsatisfiable

SMALL_SIZES = range(1, 7)
_LARGER_SIZES = range(7, 17)
_MOST_CALLS = 30_000
"""Of the search at one size."""
_SIZE = "size of "
"""In the first state of a trace, before the name of a sort."""


def sizes_of(trace: Trace) -> Mapping[str, int]:
    """The sort sizes in a trace that refutes a claim about any size."""
    return {n.removeprefix(_SIZE): size for n, size in trace.initial.items() if n.startswith(_SIZE)}


def with_sizes(trace: Trace, sizes: Mapping[str, int]) -> Trace:
    return replace(trace, initial={**trace.initial, **{_SIZE + n: s for n, s in sizes.items()}})


def _python_trace(python: PythonModel, run: SpecRun) -> Trace:
    """Convert a run to the kind of trace that can be replayed without a system of its size."""
    actions = {action.name: action for action in python.instance.actions}
    steps = tuple((actions[step.action], step.arguments) for step in run.steps)
    for start, state in enumerate(Interpreter(python.instance).initial_states()):
        if state == run.initial:
            return python.trace(Found(start, steps))
    raise EvidenceError("the trace does not begin in an initial state")


def refuted_in_few_rounds(
    python: PythonModel, method: str, remaining: Callable[[], float]
) -> Refuted | None:
    """Search with only the first members of the ordered sorts, and replay at the real sizes."""
    source, actions = python.source, {action.name: action for action in python.instance.actions}
    ordered = {
        s.__name__: len(own) for s, own in source.members.items() if issubclass(s, OrderedSort)
    }
    for most in (1, 2):
        fewer = {name: most for name, size in ordered.items() if size > most}
        if not fewer or remaining() <= 0:
            break
        with suppress(InputError, EvidenceError, SpecError, LookupError):
            small = replace(python, source=replace(source, sizes={**source.sizes, **fewer}))
            checker = PythonChecker(small, [method], [method])
            checker.search(remaining)
            if isinstance(found := checker.verdict(method), Refuted):
                steps = ((actions[s.action], s.arguments) for s in small.run(found.trace).steps)
                trace = python.trace(Found(0, tuple(steps)))
                python.confirm(trace, method)
                return replace(found, trace=trace, shortest=False)
    return None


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
        """The model at these sizes. Raises `ValueError` unless `refutation` can report them."""
        if sizes.keys() != {*self._free} or not all(0 < n <= LARGEST_SIZE for n in sizes.values()):
            raise ValueError("its sizes are not those of the spec")
        instance = replace(self._instance, sizes={**self._instance.sizes, **sizes})
        assert self.spec is not None
        return PythonModel(instance, is_compiled=not self.spec.uncompiled)

    def refutation(self, method: str, seconds: float, hint: Mapping[str, int]) -> Refuted | None:
        """Look briefly for a counterexample at each size, starting with the smallest.

        `hint` has the sizes of the smallest counterexample to induction, if one is known. A large
        hint is tried first, because the proof works for fewer members.
        """
        remaining, first_half, free = countdown(seconds), countdown(seconds / 2), self._free
        attempts = []
        if max((hint.get(sort, 0) for sort in free), default=0) > SMALL_SIZES[-1]:
            attempts.append((self._solved, {sort: hint[sort] for sort in free}, first_half))
        for row in sorted(product(SMALL_SIZES, repeat=len(free[:4])), key=sum):
            sizes = dict.fromkeys(free, row[-1]) | dict(zip(free, row, strict=False))
            attempts.append((self._searched, sizes, first_half))
        attempts += [(self._solved, dict.fromkeys(free, n), remaining) for n in _LARGER_SIZES]
        for search, sizes, clock in attempts:
            if clock() > 0 and (found := search(method, sizes, clock)):
                # A larger size may have a shorter run.
                return replace(found, trace=with_sizes(found.trace, sizes), shortest=False)
        return None

    def _searched(
        self, method: str, sizes: Mapping[str, int], remaining: Callable[[], float]
    ) -> Refuted | None:
        checker = PythonChecker(self.at(sizes), [method], [method])
        checker.search(remaining, _MOST_CALLS)
        found = checker.verdict(method)
        return found if isinstance(found, Refuted) else None

    def _solved(
        self, method: str, sizes: Mapping[str, int], remaining: Callable[[], float]
    ) -> Refuted | None:
        """Ask the symbolic engines, since a brief search of a large size stays too shallow."""
        python = self.at(sizes)
        model = SpecModel(python.source, errors=method == NO_ERRORS)
        with suppress(InputError, EvidenceError, SpecError, UnsupportedType):
            python.refuse_unlisted()
            system, claim = model.system, model.property_of(method)
            assert isinstance(claim, Always | EachStep)
            search = partial(bmc.search, patience=remaining() / 8)
            found = random_walks.search(system, claim, model.start, remaining) or searched(
                search, system, claim, 4 * max(sizes.values()), remaining
            )
            if isinstance(found, Refuted):
                trace = _python_trace(python, model.run_before_error(found.trace))
                python.confirm(trace, method)
                return replace(found, trace=trace)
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
