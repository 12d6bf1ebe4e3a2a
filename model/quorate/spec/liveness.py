"""Finds a fair run that refutes a `leads_to` in the explicit graph of a spec's states."""

from collections import deque
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from quorate.spec.instance import Method
from quorate.spec.interpreter import Arguments
from quorate.spec.language import Role


class Edge(NamedTuple):
    action: Method
    arguments: Arguments
    target: int


@dataclass(frozen=True)
class Lasso:
    """From the state with the `trigger`, the `stem` leads to the `loop`. Without steps in the
    loop, the run stands still."""

    trigger: int
    stem: Sequence[Edge]
    loop: Sequence[Edge]


def fair_lasso(
    truths: Sequence[tuple[bool, bool]],
    edges_of: Callable[[int], Sequence[Edge]],
    may_go_on: Callable[[], bool],
) -> Lasso | None:
    """`truths` has the trigger and the goal in each state. Faults may happen before the loop, but
    not in it. Raises `TimeoutError` when `may_go_on` says no."""
    waiting = [number for number, (trigger, goal) in enumerate(truths) if trigger and not goal]
    reached_by: dict[int, tuple[int, Edge] | None] = dict.fromkeys(waiting)
    edges: dict[int, Sequence[Edge]] = {}
    for number in waiting:
        if len(edges) % 1000 == 0 and not may_go_on():
            raise TimeoutError
        edges[number] = edges_of(number)
        for edge in edges[number]:
            if edge.target not in reached_by and not truths[edge.target][1]:
                reached_by[edge.target] = number, edge
                waiting.append(edge.target)
    graph = _Graph(edges)
    fair = {number: own for own in graph.fair_components(may_go_on) for number in own}
    first = next((number for number in waiting if number in fair), None)
    if first is None:
        return None
    trigger, stem = _path_back(reached_by, first)
    return Lasso(trigger, stem, graph.fair_loop(first, fair[first]))


def _path_back(
    reached_by: Mapping[int, tuple[int, Edge] | None], number: int
) -> tuple[int, list[Edge]]:
    path = []
    while step := reached_by[number]:
        number, edge = step
        path.append(edge)
    return number, path[::-1]


class _Graph:
    def __init__(self, edges: Mapping[int, Sequence[Edge]]) -> None:
        self._edges = edges

    def _within(self, number: int, states: Collection[int]) -> Iterator[Edge]:
        edges = self._edges[number]
        return (e for e in edges if e.target in states and e.action.role is not Role.FAULT)

    def _enabled(self, number: int, strength: str) -> set[Hashable]:
        return _classes(e for e in self._edges[number] if e.action.fair == strength)

    def fair_components(self, may_go_on: Callable[[], bool]) -> Iterator[set[int]]:
        """Strongly connected sets of states, such that a run through all their steps is fair."""
        import networkx as nx  # noqa: PLC0415 - only liveness needs it, and it is slow to load

        parts = [set(self._edges)]
        for states in parts:
            graph = nx.DiGraph()
            graph.add_nodes_from(states)
            graph.add_edges_from((n, e.target) for n in states for e in self._within(n, states))
            for count, own in enumerate(nx.strongly_connected_components(graph)):
                if count % 1000 == 0 and not may_go_on():
                    raise TimeoutError
                taken = _classes(edge for number in own for edge in self._within(number, own))
                if set.intersection(*(self._enabled(number, "weak") for number in own)) - taken:
                    continue
                # A fair run may still stay among the states in which no such action is possible.
                rest = {number for number in own if self._enabled(number, "strong") <= taken}
                if rest == own:
                    yield own
                elif rest:
                    parts.append(rest)

    def fair_loop(self, first: int, states: set[int]) -> list[Edge]:
        """Is extended by a way there and back until no action is treated unfairly."""
        loop: list[Edge] = []
        while True:
            visited = [first, *(edge.target for edge in loop)]
            weak = set.intersection(*(self._enabled(number, "weak") for number in visited))
            strong = set[Hashable]().union(*(self._enabled(n, "strong") for n in visited))
            if not (unfair := (weak | strong) - _classes(loop)):
                return loop

            def helps(
                edge: Edge, weak: set[Hashable] = weak & unfair, unfair: set[Hashable] = unfair
            ) -> bool:
                return bool(_classes([edge]) & unfair or weak - self._enabled(edge.target, "weak"))

            loop += self._path(first, states, helps)
            if loop[-1].target != first:
                loop += self._path(loop[-1].target, states, lambda edge: edge.target == first)

    def _path(self, first: int, states: set[int], is_last: Callable[[Edge], bool]) -> list[Edge]:
        reached_by: dict[int, tuple[int, Edge] | None] = {first: None}
        queue = deque([first])
        while True:
            number = queue.popleft()
            for edge in self._within(number, states):
                if is_last(edge):
                    return [*_path_back(reached_by, number)[1], edge]
                if edge.target not in reached_by:
                    reached_by[edge.target] = number, edge
                    queue.append(edge.target)


def _classes(edges: Iterable[Edge]) -> set[Hashable]:
    return {e.action.fairness_class(e.arguments) for e in edges if e.action.fair}
