"""The random walks with which `check` looks for failures beyond the depth of its search."""

from collections import deque
from collections.abc import Callable, Collection
from contextlib import suppress
from itertools import islice
from random import Random

from quorate.checker.specs.python_model import PythonModel
from quorate.engines.spec_search.search import ENGINE, Found, properties_for
from quorate.engines.spec_search.walks import Walks
from quorate.errors import InputError
from quorate.spec.history import HISTORY
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import Interpreter, SpecError
from quorate.spec.sampling import MOST_LISTED
from quorate.spec.types import within
from quorate.workers.race import announce

TOO_DEEP = "a value in the state is nested too deeply; bound its depth"
_LENGTHS = (32, 64, 64, 128, 512)
"""Each walk has one of these limits, because the depth of a bug is not known."""
_LONGEST_WALK = 1.0
"""In seconds. Only a walk on which the state keeps growing takes that long."""
_BETWEEN_ANNOUNCEMENTS = 200
_GROWTH, _GROWTH_WORK = 10, 2500
"""By how much a list or an int must outgrow its likely bounds, and within how many calls."""
_LEG, _MOST_LEGS = 16, 60
"""Each leg of that walk favours other actions."""


class Walker:
    """A fixed sequence of walks, so that every machine finds the same traces.

    `refusal` is what a complete search would have refused about a state that a walk has reached.
    """

    def __init__(self, model: PythonModel, wanted: Collection[str]) -> None:
        instance = model.instance
        self._walks = Walks(
            instance,
            properties_for(instance, wanted),
            is_compiled=model.is_compiled,
            order_free=model.order_free,
        )
        self._starts = [*islice(Interpreter(instance).initial_states(), MOST_LISTED)]
        self._random = Random(0)
        self.found: dict[str, Found] = {}
        self.count = 0
        self.refusal = ""

    def walk(
        self, wanted: Collection[str], may_go_on: Callable[[], bool], seconds: float = _LONGEST_WALK
    ) -> None:
        """Take further walks, and keep a shortened trace for each wanted name that they show.
        No single walk takes much longer than `seconds`."""
        open_names = {*wanted} - self.found.keys()
        try:
            with self._walks.guarded():
                while open_names and self._starts and not self.refusal and may_go_on():
                    open_names -= self._walk_once(open_names, min(seconds, _LONGEST_WALK))
        except InputError as error:
            self.refusal = f"{error.place.relative()}: {error.reason}"
        except RecursionError:
            self.refusal = TOO_DEEP

    def _walk_once(self, wanted: set[str], seconds: float) -> set[str]:
        start, length = self._random.randrange(len(self._starts)), self._random.choice(_LENGTHS)
        walk = self._walks.take(self._starts[start], length, wanted, self._random, seconds)
        self.count += 1
        if self.count % _BETWEEN_ANNOUNCEMENTS == 0:
            announce(f"{ENGINE}, {self.count:,} random walks")
        for name in sorted(wanted & walk.shown):
            self.found[name] = Found.of(start, self._walks.shortened(walk, name).steps)
        return wanted & walk.shown


def keeps_growing(instance: SpecInstance) -> bool:
    """Guess whether a spec has infinitely many states, from how far its lists and ints grow."""
    walks, random = Walks(instance, (), is_compiled=False), Random(0)
    with suppress(InputError, SpecError, RecursionError, StopIteration), walks.guarded():
        state = start = next(Interpreter(instance).initial_states())
        # Any number in the spec may be a bound, and may apply to each member separately.
        members = max(map(len, instance.members.values()), default=1)
        bounds = (abs(number) for number in instance.numbers if number != members)
        enough = _GROWTH + members * max((1, *bounds))
        for _ in range(_MOST_LEGS):
            later = {**state, **walks.state_after(state, _LEG, random)}
            if any(
                _extent(later[name]) - _extent(start[name]) >= enough
                for name in start
                if name != HISTORY
            ):
                return True
            if walks.work > _GROWTH_WORK:
                break
            state = start if later == state else later
    return False


def _extent(value: object) -> int:
    """Return the largest length of a sequence, or magnitude of an int, within a value."""
    parts = [*within(value)]
    lengths = (len(part) for part in parts if isinstance(part, list | deque | tuple))
    return max((*lengths, *(abs(part) for part in parts if type(part) is int)), default=0)
