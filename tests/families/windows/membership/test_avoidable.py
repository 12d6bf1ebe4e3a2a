"""A limit becomes a warning if a better design of the same shape survives the faults."""

from pathlib import Path

import pytest

import quorate
from quorate.families.windows.config.best_design import improvements
from quorate.families.windows.family import Windows
from quorate.families.windows.readers import parse_native
from tests.families.windows.two_sites import STATIC, campus, two_sites

pytestmark = pytest.mark.usefixtures("asked_once", "without_fixes")

TWO = "survives-two-harmless-faults"
PATCHING = ["planned stop", "crash"]
RACKS = campus("two").replace("campus = true", "").replace(" }", ', fault_domain = "site" }')
FOUR_COPIES = "recreate V with four-way-mirror resiliency across both racks"

AVOIDABLE = {
    "voteless nodes": (two_sites("10+10"), PATCHING, "give A2 and B2 one vote each"),
    "unequal sites": (two_sites("100+10"), PATCHING, "give A2 and B2 one vote each"),
    "two copies": (two_sites(more=campus("two")), PATCHING, FOUR_COPIES),
    "an undeclared campus": (two_sites(more=RACKS), PATCHING, FOUR_COPIES),
    "static votes": (two_sites(more=STATIC), ["site failure: A", "crash"], "enable dynamic quorum"),
    "a three-node pool": (
        two_sites("11+1", f'pool = "P"\n{STATIC}', manual=True),
        ["crash", "witness failure"],
        "enable dynamic quorum",
    ),
    "a witness in the manual site": (
        two_sites("11+0", 'witness.site = "B"', manual=True, witness="file-share"),
        ["crash", "site failure: B"],
        "move the witness to A",
    ),
    "an isolated node under Disk Only": (
        two_sites("11+0", manual=True, witness="disk-only"),
        ["isolation"],
        "switch to Node and Disk Majority",
    ),
}


def refuted(folder, text, name=TWO):
    (folder / "c.toml").write_text(text)
    results = quorate.check(folder / "c.toml", claims=[name]).results
    [result] = [result for result in results if result.counterexample]
    return result


@pytest.mark.slow
@pytest.mark.parametrize("case", AVOIDABLE)
def test_the_warning_shows_avoidable_faults_and_their_remedy(tmp_path, case):
    text, actions, remedy = AVOIDABLE[case]
    result = refuted(tmp_path, text, TWO if actions[1:] else "survives-isolation(1)")
    assert result.mark.value == "warning"
    assert [step.action for step in result.counterexample.steps] == actions
    assert result.claim.remedy == f"To survive this, {remedy}."


@pytest.mark.slow
@pytest.mark.parametrize(
    "design",
    [("1+1", STATIC), ("1+1", campus("two")), ("110+11", "")],
    ids=["static", "pool", "3+2"],
)
def test_a_setting_that_costs_nothing_keeps_the_limit(tmp_path, design):
    assert refuted(tmp_path, two_sites(*design)).mark.value == "limit"


@pytest.mark.slow
def test_a_failed_search_earns_no_limit(tmp_path, monkeypatch):
    monkeypatch.setattr(Windows, "avoidable", lambda *_: 1 / 0)
    assert refuted(tmp_path, two_sites("1+1")).mark.value == "warning"


def test_the_recommended_designs_need_no_search():
    texts = {name: example.text for name, example in Windows().examples().items()}
    for file in (Path(__file__).parents[4] / "proofs/windows/architectures").glob("*.toml"):
        texts[file.stem] = file.read_text(encoding="utf-8")
    clusters = {name: parse_native(text, "c.toml").cluster for name, text in texts.items()}
    assert [name for name in clusters if any(improvements(clusters[name]))] == ["sql-no-witness"]
