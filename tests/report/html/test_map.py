"""The map, the table of faults and the claims of one page say the same."""

import json
import pickle
from dataclasses import replace

import pytest

import quorate
from quorate.checker.failures import Parts
from quorate.checker.installed import family_named
from quorate.checker.layout import Layout, PlacedNode, PlacedWitness
from quorate.report import faults
from quorate.report.faults import Fate, single_faults
from quorate.report.html.cluster_map import Verdict
from quorate.report.html.review import ReviewBuilder
from quorate.report.html.survey import survey
from quorate.report.text import check, summary
from quorate.report.text.what_if import Service, WhatIf, WhatIfOutcome
from quorate.workers import pool
from tests.report.html.mapped import EXAMPLES, ROOMS, reviewed

pytestmark = pytest.mark.usefixtures("asked_once")

STOPPED = {Fate.STOPS, Fate.CUT_OFF}
TWO_SITES = Layout(
    [PlacedNode("a", "east"), PlacedNode("b", "west")],
    ["east", "west", "empty"],
    {"line": ("west", "east")},
    PlacedWitness("QDevice", "east"),
)


def test_a_worker_can_return_its_family_after_a_gallery_was_drawn():
    family = family_named("windows")
    assert family.chapters == pickle.loads(pickle.dumps(family)).chapters


def test_each_part_has_its_faults():
    assert [fault.step for fault in single_faults(TWO_SITES)] == [
        *("lose-site east", "split east", "lose-site west", "split west"),
        *("lose-link line", "lose-witness"),
        *("crash a", "shutdown a", "isolate a", "crash b", "shutdown b", "isolate b"),
    ]
    with_witness = [fault.step for fault in single_faults(TWO_SITES) if fault.takes_witness]
    assert with_witness == ["lose-site east", "lose-witness"]


@pytest.mark.parametrize(
    ("endings", "text", "mark"),
    [
        ([([["b"]], True)], "cluster is up", "pass"),
        ([([["b"]], None)], "a guest may fail", "warning"),
        ([([["b"]], False)], "a guest fails", "fail"),
        ([([["a"]], True)], "cluster is up only on an isolated node", "fail"),
        ([([["b"]], True), ([], False)], "worst case: cluster is down", "fail"),
        ([([["a"], ["b"]], True)], "split brain", "fail"),
        ([], "unknown", "unknown"),
    ],
)
def test_only_a_cluster_that_surely_runs_all_roles_passes(endings, text, mark):
    [isolation] = (fault for fault in single_faults(TWO_SITES) if fault.step == "isolate a")
    outcomes = [
        WhatIfOutcome(running, "", services=[Service("web", (), "", runs)])
        for running, runs in endings
    ]
    verdict = Verdict.of(WhatIf(None, (), outcomes), (isolation,))
    assert (verdict.text("guest"), verdict.mark) == (text, mark)


@pytest.mark.parametrize("name", [*EXAMPLES, "rooms"])
@pytest.mark.slow
def test_map_table_claims_and_terminal_agree(name):
    done, text = reviewed(name)
    assert_agrees_with_terminal(done, text)
    cluster_map = done.review.map
    assert not cluster_map.as_it_is.left_out
    assert len(json.dumps(cluster_map.data())) < 100_000

    data, table = cluster_map.data(), {row.step: row.verdict for row in cluster_map.rows}
    view = data["views"][0]
    offered = cluster_map.as_it_is.faults
    for fault in offered:
        key = ",".join(str(offered.index(one)) for one in fault.alone)
        shown = data["shared"][view["answers"][key]]
        assert shown["verdict"].lower() == table[fault.step].text(cluster_map.service)

    compared = 0
    for result in done.review.results:
        word = {
            "survives-crash(1)": "crash ",
            "survives-isolation(1)": "isolate ",
            "survives-witness(1)": "lose-witness",
            "survives-site(1)": "lose-site ",
        }.get(result.title)
        fates = {verdict.fate for step, verdict in table.items() if word and step.startswith(word)}
        if fates and result.is_proved:
            assert not fates & STOPPED, result.title
        elif fates and result.counterexample is not None:
            assert fates & STOPPED, (result.title, [row.summary for row in cluster_map.rows])
        compared += bool(fates)
    assert compared


@pytest.mark.parametrize(
    ("name", "noun"),
    [
        ("availability-group", "role"),
        ("pacemaker-drbd", "resource"),
        ("proxmox-pair", "guest"),
        ("patroni-synchronous", "service"),
    ],
)
@pytest.mark.slow
def test_the_map_uses_the_vendors_word_for_a_workload(name, noun):
    assert f"the {noun} may be running on that node" in reviewed(name)[1]


@pytest.mark.slow
def test_the_advised_change_is_asked_too_and_each_counterexample_is_played():
    done, _ = reviewed("rooms")
    cluster_map = done.review.map
    [crash] = (fault for fault in cluster_map.as_it_is.faults if fault.step == "crash ash")
    before, after = (Verdict.of(s.answers[crash,], (crash,)) for s in cluster_map.surveys)
    assert (before.text("service"), after.text("service")) == ("cluster is down", "cluster is up")
    assert [replay.anchor for replay in cluster_map.replays] == [r.anchor for r in done.review.runs]


def assert_agrees_with_terminal(done, text):
    word, _, counts = summary.verdict_line([done.checked.report], detailed=True).partition(":")
    assert f"<strong>{word}</strong>{counts}</p>" in text
    short, verbose = [*summary.lines(done.checked.report)], [*check.lines(done.checked)]
    for label in ("fail", "unknown", "warning", "only if", "skipped", "advice", "default"):
        printed = short if label == "skipped" else verbose
        count = sum(line.lower().startswith(f"{label} ") for line in printed)
        assert text.count(f'<span class="mark">{label}</span>') == count, label


@pytest.mark.slow
def test_the_map_opens_on_a_failure_even_if_it_cannot_draw_it(monkeypatch):
    done, text = reviewed("rooms")
    assert "Fix: " in text.partition("</header>")[0]
    monkeypatch.setattr(type(done.checked.loaded.family), "states", lambda *_: [])
    undrawn = ReviewBuilder(done.checked, done.review.advice, None, 0, Parts([])).review()
    for review, is_drawn in ((done.review, True), (undrawn, False)):
        first = review.map.replays[0]
        assert (first.anchor, first.is_drawn) == (review.map.opening, is_drawn)
        assert first.headline == review.report.findings[0].text


@pytest.mark.slow
def test_a_large_cluster_has_pairs_of_few_nodes_and_says_so(tmp_path, monkeypatch):
    nodes = "".join(
        f"node {{\nname: n{n}\nnodeid: {n}\nring0_addr: 192.0.2.{n}\n}}\n" for n in range(1, 10)
    )
    path = tmp_path / "corosync.conf"
    quorum = "quorum {\nprovider: corosync_votequorum\n}\n"
    path.write_text(f"totem {{\nversion: 2\ncluster_name: c\n}}\nnodelist {{\n{nodes}}}\n{quorum}")
    loaded = quorate.load(path)
    layout = replace(loaded.family.layout(loaded.config), partial_faults=())
    monkeypatch.setattr("quorate.report.html.survey.MOST_FURTHER", 9)
    found = survey(loaded, layout, 600, 1)
    assert {fault.part for pair in found.answers if pair[1:] for fault in pair} == {"n1", "n2"}
    assert found.left_out == (
        "Nodes are grouped by site, vote count and whether they host services. "
        "Fault pairs cover only the first 2 nodes of each group. "
        "To limit build time and size, this page includes 13 of 27 single faults "
        "and 2 of 18 pairs."
    )
    without_time = replace(reviewed("rooms")[0].review.map, as_it_is=survey(loaded, layout, 0, 1))
    assert without_time.rows == []
    assert json.dumps([*without_time.data()["views"][0]["answers"]]) == '[""]'


@pytest.fixture
def two_nodes(tmp_path):
    path = tmp_path / "corosync.conf"
    path.write_text(ROOMS, encoding="utf-8")
    loaded = quorate.load(path)
    return loaded, replace(loaded.family.layout(loaded.config), partial_faults=())


def test_partial_faults_are_asked_singly_and_a_thaw_follows_its_freeze(two_nodes, monkeypatch):
    monkeypatch.setattr(faults, "_asked", lambda *_: "not simulated")
    monkeypatch.setattr(pool, "map_unordered", workers_that_take(0))
    nodes, programs = [PlacedNode("a"), PlacedNode("b")], {"etcd": {"b"}}
    layout = Layout(nodes, partial_faults=["freeze", "cut", "kill"], programs=programs)
    asked = survey(two_nodes[0], layout, 30, 1).answers
    assert {"; ".join(f.step for f in own) for own in asked if any(f.is_partial for f in own)} == {
        *("freeze a", "freeze a; thaw a", "freeze b", "freeze b; thaw b"),
        *("disconnect a b", "kill etcd on b"),
    }


def test_four_nodes_have_three_crashes_in_every_order(two_nodes, monkeypatch):
    monkeypatch.setattr(faults, "_asked", lambda *_: "not simulated")
    monkeypatch.setattr(pool, "map_unordered", workers_that_take(0))
    found = survey(two_nodes[0], Layout([*map(PlacedNode, "abcd")]), 600, 1)
    assert (sum(len(own) == 3 for own in found.answers), found.left_out) == (24, "")


def workers_that_take(cpu_seconds, order=list):
    def run(function, tasks, *_):
        return order([(n, (function(task)[0], cpu_seconds)) for n, task in enumerate(tasks)])

    return run


def test_the_speed_and_order_of_the_workers_do_not_change_the_map(two_nodes, monkeypatch):
    monkeypatch.setattr("quorate.report.html.survey.work_per_answer", lambda *_: 10)
    monkeypatch.setattr(pool, "map_unordered", workers_that_take(0))
    fast = survey(*two_nodes, 20, 1)
    monkeypatch.setattr(pool, "map_unordered", workers_that_take(19, reversed))
    slow = survey(*two_nodes, 20, 8)
    assert [*fast.answers.items()] == [*slow.answers.items()]
    assert slow.left_out.endswith("includes 4 of 6 single faults and 2 of 18 pairs.")


def test_a_map_that_takes_far_longer_than_estimated_stops_and_says_so(two_nodes, monkeypatch):
    monkeypatch.setattr(pool, "map_unordered", workers_that_take(19))
    assert survey(*two_nodes, 20, 1).left_out.endswith(
        "includes 6 of 6 single faults and 4 of 18 pairs. "
        "The map reached its CPU time limit, so rebuilding it may include different faults."
    )


@pytest.mark.slow
def test_the_table_names_second_faults_as_it_names_its_rows():
    rows = {row.step: row for row in reviewed("corosync-qdevice")[0].review.map.rows}
    crash = next(row for step, row in rows.items() if step.startswith("crash"))
    assert "The QDevice fails." in crash.fatal
    assert crash.title in rows["lose-witness"].fatal
