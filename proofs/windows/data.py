"""Groups can still run, and reach their data, when a site is lost.

The data of the archive is in one site only, and so are the nodes that may own the reports, so their
claims are refuted.
"""

from dataclasses import replace
from pathlib import Path

from quorate.checker.claim import Claim, Expectation
from quorate.families.windows.claims import claims_about_sites
from quorate.families.windows.readers import read_cluster, read_clusters

CLUSTERS = Path(__file__).parents[1] / "clusters"


def expected(claim: Claim) -> Claim:
    if claim.about in ("Archive", "Reports"):
        return replace(claim, expectation=Expectation.REFUTED)
    return claim


CLAIMS = tuple(
    expected(claim)
    for imported in (
        *read_clusters(CLUSTERS),
        read_cluster(CLUSTERS / "small" / "stretched-storage.toml"),
        read_cluster(CLUSTERS / "small" / "owners-by-site.toml"),
    )
    for claim in claims_about_sites(imported.cluster)
)
