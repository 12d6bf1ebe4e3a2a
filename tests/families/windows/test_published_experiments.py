"""Compares `what-if` with published experiments on real Windows clusters."""

import tomllib
from dataclasses import replace
from pathlib import Path

import pytest

from quorate.checker.faults import steps_in
from quorate.checker.installed import default_family
from quorate.families.windows.config.steps import Snapshot
from quorate.families.windows.readers import read_cluster
from tests.families.windows.what_if.clusters import summaries

ROOT = Path(__file__).parents[3]
FOLDER = ROOT / "tests/testdata/windows-experiments"
EXPERIMENTS = tomllib.loads((FOLDER / "experiments.toml").read_text("utf-8"))["experiments"]


@pytest.mark.slow
@pytest.mark.parametrize("experiment", EXPERIMENTS, ids=range(1, len(EXPERIMENTS) + 1))
def test_what_if_gives_the_recorded_answer(experiment):
    windows, config = default_family(), read_cluster(FOLDER / experiment["file"])
    if voter := experiment.get("only_voter"):
        nodes = config.cluster.node_names
        weights = tuple((node, node == voter) for node in nodes)
        config = replace(config, now=Snapshot(frozenset(nodes), weights=weights))
    steps = experiment["steps"].split("; ")
    result = windows.what_if(windows.loaded(config), steps_in(steps), now=bool(voter))
    assert summaries(result) == {*experiment.get("answer", [experiment["observed"]])}


def allows(answer, observed):
    if not answer.endswith("?"):
        return answer == observed
    members, owners = answer.split(":")
    seen, owner = observed.split(":")
    return members == seen and (owner == "-" or owner in owners)


def test_the_manual_says_how_many_agree():
    inexact = [e for e in EXPERIMENTS if "answer" in e]
    allowed = sum(any(allows(answer, e["observed"]) for answer in e["answer"]) for e in inexact)
    assert (
        f"gives exactly the observed result for {len(EXPERIMENTS) - len(inexact)}, includes it "
        f"among several possibilities for {allowed}, and differs for {len(inexact) - allowed}."
    ) in (ROOT / "docs/extending/windows-inferences.md").read_text("utf-8")
