"""Runs a spec without a solver: at random, or through all its states."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from random import Random
from typing import Any

from quorate.analysis.spec_input import Sizes, SpecSource, instance_of
from quorate.checker.specs.explanation import SpecExplanation, explain_run, subject_of
from quorate.checker.specs.python_model import PythonModel, why_unbounded
from quorate.engines.spec_search.search import EVERY_STATE, Search
from quorate.errors import ALL_AS_EXPECTED, NOT_AS_EXPECTED, InputError
from quorate.spec.debugger import Debugger, Violation
from quorate.spec.diagrams.state_graph import state_graph_picture
from quorate.spec.instance import SpecInstance, place_of
from quorate.spec.interpreter import SpecError, SpecRun, SpecState, SpecStep
from quorate.spec.language import Role
from quorate.spec.order.runs import stopping_at_breakpoints
from quorate.spec.sampling import Sampler
from quorate.text import number_of

MOST_COUNTED, MOST_DRAWN = 100_000, 300


@dataclass(frozen=True)
class Simulation:
    """The result of `simulate`. If a property fails, the last of the `runs` shows the failure."""

    seed: int
    runs: tuple[SpecExplanation, ...]

    @property
    def violation(self) -> Violation | None:
        return self.runs[-1].violation

    @property
    def exit_code(self) -> int:
        return NOT_AS_EXPECTED if self.violation else ALL_AS_EXPECTED

    def lines(self, *, quiet: bool = False) -> Iterator[str]:
        for run in self.runs:
            if run.violation or not quiet:
                yield from (run.text(), "")
        if self.violation:
            yield f"FAIL: {self.violation.name} fails in run {len(self.runs)} (seed {self.seed})."
        else:
            steps = number_of(sum(len(run.run.steps) for run in self.runs), "step")
            runs = number_of(len(self.runs), "run")
            yield f"No safety property fails in {runs} with {steps}. This is not a proof."

    def to_json(self) -> dict[str, Any]:
        violated = self.violation and self.violation.name
        return {"seed": self.seed, "violated": violated, "runs": [r.data() for r in self.runs]}


@stopping_at_breakpoints()
def simulate(
    spec: SpecSource,
    *,
    name: str | None = None,
    sizes: Sizes | None = None,
    constants: Mapping[str, Any] | None = None,
    seed: int = 0,
    runs: int = 1,
    steps: int = 20,
) -> Simulation:
    """Simulate random executions of a spec, stopping at the first safety violation.

    Each execution has at most `steps` steps.
    """
    if runs < 1 or steps < 0:
        raise InputError(
            "a simulation needs at least one run, and the number of steps cannot be negative"
        )
    instance = instance_of(spec, name, sizes, constants)
    sampler, explained = Sampler(instance, Random(seed)), []
    for number in range(1, runs + 1):
        run, violation = _random_run(sampler, steps)
        explained.append(explain_run(instance, run, f"Run {number} with seed {seed}", violation))
        if violation:
            break
    return Simulation(seed, tuple(explained))


def _random_run(sampler: Sampler, length: int) -> tuple[SpecRun, Violation | None]:
    try:
        state = initial = sampler.initial_state()
    except SpecError as error:
        raise InputError(
            f"{error}; correct the initial state", place_of(sampler.instance.spec)
        ) from None
    steps: list[SpecStep] = []
    violation = sampler.unsafe([state])
    while not violation and len(steps) < length and sampler.is_within_constraints(state):
        step, violation = _random_step(sampler, state)
        if step is None:
            break
        steps.append(step)
        state = step.state
    return SpecRun(initial, tuple(steps)), violation


def _random_step(sampler: Sampler, state: SpecState) -> tuple[SpecStep | None, Violation | None]:
    """A step that changes nothing is taken only if a property fails for it."""
    sampler.look_at(state)
    actions = sampler.instance.actions
    for action in sampler.random.sample(actions, len(actions)):
        for arguments, after in sampler.outcomes(action, state):
            if isinstance(after, SpecError):
                return None, Violation(action, arguments, after)
            violation = sampler.unsafe([state, after])
            if violation or after != state:
                return SpecStep(action.name, arguments, after), violation
    return None, None


@dataclass(frozen=True)
class StateGraph:
    """The reachable states of a spec and the transitions between them.

    The first `starts` entries of `states` are initial states. `edges` maps a pair of distinct state
    indexes to the steps between them. `unsafe` holds the states that violate an invariant.
    """

    instance: SpecInstance
    states: tuple[SpecState, ...]
    starts: int
    edges: Mapping[tuple[int, int], list[SpecStep]]
    unsafe: Mapping[int, str]

    @property
    def exit_code(self) -> int:
        return NOT_AS_EXPECTED if self.unsafe else ALL_AS_EXPECTED

    def summary(self) -> str:
        states = number_of(len(self.states), "distinct state")
        unsafe = f"; an invariant fails in {len(self.unsafe)} of them" if self.unsafe else ""
        return f"{subject_of(self.instance)}: {states}{unsafe}."

    def to_json(self) -> dict[str, Any]:
        return {"states": len(self.states), "edges": len(self.edges), "unsafe": len(self.unsafe)}

    def picture(self) -> str:
        """Return the state graph as DOT source."""
        if len(self.states) > MOST_DRAWN:
            raise _too_many(self.instance, MOST_DRAWN, "drawn")
        return state_graph_picture(
            self.summary(), self.states, self.starts, self.edges, self.unsafe
        )


def state_graph(
    spec: SpecSource,
    *,
    name: str | None = None,
    sizes: Sizes | None = None,
    constants: Mapping[str, Any] | None = None,
    most: int = MOST_COUNTED,
) -> StateGraph:
    """Build the graph of a spec's reachable states.

    Raises `InputError` if there are more than `most` states.
    """
    instance = instance_of(spec, name, sizes, constants)
    model = PythonModel(instance)
    model.refuse_unlisted()
    try:
        return _explored(model.instance, most)
    except SpecError as error:
        reason = f"{error}; run quorate check to see the trace that causes this"
        raise InputError(reason, place_of(instance.spec)) from None


def _explored(instance: SpecInstance, most: int) -> StateGraph:
    search, debugger = Search(instance, [EVERY_STATE]), Debugger(instance)
    search.run(lambda: search.count <= most and not search.at_edge)
    if edge := search.at_edge:
        raise InputError(why_unbounded(edge), place_of(edge.method.function))
    if search.count > most:
        raise _too_many(instance, most, "drawn" if most == MOST_DRAWN else "counted")
    numbers = {own: n for n, own in enumerate(filter(search.is_within, search.states))}
    states = tuple(map(search.calls.decoded, numbers))
    invariants = search.tree(instance.with_role(Role.ALWAYS), lambda _, leaf: [leaf is True])
    edges: dict[tuple[int, int], list[SpecStep]] = {}
    unsafe = {}
    for source, state in enumerate(numbers):
        steps, raises = search.steps(state)
        if raises:
            list(debugger.steps(states[source]))  # A plain call raises the error, with its text.
        is_safe = all(invariants.results(state))
        if not is_safe and (violation := debugger.unsafe([states[source]])):
            unsafe[source] = violation.name
        for call, after in steps:
            if (target := numbers.get(after, source)) != source:
                step = SpecStep(call.method.name, call.arguments, states[target])
                edges.setdefault((source, target), []).append(step)
    starts = sum(search.states[number] in numbers for number in range(search.starts))
    return StateGraph(instance, states, starts, edges, unsafe)


def _too_many(instance: SpecInstance, most: int, verb: str) -> InputError:
    reason = (
        f"at most {most:,} states are {verb}, and this spec has more; make it smaller with --size"
    )
    return InputError(reason, place_of(instance.spec))
