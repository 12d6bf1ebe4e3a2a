"""What is asked about the specs of a file: which classes, at which sizes, and which claims."""

import ast
import enum
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

import z3

from quorate.checker.claim import Claim, Expectation, SideCondition
from quorate.checker.failures import is_own
from quorate.checker.model import Model
from quorate.checker.specs.claims import PROPERTIES, claim_name, spec_claim
from quorate.checker.specs.model import SpecModel, compiled, sliced
from quorate.checker.specs.other_sizes import AnySizeSpecModel
from quorate.checker.specs.python_model import PythonModel
from quorate.errors import InputError, Place
from quorate.naming import digest
from quorate.spec.compiler import NotCompiled, Requirement
from quorate.spec.compiler.slicing import Slice
from quorate.spec.copied_defaults import has_independent_defaults
from quorate.spec.debugger import NO_DEADLOCK, NO_ERRORS, TRIGGER
from quorate.spec.free_constants import FreeConstants
from quorate.spec.instance import MISSING, Method, SpecInstance, place_of
from quorate.spec.interpreter import Interpreter, SpecError
from quorate.spec.language import ANY, LIVENESS, Disabled, Each, Role, Size, Sort, Spec
from quorate.spec.network import default_capacity
from quorate.spec.order import watch
from quorate.spec.types import EnumType, IntType, UnsupportedType, frozen
from quorate.system import expanded
from quorate.system.first_order.terms import TRUE, Invariant, StepInvariant
from quorate.text import enumerated
lazy from quorate.checker.specs.explanation import ShownMethod
lazy from quorate.spec.lengths import LengthBound, length_bounds
lazy from quorate.spec.slips import refuse_slips

MOST_MEMBERS = 256
WHOLE_TICKS = "time passes only in whole ticks"
_FEW = 9
_MOST_STARTS = 2000

type Sizes = int | Size | Sequence[int | Size]

NO_ERRORS_NEEDED = SideCondition("no method raises an error", NO_ERRORS)
"""A step that raises an error is left out of the runs of the other claims."""
_NO_STEP_ERRORS_NEEDED = SideCondition(
    "no action or safety property raises an error", "no-step-errors"
)
"""The part of no-errors that a safety proof needs, in a spec with uncompiled properties."""
_NO_COMPILED_ERRORS_NEEDED = replace(NO_ERRORS_NEEDED, decided_by="no-compiled-errors")
"""The same for a slice. An error in omitted code only removes steps from the spec."""


@dataclass(frozen=True)
class Settings:
    """The `sizes` of sorts and the values of `constants` that replace those in the source."""

    sizes: Mapping[str, Sizes] = field(default_factory=dict, hash=False)
    constants: Mapping[str, Any] = field(default_factory=dict, hash=False)
    free: FreeConstants | None = None

    def __bool__(self) -> bool:
        return bool(self.sizes or self.constants or self.free)

    @classmethod
    def parse(cls, sizes: Iterable[str], constants: Iterable[str]) -> Settings:
        """Parses the values of --size and --const. Raises `InputError` for a bad value."""

        def size(text: str) -> Any:
            return ANY if text.strip().lower() == "any" else _literal(text)

        listed = _pairs(sizes, "--size", "Node=5, Node=3,5 or Node=any")
        return cls(
            {name: [*map(size, text.split(","))] for name, text in listed},
            {name: _literal(text) for name, text in _pairs(constants, "--const", "limit=3")},
        )

    @classmethod
    def from_stored(cls, data: Any) -> Settings:
        """Read the result of `SpecScenario.stored`. Any other scenario has no settings."""
        if not (isinstance(data, dict) and "spec" in data):
            return cls()
        stored = (data.get(key) for key in ("sizes", "constants"))
        sizes, constants = ([*map(str, own)] if isinstance(own, list) else [] for own in stored)
        free = (
            FreeConstants.from_stored(str(data["spec"]), data["free"]) if "free" in data else None
        )
        return replace(cls.parse(sizes, constants), free=free)

    def check_names(self, specs: Sequence[type[Spec]], place: Place) -> None:
        """Raises `InputError` for a name that none of the specs has."""
        instances = [self.instance(spec) for spec in specs]
        sorts = [sort.__name__ for instance in instances for sort in instance.sorts]
        constants = [a.name for instance in instances for a in instance.attributes if a.is_constant]
        for what, given, known in (
            ("sort", self.sizes, sorts),
            ("constant", self.constants, constants),
        ):
            for name in (name for name in given if name not in known):
                remedy = (
                    f"use {enumerated([*dict.fromkeys(known)], 'or')}" if known else "leave it out"
                )
                raise InputError(f"there is no {what} {name!r} in a spec here; {remedy}", place)

    def instance(self, spec: type[Spec]) -> SpecInstance:
        """The first of `instances`, which has members."""
        return self.instances(spec)[0]

    def instances(self, spec: type[Spec]) -> list[SpecInstance]:
        """The spec's instance for each size, ending with the one for ANY if a sort lists that."""
        base = SpecInstance(spec, {}, self.constants)
        constants = {
            attribute.name: _named(self.constants[attribute.name], attribute.type)
            for attribute in base.attributes
            if attribute.is_constant and attribute.name in self.constants
        }
        listed: dict[str, list[int | Size]] = {}
        for sort in base.sorts:
            name, sizes = sort.__name__, [*self._sizes(sort)]
            if name in listed and (sizes != listed[name] or ANY in sizes):
                reason = f"two sorts are called {name}, so they would get one size; rename one"
                raise InputError(reason, place_of(sort))
            listed[name] = sizes
        return [
            SpecInstance(spec, run, constants, free=self.free) for run in paired_sizes(listed, {})
        ]

    def _sizes(self, sort: type[Sort]) -> Sequence[int | Size]:
        given = self.sizes.get(sort.__name__, sort.sizes)
        sizes: Sequence[Any] = given if isinstance(given, tuple | list) else [given]
        if sizes and all(n is ANY or (type(n) is int and 1 <= n <= MOST_MEMBERS) for n in sizes):
            return sizes
        is_given = sort.__name__ in self.sizes
        example = f"--size {sort.__name__}=3,any" if is_given else "sizes = (3, q.ANY)"
        raise InputError(
            f"{sort.__name__} can have 1 to {MOST_MEMBERS} members, or any number; write {example}",
            "" if is_given else place_of(sort, "sizes"),
        )


def paired_sizes(
    listed: Mapping[str, Sequence[int | Size]], usual: Mapping[str, int]
) -> list[dict[str, int | Size]]:
    """The sizes of each run. A sort that lists only ANY starts with its `usual` size, or 3."""
    finite = {
        name: [n for n in sizes if n is not ANY] or [usual.get(name, 3)]
        for name, sizes in listed.items()
    }
    runs: list[dict[str, int | Size]] = [
        {name: sizes[min(run, len(sizes) - 1)] for name, sizes in finite.items()}
        for run in range(max(map(len, finite.values()), default=1))
    ]
    if any(ANY in sizes for sizes in listed.values()):
        runs.append({n: ANY if ANY in listed[n] else max(finite[n]) for n in listed})
    return [run for number, run in enumerate(runs) if run not in runs[:number]]


def _pairs(texts: Iterable[str], option: str, example: str) -> Iterator[tuple[str, str]]:
    for text in texts:
        name, _, value = text.partition("=")
        if not name.strip() or not value.strip():
            raise InputError(f"{option} {text!r} is not NAME=VALUE; write {option} {example}")
        yield name.strip(), value


def _literal(text: str) -> Any:
    """What is no literal of Python is a name."""
    try:
        return set() if text.strip() == "set()" else ast.literal_eval(text.strip())
    except ValueError, SyntaxError, TypeError, RecursionError, MemoryError:
        return text.strip()


def _named(value: Any, type_: object) -> Any:
    """A member of an Enum for its name."""
    options = type_.values if isinstance(type_, EnumType) else ()
    return next((o for o in options if isinstance(o, enum.Enum) and o.name == value), value)


def specs_in(scope: Mapping[str, Any]) -> list[type[Spec]]:
    """The specs that a module defines. A base class counts if it has actions and properties."""
    defined = [
        value
        for value in scope.values()
        if isinstance(value, type)
        and issubclass(value, Spec)
        and value.__module__ == scope["__name__"]
    ]

    def is_checked(spec: type[Spec]) -> bool:
        if not any(spec in other.__mro__[1:] for other in defined):
            return True
        marks = (
            getattr(v, "__quorate__", None) for base in spec.__mro__ for v in vars(base).values()
        )
        roles = {mark.role for mark in marks if mark}
        return bool(roles & {Role.ACTION, Role.FAULT} and roles & {*PROPERTIES})

    return [*filter(is_checked, dict.fromkeys(defined))]


def specs_of(claims: Iterable[Claim]) -> list[type[Spec]]:
    scenarios = (claim.scenario for claim in claims)
    return [*{own.instance.spec: None for own in scenarios if isinstance(own, SpecScenario)}]


def sizes_in_words(sizes: Mapping[str, Any]) -> str:
    """Describes the sizes, as in "3 Node with 2 Value" or "any number of Client and Token"."""
    free = [name for name, size in sizes.items() if size is ANY]
    parts = [f"any number of {enumerated(free)}"] if free else []
    counts = {
        name: len(size) if isinstance(size, Sequence) else size for name, size in sizes.items()
    }
    parts += (f"{count} {name}" for name, count in counts.items() if count is not ANY)
    return " with ".join(filter(None, (*parts[:1], enumerated(parts[1:]) if parts[1:] else "")))


@dataclass(frozen=True)
class SpecSubject:
    """A spec at one size. `name` says which."""

    name: str
    key: object = field(repr=False)


@dataclass(frozen=True, eq=False)
class SpecScenario:
    """The scenario of a spec that belongs to no family. The fields are those of a `SpecModel`."""

    instance: SpecInstance
    errors: bool = False
    without: tuple[Requirement, ...] = ()

    def __eq__(self, other: object) -> bool:
        return isinstance(other, SpecScenario) and self._key == other._key

    def __hash__(self) -> int:
        return hash(self._key)

    def __reduce__(self) -> tuple[Any, ...]:
        return SpecScenario, (replace(self.instance), self.errors, self.without)

    @cached_property
    def _key(self) -> object:
        return self.subject, self.errors, self.without, self.instance.fails_at_capacity

    @cached_property
    def sizes(self) -> Mapping[str, Any]:
        given = self.instance.sizes
        return {s.__name__: given.get(s.__name__, s.sizes[0]) for s in self.instance.sorts}

    @property
    def is_for_any_size(self) -> bool:
        return ANY in self.sizes.values()

    @cached_property
    def constants(self) -> Mapping[str, str]:
        """The constants that have a value, with each value as text."""
        fixed = (a for a in self.instance.attributes if a.is_constant and a.start is not MISSING)
        return {attribute.name: _spelt(attribute.start) for attribute in fixed}

    @cached_property
    def subject(self) -> SpecSubject:
        instance = self.instance
        given = [f"{name} = {_spelt(value)}" for name, value in instance.constants.items()]
        given += [f"any {enumerated(instance.free.names)}"] if instance.free else []
        name = ", ".join(filter(None, (instance.spec.__name__, sizes_in_words(self.sizes), *given)))
        members = tuple(tuple(s) if isinstance(s, Sequence) else s for s in self.sizes.values())
        constants = frozen(dict(instance.constants))
        return SpecSubject(name, (instance.spec, members, constants, instance.free))

    @property
    def label(self) -> str:
        if self.without:
            return f"without-{digest(repr(self.without))}"
        return "with-errors" if self.errors else "spec"

    @property
    def constraints(self) -> tuple[str, ...]:
        """The spec's constraints, in words."""
        return tuple(f"the constraint {m.name}" for m in self.instance.with_role(Role.CONSTRAINT))

    @property
    def bounds(self) -> tuple[str, ...]:
        """All that may limit the executions, in words."""
        return (*self.constraints, *self.capacity, *(bound.text for bound in self.lengths))

    @property
    def capacity(self) -> tuple[str, ...]:
        """The network's capacity in words, unless the user has chosen it."""
        capacity = default_capacity(self.instance)
        return (f"the default network capacity of {capacity}",) if capacity else ()

    @cached_property
    def lengths(self) -> list[LengthBound]:
        return [*length_bounds(self.instance)]

    def sentences(self) -> Iterator[str]:
        if self.sizes:
            yield f"there are {sizes_in_words(self.sizes)}"
        yield from (f"{name} is {value}" for name, value in self.constants.items())
        yield from self.instance.free.clauses if self.instance.free else ()
        yield from (f"executions stay within {constraint}" for constraint in self.constraints)
        if self.not_compiled:
            yield from self._python.tried
        yield from (f"{requirement.text} is not required" for requirement in self.without)

    @property
    def unmet_condition(self) -> tuple[str, ...]:
        """A remark if the condition of `--solve-for` excludes the spec's own values."""
        free = self.instance.free
        if free is None or self.is_for_any_size or free.is_met_by(self.instance.spec, self.sizes):
            return ()
        sizes = f" for {sizes_in_words(self.sizes)}" if "len(" in free.condition else ""
        return (f"The values in the spec itself do not meet the condition{sizes}.",)

    def stored(self) -> Mapping[str, Any]:
        """What trace lines and certificates need to make the scenario again from the file."""
        return {
            "spec": self.instance.spec.__name__,
            "sizes": [f"{n}={'any' if s is ANY else s}" for n, s in self.sizes.items()],
            "constants": [f"{n}={_spelt(value)}" for n, value in self.instance.constants.items()],
            **({"free": self.instance.free.stored()} if self.instance.free else {}),
        }

    @cached_property
    def not_compiled(self) -> NotCompiled | None:
        """What the compiler does not take of a spec of one size, which CPython then runs. Raises
        `InputError` for a mistake in the spec."""
        if self.is_for_any_size:
            return None
        try:
            compiled(self.instance, self.without)
        except NotCompiled as refusal:
            return refusal
        return None if self.errors or self.without else self._too_large()

    def _too_large(self) -> NotCompiled | None:
        """The reason to run the spec in Python if it is too large to ground, or else None. Large
        types may still have few values that a run reaches."""
        try:
            _ = self._model.grounding
        except InputError as error:
            with suppress(InputError):
                self._python.refuse_unlisted()
                return NotCompiled(error.reason, error.place)
        return None

    def model(self) -> Model:
        if self.is_for_any_size:
            return self._any_size_model
        return self._python if self.not_compiled else self._model

    @cached_property
    def _any_size_model(self) -> AnySizeSpecModel:
        return self.first_order_model()

    @cached_property
    def _python(self) -> PythonModel:
        return PythonModel(self.instance)

    @property
    def slice(self) -> Slice | None:
        return sliced(self.instance, self.without)

    def first_order_model(self) -> AnySizeSpecModel:
        spec = self.slice.spec if self.slice else compiled(self.instance, self.without)
        system = spec.system
        safety = {
            n: p for n, p in spec.properties.items() if isinstance(p, Invariant | StepInvariant)
        }
        if self.errors:
            system = spec.errors.system if spec.errors else system
            safety[NO_ERRORS] = spec.errors.invariant if spec.errors else Invariant(NO_ERRORS, TRUE)
        fixed = {
            name: len(size) if isinstance(size, Sequence) else size
            for name, size in self.sizes.items()
            if size is not ANY
        }
        return AnySizeSpecModel(system, safety, fixed, spec, slice=self.slice)

    @cached_property
    def ungrounded_model(self) -> AnySizeSpecModel:
        """The one system in which all properties of a fixed size are proved if no search ends."""
        return replace(self, errors=True).first_order_model()

    @cached_property
    def general_model(self) -> AnySizeSpecModel | None:
        """The same with any size for each sort that lists `q.ANY`, which z3 often finds easier."""
        free = {sort.__name__: ANY for sort in self.instance.general_sorts}
        instance = replace(self.instance, sizes={**self.instance.sizes, **free})
        return replace(self, instance=instance).ungrounded_model if free else None

    @cached_property
    def _model(self) -> SpecModel:
        return SpecModel(self.instance, self.errors, self.without)


def _spelt(value: Any) -> str:
    """The same text in every process."""
    match value:
        case enum.Enum():
            return value.name
        case set() | frozenset():
            return f"{{{', '.join(sorted(map(_spelt, value)))}}}" if value else "set()"
        case dict():
            return f"{{{', '.join(f'{_spelt(k)}: {_spelt(v)}' for k, v in value.items())}}}"
        case Each():
            return f"each({_spelt(value.value)})"
        case list():
            return f"[{', '.join(map(_spelt, value))}]"
    return repr(value)


def spec_claims(spec: type[Spec], settings: Settings, *, is_refined: bool = False) -> list[Claim]:
    """The claims at all sizes. A later size is not asked about what an earlier one has refuted, and
    a variant that is broken on purpose has only its first. Raises `InputError`."""
    if settings.free and settings.free.spec != spec.__name__:
        return []
    first, *others = settings.instances(spec)
    claims = claims_of(first)
    refuse_slips(replace(first, free=None))
    # A spec that another one refines is itself a property.
    if spec.__violates__ or (is_refined and not claims):
        return claims
    if not claims:
        reason = f"{spec.__name__} has no property; mark a method with @q.always"
        raise InputError(reason, place_of(spec))
    claims += _warnings(claims[0].scenario, first)
    earlier = {claim.name: claim for claim in claims if not claim.is_sometimes}
    later = [claim for instance in others for claim in claims_of(instance)]
    if _large_sorts(first):
        earlier = {}
    last = [first, *others][-1]
    if (large := _large_sorts(last)) and not SpecScenario(first).not_compiled:
        general = replace(last, sizes={**last.sizes, **dict.fromkeys(large, ANY)})
        later += (replace(claim, expectation=Expectation.OPEN) for claim in claims_of(general))
    claims += (replace(claim, unless_refuted=earlier.get(claim.name)) for claim in later)
    if free := settings.free:
        # A lemma may have been written for the usual values, so it is only a hint here.
        skipped = {claim_name(m.name) for m in first.with_role(Role.LEMMA, *LIVENESS)}
        skipped |= {NO_DEADLOCK, *free.unselected}
        kept = (claim for claim in claims if claim.name not in skipped)
        claims = [
            replace(claim, unconfirmed=(*free.clauses, *_declared(first, free))) for claim in kept
        ]
    return [replace(claim, follows_from=_more_general(claim, claims[::-1])) for claim in claims]


def _declared(instance: SpecInstance, free: FreeConstants) -> Iterator[str]:
    """Yield the spec's own limits on free constants, which a verdict has to mention too."""
    for attribute in (a for a in instance.attributes if a.name in free.names):
        if isinstance(type_ := attribute.type, IntType) and type_.low is not None:
            yield f"{type_.low} <= {attribute.name} <= {type_.high}"
    if replace(instance, free=None).with_role(Role.INIT):
        yield "init accepts the values"
    if not has_independent_defaults(instance.spec, free.names):
        yield "the values are set with --const"
    if free.whole_ticks:
        yield WHOLE_TICKS


def _large_sorts(instance: SpecInstance) -> list[str]:
    """The sorts that list ANY and are so large that a proof for any size is tried first."""
    general = instance.general_sorts
    return [sort.__name__ for sort in general if len(instance.members.get(sort, ())) > _FEW]


def _more_general(claim: Claim, claims: Iterable[Claim]) -> Claim | None:
    """The first that is the same claim for any size, and fixes no sort at another size."""
    own = claim.scenario
    for other in claims:
        theirs = other.scenario
        if isinstance(own, SpecScenario) and isinstance(theirs, SpecScenario):
            covers = all(size in (ANY, own.sizes[name]) for name, size in theirs.sizes.items())
            if covers and other.name == claim.name and other is not claim:
                return other
    return None


def _warnings(known: object, instance: SpecInstance) -> Iterator[Claim]:
    """An action or a trigger may be meant for other sizes or constants, and a spec that does not
    say where it may end can mean its deadlocks, so these fail nothing."""
    scenario = SpecScenario(instance)
    scenario = known if isinstance(known, SpecScenario) and known == scenario else scenario
    names = [action.name for action in instance.actions]
    names += (method.name for method in instance.methods if method.is_generated)
    names += (TRIGGER + method.name for method in instance.with_role(Role.LEADS_TO))
    yield from (spec_claim(scenario, name, expectation=Expectation.OPEN) for name in names)
    has_own = any(claim_name(method.name) == NO_DEADLOCK for method in instance.methods)
    if not (has_own or instance.with_role(Role.END)):
        yield spec_claim(scenario, NO_DEADLOCK, expectation=Expectation.OPEN, is_warning=True)


def claims_of(instance: SpecInstance) -> list[Claim]:
    """A claim for each property, and no-errors if the text does not show that there are none. For
    any size, only safety is asked. Raises `InputError` for a spec that cannot be checked."""
    scenario, with_errors = SpecScenario(instance), SpecScenario(instance, errors=True)
    uncompiled: Mapping[str, NotCompiled] = {}
    spec = None
    if scenario.is_for_any_size:
        methods = instance.with_role(Role.ALWAYS, Role.EACH_STEP, Role.LEMMA)
        if (slice_ := scenario.slice) and slice_.may_fail and not instance.spec.__violates__:
            return _claims_of_slice(scenario, methods, may_fail=slice_.spec.errors is not None)
        spec = slice_.spec if slice_ else compiled(instance, ())
        may_fail, uncompiled = bool(slice_ or spec.errors), spec.uncompiled
    else:
        methods = instance.with_role(*PROPERTIES)
        _refuse_unusable(scenario)
        if scenario.not_compiled:
            # One search decides all claims.
            with_errors, may_fail = scenario, True
        else:
            spec = scenario._model.compiled
            may_fail, uncompiled = spec.errors is not None, spec.uncompiled
    # Only the explicit search can find an error in a method that is not compiled.
    no_errors = spec_claim(scenario if uncompiled else with_errors, NO_ERRORS)
    if uncompiled:
        no_errors = replace(no_errors, implies=(_NO_STEP_ERRORS_NEEDED.decided_by,))
    ends = [] if scenario.is_for_any_size else [spec_claim(scenario, NO_DEADLOCK)]
    if violated := [*map(claim_name, instance.spec.__violates__)]:
        claims = [*ends, *(spec_claim(scenario, method.name) for method in methods)]
        known = {claim.name: claim for claim in (*claims, no_errors)}
        for name in (name for name in violated if name not in known):
            reason = f"there is no property {name!r}; use {enumerated([*known], 'or')}"
            raise InputError(reason, place_of(instance.spec, "violates"))
        opposite = {True: Expectation.HOLDS, False: Expectation.REFUTED}
        return [replace(known[n], expectation=opposite[known[n].is_sometimes]) for n in violated]
    needed = _NO_STEP_ERRORS_NEEDED if uncompiled else NO_ERRORS_NEEDED
    may_lack_steps = spec is not None and spec.has_suspected_errors
    if may_lack_steps:
        needed = replace(needed, parts=(f"{needed.what}, even for items that an early exit skips",))

    def condition(method: Method) -> SideCondition | None:
        if method.role is Role.SOMETIMES and not may_lack_steps:
            return None
        if method.name in uncompiled:
            return NO_ERRORS_NEEDED
        return needed if may_fail else None

    claims = [spec_claim(scenario, m.name, provided=condition(m)) for m in methods]
    if instance.with_role(Role.END):
        claims += ends
    if may_fail and uncompiled:
        name, sentence = needed.decided_by, needed.what
        claims.append(spec_claim(with_errors, NO_ERRORS, name=name, sentence=sentence))
    if not scenario.is_for_any_size if uncompiled else may_fail:
        claims.append(no_errors)
    return claims


def _claims_of_slice(
    scenario: SpecScenario, methods: Sequence[Method], *, may_fail: bool
) -> list[Claim]:
    """Return the claims for any size if no-errors can only be searched, because code is omitted."""
    needed = _NO_COMPILED_ERRORS_NEEDED if may_fail else None
    claims = [spec_claim(scenario, method.name, provided=needed) for method in methods]
    claims.append(spec_claim(scenario, NO_ERRORS))
    if needed and not all(
        method.name in scenario.first_order_model().refusals for method in methods
    ):
        claims.append(
            spec_claim(
                replace(scenario, errors=True),
                NO_ERRORS,
                name=needed.decided_by,
                sentence="the compiled part of the spec raises no error",
                expectation=Expectation.OPEN,
            )
        )
    return claims


def _refuse_unusable(scenario: SpecScenario) -> None:
    instance = scenario.instance
    if not instance.actions:
        reason = f"{instance.spec.__name__} has no action; mark a method with @q.action"
        raise InputError(reason, place_of(instance.spec))
    built_in = {NO_ERRORS, NO_DEADLOCK} if instance.with_role(Role.END) else {NO_ERRORS}
    for method in instance.with_role(*PROPERTIES):
        if (name := claim_name(method.name)) in built_in:
            reason = f"{name} is the name of a built-in property; choose another"
            raise InputError(reason, place_of(method.function))
    if scenario.not_compiled:
        scenario._python.refuse_unlisted()
        watch(instance)
        has_start = scenario._python.has_start()
    else:
        has_start = _may_start(scenario._model)
    if has_start:
        _refuse_excluded_start(scenario._python)
    else:
        inits = [method.function for method in instance.with_role(Role.INIT)]
        raise InputError(
            f"{scenario.subject.name} has no initial state, because no state meets the "
            "requirements of init; weaken them, or change sizes or constants",
            place_of(inits[0] if inits else instance.spec),
        )


def _refuse_excluded_start(model: PythonModel) -> None:
    """Reject constraints that leave nothing to explore, if the initial states are few."""
    constraints, python = model.instance.with_role(Role.CONSTRAINT), Interpreter(model.instance)
    if not constraints or model.ways_to_start > _MOST_STARTS:
        return
    with suppress(SpecError, UnsupportedType, Disabled):
        starts = enumerate(python.initial_states())
        if not any(n > _MOST_STARTS or python.is_within_constraints(s) for n, s in starts):
            reason = "no initial state is within the constraints; return True for states to explore"
            raise InputError(reason, place_of(constraints[0].function))


def _may_start(model: SpecModel) -> bool:
    """Whether the spec may have an initial state. Raises `InputError` if it is too large."""
    system = model.system
    if not model.instance.with_role(Role.INIT):
        return True
    # An exception in init is no start either, but no-errors shows it.
    if model.compiled.errors is not None:
        system = replace(model, errors=True).system
    solver = z3.Solver()
    solver.set("rlimit", 10_000_000)
    solver.add(*(expanded(system.definitions, formula) for formula in system.full_initial))
    return bool(solver.check() != z3.unsat)


def place_of_claim(claim: Claim) -> Place | None:
    """Where the method of a claim is defined, or the spec if quorate supplies the method."""
    if not (isinstance(claim.scenario, SpecScenario) and isinstance(claim.shown, ShownMethod)):
        return None
    spec = claim.scenario.instance.spec
    place = place_of(getattr(spec, claim.shown.method, spec))
    return place if is_own(place.source) else place_of(spec)
