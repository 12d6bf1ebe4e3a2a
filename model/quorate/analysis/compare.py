"""Compares the verdicts about two clusters."""

from functools import partial
from typing import Any

from quorate.analysis.check import Show, ignore
from quorate.analysis.inputs import read_inputs
from quorate.analysis.loading import AnyPath, read_all
from quorate.checker.comparison import Comparison, by_title, changed_lines
from quorate.checker.family import Loaded
from quorate.checker.parallel.run import Limits
from quorate.checker.selection import Progress, Selection, solve
from quorate.errors import InputError


def _one_cluster(path: AnyPath) -> Loaded[Any]:
    inputs = read_inputs([path])
    for error in inputs.unreadable.values():
        raise error
    if inputs.has_repository:
        raise InputError("this folder has several clusters; compare one at a time", str(path))
    return inputs.loaded[0]


def compare(
    before: AnyPath, after: AnyPath, *, limits: Limits | None = None, progress: Show = ignore
) -> Comparison:
    """Check two clusters and compare their verdicts. Raises `InputError` for invalid input."""
    both = read_all(partial(_one_cluster, path) for path in (before, after))
    limits, counter = limits or Limits(), Progress(progress)
    results = [solve(Selection.of(side), limits, counter) for side in both]
    results = [[result for result in own if not result.claim.is_warning] for own in results]
    old, new = both
    return Comparison(
        by_title(results[0], beside=results[1]),
        by_title(results[1], beside=results[0]),
        changed_lines(old.family.dump(old.config), new.family.dump(new.config)),
        (old.config.name, new.config.name),
        (old.family.describe(old.config), new.family.describe(new.config)),
    )
