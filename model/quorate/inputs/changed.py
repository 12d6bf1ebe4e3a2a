"""Finds the clusters that some changed files belong to, for a Git hook."""

import os
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.claim_syntax import can_define_claims
from quorate.inputs.loading import Inputs, read_inputs
from quorate.inputs.paths import is_in, project_file_for
from quorate.inputs.survey import find_clusters
from quorate.report.coverage import Gap
lazy from quorate.inputs.footprint import relevant_paths

_NOT_ASKED_FOR = "a changed spec runs only if you add --run-specs"
_NO_SPEC = "no spec was found in this file; to run it anyway, name it without --changed"


def read_changed(paths: Sequence[Path], *, run_specs: bool = False) -> Inputs:
    """Read the clusters that have one of these files, by quorate.toml or the current folder."""
    by_root: dict[Path, list[Path]] = {}
    for path in (Path(os.path.relpath(path)) for path in paths):
        file = project_file_for(path.parent)
        by_root.setdefault(file.parent if file else Path(), []).append(path)
    return sum((_changed_in(*pair, run_specs=run_specs) for pair in by_root.items()), Inputs([]))


def _changed_in(root: Path, paths: Sequence[Path], *, run_specs: bool) -> Inputs:
    [survey] = find_clusters([root], run_specs=run_specs)
    survey, changed = survey.with_doubts(), {*paths}
    if survey.project and survey.project.file in changed:
        return Inputs.of(survey)
    gaps = [gap for gap in survey.gaps if any(is_in(path, gap.path) for path in paths)]
    clusters = [one for one in survey.clusters if changed & {*relevant_paths(one), *one.doubted}]
    inputs = Inputs.of(replace(survey, clusters=clusters, gaps=gaps))
    if survey.project:
        return inputs
    # Without quorate.toml, the hook's own settings select specs and put build scripts in order.
    named, not_run = without_programs(paths, run_specs=run_specs)
    scripts = [path for path in paths if path.suffix == ".sh"]
    if scripts[1:] and any(place.source.endswith(".sh") for place in inputs.unreadable):
        return read_inputs(named) + not_run
    specs = [path for path in named if CLAIM_FILES.recognises(path, b"")]
    return (inputs + read_inputs(specs) if specs else inputs) + not_run


def without_programs(changed: Sequence[Path], *, run_specs: bool) -> tuple[list[Path], Inputs]:
    """Return the changed files that may be read, and the gaps for Python that is not run."""
    others = [path for path in changed if path.suffix.lower() != ".py"]
    programs = [path for path in changed if path not in others and path.is_file()]
    specs = [*filter(can_define_claims, programs)]
    if not run_specs:
        return others, Inputs([], gaps=[Gap(path, _NOT_ASKED_FOR) for path in specs])
    scripts = [path for path in programs if path not in specs]
    return others + specs, Inputs([], gaps=[Gap(path, _NO_SPEC) for path in scripts])
