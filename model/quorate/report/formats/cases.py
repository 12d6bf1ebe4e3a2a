"""How the CI formats name and rate what they report.

CI tools track test cases and alerts by these names, so the names must not change between releases.
"""

import os
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from quorate.checker.model import Subject
from quorate.checker.results import Mark, Result
from quorate.errors import Place
from quorate.report.findings import Finding, Report


def subjects(report: Report) -> list[tuple[str, Place | None, Sequence[Result]]]:
    """Return the name, the place and the results of the cluster, or of each size of a spec."""
    if not report.is_by_subject:
        return [(report.name, report.place, report.results)]
    results: dict[Subject, list[Result]] = {}
    for result in report.results:
        results.setdefault(result.claim.subject, []).append(result)
    return [(subject.name, own[0].place, own) for subject, own in results.items()]


def numbered(names: Iterable[str]) -> Iterator[str]:
    """Add a number to each repeated name, because CI tools merge entries with equal names."""
    seen = Counter[str]()
    for name in names:
        seen[name] += 1
        yield name if seen[name] == 1 else f"{name} (#{seen[name]})"


def in_workspace(source: str) -> str:
    """GitHub resolves a path from the top of the checkout, wherever the command runs."""
    workspace, here = os.environ.get("GITHUB_WORKSPACE"), Path.cwd()
    if not (workspace and here.is_relative_to(top := os.path.realpath(workspace))):
        return source
    return (here.relative_to(top) / source).as_posix()


def alerts(report: Report) -> Iterator[tuple[Finding, str]]:
    """Yield each finding that needs attention, with its level in SARIF."""
    failure_level = "warning" if report.is_baseline else "error"
    yield from ((finding, failure_level) for finding in report.marked(Mark.FAIL))
    yield from ((finding, "warning") for finding in report.marked(Mark.UNKNOWN))
    for finding in report.marked(Mark.WARNING, Mark.ACCEPTED):
        is_of_files = finding.regression or (finding.note and finding.note.is_warning)
        yield finding, "warning" if is_of_files else "note"
