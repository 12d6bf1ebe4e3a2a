"""What the matrix of a review says about groups: which nodes take them over, and which groups have
no node left."""

from dataclasses import replace
from pathlib import Path

import pytest

from quorate import load
from quorate.checker.trace_lines import Families, Replayed
from quorate.families.windows.config import (
    Cluster,
    Exposure,
    Group,
    Node,
    NodeAndCloudMajority,
    NodeMajority,
    Resource,
    Risk,
    Site,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.readers import parse_native
from quorate.families.windows.review.consequences import CUT_OFF
from quorate.families.windows.review.matrix import Stopping
from quorate.families.windows.review.survival import survival

NODES = tuple(Node(name, site=site) for name, site in zip("ABCDE", "XXXYY", strict=True))


def group(name: str, *owners: str, prefers: str = "") -> Group:
    return Group(name, (Resource(f"{name} disk", possible_owners=owners or None),), tuple(prefers))


GROUPS = (group("Ledger", "A", "B"), group("Web", prefers="D"), group("Pinned", "E"))


@pytest.fixture(scope="module")
def rows():
    """The rows by the first event in them."""
    cluster = Cluster("c", NODES, NodeMajority(), sites=(Site("X"), Site("Y")), groups=GROUPS)
    matrix = survival(cluster, Exposure(), 60).matrix(lambda _: "run")
    return {
        row.happens[0]: (row, dict(zip(matrix.rows, row.after, strict=True))) for row in matrix.rows
    }


def test_who_runs_on_takes_over_what_began_elsewhere_as_far_as_it_may(rows, golden):
    west, _ = rows["the site Y fails"]
    golden(west.then)


def test_a_group_with_unknown_takeover_is_reported_only_as_unknown():
    cluster = Cluster("c", NODES, NodeMajority(), sites=(Site("X"), Site("Y")), groups=GROUPS)
    matrix = survival(cluster, Exposure(), 60, undecided=("Web",)).matrix(lambda _: "run")
    then = {row.happens[0]: row.then for row in matrix.rows}
    open_of_web = "but it is unknown whether another node takes over Web"
    assert then["the site Y fails"] == (
        "A, B and C keep running",
        "no remaining node can run Pinned",
        open_of_web,
    )
    assert then["A, B or C crashes or is isolated"][-1] == open_of_web


@pytest.mark.slow
def test_of_halves_that_lose_each_other_either_may_be_the_one_that_runs_on(golden):
    halves = tuple(Node(name, site=site) for name, site in zip("ABCD", "XXYY", strict=True))
    cloud = Witness("Azure", WitnessKind.CLOUD, ("A", "B", "C", "D"))
    sites = (Site("X"), Site("Y"))
    cluster = Cluster("c", halves, NodeAndCloudMajority(), cloud, sites=sites, groups=GROUPS[:1])
    rows = survival(cluster, Exposure(), 60).matrix(lambda _: "run").rows
    then = {row.happens[0]: row.then for row in rows}
    golden(then["the connection between X and Y fails"])
    golden(then["the site Y fails"])
    stops = [c for row in rows for pair in row.after for c in (pair.in_turn, pair.at_once) if c]
    assert all(cell.anchor == "run" for cell in stops if cell.impact.is_stop)


def after(rows, first, second):
    """What two rows say, one after the other."""
    _, cells = rows[first]
    return cells[rows[second][0]].then


CRASH = "A, B or C crashes or is isolated"


def test_two_faults_say_who_runs_on_and_takes_over_what(rows, golden):
    golden(after(rows, CRASH, CRASH))
    golden(after(rows, "the site Y fails", CRASH))


def test_two_faults_say_who_waits_where_the_cluster_stops(rows, golden):
    golden(after(rows, CRASH, "the site X fails"))
    golden(after(rows, "the site Y fails", "the site X fails"))


@pytest.mark.slow
def test_of_two_sides_each_is_named_that_may_run_on_after_two_faults(golden):
    nodes = tuple(Node(name, site=site) for name, site in zip("ABCD", "XXYY", strict=True))
    cloud = Witness("Azure", WitnessKind.CLOUD, ("A", "B", "C", "D"))
    sites = (Site("X"), Site("Y"))
    cluster = Cluster("c", nodes, NodeAndCloudMajority(), cloud, sites=sites, groups=GROUPS[:1])
    matrix = survival(cluster, Exposure(), 60).matrix(lambda _: "run")
    told = {first.happens[0]: (first, said) for _, first, said in matrix.after_two()}
    _, said = told["the connection between X and Y fails"]
    by_then = {row.happens[0]: then for (_, then), rows in said.items() for row in rows}
    golden(by_then["any of 4 nodes (A to D) loses its path to the witness"])
    # The other side may have been the one that ran on, which this does not touch.
    golden(by_then["the site X fails"])


def test_two_faults_name_the_groups_that_neither_alone_leaves_without_a_node(rows, golden):
    crash, after = rows["A, B or C crashes or is isolated"]
    west, after_west = rows["the site Y fails"]
    golden(crash.then)
    assert after[crash].without == "Ledger"
    assert after_west[crash].without == after[west].without == ""


@pytest.mark.slow
def test_no_takeover_is_reported_where_it_is_unknown(golden):
    nodes = tuple(Node(name, site=site) for name, site in zip("ABCD", "XXYY", strict=True))
    cloud = Witness("Azure", WitnessKind.CLOUD, ("A", "B", "C", "D"))
    sites = (Site("X"), Site("Y"))
    cluster = Cluster("c", nodes, NodeAndCloudMajority(), cloud, sites=sites, groups=GROUPS[:1])
    found = survival(cluster, Exposure(), 60, undecided=("Ledger",)).matrix(lambda _: "run")
    then = {row.happens[0]: "; ".join(row.then) for row in found.rows}
    golden(then["the site X fails"])
    assert not any("take over" in text or "and takes over" in text for text in then.values())


def told(cluster: Cluster, exposure: Exposure) -> dict[str, str]:
    """The runs that stop the cluster, by the title of their claim."""
    runs = survival(cluster, exposure, 60).runs.values()
    return {run.query.sentence: run.explanation().text() for run in runs}


def test_what_several_things_share_is_one_fault_with_its_name(golden):
    cluster = Cluster("c", tuple(map(Node, "ABC")), NodeMajority())
    rack = Exposure(risks=(Risk("Rack 1", nodes=("A", "B")),))
    text = " ".join(told(cluster, rack)["the cluster keeps running when Rack 1 fails"].split())
    golden(text)


@pytest.mark.slow
def test_each_run_that_stops_the_cluster_can_be_replayed_elsewhere():
    cluster = Cluster("c", tuple(map(Node, "ABC")), NodeMajority())
    rack = Exposure(risks=(Risk("Rack 1", nodes=("A", "B")),))
    for run in survival(cluster, rack, 60).runs.values():
        replayed = Replayed(run.trace_line(), Families())
        assert replayed.judged
        assert replayed.trace == run.trace
        assert replayed.explanation().moments == run.explanation().moments


def test_of_alike_nodes_the_second_fault_befalls_another_one():
    cluster = Cluster("c", tuple(map(Node, "ABC")), NodeMajority())
    found = survival(cluster, Exposure(), 60)
    matrix = found.matrix(lambda _: "run")
    assert matrix.any_two_stop
    assert matrix.smallest == Stopping(
        "A, B or C crashes, and then another of them crashes", 2, has_others=True
    )


@pytest.mark.slow
def test_the_second_crash_hits_another_node_also_where_a_connection_shares_the_row(golden):
    """With a storage pool, a crash and the loss of a connection have the same effect."""
    nodes = tuple(map(Node, "ABC"))
    cloud = Witness("Azure", WitnessKind.CLOUD, ("A", "B", "C"))
    cluster = Cluster(
        "c", nodes, NodeAndCloudMajority(), cloud, pool="S2D", version=WindowsVersion.WINDOWS_2022
    )
    matrix = survival(cluster, Exposure(), 60).matrix(lambda _: "run")
    golden(matrix.rows[0].happens)
    assert matrix.smallest == Stopping(
        "A, B or C crashes, and then another of them crashes", 2, has_others=True
    )
    five = Cluster("c", tuple(map(Node, "ABCDE")), NodeMajority())
    assert not survival(five, Exposure(), 60).matrix(lambda _: "run").any_two_stop


def test_of_groups_that_exclude_each_other_one_node_takes_one_where_that_is_enforced():
    pair = tuple(replace(group(name), anti_affinity=("SQL",)) for name in ("SQL1", "SQL2"))
    loose = Cluster("c", tuple(map(Node, "AB")), NodeMajority(), groups=pair)
    waits = "but SQL1 and SQL2 may wait for a node without an anti-affinity peer"
    for cluster in (loose, replace(loose, enforced_anti_affinity=True)):
        [*rows] = survival(cluster, Exposure(), 60).matrix(lambda _: "run").rows
        [stop] = [row for row in rows if "is stopped cleanly" in row.text]
        assert (waits in stop.then) == cluster.enforced_anti_affinity


def consequences(text: str) -> dict[str, tuple[str, ...]]:
    """What the table of faults says after each event."""
    cluster = parse_native(text, "c.toml").cluster
    rows = survival(cluster, Exposure(), 60).matrix(lambda _: "run").rows
    return {happens: row.then for row in rows for happens in row.happens}


TWO_SUBNETS = """
version = "2019"
sites = ["Madrid", "Bilbao"]
nodes = [
    { name = "M1", site = "Madrid", subnets = ["10.1"] },
    { name = "M2", site = "Madrid", subnets = ["10.1"] },
    { name = "B1", site = "Bilbao", subnets = ["10.2"] },
    { name = "B2", site = "Bilbao", subnets = ["10.2"] },
]
quorum.mode = "node-and-cloud-majority"
witness.name = "Azure"
storage = [{ name = "Disk", sites = ["Madrid"] }]
[[groups]]
name = "DR"
[[groups.resources]]
name = "IP"
kind = "ip-address"
subnet = "10.2"
possible_owners = ["M2", "B1"]
[[groups.resources]]
name = "SQL"
depends_on = "[IP]"
[[groups]]
name = "Files"
resources = [{ name = "Disk", kind = "disk" }]
[[groups]]
name = "Batch"
auto_start = false
resources = ["Job"]
"""


@pytest.mark.slow
def test_a_possible_owner_without_the_address_of_a_group_does_not_take_it_over(golden):
    """One of the two possible owners cannot bring the address online. Without the other one the
    group is down, whatever the reason."""
    then = consequences(TWO_SUBNETS)
    down = "perhaps no remaining node can run DR"
    for happens in (
        "B1 or B2 crashes or is isolated",
        "B1 or B2 is stopped cleanly",
        "the connection between two nodes fails",
    ):
        assert down in then[happens], happens
    golden(then["M1 or M2 is stopped cleanly"])


@pytest.mark.slow
def test_a_group_whose_data_is_lost_is_not_taken_over(golden):
    then = consequences(TWO_SUBNETS)
    golden(then["the site Madrid fails"])
    golden(then["the connection between Madrid and Bilbao fails"])


def test_under_disk_only_the_node_that_is_cut_off_may_be_the_only_one_left(golden):
    text = """
        nodes = ["A", "B", "C"]
        quorum.mode = "disk-only"
        witness.name = "Q"
        groups = [{ name = "G", resources = [{ name = "R", possible_owners = ["A", "B"] }] }]
    """
    golden(consequences(text)["A, B or C is isolated"])


def test_two_faults_that_stop_it_only_at_once_are_called_so():
    """With a witness the others go on after one crash, and again after the next."""
    cloud = Witness("Azure", WitnessKind.CLOUD, ("A", "B", "C"))
    cluster = Cluster("c", tuple(map(Node, "ABC")), NodeAndCloudMajority(), cloud)
    matrix = survival(cluster, Exposure(), 60).matrix(lambda _: "run")
    assert matrix.smallest == Stopping(
        "any two nodes crash at once", 2, at_once=True, has_others=True
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("risks", "groups", "pool", "said"),
    [
        ((Risk("array", witness=True),), GROUPS[:1], None, True),
        ((), GROUPS[:1], None, False),
        ((Risk("array", witness=True),), (), None, False),
        ((Risk("array", witness=True),), GROUPS[:1], "S2D", False),
    ],
)
def test_storage_that_may_fail_with_a_risk_is_mentioned(risks, groups, pool, said):
    """The table says "all nodes keep running", which is not enough for a group without its disk."""
    nodes = (Node("A"), Node("B"))
    cloud = Witness("Azure", WitnessKind.CLOUD, ("A", "B"))
    cluster = Cluster("c", nodes, NodeAndCloudMajority(), cloud, groups=groups, pool=pool)
    matrix = survival(cluster, Exposure(risks=risks), 60).matrix(lambda _: "run")
    assert matrix.storage_may_fail is said


def test_no_pair_runs_while_a_group_has_no_node(rows):
    cells = [cell for row, _ in rows.values() for cell in row.after]
    words = {cell.word for cell in cells if "no remaining node can run" in " ".join(cell.then)}
    assert "partly" in words
    assert "runs" not in words


def test_a_fault_that_leaves_a_group_without_a_node_is_survived_only_partly(rows):
    assert rows["the site Y fails"][0].word == "partly"


@pytest.mark.parametrize(("nodes", "word"), [('"A", "B"', "partly"), ('"A", "B", "C"', "runs")])
def test_isolation_is_survived_only_partly_if_the_node_that_is_cut_off_may_win(nodes, word):
    quorum = 'quorum.mode = "node-majority"'
    imported = parse_native(f'version = "2022"\nnodes = [{nodes}]\n{quorum}\n', "c.toml")
    matrix = survival(imported.cluster, Exposure(), 60).matrix(lambda _: "run")
    [row] = (row for row in matrix.rows if "isolated" in row.name)
    assert (row.word, word in matrix.legend) == (word, True)


def test_two_faults_after_which_only_a_cut_off_node_may_run_are_not_called_runs():
    cluster = load(Path(__file__).parents[4] / "docs/cluster.json").config.cluster
    matrix = survival(cluster, Exposure(), 60).matrix(lambda _: "run")
    told = [said for _, _, after in matrix.after_two() for said in after]
    words = {word for (_, word), then in told if CUT_OFF in then}
    assert "partly" in words
    assert "runs" not in words
