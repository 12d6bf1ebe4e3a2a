"""The spec of votequorum agrees with real daemons, and its counterexamples happen on them."""

import json
import os
import re
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import psutil
import pytest

import quorate
from quorate.checker.claim import Expectation
from quorate.checker.claim_files import load_claims
from quorate.checker.trace_lines import Families, Replayed
from quorate.families.corosync.config import Cluster, Device
from quorate.families.corosync.model import Simulation, instance_of
from quorate.families.corosync.partial.claims import PartialScenario
from quorate.families.corosync.reproduction import playback
from quorate.families.corosync.reproduction.daemons import daemons, why_unavailable
from quorate.families.corosync.reproduction.partial import play as play_partial
from quorate.system.traces import from_line
from tests.cli import running
from tests.cli.test_reproduce_command import HOSTILE, PAIR, line_about, refutation
from tests.families.corosync.test_late_messages import outcomes_of_joining
from tests.oracles import daemons as oracle, joining, retries
from tests.oracles.test_vqsim import HalfIsEnough

ROOT = Path(__file__).parents[2]


@pytest.fixture(scope="module", autouse=True)
def _daemons_can_run():
    if reason := why_unavailable(with_device=True):
        pytest.skip(reason)


def test_seeded_sequences_end_in_states_of_the_spec():
    totals, differences = oracle.compare_all((1, 12, 28, 31, 35, 38), steps=8)
    assert not differences
    assert totals["steps"] >= 40
    assert totals["ended where quorate answers UNKNOWN"] == 1
    assert min(totals["ffsplit"], totals["lms"], totals["no QDevice"]) > 0


def test_nodes_that_join_while_packets_are_lost_end_as_the_spec_allows():
    assert joining.outcomes(4, loss=10).keys() <= outcomes_of_joining()


def test_a_wrong_rule_is_noticed():
    def simulation_of(cluster):
        return Simulation(instance_of(cluster, HalfIsEnough))

    # Two nodes with a tie breaker, which are divided.
    _, difference = oracle.compare(52, simulation_of=simulation_of, steps=1)
    assert "model:" in difference


def test_every_shipped_counterexample_of_up_to_five_nodes_is_reproduced():
    files = ("corosync/votequorum.py", "proxmox/high_availability.py", "pacemaker/fencing.py")
    claims = [claim for file in files for claim in load_claims(ROOT / "proofs" / file)]
    lines = {
        refutation(claim)
        for claim in claims
        if claim.scenario.family == "corosync" and claim.expectation is not Expectation.HOLDS
    }
    for line in (ROOT / "diagrams" / "runs.txt").read_text(encoding="utf-8").split():
        data = from_line(line) if line.startswith("quorate1:") else {}
        if data.get("family") == "corosync" and "deviation" not in data:
            lines.add(line)
    runs = [Replayed(line, Families()) for line in sorted(filter(None, lines))]
    small = [run for run in runs if len(run.scenario.subject.nodes) <= 5]
    assert len(small) >= 6
    partial = [run for run in small if isinstance(run.scenario, PartialScenario)]
    # z3 is not safe in threads, so only the daemons run side by side.
    plays = [playback.prepared(run) for run in small if run not in partial]
    with ThreadPoolExecutor(4) as pool:
        played = [*pool.map(lambda play: retries.record(play(lambda _: None)), plays)]
    played += (retries.record(play_partial(run, run.scenario, lambda _: None)) for run in partial)
    assert not ["\n".join(result.lines()) for result in played if not result.is_reproduced]


def test_the_command_shows_both_reports_of_nodes_with_hostile_names():
    result = running.quorate("reproduce", line_about(HOSTILE, "no-split-brain"), "--json")
    assert result.returncode == 0
    retries.record_sentences("reproduce", json.loads(result.stdout)["conclusion"])
    nodes = json.loads(result.stdout)["steps"][-1]["nodes"]
    assert [*nodes] == [*HOSTILE.names]
    for name, node in nodes.items():
        assert node["real"] == node["model"]
        assert (node["real"]["ring"], node["real"]["is_quorate"]) == ([name], True)


def test_the_run_of_a_mutant_ends_at_the_step_that_needs_the_broken_rule():
    played = retries.record(quorate.reproduce(line_about(PAIR, "no-split-brain", of_mutant=True)))
    *_, real, _, verdict = played.lines()
    assert played.exit_code == 1
    assert real.startswith("      real:  activity blocked; 1 of 2 votes")
    assert real.endswith("<- differs")
    assert verdict.startswith("NOT REPRODUCED: The daemons diverge from the trace at step 2.")


def test_a_node_has_no_route_out():
    with daemons(PAIR) as real:
        assert real._ask("a", "ip route").split()[:3] == ["192.0.2.0/24", "dev", "eth0"]
        assert len(real._ask("a", "ip route; ip -6 route show default").splitlines()) == 1


def files_of_daemons():
    folders = (
        *("/dev/shm", "/run", "/var/lib/corosync", "/var/log/corosync", "/etc/corosync"),
        *("/var/lib/pacemaker/cib", "/var/log/pacemaker", "/usr/sbin", "/usr/lib/ocf/resource.d"),
    )
    paths = (path for folder in folders for path in Path(folder).glob("*"))
    return {
        path for path in paths if re.search("corosync|pacemaker|/qb-|stand_in|quorate", str(path))
    }


def assert_signal_leaves_nothing(name, line, programs):
    """It comes in the first step of the run, while these programs run."""

    def is_alive(process):
        try:
            return process.is_running() and process.status() != psutil.STATUS_ZOMBIE
        except psutil.NoSuchProcess:
            return False

    script = (
        "from quorate.families.corosync.reproduction import playback as r\n"
        "r.make = lambda real, *_: (print(flush=True), real._ask('a', 'sleep 600'))\n"
        "import signal; signal.signal(signal.SIGINT, signal.default_int_handler)\n"
        "from quorate.cli import main; main()"
    )
    before = files_of_daemons()
    command = [sys.executable, "-c", script, "reproduce", line]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        try:
            assert process.stdout.readline() == b"\n", process.stderr.read().decode()
            started = psutil.Process(process.pid).children(recursive=True)
            assert programs <= {p.name() for p in started if is_alive(p)}
            os.kill(process.pid, getattr(signal, name))
            process.wait(60)
        finally:
            process.kill()
    for _ in range(600):
        if not (started := [*filter(is_alive, started)]):
            break
        psutil.wait_procs(started, 0.1)
    assert not started
    assert files_of_daemons() == before


@pytest.mark.parametrize("name", ["SIGINT", "SIGTERM", "SIGKILL"])
def test_a_signal_leaves_no_process_and_no_file(name):
    cluster = Cluster("pair", PAIR.nodes, device=Device(on_node="a"))
    line = line_about(cluster, "survives-crash(1)")
    assert_signal_leaves_nothing(name, line, {"corosync", "corosync-qnetd"})
