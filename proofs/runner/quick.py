"""Chooses the claims that `make verify` checks. tests/test_proof_coverage.py holds the coverage."""

from collections.abc import Hashable, Iterable, Iterator, Mapping
from pathlib import Path

from proofs.runner.gallery import stored_traces
from quorate.checker.claim import Claim, Expectation
from quorate.checker.query import queries_about
from quorate.checker.specs.files import SpecScenario
from quorate.families.windows.membership.claims.any_size import AnySizeScenario
from quorate.report.files.labels import labels
from quorate.report.files.pictures import picture_name

PROOFS = Path(__file__).resolve().parents[1]

IN_FULL = (
    "split_brain.py",
    "ordering.py",
    "failover.py",
    "settings.py",
    "windows/minority_rule.py",
    "specs/windows_2008.py",
    "specs/two_phase.py",
    "specs/paxos.py",
    "specs/raft_election.py",
)

OF_ENGINES = PROOFS / "windows" / "engines.py"
"""These claims test the engines rather than the models."""


def quick_claims(files: Mapping[Claim, Path]) -> set[Claim]:
    """Choose among all the claims in proofs/, which are given with their files."""
    in_full = {(PROOFS / name).resolve(strict=True) for name in IN_FULL}
    chosen = {claim for claim, file in files.items() if file.resolve() in in_full}
    chosen |= {claim for claim in files if isinstance(claim.scenario, AnySizeScenario)}
    chosen.update(_in_gallery(files))
    of_clusters = [
        claim
        for claim, file in files.items()
        if not isinstance(claim.scenario, SpecScenario | AnySizeScenario)
        and file.resolve() != OF_ENGINES
    ]
    chosen |= _one_for_each_property(of_clusters, chosen)
    conditions = {(claim.subject, claim.provided.decided_by) for claim in chosen if claim.provided}
    return chosen | {claim for claim in files if (claim.subject, claim.name) in conditions}


def family_of(claim: Claim) -> str:
    if isinstance(claim.scenario, SpecScenario):
        return "protocols"
    return getattr(claim.scenario, "family", "windows")


def property_of(claim: Claim) -> str:
    """Return the claim's name without its arguments."""
    return claim.name.partition("(")[0]


def node_count(claim: Claim) -> int:
    return len(getattr(claim.subject, "cluster", claim.subject).nodes)


def _in_gallery(claims: Mapping[Claim, Path]) -> Iterator[Claim]:
    names = stored_traces()
    label_of = labels(claim.subject for claim in claims).__getitem__
    for claim in claims:
        queries = queries_about(claim, thorough=True)
        if any(picture_name(query, label_of) in names for query in queries):
            yield claim


def _one_for_each_property(claims: Iterable[Claim], chosen: set[Claim]) -> set[Claim]:
    """Prefer a claim that holds and has a mutant, and then the one that adds the least work."""

    def rank(claim: Claim) -> tuple[int, ...]:
        holds = claim.expectation is Expectation.HOLDS
        return not holds, not claim.mutants, claim not in chosen, node_count(claim)

    best: dict[Hashable, Claim] = {}
    for claim in sorted(claims, key=rank):
        best.setdefault((family_of(claim), type(claim.scenario), property_of(claim)), claim)
    return set(best.values())
