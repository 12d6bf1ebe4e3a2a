"""Proves each VMT problem of ivybench for any finite size, in a process of its own.

    QUORATE_IVYBENCH=FOLDER python -m benchmarks.ivybench [SECONDS [NAME...]]

FOLDER is a checkout of https://github.com/aman-goel/ivybench. All its properties hold.
"""

import multiprocessing
import os
import resource
import sys
import time
from pathlib import Path

from quorate.checker.any_size import AnySizeModel, AnySizeProver
from quorate.system import Unknown
from quorate.system.vmt import read_vmt

SECONDS = 60.0


def prove(path: Path, seconds: float) -> tuple[int | None, float, int]:
    """The formulas in the checked invariant (None without a proof), seconds and peak megabytes."""
    start = time.monotonic()
    problem = read_vmt(path.read_text(encoding="utf-8"), path.stem, str(path))
    model = AnySizeModel(problem.system, {claim.name: claim for claim in problem.properties})
    prover = AnySizeProver(model, lambda: start + seconds - time.monotonic())
    formulas: int | None = 0
    for claim in problem.properties:
        verdict = prover.prove(claim)
        if isinstance(verdict, Unknown):
            formulas = None
            break
        formulas = len(verdict[0].invariant)
    peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    return formulas, time.monotonic() - start, peak >> (20 if sys.platform == "darwin" else 10)


def main() -> None:
    folder = os.environ.get("QUORATE_IVYBENCH")
    paths = sorted(Path(folder).glob("*/vmt/*.vmt")) if folder else []
    if not paths:
        sys.exit("Set QUORATE_IVYBENCH to a checkout of https://github.com/aman-goel/ivybench.")
    seconds, names = float(sys.argv[1]) if sys.argv[1:] else SECONDS, sys.argv[2:]
    paths = [path for path in paths if not names or path.stem in names]
    print("| problem | verdict | formulas | s | MB |\n| --- | --- | ---: | ---: | ---: |")
    proved = 0
    for path in paths:
        with multiprocessing.get_context("spawn").Pool(1) as pool:
            formulas, taken, megabytes = pool.apply(prove, (path, seconds))
        is_proved = formulas is not None and taken <= seconds
        proved += is_proved
        verdict = f"PROVED | {formulas}" if is_proved else "UNKNOWN | "
        name = f"{path.parts[-3]}/{path.stem}"
        print(f"| {name} | {verdict} | {taken:.1f} | {megabytes} |", flush=True)
    print(f"\n{proved} of {len(paths)} proved for any finite size, each within {seconds:g} s.")


if __name__ == "__main__":
    main()
