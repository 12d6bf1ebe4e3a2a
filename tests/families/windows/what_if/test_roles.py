"""When a role is not sure to be online after given steps."""

from dataclasses import replace

import pytest

import quorate
from quorate.checker.faults import steps_in
from quorate.checker.installed import default_family
from quorate.families.windows.availability.text import not_counted
from quorate.families.windows.readers import parse_native
from quorate.families.windows.readers.unmodelled import (
    NO_DEPENDENCIES,
    UNREAD_LOGS,
    Touches,
    Unmodelled,
)
from tests.families.windows.what_if.clusters import answer, cluster_file


def role(name, more):
    return f'[[groups]]\nname = "{name}"\nresources = [{{name = "r{name}"}}]\n{more}\n'


def rivals(nodes, homes="AB", enforced="true"):
    roles = "".join(
        role(f"G{number}", f'anti_affinity = ["x"]\npreferred_owners = ["{home}"]')
        for number, home in enumerate(homes)
    )
    more = f"[failover]\nenforced_anti_affinity = {enforced}\n{roles}"
    return cluster_file(nodes, "disk", more=more)


def first_role(text, steps):
    (outcome,) = answer(text, steps).outcomes
    return "".join(outcome.services[0].nodes), outcome.services[0].runs


@pytest.mark.slow
@pytest.mark.parametrize("steps", ["drain A", "fail G0", "crash A; start A"])
def test_enforced_anti_affinity_keeps_a_role_off_its_peers_node(steps):
    assert first_role(rivals("AB"), steps) == ("A", steps != "fail G0")
    assert first_role(rivals("AB", enforced="false"), steps) == ("B", True)
    assert first_role(rivals("ABC"), steps) == ("C", True)


def test_a_paused_node_is_no_room_for_a_rival():
    assert first_role(rivals("ABC"), "drain C; crash A")[1] is False


def test_more_rivals_than_nodes_are_not_all_online_at_the_start():
    assert first_role(rivals("AB", "ABA"), "lose-witness")[1] is None
    assert first_role(rivals("AB"), "lose-witness")[1] is True


@pytest.mark.parametrize("enforced", ["true", "false"])
def test_availability_says_that_it_does_not_count_anti_affinity(enforced):
    cluster = parse_native(rivals("AB", enforced=enforced), "cluster.toml").cluster
    assert ("anti-affinity" in " ".join(not_counted(cluster))) == (enforced == "true")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        ("crash B; crash A; start B", ("B", None)),
        ("isolate B; crash A; heal", ("B", None)),
        ("crash B; crash A; start B; start A", ("AB", True)),
        ("crash B; crash A; start A", ("A", True)),
        ("crash B; start B; crash A", ("B", True)),
    ],
)
def test_a_replica_that_was_away_is_not_sure_to_take_over(steps, expected):
    text = cluster_file("ABCDE", more=role("AG", 'automatic_failover_set = ["A", "B"]'))
    assert first_role(text, steps) == expected


def availability_group(replicas):
    members = f"automatic_failover_set = {[*replicas]}" if replicas else ""
    return role("AG", members).replace("}]", ', kind = "SQL Server Availability Group"}]')


@pytest.mark.slow
@pytest.mark.parametrize(
    ("replicas", "steps"),
    [
        ("ABC", "crash A,B; force C"),
        ("AB", "crash A,B; force C"),
        ("", "crash A,B; force C"),
        ("AB", "crash B,C; force A"),
        ("AB", "crash A,B; force C; start A; start B"),
    ],
)
def test_an_availability_group_is_offline_after_forced_quorum(replicas, steps):
    outcomes = answer(cluster_file("ABC", more=availability_group(replicas)), steps).outcomes
    roles = [outcome.data["roles"][0] for outcome in outcomes]
    assert {(r["online"], "forced failover" in r["why"]) for r in roles} == {(False, True)}


@pytest.mark.slow
def test_forced_quorum_affects_neither_other_roles_nor_the_unforced_side():
    assert first_role(cluster_file("ABC", more=role("G", "")), "crash A,B; force C") == ("C", True)
    text = cluster_file("ABC", more=availability_group("ABC"))
    assert first_role(text, "isolate C; force C") == ("AB", True)
    healed = answer(text, "isolate C; force C; heal").outcomes
    assert not any(outcome.services[0].runs for outcome in healed)


HOME = 'preferred_owners = ["A"]\n'
RULE = 'apart_by_rule = ["x"]\n'
RULED = role("G", HOME + RULE) + role("H", RULE)
ORDER = """[[group_sets]]
name = "Early"
groups = ["H"]
trigger = "online"
[[group_sets]]
name = "Late"
groups = ["G"]
starts_after = ["Early"]
"""
ORDERED = role("G", HOME) + role("H", 'preferred_owners = ["B"]\nauto_start = false') + ORDER


@pytest.mark.slow
@pytest.mark.parametrize(
    ("nodes", "roles", "steps", "expected"),
    [
        ("AB", RULED, "crash A", ("B", None)),
        ("ABC", RULED, "crash A", ("BC", True)),
        ("ABCD", ORDERED, "crash A", ("B", True)),
        ("ABCD", ORDERED, "crash B", ("A", True)),
        ("ABCD", ORDERED, "crash B; crash A", ("C", False)),
        ("AB", role("G", HOME + 'failback = "immediate"'), "drain A; resume A", ("A", True)),
        ("AB", role("G", HOME), "drain A; resume A", ("B", True)),
        ("AB", role("G", HOME), "fail G; fail G", ("B", False)),
        ("ABC", role("G", HOME), "fail G; fail G", ("C", True)),
        ("AB", role("G", HOME + "failover_threshold = 2"), "fail G; fail G", ("A", True)),
        ("AB", role("G", HOME), "crash A; start A; fail G", ("AB", None)),
        ("AB", role("G", HOME), "fail G; crash B", ("A", True)),
        ("AB", role("G", HOME), "kill G on A for good; kill G on B for good", ("B", False)),
        ("AB", role("G", HOME), "kill G on B for good; crash A", ("B", False)),
        ("AB", role("G", HOME), "kill G on B for good; reboot B; crash A", ("B", True)),
    ],
    ids=lambda value: "roles" if "[" in value else None,
)
def test_a_role_follows_the_rules_of_placement(nodes, roles, steps, expected):
    assert first_role(cluster_file(nodes, "disk", more=roles), steps) == expected


@pytest.mark.slow
def test_commits_can_wait_for_a_stalled_secondary_while_it_is_a_member():
    text = cluster_file("ABC", more=availability_group("AB") + HOME)
    found = {
        "".join(o.running[0]): o.services[0].runs for o in answer(text, "stall-disk B").outcomes
    }
    assert found == {"ABC": None, "AC": True}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("gap", "runs"), [(NO_DEPENDENCIES, True), (UNREAD_LOGS, True), ("another setting", None)]
)
def test_only_the_usual_gaps_of_a_capture_leave_a_role_known(gap, runs):
    config = parse_native(cluster_file("AB", "disk", more=role("G", "")), "cluster.toml")
    config = replace(config, unmodelled=(Unmodelled(gap, Touches.GROUPS, "it is missing"),))
    found = default_family().what_if(default_family().loaded(config), steps_in(["crash A"]))
    assert found.outcomes[0].services[0].runs is runs
    assert any("dependencies" in text for text in found.assumptions) == (gap == NO_DEPENDENCIES)


@pytest.mark.slow
@pytest.mark.parametrize(("threshold", "expected"), [(1, ("C", True)), (0, ("B", False))])
def test_a_role_moves_on_from_a_node_without_its_subnet(threshold, expected, tmp_path):
    nodes = ", ".join(f'{{name = "{n}", subnets = ["{s}"]}}' for n, s in ("Ax", "By", "Cx"))
    group = role("G", f"{HOME}failover_threshold = {threshold}")
    group = group.replace("}]", ', kind = "ip-address", subnet = "x"}]')
    text = cluster_file("ABC", None, "2012", more=group).replace(f"{[*'ABC']}", f"[{nodes}]")
    assert first_role(text, "crash A") == expected
    (tmp_path / "cluster.toml").write_text(text, encoding="utf-8")
    report = quorate.check(
        tmp_path / "cluster.toml", claims=["comes-back-after-crash"], fixes=False
    )
    assert report.results[0].verdict == ("proved on condition" if threshold else "refuted")
