"""Lost writes in Patroni's quorum mode. tests/oracles compares the rules with Patroni's code."""

import pytest

from benchmarks.databases import patroni_files
from tests.cli import running
from tests.cli.test_reproduce_command import refutation
from tests.families.databases.inputs import added, swapped

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

MODE = "synchronous_mode: quorum\n"
THREE = patroni_files(3, MODE)
PAIR = THREE | {"h3/patroni.yml": None}
ONE_FAILOVER = "no-lost-write(one-failover-no-lag)"
CONSUL = swapped(THREE, "etcd3:\n  hosts: ", "consul:\n  host: consul.example\n  # ") | {
    "member-list.txt": None
}


@pytest.mark.parametrize(
    "files",
    [
        THREE,
        patroni_files(3, f"{MODE}synchronous_mode_strict: true"),
        patroni_files(3, f"{MODE}synchronous_node_count: 2"),
        CONSUL,
    ],
)
def test_two_standbys_can_lose_a_write_but_not_in_a_plain_failover(verdict, files):
    assert verdict(files, "no-lost-write").verdict == "refuted"
    assert verdict(files, ONE_FAILOVER).verdict == "proved on condition"


def test_the_proof_for_one_standby_names_what_it_leaves_out(verdict):
    result = verdict(PAIR, "no-lost-write")
    assert result.verdict == "proved on condition"
    assert "check_timeline" in result.claim.provided.what
    assert "Patroni process does not die" in result.claim.provided.what


@pytest.mark.parametrize(("files", "name"), [(PAIR, "no-lost-write"), (THREE, ONE_FAILOVER)])
def test_each_mutant_refutes_the_proof(verdict, files, name):
    claim = verdict(files, name).claim
    assert [bool(refutation(claim, mutant)) for mutant in claim.mutants] == [True, True]


def test_local_commits_are_blamed_rather_than_the_quorum(verdict):
    files = added(THREE, "postgresql:\n  parameters:\n    synchronous_commit: local", "patroni.yml")
    shown = running.quorate("show", verdict(files, "no-lost-write").trace_line())
    assert "synchronous_commit is local" in shown.stdout


def test_the_trace_line_shows_the_lag_and_cannot_be_reproduced(verdict):
    line = verdict(THREE, "no-lost-write").trace_line()
    assert "lags, and the primary then fails" in running.quorate("show", line).stdout
    assert "cannot make a real standby lag" in running.refused(running.quorate("reproduce", line))
