"""Fencing in quorate agrees with real Pacemaker daemons, and its counterexamples happen there."""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest

from quorate.checker.trace_lines import Families, Replayed
from quorate.families.corosync.reproduction.daemons import DaemonError, Daemons
from quorate.families.pacemaker.fencing.rules import Fencing
from quorate.families.pacemaker.reproduction import daemons, playback
from quorate.families.pacemaker.reproduction.stand_ins import Device, StandIns
from tests.cli.test_reproduce_command import PAIR
from tests.families.pacemaker.test_reproduction import DEVICE, THREE, TWO, line_about
from tests.oracles import fencing as oracle, retries
from tests.oracles.test_daemons import assert_signal_leaves_nothing

SEEDS = (0, 3, 4, 8, 12, 151)
"""Clusters of two to four nodes that `what-if` decides, since an UNKNOWN compares nothing."""
UNLISTED = oracle.Case(StandIns(2, [Device({"pcmk_host_list": "n2"})], first_owner=1), crashes="n1")
RUNS = {
    "race": (TWO + DEVICE, "survives-partition(1)"),
    "fencing off": (f"{THREE}property stonith-enabled=false\n", "no-dual-activity"),
    "requires=quorum": (f"{THREE}{DEVICE}rsc_defaults requires=quorum\n", "no-dual-activity"),
    "another machine": (
        THREE + DEVICE.replace("host_list=a,b,c", "host_map=a:vm1;b:vm1;c:vm3"),
        "no-dual-activity",
    ),
    "no device for c": (f"{THREE}{DEVICE.replace(',c', '')}", "comes-back-after-crash"),
}


@pytest.fixture(scope="module", autouse=True)
def _daemons_can_run():
    if reason := daemons.why_unavailable():
        pytest.skip(reason)


def test_seeded_clusters_end_as_quorate_allows():
    totals, differences = oracle.compare_all(SEEDS)
    assert not differences
    assert min(totals["crashes"], totals["splits"], totals["violated and refuted"]) > 0
    assert not totals["what-if is UNKNOWN"]


def test_a_rule_that_ignores_host_lists_is_noticed(monkeypatch):
    ending = oracle.play(UNLISTED)
    assert not oracle.judge(UNLISTED, ending)[1]
    monkeypatch.setattr(Fencing, "lists", lambda *_: True)
    # Another time-out, so that no cache has the cluster.
    stand_ins = replace(UNLISTED.stand_ins, options={"stonith-timeout": "61s"})
    _, differences = oracle.judge(replace(UNLISTED, stand_ins=stand_ins), ending)
    assert differences[0].startswith("what-if: ")
    assert differences[-1] == "check: comes-back-after-crash is PROVED"


def test_counterexamples_about_fencing_are_reproduced_and_that_of_a_mutant_is_not(tmp_path):
    lines = {name: line_about(tmp_path, *run) for name, run in RUNS.items()}
    delayed = f"{TWO}{DEVICE.strip()} pcmk_delay_base=a:15s\n"
    lines["mutant"] = line_about(tmp_path, delayed, "survives-partition(1)", of_mutant=True)
    # z3 is not safe in threads, so only the daemons run side by side.
    plays = [playback.prepared(Replayed(line, Families())) for line in lines.values()]
    with ThreadPoolExecutor(len(plays)) as pool:
        played = dict(
            zip(
                lines,
                pool.map(lambda play: retries.record(play(lambda _: None)), plays),
                strict=True,
            )
        )
    assert (
        played.pop("mutant")
        .conclusion[1]
        .startswith("The trace depends on a deliberately broken rule")
    )
    assert not ["\n".join(run.lines()) for run in played.values() if not run.is_reproduced]
    ends = {
        name: [node["real"] for node in run.to_json()["steps"][-1]["nodes"].values()]
        for name, run in played.items()
    }
    assert not any(node["is_up"] for node in ends.pop("race"))
    owners = {name: sum(bool(node["runs_resource"]) for node in end) for name, end in ends.items()}
    assert owners == dict.fromkeys(ends, 2) | {"no device for c": 0}


@pytest.mark.parametrize(
    ("name", "value", "reason"),
    [
        ("_PRIVILEGES", "", "permission to reboot"),
        ("_GUARDS", [g for g in daemons._GUARDS if "/proc/sys " not in g], "/proc/sys can"),
    ],
)
def test_pacemaker_does_not_start_without_a_guard(monkeypatch, name, value, reason):
    def run(self, node, command, original=Daemons.run):
        assert "pacemakerd" not in command, "it would have started"
        return original(self, node, command)

    monkeypatch.setattr(Daemons, "run", run)
    monkeypatch.setattr(daemons, name, value)
    with daemons.pacemakers(PAIR, StandIns(2)) as real, pytest.raises(DaemonError, match=reason):
        real.boot()


def test_sigkill_leaves_no_process_and_no_file(tmp_path):
    line = line_about(tmp_path, *RUNS["race"])
    assert_signal_leaves_nothing("SIGKILL", line, {"corosync", "pacemakerd"})
