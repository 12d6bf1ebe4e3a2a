"""Finds a fair run that refutes a liveness property in the explicit graph of a spec's states."""

from collections import defaultdict, deque
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import reduce
from itertools import compress
from operator import and_, or_
from typing import NamedTuple

from quorate.spec.instance import FairnessClass, Method
from quorate.spec.interpreter import Arguments
from quorate.spec.language import Role

_BETWEEN_LOOKS = 1000


class Edge(NamedTuple):
    action: Method
    arguments: Arguments
    target: int


@dataclass(frozen=True)
class Lasso:
    """A run that ends in a loop. From the state with the `trigger`, the `stem` leads to the `loop`.
    Without steps in the loop, the run stands still."""

    trigger: int
    stem: Sequence[Edge]
    loop: Sequence[Edge]


def fair_lasso(
    truths: Sequence[tuple[bool, bool]],
    edges_of: Callable[[int], Sequence[Edge]],
    may_go_on: Callable[[], bool],
) -> Lasso | None:
    """Refute one `leads_to`; see `StateGraph.unanswered`."""
    return StateGraph(edges_of, may_go_on).unanswered(truths)


def unstable_lasso(
    holds: Sequence[bool | None],
    edges_of: Callable[[int], Sequence[Edge]],
    may_go_on: Callable[[], bool],
) -> Lasso | None:
    """Refute one `eventually_always`; see `StateGraph.unstable`."""
    return StateGraph(edges_of, may_go_on).unstable(holds)


class _Exits(NamedTuple):
    """The steps from one state. A set of fairness classes is an int with one bit for each."""

    targets: tuple[int, ...]
    classes: tuple[int, ...]
    """The fairness classes of the step to each target."""
    after_faults: tuple[int, ...]
    enabled: int


class StateGraph:
    """The steps between numbered states, which are fetched once for all properties.

    Faults may happen before the loop of a lasso, but not in it. The methods raise `TimeoutError`
    when `may_go_on` says no.
    """

    def __init__(
        self, edges_of: Callable[[int], Sequence[Edge]], may_go_on: Callable[[], bool]
    ) -> None:
        self._edges_of, self._may_go_on = edges_of, may_go_on
        self._exits: dict[int, _Exits] = {}
        self._bits: dict[FairnessClass, int] = {}
        self._by_identity: dict[tuple[str, int], tuple[int, Arguments]] = {}
        self._strong = self._work = 0
        self._stuttering = 0
        """The classes that count a step which changes nothing."""

    def unanswered(self, truths: Sequence[tuple[bool, bool]]) -> Lasso | None:
        """Find a fair run in which no goal follows a trigger. `truths` has both for each state."""
        waiting = [number for number, (trigger, goal) in enumerate(truths) if trigger and not goal]
        parents = self._reached(waiting, lambda number: not truths[number][1])
        return self._lasso(parents, parents)

    def unreached(self, holds: Sequence[bool | None], starts: int) -> Lasso | None:
        """Find a fair run from one of the first `starts` states in which a condition is never true.
        `holds` is as for `unstable`."""
        waiting = [number for number in range(starts) if holds[number] is False]
        parents = self._reached(waiting, lambda number: holds[number] is False)
        return self._lasso(parents, parents)

    def unstable(self, holds: Sequence[bool | None]) -> Lasso | None:
        """Find a fair loop through a state in which a condition is false. `holds` is None for the
        states that no run may pass through."""
        failing = [number for number, truth in enumerate(holds) if truth is False]
        return self._lasso(self._reached(failing, lambda n: holds[n] is not None), failing)

    def in_fair_loops(self, states: Collection[int]) -> set[int]:
        """Return the states that a fair run can visit forever without leaving the given states."""
        self._reached([*states], lambda _: False)
        return {number for own in self._fair_components(states) for number in own}

    def leading_to(self, targets: Iterable[int]) -> set[int]:
        """Return the targets, and the states that reach one by the steps fetched so far."""
        return _take_ancestors(self._sources(lambda e: e.targets + e.after_faults), targets)

    def stranded(
        self, waiting: list[int], unmet: Collection[int], goals: Iterable[int]
    ) -> Iterator[int]:
        """Yield the `unmet` states that follow a waiting state and have no fair steps to a goal.

        The farthest state comes first. Once a state has been yielded, it counts as a goal.
        """
        pending = self._reached(waiting, unmet.__contains__)
        sources = self._sources(lambda exits: compress(exits.targets, exits.classes))
        hopeful = _take_ancestors(sources, goals)
        for number in reversed(pending):
            if number not in hopeful:
                yield number
                hopeful |= _take_ancestors(sources, [number])

    def _sources(self, targets_of: Callable[[_Exits], Iterable[int]]) -> dict[int, list[int]]:
        sources = defaultdict(list)
        for number, exits in self._exits.items():
            self._tick()
            for target in targets_of(exits):
                sources[target].append(number)
        return sources

    def _tick(self) -> None:
        if self._work % _BETWEEN_LOOKS == 0 and not self._may_go_on():
            raise TimeoutError
        self._work += 1

    def _classes_of(self, source: int, edge: Edge) -> int:
        action, arguments, target = edge
        if not (action.fair or action.groups):
            return 0
        key = action.name, id(arguments)
        if key not in self._by_identity:
            bits = sum(map(self._bit_of, action.fairness_classes(arguments)))
            self._by_identity[key] = bits, arguments  # Keeping the arguments reserves their id.
        bits = self._by_identity[key][0]
        return bits & self._stuttering if target == source else bits

    def _bit_of(self, fairness: FairnessClass) -> int:
        bit = self._bits.setdefault(fairness, 1 << len(self._bits))
        self._strong |= bit if fairness.is_strong else 0
        self._stuttering |= bit if fairness.counts_stuttering else 0
        return bit

    def _fetch(self, number: int) -> _Exits:
        targets, classes, after_faults, fault = [], [], [], Role.FAULT
        for edge in self._edges_of(number):
            if edge.action.role is fault:
                after_faults.append(edge.target)
            else:
                targets.append(edge.target)
                classes.append(self._classes_of(number, edge))
        exits = _Exits(tuple(targets), tuple(classes), tuple(after_faults), reduce(or_, classes, 0))
        return self._exits.setdefault(number, exits)

    def _reached(self, first: list[int], may_enter: Callable[[int], bool]) -> dict[int, int | None]:
        """Map the states that can be reached, the nearest first, to their parents."""
        parents: dict[int, int | None] = dict.fromkeys(first)
        queue = [*first]
        for number in queue:
            self._tick()
            exits = self._exits.get(number) or self._fetch(number)
            for target in exits.targets + exits.after_faults:
                if target not in parents and may_enter(target):
                    parents[target] = number
                    queue.append(target)
        return parents

    def _lasso(self, parents: Mapping[int, int | None], entries: Iterable[int]) -> Lasso | None:
        """Return a lasso whose loop begins at the first of the `entries` that has a fair loop."""
        fair = {number: own for own in self._fair_components(parents) for number in own}
        first = next((number for number in entries if number in fair), None)
        if first is None:
            return None
        trigger, stem = _path_back(parents, first, self._edges_of)
        return Lasso(trigger, stem, self._fair_loop(first, fair[first]))

    def _components(self, states: Collection[int]) -> Iterator[set[int]]:
        """Yield the strongly connected components, by Tarjan's algorithm without recursion."""
        unvisited, stack = set(states), list[int]()
        low: dict[int, int] = {}  # For the states on the stack, the lowest place that they reach.

        def visit(number: int) -> tuple[int, int, Iterator[int]]:
            self._tick()
            unvisited.remove(number)
            low[number] = len(stack)
            stack.append(number)
            return number, low[number], iter(self._exits[number].targets)

        for root in states:
            path = [visit(root)] if root in unvisited else []
            while path:
                number, place, targets = path[-1]
                for target in targets:
                    if target in unvisited:
                        path.append(visit(target))
                        break
                    if target in low and low[target] < low[number]:
                        low[number] = low[target]
                else:
                    path.pop()
                    if low[number] < place:
                        low[path[-1][0]] = min(low[path[-1][0]], low[number])
                        continue
                    yield set(stack[place:])
                    while len(stack) > place:
                        del low[stack.pop()]

    def _fair_components(self, states: Collection[int]) -> Iterator[set[int]]:
        """Strongly connected sets of states, such that a run through all their steps is fair."""
        parts = [states]
        for part in parts:
            for own in self._components(part):
                taken, always = 0, ~self._strong
                for targets, classes, _, enabled in map(self._exits.__getitem__, own):
                    always &= enabled
                    if enabled & ~taken and not own.isdisjoint(targets):
                        steps = zip(targets, classes, strict=True)
                        taken = reduce(or_, [bit for target, bit in steps if target in own], taken)
                if always & ~taken:
                    continue
                # A fair run may still stay among the states in which no such action is possible.
                rest = {n for n in own if not self._exits[n].enabled & self._strong & ~taken}
                if rest == own:
                    yield own
                elif rest:
                    parts.append(rest)

    def _fair_loop(self, first: int, states: set[int]) -> list[Edge]:
        """Builds a loop from `first`, adding round trips until no action is treated unfairly."""
        loop: list[Edge] = []
        while True:
            visited = [first, *(edge.target for edge in loop)]
            enabled = [self._exits[number].enabled for number in visited]
            owed = reduce(and_, enabled) | reduce(or_, enabled) & self._strong
            if not (unfair := owed & ~reduce(or_, map(self._classes_of, visited, loop), 0)):
                return loop

            def helps(source: int, edge: Edge, unfair: int = unfair) -> bool:
                excused = ~self._strong & ~self._exits[edge.target].enabled
                return bool(unfair & (self._classes_of(source, edge) | excused))

            loop += self._path(first, states, helps)
            if loop[-1].target != first:
                loop += self._path(loop[-1].target, states, lambda _, edge: edge.target == first)

    def _path(
        self, first: int, states: set[int], is_last: Callable[[int, Edge], bool]
    ) -> list[Edge]:
        def within(number: int) -> Iterator[Edge]:
            edges = self._edges_of(number)
            return (e for e in edges if e.target in states and e.action.role is not Role.FAULT)

        parents: dict[int, int | None] = {first: None}
        queue = deque([first])
        while True:
            number = queue.popleft()
            for edge in within(number):
                if is_last(number, edge):
                    return [*_path_back(parents, number, within)[1], edge]
                if edge.target not in parents:
                    parents[edge.target] = number
                    queue.append(edge.target)


def _take_ancestors(sources: dict[int, list[int]], targets: Iterable[int]) -> set[int]:
    """Return the targets and the states that lead to them, and remove these from `sources`."""
    queue = [*targets]
    for number in queue:
        queue += sources.pop(number, ())
    return set(queue)


def _path_back(
    parents: Mapping[int, int | None], number: int, edges_of: Callable[[int], Iterable[Edge]]
) -> tuple[int, list[Edge]]:
    path = []
    while (parent := parents[number]) is not None:
        path.append(next(edge for edge in edges_of(parent) if edge.target == number))
        number = parent
    return number, path[::-1]
