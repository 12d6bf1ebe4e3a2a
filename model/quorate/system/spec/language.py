"""The words of the spec language (docs/specs.md). `import quorate as q` offers them.

They only mark classes and methods, and behave as they should when CPython runs a spec. No solver is
imported here.
"""

import enum
from collections.abc import Callable, Collection, Iterator, Mapping
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Annotated, Any, ClassVar, Literal, Self, TypeAlias, TypeVar, overload

_T = TypeVar("_T")
_Method = TypeVar("_Method", bound=Callable[..., Any])
_Action = TypeVar("_Action", bound=Callable[..., None])
_Predicate = TypeVar("_Predicate", bound=Callable[..., bool])
_Pair = TypeVar("_Pair", bound=Callable[..., tuple[bool, bool]])


class Size(enum.Enum):
    ANY = "any"


ANY = Size.ANY
"""In the `sizes` of a sort: ask for a proof for every number of members."""

MEMBERS: ContextVar[Mapping[type, tuple[Any, ...]]] = ContextVar("members")
"""The members of each sort, while a spec runs."""


class _SortType(type):
    def __iter__(cls: type[_T]) -> Iterator[_T]:
        return iter(_members(cls))

    def __len__(cls) -> int:
        return len(_members(cls))

    def __bool__(cls) -> bool:
        return True


def _members(sort: type) -> tuple[Any, ...]:
    try:
        return MEMBERS.get()[sort]
    except LookupError:
        raise TypeError(f"{sort.__name__} has members only inside the methods of a spec") from None


@dataclass(frozen=True, repr=False)
class Sort(metaclass=_SortType):
    """A finite set of interchangeable members, such as nodes. `sizes` are the numbers of members
    to check."""

    sizes: ClassVar[tuple[int | Size, ...]] = (3,)

    index: int
    name: str

    def __init_subclass__(cls) -> None:
        given: Any = cls.sizes
        cls.sizes = tuple(given) if isinstance(given, tuple | list | range) else (given,)

    def __hash__(self) -> int:
        return self.index

    def __repr__(self) -> str:
        return self.name


class OrderedSort(Sort):
    """A sort with `<`, `min` and `max`, such as ballots or terms."""

    def __lt__(self, other: Self) -> bool:
        return self.index < other.index if type(other) is type(self) else NotImplemented

    def __le__(self, other: Self) -> bool:
        return self.index <= other.index if type(other) is type(self) else NotImplemented


class Spec:
    """A transition system. Annotated class attributes are its state, and marked methods its actions
    and properties. A variant that is broken on purpose names the properties that it `violates`."""

    __violates__: ClassVar[tuple[str, ...]] = ()

    def __init_subclass__(cls, violates: str | tuple[str, ...] = ()) -> None:
        cls.__violates__ = (violates,) if isinstance(violates, str) else tuple(violates)


CONSTANT = "constant"
Const: TypeAlias = Annotated[_T, CONSTANT]
"""An attribute that no action changes, and that a run can set."""


@dataclass(frozen=True)
class Range:
    """In `Annotated[int, Range(0, 3)]`: both bounds are included. A string names a constant."""

    low: int | str
    high: int | str


@dataclass(frozen=True)
class Each:
    value: Any


def each(value: Any) -> Any:
    """The start of a dict that has every key, each with its own copy of `value`."""
    return Each(value)


class Disabled(BaseException):
    """The action is not possible. It is no `Exception`, so that nothing catches it by accident."""


def require(condition: object) -> None:
    """The action is possible only if the condition holds here."""
    if not condition:
        raise Disabled


def majority(members: Collection[_T], weights: Mapping[_T, int] | None = None) -> bool:
    """Whether the set has more than half of its sort, or more than half of all `weights`."""
    if weights is not None:
        return 2 * sum(weights[member] for member in members) > sum(weights.values())
    return any(2 * len(members) > len(_members(type(member))) for member in members)


class Role(enum.Enum):
    INIT = "init"
    ACTION = "action"
    FAULT = "fault"
    ALWAYS = "always"
    SOMETIMES = "sometimes"
    EACH_STEP = "each_step"
    LEADS_TO = "leads_to"
    LEMMA = "lemma"


Fairness: TypeAlias = Literal["weak", "strong"] | None


@dataclass(frozen=True)
class Mark:
    role: Role
    fair: Fairness = None


def _marked(method: _Method, role: Role, fair: Fairness = None) -> _Method:
    earlier = getattr(method, "__quorate__", Mark(role)).role
    if earlier is not role:
        raise TypeError(f"a method cannot be both @q.{role.value} and @q.{earlier.value}")
    method.__quorate__ = Mark(role, fair)  # type: ignore[attr-defined]
    return method


@overload
def action(method: _Action, /) -> _Action: ...
@overload
def action(*, fair: Fairness) -> Callable[[_Action], _Action]: ...
def action(method: Any = None, /, *, fair: Fairness = None) -> Any:
    """One atomic step, for any values of the parameters. A fair action is taken in the end, for
    each choice of its members, if it stays possible ("weak") or is so again and again
    ("strong")."""
    if fair not in (None, "weak", "strong"):
        raise ValueError(f'fair is "weak" or "strong", not {fair!r}')
    if method is None:
        return lambda method: _marked(method, Role.ACTION, fair)
    return _marked(method, Role.ACTION, fair)


def fault(method: _Action) -> _Action:
    """An action that `leads_to` assumes to happen only finitely often."""
    return _marked(method, Role.FAULT)


def init(method: _Action) -> _Action:
    """Runs once on the starting values, for any values of the parameters."""
    return _marked(method, Role.INIT)


def always(method: _Predicate) -> _Predicate:
    """Holds in every reachable state, for all values of the parameters."""
    return _marked(method, Role.ALWAYS)


def sometimes(method: _Predicate) -> _Predicate:
    """Holds in some reachable state, for some values of the parameters."""
    return _marked(method, Role.SOMETIMES)


def each_step(method: _Predicate) -> _Predicate:
    """Holds for every step. The first parameter after `self` is the state after it."""
    return _marked(method, Role.EACH_STEP)


def leads_to(method: _Pair) -> _Pair:
    """Returns a trigger and a goal. On every fair run, the goal holds at or after each state with
    the trigger, for all values of the parameters."""
    return _marked(method, Role.LEADS_TO)


def lemma(method: _Predicate) -> _Predicate:
    """An invariant that may help a proof. It is proved before it is used."""
    return _marked(method, Role.LEMMA)
