"""A bounded search for counterexamples in a system whose constants have no values yet."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import repeat
from typing import Any

import z3

from quorate.engines.arithmetic.acceleration import REPETITIONS, accelerated
from quorate.engines.arithmetic.regions import Call, Region, region_of
from quorate.engines.arithmetic.steps import Steps, model_of, scope_of
from quorate.engines.contract import Remaining
from quorate.system import Formula
from quorate.system.cpu_time import solved
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import Scope, value_at
from quorate.system.first_order.terms import Interpretation, Term
from quorate.system.first_order.translation import within

_BRIEFLY = 5.0
_SMALL_BOUNDS = (1, 2, 3, 5, 10, 100, 10_000)


@dataclass(frozen=True)
class Race:
    """An unchecked counterexample to the property `violated`. Its last call only tests that."""

    start: Interpretation
    calls: Sequence[Call]
    violated: str
    last_action: str
    """The action that violates a property of steps."""

    @property
    def steps(self) -> Iterator[tuple[str, Interpretation]]:
        """Each action with its arguments, with the repetitions written out."""
        for action, arguments in self.calls[:-1]:
            own = {symbol: table for symbol, table in arguments.items() if symbol != REPETITIONS}
            times = value_at(arguments, REPETITIONS, ()) if REPETITIONS in arguments else 1
            yield from repeat((action.name, own), times)
        if self.last_action:
            yield self.last_action, self.calls[-1][1]


class RaceSearch:
    """Searches one size of a system. Its methods raise `GaveUp` when the time is over."""

    def __init__(
        self,
        system: fo.FirstOrderSystem,
        properties: Mapping[str, fo.Invariant | fo.StepInvariant],
        sizes: fo.Sizes,
        constants: Sequence[Term],
    ) -> None:
        self._system, self.sizes, self.constants = system, sizes, constants
        self._actions = [*map(accelerated, system.actions)]
        self._tests: list[fo.Transition] = []
        self._tested: dict[str, tuple[str, str]] = {}
        for name, claim in properties.items():
            if isinstance(claim, fo.Invariant):
                self._add_test(name, fo.Transition("", (), fo.TRUE, {}), claim.formula)
            else:
                for action in (each for each in system.actions if each.name in claim.formulas):
                    self._add_test(name, action, claim.formulas[action.name])
        self._steps = Steps(replace(system, actions=(*self._actions, *self._tests)), sizes)
        self._starts = z3.SimpleSolver()
        self._starts.add(self._steps.initial())
        self._path: list[Formula] = []
        self._solvers: list[Any] = []
        """A solver for each depth that has been searched."""
        self.unsafe: dict[Region, Race] = {}

    def _add_test(self, name: str, action: fo.Transition, holds: Term) -> None:
        guard = fo.and_(action.guard, fo.not_(holds))
        self._tests.append(fo.Transition(f"test {len(self._tests)}", action.parameters, guard, {}))
        self._tested[self._tests[-1].name] = name, action.name

    def start_with(self, condition: Term, remaining: Remaining) -> Scope | None:
        """Return an initial state that satisfies the condition, if there is one."""
        model = model_of(self._starts, remaining, self._steps.holds(condition))
        return None if model is None else scope_of(self._steps.state(model, 0), self.sizes)

    def allows(self, condition: Term) -> bool:
        """Whether an initial state may satisfy the condition."""
        return bool(solved(self._starts, _BRIEFLY, self._steps.holds(condition)) != z3.unsat)

    def deepen(self, known: Iterable[Region], remaining: Remaining) -> None:
        """Search one step deeper, for all values outside the regions that are `known` to fail."""
        steps, depth, solver = self._steps, len(self._solvers), z3.SimpleSolver()
        solver.add(steps.initial(), *self._path, steps.step(self._tests, depth))
        self._solvers.append(solver)
        self._path.append(steps.step(self._actions, depth))
        condition = outside(known)
        while race := self._race(depth, remaining, steps.holds(condition)):
            region = region_of(self._system, self.sizes, race.start, race.calls, self.constants)
            self.unsafe[region] = race
            condition = fo.and_(condition, outside([region]))

    def simplest_race(self, condition: Term, remaining: Remaining) -> Race | None:
        """Return a counterexample under the condition, with small constants and few ticks."""
        steps = self._steps
        for depth in sorted({len(race.calls) - 1 for race in self.unsafe.values()}):
            assumed = [steps.holds(condition)]
            if (race := self._race(depth, remaining, *assumed)) is None:
                continue
            numbers = [(constant, 0) for constant in self.constants]
            if any(REPETITIONS in action.parameters for action in self._actions):
                numbers += ((REPETITIONS(), step) for step in range(depth))
            for number, step in numbers:
                for bound in _SMALL_BOUNDS:
                    wish = steps.holds(within(number, fo.Numbers(-bound, bound)), step)
                    if smaller := self._race(depth, remaining, *assumed, wish):
                        race, assumed = smaller, [*assumed, wish]
                        break
            return race
        return None

    def _race(self, depth: int, remaining: Remaining, *assumed: Formula) -> Race | None:
        steps, model = self._steps, model_of(self._solvers[depth], remaining, *assumed)
        if model is None:
            return None
        calls = list[Call]()
        for step, actions in enumerate([*[self._actions] * depth, self._tests]):
            action = next(each for each in actions if z3.is_true(model[steps.takes(each, step)]))
            calls.append((action, steps.values(model, action.parameters, step)))
        return Race(steps.state(model, 0), calls, *self._tested[action.name])


def outside(regions: Iterable[Region]) -> Term:
    return fo.and_(*(fo.or_(*(side.opposite.formula for side in region)) for region in regions))
