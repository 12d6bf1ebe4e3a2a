"""Compares this checkout with an earlier commit, in one run on one machine.

    python benchmarks/since.py COMMIT

Each answers its own claims, so the later one usually answers more. This takes a quarter of an hour
if the commit is an early one.
"""

import argparse
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from clusters import MODES, cluster_file, service_file
from measure import Command, alternating, table

CHECKOUT = Path(__file__).resolve().parent.parent
SHARE = MODES[2]


def rows(earlier: Path, folder: Path) -> Iterator[tuple[str, ...]]:
    """Runs each command of both trees in turn."""
    out, one = folder / "out", ("--claim", "no-split-brain")
    for what, runs, *arguments in (
        ("one claim, 3 nodes", 15, "check", cluster_file(folder, 3, SHARE), *one),
        ("one claim, 16 nodes", 15, "check", cluster_file(folder, 16, SHARE), *one),
        ("all claims, 64 nodes", 1, "check", cluster_file(folder, 64, SHARE)),
        ("50 groups of 10 resources", 1, "check", service_file(folder, 16, 50, 10)),
        ("one group of 100 resources", 1, "check", service_file(folder, 16, 1, 100)),
        ("`make verify`", 1, "verify", Path("proofs"), "-o", out, "--certificates", out / "proofs"),
    ):
        commands = [
            Command(
                [sys.executable, "-m", "quorate", *(_for(tree, word) for word in arguments)],
                {"PYTHONPATH": str(tree / "model")},
                fresh=out,
                allowed=(0, 1, 3),
            )
            for tree in (earlier, CHECKOUT)
        ]
        then, now = alternating(commands, runs)
        print(f"{what}: then {then}, now {now}", file=sys.stderr, flush=True)
        times = (then.wall, now.wall, now.wall / then.wall, now.cpu / then.cpu)
        yield what, *(f"{n:.2f}" for n in times), f"{then.megabytes:.0f}", f"{now.megabytes:.0f}"


def _for(tree: Path, word: object) -> str:
    """An argument as this tree needs it. Early commits know only 2008, and no key for it."""
    if not isinstance(word, Path):
        return str(word)
    if word.suffix == ".toml" and not (tree / "model/quorate/cluster/versions.py").exists():
        text = word.read_text(encoding="utf-8").replace('version = "2008"\n', "")
        word = word.with_stem(f"{word.stem}-early")
        word.write_text(text, encoding="utf-8")
    return str(tree / word)


def main() -> None:
    parser = argparse.ArgumentParser(description="Compare the speed with an earlier commit.")
    parser.add_argument("commit")
    commit = parser.parse_args().commit
    with tempfile.TemporaryDirectory() as name:
        earlier = Path(name) / "earlier"
        subprocess.run(["git", "clone", "-qn", CHECKOUT, earlier], check=True)
        subprocess.run(["git", "-C", earlier, "checkout", "-q", "--detach", commit], check=True)
        head = ("", "then, wall s", "now", "ratio wall", "ratio CPU", "then, MB", "now")
        print("".join(table(head, [*rows(earlier, Path(name))])))


if __name__ == "__main__":
    main()
