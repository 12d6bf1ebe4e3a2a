"""`make verify` proves every property of every family, with its cover and a mutant."""

from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path

import pytest

import quorate
from proofs.runner import summary
from proofs.runner.gallery import replayed_trace, stored_traces
from proofs.runner.quick import PROOFS, family_of, property_of, quick_claims
from quorate.analysis.examples import cluster_examples, files_of
from quorate.checker.claim import Claim, Expectation
from quorate.checker.claim_files import claims_with_files, queries_of
from quorate.checker.query import Query, QueryKind
from quorate.families.glossary.properties import VARIANTS, sections
from quorate.families.kit.partial.spec import PartialFaults
from quorate.families.windows import groups, membership
from quorate.families.windows.claims import claims_about
from quorate.families.windows.config import QUORUM_RULES
from quorate.families.windows.groups.claims.catalogue import unfair
from quorate.families.windows.membership.claims.any_size import AnySizeScenario
from quorate.families.windows.names import MISTAKES, in_any_reading
from quorate.families.windows.readers import Imported, read_cluster
from quorate.families.windows.recovery import model as recovery
from quorate.report.files.labels import labels
from quorate.report.files.pictures import picture_name
from quorate.system.traces import from_line

pytestmark = pytest.mark.slow

ANY_FAMILY = "*"
DATABASES = ("etcd", "patroni", "sentinel")
FAMILIES_BY_SECTION = {
    "All clusters": (ANY_FAMILY,),
    "Windows quorum": ("windows",),
    "Windows roles": ("windows",),
    "Tests of the Windows model": ("windows",),
    # All three use corosync's scenario.
    "corosync, Pacemaker and Proxmox VE": ("corosync",),
    "Pacemaker": ("pacemaker",),
    "Proxmox VE": ("proxmox",),
    "All databases": DATABASES,
    "etcd": ("etcd",),
    "Patroni": ("patroni",),
    "Redis Sentinel": ("sentinel",),
    # Specs belong to no family, and objectives are not proved.
    "Protocol specs": (),
    "Reachability in protocol specs": (),
    "Objectives": (),
}
SHARED_BY_DATABASES = ("survives-rolling-restart", "survives-drain", "drain-can-finish")

ONLY_REFUTED = (
    # These are stated only for a role that has the mistake.
    *MISTAKES,
    "replicas-apart",
    # These remove a safeguard, to show that the property needs it.
    "*-if-forced",
    "*-if-nobody-is-prevented",
    "*-if-taken-unread",
    "*-if-votes-alone-are-asked",
    "*-if-patroni-dies",
    "*-without-reservation",
    # These remove a fairness assumption, for the same reason.
    "*-if-pending-for-ever",
    "*-if-time-stands-still",
    "*-if-nobody-asks",
)
WITHOUT_COVER = (
    # These are about every state, so there is no situation to reach.
    (ANY_FAMILY, "settles*"),
    ("pacemaker", "acyclic"),
    # This is about the initial state.
    (ANY_FAMILY, "drain-can-finish"),
)
LARGE_CLUSTER_SUFFIX = "-but-of-sites"
"""This variant has the model and formula of its base, and is stated only above 16 nodes."""


@cache
def all_claims() -> dict[Claim, Path]:
    return claims_with_files(PROOFS)


@cache
def claims() -> tuple[Claim, ...]:
    """Return the claims that `make verify` checks."""
    return tuple(quick_claims(all_claims()))


def matches(claim: Claim, family: str, pattern: str) -> bool:
    own = getattr(claim.scenario, "family", None)
    return own is not None and fnmatchcase(own, family) and fnmatchcase(property_of(claim), pattern)


def is_demonstrated(claim: Claim) -> bool:
    """Whether the claim must hold, with a cover and a mutant, apart from the listed exceptions."""
    if any(matches(claim, ANY_FAMILY, pattern) for pattern in ONLY_REFUTED):
        return claim.expectation is Expectation.REFUTED
    if claim.make_cover is None and not any(matches(claim, *entry) for entry in WITHOUT_COVER):
        return False
    return claim.expectation is Expectation.HOLDS and bool(claim.mutants)


@cache
def demonstrated() -> tuple[Claim, ...]:
    return tuple(filter(is_demonstrated, claims()))


def missing(required: set[tuple[str, str]]) -> set[tuple[str, str]]:
    """Return the pairs of a family and a name pattern that no claim demonstrates."""
    assert required
    return {pair for pair in required if not any(matches(claim, *pair) for claim in demonstrated())}


def pattern_of(claim: Claim) -> str:
    """Return the name in the reference, where a sequence of faults counts as an argument."""
    sequence = "survives-*-then-*"
    return sequence if fnmatchcase(property_of(claim), sequence) else property_of(claim)


def test_every_property_of_the_reference_is_proved():
    required = {
        (ANY_FAMILY if name in SHARED_BY_DATABASES else family, name)
        for scope, section in sections().items()
        for family in FAMILIES_BY_SECTION[scope]
        for name in section.properties
    }
    # etcd takes steps of its own only after partial faults, so it states no plain `settles`.
    required.remove(("etcd", "settles"))
    required.add(("etcd", "settles-after-*"))
    assert not missing(required)


def test_every_property_that_check_decides_for_an_example_is_proved(tmp_path):
    required = set()
    for name, example in cluster_examples().items():
        path = tmp_path / name / example.file_name
        for file, text in files_of(example, str(path)).items():
            Path(file).parent.mkdir(parents=True, exist_ok=True)
            Path(file).write_text(text, encoding="utf-8")
        loaded = quorate.load(path)
        decided = (claim for claim in loaded.family.claims(loaded.config) if not claim.is_generic)
        required |= {(claim.scenario.family, pattern_of(claim)) for claim in decided}
    assert not missing(required)


def test_every_variant_is_proved():
    suffixes = VARIANTS.keys() - {LARGE_CLUSTER_SUFFIX}
    # Windows has properties such as can-run-after-cut, which are not variants.
    of_databases = {suffix for suffix in suffixes if suffix.startswith("-after-")}
    assert not missing({(ANY_FAMILY, f"*{suffix}") for suffix in suffixes - of_databases})
    for suffix in of_databases:
        alternatives = {(family, f"*{suffix}") for family in DATABASES}
        assert missing(alternatives) != alternatives


@pytest.mark.parametrize("family", DATABASES)
def test_the_spec_for_partial_faults_has_a_proof(family):
    scenarios = (claim.scenario for claim in demonstrated() if claim.scenario.family == family)
    assert any(issubclass(scenario.instance.spec, PartialFaults) for scenario in scenarios)


def test_split_brain_is_proved_in_each_quorum_mode_for_an_example_and_for_any_size():
    own = [c for c in claims() if (family_of(c), c.name) == ("windows", "no-split-brain")]
    general = {c for c in own if isinstance(c.scenario, AnySizeScenario)}
    assert {claim.scenario.example.rule for claim in general} == set(QUORUM_RULES)
    assert {claim.subject.rule for claim in own if claim not in general} == set(QUORUM_RULES)


def test_every_stored_trace_is_drawn_replays_and_refutes_its_property():
    label_of = labels(claim.subject for claim in all_claims()).__getitem__
    queries = {
        picture_name(query, label_of): query
        for query in queries_of(claims())
        if query.kind is not QueryKind.COVER
    }
    for name, line in stored_traces().items():
        assert len(replayed_trace(queries[name], line)) == len(from_line(line)["steps"]), name


def test_every_line_of_the_summary_has_claims():
    subjects = {*summary.OF_WINDOWS, *summary.OF_OTHERS}
    assert set(map(summary.subject_of, claims())) == subjects
    assert not missing({(one.family, name) for one in subjects for name in one.properties})


@cache
def windows_clusters() -> list[Imported]:
    return [read_cluster(file) for file in sorted(PROOFS.glob("clusters/**/*.toml"))]


def windows_mutants() -> list[Query]:
    windows = membership.MembershipScenario | groups.GroupsScenario | recovery.RecoveryScenario
    queries = queries_of(claim for claim in all_claims() if isinstance(claim.scenario, windows))
    return [query for query in queries if query.kind is QueryKind.MUTANT]


def test_every_property_of_the_windows_clusters_is_proved():
    required = {
        ("windows", in_any_reading(pattern_of(claim)).removesuffix(LARGE_CLUSTER_SUFFIX))
        for imported in windows_clusters()
        for claim in claims_about(imported.cluster, imported.requirements)
    }
    assert not missing(required)


def test_every_windows_rule_that_can_be_broken_is_a_mutant():
    broken = {query.mutant for query in windows_mutants()}
    assert broken == {*membership.Mutant, *groups.Mutant, *recovery.Mutant}


def test_every_liveness_claim_is_also_asked_without_fairness():
    read = [imported.cluster for imported in windows_clusters()]
    needing = {c.name for one in read for group in one.groups for c in unfair(one, group)}
    assert needing == needing & {claim.name for claim in claims()}


def test_windows_mutants_are_tried_on_clusters_that_a_person_can_check():
    assert max(len(query.claim.subject.nodes) for query in windows_mutants()) <= 5
