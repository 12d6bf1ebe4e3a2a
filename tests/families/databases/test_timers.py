"""Timers that must fit together, and assumptions that what-if steps can break."""

import pytest

import quorate
from benchmarks.databases import member_list, patroni_files
from quorate.checker.faults import steps_in
from tests.families.databases.inputs import (
    SENTINEL,
    added,
    conditions,
    listing,
    notes,
    objections,
)
from tests.oracles.database_files import ETCD, PATRONI, changed

REDIS_PAIR = SENTINEL | {"h3/redis.conf": None}
MASTER, REPLICA = "192.0.2.1", "192.0.2.2"


def pair(running="", watchdog="{}", hosts=5):
    files = added(patroni_files(hosts, running), f"watchdog: {watchdog}", "patroni.yml")
    return files | {f"h{n}/patroni.yml": None for n in (3, 4, 5)} | listing("Leader", "Replica")


def writers(loaded, *steps):
    answer = loaded.family.what_if(loaded, steps_in(steps))
    return {",".join(n for side in outcome.running for n in side) for outcome in answer.outcomes}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("ttl", "margin", "fits"),
    [(30, -1, False), (41, -1, False), (42, -1, True), (30, 10, False), (30, 5, True)],
)
def test_failsafe_mode_needs_a_watchdog_that_outlasts_the_retries(load, ttl, margin, fits):
    running = f"failsafe_mode: true\nttl: {ttl}"
    loaded = load(pair(running, f"{{mode: required, safety_margin: {margin}}}"))
    assert ("10 + 10 = 20 s" in notes(loaded).get("early-watchdog", "")) is not fits
    assert writers(loaded, "crash h3,h4,h5") == {"h1" if fits else ""}
    automatic = load(pair(running, f"{{safety_margin: {margin}}}"))
    assert ("early-automatic-watchdog" in notes(automatic)) is not fits


@pytest.mark.slow
@pytest.mark.parametrize(("election", "fits"), [(5000, True), (10000, False)])
def test_a_slow_election_can_move_the_primary(load, election, fits):
    loaded = load(changed(PATRONI, "*/etcd.yml", {"election-timeout": election}))
    assert ("slow-etcd-election" in notes(loaded)) is not fits
    for step in ("crash db3", "kill etcd on db3 for good"):
        assert ("db2" in writers(loaded, step)) is not fits


@pytest.mark.parametrize(
    ("election", "reason"),
    [("5s", "no unit"), (0, "positive"), (400, "5 x 0.1 = 0.5 s"), (60000, "(60 s) exceeds")],
)
def test_timers_that_etcd_rejects_do_not_pass(load, election, reason):
    assert reason in objections(load(changed(ETCD, "*/etcd.yml", {"election-timeout": election})))


@pytest.mark.parametrize(("milliseconds", "fits"), [(500, False), (2000, True)])
def test_a_short_down_after_is_a_warning(load, milliseconds, fits):
    line = f"sentinel down-after-milliseconds shop {milliseconds}"
    assert ("short-down-after" in notes(load(added(SENTINEL, line, "sentinel.conf")))) is not fits


def test_quorum_mode_needs_evidence_of_patroni_4(load):
    files = patroni_files(2, "synchronous_mode: quorum")
    assert "4.0 or later" in conditions(load(files))
    assert "4.0" not in conditions(load(files | listing("Leader", "Quorum Standby")))


@pytest.mark.slow
def test_sentinel_may_skip_a_replica_until_it_reconnects(load):
    loaded, cut, crash = load(REDIS_PAIR), f"cut {MASTER} {REPLICA}", f"crash {MASTER}"
    assert writers(loaded, cut, crash) == {REPLICA, ""}
    assert writers(loaded, f"isolate {REPLICA}", crash, "heal") == {REPLICA, ""}
    assert writers(loaded, cut, "heal", crash) == {REPLICA}


@pytest.mark.slow
def test_patroni_may_skip_a_replica_until_it_catches_up(load):
    loaded = load(pair(hosts=3))
    assert writers(loaded, "crash h2", "crash h1", "start h2") == {"h2", ""}
    assert writers(loaded, "crash h2", "start h2", "crash h1") == {"h2"}


@pytest.mark.slow
@pytest.mark.usefixtures("without_fixes")
def test_steps_whose_timing_matters_are_not_proved(folder):
    steps = [f"cut {MASTER} {REPLICA}", f"crash {MASTER}"]
    text = f"[survives]\nwhat_if = [{{name = 'a', steps = {steps}}}]"
    report = quorate.check(folder(REDIS_PAIR | {"a.with.toml": text}), claims=["survives-steps(a)"])
    assert report.results[0].verdict == "unknown"


def test_an_election_that_depends_on_a_stale_log_is_unknown(load):
    loaded = load({"member-list.txt": member_list(5)})
    steps = ["cut h1 h2", "crash h5", "cut h3 h4", "crash h1"]
    assert "missed log entries" in loaded.family.what_if(loaded, steps_in(steps)).reason


@pytest.mark.parametrize(("retry", "is_adjusted"), [(10, False), (20, True)])
def test_a_watchdog_may_fit_only_the_adjusted_timers(load, retry, is_adjusted):
    loaded = load(pair(f"failsafe_mode: true\nretry_timeout: {retry}", "{mode: required}"))
    assert ("3.2.0 or later" in conditions(loaded)) is is_adjusted
