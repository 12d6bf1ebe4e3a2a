"""Chooses one state of each set of states that differ only in the names of members."""

import math
from collections.abc import Callable, Iterator, Mapping
from itertools import permutations, product
from operator import itemgetter
from typing import Any

from quorate.engines.python.calls import Calls, State
from quorate.engines.python.values import Maker
from quorate.system.spec.language import OrderedSort

MOST_PERMUTATIONS = 120
"""Each is tried on each new state. Of larger sorts, only the first members are permuted."""


class _Renamed(dict[int, int]):
    """The number of each value after one permutation."""

    def __init__(self, calls: Calls, members: Mapping[type, tuple[Any, ...]]) -> None:
        self._calls, self._maker = calls, Maker(calls.numbering, members)

    def __missing__(self, number: int) -> int:
        self[number] = self._calls.number(self._maker.make(number))
        return self[number]


def representative(calls: Calls) -> Callable[[State], State]:
    """Sound only for a spec that treats the members of each unordered sort alike."""
    renamings = []
    for members in _permutations(calls.instance.members):
        renamed, sources = _Renamed(calls, members), [*range(len(calls.names))]
        for fields in calls.fields.values():
            if isinstance(fields, dict):
                for key, field in fields.items():
                    sources[fields[renamed[key]]] = field
        # With one index, itemgetter would give no tuple.
        renamings.append((renamed.__getitem__, itemgetter(*sources) if sources[1:] else tuple))
    if len(renamings) == 1:
        return lambda state: state
    return lambda state: min([tuple(map(rename, move(state))) for rename, move in renamings])


def _permutations(
    members: Mapping[type, tuple[Any, ...]],
) -> Iterator[Mapping[type, tuple[Any, ...]]]:
    """They form a group, so that all states of a set have the same representative."""
    choices, room = [], MOST_PERMUTATIONS
    for sort, every in members.items():
        fitting = (count for count in range(len(every) + 1) if math.factorial(count) <= room)
        count = 0 if issubclass(sort, OrderedSort) else max(fitting)
        room //= math.factorial(count)
        choices.append([(*first, *every[count:]) for first in permutations(every[:count])])
    return (dict(zip(members, row, strict=True)) for row in product(*choices))
