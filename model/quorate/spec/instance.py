"""A spec with the members of its sorts and the values of its constants."""

import ast
import inspect
import re
import sys
import typing
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache, partial
from typing import Annotated, Any, ClassVar, NamedTuple

from quorate.errors import InputError, Place
from quorate.spec import processes
from quorate.spec.free_constants import FreeConstants, init_method
from quorate.spec.indexes import Index, indexes_of
from quorate.spec.language import (
    ANY,
    CLOCK,
    CONSTANT,
    LATE,
    Each,
    FairGroup,
    Fairness,
    Mark,
    Role,
    Size,
    Sort,
    Spec,
    fair_groups,
)
from quorate.spec.processes.flow import is_named, routine_of
from quorate.spec.processes.sharing import Sharing
from quorate.spec.processes.state import is_reached
from quorate.spec.reading import (
    Membership,
    class_values,
    codes_of,
    functions_of,
    is_users,
    named_by,
    required_in,
    source_lines,
    tree_of,
)
from quorate.spec.types import (
    DictType,
    EnumType,
    IntType,
    ListType,
    Members,
    MisplacedClock,
    OtherType,
    SortType,
    TupleType,
    Type,
    UnionType,
    UnsupportedType,
    copied,
    copied_flat,
    exact,
    is_flat,
    is_text,
    parts,
    type_of,
    unaliased,
    with_ints,
    within,
)
from quorate.text import enumerated

MISSING: Any = object()
"""Marks an attribute whose initial value may be any value of its type."""


_LARGEST_USUAL, _MOST_LARGE = 30, 8


@dataclass(frozen=True)
class Late:
    """An initial value such as `set(Node)`, which is evaluated once the members are known."""

    source: str
    scope: Mapping[str, Any] = field(compare=False)

    def __repr__(self) -> str:
        return self.source

    @property
    def sorts(self) -> list[type[Sort]]:
        names = (n.id for n in ast.walk(ast.parse(self.source)) if isinstance(n, ast.Name))
        values = map(self.scope.get, names)
        return [value for value in values if isinstance(value, type) and issubclass(value, Sort)]


@dataclass(frozen=True)
class Tried:
    """The values for an int without bounds: the `usual` ones, and those around each of the `large`
    numbers that a spec names, so that a guard such as `n == 100` is noticed."""

    usual: range
    large: tuple[int, ...]

    @property
    def values(self) -> tuple[int, ...]:
        around = (number + step for number in self.large for step in (-1, 0, 1))
        return tuple(dict.fromkeys((*self.usual, *around)))

    def __str__(self) -> str:
        around = f", and around {enumerated([*map(str, self.large)])}" if self.large else ""
        return f"from {self.usual[0]} to {self.usual[-1]}{around}"


@dataclass(frozen=True)
class Attribute:
    """A state variable or a constant. `start` is as it was written, perhaps `each(...)`."""

    name: str
    type: Type
    start: Any
    is_constant: bool


class FairnessClass(NamedTuple):
    """The steps that share one fairness assumption. `name` is that of an action or a group."""

    name: str
    arguments: tuple[Hashable, ...]
    is_strong: bool
    counts_stuttering: bool
    """Whether a step that changes nothing belongs to the class."""


@dataclass(frozen=True)
class Method:
    """An action or a property. `parameters` leave out `self`, and the next state of `each_step`.

    A parameter in `sources` takes the values that are within that attribute. One in `tried` has an
    int without bounds, for which only some values are tried."""

    name: str
    role: Role
    fair: Fairness
    parameters: tuple[tuple[str, Type], ...]
    function: Callable[..., Any]
    is_fair_to_each: bool = False
    sources: Mapping[str, str] = field(default_factory=dict, hash=False)
    tried: Mapping[str, Tried] = field(default_factory=dict, hash=False)
    is_process: bool = False
    is_refinement: bool = False
    indexes: Mapping[str, Index] = field(default_factory=dict, hash=False)
    """The parameters in `sources` that take positions in their attribute instead of values."""
    label: tuple[str, str] | None = None
    """A process and one of its labels, if this is the generated property that it gets there."""
    stuttering_of: str = ""
    """A refinement mapping, if this is the generated property that no step changes its result."""
    groups: Mapping[str, FairGroup] = field(default_factory=dict, hash=False)
    """The fair groups that include this action, by name."""
    is_sampled: bool = False
    """Whether this property gets only some values of an int, so that no search can prove it."""

    @property
    def is_generated(self) -> bool:
        """Whether the method exists only so that quorate can warn about the spec."""
        return bool(self.label or self.stuttering_of)

    @property
    def is_fair(self) -> bool:
        return bool(self.fair or self.groups)

    @property
    def fair_per(self) -> list[str]:
        """The parameters for each value of which `fair` applies."""
        return [n for n, t in self.parameters if self.is_fair_to_each or isinstance(t, SortType)]

    @property
    def fairness(self) -> Mapping[str, FairGroup]:
        """All assumptions about this action, in which its own `fair` is a group of one."""
        if not self.fair:
            return self.groups
        alone = FairGroup(self.fair, (self.name,), tuple(self.fair_per), counts_stuttering=True)
        return {self.name: alone, **self.groups}

    def fairness_classes(self, arguments: Mapping[str, Any]) -> Iterator[FairnessClass]:
        """Yield the classes of a step with these arguments, provided that it changes the state."""
        for name, group in self.fairness.items():
            values = tuple(exact(arguments[parameter]) for parameter in group.per)
            yield FairnessClass(name, values, group.strength == "strong", group.counts_stuttering)

    def is_at_edge(self, arguments: Mapping[str, Any]) -> bool:
        """Whether an argument contains an int next to a value that is not tried."""
        return any(
            type(value) is int and value not in tried.usual[1:-1]
            for name, tried in self.tried.items()
            for value in within(arguments[name])
        )


@dataclass(frozen=True, eq=False)
class SpecInstance:
    """A spec with concrete sort sizes and constant values.

    `sizes` has, by the name of a sort, its number of members, their names, or ANY; a sort that it
    leaves out has the first of its own sizes. `constants` replace the values in the class; in them,
    a member of a sort may be given by its name.

    Reading the class raises `InputError` for what is not in the language.
    """

    spec: type[Spec]
    sizes: Mapping[str, int | Sequence[str] | Size] = field(default_factory=dict)
    constants: Mapping[str, Any] = field(default_factory=dict)
    lists_parameters: bool = False
    """Whether unbounded action parameters get `sources` or `tried` values, so Python can run
    them."""
    fails_at_capacity: bool = False
    """Whether a full network is an error, so that a proof of no-errors shows it never blocks."""
    free: FreeConstants | None = None
    listed: Mapping[str, tuple[int, ...] | None] = field(default_factory=dict)
    """The values that `init` allows for each int constant without a value, if they are few."""

    @cached_property
    def _annotations(self) -> Mapping[str, Any]:
        hints = _hints(self.spec)
        return {
            name: _without_clock(hint) if _has_mark(hint, CLOCK) and name == self.clock else hint
            for name, hint in hints.items()
            if typing.get_origin(hint) is not ClassVar
        }

    @cached_property
    def clock(self) -> str | None:
        """The name of the attribute that is declared as `q.Clock`, if there is one."""
        clock = None
        for name, hint in _hints(self.spec).items():
            if not _has_mark(hint, CLOCK):
                continue
            if _is_constant(hint):
                reason = "a clock cannot be a constant; write q.Const[int] for a duration"
                raise InputError(reason, place_of_member(self.spec, name))
            if clock:
                reason = f"{clock} is already this spec's clock; declare {name} as int"
                raise InputError(reason, place_of_member(self.spec, name))
            clock = name
        return clock

    def _start(self, name: str) -> Any:
        if self.free and name in self.free.names and name not in self.constants:
            return MISSING
        late = self._late.get(name, getattr(self.spec, name, MISSING))
        return self.constants.get(name, late)

    @cached_property
    def _late(self) -> Mapping[str, Late]:
        late: dict[str, Late] = {}
        for base in reversed(self.spec.__mro__):
            late = {name: start for name, start in late.items() if name not in vars(base)}
            late |= _late_starts(base) if LATE in vars(base) else {}
        return late

    @cached_property
    def _constant_values(self) -> Mapping[str, Any]:
        return {n: self._start(n) for n, a in self._annotations.items() if _is_constant(a)}

    def _type(self, annotation: Any, owner: Any, name: str) -> Type:
        if owner is self.spec and (values := self.listed.get(name)) is not None:
            return EnumType(values)
        try:
            return type_of(annotation, self._constant_values)
        except MisplacedClock as error:
            locate = place_of_member if owner is self.spec else place_of
            raise InputError(str(error), locate(owner, name)) from None
        except UnsupportedType as error:
            raise InputError(str(error), place_of(owner, name)) from None

    @cached_property
    def declared(self) -> list[Attribute]:
        """The annotated attributes, which exclude those that hold the state of processes."""
        return [
            Attribute(
                name, self._type(hint, self.spec, name), self._start(name), _is_constant(hint)
            )
            for name, hint in self._annotations.items()
        ]

    @cached_property
    def attributes(self) -> tuple[Attribute, ...]:
        names = (name for name, mark in self._marks.items() if mark.is_process)
        return (*self.declared, *(own for name in names for own in _of_process(self._method(name))))

    @cached_property
    def copiers(self) -> Mapping[str, Callable[[Any], Any]]:
        """The function that copies the value of each attribute."""
        return {a.name: copied_flat if is_flat(a.type) else copied for a in self.attributes}

    @cached_property
    def _marks(self) -> Mapping[str, Mark]:
        marks: dict[str, Mark] = {}
        for base in reversed(self.spec.__mro__):
            marks |= {n: f.__quorate__ for n, f in vars(base).items() if hasattr(f, "__quorate__")}
        return marks

    @cached_property
    def methods(self) -> tuple[Method, ...]:
        """The decorated methods in source order, base classes first. Overrides inherit their
        role."""
        methods, groups = [], self.groups.items()
        for name, mark in self._marks.items():
            if mark.at_start:
                methods.append(Method(f"{name}_at_start", Role.ALWAYS, None, (), mark.at_start))
            method = self._method(name)
            if mark.role in (Role.ACTION, Role.FAULT) and not mark.is_process:
                method = replace(method, function=self._sharing.around(method.function))
            joined = {key: group for key, group in groups if group.includes(name, mark.role)}
            methods += (replace(method, groups=joined), *self._label_properties(method))
            if mark.stutters:
                hidden = Method(f"{name} stutters", Role.EACH_STEP, None, (), mark.stutters)
                methods.append(replace(hidden, stuttering_of=name))
        if self.free:
            condition = init_method(self.free, replace(self, free=None).sorts)
            methods.insert(0, Method("the condition", Role.INIT, None, (), condition))
        return tuple(methods)

    @cached_property
    def groups(self) -> Mapping[str, FairGroup]:
        """The fair groups by name, each with all its actions listed."""
        return {name: self._group(name, group) for name, group in fair_groups(self.spec).items()}

    @property
    def fairness(self) -> Mapping[str, FairGroup]:
        """Every fairness assumption, by the name of its action or group."""
        return dict(pair for action in self.actions for pair in action.fairness.items())

    def _group(self, name: str, group: FairGroup) -> FairGroup:
        def refusal(reason: str) -> InputError:
            return InputError(reason, place_of(self.spec, name))

        if name in self._annotations or name in self._marks:
            raise refusal("a fair group needs a name of its own, without a type annotation")
        actions = [key for key, mark in self._marks.items() if group.includes(key, mark.role)]
        for unknown in (action for action in group.actions if action not in actions):
            raise refusal(f"{unknown} cannot be fair; list only actions and processes of this spec")
        if not actions:
            raise refusal("this group is empty; mark a method with @q.action")
        declared = replace(self, lists_parameters=False)
        for parameter in group.per:
            types = {a: dict(declared._method(a).parameters).get(parameter) for a in actions}
            for action in (action for action in actions if types[action] is None):
                raise refusal(
                    f"{action} has no parameter {parameter}; add one, or list the group's actions "
                    f"without {action}"
                )
            if any(type_ != types[actions[0]] for type_ in types.values()):
                raise refusal(f"give {parameter} the same type in {enumerated(actions)}")
        return replace(group, actions=tuple(actions))

    @cached_property
    def _sharing(self) -> Sharing:
        names = [name for name, mark in self._marks.items() if mark.is_process]
        hints = self._annotations.items() if names else ()
        return Sharing(self.spec, names, {n: self._type(hint, self.spec, n) for n, hint in hints})

    def _label_properties(self, process: Method) -> Iterator[Method]:
        labels = routine_of(self.spec, process.name).labels if process.is_process else ()
        for label in filter(is_named, labels):
            name, holds = f"{process.name} reaches {label}", is_reached(process.name, label)
            yield Method(
                name, Role.SOMETIMES, None, process.parameters, holds, label=(process.name, label)
            )

    def _method(self, name: str) -> Method:
        function, mark = getattr(self.spec, name), self._marks[name]
        if mark.is_process:
            function = processes.step_of(self.spec, name, self._sharing)
        elif inspect.isgeneratorfunction(function) or inspect.iscoroutinefunction(function):
            reason = (
                "calling this method would not run its body; if it uses yield, mark it with "
                "@q.process"
            )
            raise InputError(reason, place_of(function))
        elif mark.at_start and not hasattr(function, "__quorate__"):
            raise InputError(
                "this overrides a refinement mapping; mark it with @q.refines", place_of(function)
            )
        hints = _hints(function)
        names = [*inspect.signature(function).parameters][1 + (mark.role is Role.EACH_STEP) :]
        for parameter in names:
            if parameter not in hints:
                reason = "the parameter has no type; write one, as in node: Node"
                raise InputError(reason, place_of(function, parameter))
        parameters = tuple((p, self._type(hints[p], function, p)) for p in names)
        method = Method(name, mark.role, mark.fair, parameters, function, mark.each)
        method = replace(method, is_process=mark.is_process, is_refinement=bool(mark.at_start))
        if mark.is_process:
            return _with_listed_values(method, getattr(self.spec, name))
        if self.lists_parameters and mark.role in (Role.ACTION, Role.FAULT):
            return self._listed(_with_listed_values(method, function))
        if (
            self.lists_parameters
            and mark.role in (Role.ALWAYS, Role.LEMMA, Role.EACH_STEP)
            and _endless(method)
        ):
            sampled = tuple((p, with_ints(type_, self._ints.values)) for p, type_ in parameters)
            return replace(method, parameters=sampled, is_sampled=sampled != parameters)
        return method

    def sampled_for(self, name: str | None) -> Method | None:
        """Return this property if it `is_sampled`, or any such property if there is no name."""
        return next((m for m in self.methods if m.is_sampled and name in (None, m.name)), None)

    def _may_be_text(self, required: Membership) -> bool:
        """Whether `in` may look for a substring there."""
        name = required.attribute
        types = [self._type(self._annotations[name], self.spec, name)]
        for _ in range(required.subscripts):
            types = [item for type_ in types for item in _subscripted(type_)]
        options = (o for t in types for o in (t.options if isinstance(t, UnionType) else [t]))
        return any(isinstance(o, OtherType) and o.cls in (str, bytes, None) for o in options)

    def _listed(self, method: Method) -> Method:
        endless, sources = _endless(method), {}
        if endless:
            for required in required_in(method.function):
                if required.parameter in endless and required.attribute in self._annotations:
                    type_ = dict(method.parameters)[required.parameter]
                    if not (isinstance(type_, OtherType) and self._may_be_text(required)):
                        sources[required.parameter] = required.attribute
        tried = dict.fromkeys(endless - sources.keys(), self._ints) if endless else {}
        types = (type_ for name, type_ in method.parameters if name in tried)
        if [part for type_ in types for part in parts(type_)].count(IntType()) > 2:
            # Their combinations would be too many.
            tried = dict.fromkeys(tried, replace(self._ints, large=()))
        parameters = tuple(
            (name, with_ints(type_, tried[name].values) if name in tried else type_)
            for name, type_ in method.parameters
        )
        ints = {name for name, type_ in method.parameters if name in tried and type_ == IntType()}
        bounded = indexes_of(method.function).items() if ints else ()
        indexes = {n: own for n, own in bounded if n in ints and own.attribute in self._annotations}
        sources |= {name: index.attribute for name, index in indexes.items()}
        tried = {name: values for name, values in tried.items() if name not in indexes}
        return replace(method, parameters=parameters, sources=sources, tried=tried, indexes=indexes)

    @property
    def named_values(self) -> list[Any]:
        """The literals and constants that the spec names, with their parts."""
        named = [*self.constants.values(), *self.sizes.values()]
        named += (value for _, value in class_values(self.spec))
        for function in functions_of(self.spec):
            named += (value for _, value in named_by(function))
            named += (code.co_consts for code in codes_of(function))
        return [*within(named)]

    @cached_property
    def numbers(self) -> list[int]:
        """The ints that the spec names, in the order of their magnitude."""
        values = (v.stop if isinstance(v, range) else v for v in self.named_values)
        return sorted({value for value in values if type(value) is int}, key=abs)

    @cached_property
    def _ints(self) -> Tried:
        """The usual ones go from -2 to two above the largest small number that the spec names."""
        numbers = self.numbers
        usual = range(-2, max((2, *(n for n in numbers if n <= _LARGEST_USUAL))) + 3)
        return Tried(usual, tuple(n for n in numbers if n not in usual)[:_MOST_LARGE])

    def with_role(self, *roles: Role) -> tuple[Method, ...]:
        return tuple(
            method for method in self.methods if method.role in roles and not method.is_generated
        )

    @property
    def refined(self) -> set[type]:
        """The abstract specs that this spec claims to refine."""
        return {mark.abstract for mark in self._marks.values() if mark.abstract}

    @property
    def actions(self) -> tuple[Method, ...]:
        return self.with_role(Role.ACTION, Role.FAULT)

    @cached_property
    def ends(self) -> tuple[Method, ...]:
        """The valid end conditions: those that the spec declares, or that all processes have
        ended."""
        names = [method.name for method in self.methods if method.is_process]
        ends = [*self.with_role(Role.END)]
        if names:
            have_ended = partial(processes.have_ended, names=names)
            ends.append(Method("ended", Role.END, None, (), have_ended))
        return tuple(ends)

    @cached_property
    def sorts(self) -> tuple[type[Sort], ...]:
        """The sorts used by the spec's attributes, parameters and method bodies."""
        types = [attribute.type for attribute in self.attributes]
        types += [type_ for method in self.methods for _, type_ in method.parameters]
        typed = (p.sort for type_ in types for p in parts(type_) if isinstance(p, SortType))
        methods = (f for base in self.spec.__mro__ for f in vars(base).values())
        in_starts = (sort for late in self._late.values() for sort in late.sorts)
        return tuple(dict.fromkeys((*typed, *_sorts_named(list(methods)), *in_starts)))

    @property
    def general_sorts(self) -> list[type[Sort]]:
        """The sorts that list ANY, except those that share their name and so their size."""
        names = [sort.__name__ for sort in self.sorts]
        return [s for s in self.sorts if ANY in s.sizes and names.count(s.__name__) == 1]

    @cached_property
    def members(self) -> Members:
        """The members of each sort whose size is not ANY."""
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


def _of_process(method: Method) -> Iterator[Attribute]:
    text, keys = OtherType(str, ""), tuple(type_ for _, type_ in method.parameters)
    for part, type_, start in (
        (processes.PC, text, processes.START),
        (processes.LOCALS, DictType(text, OtherType(None, "")), dict[str, Any]()),
    ):
        if keys:
            each = DictType(TupleType(keys) if keys[1:] else keys[0], type_)
            yield Attribute(method.name + part, each, Each(start), is_constant=False)
        else:
            yield Attribute(method.name + part, type_, start, is_constant=False)


def _subscripted(type_: Type) -> Sequence[Type]:
    """The types that an item of it may have."""
    match type_:
        case DictType(value=item) | ListType(item=item):
            return [item]
        case TupleType(items):
            return items
        case UnionType(options):
            return [item for option in options for item in _subscripted(option)]
    return [OtherType(None, "")]


def _endless(method: Method) -> set[str]:
    """The parameters whose types have endless values."""
    return {name for name, type_ in method.parameters if any(map(_is_endless, parts(type_)))}


def _with_listed_values(method: Method, source: Any) -> Method:
    """An int or a string that the `source` requires to be in a constant takes those values."""
    types = dict(method.parameters)
    if not _endless(method):
        return method
    for required in required_in(source):
        type_ = types.get(required.parameter)
        cls = int if type_ == IntType() else str if type_ and is_text(type_) else None
        if required.values and all(type(value) is cls for value in required.values):
            types[required.parameter] = EnumType(required.values)
    return replace(method, parameters=tuple(types.items()))


def _is_endless(type_: Type) -> bool:
    if isinstance(type_, ListType):
        return type_.longest is None
    return type_ == IntType() or (isinstance(type_, OtherType) and not type_.fields)


def _late_starts(cls: type) -> Mapping[str, Late]:
    scope = {**vars(sys.modules[cls.__module__]), **vars(cls)}
    return {name: Late(source, scope) for name, source in _late_sources(cls).items()}


@lru_cache(maxsize=64)
def _late_sources(cls: type) -> Mapping[str, str]:
    """Returns the text of each start that loops over a sort. Finding a class parses its whole file,
    hence the cache. Raises `InputError` if anything else in the class has looped over a sort."""
    tree, first = tree_of(cls), place_of(cls).line or 1
    lines, late = {line - first + 1 for line in vars(cls)[LATE]}, {}
    body = tree.body if isinstance(tree, ast.ClassDef) else []
    for statement in body:
        match statement:
            case ast.AnnAssign(ast.Name(name), _, ast.expr() as value):
                own = set(range(statement.lineno, (statement.end_lineno or 0) + 1))
                if lines & own:
                    late[name] = ast.unparse(value)
                    lines -= own
    used = {
        n.id
        for s in getattr(tree, "body", ())
        if not isinstance(s, ast.FunctionDef)
        for n in ast.walk(s)
        if isinstance(n, ast.Name) and isinstance(n.ctx, ast.Load)
    }
    if lines or used & late.keys():
        reason = (
            "in a class body, only the initial value of an annotated attribute may loop over a "
            "sort, and nothing may be computed from it; use @q.init"
        )
        raise InputError(reason, place_of(cls))
    return late


def _is_constant(annotation: Any) -> bool:
    return _has_mark(annotation, CONSTANT)


def _has_mark(annotation: Any, mark: str) -> bool:
    annotation = unaliased(annotation)
    return typing.get_origin(annotation) is Annotated and mark in annotation.__metadata__


def _without_clock(annotation: Any) -> Any:
    base, *marks = typing.get_args(unaliased(annotation))
    others = [mark for mark in marks if mark != CLOCK]
    return Annotated[base, *others] if others else base


def _hints(owner: Any) -> Mapping[str, Any]:
    try:
        return typing.get_type_hints(owner, include_extras=True)
    except (NameError, SyntaxError, TypeError) as error:
        reason = f"an annotation cannot be read ({error}); define its types at the top of the file"
        raise InputError(reason, place_of(owner)) from None


def _sorts_named(functions: list[Any]) -> Iterator[type[Sort]]:
    for marked in functions:
        if inspect.isfunction(function := getattr(marked, "__wrapped__", marked)):
            for code in codes_of(function):
                for value in map(function.__globals__.get, code.co_names):
                    if isinstance(value, type) and Sort in value.__mro__[1:]:
                        yield value
                    elif inspect.isfunction(value) and value not in functions:
                        functions.append(value)


def place_of(owner: Any, key: str = "") -> Place:
    """Where a class or function is defined."""
    owner = inspect.unwrap(owner)
    try:
        file, _, line = source_lines(owner)
        return Place(file, line, key)
    except OSError, TypeError:
        return Place(owner.__name__, key=key)


def place_of_member(spec: type, name: str) -> Place:
    """Where the user declares an attribute or a method, or else where the spec is defined."""
    for base in filter(is_users, spec.__mro__):
        with suppress(OSError, TypeError):
            file, lines, first = source_lines(base)
            for number, line in enumerate(lines, first):
                if match := re.match(rf"(\s+(def )?){re.escape(name)}\s*(?(2)\(|:)", line):
                    return Place(file, number, name, len(match[1]) + 1)
    return place_of(spec, name)


def summary(owner: object) -> str:
    """The first paragraph of a docstring, on one line."""
    return " ".join((owner.__doc__ or "").strip().partition("\n\n")[0].split())
