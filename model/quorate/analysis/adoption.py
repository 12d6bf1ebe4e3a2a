"""Writes quorate.toml, the make targets and the workflow for an existing repository."""

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import tomlkit

from quorate.analysis.check import Show, check_each
from quorate.analysis.discovery import Scan
from quorate.analysis.examples import gate_file
from quorate.analysis.found import Found, configuration_of
from quorate.analysis.loading import PROJECT_FILE
from quorate.analysis.project import Entry, Omission, Project
from quorate.analysis.schemas import write_with_schema
from quorate.analysis.survey import anchor_of, listed, unlisted
from quorate.analysis.tree import git
from quorate.checker.results import Mark
from quorate.errors import InputError, Place
from quorate.families.deployment.recognition import text_of
from quorate.families.deployment.sources import source_of
from quorate.families.kit.toml import MOST_IN_A_NAME
from quorate.report.coverage import Gap
from quorate.report.files.writing import refuse_unwritable
from quorate.report.reports import CheckReport
from quorate.report.text.results import some

_HEADING = """\
# What quorate checks in this repository. Paths begin at this folder.
"""
_WHY_BASELINE = {
    Mark.FAIL: "It fails today, so only a change for the worse is stopped.",
    Mark.UNKNOWN: "It is UNKNOWN, so no change to it can be shown to be safe.",
}
_OWN_MAKEFILE = "quorate.mk"
_MAKEFILES = ("GNUmakefile", "makefile", "Makefile", "Makefile.am", "Makefile.in")
_WRAPPER = f"""\
# GNU Make reads this file first. It adds `make verify` to your own targets.
# You can also move the target into your makefile, and delete this file.
-include {{makefile}}

.PHONY: verify
verify:
\t@$(MAKE) --no-print-directory -f {_OWN_MAKEFILE} verify
"""


@dataclass(frozen=True)
class Adoption:
    """The first check of a repository, the files that were `written`, and the gate's `command`."""

    report: CheckReport
    written: Sequence[Path]
    command: str
    remarks: Sequence[str]


def adopt(root: Path, progress: Show) -> Adoption:
    """Check a repository and write the files for its gate. Raises `InputError` before it writes."""
    if not root.is_dir():
        raise InputError("there is no such folder; name the root of a repository", Place.of(root))
    for name in (name for name in (PROJECT_FILE, _OWN_MAKEFILE) if os.path.lexists(root / name)):
        reason = "this file already exists; edit it, or remove it to start again"
        raise InputError(reason, Place.of(root / name))
    refuse_unwritable(root)
    # A pull request changes only a submodule's commit, so there would be nothing to compare.
    staged = (git(root, "ls-files", "-z", "--stage") or "").split("\0")
    submodules = [Omission(line.partition("\t")[2], "") for line in staged if line[:6] == "160000"]
    project = Project(root / PROJECT_FILE, root, excluded=submodules)
    clusters, gaps = _sorted_out(Scan(root, is_excluded=project.excludes))
    if not (clusters or gaps):
        reason = "quorate found no cluster here; to start a repository, run quorate init repository"
        raise InputError(reason, Place.of(Path(os.path.abspath(root))))
    loaded = [*filter(None, (one.loaded for one in clusters))]
    checked = [
        replace(one, loaded=replace(one.loaded, is_baseline=bool(one.report.exit_code)))
        for one in check_each(loaded, (), None, None, progress, plain=True)
    ]
    baselines = {one.loaded.listed_as: one.report.mark for one in checked if one.report.exit_code}
    entries = [replace(e, is_baseline=e.name in baselines) for c in clusters if (e := c.entry)]
    gate, command = _gate_files(root)
    files = {**gate, PROJECT_FILE: _text(replace(project, entries=entries), gaps, baselines)}
    kept = [root / name for name in files if os.path.lexists(root / name)]
    new = {root / name: text for name, text in files.items() if root / name not in kept}
    for path, text in new.items():
        write_with_schema(path, text)
    remarks = [f"{Place.of(path)} already exists, so add `{command}` to it." for path in kept]
    used = sorted(str(project.relative(path)) for one in clusters for path in one.files_read)
    if ignored := (git(root, "check-ignore", "--", *used) or "").splitlines():
        remarks.append(f"Git ignores {some(ignored)}, so the result will differ in CI.")
    if git(root, "rev-parse", "--verify", "HEAD") is None:
        remarks.append("The comparison needs a Git commit, so commit your files first.")
    return Adoption(CheckReport(checked, gaps=gaps), sorted(new), command, remarks)


def _sorted_out(scan: Scan) -> tuple[list[Found], list[Gap]]:
    """Return the clusters as they will be listed, and everything else that looks like a cluster."""
    clusters: list[Found] = []
    names: set[str] = set()

    def add(found: Found) -> None:
        for files in _readings(found, scan.root):
            if (one := listed(_entry(found, files, names))).loaded and _is_faithful(one, found):
                clusters.append(one)
                names.add(one.loaded.listed_as.casefold())
                return

    for found in (one for one in scan.clusters if one.loaded):
        add(found)
    # These are the other Compose files of a folder, which a search only warns about.
    for found in (one for one in unlisted(scan, clusters) if one.loaded and one.is_compose):
        add(found)
    reasons = {anchor_of(one, scan.root): _reason(one) for one in unlisted(scan, clusters)}
    outermost = (p for p in reasons if not any(a in reasons for a in p.parents if a != scan.root))
    return clusters, [Gap(path, reasons[path]) for path in sorted(outermost)]


def _readings(found: Found, root: Path) -> Iterator[Sequence[Path]]:
    """Yield the ways to list a cluster. The root would take in each file that is added later."""
    loaded = found.innermost.loaded
    assert loaded
    if Path(loaded.source) == root:
        files = sorted(loaded.files_read)
        yield from ([path] for path in files if path.parent == root and source_of(text_of(path)))
        for part in (part for part in found.parts if part.loaded and part.path != root):
            yield from _readings(part, root)
    yield [*map(Path, (loaded.source, *loaded.others))]


def _is_faithful(one: Found, found: Found) -> bool:
    """Whether an entry gives the cluster that the search found, with all of its doubts."""
    assert one.loaded
    assert found.loaded
    doubts = {note.id for note in found.loaded.notes} - {"unused-files", "other-services"}
    has_settings = one.loaded.supplement == found.loaded.supplement
    has_doubts = doubts <= {note.id for note in one.loaded.notes}
    return has_settings and has_doubts and configuration_of(one) == configuration_of(found)


def _entry(found: Found, files: Sequence[Path], taken: set[str]) -> Entry:
    assert found.loaded
    loaded = found.loaded
    name = re.sub(r"[^\w.-]+", "-", str(loaded.config.name))[:60]
    numbered = (f"{name}-{number}" for number in range(2, len(taken) + 3))
    names = (name, f"{name}-{files[0].stem}"[:120], *numbered)
    unique = next(one for one in names if one.casefold() not in taken)
    return Entry(unique, files, Path(loaded.supplement) if loaded.supplement else None)


def _reason(found: Found) -> str:
    if isinstance(found.outcome, InputError):
        return found.outcome.reason[:MOST_IN_A_NAME]
    return "no listed cluster uses this; if it is a cluster of its own, list its files"


def _text(project: Project, gaps: Sequence[Gap], baselines: Mapping[str, Mark]) -> str:
    def quoted(value: Path | str) -> str:
        text = str(project.relative(value) if isinstance(value, Path) else value)
        return tomlkit.string(text.encode(errors="replace").decode()).as_string()

    lines = [_HEADING]
    if patterns := ", ".join(quoted(omission.pattern) for omission in project.excluded):
        lines += [f"exclude = [{patterns}] # submodules", ""]
    for entry in project.entries:
        lines += ["[[clusters]]", f"name = {quoted(entry.name)}"]
        lines.append(f"files = [{', '.join(map(quoted, entry.files))}]")
        if entry.supplement:
            lines.append(f"with = {quoted(entry.supplement)}")
        if entry.is_baseline:
            lines.append(f"baseline = true # {_WHY_BASELINE[baselines[entry.name]]}")
        lines.append("")
    for gap in gaps:
        lines += [
            "[[unchecked]]",
            f"path = {quoted(gap.path)}",
            f"reason = {quoted(gap.reason)}",
            "",
        ]
    return "\n".join(lines)


def _gate_files(root: Path) -> tuple[Mapping[str, str], str]:
    """Return the make targets and the workflow, and the command that runs the gate."""
    targets = gate_file("Makefile").replace("BASE ?= main", f"BASE ?= {_default_branch(root)}")
    existing = [name for name in _MAKEFILES if name in os.listdir(root)]
    own_command = f"make -f {_OWN_MAKEFILE} verify" if existing else "make verify"
    files = dict([_workflow(root, own_command)])
    if not existing:
        return {**files, "Makefile": targets}, own_command
    files[_OWN_MAKEFILE] = targets
    if existing[0] == "GNUmakefile" or _has_verify_target(root, existing[0]):
        return files, own_command
    wrapper = _WRAPPER.format(makefile=existing[0].partition(".")[0])
    return {**files, "GNUmakefile": wrapper}, "make verify"


def _workflow(root: Path, command: str) -> tuple[str, str]:
    """Return the path and text of the workflow, which GitHub finds only at the checkout's top."""
    folder = (git(root, "rev-parse", "--show-prefix") or "").strip()
    if not re.fullmatch(r"(?:\w[\w.-]*/)*", folder):
        reason = "a workflow cannot name this folder; run the command at the top of the repository"
        raise InputError(reason, Place.of(root))
    name = "-".join(("quorate", *folder.split("/")[:-1]))
    command = command.replace("make", f"make -C {folder}") if folder else command
    text = gate_file("verify.yml").replace("run: make verify", f"run: {command}")
    text = text.replace("name: verify", f"name: {name}").replace(".quorate/", f"{folder}.quorate/")
    return f"{'../' * folder.count('/')}.github/workflows/{name}.yml", text


def _has_verify_target(root: Path, makefile: str) -> bool:
    """Look in the included files too, without running make, which would run their commands."""
    files = (root / makefile, *root.glob("*.mk"), *root.glob("*/*.mk"))
    texts = (
        path.read_bytes() for path in files if os.path.isfile(path) and os.access(path, os.R_OK)
    )
    return any(re.search(rb"(?m)^(?:[^\t\n#:=]* )?verify(?: [^\n:=]*)?:(?!=)", t) for t in texts)


def _default_branch(root: Path) -> str:
    remote = git(root, "symbolic-ref", "--short", "refs/remotes/origin/HEAD")
    usual = git(root, "branch", "--list", "--format=%(refname:short)", "main", "master")
    names = "".join(filter(None, (remote, usual, git(root, "branch", "--show-current")))).split()
    return next((name for name in names if re.fullmatch(r"\w[\w./-]*", name)), "main")
