"""The table of findings, the line that sums them up, and the exit code."""

import sys
from collections.abc import Sequence
from dataclasses import replace

from quorate.drawing.grammar import number_of
from quorate.drawing.names import enumerated, written
from quorate.drawing.table import Row, plain_table, rich_table
from quorate.inquiry.finding import Asked, Finding, NeverHappens
from quorate.telling.verdicts import IMPORTER, expected_text, is_undecided, verdict_text, why

ALL_AS_EXPECTED, NOT_AS_EXPECTED, UNDECIDED, SAYS_NOTHING = 0, 1, 3, 4


def exit_code(findings: Sequence[Finding]) -> int:
    """1 if something is not as expected; else 3 if something was not decided; else 4 if a claim is
    about something that never happens; else 0."""
    if any(finding.as_expected is False for finding in findings):
        return NOT_AS_EXPECTED
    if any(map(is_undecided, findings)):
        return UNDECIDED
    return SAYS_NOTHING if any(map(_says_nothing, findings)) else ALL_AS_EXPECTED


def _says_nothing(finding: Finding) -> bool:
    """The claim is about something that never happens, and that was not expected."""
    is_claim = finding.question.asked is Asked.CLAIM
    return is_claim and finding.as_expected is None and isinstance(finding.answer, NeverHappens)


FEW = 2
"""If a claim has the same result for more groups than this, they share a row of the table."""


def rows(findings: Sequence[Finding]) -> list[Row]:
    """A row of the table for each finding."""
    return [_row(finding) for finding in findings]


def merged(findings: Sequence[Finding], everyone: int) -> list[Row]:
    """Rows of the table. Groups with the same result for a claim share a row, which says "all" if
    there are `everyone` of them. So do claims that the same setting leaves open."""
    alike: dict[object, list[Finding]] = {}
    left_open: dict[str, list[Finding]] = {}
    for finding in findings:
        if finding.answer.engine == IMPORTER:
            left_open.setdefault(why(finding) or "", []).append(finding)
            continue
        question = finding.question
        own = question.claim.about if question.asked is not Asked.CLAIM else ""
        about = (question.claim.name, bool(question.claim.about), own, question.asked)
        found = (verdict_text(finding), finding.as_expected, finding.answer.engine)
        alike.setdefault((about, found), []).append(finding)
    result: list[Row] = []
    for same in alike.values():
        if len(same) <= FEW:
            result += rows(same)
            continue
        many = f"all {len(same)}" if len(same) == everyone else str(len(same))
        result.append(
            replace(
                _row(same[0]),
                claim=f"{same[0].question.claim.name} of {many} groups",
                seconds=sum(finding.seconds for finding in same),
            )
        )
    return [*result, *(row for same in left_open.values() for row in _left_open(same))]


def _left_open(same: Sequence[Finding]) -> list[Row]:
    """The row for the claims that one setting leaves open."""
    if len(same) <= FEW:
        return rows(same)
    groups = list(dict.fromkeys(finding.question.claim.about for finding in same))
    whose = f" of {groups[0]}" if len(groups) == 1 else f" of {len(groups)} groups"
    named = f"{len(same)} claims{whose if all(groups) else ''}"
    return [replace(_row(same[0]), claim=named)]


def table(rows: Sequence[Row]) -> str:
    """The rows as text, in colour on a terminal."""
    if not sys.stdout.isatty():
        return plain_table(rows)
    from rich.console import Console  # noqa: PLC0415 - only terminals need it

    console = Console()
    with console.capture() as captured:
        console.print(rich_table(rows, console.width))
    return captured.get()


def _row(finding: Finding) -> Row:
    question = finding.question
    return Row(
        question.title,
        question.claim.subject.name,
        verdict_text(finding),
        expected_text(finding),
        finding.answer.engine,
        finding.seconds,
    )


def summary(findings: Sequence[Finding]) -> str:
    """One line: how many answers were as expected, and which were not."""
    outcomes = [finding.as_expected for finding in findings]
    premises = sum(finding.question.asked is Asked.PREMISE for finding in findings)
    teeth = sum(finding.question.asked is Asked.TOOTH for finding in findings)
    asked = [number_of(len(findings) - premises - teeth, "claim")]
    asked += [f"{teeth} " + ("tooth" if teeth == 1 else "teeth")] if teeth else []
    asked += [number_of(premises, "premise")] if premises else []
    met = f"{outcomes.count(True)} of {len(outcomes)} as expected"
    wrong = [finding for finding in findings if finding.as_expected is False]
    met += f", {len(wrong)} not: {_named(wrong)}" if wrong else ""
    undecided = sum(map(is_undecided, findings))
    silent = sum(map(_says_nothing, findings))
    unreached = outcomes.count(None) - undecided - silent
    rest = [f"{undecided} not decided"] if undecided else []
    rest += [f"{silent} NEVER HAPPENS"] if silent else []
    rest += [f"{number_of(unreached, 'premise')} never reached"] if unreached else []
    # After names, a comma would look like part of their list.
    return f"{', '.join(asked)}: {('; ' if wrong else ', ').join([met, *rest])}."


_NAMED = 3


def _named(findings: Sequence[Finding]) -> str:
    """The titles of the first three findings, and how many more there are. Names the subjects too
    if they differ."""
    several = len({finding.question.claim.subject.name for finding in findings}) > 1
    titles = [
        written(question.title) + (f" ({written(question.claim.subject.name)})" if several else "")
        for question in (finding.question for finding in findings[:_NAMED])
    ]
    more = len(findings) - len(titles)
    return enumerated([*titles, *([number_of(more, "other")] if more else [])])
