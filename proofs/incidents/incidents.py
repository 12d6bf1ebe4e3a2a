"""The outages that are reconstructed in this folder, each without and with its fix.

proofs/incidents/README.md gives the sources, and says which values are assumed.
"""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import quorate
from quorate.checker.claim import Claim, Expectation
from quorate.families.kit.spec_family import Shown

HERE = Path(__file__).parent

WITH_A_FIX = {
    "frozen-primary": "no-dual-activity-after-freeze",
    "etcd-stall": "survives-steps(stall)",
    "missing-member": "survives-kill",
    "two-masters": "no-dual-activity",
    "one-dead-link": "survives-cut",
    "stale-arp": "survives-cut",
    "fence-race": "survives-partition(1)",
    "dag-maintenance.toml": "survives-steps(maintenance)",
    "offline-witness.toml": "survives-steps(patching)",
}
WITHOUT_A_FIX = {"raid-stall": "survives-stalled-disk", "empty-master": "no-loss-on-restart"}


def claims_about(path: Path) -> dict[str, Claim]:
    loaded = quorate.load(path, next(path.glob("*.with.toml"), None))
    return {claim.name: claim for claim in loaded.family.claims(loaded.config)}


def outage(path: Path, name: str) -> Claim:
    claim = claims_about(path)[name]
    if isinstance(claim.shown, Shown):
        # The gallery has one diagram per key, so an incident must not displace its family's.
        claim = replace(claim, shown=Shown(path.stem, claim.shown.method))
    return replace(claim, expectation=Expectation.REFUTED, mutants=())


def fix(path: Path, name: str) -> Iterator[Claim]:
    """Yield the property for the fixed cluster, and the properties that its proof relies on."""
    claims = claims_about(path.with_stem(f"{path.stem}-fixed"))
    for needed in (name, *claims[name].selected_with):
        # The outage already shows that the property can fail, so it needs no mutants.
        yield replace(claims[needed], expectation=Expectation.HOLDS, mutants=())


CLAIMS = (
    *(outage(HERE / file, name) for file, name in (WITH_A_FIX | WITHOUT_A_FIX).items()),
    *(claim for file, name in WITH_A_FIX.items() for claim in fix(HERE / file, name)),
)
