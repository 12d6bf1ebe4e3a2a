"""Prefers a counterexample that starts with the roles in the user's files.

A property covers every assignment of roles, so an engine may start its trace with any of them.
"""

from dataclasses import replace
from typing import Protocol, runtime_checkable

from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.portfolio import followed
from quorate.checker.deciding.strategies import decide
from quorate.system import Formula, Property, Refuted
from quorate.system.evaluate import evaluator

_MOST_SECONDS = 10.0
"""The verdict is known already, so a more familiar trace is not worth a longer wait."""


@runtime_checkable
class HasConfiguredStart(Protocol):
    """A model with several initial states, only some of which match the files."""

    def configured_start(self) -> Formula | None:
        """Return the condition for those states, or None if the files do not name the roles."""


def from_configured_start(
    checker: Checker, model: object, claim: Property, refuted: Refuted, depth_bound: int
) -> Refuted:
    """Return a checked counterexample from the configured start, or else `refuted`."""
    system = checker.system
    start = model.configured_start() if isinstance(model, HasConfiguredStart) else None
    if start is None or evaluator([start], system.definitions)(refuted.trace.initial)[0]:
        return refuted
    reserve = max(checker.remaining_seconds() / 2, checker.remaining_seconds() - _MOST_SECONDS)
    restricted = Checker(
        replace(system, initial=(*system.initial, start), symmetries=()),
        lambda: checker.remaining_seconds() - reserve,
        checker.engines,
        checker.discharged,
    )
    # The same actions on other nodes usually suffice, and need no search.
    path = [step.action for step in refuted.trace.steps]
    verdict = checker.acceptor.checked(
        claim, followed(restricted.system, claim, path, restricted.remaining_seconds)
    )
    if not isinstance(verdict, Refuted):
        verdict = decide(restricted, claim, depth_bound)
    if not isinstance(verdict, Refuted):
        return refuted
    return replace(verdict, shortest=refuted.shortest and len(verdict.trace) == len(path))
