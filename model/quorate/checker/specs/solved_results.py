"""What the results about a spec say about the condition that `--solve-for` has found."""

from collections.abc import Iterator, Sequence
from dataclasses import asdict, replace
from typing import Any

from quorate.checker.query import ProofFound
from quorate.checker.results import MODEL, MORE_TIME, Result
from quorate.checker.specs.files import SpecScenario, sizes_in_words
from quorate.spec.free_constants import FreeConstants
from quorate.system import Unknown
from quorate.text import enumerated, number_of


def free_in(results: Sequence[Result]) -> FreeConstants | None:
    scenario = results[0].claim.scenario if results else None
    return scenario.instance.free if isinstance(scenario, SpecScenario) else None


def without_bad_conditions(results: Sequence[Result]) -> Sequence[Result]:
    """Answer UNKNOWN if the condition is too weak, rests on a bound or stops the protocol.

    None of these is a failure of the spec, since another condition may do better.
    """
    free = free_in(results)
    if free is None or free.never_safe:
        return results
    candidate = f"the condition {free.condition or free.expression}"
    proofs = [r.answer for r in results if r.is_promised and isinstance(r.answer, ProofFound)]
    if free.doubt and not free.stopped:
        reason = free.doubt
    elif any(r.as_expected is False and not r.claim.is_sometimes for r in results):
        best = f", and the best candidate, {free.condition}, is too weak" if free.condition else ""
        reason = f"no safe condition was found{best}; {MORE_TIME}"
    elif bounds := {bound: None for proof in proofs for bound in proof.bounds}:
        reason = (
            f"{candidate} may only move the counterexamples beyond {enumerated([*bounds])}; remove "
            "constraints and length limits, and give a network its capacity"
        )
    elif lost := free.stopped or next(_unreached(results), ""):
        reason = (
            f"{candidate} may be safe only because it stops the protocol, since {lost} was not "
            "seen to happen under it; if that action is meant to follow a fault, add the fault"
        )
    else:
        # The search may have missed a race, and then no lemma could exclude the failing step.
        return [replace(result, induction=None) for result in results]
    unknown = Unknown(reason, MODEL)
    return [
        replace(r, answer=unknown, certificate={}, induction=None) if r.is_promised else r
        for r in results
    ]


def _unreached(results: Sequence[Result]) -> Iterator[str]:
    """Yield each of the spec's `sometimes` methods for which no trace was found."""
    for result in results:
        if result.is_promised and result.claim.is_sometimes and result.trace is None:
            yield result.claim.name


def is_solved(results: Sequence[Result]) -> bool:
    return all(result.as_expected for result in results if result.is_promised)


def solution_remarks(results: Sequence[Result]) -> Iterator[str]:
    free = free_in(results)
    if free is None:
        return
    if free.never_safe and any(result.as_expected is False for result in results):
        yield free.never_safe
    elif is_solved(results):
        for miss in free.near_misses:
            subject = "This" if miss.inequality == free.condition else miss.inequality
            values = [f"{name}={value}" for name, value in miss.constants.items()]
            sizes = f" for {sizes_in_words(miss.sizes)}" if miss.sizes else ""
            claim = "is needed"
            if miss.is_only_for_small_sizes:
                claim = "was fitted to small sizes, and may be too strict for larger ones"
            yield (
                f"{subject} {claim}: with {enumerated(values)}, {miss.violated} is violated "
                f"after {number_of(miss.steps, 'step')}{sizes}."
            )
    elif any(r.is_promised and r.answer.engine != MODEL for r in results):
        found = f"The best candidate, {free.condition}, was not proved"
        yield (
            f"{found if free.condition else 'No unsafe values were found'}. A longer "
            "--timeout may find more races. If check cannot prove the spec's own values either, "
            "add lemmas that hold for all values."
        )
    yield from free.remarks
    for name in free.skipped_specs:
        yield f"{name} was not checked, because it lacks one of these constants."
    scenarios = (result.claim.scenario for result in results if not free.never_safe)
    specs = (scenario for scenario in scenarios if isinstance(scenario, SpecScenario))
    yield from {remark: None for scenario in specs for remark in scenario.unmet_condition}


def solution_json(results: Sequence[Result]) -> dict[str, Any]:
    free = free_in(results)
    if free is None:
        return {}
    is_proved = is_solved(results)
    return {
        "spec": free.spec,
        "safe_if": " and ".join([free.expression, *free.only_sizes]) if is_proved else None,
        "needed": [*map(asdict, free.near_misses)] if is_proved else [],
        "whole_ticks": is_proved and free.whole_ticks,
    }
