"""Draws the gallery's diagrams of clusters as a user would with `--diagram`, and copies the others.

python diagrams/draw.py FOLDER [--all]

Run this after `make verify` has written build/gallery. Without `--all`, a diagram is skipped if the
one in diagrams/ shows the same counterexample.
"""

import hashlib
import re
import shlex
import shutil
import sys
import tempfile
from contextlib import chdir
from pathlib import Path

from click.testing import CliRunner

from quorate import cli
from quorate.drawing.layout import svg

HERE = Path(__file__).parent
PROOFS, VERIFIED = HERE.parent / "proofs", HERE.parent / "build" / "gallery"
CLUSTERS, DEMO = HERE / "clusters", PROOFS / "demo"

DIAGRAMS = {
    "node-majority": (DEMO, "check flawed.toml --property survives-crash(1)"),
    "node-and-disk-majority": (CLUSTERS, "check disk-path.toml --property survives-crash(1)"),
    "node-and-file-share-majority": (DEMO, "check east.toml --property survives-site(1)"),
    "disk-only": (CLUSTERS, "check disk-only.toml --property survives-witness(1)"),
    "stop-order": (DEMO, "check flawed.toml --property no-lost-write"),
    "no-next-owner": (CLUSTERS, "check one-owner.toml --property comes-back-after-crash"),
    "no-start": (CLUSTERS, "check one-subnet.toml --property comes-back-after-crash"),
    "no-failback": (CLUSTERS, "check no-failback.toml --property can-fail-back"),
    "forced-quorum": (DEMO, "what-if east.toml 'cut East West' 'force HV3'"),
    "survives-cut--one-dead-link": (
        PROOFS,
        "check incidents/one-dead-link --property survives-cut",
    ),
}

WITH_FIXES = {
    "can-recover-by-hand-of-archive--recovery-site": (
        "clusters/small/recovery-site.toml",
        "can-recover-by-hand",
    ),
    "comes-back-after-crash-of-archive--late-fencing": (
        "pacemaker/late-fencing.crm",
        "comes-back-after-crash",
    ),
    "comes-back-after-crash-of-vm-101--one-replica": (
        "proxmox/one-replica",
        "comes-back-after-crash",
    ),
    "data-in-reach-of-archive--stretched-storage": (
        "clusters/small/stretched-storage.toml",
        "data-in-reach of Archive",
    ),
    "no-dual-activity-after-freeze--frozen-primary": (
        "incidents/frozen-primary",
        "no-dual-activity-after-freeze",
    ),
    "no-loss-on-restart--no-persistence": ("databases/no-persistence", "no-loss-on-restart"),
    "no-split-brain--pair-two-node": ("corosync/pair-two-node.conf", "no-split-brain"),
    "online-needs-dependencies-of-nfs--early-mount": (
        "pacemaker/early-mount.crm",
        "online-needs-dependencies",
    ),
    "survives-site-1--standby-in-same-site": ("databases/standby-in-same-site", "survives-site(1)"),
    "survives-site-1--two-zones": ("databases/two-zones", "survives-site(1)"),
}
"""The input and the property for each diagram that `verify` draws too, but without a fix."""


def dot_of(folder: Path, command: str) -> str:
    """Run a quorate command in this process, and return the source of its diagram."""
    with tempfile.TemporaryDirectory() as scratch, chdir(folder):
        dot = Path(scratch, "diagram.dot")
        run = CliRunner().invoke(cli.main, [*shlex.split(command), "--diagram", str(dot)])
        if not dot.exists():
            sys.exit(f"quorate {command} drew nothing:\n{run.output}")
        return dot.read_text(encoding="utf-8")


def draw(file: Path, folder: Path, command: str, without_fix: str) -> None:
    """Draw a diagram if its counterexample has changed, because the search for a fix is slow."""
    digest = hashlib.sha256(without_fix.encode()).hexdigest()
    stamp, kept = f"<!-- counterexample {digest[:16]} -->\n", HERE / file.name
    if "--all" in sys.argv or not (kept.exists() and stamp in kept.read_text(encoding="utf-8")):
        # Files under version control must not depend on the installed Graphviz.
        picture = svg(dot_of(folder, command), embedded=True)
        file.write_text(picture + stamp, encoding="utf-8", newline="\n")


def main(output: Path) -> None:
    output.mkdir(parents=True, exist_ok=True)
    shutil.copy(VERIFIED / "runs.txt", output)
    page = (HERE / "README.md").read_text(encoding="utf-8")
    for name in re.findall(r"\(([a-z0-9-]+)\.svg\)", page):
        file = output / f"{name}.svg"
        if name in DIAGRAMS:
            folder, command = DIAGRAMS[name]
            quick_command = f"{command} --no-fixes" if command.startswith("check") else command
            draw(file, folder, command, dot_of(folder, quick_command))
        elif name in WITH_FIXES:
            path, title = WITH_FIXES[name]
            command = shlex.join(["check", path, "--property", title])
            draw(file, PROOFS, command, (VERIFIED / f"{name}.dot").read_text(encoding="utf-8"))
        else:
            shutil.copy(VERIFIED / file.name, file)


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve())
