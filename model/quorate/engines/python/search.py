"""Breadth-first search of the states of a spec, for all its properties at once."""

from array import array
from collections import Counter
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import TypeAlias

from quorate.engines.python.calls import Call, Calls, KeysChange, OrderMatters, Outcome, State
from quorate.engines.python.outside import Globals, watchdog
from quorate.engines.python.symmetry import representative
from quorate.system.spec.debugger import NO_DEADLOCK, NO_ERRORS, TRIGGER
from quorate.system.spec.instance import Method, SpecInstance
from quorate.system.spec.interpreter import Arguments, Interpreter
from quorate.system.spec.language import Role
from quorate.system.spec.liveness import Edge, fair_lasso
from quorate.system.spec.reading import EVERY, used_whole

ENGINE = "python"
EVERY_STATE = "every state"
"""If this is wanted, the search goes on to its end."""

_Step: TypeAlias = tuple[Call, State]
_BETWEEN_LOOKS = 200
"""States between two looks at the limits."""


@dataclass(frozen=True)
class Found:
    """A run from the initial state with the number `start`, in the order of the interpreter."""

    start: int
    steps: tuple[tuple[Method, Arguments], ...]
    loop_start: int | None = None


class Search:
    """Looks for a run for each of the `wanted`: a property that is refuted, a `sometimes` that is
    reached, an action that happens, a `TRIGGER`, `NO_ERRORS` or `NO_DEADLOCK`. A spec that
    `is_compiled` is known to depend on its state alone; if it `is_symmetric`, it treats members
    alike.

    Raises `InputError` for a spec whose meaning the search would not keep.
    """

    def __init__(
        self,
        instance: SpecInstance,
        wanted: Collection[str],
        *,
        is_compiled: bool = False,
        is_symmetric: bool = False,
    ) -> None:
        self._instance, self._wanted = instance, set(wanted)
        self._globals = None if is_compiled else Globals(instance)
        self._responses = [m for m in instance.with_role(Role.LEADS_TO) if m.name in wanted]
        # A loop among representatives need not be one of the spec, or be fair.
        self.is_symmetric = is_symmetric and not self._responses
        self._whole = set() if is_compiled else used_whole(instance.spec)
        self._keeps_order = False
        self._begin()

    def _begin(self) -> None:
        outside = self._globals
        self.calls = Calls(
            self._instance,
            {a.name for a in self._instance.attributes} if EVERY in self._whole else self._whole,
            checks_order=outside is not None,
            keeps_order=self._keeps_order,
            reads_all=EVERY in self._whole,
            shared=outside.changeable if outside else (),
        )
        self.found: dict[str, Found] = {}
        self.states: list[State] = []
        self.done = self.depth = self._level_end = 0
        """The first `done` states have been looked at, which includes all nearer than `depth`."""
        self.at_edge: Call | None = None
        """A step that was possible with the first or last of the ints that are tried."""
        self._answered: set[str] = set()
        self.numbers: dict[State, int] = {}
        self._parents = array("l")
        self._starts: dict[int, tuple[int, State]] = {}
        self._chosen = representative(self.calls) if self.is_symmetric else None
        self._known: dict[object, list[Call]] = {}
        self._by_arguments: dict[object, Call] = {}
        fixed = [action for action in self._instance.actions if not action.sources]
        self._fixed = [call for action in fixed for call in self.calls_of(action)]
        self._varying = [action for action in self._instance.actions if action.sources]

    def run(self, may_go_on: Callable[[], bool]) -> None:
        """Goes on until all that is wanted is decided, or `may_go_on` says no."""
        with watchdog(lambda: self.calls.count):
            while True:
                try:
                    self._explore(may_go_on)
                    for method in self._responses if self.is_complete else ():
                        if method.name not in self._answered:
                            self._look_for_lasso(method, may_go_on)
                    break
                except KeysChange as change:
                    self._whole.add(change.attribute)
                except OrderMatters:
                    self._keeps_order = True
                self._begin()
        self.calls.check_class()
        if self._globals:
            self._globals.check()

    @property
    def is_complete(self) -> bool:
        return self.done == len(self.states) > 0

    @property
    def starts(self) -> int:
        """So many of the first states are initial."""
        return len(self._starts)

    def rules_out(self, name: str) -> bool:
        """No run of the spec is one that is wanted for this name."""
        is_open = (
            any(method.name == name for method in self._responses) and name not in self._answered
        )
        return self.is_complete and name not in self.found and not is_open

    def growing(self) -> tuple[str, int]:
        """The attribute with most values among the last states, and their number."""
        last, counts = self.states[-10_000:], Counter[str]()
        for field, name in enumerate(self.calls.names):
            counts[name] = max(counts[name], len({state[field] for state in last}))
        return counts.most_common(1)[0] if counts else ("", 0)

    def calls_of(self, method: Method, state: State = ()) -> list[Call]:
        """`state` matters only if the values of a parameter come from an attribute."""
        names = set(method.sources.values())
        fields = (n for n, name in enumerate(self.calls.names) if name in names)
        key = (method.name, *(state[field] for field in fields)) if names else method.name
        if key not in self._known:
            values = self.calls.decoded(state, names) if names else None
            choices = Interpreter(self._instance).choices(method, values)
            calls = (self.calls.call(method, arguments) for arguments in choices)
            self._known[key] = [
                self._by_arguments.setdefault((method.name, *call.numbers.values()), call)
                for call in calls
            ]
        return self._known[key]

    def steps(self, state: State) -> tuple[list[_Step], bool]:
        """The steps from the state, and whether an action raises an error there."""
        calls, steps, raises = self._fixed, [], False
        for action in self._varying:
            calls = calls + self.calls_of(action, state)
        for call in calls:
            # This is `Calls.leaf`, without the cost of calling it.
            node = call.tree
            while type(node) is list:
                node = node[1].get(state[node[0]])
            if node is False:
                continue
            if node is None and (node := self.calls.learn(call, state)) is False:
                continue
            if node is Outcome.RAISES:
                raises = True
                continue
            after = [*state]
            for field, number in node:
                after[field] = number
            steps.append((call, tuple(after)))
        return steps, raises

    def _add_starts(self) -> None:
        self.calls.count += 1  # The watchdog takes each start for a call.
        for place, values in enumerate(Interpreter(self._instance).initial_states()):
            self.calls.count += 2
            state = self.calls.encoded(values)
            chosen = self._chosen(state) if self._chosen else state
            if chosen not in self.numbers:
                self._starts[len(self.states)] = place, state
                self._add(chosen, -1)
        self.calls.count += 1
        self._level_end = len(self.states)

    def _add(self, state: State, parent: int) -> None:
        self.numbers[state] = len(self.states)
        self.states.append(state)
        self._parents.append(parent)

    def _explore(self, may_go_on: Callable[[], bool]) -> None:
        if not self.states:
            self._add_starts()
        states, numbers, chosen = self.states, self.numbers, self._chosen
        tries_ints = any(action.tried for action in self._instance.actions)
        looked_at = self.calls.count
        while self.done < len(states) and not self._wanted <= self.found.keys():
            if self.done % _BETWEEN_LOOKS == 0 or self.calls.count > looked_at + 2 * _BETWEEN_LOOKS:
                looked_at = self.calls.count
                if not may_go_on():
                    return
            state = states[self.done]
            steps, raises = self.steps(state)
            for name, _ in [*self._findings(state, steps, raises=raises)]:
                if name not in self.found:
                    self.found[name] = self._run_to(name)
            for call, after in steps:
                if after not in numbers:
                    other = chosen(after) if chosen else after
                    if other not in numbers:
                        self._add(other, self.done)
                if tries_ints and call.method.is_at_edge(call.arguments):
                    self.at_edge = self.at_edge or call
            self.done += 1
            if self.done == self._level_end:
                self.depth, self._level_end = self.depth + 1, len(states)

    def _findings(
        self, state: State, steps: Sequence[_Step], *, raises: bool
    ) -> Iterator[tuple[str, Call | None]]:
        """What is wanted and shows in this state, each with the step from it that is needed."""
        wanted, leaf = self._wanted - self.found.keys(), self.calls.leaf
        asks_errors = NO_ERRORS in wanted
        for method in self._instance.methods:
            role, name = method.role, method.name
            if role in (Role.ACTION, Role.FAULT):
                if name in wanted:
                    yield from ((name, call) for call, _ in steps if call.method is method)
            elif role is Role.LEADS_TO and TRIGGER + name in wanted:
                pairs = {leaf(call, state) for call in self.calls_of(method)}
                raises |= Outcome.RAISES in pairs
                if pairs & {(True, False), (True, True)}:
                    yield TRIGGER + name, None
            elif role is Role.INIT or not (asks_errors or (name in wanted and role in _OF_STATES)):
                continue
            elif role is Role.EACH_STEP:
                for step, after in steps:
                    results = {leaf(call, state + after) for call in self.calls_of(method)}
                    raises |= Outcome.RAISES in results
                    if name in wanted and results - {True}:
                        yield name, step
            else:
                results = {leaf(call, state) for call in self.calls_of(method)}
                raises |= Outcome.RAISES in results
                is_shown = True in results if role is Role.SOMETIMES else bool(results - {True})
                if name in wanted and role in _OF_STATES and is_shown:
                    yield name, None
        if raises and asks_errors:
            yield NO_ERRORS, None
        if NO_DEADLOCK in wanted and self._is_stuck(state, steps):
            ends = (call for end in self._instance.ends for call in self.calls_of(end))
            if not any(leaf(call, state) is True for call in ends):
                yield NO_DEADLOCK, None

    def _is_stuck(self, state: State, steps: Sequence[_Step]) -> bool:
        """An action that raises an error is a matter of `NO_ERRORS`."""
        if any(call.method.role is Role.ACTION for call, _ in steps):
            return False
        actions = self._instance.with_role(Role.ACTION)
        return all(
            self.calls.leaf(c, state) is False for a in actions for c in self.calls_of(a, state)
        )

    def _path_to(self, number: int) -> tuple[int, list[Call], State]:
        """The place of the initial state, the steps, and their last state. Under symmetry that is
        one of those that the state with this number stands for."""
        path = [number]
        while self._parents[path[-1]] >= 0:
            path.append(self._parents[path[-1]])
        (start, state), calls = self._starts[path.pop()], []
        for goal in (self.states[number] for number in reversed(path)):
            call, state = next(
                (call, after)
                for call, after in self.steps(state)[0]
                if (self._chosen(after) if self._chosen else after) == goal
            )
            calls.append(call)
        return start, calls, state

    def _run_to(self, name: str) -> Found:
        start, calls, state = self._path_to(self.done)
        steps, raises = self.steps(state)
        last = next(
            call for own, call in self._findings(state, steps, raises=raises) if own == name
        )
        return _found(start, [*calls, last] if last else calls)

    def _look_for_lasso(self, method: Method, may_go_on: Callable[[], bool]) -> None:
        def edges(number: int) -> list[Edge]:
            steps = self.steps(self.states[number])[0]
            return [Edge(c.method, c.arguments, self.numbers[after]) for c, after in steps]

        for call in self.calls_of(method):
            pairs = (self.calls.leaf(call, state) for state in self.states)
            truths = [(False, False) if pair is Outcome.RAISES else pair for pair in pairs]
            try:
                lasso = fair_lasso(truths, edges, may_go_on)
            except TimeoutError:
                return
            if lasso is not None:
                start, calls, _ = self._path_to(lasso.trigger)
                first = _found(start, calls).steps
                rest = ((edge.action, edge.arguments) for edge in (*lasso.stem, *lasso.loop))
                self.found[method.name] = Found(
                    start, (*first, *rest), len(first) + len(lasso.stem)
                )
                break
        self._answered.add(method.name)


_OF_STATES = (Role.ALWAYS, Role.LEMMA, Role.SOMETIMES, Role.EACH_STEP)
"""The properties that one state, or one step from it, decides."""


def _found(start: int, calls: Sequence[Call]) -> Found:
    return Found(start, tuple((call.method, call.arguments) for call in calls))
