"""Explicit-state search, breadth first, and runs along given paths. Neither needs a solver."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

from quorate.engines.contract import Remaining
from quorate.engines.graph import MOST_TRIED, Graph, Packed, is_of_few
from quorate.system import (
    Action,
    Always,
    Bits,
    HoldsTo,
    Lemma,
    Proved,
    Refuted,
    State,
    Step,
    System,
    Trace,
    Unknown,
    Value,
)
from quorate.system.evaluate import evaluator

ENGINE = "explicit"

_MOST_CHOICES = 1 << 16

_MOST_SETS = 3
_MOST_STEPS = 400
"""A virtual machine takes 314 steps to use up its failovers on 64 nodes."""


def search(  # noqa: PLR0917 - as every searcher, and how many states are too many
    system: System,
    claim: Always,
    depth_bound: int,
    remaining_seconds: Remaining,
    known: Sequence[Lemma] = (),  # noqa: ARG001 - it sees for itself what can be reached
    most_states: int | None = None,
) -> Proved | Refuted | HoldsTo | Unknown:
    """Searches the states one by one (see `Searcher`). The verdict is Proved if every reachable
    state was seen; the set of these states is the invariant. Gives up if there are more than
    `most_states` of them, or if an action has more than `_MOST_CHOICES` combinations of inputs."""
    graph = Graph(system)
    if most_states is not None and graph.choices > _MOST_CHOICES:
        return Unknown("there may be too many choices to try", ENGINE)
    holds = evaluator([claim.formula], system.definitions)
    came_from: dict[Packed, tuple[Packed, str, Mapping[str, Value]] | None] = {}
    frontier = []
    for state in graph.initial():
        packed = graph.pack(state)
        came_from[packed] = None
        frontier.append(packed)
    depth = 0
    while True:
        for packed in frontier:
            if remaining_seconds() <= 0:
                return HoldsTo(depth - 1, ENGINE) if depth else Unknown("no time", ENGINE)
            if not holds(graph.unpack(packed))[0]:
                return Refuted(graph.trace(packed, came_from), ENGINE, shortest=True)
        if depth == depth_bound:
            return HoldsTo(depth, ENGINE)
        following = []
        for packed in frontier:
            if remaining_seconds() <= 0:
                return HoldsTo(depth, ENGINE)
            for action, inputs, state in graph.steps(graph.unpack(packed)):
                reached = graph.pack(state)
                if reached not in came_from:
                    came_from[reached] = (packed, action, inputs)
                    following.append(reached)
        if most_states is not None and len(came_from) > most_states:
            return HoldsTo(depth, ENGINE)
        if not following:
            return Proved((graph.one_of(came_from),), ENGINE)
        frontier = following
        depth += 1


@dataclass(frozen=True)
class Paths:
    """Runs of `system` along given paths. What the paths have in common is compiled once."""

    system: System

    @cached_property
    def _graph(self) -> Graph:
        return Graph(self.system)

    def follow(
        self, claim: Always, path: Sequence[str], remaining_seconds: Remaining
    ) -> Refuted | Unknown:
        """A run that takes the actions named in `path`, in this order, to a state that breaks the
        property. It says nothing about other runs. A run in which all steps choose the same inputs
        is preferred, since paths are usually about one thing.

        Gives up on actions that choose a small set of nodes, on initial states that are not among
        the first `MOST_TRIED` values, and after `_MOST_STEPS` steps. A solver is better at these.
        Of large sets only likely ones are tried.
        """
        if not self.system.is_enumerable:
            return Unknown("the values of an integer cannot all be tried", ENGINE)
        actions = [self.system.action[name] for name in path]
        if any(map(is_of_few, (v for action in actions for v in action.inputs))):
            return Unknown("an action of the path chooses a set", ENGINE)
        if any(sum(isinstance(v.sort, Bits) for v in a.inputs) > _MOST_SETS for a in actions):
            return Unknown("an action of the path chooses too many sets", ENGINE)
        holds = evaluator([claim.formula], self.system.definitions)
        for same in (True, False):
            walk = _Walk(self._graph, actions, lambda state: not holds(state)[0], same)
            for initial in self._graph.initial(MOST_TRIED):
                steps = walk.complete(initial, (), {}, remaining_seconds)
                if steps is not None:
                    return Refuted(Trace(initial, steps), ENGINE, shortest=False)
        return Unknown("no trace follows the suggested path", ENGINE)


@dataclass
class _Walk:
    """Tries the choices of `actions`, one after the other; only such as are the `same` for all
    actions that have them, or any."""

    graph: Graph
    actions: Sequence[Action]
    arrived: Callable[[State], bool]
    same: bool
    tried: int = 0

    def complete(
        self,
        state: State,
        steps: tuple[Step, ...],
        chosen: Mapping[str, Value],
        remaining_seconds: Remaining,
    ) -> tuple[Step, ...] | None:
        """The steps that lead to the target of the walk; None if there are none, or if too many
        were tried."""
        self.tried += 1
        if remaining_seconds() <= 0 or self.tried > _MOST_STEPS:
            return None
        if len(steps) == len(self.actions):
            return steps if self.arrived(state) else None
        action = self.actions[len(steps)]
        before = chosen if self.same else {}
        for inputs, after in self.graph.steps_by(action, state, before, likely=True):
            taken = (*steps, Step(action.name, inputs, after))
            completed = self.complete(after, taken, {**chosen, **inputs}, remaining_seconds)
            if completed is not None:
                return completed
        return None
