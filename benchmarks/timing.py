"""Measures whole processes from outside, and writes figures into benchmarks/README.md."""

import os
import re
import subprocess
import sys
import time
from collections.abc import Sequence
from importlib.metadata import version
from pathlib import Path
from platform import python_version
from typing import NamedTuple

ROOT = Path(__file__).resolve().parent.parent
PAGE = ROOT / "benchmarks" / "README.md"

type Arguments = Sequence[str | Path]
"""The arguments of Python."""


class Cost(NamedTuple):
    """Wall-clock seconds, the CPU seconds of all processes, and the peak memory of the largest."""

    wall: float
    cpu: float
    megabytes: float


def quorate(*arguments: str | Path) -> Arguments:
    return "-m", "quorate", *arguments


def timed(arguments: Arguments, checkout: Path = ROOT) -> Cost:
    """Run Python with the checkout's quorate. Raise `RuntimeError` unless it reaches a verdict."""
    if sys.platform == "win32":
        raise RuntimeError("the benchmarks need Linux or macOS")
    start = time.perf_counter()
    with subprocess.Popen(
        [sys.executable, *arguments],
        env={**os.environ, "PYTHONPATH": str(checkout / "model")},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
    ) as process:
        output = process.stdout.read().decode(errors="replace") if process.stdout else ""
        # Unlike `wait`, this returns what the process and its workers used.
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    wall = time.perf_counter() - start
    if process.returncode not in (0, 1):
        raise RuntimeError(f"{arguments} ended with {process.returncode}:\n{output}")
    peak_bytes = usage.ru_maxrss * (1 if sys.platform == "darwin" else 1024)
    return Cost(wall, usage.ru_utime + usage.ru_stime, peak_bytes / 1e6)


def machine(runs: int) -> str:
    return (
        f"{os.cpu_count()} cores, {sys.platform}, Python {python_version()}, "
        f"z3 {version('z3-solver')}. Runs of each command: {runs}.\n\n"
    )


def replaced(page: str, marker: str, text: str) -> str:
    """The page with `text` between the comments that name `marker`. Raises `ValueError` without
    them."""
    begin, end = f"<!-- {marker} -->\n", f"<!-- end of {marker} -->"
    pattern = re.compile(re.escape(begin) + ".*?" + re.escape(end), re.DOTALL)
    if not pattern.search(page):
        raise ValueError(f"the page has no comments that mark {marker}")
    return pattern.sub(lambda _: begin + text + end, page)


def write_figures(marker: str, text: str) -> None:
    PAGE.write_text(replaced(PAGE.read_text(encoding="utf-8"), marker, text), encoding="utf-8")
