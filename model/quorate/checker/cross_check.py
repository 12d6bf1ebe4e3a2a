"""Compares each proof of survival with the outcomes of its faults, which are computed separately.

The proof checker shows that a property holds in a model, but not that the model describes the
cluster. If the two routes disagree, the property is UNKNOWN. Unless the family knows that its model
leaves something out, one of the routes has a bug.
"""

import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from quorate.checker.claim import Claim
from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.checker.failures import Failed, attempted
from quorate.checker.family import Loaded
from quorate.checker.fault_scope import FaultScope
from quorate.checker.property_types import FAULT_STEPS
from quorate.checker.query import ProofFound
from quorate.checker.results import MODEL, Result
from quorate.checker.takeovers import Recovery, Takeover
from quorate.system import Unknown
from quorate.text import enumerated, written

_SURVIVAL = re.compile(
    r"(?:survives|comes-back-after|can-(?:run|commit)-(?:after|without))"
    r"-(?P<fault>[a-z-]+)(?:\((?P<argument>.*)\))?",
    re.DOTALL,
)
_STEPS = {**FAULT_STEPS, "partition": "split", "planned-stop": "shutdown"}
"""The first word of the steps for each fault in a property's name."""
_OF_COPIES = {"data-in-reach": Recovery.AUTOMATIC, "can-recover-by-hand": Recovery.MANUAL}
"""These properties promise a copy of the data after the loss of a site, but not a failover."""


@dataclass(frozen=True)
class Contradicted(Unknown):
    """The answer in place of a proof that the outcome of a fault contradicts."""


def cross_checked(
    loaded: Loaded[Any], results: Sequence[Result], outcomes: Callable[[], Sequence[Takeover]]
) -> list[Result]:
    """Withdraw the contradicted proofs. The `outcomes` are computed only if a proof needs them."""
    proofs = [result for result in results if _proves_survival(result)]
    if not proofs:
        return [*results]
    known = [*outcomes()]
    if any(proof.claim.name.startswith("can-run-after-cut") for proof in proofs):
        known += _further_links(loaded, known)
    if not any(map(_is_harmful, known)):
        return [*results]
    refuted = [r for r in results if r.is_claim and r.counterexample is not None]
    judged = {proof.query: _judged(loaded, proof, known, refuted) for proof in proofs}
    withdrawn = [result.claim for result in judged.values() if result.is_undecided]
    unproved = {name for claim in withdrawn for name in (claim.name, *claim.implies)}

    def corrected(result: Result) -> Result:
        result, condition = judged.get(result.query, result), result.claim.provided
        if condition and condition.decided_by in unproved:
            return replace(result, is_met=False)
        return result

    return [*map(corrected, results)]


def _proves_survival(result: Result) -> bool:
    name = result.claim.name
    is_proof = result.is_claim and isinstance(result.answer, ProofFound)
    # Having enough secondaries does not mean that a primary runs.
    is_survival = _SURVIVAL.fullmatch(name) and not name.startswith("can-commit")
    return is_proof and bool(is_survival or name in _OF_COPIES)


def _further_links(loaded: Loaded[Any], known: Sequence[Takeover]) -> list[Takeover]:
    """A check proves that roles survive the loss of a link even if that is not required."""
    if any(outcome.kind == "lose-link" for outcome in known):
        return []
    links = attempted(lambda: [*loaded.family.further_takeovers(loaded, "lose-link")])
    return [] if isinstance(links, Failed) else links


def _is_harmful(outcome: Takeover) -> bool:
    return bool(outcome.outages) or outcome.data.loss is DataLoss.ALL


def _judged(
    loaded: Loaded[Any], proof: Result, outcomes: Sequence[Takeover], refuted: Sequence[Result]
) -> Result:
    """Return the proof, UNKNOWN, or a proof that excepts the outages which the user accepts."""
    claim, exceptions = proof.claim, []
    for outcome, harm in objections(proof, outcomes):
        findings = [
            result
            for result in refuted
            if result.claim.about in {"", claim.about} and _covers(result.claim, outcome)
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


def objections(proof: Result, outcomes: Sequence[Takeover]) -> Iterator[tuple[Takeover, str]]:
    """Yield each outcome that the proof rules out, with its harm in words."""
    covered = [outcome for outcome in outcomes if _covers(proof.claim, outcome)]
    for outcome in covered:
        if harm := _harm(proof, outcome):
            # The estimate adopts the proof's assumptions, whereas `what-if` may allow both ways.
            same_fault = (other for other in covered if other.step == outcome.step)
            adopted = {condition for other in same_fault for condition in other.conditions}
            if adopted.intersection(proof.claim.unconfirmed) <= {*outcome.conditions}:
                yield outcome, harm


def _covers(claim: Claim, outcome: Takeover) -> bool:
    """Whether the property is about the fault of this outcome."""
    word, _, target = outcome.step.partition(" ")
    if claim.fault_scope and not _is_in_scope(outcome, claim.fault_scope):
        return False
    if claim.name in _OF_COPIES:
        return outcome.kind == "lose-site" and outcome.recovery is _OF_COPIES[claim.name]
    match = _SURVIVAL.fullmatch(claim.name)
    if not match or outcome.recovery is Recovery.MANUAL:
        return False
    fault, argument = match.groups()
    if fault == "risk":
        return (outcome.kind, outcome.step) == ("risk", argument)
    if fault in {"cut", "link"}:
        return (outcome.kind, target) == ("lose-link", argument)
    return _STEPS.get(fault) == (word if outcome.kind == "other" else outcome.kind)


def _is_in_scope(outcome: Takeover, scope: FaultScope) -> bool:
    """Whether a part of a property with accepted faults certainly includes this fault."""
    word, _, target = outcome.step.partition(" ")
    if word == "split" or "," in target:
        return False  # An acceptance may name these nodes in another way.
    accepted = (str(fault).partition(" ")[2] for fault in scope.faults)
    return (target in accepted) != scope.excludes


def _harm(proof: Result, outcome: Takeover) -> str:
    """Describe what the outcome does to the property's service or cluster, if it does anything."""
    service = proof.claim.about
    if proof.claim.name not in _OF_COPIES:
        if service and service in outcome.outages:
            return f"{written(service)} may stay down"
        # After a split brain, at least one side runs. Other properties report the second.
        if "" in outcome.outages and not outcome.is_split_brain:
            return "the cluster may stay down" if _includes_quorum(proof) else ""
    if proof.claim.data_loss_claims:
        return ""  # If these are refuted, the report already withholds the statement.
    data = outcome.losses.get(service) or outcome.losses.get("", DataAnswer())
    return "no copy of the data survives" if data.loss is DataLoss.ALL else ""


def _includes_quorum(proof: Result) -> bool:
    """Whether the proof says that the cluster stays up. Most proofs about a service assume that."""
    claim = proof.claim
    if any(condition.decided_by for condition in proof.qualifiers):
        return False
    if claim.about:
        return claim.name.startswith("comes-back-after-crash")
    # A database's comes-back-after-crash is about the crash of its primary alone.
    return claim.name.startswith("survives-")
