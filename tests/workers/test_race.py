"""Engines in processes of their own: what goes wrong in one is UNKNOWN for that one alone."""

import faulthandler
import os
import signal
import subprocess
import sys
import time
from functools import partial
from pathlib import Path

import psutil
import pytest

from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.portfolio import Engines, Unbounded
from quorate.checker.deciding.strategies import decide
from quorate.engines import ic3
from quorate.system import HoldsTo, Proved, Unknown
from quorate.system.cpu_time import countdown
from quorate.workers.pool import map_unordered
from quorate.workers.race import race
from tests.engines.lock_server import lock_server

pytestmark = pytest.mark.slow


def minute():
    return 60.0


def crashes(*_):
    faulthandler.disable()
    signal.raise_signal(signal.SIGSEGV)


def raises(*_):
    print("not a part of the answer", flush=True)
    raise RuntimeError("no idea")


def lies(*_):
    return Proved((), "liar")


def grows(*_):
    ballast = b"x" * 400 * 2**20
    time.sleep(len(ballast))


def starts_a_program(report, *_):
    program = subprocess.Popen([sys.executable, "-c", "import time; time.sleep(600)"])
    Path(f"{report}.new").write_text(f"{os.getpid()} {program.pid}")
    Path(f"{report}.new").rename(report)
    program.wait()


def spins(*_):
    while True:
        pass


def raced(engines, remaining=minute, megabytes=2_000):
    return list(race(engines, *lock_server(3), 2, remaining, (), megabytes=megabytes))


def test_a_crash_an_error_and_too_much_memory_leave_the_other_engines_running():
    engines = {"crashes": crashes, "raises": raises, "grows": grows, "ic3": ic3.search}
    verdicts = {verdict.engine: verdict for verdict in raced(engines, megabytes=300)}
    assert isinstance(verdicts.pop("ic3"), Proved)
    assert set(verdicts.values()) == {
        Unknown("crashes crashed", "crashes"),
        Unknown("raises failed: RuntimeError('no idea')", "raises"),
        Unknown("grows needed more than 300 MB of memory", "grows"),
    }


def decided(engines):
    unbounded = Unbounded(quick=lambda _: {}, parallel=lambda _: engines)
    system, claim = lock_server(3)
    verdict = decide(Checker(system, minute, Engines(unbounded=unbounded)), claim, 1)
    return type(verdict), verdict.engine


def test_a_wrong_proof_is_no_answer():
    assert decided({"liar": lies}) == (HoldsTo, "bmc")


def test_a_worker_of_a_pool_can_start_engines():
    answers = map_unordered(decided, [{"liar": lies, "ic3": ic3.search}], 1)
    assert list(answers) == [(0, (Proved, "ic3"))]


def assert_gone(report):
    for pid in map(int, report.read_text().split()):
        for _ in range(600):
            try:
                if psutil.Process(pid).status() == psutil.STATUS_ZOMBIE:
                    break
            except psutil.NoSuchProcess:
                break
            time.sleep(0.05)
        else:
            raise AssertionError(f"process {pid} is still running")


def test_an_engine_and_its_programs_end_when_the_time_is_up(tmp_path):
    report = tmp_path / "pids"
    verdicts = raced({"slow": partial(starts_a_program, report)}, lambda: 1 - report.exists())
    assert verdicts == [Unknown("slow timed out", "slow")]
    assert_gone(report)


def test_the_engines_share_one_limit_and_their_time_is_charged():
    remaining = countdown(3)
    verdicts = raced({"one": spins, "two": spins}, remaining)
    assert {verdict.reason for verdict in verdicts} == {"one timed out", "two timed out"}
    assert -2 < remaining() <= 0


def test_an_engine_and_its_programs_end_when_the_checker_is_killed(tmp_path):
    report = tmp_path / "pids"
    program = (
        f"import sys; from {__name__} import *; "
        "raced({'slow': partial(starts_a_program, sys.argv[1])})"
    )
    root = Path(__file__).parents[2]
    with subprocess.Popen([sys.executable, "-c", program, report], cwd=root) as checker:
        while not report.exists():
            assert checker.poll() is None
            time.sleep(0.05)
        checker.kill()
    assert_gone(report)
