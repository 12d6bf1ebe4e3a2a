"""`simulate --jobs` gives the runs that its workers' seeds give in one process."""

import json
import multiprocessing
import os
import shlex
import signal
import subprocess
import sys
from collections import Counter

import psutil
import pytest

from tests.cli.running import posix_only, quorate, refused

pytestmark = pytest.mark.slow

SPEC = """
import enum
import os

import quorate as q

class Node(q.Sort):
    sizes = (2,)

class Pace(enum.IntEnum):
    SLOW = 1
    FAST = 2

class Colour(enum.StrEnum):
    RED = "red"

class Race(q.Spec):
    limit: q.Const[int] = 10_000
    colour: Colour = Colour.RED
    laps: dict[Node, int] = q.each(0)

    @q.action
    def move(self, node: Node, pace: Pace):
        self.laps[node] += pace.value
        {statement}

    @q.fault
    def fall(self, node: Node):
        self.laps[node] = 0

    @q.sometimes
    def far(self, node: Node):
        return self.laps[node] > 4

    @q.always
    def within_limit(self, node: Node):
        return self.laps[node] < self.limit
"""


@pytest.fixture
def simulate(tmp_path):
    def run(options, statement="pass"):
        (tmp_path / "a race.py").write_text(SPEC.format(statement=statement), encoding="utf-8")
        return quorate("simulate", "a race.py", *options.split(), cwd=tmp_path)

    return run


@pytest.mark.parametrize(
    "method", sorted({"fork", "spawn"} & {*multiprocessing.get_all_start_methods()})
)
def test_runs_and_coverage_are_added_up(simulate, method, monkeypatch, tmp_path):
    monkeypatch.setenv("QUORATE_START_METHOD", method)
    whole, first, second = (
        json.loads(simulate(f"--json --size Node=a,b {options}").stdout)
        for options in (
            "--jobs 2 --seed 3 --runs 5 -o all",
            "--seed 6 --runs 3",
            "--seed 7 --runs 2",
        )
    )
    assert whole["runs"] == first["runs"] + second["runs"]
    for key in ("actions", "sometimes"):
        assert Counter(whole[key]) == Counter(first[key]) + Counter(second[key])
    assert whole.keys() == {*first, "repeat"}
    assert (whole["seed"], whole["repeat"]) == (3, None)
    assert len([*(tmp_path / "all").iterdir()]) == 5


@pytest.mark.parametrize(("runs", "jobs"), [(1, 3), (7, 3), (201, 2)])
def test_each_run_is_printed_once(simulate, runs, jobs):
    lines = simulate(f"--runs {runs} --jobs {jobs}").stdout.splitlines()
    titles = [line for line in lines if line.startswith("Run ")]
    assert len(titles) == len(set(titles)) == runs
    assert f"with {20 * runs} steps" in lines[-1]


@pytest.mark.parametrize("suffix", ["jsonl", "json", "svg"])
def test_the_printed_command_repeats_a_failure(simulate, suffix, tmp_path):
    options = "-q --jobs 2 --seed -4 --runs 9999 --spec Race --size Node=a,b --const limit=27"
    split = simulate(f"{options} -o split.{suffix}")
    *_, advice, verdict = split.stdout.splitlines()
    command = shlex.split(advice.removeprefix("To repeat this in one process: quorate"))
    alone = quorate(*command, "-o", f"alone.{suffix}", cwd=tmp_path)
    assert split.returncode == alone.returncode == 1
    assert alone.stdout.splitlines()[-1] == verdict
    assert (tmp_path / f"split.{suffix}").read_bytes() == (
        tmp_path / f"alone.{suffix}"
    ).read_bytes()


def test_json_has_the_command_for_a_failure(simulate):
    result = json.loads(simulate("--json --jobs 2 --runs 50 --const limit=3").stdout)
    assert result["violated"] == "within-limit"
    assert result["repeat"].endswith("--seed 0 --runs 25 --steps 20")


@pytest.mark.parametrize(
    ("options", "statement", "reason"),
    [
        ("--driver cat", "pass", "leave out --jobs"),
        ("", "breakpoint()", "move calls breakpoint"),
        ("", "os._exit(7)", "a worker exited with status 7; repeat its runs with quorate simulate"),
        (
            "",
            "\n    @q.init\n    def start(self):\n        q.require(1 // 0)",
            "correct the initial state",
        ),
    ],
)
def test_problems_take_one_sentence(simulate, options, statement, reason):
    assert reason in refused(simulate(f"--jobs 2 --runs 4 {options}", statement))


@posix_only
def test_an_interrupt_ends_the_workers(tmp_path):
    (spec := tmp_path / "race.py").write_text(SPEC.format(statement="pass"), encoding="utf-8")
    with subprocess.Popen(
        [sys.executable, "-m", "quorate", "simulate", spec, "--jobs=2", "--runs=100000000"],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        start_new_session=True,
    ) as process:
        try:
            process.stdout.readline()
            children = psutil.Process(process.pid).children()
            workers = [c for c in children if "resource_tracker" not in str(c.cmdline())]
            os.killpg(process.pid, signal.SIGINT)
            errors = process.communicate(timeout=300)[1]
        finally:
            process.kill()
    assert (process.returncode, errors) == (130, b"quorate: interrupted\n")
    assert [worker.is_running() for worker in workers] == [False, False]
