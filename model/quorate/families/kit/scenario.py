"""Scenarios whose model is a spec: their cache, symmetry class, mutants and stored form."""

from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from copy import copy
from dataclasses import dataclass, field, replace
from functools import cache, cached_property, lru_cache
from typing import Any, ClassVar, Protocol, Self

from quorate.checker.claim import Claim
from quorate.checker.failures import what_and_where
from quorate.checker.fault_scope import Restrictable, scope_of
from quorate.checker.model import Context, Explanation
from quorate.checker.query import renaming_between
from quorate.checker.specs.claims import SpecMutant
from quorate.checker.specs.model import SpecModel
from quorate.evidence.translation.agreement import Translation
from quorate.families.kit import stored
from quorate.families.kit.runs import named
from quorate.spec.instance import Method, SpecInstance
from quorate.spec.interpreter import Interpreter, SpecError, SpecRun, SpecState
from quorate.spec.language import Role, Spec
from quorate.spec.reading import is_built_in
from quorate.spec.types import exact, without_names
from quorate.system import Trace
from quorate.system.first_order.grounding import Grounding


class Problem(Hashable, Protocol):
    """The inputs that determine a scenario's model. Equal problems are compiled once."""

    def build(self) -> SpecInstance: ...


@cache
def combined(*parts: type) -> type[Spec]:
    """Combine several classes into one spec. Earlier parts override later ones, but every class
    comes before its bases. It has the name of the last.
    """
    distinct = dict.fromkeys(parts)
    bases = tuple(a for a in distinct if not any(b is not a and issubclass(b, a) for b in parts))
    # inspect finds the source of a class by its line, and not by its name.
    origin = {k: v for k, v in vars(parts[-1]).items() if k in {"__module__", "__firstlineno__"}}
    return type(parts[-1].__name__, bases, origin)


@dataclass(frozen=True)
class SpecProblem:
    """The `combined` specs, with their sizes and constants."""

    specs: tuple[Any, ...]
    sizes: Mapping[str, Sequence[str]] = field(compare=False)
    constants: Mapping[str, Any] = field(compare=False)
    key: Hashable = field(init=False, repr=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "key", exact([dict(self.sizes), dict(self.constants)]))

    def build(self) -> SpecInstance:
        return SpecInstance(combined(*self.specs), self.sizes, self.constants)


@lru_cache(maxsize=256)
def built(problem: Problem) -> SpecInstance:
    """Build a problem's instance once, because compiled specs are cached by instance."""
    return problem.build()


@lru_cache(maxsize=256)
def _at_places(problem: Problem) -> object:
    """Return all that determines a problem's instance, with the members' places for their names."""
    instance = built(problem)
    python = Interpreter(instance)
    starts = {a.name: python.start(a) for a in instance.attributes if a.name in instance.constants}
    sizes = tuple((sort, len(members)) for sort, members in instance.members.items())
    return instance.spec, sizes, without_names(exact(starts))


def ask[T](instance: SpecInstance, state: SpecState, question: Callable[[Any], T]) -> T:
    """Call `question` with the spec in the given state, and return its result."""
    method = Method("ask", Role.ALWAYS, None, (), question)
    try:
        answer: T = Interpreter(instance).evaluate(method, {}, state)
    except SpecError as error:
        problem = f"fails with {what_and_where(error.__cause__ or error)}"
        raise SpecError("the family", problem) from error.__cause__
    return answer


def names_of(members: Iterable[Any]) -> frozenset[str]:
    return frozenset(member.name for member in members)


def listed(value: Any, last: str = "and") -> str:
    """Format a spec value for a sentence, such as a node or a set of nodes."""
    if type(value) is int:
        return str(value)
    members = value if isinstance(value, set | frozenset | list) else [value]
    return named(sorted(map(str, members)), last) or "none"


@lru_cache(maxsize=16)
def _grounding(instance: SpecInstance, *, adders: bool) -> Grounding:
    return SpecModel(instance, adders=adders).grounding


@dataclass(frozen=True, eq=False)
class ScenarioModel(SpecModel):
    """A spec model whose traces are explained by its `scenario`."""

    scenario: Any = None

    @cached_property
    def _unrestricted(self) -> Grounding:
        if self.errors or self.without:
            return SpecModel(self.instance, self.errors, self.without, self.adders).grounding
        return _grounding(self.instance, adders=self.adders)

    @cached_property
    def translation(self) -> Translation:
        """CPython also takes the faults that the scenario excludes."""
        return replace(super().translation, grounding=self._unrestricted)

    @cached_property
    def grounding(self) -> Grounding:
        grounding = self._unrestricted
        if scope_of(self.scenario):
            # Other scenarios share the cached grounding.
            grounding = copy(grounding)
            grounding.system = self.scenario.restricted(grounding.system)
        return grounding

    def explanation(self, trace: Trace, context: Context) -> Explanation:
        scenario: SpecScenario = self.scenario
        return scenario.explanation(self.instance, self.run(trace), context)


@dataclass(frozen=True)
class _SymmetryClass:
    system: object
    question: Hashable
    scenario: SpecScenario = field(compare=False)

    def renamed(self, trace: Trace, of: _SymmetryClass) -> Trace:
        """The only names in a trace are those of the members in the names of its variables."""
        if of != self:
            raise ValueError("the traces belong to different systems")
        if of.scenario.instance.members == self.scenario.instance.members:
            return trace
        return trace.renamed(renaming_between(of.scenario, self.scenario).names)


class SpecScenario:
    """The base class of scenarios whose model is a spec.

    Derive a frozen dataclass with a field `subject`. All its fields are stored.
    """

    family: ClassVar[str]
    label = ""

    def sentences(self) -> Iterator[str]:
        """Yield each assumption of the scenario as a clause."""
        raise NotImplementedError

    @property
    def problem(self) -> Problem:
        raise NotImplementedError

    def explanation(self, instance: SpecInstance, run: SpecRun, context: Context) -> Explanation:
        """Explain a trace of `instance`, which may be a mutant."""
        raise NotImplementedError

    @property
    def adders(self) -> bool:
        """The `adders` option that is passed to `SpecModel`."""
        return True

    @property
    def configured_leader(self) -> str:
        """The node that should lead at the start of a counterexample, if the files name one."""
        return ""

    @property
    def instance(self) -> SpecInstance:
        return built(self.problem)

    def model(self) -> ScenarioModel:
        return ScenarioModel(self.instance, adders=self.adders, scenario=self)

    def mutant(self, name: str, sentence: str, rule: type) -> SpecMutant:
        """Return a mutant in which the methods of the class `rule` override the spec's."""
        whole: type = self.instance.spec
        return SpecMutant(name, sentence, combined(rule, whole))

    @property
    def restrictions(self) -> Hashable:
        """Whatever else the model's system depends on, besides the `instance` and `fault_scope`."""
        return None

    def symmetry_class(self, claim: Claim) -> _SymmetryClass | None:
        """Return the key under which equivalent properties share a result."""
        question = (claim.make_property, claim.make_cover, claim.expectation)
        search = (claim.depth_bound, claim.path, claim.shown_along, self.adders)
        faults = None
        if isinstance(self, Restrictable) and (scope := self.fault_scope):
            # The choices name their members, so the places of these names matter.
            members = tuple(self.instance.members.values())
            faults = (scope.excludes, scope.choices(self.fault_actions()), members)
        # A plugin's model may use more of its problem than the instance, such as the names.
        problem = _at_places(self.problem) if is_built_in(type(self)) else self.problem
        system = (type(self), problem, self.restrictions, faults)
        return _SymmetryClass(system, (question, search), self)

    def to_json(self) -> dict[str, Any]:
        return stored.stored(self.family, self)

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Self:
        scenario = stored.read(cls.family, cls, data)
        scenario.validate()
        return scenario

    def validate(self) -> None:
        """Check that a claim can have this stored scenario. Raises `ValueError` or `InputError`
        otherwise."""
        _ = self.instance.attributes
