"""Builds a spec's state graph by calling every method on a copy of every state."""

import inspect
import math
from collections import deque
from dataclasses import is_dataclass
from itertools import product, starmap
from typing import NamedTuple, get_args

from . import language
from .values import clone, fingerprint


class Step(NamedTuple):
    method: object
    arguments: tuple
    picks: tuple = ()

    def apply(self, state):
        language.PICKS.set(list(self.picks))
        if self.method.role == "process":
            self._resume(state, *self.arguments)
        else:
            self.method(state, *self.arguments)
        for name, hint in type(state).__annotations__.items():
            for bounds in getattr(hint, "__metadata__", ()):
                if isinstance(bounds, language.Range):
                    assert bounds.low <= getattr(state, name) <= bounds.high

    def _resume(self, state, node):
        key = self.method.__name__, node
        label, generator = state.processes[key]
        language.require(label != "end" and node not in getattr(state, "down", ()))
        generator = generator or self.method(state, node)
        label = next(generator, "end")
        state.processes[key] = label, None if label == "end" else generator


def methods_of(spec, *roles):
    members = (getattr(spec, name) for name in dir(spec))
    return [member for member in members if getattr(member, "role", None) in roles]


def arguments_of(function):
    hints = inspect.get_annotations(function)
    return list(product(*(_values_of(hint) for name, hint in hints.items() if name != "after")))


def _values_of(hint):
    if hint is bool:
        return [False, True]
    if get_args(hint):
        low, high = get_args(hint)[1]
        return range(low, high + 1)
    if is_dataclass(hint) and not issubclass(hint, language.Sort):
        return list(starmap(hint, arguments_of(hint)))
    return list(hint)


class Machine:
    """Computes the initial states and the steps of a spec class."""

    def __init__(self, spec):
        self.spec, self.calls, self.has_failed = spec, 0, False
        self.steps = self._steps("action", "fault", "process")

    def _steps(self, *roles):
        methods = methods_of(self.spec, *roles)
        return [Step(method, arguments) for method in methods for arguments in arguments_of(method)]

    def state(self, values):
        state = self.spec()
        for name in self.spec.__annotations__:
            setattr(state, name, clone(values[name], {}))
        for step in self.steps:
            if step.method.role == "process":
                state.processes[step.method.__name__, *step.arguments] = "start", None
        return state

    def initial_states(self):
        options = {
            name: [self.spec.initial_value(name)] if hasattr(self.spec, name) else _values_of(hint)
            for name, hint in self.spec.__annotations__.items()
        }
        for values in product(*options.values()):
            state = self.state(dict(zip(options, values, strict=True)))
            if steps := self._steps("init"):
                yield from (after for _, after in self.successors(state, steps=steps))
            else:
                yield state

    def successors(self, origin, path=(), steps=None):
        """Yield each step that is enabled after `path`, with the state that it leads to."""
        queue = list(steps or self.steps)
        for step in queue:
            self.calls += 1
            state = clone(origin, {})
            for earlier in path:
                earlier.apply(state)
            try:
                step.apply(state)
            except language.Disabled:
                pass
            except language.NeedsPick as choice:
                queue += [step._replace(picks=(*step.picks, pick)) for pick in range(*choice.args)]
            except Exception:
                self.has_failed = True
            else:
                yield step, state


class Graph:
    """The numbered states of the class `Generated` in a spec's source.

    After `most_calls`, the search continues depth first for `deep_calls`, to reach states in which
    many nodes have acted. All traces of up to `horizon` steps are in the graph.
    """

    def __init__(self, source, size, most_calls, deep_calls=0):
        language.SIZE.set(size)
        self.namespace = {"q": language, "__name__": __name__}
        exec(source.replace("import quorate as q", ""), self.namespace)
        self.size, self.machine = size, Machine(self.namespace["Generated"])
        self.states, self.depths, self.edges = [], [], []
        self.horizon = math.inf
        self._numbers, self._queue = {}, deque()
        for state in self.machine.initial_states():
            self._add(state, 0, state, ())
        while self._queue and self.machine.calls < most_calls:
            self._expand(*self._queue.popleft())
        if self._queue:
            self.horizon = self.depths[self._queue[0][0]]
        while self._queue and self.machine.calls < most_calls + deep_calls:
            self._expand(*self._queue.pop())

    @property
    def is_complete(self):
        return self.horizon == math.inf

    def _add(self, state, depth, origin, path):
        number = self._numbers.setdefault(fingerprint(state), len(self.states))
        if number == len(self.states):
            self.states.append(state)
            self.depths.append(depth)
            self.edges.append([])
            # A generator cannot be copied, so a state with processes is rebuilt from its path.
            self._queue.append((number, origin, path) if state.processes else (number, state, ()))
        return number

    def _expand(self, number, origin, path):
        for step, state in self.machine.successors(origin, path):
            target = self._add(state, self.depths[number] + 1, origin, (*path, step))
            self.edges[number].append((step, target))

    def transitions(self):
        """List the pairs of state numbers that a step connects."""
        pairs = {(source, target) for source, edges in enumerate(self.edges) for _, target in edges}
        return sorted(pairs)

    def columns(self, function):
        """For each choice of arguments, list the function's value in every state."""
        language.SIZE.set(self.size)
        return [
            [function(state, *arguments) for state in self.states]
            for arguments in arguments_of(function)
        ]
