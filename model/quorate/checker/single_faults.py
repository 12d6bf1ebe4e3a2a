"""Divides a property about one fault into a part for each accepted fault, and one for the rest."""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace

from quorate.checker.claim import Acceptance, Claim
from quorate.checker.fault_scope import FaultAction, FaultScope, Restrictable, with_scope
from quorate.checker.faults import Step
from quorate.checker.property_types import fault_kind
from quorate.checker.query import Query, QueryKind
from quorate.errors import EvidenceError
from quorate.system import Trace
lazy from quorate.checker.causes import replay_query


def fault_actions(claim: Claim) -> Sequence[FaultAction]:
    """Return the actions that inject the claim's fault, or nothing if it is not about one fault."""
    scenario = claim.scenario
    if isinstance(scenario, Restrictable) and fault_kind(claim.name, scenario.property_types):
        return scenario.fault_actions()
    return ()


def restricted(claim: Claim, scope: FaultScope | None) -> Claim:
    """Return the part of an unrestricted claim that is about the faults in the scope."""
    if scope is None:
        return claim
    return replace(
        claim,
        scenario=with_scope(claim.scenario, scope),
        sentence=f"if {scope.clause}, then {claim.sentence}",
        # A part proves no other claim, and a broken rule may matter only for another part.
        implies=(),
        mutants=(),
    )


def divided(claims: Iterable[Claim], acceptances: Sequence[Acceptance]) -> Iterator[Claim]:
    """Yield the claims, replacing each that has accepted faults with its parts."""
    for claim in claims:
        faults = sorted({a.fault for a in acceptances if a.fault and a.is_about(claim)})
        if faults and fault_actions(claim):
            yield restricted(claim, FaultScope(tuple(faults), excludes=True))
            yield from (restricted(claim, FaultScope((fault,))) for fault in faults)
        else:
            yield claim


def fault_in(claim: Claim, counterexample: Trace) -> Step | None:
    """Return the fault in a counterexample, if it has one and the claim is about one fault."""
    for declared in fault_actions(claim):
        if declared.action:
            system = Query(claim, QueryKind.CLAIM).model().system
            for step in counterexample.steps:
                if fault := declared.fault_in(step, system):
                    return fault
            continue
        fault = Step.of(declared.kind, declared.given)
        if claim.fault_scope is None or claim.fault_scope.allows(fault):
            with suppress(EvidenceError):
                part = restricted(claim, FaultScope((fault,)))
                replay_query(Query(part, QueryKind.CLAIM), counterexample)
                return fault
    return None
