"""Guards a refinement against the differences between abstract states that `==` does not see.

A mapped state stands in for the equal state that the abstract spec has reached. That is wrong if
the two can behave differently: because of a deque's `maxlen`, a Counter's zeros or a dict's order.
"""

import itertools
import math
from collections import Counter, OrderedDict, deque
from collections.abc import Callable, Hashable, Iterator
from typing import Any

from quorate.errors import FatalInputError, Place
from quorate.spec.instance import SpecInstance, place_of_member
from quorate.spec.interpreter import SpecState
from quorate.spec.types import copied, exact, within

_MOST_ORDERS = 120


class HiddenState:
    """The states to which one abstract spec of one size has been mapped.

    Once the mapping has got the order of a dict wrong, that order must not matter in any of them.
    """

    def __init__(self, instance: SpecInstance) -> None:
        self._spec = instance.spec
        self._states: dict[Hashable, SpecState] = {}
        self._unexamined: list[SpecState] = []
        self._reordered: list[str] = []
        self.doubts: dict[Place, str] = {}
        """The attributes with too many orders to try, each with the reason for an UNKNOWN."""

    def check(
        self, reached: SpecState, mapped: SpecState, behaviour: Callable[[SpecState], object]
    ) -> None:
        """Raise `FatalInputError` if the mapped state cannot stand in for the reached one."""
        for name, value in mapped.items():
            if _limits(value) != _limits(reached[name]):
                raise self._refusal(
                    name,
                    "the mapping gives a deque another maxlen, or a Counter other keys, than the "
                    "abstract spec does; make them match, or use a list or a dict",
                )
            if name not in self._reordered and _orders(value) != _orders(reached[name]):
                self._reordered.append(name)
                self._unexamined = [*self._states.values()]
        if any(_dicts([*mapped.values()])) and (key := exact(mapped)) not in self._states:
            self._states[key] = copied(mapped)
            self._unexamined.append(self._states[key])
        while self._reordered and self._unexamined and not self.doubts:
            self._examine(self._unexamined[-1], behaviour)
            self._unexamined.pop()

    def _examine(self, state: SpecState, behaviour: Callable[[SpecState], object]) -> None:
        variant, name = copied(state), self._reordered[-1]
        tables = [*_dicts([variant[reordered] for reordered in self._reordered])]
        if math.prod(math.factorial(len(table)) for table in tables) > _MOST_ORDERS:
            self.doubts[place_of_member(self._spec, name)] = (
                "the mapping reorders this dict, and there are too many orders to try them all; "
                "map its keys in the order of the abstract spec, or use a smaller --size"
            )
            return
        usual = behaviour(state)
        for orders in itertools.product(*map(itertools.permutations, tables)):
            for table, keys in zip(tables, orders, strict=True):
                for key in keys:
                    table[key] = table.pop(key)
            if behaviour(variant) != usual:
                raise self._refusal(
                    name,
                    "the abstract spec depends on the order of this dict, which the mapping does "
                    "not reproduce; use a list or an OrderedDict, whose order is compared",
                )

    def _refusal(self, name: str, reason: str) -> FatalInputError:
        return FatalInputError(reason, place_of_member(self._spec, name))


def _limits(value: Any) -> Counter[int | None]:
    parts = (part for part in within(value) if isinstance(part, deque | Counter))
    return Counter(part.maxlen if isinstance(part, deque) else len(part) for part in parts)


def _dicts(value: Any) -> Iterator[dict[Any, Any]]:
    for part in within(value):
        if isinstance(part, dict) and not isinstance(part, OrderedDict) and len(part) > 1:
            yield part


def _orders(value: Any) -> list[list[Any]]:
    return [[*table] for table in _dicts(value)]
