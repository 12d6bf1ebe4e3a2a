"""The commands that write pages about clusters and specs."""

from collections.abc import Sequence
from pathlib import Path

import click

from quorate.analysis.audit import audit as audit_folder
from quorate.analysis.review import ReviewReport, review_each
from quorate.checker.parallel.run import Limits
from quorate.checker.specs.files import Settings
from quorate.cli.shared import (
    PATH,
    files_argument,
    finish,
    json_option,
    json_output,
    path_option,
    quiet_option,
    scheduler_option,
    supplement_option,
    with_limits,
    with_settings,
)
from quorate.cli.streams import Printer, StatusLine, complain
from quorate.errors import Place
from quorate.report.html import audit as audit_text
from quorate.report.html.spec_review import SpecReview
from quorate.report.text import check as check_text
from quorate.report.text import specs as spec_text
from quorate.report.text.table import flowing


@click.command()
@files_argument
@path_option(
    "-o",
    "--output",
    required=True,
    text="Folder for the pages, the pictures, the certificates and the answers as data.",
)
@supplement_option
@with_settings
@with_limits
@scheduler_option
def review(
    files: Sequence[Path], output: Path, supplement: Path | None, limits: Limits, settings: Settings
) -> None:
    """Write a page for the design review of the cluster in each FILE.

    The page opens from disk and needs no network. It starts with the result and the answers. Then
    it shows how the cluster fails, what to change, the configuration as it was read, what the
    cluster survives, and what all of this assumes.

    For a file of specs, it has the properties, what their verdicts cover, the runs, and an explorer
    in which the reader picks the next step.
    """
    printer, reviews = Printer(leaves_files=True), []
    show = StatusLine().write
    for reviewed in review_each(files, output, supplement, limits, show, settings=settings):
        reviews.append(reviewed)
        for problem in reviewed.problems:
            complain(problem)
        if reviewed.review is None:
            printer.lines(check_text.lines(reviewed.checked))
            continue
        if isinstance(reviewed.review, SpecReview):
            printer.lines(spec_text.lines(reviewed.checked.results, reviewed.checked.notes))
        else:
            answers = (
                f"{answer.mark.value}: {answer.question} {answer.verdict}. {answer.sentence}"
                for answer in reviewed.review.answers
            )
            printer.lines(map(flowing, (reviewed.review.description, "", *answers, "")))
        if reviewed.page:
            printer.lines([f"Page: {Place.of(reviewed.page)}"])
        printer.lines([f"{reviewed.review.mark.name}: {reviewed.review.why}"])
    report = ReviewReport.of(reviews)
    printer.end(report.errors)
    raise SystemExit(report.exit_code)


@click.command()
@click.argument("folder", type=PATH, metavar="DIRECTORY")
@path_option(
    "-o",
    "--output",
    required=True,
    text="Folder for a page about all clusters and one about each; results in it are reused.",
)
@with_limits
@scheduler_option
@json_option
@quiet_option
def audit(folder: Path, output: Path, limits: Limits, *, as_json: bool, quiet: bool) -> None:
    """Check every cluster below DIRECTORY, and list the worst first.

    Files that describe no cluster are skipped. If a cluster cannot be read, the others are still
    checked. After an interrupt, the same command continues where it stopped.
    """
    status = StatusLine(shown=not (as_json or quiet)).write
    report = audit_folder(folder, output=output, limits=limits, progress=status)
    page = [] if quiet else [f"Page: {Place.of(output / 'index.html')}"]
    text = [*audit_text.lines(report, quiet=quiet), *page]
    finish(json_output(report.to_json()) if as_json else text, report.exit_code)
