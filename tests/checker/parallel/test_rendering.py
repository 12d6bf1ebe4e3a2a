"""Workers draw the counterexamples of the specs that only they have compiled."""

from dataclasses import replace
from pathlib import Path

import pytest

import quorate
from quorate.checker.deciding.solve import solve
from quorate.checker.parallel.run import Limits
from quorate.checker.query import Query
from quorate.checker.selection import Selection

CLUSTER = Path(__file__).parents[3] / "proofs" / "incidents" / "fence-race"


@pytest.mark.slow
def test_the_parent_needs_no_model_for_a_rendered_counterexample(monkeypatch):
    selection = Selection.of(quorate.load(CLUSTER), ("survives-partition(1)",))
    [result] = (r for r in solve(selection, Limits(processes=1, render=True)) if r.run)
    own = replace(result, rendered=None).run
    expected = (own.text, own.picture(), own.conclusion)
    monkeypatch.delattr(Query, "model")
    assert (result.run.text, result.run.picture(), result.run.conclusion) == expected
