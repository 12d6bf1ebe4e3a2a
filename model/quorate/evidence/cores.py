"""Unsatisfiable cores of first-order goals, which later goals can use again."""

from collections import deque
from collections.abc import Hashable, Sequence
from typing import NamedTuple

from quorate.system.counting.laws import Law
from quorate.system.first_order.instantiation import Instantiation
from quorate.system.first_order.solver import Unsatisfiable
from quorate.system.first_order.terms import Term

_MOST_GOALS, _MOST_OF_A_GOAL = 1024, 4


class Core(NamedTuple):
    """Skolemized formulas that, with the laws and the instances, have no model."""

    formulas: tuple[Term, ...]
    laws: tuple[Law, ...]
    instantiations: tuple[Instantiation, ...] = ()

    @classmethod
    def of(cls, hint: Unsatisfiable, among: Sequence[Term]) -> Core:
        formulas = (formula for index, formula in enumerate(among) if index in hint.core)
        return cls(tuple(formulas), hint.laws, hint.instantiations)

    @property
    def hypotheses(self) -> set[Term]:
        return {*self.formulas, *(each.hypothesis for each in self.instantiations)}

    def hint(self, among: Sequence[Term]) -> Unsatisfiable:
        indices = sorted(set(map(among.index, self.formulas)))
        return Unsatisfiable(tuple(indices), self.laws, self.instantiations)


class SuggestedCores:
    """The latest cores of other systems. Similar systems share many goals, and confirming a core
    takes much less time than finding its laws."""

    def __init__(self) -> None:
        self._by_goal: dict[Hashable, deque[Core]] = {}

    def of(self, goal: Hashable) -> Sequence[Core]:
        return self._by_goal.get(goal, ())

    def add(self, goal: Hashable, core: Core) -> None:
        self._by_goal.setdefault(goal, deque(maxlen=_MOST_OF_A_GOAL)).append(core)
        if len(self._by_goal) > _MOST_GOALS:
            del self._by_goal[next(iter(self._by_goal))]
