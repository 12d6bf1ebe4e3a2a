"""A witness on a guest of the same cluster goes down with the node that runs the guest."""

from dataclasses import replace

import pytest

from quorate.checker.faults import steps_in
from quorate.families.windows.config.steps import Snapshot
from tests.families.windows.what_if.clusters import answer, cluster_file, running


def hosting(nodes="AB", keys="", more=""):
    guest = f"""{more}
[[groups]]
name = "FS"
resources = [
    {{ name = "D", kind = "disk" }},
    {{ name = "VM", kind = "virtual-machine", depends_on = "[D]", writes_to = ["D"]{keys} }},
]"""
    return cluster_file(nodes, "share", more=guest).replace('"W"', r"'\\FS\witness'")


def test_the_outcome_depends_on_the_node_of_the_guest():
    result = answer(hosting(), "crash B")
    up, down = result.outcomes
    assert (up.running, up.wait.most, down.running) == ([["A"]], 0, [])
    assert down.data["example"][-1].endswith("FS runs on B")
    assert result.depends_on == ["where the witness's file server FS runs"]


@pytest.mark.slow
@pytest.mark.parametrize("step", ["crash A", "isolate A", "lose-site East", "split East West"])
def test_the_outcomes_are_those_of_a_witness_on_each_node(step):
    fixed = (cluster_file("AB CD", "share", on=f'on_node = "{node}"') for node in "ABCD")
    assert running(hosting("AB CD"), step) == set().union(*(running(text, step) for text in fixed))


def test_a_known_owner_decides():
    pinned = hosting(keys=', possible_owners = ["A"]')
    assert (running(pinned, "crash A"), running(pinned, "crash B")) == ({""}, {"A"})
    loaded = answer(hosting(), "").loaded
    now = Snapshot(frozenset("AB"), owners=(("FS", "B", False),))
    loaded = replace(loaded, config=replace(loaded.config, now=now))
    [outcome] = loaded.family.what_if(loaded, steps_in(["crash B"]), now=True).outcomes
    assert not outcome.running


@pytest.mark.parametrize("steps", ["shutdown A", "crash A; crash B"])
def test_a_guest_that_may_have_moved_leaves_the_answer_unknown(steps):
    assert "does not follow" in answer(hosting("ABC"), steps).reason


def test_a_guest_that_loses_its_storage_leaves_the_answer_unknown():
    text = hosting("A B", more='[[storage]]\nname = "D"\nsites = ["East"]')
    assert "can stop although" in answer(text, "lose-site East").reason
