"""Measures how costs scale, and compares them with those of another checkout.

    python -m benchmarks.relative CHECKOUT [--only TEXT] [--seed N] [--write]

The two sides of each ratio take turns, so that a change in the machine's speed affects them alike.
"""

import argparse
import compileall
import tempfile
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from pathlib import Path
from random import Random
from statistics import geometric_mean

from benchmarks.clusters import machines_file, share_file
from benchmarks.repositories import with_project
from benchmarks.timing import ROOT, Arguments, machine, quorate, timed, write_figures
from benchmarks.workloads import CLUSTERS, shipping_files


def _cpu_ratio(measured: Arguments, baseline: Arguments) -> float:
    return timed(measured).cpu / timed(baseline).cpu


def _on_examples(command: str, other: Path, output: Path) -> float:
    """The other checkout's examples are the ones that both versions can read."""
    ratios = []
    for path in sorted(other.glob("model/quorate/families/*/examples/[!_]*")):
        costs = []
        for side, checkout in enumerate((ROOT, other)):
            more = {"compare": [path], "review": ["-o", output / f"{path.name} {side}"]}
            costs.append(timed(quorate(command, path, *more.get(command, [])), checkout).cpu)
        print(f"{command} {path.stem}: {costs[0]:.1f} / {costs[1]:.1f}", flush=True)
        ratios.append(costs[0] / costs[1])
    return geometric_mean(ratios)


def _review_memory(folder: Path, other: Path) -> float:
    file = share_file(folder, 64, "2022")
    own, theirs = (
        timed(quorate("review", file, "-o", folder / f"large {side}"), checkout).megabytes
        for side, checkout in enumerate((ROOT, other))
    )
    return own / theirs


def ratios(folder: Path, other: Path, seed: int) -> Iterator[tuple[str, Callable[[], float]]]:
    """Write the inputs into the folder, and yield each row with the function that measures it."""
    before, after = replace(CLUSTERS["Windows"], write=machines_file).revisions(folder, 40, seed)
    yield (
        "`compare` after one of 40 virtual machines has changed, to `check -v`",
        partial(_cpu_ratio, quorate("compare", before, after), quorate("check", "-v", before)),
    )
    many, few = (quorate("check", with_project(folder / f"{n} clusters", n)) for n in (30, 3))
    yield "`check` of 30 clusters that differ only in names, to 3", partial(_cpu_ratio, many, few)
    log = shipping_files(folder, 10_000, Random(seed)) / "log.jsonl"
    replays = (quorate("replay", folder / f"with_{kind}.py", log) for kind in ("list", "counter"))
    yield "`replay` of 10,000 steps with a list, to a counter", partial(_cpu_ratio, *replays)
    for command in ("check", "compare", "review"):
        row = f"`{command}` of the example clusters, to the other checkout (geometric mean)"
        yield row, partial(_on_examples, command, other, folder)
    row = "Peak memory of `review` of 64 Windows nodes, to the other checkout"
    yield row, partial(_review_memory, folder, other)


def main() -> None:
    parser = argparse.ArgumentParser(description="Measure ratios of quorate's costs.")
    parser.add_argument("checkout", type=Path)
    parser.add_argument("--only", default="", metavar="TEXT", help="rows that contain this text")
    parser.add_argument("--seed", type=int, default=0, help="for the generated inputs")
    parser.add_argument("--write", action="store_true", help="into benchmarks/README.md")
    options = parser.parse_args()
    if not (options.checkout / "model" / "quorate").is_dir():
        parser.error(f"{options.checkout} is not a checkout of quorate")
    if options.write and options.only:
        parser.error("--write replaces the whole table; leave out --only")
    for root in (options.checkout, ROOT):
        compileall.compile_dir(root / "model", quiet=1)
    text = "| work | ratio |\n| --- | ---: |\n"
    with tempfile.TemporaryDirectory() as folder:
        for row, measure in ratios(Path(folder), options.checkout.resolve(), options.seed):
            if options.only in row:
                print(line := f"| {row} | {measure():.2f} |", flush=True)
                text += f"{line}\n"
    if options.write:
        write_figures("ratios", f"{text}\nSeed {options.seed}, {machine(1)}")


if __name__ == "__main__":
    main()
