"""A spec for any size, and the small sizes that tell more about it than a proof or its failure."""

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property

from quorate.checker.deciding.any_size import AnySizeModel
from quorate.checker.deciding.inferred import Safety
from quorate.checker.model import Context, Explanation
from quorate.checker.specs.python_checker import PythonChecker
from quorate.checker.specs.python_model import PythonModel
from quorate.errors import EvidenceError, InputError
from quorate.spec.compiler import CompiledSpec, NotCompiled
from quorate.spec.compiler.blockers import blocker_for
from quorate.spec.compiler.slicing import Slice
from quorate.spec.debugger import NO_ERRORS
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecError
from quorate.spec.language import OrderedSort
from quorate.system import Refuted, Trace
from quorate.system.first_order.solver import Solver, Unsatisfiable
lazy from quorate.checker.specs.induction import LARGEST_SIZE
lazy from quorate.engines.spec_search.search import Found
lazy from quorate.evidence.translation.agreement import Translation

SMALL_SIZES = range(1, 7)
_SIZE = "size of "
"""In the first state of a trace, before the name of a sort."""


def sizes_of(trace: Trace) -> Mapping[str, int]:
    """The sort sizes in a trace that refutes a claim about any size."""
    return {n.removeprefix(_SIZE): size for n, size in trace.initial.items() if n.startswith(_SIZE)}


def with_sizes(trace: Trace, sizes: Mapping[str, int]) -> Trace:
    return replace(trace, initial={**trace.initial, **{_SIZE + n: s for n, s in sizes.items()}})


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
    """If the ordinary compilation refuses the spec, the system is that of its `slice`."""

    slice: Slice | None = None

    @cached_property
    def refusals(self) -> Mapping[str, NotCompiled]:
        """The reason why each missing property cannot be proved."""
        if self.slice is None:
            return {}
        causes = {**self.slice.spec.uncompiled, NO_ERRORS: self.slice.may_fail}
        return {
            name: cause for name, cause in causes.items() if cause and name not in self.properties
        }

    def property_of(self, name: str) -> Safety:
        if self.slice and (cause := self.refusals.get(name)):
            raise blocker_for(cause, self.slice)
        return super().property_of(name)

    @property
    def whole_spec(self) -> CompiledSpec | None:
        """The compiled spec, unless part of it was left out."""
        return self.spec if self.slice is None or self.slice.is_whole else None

    @cached_property
    def translation(self) -> Translation:
        assert self.spec is not None
        return Translation(
            self.spec, self.first_order, self.slice, is_for_errors=NO_ERRORS in self.properties
        )

    def can_prove(self, name: str) -> bool:
        """Whether the system's property of this name is that of the whole spec."""
        assert self.spec is not None
        lacks_errors = self.spec.uncompiled or (self.slice and self.slice.may_fail)
        return name in self.properties and not (name == NO_ERRORS and lacks_errors)

    @property
    def instance(self) -> SpecInstance:
        assert self.spec is not None
        return self.spec.instance

    @property
    def free(self) -> list[str]:
        return [sort.__name__ for sort in self.instance.sorts if sort.__name__ not in self.fixed]

    def at(self, sizes: Mapping[str, int]) -> PythonModel:
        """The model at these sizes. Raises `ValueError` unless a search can report them."""
        if sizes.keys() != {*self.free} or not all(0 < n <= LARGEST_SIZE for n in sizes.values()):
            raise ValueError("its sizes are not those of the spec")
        instance = replace(self.instance, sizes={**self.instance.sizes, **sizes})
        assert self.spec is not None
        if self.slice:
            return PythonModel(instance, order_free=self.slice.order_free)
        return PythonModel(instance, is_compiled=not self.spec.uncompiled)

    def explanation(self, trace: Trace, context: Context) -> Explanation:
        return self.at(sizes_of(trace)).explanation(trace, context)

    @cached_property
    def sizes_without_start(self) -> list[tuple[str, list[int]]]:
        """The small sizes of each sort at which a proof says nothing."""
        system = self.first_order

        def cannot_start(sort: str, size: int) -> bool:
            solver = Solver(system.sorts, {**self.fixed, sort: size})
            return isinstance(solver.check([system.initial], 1.0, attempts=1), Unsatisfiable)

        found = ((sort, [n for n in SMALL_SIZES if cannot_start(sort, n)]) for sort in self.free)
        return [(sort, sizes) for sort, sizes in found if sizes]
