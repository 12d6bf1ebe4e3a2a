"""The catalogue for two clusters in proofs/: all claims hold, and every cover can happen, except
those in `NEVER`. `make verify-all` decides the same for all of the clusters."""

from pathlib import Path

import pytest

from quorate.checker.claim import Expectation
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import ProofFound, QueryKind, queries_about
from quorate.checker.results import Result
from quorate.families.windows.membership.claims.catalogue import claims_about_membership
from quorate.families.windows.readers import read_cluster
from quorate.system import Unknown

FOLDER = Path(__file__).resolve().parents[4] / "proofs" / "clusters"
NEVER = {
    # Each stop would cost the quorum and is refused; without both nothing is ever changed.
    ("two-nodes", "planned-stop-keeps-quorum, cover"),
    ("two-nodes", "no-partition-in-time, cover"),
}


def results(file: Path) -> list[Result]:
    read = read_cluster(file)
    found = []
    groups: dict[object, list] = {}
    for claim in claims_about_membership(read.cluster, read.requirements):
        for query in queries_about(claim, thorough=False):
            groups.setdefault(query.claim.scenario, []).append(query)
    for queries in groups.values():
        found += decide_batch(queries, 600.0, certify=False)
    return found


@pytest.mark.slow
@pytest.mark.parametrize("stem", ["two-nodes", "three-nodes"])
def test_every_claim_and_cover_is_as_expected(stem):
    found = results(FOLDER / f"{stem}.toml")
    never = {title for other, title in NEVER if other == stem}
    assert {f.query.title for f in found if f.as_expected is not True} == never
    for result in found:
        query = result.query
        if query.title in never:
            continue
        if query.kind is QueryKind.CLAIM and query.claim.expectation is Expectation.HOLDS:
            assert isinstance(result.answer, ProofFound)
        elif query.claim.expectation is Expectation.OPEN and query.kind is QueryKind.CLAIM:
            assert not isinstance(result.answer, Unknown)
        else:
            assert result.trace is not None
    assert {result.query.kind for result in found} == {QueryKind.CLAIM, QueryKind.COVER}
