"""Copies the smallest certificates of each form into a new folder, for `make recheck-sample`.

python -m tests.certificate_sample CERTIFICATES SAMPLE
"""

import json
import math
import shutil
import sys
from collections import defaultdict
from pathlib import Path, PurePosixPath

from quorate.evidence.certificates.contents import NAME, Contents, contents_of, is_manifest
from quorate.evidence.certificates.manifest import COVER

MOST_BYTES = 60_000
"""Larger certificates take too long for CI, and are left to `make recheck`."""

NAMES_OF_A_FORM = 2
"""Certificates of one form are rechecked by the same code, so a few claims represent the others."""


def claim_name(title):
    """The title without the group. A cover that is never reached counts as a claim of its own."""
    return title.removesuffix(COVER).partition(" of ")[0], title.endswith(COVER)


def form_of(manifest):
    """The family, and the kinds of property and proof."""
    scenario, claimed = manifest["circumstances"], manifest["property"]
    origin = scenario.get("family"), "own" in scenario, "spec" in scenario
    roles = (role for role, entries in manifest["obligations"].items() if entries)
    proof = manifest.get("never happens"), manifest["reduced"], *manifest.get("hints", ()), *roles
    return origin, claimed.get("kind"), *claimed, proof


def certificates(folder, listed):
    """The form, the claim name and the files of each certificate."""
    for path in filter(is_manifest, listed):
        manifest = json.loads((folder / path).read_text(encoding="utf-8"))
        obligations = (entry["file"] for kind in manifest["obligations"].values() for entry in kind)
        parent = PurePosixPath(path).parent
        files = {path, *(str(parent / name) for name in (manifest["system"], *obligations))}
        yield form_of(manifest), claim_name(manifest["claim"]), sorted(files)


def copy_sample(folder, sample, most_bytes=math.inf):
    """The copies keep the digests that were listed, so a changed file is still noticed."""
    listed = contents_of((folder / NAME).read_text(encoding="utf-8")).files
    candidates = defaultdict(lambda: defaultdict(list))
    for form, name, files in certificates(folder, listed):
        size = sum((folder / path).stat().st_size for path in files)
        if size <= most_bytes:
            candidates[form][name].append((size, files))
    smallest = [
        files
        for by_name in candidates.values()
        for _, files in sorted(map(min, by_name.values()))[:NAMES_OF_A_FORM]
    ]
    chosen = {path: listed[path] for files in smallest for path in files}
    sample.mkdir(parents=True)
    for path in chosen:
        (sample / path).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(folder / path, sample / path)
    (sample / NAME).write_text(Contents(chosen).text(), encoding="utf-8")
    print(f"{len(smallest)} certificates of {len(candidates)} forms")


if __name__ == "__main__":
    copy_sample(*map(Path, sys.argv[1:]), MOST_BYTES)
