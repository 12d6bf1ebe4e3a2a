"""A node that keeps leaving the cluster may be quarantined (rule M5)."""

import json

import pytest

import quorate
from quorate.checker.parallel.run import Limits
from tests.families.windows.what_if.clusters import cluster_file, running

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

FOUR = cluster_file("ABCD", "share")
FLAP = ["crash D", "start D"]


def repeated(steps, times):
    return "; ".join([steps] * times)


@pytest.mark.parametrize(
    "steps",
    [
        "crash D; start D",
        "freeze D; thaw D",
        "kill clussvc on D for good; start D",
        "isolate D; heal",
        "split D; heal",
        "stall-disk D; repair-disk D",
    ],
)
def test_the_third_ungraceful_exit_may_keep_a_node_out(steps):
    assert running(FOUR, repeated(steps, 2)) == {"ABCD"}
    assert running(FOUR, repeated(steps, 3)) == {"ABCD", "ABC"}


@pytest.mark.parametrize(
    ("steps", "outcomes"),
    [
        (repeated("reboot D", 3), {"ABCD"}),
        (repeated("stop D; start D", 3), {"ABCD"}),
        ("crash B; start B; crash C; start C; crash D; start D", {"ABCD"}),
        ("isolate D; crash D; start D; crash D; start D; heal", {"ABCD"}),
        ("crash D; start D; freeze D; thaw D; cut C D; heal", {"ABCD", "ABC"}),
        (repeated("crash C,D; start C,D", 3), {"ABCD", "ABC", "ABD"}),
    ],
)
def test_exits_are_counted_per_member_and_a_quarter_of_the_nodes_stay_out(steps, outcomes):
    assert running(FOUR, steps) == outcomes


def test_forced_quorum_starts_a_quarantined_node():
    steps = repeated("crash B; start B", 3) + "; lose-witness; crash A; force B"
    assert running(cluster_file("AB", "share"), steps) == {"B"}


@pytest.mark.parametrize(
    ("version", "threshold", "flaps", "survives"),
    [
        ("2016", 3, 3, False),
        ("2016", 3, 2, True),
        ("2012 R2", 3, 3, True),
        ("2022", 4, 3, True),
        ("2022", 1, 1, False),
        ("2022", 0, 1, False),
    ],
)
@pytest.mark.usefixtures("without_fixes")
def test_check_and_what_if_apply_the_same_threshold(tmp_path, version, threshold, flaps, survives):
    steps, path = [*FLAP * flaps, "crash A,B"], tmp_path / "c.toml"
    more = f"[failover]\nquarantine_threshold = {threshold}\n"
    more += f"[survives]\nwhat_if = [{{name = 's', steps = {steps}}}]"
    path.write_text(cluster_file("ABCD", "share", version, more=more), "utf-8")
    report = quorate.check(path, claims=["survives-steps(s)"], limits=Limits(60, 1))
    assert report.clusters[0].results[0].verdict == ("proved" if survives else "refuted")
    assert ("Windows quarantines D" in str(report.to_json())) is not survives
    assert ("If D is quarantined" in str(report.to_json())) is not survives
    if not survives:
        result = report.clusters[0].results[0]
        assert result.verdict_text in result.explanation().text()
    assert all(outcome.running for outcome in quorate.what_if(path, steps).outcomes) is survives


def test_a_cluster_that_does_not_need_the_quarantined_node_is_proved(tmp_path):
    more = f"[survives]\nwhat_if = [{{name = 's', steps = {[*FLAP * 3, 'crash A']}}}]"
    (path := tmp_path / "c.toml").write_text(FOUR + more, "utf-8")
    report = quorate.check(path, claims=["survives-steps(s)"], limits=Limits(60, 1))
    assert report.clusters[0].results[0].verdict == "proved"


@pytest.mark.parametrize(
    ("threshold", "state", "steps", "outcomes"),
    [
        (1, {}, FLAP, 2),
        (-1, {}, FLAP * 3, 1),
        (3, {"State": "Down", "StatusInformation": "Quarantined"}, ["start D"], 2),
        (3, {"State": "Down", "StatusInformation": 2}, ["start D"], 2),
        (3, {"State": "Down"}, ["start D"], 1),
    ],
)
def test_an_export_gives_the_threshold_and_the_state(tmp_path, threshold, state, steps, outcomes):
    nodes = [{"Name": name, "State": "Up", "NodeWeight": 1} for name in "ABCD"]
    nodes[-1] |= state
    export = {
        "Cluster": {"Name": "C1", "ClusterFunctionalLevel": 9, "QuarantineThreshold": threshold},
        "Nodes": nodes,
        "Quorum": {"QuorumType": "Majority", "QuorumResource": None},
    }
    (path := tmp_path / "c.json").write_text(json.dumps(export), "utf-8")
    assert len(quorate.what_if(path, steps, now=True).outcomes) == outcomes
