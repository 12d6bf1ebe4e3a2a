"""The tour that `make demo` runs: a failing check, a comparison of designs, and two diagrams.

The only argument is the output folder. The exit code is 0 if every verdict is as expected.
The commands share one process and its workers, so that quorate is loaded only once.
"""

import shlex
import shutil
import sys
from contextlib import chdir, redirect_stdout
from io import StringIO
from itertools import takewhile
from pathlib import Path

from quorate.__main__ import program
from quorate.report.text.table import wrapped
from quorate.workers.pool import keeping_workers

COLUMNS = 100


def run(command: str, folder: Path, exit_code: int) -> list[str]:
    """Show a quorate command and return its output. Any other exit code ends the demo."""
    print(f"$ quorate {command}", flush=True)
    sys.argv[1:] = shlex.split(command)
    output = StringIO()
    try:
        with chdir(folder), redirect_stdout(output):
            program()
    except SystemExit as end:
        if end.code != exit_code:
            sys.exit(f"{output.getvalue()}The demo expected exit code {exit_code}, not {end.code}.")
    return [wrapped(line, COLUMNS) for line in output.getvalue().splitlines() if line]


def main(folder: Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    for design in Path(__file__).parent.glob("*.toml"):
        shutil.copy(design, folder)

    print("1. In CI, a Windows cluster with its witness in the wrong site fails the build.")
    print(*run("check east.toml", folder, 1), sep="\n")

    print("\n2. In a design review, three designs for SQL Server are compared.")
    table = run("compare stretched.toml async.toml fci.toml -o decision.html", folder, 0)
    print(*takewhile(lambda line: not line.startswith("No difference"), table), "...", sep="\n")

    print("\n3. For a slide, one command draws one counterexample.")
    run('what-if east.toml "cut East West" "force HV3" --diagram split-brain.png', folder, 0)
    run("check flawed.toml --property no-lost-write --diagram ordering.png", folder, 1)

    print(f"\nYou can repeat these commands in {folder}. Open what they wrote:")
    for name in ("decision.html", "split-brain.png", "ordering.png"):
        if not (folder / name).exists():
            sys.exit(f"The demo did not write {name}.")
        print(f"  {folder / name}")


if __name__ == "__main__":
    with keeping_workers():
        main(Path(sys.argv[1]))
