"""Writes quorate.toml, the make targets and the workflow for an existing repository."""

import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from glob import glob
from itertools import count
from pathlib import Path
from typing import Any

import tomlkit

from quorate.analysis.check import Show, check_inputs
from quorate.analysis.examples import gate_file, with_source
from quorate.analysis.schemas import write_with_schema
from quorate.checker.family import Loaded
from quorate.checker.notes import fingerprints_key
from quorate.checker.results import Mark
from quorate.errors import InputError, Place
from quorate.families.deployment.footprint import companions_of
from quorate.families.deployment.recognition import files_below, text_of
from quorate.families.deployment.relevance import matters_as_a_whole
from quorate.families.deployment.sources import source_of
from quorate.families.kit.databases.family import Database
from quorate.families.kit.toml import MOST_IN_A_NAME
from quorate.families.kit.unread_text import terms_of
from quorate.files.writing import refuse_unwritable_folder
from quorate.inputs.found import Found, database_of, settings_text
from quorate.inputs.influence import affected_by, lines_for
from quorate.inputs.listed import anchor_of, listed, unlisted
from quorate.inputs.loading import Inputs
from quorate.inputs.paths import PROJECT_FILE
from quorate.inputs.project import Entry, Omission, Project
from quorate.inputs.search import Scan
from quorate.inputs.survey import Survey
from quorate.inputs.tree import git
from quorate.inputs.unclaimed import MAY_CHANGE, MAY_CONTINUE
from quorate.inputs.untaken import skipped_clusters
from quorate.report.coverage import Gap
from quorate.report.reports import CheckReport
from quorate.report.text.results import some

_HEADING = """\
# What quorate checks in this repository. Paths begin at this folder.
# A new cluster stops the gate until it is under [[clusters]] or [[unchecked]].
"""
_WHY_BASELINE = {
    Mark.FAIL: "It fails today, so only a change for the worse is stopped.",
    Mark.UNKNOWN: "It is UNKNOWN, so only harmless changes to it pass.",
}
_BY_LINE = {MAY_CHANGE, MAY_CONTINUE}
_ABOUT_OTHER_FILES = {"unused-files", "other-services", "not-read"}
_STRAY = "no listed cluster reads this file; if it affects a cluster, list it or an export"
_OWN_MAKEFILE = "quorate.mk"
_MAKEFILES = ("GNUmakefile", "makefile", "Makefile", "Makefile.am", "Makefile.in")
_UNLISTABLE = re.compile(r"[\0-\x1f\\\ud800-\udfff]")
"""The characters that a path in quorate.toml cannot have."""


@dataclass(frozen=True)
class Adoption:
    """The first check of a repository, the files that were `written`, and the gate's `command`."""

    report: CheckReport
    written: Sequence[Path]
    command: str
    remarks: Sequence[str]


def adopt(root: Path, progress: Show, source: str | None = None) -> Adoption:
    """Check a repository and write the files for its gate. Raises `InputError` before it writes."""
    if not root.is_dir():
        raise InputError("there is no such folder; name the root of a repository", Place.of(root))
    for name in (name for name in (PROJECT_FILE, _OWN_MAKEFILE) if os.path.lexists(root / name)):
        reason = "this file already exists; edit it, or remove it to start again"
        raise InputError(reason, Place.of(root / name))
    refuse_unwritable_folder(root)
    # A pull request changes only a submodule's commit, so there would be nothing to compare.
    staged = (git(root, "ls-files", "-z", "--stage") or "").split("\0")
    submodules = [Omission(line.partition("\t")[2], "") for line in staged if line[:6] == "160000"]
    project = Project(root / PROJECT_FILE, root, excluded=submodules)
    clusters, gaps = _sorted_out(Scan(root, is_excluded=project.excludes))
    if not (clusters or gaps):
        reason = "quorate found no cluster here; to start a repository, run quorate init repository"
        raise InputError(reason, Place.of(Path(os.path.abspath(root))))
    # A doubt about the lines that are accepted here is no reason for a baseline.
    accepted = {gap.path for gap in gaps if gap.lines}
    loaded = [*filter(None, (one.with_lines(accepted, ()).loaded for one in clusters))]
    checked = [
        replace(one, loaded=replace(one.loaded, is_baseline=bool(one.report.exit_code)))
        for one in check_inputs(Inputs(loaded), progress=progress, plain=True).clusters
    ]
    baselines = {one.loaded.listed_as: one.report.mark for one in checked if one.report.exit_code}
    entries = [replace(e, is_baseline=e.name in baselines) for c in clusters if (e := c.entry)]
    gate, command = _gate_files(root, source)
    files = {**gate, PROJECT_FILE: _text(replace(project, entries=entries), gaps, baselines)}
    kept = [root / name for name in files if os.path.lexists(root / name)]
    new = {root / name: text for name, text in files.items() if root / name not in kept}
    for path, text in new.items():
        write_with_schema(path, text)
    remarks = [f"{Place.of(path)} already exists, so add `{command}` to it." for path in kept]
    used = sorted(str(project.relative(path)) for one in clusters for path in one.files_read)
    used += files
    if ignored := (git(root, "check-ignore", "--", *used) or "").splitlines():
        remarks.append(f"Git ignores {some(ignored)}, so the result will differ in CI.")
    if git(root, "rev-parse", "--verify", "HEAD") is None:
        remarks.append("The comparison needs a Git commit, so commit your files first.")
    return Adoption(CheckReport(checked, gaps=gaps), sorted(new), command, remarks)


def _sorted_out(scan: Scan) -> tuple[list[Found], list[Gap]]:
    """Return the clusters as they will be listed, and everything else that looks like a cluster."""
    clusters: list[Found] = []
    names: set[str] = set()
    strays: set[Path] = set()

    def add(found: Found) -> None:
        for files in _readings(found, scan.root):
            if any(_UNLISTABLE.search(os.path.relpath(path, scan.root)) for path in files):
                continue
            if (one := listed(_entry(found, files, names))).loaded and _is_faithful(one, found):
                clusters.append(one)
                names.add(one.loaded.listed_as.casefold())
                strays.update(_strays(found, one, scan))
                return

    for found in (one for one in scan.clusters if one.loaded):
        add(found)
    # These are the other Compose files of a folder, which a search only warns about.
    for found in (one for one in unlisted(scan, clusters) if one.loaded and one.is_compose):
        add(found)
    read = {path for one in clusters for path in one.files_read}
    others = unlisted(scan, clusters)
    for found in (one for one in others if one.path == scan.root):
        strays.update(_own_files(found, scan.tree.candidates & {*found.files.inside}))
    reasons = dict.fromkeys(strays - read, _STRAY)
    reasons |= {anchor_of(one, scan.root): _reason(one) for one in others}
    outermost = (p for p in reasons if not any(a in reasons for a in p.parents if a != scan.root))
    survey, gaps = Survey(scan.root, clusters), []
    for path in sorted(outermost):
        targets = affected_by(Found.refused(path, ""), clusters) if path.is_file() else ()
        # Other files, such as templates and Helm releases, matter as a whole.
        gap = Gap(path, reasons[path], acts_on=targets if reasons[path] in _BY_LINE else ())
        gaps.append(survey.with_lines(gap) or gap)
    return clusters, [*gaps, *skipped_clusters(scan, clusters, None)]


def _readings(found: Found, root: Path) -> Iterator[Sequence[Path]]:
    """Yield the ways to list a cluster. The root would take in each file that is added later."""
    loaded = found.innermost.loaded
    assert loaded
    if Path(loaded.source) == root:
        files = sorted(loaded.files_read)
        for path in (path for path in files if path.parent == root and source_of(text_of(path))):
            yield [path, *companions_of(path)]
        for part in (part for part in found.parts if part.loaded and part.path != root):
            yield from _readings(part, root)
        if found.has_unread_files and (own := _own_files(found, files)):
            folders = {path.parent for path in own} - {root}
            beside = {path for folder in folders for path in files_below(folder)} - {*own}
            # Unread settings in a host's folder are no strays, so their doubt stays in the verdict.
            if not any(_matters(path, found) for path in beside):
                yield own
    yield [*map(Path, (loaded.source, *loaded.others))]


def _own_files(found: Found, paths: Iterable[Path]) -> list[Path]:
    recogniser = database_of(found)
    return [p for p in paths if recogniser and (recogniser.reads(p) or source_of(text_of(p)))]


def _strays(found: Found, one: Found, scan: Scan) -> Iterator[Path]:
    """Yield the files outside an entry that may have caused the search's doubt."""
    if not found.has_unread_files or (found.whole or found).path != scan.root:
        return
    outside = (path for path in scan.tree.candidates if not path.is_relative_to(one.path))
    # A container sees only its mounts, but any file may have been copied to a host.
    matters = lines_for if found.is_deployment else _matters
    yield from (path for path in outside if matters(path, one))


def _matters(path: Path, cluster: Found) -> bool:
    assert cluster.loaded
    terms = terms_of(cluster.loaded.family.name)
    return matters_as_a_whole(path, terms) or bool(lines_for(path, cluster))


def _is_faithful(one: Found, found: Found) -> bool:
    """Whether an entry gives the cluster that the search found, with the doubts about its files."""
    assert one.loaded
    assert found.loaded
    doubts = {note.id for note in found.loaded.notes} - _ABOUT_OTHER_FILES
    has_settings = one.loaded.supplement == found.loaded.supplement
    has_doubts = doubts <= {note.id for note in one.loaded.notes}
    return has_settings and has_doubts and _settings(one.loaded) == _settings(found.loaded)


def _settings(loaded: Loaded[Any]) -> str:
    """A database is named after its folder, whose name may occur in its settings too."""
    if isinstance(loaded.config, Database):
        return loaded.family.dump(replace(loaded.config, name="cluster"))
    return settings_text(loaded)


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
        text = (
            value if isinstance(value, str) else _UNLISTABLE.sub("?", str(project.relative(value)))
        )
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
        lines += ["[[unchecked]]", f"path = {quoted(gap.path)}"]
        lines += [fingerprints_key(gap.lines)] if gap.lines else []
        lines += [f"reason = {quoted(gap.reason)}", ""]
    return "\n".join(lines)


def _gate_files(root: Path, source: str | None) -> tuple[Mapping[str, str], str]:
    """Return the make targets and the workflow, and the command that runs the gate."""
    names = (f".quorate-{number}" if number else ".quorate" for number in count())
    output = next(name for name in names if not os.path.lexists(root / name))
    targets = gate_file("Makefile").replace(".quorate/", f"{output}/")
    targets = targets.replace("BASE ?= main", f"BASE ?= {_default_branch(root)}")
    makefile = next((name for name in _MAKEFILES if name in os.listdir(root)), None)
    if not makefile:
        return {**_workflow(root, "verify", output, source), "Makefile": targets}, "make verify"
    rules = _rules_in(root, makefile)
    # `include *.mk` would mix our targets with the user's, but it skips a hidden file.
    own = f".{_OWN_MAKEFILE}" if re.search(r"(?<!\w/)\*\.mk", rules) else _OWN_MAKEFILE
    files = {**_workflow(root, f"-f {own} verify", output, source), own: targets}
    if makefile == "GNUmakefile" or _has_verify_target(rules):
        return files, f"make -f {own} verify"
    wrapper = gate_file("GNUmakefile").format(makefile=makefile.partition(".")[0], targets=own)
    return {**files, "GNUmakefile": wrapper}, "make verify"


def _workflow(root: Path, arguments: str, output: str, source: str | None) -> Mapping[str, str]:
    """Return the workflow by its path. GitHub finds it only at the checkout's top."""
    folder = (git(root, "rev-parse", "--show-prefix") or "").removesuffix("\n")
    if not re.fullmatch(r"(?:\w[\w.-]*/)*", folder):
        reason = "a workflow cannot name this folder; run the command at the top of the repository"
        raise InputError(reason, Place.of(root))
    name = "-".join(("quorate", *folder.split("/")[:-1]))
    command = f"make -C {folder} {arguments}" if folder else f"make {arguments}"
    text = gate_file("verify.yml").replace(".quorate/", f"{folder}{output}/")
    text = text.replace("name: verify", f"name: {name}").replace("make verify", command)
    return {f"{'../' * folder.count('/')}.github/workflows/{name}.yml": with_source(text, source)}


def _rules_in(root: Path, makefile: str) -> str:
    """Read a makefile and what it may include. Asking make would run their commands."""
    patterns, texts = [makefile, "*.mk", "*/*.mk"], []
    for pattern in patterns:
        for name in glob(pattern, root_dir=root):
            texts.append(text_of(root / name).replace("\\\n", " "))
            included = " ".join(re.findall(r"(?m)^ *[-s]?include\s(.*)", texts[-1]))
            patterns += {*re.findall(r"[\w.*][\w.*/-]*", included)} - {*patterns}
    return "\n".join(texts)


def _has_verify_target(rules: str) -> bool:
    variables = re.findall(r"(?m)^(\w+)\s*[:+?]*=.*\bverify(?!\S)", rules)
    spellings = {"verify", *(f"$({name})" for name in variables)}
    targets = " ".join(re.findall(r"(?m)^(?!\t)([^\n#:=]*):(?!=)", rules))
    return not spellings.isdisjoint(targets.split())


def _default_branch(root: Path) -> str:
    remote = git(root, "symbolic-ref", "--short", "refs/remotes/origin/HEAD")
    usual = git(root, "branch", "--list", "--format=%(refname:short)", "main", "master")
    names = "".join(filter(None, (remote, usual, git(root, "branch", "--show-current")))).split()
    return next((name for name in names if re.fullmatch(r"\w[\w./-]*", name)), "main")
