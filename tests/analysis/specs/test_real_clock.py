"""A solved condition relies neither on the end of the clock nor on whole ticks."""

import pytest

import quorate as q
from quorate.engines.arithmetic.races import RaceSearch
from quorate.engines.arithmetic.steps import GaveUp
from tests.sweeping import more

pytestmark = pytest.mark.slow

LEASE = """
from typing import Annotated

import quorate as q

class Lease(q.Spec):
    ttl: q.Const[int] = 30
    hold: q.Const[int] = 25
    most: q.Const[int] = 60
    now: {clock} = 0
    ticks_left: int = 60
    granted: int | None = None
    taken: bool = False

    @q.action
    def tick(self):
        {tick}

    @q.action
    def grant(self):
        q.require(self.granted is None)
        self.granted = self.now

    @q.action
    def take(self):
        q.require(self.granted is not None and self.now > self.granted + self.ttl)
        {take}
        self.taken = True

    @q.always
    def exclusive(self):
        return not (self.taken and self.granted is not None and self.now < self.granted + {hold})

    {more}
"""
RETRIES = """
import quorate as q

class Retries(q.Spec):
    wait: q.Const[int] = 2
    hold: q.Const[int] = 6
    retries: q.Const[int] = 3
    now: q.Clock = 0
    tried_at: int = 0
    tries: int = 0

    @q.action
    def tick(self):
        self.now += 1

    @q.action
    def retry(self):
        q.require(self.tries < self.retries and self.now > self.tried_at + self.wait)
        self.tries, self.tried_at = self.tries + 1, self.now

    @q.always
    def outlasts_the_holder(self):
        return self.tries < self.retries or self.now >= self.hold
"""
TICK = "self.now += 1"
ENDS = [
    ({"tick": f"q.require(self.now < 60); {TICK}"}, "at now = 60; remove the guard self.now < 60"),
    ({"take": "q.require(self.now <= 60)"}, "at now = 60; remove the guard self.now <= 60"),
    ({"take": "q.require(self.now >= self.ttl and self.now <= 60)"}, "the guard self.now <= 60"),
    *more(
        [
            (
                {
                    "clock": "Annotated[q.Clock, q.Range(0, 60)]",
                    "tick": "self.now = min(self.now + 1, 60)",
                },
                "at now = 60; remove its q.Range",
            ),
            ({"tick": f"q.require(self.now < self.most); {TICK}"}, "self.now < self.most"),
            (
                {"tick": f"q.require(self.ticks_left > 0); self.ticks_left -= 1; {TICK}"},
                "remove the limit on ticks_left",
            ),
            (
                {"more": "@q.constraint\n    def early(self): return self.now < 60"},
                "remove the constraint early",
            ),
        ]
    ),
]


@pytest.fixture
def lease(tmp_path):
    def written(**parts):
        usual = {"clock": "q.Clock", "tick": TICK, "hold": "self.hold", "take": "", "more": ""}
        (tmp_path / "lease.py").write_text(LEASE.format(**usual | parts), encoding="utf-8")
        return tmp_path / "lease.py"

    return written


def solved(path, names, seconds=20):
    report = q.check(path, solve_for=names.split(","), limits=q.Limits(seconds=seconds))
    (data,) = report.to_json()
    assert ("whole ticks" in report.results[0].condition) == data["whole_ticks"]
    return data["safe_if"].split(" and ")[0], data["whole_ticks"]


@pytest.mark.parametrize(("parts", "remedy"), ENDS)
def test_a_clock_with_an_end_gives_no_condition(lease, parts, remedy):
    report = q.check(lease(**parts), solve_for=["ttl", "hold"], limits=q.Limits(seconds=4))
    assert (report.exit_code, report.clusters[0].safe_if) == (3, None)
    assert remedy in report.results[0].reason


@pytest.mark.parametrize(("ttl", "hold", "is_said"), [(100, 120, True), (30, 25, False)])
def test_a_check_says_if_the_clock_ends_before_a_timer(lease, ttl, hold, is_said):
    path = lease(**ENDS[0][0])
    report = q.check(path, claims="exclusive", constants={"ttl": ttl, "hold": hold})
    assert ("the end of the clock at now = 60" in report.results[0].condition) == is_said


@pytest.mark.parametrize(
    ("parts", "names", "expected"),
    [
        ({}, "ttl,hold", ("hold <= ttl", False)),
        ({}, "hold", ("hold <= 30", False)),
        ({"hold": "self.hold + 3"}, "ttl,hold", ("hold + 1 < ttl", True)),
        *more(
            [
                ({"hold": "2 * self.hold"}, "ttl,hold", ("2 * hold <= ttl", False)),
                ({"hold": "self.hold + 1"}, "ttl,hold", ("hold <= ttl", True)),
                ({"hold": "self.most * self.hold"}, "ttl,hold", ("60 * hold <= ttl", False)),
                ({"tick": "self.now += 2"}, "hold", ("hold <= 32", True)),
            ]
        ),
    ],
)
def test_a_condition_holds_for_any_tick_or_says_that_it_does_not(lease, parts, names, expected):
    assert solved(lease(**parts), names) == expected


def test_a_count_of_strict_timeouts_is_not_proved_for_a_finer_tick(tmp_path):
    (path := tmp_path / "retries.py").write_text(RETRIES, encoding="utf-8")
    assert solved(path, "retries", seconds=8) == ("retries >= 2", True)


def test_the_slack_of_a_whole_tick_is_really_unsafe(lease):
    verdicts = [
        q.check(lease(), claims="exclusive", constants={"ttl": 3 * scale, "hold": 4 * scale})
        for scale in (1, 2)
    ]
    assert [report.exit_code for report in verdicts] == [0, 1]


def test_an_alternative_that_stops_the_clock_is_dropped(lease):
    is_free = "self.granted is None or self.now >= self.granted + self.hold"
    path = lease(tick=f"q.require({is_free} or self.now < self.granted + self.most); {TICK}")
    assert solved(path, "ttl,hold,most") == ("hold <= ttl", False)


def test_running_out_of_time_does_not_show_that_time_passes(lease, monkeypatch):
    def give_up(*_):
        raise GaveUp

    monkeypatch.setattr(RaceSearch, "has_race", give_up)
    report = q.check(lease(), solve_for=["ttl", "hold"], limits=q.Limits(seconds=20))
    assert report.exit_code == 3
    assert "time was not seen to pass" in report.results[0].reason
