"""The claims about stored scenarios, including scenarios that are no longer checked."""

import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from quorate.checker.claim import Claim
from quorate.families.kit import stored
from quorate.families.pacemaker.claims import claims_of, doubted, no_loop
from quorate.families.pacemaker.fencing.claims import no_dual_activity
from quorate.families.pacemaker.scenarios import PacemakerScenario

_LATER_ADDRESSES = r':(?:ibm-cloud-vpc-[a-z-]+|osceip|powervs-subnet)(?=")'
"""Earlier releases took these agents for unknown services, which may need DRBD."""


def decoded(data: Mapping[str, Any]) -> PacemakerScenario:
    """A scenario that no claim has may not even have a model."""
    as_released = json.loads(re.sub(_LATER_ADDRESSES, ":unknown", json.dumps(data)))
    for version in (data, as_released):
        scenario = stored.read(PacemakerScenario.family, PacemakerScenario, version)
        if claims_under(scenario):
            return scenario
    raise ValueError("no property has this scenario")


def _without_needs(scenario: object) -> object:
    if isinstance(scenario, PacemakerScenario):
        return replace(scenario, has_all_needs=False, implied_needs=())
    return scenario


def claims_under(scenario: PacemakerScenario) -> Sequence[Claim]:
    """Return the claims with exactly this scenario. Earlier releases proved `acyclic` without
    `by_depth` at any size, and knew no rivals and fewer needs. Their traces and certificates
    must still open."""
    claims = [claim for claim in claims_of(scenario.subject) if claim.scenario == scenario]
    if not claims and scenario == PacemakerScenario(scenario.subject, "all") and scenario.tasks:
        return [doubted(no_loop(scenario))]
    if not claims and scenario.kind in {"start", "stop", "beside"}:
        basic = _without_needs(scenario)
        current = [c for c in claims_of(scenario.subject) if _without_needs(c.scenario) == basic]
        if current and (scenario.uses if scenario.kind == "beside" else scenario.demands):
            return [replace(claim, scenario=scenario) for claim in current]
    if not claims and scenario.kind == "takeover":
        rivals = claims_under(replace(scenario, kind="rivals"))
        usual = (no_dual_activity(scenario.subject, scenario.resource) for _ in rivals)
        return [replace(claim, doubt=rivals[0].doubt) for claim in usual]
    return claims
