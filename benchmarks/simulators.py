"""Runs the simulators of quorate, TLC and Quint, and reads how many steps each has taken."""

import os
import re
import sys

from benchmarks.peer_runs import Bench, Run
from benchmarks.protocols import OWN_SPECS, Protocol

RUNS, STEPS = 10_000, 40
"""The number of runs is Quint's default."""


def _numbers(pattern: str, run: Run) -> list[float]:
    match = re.search(pattern, run.output)
    if match is None:
        raise RuntimeError(f"the simulator did not finish:\n{run.output[-2000:]}")
    return [*map(float, match.groups())]


def in_quorate(bench: Bench, protocol: Protocol) -> tuple[int, Run]:
    command = [sys.executable, "-m", "quorate", "simulate", str(protocol.file), *protocol.settings]
    command.append(f"--jobs={os.cpu_count() or 1}")
    run = bench.run([*command, "-q", f"--runs={RUNS}", f"--steps={STEPS}"], "^No safety")
    (steps,) = _numbers(r"with (\d+) steps", run)
    return round(steps), run


def in_tlc(bench: Bench, protocol: Protocol) -> tuple[int, Run]:
    # Each worker takes this number of runs, and the depth counts the initial state.
    runs = RUNS // (os.cpu_count() or 1)
    options = ("-simulate", f"num={runs}", "-depth", str(STEPS + 1), "-seed", "0")
    run = bench.tlc(protocol.for_tlc(), *options)
    states, traces = _numbers(r"(\d+) states checked, (\d+) traces generated.*\nThe number", run)
    return round(states - traces), run


def in_quint(bench: Bench, protocol: Protocol) -> tuple[int, Run]:
    backend = os.environ.get("QUORATE_QUINT_BACKEND", "rust")
    command = ["quint", "run", str(OWN_SPECS / f"{protocol.module}.qnt"), f"--backend={backend}"]
    options = (f"--max-samples={RUNS}", f"--max-steps={STEPS}", "--seed=1", "--invariant=safe")
    run = bench.run([*command, *options], "No violation found")
    (mean_states,) = _numbers(r"Trace length statistics:.*average=([\d.]+)", run)
    return round(RUNS * (mean_states - 1)), run
