"""Utilization, globally unique clones, and resources that fail by themselves."""

from dataclasses import replace

import pytest

from quorate.checker.claim import Expectation
from quorate.families.pacemaker.claims import claims_of, why_unknown
from tests.families.pacemaker.test_claims import (
    BACK,
    MOUNT,
    OTHER,
    PDU,
    TWICE,
    WITH_PROMOTED,
    assert_cause,
    claim_of,
    cluster,
)

pytestmark = pytest.mark.slow

MOVES = "moves-after-failure of app"


def loaded(capacities, *lines, strategy="balanced"):
    nodes = [f"{name} utilization cpu={cpu}" for name, cpu in zip("abc", capacities, strict=False)]
    return cluster(nodes, PDU, f"property placement-strategy={strategy}", *lines)


def machines(*names, meta=""):
    return [f"primitive {name} Dummy {meta} utilization cpu=2" for name in names]


FOUR = machines("app", "p", "q", "r")


@pytest.mark.parametrize(
    ("config", "expected"),
    [
        (loaded([4, 4, 4], *FOUR), ""),
        (loaded([4, 4, 3], *FOUR), "can leave too little cpu capacity"),
        (loaded([4, 4], *FOUR, strategy="default"), ""),
        (loaded([4, 4], *machines("app", meta="meta priority=9"), *FOUR[1:]), ""),
        (loaded([4, 1], *machines("app")), "app needs cpu=2, but b has only 1"),
        (loaded([4, 3], *machines("p", "q"), "group app p q"), "too little cpu capacity on b"),
        (loaded([4, 4], *machines("p", "q"), "group app p q"), ""),
        (loaded([4, 3], *machines("app", "p"), "clone all p"), "too little cpu capacity on b"),
    ],
)
def test_a_resource_comes_back_only_if_the_others_cannot_fill_the_nodes(config, expected):
    assert_cause(config, BACK, expected)


def test_a_crowded_resource_that_follows_another_is_unknown():
    config = loaded([4, 4, 4], *FOUR, "colocation near inf: app p")
    assert "may lack capacity" in why_unknown(config, claim_of(config, BACK))


def unique(nodes, meta, *lines):
    return cluster(nodes, PDU, OTHER, f"clone app other meta globally-unique=true {meta}", *lines)


@pytest.mark.parametrize(
    ("config", "expected"),
    [
        (unique("ab", "clone-max=2"), "with clone-node-max=1 they need 2 nodes, but have only 1"),
        (unique("ab", "clone-max=2 clone-node-max=2"), ""),
        (unique("abc", "clone-max=2"), ""),
        (unique("abc", "clone-max=3", "location l app -inf: a"), "Some instances of app can stay"),
    ],
)
def test_every_instance_of_a_unique_clone_must_come_back(config, expected):
    assert_cause(config, BACK, expected)


def test_an_instance_of_a_unique_clone_runs_twice_without_fencing():
    assert_cause(replace(unique("ab", ""), stonith_enabled=False), TWICE, "Both sides are quorate")


def failing(settings, *lines, nodes="ab"):
    return cluster(nodes, PDU, f"primitive app Dummy {settings}", *lines)


MONITOR = "op monitor interval=10"
THRESHOLD = f"meta migration-threshold=3 {MONITOR}"
RETRIES = "property start-failure-is-fatal=false"
FOLLOWS = (OTHER, "colocation near inf: app other")
PINNED = ("primitive p Dummy", "colocation too inf: p other", "location l p -inf: b")


@pytest.mark.parametrize(
    ("config", "expected"),
    [
        (failing(THRESHOLD), ""),
        (failing("meta migration-threshold=3"), "has no monitor operation"),
        (failing(f"{THRESHOLD} on-fail=block"), "the monitor operation of app has on-fail=block"),
        (
            failing(f"{MONITOR} op start on-fail=stop"),
            "the start operation of app has on-fail=stop",
        ),
        (failing(MONITOR, RETRIES), "no migration-threshold limits the retries"),
        (failing(THRESHOLD, RETRIES), ""),
        (
            failing(THRESHOLD, "location l app -inf: b"),
            "If it keeps failing on a, app can stay stopped",
        ),
        (failing(THRESHOLD, *FOLLOWS), ""),
        (failing(THRESHOLD, *FOLLOWS, *PINNED), "app must run with other"),
        (failing(f"{MONITOR} on-fail=standby"), ""),
        (failing(f"{MONITOR} on-fail=fence"), ""),
        (
            failing(f"{MONITOR} on-fail=fence", "property stonith-enabled=false"),
            "acts as on-fail=stop",
        ),
        (failing(f"{MONITOR} on-fail=fence", "location l pdu -inf: b"), "no device can fence a"),
        (loaded([2, 2], f"primitive app Dummy {THRESHOLD} utilization cpu=2", *FOUR[1:2]), "cpu"),
    ],
)
def test_a_resource_that_keeps_failing_moves_or_the_setting_is_named(config, expected):
    assert_cause(config, MOVES, expected)
    assert claim_of(config, MOVES).expectation is Expectation.OPEN


def test_failure_is_asked_about_only_where_the_configuration_speaks_of_it():
    assert MOVES not in [claim.title for claim in claims_of(failing(MONITOR))]


def test_a_promoted_primary_that_must_move_too_is_a_condition(golden):
    config = cluster("ab", PDU, f"{MOUNT[0]} {THRESHOLD}", *MOUNT[1:], WITH_PROMOTED)
    assert_cause(config, MOVES, "")
    golden(claim_of(config, MOVES).provided.what)


def test_on_fail_demote_beside_a_plain_monitor_is_modelled():
    operations = "op monitor interval=9 role=Promoted on-fail=demote op monitor interval=11"
    config = cluster("ab", PDU, f"primitive db Stateful {operations}", "ms app db")
    assert_cause(config, MOVES, "on-fail=demote, and no migration-threshold")
