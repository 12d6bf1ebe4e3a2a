"""`--solve-for` gives the published formulas of threshold protocols, tested at larger sizes."""

from pathlib import Path

import pytest

import quorate as q
from quorate.checker.specs import solving, thresholds
from tests.sweeping import more

pytestmark = pytest.mark.slow

SPECS = Path(__file__).with_name("thresholds")


def solved(name, constants):
    report = q.check(SPECS / f"{name}.py", solve_for=constants.split(","))
    (data,) = report.to_json()
    return data, " ".join(report.clusters[0].report.scope)


@pytest.mark.parametrize(
    ("name", "constants", "formula"),
    [
        ("echo", "f,quorum", "2 * quorum > len(Node) + f"),
        ("candidates", "quorum", "2 * quorum > len(Node)"),
        *more([("masking", "f,quorum", "2 * quorum > len(Node) + 2 * f")]),
    ],
)
def test_the_formula_has_a_counterexample_on_its_boundary_in_a_large_cluster(
    name, constants, formula
):
    data, remarks = solved(name, constants)
    assert data["safe_if"].split(" and ")[0] == formula
    ((values, size),) = [(miss["constants"], miss["sizes"]["Node"]) for miss in data["needed"]]
    assert size >= 7
    assert eval(formula.replace(">", "=="), {**values, "Node": range(size)})
    assert "is needed" in remarks


def test_a_formula_that_is_proved_only_for_the_listed_size_names_that_size(monkeypatch):
    monkeypatch.setattr(solving.Solver, "_is_general", lambda *_: False)
    data, _ = solved("echo", "f,quorum")
    assert data["safe_if"] == "2 * quorum > len(Node) + f and quorum >= 1 and len(Node) in [4]"


def test_a_formula_that_no_large_cluster_confirms_is_not_called_needed(monkeypatch):
    monkeypatch.setattr(thresholds, "near_miss", lambda *_: None)
    data, remarks = solved("echo", "f,quorum")
    assert data["needed"][0]["is_only_for_small_sizes"]
    assert "is needed" not in remarks
    assert "may be too strict" in remarks
