"""Runs of mutants: those that break a claim, and those that are missing."""

import z3

from benchmarks.mutation.baseline import Baseline, Expected
from benchmarks.mutation.limits import QUERY_SECONDS, SEARCH_SECONDS
from benchmarks.mutation.mutants import Mutant
from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.clock import Clock
from quorate.checker.deciding.portfolio import searched
from quorate.checker.deciding.strategies import REACH, REFUTE, decide
from quorate.engines import bmc
from quorate.errors import EvidenceError
from quorate.evidence.replay import replay_refutation
from quorate.system import Always, HoldsTo, Property, Proved, Refuted, System, Trace, Verdict


def shows(system: System, trace: Trace, prop: Property) -> bool:
    """Whether the trace is a run of the system that breaks the property."""
    try:
        replay_refutation(system, trace, prop)
    except EvidenceError:
        return False
    return True


def has_no_run(verdict: Verdict, clock: Clock) -> bool:
    """A search came to its end without a run, and not merely to the end of its time."""
    return isinstance(verdict, Proved | HoldsTo) and clock.remaining() > 1


def takes(trace: Trace, action: str) -> bool:
    return any(step.action == action for step in trace.steps)


def broken_run(system: System, expected: Expected, steps: int) -> str:
    """The claim and the length of a run of at most so many steps that breaks it; empty if none is
    found."""
    depth_bound, seconds = min(steps, expected.claim.depth_bound), Clock(SEARCH_SECONDS).remaining
    verdict = searched(bmc.find_shortest, system, expected.property, depth_bound, seconds)
    if isinstance(verdict, Refuted) and shows(system, verdict.trace, expected.property):
        return f"{expected.claim.name} in {len(verdict.trace)}"
    return ""


def missed(baseline: Baseline, mutant: Mutant) -> str:
    """The cover that the mutant does not reach, or the claim that it should refute and does not.
    Runs without the broken action are runs of the mutant too."""
    clock = Clock(QUERY_SECONDS)
    checker, reached = (
        Checker(mutant.system, clock.remaining, discharged=baseline.discharged),
        set[str](),
    )
    for expected in baseline.expected:
        clock.begin(1)
        claim = expected.claim
        if expected.refutation is not None and takes(expected.refutation, mutant.action):
            shown = shows(mutant.system, expected.refutation, expected.property)
            if not shown and has_no_run(
                decide(checker, expected.property, claim.depth_bound, strategy=REFUTE), clock
            ):
                return f"{claim.name} is not refuted"
        if expected.cover is not None and takes(expected.cover, mutant.action):
            cover = claim.make_cover(baseline.model)
            if cover.name in reached:
                continue
            shown = shows(mutant.system, expected.cover, Always("never", z3.Not(cover.formula)))
            if not shown and has_no_run(
                decide(checker, cover.never, claim.depth_bound, claim.path, strategy=REACH), clock
            ):
                return f"no cover of {claim.name}"
            reached.add(cover.name)
    return ""
