"""Whole commands for which there is a target."""

from collections.abc import Iterator
from pathlib import Path

from clusters import cluster_file, service_file
from measure import QUORATE, Command, alternating, seconds_within, shown, table

SHARE = "node-and-file-share-majority"
FORCED = "no-split-brain-if-forced"

TWO_SITES = """\
version = "2008"
sites = ["X", "Y"]
nodes = [
    { name = "A", site = "X" },
    { name = "B", site = "X" },
    { name = "C", site = "X" },
    { name = "D", site = "Y" },
    { name = "E", site = "Y" },
]
quorum.mode = "node-majority"
"""


def commands(folder: Path, runs: int) -> Iterator[str]:
    """Reviews, advice, and checks of large clusters."""
    small, large = service_file(folder, 5, 5, 4), service_file(folder, 16, 50, 4)
    many, more = (cluster_file(folder, nodes, SHARE) for nodes in (64, 128))
    sites, out = folder / "two-sites.toml", folder / "out"
    sites.write_text(TWO_SITES, encoding="utf-8")
    rows = []
    for about, target, *arguments in (
        ("5 nodes, 5 groups of 4 resources, 2008", 5, "review", small, "-o", out),
        ("the same, 2022", 5, "review", _of(small, "2022"), "-o", out),
        ("16 nodes, 50 groups of 4 resources, 2022", 60, "review", _of(large, "2022"), "-o", out),
        ("5 nodes in two sites, 2008", 10, "advise", sites),
        ("the same, 2022", 10, "advise", _of(sites, "2022")),
        ("64 nodes with a file share, 2008", 5, "check", many),
        ("the same, 2019", 10, "check", _of(many, "2019")),
        (f"128 nodes, `{FORCED}`", 20, "check", more, "--claim", FORCED),
    ):
        command = Command([QUORATE, *map(str, arguments)], fresh=out, allowed=(0, 1))
        (cost,) = alternating([command], runs)
        what = f"`quorate {arguments[0]}`, {about}"
        rows.append((what, *shown(cost), str(target), *seconds_within(cost, target)))
    yield from table(("command", "wall s", "CPU s", "target s", "met"), rows)


def _of(file: Path, version: str) -> Path:
    """Writes the same cluster with another version of Windows."""
    other = file.with_stem(f"{file.stem}-{version}")
    other.write_text(file.read_text(encoding="utf-8").replace("2008", version), encoding="utf-8")
    return other
