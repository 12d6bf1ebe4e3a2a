"""The commands that write pages about clusters and specs."""

from collections.abc import Sequence
from dataclasses import replace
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
    run_specs_option,
    scheduler_option,
    supplement_option,
    with_limits,
    with_settings,
)
from quorate.cli.streams import Printer, StatusLine, complain, complain_about
from quorate.errors import Place
from quorate.inputs.loading import read_inputs
from quorate.report.html import audit as audit_text
from quorate.report.text import specs as spec_text, summary


@click.command()
@files_argument
@path_option(
    "-o",
    "--output",
    required=True,
    text="Folder for the pages, diagrams, certificates and JSON results.",
)
@supplement_option
@run_specs_option
@with_settings
@with_limits
@scheduler_option
def review(
    files: Sequence[Path],
    output: Path,
    supplement: Path | None,
    limits: Limits,
    settings: Settings,
    *,
    run_specs: bool,
) -> None:
    """Write an HTML page for the design review of a cluster or spec.

    The page works offline. For a cluster, it shows the result of each check, the counterexamples,
    suggested fixes, the configuration as quorate read it, the failures that the cluster survives,
    and the assumptions behind the proofs.

    For a spec, the page shows the properties, the scope of each verdict, the counterexamples, and
    an explorer in which you choose the next step.
    """
    printer, reviews = Printer(leaves_files=True), []
    show = StatusLine().write
    inputs = read_inputs(files, supplement, settings, output, run_specs=run_specs)
    complain_about(*inputs.unreadable.values())
    for reviewed in review_each(inputs.loaded, output, limits, show):
        reviews.append(reviewed)
        for problem in reviewed.problems:
            complain(problem)
        checked = reviewed.checked
        if spec_text.are_of_specs(checked.results):
            printer.lines(spec_text.lines(checked.report))
        else:
            printer.lines(summary.lines(checked.report))
        if reviewed.page:
            printer.lines([f"Page: {Place.of(reviewed.page)}"])
        if inputs.loaded[1:]:
            printer.lines([""])
    report = replace(ReviewReport.of(reviews), unreadable=inputs.unreadable, gaps=inputs.gaps)
    printer.lines(summary.coverage_lines(report.reports))
    if not report.errors:
        # This command has no -v to suggest, because the page has the details.
        printer.lines([summary.verdict_line(report.reports, detailed=True)])
    printer.end(report.errors)
    raise SystemExit(report.exit_code)


@click.command()
@click.argument("folder", type=PATH, metavar="DIRECTORY")
@path_option(
    "-o",
    "--output",
    required=True,
    text="Folder for the overview and a page for each cluster. Earlier results there are reused.",
)
@with_limits
@scheduler_option
@json_option
@quiet_option
def audit(folder: Path, output: Path, limits: Limits, *, as_json: bool, quiet: bool) -> None:
    """Check every cluster below DIRECTORY, and list the worst first.

    Files that do not describe a cluster are skipped. If one cluster cannot be read, the others are
    still checked. If the audit is interrupted, run the same command again to resume it.
    """
    status = StatusLine(shown=not (as_json or quiet)).write
    report = audit_folder(folder, output=output, limits=limits, progress=status)
    text = audit_text.lines(report, output / "index.html", quiet=quiet)
    finish(json_output(report.to_json()) if as_json else text, report.exit_code)
