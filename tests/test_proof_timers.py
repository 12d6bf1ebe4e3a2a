"""The families' timer rules imply the conditions that are derived from proofs/timers."""

from dataclasses import replace
from itertools import product

import pytest
from click.testing import CliRunner

import quorate
from proofs.runner.quick import PROOFS
from quorate.cli import main
from quorate.families.pacemaker.fencing.config import Sbd
from quorate.families.pacemaker.fencing.timers import TIMERS
from quorate.families.patroni.claims import timing
from quorate.families.patroni.config import Dynamic
from quorate.families.windows.config.leases import SAME_SUBNET, Heartbeats, Lease
from quorate.families.windows.config.versions import WindowsVersion

pytestmark = pytest.mark.slow

FAMILIES = PROOFS.parent / "model" / "quorate" / "families"


def derived(spec, *names):
    """Return the spec's condition as a function of the named constants."""
    file = PROOFS / "timers" / f"{spec}.py"
    report = quorate.check(file, constants={"safe_only": False}, solve_for=names)
    condition = report.clusters[0].safe_if
    assert not report.to_json()[0]["whole_ticks"]
    assert f"`{condition}`" in (PROOFS / "README.md").read_text(encoding="utf-8")
    return eval(f"lambda {', '.join(names)}: {condition}")


def test_the_lease_rule_is_exact_if_a_takeover_lasts_one_heartbeat():
    is_safe = derived("sql_lease", "lease", "delay", "silence", "takeover")
    for delay, threshold in product((250, 1000, 2000), (3, 5, 10, 11, 20, 120)):
        silence, heartbeats = threshold * delay, Heartbeats(delay, threshold)
        for timeout in (20_000, 100_000, *range(2 * silence - 2, 2 * silence + 3)):
            lease = Lease(timeout, heartbeats, WindowsVersion.WINDOWS_2016, (SAME_SUBNET,))
            assert lease.ends_in_time == is_safe(timeout / 2, delay, silence, takeover=delay)


def test_a_msgwait_without_a_warning_is_safe():
    is_safe = derived("sbd_msgwait", "watchdog", "msgwait", "grace")
    config = quorate.load(FAMILIES / "pacemaker/examples/pacemaker-sap-hana.crm").config
    [rule] = (rule for rule in TIMERS if rule.id == "short-msgwait")

    def is_accepted(watchdog, msgwait):
        sbd = Sbd(1, disk_watchdog_timeout=1000 * watchdog, msgwait=1000 * msgwait)
        return all(margin.holds for margin in rule.inequalities(replace(config, sbd=sbd)))

    accepted = {pair for pair in product(range(1, 16), range(1, 32)) if is_accepted(*pair)}
    assert {(2, 6), (4, 8), (5, 10), (15, 30)} <= accepted
    assert not [pair for pair in accepted if not is_safe(*pair, grace=4)]


def test_the_ttl_rule_is_exact_if_postgresql_stops_at_once():
    is_safe = derived("patroni_ttl", "ttl", "loop_wait", "retry_timeout", "shutdown")
    config = quorate.load(FAMILIES / "patroni/examples/patroni-same-site").config
    for ttl, loop_wait, retry_timeout in product(range(18, 33), (1, 2, 10, 30), range(1, 17)):
        timers = Dynamic(ttl=ttl, loop_wait=loop_wait, retry_timeout=retry_timeout)
        _, conditions = timing(replace(config, dynamic=timers))
        assert (not conditions) == is_safe(ttl, loop_wait, retry_timeout, shutdown=0)
        adjusted = timers.adjusted
        assert is_safe(adjusted.ttl, adjusted.loop_wait, adjusted.retry_timeout, shutdown=0)


@pytest.mark.parametrize(
    ("spec", "rule", "note"),
    [
        ("sql_lease", "L1", "lease-too-long"),
        ("sbd_msgwait", "B7", "short-msgwait"),
        ("patroni_ttl", "P3", "short-ttl"),
    ],
)
def test_explain_links_to_the_proof(spec, rule, note):
    for name in (rule, note, "no-dual-activity"):
        assert f"proofs/timers/{spec}.py" in CliRunner().invoke(main, ["explain", name]).output
