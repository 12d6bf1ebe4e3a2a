"""Compiles the syntax tree of a spec to a first-order system."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import TypeAlias

from quorate.errors import Place
from quorate.system.first_order import (
    Domain,
    FirstOrderSystem,
    Interpretation,
    Invariant,
    Scalar,
    StepInvariant,
    Symbol,
    Term,
)
from quorate.system.spec.instance import SpecInstance
from quorate.system.spec.interpreter import Arguments, SpecState


@dataclass(frozen=True)
class Reachable:
    """A closed formula that holds in some reachable state."""

    name: str
    formula: Term


@dataclass(frozen=True)
class Response:
    """A `leads_to` property. It is about every value of the `parameters` that is `admissible`."""

    name: str
    parameters: tuple[Symbol, ...]
    admissible: Term
    trigger: Term
    goal: Term


Property: TypeAlias = Invariant | StepInvariant | Reachable | Response


@dataclass(frozen=True)
class ErrorCheck:
    """The system with one more variable, `failed`. An action that raises an exception or leaves a
    type sets it and changes nothing else; if `init` does, it is set at the start. The `invariant`
    says that it is not set, and that no property raises an exception."""

    system: FirstOrderSystem
    invariant: Invariant
    failed: Symbol


@dataclass(frozen=True)
class Requirement:
    """A call of `require`: where it is, its condition as written, and the actions that reach it."""

    place: Place
    text: str
    actions: tuple[str, ...]


@dataclass(frozen=True)
class CompiledSpec:
    """`properties` are by the names of their methods, lemmas too; a property does not hold where it
    raises an exception. `errors` is None if the text shows that there can be none.

    If the system `names_members`, it is only about the sizes of the `instance` and has no symmetry.
    `spellings` has the Python for each variable, with `{0}`, `{1}`, ... for its arguments.
    The symbols of a parameter `node` of a method `join` are named `join.node`, or begin so.
    """

    instance: SpecInstance
    system: FirstOrderSystem
    properties: Mapping[str, Property]
    errors: ErrorCheck | None
    names_members: bool
    spellings: Mapping[Symbol, str]
    requirements: tuple[Requirement, ...]

    def encode(self, state: SpecState) -> Interpretation:
        raise NotImplementedError

    def decode(self, interpretation: Interpretation) -> SpecState:
        raise NotImplementedError

    def encode_arguments(self, method: str, arguments: Arguments) -> Interpretation:
        raise NotImplementedError

    def decode_arguments(self, method: str, interpretation: Interpretation) -> Arguments:
        raise NotImplementedError

    def spell(self, value: Scalar, domain: Domain) -> str:
        """A literal as Python."""
        raise NotImplementedError

    def compile_lemma(self, source: str) -> Invariant:
        """The text of one method, with the names of the spec's module."""
        raise NotImplementedError


def compile_spec(instance: SpecInstance, without: Collection[Requirement] = ()) -> CompiledSpec:
    """Leaves out the requirements `without`. Raises `InputError` for what it cannot compile."""
    raise NotImplementedError
