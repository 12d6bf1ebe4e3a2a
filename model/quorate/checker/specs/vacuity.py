"""Detects liveness proofs that hold only because a constraint cuts off the fair executions.

Guards and the network's capacity cannot have this effect. They disable an action, so every trace
still extends to a fair execution, whereas a step that leaves a constraint remains enabled.
"""

from collections.abc import Callable, Hashable, Iterator
from dataclasses import dataclass, field
from itertools import filterfalse

from quorate.checker.query import Query
from quorate.checker.specs.claims import PropertyOf
from quorate.checker.specs.files import SpecScenario
from quorate.checker.specs.model import SpecModel
from quorate.checker.specs.python_checker import PythonChecker
from quorate.checker.specs.python_model import PythonModel
from quorate.engines.spec_search.calls import Call, Leaf, Outcome
from quorate.engines.spec_search.search import Search
from quorate.engines.spec_search.trees import CallTree
from quorate.errors import InputError
from quorate.spec.debugger import assignments
from quorate.spec.instance import Method
from quorate.spec.interpreter import Interpreter, SpecError, SpecState
from quorate.spec.language import LIVENESS, Role
from quorate.spec.types import exact
from quorate.spec.values import call as call_text
from quorate.system import Unknown
from quorate.system.cpu_time import countdown
from quorate.text import enumerated

_MOST_STATES, _MOST_STEPS, _LONGEST_STATE = 5000, 3000, 20_000
"""The limits of each search beyond the constraints, where values may grow very quickly."""
_REMEDY = (
    "relax the constraint, or replace it with a bound in the actions, such as a counter that "
    "saturates with min(n + 1, 3)"
)


def why_vacuous(query: Query, seconds: float, checker: PythonChecker | None = None) -> str:
    """Return the reason why a proof of this query must not pass, or an empty string.

    The search of the `checker` is reused if it has finished.
    """
    scenario = query.claim.scenario
    if not (isinstance(scenario, SpecScenario) and scenario.constraints):
        return ""
    model, bounds = query.model(), enumerated(scenario.constraints)
    python = model.python if isinstance(model, SpecModel) else model
    if not isinstance(python, PythonModel):
        return ""
    liveness = python.instance.with_role(*LIVENESS)
    method = next((m for m in liveness if PropertyOf(m.name) == query.claim.make_property), None)
    if method is None:
        return ""
    remaining = countdown(seconds)
    failure = f"the fair executions within {bounds} could not be searched"
    if not (checker and checker.finished(method.name)):
        checker = PythonChecker(python, [method.name], ())
        checker.search(remaining)
    if search := checker.finished(method.name):
        try:
            gap = next(_gaps(search, method, bounds, lambda: remaining() > 0), "")
        except TimeoutError:
            pass
        except (InputError, SpecError) as error:
            return f"{failure}: {error}"
        else:
            return gap and f"{gap}; {_REMEDY}"
    if remaining() <= 0:
        return f"{failure} in time; raise --timeout, or use smaller sizes"
    if isinstance(verdict := checker.verdict(method.name), Unknown):
        return f"{failure}: {verdict.reason}"
    return f"a search within {bounds} contradicts the proof; please report this bug in quorate"


def _gaps(
    search: Search, method: Method, bounds: str, may_go_on: Callable[[], bool]
) -> Iterator[str]:
    """Describe the fair executions that a finished search lacks."""
    states = {n: state for n, state in enumerate(search.states) if search.is_within(state)}
    if len(states) == len(search.states):
        return
    graph, python = search.graph(may_go_on), _Untyped(search.calls.instance)
    looping = graph.in_fair_loops(states)
    if not looping:
        yield f"no fair execution stays within {bounds}, so a proof would be vacuous"
    fair, calls, is_triggered = graph.leading_to(looping), search.calls.calls_of([method]), False
    for call in calls:
        name = call_text(method.name, call.arguments) if call.arguments else method.name
        tree = CallTree(search.calls, [call], lambda _, leaf: [_trigger_and_goal(method, leaf)])
        truths = {number: tree.results(state)[0] for number, state in states.items()}
        if method.role is Role.EVENTUALLY:
            truths = {n: (n < search.starts, goal) for n, (_, goal) in truths.items()}
        is_triggered |= any(trigger for trigger, _ in truths.values())
        goals = {number for number, (_, goal) in truths.items() if goal}
        waiting = [number for number, (trigger, goal) in truths.items() if trigger and not goal]
        # The property is proved, so a fair execution from a waiting state reaches the goal.
        if waiting and fair.isdisjoint(waiting):
            yield f"once {name} waits for its goal, no fair execution stays within {bounds}"
        is_lasting = method.role is Role.EVENTUALLY_ALWAYS
        beyond = _Beyond(python, call, may_go_on)
        for n in graph.stranded(waiting, states.keys() - goals, looping if is_lasting else goals):
            if not beyond.reaches_goal(state := search.calls.decoded(states[n])):
                values = ", ".join(assignments({(key,): value for key, value in state.items()}))
                yield (
                    f"{name} waits for its goal in a state ({values}) from which the fair actions "
                    f"do not {'reach and keep' if is_lasting else 'reach'} the goal within "
                    f"{bounds}, or in a brief search beyond that bound"
                )
    if not is_triggered:
        for state in map(search.calls.decoded, filterfalse(search.is_within, search.states)):
            if not may_go_on():
                raise TimeoutError
            if any(_evaluated(python, call, state)[0] for call in calls):
                yield f"the trigger of {method.name} holds only outside {bounds}"


class _Untyped(Interpreter):
    """An interpreter that ignores types, because a range often ends just beyond a constraint."""

    def _check_types(self, method: Method, state: SpecState, before: SpecState) -> None:
        pass


@dataclass
class _Beyond:
    """A search for the goal of one property that ignores the constraints.

    A correct spec also has stranded states, such as a last retry that is lost, but its goal is
    only a few steps beyond them. Only fair actions count, because no other action has to happen.
    """

    python: Interpreter
    call: Call
    may_go_on: Callable[[], bool]
    _hopeful: set[Hashable] = field(default_factory=set)
    """The states that are known to reach the goal."""

    def reaches_goal(self, start: SpecState) -> bool:
        """Whether a path to the goal is found within the limits."""
        parents: dict[Hashable, Hashable] = {}
        try:
            for key, state in self._reachable(start, parents):
                if key in self._hopeful or self._is_goal(state):
                    on_path = key
                    while on_path is not None:
                        self._hopeful.add(on_path)
                        on_path = parents[on_path]
                    return True
        except OverflowError, RecursionError, ValueError:  # repr refuses a very long int.
            pass
        return False

    def _is_goal(self, state: SpecState) -> bool:
        if self.call.method.role is not Role.EVENTUALLY_ALWAYS:
            return _evaluated(self.python, self.call, state)[1]
        # The condition of an `eventually_always` must also stay true.
        return all(_evaluated(self.python, self.call, s)[1] for _, s in self._reachable(state, {}))

    def _reachable(
        self, start: SpecState, parents: dict[Hashable, Hashable]
    ) -> Iterator[tuple[Hashable, SpecState]]:
        """Yield states with their keys, the nearest first. Raises `OverflowError` at a limit."""
        actions = [action for action in self.python.instance.actions if action.is_fair]
        key = exact(start)
        parents[key] = None
        yield key, start
        queue = [(key, start, 0)]
        for parent, state, depth in queue:
            if not self.may_go_on():
                raise TimeoutError
            if (
                len(queue) > _MOST_STATES
                or depth > _MOST_STEPS
                or len(repr(state)) > _LONGEST_STATE
            ):
                raise OverflowError
            for action in actions:
                for _, after in self.python.outcomes(action, state):
                    if not isinstance(after, SpecError) and (key := exact(after)) not in parents:
                        parents[key] = parent
                        queue.append((key, after, depth + 1))
                        yield key, after


def _evaluated(python: Interpreter, call: Call, state: SpecState) -> tuple[bool, bool]:
    """Return the trigger and the goal in a state that may lie beyond the constraints."""
    try:
        return _trigger_and_goal(call.method, python.evaluate(call.method, call.arguments, state))
    except SpecError:
        return False, False


def _trigger_and_goal(method: Method, value: Leaf) -> tuple[bool, bool]:
    """A property with one condition counts as triggered, and that condition is its goal."""
    if value is Outcome.RAISES:
        return False, False
    trigger, goal = value if method.role is Role.LEADS_TO else (True, value)
    return bool(trigger), bool(goal)
