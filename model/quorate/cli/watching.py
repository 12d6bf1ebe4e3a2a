"""Checks again whenever a file is saved, and says first which verdicts changed."""

import os
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import field
from itertools import chain
from pathlib import Path
from signal import SIGINT
from typing import TypeAlias

from quorate.asking.comparing import Differences
from quorate.briefing.results import outcome_of
from quorate.cli import check_report
from quorate.cli.output import Output
from quorate.cli.rim import NOT_USABLE
from quorate.cli.streams import complain
from quorate.drawing.grammar import number_of
from quorate.drawing.names import escaped
from quorate.errors import Ended, QuorateError
from quorate.importers import Imported
from quorate.inquiry.finding import Asked, Finding
from quorate.results import Outcome
from quorate.telling.runs import reason_lines, replay_lines, story_lines
from quorate.telling.verdicts import verdict_text
from quorate.telling.wrapping import flowing
from quorate.values import dataclass

EVERY = 0.25
"""Seconds between two looks at the files. They also have to stay unchanged for this long."""

Report: TypeAlias = Callable[[Imported, Sequence[Finding], Sequence[Differences]], Iterator[str]]
"""Prints a cluster."""

Stamp: TypeAlias = tuple[tuple[str, int, int, int], ...] | None
"""Changes when a file is saved; None while a file is missing."""


def watch(
    check: Callable[[Report], int], paths: Sequence[Path], output: Output, *, named: bool
) -> int:
    """Calls `check`, and again after each change of the `paths`, until an interrupt. The exit code
    is that of the last check. If a file cannot be read, this is said, and the next change is waited
    for."""
    changes = Changes(output, tell_all=named)
    try:
        while True:
            stamp = stamped(paths)
            try:
                changes.code = check(changes.lines)
            except QuorateError as error:
                complain(str(error))
                changes.code = NOT_USABLE
            wait_for_change(paths, stamp)
    except Ended as end:
        if end.number != SIGINT or changes.code is None:
            raise
        return changes.code


def stamped(paths: Sequence[Path]) -> Stamp:
    """The time, size and identity of each file, because editors replace files. Includes the files
    in a folder."""
    found = list[tuple[str, int, int, int]]()
    try:
        for path in paths:
            for file in (path, *(sorted(path.iterdir()) if path.is_dir() else ())):
                status = os.stat(file)
                found.append((str(file), status.st_mtime_ns, status.st_size, status.st_ino))
    except OSError:
        return None
    return tuple(found)


def wait_for_change(
    paths: Sequence[Path], before: Stamp, sleep: Callable[[float], object] = time.sleep
) -> None:
    """Waits until the files differ from `before`, all exist, and have not changed for a moment. So
    no file is read while it is being written."""
    last = stamped(paths)
    while True:
        sleep(EVERY)
        now = stamped(paths)
        if now is not None and now == last and now != before:
            return
        last = now


@dataclass
class Changes:
    """The verdicts of the last check, by file and claim. The first report about a cluster is that
    of `check`. `code` is set before anything is printed, because a reader may interrupt at once."""

    output: Output
    tell_all: bool
    before: dict[str, dict[str, str]] = field(default_factory=dict)
    found: dict[str, Sequence[Finding]] = field(default_factory=dict)
    code: int | None = None

    def lines(
        self, imported: Imported, found: Sequence[Finding], differences: Sequence[Differences]
    ) -> Iterator[str]:
        """What changed, and how much did not."""
        source = imported.origin.source
        self.found[source] = found
        self.code = check_report.exit_code(list(chain(*self.found.values())))
        claims = [finding for finding in found if finding.question.asked is Asked.CLAIM]
        now = {finding.question.title: verdict_text(finding) for finding in claims}
        before, self.before[source] = self.before.get(source), now
        if before is None:
            yield from check_report.lines(
                imported, found, differences, self.output, tell_all=self.tell_all
            )
            return
        yield ""
        changed = [f for f in claims if before.get(f.question.title) != verdict_text(f)]
        for finding in changed:
            title, verdict = escaped(finding.question.title), verdict_text(finding)
            was = before.get(finding.question.title)
            yield flowing(f"{title}: {verdict}, " + (f"was {was}" if was else "not asked before"))
        for title in before.keys() - now.keys():
            yield flowing(f"{escaped(title)}: not asked any more, was {before[title]}")
        for finding in changed:
            if outcome_of(finding) in {Outcome.NOT_AS_EXPECTED, Outcome.OPEN}:
                yield from story_lines(finding)
                yield from replay_lines(finding)
        yield from reason_lines(changed)
        yield from map(flowing, _unchanged([f for f in claims if f not in changed]))


def _unchanged(found: Sequence[Finding]) -> Iterator[str]:
    """How many verdicts are the same as last time, and which of these are not as expected."""
    wrong = [f"{escaped(f.question.title)}: {verdict_text(f)}" for f in found if not f.as_expected]
    but = f", still not as expected: {'; '.join(wrong)}" if wrong else ""
    yield f"{number_of(len(found), 'verdict')} unchanged{but}."
