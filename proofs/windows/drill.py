"""An operator can recover the roles in a manual site, and a primary replica keeps committing.

One of the archive's two disks has no copy in the recovery site, so its drill is refuted.
"""

from dataclasses import replace
from pathlib import Path

from quorate.checker.claim import Claim, Expectation, named
from quorate.families.windows.readers import read_cluster
from quorate.families.windows.recovery.claims import claims_about_copies
from quorate.families.windows.recovery.model import Mutant

DESIGN = read_cluster(Path(__file__).parents[1] / "clusters" / "small" / "recovery-site.toml")
OF_COPIES = tuple(claims_about_copies(DESIGN.modelled, DESIGN.requirements))


def expected(claim: Claim) -> Claim:
    if claim in named(OF_COPIES, "Archive"):
        return replace(claim, expectation=Expectation.REFUTED)
    if claim in named(OF_COPIES, "Orders"):
        return claim.with_mutants(*Mutant)
    if claim in named(OF_COPIES, "can-commit-without-site"):
        return claim.with_mutants(Mutant.LOST_SITE_TAKES_ALL_COPIES)
    return claim.with_mutants(Mutant.MANUAL_COPIES_ARE_UNUSABLE)


CLAIMS = tuple(map(expected, OF_COPIES))
