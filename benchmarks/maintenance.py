"""Compares the time of `quorate maintenance` with that of `quorate check` on the same cluster.

python -m benchmarks.maintenance
"""

import compileall
import tempfile
from collections.abc import Iterator
from pathlib import Path

from benchmarks.clusters import groups_file
from benchmarks.proxmox import proxmox_folder
from benchmarks.run import ROOT, Benchmark, machine, measured


def clusters(folder: Path) -> Iterator[tuple[str, Path]]:
    for path in sorted(ROOT.glob("model/quorate/families/*/examples/[!_]*")):
        yield path.stem, path
    for nodes in (4, 8, 16):
        yield f"Windows, {nodes} nodes, 10 roles", groups_file(folder, nodes, 10, 4, "2022")
    for nodes in (4, 8):
        yield f"Proxmox VE, {nodes} nodes, 20 guests", proxmox_folder(folder, nodes, 20)


def main() -> None:
    compileall.compile_dir(ROOT / "model", quiet=1)
    print(machine(1), end="")
    print("| cluster | `maintenance` CPU s | `check` CPU s | CPU ratio | wall ratio |")
    print("| --- | ---: | ---: | ---: | ---: |")
    with tempfile.TemporaryDirectory() as scratch:
        for about, path in clusters(Path(scratch)):
            own, check = (
                measured(Benchmark(command, about, [command, path]), Path(scratch), 1)
                for command in ("maintenance", "check")
            )
            ratios = f"{own.cpu / check.cpu:.2f} | {own.wall / check.wall:.2f}"
            print(f"| {about} | {own.cpu:.1f} | {check.cpu:.1f} | {ratios} |", flush=True)


if __name__ == "__main__":
    main()
