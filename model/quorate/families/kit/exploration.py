"""Explores the states of a `ClusterSpec` after what-if steps, in every order of its actions."""

from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence, Set
from dataclasses import dataclass
from functools import lru_cache, partial
from graphlib import CycleError, TopologicalSorter
from itertools import combinations
from operator import methodcaller
from typing import Any, NamedTuple

from quorate.families.kit.cluster import Nodes
from quorate.families.kit.delays import Delays
from quorate.families.kit.incident import Incident
from quorate.families.kit.partial.faults import WRITE, optional_events
from quorate.families.kit.partial.spec import PartialFaults, Program
from quorate.families.kit.scenario import ask
from quorate.families.kit.situation import Situation
from quorate.families.kit.spec import ClusterSpec, Node
from quorate.families.kit.step_cache import Key, StepCache
from quorate.families.kit.steps import TakenStep, Undecided
from quorate.report.text.what_if import Violation
from quorate.spec.instance import MISSING, Method, SpecInstance
from quorate.spec.interpreter import Interpreter, SpecState
from quorate.spec.language import Role
from quorate.spec.types import frozen

_MOST_REMEMBERED, _MOST_ANSWERS = 60_000, 200_000
"""These take about 350 MB. One answer about five Patroni hosts needs a quarter of the first."""

type _States = dict[Key, SpecState]


class Course(NamedTuple):
    """The settled state at the start and after each step, and the violations so far, by kind."""

    states: tuple[SpecState, ...]
    violations: Mapping[str, Violation]

    @property
    def last(self) -> SpecState:
        return self.states[-1]


class Graph:
    """The steps of a spec's actions. They are remembered, since the questions of a map or of
    `availability` lead through the same states."""

    def __init__(self, instance: SpecInstance) -> None:
        self.instance, events = instance, optional_events(instance)
        self._methods = {
            "actions": instance.with_role(Role.ACTION),
            "events": [method for method in events if method.name != WRITE],
            "writes": [method for method in events if method.name == WRITE],
        }
        self._varying = [
            a.name for a in instance.attributes if not a.is_constant or a.start is MISSING
        ]
        self._following: dict[object, _States] = {}
        self._answers: dict[object, tuple[SpecState, Any]] = {}
        self.harmless: set[Key] = set()
        """The states in which an `Explorer` has found no violation."""
        self.incidents: dict[object, list[Incident]] = {}
        """What single faults lead to, under keys that symmetric cases share."""
        self.steps = StepCache(instance, self._varying)
        self.initial = [*Interpreter(instance).initial_states()]

    def key(self, state: SpecState) -> Key:
        return self.remembered(Graph._key, state)

    def _key(self, state: SpecState) -> Key:
        return tuple(frozen(state[name]) for name in self._varying)

    def remembered[T](self, function: Callable[..., T], state: SpecState, *more: Hashable) -> T:
        """Call `function(self, state, *more)` once. The graph hands out the same objects for its
        states again and again, so they are told apart by identity, which needs no key."""
        call = function, id(state), more
        if call not in self._answers:
            if len(self._answers) == _MOST_ANSWERS:
                self._answers.clear()
            # The entry keeps the state alive, so that no other gets its id.
            self._answers[call] = state, function(self, state, *more)
        answer: T = self._answers[call][1]
        return answer

    def serving(self, state: SpecState) -> set[Node]:
        return self.remembered(_serving, state)

    def following(self, key: Key, state: SpecState, by: str) -> _States:
        """Return the successors of a state by "actions", "events" or "writes", under their keys."""
        if not self._methods[by]:
            return {}
        if (key, by) not in self._following:
            if len(self._following) == _MOST_REMEMBERED:
                self._following.clear()
                self.steps.clear()
                self.harmless.clear()
            steps = (s for m in self._methods[by] for s in self.steps.successors(m, key, state))
            self._following[key, by] = dict(steps)
        return self._following[key, by]


graph_of = lru_cache(maxsize=2)(Graph)
"""The graphs of a cluster's specs with and without partial faults."""


def _nodes(names: Nodes) -> set[Node]:
    return {node for node in Node if node.name in names}


def _change(old: Situation, new: Situation, spec: ClusterSpec) -> None:
    running = _nodes(new.running)
    if isinstance(spec, PartialFaults):
        spec.change_hosts(_nodes(old.running), running)
        spec.change_frozen(_nodes(old.frozen), _nodes(new.frozen))
        spec.change_stalled(_nodes(old.stalled), _nodes(new.stalled))
        for p in Program:
            spec.change_killed(p, _nodes(old.without(p.name)), _nodes(new.without(p.name)))
        spec.cut_from = {node: _nodes(new.cut_from(node.name)) for node in Node}
        spec.on_network_change()
    else:
        if stopping := spec.up - running:
            spec.halt(stopping)
        if starting := running - spec.up:
            spec.resume(starting)
    spec.isolated = _nodes(new.isolated)
    for number, names in enumerate(sorted(new.networks, key=sorted)):
        spec.partition.update(dict.fromkeys(_nodes(names), number))


def _serving(graph: Graph, state: SpecState) -> set[Node]:
    serving: set[Node] = ask(graph.instance, state, lambda rules: rules.serving() & rules.up)
    return serving


def _after_change(
    graph: Graph, state: SpecState, old: Situation, new: Situation
) -> list[SpecState]:
    return _delayed(graph, state, partial(_change, old, new))


def _delayed(graph: Graph, state: SpecState, change: Callable[[Any], None]) -> list[SpecState]:
    if not issubclass(graph.instance.spec, Delays):
        return [_changed(graph, state, change)]
    delays = ask(graph.instance, state, methodcaller("possible_delays"))
    subsets = (own for size in range(len(delays) + 1) for own in combinations(delays, size))
    return [_changed(graph, state, methodcaller("apply_step", change, own)) for own in subsets]


def _changed(graph: Graph, state: SpecState, change: Callable[[Any], None]) -> SpecState:
    after = graph.steps.python.step(Method("what_if", Role.FAULT, None, (), change), state, {})
    if after is None:
        raise Undecided("the model does not allow such a fault")
    return after


def switchover_targets(step: TakenStep, rules: PartialFaults) -> list[Node]:
    """Return the nodes that a switchover step can promote. It is refused if there are none."""
    if step.drained and not rules.nodes_to_drain() & _nodes(step.drained):
        return []
    named = (n for n in Node if (n.name in step.nodes or not step.nodes))
    return [node for node in named if node.name not in step.drained and rules.can_switch_over(node)]


@dataclass(frozen=True)
class Explorer:
    """Follows steps through at most `most_states` states each.

    With `watch`, clients write during the run, and `watch` returns the violations in each state.
    """

    instance: SpecInstance
    most_states: int
    watch: Callable[[Any], Sequence[Violation]] | None = None

    def start(self) -> list[Course]:
        return self.settled((Course((), {}), state) for state in graph_of(self.instance).initial)

    def continued(
        self, courses: Sequence[Course], before: Situation, step: TakenStep
    ) -> list[Course]:
        starts = ((c, state) for c in courses for state in self._after(c.last, before, step))
        return self.settled(starts, step)

    def _after(self, state: SpecState, before: Situation, step: TakenStep) -> list[SpecState]:
        graph = graph_of(self.instance)
        if step.kind != "switchover":
            return graph.remembered(_after_change, state, before, step.after)
        targets = ask(self.instance, state, partial(switchover_targets, step))
        changes = (
            methodcaller("on_drain" if step.drained else "on_switchover", n) for n in targets
        )
        return [after for change in changes for after in _delayed(graph, state, change)] or [state]

    def _restarts(
        self, key: Key, state: SpecState, step: TakenStep
    ) -> Iterator[tuple[Key, SpecState]]:
        """Yield the states in which a supervisor has restarted a program that the step killed."""
        for program, nodes in state["killed"].items():
            for node in sorted(nodes, key=str):
                if program.name == step.service and node.name in step.nodes:
                    start = methodcaller("on_start", program, {node})
                    method = Method(f"start {program} on {node}", Role.FAULT, None, (), start)
                    yield from graph_of(self.instance).steps.successors(method, key, state)

    def _violations(self, graph: Graph, key: Key, state: SpecState) -> Sequence[Violation]:
        if self.watch is None or key in graph.harmless:
            return ()
        watch = Method("watch", Role.ALWAYS, None, (), self.watch)
        found: Sequence[Violation] = graph.steps.python.evaluate(watch, {}, state)
        if not found:
            graph.harmless.add(key)
        return found

    def settled(
        self, starts: Iterable[tuple[Course, SpecState]], step: TakenStep | None = None
    ) -> list[Course]:
        """Continue each course with the settled states that its state leads to."""
        successors: dict[object, list[object]] = {}
        graph, settled, seen = graph_of(self.instance), [], set()
        for course, start in starts:
            waiting = [(graph.key(start), start, course.violations)]
            while waiting:
                key, state, found = waiting.pop()
                if (key, frozenset(found)) in seen:
                    continue
                seen.add((key, frozenset(found)))
                if key not in successors and len(successors) == self.most_states:
                    raise Undecided("there are too many possible orders of events to explore")
                following = graph.following(key, state, "actions")
                successors[key] = [*following]
                following = following | graph.following(key, state, "events")
                if self.watch:
                    found = {**{v.kind: v for v in self._violations(graph, key, state)}, **found}
                    following |= graph.following(key, state, "writes")
                if step and step.may_restart:
                    following |= dict(self._restarts(key, state, step))
                waiting += ((*pair, found) for pair in reversed(following.items()))
                if not successors[key]:
                    settled.append(Course((*course.states, state), found))
        try:
            TopologicalSorter(successors).prepare()
        except CycleError:
            raise Undecided("the cluster may never settle") from None
        if not settled:
            raise Undecided("the model has no initial state")
        return settled


@lru_cache(maxsize=2)
def starts_with_roles(explorer: Explorer) -> list[tuple[Course, dict[str, tuple[str, ...]]]]:
    """Return each settled start, with the attributes that are or contain each node."""

    def roles(state: SpecState, node: Node) -> tuple[str, ...]:
        return tuple(
            k for k, v in state.items() if (node in v if isinstance(v, Set) else v is node)
        )

    return [
        (start, {node.name: roles(start.last, node) for node in start.last["partition"]})
        for start in explorer.start()
    ]
