"""No process outlives the one that started it, however that one ends."""

import os
import signal
import subprocess
import sys
from pathlib import Path
from time import monotonic, sleep

import pytest

from quorate.workers.processes import StartMethod, ended, started

pytestmark = pytest.mark.skipif(
    sys.platform == "win32", reason="processes are looked for and signalled as POSIX does"
)

PARENT = """
import time
from tests.workers.sleepers import sleeper
from quorate.workers.processes import start_method, started

if __name__ == "__main__":
    kept = [started(start_method(), sleeper) for _ in range(3)]
    print(*(pipe.recv() for _, pipe in kept), flush=True)
    time.sleep(60)
"""

KILLED_WHILE_STARTING = """
import os, signal
from multiprocessing import util
from quorate.workers.processes import StartMethod, started

def and_be_killed(program, arguments, kept, spawn=util.spawnv_passfds):
    number = spawn(program, arguments, kept)
    if "--multiprocessing-fork" in arguments:
        os.kill(os.getpid(), signal.SIGKILL)
    return number

util.spawnv_passfds = and_be_killed
started(StartMethod.SPAWN, print)
"""
"""A parent that is killed after a new Python was started, and before that was sent its work."""


@pytest.mark.spawn
@pytest.mark.parametrize("name", ["SIGKILL", "SIGTERM", "SIGHUP"])
def test_processes_end_with_the_one_that_started_them(name: str) -> None:
    parent = subprocess.Popen(
        [sys.executable, "-c", PARENT],
        cwd=Path(__file__).parents[2],
        stdout=subprocess.PIPE,
        text=True,
    )
    assert parent.stdout is not None
    children = [int(word) for word in parent.stdout.readline().split()]
    assert len(children) == 3
    assert all(map(lives, children))
    parent.send_signal(signal.Signals[name])
    signalled = monotonic()
    parent.wait(timeout=10)
    while any(map(lives, children)):
        assert monotonic() - signalled < 1.0
        sleep(0.01)
    parent.stdout.close()


@pytest.mark.parametrize(("traceback", "last_line"), [("", ""), ("1", "EOFError")])
def test_a_process_that_never_gets_its_work_ends_silently(traceback: str, last_line: str) -> None:
    parent = subprocess.run(
        [sys.executable, "-c", KILLED_WHILE_STARTING],
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
        env={**os.environ, "QUORATE_TRACEBACK": traceback},
    )
    assert parent.returncode == -signal.SIGKILL
    assert parent.stderr.strip().rpartition("\n")[2].partition(":")[0] == last_line


def test_the_parent_keeps_its_error_stream(capfd: pytest.CaptureFixture[str]) -> None:
    ended(*started(StartMethod.SPAWN, print))
    os.write(2, b"still heard")
    assert capfd.readouterr().err == "still heard"


def lives(number: int) -> bool:
    """Whether it is running. In a container, nobody may ask about an orphan that has ended."""
    try:
        os.kill(number, 0)
        said = Path(f"/proc/{number}/stat").read_text(encoding="utf-8")
    except ProcessLookupError:
        return False
    except FileNotFoundError:
        return not sys.platform.startswith("linux")
    return said.rpartition(")")[2].split()[0] != "Z"
