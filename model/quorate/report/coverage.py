"""The report about the paths of a repository that are not checked."""

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from quorate.checker.results import Mark
from quorate.errors import ALL_AS_EXPECTED, Place
from quorate.report.findings import Finding, Report
from quorate.text import escaped


@dataclass(frozen=True)
class Gap:
    """A path that is not checked. It `is_unlisted` if quorate.toml does not account for it."""

    path: Path
    reason: str
    is_unlisted: bool = False

    @property
    def place(self) -> Place:
        return Place.of(self.path).relative()

    @property
    def warning(self) -> str:
        text = f"{self.place} is not checked: {self.reason.rstrip('.')}."
        return f"{text} To silence this, list it under [[unchecked]]." if self.is_unlisted else text


def not_checked(gaps: Sequence[Gap]) -> dict[str, str]:
    return {escaped(str(gap.place)): escaped(gap.reason) for gap in gaps}


def coverage_reports(gaps: Sequence[Gap]) -> list[Report]:
    """Return the report that follows those of the clusters, if anything is not checked."""
    findings = [
        Finding(Mark.WARNING, escaped(gap.warning), gap.place, regression=("", str(gap.place)))
        for gap in gaps
        if gap.is_unlisted
    ]
    report = Report(
        "coverage",
        "The coverage of the repository",
        None,
        ALL_AS_EXPECTED,
        findings=findings,
        not_checked=not_checked(gaps),
        is_coverage=True,
    )
    return [report] if gaps else []
