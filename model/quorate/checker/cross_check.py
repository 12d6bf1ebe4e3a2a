"""Compares each proof of survival with the outcomes of its faults, which are computed separately.

The proof checker shows that a property holds in a model, but not that the model describes the
cluster. If the two routes disagree, the property is UNKNOWN. Unless the family knows that its model
leaves something out, one of the routes has a bug.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from quorate.checker.claim import Claim
from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.checker.failures import Failed, attempted
from quorate.checker.family import Loaded
from quorate.checker.fault_scope import FaultScope
from quorate.checker.faults import Step
from quorate.checker.property_types import Promised, PropertyTypes, type_of
from quorate.checker.query import ProofFound
from quorate.checker.results import MODEL, Result
from quorate.checker.takeovers import Recovery, Takeover
from quorate.system import Unknown
from quorate.text import enumerated, written

_COPIES = {Promised.COPY, Promised.COPY_FOR_OPERATOR}


@dataclass(frozen=True)
class Survival:
    """A claim that `promises` something after the `fault`."""

    claim: Claim
    fault: Step
    promises: Promised

    def covers(self, outcome: Takeover) -> bool:
        """Whether the claim is about the fault of this outcome."""
        if (scope := self.claim.fault_scope) and not _is_in_scope(outcome.fault, scope):
            return False
        if self.promises is Promised.COPY and outcome.recovery is Recovery.NOT_REQUIRED:
            return False
        is_manual = outcome.recovery is Recovery.MANUAL
        return self.fault.includes(outcome.fault) and is_manual == (
            self.promises is Promised.COPY_FOR_OPERATOR
        )


@dataclass(frozen=True)
class Contradicted(Unknown):
    """The answer in place of a proof that the outcome of a fault contradicts."""


def cross_checked(
    loaded: Loaded[Any], results: Sequence[Result], outcomes: Callable[[], Sequence[Takeover]]
) -> list[Result]:
    """Withdraw the contradicted proofs. The `outcomes` are computed only if a proof needs them."""
    types = loaded.family.property_types
    proved = (result for result in results if isinstance(result.answer, ProofFound))
    proofs = [(proof, survival) for proof in proved if (survival := _compared(proof, types))]
    if not proofs:
        return [*results]
    known = [*outcomes()]
    if any(survival.fault.kind == "lose-link" for _, survival in proofs):
        known += _further_links(loaded, known)
    if not any(map(_is_harmful, known)):
        return [*results]
    refuted = [r for r in results if r.is_claim and r.counterexample is not None]
    judged = {proof.query: _judged(loaded, proof, known, refuted) for proof, _ in proofs}
    withdrawn = [result.claim for result in judged.values() if result.is_undecided]
    unproved = {name for claim in withdrawn for name in (claim.name, *claim.implies)}

    def corrected(result: Result) -> Result:
        result, condition = judged.get(result.query, result), result.claim.provided
        if condition and condition.decided_by in unproved:
            return replace(result, is_met=False)
        return result

    return [*map(corrected, results)]


def survival_of(claim: Claim, types: PropertyTypes | None) -> Survival | None:
    """Return what the claim promises after a single fault, if anything."""
    declared = type_of(claim.name, types)
    if not (declared and declared.promises) or claim.is_milder_than_step:
        return None
    fault = claim.first_fault or Step(declared.fault or "")
    # A shutdown is a planned stop that the cluster cannot refuse.
    fault = Step("shutdown") if fault.kind == "stop" else fault
    return Survival(claim, fault, declared.promises) if fault.kind else None


def _compared(result: Result, types: PropertyTypes | None) -> Survival | None:
    declared = type_of(result.claim.name, types)
    is_compared = result.is_claim and declared and not declared.why_uncompared
    return survival_of(result.claim, types) if is_compared else None


def _further_links(loaded: Loaded[Any], known: Sequence[Takeover]) -> list[Takeover]:
    """A check proves survival after the loss of a link even if that is not required."""
    if any(outcome.fault.kind == "lose-link" for outcome in known):
        return []
    links = attempted(lambda: [*loaded.family.further_takeovers(loaded, "lose-link")])
    return [] if isinstance(links, Failed) else links


def _is_harmful(outcome: Takeover) -> bool:
    return bool(outcome.outages) or outcome.data.loss is DataLoss.ALL


def _judged(
    loaded: Loaded[Any], proof: Result, outcomes: Sequence[Takeover], refuted: Sequence[Result]
) -> Result:
    """Return the proof, UNKNOWN, or a proof that excepts the outages which the user accepts."""
    claim, types, exceptions = proof.claim, loaded.family.property_types, []
    for outcome, harm in objections(proof, outcomes, types):
        findings = [
            result
            for result in refuted
            if result.claim.about in {"", claim.about}
            and (survival := survival_of(result.claim, types))
            and survival.covers(outcome)
        ]
        if claim.provided and any(one.claim.name == claim.provided.decided_by for one in findings):
            continue  # The routes agree that this fault breaks the proof's condition.
        event = f"{harm} if {outcome.clause}"
        omitted = enumerated([*loaded.family.left_out(loaded.config, claim)], "or")
        if not (omitted and any(one.accepted for one in findings)):
            reason = f"{event}; the proof does not cover {omitted}" if omitted else _bug(event)
            answer = Contradicted(reason, MODEL)
            return replace(proof, answer=answer, certificate={}, decided_as=None, refused="")
        exceptions.append(f'"{outcome.step}"')
    if not exceptions:
        return proof
    steps = enumerated([*dict.fromkeys(exceptions)], "or")
    condition = f"the fault is not {steps}, after which {written(claim.about)} may stay down"
    claim = replace(claim, unconfirmed=(*claim.unconfirmed, condition))
    return replace(proof, query=replace(proof.query, claim=claim))


def _bug(event: str) -> str:
    return (
        f"quorate disagrees with itself: it found a proof, but also that {event}. Please report "
        "this bug, and test that fault yourself"
    )


def objections(
    proof: Result, outcomes: Sequence[Takeover], types: PropertyTypes | None
) -> Iterator[tuple[Takeover, str]]:
    """Yield each outcome that the proof rules out, with its harm in words."""
    if not (survival := _compared(proof, types)):
        return
    covered = [*filter(survival.covers, outcomes)]
    for outcome in covered:
        if harm := _harm(proof, survival.promises, outcome):
            # The estimate adopts the proof's assumptions, whereas `what-if` may allow both ways.
            same_fault = (other for other in covered if other.fault == outcome.fault)
            adopted = {condition for other in same_fault for condition in other.conditions}
            if adopted.intersection(proof.claim.unconfirmed) <= {*outcome.conditions}:
                yield outcome, harm


def _is_in_scope(fault: Step, scope: FaultScope) -> bool:
    """Compare only the targets, because the loss of an open zone is accepted as a crash."""
    return any(accepted.targets == fault.targets for accepted in scope.faults) != scope.excludes


def _harm(proof: Result, promises: Promised, outcome: Takeover) -> str:
    """Describe what the outcome does to the property's service or cluster, if it does anything."""
    service = proof.claim.about
    if promises not in _COPIES:
        if service and service in outcome.outages:
            return f"{written(service)} may stay down"
        # After a split brain, at least one side runs. Other properties report the second.
        if "" in outcome.outages and not outcome.is_split_brain:
            return "the cluster may stay down" if _includes_quorum(proof, promises) else ""
    if proof.claim.data_loss_claims:
        return ""  # If these are refuted, the report already withholds the statement.
    data = outcome.losses.get(service) or outcome.losses.get("", DataAnswer())
    return "no copy of the data survives" if data.loss is DataLoss.ALL else ""


def _includes_quorum(proof: Result, promises: Promised) -> bool:
    """Whether the proof says that the cluster stays up. Most proofs about a service assume that."""
    if any(condition.decided_by for condition in proof.qualifiers):
        return False
    # A database's recovery names no service, and is about the crash of its primary alone.
    return promises is (Promised.SERVICE if proof.claim.about else Promised.QUORUM)
