"""The catalogue for the clusters in proofs/ that have groups: all claims about a group hold, except
for the mistake that the file is an example of."""

from dataclasses import replace
from pathlib import Path

import pytest

from quorate.checker.claim import Claim
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.parallel.run import Limits, run
from quorate.checker.query import Query, QueryKind, queries_about
from quorate.checker.results import Result
from quorate.checker.trace_lines import Families, Replayed
from quorate.families.windows.claims import claims_about
from quorate.families.windows.config import (
    Cluster,
    Dependency,
    FailbackPolicy,
    Group,
    Node,
    NodeMajority,
    Requirements,
    Resource,
    ResourceKind,
    WindowsVersion,
)
from quorate.families.windows.groups import Mutant
from quorate.families.windows.readers import read_cluster
from tests.sweeping import more

pytestmark = pytest.mark.usefixtures("asked_once")

FOLDER = Path(__file__).resolve().parents[4] / "proofs" / "clusters"


def about_groups(stem: str) -> list[Claim]:
    read = read_cluster(FOLDER / f"{stem}.toml")
    return [claim for claim in claims_about(read.cluster, read.requirements) if claim.about]


def ask(claims: list[Claim]) -> list[Result]:
    queries = [q for claim in claims for q in queries_about(claim, thorough=True)]
    return list(run(queries, Limits(300.0), certify=False))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("stem", "refuted"),
    [
        ("small/address-on-disk", {"answers-from-owner"}),
        *more([("small/fenced-web", set())]),
    ],
)
def test_only_the_known_faults_of_each_example_are_refuted(stem, refuted):
    """`make verify-all` decides the same for every file."""
    found = ask(about_groups(stem))
    claims = [f for f in found if f.query.kind is QueryKind.CLAIM]
    words = {f.query.claim.name: f.verdict for f in claims}
    assert {name for name, word in words.items() if word == "refuted"} == refuted
    assert set(words.values()) <= {"proved", "refuted"}
    covers = [f for f in found if f.query.kind is QueryKind.COVER]
    assert len(covers) == len(claims)
    assert all(result.as_expected for result in covers)


@pytest.mark.slow
def test_a_trace_line_replays_finite_runs_and_lassos():
    claims = {claim.name: claim for claim in about_groups("web-pair")}
    for query in (
        Query(claims["no-dual-activity"], QueryKind.CLAIM),
        Query(claims["no-stuck-pending"], QueryKind.MUTANT, Mutant.PENDS_FOR_EVER),
        Query(claims["can-be-drained"], QueryKind.MUTANT, Mutant.KEEPS_DRAINED),
    ):
        (result,) = decide_batch([query], 300.0, certify=False)
        replayed = Replayed(result.trace_line(), Families())
        assert replayed.judged
        assert replayed.mutant is query.mutant
        assert replayed.trace == result.trace
        explanation = result.explanation()
        assert explanation is not None
        assert replayed.explanation().text() == explanation.text()


def test_independent_groups_are_checked_alone_and_rivals_together():
    claims = [c for c in about_groups("hyper-v") if not c.name.startswith("can-run-after-")]
    together = {claim.about: claim.scenario.assumptions.groups for claim in claims}
    assert together["DC1"] == together["DC2"] == ("DC1", "DC2")
    assert together["MAIL1"] == ("MAIL1",)


def test_a_cluster_without_groups_has_no_claims_about_any():
    cluster: Cluster = read_cluster(FOLDER / "three-nodes.toml").cluster
    assert not cluster.groups
    assert about_groups("three-nodes") == []


def small(*groups: Group, **changes: object) -> Cluster:
    nodes = tuple(Node(name) for name in "ABC")
    return Cluster(
        "small",
        nodes,
        NodeMajority(),
        groups=groups,
        **changes,
        version=WindowsVersion.WINDOWS_2008,
    )


def verdicts(of: Cluster, *names: str) -> dict[tuple[str, str], str]:
    claims = [c for c in claims_about(of, Requirements()) if c.name in names]
    queries = [Query(claim, QueryKind.CLAIM) for claim in claims]
    found = run(queries, Limits(120.0), certify=False)
    return {(f.query.claim.name, f.query.claim.about): f.verdict for f in found}


DISK = Resource("disk", ResourceKind.DISK)
VM = Resource("vm", ResourceKind.VIRTUAL_MACHINE)


@pytest.mark.slow
def test_groups_of_different_sizes_that_are_searched_together_lose_no_run():
    """Steps of both groups choose a resource, and these inputs have different sorts."""
    writer = Group("A", (DISK, Resource("app", writes_to=("disk",))), anti_affinity=("x",))
    other = Group("B", tuple(Resource(name) for name in "pqr"), anti_affinity=("x",))
    alone = verdicts(small(replace(writer, anti_affinity=())), "no-lost-write")
    together = verdicts(small(writer, other), "no-lost-write")
    assert alone == together == {("no-lost-write", "A"): "refuted"}


@pytest.mark.parametrize(("nodes", "word"), [("AB", "proved"), ("ABC", "refuted")])
def test_nothing_runs_twice_if_no_partition_can_continue(nodes, word):
    """Two nodes without a witness need each other. With three, two continue, and start the
    group."""
    of = replace(small(Group("G", (Resource("app"),))), nodes=tuple(map(Node, nodes)))
    assert verdicts(of, "no-dual-activity") == {("no-dual-activity", "G"): word}


@pytest.mark.slow
def test_a_machine_is_not_guarded_by_the_files_of_another_one():
    on_volume = replace(VM, name="vm 1", writes_to=("V",))
    nowhere = replace(VM, name="vm 2")
    of = small(Group("G", (on_volume, nowhere)), volumes=("V",))
    assert verdicts(of, "no-dual-activity") == {("no-dual-activity", "G"): "refuted"}
    guarded = small(Group("G", (on_volume,)), volumes=("V",))
    assert verdicts(guarded, "no-dual-activity") == {("no-dual-activity", "G"): "proved"}


def test_a_name_that_cannot_be_online_where_the_group_may_go_serves_nobody():
    address = Resource("ip", ResourceKind.ADDRESS, subnet="north")
    name = Resource("name", ResourceKind.NETWORK_NAME, Dependency((("ip",),)))
    nodes = (
        Node("A", subnets=("north",)),
        Node("B", subnets=("south",)),
        Node("C", subnets=("z",)),
    )
    of = replace(small(Group("G", (address, name))), nodes=nodes)
    assert verdicts(of, "served-again") == {("served-again", "G"): "refuted"}


@pytest.mark.slow
def test_a_machine_is_not_saved_to_a_disk_that_is_offline():
    apart = small(Group("G", (DISK, replace(VM, writes_to=("disk",)))))
    assert verdicts(apart, "planned-keeps-memory") == {("planned-keeps-memory", "G"): "refuted"}
    needs = replace(VM, writes_to=("disk",), depends_on=Dependency((("disk",),)))
    below = small(Group("G", (DISK, needs)))
    assert verdicts(below, "planned-keeps-memory") == {("planned-keeps-memory", "G"): "proved"}


def test_a_failback_whose_target_is_lost_goes_to_the_next_that_is_back():
    group = Group("G", (Resource("r"),), ("A", "B"), failback=FailbackPolicy.IMMEDIATE)
    of = replace(small(group), nodes=tuple(Node(name) for name in "ABCDE"))
    assert verdicts(of, "failback-happens") == {("failback-happens", "G"): "proved"}


@pytest.mark.slow
def test_groups_whose_names_look_alike_keep_their_certificates_apart():
    # Of different shapes, for groups of one shape share a certificate.
    groups = [
        Group(name, (Resource(f"app of {name}"),), failover_threshold=number)
        for number, name in enumerate(("g 1", "g-1", "G!1"))
    ]
    claims = [c for c in claims_about(small(*groups), Requirements()) if c.name == "moves-arrive"]
    found = run([Query(claim, QueryKind.CLAIM) for claim in claims], Limits(120.0), certify=True)
    written = [path for f in found for path in f.certificate if path.endswith(".json")]
    manifests = [path for path in written if not path.endswith(".system.json")]
    assert len(set(manifests)) == len({path.split("/")[0] for path in manifests}) == 3


@pytest.mark.slow
@pytest.mark.parametrize(
    ("of", "name"),
    [
        # Where the nodes need each other nobody is left to start what the other one has.
        (replace(small(Group("G", (DISK,))), nodes=(Node("A"), Node("B"))), "no-dual-activity"),
        # Nothing starts beside a rival, wherever its group was sent.
        (
            small(
                Group("G", (Resource("g"),), anti_affinity=("x",)),
                Group("H", (Resource("h"),), anti_affinity=("x",)),
                enforced_anti_affinity=True,
            ),
            "anti-affinity",
        ),
        # One node may own it, so it is never owned by another.
        (small(Group("G", (Resource("app", possible_owners=("A",)),))), "right-owner"),
    ],
)
def test_every_claim_holds_and_its_cover_is_reachable(of, name):
    found = ask([c for c in claims_about(of, Requirements()) if c.name == name])
    assert found
    assert all(result.as_expected for result in found)


@pytest.mark.slow
def test_a_run_keeps_only_the_storage_of_its_groups():
    """The description of the storage names a disk of one group, which is missing in a run about
    another group."""
    path = Path(__file__).parents[4] / "proofs" / "clusters" / "small" / "stretched-storage.toml"
    imported = read_cluster(path)
    families = Families()
    for claim in claims_about(imported.cluster, imported.requirements):
        kept, _ = families.read(families.written(claim, None))
        assert claim.title in {found.title for found in families.claims(kept)}
