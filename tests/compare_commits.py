"""Lists the answers that differ between a commit and the working tree: `make compare BASE=COMMIT`.

Both versions get the working tree's inputs, and run in parallel. Times, explanations and
counterexamples are left out, because they vary with the engine that wins. The commit's answers are
kept in build/compare/ until an input or this script changes.
"""

import argparse
import hashlib
import json
import os
import re
import subprocess
import sys
import zipfile
from pathlib import Path

import quorate
from quorate.evidence.certificates.systems import StoredSystem
from quorate.system.serialization import property_data

ROOT = Path(__file__).resolve().parents[1]
INPUTS = (
    "model/quorate/families/*/examples/*",
    "proofs/clusters/*.toml",
    "proofs/demo/*.toml",
    *(
        f"proofs/{name}/*"
        for name in ("corosync", "pacemaker", "proxmox", "databases", "incidents")
    ),
    "tests/testdata/windows/*.json",
    "tests/testdata/windows/*.txt",
    "tests/testdata/deployments/*",
    "tests/families/pacemaker/testdata/*",
)
SCENARIOS = (
    "crash {first}",
    "crash {last}; crash {first}; start {last}",
    "isolate {first}; heal",
    "isolate {last}; force {last}",
    "reboot {first}",
    "standby {first}",
    "lose-witness; crash {first}",
    "cut {first} {last}",
    "freeze {first}; thaw {first}",
    "kill {program} on {first}",
)
MOST_NODES_IN_SCENARIOS = 8
ONE_PROCESS = quorate.Limits(processes=1)


def digest(value):
    return hashlib.sha256(str(value).encode()).hexdigest()[:12]


def verdicts(path):
    report = quorate.check(path, limits=ONE_PROCESS)
    yield "exit code", report.exit_code
    for finding in (f for cluster in report.to_json() for f in cluster["findings"]):
        # The kind keeps a cover's verdict from replacing the verdict of its property.
        title = " ".join(filter(None, (finding["kind"], finding["claim"], finding["group"])))
        yield f"verdict of {title}", finding["verdict"]
        yield f"condition of {title}", finding["condition"]


def systems(path):
    loaded, models = quorate.load(path), {}
    for claim in loaded.family.claims(loaded.config):
        if loaded.family.why_unknown(loaded.config, claim) is None:
            if claim.scenario not in models:
                model = models[claim.scenario] = claim.scenario.model()
                yield f"system of {claim.title}", digest(StoredSystem(model.system).text)
            formula = property_data(claim.make_property(models[claim.scenario]))
            yield f"formula of {claim.title}", digest(formula)


def outcomes(path):
    loaded = quorate.load(path)
    layout = loaded.family.layout(loaded.config)
    if not 0 < len(layout.nodes) <= MOST_NODES_IN_SCENARIOS:
        return
    names = {"first": layout.nodes[0].name, "last": layout.nodes[-1].name}
    for scenario in SCENARIOS:
        steps = scenario.format(**names, program=min(layout.programs, default="nothing"))
        try:
            answer = quorate.what_if(path, steps.split("; "))
        except quorate.InputError:
            yield f"what-if {steps}", "exit code 2"
            continue
        ends = [
            [
                outcome.running,
                {service.name: [service.nodes, service.runs] for service in outcome.services},
                sorted({violation.kind for violation in outcome.violations}),
            ]
            for outcome in answer.outcomes
        ]
        yield f"what-if {steps}", ends or f"exit code {answer.exit_code}"


def answers(path):
    """Return what the imported version of quorate says about one input."""
    found = {}
    for part in (systems, outcomes, verdicts):
        try:
            found.update(part(path))
        except quorate.InputError:
            found[part.__name__] = "exit code 2"
    return found


def record_of(folder, path):
    """Return the file for the answers about an input, whose name changes with the input."""
    files = [Path(__file__), path, *sorted(path.rglob("*"))]
    return folder / f"{digest([path, *(f.read_bytes() for f in files if f.is_file())])}.json"


def differences(before, after):
    for key in before | after:
        if before.get(key) != after.get(key):
            yield f"  {key}: {json.dumps(before.get(key))} -> {json.dumps(after.get(key))}"


def exported(revision):
    """Return a folder with the source of a commit."""
    commit = subprocess.run(
        ["git", "rev-parse", "--verify", "--quiet", f"{revision}^{{commit}}"],
        capture_output=True,
        text=True,
        check=False,
    ).stdout.strip()
    if not commit:
        sys.exit(f"{revision!r} is not a commit; run, for example, make compare BASE=HEAD")
    folder = ROOT / "build" / "compare" / commit
    folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(["git", "archive", "-o", folder / "model.zip", commit, "model"], check=True)
    with zipfile.ZipFile(folder / "model.zip") as archive:
        archive.extractall(folder)
    return folder


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("base", help="the commit to compare with")
    parser.add_argument("--only", default="", help="a regular expression for the inputs' paths")
    parser.add_argument("--record", type=Path, help=argparse.SUPPRESS)
    options = parser.parse_args()
    os.chdir(ROOT)
    paths = [
        path
        for pattern in INPUTS
        for path in sorted(Path().glob(pattern))
        if re.search(options.only, path.as_posix())
        and not path.name.endswith((".with.toml", ".md"))
    ]
    if not paths:
        sys.exit(f"no input matches {options.only!r}")
    if options.record:
        assert Path(quorate.__file__).is_relative_to(options.record)
        for path in paths:
            if not (record := record_of(options.record, path)).exists():
                record.write_text(json.dumps(answers(path)), encoding="utf-8")
        return
    base = exported(options.base)
    command = [sys.executable, "-P", __file__, *sys.argv[1:], "--record", base]
    with subprocess.Popen(command, env={**os.environ, "PYTHONPATH": str(base / "model")}) as old:
        current = {path: json.loads(json.dumps(answers(path))) for path in paths}
    if old.returncode:
        sys.exit(f"{options.base} could not answer")
    count = 0
    for path, after in current.items():
        if lines := [*differences(json.loads(record_of(base, path).read_bytes()), after)]:
            print(path, *lines, sep="\n")
            count += len(lines)
    print(f"{count} of {sum(map(len, current.values()))} answers differ, in {len(paths)} inputs.")
    sys.exit(bool(count))


if __name__ == "__main__":
    main()
