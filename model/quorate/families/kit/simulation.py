"""`what-if` for a `ClusterSpec`: after each step, its actions run in every order until none can."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from graphlib import CycleError, TopologicalSorter
from typing import Any, TypeAlias

from quorate.checker.family import Loaded
from quorate.families.kit.runs import RunTable
from quorate.families.kit.scenario import ask, listed
from quorate.families.kit.spec import ClusterSpec, Node
from quorate.families.kit.steps import count_past, titles_of
from quorate.families.kit.what_if import course_of, leaving_no_node
from quorate.report.text.what_if import Service, WhatIf, WhatIfOutcome
from quorate.spec.instance import Method, SpecInstance
from quorate.spec.interpreter import Interpreter, SpecState, key
from quorate.spec.language import Role
from quorate.text import capital, written

MOST_STATES = 2000
START = "All nodes run."

Run: TypeAlias = tuple[SpecState, ...]
"""The settled state at the start, and after each step."""


class Undecided(Exception):
    """Its text says why the outcomes are not known."""


@dataclass(frozen=True)
class Simulation:
    """Of an `instance` with `GivenSteps`. `service` is as in `SpecFamily`, and `table` shows events
    with the states after them. `try_losses` gives the `stops` of `leaving_no_node`."""

    instance: SpecInstance
    service: str
    table: Callable[[Sequence[str], Sequence[SpecState]], RunTable]
    try_losses: Callable[[], Mapping[str, bool | None]] = dict

    def answer(self, loaded: Loaded[Any], texts: Sequence[str]) -> WhatIf:
        """Raises `Undecided`."""
        titles, past = titles_of(texts, START), count_past(texts)
        stages, effects = self._runs(len(texts))[past:], []
        for runs in stages:
            first, *others = {self._summary(run[-1]) for run in runs}
            effects.append("The outcomes differ." if others else f"{capital(first)}.")
        outcomes = {}
        for run in stages[-1]:
            outcome = self._outcome(loaded.config.name, self.table(titles, run[past:]), run[-1])
            outcomes[outcome.summary, *outcome.details] = outcome
        return WhatIf(
            loaded,
            [text.strip() for text in texts],
            [*outcomes.values()],
            depends_on=["the order of events"] if len(outcomes) > 1 else [],
            course=course_of(texts, titles, effects),
            find_next_failure=partial(self._next_failure, [run[-1] for run in stages[-1]]),
        )

    def _serving(self, state: SpecState) -> list[list[Node]]:
        """By partition."""
        sides: dict[int, list[Node]] = {}
        serving = ask(self.instance, state, lambda rules: rules.serving() & rules.up)
        for node in sorted(serving, key=lambda node: node.index):
            sides.setdefault(state["partition"][node], []).append(node)
        return [*sides.values()]

    def _summary(self, state: SpecState) -> str:
        sides = []
        for side in self._serving(state):
            is_isolated = state["isolated"].issuperset(side)
            sides.append(f"{listed(side)} (cut off)" if is_isolated else listed(side))
        return f"{self.service}: {' | '.join(sides)}" if sides else f"no node is {self.service}"

    def _outcome(self, cluster: str, table: RunTable, last: SpecState) -> WhatIfOutcome:
        summary, data = self._summary(last), table.rows[-1].data
        sides = [[node.name for node in side] for side in self._serving(last)]
        nodes = [node for side in sides for node in side]
        # Only the family's own claims say whether several sides may serve.
        runs = None if sides[1:] else self._are_available([last])
        return WhatIfOutcome(
            sides,
            summary,
            [(written(name), ", ".join(lines)) for name, lines in data["nodes"].items()],
            data,
            partial(table.picture, f"{written(cluster)}: {summary}"),
            [Service(cluster, nodes, summary, runs)],
        )

    def _next_failure(self, states: Sequence[SpecState]) -> str:
        """Empty if the service may be down already, or if that is not known."""
        if not self._are_available(states):
            return ""
        try:
            needed = {node for node in states[0]["up"] if self._is_needed(node, states)}
        except Undecided:
            return ""
        crashes = listed(needed, "or") if needed else ""
        return leaving_no_node(self.service, crashes, self.try_losses())

    def _are_available(self, states: Iterable[SpecState]) -> bool:
        return all(ask(self.instance, state, ClusterSpec.is_available) for state in states)

    def _is_needed(self, node: Node, states: Iterable[SpecState]) -> bool:
        crashed = (((), self._after(state, lambda spec: spec.halt({node}))) for state in states)
        return not self._are_available(run[-1] for run in self._settled(crashed))

    def _runs(self, steps: int) -> list[list[Run]]:
        """For the start and for each step, one run to each state."""
        python = Interpreter(self.instance)
        stages = [self._settled(((), state) for state in python.initial_states())]
        for _ in range(steps):
            after = [
                (run, self._after(run[-1], lambda spec: spec.take_step())) for run in stages[-1]
            ]
            stages.append(self._settled(after))
        return stages

    def _after(self, state: SpecState, change: Callable[[Any], None]) -> SpecState:
        method = Method("what_if", Role.FAULT, None, (), change)
        after = Interpreter(self.instance).step(method, state, {})
        if after is None:
            raise Undecided("the model does not allow such a fault")
        return after

    def _following(self, state: SpecState) -> Iterator[SpecState]:
        python = Interpreter(self.instance)
        for action in self.instance.with_role(Role.ACTION):
            yield from (step.state for step in python.steps_of(action, state))

    def _settled(self, starts: Iterable[tuple[Run, SpecState]]) -> list[Run]:
        """Continues each run with the settled states that its state leads to."""
        successors: dict[object, list[object]] = {}
        settled = []
        for run, start in starts:
            waiting = [start]
            while waiting:
                state = waiting.pop()
                if key(state) in successors:
                    continue
                if len(successors) == MOST_STATES:
                    raise Undecided("the order of events leaves too many states open")
                following = [*self._following(state)]
                successors[key(state)] = [*map(key, following)]
                waiting += reversed(following)
                if not following:
                    settled.append((*run, state))
        try:
            TopologicalSorter(successors).prepare()
        except CycleError:
            raise Undecided("the cluster may never settle") from None
        if not settled:
            raise Undecided("the model has no state to start from")
        return settled
