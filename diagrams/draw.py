"""Draws the gallery's diagrams of clusters as a user would with `--diagram`, and copies the others.

Run this after `quorate verify` has written build/gallery. With `--all`, no diagram is skipped.
"""

import hashlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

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
    "survives-cut--one-dead-link": ("incidents/one-dead-link", "survives-cut"),
    "survives-site-1--standby-in-same-site": ("databases/standby-in-same-site", "survives-site(1)"),
    "survives-site-1--two-zones": ("databases/two-zones", "survives-site(1)"),
}
"""The input and the property for each diagram that `verify` draws too, but without a fix."""


def draw(name: str, folder: Path, command: str, scratch: Path, stamp: str = "") -> None:
    dot = scratch / f"{name}.dot"
    arguments = [sys.executable, "-m", "quorate", *shlex.split(command), "--diagram", str(dot)]
    run = subprocess.run(arguments, cwd=folder, capture_output=True, text=True, check=False)
    if not dot.exists():
        sys.exit(f"quorate {command} drew nothing:\n{run.stdout}{run.stderr}")
    # Files under version control must not depend on the installed Graphviz.
    picture = svg(dot.read_text(encoding="utf-8"), embedded=True)
    (HERE / f"{name}.svg").write_text(picture + stamp, encoding="utf-8", newline="\n")


def draw_with_fix(name: str, scratch: Path) -> None:
    """Draw a diagram if its counterexample has changed, because the search for a fix is slow."""
    digest = hashlib.sha256((VERIFIED / f"{name}.dot").read_bytes()).hexdigest()
    stamp, kept = f"<!-- counterexample {digest[:16]} -->\n", HERE / f"{name}.svg"
    if "--all" in sys.argv or not (kept.exists() and stamp in kept.read_text(encoding="utf-8")):
        path, title = WITH_FIXES[name]
        draw(name, PROOFS, shlex.join(["check", path, "--property", title]), scratch, stamp)


def main() -> None:
    shutil.copy(VERIFIED / "runs.txt", HERE)
    page = (HERE / "README.md").read_text(encoding="utf-8")
    with tempfile.TemporaryDirectory() as scratch:
        for name in re.findall(r"\(([a-z0-9-]+)\.svg\)", page):
            if name in DIAGRAMS:
                draw(name, *DIAGRAMS[name], Path(scratch))
            elif name in WITH_FIXES:
                draw_with_fix(name, Path(scratch))
            else:
                shutil.copy(VERIFIED / f"{name}.svg", HERE)


if __name__ == "__main__":
    main()
