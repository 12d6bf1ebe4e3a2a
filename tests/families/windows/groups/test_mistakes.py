"""Forgotten dependencies, impossible owners and unsafe shutdowns appear on their report lines."""

import json
import random
from pathlib import Path

import pytest

import quorate
from quorate.checker.parallel.run import Limits
from quorate.checker.trace_lines import Families, Replayed
from quorate.families.windows.advice.commands import adding
from quorate.families.windows.config import Dependency, Group, Resource, ResourceKind
from quorate.families.windows.config.missing_dependencies import (
    missing_dependencies,
    with_dependencies,
)
from quorate.families.windows.config.needs import needed_for_quorum
from quorate.families.windows.encoding import encode
from quorate.families.windows.family import Windows
from quorate.families.windows.groups import Assumptions, GroupsScenario
from quorate.families.windows.names import MISTAKES
from quorate.families.windows.readers import native_text, read_cluster, read_document
from quorate.families.windows.topics import not_checked, remedies, with_topics
from quorate.families.windows.unmodelled import applicable_claims
from quorate.report.builder import questions

pytestmark = pytest.mark.usefixtures("asked_once", "without_fixes")

EXPORTS = Path(__file__).parents[3] / "testdata" / "windows"

KINDS = {
    "Data": "Physical Disk",
    "Log": "Physical Disk",
    "IP": "IP Address",
    "IP2": "IP Address",
    "Name": "Network Name",
    "SQL": "SQL Server",
    "SQLAgent": "SQL Server Agent",
    "AG": "SQL Server Availability Group",
    "DTC": "dtc",
    "Files": "File Server",
    "VM": "Virtual Machine",
    "Config": "Virtual Machine Configuration",
}


def resources(text):
    """Parse resources such as `SQL:Name,Data|Log`, where a comma means AND and a bar means OR."""
    rows = []
    for name, _, needs in (word.partition(":") for word in text.split()):
        clauses = tuple(tuple(clause.split("|")) for clause in needs.split(",") if clause)
        needed = {"depends_on": str(Dependency(clauses))} if clauses else {}
        rows.append({"name": name, "kind": KINDS[name], **needed})
    return rows


def design(role, *others, **settings):
    usual = {"version": "2022", "nodes": [*"ABC"], "quorum": {"mode": "node-majority"}}
    return read_document(usual | {"groups": [{"name": "G", **role}, *others]} | settings, "design")


def all_missing(group):
    return [m for required in (True, False) for m in missing_dependencies(group, required=required)]


@pytest.fixture
def answer(tmp_path):
    """Check a claim about G, and return its mark and the conclusion of its counterexample."""

    def check(imported, name):
        path = tmp_path / "design.toml"
        path.write_text(native_text(imported), encoding="utf-8")
        report = quorate.check(path, claims=[f"{name} of G"], limits=Limits(120.0, 1))
        [result] = report.results
        [question] = questions([result])
        if result.counterexample is None:
            return question.mark.value, ""
        assert Replayed(result.trace_line(), Families()).judged
        return question.mark.value, f"{question.text} {result.run.outline.conclusion[0]}"

    return check


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Data Log IP Name:IP SQL:Name,Data,Log SQLAgent:SQL", ""),
        ("Data Log:Data SQL:Log", ""),
        ("Data Log IP Name:IP SQL:Name,Data DTC:Name,Log", ""),
        ("IP IP2 Name:IP|IP2 AG:Name", ""),
        ("Data Config:Data VM:Config", ""),
        ("Data Config VM:Config,Data", ""),
        ("Data Log", ""),
        ("Data Log SQL:Data SQLAgent:SQL", "SQL:Log"),
        ("Data Log SQL:Data SQLAgent:SQL,Log", "SQL:Log"),
        ("Data Log:Data SQL", "SQL:Log"),
        ("Data Log SQL:Data|Log", "SQL:Log SQL:Data"),
        ("Data SQLAgent SQL:Data", "SQLAgent:SQL"),
        ("Data IP Name:IP SQL:Name DTC:Name,Data", "SQL:Data"),
        ("Data IP Name:IP Files:Data", "Files:Name"),
        ("IP Name:IP AG", "AG:Name"),
        ("Data Config:Data VM", "VM:Config"),
        ("Data Config VM:Config", "Config:Data"),
        ("IP IP2 Name", "Name:IP|IP2"),
        ("Files Data:Files", "Files:Data"),
    ],
)
def test_dependencies_are_inferred_from_resource_types(text, expected):
    [group] = design({"resources": resources(text)}).cluster.groups
    found = [f"{m.resource}:{'|'.join(m.providers)}" for m in all_missing(group)]
    assert found == expected.split()


@pytest.mark.slow
def test_a_repair_never_closes_a_cycle():
    rng = random.Random(0)
    for _ in range(200):
        made = []
        for name in "abcdef":
            needs = tuple((r.name,) for r in made if rng.random() < 0.25)
            kinds = [*ResourceKind][: rng.choice([5, 15])]
            made.append(Resource(name, rng.choice(kinds), Dependency(needs)))
        group = Group("G", tuple(made))
        repaired = with_dependencies(group, all_missing(group))
        assert len(repaired.providers_first) == len(made)


def test_a_reversed_dependency_is_removed_before_its_opposite_is_added():
    cluster = design({"resources": resources("Files Data:Files")}).cluster
    assert adding(cluster, cluster.groups[0], all_missing(cluster.groups[0])) == [
        "Remove-ClusterResourceDependency -Resource 'Data' -Provider 'Files'",
        "Add-ClusterResourceDependency -Resource 'Files' -Provider 'Data'",
    ]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "name", "expected"),
    [
        ("Data Log SQL:Data", "usual-dependencies", "warning"),
        ("Data Log SQL:Data|Log", "usual-dependencies", "warning"),
        ("Config VM", "usual-dependencies", "warning"),
        ("IP IP2 Name", "required-dependencies", "fail"),
    ],
)
def test_a_missing_dependency_is_on_the_ordering_line(text, name, expected, answer, golden):
    mark, line = answer(design({"resources": resources(text)}), name)
    assert mark == expected
    golden(line)


def test_a_failure_comes_with_the_commands_that_fix_it():
    rows = [*resources("IP Name Data"), {"name": "App", "writes_to": ["Data"]}]
    imported = design({"resources": rows})
    claims = [c for c in applicable_claims(imported) if c.name == "no-lost-write"]
    assert [*remedies(imported, claims)][1:3] == [
        "  Add-ClusterResourceDependency -Resource 'Name' -Provider 'IP'",
        "  Add-ClusterResourceDependency -Resource 'App' -Provider 'Data'",
    ]


def test_an_export_needs_no_supplement_to_show_a_forgotten_disk():
    claims = applicable_claims(read_cluster(EXPORTS / "mounted-volume"))
    assert [c.title for c in claims if c.name in MISTAKES] == [
        "usual-dependencies of SQL Server (PROD)"
    ]


def owned(possible, preferred, **more):
    resource = {"name": "App", "possible_owners": [*possible]}
    listed = {"preferred_owners": [*preferred]} if preferred else {}
    return {"resources": [resource], "failback": "immediate", **listed, **more}


def with_rival(nodes):
    rival = {"name": "H", "resources": ["Other"], "anti_affinity": ["x"]}
    role = owned("AB", "A", anti_affinity=["x"])
    return design(role, rival, nodes=[*nodes], failover={"enforced_anti_affinity": True})


def in_another_subnet():
    address, name = resources("IP Name:IP")
    nodes = [{"name": n, "subnets": ["far" if n == "C" else "near"]} for n in "ABC"]
    return design(owned("", "C", resources=[address | {"subnet": "near"}, name]), nodes=nodes)


OVER, PREFERRED, BACK = "can-fail-over", "preferred-owners-usable", "can-fail-back"
OWNERS = {
    "impossible owner": (design(owned("AB", "C")), {PREFERRED: "warning", BACK: "fail"}),
    "impossible first owner": (design(owned("AB", "CA")), {PREFERRED: "warning", BACK: "warning"}),
    "no failback": (design(owned("AB", "C", failback="never")), {PREFERRED: "warning"}),
    "no preferred owner": (design(owned("AB", "")), {BACK: "warning"}),
    "one owner": (design(owned("A", "A")), {OVER: "warning", BACK: "warning"}),
    "no spare node": (with_rival("AB"), {OVER: "warning", BACK: "warning"}),
    "subnet": (in_another_subnet(), {OVER: "warning", PREFERRED: "warning", BACK: "fail"}),
}


@pytest.mark.slow
@pytest.mark.parametrize("case", OWNERS)
def test_impossible_failover_and_failback_are_reported(case, answer, golden):
    imported, expected = OWNERS[case]
    names = [c.name for c in applicable_claims(imported, "G") if c.name in MISTAKES]
    answers = {name: answer(imported, name) for name in names}
    assert {name: mark for name, (mark, _) in answers.items()} == expected
    golden("\n".join(line for _, line in answers.values()))


@pytest.mark.slow
@pytest.mark.parametrize("imported", [design(owned("AB", "BA")), with_rival("ABC")])
def test_a_possible_failback_is_proved(imported, answer):
    assert MISTAKES.keys().isdisjoint(claim.name for claim in applicable_claims(imported))
    assert answer(imported, "failback-happens") == ("pass", "")


@pytest.mark.slow
@pytest.mark.parametrize("name", [PREFERRED, BACK])
def test_a_rival_that_cannot_leave_the_preferred_owner_is_reported(name, answer):
    def pinned(nodes, enforced=True):
        resource = {"name": "Other", "possible_owners": [*nodes]}
        rival = {"name": "H", "resources": [resource], "anti_affinity": ["x"]}
        role = owned("ABC", "A", anti_affinity=["x"])
        return design(role, rival, failover={"enforced_anti_affinity": enforced})

    mark, line = answer(pinned("A"), name)
    assert mark == "warning"
    assert "H can run only on A" in line
    for twin in (pinned("C"), pinned("AC"), pinned("A", enforced=False)):
        assert name not in [claim.name for claim in applicable_claims(twin, "G")]


NO_QUORUM = "the cluster has no quorum without that node."
NO_POOL = "the storage pool has too few drives left to keep its volumes online."


def pair_with_share(**witness):
    quorum = {"mode": "node-and-file-share-majority"}
    return {"nodes": ["A", "B"], "quorum": quorum, "witness": {"name": "W", **witness}}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("settings", "reason"),
    [
        ({"storage": [{"name": "V", "reached_by": ["C"]}]}, "no other node has a path to V."),
        ({"storage": [{"name": "V", "reached_by": ["A", "C"]}]}, ""),
        (
            {"nodes": ["A", "B"], "version": "2008 R2"},
            "the cluster has no quorum without that node.",
        ),
        (
            {"nodes": ["A", {"name": "B", "votes": 0}]},
            "the cluster has no quorum without that node.",
        ),
        ({"nodes": ["A", "B"]}, ""),
        ({"nodes": ["A", "B"], "pool": "P"}, NO_POOL),
        (pair_with_share() | {"pool": "P"}, ""),
        ({"pool": "P"}, ""),
        (pair_with_share(on_node="A"), NO_QUORUM),
        (pair_with_share(reached_by=["A"]), NO_QUORUM),
        (pair_with_share() | {"nodes": ["A", {"name": "B", "votes": 0}]}, NO_QUORUM),
        (pair_with_share(on_node="A") | {"nodes": [*"ABC"]}, ""),
        (pair_with_share(on_node="A") | {"version": "2008 R2"}, NO_QUORUM),
        (pair_with_share() | {"version": "2008 R2"}, ""),
    ],
)
def test_patching_includes_the_shutdown(settings, reason, answer):
    role = {"resources": [{"name": "App", "writes_to": ["V"]}]}
    mark, line = answer(design(role, volumes=["V"], **settings), "can-be-drained")
    assert (mark, line.partition("because ")[2]) == ("fail" if reason else "pass", reason)


@pytest.mark.slow
@pytest.mark.parametrize("version", ["2008 R2", "2012", "2022"])
@pytest.mark.parametrize("votes", [(1, 1), (1, 0), (1, 1, 0), (1, 1, 1)])
@pytest.mark.parametrize("witness", [{}, {"on_node": "B"}, {"reached_by": ["B"]}])
def test_patching_and_what_if_agree_about_a_shutdown(tmp_path, version, votes, witness):
    nodes = [{"name": name, "votes": vote} for name, vote in zip("ABC", votes, strict=False)]
    settings = pair_with_share(**witness) | {"nodes": nodes, "version": version}
    imported, path = design({"resources": ["App"]}, **settings), tmp_path / "design.toml"
    path.write_text(native_text(imported), encoding="utf-8")
    for node in "AB":
        stops = not all(o.running for o in quorate.what_if(path, [f"shutdown {node}"]).outcomes)
        assert (node in needed_for_quorum(imported.cluster)) == stops


def test_a_machine_that_is_not_saved_is_listed_as_not_checked():
    [machine] = resources("VM")
    [text] = not_checked(design({"resources": [machine | {"offline_action": "turn-off"}]}))
    assert "offline_action" in text


def test_the_warnings_of_every_healthy_pair_come_last():
    quorum = {"mode": "node-and-disk-majority"}
    imported = design(owned("A", "B"), nodes=["A", "B"], quorum=quorum, witness={"name": "W"})
    claims = with_topics(imported.cluster, applicable_claims(imported))
    names = [claim.name for claim in sorted(claims, key=lambda claim: claim.topic_rank)]
    assert names[-2:] == ["survives-isolation(1)", "survives-two-harmless-faults"]


@pytest.mark.slow
@pytest.mark.parametrize("name", ["can-be-drained", "comes-back-after-failure"])
def test_more_rivals_than_nodes_do_not_remove_claims(name, answer):
    roles = [{"name": n, "resources": [n.lower()], "anti_affinity": ["x"]} for n in "GHI"]
    imported = design(*roles, nodes=["A", "B"], failover={"enforced_anti_affinity": True})
    assert answer(imported, name)[0] == "fail"


def renamed(text, server="Ledger", agent="Jobs"):
    rows = resources(text)
    for row in rows:
        row["name"] = {"SQL": server, "SQLAgent": agent}.get(row["name"], row["name"])
        if "depends_on" in row:
            row["depends_on"] = row["depends_on"].replace("[SQL]", f"[{server}]")
    return design({"resources": rows})


@pytest.mark.parametrize(("server", "agent"), [("Ledger", "Jobs"), ("Agent", "SQL")])
def test_sql_server_is_recognised_by_type_under_any_name(server, agent):
    def found(text):
        [group] = renamed(text, server, agent).cluster.groups
        return [(m.resource, *m.providers) for m in all_missing(group)]

    assert found("Data SQL:Data SQLAgent:SQL") == []
    assert found("Data SQL:Data SQLAgent") == [(agent, server)]
    assert found("Data Log SQL:Data SQLAgent:SQL,Log") == [(server, "Log")]


@pytest.mark.slow
def test_a_mistake_that_only_the_type_reveals_is_reported_and_replays(answer):
    _, text = answer(renamed("Data SQL:Data SQLAgent"), "usual-dependencies")
    assert "Jobs" in text
    assert "Ledger" in text


def test_a_healthy_role_is_stored_without_its_sql_types():
    cluster = renamed("Data SQL:Data SQLAgent:SQL").cluster
    assert "SQL Server" not in str(encode(GroupsScenario(cluster, Assumptions(groups=("G",)))))


def test_an_export_keeps_the_sql_types(tmp_path):
    types = {"Ledger": "SQL Server", "Jobs": "SQL Server Agent"}
    export = {
        "Quorum": {"QuorumType": "Majority", "QuorumResource": None},
        "Nodes": [{"Name": name, "NodeWeight": 1, "State": "Up"} for name in "ABC"],
        "Groups": [{"Name": "G", "OwnerNode": "A", "State": "Online"}],
        "Resources": [{"Name": n, "ResourceType": t, "OwnerGroup": "G"} for n, t in types.items()],
    }
    path = tmp_path / "export.json"
    path.write_text(json.dumps(export), encoding="utf-8")
    [group] = read_cluster(path).cluster.groups
    assert [(m.resource, *m.providers) for m in all_missing(group)] == [("Jobs", "Ledger")]


@pytest.mark.parametrize(("other_owner", "is_contested"), [("A", True), ("B", False)])
def test_rivals_that_prefer_one_node_make_failback_conditional(other_owner, is_contested):
    role = {"resources": resources("IP"), "anti_affinity": ["x"], "failback": "immediate"}
    rival = {**role, "name": "H", "resources": resources("IP2"), "preferred_owners": [other_owner]}
    config = design(
        {**role, "preferred_owners": ["A"]}, rival, failover={"enforced_anti_affinity": True}
    )
    doubts = Windows().loaded(config).doubts
    assert any(doubt.affects_property("failback-happens") for doubt in doubts) == is_contested
