"""A compiled spec of one size as a model."""

import itertools
import math
import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, lru_cache

import z3

from quorate.checker.deciding.inferred import LemmaFinder, OneSize, Safety
from quorate.checker.deciding.portfolio import Engines
from quorate.checker.model import Context, Explanation
from quorate.checker.specs.python_model import PythonModel, is_python_trace
from quorate.errors import EvidenceError, InputError, Place, UnsupportedTermError
from quorate.evidence import spec_replay
from quorate.evidence.replay import first_state
from quorate.spec.compiler import (
    CompiledSpec,
    NotCompiled,
    Reachable,
    Requirement,
    Response,
    compile_spec,
)
from quorate.spec.compiler.slicing import Slice, compile_slice
from quorate.spec.compiler.system import RAISES
from quorate.spec.debugger import NO_ERRORS, SAFETY, TRIGGER
from quorate.spec.instance import Method, SpecInstance, place_of, place_of_member
from quorate.spec.interpreter import Interpreter, SpecError, SpecRun, SpecState, SpecStep
from quorate.spec.language import LIVENESS, FairGroup, Role
from quorate.spec.types import SortType
from quorate.system import (
    ActionKind,
    Always,
    EachStep,
    Fairness,
    Formula,
    LeadsTo,
    Property,
    Sometimes,
    State,
    System,
    Trace,
)
from quorate.system.first_order import terms as fo
from quorate.system.first_order.grounding import Grounding, TooLarge, ground
lazy from quorate.checker.specs.explanation import ShownMethod, explain
lazy from quorate.evidence.translation.agreement import Disagreement, Translation

_MOST_FAIR = 64


@lru_cache(maxsize=64)
def compiled(instance: SpecInstance, without: tuple[Requirement, ...] = ()) -> CompiledSpec:
    """Compiles the spec. The result is cached: models with and without `errors` share it."""
    return compile_spec(instance, without)


@lru_cache(maxsize=64)
def sliced(instance: SpecInstance, without: tuple[Requirement, ...] = ()) -> Slice | None:
    """Return the part of a spec that can be compiled, or None if `compiled` accepts the spec."""
    try:
        compiled(instance, without)
    except InputError:
        return compile_slice(instance, without)
    return None


@dataclass(frozen=True, eq=False)
class SpecModel:
    """A spec of one size, `without` some of its requirements. With `errors`, an action that raises
    an exception is a step that sets a flag; otherwise it is no step.

    Its parts are made on first use, which raises `InputError` for a spec that cannot be compiled or
    is too large.
    """

    instance: SpecInstance
    errors: bool = False
    without: tuple[Requirement, ...] = ()
    adders: bool = False
    """As for `ground`."""

    @cached_property
    def compiled(self) -> CompiledSpec:
        return compiled(self.instance, self.without)

    @cached_property
    def grounding(self) -> Grounding:
        spec = self.compiled
        terms = [
            p.formula for p in spec.properties.values() if isinstance(p, fo.Invariant | Reachable)
        ]
        if self.errors and spec.errors is not None:
            source, terms = spec.errors.system, [spec.errors.invariant.formula]
        else:
            source = spec.system
            for response in spec.properties.values():
                source = _monitored(source, response) if isinstance(response, Response) else source
        try:
            return ground(
                source, self._members, terms, symmetric=not spec.names_members, adders=self.adders
            )
        except TooLarge as error:
            raise InputError(str(error), self._place(error.symbol)) from None

    @property
    def sizes(self) -> dict[str, int]:
        return {sort: len(members) for sort, members in self._members.items()}

    @property
    def _members(self) -> dict[str, list[str]]:
        members = self.instance.members.items()
        return {sort.__name__: [member.name for member in every] for sort, every in members}

    def _decoded(self, values: State, symbols: Sequence[fo.Symbol]) -> fo.Interpretation:
        return self.grounding.decode(values, symbols)

    def _place(self, symbol: fo.Symbol | None) -> Place:
        """The location of the symbol's attribute or method, or else that of the spec class."""
        name = re.split(r"\W", symbol.name)[0] if symbol else ""
        return replace(place_of_member(self.instance.spec, name), key="")

    @property
    def system(self) -> System:
        return self.grounding.system

    @cached_property
    def translation(self) -> Translation:
        spec = self.compiled
        system = spec.errors.system if self.errors and spec.errors else spec.system
        return Translation(spec, system, grounding=self.grounding, is_for_errors=self.errors)

    def engines(self, default: Engines) -> Engines:
        return OneSize(self.lemma_finder, self.grounding).engines(default)

    @cached_property
    def lemma_finder(self) -> LemmaFinder:
        spec = self.compiled
        if self.errors and spec.errors is not None:
            return LemmaFinder(spec.errors.system, {NO_ERRORS: spec.errors.invariant}, spec)
        safety = {name: p for name, p in spec.properties.items() if isinstance(p, Safety)}
        return LemmaFinder(spec.system, safety, spec)

    @cached_property
    def start(self) -> State:
        """One of the initial states."""
        return first_state(self.system, {})

    @cached_property
    def python(self) -> PythonModel:
        """The same spec for the explicit search, which cannot leave out requirements."""
        is_compiled = not self.compiled.uncompiled
        is_symmetric = is_compiled and not self.compiled.names_members
        return PythonModel(self.instance, is_compiled=is_compiled, is_symmetric=is_symmetric)

    @property
    def relying_on_no_errors(self) -> list[str]:
        """The properties that a search must also decide if it proves no-errors in CPython.

        The compiled system lacks each step in which the compiler suspects an error, and such a
        search does not show that no step is lacking. Properties other than safety cost extra, so
        they are searched only if the compiler has reported a suspicion.
        """
        others = (*LIVENESS, Role.SOMETIMES) if self.compiled.has_suspected_errors else ()
        roles = (*SAFETY, Role.LEMMA, *others)
        methods = self.instance.with_role(*roles) if self.compiled.errors else ()
        return [method.name for method in methods]

    def not_compiled(self, name: str) -> NotCompiled | None:
        """Return the reason why only the explicit search can decide a property, if there is one."""
        spec = self.compiled
        if name == NO_ERRORS and not self.errors:
            return next(iter(spec.uncompiled.values()), None)
        if name in spec.conditions:
            reason = "eventually_always is decided by a search of all states"
            return NotCompiled(reason, place_of(self.instance.spec, name))
        if isinstance(spec.properties.get(name), Response):
            for action in (a for a in self.instance.actions if a.is_fair):
                groups = action.fairness.values()
                if action.is_process or not all(self._has_few(action, g) for g in groups):
                    reason = "this fairness assumption is not compiled"
                    return NotCompiled(reason, place_of(action.function))
            if isinstance(self._assumptions, NotCompiled):
                return self._assumptions
        return spec.uncompiled.get(name.removeprefix(TRIGGER))

    def _has_few(self, action: Method, group: FairGroup) -> bool:
        """Whether an action has few enough arguments to give each a fairness assumption."""
        types = (type_ for name, type_ in action.parameters if name in group.per)
        if not action.is_fair_to_each and all(isinstance(type_, SortType) for type_ in types):
            return True
        symbols = self.compiled.parameter_symbols(action.name, group.per)
        sizes = self.grounding.sizes
        if any(symbol.arguments for symbol in symbols):
            return False
        columns = (itertools.islice(fo.values(s.result, sizes), _MOST_FAIR + 1) for s in symbols)
        try:
            return math.prod(len([*column]) for column in columns) <= _MOST_FAIR
        except UnsupportedTermError:  # An int has no bounds.
            return False

    def run(self, trace: Trace) -> SpecRun:
        """Convert a trace to the spec's own Python values."""
        if is_python_trace(trace.initial):
            return self.python.run(trace)
        spec, decode = self.compiled, self._decoded
        parameters = {action.name: action.parameters for action in self.grounding.source.actions}
        initial, *states = (spec.decode(decode(s, spec.system.variables)) for s in trace.states)
        steps: list[SpecStep] = []
        sources = zip(trace.states, [initial, *states], strict=True)
        for step, (source, before), after in zip(trace.steps, sources, states, strict=False):
            inputs = decode({**source, **step.inputs}, parameters[step.action])
            action = step.action.removesuffix(RAISES)
            steps.append(SpecStep(action, spec.decode_arguments(action, inputs), after))
            if action in spec.choosing:
                may_fail = len(steps) == len(trace) and self._has_failed(trace)
                steps[-1] = self._with_picks(steps[-1], before, may_fail=may_fail)
        return SpecRun(initial, tuple(steps), trace.loop_start)

    def _with_picks(self, step: SpecStep, before: SpecState, *, may_fail: bool) -> SpecStep:
        """Add the picks with which CPython takes the step. If there are none, the replay fails."""
        action = next(action for action in self.instance.actions if action.name == step.action)
        outcomes = Interpreter(self.instance).outcomes(action, before, step.arguments)
        for arguments, outcome in outcomes:
            if may_fail and isinstance(outcome, SpecError):
                return replace(step, arguments=arguments)
            if outcome == step.state:
                step = replace(step, arguments=arguments)
                if not may_fail:
                    break
        return step

    def run_before_error(self, trace: Trace) -> SpecRun:
        """Convert a symbolic trace, leaving out a last step that raises an error."""
        run = self.run(trace)
        return replace(run, steps=run.steps[:-1]) if self._has_failed(trace) else run

    def explanation(self, trace: Trace, context: Context) -> Explanation:
        """Explain a trace. A no-errors counterexample ends in the state where the error can
        occur."""
        if is_python_trace(trace.initial):
            return self.python.explanation(trace, context)
        run, shown = self.run_before_error(trace), context.shown
        method = None
        if isinstance(shown, ShownMethod):
            method, context = shown.method, replace(context, assuming=shown.assuming)
        return explain(self.instance, run, context, method, len(trace) - len(run.steps))

    def confirm(self, trace: Trace, claim: Property) -> None:
        """Replay a counterexample in CPython, and raise `EvidenceError` if it is invalid.

        The replay cannot omit requirements, and supports only properties that are methods.
        """
        methods = {method.name: method for method in self.instance.methods}
        python = Interpreter(self.instance)
        try:
            if claim.name == NO_ERRORS and not self.without:
                spec_replay.confirm_error(
                    python, self.run(trace), has_failed=self._has_failed(trace)
                )
            elif claim.name in methods and not self.without:
                spec_replay.confirm(python, self.run(trace), methods[claim.name])
        except spec_replay.UndefinedProperty:
            raise
        except EvidenceError as error:
            if claim.name == NO_ERRORS and self.compiled.has_suspected_errors:
                raise EvidenceError(
                    "a loop, all() or any() may raise an error for an item that Python skips by "
                    "stopping early; make it safe for every item"
                ) from None
            raise Disagreement(f"a trace that was found is invalid, because {error}") from None

    def _has_failed(self, trace: Trace) -> bool:
        errors = self.compiled.errors if self.errors else None
        return bool(
            errors and self.grounding.decode(trace.final, [errors.failed])[errors.failed][()]
        )

    def property_of(self, name: str) -> Property:
        """Return a method's property. For a `sometimes` or an action, this is that it never
        happens."""
        spec, formula = self.compiled, self.grounding.formula
        if refusal := self.not_compiled(name):
            raise refusal
        if name == NO_ERRORS:
            if not self.errors:
                raise ValueError("no-errors is asked of a SpecModel with errors=True")
            return Always(name, formula(spec.errors.invariant.formula if spec.errors else fo.TRUE))
        if name in self.system.action:
            return EachStep(name, {name: z3.BoolVal(False)})
        match spec.properties[name.removeprefix(TRIGGER)]:
            case Response() as response if name.startswith(TRIGGER):
                return Always(name, z3.Not(formula(fo.and_(response.admissible, response.trigger))))
            case fo.Invariant(formula=term):
                return Always(name, formula(term))
            case Reachable():
                return self.cover(name).never
            case fo.StepInvariant(formulas=terms):
                return EachStep(name, {action: formula(term) for action, term in terms.items()})
            case Response() as response:
                assert not isinstance(self._assumptions, NotCompiled)
                pending = _pending(spec.system, response)
                return LeadsTo(
                    name,
                    formula(
                        pending() if pending else fo.and_(response.admissible, response.trigger)
                    ),
                    formula(response.goal),
                    calm=tuple(
                        a.name for a in spec.system.actions if a.kind is not ActionKind.FAULT
                    ),
                    fair=(),
                    waiting=z3.BoolVal(True),
                    ranking=(),
                    fairness=self._assumptions,
                )

    def cover(self, name: str) -> Sometimes:
        """The situation of a `sometimes` method."""
        if refusal := self.not_compiled(name):
            raise refusal
        situation = self.compiled.properties[name]
        if not isinstance(situation, Reachable):
            raise ValueError(f"{name} is not marked with @q.sometimes")
        return Sometimes(name, self.grounding.formula(situation.formula))

    @cached_property
    def _assumptions(self) -> tuple[Fairness, ...] | NotCompiled:
        try:
            return tuple(itertools.chain(*map(self._fairness, self.instance.fairness)))
        except TooLarge as error:
            return NotCompiled(str(error), self._place(error.symbol))

    def _fairness(self, name: str) -> Iterator[Fairness]:
        """Yield one assumption for each value of the parameters that have their own fairness."""
        group = self.instance.fairness[name]
        sizes, formula = self.grounding.sizes, self.grounding.formula
        steps = defaultdict[tuple[fo.Scalar, ...], dict[str, Formula]](dict)
        enabled = defaultdict(list)
        for action in (a for a in self.compiled.system.actions if a.name in group.actions):
            shared = self.compiled.parameter_symbols(action.name, group.per)
            counts = fo.TRUE if group.counts_stuttering else action.changes_state()
            possible = fo.and_(action.guard, counts)
            for parameter in action.parameters:
                possible = possible if parameter in shared else for_some(parameter, possible, sizes)
            for row in itertools.product(*(fo.values(symbol.result, sizes) for symbol in shared)):
                chosen = {s: fo.literal(v, s.result) for s, v in zip(shared, row, strict=True)}
                equations = (fo.equal(symbol(), value) for symbol, value in chosen.items())
                steps[row][action.name] = formula(fo.and_(*equations, counts))
                enabled[row].append(fo.substituted(possible, {}, chosen))
        for row, conditions in steps.items():
            yield Fairness(
                f"{name}({', '.join(map(str, row))})",
                conditions,
                formula(fo.or_(*enabled[row])),
                strong=group.strength == "strong",
            )


def for_some(parameter: fo.Symbol, formula: fo.Term, sizes: fo.Sizes) -> fo.Term:
    """A formula saying that `formula` holds for some value of the parameter, even of a table."""
    rows = itertools.product(*(fo.values(domain, sizes) for domain in parameter.arguments))
    entries = {row: fo.fresh(parameter.result) for row in rows}
    table = next(iter(entries.values()))
    for row, entry in entries.items():
        keys = zip(parameter.parameters, row, strict=True)
        is_row = fo.and_(*(fo.equal(key, fo.literal(value, key.domain)) for key, value in keys))
        table = fo.if_(is_row, entry, table)
    formula = fo.substituted(formula, {}, {parameter: table})
    for entry in entries.values():
        formula = fo.bind(fo.Op.EXISTS, entry, formula)
    return formula


def _pending(system: fo.FirstOrderSystem, response: Response) -> fo.Symbol | None:
    """A variable that remembers the trigger until the goal. `LeadsTo` is only about runs without a
    fault after the trigger, so it would miss a request that a fault makes the system forget."""
    has_faults = any(action.kind is ActionKind.FAULT for action in system.actions)
    is_needed = response.only_at_start or (has_faults and response.trigger is not fo.TRUE)
    return fo.Symbol(f"{response.name} is pending", (), fo.Truth()) if is_needed else None


def _monitored(system: fo.FirstOrderSystem, response: Response) -> fo.FirstOrderSystem:
    """The system plus the property's `_pending` flag and its parameters as arbitrary constants."""
    system = replace(system, variables=(*system.variables, *response.parameters))
    pending = _pending(system, response)
    if pending is None:
        return system
    trigger, is_open = fo.and_(response.admissible, response.trigger), fo.not_(response.goal)
    renewed = fo.FALSE if response.only_at_start else trigger
    actions = (
        replace(
            action,
            updates={
                **action.updates,
                pending: fo.and_(fo.or_(pending(), action.after(renewed)), action.after(is_open)),
            },
        )
        for action in system.actions
    )
    return replace(
        system,
        variables=(*system.variables, pending),
        initial=fo.and_(system.initial, fo.equal(pending(), fo.and_(trigger, is_open))),
        actions=tuple(actions),
    )
