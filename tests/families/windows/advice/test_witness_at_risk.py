"""A risk that takes the witness and some nodes down does not affect a witness elsewhere. If nothing
helps with one failure, advice about the others is still given."""

import re
from dataclasses import replace

import pytest
from hypothesis import given

from quorate.families.windows.config import check_exposure, exposure_after
from quorate.families.windows.readers import parse_native
from tests.corpus.random_exposures import exposed
from tests.families.windows.advice.advising import advice_for, of_quorum, one_decision_away
from tests.sweeping import examples, more

pytestmark = pytest.mark.usefixtures("asked_once")

APART = (
    "replace the witness with a file share witness outside all sites "
    "(where feed does not take it down)"
)
RISK, SITE = "survives-risk(feed)", "survives-site(1)"
BOTH = "survives-crash-then-crash-then-crash-then-crash"


def rooms(survives):
    """Two rooms, with a disk in the first, and a power feed for this room."""
    text = f"""
        version = "2008"
        sites = ["X", "Y"]
        nodes = [{{ name = "A", site = "X" }}, {{ name = "B", site = "Y" }}]
        quorum.mode = "node-and-disk-majority"
        witness = {{ name = "Q", site = "X" }}
        risks = [{{ name = "feed", nodes = ["A"], witness = true }}]
        [survives]
        crash = 0
        isolation = 0
        witness = 0
        any_two = false
        {survives}
    """
    return parse_native(text, "rooms.toml")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("survives", "repaired", "left"),
    [
        *more([("site = 1", {RISK, SITE}, [])]),
        (f"site = 1\nin_order = [{{ faults = {['crash'] * 4} }}]", {RISK, SITE}, [BOTH]),
    ],
)
def test_a_witness_that_is_put_elsewhere_stands_outside_the_risk(survives, repaired, left):
    advice = advice_for(rooms(survives))
    first = advice.repairs[0]
    assert first.decisions == (APART,)
    assert first.repaired == repaired
    assert first.verdicts[RISK] == ("REFUTED in 2 steps", "PROVED")
    assert re.search(r'\+ +risks = \[{ name = "feed", nodes = \["A"\] }\]', first.patch)
    assert advice.not_helped == left


def test_a_share_outside_all_sites_is_moved_only_if_a_risk_takes_it_down(golden):
    imported = rooms("")
    [apart] = of_quorum(imported).values()
    named = replace(apart, witness=replace(apart.witness, name="W"))
    assert [*of_quorum(named)] == []
    golden([*of_quorum(named, imported.exposure.risks)])


@pytest.mark.slow
@examples(30)
@given(exposed())
def test_the_file_of_what_is_advised_can_be_read(case):
    cluster, exposure = case
    for changed in one_decision_away(cluster).values():
        check_exposure(exposure_after(exposure, cluster, changed), changed)
