"""Times every command, the Python API and the pytest plugin on a small and a large input.

python -m benchmarks.run [--only TEXT] [--seed N] [--write]
"""

import argparse
import compileall
import tempfile
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from random import Random
from typing import NamedTuple

from benchmarks.protocols import SPECS
from benchmarks.timing import ROOT, Arguments, machine, quorate, timed, write_figures
from benchmarks.workloads import CLUSTERS, shipping_files

_API = "import sys, quorate; sys.exit(quorate.check(sys.argv[1]).exit_code)"
_TRACE = ROOT / "tests" / "testdata" / "releases" / "8c3f4235" / "single-pool-trace.txt"
_PYTEST = ("-m", "pytest", "-p", "no:cacheprovider", "-c", "/dev/null")

type Features = dict[str, Arguments]
"""The commands by the names of their rows. A command may read what an earlier one has written."""


class Column(NamedTuple):
    """The features for the small input and for the large one."""

    title: str
    features: list[Features]


def _common(path: Path, changed: Path, output: Path) -> Features:
    return {
        "`check`": quorate("check", path),
        "Python API": ("-c", _API, path),
        "pytest plugin": (*_PYTEST, path),
        "`check -o`": quorate("check", path, "-o", output / "check"),
        "`recheck`": quorate("recheck", output / "check"),
        "`compare`": quorate("compare", path, changed),
        "`review`": quorate("review", path, "-o", output / "review"),
    }


def _of_cluster(before: Path, after: Path, node: str, output: Path) -> Features:
    features = _common(before, after, output) | {
        "`advise`": quorate("advise", before),
        "`what-if`": quorate("what-if", before, f"crash {node}"),
        "`maintenance`": quorate("maintenance", before),
        "`availability`": quorate("availability", before),
        "`audit`": quorate("audit", output / "before", "-o", output / "audit"),
    }
    if before.suffix == ".toml":
        features["`convert`"] = quorate("convert", before)
    return features


def _of_spec(folder: Path, managers: int, steps: int, seed: int) -> Features:
    text = (SPECS / "two_phase.py").read_text(encoding="utf-8")
    text += f"\nRM.sizes = ({managers},)\n"
    shipping_files(folder, steps, Random(seed))
    (spec := folder / "two_phase.py").write_text(text, encoding="utf-8")
    return _common(spec, spec, folder) | {
        "`verify`": quorate("verify", spec),
        "`simulate`": quorate("simulate", spec, "-q", f"--runs={steps}", f"--seed={seed}"),
        "`graph`": quorate("graph", spec),
        "`export`": quorate("export", spec, "--to=tla", "-o", folder / "tla"),
        "`replay`": quorate("replay", folder / "with_list.py", folder / "log.jsonl"),
    }


def columns(folder: Path, seed: int) -> Iterator[Column]:
    """Write the inputs into the folder."""
    for family, workload in CLUSTERS.items():
        places = {folder / f"{family} {size}": size for size in workload.sizes}
        features = [
            _of_cluster(*workload.revisions(place, size, seed), workload.node, place)
            for place, size in places.items()
        ]
        yield Column(f"{family}, {' / '.join(map(str, workload.sizes))} {workload.unit}", features)
    sizes = ((3, 1_000), (5, 10_000))
    yield Column("a spec", [_of_spec(folder / f"spec {n}", n, steps, seed) for n, steps in sizes])


def of_one_size(folder: Path) -> Features:
    return {
        "`--help`": quorate("--help"),
        "`init`": quorate("init", "hyper-v", "-o", folder / "hyper-v.toml"),
        "`show`": quorate("show", _TRACE),
        "`explain`": quorate("explain", "no-split-brain"),
        "`export-script`": quorate("export-script", "windows"),
        "`schema`": quorate("schema", "cluster"),
        "`completion`": quorate("completion", "bash"),
    }


def figures(folder: Path, only: str, seed: int) -> str:
    """Return the table, and print each cell as soon as it is measured."""
    every, cells = [*columns(folder, seed)], defaultdict[str, dict[str, str]](dict)
    for title, sizes in every:
        for name in (name for name in sizes[0] if only in f"{name} {title}"):
            cells[name][title] = " / ".join(f"{timed(own[name]).wall:.1f}" for own in sizes)
            print(f"{name}, {title}: {cells[name][title]}", flush=True)
    titles = [column.title for column in every]
    rows = [["", *titles], ["---", *["---:"] * len(titles)]]
    rows += [[name, *(own.get(title, "") for title in titles)] for name, own in cells.items()]
    others = (
        f"{name} {timed(arguments).wall:.1f}"
        for name, arguments in of_one_size(folder).items()
        if only in name
    )
    table = "".join(f"| {' | '.join(row)} |\n" for row in rows)
    return f"{table}\nThe other commands: {', '.join(others)}.\n\nSeed {seed}, {machine(1)}"


def main() -> None:
    parser = argparse.ArgumentParser(description="Time every feature of quorate.")
    parser.add_argument("--only", default="", metavar="TEXT", help="a feature or a family")
    parser.add_argument("--seed", type=int, default=0, help="for the generated inputs")
    parser.add_argument("--write", action="store_true", help="into benchmarks/README.md")
    options = parser.parse_args()
    if options.write and options.only:
        parser.error("--write replaces the whole table; leave out --only")
    # pip compiles what it installs, and so does Python where it may write beside the sources.
    compileall.compile_dir(ROOT / "model", quiet=1)
    with tempfile.TemporaryDirectory() as folder:
        text = figures(Path(folder), options.only, options.seed)
    print(f"\n{text}", end="")
    if options.write:
        write_figures("times", text)


if __name__ == "__main__":
    main()
