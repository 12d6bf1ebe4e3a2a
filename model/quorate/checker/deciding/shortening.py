"""Searches for a shorter counterexample than the one that a stage has found.

The verdict is known already, so these searches get little time. Their traces are replayed too.
"""

from dataclasses import replace
from functools import partial

from quorate.checker.deciding.checker import Attempt
from quorate.engines import bmc
from quorate.system import HoldsTo, LeadsTo, Refuted, Verdict

SHALLOW = 2
"""Up to this depth, a search takes less time than finding out which lemmas hold."""

_SHORT_LASSO = 4
"""Beyond this length, the search for a shortest lasso takes seconds."""

_SECONDS_TO_SIMPLIFY = 3.0


def unchanged(_: Attempt, refuted: Refuted) -> Refuted:
    return refuted


def if_shallow(attempt: Attempt, refuted: Refuted) -> Refuted:
    """Shorten a trace of very few steps, and leave a longer one as its author planned it."""
    steps = len(refuted.trace)
    return _better(refuted, _brief_search(attempt, steps - 1)) if steps <= SHALLOW else refuted


def by_bounded_search(attempt: Attempt, refuted: Refuted) -> Refuted:
    """Prefer the trace of the bounded search, so that the report is alike whichever engine wins."""
    checker, steps = attempt.checker, len(refuted.trace)
    if refuted.engine.startswith(bmc.ENGINE) or steps > attempt.depth_bound:
        return refuted
    search = partial(bmc.find_shortest, patience=_SECONDS_TO_SIMPLIFY)
    answer = attempt.search([search], steps, checker.known, share=1 / 4)
    return _better(refuted, checker.acceptor.checked(attempt.claim, answer))


def without_more_faults(attempt: Attempt, refuted: Refuted) -> Refuted:
    """Prefer a shortest lasso, unless it needs more faults and commands."""
    claim, steps = attempt.claim, len(refuted.trace)
    if not isinstance(claim, LeadsTo) or steps > min(attempt.depth_bound, _SHORT_LASSO):
        return refuted

    def disturbances(lasso: Refuted) -> int:
        return sum(step.action not in claim.calm for step in lasso.trace.steps)

    shortest = _brief_search(attempt, steps)
    return min(shortest, refuted, key=disturbances) if isinstance(shortest, Refuted) else refuted


def _brief_search(attempt: Attempt, depth: int) -> Verdict:
    answer = attempt.search(attempt.checker.engines.searchers[:1], depth, share=1 / 4)
    return attempt.checker.acceptor.checked(attempt.claim, answer)


def _better(refuted: Refuted, searched: Verdict) -> Refuted:
    if isinstance(searched, HoldsTo) and searched.depth == len(refuted.trace) - 1:
        return replace(refuted, shortest=True)
    return searched if isinstance(searched, Refuted) else refuted
