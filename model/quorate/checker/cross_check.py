"""Compares each proof of survival with the outcomes of its faults, which are computed separately.

The proof checker shows that a property holds in a model, but not that the model describes the
cluster. If the two routes disagree, one of them has a bug, so the property is UNKNOWN.
"""

import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace

from quorate.checker.claim import Claim
from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.checker.fault_scope import FaultScope
from quorate.checker.property_types import FAULT_STEPS
from quorate.checker.query import ProofFound
from quorate.checker.results import MODEL, Result
from quorate.checker.takeovers import Recovery, Takeover
from quorate.system import Unknown
from quorate.text import written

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
    results: Sequence[Result], outcomes: Callable[[], Sequence[Takeover]]
) -> list[Result]:
    """Withdraw the contradicted proofs. The `outcomes` are computed only if a proof needs them."""
    proofs = [result for result in results if _proves_survival(result)]
    harmful = [
        outcome
        for outcome in (outcomes() if proofs else ())
        if outcome.outages or outcome.data.loss is DataLoss.ALL
    ]
    reasons = {
        proof.query: reason for proof in proofs if (reason := next(objections(proof, harmful), ""))
    }
    withdrawn = {name for query in reasons for name in (query.claim.name, *query.claim.implies)}

    def corrected(result: Result) -> Result:
        if reason := reasons.get(result.query):
            answer = Contradicted(reason, MODEL)
            return replace(result, answer=answer, certificate={}, decided_as=None, refused="")
        condition = result.claim.provided
        if condition and condition.decided_by in withdrawn:
            return replace(result, is_met=False)
        return result

    return [*map(corrected, results)] if reasons else [*results]


def _proves_survival(result: Result) -> bool:
    name = result.claim.name
    is_proof = result.is_claim and isinstance(result.answer, ProofFound)
    return is_proof and bool(name in _OF_COPIES or _SURVIVAL.fullmatch(name))


def objections(proof: Result, outcomes: Sequence[Takeover]) -> Iterator[str]:
    """Yield a reason for each outcome that the proof rules out."""
    for outcome in outcomes:
        if _covers(proof.claim, outcome) and (harm := _harm(proof, outcome)):
            yield (
                f"quorate disagrees with itself: it found a proof, but also that {harm} if "
                f"{outcome.clause}. Please report this bug, and test that fault yourself"
            )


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
