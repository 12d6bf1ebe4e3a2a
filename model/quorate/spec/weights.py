"""Chooses which action a random run tries next."""

from collections.abc import Iterable, Sequence
from random import Random

from quorate.spec.instance import Method
from quorate.spec.language import Role

_ACTION_WEIGHTS, _FAULT_WEIGHTS = (0.05, 1.0, 1.0), (0.003, 0.03, 0.3)
"""Faults are rarer, because a run that loses most of its messages gets nowhere."""


class Weights:
    """Random weights for the actions of one run (swarm testing).

    Deep bugs often need one action to be delayed for long, which a uniform choice hardly ever does.
    """

    def __init__(self, actions: Sequence[Method], random: Random) -> None:
        self.fraction = random.random
        self._exponents = [
            1 / random.choice(_FAULT_WEIGHTS if action.role is Role.FAULT else _ACTION_WEIGHTS)
            for action in actions
        ]

    def order(self, positions: Iterable[int]) -> list[int]:
        """Shuffle these positions of actions, so that heavier actions tend to come first."""
        fraction, exponents = self.fraction, self._exponents
        return sorted(positions, key=lambda number: fraction() ** exponents[number], reverse=True)
