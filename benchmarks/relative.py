"""Compares the CPU time and peak memory of everyday commands with those of another checkout.

    python -m benchmarks.relative CHECKOUT [--only TEXT] [--runs N]

Both versions run in this Python and take turns, so that a change in load affects them alike.
"""

import argparse
import compileall
import tempfile
from collections.abc import Iterator
from pathlib import Path
from statistics import median

from benchmarks.protocols import CLASSICS, OWN_SPECS, PROTOCOLS
from benchmarks.run import (
    ROOT,
    Benchmark,
    Cost,
    benchmarks,
    gate_commands,
    machine,
    measured,
    repository_commands,
)


def row(benchmark: Benchmark, folder: Path, other: Path, runs: int) -> str:
    pairs = [[measured(benchmark, folder, 1, root) for root in (other, ROOT)] for _ in range(runs)]
    before, after = (
        Cost(*map(median, zip(*costs, strict=True))) for costs in zip(*pairs, strict=True)
    )
    cpu = f"{after.cpu:.1f} / {before.cpu:.1f} | {after.cpu / before.cpu:.2f}"
    memory = f"{after.megabytes:.0f} / {before.megabytes:.0f}"
    return f"{benchmark.label} {cpu} | {memory} | {after.megabytes / before.megabytes:.2f} |\n"


def searches(folder: Path) -> Iterator[Benchmark]:
    """The specs whose search spends most of its time outside the cache."""
    specs = {spec.file.stem: spec.arguments(folder) for spec in (*PROTOCOLS, *CLASSICS)}
    specs["redo_log"] = [str(OWN_SPECS / "redo_log.py")]
    for name in ("crdt", "redo_log", "dijkstra_ring", "go_back_n", "raft_log"):
        yield Benchmark("check", f"search: {name}", ["check", *specs[name]])


def table(folder: Path, other: Path, only: str, runs: int) -> Iterator[str]:
    """The lines of the table. Each pair of figures is this checkout / the other one."""
    yield machine(runs)
    yield "| command | input | CPU s | CPU ratio | peak MB | memory ratio |\n"
    yield "| --- | --- | ---: | ---: | ---: | ---: |\n"
    hardest = (row for row in benchmarks(folder) if row.about == "Sentinel, 7 hosts")
    # The other checkout's examples are the ones that both versions can read.
    examples = sorted((other / "model/quorate/families/windows/examples").resolve().glob("*.toml"))
    checks = (Benchmark("check", f"Windows: {path.stem}", ["check", path]) for path in examples)
    protocols = sorted((other / "proofs/specs").resolve().glob("*.py"))
    specs = (Benchmark("check", f"example spec: {p.stem}", ["check", p]) for p in protocols)
    commands = *gate_commands(folder), *repository_commands(folder)
    for benchmark in (*commands, *hardest, *checks, *specs, *searches(folder)):
        if only in benchmark.label:
            yield row(benchmark, folder, other, runs)


def main() -> None:
    parser = argparse.ArgumentParser(description="Compare quorate with another checkout.")
    parser.add_argument("checkout", type=Path)
    parser.add_argument("--only", default="", metavar="TEXT", help="rows that contain this text")
    parser.add_argument("--runs", type=int, default=1, help="of which medians are taken")
    options = parser.parse_args()
    if not (options.checkout / "model" / "quorate").is_dir():
        parser.error(f"{options.checkout} is not a checkout of quorate")
    if options.runs < 1:
        parser.error("--runs must be at least 1")
    for root in (options.checkout, ROOT):
        compileall.compile_dir(root / "model", quiet=1)
    with tempfile.TemporaryDirectory() as folder:
        for line in table(Path(folder), options.checkout, options.only, options.runs):
            print(line, end="", flush=True)


if __name__ == "__main__":
    main()
