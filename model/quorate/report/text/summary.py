"""A report as text: the findings, what was proved, its conditions and the verdict."""

import os
import re
import sys
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from quorate.checker.results import Mark, Result
from quorate.errors import Place, worst_exit_code
from quorate.report.findings import (
    NOTHING_CHECKED,
    Finding,
    Report,
    conditions_sentence,
    tally,
)
from quorate.report.text import specs
from quorate.report.text.results import some
from quorate.report.text.table import flowing, labelled
from quorate.text import escaped, number_of, shell_word
lazy from quorate.report.boundary import OUT_OF_SCOPE
lazy from quorate.report.text.notes import at_line, brief_caveat, remedy_lines

_MOST_FINDINGS, _MOST_COUNTEREXAMPLES, _MOST_STEPS = 10, 3, 12
"""The limits without -v. The first applies to each kind of finding."""
_NOTHING_CHECKED = f"{NOTHING_CHECKED.upper()}: there was no cluster to check"
_COLOURS = {
    "fail": "1;31",
    "worse": "1;31",
    "invalid": "1;31",
    "unknown": "33",
    "warning": "33",
    "accepted": "36",
    "baseline": "33",
    "limit": "36",
    "better": "32",
    "pass": "32",
    "proved": "32",
}


def lines(
    report: Report, *, quiet: bool = False, verbose: bool = False, steps: bool = True
) -> Iterator[str]:
    """Yield everything but the verdict. With `quiet`, yield only failures and unknowns."""
    if quiet and not report.exit_code:
        return
    yield from map(flowing, (*report.opening, report.description))
    if report.marked(Mark.FAIL):
        yield ""
    for mark in (Mark.FAIL, Mark.UNKNOWN) if quiet else Mark:
        yield from _findings(report.by_cause.marked(mark), verbose=verbose, steps=steps)
    if quiet:
        return
    if verbose or not report.exit_code:
        yield from (line("proved", statement) for statement in report.proved)
    elif report.conditions:
        yield line("proved", "Other properties hold; quorate check -v lists them.")
    yield from remark_lines(report if verbose else _brief(report), verbose=verbose)


def headlines(report: Report) -> Iterator[str]:
    """Yield the first failures without labels or a count, because a fix may merge them."""
    yield escaped(f"Found so far in {report.title} (the full report follows):")
    for failure in report.marked(Mark.FAIL)[:_MOST_COUNTEREXAMPLES]:
        yield escaped(f"  {failure.text}")


def _brief(report: Report) -> Report:
    """Leave out an estimate that would distract from the failures, and a minor caveat."""
    report = replace(report, caveat=brief_caveat(report.caveat))
    return replace(report, estimate="") if report.exit_code and not report.objectives else report


def diagrams(report: Report, *, verbose: bool) -> set[Path]:
    """Return the diagrams that `lines` names."""
    most = None if verbose else _MOST_FINDINGS
    return {f.diagram for mark in Mark for f in report.by_cause.marked(mark)[:most] if f.diagram}


def cluster_lines(reports: Sequence[Report]) -> Iterator[str]:
    """Yield one line for each cluster of a repository, with the conditions of its proofs."""
    reports = [report for report in reports if not report.is_coverage]
    width = max((len(escaped(report.title)) for report in reports), default=0)
    for report in sorted(reports, key=lambda report: str(report.place)):
        yield coloured(labelled(report.label, f"{escaped(report.title):{width}}  {report.tally}"))
        if report.is_baseline and not report.exit_code:
            yield labelled("", "  Nothing fails any longer, so remove baseline from quorate.toml.")
        scope = [text for text in report.scope if text != OUT_OF_SCOPE]
        for label, text in replace(_brief(report), caveat="", scope=scope).remarks():
            yield flowing(labelled("", f"  {label} {text}" if label else f"  {text}"))
    if any(OUT_OF_SCOPE in report.scope for report in reports):
        yield flowing(OUT_OF_SCOPE)
    for caveat in dict.fromkeys(report.caveat for report in reports if brief_caveat(report.caveat)):
        places = [str(report.place) for report in reports if report.caveat == caveat]
        yield flowing(escaped(f"For {some(places)}: {caveat}"))


def coverage_lines(reports: Sequence[Report], *, verbose: bool = False) -> Iterator[str]:
    """Yield the warnings about unlisted files, and the line with all that is not checked."""
    for report in (report for report in reports if report.is_coverage):
        yield from _findings(report.findings, verbose=verbose, steps=False)
        yield from remark_lines(report)
        yield from reason_lines(report) if verbose else ()


def reason_lines(report: Report) -> Iterator[str]:
    return (flowing(f"  {path}: {reason}") for path, reason in report.not_checked.items())


def remark_lines(report: Report, *, verbose: bool = False) -> Iterator[str]:
    for label, text in report.remarks():
        yield line(label, text) if label else flowing(text)
        if verbose and label == "estimate":
            yield from (flowing(f"  {timer}") for timer in report.timers)


def line(label: str, text: str) -> str:
    return coloured(flowing(labelled(label, text)))


def coloured(line: str) -> str:
    """On a terminal, colour the label that begins a line. The line must not begin with a name."""
    word = re.split("[ :]", line, maxsplit=1)[0]
    is_wanted = not os.environ.get("NO_COLOR") and os.environ.get("TERM") != "dumb"
    if not (is_wanted and sys.stdout.isatty() and word.lower() in _COLOURS):
        return line
    return f"\x1b[{_COLOURS[word.lower()]}m{word}\x1b[0m{line[len(word) :]}"


def _findings(same: Sequence[Finding], *, verbose: bool, steps: bool) -> Iterator[str]:
    """Yield the findings that have one mark."""
    shown = same if verbose else same[:_MOST_FINDINGS]
    for number, finding in enumerate(shown):
        place = at_line(finding.note) if finding.note and finding.mark is not Mark.FAIL else ""
        yield line(finding.mark.value, f"{finding.text}{place}{finding.tag}")
        if finding.diagram:
            yield labelled("", escaped(f"Diagram: {Place.of(finding.diagram)}"))
        if finding.also:
            yield flowing(labelled("", finding.also))
        if finding.mark is Mark.FAIL:
            yield escaped(f"  --> {finding.place}")
            yield from (f"  {text}" for text in finding.excerpt)
            yield from _explanation(finding, number, verbose=verbose, steps=steps)
        for effect in finding.effects if verbose else ():
            yield flowing(f"  Also ({effect.mark.value}): {effect.text}{effect.tag}")
            if effect.mark is Mark.FAIL:
                yield from _explanation(effect, number, verbose=verbose, steps=steps)
        waivers = (text for text in finding.remedies if verbose and text not in finding.fixes)
        yield from remedy_lines((*finding.fixes, *waivers))
        if finding.mark is Mark.FAIL or finding.fixes:
            yield ""
    if hidden := len(same) - len(shown):
        yield line(same[0].mark.value, f"Add -v to see {hidden} more.")


def _explanation(failure: Finding, number: int, *, verbose: bool, steps: bool) -> Iterator[str]:
    texts = failure.why if failure.objective else ()
    if steps and failure.results and failure.results[0].run:
        texts = _steps(failure, number, verbose=verbose)
    return (flowing(f"  {text}") for text in texts)


def _steps(failure: Finding, number: int, *, verbose: bool) -> list[str]:
    steps = [*failure.steps]
    if not steps or (number >= _MOST_COUNTEREXAMPLES and not verbose):
        return [f"To see the counterexample, add --property {shell_word(failure.results[0].title)}"]
    if (omitted := len(steps) - _MOST_STEPS) > 1 and not verbose:
        half = _MOST_STEPS // 2
        steps[half : half + omitted] = [f"({omitted} more steps; add -v to see them)"]
    return [*steps, *failure.why]


def verdict(reports: Sequence[Report]) -> str:
    """Return the overall result of one or more inputs, which agrees with the exit code."""
    checked = [report for report in reports if not report.is_coverage]
    required = [report for report in checked if not report.is_baseline]
    parts = [_verdict_of(required)] if required else []
    if baselines := [report for report in checked if report.is_baseline]:
        more = f"{number_of(len(baselines), 'baseline')} not counted"
        parts.append(more if required else f"BASELINE: {_verdict_of(baselines).partition(' ')[2]}")
    if count := sum(len(report.not_checked) for report in reports):
        parts = [*(parts or [_NOTHING_CHECKED]), f"{number_of(count, 'path')} not checked"]
    code = worst_exit_code(report.required_exit_code for report in reports)
    if code and not any(report.exit_code for report in required):
        parts[0] = f"UNKNOWN: the check is incomplete; {parts[0].partition(': ')[2]}"
    return "; ".join(parts) or _NOTHING_CHECKED


def _verdict_of(reports: Sequence[Report]) -> str:
    if len(reports) == 1:
        return reports[0].verdict
    mark = Mark.of_exit_code(worst_exit_code(report.exit_code for report in reports))
    if all(specs.are_of_specs(report.results) for report in reports):
        return f"{mark.name}: {specs.tally(reports)}"
    noun = "file" if any(specs.are_of_specs(report.results) for report in reports) else "cluster"
    text = f"{mark.name}: {tally(reports)} in {number_of(len(reports), noun)}"
    failing = [str(report.place) for report in reports if report.exit_code]
    parts = [text, *([f"see {some(failing)}"] if failing else [])]
    for state in ("down", "degraded"):
        if places := [str(report.place) for report in reports if report.state == state]:
            parts.append(f"{some(places)} {'is' if len(places) == 1 else 'are'} {state}")
    return "; ".join(parts)


def verdict_line(reports: Sequence[Report], *, quiet: bool = False, detailed: bool = False) -> str:
    """Return the last line of the terminal report, which is never wrapped.

    After `quiet` output, this line also has to state the conditions.
    """
    if all(specs.are_of_specs(report.results) or report.is_coverage for report in reports):
        remark = ""
    elif quiet or all(report.is_status_only for report in reports):
        remark = conditions_sentence(text for report in reports for text in report.conditions)
    else:
        notes = sum(len(report.other_notes) for report in reports)
        more = f"assumptions and {number_of(notes, 'note')}" if notes else "assumptions"
        remark = "" if detailed else f"Add -v for the {more}."
    return coloured(f"{verdict(reports)}. {remark}".rstrip())


def overview(report: Report) -> str:
    """Return the report as plain text with one line for each finding, for other programs."""
    rows = [(f.mark.value, f"{f.text} ({f.place}){f.tag}") for f in report.findings]
    texts = (labelled(label, text) if label else text for label, text in (*rows, *report.remarks()))
    last = () if report.is_coverage else [f"{verdict([report])}."]
    return "\n".join(map(escaped, (*report.opening, report.description, *texts, *last)))


def details(report: Report, finding: Finding) -> str:
    """Return a finding as plain text that stands alone, for other programs."""
    texts = [finding.text + finding.tag, f"--> {finding.place}", *finding.steps, *finding.why]
    texts += filter(None, (finding.also, *finding.fixes, report.caveat))
    return "\n".join(map(escaped, (*report.opening, *texts)))


def case_text(report: Report, result: Result) -> str:
    """Return the text of the test case for one property, in JUnit and pytest."""
    texts = [f"{result.title}: {result.verdict_text}", f"property: {result.sentence}"]
    if finding := report.finding_of(result):
        texts += ["", *details(report, finding).split("\n")]
    elif result.is_optional and result.counterexample is not None:
        texts.append(result.claim.limit or "This property is not a requirement.")
    elif result.reason:
        texts.append(result.reason)
    if finding and finding.steps and result.run:
        texts += result.run.replay
    if result.picture:
        texts.append(f"Diagram: {result.picture.as_posix()}")
    return "\n".join(map(escaped, texts))
