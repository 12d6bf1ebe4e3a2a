"""The wait for a new membership, and the timers that shorten it."""

import pytest

from quorate.checker.faults import steps_in
from quorate.checker.objectives import Estimate
from quorate.checker.results import Mark
from quorate.checker.waits import Wait
from tests.families.corosync.editing import conf, device
from tests.families.corosync.waiting import load, unusual


@pytest.mark.parametrize(
    ("text", "step", "expected"),
    [
        (conf(3), "crash n1", (3.65, 9.03)),
        (conf(3), "shutdown n1", (0, 0)),
        (conf(3), "kill corosync on n1", None),
        (
            conf(4, totem="token: 1000\ntoken_coefficient: 125\nconsensus: 5000"),
            "isolate n2",
            (1.25, 7.25),
        ),
        (conf(2, quorum=device()), "crash n1", (3, 37.6)),
        (conf(2, quorum=device()), "lose-witness", (0, 0)),
    ],
    ids=range(6),
)
def test_the_time_to_a_new_membership(tmp_path, text, step, expected):
    loaded = load(tmp_path, {"corosync.conf": text})
    wait = Wait.either(
        outcome.wait for outcome in loaded.family.what_if(loaded, steps_in([step])).outcomes
    )
    assert (wait.least, wait.most) == (expected or (0, 0))
    assert bool(wait.unknown) == (expected != (0, 0))


def test_corosync_alone_has_no_takeover_time(tmp_path):
    estimate = Estimate(load(tmp_path, {"corosync.conf": conf(3)}))
    assert {one.to_json()["wait"]["most_seconds"] for one in estimate.takeovers} == {None}
    assert "new membership" in estimate.summary()
    assert estimate.marked(Mark.UNKNOWN) == ["takeover-objective"]


@pytest.mark.parametrize(("token", "settings"), [(3000000, ["totem.token"]), (30000, [])])
def test_a_token_in_the_wrong_unit_gets_one_warning(tmp_path, token, settings):
    assert unusual(load(tmp_path, {"corosync.conf": conf(3, totem=f"token: {token}")})) == settings


def test_consensus_follows_a_shorter_token(tmp_path):
    loaded = load(tmp_path, {"corosync.conf": conf(3, totem="token: 10000\nconsensus: 12000")})
    (edit, _), _ = loaded.family.objective_edits(loaded.config)
    assert edit.decision == "set totem.token to 5000 and totem.consensus to 6780"
    assert "totem.token: 5000" in loaded.family.dump(edit.config)


@pytest.mark.parametrize("timer", ["join: 6000", "token_retransmit: 2000"])
def test_the_token_stays_above_the_other_timers(tmp_path, timer):
    loaded = load(tmp_path, {"corosync.conf": conf(3, totem=f"token: 30000\n{timer}")})
    edits = loaded.family.objective_edits(loaded.config)
    assert [edit.config.base_token_ms for edit, _ in edits] == [20000, 10000]
