"""Lists the answers that differ between a commit and the working tree: `make compare BASE=COMMIT`.

Both versions get the working tree's inputs, and run in parallel. Times, explanations and
counterexamples are left out, because they vary with the engine that wins. The commit's answers are
kept in build/compare/ until an input or this script changes. The inputs that saved_inputs.py has
recorded are many, so they get only the parts that need no model.
"""

import argparse
import hashlib
import json
import os
import re
import subprocess
import sys
import zipfile
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from unittest.mock import patch

import quorate
from quorate.analysis.check import read_inputs  # It is here in every commit that is compared.
from quorate.checker.claim import Expectation
from quorate.checker.qualifiers import why_unproved
from quorate.checker.selection import Selection
from quorate.evidence.certificates.systems import StoredSystem
from quorate.system.serialization import property_data

ROOT = Path(__file__).resolve().parents[1]
OUTPUT = Path("build", "compare")
INPUTS = (
    "model/quorate/families/*/examples/*",
    "proofs/windows/architectures/*.toml",
    "proofs/clusters/**/*.toml",
    "proofs/demo/*.toml",
    "proofs/specs/[!_]*.py",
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
MOST_LISTED = 3
ONE_PROCESS = quorate.Limits(processes=1)


def digest(value):
    return hashlib.sha256(str(value).encode()).hexdigest()[:12]


@dataclass(frozen=True)
class Input:
    """The arguments of `check`. `test` is the test that built the files, if any did."""

    path: Path
    paths: tuple[Path, ...]
    supplement: Path | None = None
    test: str = ""

    @property
    def name(self):
        return f"{self.path.as_posix()} {self.test}".strip()

    @cached_property
    def digest(self):
        files = [Path(__file__), self.path, *sorted(self.path.rglob("*"))]
        return digest([self.path, *(file.read_bytes() for file in files if file.is_file())])


class Reading:
    """What the parts share about one input."""

    def __init__(self, given):
        self.given = given

    @cached_property
    def inputs(self):
        return read_inputs(self.given.paths, self.given.supplement)

    @cached_property
    def report(self):
        return quorate.check(self.given.path, limits=ONE_PROCESS)

    @cached_property
    def claims(self):
        """Each claim, including those on request, with its qualifiers and whether it must hold."""
        rows = []
        for loaded in self.inputs.loaded:
            usual = Selection.of(loaded).claims()
            required = {claim.title for claim in usual if claim.expectation is Expectation.HOLDS}
            for claim in (*usual, *loaded.family.claims_on_request(loaded.config)):
                rows.append((claim, loaded.qualifiers(claim), claim.title in required))
        return rows


def outlook(reading):
    """Yield the best result that `check` can have, which stands in for its exit code."""
    limits = [limits for _, limits, is_required in reading.claims if is_required]
    results = {
        "exit code 2": reading.inputs.unreadable,
        "defect": any(loaded.defects for loaded in reading.inputs.loaded),
        "unknown": any(map(why_unproved, limits)),
        "not covered": any(gap.stops_check for gap in reading.inputs.gaps),
        "may pass": True,
    }
    yield "outlook", next(result for result, applies in results.items() if applies)


def errors(reading):
    try:
        found = [*reading.inputs.unreadable.values()]
    except quorate.InputError as error:
        found = [error]
    for error in found:
        for one in (error, *error.others):
            yield "input error", str(one)


def notes(reading):
    for loaded in reading.inputs.loaded:
        for note in loaded.notes:
            yield f"note {note.id}", f"{note.kind.value}: {note.place}: {note.text}"
    for gap in reading.inputs.gaps:
        yield "not checked", f"{gap.path}: {gap.why}"


def qualifiers(reading):
    for claim, limits, is_required in reading.claims:
        yield f"requirement {claim.title}", is_required
        for limit in limits:
            yield f"qualifier of {claim.title}", f"{limit.effect.name}: {limit.id or limit.text}"


def availability(reading):
    # The solver has a limit in wall time here, so its answers would vary with the machine's load.
    with patch("quorate.families.windows.availability.lost_claims.SECONDS", 0):
        data = quorate.availability(reading.given.path).to_json()
    for key, value in data.items():
        yield f"availability {key}", value


def verdicts(reading):
    yield "exit code", reading.report.exit_code
    for finding in (f for cluster in reading.report.to_json() for f in cluster["findings"]):
        # The kind keeps a cover's verdict from replacing the verdict of its property.
        title = " ".join(filter(None, (finding["kind"], finding["claim"], finding["group"])))
        yield f"verdict of {title}", finding["verdict"]
        yield f"condition of {title}", finding["condition"]


def fixes(reading):
    for advice in filter(None, (checked.advice for checked in reading.report.clusters)):
        for repair in advice.repairs:
            yield "fix", [[*repair.decisions], sorted(repair.repaired), repair.diff]


def systems(reading):
    loaded, models = reading.inputs.loaded[0], {}
    for claim in loaded.family.claims(loaded.config):
        if loaded.family.why_unknown(loaded.config, claim) is None:
            if claim.scenario not in models:
                model = models[claim.scenario] = claim.scenario.model()
                yield f"system of {claim.title}", digest(StoredSystem(model.system).text)
            formula = property_data(claim.make_property(models[claim.scenario]))
            yield f"formula of {claim.title}", digest(formula)


def outcomes(reading):
    path, loaded = reading.given.path, reading.inputs.loaded[0]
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


CHEAP = (outlook, errors, notes, qualifiers)
PARTS = (*CHEAP, availability, outcomes, systems, verdicts, fixes)
OF_SPECS = (*CHEAP, verdicts)


def parts_of(given, chosen):
    possible = CHEAP if given.test else OF_SPECS if given.path.suffix == ".py" else PARTS
    return [part for part in chosen if part in possible]


def answers(reading, part):
    """Return what the imported version of quorate says, as a list of values for each question."""
    found = {}
    try:
        for question, value in part(reading):
            found.setdefault(question, []).append(value)
    except quorate.InputError:
        found = {part.__name__: ["exit code 2"]}
    except Exception as error:  # A crash is an answer too, and must not hide the others.
        found = {part.__name__: [f"crash: {type(error).__name__}"]}
    # Without the folder's name, the same change to many saved inputs is reported once.
    text = json.dumps(found, default=str)
    return json.loads(text.replace(f"{reading.given.path.as_posix()}/", ""))


def every_input():
    for pattern in INPUTS:
        for path in sorted(Path().glob(pattern)):
            is_claim_file = path.suffix == ".py" and path.parent.name != "specs"
            if not (is_claim_file or path.name.endswith((".with.toml", ".md"))):
                yield Input(path, (path,))
    for file in sorted(OUTPUT.glob("inputs/*/arguments.json")):
        saved, files = json.loads(file.read_bytes()), file.parent / "files"
        paths = tuple(files / name for name in saved["paths"])
        supplement = saved["supplement"] and files / saved["supplement"]
        yield Input(file.parent, paths, supplement, saved["test"] or "an import")


def record_of(folder, given, part):
    """Return the file for one part of the answers, whose name changes with the input."""
    return folder / f"{given.digest}-{part.__name__}.json"


def differences(before, after):
    """Yield each change with the answers that it applies to, without the values that stayed."""
    if ["exit code 2"] in (before.get("qualifiers"), after.get("qualifiers")):
        return  # The outlook says this in one line.
    keys_by_change = {}
    for key in before | after:
        old, new = before.get(key, []), after.get(key, [])
        if old != new:
            gone, come = [v for v in old if v not in new], [v for v in new if v not in old]
            old, new = (gone, come) if gone or come else (old, new)
            keys_by_change.setdefault(f"{json.dumps(old)} -> {json.dumps(new)}", []).append(key)
    for change, (first, *others) in keys_by_change.items():
        subject = first.partition(" of ")[0] + " of "
        yield f"{', '.join((first, *(key.removeprefix(subject) for key in others)))}: {change}"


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
    folder = ROOT / OUTPUT / commit
    folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(["git", "archive", "-o", folder / "model.zip", commit, "model"], check=True)
    with zipfile.ZipFile(folder / "model.zip") as archive:
        # Writing a file again would discard its bytecode.
        archive.extractall(folder, [n for n in archive.namelist() if not (folder / n).exists()])
    return folder


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("base", help="the commit to compare with")
    parser.add_argument("--only", default="", help="a regular expression for paths or tests")
    parser.add_argument("--parts", default="", help="the kinds of answer, separated by commas")
    parser.add_argument("--record", type=Path, help=argparse.SUPPRESS)
    options = parser.parse_args()
    os.chdir(ROOT)
    known = {part.__name__: part for part in PARTS}
    names = options.parts.split(",") if options.parts else [*known]
    if not known.keys() >= {*names}:
        sys.exit(f"PARTS must be among {','.join(known)}")
    chosen = [known[name] for name in names]
    inputs = [i for i in every_input() if re.search(options.only, i.name) and parts_of(i, chosen)]
    if not inputs:
        sys.exit(f"no input with these parts matches {options.only!r}")
    if options.record:
        record(options.record, inputs, chosen)
    else:
        compare(options.base, inputs, chosen)


def record(base, inputs, chosen):
    assert Path(quorate.__file__).is_relative_to(base)
    for given in inputs:
        reading = Reading(given)
        for part in parts_of(given, chosen):
            if not (file := record_of(base, given, part)).exists():
                file.write_text(json.dumps(answers(reading, part)), encoding="utf-8")


def compare(revision, inputs, chosen):
    base, current = exported(revision), {}
    command = [sys.executable, "-P", __file__, *sys.argv[1:], "--record", base]
    with subprocess.Popen(command, env={**os.environ, "PYTHONPATH": str(base / "model")}) as old:
        for given in inputs:
            reading = Reading(given)
            current |= {(given, part): answers(reading, part) for part in parts_of(given, chosen)}
    if old.returncode:
        sys.exit(f"{revision} could not answer")
    changed = {}
    for (given, part), after in current.items():
        for line in differences(json.loads(record_of(base, given, part).read_bytes()), after):
            changed.setdefault(line, []).append(given.name)
    for line, names in changed.items():
        more = [f"and {len(names) - MOST_LISTED} more"] if names[MOST_LISTED:] else []
        print(line, *names[:MOST_LISTED], *more, sep="\n    ")
    (OUTPUT / "differences.json").write_text(json.dumps(changed, indent=1), encoding="utf-8")
    count, total = sum(map(len, changed.values())), sum(map(len, current.values()))
    print(f"{count} differences among {total} answers about {len(inputs)} inputs.")
    sys.exit(bool(count))


if __name__ == "__main__":
    main()
