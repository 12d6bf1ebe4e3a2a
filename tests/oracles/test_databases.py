"""Counterexamples on real Patroni and Redis. databases.py has the long comparison."""

import re
from pathlib import Path

import pytest

import quorate
from quorate.families.kit.namespaces import why_unavailable
from tests.cli import running

CLUSTERS = Path(__file__).parents[2] / "proofs" / "databases"


@pytest.mark.parametrize(
    ("cluster", "claim", "seen"),
    [
        ("no-persistence", "no-dual-activity", r"real:  cache\d and cache\d\n"),
        ("no-persistence", "no-loss-on-restart", r"cache\d lacks [1-9]"),
        ("asynchronous", "no-lost-write", r"db\d lacks [1-9]"),
    ],
)
def test_the_real_programs_follow_the_run(cluster, claim, seen):
    if reason := why_unavailable(quorate.load(CLUSTERS / cluster).family.servers.programs):
        pytest.skip(reason)
    result = quorate.check(CLUSTERS / cluster, claims=[claim]).results[0]
    played = running.quorate("reproduce", result.trace_line())
    assert played.returncode == 0, played.stdout + played.stderr
    assert re.search(seen, played.stdout), played.stdout
