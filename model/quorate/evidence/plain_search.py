"""Repeats an explicit search of a spec by plain calls: without remembered results or symmetry."""

import math
import time
from collections.abc import Hashable, Iterator, Sequence
from functools import cached_property

from quorate.errors import EvidenceError
from quorate.evidence import spec_replay
from quorate.spec.choices import parameters_in
from quorate.spec.debugger import NO_DEADLOCK, NO_ERRORS
from quorate.spec.history_summaries import NeedsWholeHistories, Summaries
from quorate.spec.instance import Method, SpecInstance
from quorate.spec.interpreter import Arguments, Interpreter, SpecError, SpecState
from quorate.spec.language import LIVENESS, Role
from quorate.spec.liveness import Edge, StateGraph, fair_lasso, unstable_lasso
from quorate.spec.types import exact

CONTRADICTED = "running the spec in Python finds a trace that contradicts the certificate"


class PlainSearch:
    """A search of a spec's states by plain Python calls. With `keeps_order`, states whose dicts
    differ in their order are different."""

    def __init__(self, instance: SpecInstance, *, keeps_order: bool = False) -> None:
        self._keeps_order, self._summaries = keeps_order, Summaries.of(instance)
        self._python, self._until = Interpreter(instance), math.inf

    def _key(self, state: SpecState) -> Hashable:
        compared = self._summaries.summarised(state) if self._summaries else state
        return exact(compared, keeps_order=self._keeps_order)

    def _may_go_on(self) -> bool:
        return time.process_time() < self._until

    @cached_property
    def _graph(self) -> tuple[list[SpecState], list[list[Edge]]]:
        try:
            return self._explored()
        except NeedsWholeHistories:
            self._summaries = None
            return self._explored()

    def _explored(self) -> tuple[list[SpecState], list[list[Edge]]]:
        python, edges = self._python, list[list[Edge]]()
        first = {self._key(state): state for state in python.initial_states()}
        states, numbers = [*first.values()], {own: number for number, own in enumerate(first)}
        for state in self._in_time(states):
            edges.append([])
            for action in python.instance.actions if python.is_within_constraints(state) else ():
                for arguments, after in python.outcomes(action, state):
                    if not isinstance(after, SpecError):
                        number = numbers.setdefault(self._key(after), len(states))
                        states += [after] if number == len(states) else []
                        edges[-1].append(Edge(action, arguments, number))
        return states, edges

    @property
    def states(self) -> int:
        return sum(self._is_within)

    @cached_property
    def _is_within(self) -> list[bool]:
        return [*map(self._python.is_within_constraints, self._graph[0])]

    def _in_time(self, states: Sequence[SpecState]) -> Iterator[SpecState]:
        for state in states:
            if not self._may_go_on():
                raise TimeoutError
            yield state

    def check(self, name: str, seconds: float) -> None:
        """Raises `EvidenceError` if a run refutes the property of this name, or reaches it, and
        `TimeoutError` after so many `seconds`."""
        self._until = time.process_time() + seconds
        states, edges = self._graph
        if any(edge.action.is_at_edge(edge.arguments) for own in edges for edge in own):
            raise EvidenceError("a step is possible at the edge of the int range that was tried")
        if self._python.instance.sampled_for(None if name == NO_ERRORS else name):
            raise EvidenceError("a property is about all ints, and a search tries only some")
        if name == NO_ERRORS:
            is_found = any(
                spec_replay.has_error_ahead(self._python, s) for s in self._in_time(states)
            )
        elif name == NO_DEADLOCK:
            is_found = any(spec_replay.is_deadlock(self._python, s) for s in self._in_time(states))
        else:
            is_found = self.finds(name)
        if is_found:
            raise EvidenceError(CONTRADICTED)

    def finds(self, name: str) -> bool:
        """Whether a run refutes or reaches this method. The last `check` sets the time limit."""
        method = {m.name: m for m in self._python.instance.methods}[name]
        states, edges = self._graph
        if method.role in (Role.ACTION, Role.FAULT):
            return any(edge.action is method for own in edges for edge in own)
        for arguments in self._python.choices(method):
            if method.role is Role.EACH_STEP:
                pairs = zip(self._in_time(states), edges, strict=True)
                steps = ((state, states[edge.target]) for state, own in pairs for edge in own)
                is_found = not all(self._value(method, arguments, *step) for step in steps)
            else:
                values = [self._value(method, arguments, state) for state in self._in_time(states)]
                is_found = self._is_shown(method, values)
            if is_found:
                return True
        return False

    def _is_shown(self, method: Method, values: Sequence[object]) -> bool:
        if method.role not in LIVENESS:
            return any(values) if method.role is Role.SOMETIMES else not all(values)
        rows = [*zip(values, self._is_within, strict=True)]
        edges_of = self._edges_for_fairness(rows).__getitem__
        if method.role is not Role.LEADS_TO:
            holds = [bool(value) if is_within else None for value, is_within in rows]
            if method.role is Role.EVENTUALLY:
                starts = len({*map(self._key, self._python.initial_states())})
                return StateGraph(edges_of, self._may_go_on).unreached(holds, starts) is not None
            return unstable_lasso(holds, edges_of, self._may_go_on) is not None
        truths = []
        for value, is_within in rows:
            trigger, goal = value if isinstance(value, tuple) else (False, False)
            truths.append((bool(trigger), bool(goal) or not is_within))
        return fair_lasso(truths, edges_of, self._may_go_on) is not None

    def _edges_for_fairness(self, values: Sequence[object]) -> list[list[Edge]]:
        """Make each step that only reorders a dict stay in place, if no step and none of the
        property's `values` depend on the order. A fair group does not count such a step."""
        states, edges = self._graph
        if not (self._keeps_order and self._python.instance.groups):
            return edges
        keys = [exact(self._summaries.summarised(s) if self._summaries else s) for s in states]
        behaviours: dict[Hashable, object] = {}
        for key, value, exits in zip(keys, values, edges, strict=True):
            steps = {
                (e.action.name, exact(parameters_in(e.arguments)), keys[e.target]) for e in exits
            }
            if behaviours.setdefault(key, (value, steps)) != (value, steps):
                return edges
        return [
            [e._replace(target=source) if keys[e.target] == keys[source] else e for e in exits]
            for source, exits in enumerate(edges)
        ]

    def _value(self, method: Method, arguments: Arguments, *states: SpecState) -> object:
        try:
            return self._python.evaluate(method, arguments, *states)
        except SpecError:
            return None
