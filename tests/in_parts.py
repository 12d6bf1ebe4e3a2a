"""Runs the test files in parts, each in a new pytest process, as CI does.

python -m tests.in_parts REPORT.xml [PYTEST OPTION...]

A process gets slower as it ages: forking takes time in proportion to its memory, and each solver
takes time in proportion to the terms that z3 holds. Neighbouring files stay in one part, because
they share most of their models and answers.
"""

import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from xml.etree import ElementTree

import pytest

from quorate.checker.parallel.run import cores

TESTS = Path(__file__).parent

FILES_IN_A_PART = 20
COSTLIEST = 20
LAST_LINES = 6


def parts():
    """Every test file except the oracles, folder by folder. The families have the quickest parts,
    and come last so that no core waits long for another at the end."""
    files = [path for path in TESTS.rglob("test_*.py") if TESTS / "oracles" not in path.parents]
    files.sort(key=lambda path: (TESTS / "families" in path.parents, path.parent, path.name))
    starts = range(0, len(files), FILES_IN_A_PART)
    return [files[start : start + FILES_IN_A_PART] for start in starts]


def run_part(files, options):
    """Return the finished process and its JUnit suites."""
    with tempfile.TemporaryDirectory() as scratch:
        report = Path(scratch, "report.xml")
        done = subprocess.run(
            [sys.executable, "-m", "pytest", f"--junit-xml={report}", *options, *files],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
            check=False,
        )
        # A test that times out ends its process before the report is written.
        suites = [*ElementTree.parse(report).getroot()] if report.exists() else []
    print(f"{part_name(files)}: exit code {done.returncode}\n{done.stdout}", flush=True)
    return done, suites


def part_name(files):
    return f"{files[0].relative_to(TESTS)} to {files[-1].relative_to(TESTS)}"


def main(report, *options):
    # Tests also wait for timers and browsers, so one more process keeps every core busy.
    with ThreadPoolExecutor(cores() + 1) as pool:
        outcomes = [*pool.map(lambda files: run_part(files, options), parts())]
    merged = ElementTree.Element("testsuites")
    merged.extend([suite for _, suites in outcomes for suite in suites])
    Path(report).parent.mkdir(parents=True, exist_ok=True)
    ElementTree.ElementTree(merged).write(report, encoding="utf-8")

    cases = sorted(merged.iter("testcase"), key=lambda case: -float(case.get("time", 0)))
    for case in cases[:COSTLIEST]:
        print(f"{float(case.get('time', 0)):7.1f} s  {case.get('classname')}::{case.get('name')}")
    failures = 0
    for files, (done, _) in zip(parts(), outcomes, strict=True):
        if done.returncode not in {pytest.ExitCode.OK, pytest.ExitCode.NO_TESTS_COLLECTED}:
            failures += 1
            # The part's own output may be thousands of lines above, or cut from the log.
            print(f"{part_name(files)} failed:", *done.stdout.splitlines()[-LAST_LINES:], sep="\n")
    print(f"{len(cases)} tests in {len(outcomes)} parts, of which {failures} failed")
    # A marker may select no test of one part, but an empty run is a mistake.
    return 1 if failures or not cases else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
