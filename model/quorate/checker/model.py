"""The interface between models and the rest of quorate.

A model that satisfies these protocols, in this package or in a user's file, gets verdicts,
certificates, explanations and pictures. A *scenario* says what is assumed, and makes a *model*.
The model has a system, and explains a run of it in an *explanation*, as text, data and a picture.
Claims are compared and grouped by their scenario, so it must be hashable.
"""

from collections.abc import Callable, Hashable, Iterator
from dataclasses import dataclass
from typing import Any, Protocol, runtime_checkable

from quorate.checker.fault_scope import FaultScope
from quorate.system import System, Trace


class Explanation(Protocol):
    """A human-readable explanation of a trace."""

    def text(self) -> str:
        """Return the trace as numbered sentences, without a trailing newline."""

    def data(self) -> dict[str, Any]:
        """Return the explanation as data for `json.dumps`."""

    def picture(self) -> str:
        """Return the diagram of the run as DOT source."""


@dataclass(frozen=True)
class Context:
    """The claim details that an explanation shows alongside a trace.

    `title` is the title of the claim, and `about` the part of the subject that it is about, empty
    for the whole. `violation` describes the end of the run, and `mutant` the rule that was broken
    on purpose, if any. `sentence`, `why`, `shown` and `assuming` are those of the claim, and empty
    if only its title is known. `because` says which facts make the run a counterexample, and is
    None if that was not examined. An explanation must not blame a fault outside `fault_scope`.
    """

    title: str
    violation: str
    mutant: str | None = None
    about: str = ""
    sentence: str = ""
    why: str = ""
    shown: object = None
    assuming: str = ""
    because: Causes | None = None
    fault_scope: FaultScope | None = None
    fix: str = ""
    """A sentence with a verified fix, for the last line of the diagram."""


@dataclass(frozen=True)
class Causes:
    """The configuration facts that a counterexample depends on.

    The `needed` facts are essential. The trace remains a counterexample even if all `idle` facts
    are removed.
    """

    needed: tuple[Hashable, ...]
    idle: tuple[Hashable, ...]


class Model(Protocol):
    """An object that provides a transition system.

    An optional method `explanation(trace, context)` may return an `Explanation`. Without it, traces
    are explained by their actions and variables.
    """

    @property
    def system(self) -> System:
        """The transition system, built on first use."""


class Subject(Protocol):
    """The thing being checked, such as a cluster. Different subjects must compare unequal."""

    @property
    def name(self) -> str:
        """The subject's name in reports."""


class Scenario(Protocol):
    """A subject together with the assumptions under which it is checked."""

    @property
    def subject(self) -> Subject:
        """What the claim is about."""

    @property
    def label(self) -> str:
        """The name of the system in file names; empty if the name of the claim is enough."""

    def sentences(self) -> Iterator[str]:
        """Return every assumption as a sentence for reports."""

    def model(self) -> Model:
        """The model under this scenario."""

    def __hash__(self) -> int:
        """Return a hash that is equal for equal scenarios, which share one model."""


class SymmetryClass(Protocol):
    """A claim without its names. Hashable, and equal only if everything is equal that the verdict
    depends on: the systems, the properties, the covers and how they are searched for.

    If a scenario has the method `symmetry_class(claim)`, only one claim of each class is checked.
    """

    def renamed(self, trace: Trace, of: Any) -> Trace:
        """A run of the system of `of`, an equal symmetry class, in the names of this one. Raises
        `ValueError` for a symmetry class that is not equal."""


@dataclass(frozen=True)
class Relaxation:
    """A `fact` of the configuration, as a value that the explanations of the family can put into
    words, and the scenario `without` it; None if that is impossible. `at_start` says that a run
    shows the fact in its first state, so that without it a run starts differently."""

    fact: Hashable
    without: Callable[[Any], Scenario | None]
    at_start: bool = False


@runtime_checkable
class Relaxable(Protocol):
    """A scenario whose configuration facts can be removed to find a counterexample's causes."""

    def relaxations(self, about: str) -> Iterator[Relaxation]:
        """The facts that may matter to a claim about `about`; empty means the whole subject."""


@runtime_checkable
class HasEffort(Protocol):
    """A scenario that can estimate how long queries about its system take. The longest are
    asked first, so that nobody waits for them at the end. Other scenarios have an effort of
    0."""

    @property
    def effort(self) -> int:
        """The estimated cost of this scenario's queries, relative to other scenarios."""


class Mutant(Protocol):
    """One rule of a model that is broken on purpose."""

    @property
    def name(self) -> str:
        """One word in capitals, which is used in file names."""

    @property
    def sentence(self) -> str:
        """A description of the broken rule that completes "refuted, if ..."."""

    def mutate(self, model: Any) -> Model:
        """The model with the rule broken. Raises `ValueError` if that changes nothing."""

    def __hash__(self) -> int:
        """Return a hash that is equal for mutants that break the same rule."""
