"""Chooses which action a random run tries next."""

from collections.abc import Callable, Iterable, Sequence
from functools import partial
from random import Random
from typing import Any

from quorate.spec.instance import Method
from quorate.spec.language import Role

_ACTION_WEIGHTS, _FAULT_WEIGHTS = (0.05, 1.0, 1.0), (0.003, 0.03, 0.3)
"""Faults are rarer, because a run that loses most of its messages gets nowhere."""


class Weights:
    """Random weights for the actions of one run (swarm testing).

    Deep bugs often need one action to be delayed for long, which a uniform choice hardly ever does.
    """

    def __init__(self, actions: Sequence[Method], random: Random) -> None:
        self._fraction = random.random
        self.random_key: Callable[[Any], float] = partial(next, iter(random.random, None))
        """A sort key that shuffles. It ignores its argument, and is much faster than a lambda."""
        self._exponents = [
            1 / random.choice(_FAULT_WEIGHTS if action.role is Role.FAULT else _ACTION_WEIGHTS)
            for action in actions
        ]

    def order(self, positions: Iterable[int]) -> list[int]:
        """Shuffle these positions of actions, so that heavier actions tend to come first."""
        fraction, exponents = self._fraction, self._exponents
        keys = {}
        for number in positions:  # This runs for each step, and a key function takes twice as long.
            keys[number] = fraction() ** exponents[number]
        return sorted(keys, key=keys.__getitem__, reverse=True)
