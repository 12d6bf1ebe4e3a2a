"""Guards a refinement against the differences between abstract states that `==` does not see.

A mapped state stands in for the equal state that the abstract spec has reached. That is wrong if
the two can behave differently: because of a deque's `maxlen`, a Counter's zeros or a dict's order.
"""

from collections import Counter, OrderedDict, deque
from collections.abc import Callable, Iterator
from typing import Any

from quorate.errors import FatalInputError
from quorate.spec.instance import place_of_member
from quorate.spec.interpreter import SpecState
from quorate.spec.types import copied, within
from quorate.spec.values import shown


class HiddenState:
    """What has been seen of one abstract spec.

    The order of a dict is refused only if the mapping gets it wrong in some state and the spec
    depends on it in some state. These may be different states, so both facts are remembered.
    """

    def __init__(self, spec: type) -> None:
        self._spec = spec
        self._examined: set[str] = set()
        self._reordered: set[str] = set()
        self._sensitive: set[str] = set()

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
            if _orders(value) != _orders(reached[name]):
                self._reordered.add(name)
        ordered = [name for name, value in mapped.items() if any(_dicts(value))]
        if ordered and (text := shown([*mapped.values()])) not in self._examined:
            usual = behaviour(mapped)
            for name in ordered:
                if any(behaviour({**mapped, name: v}) != usual for v in _variants(mapped[name])):
                    self._sensitive.add(name)
            self._examined.add(text)
        for name in sorted(self._reordered & self._sensitive):
            raise self._refusal(
                name,
                "the abstract spec depends on the order of this dict, which the mapping does not "
                "reproduce; use a list or an OrderedDict, whose order a refinement compares",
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


def _variants(value: Any) -> Iterator[Any]:
    """Yield a copy with its dicts reversed, and copies with each key in the first position."""
    for shift in range(max(map(len, _dicts(value)))):
        variant = copied(value)
        for table in [*_dicts(variant)]:
            for key in [*table][:shift] if shift else [*table][::-1]:
                table[key] = table.pop(key)
        yield variant
