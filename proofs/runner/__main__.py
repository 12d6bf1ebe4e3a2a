"""Checks the claims in proofs/ as `quorate verify` does, and sums the results up by subject."""

import gc
import sys
from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from pathlib import Path

import click

from proofs.runner import hints, summary
from proofs.runner.gallery import draw_failures, draw_gallery
from proofs.runner.limits import GIVEN_UP, NOT_TRIED, SHORT, Schedule, ScheduledLimits
from proofs.runner.quick import quick_claims
from quorate.analysis.verify import verify
from quorate.checker.results import Result
from quorate.cli.errors import exit_code
from quorate.cli.publishing import publish, publishing_bugs, publishing_errors
from quorate.cli.streams import Printer, ProgressLog, StatusLine, complain
from quorate.report.files.gallery import PAGE
from quorate.report.formats import Formats
from quorate.report.reports import VerifyReport
from quorate.report.text.results import run_lines
from quorate.report.text.verify import by_property, failure_lines
from quorate.text import written

BUILD = Path("build")
GALLERY, FAILURES, HINTS = BUILD / "gallery", BUILD / "failures", BUILD / "hints"

SECONDS = 240
"""The slowest proofs take a third of the default time limit, which a busy machine could exceed."""

QUICK_SECONDS = 20
"""The queries of `make verify` take less than half of this, unless a rule is broken."""

SELECTIONS = {
    "verify": quick_claims,
    "verify-rest": lambda files: files.keys() - quick_claims(files),
    "verify-all": None,
    "hints": None,
}
"""The claims that each make target checks. None stands for all of them."""

DRAWING = ("verify", "verify-all")
"""The targets that draw the gallery."""


@click.command()
@click.argument("target", type=click.Choice([*SELECTIONS]))
@click.option("--certificates", type=Path, help="Folder for proof certificates.")
def main(target: str, certificates: Path | None) -> int:
    formats = Formats(junit=BUILD / f"{target}.xml", command="verify")
    printer = Printer(leaves_files=True)
    with publishing_bugs(formats):
        with publishing_errors(formats):
            report = checked(target, certificates, printer)
        errors = [*report.errors, *publish([report.report], formats)]
    for reason in report.written.failed:
        complain(reason)
    printer.lines(last_screen(report, target))
    printer.end(errors)
    # Only now is it certain that the exit code agrees with the verdict.
    printer.lines([verdict_line(report)])
    printer.end([])
    return report.exit_code


def checked(target: str, certificates: Path | None, printer: Printer) -> VerifyReport:
    """Check the target's claims and draw them. Each unexpected result is printed at once."""
    status = StatusLine() if sys.stderr.isatty() else ProgressLog()

    def announce(result: Result) -> None:
        if isinstance(status, StatusLine):
            status.write("")
        subject = written(result.claim.subject.name)
        reason = f" ({result.reason})" if result.reason else ""
        what = f"{written(result.title)}, on {subject}"
        printer.lines([f"Not as expected: {what}: {result.verdict_text}{reason}"])

    if target != "hints":
        hints.unpack(HINTS)
    schedule = Schedule(QUICK_SECONDS if target == "verify" else SECONDS, announce)
    report = verify(
        "proofs",
        select=SELECTIONS[target],
        certificates=certificates,
        table=BUILD / f"{target}.txt",
        hints=HINTS,
        limits=ScheduledLimits(SECONDS, render=target in DRAWING, schedule=schedule),
        progress=status.write,
    )
    if target in DRAWING:
        draw_gallery(report, GALLERY, choose_again=target == "verify-all")
    if target == "hints" and report.exit_code == 0:
        hints.pack(HINTS, report)
    return replace(report, results=draw_failures(report, FAILURES))


def last_screen(report: VerifyReport, target: str) -> Iterator[str]:
    yield from summary.lines(report.results)
    if failures := by_property(report.results):
        yield from run_lines(failures[0][0]) if failures[0][0].run else [""]
        yield from failure_lines(report.results)
    if given_up := [result for result in report.results if GIVEN_UP in result.reason]:
        untried = sum(result.reason.startswith(NOT_TRIED) for result in given_up)
        yield (
            "After a failure, the lemmas of its family may no longer hold, so its queries got only "
            f"{SHORT:g} s each (timed out: {len(given_up) - untried}, not tried: {untried})."
        )
    if report.errors:
        return
    if report.written.drawn and not failures:
        yield f"Gallery of {len(report.written.drawn)} counterexamples: {GALLERY / PAGE}"
    yield f"All results: {BUILD / target}.txt and {BUILD / target}.xml"
    if target == "verify" and not failures:
        certificates = "" if report.written.proofs else "certificates, "
        yield f"Left for make verify-all: {certificates}other clusters and most protocols."


def verdict_line(report: VerifyReport) -> str:
    results = report.results
    expected = sum(result.as_expected is True for result in results)
    tally = f"{expected} of {len(results)} claims, mutants and covers have the expected result"
    return f"{replace(report.report, tally=tally).verdict}."


if __name__ == "__main__":
    gc.set_threshold(200_000, 10, 20)  # The quorate command collects garbage this rarely too.
    code = exit_code(partial(main, standalone_mode=False))
    gc.freeze()
    sys.exit(code)
