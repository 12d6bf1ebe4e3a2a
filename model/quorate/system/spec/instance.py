"""A spec with the members of its sorts and the values of its constants."""

import inspect
import typing
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Annotated, Any, ClassVar

from quorate.errors import InputError, Place
from quorate.system.spec.language import ANY, CONSTANT, Fairness, Mark, Role, Size, Sort, Spec
from quorate.system.spec.types import (
    Members,
    SortType,
    Type,
    UnsupportedType,
    parts,
    type_of,
    unaliased,
)

MISSING: Any = object()
"""The start of an attribute that may begin with any value of its type."""


@dataclass(frozen=True)
class Attribute:
    """A state variable or a constant. `start` is as it was written, perhaps `each(...)`."""

    name: str
    type: Type
    start: Any
    is_constant: bool


@dataclass(frozen=True)
class Method:
    """An action or a property. `parameters` leave out `self`, and the next state of `each_step`."""

    name: str
    role: Role
    fair: Fairness
    parameters: tuple[tuple[str, Type], ...]
    function: Callable[..., Any]


@dataclass(frozen=True, eq=False)
class SpecInstance:
    """`sizes` has, by the name of a sort, its number of members, their names, or ANY; a sort that
    it leaves out has the first of its own sizes. `constants` replace the values in the class; in
    them, a member of a sort may be given by its name.

    Reading the class raises `InputError` for what is not in the language.
    """

    spec: type[Spec]
    sizes: Mapping[str, int | Sequence[str] | Size] = field(default_factory=dict)
    constants: Mapping[str, Any] = field(default_factory=dict)

    @cached_property
    def _annotations(self) -> Mapping[str, Any]:
        hints = _hints(self.spec)
        return {
            name: hint for name, hint in hints.items() if typing.get_origin(hint) is not ClassVar
        }

    def _start(self, name: str) -> Any:
        return self.constants.get(name, getattr(self.spec, name, MISSING))

    def _type(self, annotation: Any, owner: Any, name: str) -> Type:
        constants = {n: self._start(n) for n, a in self._annotations.items() if _is_constant(a)}
        try:
            return type_of(annotation, constants)
        except UnsupportedType as error:
            raise InputError(str(error), place_of(owner, name)) from None

    @cached_property
    def attributes(self) -> tuple[Attribute, ...]:
        return tuple(
            Attribute(
                name, self._type(hint, self.spec, name), self._start(name), _is_constant(hint)
            )
            for name, hint in self._annotations.items()
        )

    @cached_property
    def methods(self) -> tuple[Method, ...]:
        """In the order of the source, base classes first. A method that overrides a marked one has
        its role."""
        marks: dict[str, Mark] = {}
        for base in reversed(self.spec.__mro__):
            marks |= {n: f.__quorate__ for n, f in vars(base).items() if hasattr(f, "__quorate__")}
        return tuple(self._method(name, mark) for name, mark in marks.items())

    def _method(self, name: str, mark: Mark) -> Method:
        function = getattr(self.spec, name)
        hints = _hints(function)
        names = [*inspect.signature(function).parameters][1 + (mark.role is Role.EACH_STEP) :]
        for parameter in names:
            if parameter not in hints:
                reason = "the parameter has no type; write one, as in node: Node"
                raise InputError(reason, place_of(function, parameter))
        parameters = tuple((p, self._type(hints[p], function, p)) for p in names)
        return Method(name, mark.role, mark.fair, parameters, function)

    def with_role(self, *roles: Role) -> tuple[Method, ...]:
        return tuple(method for method in self.methods if method.role in roles)

    @property
    def actions(self) -> tuple[Method, ...]:
        return self.with_role(Role.ACTION, Role.FAULT)

    @cached_property
    def sorts(self) -> tuple[type[Sort], ...]:
        """Those of the attributes and parameters, and those that the methods name."""
        types = [attribute.type for attribute in self.attributes]
        types += [type_ for method in self.methods for _, type_ in method.parameters]
        typed = (p.sort for type_ in types for p in parts(type_) if isinstance(p, SortType))
        methods = (f for base in self.spec.__mro__ for f in vars(base).values())
        return tuple(dict.fromkeys((*typed, *_sorts_named(list(methods)))))

    @cached_property
    def members(self) -> Members:
        """Of the sorts whose size is not ANY."""
        members = {}
        for sort in self.sorts:
            size = self.sizes.get(sort.__name__, sort.sizes[0])
            if size is not ANY:
                prefix = sort.__name__.lower()
                names = [f"{prefix}{n + 1}" for n in range(size)] if isinstance(size, int) else size
                members[sort] = tuple(sort(index, name) for index, name in enumerate(names))
        return members

    def member(self, sort: type[Sort], name: str) -> Any:
        return {member.name: member for member in self.members[sort]}[name]


def _is_constant(annotation: Any) -> bool:
    annotation = unaliased(annotation)
    return typing.get_origin(annotation) is Annotated and CONSTANT in annotation.__metadata__


def _hints(owner: Any) -> Mapping[str, Any]:
    try:
        return typing.get_type_hints(owner, include_extras=True)
    except (NameError, SyntaxError, TypeError) as error:
        reason = f"an annotation cannot be read ({error}); define its types at the top of the file"
        raise InputError(reason, place_of(owner)) from None


def _sorts_named(functions: list[Any]) -> Iterator[type[Sort]]:
    for function in functions:
        if inspect.isfunction(function):
            codes = [function.__code__]
            for code in codes:
                codes += filter(inspect.iscode, code.co_consts)
                for value in map(function.__globals__.get, code.co_names):
                    if isinstance(value, type) and issubclass(value, Sort):
                        yield value
                    elif inspect.isfunction(value) and value not in functions:
                        functions.append(value)


def place_of(owner: Any, key: str = "") -> Place:
    """Where a class or function is defined."""
    try:
        return Place(inspect.getsourcefile(owner) or "", inspect.getsourcelines(owner)[1], key)
    except (OSError, TypeError):
        return Place(owner.__name__, key=key)
