"""A spec of one size that CPython runs, with its traces."""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import islice
from typing import NoReturn

from quorate.checker.model import Context, Explanation
from quorate.checker.specs.constant_values import allowed_values
from quorate.engines.spec_search.outside import watchdog
from quorate.errors import EvidenceError, InputError
from quorate.evidence import spec_replay
from quorate.spec.choices import parameters_in, picks_in, sort_key
from quorate.spec.compiler.slicing import Slice
from quorate.spec.debugger import NO_DEADLOCK, NO_ERRORS, TRIGGER, states_of
from quorate.spec.instance import MISSING, SpecInstance, place_of
from quorate.spec.interpreter import Interpreter, SpecError, SpecRun, SpecState, SpecStep
from quorate.spec.language import LIVENESS, Role
from quorate.spec.network import CAPACITY
from quorate.spec.sampling import count
from quorate.spec.types import UnsupportedType, exact, values_of
from quorate.spec.values import call
from quorate.system import Step, Trace
lazy from quorate.checker.specs.explanation import ShownMethod, explain
lazy from quorate.engines.spec_search.calls import Call
lazy from quorate.engines.spec_search.search import Found
lazy from quorate.spec.history_summaries import NeedsWholeHistories, Summaries

MOST_CHOICES, MOST_STARTS = 100_000, 300_000
"""Limits on the values of one method's parameters, and on the candidates for an initial state."""

_START, _CHOICE = "number of the start", "number of the choice"
"""A trace has no values of attributes, only these places in the interpreter's lists."""
_PICKS = "number of the picks"
"""For a step that calls `q.choose`, its position among the steps with the same parameters."""
LARGER_CAPACITY = "larger network capacity"
"""In the first state of a trace that the default capacity would block, the capacity that it has."""


def is_python_trace(initial: Mapping[str, object]) -> bool:
    return _START in initial


@dataclass(frozen=True, eq=False)
class PythonModel:
    """A spec that `is_compiled` is known to depend on its state alone, and one that `is_symmetric`
    to treat the members of a sort alike. The methods in `order_free` are known not to depend on the
    order of a set."""

    source: SpecInstance
    is_compiled: bool = False
    is_symmetric: bool = False
    order_free: frozenset[str] = frozenset()

    @property
    def system(self) -> NoReturn:
        raise TypeError("a spec that is not compiled has no symbolic system")

    @cached_property
    def instance(self) -> SpecInstance:
        constants = {**self.source.constants, **self.example}
        listed = allowed_values(self.source)
        return replace(self.source, constants=constants, lists_parameters=True, listed=listed)

    @property
    def example(self) -> dict[str, int]:
        """The values that stand in for free constants. A search with them proves nothing."""
        return dict(self.source.free.example) if self.source.free else {}

    @property
    def tried(self) -> list[str]:
        """The parameters of which only some values are tried, in words."""
        return [
            f"{name} of {method.name} is tried {tried}"
            for method in self.instance.methods
            for name, tried in method.tried.items()
        ]

    @cached_property
    def ways_to_start(self) -> float:
        """The number of candidate initial states, most of which `init` may refuse."""
        types = [a.type for a in self.instance.attributes if a.start is MISSING]
        types += (t for method in self.instance.with_role(Role.INIT) for _, t in method.parameters)
        return count(types, self.instance.members)

    def relying_on(self, slice_: Slice) -> PythonModel:
        """Return the same model with what its slice shows about order and symmetry."""
        order_free = slice_.order_free
        is_compiled = slice_.is_whole and all(m.name in order_free for m in self.instance.methods)
        is_symmetric = is_compiled and not slice_.spec.names_members
        return PythonModel(self.source, is_compiled, is_symmetric, order_free)

    def with_capacity(self, capacity: int) -> PythonModel:
        constants = {**self.source.constants, CAPACITY: capacity}
        return replace(self, source=replace(self.source, constants=constants))

    def _instance_for(self, trace: Trace) -> SpecInstance:
        capacity = trace.initial.get(LARGER_CAPACITY)
        return (self.with_capacity(capacity) if capacity else self).instance

    def refuse_unlisted(self) -> None:
        """Raises `InputError` if the starts or the parameters cannot be listed."""
        instance, members = self.instance, self.instance.members
        groups = [
            (m.function, {n: t for n, t in m.parameters if n not in m.sources})
            for m in instance.methods
        ]
        groups.append(
            (instance.spec, {a.name: a.type for a in instance.attributes if a.start is MISSING})
        )
        for owner, types in groups:
            for name, type_ in types.items():
                try:
                    next(values_of(type_, members), None)
                except UnsupportedType as error:
                    reason = str(error)
                    if owner is instance.spec:
                        reason += ", or give it an initial value"
                    elif any(owner is a.function and not a.is_process for a in instance.actions):
                        reason += f", or begin with q.require({name} in self.ATTRIBUTE)"
                    raise InputError(reason, place_of(owner, name)) from None
            most = MOST_STARTS if owner is instance.spec else MOST_CHOICES
            if count(types.values(), members) > most:
                what = "the initial state" if owner is instance.spec else owner.__name__
                reason = f"{what} has more than {most:,} choices; use smaller types or sizes"
                raise InputError(reason, place_of(owner))

    def has_start(self) -> bool:
        """Whether the spec has an initial state. Raises `InputError` if creating one fails."""
        try:
            with watchdog(lambda: 1):
                return any(True for _ in Interpreter(self.instance).initial_states())
        except (SpecError, UnsupportedType) as error:
            raise InputError(
                f"{error}; correct the initial state", place_of(self.instance.spec)
            ) from None

    def trace(self, found: Found) -> Trace:
        """Converts a search result to a trace. Raises `EvidenceError` unless plain calls can take
        the steps."""
        python, steps = Interpreter(self.instance), []
        state = self.run(Trace({_START: found.start})).initial
        for method, arguments in found.steps:
            parameters = parameters_in(arguments)
            wanted = exact(parameters)
            choices = enumerate(python.choices(method, state))
            place = next((n for n, own in choices if exact(dict(own)) == wanted), None)
            after = None if place is None else python.step(method, state, arguments)
            if place is None or after is None:
                raise EvidenceError(f"{call(method.name, arguments)} is not possible")
            inputs = {_CHOICE: place}
            if picks := picks_in(arguments):
                outcomes = python.outcomes(method, state, parameters)
                keys = [sort_key(picks_in(own)) for own, _ in outcomes]
                if sort_key(picks) not in keys:
                    raise EvidenceError(f"{call(method.name, arguments)} makes other choices")
                inputs[_PICKS] = keys.index(sort_key(picks))
            steps.append(Step(method.name, inputs, {}))
            state = after
        return Trace({_START: found.start}, tuple(steps), found.loop_start)

    def trace_of(self, run: SpecRun) -> Trace:
        """Convert a run to the kind of trace that can be replayed without a system of its size."""
        actions = {action.name: action for action in self.instance.actions}
        steps = tuple((actions[step.action], step.arguments) for step in run.steps)
        for start, state in enumerate(Interpreter(self.instance).initial_states()):
            if state == run.initial:
                return self.trace(Found(start, steps))
        raise EvidenceError("the trace does not begin in an initial state")

    def run(self, trace: Trace) -> SpecRun:
        """Replays the trace with plain calls. Raises `EvidenceError` if it is not a valid run."""
        python = Interpreter(self._instance_for(trace))
        steps: list[SpecStep] = []
        try:
            initial = state = next(islice(python.initial_states(), trace.initial[_START], None))
            for step in trace.steps:
                if (taken := step_at(python, state, step)) is None:
                    raise LookupError
                steps.append(taken)
                state = taken.state
        except LookupError, StopIteration, ValueError, SpecError:
            raise EvidenceError(f"step {len(steps) + 1} is not possible") from None
        return SpecRun(initial, tuple(steps), trace.loop_start)

    def confirm(self, trace: Trace, name: str) -> None:
        """Raises `EvidenceError` unless the trace is valid evidence for the named property."""
        python, run = Interpreter(self._instance_for(trace)), self.run(trace)
        states, methods = states_of(run), {m.name: m for m in python.instance.methods}
        if run.loop_start is not None:
            first, last = states[run.loop_start], states[-1]
            if summaries := Summaries.of(python.instance):
                with suppress(NeedsWholeHistories):
                    first, last = summaries.summarised(first), summaries.summarised(last)
            if first != last:
                raise EvidenceError("its loop does not return to its beginning")
        if name == NO_ERRORS:
            spec_replay.confirm_error_ahead(python, run)
        elif name == NO_DEADLOCK:
            spec_replay.confirm_deadlock(python, run)
        elif name.startswith(TRIGGER):
            spec_replay.confirm_trigger(python, run, methods[name.removeprefix(TRIGGER)])
        else:
            method = methods[name]
            if (method.role in LIVENESS) != (run.loop_start is not None):
                raise EvidenceError(
                    "a counterexample must have a loop if and only if it refutes liveness"
                )
            spec_replay.confirm(python, run, method)

    def explanation(self, trace: Trace, context: Context) -> Explanation:
        method = None
        if isinstance(shown := context.shown, ShownMethod):
            method, context = shown.method, replace(context, assuming=shown.assuming)
        return explain(self._instance_for(trace), self.run(trace), context, method)


def step_at(python: Interpreter, state: SpecState, step: Step) -> SpecStep | None:
    """Take the step at these positions among the choices and picks, if it is possible."""
    action = next(action for action in python.instance.actions if action.name == step.action)
    try:
        parameters = next(islice(python.choices(action, state), step.inputs[_CHOICE], None))
        outcomes = python.outcomes(action, state, parameters)
        arguments, after = next(islice(outcomes, step.inputs.get(_PICKS, 0), None))
    except StopIteration:
        return None
    if isinstance(after, SpecError) or not python.is_within_constraints(state):
        return None
    return SpecStep(step.action, arguments, after)


def why_unbounded(edge: Call) -> str:
    return (
        f"{call(edge.method.name, edge.arguments)} is possible, and ints beyond that were not "
        "tried; bound the parameter with q.Range, or replace it with q.choose(range(...))"
    )
