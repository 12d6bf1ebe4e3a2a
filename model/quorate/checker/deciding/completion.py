"""Completes results by what the other results show, and by the causes of their runs."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from quorate.checker.claim import Claim
from quorate.checker.deciding.accept import by_generalisation
from quorate.checker.failures import Failed, attempted
from quorate.checker.family import Avoidable, Family
from quorate.checker.faults import Step
from quorate.checker.model import Causes
from quorate.checker.note_types import Doubt
from quorate.checker.qualifiers import qualifiers, why_unproved
from quorate.checker.query import Answer, NeverHappens, ProofFound, Query
from quorate.checker.results import IMPORTER, MODEL, Result
from quorate.checker.specs.hidden_conditions import with_hidden_conditions
from quorate.checker.specs.solved_results import without_bad_conditions
from quorate.checker.specs.translations import without_mistranslated
from quorate.system import HoldsTo, Refuted, Trace, Unknown
lazy from quorate.checker.causes import Relaxed, causes, relax, replay_query


def complete_results(results: Sequence[Result], doubts: Sequence[Doubt] = ()) -> list[Result]:
    """The results, in order, each completed by what the others show.

    If no run reaches the cover of a claim, that is also the answer to the claim: that it holds
    would say nothing, so only the cover keeps its certificate. The side condition of a claim is met
    if the claim that decides it was proved for the same subject. A claim with a doubt is never
    proved, and the `doubts` of notes make proofs conditional or UNKNOWN.
    """
    results = without_bad_conditions(without_mistranslated(results))
    proofs = {r.claim: r.answer for r in results if r.is_claim and isinstance(r.answer, ProofFound)}
    never = {r.claim: r.answer for r in results if isinstance(r.answer, NeverHappens)}
    covered = [_doubted(_without_cover(_from_general(r, proofs), never), doubts) for r in results]
    covered = _with_other_parts(_without_contradictions(covered))
    proved = {
        (result.claim.subject, name): result.doubts
        for result in covered
        if result.is_claim and isinstance(result.answer, ProofFound) and not result.restriction
        for name in (result.claim.name, *result.claim.implies)
    }

    def completed(result: Result) -> Result:
        claim, is_never = result.claim, isinstance(result.answer, NeverHappens)
        # A proof that relies on another proof is subject to the same doubts.
        inherited = claim.provided and proved.get((claim.subject, claim.provided.decided_by))
        return replace(
            result,
            is_met=inherited is not None,
            doubts=(*result.doubts, *(inherited or ())),
            refused=result.query.refused if isinstance(result.answer, ProofFound) else "",
            why_never=result.query.why_never if is_never else "",
        )

    return [*with_hidden_conditions([*map(completed, covered)])]


def _without_contradictions(results: Sequence[Result]) -> list[Result]:
    """Replace each proof that the search for errors has contradicted.

    A compiled spec lacks the steps in which the compiler suspects an error. If CPython raises none,
    the search meets the proof's side condition, although these steps exist.
    """
    seen = {
        (result.claim.subject, name): refuted
        for result in results
        if isinstance(result.answer, ProofFound)
        for name, refuted in result.answer.counterexamples.items()
    }

    def corrected(result: Result) -> Result:
        is_proof = seen and result.is_claim and isinstance(result.answer, ProofFound)
        refuted = seen.get((result.claim.subject, result.claim.name)) if is_proof else None
        return replace(result, answer=refuted, certificate={}) if refuted else result

    return [*map(corrected, results)]


def _with_other_parts(results: Sequence[Result]) -> list[Result]:
    """Complete each part of a property with accepted faults by what its other parts show."""
    parts: dict[str, dict[Step | None, Answer]] = {}
    for result in results:
        if result.is_claim and result.claim.fault_scope:
            parts.setdefault(result.claim.whole_title, {})[result.claim.fault] = result.answer

    def completed(result: Result) -> Result:
        scope = result.claim.fault_scope
        if scope is None:
            return result
        answers = parts.get(result.claim.whole_title, {})
        can_happen = any(isinstance(answer, ProofFound | Refuted) for answer in answers.values())
        harmless = (isinstance(answers.get(f), ProofFound | NeverHappens) for f in scope.faults)
        return replace(
            result,
            has_no_fault=can_happen and isinstance(result.answer, NeverHappens),
            is_whole=scope.excludes and all(harmless),
        )

    return [*map(completed, results)]


def _from_general(result: Result, proofs: Mapping[Claim, ProofFound]) -> Result:
    is_open = result.is_undecided and result.answer.engine != MODEL
    if is_open and (proof := by_generalisation(result.query, proofs)):
        return replace(result, answer=proof, induction=None)
    return result


def _without_cover(result: Result, never: Mapping[Claim, NeverHappens]) -> Result:
    holds = result.is_claim and isinstance(result.answer, ProofFound | HoldsTo)
    if holds and result.claim in never:
        return replace(result, answer=never[result.claim], certificate={})
    return result


def _doubted(result: Result, doubts: Sequence[Doubt]) -> Result:
    """The result with the doubts that affect it, and UNKNOWN if one of them prevents a proof."""
    result = replace(result, doubts=tuple(d for d in doubts if d.affects(result.claim)))
    reason = why_unproved(qualifiers(result.claim, result.doubts))
    is_proof = isinstance(result.answer, ProofFound | HoldsTo | NeverHappens)
    if not (reason and is_proof):
        return result
    unknown = Unknown(reason, IMPORTER)
    return replace(result, answer=unknown, certificate={}, decided_as=None)


def with_earned_limit(result: Result, family: Family[Any]) -> Result:
    """Replace a limit by a counterexample that the owner can rule out, if the family has one."""
    if not (result.claim.limit and result.is_claim and result.counterexample) or result.is_promised:
        return result
    avoidable = attempted(_replayed_avoidable, result.query, family)
    if avoidable is None:
        return result
    if isinstance(avoidable, Failed):
        remedy = f"It is unknown whether other settings would avoid this: {avoidable.why}."
    else:
        remedy, answer = avoidable.remedy, Refuted(avoidable.trace, "explicit", shortest=False)
        shown = replace(result, answer=answer, because=None, decided_as=None, rendered=None)
        result = shown if result.because is None else next(explained([shown]))
    claim = replace(result.claim, limit="", remedy=remedy)
    return replace(result, query=replace(result.query, claim=claim))


def _replayed_avoidable(query: Query, family: Family[Any]) -> Avoidable | None:
    if avoidable := family.avoidable(query.claim):
        replay_query(query, avoidable.trace)
    return avoidable


def explained(results: Iterable[Result]) -> Iterator[Result]:
    """The results as they arrive, each counterexample with its causes. These are searched once for
    all results that differ only in names; for the others, a replay in their own names is enough."""
    relaxed = dict[Query, Sequence[Relaxed]]()

    def because(result: Result, trace: Trace) -> Causes | None:
        if result.decided_as is not None:
            replay_query(result.query, trace)
        decided = result.decided_as or result.query
        if decided not in relaxed:
            relaxed[decided] = relax(result.query, trace)
        return causes(result.query, relaxed[decided])

    for result in results:
        trace = result.counterexample
        # If this fails, explaining the run fails in the same way, and reports it.
        facts = None if trace is None else attempted(because, result, trace)
        yield replace(result, because=facts) if isinstance(facts, Causes) else result
