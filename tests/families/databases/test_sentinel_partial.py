"""Sentinel under freezes, stalled disks, cut links, dead programs and switchovers."""

from dataclasses import replace
from itertools import combinations

import pytest

from quorate.analysis.fixes import find_advice
from quorate.checker.deciding.solve import solve
from quorate.checker.parallel.run import Limits
from quorate.checker.selection import Selection
from quorate.families.kit.cluster import Host
from quorate.families.kit.scheduling import Limit
from quorate.families.sentinel.config import Monitor, Server
from quorate.families.sentinel.family import Sentinel
from tests.families.databases.test_placement import (
    changed,
    cluster,
    headline,
    pods,
    result,
    running,
    stays_up,
    what_if,
)
from tests.sweeping import swept

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]


def redis(servers="abc", sentinels="abc", quorum=2, **settings):
    return changed(
        cluster(Sentinel, map(Host, sorted({*servers, *sentinels}))),
        servers=tuple(Server(name, **{"persistence": "log", **settings}) for name in servers),
        sentinels=tuple(Monitor(name, quorum) for name in sentinels),
    )


PLAIN, COUNTING, EAGER = redis(), redis(min_replicas=1), redis(quorum=1)
PAIR, FLAPPING = redis("ab", "ab", 1), redis("ab", "abc", 1)
CACHE, FLUSHING = redis(persistence="none"), redis(persistence="flushed log")
PREFERS_B = changed(
    PLAIN,
    servers=tuple(replace(s, priority=1) if s.host == "b" else s for s in PLAIN.config.servers),
)


def outcomes(loaded, steps):
    answer = what_if(loaded, *steps.split("; "))
    assert answer.reason is None
    return answer.outcomes


@pytest.mark.parametrize(
    ("loaded", "steps", "masters", "violations"),
    [
        (COUNTING, "freeze a; thaw a", "b c", "dual lost"),
        (COUNTING, "freeze a", "b c", ""),
        (COUNTING, "freeze b; thaw b", "a", ""),
        (COUNTING, "freeze b,c", "-", ""),
        (PAIR, "freeze a; thaw a", "a b", "dual lost"),  # A sentinel votes in TILT mode.
        (PLAIN, "cut a b", "a", ""),
        (PLAIN, "cut a b; crash a", "c", ""),
        (PLAIN, "cut b c; crash a", "-", ""),
        (EAGER, "cut a b", "c", "dual lost"),
        (PAIR, "kill redis on a for good", "b", ""),
        (PAIR, "kill redis on a", "a b", "dual lost"),
        (PLAIN, "kill sentinel on b for good; crash a", "-", ""),
        (PLAIN, "kill sentinel on b; crash a", "- b c", ""),
        (PLAIN, "stall-disk a", "a b c", ""),
        (FLUSHING, "stall-disk a", "b c", ""),
        (FLUSHING, "stall-disk a; repair-disk a", "b c", "dual lost"),
        (PLAIN, "stall-disk b; crash a", "-", ""),
        (PLAIN, "switchover", "b c", "dual lost"),
        (PLAIN, "switchover b; switchover a; switchover b", "b", "dual lost"),
        (PREFERS_B, "switchover c", "a", ""),
        (PAIR, "crash a; switchover", "b", ""),
    ],
)
def test_what_if(loaded, steps, masters, violations):
    found = outcomes(loaded, steps)
    assert {"".join(map("".join, o.running)) or "-" for o in found} == {*masters.split()}
    assert {v.kind[:4] for o in found for v in o.violations} == {*violations.split()}


def test_a_quick_restart_without_persistence_empties_the_replicas():
    found = outcomes(CACHE, "kill redis on a")
    [quick] = (o for o in found if o.running == [["a"]])
    assert all("data overwritten" in quick.data["nodes"][name] for name in "bc")
    assert [v.kind for v in quick.violations] == ["lost-write"]
    assert {len(o.violations) for o in found if "redis is dead" in o.data["nodes"]["a"]} == {0}


def test_flapping_is_an_outage_until_the_link_heals():
    assert {o.services[0].runs for o in outcomes(FLAPPING, "cut a b")} == {False}
    assert stays_up(FLAPPING, "cut a b", "heal")
    assert stays_up(EAGER, "cut a b", "heal", "cut b c", "heal", "cut a b")


@pytest.mark.parametrize(
    ("loaded", "name", "words"),
    [
        (COUNTING, "no-dual-activity-after-freeze", "against a stale replica count"),
        (COUNTING, "no-lost-write-after-freeze", "accepts writes that never reach"),
        (PLAIN, "no-dual-activity-after-kill", "until a sentinel demotes it"),
        (CACHE, "no-lost-write-after-kill", "all data can be lost"),
        (redis(quorum=1, min_replicas=1), "no-lost-write-after-cut", "with a quorum of 1"),
        (redis("abcd", min_replicas=1), "no-dual-activity-after-kill", "still has"),
        (FLAPPING, "survives-cut", "can flap between a and b"),
        (PAIR, "survives-stalled-disk", "a failover needs 2 of 2"),
        (PAIR, "survives-rolling-restart", "a failover needs 2 of 2"),
        (pods(Sentinel), "survives-freeze", "If the machine of"),
    ],
)
def test_a_counterexample_names_its_cause(loaded, name, words):
    assert words in headline(loaded, name)


@pytest.mark.parametrize("faults", [("freeze", "kill"), pytest.param("", id="all", marks=swept)])
def test_the_proofs_and_their_mutants(faults):
    names = tuple(name for name in COUNTING.config.partial_properties if name.endswith(faults))
    selection = Selection(Sentinel(), COUNTING.config, names, mutants=True)
    results = solve(selection, Limits(processes=1))
    assert {r.title: r.verdict for r in results if r.is_claim and r.verdict != "proved"} == {
        "no-dual-activity-after-freeze": "refuted",
        "no-lost-write-after-freeze": "refuted",
        "no-lost-write-after-kill": "refuted",
    }
    assert {r.verdict for r in results if r.query.mutant} == {"refuted"}


@pytest.mark.parametrize("loaded", [PAIR, pytest.param(running(Sentinel), marks=swept)])
def test_the_properties_agree_with_what_if(loaded):
    machines = loaded.config.machines or loaded.config.names
    for fault, steps in {
        "freeze": [f"freeze {m}" for m in machines],
        "cut": [f"cut {a} {b}" for a, b in combinations(machines, 2)],
        "kill": [f"kill redis on {name}" for name in loaded.config.names],
    }.items():
        survives = all(stays_up(loaded, step) for step in steps)
        assert result(loaded, f"survives-{fault}").verdict == ("proved" if survives else "refuted")


@pytest.mark.parametrize(
    ("loaded", "is_reported"),
    [
        (EAGER, True),
        (FLAPPING, True),
        (pods(Sentinel, tuple("abcde"), Limit(tuple("abcde"), 2)), True),
        (redis("abc", "abcde"), False),
        (PLAIN, False),
        (PAIR, False),
    ],
)
def test_a_cut_is_reported_only_if_a_higher_quorum_helps(loaded, is_reported):
    names = {claim.name for claim in loaded.family.claims(loaded.config)}
    expected = {"no-lost-write-after-cut"} if is_reported else set()
    assert names.intersection(loaded.config.partial_properties) == expected


def test_the_higher_quorum_is_verified():
    assert "set quorum to 2" in repr(find_advice(EAGER, Limits(processes=1)).forgotten)


def test_a_proof_of_one_master_comes_with_a_note_about_freezes():
    assert "no-dual-activity-after-freeze" in next(Sentinel().not_checked(COUNTING.config))
