"""The report about the paths of a repository that are not checked."""

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from quorate.checker.results import Mark
from quorate.errors import ALL_AS_EXPECTED, UNDECIDED, Place
from quorate.report.findings import Finding, Report
from quorate.text import escaped


@dataclass(frozen=True)
class Gap:
    """A path that is not checked. It `is_unlisted` if quorate.toml does not account for it."""

    path: Path
    reason: str
    is_unlisted: bool = False
    stops_check: bool = False
    """Whether the result is UNKNOWN until quorate.toml accounts for the path."""
    acts_on: tuple[str, ...] = ()
    """The sources of the checked clusters that the file may change."""

    @property
    def mark(self) -> Mark:
        return Mark.UNKNOWN if self.stops_check else Mark.WARNING

    @property
    def place(self) -> Place:
        return Place.of(self.path).relative()

    @property
    def warning(self) -> str:
        text = f"{self.place} is not checked: {self.reason.rstrip('.')}."
        if self.stops_check or self.acts_on:
            return f"{text} To leave it out, list it under [[unchecked]] in quorate.toml."
        return f"{text} To silence this, list it under [[unchecked]]." if self.is_unlisted else text


def not_checked(gaps: Sequence[Gap]) -> dict[str, str]:
    return {escaped(str(gap.place)): escaped(gap.reason) for gap in gaps}


def coverage_exit_code(gaps: Sequence[Gap]) -> int:
    return UNDECIDED if any(gap.stops_check for gap in gaps) else ALL_AS_EXPECTED


def coverage_reports(gaps: Sequence[Gap]) -> list[Report]:
    """Return the report that follows those of the clusters, if anything is not checked."""
    findings = [
        Finding(gap.mark, escaped(gap.warning), gap.place, regression=("", str(gap.place)))
        for gap in gaps
        if gap.is_unlisted
    ]
    report = Report(
        "coverage",
        "The coverage of the repository",
        None,
        coverage_exit_code(gaps),
        findings=findings,
        not_checked=not_checked(gaps),
        is_coverage=True,
    )
    return [report] if gaps else []
